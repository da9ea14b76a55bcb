from typing import Any

from django import template

from apps.billing import limits
from apps.billing.plans import Plan, plans

register = template.Library()
register.simple_tag(plans)


@register.filter
def benefits(plan: Plan) -> list[str]:
    models = limits.limited_models().items()
    return [*(limits.allowance(model, plan.limits.get(name)) for name, model in models), *plan.features]


@register.simple_tag
def reached_limit(team: Any, view: Any) -> str:
    """On a list, and on the form for a new record."""
    model = getattr(view, "model", None)
    return limits.refusal(team, model) if model and not getattr(view, "object", None) else ""
