from collections.abc import Callable, Iterable
from typing import Any

from django.db import DEFAULT_DB_ALIAS
from django.db.models import PROTECT, RESTRICT, QuerySet
from django.db.models.deletion import Collector


def erase(groups: Iterable[QuerySet[Any]], own: Callable[[QuerySet[Any]], QuerySet[Any]]) -> None:
    """Deletes a customer's records. Of the records that protect them, those that `own` selects are deleted too."""

    class Eraser(Collector):
        def related_objects(self, related_model: Any, related_fields: Any, objs: Any) -> Any:
            related = super().related_objects(related_model, related_fields, objs)
            if not any(field.remote_field.on_delete in (PROTECT, RESTRICT) for field in related_fields):
                return related
            self.collect(own(related))
            return related.exclude(pk__in=own(related))

    eraser = Eraser(DEFAULT_DB_ALIAS)
    for records in groups:
        eraser.collect(records)
    eraser.delete()
