"""Goals on a server whose agents are shell scripts: a test says what each task's agent does, by the task's id."""
import itertools
import json
import os
import shlex
import unittest
from typing import Any

from harness import Sandbox, Server, ez, git, make_repository, wait_until

Edit = dict[str, Any]
LOGS_PROMPT = 'cat "$PROMPT" >&2\n'
# Marks empty lines, which a log drops. Not on standard error: the answer could be logged between two of sed's writes.
SHOWS_PROMPT = 'sed "s/^$/~/" "$PROMPT"\n'


def requirement(name: str, **more: Any) -> Edit:
    return {"edit": "add_requirement", "id": name, "text": f"The file {name} says yes.", **more}


def checked(name: str, **more: Any) -> Edit:
    return requirement(name, check=f"grep -qx yes {name}", **more)


def task(name: str, *requirements: str, **more: Any) -> Edit:
    return {"edit": "add_task", "id": name, "prompt": f"Do {name}.", "requirements": list(requirements), **more}


def plans(*edits: Edit, summary: str = "As asked.") -> str:
    return f'printf %s {shlex.quote(json.dumps({"summary": summary, "edits": edits}))} > "$EZ_OUTPUT"\n'


def writes_check(script: str) -> str:
    return f"printf '%s\\n' {shlex.quote(script)} > /ez/out/check.sh\n"


class GoalCase(unittest.TestCase):
    slots = 3
    numbers = itertools.count()

    @classmethod
    def setUpClass(cls) -> None:
        cls.box = Sandbox()
        cls.addClassCleanup(cls.box.close)
        cls.shown = cls.box.root / "scripts"
        cls.shown.mkdir()
        cls.box.data.mkdir()
        command = ["bash", "-ec", f'PROMPT=$0; . "${{SCRIPTS:-{cls.shown}}}/$EZ_TASK"; echo done', "{prompt_file}"]
        types = {name: {"runner": "cli", "models": [model], "limits": {"checks": 1}, "cli": {"events": "text", "command": command}}
                 for name, model in (("author", "one-1"), ("other", "two-1"))}
        (cls.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": types}))
        cls.server = Server(cls.box.data, agents=cls.slots, extra=["--agent-types", "exec,author,other", "--show", str(cls.shown)]).start()
        cls.addClassCleanup(cls.server.stop)
        wait_until(lambda: {"author", "other"} <= {one["type"] for one in cls.server.call("GET", "/v1/agents")["items"]}, "the workers")

    def setUp(self) -> None:
        self.name = f"g{next(self.numbers)}"
        self.repository = make_repository(self.box.root / self.name)
        self.scripts = self.shown / self.name
        self.scripts.mkdir()

    def agents(self, **scripts: str) -> None:
        for name, script in scripts.items():
            (self.scripts / name.replace("_", "-")).write_text(script)

    def until(self, name: str) -> str:
        """A line for an agent, which waits until the test calls release()."""
        return f"until [ -e {self.scripts}/{name}.released ]; do sleep 0.05; done\n"

    def release(self, name: str) -> None:
        (self.scripts / f"{name}.released").touch()

    def start(self, attempts: int = 1, top: dict[str, Any] | None = None, **goal: Any) -> str:
        self.server.register(json.dumps({
            "name": self.name, "repository": str(self.repository), "goal": {"agents": ["author", "other"], **goal}, **(top or {}),
            "tasks": [{"id": "goal", "agent": {"type": "author"}, "prompt": "Files that say yes.", "env": {"SCRIPTS": str(self.scripts)},
                       "retry": {"max_attempts": attempts, "backoff": "10ms"}}]}))
        self.run_id = self.server.start_run(self.name)
        return self.run_id

    def goal(self) -> dict[str, Any]:
        return self.server.call("GET", f"/v1/runs/{self.run_id}/goal")

    def states(self) -> dict[str, str]:
        return {one["id"]: one["state"] for one in self.goal()["requirements"]}

    def tasks(self) -> dict[str, dict[str, Any]]:
        return {one["id"]: one for one in self.server.run(self.run_id)["tasks"]}

    def wait_for(self, name: str, state: str) -> dict[str, Any]:
        return wait_until(lambda: (one := self.tasks().get(name)) and one["state"] == state and one, f"{name} to be {state}", 120)

    def end(self, state: str = "succeeded") -> dict[str, Any]:
        view = self.server.wait_for_run(self.run_id, 180)
        if view["state"] != state:
            self.fail(f"{view['state']}: {view['error']}\n{[(one['id'], one['state'], one['error']) for one in view['tasks']]}")
        return self.goal()

    def ez(self, *arguments: str, status: int = 0) -> str:
        done = ez(*arguments, data=self.box.data, cwd=self.repository, timeout=300)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def merged(self, path: str) -> str:
        return git(self.repository, "show", f"ez/{self.run_id}:{path}")


class CountingCase(GoalCase):
    """Each run of a counted check writes its name into a pipe."""

    def setUp(self) -> None:
        super().setUp()
        self.pipe_path = self.shown / f"{self.name}.runs"
        os.mkfifo(self.pipe_path)
        self.pipe = os.open(self.pipe_path, os.O_RDWR | os.O_NONBLOCK)
        self.addCleanup(os.close, self.pipe)

    def runs(self) -> list[str]:
        os.write(self.pipe, b"\n")
        return os.read(self.pipe, 65536).decode().split()

    def counted(self, name: str) -> dict:
        return requirement(name, check=f"echo {name} >> {self.pipe_path}; grep -qx yes {name}")
