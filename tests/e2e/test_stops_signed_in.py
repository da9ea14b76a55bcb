"""The stops of test_stops.py that no gateway sees, with the real programs on a sign-in."""
import contextlib
import re
import unittest

from goal_models import shell
from harness import SOAK, wait_until
from stopped_work import StoppedWork, chosen_stops
from strict_provider import Call, Run
from subscription_case import SubscriptionCase
from talking import LONG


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


class AnyProgram:
    def test_a_reset_connection_and_a_spent_budget(self):
        self.sign_in()
        for stop in chosen_stops(["reset", "budget"]):
            work = StoppedWork(self, *stop, self.agent, self.variables)
            self.vendors.provider = work.provider
            with self.subTest(stop):
                failure = work.play()
                self.assertFalse(bool(failure), failure)

    def do(self, work: StoppedWork) -> tuple[str, dict]:
        """What `ez do` printed, and its run. Asserts that ez counted what the vendor billed."""
        self.sign_in()
        self.vendors.provider = work.provider
        with contextlib.closing(work.box), work.provider:
            try:
                printed, run = work.ez(*work.begin()), work.newest()
            finally:
                work.ez("down")
        self.assertEqual({one.outcome for one in work.provider.entries}, {"answered"}, printed)
        # ez rounds each part of a call's price.
        self.assertAlmostEqual(run["subscription_microusd"], work.provider.dollars * 1e6, delta=5 * len(work.provider.entries))
        return printed, run

    def test_messages_leave_no_call_uncounted(self):
        work = ToldWork(self, 8 if SOAK else 2, self.agent, self.variables)
        printed, run = self.do(work)
        self.assertEqual((run["verdict"]["outcome"], work.told), ("checked", work.messages), printed)

    def test_no_call_begins_that_could_pass_the_budget(self):
        self.sign_in()
        self.begin({"a": [[shell("touch a")]], "b": [[shell("touch b")]]}, workflow={"budget": {"cost_usd": 0.01}})
        error = wait_until(lambda: self.server.run(self.run_id)["error"], "the pause", LONG)
        self.assertEqual((error["code"], self.vendors.requests), ("BUDGET_EXCEEDED", []))
        self.ez("budget", self.run_id, "--add", f"{1.5 * float(re.search(r'may cost \$([\d.]+)', error['message'])[1]):.3f}")
        self.assert_succeeds()


class ClaudeCode(AnyProgram, SubscriptionCase):
    program = "claude"


class Codex(AnyProgram, SubscriptionCase):
    program = "codex"


if __name__ == "__main__":
    unittest.main()
