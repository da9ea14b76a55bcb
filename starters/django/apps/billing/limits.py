from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any
from urllib.parse import unquote, urlsplit

from django.apps import apps
from django.core.exceptions import ImproperlyConfigured, ValidationError
from django.db import connection, transaction
from django.db.models import Manager, Model, QuerySet
from django.urls import resolve
from django.views.generic import CreateView

from apps.billing.plans import plans
from apps.teams.scope import current_team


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


class LimitedManager[M: Model](Manager[M]):
    _queryset_class = LimitedQuerySet


def limited_models() -> dict[str, Any]:
    models = {model._meta.model_name: model for model in apps.get_models() if hasattr(model, "counted_for_plan")}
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
    if most is None or model.counted_for_plan(team).count() + adding <= most:
        return ""
    return f"The {plan.name} plan allows {allowance(model, most)}."


def route_refusal(request: Any, url: str) -> str:
    """Why the plan would refuse the record that this address creates, or ""."""
    match = resolve(unquote(urlsplit(url).path))
    view: Any = getattr(match.func, "view_class", object)
    if issubclass(view, CreateView):
        model = getattr(match.func, "view_initkwargs", {}).get("model", view.model)
    else:
        model = next((one for name, one in limited_models().items() if match.url_name == f"{name}_new"), None)
    team = getattr(request, "team", None)
    if not model or not team or match.kwargs.get("team", team.slug) != team.slug:
        return ""
    reason = refusal(team, model)
    return reason if reason and _counts_when_new(team, model) else ""


def _counts_when_new(team: Any, model: Any) -> bool:
    """A model may leave out new records, such as drafts. This runs its query with a row of defaults as the table."""
    fields, values = model._meta.local_concrete_fields, []
    for field in fields:
        is_stamp = getattr(field, "auto_now_add", False)
        value = team.pk if field.name == "team" else field.pre_save(model(), True) if is_stamp else field.get_default()
        values.append(None if hasattr(value, "resolve_expression") else field.get_db_prep_save(value, connection))
    row = ", ".join(f'%s::{field.cast_db_type(connection)} AS "{field.column}"' for field in fields)
    query, parameters = model.counted_for_plan(team).values("pk").query.sql_with_params()
    with connection.cursor() as cursor:
        cursor.execute(f'WITH "{model._meta.db_table}" AS (SELECT {row}) {query}', [*values, *parameters])
        return cursor.fetchone() is not None


def invitation_refusal(team: Any, replacing: str = "") -> str:
    """Why nobody more can be invited, or "". `replacing` is an address whose open invitation does not count."""
    waiting = sum(not one.expired for one in team.invitations.exclude(email=replacing).select_related("sender"))
    reason = refusal(team, team.memberships.model, adding=waiting + 1)
    return f"{reason} Open invitations count too." if reason and waiting else reason


@contextmanager
def within_limit(model: Any) -> Iterator[None]:
    """Undoes the block if it takes the current team above its limit. A team that is above it keeps its records."""
    team = current_team()
    if not team or not _is_limited(model):
        yield
        return
    with transaction.atomic():
        team.lock()
        before = model.counted_for_plan(team).count()
        yield
        if model.counted_for_plan(team).count() > before and (reason := refusal(team, model, adding=0)):
            raise LimitReached(reason)


def _is_limited(model: Any) -> bool:
    return any(model._meta.model_name in plan.limits for plan in plans())
