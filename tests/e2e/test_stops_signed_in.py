"""The stops of test_stops.py that no gateway sees, with the real programs on a sign-in."""
import contextlib
import unittest
from unittest import mock

from goal_models import shell
from harness import SOAK, wait_until
from stopped_work import StoppedWork, chosen_stops
from strict_provider import Call, Run, transport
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

    def test_no_call_begins_after_another_agent_has_spent_the_budget(self):
        self.sign_in()
        answer, go = self.hold("b", 0), self.scripts / "go"
        self.begin({"a": [[shell(f"until [ -e {go} ]; do sleep 0.1; done")]], "b": [[shell(f"echo {n}")] for n in range(100)]},
                   workflow={"budget": {"cost_usd": 0.004}})
        wait_until(lambda: self.model.turns("a") and self.model.turns("b"), "the first calls", LONG)
        answer.set()
        for task in "ba":
            wait_until(lambda task=task: self.tasks()[task]["state"] != "running", f"the stop of {task}", LONG)
            go.touch()
        self.assertEqual((self.model.turns("a"), self.server.run(self.run_id)["state"]), ([0], "paused"))


class ClaudeCode(AnyProgram, SubscriptionCase):
    def test_an_answer_whose_input_spends_the_budget_is_counted_whole(self):
        work = StoppedWork(self, "job", "budget", 0, self.agent, self.variables)
        work.budget, send = 0.01, transport.send_events

        def send_the_end_late(http, *events, is_last=False):
            if is_last:
                send(http, *events[:-2])
                wait_until(lambda: work.newest().get("subscription_microusd"), "the count of the input", LONG)
            send(http, *events[-2:], is_last=is_last)

        with mock.patch.object(transport, "send_events", send_the_end_late):
            self.do(work)
        self.assertEqual(len(work.provider.entries), 1)

    def test_a_budget_that_is_raised_in_time_saves_the_running_tool(self):
        self.sign_in()
        outlasts_its_grace = "timeout 13 tail -f /dev/null; touch made"
        microusd = 200  # between the input of the first call and all of it, so that no later report finds the new budget
        self.begin({"a": [[shell(outlasts_its_grace)]]}, workflow={"budget": {"cost_usd": microusd / 1e6}}, verify="test -f made")
        wait_until(lambda: self.server.run(self.run_id).get("subscription_microusd", 0) > microusd, "the count of its first turn", LONG)
        self.ez("budget", self.run_id, "--add", "20")
        self.assert_succeeds()
        self.assertEqual((self.tasks()["a"]["attempt"], self.model.turns("a")), (1, [0, 1]))


class Codex(AnyProgram, SubscriptionCase):
    program = "codex"


if __name__ == "__main__":
    unittest.main()
