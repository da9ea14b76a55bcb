"""A goal whose agents are shell scripts, one for each task id, in a folder that the server shows."""
import json
from collections.abc import Callable
from pathlib import Path
from typing import Any

from harness import Server, wait_until
from public_work import PATIENCE_S

View = dict[str, Any]
AGENTS = {"scripted": {"runner": "cli", "models": ["none-1"], "limits": {"checks": 0}, "cli": {
    "events": "text", "command": ["bash", "-ec", '. "$SCRIPTS/$EZ_TASK"; echo done', "{prompt_file}"]}}}
OVER = ("succeeded", "failed", "cancelled")


class Surprise(Exception):
    """The goal did not take the course that its scripts were written for."""


class ScriptedGoal:
    def __init__(self, server: Server, repository: Path, scripts: Path) -> None:
        self.server, self.repository, self.scripts = server, repository, scripts
        self.run = ""
        scripts.mkdir(parents=True)

    def script(self, task: str, text: str) -> None:
        (self.scripts / task).write_text(text)

    def start(self, description: str, attempts: int = 1, **rules: Any) -> None:
        self.server.register(json.dumps({
            "name": "goal", "repository": str(self.repository), "environment": "none", "goal": {"agents": ["scripted"], **rules},
            "tasks": [{"id": "goal", "agent": {"type": "scripted"}, "prompt": description.replace("${{", "$ {{"),
                       "env": {"SCRIPTS": str(self.scripts)}, "retry": {"max_attempts": attempts, "backoff": "10ms"}}]}))
        self.run = self.server.start_run("goal")

    def view(self) -> View:
        view: View = self.server.call("GET", f"/v1/runs/{self.run}/goal")
        return view

    def tasks(self) -> dict[str, View]:
        return {one["id"]: one for one in self.server.run(self.run)["tasks"]}

    def wait(self, what: str, condition: Callable[[View], bool]) -> None:
        """Raises Surprise if a task fails or the run ends first."""
        def reached() -> bool:
            view = self.view()
            if failed := [one for one in view["tasks"] if one["outcome"] == "failed"]:
                raise Surprise(f"{failed[0]['id']} failed: {failed[0]['note']}")
            if not condition(view) and view["run"]["state"] in OVER:
                raise Surprise(f"the run ended before {what}: {view['run']['error']}")
            return condition(view)
        wait_until(reached, what, PATIENCE_S, 0.2)

    def end(self) -> View:
        wait_until(lambda: self.view()["run"]["state"] in OVER, f"the end of {self.run}", PATIENCE_S, 0.5)
        return self.view()


def states_of(view: View) -> dict[str, str]:
    return {one["id"]: one["state"] for one in view["requirements"] if not one["optional"]}
