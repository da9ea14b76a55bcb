from collections.abc import Iterator
from contextlib import ExitStack
from typing import Any

from django.http import FileResponse
from django.shortcuts import get_object_or_404

from apps.core.http import Request, View
from apps.teams.models import Membership, Team
from apps.teams.scope import in_team


class TeamMiddleware:
    """Limits a route with the parameter <team> to that team's rows and, unless it is public, to its members."""

    def __init__(self, get_response: Any) -> None:
        self.get_response = get_response

    def __call__(self, request: Request) -> Any:
        with ExitStack() as request.scopes:
            response = self.get_response(request)
        if response.streaming and hasattr(request, "team") and not isinstance(response, FileResponse):
            response.streaming_content = _stream(request, response.streaming_content)
        return response

    def process_view(self, request: Request, view: View, args: Any, kwargs: dict[str, Any]) -> None:
        if "team" not in kwargs:
            return
        slug = str(kwargs["team"]).replace("\0", "?")
        if getattr(view, "login_required", True):
            del kwargs["team"]
            memberships = Membership.objects.select_related("team")
            request.membership = get_object_or_404(memberships, user=request.user, team__slug=slug)
            request.membership.team.enter(request)
        else:
            get_object_or_404(Team, slug=slug).enter(request)


def _stream(request: Request, content: Iterator[bytes]) -> Iterator[bytes]:
    with in_team(request.team, request.user.pk):
        yield from content
