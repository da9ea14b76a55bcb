"""What agents are told, as they receive it in real runs."""
import json
import re
import unittest
from typing import Any

from forge_case import ForgeCase
from harness import ROOT, Sandbox, Server, ez, git, make_repository, wait_until
from llm_provider import Provider
from prompt_snapshots import SNAPSHOTS, assert_snapshot, text_of
from test_forge_setup import AdministeredGitHub

TEXTS = ROOT / "src/engine/prompts/texts"
FINISH = ("finish", {"summary": "Done."})
# Paragraphs that no run with a snapshot reaches.
WITHOUT_SNAPSHOT = {
    "agent/context-lost", "agent/machine-restarted", "agent/summarize", "endings/question", "feedback/check-failed-resumed", "feedback/overlap",
    "feedback/processes-ended", "feedback/repair", "feedback/untested", "goal/closing-task", "goal/untrusted", "new/again", "task/knowledge",
    "task/place-prepared", "task/repositories", "team/bids"}


def shell(command: str) -> tuple:
    return "run_command", {"command": command}


def answers(**output: Any) -> tuple:
    return "finish", {"output": output}


def prompt_files() -> dict[str, str]:
    return {str(path.relative_to(TEXTS).with_suffix("")): path.read_text()[:-1].replace("\\\n", "") for path in TEXTS.rglob("*.md")}


class SentPromptsTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.box = Sandbox()
        cls.addClassCleanup(cls.box.close)
        cls.provider = Provider([])
        cls.addClassCleanup(cls.provider.close)
        cls.shown = cls.box.root / "shown"
        cls.shown.mkdir()
        cls.box.data.mkdir()
        keeps_prompt = 'cp $0 told-$(ls | grep -c told); echo {} > $EZ_OUTPUT; echo Done.'
        (cls.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {
            "model": {"runner": "llm", "models": ["scripted-1"], "limits": {"max_output_tokens": 1000, "checks": 2, "max_turns": 12}},
            "program": {"runner": "cli", "cli": {"events": "text", "command": ["bash", "-c", keeps_prompt, "{prompt_file}"]}}}}))
        cls.server = Server(cls.box.data, agents=2, wrapper=["env", "EZ_TEST_KEY=key-of-the-test"], extra=[
            "--models", cls.provider.configure(cls.box.root), "--agent-types", "exec,model,program", "--show", str(cls.shown)]).start()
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

    def assert_told(self, run: str | None, state: str = "succeeded") -> None:
        view = self.server.wait_for_run(run) if run else {"state": state}
        assert_snapshot(self, self.name, [text_of(request["messages"][-1]["content"]) for request in self.provider.requests])
        self.assertEqual(view["state"], state, view.get("error"))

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

    def test_judges(self):
        self.assert_told(self.start([shell("echo yes > word"), FINISH, answers(approved=True, reason="Fine.")], verify="test -s word",
                                    quorum={"agents": ["model", "model"], "by": "judge"}))

    def test_acceptance(self):
        self.assert_told(self.start([shell("echo yes > word"), FINISH, answers(verdict="could_not_try", reason="No time.")],
                                    accept={"agent": "model", "scenarios": ["A reader sees a word."]}), "failed")

    def assert_told_of_merge(self, first: str, then: str, **keys: Any) -> None:
        """The work of the script `first` is merged while the agent works. The next agent runs `then`."""
        merged = self.shown / self.name
        run = self.start([shell(f"echo yes > word; until [ -e {merged} ]; do sleep 0.05; done"), FINISH, shell(then), FINISH],
                         before=({"id": "first", "approval": {"message": "Go?"}, "run": first},), verify="test -s word && ! grep -s no other", **keys)
        wait_until(lambda: self.provider.requests, "the agent's start")
        self.server.call("POST", f"/v1/runs/{run}/tasks/first/approve", {})
        wait_until(lambda: self.server.run(run)["tasks"][0]["state"] == "succeeded", "the first merge")
        merged.touch()
        self.assert_told(run)

    def test_resolver(self):
        self.assert_told_of_merge("echo no > word", "echo yes no > word", resolver={"agent": {"type": "model"}})

    def test_resolver_of_a_failed_check(self):
        self.assert_told_of_merge("echo no > other", "echo yes > other", resolver={"agent": {"type": "model"}})

    def test_conflict(self):
        self.assert_told_of_merge("echo no > word", "echo yes no > word", retry={"max_attempts": 2, "backoff": "10ms"})

    def test_goal_that_holds(self):
        writes = "echo '%s' > /ez/out/output.json"
        edits = json.dumps([{"edit": "add_requirement", "id": "A", "text": "There is a 7.", "already_holds": True}])
        self.assert_told(self.start([shell(writes % "[]"), FINISH, shell(writes % edits), FINISH,
                                     shell("echo 'grep -q 7 numbers.txt' > /ez/out/check.sh"), FINISH], top={"goal": {}}))

    def test_goal(self):
        self.assert_told(self.start([FINISH, ("add_requirement", {"id": "A", "text": "There is a word.", "how": "In the file word."}), FINISH,
                                     ("add_task", {"id": "write", "prompt": "Write it.", "requirements": ["A"]}), FINISH,
                                     shell("echo 'grep -q yes word' > /ez/out/check.sh"), FINISH, shell("echo yes > word"), FINISH], top={"goal": {}}))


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
        self.assertEqual(missing, WITHOUT_SNAPSHOT)


if __name__ == "__main__":
    unittest.main()
