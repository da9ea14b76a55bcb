"""Auctions on the real binary: bidders over the worker API, and agents on the official A2A server."""
import json
import os
import runpy
import subprocess
import unittest
from pathlib import Path
from typing import Any

from harness import EZ, Problem, Sandbox, Server, ez, git, make_repository, wait_until
from prompt_snapshots import assert_paragraph

HERE = Path(__file__).resolve().parent


class AuctionCase(unittest.TestCase):
    workers = 0

    def setUp(self) -> None:
        self.box = Sandbox()
        self.addCleanup(self.box.close)
        self.server = Server(self.box.data, agents=self.workers).start()
        self.addCleanup(self.server.stop)

    def offer(self, repository: str | None = None, **keys: Any) -> None:
        task = {"id": "t", "prompt": "Say a word.", "assign": "auction", "auction": {"window": "10m"}, "on_failure": "fail", **keys}
        self.server.register(json.dumps({"name": "w", "repository": repository, "budget": {"cost_usd": 5}, "tasks": [task]}))
        self.run_id = self.server.start_run("w")

    def ended(self) -> dict[str, Any]:
        run = self.server.wait_for_run(self.run_id, 120)
        self.assertEqual(run["state"], "succeeded", run)
        return run


class WorkerApiTest(AuctionCase):
    def bidder(self, name: str, **keys: Any) -> str:
        return self.server.call("POST", "/v1/agents", {"name": name, "type": "firm", "bids": True, **keys})["agent"]

    def bid(self, agent: str, price: int, **keys: Any) -> None:
        (offer,) = self.server.call("GET", f"/v1/agents/{agent}/offers?wait_ms=25000")["items"]
        self.assertEqual(offer["prompt"], "Say a word.")
        self.server.call("POST", f"/v1/agents/{agent}/bids", {
            "run": offer["run"], "task": offer["task"], "price_microusd": price, "time_ms": 60_000, "chance_percent": 80, **keys})

    def take(self, agent: str) -> dict[str, Any]:
        return self.server.call("POST", "/v1/work", {"agent": agent, "want": 1, "wait_ms": 25_000})["tasks"][0]

    def work(self, agent: str, **keys: Any) -> None:
        item = self.take(agent)
        self.assertFalse(item.get("model_gateway"))
        result = {key: item[key] for key in ("run", "task", "attempt", "fence", "kind")}
        self.server.call("POST", "/v1/work", {"agent": agent, "results": [{**result, "outcome": "succeeded", "cost_microusd": 9_000_000, **keys}]})

    def test_a_hundred_bids_outlive_a_crash_and_the_second_best_takes_over(self) -> None:
        agents = [self.bidder(f"b{i}") for i in range(100)]
        self.offer()
        for i, agent in enumerate(agents[:-1]):
            self.bid(agent, 100_000 + 1_000 * i)
        self.server.kill()
        self.server.start()
        self.assertEqual(self.server.run(self.run_id)["tasks"][0]["selection"]["bids"], [])
        self.bid(agents[-1], 200_000)
        self.assertEqual(self.take(agents[0])["budget_microusd"], 101_000)
        reasons = self.server.call("GET", f"/v1/runs/{self.run_id}/tasks/t/why")["reasons"]
        self.assertEqual([one["kind"] for one in reasons], ["running", "selection"])
        self.server.call("DELETE", f"/v1/agents/{agents[0]}")
        self.work(agents[1])
        run = self.ended()
        self.assertEqual((run["cost_microusd"], len(run["tasks"][0]["selection"]["bids"])), (102_000, 100))

    def test_a_boaster_is_late_owes_and_loses_the_next_auction(self) -> None:
        boaster, honest = self.bidder("boaster"), self.bidder("honest")
        for wins in (True, False):
            self.offer()
            self.bid(boaster, 100_000, time_ms=200, chance_percent=99)
            self.bid(honest, 150_000)
            if wins:
                self.take(boaster)
            self.work(honest)
            choices = self.ended()["tasks"][0]["selection"]["choices"]
            self.assertEqual([choice["agents"][0]["outcome"] for choice in choices], ["breached"] * wins + ["accepted"])
        self.assertRegex(ez("agents", "--scores", data=self.box.data).stdout, r"firm@boaster +\$0\S* +1 +\$0.02")

    def test_a_question_is_no_way_out_of_a_contract(self) -> None:
        first, second = self.bidder("first"), self.bidder("second")
        self.offer(conversation={"questions": 3})
        self.bid(first, 100_000)
        self.bid(second, 150_000)
        self.work(first, outcome="failed", error={"code": "AGENT_ASKED", "message": "?"}, question={"text": "Which word?"})
        self.work(second)
        self.assertEqual(self.ended()["cost_microusd"], 150_000)

    def test_wrong_bids_are_refused_and_a_lone_bidder_gets_its_price(self) -> None:
        self.offer(agent={"capabilities": ["gpu"]})
        able, unable = self.bidder("able", capabilities=["gpu"]), self.bidder("unable")
        for key, value in (("chance_percent", 101), ("time_ms", 10**12), ("price_microusd", -1), ("run", "x"), ("colour", 1)):
            with self.assertRaisesRegex(Problem, f"400.*{key}"):
                self.bid(able, 1, **{key: value})
        with self.assertRaisesRegex(Problem, "WRONG_STATE"):
            self.server.call("POST", f"/v1/agents/{unable}/bids", {"run": self.run_id, "task": "t", "decline": True})
        with self.assertRaisesRegex(Problem, "400.*capabilities"):
            self.bidder("twin", capabilities=["bidder:able"])
        self.assertEqual(self.server.call("GET", f"/v1/agents/{unable}/offers")["items"], [])
        self.bid(able, 250_000)
        self.work(able)
        self.assertEqual(self.ended()["cost_microusd"], 250_000)


