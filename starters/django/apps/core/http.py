from collections.abc import Callable
from functools import wraps
from typing import Any

from django.core.exceptions import PermissionDenied
from django.http import HttpRequest, HttpResponseBase

lazy from apps.accounts.models import User

# starter:begin teams
lazy from apps.teams.models import Membership, Team

# starter:end teams

View = Callable[..., HttpResponseBase]
Guard = Callable[[View], View]


class Request(HttpRequest):
    """For annotations: a request that has passed the middleware."""

    user: User
    # starter:begin teams
    team: Team
    membership: Membership
    scopes: Any  # an ExitStack that ends with the request
    # starter:end teams


def guard(test: Callable[[Request], bool]) -> Guard:
    """A view decorator that answers 403 unless the test holds. Links and buttons to the view follow it."""

    def decorate(view: View) -> View:
        @wraps(view)
        def guarded(request: Request, *args: Any, **kwargs: Any) -> HttpResponseBase:
            if not test(request):
                raise PermissionDenied
            return view(request, *args, **kwargs)

        guarded.__dict__["tests"] = [test, *getattr(view, "tests", [])]
        return guarded

    return decorate
