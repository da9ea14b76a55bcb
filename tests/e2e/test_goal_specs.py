"""A tasks.md becomes a goal without a planner, and its boxes follow their checks."""
import re
import unittest
from concurrent.futures import ThreadPoolExecutor

from goal_case import GoalCase, plans, task, writes_check
from harness import git, wait_until
from repository_case import commit

TASKS = """\ufeff# Tasks: Yes

* [ ] T001 [P] Write the file A
* [ ] T002 [P] Write the file B
* [x] T003 Checkpoint: ask the user
""".replace("\n", "\r\n")


class GoalSpecsTest(GoalCase):
    def test_parallel_boxes_run_side_by_side_and_next_week_the_list_goes_on(self):
        self.scripts = self.shown  # `ez goal` gives tasks no variables
        tasks = self.repository / "tasks.md"
        commit(self.repository, {"tasks.md": TASKS})
        self.agents(check_t001=writes_check("grep -qx yes A"), check_t002=writes_check("grep -qx yes B"),
                    t001=self.until("both") + "echo yes > A", t002=self.until("both") + "echo yes > B")
        with ThreadPoolExecutor() as pool:
            try:
                typed = pool.submit(self.ez, "goal", "@tasks.md", "--agent", "author", "--yes")
                self.run_id = wait_until(lambda: typed.done() and typed.result() or self.server.call("GET", "/v1/runs")["items"], "the run", 120)[0]["id"]
                self.wait_for("t001", "running")
                self.wait_for("t002", "running")
            finally:
                self.release("both")
        self.assertIn("tasks.md:5: this box is ticked and may be for a person", typed.result())
        self.assertEqual([name for name in self.tasks() if name.startswith("plan")], [])
        git(self.repository, "merge", "-q", f"ez/{self.run_id}")
        self.assertEqual(tasks.read_bytes().decode(), TASKS.replace("[ ]", "[x]", 2))

        commit(self.repository, {"tasks.md": tasks.read_bytes().decode() + "* [x] T004 Write the file D\r\n"})
        self.agents(check_t001="exit 1", check_t002="exit 1", t001="exit 1", t002="exit 1", check_t004=writes_check("grep -qx yes D"),
                    plan_1=plans({"edit": "set_aside", "id": "T004", "reason": "No way."}))
        self.assertIn("2 of 3 requirements hold", self.ez("goal", "@tasks.md", "--agent", "author", "--yes", status=1))
        self.run_id = self.server.call("GET", "/v1/runs?limit=1")["items"][0]["id"]
        self.assertEqual(re.findall(r"\[(.)\] T", self.merged("tasks.md")), ["x", "x", "x", " "])


class GuessedBoxes(GoalCase):
    def test_they_are_built_or_stay_open_until_they_are_waived(self):
        self.scripts = self.shown
        commit(self.repository, {"tasks.md": "- [ ] T1 Request manager approval in the file A\n- [ ] T2 Manually test it\n"})
        self.agents(plan_1=plans(task("a", "T1"), {"edit": "set_aside", "id": "T2", "reason": "For a person."}),
                    check_t1=writes_check("grep -qx yes A"), a="echo yes > A")
        self.assertIn("1 of 2 requirements hold, not T2", self.ez("goal", "@tasks.md", "--agent", "author", "--yes", status=1))
        self.ez("goal", "waive", "r1", "T2", "I have tried it.")
        self.run_id = "r2"
        self.assertEqual(self.end()["run"]["goal"]["waived"], 1)


if __name__ == "__main__":
    unittest.main()
