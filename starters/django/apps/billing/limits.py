from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any, TypeVar

from django.apps import apps
from django.core.exceptions import ImproperlyConfigured, ValidationError
from django.db import transaction
from django.db.models import Manager, Model, QuerySet

from apps.billing.plans import plans
from apps.teams.scope import current_team

M = TypeVar("M", bound=Model)


class LimitReached(ValidationError):
    pass


class LimitedQuerySet(QuerySet):
    """Applies the limits to writes that do not call `save()`."""

    def bulk_create(self, *args: Any, **kwargs: Any) -> list[Any]:
        with within_limit(self.model):
            return super().bulk_create(*args, **kwargs)

    def update(self, **kwargs: Any) -> int:
        with within_limit(self.model):
            return super().update(**kwargs)


class LimitedManager(Manager[M]):
    _queryset_class = LimitedQuerySet


def limited_models() -> dict[str, Any]:
    models = {model._meta.model_name: model for model in apps.get_models() if hasattr(model, "counted")}
    try:
        return {name: models[name] for plan in plans() for name in plan.limits}
    except KeyError as error:
        raise ImproperlyConfigured(f"The limit {error} in PLANS names no TeamRecord.") from None


def allowance(model: Any, most: int | None) -> str:
    noun = model._meta.verbose_name if most == 1 else model._meta.verbose_name_plural
    return f"{'unlimited' if most is None else most or 'no'} {noun}"


def refusal(team: Any, model: Any, adding: int = 1) -> str:
    """Why the team's plan has no room for that many more records, or ""."""
    if not _is_limited(model):
        return ""
    plan = team.plan
    most = plan.limits.get(model._meta.model_name)
    if most is None or model.counted(team).count() + adding <= most:
        return ""
    return f"The {plan.name} plan allows {allowance(model, most)}."


@contextmanager
def within_limit(model: Any) -> Iterator[None]:
    """Undoes the block if it takes the current team above its limit. A team that is above it keeps its records."""
    team = current_team()
    if not team or not _is_limited(model):
        yield
        return
    with transaction.atomic():
        team.lock()
        before = model.counted(team).count()
        yield
        if model.counted(team).count() > before and (reason := refusal(team, model, adding=0)):
            raise LimitReached(reason)


def _is_limited(model: Any) -> bool:
    return any(model._meta.model_name in plan.limits for plan in plans())
