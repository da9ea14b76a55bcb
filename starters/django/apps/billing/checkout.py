"""Stripe's hosted pages. Call these functions in a transaction."""

from typing import Any

from babel.numbers import get_currency_precision
from django.conf import settings

from apps.billing.gateway import GatewayError, stripe_api
from apps.billing.plans import Plan
from apps.billing.subscriptions import expire_checkouts, locked_customer, sync
from apps.core.branding import declared
from apps.teams.models import Team

# https://docs.stripe.com/currencies. Stripe counts other currencies without cents, such as ISK and UGX, in hundredths.
WHOLE_UNITS = "BIF CLP DJF GNF JPY KMF KRW MGA PYG RWF VND VUV XAF XOF XPF".split()
TAX = {
    "automatic_tax": {"enabled": True},
    "tax_id_collection": {"enabled": True},
    "customer_update": {"address": "auto", "name": "auto"},
}


def checkout_url(team: Team, plan: Plan, email: str, back: str) -> str:
    """Opens the team's only payable session. Gives "" if the team has a subscription."""
    customer = locked_customer(team)
    with stripe_api() as api:
        if not customer.stripe_id or getattr(api.customers.retrieve(customer.stripe_id), "deleted", False):
            # If the answer is lost, that customer stays unused: it never gets a session.
            details = {"name": team.name, "email": email, "metadata": {"team": team.slug}}
            customer.stripe_id, customer.email = api.customers.create(details).id, email
            customer.save()
        expire_checkouts(customer.stripe_id)
        if sync(team):
            return ""
        _check_price(plan, api.prices.retrieve(plan.price_ids[0]))
        order = {
            "mode": "subscription",
            "customer": customer.stripe_id,
            "line_items": [{"price": plan.price_ids[0], "quantity": 1}],
            "success_url": back,
            "cancel_url": back,
        }
        return str(api.checkout.sessions.create({**order, **(TAX if settings.STRIPE_TAX else {})}).url)


def portal_url(team: Team, back: str) -> str:
    if not (customer := locked_customer(team).stripe_id):
        return ""
    with stripe_api() as api:
        return str(api.billing_portal.sessions.create({"customer": customer, "return_url": back}).url)


def _check_price(plan: Plan, price: Any) -> None:
    currency = declared("CURRENCY").upper()
    amount = plan.price * 10 ** (0 if currency in WHOLE_UNITS else max(2, get_currency_precision(currency)))
    period = price.recurring and (getattr(price.recurring, "interval_count", 1), price.recurring.interval)
    if price.currency.upper() != currency or price.unit_amount != amount or period != (1, plan.interval):
        raise GatewayError(f"{plan.variable} is not {plan.price_text} a {plan.interval}, as config/product.py says.")
