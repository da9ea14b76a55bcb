"""Goals whose agents ask a model: a strict provider that plays a script for each task, a server, and a worker beside it.

The provider has no memory of its own. It tells the task from the prompt and the turn from its own earlier words, so an agent that has lost its
session pays for turns again, and `paid` shows it."""
import json
import re
import shutil
import subprocess
import sys
import threading
from collections.abc import Callable
from pathlib import Path
from typing import Any

from goal_case import Edit, GoalCase
from harness import EZ, Sandbox, Server, ez, make_repository, wait_until
from talking import LONG, SHELLS

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "cli_agents"))
from provider import SECRET, Provider, arguments_of  # noqa: E402

Call = tuple[str, dict[str, Any]]
Turn = list[Call] | str  # calls of tools, or the last words
TASKS = {r"again-\1": r"(?s)Try one scenario.*?Scenario (\w+)\..*Why the last try did not count", r"try-\1": r"(?s)Try one scenario.*?Scenario (\w+)\.",
         "explore": r"Explore a running product", "journey-tests": r"(?s)Write the tests of the requirements.*Journeys that fail",
         "arbiter": r"You are the arbiter", "journey-fix": r"Fix the faults behind", "tests": r"Write the tests of the requirements",
         "review": r"Review a change that somebody", "change": r"What the person now asks for", "again": r"Why you are called", "plan": r"You plan work for a fleet",
         r"check-\1": r"Write the check of requirement (\w+)", r"\1": r"Do (\w+)\."}


def shell(command: str) -> Call:
    return "shell", {"command": command}


def calls(*edits: Edit) -> list[Call]:
    return [(edit["edit"], {name: value for name, value in edit.items() if name != "edit"}) for edit in edits]


def question(text: str, **more: Any) -> Call:
    return "ask_person", {"question": text, **more}


class ScriptedModel(Provider):
    def __init__(self, address: str) -> None:
        super().__init__([], address=address)
        self.server.handle_error = lambda *_: None  # its clients are killed
        self.scripts: dict[str, list[Turn]] = {}
        self.paid: list[tuple[str, int]] = []  # task and turn
        self.costs: list[int] = []  # of the output of each answer, in millionths of a dollar
        self.heard: dict[str, str] = {}  # the last conversation of each task, as JSON
        self.before: dict[tuple[str, int], Callable[[], Any]] = {}  # called once, before that answer
        self.output_tokens: dict[str, int] = {}  # of each answer to a task
        self.call = threading.local()

    def serve(self, handler: Any, path: str, body: dict) -> None:
        self.call.most_tokens = body.get("max_tokens") or body.get("max_output_tokens") or sys.maxsize
        super().serve(handler, path, body)

    def tokens_of_answer(self) -> int:
        return min(self.output_tokens.get(self.call.task, 12), self.call.most_tokens)

    def review(self, offered: dict[str, dict], results: int, text: str) -> tuple[str, list]:
        if "review" in self.scripts:
            return self.reply(offered, results, text)
        self.call.task = "review"
        self.costs.append(10 * self.tokens_of_answer())
        return super().review(offered, results, text)

    def reply(self, offered: dict[str, dict], results: int, text: str) -> tuple[str, list]:
        own_shell = next((name for name in SHELLS if name in offered), None)
        self.call.task = task = next((found.expand(name) for name, form in TASKS.items() if (found := re.search(form, text))), "")
        if own_shell is None:
            return "A title", []
        own = re.sub(r"(?s)## (Summaries of finished|Earlier) tasks.*?(?=## )", "", text)
        number = max(map(int, re.findall(r"\(turn (\d+)\)", own)), default=-1) + 1
        self.paid.append((task, number))
        self.costs.append(10 * self.tokens_of_answer())
        self.heard[task] = text
        self.before.pop((task, number), lambda: None)()
        script = self.scripts.get(task, [[shell(f"echo yes > {task.upper()}")]])
        turn = script[number] if number < len(script) else "Done."
        if isinstance(turn, str):
            return f"(turn {number}) {turn}", []
        return f"(turn {number})", [(own_shell, arguments_of(offered[own_shell], arguments["command"], "")) if tool == "shell"
                                    else (next((name for name in offered if name.endswith(tool)), tool), arguments) for tool, arguments in turn]

    def metered(self, answer: dict) -> dict:
        tokens = self.tokens_of_answer()
        return {name: self.metered(value) if isinstance(value, dict) else tokens if (name, value) == ("output_tokens", 12) else value
                for name, value in answer.items()}

    def turns(self, task: str) -> list[int]:
        return [number for name, number in self.paid if name == task]


