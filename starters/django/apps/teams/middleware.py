from typing import Any

from django.shortcuts import get_object_or_404
from django.utils.deprecation import MiddlewareMixin

from apps.core.http import Request, View
from apps.teams.models import Membership


class TeamMiddleware(MiddlewareMixin):
    """Admits only members to a route with the parameter <team>, and turns it into `request.team`."""

    def process_view(self, request: Request, view: View, args: Any, kwargs: dict[str, Any]) -> None:
        if "team" in kwargs and getattr(view, "login_required", True):
            memberships = Membership.objects.select_related("team")
            request.membership = get_object_or_404(memberships, user=request.user, team__slug=kwargs.pop("team"))
            request.team = request.membership.team
