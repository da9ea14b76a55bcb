"""Addresses from route names. A route that does not exist has the address "", so areas can link to each other."""

from typing import Any

from django.db.models import Model
from django.urls import get_resolver, resolve, reverse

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
    """Like url_for, but also "" if the view's guards would refuse this user."""
    url = url_for(name, *records, request)
    tests = getattr(resolve(url).func, "tests", []) if url else []
    return url if all(test(request) for test in tests) else ""


def _value(parameter: str, source: Any) -> Any:
    if isinstance(source, Model):
        if parameter.replace("_", "") == source._meta.model_name:
            return source
    elif (match := getattr(source, "resolver_match", None)) and parameter in match.kwargs:
        return match.kwargs[parameter]
    return getattr(source, parameter, None)
