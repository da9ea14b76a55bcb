"""Template tags that every template has without {% load %}."""

from typing import Any

from django import template
from django.db.models import Model
from django.utils.html import format_html

from apps.core import display
from apps.core.discovery import modules
from apps.core.links import allowed_url, url_for
from config import product

register = template.Library()


@register.simple_tag(name="product")
def product_text(name: str = "NAME") -> str:
    return str(getattr(product, name))


@register.simple_tag(takes_context=True)
def link(context: Any, route: str, *records: Model) -> str:
    return url_for(route, *records, context.request)


@register.simple_tag(takes_context=True)
def button(context: Any, text: str, route: str, *records: Model, style: str = "") -> str:
    url = allowed_url(context.request, route, *records)
    return format_html('<a class="button {}" href="{}">{}</a>', style, url, text) if url else ""


@register.inclusion_tag("parts/action.html", takes_context=True)
def action(context: Any, text: str, route: str, *records: Model, style: str = "") -> dict[str, Any]:
    return {"url": allowed_url(context.request, route, *records), "text": text, "style": style}


@register.inclusion_tag("parts/form.html", name="form")
def whole_form(form: Any, button: str = "Save", action: str = "", back: str = "") -> dict[str, Any]:
    return {"form": form, "button": button, "action": action, "back": back}


@register.inclusion_tag("parts/table.html", takes_context=True)
def table(context: Any, records: Any, columns: str, empty: str = "Nothing here yet.") -> dict[str, Any]:
    """The first column links to the record's page. A record that has none gets its buttons in the row."""
    request, records, names = context.request, list(records), columns.split()
    rows = []
    for record in records:
        kind = record._meta.model_name
        url = allowed_url(request, f"{kind}_detail", record)
        routes = {} if url else {"Edit": f"{kind}_edit", "Delete": f"{kind}_remove"}
        rows.append(
            {
                "url": url,
                "cells": [display.value(record, name, link=not url or name != names[0]) for name in names],
                "buttons": [button(context, text, route, record) for text, route in routes.items()],
            }
        )
    labels = [display.label(records[0], name) for name in names] if records else []
    return {"labels": labels, "rows": rows, "empty": empty, "buttons": any(any(row["buttons"]) for row in rows)}


@register.inclusion_tag("parts/facts.html")
def facts(record: Model, fields: str) -> dict[str, Any]:
    return {"facts": {display.label(record, name): display.value(record, name) for name in fields.split()}.items()}


@register.simple_tag(takes_context=True)
def navigation(context: Any) -> list[dict[str, Any]]:
    """The entries (order, text, route) of each area's `urls.NAV` that this user can open from here."""
    request = context.request
    entries = sorted(entry for module in modules("urls") for entry in getattr(module, "NAV", []))
    links = [(text, url) for _, text, route in entries if (url := allowed_url(request, route))]
    current = max((url for _, url in links if request.path.startswith(url)), key=len, default="")
    return [{"text": text, "url": url, "current": url == current} for text, url in links]
