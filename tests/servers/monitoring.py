"""Prometheus and Alertmanager (Debian) with the files of deploy/observability, Jaeger 1 (conda-forge), Jaeger 2 and a collector (Go)."""
import json
import re
import urllib.parse
import urllib.request
from pathlib import Path
from typing import Any

from processes import Process, Server, answers, free_port, from_conda_forge, installed, program

DEPLOY = Path(__file__).resolve().parents[2] / "deploy/observability"
JAEGER_SOURCE = "github.com/jaegertracing/jaeger/cmd/jaeger@v1.75.0"  # Jaeger 2.12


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
        home = from_conda_forge("jaeger-all-in-one", "1.31.0")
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


class OpenTelemetryService(WebServer):
    """Jaeger 2 is a distribution of the OpenTelemetry Collector, so one program plays both. Building it takes minutes."""

    def __init__(self) -> None:
        self.home = installed("jaeger-2.12", lambda folder: [
            "sh", "-ec", 'mkdir -p "$0"; cd "$0"; rm -f go.*; "$1" mod init jaeger; "$1" get -tool "$2"; "$1" build "${2%@*}"',
            folder, program("go"), JAEGER_SOURCE])
        super().__init__()
        self.otlp_port = free_port()
        self.otlp_url = f"http://127.0.0.1:{self.otlp_port}"

    def configure(self, config: str) -> None:
        (self.folder / "config.yaml").write_text(config)
        self.nodes.append(Process([str(self.home / "jaeger"), "--config=config.yaml", "--set=service.telemetry.metrics.level=none"],
                                  self.folder / "log", {"OTEL_TRACES_SAMPLER": "always_off"}, self.folder))

    def ready(self, node: int) -> bool:
        return answers(self.otlp_port)


class OtlpJaeger(OpenTelemetryService):
    def __init__(self) -> None:
        super().__init__()
        self.configure(json.dumps({
            "receivers": {"otlp": {"protocols": {"http": {"endpoint": f"127.0.0.1:{self.otlp_port}"}}}},
            "exporters": {"jaeger_storage_exporter": {"trace_storage": "memory"}},
            "extensions": {"jaeger_storage": {"backends": {"memory": {"memory": {"max_traces": 1000}}}},
                           "jaeger_query": {"storage": {"traces": "memory"}, "http": {"endpoint": self.address},
                                            "grpc": {"endpoint": f"127.0.0.1:{free_port()}"}}},
            "service": {"extensions": ["jaeger_storage", "jaeger_query"],
                        "pipelines": {"traces": {"receivers": ["otlp"], "exporters": ["jaeger_storage_exporter"]}}}}))


class Collector(OpenTelemetryService):
    """With the shipped configuration, at other addresses."""

    def __init__(self, jaeger: str, loki: str) -> None:
        super().__init__()
        shipped = (DEPLOY / "collector.yaml").read_text()
        self.configure(shipped.replace("http://127.0.0.1:14318", jaeger).replace("http://127.0.0.1:3100", loki)
                       .replace('"127.0.0.1:4318"', f'"127.0.0.1:{self.otlp_port}"'))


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