class ModelGoalCase(GoalCase):
    agent = "builtin"
    dialect = "anthropic-messages"
    address = "127.0.0.1"  # of the provider
    slots = 4

    @classmethod
    def setUpClass(cls) -> None:
        """Each test has a server of its own."""

    def shown_folders(self) -> list[Path]:
        return []

    def type_keys(self) -> dict[str, Any]:
        program = shutil.copy(Path(__file__).with_name("session_program.py"), self.scripts)
        return {"builtin": {"runner": "llm", "limits": {"max_output_tokens": 1000, "checks": 2}},
                "program": {"runner": "cli", "cli": {
                    "command": ["python3", "-S", program, "{resume}", "{prompt}"], "resume": ["--again"], "session": [".mini"],
                    "env": {"GATEWAY": "{gateway}", "KEY": "{key}", "MCP": "{mcp}"}, "mcp": "{url}", "events": "claude-code"}}}.get(self.agent, {})

    def setUp(self) -> None:
        self.box = Sandbox()
        self.addCleanup(self.box.close)
        self.model = ScriptedModel(self.address)
        self.addCleanup(self.model.close)
        self.repository = make_repository(self.box.root / "repo")
        self.scripts = self.box.root / "shown"
        self.scripts.mkdir()
        self.box.data.mkdir()
        self.worker_variables: list[str] = []

    def serve(self) -> None:
        (self.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {self.agent: {"models": ["scripted-1"], **self.type_keys()}}}))
        self.server = Server(self.box.data, wrapper=["env", "EZ_TEST_KEY=" + SECRET], extra=["--models", self.model.configure(self.box.root, self.dialect)])
        self.addCleanup(self.server.stop)
        self.server.start()
        self.server.listen = self.server.url.removeprefix("http://")
        self.start_worker()

    def start_worker(self) -> None:
        with open(self.box.root / "worker.log", "ab") as log:
            self.worker = subprocess.Popen(
                ["env", *self.worker_variables, EZ, "agent", "--data", self.box.data, "--server", self.server.url, "--token-file", self.box.data / "token",
                 "--name", "one", "--capacity", str(self.slots), "--subscription-agents", str(max(4, self.slots)),
                 "--type", "exec," + self.agent, "--agents-file", self.box.data / "agents.yaml",
                 "--workspaces", self.box.root / "one", "--show", ",".join(map(str, [self.scripts, *self.shown_folders()]))],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self.addCleanup(self.worker.wait)
        self.addCleanup(self.worker.kill)

    def kill(self, whom: str) -> None:
        """kill -9 of "server", "worker" or "both", which are started again."""
        if whom != "server":
            self.worker.kill()
            self.worker.wait()
        if whom != "worker":
            self.server.kill()
            self.server.start()
        if whom != "server":
            self.start_worker()

    def play(self, scripts: dict[str, list[Turn]], top: dict[str, Any] | None = None, task: dict[str, Any] | None = None, **goal: Any) -> None:
        """A task `x` without a script writes "yes" into the file X."""
        self.model.scripts, self.model.paid = scripts, []
        if not hasattr(self, "server"):
            self.serve()
        name = f"g{next(self.numbers)}"
        self.server.register(json.dumps({
            "name": name, "repository": str(self.repository), "goal": {"agents": [self.agent], **goal}, **(top or {}),
            "tasks": [{"id": "goal", "agent": {"type": self.agent}, "prompt": "Files that say yes.", "timeout": {"heartbeat": "2m"},
                       "retry": {"max_attempts": 1, "backoff": "1ms"}, **(task or {})}]}))
        self.run_id = self.server.start_run(name)

    def hold(self, task: str, turn: int) -> threading.Event:
        """That answer waits for the event."""
        gate = threading.Event()
        self.addCleanup(gate.set)
        self.model.before[task, turn] = lambda: gate.wait(LONG)
        return gate

    def wait_for_turn(self, task: str, turn: int) -> None:
        wait_until(lambda: (task, turn) in self.model.paid, f"turn {turn} of {task}", LONG)

    def end(self, state: str = "succeeded") -> dict[str, Any]:
        view = self.server.wait_for_run(self.run_id, 2 * LONG)
        if view["state"] != state:
            failed = [(one["id"], one["error"], ez("logs", self.run_id, one["id"], data=self.box.data).stdout) for one in view["tasks"] if one["error"]]
            self.fail(f"{view['state']}: {view['error']}\n{self.model.refused}\n{self.model.paid}\n{failed[:3]}")
        self.assertEqual(self.model.refused, [])
        return self.goal()

    def assert_heard(self, task: str, *texts: str) -> None:
        for text in texts:
            self.assertIn(text, self.model.heard[task])
