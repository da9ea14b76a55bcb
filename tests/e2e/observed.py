"""What the tests of traces, alerts and the stack share: a server with a telemetry.yaml, and an agent that is the test itself."""
import importlib
import json
import sys
import unittest
from pathlib import Path
from types import ModuleType
from typing import Any, Callable

from harness import Sandbox, Server, ez, wait_until
from sinks import Sink

sys.path.append(str(Path(__file__).resolve().parents[1] / "servers"))
from processes import Unavailable, installed  # noqa: E402

LIBRARIES = ["opentelemetry-api==1.46.2", "opentelemetry-proto==1.46.2", "aiosmtpd==1.4.6"]
BY_HAND = """
name: by-hand
tasks:
  - {id: work, agent: {type: hand}, prompt: none, retry: {max_attempts: 1}, on_failure: fail, timeout: {heartbeat: 10m}}
"""
FAILED = {"outcome": "failed", "error": {"code": "VERIFY_FAILED", "message": "it is wrong"}}


def library(name: str) -> ModuleType:
    try:
        folder = installed(f"telemetry-{sys.implementation.cache_tag}-" + "-".join(LIBRARIES).replace("==", "-"),
                           lambda target: [sys.executable, "-m", "pip", "install", "-q", "--target", target, *LIBRARIES])
    except Unavailable as reason:
        raise unittest.SkipTest(str(reason)) from None
    sys.path.insert(0, str(folder))
    return importlib.import_module(name)


def otlp_items(documents: list[dict], signal: str = "Spans", items: str = "spans") -> list[dict]:
    return [item for document in documents for resource in document["resource" + signal]
            for scope in resource["scope" + signal] for item in scope[items]]


class ObservedTest(unittest.TestCase):
    def setUp(self) -> None:
        self.box = Sandbox()
        self.addCleanup(self.box.close)
        self.box.data.mkdir()

    def sink(self, *answer: Callable) -> Sink:
        sink = Sink(*answer)
        self.addCleanup(sink.close)
        return sink

    def start(self, kind: type, *arguments: Any) -> Any:
        try:
            server = kind(*arguments).start()
        except Unavailable as reason:
            self.skipTest(str(reason))
        self.addCleanup(server.stop)
        return server

    def up(self, config: dict | None = None, **options: Any) -> Server:
        if config is not None:
            (self.box.data / "telemetry.yaml").write_text(json.dumps(config))
        self.server = Server(self.box.data, **options).start()
        self.addCleanup(self.server.stop)
        self.server.register(BY_HAND)
        self.agent = self.server.call("POST", "/v1/agents", {"name": "hand", "type": "hand", "capacity": 100})["agent"]
        return self.server

    def cli(self, *arguments: str, status: int = 0) -> str:
        done = ez(*arguments, data=self.box.data)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout if status == 0 else done.stdout + done.stderr

    def take(self) -> dict:
        return wait_until(lambda: self.server.call("POST", "/v1/work", {"agent": self.agent, "want": 1, "wait_ms": 1000})["tasks"], "work")[0]

    def answer(self, item: dict, **result: Any) -> None:
        result = {key: item[key] for key in ("run", "task", "attempt", "fence", "kind")} | {"outcome": "succeeded"} | result
        self.server.call("POST", "/v1/work", {"agent": self.agent, "want": 0, "results": [result]})

    def one_run(self, **result: Any) -> str:
        run = self.server.start_run("by-hand")
        self.answer(self.take(), **result)
        return run

    def trace(self, run: str) -> dict:
        return self.server.call("GET", f"/v1/runs/{run}/trace")

    def paths(self, run: str) -> list[str]:
        """Each span below the run's, as "task work/attempt", but those of queue and graph; each lies within the time of the run."""
        root, *spans = self.trace(run)["spans"]
        names = {root["id"]: ""}
        for span in spans:
            if span["attributes"].get("ez.step") in ("queue", "graph"):
                continue
            names[span["id"]] = f"{names[span['parent']]}/{span['name']}".lstrip("/")
            self.assertTrue(0 <= span["start_us"] - root["start_us"] <= root["duration_us"] - span["duration_us"], span)
        return list(names.values())[1:]

    def metric(self, series: str) -> float:
        lines = self.server.call("GET", "/metrics").decode().splitlines()
        return sum(float(line.split()[-1]) for line in lines if line.startswith(series))
