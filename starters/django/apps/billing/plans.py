"""The PLANS of config/product.py."""

import re
from dataclasses import dataclass, field
from decimal import Decimal
from typing import Any

from django.conf import settings
from django.core.exceptions import ImproperlyConfigured

from apps.core.branding import declared
from apps.core.currency import money
from config import product

DEFAULT = [{"name": "Free", "price": 0}, {"name": "Pro", "price": 9, "features": ["All features"]}]


@dataclass
class Plan:
    name: str
    price: Decimal
    interval: str = "month"
    limits: dict[str, int] = field(default_factory=dict)
    features: list[str] = field(default_factory=list)

    def __post_init__(self) -> None:
        self.price = Decimal(str(self.price))
        self.limits = {name.replace("_", "").lower(): most for name, most in self.limits.items() if most is not None}

    @property
    def price_text(self) -> str:
        return money(self.price, declared("CURRENCY").upper()).removesuffix(".00")

    @property
    def variable(self) -> str:
        return "STRIPE_PRICE_" + ("ID" if self == plans()[1] else re.sub(r"\W+", "_", self.name).upper())

    @property
    def price_ids(self) -> list[str]:
        """The first is for sale. The others are earlier prices that subscribers still pay."""
        return settings.STRIPE_PRICES.get(self.variable, "").replace(",", " ").split()


def plans() -> list[Plan]:
    entries: Any = getattr(product, "PLANS", DEFAULT)
    found = [Plan(**entry) for entry in entries]
    if len(found) < 2 or found[0].price or not all(plan.price > 0 for plan in found[1:]):
        raise ImproperlyConfigured("PLANS needs one plan with the price 0, and then at least one paid plan.")
    return found


def paid_plan(name: str) -> Plan | None:
    return next((plan for plan in plans()[1:] if plan.name == name), None)


def plan_of(team: Any) -> Plan:
    paid = [one.plan for one in team.stripe_subscriptions.all() if one.status in one.ENTITLED]
    return max(paid, key=plans().index, default=plans()[0])
