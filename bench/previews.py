#!/usr/bin/env python3
"""What a preview adds to a product's own start, and to a request. EZ_BINARY names the ez.

The product is a small Node server. It runs once beside this program and once as a preview, and the two are measured in turns.
A start lasts from the request for a ticket to the first page, with a prepared environment. Requests use one connection each way.
"""
import argparse
import http.client
import json
import os
import socket
import statistics
import subprocess
import sys
import time
from contextlib import ExitStack
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "tests/e2e"))
from harness import Sandbox, Server, wait_until  # noqa: E402
from preview_case import PRODUCT, Viewer, make_shop, shop_workflow  # noqa: E402
from secure_server import SecureServer  # noqa: E402


def timed_request(connection: http.client.HTTPConnection, cookie: str) -> float:
    began = time.perf_counter()
    connection.request("GET", "/started", headers={"Cookie": cookie})
    answer = connection.getresponse()
    text = answer.read()
    if answer.status != 200:
        sys.exit(f"{answer.status} {text.decode()}")
    return (time.perf_counter() - began) * 1000


def start_directly(shop: Path, stack: ExitStack) -> tuple[float, http.client.HTTPConnection]:
    with socket.create_server(("127.0.0.1", 0)) as probe:
        port = probe.getsockname()[1]
    connection = http.client.HTTPConnection("127.0.0.1", port)
    began = time.perf_counter()
    product = subprocess.Popen(["sh", "-c", PRODUCT["run"]], cwd=shop, env={**os.environ, "PORT": str(port)})
    stack.callback(product.wait)
    stack.callback(product.terminate)

    def answers() -> bool:
        try:
            return timed_request(connection, "") > 0
        except OSError:
            connection.close()
            return False
    wait_until(answers, "the product", pause_s=0.002)
    return (time.perf_counter() - began) * 1000, connection


def start_preview(server: Server, run: str) -> tuple[float, http.client.HTTPConnection, str]:
    server.call("POST", f"/v1/runs/{run}/previews/stop", {})
    wait_until(lambda: not any(agent["running"] for agent in server.call("GET", "/v1/agents")["items"]), "a quiet worker")
    trust = server.trust() if isinstance(server, SecureServer) else None
    began = time.perf_counter()
    viewer = Viewer(server.call("POST", f"/v1/runs/{run}/previews", {})["ticket_url"], trust).enter()
    connection = viewer.connect()
    timed_request(connection, viewer.cookie)
    return (time.perf_counter() - began) * 1000, connection, viewer.cookie


def figures(name: str, direct: list[float], preview: list[float]) -> dict[str, float]:
    out = {f"{name}_direct_p50_ms": statistics.median(direct), f"{name}_preview_p50_ms": statistics.median(preview),
           f"{name}_added_p50_ms": statistics.median(preview) - statistics.median(direct),
           f"{name}_preview_p99_ms": sorted(preview)[len(preview) * 99 // 100]}
    return {key: round(value, 3) for key, value in out.items()}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--starts", type=int, default=20)
    parser.add_argument("--requests", type=int, default=5000)
    parser.add_argument("--tls", action="store_true", help="from the viewer to the server, and from there to the worker")
    options = parser.parse_args()
    with ExitStack() as stack:
        box = Sandbox()
        stack.callback(box.close)
        shop = make_shop(box.root / "shop")
        server = (SecureServer if options.tls else Server)(box.data, 2, extra=["--agent-types", "exec", *["--tls", "auto"] * options.tls])
        stack.callback(server.stop)
        server.start().register(shop_workflow(shop, "First", environment={"setup": "echo installed > ~/installed", "product": PRODUCT}))
        run = server.start_run("shop")
        server.wait_for_run(run)
        starts: tuple[list[float], list[float]] = [], []
        for _ in range(options.starts):
            with ExitStack() as once:
                starts[0].append(start_directly(shop, once)[0])
            starts[1].append(start_preview(server, run)[0])
        direct = start_directly(shop, stack)[1]
        _, preview, cookie = start_preview(server, run)
        pairs = [(timed_request(direct, cookie), timed_request(preview, cookie)) for _ in range(options.requests)]
        print(json.dumps({**figures("start", *starts), **figures("request", *map(list, zip(*pairs, strict=True)))}))


if __name__ == "__main__":
    main()
