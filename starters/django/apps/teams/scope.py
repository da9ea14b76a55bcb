"""Limits the database connection to one team. policies.py defines what it then sees."""

from collections.abc import Iterator
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from typing import Any

from django.db import Error, connection
from django.utils import timezone

from apps.core import currency
lazy from apps.teams.models import Team

ROLE = "team_scope"
_scope: ContextVar[tuple[Team | None, int | None]] = ContextVar("scope", default=(None, None))


def current_team() -> Team | None:
    return _scope.get()[0]


@contextmanager
def in_team(team: Team, user_id: int | None = None) -> Iterator[None]:
    """Queries see only this team and this user. Times and amounts follow the team's settings."""
    token = currency.active.set(team.currency)
    try:
        with timezone.override(team.time_zone), _switched(team, user_id):
            yield
    finally:
        currency.active.reset(token)


@contextmanager
def across_teams() -> Iterator[None]:
    """Queries see every team. QuerySets are lazy, so evaluate them inside the block."""
    with _switched(None, None):
        yield


@contextmanager
def _switched(team: Team | None, user_id: int | None) -> Iterator[None]:
    token = _scope.set((team, user_id))
    try:
        _apply()
        yield
    finally:
        _scope.reset(token)
        # If the transaction has failed, its rollback restores the earlier scope. So does a new connection.
        with suppress(Error):
            _apply()


def _apply() -> None:
    team, user_id = _scope.get()
    with connection.cursor() as cursor:
        cursor.execute(
            "SELECT set_config('role', %s, false), set_config('app.team', %s, false), set_config('app.user_id', %s, false)",
            [ROLE if team else "none", str(team.pk if team else 0), str(user_id or 0)],
        )


def resume(**_: Any) -> None:
    """Keeps the scope after a reconnection."""
    if current_team():
        _apply()


def cache_key(key: str, prefix: str, version: int) -> str:
    """Each team has its own cache. A user's rate limits count across teams."""
    team = None if str(key).startswith("allauth") else current_team()
    return f"{prefix}:{version}:{team.pk if team else ''}:{key}"
