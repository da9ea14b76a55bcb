"""What the agents of a goal are told, at their start and when they go on, and what the person is told of their cost."""
import json
import unittest
from unittest import mock

from goal_case import checked, requirement, task
from goal_models import TASKS, ModelGoalCase, calls, shell
from test_goal_test_files import FIXTURE, WORDS, A, B, FilesCase, cases, hands_in, writes

DESIGN = {"edit": "set_design", "stack": "Plain files", "text": f"## Read first\n\n`{WORDS}`, `shared.txt`"}


class BriefsTest(FilesCase, ModelGoalCase):
    def test_a_builder_gets_each_file_once_and_after_a_dispute_only_the_news(self):
        shown = ["shared.txt", "src/cart/api.txt", "src/cart/page.txt", "lib/tax.txt", "src/orders/list.txt"]
        others = ["src/cart/.env", "lib/other.txt", "x/index.txt", "y/index.txt"]
        self.commit({path: f"text of {path}" for path in shown + others} | {"src/cart/large.txt": "large " * 3000})
        ruling = json.dumps({"decision": "corrected", "quote": "Files that say yes.", "reason": "A slip."})
        self.play({"tests": [[shell(hands_in({A: cases(R1="yse"), WORDS: FIXTURE}))]],
                   "one": [[("dispute_check", {"requirement": "R1", "reason": "A typo."})], [shell("echo yes > R1")]],
                   "arbiter": [[shell(writes({A: cases(R1="yes"), "/ez/out/ruling.json": ruling}))]],
                   "review": [[("finish", {"summary": "Fine.", "output": {"summary": "Fine."}})]]},
                  task={"review": {"probes": True}}, complete=True,
                  plan=[DESIGN, requirement("R1", test=A), task("one", "R1", prompt="Do one. Use `src/cart`, orders, a lib, index.txt and tax.txt.")])
        self.end()
        heard = self.model.heard["one"]
        self.assertEqual([path for path in shown + others if f"text of {path}" in heard], shown)
        self.assertEqual([heard.count(text) for text in ("def word(", "Do one.", "## Your tests", "The dispute is over")], [1, 1, 2, 1])
        self.assert_heard("one", "not shown: src/cart/large.txt")
        self.assertNotRegex(self.model.heard["review"], "The dispute is over|def test_r1")
        for judge in ("review", "arbiter"):
            self.assert_heard(judge, "text of shared.txt")

    def test_a_reviewer_has_the_whole_task_and_knows_that_the_builder_cannot_edit_the_tests(self):
        filler = "# A line of a long test file.\n" * 250
        tests = cases(R1="yes") + filler + "# The middle.\n" + filler
        self.play({"tests": [[shell(hands_in({A: tests, WORDS: FIXTURE}))]], "one": [[shell("echo yes > R1")]],
                   "review": [[("finish", {"summary": "Fine.", "output": {"approved": True, "findings": []}})]]},
                  complete=True, plan=[requirement("R1", test=A), task("one", "R1", review=True)])
        self.end()
        self.assert_heard("review", "Its author cannot edit them", "# The middle.")

    def test_after_a_stop_each_agent_has_the_changes_that_it_is_told_of(self):
        gates = [self.hold("one", 1), self.hold("second", 1)]
        self.enterContext(mock.patch("goal_models.TASKS", {"second": f"File: {B}", **TASKS}))
        self.play({"plan": [calls(*({"edit": "add_milestone", "id": name, "title": name} for name in ("m1", "m2")), requirement("R1", test=A, milestone="m1"),
                                  requirement("R2", test=B, milestone="m2"), task("one", "R1"), task("r2", "R2"))],
                   "tests": [[shell(hands_in({A: cases(R1="yes"), WORDS: FIXTURE}))]], "one": [[shell("ls")], [shell("echo yes > R1")]],
                   "second": [[shell(writes({WORDS: FIXTURE + "# later\n"}))], [shell(hands_in({B: cases(R2="yes")}))]]})
        self.wait_for_turn("one", 1)
        self.wait_for_turn("second", 1)
        self.ez("cancel", self.run_id)
        self.end("cancelled")
        for gate in gates:
            gate.set()
        self.run_id = self.server.call("POST", f"/v1/runs/{self.run_id}/retry", {})["run"]
        self.end()
        self.assert_heard("one", "def word(", "no changes of yours")
        self.assert_heard("second", "def word(", "The changes so far are in the workspace")
        self.assertEqual(self.merged(WORDS), FIXTURE + "# later\n")
        self.assertEqual([line.strip() for line in self.ez("show", self.run_id).splitlines() if "fixtures" in line],
                         [f"Not approved by you: tests-2 changed existing fixtures or test settings: {WORDS}"])

    def test_the_ending_names_new_and_changed_access_rules(self):
        path, old = "tests/access/added/a.json", {"GET /a": {"who": "user"}, "GET /b": {"who": "user"}}
        self.commit({path: json.dumps(old)})
        now = json.dumps(old | {"GET /b": {"who": "public"}, "GET /c": {"who": "staff"}})
        self.play({}, complete=True, plan=[requirement("A", check="test -e A"),
                                           {"edit": "add_task", "id": "a", "requirements": ["A"], "run": writes({"A": "", path: now})}])
        self.end()
        self.assertIn("Not approved by you: a added access rules in tests/access/added/: GET /b (public), GET /c (staff)\n", self.ez("show", self.run_id))

    def test_a_design_lowers_the_first_guess_whose_range_keeps_the_usual_cost(self):
        guesses = []
        for design in ([], [DESIGN]):
            self.play({"plan": [calls(*design, checked("A"), task("a", "A", size="large"))]}, approve=True)
            self.wait_for("approve-1", "approval")
            guesses.append(self.goal()["changes"][0]["estimate"])
            self.ez("cancel", self.run_id)
        usual, designed = guesses
        self.assertLess(3 * designed["cost_microusd"], usual["cost_microusd"])
        self.assertGreaterEqual(designed["cost_high_microusd"], usual["cost_microusd"])


if __name__ == "__main__":
    unittest.main()
