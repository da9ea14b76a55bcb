"""A server beside a forge. Its agents do what a prompt says in DO[…] at the end of a line, and settle a conflict by keeping both sides.

One that is told that its changes so far are in the workspace takes them back and begins anew, with $AGAIN set."""
import json
import subprocess
import threading
import time
import unittest
from pathlib import Path
from typing import Any, Callable

from forge_stand_in import Item, Json, StandIn
from harness import Sandbox, Server, ez, git

AGENT = r"""
if grep -q 'The changes so far are in the workspace' "$0"; then export AGAIN=1; git diff | git apply -R --allow-empty; fi
conflicts=$(grep -rls '^<<<<<<<' * || true)
if [ -n "$conflicts" ]; then sed -i '/^[<=>|]\{7\}/d' $conflicts; else sed -n '/^How the work came about/q; s/.*DO\[\(.*\)\]$/\1/p' "$0" | bash -e; fi
sed "s/^/told: /" "$0" >&2
printf 'Done by %s.\n/merge\n' "$1"
"""


def work(name: str, command: str = "", agent: str = "author", **keys: Any) -> Json:
    return {"id": name, "agent": {"type": agent}, "prompt": f"DO[{command or f'echo {name} > {name}.txt'}]",
            "verify": f"grep -q . {name}.txt; echo {name} is $((6 * 7))", **keys}


def script(name: str, **keys: Any) -> Json:
    return {"id": name, "run": f"echo {name} >> {name}.txt", **keys}


def files_with(text: str, folder: Path) -> list[str]:
    return subprocess.run(["grep", "-rlsF", text, "."], cwd=folder, capture_output=True, text=True).stdout.split()


class ForgeCase(unittest.TestCase):
    more_types: dict[str, list[str]] = {}  # the commands of further agents

    def setUp(self) -> None:
        self.box = Sandbox()
        self.addCleanup(self.box.close)
        self.box.data.mkdir()
        self.run_id = ""

    def stand_in(self, kind: type[StandIn], folder: str = "forge", **options: Any) -> Any:
        forge = kind(self.box.root / folder, **options)
        self.addCleanup(forge.close)
        self.addCleanup(lambda: self.assertEqual(forge.mistakes, []))
        return forge

    def settings(self, forge: Any) -> Json:
        (self.box.data / "forge-token").write_text(forge.token + "\r\n")
        # Gitea drops the rest of a call whose client hangs up: a request that takes longer to open than `timeout` gets no CI run.
        waits = {} if isinstance(forge, StandIn) else {"timeout": "5m"}
        return {"type": forge.kind, "url": forge.url, "token_file": "forge-token", "poll": "300ms", **waits}

    def up(self, forge: Any, others: Json | None = None, **settings: Any) -> None:
        self.forge = forge
        commands = {name: ["bash", "-ec", AGENT, "{prompt_file}", name] for name in ("author", "other")} | self.more_types
        types = {name: {"runner": "cli", "models": ["one-1"], "limits": {"checks": 0},
                        "cli": {"events": "text", "command": command}} for name, command in commands.items()}
        (self.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": types}))
        (self.box.data / "forges.yaml").write_text("\ufeff" + json.dumps({"forges": {"main": {**self.settings(forge), **settings}, **(others or {})}}))
        (self.box.data / "notices.yaml").write_text("url: https://ez.example.test\n")
        self.server = Server(self.box.data, agents=2, extra=["--agent-types", ",".join(["exec", *types])]).start()
        self.addCleanup(self.server.stop)

    def register(self, tasks: list[Json], **keys: Any) -> None:
        self.server.register(json.dumps({"name": "change", "repository": str(self.forge.clone), "publish": {"pull_request": {}}, "tasks": tasks, **keys}))

    def start(self, tasks: list[Json], **keys: Any) -> None:
        self.register(tasks, **keys)
        self.run_id = self.server.start_run("change")

    def ez(self, *arguments: str, status: int = 0) -> str:
        done = ez(*arguments, data=self.box.data)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def until(self, condition: Callable[[], Any]) -> Any:
        deadline = time.monotonic() + 300
        while not (value := condition()):
            if time.monotonic() > deadline:
                self.fail((self.ez("show", self.run_id) if self.run_id else "") + self.server.tail())
            threading.Event().wait(0.1)
        return value

    def task(self, name: str) -> Json:
        return self.server.call("GET", f"/v1/runs/{self.run_id}/tasks/{name}")

    def prompt(self, name: str) -> str:
        """What the agent of a task that has ended was told."""
        return "\n".join(line.partition("told: ")[2] for line in self.ez("logs", self.run_id, name).splitlines() if "told: " in line)

    def reaches(self, name: str, state: str) -> Json:
        return self.until(lambda: (task := self.task(name))["state"] == state and task)

    def succeeds(self) -> None:
        self.until(lambda: self.server.run(self.run_id)["state"] == "succeeded")

    def trigger(self, name: str) -> Json:
        return self.server.call("GET", f"/v1/triggers/{name}")

    def answers(self, item: Item) -> list[str]:
        return [note.text for note in item.notes if note.author == self.forge.account]

    def commit_by_hand(self, branch: str, name: str, on: str = "") -> str:
        clone = self.forge.clone
        git(clone, "fetch", "-q", str(self.forge.bare), on or branch)
        git(clone, "checkout", "-q", "--detach", "FETCH_HEAD")
        (clone / name).parent.mkdir(exist_ok=True)
        (clone / name).write_text("by hand\n")
        git(clone, "add", "-A")
        git(clone, "commit", "-qm", "by hand")
        git(clone, "push", "-qf", str(self.forge.bare), f"HEAD:refs/heads/{branch}")
        git(clone, "checkout", "-q", "main")
        return self.forge.tip(branch)

    def published(self, request: Item, name: str) -> list[str]:
        return git(self.forge.bare, "show", f"{request.branch}:{name}").splitlines()
