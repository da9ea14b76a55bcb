"""Goals whose provider fails when the test says so."""
import json
import re
from pathlib import Path
from typing import Any, NamedTuple

from goal_case import requirement, task, writes_check
from goal_models import TASKS, ModelGoalCase, ScriptedModel, calls, shell
from harness import wait_until
from talking import LONG


class Trouble(NamedTuple):
    status: int  # 0: the connection is dropped
    type: str = "api_error"
    retry_after: int = 0


OVERLOADED, BROKEN, DROPPED = Trouble(529, "overloaded_error"), Trouble(500), Trouble(0)
NO_CREDIT, REFUSED = Trouble(402, "billing_error"), Trouble(401, "authentication_error")
TWO_TURNS = [[shell("echo yes > part")], [shell("mv part A")]]


class TroubledModel(ScriptedModel):
    def __init__(self, address: str) -> None:
        super().__init__(address)
        self.troubles: dict[tuple[str, int], Trouble] = {}  # by task and turn

    def configure(self, folder: Path, dialect: str) -> str:
        path = Path(super().configure(folder, dialect))
        path.write_text(path.read_text() + "max_attempts: 1\nmax_wait: 1ms\n")
        return str(path)

    def serve(self, handler: Any, path: str, body: dict) -> None:
        text = json.dumps(body.get("messages") or body.get("input"))
        name = next((found.expand(name) for name, form in TASKS.items() if (found := re.search(form, text))), "")
        trouble = self.troubles.get((name, max(map(int, re.findall(r"\(turn (\d+)\)", text)), default=-1) + 1))
        if trouble is None:
            return super().serve(handler, path, body)
        handler.close_connection = True
        if trouble.status:
            handler.send_response(trouble.status)
            if trouble.retry_after:
                handler.send_header("Retry-After", str(trouble.retry_after))
            handler.end_headers()
            handler.wfile.write(json.dumps({"type": "error", "error": {"type": trouble.type, "message": "Bitte warten"}}).encode())


class OutageCase(ModelGoalCase):
    def setUp(self) -> None:
        super().setUp()
        self.model = TroubledModel(self.address)
        self.addCleanup(self.model.close)

    def waiting(self, name: str, cause: str) -> dict[str, Any]:
        def found() -> Any:
            run = self.server.run(self.run_id)
            self.assertEqual(run["state"], "running", run["error"])
            return next((one["waiting_for"] for one in run["tasks"] if one["id"] == name and one.get("waiting_for", {}).get("cause") == cause), None)
        return wait_until(found, f"{name} to wait for {cause}", LONG)

    def play_outages_of_every_role(self) -> None:
        steps = [("plan-1", ("plan", 1), OVERLOADED, "provider"), ("check-a", ("check-A", 1), BROKEN, "provider"),
                 ("a", ("a", 1), DROPPED, "network"), ("a", ("review", 0), Trouble(429, "rate_limit_error", 1), "provider")]
        self.model.troubles = {turn: trouble for _, turn, trouble, _ in steps}
        self.play({"plan": [calls(requirement("A")), calls(task("a", "A"))], "check-A": [[shell(writes_check("python3 a.py | grep -qx yes"))]],
                   "a": [TWO_TURNS[0], [shell("sed 's/.*/print(\"&\")/' part > a.py && rm part")]]},
                  task={"review": {"probes": True, "agents": [self.agent]}})
        for name, turn, _, cause in steps:
            self.waiting(name, cause)
            del self.model.troubles[turn]
        run = self.end()["run"]
        self.assertEqual([self.model.turns(name) for name in ("plan", "check-A", "a", "again")], [[0, 1, 2], [0, 1], [0, 1, 2], []])
        self.assertEqual({one["attempt"] for one in self.tasks().values()}, {1})
        self.assertEqual([(one["cause"], one["tasks"]) for one in run["outages"]], [("provider", ["plan-1", "check-a", "a"]), ("network", ["a"])])
        self.assertNotIn("waiting_for", run)
