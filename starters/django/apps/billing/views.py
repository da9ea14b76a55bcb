import logging

from django.conf import settings
from django.contrib import messages
from django.contrib.auth.decorators import login_not_required
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.views.decorators.csrf import csrf_exempt
from django.views.decorators.http import require_POST, require_safe

from apps.billing import events, gateway
from apps.billing.models import StripeSubscription
from apps.core.http import Request
from apps.core.links import url_for
from apps.teams.guards import owner_only

logger = logging.getLogger(__name__)


def _can_pretend() -> bool:
    return bool(settings.DEVELOPMENT and not settings.STRIPE_SECRET_KEY)


@require_safe
def billing(request: Request) -> HttpResponse:
    context = {
        "title": "Billing",
        "paid": request.team.is_paid,
        "customer": gateway.customer_of(request.team),
        "can_pretend": _can_pretend(),
    }
    return render(request, "billing/billing.html", context)


@owner_only
@require_POST
def to_stripe(request: Request, portal: bool) -> HttpResponse:
    back = request.build_absolute_uri(url_for("billing", request))
    if not settings.STRIPE_SECRET_KEY:
        messages.error(request, "Payments are not set up yet.")
        return redirect(back)
    try:
        # A second checkout would charge the team twice.
        if portal or request.team.is_paid:
            return redirect(gateway.portal_url(request.team, back))
        return redirect(gateway.checkout_url(request.team, request.user.email, back))
    except gateway.GatewayError:
        logger.exception("Stripe did not open a session")
        messages.error(request, "The payment service is unavailable. Please try again later.")
        return redirect(back)


@owner_only
@require_POST
def pretend(request: Request) -> HttpResponse:
    if not _can_pretend():
        raise Http404
    if request.team.is_paid:
        StripeSubscription.of(request).delete()
    else:
        StripeSubscription.objects.create(team=request.team, stripe_id=f"development-{request.team.slug}")
    return redirect(url_for("billing", request))


@login_not_required
@csrf_exempt
@require_POST
def webhook(request: HttpRequest) -> HttpResponse:
    event = gateway.verified_event(request.body, request.headers.get("Stripe-Signature", ""))
    if event is None:
        return HttpResponse(status=400)
    events.apply(event)
    return HttpResponse()
