"""Goals that begin with a starter, and what becomes of what their agents find."""
import re
import subprocess
import unittest

from goal_case import LOGS_PROMPT, SHOWS_PROMPT, GoalCase, checked, plans, requirement, task
from goal_models import ModelGoalCase, calls, shell
from harness import EZ, git, wait_until
from prompt_snapshots import assert_paragraph
from test_goal_test_files import FIXTURE, WORDS, A, B, FilesCase, cases, hands_in, writes

STARTER = {
    ".ez/starter.yaml": "stack: Plain files\ngenerate: tr a-z A-Z < schema > MIGRATION && grep -q TABLE MIGRATION\nformat: sed -i 's/^ *//' R?\n"
                        "test_file: python3 -B -m unittest {file}\naccess_test: test ! -e open\noptional: {pay: {about: Payments, paths: [pay/]}}\n",
    "DESIGN.md": "# Design\r\n\r\nOne file for each word.\r\n<!-- starter:begin pay -->\r\nIt takes money.\r\n<!-- starter:end pay -->\r\n",
    "pay/price": "3\n", WORDS: FIXTURE}
CHOICE = {"edit": "use_starter", "name": "here", "leave_out": ["pay"]}


def file(path, text):
    return {"edit": "add_file", "path": path, "text": text}


def area(name, test):
    return {"edit": "add_area", "id": name, "title": f"Do {name}.", "test": test, "requirements": ["Its file says yes."]}


class OwnStarterTest(FilesCase):
    slots = 6

    def setUp(self):
        super().setUp()
        self.commit(STARTER)

    def test_builders_work_beside_their_test_writers_and_land_with_one_check(self):
        self.agents(plan_1=SHOWS_PROMPT + plans(CHOICE, file("schema", "table a\n"), {"edit": "set_design", "text": "## Words\n\nAll say yes."},
                                               area("a", A), area("b", B)),
                    tests_1=SHOWS_PROMPT + self.until("tests") + writes({A: cases(R1="yes")}),
                    tests_2=self.until("tests") + writes({B: cases(R2="yes"), "tests/more.py": "X = 1\n"}),
                    a=SHOWS_PROMPT + "echo '  yes' > R1",
                    b=f"if [ -e {B} ]; then rm open; echo broken > {B}; else touch open; fi; echo yes > R2")
        self.start()
        wait_until(lambda: [(one["attempt"], one["state"]) for name, one in self.tasks().items() if name in "ab"] == [(1, "waiting")] * 2, "the drafts")
        self.assertEqual({self.states()[name] for name in ("R1", "R2")}, {"open"})
        self.release("tests")
        self.assertEqual(self.end()["verdict"]["summary"], "2 of 2 requirements hold; `make test` passes; the product could not be explored")  # no service
        self.assertEqual(git(self.repository, "ls-tree", "-r", "--name-only", f"ez/{self.run_id}").split(), [
            ".ez/requirements.md", ".gitignore", "DESIGN.md", "MIGRATION", "Makefile", "R1", "R2", "README.md", "numbers.txt", "schema", "tests/__init__.py", A, B,
            "tests/test_old.py", WORDS])
        self.assertEqual([self.merged(path) for path in ("MIGRATION", "R1", B)], ["TABLE A\n", "yes\n", cases(R2="yes")])
        self.assertRegex(self.merged("DESIGN.md"), r"(?s)each word\.\n\n## Read first.*`schema`.*All say yes")
        logs = {name: self.ez("logs", self.run_id, name) for name in ("plan-1", "tests-1", "tests-2", "a", "b")}
        logs["draft"] = self.ez("logs", self.run_id, "a", "--attempt", "1")
        self.assertNotIn("[ez] agent ", logs["a"])  # its agent was not started for the check
        self.assertIn("the access test fails", logs["b"])
        self.assertIn("others write tests at the same time", logs["tests-2"])
        self.assertRegex(logs["a"] + logs["b"], r"landing (a, b|b, a)\n.*verify on the merged tree: true\n")
        for name, text in (("plan-1", "starters-jobs"), ("tests-1", "test-tools-starter"), ("tests-1", "test-fixtures-own"), ("draft", "tests-beside")):
            assert_paragraph(self, f"goal/{text}", logs[name].replace("\n~\n", "\n\n"))

    def test_without_a_command_for_one_test_file_the_planner_is_told_of_areas(self):
        self.commit({".ez/starter.yaml": re.sub("test_file.*\n", "", STARTER[".ez/starter.yaml"])})
        self.agents(plan_1=SHOWS_PROMPT + plans(CHOICE, {**area("a", A), "edit": "add_job"}))
        self.start()
        self.assertIn("a job needs a starter with `test_file`", self.wait_for("plan-1", "failed")["error"]["message"])
        assert_paragraph(self, "goal/starters", self.ez("logs", self.run_id, "plan-1").replace("\n~\n", "\n\n"))

    def test_the_planner_hears_what_is_wrong_with_its_files(self):
        for edit, words in ((file("schema", "no such word\n"), "grep -q TABLE MIGRATION` fails"), (file("tests/test_old.py", "\n"), "cannot be replaced"),
                            ({**CHOICE, "name": "django"}, "no such starter")):
            self.agents(plan_1=plans(CHOICE, edit, area("a", A)))
            self.start()
            self.assertIn(words, self.wait_for("plan-1", "failed")["error"]["message"])


