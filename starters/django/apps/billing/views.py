import logging
from collections.abc import Callable

from django.conf import settings
from django.contrib import messages
from django.contrib.auth.decorators import login_not_required
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.views.decorators.csrf import csrf_exempt
from django.views.decorators.http import require_POST, require_safe

from apps.billing import gateway
from apps.billing.checkout import checkout_url, portal_url
from apps.billing.limits import limited_models
from apps.billing.models import StripeCustomer
from apps.billing.plans import paid_plan, plans
from apps.billing.subscriptions import sync
from apps.core.http import Request
from apps.core.links import url_for
from apps.teams.guards import owner_only

logger = logging.getLogger(__name__)


def _can_pretend() -> bool:
    return bool(settings.DEVELOPMENT and not settings.STRIPE_SECRET_KEY)


@require_safe
def billing(request: Request) -> HttpResponse:
    team, plan, sells = request.team, request.team.plan, bool(settings.STRIPE_SECRET_KEY)
    subscription = team.stripe_subscriptions.order_by("pk").last()
    context = {
        "title": "Billing",
        "current": plan,
        "subscription": subscription,
        "usage": [
            (model._meta.verbose_name_plural, model.counted_for_plan(team).count(), plan.limits.get(name))
            for name, model in limited_models().items()
        ],
        "for_sale": [one for one in plans()[1:] if sells and one.price_ids and not subscription],
        "has_portal": sells and StripeCustomer.of(request).filter(live=gateway.is_live(), stripe_id__gt="").exists(),
        "can_pretend": _can_pretend(),
    }
    return render(request, "billing/billing.html", context)


@owner_only
@require_POST
def checkout(request: Request) -> HttpResponse:
    plan = paid_plan(request.POST.get("plan", ""))
    if not plan or not plan.price_ids:
        messages.error(request, "This plan is not for sale.")
        return redirect(url_for("billing", request))
    otherwise = f"{request.team} already has a subscription."
    return _to_stripe(request, lambda back: checkout_url(request.team, plan, request.user.email, back), otherwise)


@owner_only
@require_POST
def portal(request: Request) -> HttpResponse:
    return _to_stripe(request, lambda back: portal_url(request.team, back), "Choose a plan first.")


def _to_stripe(request: Request, open_session: Callable[[str], str], otherwise: str) -> HttpResponse:
    try:
        if not settings.STRIPE_SECRET_KEY:
            messages.error(request, "Payments are not set up yet.")
        elif url := open_session(request.build_absolute_uri(url_for("billing_return", request))):
            return redirect(url)
        else:
            messages.info(request, otherwise)
    except gateway.GatewayError:
        logger.exception("Stripe did not open a session")
        messages.error(request, gateway.UNAVAILABLE)
    return redirect(url_for("billing", request))


@owner_only
@require_safe
def returned(request: Request) -> HttpResponse:
    try:
        if settings.STRIPE_SECRET_KEY:
            sync(request.team)
    except gateway.GatewayError:
        logger.exception("Stripe did not list the subscriptions")
        messages.info(request, "A change to your plan may take a while to show here.")
    return redirect(url_for("billing", request))


@owner_only
@require_POST
def pretend(request: Request) -> HttpResponse:
    if not _can_pretend():
        raise Http404
    request.team.stripe_subscriptions.all().delete()
    if plan := paid_plan(request.POST.get("plan", "")):
        request.team.stripe_subscriptions.create(stripe_id=f"development-{request.team.slug}", plan_name=plan.name)
    return redirect(url_for("billing", request))


@login_not_required
@csrf_exempt
@require_POST
def webhook(request: HttpRequest) -> HttpResponse:
    event = gateway.verified_event(request.body, request.headers.get("Stripe-Signature", ""))
    if event is None:
        return HttpResponse(status=400)
    subject = event.get("data", {}).get("object", {})
    stripe_id = subject.get("customer") or subject.get("id")
    try:
        # Deleting a team causes an event. The lock waits for that deletion, and then finds no customer.
        if stripe_id and (customer := StripeCustomer.objects.select_for_update().filter(stripe_id=stripe_id).first()):
            sync(customer.team)
    except gateway.GatewayError:
        logger.exception("Stripe did not list the subscriptions")
        return HttpResponse(status=503)  # Stripe sends the event again
    return HttpResponse()
