"""The checks of a goal's requirements: which are refused, how they share a workspace, and where they run."""
import unittest

from far_worker import FarWorker, need_namespaces
from goal_case import GoalCase, checked, plans, requirement, task, writes_check
from harness import Sandbox, Server, git, make_repository
from repository_case import commit

REFUSED = {
    "exit 0": "passes before any work",
    "grep -qx yes A || true": "passes before any work",
    "! false": "passes before any work",
    "! test -e README.md\ntrue": "passes before any work",
    "# Not done yet.\necho 'A is missing' >&2; exit 1": "cannot pass",
    "#!/usr/bin/env python3\nprint(open('A').read())": "begins with #!/usr/bin/env python3",
    "! grep -q no A\ngrep -qx yes A": "goes on when `! grep -q no A` fails",
    'test -n "$(curl -sS $EZ_PRODUCT_URL/export)"': "passes with a server that answers every request with an error",
    "if grep yes A": "is no valid script",
    "test -f tests/test_a.py && python3 tests/test_a.py": "runs tests/test_a.py, which the repository does not have",
    "grep -rq quokka .": "passes as soon as .ez/requirements.md quotes it",
    "npm test": "runs tests, which the repository does not have",
    "test -x ./accept && ./accept": "passes with an empty file as accept",
    "python3 tools/accept.py": "passes with an empty file as tools/accept.py",
}
TAKEN = [
    "\ufeff#!/bin/sh\r\ngrep -qx yes A\r\n",
    "```sh\ngrep -qx yes A\n```\n",
    "test -f app.py",
    "test \"$(python3 app.py)\" = yes",
    "cd \"$(mktemp -d)\"\necho 'open(\"/workspace/A\")' > test_a.py\npython3 test_a.py",
    "cd lib; sh test_old.test.sh",
]
WORK = "echo yes > A; echo 'print(\"yes\")' > app.py"
SERVE = """python3 -S -c '
import os, signal, socket
listener = socket.create_server(("127.0.0.1", 8123))
if os.fork() == 0:
    os.setsid()
    signal.pause()'
"""


def does(name: str, script: str, *requirements: str, **more: object) -> dict:
    return {"edit": "add_task", "id": name, "run": script, "requirements": list(requirements), **more}


class Checks(GoalCase):
    def test_checks_that_cannot_fail_or_pass_are_refused_in_every_disguise(self):
        self.agents(plan_1=plans(*({"edit": "set_aside", "id": f"R{n}", "reason": "No check."} for n in range(len(REFUSED)))), plan_2=plans())
        self.start(complete=True, plan=[requirement(f"R{n}", check=script) for n, script in enumerate(REFUSED)])
        self.end("failed")
        tasks = self.tasks()
        for number, (script, reason) in enumerate(REFUSED.items()):
            with self.subTest(script):
                self.assertIn(reason, (tasks[f"check-r{number}"]["error"] or {}).get("message", ""))

    def test_checks_as_people_and_models_write_them_are_taken(self):
        commit(self.repository, {"lib/test_old.test.sh": "grep -qx yes ../A"})
        names = [f"R{n}" for n in range(len(TAKEN))]
        self.start(complete=True, plan=[*(requirement(name, check=script) for name, script in zip(names, TAKEN, strict=True)), does("a", WORK, *names)])
        self.end()
        self.assertNotIn("\r", self.merged(".ez/requirements.md"))

    def test_a_file_that_the_writer_leaves_in_its_workspace_is_not_the_repositorys(self):
        self.agents(a="echo yes > A", check_a="mkdir -p tests; echo 'open(\"A\")' > tests/test_a.py\n"
                    f"if grep -q 'was not taken: the check runs tests/test_a.py' $PROMPT; then {writes_check('grep -qx yes A')}"
                    f"else {writes_check('python3 tests/test_a.py')}fi")
        self.start(complete=True, plan=[requirement("A"), task("a", "A")])
        self.end()
        self.assertIn("grep -qx yes A", self.merged(".ez/requirements.md"))

    def test_servers_and_files_that_a_check_leaves_do_not_disturb_the_next(self):
        commit(self.repository, {".gitignore": "*.db\n"})
        untidy = SERVE + "grep -qx 0 numbers.txt; echo 1 > numbers.txt; mkdir data.db new /tmp/fixed ~/.app\ngrep -qx yes "
        self.start(complete=True, plan=[*(requirement(name, check=untidy + name) for name in "ABC"), does("a", "echo yes | tee A B", "A", "B"),
                                        does("c", "echo yes > C", "C", dependencies=["a"])])
        self.end()
        self.assertEqual(git(self.repository, "diff", "--name-only", "main", f"ez/{self.run_id}").split(), [".ez/requirements.md", "A", "B", "C"])

    def test_a_program_without_tools_corrects_its_plan_and_reports_a_finding(self):
        self.agents(plan_1=f"if grep -q 'write that file again' $PROMPT; then {plans(checked('A'), task('a', 'A'))}else echo '{{\"edits\": [' > $EZ_OUTPUT; fi",
                    a="echo yes > A; echo 'B is missing.' > /ez/out/findings.txt", plan_2="grep -q 'B is missing' $PROMPT\n" + plans())
        self.start()
        self.end()
        self.assertEqual([self.tasks()[name]["state"] for name in ("plan-1", "plan-2")], ["succeeded"] * 2)

    def test_the_requirements_are_recorded_where_their_folder_is_ignored(self):
        commit(self.repository, {".gitignore": ".ez/\n"})
        self.start(complete=True, plan=[checked("A"), does("a", "echo yes > A", "A")])
        self.end()
        self.assertIn("- State: holds", self.merged(".ez/requirements.md"))

    def test_nothing_is_written_through_a_link_in_place_of_that_folder(self):
        (self.repository / ".ez").symlink_to(self.scripts)
        commit(self.repository, {"tasks.md": "- [ ] first\n"})
        self.start(complete=True, plan=[checked("A", source={"file": "tasks.md", "line": 1, "text": "first"}), does("a", "echo yes > A", "A")])
        self.end()
        self.assertEqual((list(self.scripts.iterdir()), self.merged("tasks.md")), ([], "- [x] first\n"))
        self.assertIn("a link or another file is in its way", str(self.server.call("GET", f"/v1/runs/{self.run_id}/tasks/record-1")))

    def test_planner_writer_and_checks_have_the_prepared_environment(self):
        commit(self.repository, {".gitignore": "tools/\n.ez/*.md\n", ".ez/environment.yaml":
                                 "setup: mkdir tools; echo 'grep -qx yes \"$1\"' > tools/says-yes.sh\n"})
        self.agents(plan_1="test -e tools/says-yes.sh\n" + plans(requirement("A"), requirement("B", check="sh tools/says-yes.sh B"), task("a", "A", "B")),
                    check_a="test -e tools/says-yes.sh\n" + writes_check("mkdir left; sh tools/says-yes.sh A"), a="echo yes | tee A B")
        self.start()
        self.end()
        self.assertEqual(self.merged(".ez/requirements.md").count("- State: holds"), 2)