class FindingsTest(FilesCase):
    def test_a_task_that_is_tried_again_has_the_files_of_the_failed_one(self):
        self.agents(plan_1=plans(checked("A"), task("a", "A")), a="echo kept > half; echo no > A",
                    plan_2=plans({"edit": "retry_task", "id": "a"}), a_2=LOGS_PROMPT + "echo yes > A")
        self.start()
        self.end()
        self.assertEqual(self.merged("half"), "kept\n")
        assert_paragraph(self, "goal/earlier-attempt", self.ez("logs", self.run_id, "a-2"))

    def test_a_job_that_a_requirement_demands_may_be_added_to_the_ci_but_no_line_removed(self):
        ci = ".github/workflows/ci.yml"
        self.commit({ci: "on: push\njobs:\n  test: {steps: [{run: make test}]}\n"})
        test = f"import unittest\nclass T(unittest.TestCase):\n    def test_a_job(self):\n        self.assertIn('image', open({ci!r}).read())\n"
        self.agents(plan_1=plans(requirement("A", test=A), task("a", "A")), tests_1=hands_in({A: test}), a=f"echo '  image: {{}}' >> {ci}")
        self.start()
        self.end()
        self.agents(a=f"sed -i 's/test:.*/image: {{}}/' {ci}")
        self.start()
        self.assertIn("protected files", self.wait_for("a", "failed")["error"]["message"])

    def test_a_long_plan_is_approved_by_its_overview(self):
        areas = [{**area(f"a{n}", f"tests/test_{n}.py"), "requirements": ["It is rounded."] * 7} for n in range(10)]
        (self.shown / "plan-1").write_text(plans(*areas))
        done = subprocess.run([EZ, "goal", "Ten areas", "--agent", "author", "--plain", "--data", self.box.data], cwd=self.repository, input="d\nn\n",
                              text=True, capture_output=True, timeout=120)
        overview, details = done.stdout.split("The plan:")[1:]
        self.assertLess(overview.count("\n"), 22)
        self.assertRegex(overview, r"(?s)- Do a9\. \(7 requirements\).*\[d\]etails")
        self.assertIn("R70: It is rounded.", details)
        self.assertIn("no commit to preview", self.ez("preview", re.findall(r"run (r\d+)", done.stdout + done.stderr)[0], status=3))


class NotesTest(ModelGoalCase):
    def test_the_author_hears_a_reviewers_note(self):
        output = {"summary": "Read.", "notes": [{"file": "a.sh", "line": 1, "text": "It forgets B."}]}
        self.play({"plan": [calls(checked("A"), task("a", "A"))], "review": [[("finish", {"summary": "Read.", "output": output})]],
                   "a": [[shell("echo yes > A; echo 'cat A' > a.sh")], "Done.", [shell("echo 'cat A B' > a.sh")]]}, task={"review": {"probes": True}})
        self.end()
        self.assertEqual((self.merged("a.sh"), self.model.turns("review")), ("cat A B\n", [0]))
        assert_paragraph(self, "feedback/notes", self.model.heard["a"].replace("\\n", "\n"))


class BuiltInStarterTest(GoalCase):
    """The smallest form of each passes the check of a skeleton. `make test` has one with teams, in examples/studio."""

    def test_without_teams_and_billing(self):
        git(self.repository, "rm", "-q", "numbers.txt")
        git(self.repository, "commit", "-qm", "No code")
        for name in ("django", "react-router"):
            self.agents(plan_1=plans({"edit": "use_starter", "name": name, "leave_out": ["billing", "teams"]}, checked("A"), task("a", "A")))
            self.start(top={"environment": {"from": "repository"}}, approve=True)
            wait_until(lambda: self.tasks()["plan-1"]["state"] in ("succeeded", "failed"), "the plan", 900)
            self.assertEqual(self.tasks()["plan-1"]["error"], None, name)


if __name__ == "__main__":
    unittest.main()
