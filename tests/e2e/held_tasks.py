"""Tasks that run until the test lets them end. Workers have to be started with `--show` and the folder."""
import json
import secrets
from pathlib import Path

from harness import Server, wait_until


class HeldTasks:
    def __init__(self, server: Server, folder: Path, count: int, workflow: dict | None = None, **fields: object) -> None:
        self.server, self.file = server, folder / ("held-" + secrets.token_hex(4))
        task = {"run": f"until [ -e {self.file} ]; do sleep 0.3; done", **fields}
        server.register(json.dumps({"name": self.file.name, "tasks": [{"id": f"t{n}", **task} for n in range(count)], **(workflow or {})}))
        self.run = server.start_run(self.file.name)

    def busy(self) -> list[str]:
        """Names of the agents that work."""
        return sorted(agent["name"] for agent in self.server.call("GET", "/v1/agents")["items"] if agent["state"] != "idle")

    def finish(self) -> list[int]:
        """The number of each task's last attempt."""
        self.file.touch()
        view = self.server.wait_for_run(self.run)
        assert view["state"] == "succeeded", view
        return sorted(task["attempt"] for task in view["tasks"])

    def attempts_begun(self) -> list[int]:
        return sorted(map(self.attempts_of, self.server.run(self.run)["tasks"]))

    def attempts_of(self, task: dict) -> int:
        """Not the number of the last one: a worker that leaves before its assignment arrives uses up a number, but begins no attempt."""
        def whole_history() -> list[dict]:
            attempts = self.server.call("GET", f"/v1/runs/{self.run}/tasks/{task['id']}/attempts")["items"]
            return attempts if any(one["number"] == task["attempt"] for one in attempts) else []
        return len(wait_until(whole_history, f"the attempts of {task['id']}"))
