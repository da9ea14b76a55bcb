"""A merge runs a sample of a goal's checks, and a late failure is bisected and repaired. Each run writes a line into a pipe."""
import base64
import json
import os
import unittest

from goal_case import CountingCase, checked, plans, requirement, task
from prompt_snapshots import assert_paragraph
from repository_case import commit

MANY = [f"R{number}" for number in range(7)]
MILESTONES = [{"edit": "add_milestone", "id": name, "title": name} for name in ("m1", "m2")]
# A task finds its sample in the script of the merge's checks.
BREAKS_UNSAMPLED = 'for one in R?; do grep -q "requirement $one" /ez/checks/merge.sh || echo no > $one; done; echo yes > B'
MAKES_MANY = "echo yes | tee " + " ".join(MANY)
# It serves its files, and counts the requests for /count.
SERVER = """import http.server, itertools, os
numbers = itertools.count(1)
class Page(http.server.SimpleHTTPRequestHandler):
    def do_GET(self):
        self.wfile.write(b"HTTP/1.0 200 OK\\r\\n\\r\\n%d" % next(numbers)) if self.path == "/count" else super().do_GET()
http.server.HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Page).serve_forever()
"""


def served(name: str, count: int = 0) -> dict:
    counts = f'\ntest "$(curl -fsS $EZ_PRODUCT_URL/count)" = {count}' if count else ""
    return requirement(name, check=f"curl -fsS $EZ_PRODUCT_URL/{name}{counts}")


