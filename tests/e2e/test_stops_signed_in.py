"""The stops of test_stops.py that no gateway sees, with the real programs on a sign-in."""
import unittest

from stopped_work import StoppedWork, chosen_stops
from subscription_case import SubscriptionCase


class ClaudeCode(SubscriptionCase):
    def test_a_reset_connection_and_a_spent_budget(self):
        self.sign_in()
        for stop in chosen_stops(["reset", "budget"]):
            work = StoppedWork(self, *stop, self.agent, self.variables)
            self.vendors.provider = work.provider
            with self.subTest(stop):
                failure = work.play()
                self.assertFalse(bool(failure), failure)


class Codex(ClaudeCode):
    program = "codex"


if __name__ == "__main__":
    unittest.main()
