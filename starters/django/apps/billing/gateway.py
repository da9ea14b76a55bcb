"""Calls to Stripe. Its library is slow to import, so that waits for the first call."""

import json
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from django.conf import settings
lazy import stripe

UNAVAILABLE = "The payment service is unavailable. Please try again later."


class GatewayError(Exception):
    pass


def is_live() -> bool:
    return "_live_" in settings.STRIPE_SECRET_KEY


@contextmanager
def stripe_api() -> Iterator[Any]:
    try:
        yield stripe.StripeClient(
            settings.STRIPE_SECRET_KEY,
            base_addresses={"api": settings.STRIPE_API_URL},
            http_client=stripe.RequestsClient(timeout=10),
            max_network_retries=0,  # the caller holds a lock
        ).v1
    except stripe.StripeError as error:
        raise GatewayError(str(error)) from error


def list_all(service: Any, **filters: Any) -> list[Any]:
    return list(service.list({**filters, "limit": 100}).auto_paging_iter())


def verified_event(payload: bytes, signature: str) -> dict[str, Any] | None:
    if not settings.STRIPE_WEBHOOK_SECRET:
        return None
    try:
        stripe.WebhookSignature.verify_header(payload.decode(), signature, settings.STRIPE_WEBHOOK_SECRET, 300)
        return dict(json.loads(payload))
    except ValueError, stripe.SignatureVerificationError:
        return None
