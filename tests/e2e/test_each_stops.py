"""A job of `ez do --each` that stops: what the screen says, and what lands. stopped_items.py has the seeded stops."""
import json
import re
import unittest
from unittest import mock

from harness import Problem, Server, wait_until
from strict_provider import Fault, Finish, Provider, Run, messages
from test_each import EachCase
from test_each_items import GREP, ItemCase

COUNT = 19  # three for the first agent, and two batches
CALL_DOLLARS = 0.05
KEY = {"ANTHROPIC_API_KEY": "made-up"}


class Money(EachCase):
    """Each call edits one file."""

    def setUp(self):
        super().setUp()
        self.provider = Provider(self.answer)
        self.addCleanup(self.provider.close)
        self.provider.configure(self.box.data)
        self.commit({f"mod{n:02}.py": "old = 1\n" for n in range(COUNT)})
        self.edits, self.has_credit = [], lambda: True

    def answer(self, call):
        if call.role == "reviewer":
            return Finish(output={"summary": "Read."})
        if not self.has_credit():
            return Fault.NO_CREDIT
        own = re.findall(r"mod\d+\.py", re.search(r"(?:no others|Your items): (.*)", call.first_text)[1])
        if not (left := [name for name in own if name not in self.edits]):
            return Finish("Rename the value")
        self.edits.append(left[0])
        thinking = int(CALL_DOLLARS / self.provider.models[call.model].output * 1e6)
        return Run(f"sed -i s/old/new/ {left[0]}", thinking=max(0, min(thinking, call.output_limit - 200)))

    def rename(self, *more, status=0):
        return self.ez("do", "Rename the value", "--each", "grep -l old mod*.py", "--agent", "claude", *more, status=status, **KEY)

    def applied(self):
        return len(self.git("grep", "-l", "new = 1", "HEAD", "--", "mod*").split())

    def test_a_spent_budget_is_applied_without_a_call_and_the_rest_follows(self):
        said = self.rename("--budget", "0.7", status=1)
        self.assertRegex(said, r"(?s)the budget of \$0.70 is used up.*ez apply r1 ")
        calls, done = len(self.provider.entries), len(self.edits)
        self.assertRegex(self.ez("apply", **KEY), "(?s)r1 has stopped, so r2 merges and checks what is done.*Applied to main")
        self.assertEqual((self.applied(), len(self.provider.entries), self.view()["state"]), (done, calls, "cancelled"))
        verdict = json.dumps(self.view("r2")["verdict"])
        self.assertIn(f"Partly checked: {done} of {COUNT} items are done", verdict)
        self.assertIn("(the job was stopped)", verdict)
        self.assertIn("the job was stopped before its review", verdict)
        self.assertEqual(self.statuses(), {"r2": "applied"})
        self.assertIn(f"Checked: {COUNT} of {COUNT} items", self.ez("retry", "--budget", "5", "r2", "--follow", **KEY))
        self.ez("apply")
        self.assertEqual((self.applied(), len(self.edits)), (COUNT, COUNT))
        self.assertEqual(self.git("log", "-1", "--format=%s", "HEAD~"), "Rename the value\n")

    def test_a_spending_limit_is_named_and_the_job_resumes(self):
        self.ez("limit", "0.7")
        said = self.rename(status=1)
        self.assertRegex(said, r"(?s)may spend \$0.70 in 24 h.*`ez resume r1` goes on")
        self.assertNotIn("budget of $20.00 is used up", said)
        self.assertNotIn("ez budget", said)
        run = self.view()
        self.assertEqual((run["error"]["code"], run["items"]["left"]), ("SPENDING_LIMIT_REACHED", COUNT - len(self.edits)))
        self.ez("limit", "none", **KEY)
        self.ez("resume", "r1", **KEY)
        self.assertIn(f"{COUNT} of {COUNT} items are done", self.ez("follow", "r1", **KEY))
        self.assertEqual(len(self.edits), COUNT)

    def test_what_is_done_lands_under_a_limit_of_nothing(self):
        self.ez("limit", "0.7")
        self.rename(status=1)
        self.ez("limit", "0")
        self.ez("apply", **KEY)
        self.assertEqual(self.applied(), len(self.edits))

    def test_an_empty_balance_is_no_spent_budget(self):
        self.enterContext(mock.patch.dict(messages.ERRORS, {"no credit": (402, "billing_error")}))
        self.has_credit = lambda: len(self.edits) < 8
        self.rename("--detach", "--yes")
        run = wait_until(lambda: ((seen := self.view()).get("waiting_for") or seen["state"] != "running") and seen, "the stop", 120)
        self.assertEqual((run["state"], [one["cause"] for one in run.get("waiting_for", [])]), ("running", ["credit"]), run["error"])
        self.has_credit = lambda: True
        said = self.ez("follow", "r1", timeout=240)
        self.assertIn(f"{COUNT} of {COUNT} items are done", said)
        self.assertNotIn("used up", said)
        self.assertEqual(len(self.edits), COUNT)


