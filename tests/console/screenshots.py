#!/usr/bin/env python3
"""Shows every page of the console, in both themes and at the width of a phone: screenshots.py [FOLDER [PATTERN]]."""
import subprocess
import sys
from pathlib import Path

import goal_world
from test_console import add_messages, environment
from world import World

PASSWORD = "four plain words here"  # of ada


def main() -> int:
    folder = Path(sys.argv[1] if len(sys.argv) > 1 else "build/screenshots").resolve()
    with World() as world:
        runs = world.fill()
        runs["goal"] = goal_world.under_way(world)
        add_messages(world)
        call = world.server.call
        call("POST", "/v1/accounts", {"kind": "service", "name": "deployer", "roles": ["operator"]})
        call("POST", "/v1/keys", {"account": "deployer", "label": "the nightly build", "scopes": ["run.*"]})
        call("POST", "/v1/secrets/npm-token", {"value": "not for a browser"})
        invited = call("POST", "/v1/accounts", {"kind": "person", "name": "ada", "roles": ["admin"]})
        call("POST", "/v1/signin/invitation", {"invitation": invited["invitation"], "password": PASSWORD})
        command = ["node", str(Path(__file__).with_name("shots.mjs")), str(folder), *sys.argv[2:3]]
        done = subprocess.run(command, env=environment(world, runs) | {"EZ_SHOTS_PASSWORD": PASSWORD}, timeout=300)
    print(folder)
    return done.returncode


if __name__ == "__main__":
    sys.exit(main())
