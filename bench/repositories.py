#!/usr/bin/env python3
"""How soon work begins on a repository by address, and on a worker elsewhere. EZ_BINARY names the ez."""
import argparse
import contextlib
import json
import os
import statistics
import subprocess
import sys
import time
from datetime import datetime
from pathlib import Path
from typing import Callable

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "tests/e2e"))
from far_worker import FarWorker  # noqa: E402
from git_host import GitHost  # noqa: E402
from harness import Sandbox, Server, Worker, ez, git  # noqa: E402

MIB = 1 << 20
RUNS = 14


def add_commit(repository: Path, files: dict[str, bytes]) -> None:
    parent = b"from refs/heads/main^0\n"
    stream = b"commit refs/heads/main\ncommitter Bench <bench@localhost> 0 +0000\ndata 0\n" + parent + b"".join(
        b"M 100644 inline %b\ndata %d\n%b\n" % (name.encode(), len(content), content) for name, content in files.items())
    subprocess.run(["git", "fast-import", "--quiet", "--depth=0"], input=stream, cwd=repository, check=True)


def fill(repository: Path, megabytes: int, files: int) -> None:
    """A tree of files of 4 KiB, and the rest of the size in its history."""
    for name, value in (("core.compression", "0"), ("pack.window", "0"), ("fastimport.unpackLimit", "0")):
        git(repository, "config", name, value)
    for left in range(megabytes - files * 4096 // MIB, 0, -32):
        add_commit(repository, {f"old/{n}": os.urandom(MIB) for n in range(min(left, 32))})
    add_commit(repository, {f"old/{n}": b"" for n in range(32)} | {f"src/{n % 100}/{n}": os.urandom(4096) for n in range(files)})


def measure(server: Server, host: GitHost, repository: Path, label: str, received: Callable[[], int] = lambda: 0) -> float:
    """Each run finds one new commit. Its task says when its first command ran. Gives the tenth workspace's milliseconds."""
    after_forge, after_lease, totals = [], [], []
    for _ in range(RUNS):
        add_commit(repository, {"news": os.urandom(4096)})
        started = ez("run", str(server.data.parent / "work.yaml"), "--json", data=server.data, timeout=3600)
        started.check_returncode()
        [task] = server.wait_for_run(json.loads(started.stdout)["run"], 3600)["tasks"]
        after_forge.append(task["output"] - host.answered_at * 1000)
        after_lease.append(task["output"] - datetime.fromisoformat(task["started_at"]).timestamp() * 1000)
        totals.append(received())
    print(f"{label}: from the forge's answer to the first command: run 1 {after_forge[0]:.0f} ms, run 2 {after_forge[1]:.0f} ms (aim: 1000); "
          f"from the lease: workspace 10 {after_lease[9]:.0f} ms, median of 6 to {RUNS} {statistics.median(after_lease[5:]):.0f} ms; "
          f"sent to the worker: run 1 {totals[0] / MIB:.1f} MiB, run 10 {(totals[9] - totals[8]) / 1024:.1f} KiB", flush=True)
    return after_lease[9]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--megabytes", type=int, default=1024)
    parser.add_argument("--files", type=int, default=10_000)
    options = parser.parse_args()
    with contextlib.ExitStack() as stack:
        box = stack.enter_context(contextlib.closing(Sandbox()))
        host = stack.enter_context(contextlib.closing(GitHost(box.root / "near")))
        repository, url = host.make("app")
        began = time.monotonic()
        fill(repository, options.megabytes, options.files)
        print(f"{options.megabytes} MiB with {options.files} files, made in {time.monotonic() - began:.0f} s")
        (host.root / "work.yaml").write_text(json.dumps(
            {"name": "work", "repository": url, "tasks": [{"id": "t", "run": "date +%s%3N > $EZ_OUTPUT", "on_failure": "fail"}]}))
        server = Server(host.root / "data").start()
        stack.callback(server.stop)
        local = Worker(server, "local", 2, box.root / "local").start()
        stack.callback(local.stop)
        beside = measure(server, host, repository, "local worker")
        local.stop()
        far = stack.enter_context(contextlib.closing(FarWorker(server, box.root / "far")))
        elsewhere = measure(server, host, repository, "remote worker", lambda: far.received)
        print(f"workspace 10, remote against local: {elsewhere - beside:+.0f} ms")


if __name__ == "__main__":
    main()
