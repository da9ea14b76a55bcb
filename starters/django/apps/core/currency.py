"""Amounts are Decimals in the current currency: the team's, or else the product's."""

from contextvars import ContextVar
from decimal import ROUND_HALF_UP, Decimal
from functools import cache
from typing import Any

from babel import core, numbers
from django.core.exceptions import ValidationError
from django.db import models

from apps.core.branding import declared

active = ContextVar("currency", default="")


def current_currency() -> str:
    return active.get() or declared("CURRENCY").upper()


@cache
def currencies() -> list[tuple[str, str]]:
    """Those in use that MoneyField can store."""
    codes = {
        code for land in core.get_global("territory_currencies") for code in numbers.get_territory_currencies(land)
    }
    fitting = sorted(code for code in codes if numbers.get_currency_precision(code) <= 2)
    return [(code, f"{code} ({numbers.get_currency_name(code, locale='en')})") for code in fitting]


def rounded(amount: Decimal | int, currency: str = "") -> Decimal:
    """Rounds half up to the currency's smallest unit."""
    digits = numbers.get_currency_precision(currency or current_currency())
    return Decimal(str(amount)).quantize(Decimal(10) ** -digits, ROUND_HALF_UP)


def money(amount: Decimal | int, currency: str = "") -> str:
    return numbers.format_currency(rounded(amount, currency), currency or current_currency(), locale="en")


class MoneyField(models.DecimalField):
    def __init__(self, *args: Any, **options: Any) -> None:
        super().__init__(*args, **{"max_digits": 14, "decimal_places": 2, **options})

    def run_validators(self, value: Any) -> None:
        super().run_validators(value)
        if value is not None and rounded(value) != value:
            raise ValidationError(f"This amount has too many decimal places for {current_currency()}.")
