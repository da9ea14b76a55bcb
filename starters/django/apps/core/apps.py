from typing import Any

from django.apps import AppConfig
from django.db.models.signals import pre_migrate

from apps.core.discards import refuse_undeclared_drops


def _check_plan(plan: Any, **_: Any) -> None:
    refuse_undeclared_drops(migration for migration, backwards in plan if not backwards)


class CoreConfig(AppConfig):
    name = "apps.core"

    def ready(self) -> None:
        # For every sender, so that it refuses before any app has prepared for the migration.
        pre_migrate.connect(_check_plan)