class Cancels(ItemCase):
    def cancel_batches(self, edit="fix(*paths[:2])"):
        """Of twelve items, three are merged. Later runs edit none of those that the two batches have done."""
        self.sources(count=12)
        self.agent(f"""
if os.environ["EZ_RUN"] != "r1":
    if not is_first:
        Path("/ez/artifacts/prompt").write_text(json.dumps(items))
        fix(*paths)
elif is_first:
    fix(*paths)
else:
    {edit}
    print("waiting", flush=True)
    signal.pause()
""")
        self.sweep(GREP, "--detach", "--yes")
        wait_until(lambda: len(self.agents_run()) > 1 and self.ez("logs", "r1").count("waiting\n") == 2, "both batches wait", 120)
        self.ez("cancel", "r1")

    def left_in_checkout(self):
        return len(self.git("grep", "-l", "old", "--", "src").split())

    def test_an_apply_takes_the_edits_of_cancelled_batches(self):
        self.cancel_batches()
        self.assertIn("Applied to main", self.ez("apply"))
        self.assertEqual(self.left_in_checkout(), 5)
        self.assertIn("7 of 12 items are done", self.view("r2")["verdict"]["headline"])

    def test_an_apply_leaves_out_a_cancelled_edit_that_fails(self):
        self.commit({"test_all.py": "import glob, runpy, unittest\nclass All(unittest.TestCase):\n    def test_load(self):\n"
                                    "        for path in glob.glob('src/*.py'):\n            runpy.run_path(path)\n"})
        self.cancel_batches("fix(*paths[:2]); Path('src/m0.py') in paths and Path('src/m0.py').write_text('raise ValueError')")
        self.ez("apply")
        self.assertEqual((self.left_in_checkout(), self.git("show", "HEAD:src/m0.py")), (6, "import os as old\nnew = 1\n"))

    def test_an_escape_in_stopped_work_still_needs_a_decision(self):
        self.cancel_batches("paths[0].unlink()")
        head = self.git("rev-parse", "HEAD")
        self.assertIn("r2", self.ez("apply", status=3))
        self.assertEqual((self.view("r2")["verdict"]["outcome"], self.git("rev-parse", "HEAD")), ("needs_review", head))

    def test_a_job_whose_batches_did_nothing_is_applied_too(self):
        self.cancel_batches("pass")
        self.ez("apply")
        self.assertEqual((self.left_in_checkout(), self.statuses()), (9, {"r2": "applied"}))
        self.assertIn("Checked: 12 of 12", self.ez("retry", "r2", "--follow"))
        self.ez("apply")
        self.assertEqual(self.git("ls-files", "src").count("\n"), 12)
        self.assertNotIn("old", self.git("show", "HEAD:src/m1.py"))

    def test_a_follow_up_has_the_edits_of_cancelled_batches(self):
        self.cancel_batches()

        def has_kept_both():
            return sum("batch-1" in ref for ref in self.git("for-each-ref", "--no-merged=ez/r1", "--format=%(refname)").split()) == 2

        wait_until(has_kept_both, "the worker has committed the edits", 120)
        self.assertIn("Checked: 12 of 12 items are done", self.ez("do", "-c", "Go on", "--yes"))
        self.ez("artifacts", "r2", "--get", "batch-1.0/prompt", "--out", str(self.box.root / "items"))
        self.assertEqual((self.agents_run("r2"), len(json.loads((self.box.root / "items").read_text()))), (["first", "batch-1.0"], 5))

    def test_a_retry_of_agents_that_cost_nothing_starts_all_batches(self):
        self.sources(count=43)
        self.agent("fix(*paths) if is_first else signal.pause()")
        self.sweep(GREP, "--detach", "--yes")
        for run in ("r1", "r2"):
            wait_until(lambda run=run: sum(task.startswith("batch") for task in self.agents_run(run)) == 5, "five batches are at work", 120)
            self.ez("cancel", run)
            if run == "r1":
                self.ez("retry", run)

    def test_only_a_job_that_has_stopped_is_closed(self):
        self.sources(count=1)
        self.agent("fix(*paths)")
        self.sweep()
        server = Server(self.box.data).start()
        self.addCleanup(server.stop)
        for body, code in (({}, "WRONG_STATE"), ({"text": "More"}, "REQUEST_INVALID")):
            self.assertRaisesRegex(Problem, code, server.call, "POST", "/v1/runs/r1/follow-ups", {"without_agents": True, **body})


if __name__ == "__main__":
    unittest.main()
