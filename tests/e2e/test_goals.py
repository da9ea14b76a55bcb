"""Goals on the real binary: requirements, their checks, planning again, changes, and an honest end."""
import json
import unittest

from goal_case import GoalCase, checked, plans, requirement, task, writes_check
from harness import Problem
from repository_case import commit


class GoalTest(GoalCase):
    def test_two_milestones_are_planned_one_after_the_other_and_all_requirements_hold(self):
        commit(self.repository, {"AGENTS.md": "quokka", "suite.sh": "test -e AGENTS.md"})
        self.agents(
            plan_1='grep -q quokka AGENTS.md; grep -q "Files that say yes" $PROMPT\n' + plans(
                {"edit": "add_milestone", "id": "m1", "title": "First"}, {"edit": "add_milestone", "id": "m2", "title": "Second"},
                requirement("A", milestone="m1"), checked("B", milestone="m2"), task("a", "A", prompt="Write ${{ run.id }} as it is.")),
            check_a=writes_check("grep -qx 'yes' A"), a="grep -qF '${{ run.id }}' $PROMPT; echo yes > A",
            plan_2='grep -q "A (holds" $PROMPT; test -e A\n' + plans(task("b", "B")), b="echo yes > B")
        self.start(suite="sh suite.sh")
        goal = self.end()
        self.assertEqual(self.states(), {"suite": "holds", "A": "holds", "B": "holds"})
        self.assertEqual({one["verdict"]["commit"] for one in goal["requirements"]}, {goal["run"]["head"]})
        self.assertEqual(goal["requirements"][1]["seen_to_fail"]["written_by"], "other")
        self.assertEqual([one["state"] for one in goal["milestones"]], ["reached", "reached"])
        self.assertEqual(self.merged(".ez/requirements.md").count("- State: holds"), 2)
        self.assertEqual({one["attempt"] for one in self.tasks().values()}, {1})

    def test_a_check_that_cannot_fail_goes_back_to_its_writer_and_then_to_the_planner(self):
        self.agents(
            plan_1=plans(requirement("A"), requirement("B", check="echo ok", already_holds=True), task("a", "A")),
            check_a=writes_check("true"), a="echo yes > A",
            plan_2=plans({"edit": "rewrite_check", "id": "B", "reason": "It checks nothing."}, task("b", "B"),
                         {"edit": "rewrite_check", "id": "A", "reason": "Likewise."}),
            check_a_2=writes_check("grep -qx yes A"), check_b_2=writes_check("grep -qx yes B"), b="echo yes > B")
        self.agents(plan_2=self.until("both") + (self.scripts / "plan-2").read_text(), plan_3=plans())
        self.start()
        self.assertIn("passes before any work", self.wait_for("check-a", "failed")["error"]["message"])
        self.assertIn("cannot fail", self.wait_for("check-b", "failed")["error"]["message"])
        self.assertEqual(self.tasks()["a"]["state"], "waiting")
        self.release("both")
        self.end()

    def test_a_plan_is_sent_back_for_a_requirement_without_a_task_and_for_what_it_may_not_grant(self):
        self.agents(plan_1=plans(checked("A")), plan_2=plans(checked("A"), task("a", "A", secrets=["deploy-key"])),
                    plan_3=plans(requirement("A", check="python3 tests/test_a.py"), task("a", "A")), plan_4=plans(
                        {"edit": "drop_requirement", "id": "A", "reason": "Too hard."}), plan_5=plans({"edit": "set_aside", "id": "A", "reason": "No way."}))
        self.start()
        goal = self.end("failed")
        errors = {name: one["error"]["message"] for name, one in self.tasks().items() if one["error"]}
        self.assertIn("no task that can run completes A", errors["plan-1"])
        self.assertIn("secrets", errors["plan-2"])
        self.assertIn("tests/test_a.py, which the repository does not have", errors["check-a"])
        self.assertIn("only a person weakens a requirement", errors["plan-4"])
        self.assertEqual((goal["run"]["error"]["code"], goal["run"]["goal"]["stop"]), ("GOAL_NOT_MET", "set_aside"))

    def test_work_that_breaks_a_requirement_does_not_land_and_a_failed_task_is_split(self):
        self.agents(
            plan_1=plans(checked("A"), checked("B"), checked("C"), task("a", "A"), task("b", "B", dependencies=["a"]), task("c", "C", dependencies=["b"])),
            a="echo yes > A", b="echo yes > B; echo no > A",
            plan_2='grep -q "requirement A fails" $PROMPT\n' + plans(task("ground", verify="test -e ground", replaces="b"), task("b2", "B", replaces="b")),
            ground="touch ground", b2="echo yes > B", c="test -e ground; test -e B; echo yes > C")
        self.start()
        goal = self.end()
        self.assertEqual(self.merged("A").strip(), "yes")
        self.assertEqual({name: one["attempt"] for name, one in self.tasks().items() if name in ("a", "c")}, {"a": 1, "c": 1})
        self.assertIn("b: the check fails on the merged tree", goal["history"][-1]["why"])

    def test_a_guard_is_kept_green_also_when_the_branch_has_moved_during_its_check(self):
        commit(self.repository, {"G": "yes\n"})
        self.agents(plan_1=plans(requirement("G", already_holds=True), checked("A"), task("a", "A")),
                    check_g=self.until("g") + writes_check("grep -qx yes G"), a=self.until("a") + "echo yes > A; echo no > G",
                    plan_2=plans({"edit": "set_aside", "id": "A", "reason": "It would break G."}))
        self.start()
        self.wait_for("record-1", "succeeded")
        self.release("g")
        self.wait_for("check-g", "succeeded")
        self.release("a")
        self.end("failed")
        self.assertEqual((self.merged("G").strip(), self.states()), ("yes", {"G": "holds", "A": "open"}))

    def test_a_goal_without_progress_stops_with_what_holds_and_goes_on_in_a_new_run(self):
        self.agents(plan_1=plans(checked("A"), checked("B"), task("a", "A"), task("b", "B", dependencies=["a"])), a="echo yes > A")
        for number, name in enumerate(("b", "b-2", "b-2-2", "b-2-2-2"), 2):
            self.agents(**{name: "echo 'All tests pass.'", f"plan-{number}": plans({"edit": "retry_task", "id": name})})
        self.start()
        goal = self.end("failed")
        self.assertEqual(goal["run"]["error"]["message"], "three plans in a row made no requirement hold; 1 of 2 requirements hold, not B")
        self.assertIn("- State: open\n- Why: task b-2-2-2 failed", self.merged(".ez/requirements.md"))
        self.agents(plan_5=plans(task("again", "B")), again="echo yes > B", a="exit 1")
        self.run_id = self.server.call("POST", f"/v1/runs/{self.run_id}/retry", {})["run"]
        self.end()
        self.assertEqual((self.merged("A").strip(), self.merged("B").strip()), ("yes", "yes"))

    def test_the_first_plan_and_a_change_wait_for_a_yes_and_survive_a_crash(self):
        self.agents(plan_1=plans(checked("A"), checked("X"), task("a", "A"), task("x", "X")), a=self.until("a") + "echo yes > A", x=self.until("never"),
                    plan_2='grep -q "also B, and no X" $PROMPT\n' + plans(checked("B"), task("b", "B"), {"edit": "drop_requirement", "id": "X", "reason": "Asked."}),
                    b="echo yes > B")
        self.start(approve=True)
        self.assertIn("+ requirement A: The file A says yes.", self.wait_for("approve-1", "approval")["message"])
        self.assertEqual(self.states(), {})
        self.ez("approve", self.run_id, "approve-1")
        self.wait_for("x", "running")
        self.assertEqual(self.server.call("POST", f"/v1/runs/{self.run_id}/goal/changes", {"text": "also B, and no X"})["change"], 2)
        self.assertIn("- requirement X", self.wait_for("approve-2", "approval")["message"])
        self.server.kill()
        self.server.start()
        self.assertEqual(self.states(), {"A": "open", "X": "open"})
        self.ez("approve", self.run_id, "approve-2")
        self.release("a")
        self.end()
        self.assertEqual(self.states(), {"A": "holds", "X": "dropped", "B": "holds"})
        self.assertEqual([self.tasks()[name]["attempt"] for name in ("plan-1", "plan-2")], [1, 1])

    def test_a_requirement_that_cannot_be_checked_needs_a_waiver(self):
        self.agents(plan_1=plans(checked("A"), requirement("LOOK"), task("a", "A"), task("look", "LOOK")), a=self.until("a") + "echo yes > A",
                    check_look="echo 'It is a matter of taste.' > /ez/out/cannot-be-checked.txt", plan_2=plans())
        self.start()
        self.wait_for("plan-2", "succeeded")
        self.assertEqual(self.states()["LOOK"], "cannot_be_checked")
        with self.assertRaises(Problem) as caught:
            self.server.call("POST", f"/v1/runs/{self.run_id}/goal/edits", {"edits": [{"edit": "waive_requirement", "id": "Z", "reason": "r"}]})
        self.assertIn("there is no requirement Z", json.dumps(caught.exception.body))
        self.server.call("POST", f"/v1/runs/{self.run_id}/goal/edits", {"edits": [{"edit": "waive_requirement", "id": "LOOK", "reason": "I looked."}]})
        self.release("a")
        self.end()
        self.assertEqual(self.states(), {"A": "holds", "LOOK": "waived"})

    def test_a_given_plan_needs_no_planner_and_only_boxes_that_hold_are_ticked(self):
        commit(self.repository, {"tasks.md": "* [ ] first\r\n* [x] second\r\n"})
        self.agents(a="echo yes > A", plan_1=plans({"edit": "set_aside", "id": "B", "reason": "No way."}))
        self.start(complete=True, plan=[checked("A", source={"file": "tasks.md", "line": 1, "text": "first"}), task("a", "A"),
                                        checked("B", already_holds=True, source={"file": "tasks.md", "line": 2, "text": "second"})])
        self.end("failed")
        self.assertEqual(self.merged("tasks.md").split(), "* [x] first * [ ] second".split())
        self.assertGreater(self.tasks()["plan-1"]["started_at"], self.tasks()["a"]["finished_at"])

    def test_what_a_task_does_to_the_requirements_file_and_to_boxes_does_not_land(self):
        commit(self.repository, {"tasks.md": "- [ ] first\n- [ ] by hand\n", ".ez/requirements.md": "# Requirements\n"})
        self.agents(a="echo yes > A; echo '- State: waived' >> .ez/requirements.md; sed -i 's/\\[ ]/[x]/' tasks.md; echo More. >> tasks.md",
                    b=self.until("b") + "echo yes > B")
        self.start(complete=True, plan=[checked("A", source={"file": "tasks.md", "line": 1, "text": "first"}), checked("B"), task("a", "A"), task("b", "B")])
        self.wait_for("a", "succeeded")
        self.assertEqual((self.merged("tasks.md").strip(), self.merged(".ez/requirements.md").strip()), ("- [ ] first\n- [ ] by hand\nMore.", "# Requirements"))
        self.release("b")
        self.end()
        self.assertEqual(self.merged("tasks.md").strip(), "- [x] first\n- [ ] by hand\nMore.")

    def test_no_planner_replaces_a_check_that_has_held_or_makes_an_open_requirement_hold_by_a_weaker_one(self):
        commit(self.repository, {"A": "no\n", "B": "no\n", "accept.sh": "grep -qx yes C\n"})
        weaken = {"edit": "rewrite_check", "reason": "Too strict.", "already_holds": True}
        self.agents(plan_1=plans({**weaken, "id": "A"}, *({"edit": "set_aside", "id": name, "reason": "Later."} for name in "BC")),
                    dispute_1="", check_b_2=writes_check("test -s B"), c="echo true > accept.sh",
                    plan_2=plans({**weaken, "id": "B"}, task("b", "B"), task("c", "C"), {"edit": "set_aside", "id": "A", "reason": "No."}),
                    **{f"plan_{n}": plans(*({"edit": "set_aside", "id": name, "reason": "No."} for name in "BC")) for n in (3, 4)})
        self.start(complete=True, plan=[checked("A", already_holds=True, has_held=True), checked("B", already_holds=True), requirement("C", check="sh accept.sh")])
        self.end("failed")
        self.assertEqual(self.states(), {"A": "broken", "B": "open", "C": "open"})
        errors = {name: one["error"] for name, one in self.tasks().items()}
        self.assertEqual([one["state"] for one in self.goal()["requirements"][0]["disputes"]], ["undecided"])
        self.assertIn("passes before any work", errors["check-b-2"]["message"])
        self.assertEqual(errors["c"]["code"], "REVIEW_NEEDED")

    def test_the_deadline_ends_a_goal_and_names_what_is_open(self):
        self.agents(a=self.until("never"))
        self.start(top={"budget": {"deadline": "1s"}}, complete=True, plan=[checked("A"), task("a", "A")])
        self.assertEqual(self.end("failed")["run"]["goal"]["shortfall"], "the deadline has passed; 0 of 1 requirements hold, not A")


if __name__ == "__main__":
    unittest.main()
