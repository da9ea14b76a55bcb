from typing import Any

from django import template
from django.utils.html import format_html

from apps.billing import limits
from apps.billing.plans import Plan, plans
from apps.core.links import allowed_url, may_open

register = template.Library()
register.simple_tag(plans)
register.simple_tag(limits.invitation_refusal)


@register.filter
def benefits(plan: Plan) -> list[str]:
    models = limits.limited_models().items()
    return [*(limits.allowance(model, plan.limits.get(name)) for name, model in models), *plan.features]


@register.simple_tag
def limit_notice(request: Any, reason: str) -> str:
    plans_url = allowed_url(request, "billing")
    link = format_html(' <a href="{}">See the plans</a>', plans_url) if plans_url else ""
    return format_html('<span class="flash limit">{}{}</span>', reason, link) if reason else ""


@register.simple_tag
def limit_instead_of(request: Any, url: str) -> str:
    """Explains why a page that this user may open is not offered."""
    return limit_notice(request, limits.route_refusal(request, url)) if url and may_open(request, url) else ""
