from typing import Any

from allauth.decorators import rate_limit
from django.contrib import messages
from django.contrib.auth.decorators import login_not_required
from django.contrib.auth.views import redirect_to_login
from django.core.exceptions import PermissionDenied, ValidationError
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.views.decorators.http import require_POST

# starter:begin billing
from apps.billing.customers import card_warning
from apps.billing.limits import refusal

# starter:end billing
from apps.core.branding import declared
from apps.core.generic import Create
from apps.core.http import Request
from apps.core.links import url_for
from apps.mail.send import send
from apps.teams.forms import InvitationForm, RoleForm, TeamForm
from apps.teams.guards import admin_only
from apps.teams.models import Invitation, Membership, Role, Team
from apps.teams.scope import in_team
from config import product


class NewTeam(Create):
    model = Team
    form_class = TeamForm
    template_name = "teams/new.html"
    title = f"New {declared('TEAM')}"
    button = f"Create {declared('TEAM')}"
    message = f"Your {declared('TEAM')} is ready."

    def form_valid(self, form: Any) -> HttpResponse:
        response = super().form_valid(form)
        Membership.objects.create(team=form.instance, user=self.request.user, role=Role.OWNER)
        return response

    def back_url(self, record: Any = None) -> str:
        return url_for("home", record) if record else ""


@rate_limit(action="invite")
def members(request: Request) -> HttpResponse:
    if request.method == "POST" and not request.membership.is_admin:
        raise PermissionDenied
    form = InvitationForm(request.POST if request.method == "POST" else None, request=request)
    if form.is_valid():
        _invite(request, **form.cleaned_data)
        return redirect(request.path)
    memberships = Membership.of(request).select_related("user").order_by("pk")
    context = {
        "title": "Members",
        "form": form,
        "rows": [
            (membership, request.membership.at_least(membership.role) and not membership.is_last_owner)
            for membership in memberships
        ],
        "invitations": Invitation.of(request).select_related("sender").order_by("pk"),
    }
    return render(request, "teams/members.html", context)


def _invite(request: Request, email: str, role: str) -> None:
    Invitation.of(request).filter(email=email).delete()
    invitation = Invitation.objects.create(team=request.team, sender=request.membership, email=email, role=role)
    link = request.build_absolute_uri(url_for("invitation_accept", invitation))
    send(
        email,
        f"Join {request.team} on {product.NAME}",
        f"{request.user} has invited you to {request.team}. This link works for {Invitation.LIFETIME.days} days:\n\n{link}\n",
    )
    messages.success(request, f"An invitation is on its way to {email}.")


def _manageable(request: Request, pk: int) -> Membership:
    # A request that was under way when its sender lost their rights must not give them back.
    request.team.lock()
    request.membership = Membership.find(request, request.membership.pk)
    membership = Membership.find(request, pk)
    if membership.role not in request.membership.grantable_roles:
        raise PermissionDenied
    return membership


@admin_only
def change_role(request: Request, membership: int) -> HttpResponse:
    member, back = _manageable(request, membership), url_for("members", request)
    form = RoleForm(request.POST or None, request=request, initial={"role": member.role})
    if form.is_valid():
        try:
            member.change_role(form.cleaned_data["role"])
        except ValidationError as error:
            form.add_error(None, error)
        else:
            messages.success(request, "Saved.")
            return redirect(back)
    return render(request, "generic/form.html", {"title": f"Role of {member}", "form": form, "back": back})


@admin_only
def remove(request: Request, membership: int) -> HttpResponse:
    member = _manageable(request, membership)
    return _end(request, member, "Remove", f"Remove {member} from {request.team}?")


def leave(request: Request) -> HttpResponse:
    return _end(request, request.membership, "Leave", f"Leave {request.team}?")


def _end(request: Request, member: Membership, button: str, question: str) -> HttpResponse:
    back = url_for("members", request)
    if request.method != "POST":
        # starter:begin billing
        question += card_warning([member])
        # starter:end billing
        view = {"button": button, "danger": True}
        context = {"title": button, "question": question, "view": view, "back": back}
        return render(request, "generic/confirm.html", context)
    try:
        member.end()
    except ValidationError as error:
        messages.error(request, error.message)
        return redirect(back)
    messages.success(request, f"{member} is no longer a member.")
    return redirect("/" if member.user == request.user else back)


@admin_only
@require_POST
def revoke(request: Request, invitation: int) -> HttpResponse:
    Invitation.find(request, invitation).delete()
    messages.success(request, "The invitation is revoked.")
    return redirect(url_for("members", request))


@login_not_required
def accept(request: HttpRequest, token: str) -> HttpResponse:
    invitation = get_object_or_404(Invitation, token=token)
    if invitation.expired:
        raise Http404
    user = request.user
    invited = user.is_authenticated and user.email.lower() == invitation.email.lower()
    if request.method != "POST":
        context = {"title": f"Join {invitation.team}", "invitation": invitation, "invited": invited}
        # starter:begin billing
        context["full"] = refusal(invitation.team, Membership)
        # starter:end billing
        return render(request, "teams/accept.html", context)
    if not user.is_authenticated:
        return redirect_to_login(request.path)
    if not invited:
        raise PermissionDenied
    with in_team(invitation.team, user.pk):
        invitation.team.lock()
        get_object_or_404(Invitation, token=token)  # its sender may have been removed in the meantime
        Membership.objects.get_or_create(team=invitation.team, user=user, defaults={"role": invitation.role})
    invitation.delete()
    messages.success(request, f"Welcome to {invitation.team}.")
    return redirect(url_for("home", invitation.team))