class LongPrompt(unittest.TestCase):
    def test_a_program_is_sent_to_the_file(self):
        box = Sandbox()
        self.addCleanup(box.close)
        box.data.mkdir()
        (box.data / "agents.yaml").write_text("version: 1\ntypes:\n  mine: {runner: cli, cli: {events: text, command: [sh, -c, "
                                              "'echo \"$0\" | grep -o /ez/prompt.md | xargs wc -c', '{prompt}']}}\n")
        server = Server(box.data, agents=1, extra=["--agent-types", "mine"]).start()
        self.addCleanup(server.stop)
        server.register("name: w\ninputs: {text: {type: string}}\ntasks:\n  - {id: t, agent: {type: mine}, prompt: '%s'}\n" % ("${{ inputs.text }}" * 4))
        run = server.start_run("w", {"text": "words " * 6000})
        self.assertEqual(server.wait_for_run(run)["state"], "succeeded")
        self.assertRegex(server.call("GET", f"/v1/runs/{run}/tasks/t")["output"]["summary"], r"1[45]\d{4} /ez/prompt.md")


class OnAnotherMachine(GoalCase):
    @classmethod
    def setUpClass(cls) -> None:
        need_namespaces()

    def setUp(self) -> None:
        self.box, elsewhere = Sandbox(), Sandbox()
        self.addCleanup(self.box.close)
        self.addCleanup(elsewhere.close)
        self.name, self.repository, self.scripts = "far", make_repository(self.box.root / "repo"), elsewhere.root / "scripts"
        self.scripts.mkdir()
        self.server = Server(self.box.data).start()
        self.addCleanup(self.server.stop)
        kind = '{runner: cli, cli: {events: text, command: [bash, -ec, \'. "$SCRIPTS/$EZ_TASK"; echo done\', "{prompt_file}"]}}'
        (elsewhere.root / "agents.yaml").write_text(f"version: 1\ntypes:\n  author: {kind}\n  other: {kind}\n")
        options = f'set -- "$@" --type exec,author,other --agents-file {elsewhere.root}/agents.yaml --show {self.scripts}'
        self.addCleanup(FarWorker(self.server, elsewhere.root / "east", options).close)

    def test_every_role_is_done_there(self):
        commit(self.repository, {".gitignore": ".ez/\n"})
        self.agents(plan_1=plans(requirement("A"), requirement("R", check="test -e README.md", already_holds=True), task("a", "A")),
                    check_a=writes_check("grep -qx yes A"), a="echo yes > A; echo 'B too.' > /ez/out/findings.txt",
                    plan_2=plans(requirement("B"), task("b", "B")), check_b=writes_check("grep -qx yes B"), b="echo yes > B")
        self.start(suite="test -e numbers.txt")
        self.end()
        self.assertEqual(self.states(), dict.fromkeys(["suite", "A", "R", "B"], "holds"))
        self.assertEqual(self.merged(".ez/requirements.md").count("- State: holds"), 3)


if __name__ == "__main__":
    unittest.main()
