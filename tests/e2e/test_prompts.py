"""What agents are told, as they receive it in real runs."""
import json
import re
import unittest
from typing import Any

import browser_tools
from forge_case import ForgeCase
from harness import ROOT, Sandbox, Server, ez, git, make_repository, wait_until
from llm_provider import Provider
from prompt_snapshots import SNAPSHOTS, assert_paragraph, assert_snapshot, prompt_files, text_of
from test_forge_setup import AdministeredGitHub
from test_untested_hunks import PROJECT, VERIFY, WEAK
from test_untrusted_outputs import FRAMED

FINISH = ("finish", {"summary": "Done."})
PAGE = "<h1>Shop</h1><button onclick='this.innerText = `Sold`'>Buy</button>"
RECORD_FOLDER = r"(?m) \.ez/$"  # in a goal's map of the repository: the requirements are recorded there while the first agents start


def shell(command: str) -> tuple:
    return "run_command", {"command": command}


def answers(**output: Any) -> tuple:
    return "finish", {"output": output}


class PromptCase(unittest.TestCase):
    has_browser = False

    @classmethod
    def setUpClass(cls):
        cls.box = Sandbox()
        cls.addClassCleanup(cls.box.close)
        cls.provider = Provider([])
        cls.addClassCleanup(cls.provider.close)
        cls.shown = cls.box.root / "shown"
        cls.shown.mkdir()
        shown = f"{cls.shown},{browser_tools.shown()}" if cls.has_browser else str(cls.shown)
        cls.box.data.mkdir()
        keeps_prompt = 'cp $0 told-$(ls | grep -c told); echo {} > $EZ_OUTPUT; echo Done.'
        (cls.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {
            "model": {"runner": "llm", "models": ["scripted-1"], "limits": {"max_output_tokens": 1000, "checks": 2, "max_turns": 12}},
            "small": {"runner": "llm", "models": ["scripted-1"], "limits": {"max_output_tokens": 1000, "context_tokens": 8000}},
            "script": {"runner": "cli", "cli": {"events": "text", "command": ["bash", "-c", 'eval "$DO"', "{prompt_file}"]}},
            "keeper": {"runner": "cli", "cli": {"command": ["bash", "-c", "echo 'test -s word' > /ez/out/check.sh; cat $0 > word; echo Done.", "{prompt_file}"]}},
            "program": {"runner": "cli", "cli": {"events": "text", "command": ["bash", "-c", keeps_prompt, "{prompt_file}"]}}}}))
        cls.server = Server(cls.box.data, agents=2, wrapper=["env", "EZ_TEST_KEY=key-of-the-test"], extra=[
            "--models", cls.provider.configure(cls.box.root), "--agent-types", "exec,model,small,script,keeper,program", "--show", shown]).start()
        cls.addClassCleanup(cls.server.stop)
        wait_until(lambda: "model" in {one["type"] for one in cls.server.call("GET", "/v1/agents")["items"]}, "the workers")

    def setUp(self):
        self.name = self.id().rpartition(".test_")[2].replace("_", "-")
        self.repository = make_repository(self.box.root / self.name)
        self.provider.requests.clear()

    def start(self, script: list[tuple], before: tuple = (), top: dict | None = None, **keys: Any) -> str:
        self.provider.script[:] = script
        task = {"id": "word", "agent": {"type": "model"}, "prompt": "Write {{check}} and yes into the file word.", "knowledge": "off", **keys}
        workflow = {"name": self.name, "repository": str(self.repository), "tasks": [*before, task],
                    "defaults": {"on_failure": "fail", "retry": {"max_attempts": 1}}, **(top or {})}
        self.server.register(json.dumps({key: value for key, value in workflow.items() if value is not None}))
        return self.server.start_run(self.name)

    def assert_told(self, run: str | None, state: str = "succeeded", varying: str = "") -> None:
        view = self.server.wait_for_run(run) if run else {"state": state}
        assert_snapshot(self, self.name, [re.sub(varying, "", text_of(request["messages"][-1]["content"])) for request in self.provider.requests])
        self.assertEqual(view["state"], state, view.get("error"))

    def commit(self, files: dict[str, str]) -> None:
        for name, text in files.items():
            (self.repository / name).parent.mkdir(parents=True, exist_ok=True)
            (self.repository / name).write_text(text)
        git(self.repository, "add", "-A")
        git(self.repository, "commit", "-qm", "files")

    def all_told(self) -> str:
        return "\n".join(text_of(request["messages"][-1]["content"]) for request in self.provider.requests)

    def summary(self, run: str) -> str:
        view = self.server.wait_for_run(run, 120)
        self.assertEqual(view["state"], "succeeded", view.get("error"))
        return self.server.call("GET", f"/v1/runs/{run}/tasks/word")["output"]["summary"]


