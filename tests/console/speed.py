#!/usr/bin/env python3
"""Measures the console under weight: speed.py [RUNS-IN-HISTORY [SECONDS-OF-LIVE-UPDATES [--no-time-bounds]]].

The status is 1 when a figure misses its bound; speed.mjs has the bounds.
"""
import subprocess
import sys
from pathlib import Path

from test_console import environment
from world import LOUD, World

from harness import EZ  # isort: skip  (world puts its folder on the path)

TASKS = 10_000
WIDTH = 100


def wide() -> str:
    """Columns of tasks that the benchmark does itself."""
    return "name: wide\ntasks:\n" + "".join(
        f"  - {{id: t{n}, agent: {{type: robot}}, prompt: x, dependencies: [{f't{n - WIDTH}' if n >= WIDTH else ''}]}}\n"
        for n in range(TASKS))


def main(history: str = "100000", seconds: str = "3600", *options: str) -> int:
    with World(agents=0) as world:
        subprocess.run([EZ, "bench", "flow", "--data", str(world.server.data), "--workflows", history], check=True,
                       stdout=subprocess.DEVNULL, timeout=1800)
        world.server.stop()
        world.server.agents = 1
        world.server.start()
        runs = {"loud": world.run(LOUD), "wide": world.run(wide())}
        world.server.wait_for_run(runs["loud"], 300)
        return subprocess.run(["node", str(Path(__file__).with_name("speed.mjs")), seconds, *options], env=environment(world, runs),
                              timeout=int(seconds) + 600).returncode


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
