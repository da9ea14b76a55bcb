from django.contrib import messages
from django.core.exceptions import ValidationError
from django.db import transaction
from django.http import HttpResponse
from django.shortcuts import redirect, render

# starter:begin billing
from apps.billing.subscriptions import stop_billing

# starter:end billing
from apps.core.branding import declared
from apps.core.erasing import erase
from apps.core.http import Request
from apps.core.links import url_for
from apps.teams.forms import NameCheckForm, TeamForm
from apps.teams.guards import admin_only, owner_only
from apps.teams.models import Team
from apps.teams.scope import across_teams


@admin_only
def general(request: Request) -> HttpResponse:
    form = TeamForm(request.POST or None, request=request, instance=Team.objects.get(pk=request.team.pk))
    if form.is_valid():
        form.save()
        messages.success(request, "Saved.")
        return redirect(request.path)
    return render(request, "teams/general.html", {"title": "Settings", "form": form})


@owner_only
def delete(request: Request) -> HttpResponse:
    team, form = request.team, NameCheckForm(request.POST or None, request=request)
    if form.is_valid():
        try:
            _delete(team)
        except ValidationError as error:
            form.add_error(None, error)
        else:
            messages.success(request, f"{team} is deleted.")
            return redirect("/")
    warning = f"This deletes {team} and all of its records, for every member."
    # starter:begin billing
    warning += " Its subscription ends at once, without a refund."
    # starter:end billing
    context = {"title": f"Delete {declared('TEAM')}", "warning": warning, "back": url_for("team_general", team)}
    return render(request, "generic/erase.html", {**context, "form": form})


@transaction.atomic
def _delete(team: Team) -> None:
    # starter:begin billing
    stop_billing(team)
    # starter:end billing
    # In the team's scope, a row would be hidden as soon as its parent is deleted.
    with across_teams():
        erase(
            [Team.objects.filter(pk=team.pk)],
            own=lambda records: records.filter(team=team) if hasattr(records.model, "team_id") else records,
        )
