"""The console in Chromium over the real server: console.test.mjs, with a server full of runs behind it."""
import json
import os
import signal
import subprocess
import unittest
from pathlib import Path

import goal_world
from tools import node_packages
from world import HOSTILE, LOUD, World, chromium, hostile

from harness import EZ  # isort: skip  (world puts its folder on the path)

HERE = Path(__file__).resolve().parent


def environment(world: World, runs: dict) -> dict:
    told = {"url": world.server.url, "token": world.token, "runs": runs, "repository": str(world.repository),
            "packages": str(node_packages()), "chromium": chromium(), "pid": world.server.process.pid,
            "ez": EZ, "data": str(world.server.data), "folder": str(world.sandbox.root)}
    return {**os.environ, "EZ_CONSOLE": json.dumps(told)}


def add_messages(world: World) -> None:
    """A topic with a message that died, and a schedule."""
    call = world.server.call
    call("POST", "/v1/queues/orders.new/messages", {"messages": [{"id": "order-1", "payload": '{"customer": 7}'}]})
    delivery = call("POST", "/v1/queues/orders.new/take", {"group": "billing", "wait_ms": 10_000})["deliveries"][0]
    call("POST", "/v1/deliveries/settle", {"bury": [{"tag": delivery["tag"], "reason": "no such customer"}]})
    call("POST", "/v1/schedules/nightly", {"workflow": "nightly-checks", "cron": "0 3 * * *"})


def browse(world: World, runs: dict, tests: str = "console.test.mjs") -> int:
    """The status of the tests. The server comes back at its address when they kill it."""
    server = world.server
    server.listen = server.url.removeprefix("http://")
    only = os.environ.get("EZ_CONSOLE_TESTS", ".")
    with subprocess.Popen(["timeout", "900", "node", "--test-reporter=spec", f"--test-name-pattern={only}", HERE / tests],
                          stdin=subprocess.DEVNULL, env=environment(world, runs)) as node:
        while True:
            try:
                return node.wait(timeout=0.5)
            except subprocess.TimeoutExpired:
                if server.process.poll() == -signal.SIGKILL:
                    server.start()


class Console(unittest.TestCase):
    def setUp(self) -> None:
        node_packages()  # skips early
        if chromium() is None:
            self.skipTest("Chromium is not installed")

    def test_goals(self) -> None:
        with World() as world:
            runs = {"goal": goal_world.under_way(world), "hostile": goal_world.under_way(world, "hostile", f" {HOSTILE} \u202eturned {'x' * 80}"),
                    "waiting": goal_world.waiting(world), "product": goal_world.product(world), "large": goal_world.large(world)}
            self.assertEqual(browse(world, runs, "goals.test.mjs"), 0, "the output above names the tests that failed")

    def test_a_person_at_the_console(self) -> None:
        with World() as world:
            runs = world.fill()
            runs["hostile"] = world.run(hostile(), repository=True)
            world.waiting(runs["hostile"])
            runs["commit"] = world.hostile_commit()
            runs["accepted"] = world.accepted()
            runs["loud"] = world.run(LOUD)
            add_messages(world)
            world.server.wait_for_run(runs["loud"], 300)
            self.assertEqual(browse(world, runs), 0, "the output above names the tests that failed")
            self.assertNotIn(world.token, world.server.tail() + world.server.log.read_text(errors="replace"))


if __name__ == "__main__":
    unittest.main()
