from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect
from django.utils.deprecation import MiddlewareMixin

from apps.billing.limits import LimitReached
from apps.core.http import Request
from apps.core.links import allowed_url


class LimitMiddleware(MiddlewareMixin):
    """Explains a limit that a view has not handled."""

    def process_exception(self, request: Request, exception: Exception) -> HttpResponse | None:
        if not isinstance(exception, LimitReached):
            return None
        messages.error(request, exception.message)
        return redirect(allowed_url(request, "billing") or "/")
