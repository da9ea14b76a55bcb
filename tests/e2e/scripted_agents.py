"""A server whose command-line agents are shell scripts that each test gives them."""
import itertools
import json
import os
import shlex
import unittest
from pathlib import Path
from typing import Any
from unittest import mock

from harness import Sandbox, Server, ez, git, make_repository, wait_until

# By type: its model, whose first word stands for the vendor, and how often a failed check goes back to it.
TYPES = {"author": ("one-1", 0), "mender": ("one-2", 3), "other": ("two-1", 0), "third": ("three-1", 0)}


def writes(files: dict[str, str], how: str = ">") -> str:
    return "".join(f"mkdir -p {Path(name).parent}; printf %s {shlex.quote(text)} {how} {name}\n" for name, text in files.items())


def answers(output: dict[str, Any]) -> str:
    return f'echo {shlex.quote(json.dumps(output))} > "$EZ_OUTPUT"\n'


class SlowChecks(unittest.TestCase):
    """As the first base class: workers treat every check as slow."""

    @classmethod
    def setUpClass(cls) -> None:
        cls.enterClassContext(mock.patch.dict(os.environ, EZ_SLOW_CHECK="0s"))
        super().setUpClass()


class ScriptedAgents(unittest.TestCase):
    shown: tuple[str, ...] = ()
    patience = 180
    numbers = itertools.count()

    @classmethod
    def setUpClass(cls) -> None:
        cls.box = Sandbox()
        cls.addClassCleanup(cls.box.close)
        cls.scripts = cls.box.root / "scripts"
        cls.scripts.mkdir()
        cls.box.data.mkdir()
        types = {name: {"runner": "cli", "models": [model], "limits": {"checks": checks}, "cli": {"events": "text", "command": [
            "bash", "-ec", f'PROMPT=$0; . {cls.scripts}/$EZ_TASK.{name}; echo done', "{prompt_file}"]}}
            for name, (model, checks) in TYPES.items()}
        (cls.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": types}))
        cls.server = Server(cls.box.data, agents=2, extra=["--agent-types", "exec,author,mender,other",
                                                         "--show", ",".join([str(cls.scripts), *cls.shown])]).start()
        cls.addClassCleanup(cls.server.stop)

    def play(self, files: dict[str, str], scripts: dict[str, str], **keys: Any) -> dict[str, Any]:
        """One task on a new repository, by the first of `scripts`; the task once it has ended or waits."""
        self.task = f"t{next(self.numbers)}"
        self.repository = make_repository(self.box.root / self.task)
        for name, text in files.items():
            (self.repository / name).parent.mkdir(parents=True, exist_ok=True)
            (self.repository / name).write_text(text)
        git(self.repository, "add", "-A")
        git(self.repository, "commit", "-qm", "the project")
        for agent, script in scripts.items():
            (self.scripts / f"{self.task}.{agent}").write_text(script)
        work = {} if "run" in keys else {"agent": {"type": next(iter(scripts))}, "prompt": "Do the work."}
        self.server.register(json.dumps({
            "name": self.task, "repository": str(self.repository),
            "tasks": [{"id": self.task, "on_failure": "fail", "retry": {"max_attempts": 1}, **work, **keys}]}))
        self.run_id = self.server.start_run(self.task)
        return self.settled()

    def settled(self) -> dict[str, Any]:
        def task() -> dict[str, Any] | None:
            view = self.server.run(self.run_id)["tasks"][0]
            return view if view["state"] in ("succeeded", "failed", "conflict") else None
        try:
            return wait_until(task, f"the end of {self.task}", self.patience)
        except AssertionError as error:
            error.add_note(ez("logs", self.run_id, self.task, data=self.box.data).stdout)
            raise

    def ez(self, *arguments: str, status: int = 0) -> str:
        done = ez(*arguments, data=self.box.data, timeout=300)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def merged(self, path: str) -> str:
        return git(self.repository, "show", f"ez/{self.run_id}:{path}")

    def assert_merged(self, task: dict[str, Any]) -> None:
        if task["state"] != "succeeded" or not task["merged_head"]:
            self.fail(f"{task['error']}\n{task['conflict']}\n{self.ez('logs', self.run_id, self.task)}")

    def assert_stopped(self, task: dict[str, Any], code: str, named: str) -> None:
        if task["merged_head"] or not task["error"] or task["error"]["code"] != code or named not in task["error"]["message"]:
            self.fail(f"not {code} with {named}: {task['error']}\n{self.ez('logs', self.run_id, self.task)}")
