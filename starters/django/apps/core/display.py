"""How the fields of a record look in tables and on detail pages."""

from datetime import datetime
from typing import Any

from django.core.exceptions import FieldDoesNotExist
from django.db.models import Manager, Model
from django.db.models.fields.files import FieldFile
from django.template.defaultfilters import linebreaksbr
from django.utils import timezone
from django.utils.formats import localize
from django.utils.html import format_html
from django.utils.text import capfirst

from apps.core.currency import MoneyField, money
from apps.core.http import Request
from apps.core.links import may_open


def label(record: Model, name: str) -> str:
    try:
        return capfirst(str(record._meta.get_field(name).verbose_name))  # type: ignore[union-attr]
    except FieldDoesNotExist, AttributeError:
        return capfirst(name.replace("_", " "))


def value(record: Model, name: str, *, link: bool = True, request: Request | None = None) -> Any:
    """With a request, it links only to what that user can open."""
    found = getattr(record, name)
    if isinstance(found, Manager):
        found = ", ".join(map(str, found.all()))
    elif callable(found):
        found = found()
    if found is None or found == "":
        return "—"
    if choice := getattr(record, f"get_{name}_display", None):
        return format_html('<span class="badge">{}</span>', choice())
    if isinstance(found, bool):
        return "Yes" if found else "No"
    if isinstance(getattr(getattr(type(record), name, None), "field", None), MoneyField):
        return money(found)
    url = found.get_absolute_url() if link and hasattr(found, "get_absolute_url") else ""
    if isinstance(found, FieldFile):
        url, found = (found.url, str(found).rpartition("/")[2]) if found else ("", "—")
    if link and url and (request is None or may_open(request, url)):
        return format_html('<a href="{}">{}</a>', url, found)
    if isinstance(found, datetime):
        found = timezone.localtime(found)
    return linebreaksbr(localize(found), autoescape=True)
