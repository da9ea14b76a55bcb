"""A task or the planner disputes a check, and an arbiter or the person decides."""
import json
import unittest

from goal_case import GoalCase, checked, plans, requirement, task, writes_check
from goal_models import ModelGoalCase, shell
from harness import wait_until
from prompt_snapshots import assert_paragraph
from test_goal_test_files import FIXTURE, KEEPS_PROMPT, WORDS, A, B, FilesCase, cases, gives_up, hands_in, writes

SLIP, RIGHT = "grep -qx yse A", "grep -qx yes A"
WITH_SLIP = [requirement("A", check=SLIP, written_by="other"), task("a", "A")]


def disputes(name: str) -> str:
    return f"echo '{name}: It asks for the wrong word.' > /ez/out/dispute.txt\n"


def builds(file: str, disputed: str) -> str:
    """Its later attempts pass only if the work of the first is kept."""
    return f"if [ $EZ_ATTEMPT = 1 ]; then echo yes > {file}; {disputes(disputed)} fi\n"


def rules(decision: str, quote: str = "that say yes") -> str:
    return writes({"/ez/out/ruling.json": json.dumps({"decision": decision, "quote": quote, "reason": "So I read it."})})


def rulings(case: GoalCase, key: str = "state") -> list[str]:
    return [one[key] for each in case.goal()["requirements"] for one in each["disputes"] if one["requirement"] == each["id"]]


def question_of(case: GoalCase, name: str) -> str:
    case.wait_for(name, "approval")
    return case.ez("goal", "show", case.run_id)


class ToolTest(ModelGoalCase):
    def test_a_slip_costs_one_arbiter_and_the_builder_keeps_its_work_and_session(self):
        wrong, right = (("dispute_check", {"requirement": name, "reason": "A typo."}) for name in "ZA")
        self.play({"a": [[shell("echo yes > A"), wrong, right]],
                   "arbiter": [[shell(writes_check(RIGHT) + rules("corrected"))]]}, complete=True, plan=WITH_SLIP)
        self.end()
        self.assertEqual(self.model.paid, [("a", 0), ("arbiter", 0), ("arbiter", 1), ("a", 1)])
        self.assert_heard("a", "`Z` cannot be disputed", "the check of A is corrected")
        self.assert_heard("arbiter", "A typo.", "The check fails there")
        self.assertRegex(self.ez("goal", "show", self.run_id), r'(?s)task a: disputes the check of A.*A typo.*is corrected.*"that say yes"')
        self.assertIn("corrected in a dispute", self.ez("proof", self.run_id))
        self.assertIn(RIGHT, self.merged(".ez/requirements.md"))


