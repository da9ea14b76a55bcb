from django.contrib.auth.decorators import login_not_required
from django.db import Error, connection, transaction
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.views.decorators.http import require_safe
from django.views.generic import TemplateView

from apps.core.http import Request, View
from apps.core.overview import summaries


def public_page(template: str, title: str) -> View:
    return login_not_required(TemplateView.as_view(template_name=template, extra_context={"title": title}))


@login_not_required
@require_safe
def landing(request: HttpRequest) -> HttpResponse:
    if request.user.is_authenticated:
        return redirect("home")
    return render(request, "landing.html")


@require_safe
def home(request: Request) -> HttpResponse:
    # starter:begin teams
    if not hasattr(request, "team"):
        latest = request.user.memberships.order_by("-pk").first()
        return redirect("home", team=latest.team.slug) if latest else redirect("team_new")
    # starter:end teams
    return render(request, "home.html", {"title": "Home", "summaries": lambda: summaries(request)})


@transaction.non_atomic_requests
@login_not_required
@require_safe
def health(request: HttpRequest) -> HttpResponse:
    try:
        with connection.cursor() as cursor:
            cursor.execute("SELECT 1")
    except Error:
        return HttpResponse("The database is unavailable.", "text/plain", status=503)
    return HttpResponse("ok", "text/plain")
