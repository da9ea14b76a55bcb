"""Anthropic's Messages and OpenAI's Responses on loopback, with the vendors' limits, caches and prices. A token is four bytes.

    def script(call: Call) -> Move | Fault:
        if call.role == "reviewer":
            return Finish(output={"summary": "No fault."})
        return Run("make fix", tokens=300) if call.turn == 0 else Finish()

    with Provider(script) as provider:
        provider.configure(data_directory)  # any key is accepted
        ...
        assert provider.dollars < 1 and not provider.departures and not provider.invalid

tests/e2e/harness.py puts this package on the path. For sign-ins, set `Vendors.provider` (tests/e2e/subscription_vendors.py)."""
from .catalogue import MODELS, Model, Usage
from .provider import Entry, Provider, seconds_for
from .rate import Rates
from .script import Call, Fault, Finish, Move, Run, Say, Use, in_order
from .wire import Json, tokens_in

__all__ = ["MODELS", "Call", "Entry", "Fault", "Finish", "Json", "Model", "Move", "Provider", "Rates", "Run", "Say", "Usage", "Use",
           "in_order", "seconds_for", "tokens_in"]
