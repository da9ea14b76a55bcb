#!/usr/bin/env python3
"""The operator with 100 Agent resources of 10 pods each at a real kube-apiserver; the pods are hollow, but registered at a real server.
One JSON line: the CPU that making them took, the share of a core while a pod a second is deleted and replaced, and the time from a
flood of tasks to the server's decision and to the first pod."""
import argparse
import json
import os
import statistics
import sys
import time
from collections.abc import Callable
from contextlib import ExitStack
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "tests/e2e"))
from harness import Sandbox, Server, wait_until  # noqa: E402
from kube_cluster import Cluster, Namespace  # noqa: E402


def cpu_seconds(pid: int) -> float:
    return sum(map(int, Path(f"/proc/{pid}/stat").read_text().rsplit(")")[-1].split()[11:13])) / os.sysconf("SC_CLK_TCK")


def start_pending_pods(space: Namespace, server: Server) -> list[str]:
    names = [pod["metadata"]["name"] for pod in space.all("pods?resourceVersion=0&fieldSelector=status.phase=Pending")]
    for name in names:
        server.call("POST", "/v1/agents", {"name": f"{space.name}.{name}", "type": "hollow"})
        space.call("PATCH", f"pods/{name}/status", {"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}})
    return names


def flood(space: Namespace, server: Server, name: str) -> tuple[float, float]:
    def wanted() -> int | None:
        return next((pool["workers"] for pool in server.call("GET", "/v1/pools")["items"] if pool["name"].endswith(name)), None)

    def seconds_until(fact: Callable[[], object]) -> float:
        wait_until(fact, "the answer to a flood")
        return time.monotonic() - began

    space.create("Agent", name, {"type": "exec", "replicas": 0, "capabilities": [name],
                                 "autoscaling": {"enabled": True, "minReplicas": 0, "maxReplicas": 2}})
    server.register(json.dumps({"name": name, "tasks": [{"id": f"t{n}", "run": "true", "agent": {"capabilities": [name]}} for n in range(500)]}))
    wait_until(lambda: wanted() == 0, "the pool")
    began = time.monotonic()
    server.start_run(name)
    return seconds_until(wanted), seconds_until(lambda: space.all(f"pods?resourceVersion=0&labelSelector=ez-aigent.io/agent={name}"))


def measure(stack: ExitStack, resources: int, seconds: int) -> dict:
    box = Sandbox()
    stack.callback(box.close)
    cluster, server = Cluster(box.root, stack), Server(box.data).start()
    stack.callback(server.stop)
    space, operator = Namespace(cluster, server), cluster.operator(server)
    operator.start()
    stack.callback(operator.stop)
    for number in range(resources):
        space.create("Agent", f"pool{number}", {"type": "hollow", "replicas": 10})
    pods: set[str] = set()
    while len(pods) < 10 * resources:
        operator.check()
        time.sleep(2)
        pods.update(start_pending_pods(space, server))
    time.sleep(2)
    processes = (operator.child.pid, server.process.pid)
    before, began = [cpu_seconds(pid) for pid in processes], time.monotonic()
    for name in list(pods)[:seconds]:
        space.call("DELETE", f"pods/{name}")
        time.sleep(1)
        start_pending_pods(space, server)
    shares = [round(100 * (cpu_seconds(pid) - used) / (time.monotonic() - began), 1) for pid, used in zip(processes, before)]
    registered = server.call("GET", "/v1/status")["agents"]["registered"]
    decisions, first_pods = zip(*(flood(space, server, f"flood{number}") for number in range(5)))
    return {"resources": resources, "pods": len(pods), "registered": registered, "creation_cpu_s": before[0],
            "operator_core_percent": shares[0], "server_core_percent": shares[1],
            "decision_max_s": round(max(decisions), 2), "first_pod_median_s": round(statistics.median(first_pods), 2)}


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--resources", type=int, default=100)
    parser.add_argument("--seconds", type=int, default=10)
    options = parser.parse_args()
    with ExitStack() as cleanup:
        print(json.dumps(measure(cleanup, options.resources, options.seconds)))
