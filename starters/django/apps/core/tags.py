"""Template tags that every template has without {% load %}."""

from typing import Any

from django import template
from django.db.models import Model
from django.utils.html import format_html

# starter:begin billing
from apps.billing.templatetags.billing import limit_instead_of

# starter:end billing
from apps.core import branding, currency, display
from apps.core.links import allowed_url, menu, url_for

register = template.Library()
register.simple_tag(branding.accents)


@register.simple_tag
def product(name: str = "NAME") -> Any:
    return branding.declared(name)


@register.filter
def money(amount: Any) -> str:
    return "—" if amount in (None, "") else currency.money(amount)


@register.simple_tag(takes_context=True)
def link(context: Any, route: str, *records: Model) -> str:
    return url_for(route, *records, context.request)


@register.simple_tag(takes_context=True)
def button(context: Any, text: str, route: str, *records: Model, style: str = "") -> str:
    url = allowed_url(context.request, route, *records)
    # starter:begin billing
    if not url:
        return limit_instead_of(context.request, url_for(route, *records, context.request))
    # starter:end billing
    return format_html('<a class="button {}" href="{}">{}</a>', style, url, text) if url else ""


@register.inclusion_tag("parts/action.html", takes_context=True)
def action(context: Any, text: str, route: str, *records: Model, style: str = "", **hidden: Any) -> dict[str, Any]:
    return {"url": allowed_url(context.request, route, *records), "text": text, "style": style, "hidden": hidden}


@register.inclusion_tag("parts/form.html", name="form")
def whole_form(
    form: Any, button: str = "Save", action: str = "", back: str = "", style: str = "primary"
) -> dict[str, Any]:
    return {"form": form, "button": button, "action": action, "back": back, "style": style}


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
                "cells": [
                    (
                        display.label(record, name),
                        display.value(record, name, link=not url or name != names[0], request=request),
                    )
                    for name in names
                ],
                "buttons": [button(context, text, route, record) for text, route in routes.items()],
            }
        )
    labels = [display.label(records[0], name) for name in names] if records else []
    return {"labels": labels, "rows": rows, "empty": empty, "buttons": any(any(row["buttons"]) for row in rows)}


@register.inclusion_tag("parts/facts.html", takes_context=True)
def facts(context: Any, record: Model, fields: str) -> dict[str, Any]:
    request = getattr(context, "request", None)
    values = {display.label(record, name): display.value(record, name, request=request) for name in fields.split()}
    return {"facts": values.items()}


@register.simple_tag(takes_context=True)
def navigation(context: Any) -> list[dict[str, Any]]:
    request = context.request
    links = menu(request)
    current = max((url for _, url in links if request.path.startswith(url)), key=len, default="")
    return [{"text": text, "url": url, "current": url == current} for text, url in links]
