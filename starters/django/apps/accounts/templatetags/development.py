from django import template
from django.conf import settings

from apps.accounts.models import User

register = template.Library()


@register.simple_tag
def in_development() -> bool:
    return bool(settings.DEVELOPMENT)


@register.simple_tag
def has_samples() -> bool:
    return User.sample() is not None