class ScriptTest(GoalCase):
    def test_silence_and_a_check_that_cannot_fail_change_nothing_and_disputes_are_bounded(self):
        self.agents(a="cat $PROMPT >&2; echo yes > A\n" + disputes("A"), dispute_1="", dispute_2=rules("corrected") + writes_check("test -e README.md"),
                    dispute_3=KEEPS_PROMPT + "test -e A\n" + rules("upheld") + writes_check(RIGHT), plan_1=gives_up("A"))
        self.start(complete=True, plan=WITH_SLIP)
        self.assertEqual(self.end("failed")["requirements"][0]["check"], SLIP)
        self.assertEqual(rulings(self), ["undecided", "undecided", "upheld"])
        self.assertEqual(set(rulings(self, "arbiter")), {"other"})
        self.assertIn("passes before any work", rulings(self, "ruling")[1])
        self.assertRegex(self.ez("logs", self.run_id, "a"), "(?s)is upheld. So I read it.*cannot be disputed")
        for name in ("arbiter", "arbiter-script"):
            assert_paragraph(self, f"goal/{name}", self.ez("artifacts", self.run_id, "--get", "dispute-3/prompt", "-o", "-"))

    def test_a_weakening_and_a_false_quote_wait_for_the_person_whose_no_is_final(self):
        for ruling, why in ((rules("weakens"), "would weaken"), (rules("corrected", "The file A says yes."), "did not justify")):
            self.agents(a="echo yes > A\n" + disputes("A"), dispute_1=ruling + writes_check("test -s A"), plan_1=gives_up("A"))
            self.start(complete=True, plan=WITH_SLIP)
            self.assertRegex(question_of(self, "dispute-2"), rf"(?s){why}.*-{SLIP}\s+\+test -s A.*ez approve")
            self.assertEqual(self.tasks()["a"]["state"], "waiting")
            self.ez("reject", self.run_id, "dispute-2", "--comment", "Keep it.")
            self.assertEqual(self.end("failed")["requirements"][0]["check"], SLIP)
            self.assertEqual((rulings(self), rulings(self, "comment")), (["rejected"], ["Keep it."]))

    def test_the_check_of_a_person_goes_to_the_person_also_across_stops(self):
        self.agents(a=builds("A", "A"), dispute_1=self.until("arbiter") + rules("corrected") + writes_check(RIGHT))
        self.start(complete=True, plan=[requirement("A", check=SLIP), task("a", "A")])
        for name, state in (("dispute-1", "running"), ("dispute-2", "approval")):
            self.wait_for(name, state)
            self.ez("cancel", self.run_id)
            self.end("cancelled")
            self.release("arbiter")
            self.run_id = self.server.call("POST", f"/v1/runs/{self.run_id}/retry", {})["run"]
        self.assertIn("a person may have written", question_of(self, "dispute-2"))
        self.ez("approve", self.run_id, "dispute-2")
        self.end()
        self.assertEqual((rulings(self), rulings(self, "decided_by")), (["corrected"], ["token:local"]))

    def test_the_planner_disputes_a_held_check_and_the_task_that_failed_by_it_waits(self):
        self.agents(a="echo yes > A", b="echo more >> A; echo yes > B", b_2="echo more >> A; echo yes > B",
                    plan_1=plans({"edit": "retry_task", "id": "b"}, {"edit": "rewrite_check", "id": "A", "reason": "It forbids more."}),
                    dispute_1=rules("corrected") + writes_check(RIGHT))
        self.start(complete=True, plan=[requirement("A", check='test "$(cat A)" = yes', written_by="other"), checked("B"),
                                        task("a", "A"), task("b", "B", dependencies=["a"])])
        self.end()
        self.assertEqual((rulings(self, "by"), self.tasks()["b-2"]["attempt"], self.merged("A")), (["the planner"], 1, "yes\nmore\n"))


class CommandTest(GoalCase):
    def test_yes_does_not_agree_to_a_correction_without_a_ruling(self):
        self.scripts = self.shown
        self.agents(plan_1=plans(requirement("A", check=SLIP), task("a", "A")), a=builds("A", "A"), dispute_1=writes_check(RIGHT))
        said = self.ez("goal", "Files that say yes.", "--agent", "author", "--no-review", "--yes", status=1)
        self.assertRegex(said, "(?s)waits for you.*did not justify.*ez approve r1 dispute-2")