class ProductPromptsTest(PromptCase):
    has_browser = True

    def test_product(self):
        self.commit({".ez/environment.yaml": "product: {run: exec python3 -m http.server -b 127.0.0.1 $PORT}\n", "page": PAGE})
        script = "/ez/check > /dev/null || echo red; cp page index.html; /ez/check && /ez/browser / \"await page.getByText('Buy').click()\""
        verify = 'curl -fsS "$EZ_PRODUCT_URL" | grep -c Shop'
        self.assert_told(self.start([shell(script), FINISH], verify=verify))
        self.assertRegex(self.summary(self.start([], agent={"type": "script"}, env={"DO": script}, verify=verify)), '(?s)^red\n1\n.*button "Sold"')


class SentPromptsTest(PromptCase):
    def test_check_command(self):
        self.assert_told(self.start([shell("cd /tmp; /ez/check"), shell("echo yes | tee word > other; /ez/check"), FINISH],
                                    verify="test -s word | cat\necho \"it's there\"", top={"gate": "test -s other", "environment": {"setup": "true"}}))

    def test_long_output_of_the_check_command(self):
        self.server.wait_for_run(self.start([shell("/ez/check"), shell("touch word; /ez/check"), FINISH], verify="seq 100; test -e word"))
        failed, passed = (text_of(request["messages"][-1]["content"]) for request in self.provider.requests[1:3])
        self.assertIn("\n1\n2\n", failed)
        self.assertRegex(passed, r"^exit status 0\n91\n(\d+\n){9}$")

    def test_question_and_changed_test(self):
        self.commit({"tests/test_word.sh": "test 1 = 1\n"})
        self.assert_told(self.start([("finish", {"summary": "Which word should I use?"}), shell("echo true > tests/test_word.sh"), FINISH,
                                     shell("git show HEAD:tests/test_word.sh > tests/test_word.sh"), FINISH], verify="sh tests/test_word.sh"))

    def test_untested_change(self):
        self.commit(PROJECT)
        self.assert_told(self.start([shell(WEAK), FINISH], verify=VERIFY))

    def test_full_context(self):
        self.summary(self.start([shell("seq 5000"), FINISH], agent={"type": "small"}, top={"repository": None}))
        for name in ("agent/summarize", "agent/context-lost"):
            assert_paragraph(self, name, self.all_told())

    def test_left_process(self):
        script = "if [ -e half ]; then touch word; cat $0; else touch half; tail -f half > /tmp/a 2>&1 & until pgrep -x tail; do :; done; fi"
        assert_paragraph(self, "feedback/processes-ended", self.summary(self.start([], agent={"type": "script"}, env={"DO": script}, verify="test -e word")))

    def test_repositories(self):
        self.assert_told(self.start([FINISH], sandbox={"network": ["npm"]}, top={"repository": None, "repositories": {"app": str(self.repository)}}))

    def test_only_related_work_is_told(self):
        for prompt in ("Add rounding to the invoice totals.", "Add a dark theme to the login page.", "Test the rounding of invoice totals."):
            self.provider.requests.clear()
            self.summary(self.start([shell(f"echo yes > file{len(prompt)}"), FINISH], prompt=prompt, knowledge="on"))
            self.assertEqual("earlier work" in self.all_told(), prompt.startswith("Test"), prompt)
            self.assertIn("search_solutions", json.dumps(self.provider.requests[0]["tools"]))
        self.assert_told(None)

    def test_no_outcome(self):
        for second, status in (({"outcome": "answered"}, 0), ({}, 1)):
            self.provider.requests.clear()
            self.provider.script[:] = [("finish", {"summary": "It is ten."}), ("finish", {"summary": "It is ten.", **second})]
            done = ez("do", "How many?", "--agent", "model", "--verify", "test -s numbers.txt", data=self.box.data, cwd=self.repository)
            self.assertEqual((done.returncode, "It is ten." in done.stdout), (status, True), done.stdout + done.stderr)
        assert_paragraph(self, "endings/outcome-missing", self.all_told())

    def test_untrusted_goal(self):
        run = self.start([("finish", {"summary": "No.", "outcome": "blocked"})], prompt=FRAMED, top={"goal": {}})
        wait_until(lambda: self.server.run(run)["state"] != "running" or self.server.run(run)["tasks"][0]["state"] == "paused", "the planner's end")
        assert_paragraph(self, "goal/untrusted", self.all_told())

    def test_closing_task(self):
        self.commit({"specs/001-a/tasks.md": "- [ ] T001 Write a word\n", "specs/001-a/spec.md": "- **FR-001**: There is another word.\n"})
        done = ez("goal", "@specs/001-a/tasks.md", "--agent", "keeper", "--yes", data=self.box.data, cwd=self.repository)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        assert_paragraph(self, "goal/closing-task", git(self.repository, "log", "--all", "--patch"))

    def test_built_in_agent(self):
        self.assert_told(self.start([FINISH, FINISH, FINISH, shell("echo yes > word"), FINISH], dependencies=["first"], verify="test -s word",
                                    before=({"id": "first", "run": "echo 7 > $EZ_OUTPUT"},), conversation={"resume": False, "questions": 1},
                                    retry={"max_attempts": 2, "backoff": "10ms"}))
        first = self.provider.requests[0]
        assert_snapshot(self, "system-and-tools", [text_of(first["system"]), *(json.dumps(tool, indent=1) for tool in first["tools"])])

    def test_slow_agent(self):
        self.assert_told(self.start([*[("list_files", {})] * 4, *(shell(f"echo {n}") for n in range(6)), FINISH], top={"repository": None}))

    def test_command_line_agent(self):
        run = self.start([], agent={"type": "program"}, verify="test -s told-1", output_schema={"type": "object"})
        self.server.wait_for_run(run)
        assert_snapshot(self, self.name, [git(self.repository, "show", f"ez/{run}:told-{n}") for n in (0, 1)])

    def test_do(self):
        self.provider.script[:] = [shell("echo yes > word"), FINISH]
        done = ez("do", "Write a word.", "--agent", "model", "--verify", "test -s word", data=self.box.data, cwd=self.repository)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assert_told(None)

    def test_test_writer_and_reviewer(self):
        self.assert_told(self.start([shell("mkdir tests; echo 'test -s word || { echo lacks a word; exit 1; }' > tests/test_word.sh"),
                                     answers(fails_with="lacks a word"), shell("echo yes > word"), FINISH, answers(approved=True, findings=[])],
                                    verify="sh tests/test_word.sh", check={"agent": "model"}, review={"agents": ["model"], "focus": ["spelling"]}))

    def test_probes(self):
        self.commit({"word.sh": "word() {\n  echo no\n}\n", "say.sh": ". ./word.sh\nword\n"})
        probe = {"number": 1, "file": "word.sh", "line": 2, "claim": "say.sh no longer says no"}
        examples = "@example it says no\nsh say.sh | grep no\n@example it says something\nsh say.sh | grep ."
        self.assert_told(self.start([shell("sed -i s/no/yes/ word.sh"), FINISH, shell(f"echo '{examples}' | /ez/probe"),
                                     answers(summary="It says yes.", probes=[probe]), shell("echo As asked. > /ez/out/probe-1.dispute"), FINISH,
                                     answers(withdrawn=[1])], verify="sh say.sh | grep yes", review={"probes": True}))

    def test_judges(self):
        self.assert_told(self.start([shell("echo yes > word"), FINISH, answers(approved=True, reason="Fine.")], verify="test -s word",
                                    quorum={"agents": ["model", "model"], "by": "judge"}))

    def test_acceptance(self):
        self.assert_told(self.start([shell("echo yes > word"), FINISH, answers(verdict="could_not_try", reason="No time.")],
                                    accept={"agent": "model", "scenarios": ["A reader sees a word."]}), "failed")

    def assert_told_of_merge(self, first: str, then: str, **keys: Any) -> str:
        """The work of the script `first` is merged while the agent works. The next agent runs `then`."""
        merged = self.shown / self.name
        run = self.start([shell(f"echo yes > word; until [ -e {merged} ]; do sleep 0.05; done"), FINISH, shell(then),
                          ("finish", {"summary": "Kept both."})],
                         before=({"id": "first", "approval": {"message": "Go?"}, "run": first},), verify="test -s word && ! grep -s no other", **keys)
        wait_until(lambda: self.provider.requests, "the agent's start")
        self.server.call("POST", f"/v1/runs/{run}/tasks/first/approve", {})
        wait_until(lambda: self.server.run(run)["tasks"][0]["state"] == "succeeded", "the first merge")
        merged.touch()
        self.assert_told(run)
        return run

    def test_resolver(self):
        self.assert_told_of_merge("echo no > word", "echo yes no > word", resolver={"agent": {"type": "model"}})

    def test_resolver_of_a_failed_check(self):
        self.assert_told_of_merge("echo no > other", "echo yes > other", resolver={"agent": {"type": "model"}})

    def test_conflict(self):
        run = self.assert_told_of_merge("echo no > word", "echo yes no > word", retry={"max_attempts": 2, "backoff": "10ms"})
        self.assertEqual(self.summary(run), "Done.\n\nAfter feedback: Kept both.")

    def test_goal_that_holds(self):
        writes = "echo '%s' > /ez/out/output.json"
        edits = json.dumps([{"edit": "add_requirement", "id": "A", "text": "There is a 7.", "already_holds": True}])
        self.assert_told(self.start([shell(writes % "[]"), FINISH, shell(writes % edits), FINISH,
                                     shell("echo 'grep -q 7 numbers.txt' > /ez/out/check.sh"), FINISH], top={"goal": {}}),
                         varying=RECORD_FOLDER)

    def test_goal(self):
        self.assert_told(self.start([FINISH, ("add_requirement", {"id": "A", "text": "There is a word.", "how": "In the file word."}), FINISH,
                                     ("add_task", {"id": "write", "prompt": "Write it.", "requirements": ["A"]}), FINISH,
                                     shell("echo 'grep -q yes word' > /ez/out/check.sh"), FINISH, shell("echo yes > word"), FINISH], top={"goal": {}}),
                         varying=RECORD_FOLDER)
        shared, own = self.provider.requests[-1]["messages"][0]["content"]
        self.assertEqual(("cache_control" in shared, "Write it." in shared["text"], "Write it." in own["text"]), (True, False, True))


