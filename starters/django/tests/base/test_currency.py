from decimal import Decimal
from types import SimpleNamespace

import pytest
from django.core.exceptions import ValidationError

from apps.core import display
from apps.core.currency import MoneyField, money
from config import product


def test_amounts_are_rounded_half_up_to_the_smallest_unit():
    assert (money(Decimal("1002.665"), "EUR"), money(Decimal("2.50"), "JPY")) == ("€1,002.67", "¥3")


def test_a_field_refuses_less_than_the_smallest_unit(monkeypatch):
    monkeypatch.setattr(product, "CURRENCY", "JPY", raising=False)
    assert MoneyField().clean("12.00", None) == 12
    with pytest.raises(ValidationError, match="JPY"):
        MoneyField().clean("12.50", None)


def test_a_figure_of_a_plain_object_is_shown_without_a_currency():
    assert display.value(SimpleNamespace(hours=Decimal("1.50")), "hours") == "1.50"
