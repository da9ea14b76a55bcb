import re

from django import template
from django.utils.html import escape
from django.utils.safestring import SafeString, mark_safe

register = template.Library()


@register.filter
def mail_links(text: str) -> SafeString:
    """Links to this machine lose their host, so that they also work behind a preview's proxy."""
    local = r"https?://(?:[\w.-]*localhost|127\.0\.0\.1)(?::\d+)?(/[^\s<]*)"
    return mark_safe(re.sub(local, r'<a href="\1">\g<0></a>', escape(text)))
