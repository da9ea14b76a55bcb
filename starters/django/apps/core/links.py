"""Addresses from route names. A route that does not exist has the address "", so areas can link to each other."""

# starter:begin teams
from copy import copy

# starter:end teams
from typing import Any
from urllib.parse import unquote, urlsplit

from django.db.models import Model
from django.urls import Resolver404, get_resolver, resolve, reverse

# starter:begin billing
from apps.billing.limits import route_refusal

# starter:end billing
from apps.core.discovery import modules
from apps.core.http import Request


def url_for(name: str, *sources: Any) -> str:
    """Fills each parameter by its name from the first source that has it: a record, its fields, or a request."""
    variants = [entry[0][0][1] for entry in get_resolver().reverse_dict.getlist(name)]
    for parameters in sorted(variants, key=len, reverse=True):
        values = {}
        for parameter in parameters:
            found = (_value(parameter, source) for source in sources)
            value = next((value for value in found if value is not None), None)
            values[parameter] = getattr(value, "url_key", value)
        if None not in values.values():
            return reverse(name, kwargs=values)
    return ""


def allowed_url(request: Request, name: str, *records: Any) -> str:
    """Like url_for, but also "" if this user would be refused."""
    url = url_for(name, *records, request)
    # starter:begin billing
    if url and route_refusal(request, url):
        return ""
    # starter:end billing
    return url if url and may_open(request, url) else ""


def may_open(request: Request, url: str) -> bool:
    try:
        match = resolve(unquote(urlsplit(url).path))
    except Resolver404:
        return bool(urlsplit(url).netloc)
    if getattr(match.func, "login_required", True):
        if not request.user.is_authenticated:
            return False
        # starter:begin teams
        slug = match.kwargs.get("team")
        if slug and not (hasattr(request, "membership") and request.team.slug == slug):
            if not (membership := request.user.memberships_by_slug.get(slug)):
                return False
            request = copy(request)
            request.membership, request.team = membership, membership.team
        # starter:end teams
    return all(test(request) for test in getattr(match.func, "tests", []))


def menu(request: Request) -> list[tuple[str, str]]:
    """The texts and addresses of the entries (order, text, route) in `urls.NAV` that this user can open from here."""
    entries = sorted(entry for module in modules("urls") for entry in getattr(module, "NAV", []))
    return [(text, url) for _, text, route in entries if (url := allowed_url(request, route))]


def _value(parameter: str, source: Any) -> Any:
    if isinstance(source, Model):
        if parameter.replace("_", "") == source._meta.model_name:
            return source
    elif (match := getattr(source, "resolver_match", None)) and parameter in match.kwargs:
        return match.kwargs[parameter]
    return getattr(source, parameter, None)
