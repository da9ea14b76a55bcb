#!/usr/bin/env python3
"""Measures how long the Changes page of a run with 500 changed files takes to open. The status is 1 above a second."""
import json
import subprocess
import sys
from pathlib import Path

from test_console import environment
from world import World

from harness import git  # isort: skip  (world puts its folder on the path)

FILES = 500


def main() -> int:
    with World(agents=1) as world:
        for number in range(FILES):
            (world.repository / f"part_{number}.py").write_text("".join(f"value_{row} = compute({number}, 'before')\n" for row in range(200)))
        git(world.repository, "add", "-A")
        git(world.repository, "commit", "-qm", "parts")
        run = world.run(json.dumps({"name": "large", "repository": str(world.repository), "tasks": [
            {"id": "change", "run": "sed -i '20,29s/before/after/; 120,129s/before/after/' part_*.py"}]}))
        world.server.wait_for_run(run, 300)
        return subprocess.run(["node", str(Path(__file__).with_name("review-speed.mjs")), str(FILES)],
                              env=environment(world, {"large": run}), timeout=600).returncode


if __name__ == "__main__":
    sys.exit(main())
