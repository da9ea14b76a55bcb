"""Stripe knows what a team pays for, and `sync` copies it. Events only say when to ask."""

import logging
from datetime import UTC, datetime
from typing import Any

from django.conf import settings
from django.core.exceptions import ValidationError
from django.db import transaction

from apps.billing.gateway import UNAVAILABLE, GatewayError, is_live, list_all, stripe_api
from apps.billing.models import StripeCustomer, StripeSubscription
from apps.billing.plans import plans
from apps.core.links import url_for
from apps.mail.send import send
from apps.teams.models import Role, Team
from config import product

logger = logging.getLogger(__name__)
ENDED = ("canceled", "incomplete_expired")


def locked_customer(team: Team) -> StripeCustomer:
    """Makes the team's other calls to Stripe wait, so that an older answer never replaces a newer one."""
    return StripeCustomer.objects.select_for_update().get_or_create(team=team, live=is_live())[0]


@transaction.atomic
def sync(team: Team) -> list[StripeSubscription]:
    """Fetches, stores and returns the team's subscriptions that have not ended."""
    customer = locked_customer(team).stripe_id
    with stripe_api() as api:
        found = list_all(api.subscriptions, customer=customer, expand=["data.latest_invoice"]) if customer else []
    stored = [_store(team, one) for one in found if one.status not in ENDED and not _end_if_never_paid(team, one)]
    team.stripe_subscriptions.exclude(pk__in=[one.pk for one in stored]).delete()
    if len(stored) > 1:
        logger.error("The Stripe customer %s has %d subscriptions", customer, len(stored))
    return stored


def expire_checkouts(customer: str) -> None:
    """Afterwards nothing can be paid, so the next `sync` is final."""
    with stripe_api() as api:
        for session in list_all(api.checkout.sessions, customer=customer, status="open"):
            try:
                with stripe_api() as attempt:
                    attempt.checkout.sessions.expire(session.id)
            except GatewayError:
                # Stripe refuses if the session has just been paid, or has expired.
                if api.checkout.sessions.retrieve(session.id).status == "open":
                    raise


def stop_billing(team: Team) -> None:
    """Call it in the transaction that deletes the team."""
    if not is_live() and StripeCustomer.objects.filter(team=team, live=True).exclude(stripe_id="").exists():
        raise ValidationError(UNAVAILABLE)  # this key cannot end what the team really pays for
    if not settings.STRIPE_SECRET_KEY or not (customer := locked_customer(team).stripe_id):
        return
    try:
        expire_checkouts(customer)
        with stripe_api() as api:
            for subscription in sync(team):
                api.subscriptions.cancel(subscription.stripe_id)
    except GatewayError:
        logger.exception("Stripe did not end a subscription")
        raise ValidationError(UNAVAILABLE) from None


def _latest_invoice(found: Any) -> Any:
    return getattr(found, "latest_invoice", None)


def _end_if_never_paid(team: Team, found: Any) -> bool:
    """If a first bank debit fails, Stripe voids the invoice and leaves the subscription active, with nothing to pay."""
    invoice = _latest_invoice(found)
    if not invoice or (invoice.status, invoice.billing_reason) != ("void", "subscription_create"):
        return False
    if found.status != "active" or found.collection_method != "charge_automatically":
        return False
    with stripe_api() as api:
        api.subscriptions.cancel(found.id)
    _announce_failure(team, "The subscription has ended, and you can choose a plan again")
    return True


def _store(team: Team, found: Any) -> StripeSubscription:
    stored, _ = team.stripe_subscriptions.get_or_create(stripe_id=found.id)
    items, had_failed = found["items"].data, stored.has_failed
    if plan := next((plan for plan in plans()[1:] for item in items if item.price.id in plan.price_ids), None):
        stored.plan_name = plan.name
    else:
        logger.error("No plan has the price %s, so %s stays on %s", items[0].price.id, team.slug, stored.plan.name)
    if error := getattr(_latest_invoice(found), "last_finalization_error", None):
        logger.error("%s keeps its plan, but Stripe cannot issue its invoice: %s", team.slug, error.message)
    stored.status, stored.renews_at = found.status, _time(items[0].current_period_end)
    stored.ends_at = stored.renews_at if found.cancel_at_period_end else _time(found.cancel_at)
    stored.save()
    if stored.has_failed and not had_failed:
        _announce_failure(team, "To keep your plan, check your payment method")
    return stored


def _time(seconds: int | None) -> datetime | None:
    return datetime.fromtimestamp(seconds, UTC) if seconds else None


def _announce_failure(team: Team, advice: str) -> None:
    link = settings.SITE_URL + url_for("billing", team)
    for owner in team.memberships.filter(role=Role.OWNER).select_related("user"):
        send(
            owner.user.email,
            f"{product.NAME}: the payment for {team} failed",
            f"We could not collect the latest payment for {team}. {advice}:\n\n{link}\n",
        )