class A2aTest(AuctionCase):
    workers = 1

    def spawn(self, command: list[str], **variables: str) -> subprocess.Popen[str]:
        process = self.enterContext(subprocess.Popen(command, env={**os.environ, **variables}, stdout=subprocess.PIPE, text=True))
        self.addCleanup(process.terminate)
        return process

    def test_agents_of_another_system_bid_and_their_work_is_checked_here(self) -> None:
        packages, why = runpy.run_path(str(HERE.parent / "mcp/packages.py"))["install"](HERE / "a2a")
        if packages is None:
            self.skipTest(why)
        url = self.spawn(["node", str(HERE / "a2a/agent.cjs")], NODE_PATH=str(packages / "node_modules")).stdout.readline().strip()
        self.spawn([EZ, "agent", "--name", "door", "--log-level", "error", "--a2a", f"solid={url}/solid/", "--a2a", f"cheap={url}/cheap"],
                   EZ_DATA=str(self.box.data), EZ_A2A_TOKEN_SOLID="open")
        wait_until(lambda: {"exec", "solid", "cheap"} <= {one["type"] for one in self.server.call("GET", "/v1/agents")["items"]}, "bidders")
        repository = make_repository(self.box.root / "project")
        self.offer(str(repository), verify="grep -q good word", agent={"type": ["solid", "cheap"]})
        run = self.ended()
        self.assertEqual((git(repository, "show", f"ez/{self.run_id}:word"), run["cost_microusd"]), ("good\n", 300_000))
        self.assertIn("cheap@door-cheap tried this task", run["tasks"][0]["output"]["told"])
        assert_paragraph(self, "team/bids", run["tasks"][0]["output"]["call"])
        for prompt in ("TASK_STATE_AUTH_REQUIRED No access.", "TASK_STATE_COMPLETED No access.\nEZ-OUTCOME: blocked"):
            self.offer(str(repository), prompt=prompt, verify="grep -q good word", agent={"type": "solid"}, retry={"max_attempts": 1}, worth=50)
            [task] = self.server.wait_for_run(self.run_id, 120)["tasks"]
            self.assertEqual(task["error"]["code"], "AGENT_BLOCKED")
            self.assertRegex(task["error"]["message"], "(?m)No access.$")
            self.assertEqual(git(repository, "show", f"ez/{self.run_id}.tasks/t.{task['attempt']}:word"), "good\n")
        self.assertIn("NAME=URL", ez("agent", "--a2a", url, data=self.box.data).stderr)


if __name__ == "__main__":
    unittest.main()
