#!/usr/bin/env python3
"""What telemetry, the knowledge graph and the selector cost `ez bench flow`. EZ_BINARY names another ez.

The layers take turns, each time on a new server, and each is compared with the same round of the layer below it. On a shared
machine equal rounds differ by more than most layers cost. So it also prints a ratio within one run: the share of the server's
CPU that each thread took.
"""
import argparse
import json
import statistics
import sys
from collections import Counter
from contextlib import closing
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "tests/e2e"))
from harness import Sandbox, Server, ez  # noqa: E402
from sinks import Sink  # noqa: E402

# Each with the layer that it is compared with.
LAYERS = {"no-telemetry": "no-telemetry", "default": "no-telemetry", "exported": "no-telemetry", "knowledge": "default", "select": "default"}


def telemetry(layer: str, sink: Sink) -> dict:
    if layer == "exported":
        return {"interval": "1s", "traces": {"ratio": 0.1}, "exporters": {"sink": {"type": "otlp", "url": sink.url}}}
    return {"enabled": False} if layer == "no-telemetry" else {}


def cpu_of_threads(pid: int) -> Counter[str]:
    nanoseconds: Counter[str] = Counter()
    for thread in Path(f"/proc/{pid}/task").iterdir():
        nanoseconds[(thread / "comm").read_text().strip()] += int((thread / "schedstat").read_text().split()[0])
    return nanoseconds


def measure(layer: str, workflows: int) -> tuple[dict, Counter[str]]:
    with closing(Sandbox()) as box, closing(Sink()) as sink:
        box.data.mkdir()
        (box.data / "telemetry.yaml").write_text(json.dumps(telemetry(layer, sink)))
        server = Server(box.data).start()
        try:
            options = [f"--{layer}"] if layer in ("knowledge", "select") else []
            done = ez("bench", "flow", "--workflows", str(workflows), "--json", *options, data=box.data, timeout=900)
            done.check_returncode()
            dropped = sum(one.get("dropped", 0) for one in server.call("GET", "/v1/status").get("telemetry", []))
            return json.loads(done.stdout) | {"dropped": dropped}, cpu_of_threads(server.process.pid)
        finally:
            server.stop()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--workflows", type=int, default=10_000)
    parser.add_argument("--rounds", type=int, default=9)
    options = parser.parse_args()
    figures: dict[str, list[dict]] = {layer: [] for layer in LAYERS}
    threads: dict[str, Counter[str]] = {layer: Counter() for layer in LAYERS}
    for number in range(options.rounds):
        for layer in reversed(LAYERS) if number % 2 else LAYERS:
            result, cpu = measure(layer, options.workflows)
            figures[layer].append(result)
            threads[layer] += cpu
    for layer, below in LAYERS.items():
        losses = sorted(100 * (1 - own["tasks_per_s"] / other["tasks_per_s"]) for own, other in zip(figures[layer], figures[below], strict=True))
        medians = {key: round(statistics.median(one[key] for one in figures[layer]), 3) for key in figures[layer][0]
                   if key in ("tasks_per_s", "server_cpu_s_per_1000_tasks", "dropped") or key.startswith("knowledge_")}
        shares = {name: round(100 * used / threads[layer].total(), 1) for name, used in threads[layer].most_common()}
        print(json.dumps({"layer": layer, **medians, "loss_percent": round(statistics.median(losses), 1),
                          "least_and_most_loss": [round(losses[0]), round(losses[-1])],
                          "cpu_percent": {name: share for name, share in shares.items() if share >= 0.2}}))


if __name__ == "__main__":
    main()