class Scale(CountingCase):
    def add_product(self):
        commit(self.repository, {"server.py": SERVER, ".ez/environment.yaml": json.dumps({"product": {"run": f"echo start >> {self.pipe_path}; python3 server.py"}})})

    def assert_met_without_planner(self):
        goal = self.end()
        self.assertEqual({(one["verdict"]["commit"], one["verdict"].get("shared")) for one in goal["requirements"]}, {(goal["run"]["head"], None)})
        self.assertEqual(goal["run"]["goal"]["rounds"], 0)
        self.assertEqual(self.merged(".ez/requirements.md").count("- State: holds"), len(goal["requirements"]))

    def test_a_merge_runs_five_other_checks_and_only_those_get_its_commit(self):
        self.agents(a=MAKES_MANY, b=self.until("b") + "echo yes > B", c=self.until("never"))
        self.start(complete=True, plan=[*map(self.counted, MANY), checked("B"), task("a", *MANY), task("b", "B", dependencies=["a"]), task("c", verify="test -e C")])
        self.wait_for("a", "succeeded")
        self.runs()
        self.release("b")
        self.wait_for("b", "succeeded")
        self.ez("cancel", self.run_id)
        run, sample = self.end("cancelled")["run"], self.runs()
        self.assertEqual(len(sample), 5)
        proof = json.loads(base64.b64decode(self.server.call("GET", f"/v1/runs/{self.run_id}/proof")["envelope"]["payload"]))
        for view in (self.goal(), proof["predicate"]["goal"]):
            self.assertEqual({one["id"] for one in view["requirements"] if one["verdict"]["commit"] == run["head"]}, {*sample, "B"})
        self.assertIn("2 requirements were last checked before the latest merge", run["goal"]["shortfall"])

    def test_a_break_outside_the_sample_holds_no_other_task_back_and_is_repaired(self):
        self.agents(a=MAKES_MANY, b=BREAKS_UNSAMPLED, c="echo yes > C", repair_1=self.until("repair") + "grep -q 'Do b' $PROMPT; cp $PROMPT told; " + MAKES_MANY)
        self.start(complete=True, plan=[*map(checked, [*MANY, "B", "C"]), task("a", *MANY), task("b", "B", dependencies=["a"]), task("c", "C", dependencies=["b"])])
        self.wait_for("repair-1", "running")
        self.assertEqual([one["verdict"]["broken_by"]["task"] for one in self.goal()["requirements"] if one["state"] == "broken"], ["b", "b"])
        self.assertIn("fails without this change too", self.ez("logs", self.run_id, "c"))
        self.release("repair")
        self.assert_met_without_planner()
        assert_paragraph(self, "goal/repair", self.merged("told"))

    def test_a_break_that_only_the_final_tree_shows_is_repaired_without_taking_work_back(self):
        self.agents(a=MAKES_MANY, b=BREAKS_UNSAMPLED, repair_1=MAKES_MANY + ' B; [ "$EZ_ATTEMPT" != 1 ] || rm B')
        self.start(attempts=3, complete=True, plan=[*map(checked, [*MANY, "B"]), task("a", *MANY), task("b", "B", dependencies=["a"])])
        self.assert_met_without_planner()
        self.assertEqual(self.tasks()["repair-1"]["attempt"], 2)

    def test_a_milestone_runs_all_while_work_goes_on_and_a_failed_repair_goes_to_the_planner(self):
        self.agents(a=MAKES_MANY, b=BREAKS_UNSAMPLED, c=self.until("c") + "echo yes > C", repair_1="exit 1", repair_1_2=MAKES_MANY,
                    plan_1="grep -q 'the merge of b' $PROMPT\n" + plans({"edit": "retry_task", "id": "repair-1"}))
        self.start(complete=True, plan=[*MILESTONES, *(checked(name, milestone="m1") for name in [*MANY, "B"]), checked("C", milestone="m2"),
                                        task("a", *MANY), task("b", "B", dependencies=["a"]), task("c", "C")])
        self.wait_for("repair-1-2", "succeeded")
        self.release("c")
        self.end()

    def test_a_merge_after_a_conflict_runs_all_checks_of_the_other_side(self):
        commit(self.repository, {"app.py": "import os\n"})
        self.agents(a=self.until("a") + "echo 'import re' >> app.py; " + MAKES_MANY, b=self.until("b") + "echo 'import sys' >> app.py; echo yes > B")
        self.start(complete=True, plan=[checked("B"), *map(self.counted, MANY), task("b", "B"), task("a", *MANY)])
        self.wait_for("b", "running")
        self.release("a")
        self.wait_for("a", "succeeded")
        self.runs()
        self.release("b")
        self.end()
        self.assertEqual(sorted(self.runs()), sorted(MANY * 2))  # at that merge, and on the final tree

    def test_checks_run_side_by_side(self):
        os.mkfifo(meeting := self.scripts / "meeting")
        self.agents(a="touch A")
        at_the_end = "test -e A; test ! -e .ez/requirements.md || timeout 60 "
        self.start(complete=True, plan=[requirement("A", check=f"{at_the_end} tee {meeting}"), requirement("B", check=f"{at_the_end} cat {meeting}"), task("a", "A", "B")])
        self.assert_met_without_planner()

    def test_own_checks_are_not_run_again_at_the_merge(self):
        self.agents(a="echo yes | tee A B")
        self.start(complete=True, plan=[*map(self.counted, "AB"), task("a", "A", "B")])
        self.assert_met_without_planner()
        self.assertEqual(self.runs().count("B"), 3)  # before the work, on it, and on the final tree

    def test_no_check_passes_by_the_file_of_another(self):
        self.agents(a="echo yes > A", plan_1=plans(task("b", "A", "B", replaces="a")), b="echo yes | tee A B")
        self.start(complete=True, plan=[requirement("A", check="grep -x yes A > B"), checked("B"), task("a", "A", "B")])
        self.end()
        self.assertEqual(self.tasks()["a"]["error"]["code"], "VERIFY_FAILED")

    def test_checks_share_a_product_and_one_that_fails_in_company_gets_its_own(self):
        self.add_product()
        self.agents(a="touch A B C", d=self.until("d") + "echo yes > D")
        self.start(complete=True, plan=[served("A", 1), served("B", 1), served("C"), checked("D"), task("a", *"ABC"), task("d", "D", dependencies=["a"])])
        self.wait_for("a", "succeeded")
        self.runs()
        self.release("d")
        self.assert_met_without_planner()
        self.assertEqual(len(self.runs()), 2 + 3)  # at the merge of d, and on the final tree

    def test_no_goal_is_met_by_what_another_check_has_left_in_the_product(self):
        self.add_product()
        self.agents(a="touch A B", plan_1=plans({"edit": "set_aside", "id": "B", "reason": "No way."}))
        self.start(complete=True, plan=[served("A", 1), served("B", 2), task("a", "A", "B")])
        self.end("failed")
        self.assertEqual(self.states(), {"A": "holds", "B": "broken"})
        self.assertIn("- State: broken", self.merged(".ez/requirements.md"))


if __name__ == "__main__":
    unittest.main()
