"""Calls to Stripe. Its library is slow to import, so that waits for the first call."""

import json
from typing import Any

from django.conf import settings

from apps.teams.models import Team


class GatewayError(Exception):
    pass


def checkout_url(team: Team, email: str, back: str) -> str:
    customer = customer_of(team)
    return _session_url(
        _api().checkout.sessions,
        mode="subscription",
        line_items=[{"price": settings.STRIPE_PRICE_ID, "quantity": 1}],
        subscription_data={"metadata": {"team": team.slug}},
        success_url=f"{back}?paid=1",
        cancel_url=back,
        **({"customer": customer} if customer else {"customer_email": email}),
    )


def portal_url(team: Team, back: str) -> str:
    return _session_url(_api().billing_portal.sessions, customer=customer_of(team), return_url=back)


def customer_of(team: Team) -> str:
    latest = team.stripe_subscriptions.exclude(customer_id="").order_by("-event_time").first()
    return latest.customer_id if latest else ""


def verified_event(payload: bytes, signature: str) -> dict[str, Any] | None:
    import stripe

    if not settings.STRIPE_WEBHOOK_SECRET:
        return None
    try:
        stripe.WebhookSignature.verify_header(payload.decode(), signature, settings.STRIPE_WEBHOOK_SECRET, 300)
        return dict(json.loads(payload))
    except (ValueError, stripe.SignatureVerificationError):
        return None


def _api() -> Any:
    import stripe

    addresses = {"api": settings.STRIPE_API_URL}
    http = stripe.RequestsClient(timeout=10)
    return stripe.StripeClient(settings.STRIPE_SECRET_KEY, base_addresses=addresses, http_client=http).v1


def _session_url(sessions: Any, **parameters: Any) -> str:
    import stripe

    try:
        return str(sessions.create(parameters).url)
    except stripe.StripeError as error:
        raise GatewayError from error
