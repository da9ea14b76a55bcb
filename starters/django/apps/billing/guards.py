from functools import wraps
from typing import Any

from django.contrib import messages
from django.http import HttpResponseBase
from django.shortcuts import redirect

from apps.core.http import Request, View
from apps.core.links import url_for


def paid_only(view: View) -> View:
    """Sends a team on the free plan to the billing page, and `allowed_url` offers it no link."""

    @wraps(view)
    def guarded(request: Request, *args: Any, **kwargs: Any) -> HttpResponseBase:
        if request.team.is_paid:
            return view(request, *args, **kwargs)
        messages.info(request, "This needs a paid plan.")
        return redirect(url_for("billing", request))

    guarded.__dict__["tests"] = [lambda request: request.team.is_paid, *getattr(view, "tests", [])]
    return guarded
