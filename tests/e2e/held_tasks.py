"""Tasks that run until the test lets them end. Workers have to be started with `--show` and the folder."""
import json
import secrets
from pathlib import Path

from harness import Server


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
        """How many attempts each task took."""
        self.file.touch()
        view = self.server.wait_for_run(self.run)
        assert view["state"] == "succeeded", view
        return sorted(task["attempt"] for task in view["tasks"])
