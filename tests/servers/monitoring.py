"""Prometheus and Alertmanager (Debian) with the files of deploy/observability, and Jaeger (conda-forge)."""
import fcntl
import json
import os
import re
import subprocess
import urllib.parse
import urllib.request
from pathlib import Path
from typing import Any, Callable

from processes import Process, Server, Unavailable, answers, free_port, program

DEPLOY = Path(__file__).resolve().parents[2] / "deploy/observability"


def installed(name: str, command: Callable[[Path], list]) -> Path:
    """A folder of the tests' cache, which the command has filled once."""
    folder = Path(os.environ.get("EZ_TEST_CACHE", Path.home() / ".cache/ez-tests")) / name
    folder.parent.mkdir(parents=True, exist_ok=True)
    with open(f"{folder}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not (folder / ".complete").exists():
            done = subprocess.run(command(folder), capture_output=True, text=True, timeout=600)
            if done.returncode != 0:
                raise Unavailable(f"{name} cannot be installed: {done.stderr[-300:]}")
            (folder / ".complete").touch()
    return folder


class WebServer(Server):
    def __init__(self) -> None:
        super().__init__()
        self.address = f"127.0.0.1:{free_port()}"

    def get(self, path: str, **query: str) -> Any:
        """None unless it answers with 200."""
        try:
            with urllib.request.urlopen(f"http://{self.address}{path}?{urllib.parse.urlencode(query)}", timeout=30) as answer:
                return json.load(answer)
        except OSError:
            return None


class Jaeger(WebServer):
    """This version has no OTLP; it takes Zipkin's format."""

    def __init__(self) -> None:
        home = installed("jaeger-all-in-one-1.31.0", lambda folder: [
            program("micromamba"), "create", "-qy", "-p", folder, "-c", "conda-forge", "jaeger-all-in-one=1.31.0"])
        super().__init__()
        self.zipkin_port = free_port()
        unused = ["admin.http.", "collector.grpc-server.", "collector.http-server.", "http-server.", "query.grpc-server.",
                  "processor.jaeger-binary.server-", "processor.jaeger-compact.server-", "processor.zipkin-compact.server-"]
        self.nodes.append(Process(
            [str(home / "bin/jaeger-all-in-one"), f"--query.http-server.host-port={self.address}",
             f"--collector.zipkin.host-port=127.0.0.1:{self.zipkin_port}",
             *(f"--{name}host-port=127.0.0.1:{free_port()}" for name in unused)], self.folder / "log", {"JAEGER_DISABLED": "true"}))

    def ready(self, node: int) -> bool:
        return answers(self.zipkin_port) and self.get("/api/services") is not None


class Alertmanager(WebServer):
    """Tells the webhook at once."""

    def __init__(self, webhook: str) -> None:
        binary = program("prometheus-alertmanager", "alertmanager")
        super().__init__()
        config = re.sub(r"(group_wait|group_interval): \w+", r"\1: 200ms", (DEPLOY / "alertmanager.yaml").read_text())
        (self.folder / "config").write_text(config + f"    webhook_configs: [{{url: '{webhook}'}}]\n")
        self.nodes.append(Process([binary, "--config.file=config", "--storage.path=data", f"--web.listen-address={self.address}",
                                   "--cluster.listen-address="], self.folder / "log", cwd=self.folder))

    def ready(self, node: int) -> bool:
        return self.get("/api/v2/status") is not None


class Prometheus(WebServer):
    """Seconds pass for the minutes of the shipped rules."""

    def __init__(self, target: str, token: str, alertmanager: Alertmanager | None = None) -> None:
        binary = program("prometheus")
        super().__init__()
        config = (DEPLOY / "prometheus.yaml").read_text().replace("15s", "1s").replace("127.0.0.1:7878", target.removeprefix("http://"))
        (self.folder / "config").write_text(config.replace('"127.0.0.1:9093"', f'"{alertmanager.address}"' if alertmanager else ""))
        rules = re.sub(r"\[\d+m\]", "[4s]", (DEPLOY / "rules.yaml").read_text())
        (self.folder / "rules.yaml").write_text(re.sub(r"for: \d+m", "for: 1s", rules))
        (self.folder / "token").write_text(token)
        self.nodes.append(Process([binary, "--config.file=config", "--storage.tsdb.path=data", f"--web.listen-address={self.address}",
                                   "--enable-feature=exemplar-storage", "--rules.alert.resend-delay=5s"],
                                  self.folder / "log", cwd=self.folder))

    def ready(self, node: int) -> bool:
        return self.get("/api/v1/query", query="1") is not None

    def values(self, query: str) -> list[float]:
        return [float(series["value"][1]) for series in self.get("/api/v1/query", query=query)["data"]["result"]]
