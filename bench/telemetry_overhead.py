#!/usr/bin/env python3
"""What telemetry costs `ez bench flow`: switched off, as it is without configuration, and with traces at 10 %, logs and
metrics sent by OTLP to a sink on this machine. The three take turns, each time on a new server; medians count.
Exit status 1 when the last loses 5 % or more. EZ_BINARY names another ez."""
import argparse
import json
import statistics
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "tests/e2e"))
from harness import Sandbox, Server, ez  # noqa: E402
from sinks import Sink  # noqa: E402

MOST_LOSS = 0.05


def measure(config: dict, workflows: int) -> dict:
    box = Sandbox()
    (box.root / "telemetry.yaml").write_text(json.dumps(config))
    server = Server(box.data, extra=["--telemetry", str(box.root / "telemetry.yaml")]).start()
    try:
        done = ez("bench", "flow", "--workflows", str(workflows), "--json", data=box.data, timeout=900)
        done.check_returncode()
        backends = server.call("GET", "/v1/status").get("telemetry", [])
        return json.loads(done.stdout) | {key: sum(one.get(key, 0) for one in backends) for key in ("sent", "dropped")}
    finally:
        server.stop()
        box.close()


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--workflows", type=int, default=50_000)
    parser.add_argument("--rounds", type=int, default=5)
    options = parser.parse_args()
    sink = Sink()
    configs = {"off": {"enabled": False}, "local": {},
               "exported": {"interval": "1s", "traces": {"ratio": 0.1}, "exporters": {"sink": {"type": "otlp", "url": sink.url}}}}
    results: dict[str, list[dict]] = {name: [] for name in configs}
    for number in range(options.rounds):
        for name in sorted(configs, reverse=number % 2 == 1):
            results[name].append(measure(configs[name], options.workflows))
            sink.requests.clear()

    def median(name: str, key: str) -> float:
        return statistics.median(result[key] for result in results[name])

    losses = {name: 1 - median(name, "tasks_per_s") / median("off", "tasks_per_s") for name in configs}
    for name, loss in losses.items():
        rates = [result["tasks_per_s"] for result in results[name]]
        print(f"{name:9} {median(name, 'tasks_per_s'):6.0f} tasks/s ({min(rates):.0f} to {max(rates):.0f})  loss {loss:5.1%}  "
              f"{median(name, 'server_cpu_s_per_1000_tasks') * 1000:.1f} us of CPU a task  {median(name, 'server_rss_mb'):.0f} MB  "
              f"sent {median(name, 'sent'):.0f}  dropped {median(name, 'dropped'):.0f}")
    return 0 if losses["exported"] < MOST_LOSS else 1


if __name__ == "__main__":
    sys.exit(main())