class FilesTest(FilesCase):
    def test_one_correction_of_a_fixture_serves_all_tasks(self):
        self.agents(tests_1=hands_in({A: cases(R1="yes"), B: cases(R2="yes"), WORDS: FIXTURE.replace(".strip()", "")}),
                    one=builds("R1", "R1") + f"echo '# mine' >> {WORDS}", two=self.until("two") + builds("R2", "R2"),
                    dispute_1=KEEPS_PROMPT + self.until("arbiter") + f"sed -i 's/read_text()/&.strip()/' {WORDS}; echo no > R1\n" + rules("corrected"))
        self.start(complete=True, plan=[requirement("R1", test=A), requirement("R2", test=B), task("one", "R1"), task("two", "R2")])
        self.wait_for("two", "running")
        self.release("arbiter")
        wait_until(lambda: rulings(self) not in ([], ["open"]), "the ruling", 180)
        self.release("two")
        self.assertEqual(self.end()["verdict"]["outcome"], "checked")
        self.assertEqual((rulings(self), self.merged(WORDS)), (["corrected", "superseded"], FIXTURE))
        self.assertNotIn("plan-1", self.tasks())
        self.assertIn("AssertionError", self.prompt("dispute-1"))
        assert_paragraph(self, "goal/arbiter-test", self.prompt("dispute-1"))

    def test_the_arbiter_has_fixtures_that_another_task_has_landed(self):
        self.agents(tests_1=hands_in({A: cases(R1="yes"), B: cases(R2="yse"), WORDS: FIXTURE}),
                    one=self.until("first") + "echo yes > R1", two=self.until("second") + builds("R2", "R2"),
                    dispute_1=KEEPS_PROMPT + writes({B: cases(R2="yes")}) + rules("corrected"))
        self.start(complete=True, plan=[requirement("R1", test=A), requirement("R2", test=B), task("one", "R1"), task("two", "R2")])
        self.wait_for("two", "running")
        self.release("first")
        self.wait_for("one", "succeeded")
        self.release("second")
        self.end()
        self.assertIn("'yes' != 'yse'", self.prompt("dispute-1"))

    def test_a_change_makes_a_held_test_wrong(self):
        self.agents(tests_1=hands_in({A: cases(R1="ok"), WORDS: FIXTURE}), one="echo ok > R1")
        self.start(complete=True, plan=[requirement("R1", test=A), task("one", "R1")])
        self.end()
        self.agents(plan_1=plans(checked("R2"), task("two", "R2")), two="echo yes > R2\n" + builds("R1", "R1"),
                    dispute_1=writes({A: cases(R1="yes")}) + rules("corrected", "no more ok"))
        self.run_id = self.server.call("POST", f"/v1/runs/{self.run_id}/goal/changes", {"text": "Say no more ok.", "yes": True})["run"]
        self.assertEqual(self.end()["verdict"]["outcome"], "checked")
        self.assertEqual((rulings(self, "quote"), self.merged(A)), (["no more ok"], cases(R1="yes")))
        self.assert_each_commit_is_green()

    def test_the_arbiter_corrects_the_version_of_a_file_that_is_not_merged_yet(self):
        self.agents(tests_1=hands_in({A: cases(R1="ok", R2="old"), WORDS: FIXTURE}), one="echo ok > R1; echo old > R2")
        self.start(complete=True, plan=[requirement("R1", test=A), requirement("R2", test=A), task("one", "R1", "R2")])
        self.end()
        self.agents(plan_1=plans({"edit": "change_requirement", "id": "R2", "text": "It says new."}, task("two", "R2")),
                    tests_1=hands_in({A: cases(R1="ok", R2="new")}), two=self.until("two") + "echo yes > R1; echo new > R2",
                    plan_2=plans({"edit": "rewrite_check", "id": "R1", "reason": "It is outdated."}),
                    dispute_1=f"sed -i \"s/'ok'/'yes'/\" {A}\n" + rules("corrected", "no more ok"))
        self.run_id = self.server.call("POST", f"/v1/runs/{self.run_id}/goal/changes", {"text": "Say new.", "yes": True})["run"]
        self.wait_for("two", "running")
        self.server.call("POST", f"/v1/runs/{self.run_id}/goal/changes", {"text": "Say no more ok.", "yes": True})
        wait_until(lambda: rulings(self) not in ([], ["open"]), "the ruling", 180)
        self.assertEqual(rulings(self), ["corrected"])
        self.release("two")
        self.end()
        self.assertEqual(self.merged(A), cases(R1="yes", R2="new"))

    def test_a_correction_may_not_empty_a_test_that_has_held(self):
        hollow = cases(R1="yes").replace("word('R1'), 'yes'", "word('README.md')[:1], '#'")
        self.agents(tests_1=hands_in({A: cases(R1="yes"), WORDS: FIXTURE}), one="echo yes > R1", two=builds("R2", "R1"),
                    dispute_1=writes({A: hollow}) + rules("corrected"))
        self.start(complete=True, plan=[requirement("R1", test=A), checked("R2"), task("one", "R1"), task("two", "R2", dependencies=["one"])])
        self.end()
        self.assertIn("pass before any work for it", rulings(self, "ruling")[0])
        self.assertEqual(self.merged(A), cases(R1="yes"))

    def test_a_test_file_of_a_person_changes_only_with_approval(self):
        self.commit({A: cases(R1="yes"), WORDS: FIXTURE, "R1": "yes"})
        looser = cases(R1="yes").replace("word('R1')", "word('R1')[:3]")
        self.agents(plan_1=plans(requirement("R2", check="grep -q yes R1", already_holds=True), {"edit": "rewrite_check", "id": "R1", "reason": "Strict."}),
                    dispute_1=writes({A: looser}) + rules("corrected"))
        self.start(plan=[requirement("R1", test=A, check=f"python3 -B -m unittest {A}", written_by="other", already_holds=True, has_held=True)])
        self.assertIn("a person may have written", question_of(self, "dispute-2"))
        self.ez("approve", self.run_id, "dispute-2")
        self.end()
        self.assertEqual(self.merged(A), looser)


if __name__ == "__main__":
    unittest.main()
