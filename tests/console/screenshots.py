#!/usr/bin/env python3
"""Shows every page of the console, in both themes and at the width of a phone: screenshots.py [FOLDER [PATTERN]]."""
import subprocess
import sys
from pathlib import Path

from test_console import add_messages, environment
from world import World


def main() -> int:
    folder = Path(sys.argv[1] if len(sys.argv) > 1 else "build/screenshots").resolve()
    with World() as world:
        runs = world.fill()
        add_messages(world)
        command = ["node", str(Path(__file__).with_name("shots.mjs")), str(folder), *sys.argv[2:3]]
        done = subprocess.run(command, env=environment(world, runs), timeout=300)
    print(folder)
    return done.returncode


if __name__ == "__main__":
    sys.exit(main())
