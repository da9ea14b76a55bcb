"""The home page: a summary of each list in the menu."""

from copy import copy
from typing import Any

from django.contrib.messages.storage.base import BaseStorage
from django.core.exceptions import PermissionDenied
from django.db.models import Count, QuerySet
from django.http import Http404, QueryDict
from django.urls import resolve

from apps.core import display
from apps.core.generic import List
from apps.core.http import Request
from apps.core.links import allowed_url, menu

ROWS = 5


def summaries(request: Request) -> list[dict[str, Any]]:
    views = ((text, url, _open_list(request, url)) for text, url in menu(request))
    return [{"title": text, "url": url, **_summary(request, view)} for text, url, view in views if view]


def _open_list(request: Request, url: str) -> Any:
    """Runs the view without rendering it, so that all of its guards and filters apply."""
    match = resolve(url)
    if not issubclass(getattr(match.func, "view_class", object), List):
        return None
    inner: Any = copy(request)
    inner.GET, inner.resolver_match, inner._messages = QueryDict(), match, BaseStorage(inner)
    try:
        view: Any = getattr(match.func(inner), "context_data", {}).get("view")
    except PermissionDenied, Http404:
        return None
    return view if hasattr(view, "object_list") and view.model else None


def _summary(request: Request, view: Any) -> dict[str, Any]:
    records, meta, columns = view.object_list, view.model._meta, view.columns.split()
    state = next((field for field in meta.fields if field.choices and field.name in columns), None)
    shown = list(dict.fromkeys([*columns[:1], *([state.name] if state else columns[1:2])]))
    is_query = isinstance(records, QuerySet)
    return {
        "count": records.count() if is_query else len(records),
        "states": _count_by(state, records) if state and is_query else [],
        "rows": [
            {
                "url": allowed_url(request, view.route("detail"), record),
                "cells": [display.value(record, name, link=False) for name in shown] or [record],
            }
            for record in records[:ROWS]
            if isinstance(record, view.model)
        ],
        "noun": meta.verbose_name,
        "new": allowed_url(request, view.route("new")),
    }


def _count_by(field: Any, records: QuerySet[Any]) -> list[tuple[str, int]]:
    plain = records.model._base_manager.filter(pk__in=records.values("pk"))
    counts = dict(plain.values_list(field.name).annotate(Count("pk")))
    return [(label, counts[value]) for value, label in field.flatchoices if value in counts]