class SentIssuePromptsTest(ForgeCase):
    def test_issue_and_review(self):
        self.up(forge := self.stand_in(AdministeredGitHub))
        watched = ez("forge", "watch", "--agent", "author", "--verify", "test -s word", data=self.box.data, cwd=forge.clone)
        self.assertEqual(watched.returncode, 0, watched.stdout + watched.stderr)
        forge.file_issue("ada", "DO[echo yes > word]", "ada", label="ez")
        self.run_id = "r1"
        forge.say(self.until(lambda: forge.requests)[0], "ada", "DO[echo sure > word]", path="word")
        self.reaches("pr-revise-1", "succeeded")
        assert_snapshot(self, "issue", [self.prompt(task).replace(forge.url, "FORGE") for task in ("change", "pr-revise-1")])


class TextFilesTest(unittest.TestCase):
    def test_each_call_names_a_file_and_its_placeholders_and_each_file_is_used(self):
        calls = set()
        for source in (ROOT / "src").rglob("*.cc"):
            code = source.read_text()
            for call in re.finditer(r'prompts::text\(\s*"([^"]*)"', code):
                depth, given = 1, set()
                for token in re.finditer(r'\{"(\w+)",|"(?:[^"\\]|\\.)*"|[()]', code[call.end():]):
                    depth += {"(": 1, ")": -1}.get(token[0], 0)
                    if depth == 0:
                        break
                    if token[1] and depth == 1:
                        given.add(token[1])
                calls.add((call[1], frozenset(given)))
        self.assertEqual(calls, {(name, frozenset(re.findall(r"\{\{(\w*)", text))) for name, text in prompt_files().items()})

    def test_each_file_is_in_a_snapshot(self):
        sent = "".join(path.read_text() for path in SNAPSHOTS.iterdir())
        missing = {name for name, text in prompt_files().items() if not all(part in sent for part in re.split(r"\{\{\w+\}\}", text))}
        self.assertEqual(missing, set())


if __name__ == "__main__":
    unittest.main()
