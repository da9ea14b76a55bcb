"""The stops of test_stops.py that no gateway sees, with the real programs on a sign-in."""
import contextlib
import unittest

from harness import SOAK
from stopped_work import StoppedWork, chosen_stops
from strict_provider import Call, Run
from subscription_case import SubscriptionCase


class ToldWork(StoppedWork):
    """Its author gets one message after another, and takes short steps until it has heard the last."""

    def __init__(self, test: unittest.TestCase, messages: int, agent: str, variables: dict[str, str]):
        super().__init__(test, "job", "message", 0, agent, variables)
        self.messages, self.told = messages, 0

    def answer(self, call: Call):
        if call.role == "reviewer" or f"Hint {self.messages}." in call.text:
            return self.move(call)
        if self.told == 0 or f"Hint {self.told}." in call.text:
            self.told += 1
            self.ez("tell", self.newest()["id"], "change", f"Hint {self.told}.")
        self.calls += 1
        return Run(f"echo step {self.calls}")


class ClaudeCode(SubscriptionCase):
    def test_a_reset_connection_and_a_spent_budget(self):
        self.sign_in()
        for stop in chosen_stops(["reset", "budget"]):
            work = StoppedWork(self, *stop, self.agent, self.variables)
            self.vendors.provider = work.provider
            with self.subTest(stop):
                failure = work.play()
                self.assertFalse(bool(failure), failure)

    def test_messages_leave_no_call_uncounted(self):
        self.sign_in()
        work = ToldWork(self, 8 if SOAK else 2, self.agent, self.variables)
        self.vendors.provider = work.provider
        with contextlib.closing(work.box), work.provider:
            try:
                printed, run = work.ez(*work.begin()), work.newest()
            finally:
                work.ez("down")
        self.assertEqual((run["verdict"]["outcome"], work.told), ("checked", work.messages), printed)
        self.assertEqual({one.outcome for one in work.provider.entries}, {"answered"})
        # ez rounds each part of a call's price.
        self.assertAlmostEqual(run["subscription_microusd"], work.provider.dollars * 1e6, delta=5 * len(work.provider.entries))


class Codex(ClaudeCode):
    program = "codex"


if __name__ == "__main__":
    unittest.main()
