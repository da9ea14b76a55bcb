"""`ez goal` as a person types it, and POST /v1/goals."""
import json
import shutil
import subprocess
import unittest

from goal_case import GoalCase, checked, plans, requirement, task, writes_check
from harness import EZ, Problem, ez, git
from terminal import Terminal


class GoalCommandTest(GoalCase):
    def setUp(self):
        super().setUp()
        self.scripts = self.shown  # `ez goal` gives tasks no variables
        for script in self.shown.iterdir():
            if script.is_file():
                script.unlink()

    def type_in(self, *arguments, typed="", status=0, cwd=None):
        done = subprocess.run([EZ, "goal", *arguments, "--data", self.box.data], cwd=cwd or self.repository, input=typed,
                              capture_output=True, text=True, timeout=300, check=False)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        self.run_id = next(iter(self.server.call("GET", "/v1/runs?limit=1")["items"]), {}).get("id")
        return done.stdout + done.stderr

    def test_from_an_empty_folder_to_a_change_and_on_from_the_requirements_file(self):
        self.repository = self.box.root / "idea"
        self.repository.mkdir()
        (self.repository / "SPEC.md").write_bytes(b"\xef\xbb\xbf# Yes\r\n\r\nFiles say yes.\r\n")
        self.agents(plan_1=plans(checked("WRONG"), task("wrong", "WRONG")), a="echo yes > A",
                    plan_2='grep -q "says: only A" $PROMPT; grep -qx "Files say yes." $PROMPT\n' + plans(checked("A"), task("a", "A")))
        said = self.type_in("@SPEC.md", "--agent", "author", typed="only A\ny\n")
        for words in ("(a new git repository)", "+ requirement WRONG: The file WRONG says yes.", "1 agent task", "The goal is met: 1 of 1 requirement holds"):
            self.assertIn(words, said)
        self.assertEqual(self.states(), {"A": "holds"})

        self.agents(plan_1=plans(checked("B"), task("b", "B")), a="exit 1", b="echo yes > B")
        said = self.type_in("change", self.run_id, "also B", typed="y\n")
        for words in ("goes on from its branch", "+ task b for B", "from this server's history", "The plan is changed."):
            self.assertIn(words, said)
        self.end()
        self.assertRegex(self.type_in("show", self.run_id), r"(?s)2 of 2 requirements hold.*How the plan changed.*also B\n +\+ requirement B")

        git(self.repository, "config", "user.name", "Ada")
        git(self.repository, "config", "user.email", "ada@example.org")
        (self.repository / "mine").touch()
        git(self.repository, "add", "mine")
        git(self.repository, "commit", "-qm", "Meanwhile")
        applied = ez("apply", data=self.box.data, cwd=self.repository)
        self.assertRegex(applied.stdout + applied.stderr, "(?s)checked together.*Applied to ")
        recorded = self.repository / ".ez/requirements.md"
        with recorded.open("a") as file:
            file.write("\n## C\n\nThe file C says yes.\n\n```sh\ngrep -qx yes C\n```\n")
        recorded.write_text(recorded.read_text().replace("The file B says yes.", "The file B says maybe."))
        self.assertIn("not committed", self.type_in("--agent", "author", status=2))
        git(self.repository, "commit", "-qam", "C too, and another B")
        self.agents(plan_1=plans(task("c", "C"), task("again", "B")), b="exit 1", c="echo yes > C",
                    check_b=writes_check("grep -qx maybe B"), again="echo maybe > B")
        said = self.type_in("--agent", "author", "--verify", "test -e never")
        for words in ("3 of 3 requirements hold", "Partly checked: "):
            self.assertIn(words, said)
        self.assertEqual(self.merged("B").strip(), "maybe")

    @unittest.skipUnless(shutil.which("redis-server"), "needs redis-server")
    def test_an_empty_folder_gains_the_checks_and_services_that_it_describes(self):
        self.repository = self.box.root / "described"
        self.repository.mkdir()
        described = "{services: {redis: {}}, env: {ANSWER: PONG}, parts: {app: {test: redis-cli ping | grep $ANSWER}}}"
        self.agents(plan_1=plans(checked("A"), task("a", "A")), a=f"echo yes > A; mkdir -p .ez; echo '{described}' > .ez/environment.yaml")
        self.assertRegex(self.type_in("Files say yes", "--agent", "author", "--yes"), r"`redis-cli ping \| grep \$ANSWER` pass")

    def test_a_goal_that_is_not_met_says_why_and_a_waiver_ends_it_well(self):
        self.agents(plan_1=plans(checked("A"), task("a", "A"), requirement("LOOK"), {"edit": "set_aside", "id": "LOOK", "reason": "A matter of taste.",
                                                                                 "cannot_be_checked": True}), a="echo yes > A")
        said = self.type_in("Files say yes", "--agent", "author", "--yes", status=1)
        self.assertIn("cannot be checked: A matter of taste.", said)
        self.assertIn("The goal is not met: the planner sees no way to the rest; 1 of 2 requirements hold, not LOOK", said)
        self.type_in("waive", self.run_id, "LOOK", "I like it.")
        self.end()
        self.assertEqual(self.states(), {"A": "holds", "LOOK": "waived"})

    def test_without_an_answer_the_plan_waits_and_a_no_cancels_the_run(self):
        self.agents(plan_1=plans(checked("A"), task("a", "A")))
        self.assertIn("waits for you", self.type_in("Files say yes", "--agent", "author", status=1))
        self.assertIn(f"ez approve {self.run_id} approve-1", self.type_in("show", self.run_id))
        self.ez("reject", self.run_id, "approve-1")
        self.assertIsNone(self.end("cancelled")["run"]["head"])

    def test_a_plan_is_accepted_in_the_terminal(self):
        self.agents(plan_1=plans(checked("A"), task("a", "A")), a="echo yes > A")
        terminal = Terminal([EZ, "goal", "Files say yes", "--agent", "author", "--data", self.box.data], rows=50, cwd=self.repository)
        self.addCleanup(terminal.close)
        self.assertIn("+ requirement A: The file A says yes.\n      checked by: ", terminal.wait_for("Go ahead?"))
        terminal.press("y\r")
        self.assertEqual(terminal.wait(), 0, terminal.screen)

    def test_a_line_typed_ahead_does_not_decide_on_the_plan(self):
        self.agents(plan_1=plans(checked("A"), task("a", "A")), a="echo yes > A")
        terminal = Terminal(["bash", "-o", "pipefail", "-c", '"$@" | cat', "-", EZ, "goal", "Files say yes", "--agent", "author", "--data", self.box.data],
                            rows=50, cwd=self.repository)
        self.addCleanup(terminal.close)
        terminal.press("n\r")
        terminal.wait_for("Go ahead?")
        terminal.press("y\r")
        self.assertEqual(terminal.wait(), 0, terminal.screen)

    def test_bad_input_is_refused_before_anything_is_started(self):
        runs = len(self.server.call("GET", "/v1/runs")["items"])
        folder = self.box.root / "no-repository"
        folder.mkdir()
        (folder / "notes.txt").touch()
        for arguments, status, words in (([" "], 2, "the description is empty"), ([], 2, "the description is empty"), (["status"], 2, "a single word"),
                                         (["Do it all", "--agent", "nobody"], 1, "no agent type is named nobody"),
                                         (["Do it all", "--deadline", "soon"], 2, "such as 90m"), (["Do it all", "--json"], 2, "--yes")):
            self.assertIn(words, self.type_in(*arguments, status=status))
        self.assertIn("in no git repository", self.type_in("Do it all", cwd=folder, status=2))
        self.assertEqual([path.name for path in folder.iterdir()], ["notes.txt"])
        for body, code in (({"description": " "}, "INVALID_ARGUMENT"), ({"agent": "gpt"}, "AGENT_TYPE_UNKNOWN"), ({"cost_budget": 0}, "REQUEST_INVALID"),
                           ({"repository": str(folder)}, "REPOSITORY_INVALID"), ({"files": {".ez/requirements.md": "## A\n\n```sh\n"}}, "PLAN_INVALID"),
                           ({"agent": "author/claude-opus-5-5", "cost_budget": 0.01}, "BUDGET_EXCEEDED")):
            with self.assertRaises(Problem) as caught:
                self.server.call("POST", "/v1/goals", {"description": "Do it.", "repository": str(self.repository), **body})
            self.assertEqual(caught.exception.code, code, json.dumps(caught.exception.body))
        self.assertEqual(len(self.server.call("GET", "/v1/runs")["items"]), runs)

    def test_the_api_starts_a_goal_once_for_a_key(self):
        self.agents(plan_1=plans(checked("A"), task("a", "A")), a="echo yes > A")
        body = {"description": "A says yes.", "repository": str(self.repository), "yes": True, "deadline": "1h"}
        first = self.server.call("POST", "/v1/goals", body, {"Idempotency-Key": "once"})
        self.server.register("{name: goal, tasks: [{id: other, run: 'true'}]}")
        again = self.server.call("POST", "/v1/goals", body, {"Idempotency-Key": "once"})
        self.assertEqual((first["created"], again["created"], again["run"]), (True, False, first["run"]))
        self.run_id = first["run"]
        self.assertEqual(self.end()["run"]["budget_microusd"], 20_000_000)


if __name__ == "__main__":
    unittest.main()
