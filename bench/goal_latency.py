#!/usr/bin/env python3
"""How long a goal with many tasks takes to wake its planner, and to hand out the first task of a new plan. EZ_BINARY names the ez.

This program is the only worker. Each time runs from sending a result to receiving the next lease, so it has two requests and two writes of the log.
"""
import argparse
import hashlib
import http.client
import json
import statistics
import sys
import time
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "tests/e2e"))
from harness import Sandbox, Server, make_repository  # noqa: E402

Json = dict[str, Any]


class Fleet:
    def __init__(self, server: Server) -> None:
        self.connection = http.client.HTTPConnection(urlsplit(server.url).netloc, timeout=60)
        self.headers = {"Authorization": "Bearer " + (server.data / "token").read_text().strip(), "Content-Type": "application/json"}
        self.agents = {kind: self.post("/v1/agents", {"name": kind, "type": kind, "capacity": 1})["agent"] for kind in ("planner", "coder", "writer")}

    def post(self, path: str, body: Json | bytes, method: str = "POST") -> Json:
        self.connection.request(method, path, body if isinstance(body, bytes) else json.dumps(body), self.headers)
        answer = self.connection.getresponse()
        text = answer.read()
        if answer.status >= 300:
            sys.exit(f"{path}: {text.decode()}")
        return json.loads(text)

    def lease(self, kind: str) -> Json:
        tasks = self.post("/v1/work", {"agent": self.agents[kind], "want": 1, "wait_ms": 30_000})["tasks"]
        return tasks[0] if tasks else sys.exit(f"no task for the {kind}")

    def report(self, kind: str, item: Json, **result: Any) -> None:
        lease = {key: item[key] for key in ("run", "task", "attempt", "fence", "kind")}
        self.post("/v1/work", {"agent": self.agents[kind], "want": 0, "results": [{**lease, "outcome": "succeeded", **result}]})

    def output(self, value: Json) -> Json:
        """A large output is uploaded before the result that names it."""
        text = json.dumps(value).encode()
        if len(text) < 16_000:
            return {"output": value}
        digest = hashlib.sha256(text).hexdigest()
        self.post(f"/v1/artifacts/{digest}", text, "PUT")
        return {"output_blob": digest}


def first_plan(tasks: int) -> list[Json]:
    edits: list[Json] = []
    for number in range(tasks):
        edits.append({"edit": "add_requirement", "id": f"R{number}", "text": f"Part {number} works. " * 5, "how": "Run it. " * 20})
        edits.append({"edit": "add_task", "id": f"t{number}", "prompt": f"Build part {number}. " * 30, "requirements": [f"R{number}"],
                      "dependencies": [f"t{number // 2}"] if number else []})
    return edits


def measure(server: Server, repository: Path, tasks: int, rounds: int) -> Json:
    fleet = Fleet(server)
    server.register(json.dumps({"name": "bench", "repository": str(repository), "budget": {"cost_usd": 1000}, "goal": {"agents": ["coder", "writer"]},
                                "tasks": [{"id": "goal", "agent": {"type": "planner"}, "prompt": "A product."}]}))
    first, wake, start = [], [], []
    for _ in range(rounds):
        run = server.start_run("bench")
        planning = fleet.lease("planner")
        plan = fleet.output({"edits": first_plan(tasks)})
        began = time.perf_counter()
        fleet.report("planner", planning, **plan)
        check = fleet.lease("writer")
        first.append(time.perf_counter() - began)

        began = time.perf_counter()
        fleet.report("writer", check, outcome="failed", final=True, error={"code": "CHECK_REFUSED", "message": "it cannot fail"})
        planning = fleet.lease("planner")
        wake.append(time.perf_counter() - began)

        # The new task is a script, so that it does not wait for its turn behind the checks.
        edits = [{"edit": "rewrite_check", "id": check["goal"]["requirement"], "reason": "It cannot fail."},
                 {"edit": "add_task", "id": "more", "run": "true", "verify": "true"}]
        fleet.agents["exec"] = fleet.post("/v1/agents", {"name": "exec", "type": "exec", "capacity": 2})["agent"]
        fleet.lease("exec")  # the record of the requirements
        began = time.perf_counter()
        fleet.report("planner", planning, output={"edits": edits})
        work = fleet.lease("exec")
        start.append(time.perf_counter() - began)
        if work["task"] != "more":
            sys.exit(f"{work['task']} was leased in place of the new task")
        server.call("POST", f"/v1/runs/{run}/cancel", {})
    figures = {"wake_planner_ms": wake, "change_to_first_task_ms": start, "whole_plan_to_first_task_ms": first}
    return {"tasks": tasks, **{name: round(statistics.median(times) * 1000, 1) for name, times in figures.items()}}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--tasks", type=int, default=500, help="each has a requirement, and so a check as well")
    parser.add_argument("--rounds", type=int, default=9)
    options = parser.parse_args()
    box = Sandbox()
    server = Server(box.data).start()
    try:
        print(json.dumps(measure(server, make_repository(box.root / "repo"), options.tasks, options.rounds)))
    finally:
        server.stop()
        box.close()


if __name__ == "__main__":
    main()
