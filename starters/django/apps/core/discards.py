"""A migration may lose only the data that its attribute `discards` names. See MIGRATIONS.md."""

from collections.abc import Iterable, Iterator
from typing import Any

from django.conf import settings
from django.core.management.base import CommandError
from django.db import migrations


def undeclared(migration: migrations.Migration, losses: Iterable[str]) -> list[str]:
    """A loss is "model" or "model.field"."""
    declared = {name.lower() for name in getattr(migration, "discards", [])}
    return sorted({loss for loss in losses if not declared & {loss.lower(), loss.partition(".")[0]}})


def refuse_undeclared_drops(candidates: Iterable[migrations.Migration]) -> None:
    for migration in candidates:
        if migration.app_label in settings.AREAS and (lost := undeclared(migration, _drops(migration.operations))):
            raise CommandError(
                f"apps/{migration.app_label}/migrations/{migration.name}.py would drop the data of {', '.join(lost)}. "
                "For a rename, replace its operations with RenameField or RenameModel. "
                "To move the data, copy it first, as MIGRATIONS.md shows. "
                f"To drop the data, add `discards = {lost}` to its class."
            )


def _drops(operations: Iterable[Any]) -> Iterator[str]:
    for operation in operations:
        if isinstance(operation, migrations.RemoveField):
            yield f"{operation.model_name_lower}.{operation.name}"
        elif isinstance(operation, migrations.DeleteModel):
            yield operation.name_lower
        elif isinstance(operation, migrations.SeparateDatabaseAndState):
            yield from _drops(operation.database_operations)
