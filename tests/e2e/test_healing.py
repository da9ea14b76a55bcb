"""Pools of agents.yaml on this machine and behind a real sshd; health; the simulator."""
import json
import os
import signal
import socket
import sys
import unittest
from contextlib import suppress
from pathlib import Path

import yaml
from harness import SOAK, EZ, ROOT, Problem, Sandbox, Server, ez, wait_until
from held_tasks import HeldTasks
from llm_provider import SECRET, Provider

sys.path.insert(0, str(ROOT / "tests/servers"))
from processes import Unavailable, free_port  # noqa: E402
from sshd import Sshd  # noqa: E402


def children(pid: int) -> dict[int, list[str]]:
    """With their command lines."""
    found = {}
    for listed in Path(f"/proc/{pid}/task").glob("*/children"):
        with suppress(OSError):
            found |= {int(child): Path(f"/proc/{child}/cmdline").read_text().split("\0") for child in listed.read_text().split()}
    return found


class HealingTest(unittest.TestCase):
    def setUp(self) -> None:
        self.box = Sandbox()
        self.addCleanup(self.box.close)
        self.box.data.mkdir()
        self.shown = self.box.root / "shown"
        self.shown.mkdir()
        self.port = free_port()

    def serve(self, *extra: str, **sections: dict) -> None:
        (self.box.data / "agents.yaml").write_text(yaml.safe_dump({"version": 1, **sections}), encoding="utf-8-sig", newline="\r\n")
        self.server = Server(self.box.data, wrapper=["env", "EZ_TEST_KEY=" + SECRET],
                             extra=[f"--listen=127.0.0.1:{self.port}", f"--show={self.shown}", *extra]).start()
        self.addCleanup(self.server.stop)

    def agents(self) -> list[str]:
        return [agent["name"] for agent in self.server.call("GET", "/v1/agents")["items"]]

    def process_of(self, name: str) -> int:
        return next(pid for shell in children(self.server.process.pid) for pid, words in children(shell).items()
                    if words[0] == EZ and name in words)

    def event(self, name: str, remedy: str) -> dict:
        return wait_until(lambda: next((one for one in self.server.call("GET", "/v1/health")["events"]
                                        if (one["name"], one["remedy"]) == (name, remedy)), None), f"{name}: {remedy}")

    def decides(self, rule: str, workers: int, **pool: object) -> None:
        def agrees() -> bool:
            report = {"id": "own", "name": "own", "type": "exec", "max": 50, "down_after_ms": 0, **pool}
            advice = self.server.call("POST", "/v1/pools", {"pools": [report]})["advice"][0]
            return advice and (advice["rule"], advice["workers"]) == (rule, workers)
        wait_until(agrees, f"{workers} by {rule}")

    def test_a_pool_grows_replaces_the_killed_and_shrinks(self) -> None:
        (self.box.data / "queues.yaml").write_text("events: {topic: ez.events, tasks: false}\n")
        self.serve(autoscaling={"exec": {"max": 2, "down_after": "1s"}})
        flood = HeldTasks(self.server, self.shown, 5)
        wait_until(lambda: len(flood.busy()) == 2, "two at work")
        self.assertRegex(ez("why", "scale", data=self.box.data).stdout, r"(?s)exec \(exec\): 2 wanted.*> +maximum +2.*0 -> 2")
        victim = flood.busy()[0]
        os.kill(self.process_of(victim), signal.SIGKILL)
        self.assertIn("status 137", self.event(victim, "restart")["problem"])
        wait_until(lambda: len(set(flood.busy()) - {victim}) == 2, "another in its place")
        self.assertEqual(flood.finish(), [1, 1, 1, 1, 2])
        wait_until(lambda: not self.agents() and not children(self.server.process.pid), "all to go")
        published = json.dumps(self.server.call("POST", "/v1/queues/ez.events/take", {"group": "test", "max": 100}))
        self.assertIn("ez.pool.scaled", published)
        self.assertIn("ez.health.changed", published)

    def test_attempts_outlive_a_killed_server_and_no_worker_outlives_a_stopped_one(self) -> None:
        self.serve(autoscaling={"exec": {"min": 1, "max": 1}})
        task = HeldTasks(self.server, self.shown, 1)
        first, = wait_until(task.busy, "work")
        wait_until(lambda: children(self.process_of(first)), "its sandbox")
        self.server.kill()
        self.server.start()
        self.assertEqual(task.finish(), [1])
        second, = wait_until(HeldTasks(self.server, self.shown, 1).busy, "more work")
        self.assertNotEqual(first, second)
        process = self.process_of(second)
        self.assertEqual(self.server.stop(), 0)
        self.assertFalse(Path(f"/proc/{process}").exists())

    def test_a_draining_worker_keeps_results_and_artifacts_until_the_server_is_back(self) -> None:
        def since_the_drain() -> str:
            return self.server.log.read_text().rpartition('"draining"')[2]

        self.serve(autoscaling={name: {"type": "exec", "min": 1, "max": 1, "capabilities": [name]} for name in ("plain", "files")})
        plain = HeldTasks(self.server, self.shown, 1, agent={"capabilities": ["plain"]})
        files = HeldTasks(self.server, self.shown, 1, agent={"capabilities": ["files"]},  # so large an output goes as an artifact
                          run=f"printf '\"%30000s\"' x > $EZ_OUTPUT; until [ -e {plain.file} ]; do sleep 0.1; done")
        wait_until(lambda: len(plain.busy()) == 2, "work")
        workers = [self.process_of(name) for name in plain.busy()]
        wait_until(lambda: all(map(children, workers)), "their sandboxes")
        self.server.kill()
        try:
            wait_until(lambda: self.server.log.read_text().count('"draining"') == 2, "the drain")
            plain.file.touch()
            wait_until(lambda: since_the_drain().count('"work: ') >= 5, "deliveries that fail")
            self.assertNotIn('"stopping"', since_the_drain())
        finally:
            self.server.start()
        self.assertEqual(plain.finish() + files.finish(), [1, 1])
        wait_until(lambda: since_the_drain().count('"stopping"') == 2, "both to go")

    def test_machines_over_ssh_fill_by_cost_and_one_that_fails_is_passed_over(self) -> None:
        try:
            sshd = Sshd().start()
        except Unavailable as why:
            self.skipTest(str(why))
        self.addCleanup(sshd.stop)
        workspaces = self.box.root / "it's $far away"
        far = {"ssh": "127.0.0.1", "ssh_options": sshd.options(), "server": f"http://127.0.0.1:{self.port}", "program": EZ, "max": 1,
               "spot": True, "workspaces": str(workspaces), "arguments": [f"--data={self.box.data}", f"--show={self.shown}"]}
        self.serve(autoscaling={"exec": {"target_queue_depth": 1, "down_after": "1s", "machines": {
            "here": {"cost": 2}, "far": {**far, "cost": 0.5}, "empty": {**far, "program": str(self.box.root / "no-ez")}}}})
        task = HeldTasks(self.server, self.shown, 1)
        self.assertIn("status 127", self.event("exec/empty", "fail_over")["problem"])
        remote, = wait_until(task.busy, "work")
        self.assertRegex(remote, "^exec-far-")
        self.assertTrue(workspaces.is_dir())
        steady = HeldTasks(self.server, self.shown, 1, agent={"capabilities": ["steady"]})
        wait_until(lambda: len(task.busy()) == 2, "a worker that is not on spot capacity")
        self.assertRegex(task.busy()[1], "^exec-here-")
        # The connection ends; the attempt does not.
        os.kill(next(pid for pid, words in children(self.server.process.pid).items() if remote in "".join(words)), signal.SIGTERM)
        self.event(remote, "restart")
        self.assertEqual(task.finish() + steady.finish(), [1, 1])
        wait_until(lambda: not children(self.server.process.pid), "all to go")

    def test_deadlines_count_and_paused_work_does_not(self) -> None:
        self.serve()
        idle = HeldTasks(self.server, self.shown, 20)
        self.decides("queue_depth", 2, target_queue_depth=10)
        self.server.call("POST", f"/v1/runs/{idle.run}/pause")
        self.decides("running", 0, target_queue_depth=10)
        HeldTasks(self.server, self.shown, 6, {"budget": {"deadline": "2m"}})
        self.decides("deadline", 6, target_queue_depth=10)
        with self.assertRaisesRegex(Problem, r"pools\[0\]\.capacity"):
            self.decides("", 0, capacity=0)

    def test_the_providers_tokens_bound_a_pool(self) -> None:
        provider = Provider([("run_command", {"command": f"sleep 1.{turn}"}) for turn in range(60)])
        self.addCleanup(provider.close)
        provider.headers = {"x-ratelimit-limit-tokens": "10", "x-ratelimit-limit-requests": "100",
                            "x-ratelimit-remaining-requests": "5", "x-ratelimit-reset-requests": "10m"}
        self.serve("--models", provider.configure(self.box.root), types={"coder": {"runner": "llm", "models": ["scripted-1"]}},
                   autoscaling={"coder": {"max": 1}})
        self.server.register(json.dumps({"name": "w", "tasks": [{"id": f"t{n}", "agent": {"type": "coder"}, "prompt": "Go."} for n in range(9)]}))
        self.server.start_run("w")
        self.decides("rate_limit", 1, type="coder")
        self.assertRegex(ez("health", data=self.box.data).stdout, "key .*less than a tenth of its limit")

    def test_an_agent_that_fails_where_another_does_not_is_set_aside(self) -> None:
        def work(agent: str, **more: object) -> list[dict]:
            return self.server.call("POST", "/v1/work", {"agent": agent, "want": 0, **more})["tasks"]

        def attempt(agent: str, **end: object) -> None:
            item, = work(agent, want=1, wait_ms=20000)
            work(agent, results=[{key: item[key] for key in ("run", "task", "attempt", "fence")} | end])

        self.serve(health={"set_aside": True})
        good, bad = (self.server.call("POST", "/v1/agents", {"name": name, "type": "exec"})["agent"] for name in ("good", "bad"))
        HeldTasks(self.server, self.shown, 6)
        attempt(good, outcome="succeeded")
        for _ in range(2):
            attempt(bad, outcome="failed", error={"code": "DISK_FULL", "message": "no room"})
        self.assertIn("DISK_FULL", self.event("bad", "set_aside")["problem"])
        self.assertEqual(work(bad, want=1, wait_ms=300), [])
        attempt(good, outcome="succeeded")
        self.assertIn(b'ez_health_problems{kind="agent",remedy="set_aside"} 1', self.server.call("GET", "/metrics"))

    def test_the_breaker_of_a_dependency_shows(self) -> None:
        address = f"http://127.0.0.1:{free_port()}"
        (self.box.data / "security.yaml").write_text(yaml.safe_dump(
            {"vault": {"address": address, "auth": {"method": "token", "token_env": "EZ_TEST_KEY"}}, "secrets": {"store": "vault"}}))
        self.serve()
        for _ in range(5):
            with self.assertRaisesRegex(Problem, "VAULT_UNREACHABLE"):
                self.server.call("GET", "/v1/secrets")
        self.assertIn("breaker is open", self.event(address, "set_aside")["problem"])
        self.assertRegex(self.server.call("GET", "/metrics"), rb'ez_dependency_breaker_open\{kind="vault".*\} 1')

    def test_the_breakers_of_a_workers_mcp_server_and_of_a_broker_show(self) -> None:
        closed = self.enterContext(socket.socket())
        closed.bind(("127.0.0.1", 0))
        address = f"127.0.0.1:{closed.getsockname()[1]}"
        provider = Provider([])
        self.addCleanup(provider.close)
        (self.box.data / "queues.yaml").write_text(yaml.safe_dump({"backends": {"away": {"url": f"redis://{address}"}}, "primary": "away"}))
        self.serve("--models", provider.configure(self.box.root), types={"coder": {"runner": "llm", "models": ["scripted-1"]}},
                   autoscaling={"coder": {"max": 1}})
        self.server.register(json.dumps({"name": "w", "tasks": [
            {"id": "t", "agent": {"type": "coder"}, "prompt": "Go.", "mcp": {"wiki": {"url": f"https://{address}/private?private"}}}]}))
        for _ in range(5):
            self.server.start_run("w")
        self.assertRegex(self.event(address, "set_aside")["problem"], r"breaker is open.*\(worker coder-")
        self.event("away", "fail_over")
        self.assertNotIn("private", ez("health", data=self.box.data).stdout)
        for kind, name in (("mcp", address), ("broker", "away")):
            line = f'ez_dependency_breaker_open{{kind="{kind}",name="{name}"}} 1'
            wait_until(lambda line=line: line.encode() in self.server.call("GET", "/metrics"), line)
        for server, field in ((1, ""), ({"max_calls": 1}, ".name"), ({"name": "a", "max_calls": 0}, ".max_calls")):
            with self.assertRaisesRegex(Problem, r"mcp\[0\]" + field):
                self.server.call("POST", "/v1/health", {"worker": "w", "mcp": [server]})

    def test_a_frozen_worker_is_suspected_and_then_replaced(self) -> None:
        self.serve(autoscaling={"exec": {"max": 1}})
        task = HeldTasks(self.server, self.shown, 1)
        name, = wait_until(task.busy, "work")
        os.kill(self.process_of(name), signal.SIGSTOP)
        self.assertIn("phi", self.event(name, "set_aside")["problem"])
        self.event(name, "restart")
        self.assertEqual(task.finish(), [2])

    def test_a_mistake_in_the_file_names_line_and_field(self) -> None:
        for pool, field in (("{min: 3, max: 2}", "min"), ("{mx: 2}", "mx"), ("{type: nobody}", "type"), ("{drain: 5}", "drain"),
                            ("{machines: {a: {cost: much}}}", "cost"), ("{machines: {a: {ssh: '-V'}}}", "ssh")):
            (self.box.data / "agents.yaml").write_text(f"version: 1\nautoscaling:\n  exec: {pool}\n")
            with self.subTest(pool), self.assertRaisesRegex(AssertionError, rf"AGENT_TYPES_INVALID.*agents.yaml:3:\d+.*{field}"):
                Server(self.box.data).start().stop()

    def test_a_hundred_simulated_agents_heal_without_harm(self) -> None:
        hours = 240 if SOAK else 6
        result, = json.loads(ez("bench", "scaling", "--faults", f"--hours={hours}", "--json", timeout=600).stdout)
        self.assertGreater(result["faults"], 10 * hours)
        self.assertGreater(result["completed"] / result["tasks"], 0.999)
        self.assertEqual((result["harmed"], result["needless_asks"], result["rightful_asks"]), (0, 0, 1))
        self.assertLess(result["futile_starts"], 80 + 3 * hours, "three rounds of twenty, then one in ten minutes")

    def test_at_the_cost_of_keda_tasks_wait_less(self) -> None:
        rows = json.loads(ez("bench", "scaling", "--hours=6", "--json").stdout)
        self.assertEqual([row["scaler"] for row in rows], ["ez", "keda-model"] * 3)
        for ours, keda in zip(rows[::2], rows[1::2]):
            with self.subTest(keda["down_after_s"]):
                self.assertLessEqual(ours["worker_hours"], keda["worker_hours"])
                self.assertGreater(ours["worker_hours"], 0.99 * keda["worker_hours"])
                self.assertLess(ours["mean_wait_s"], keda["mean_wait_s"])
                self.assertLess(ours["p95_wait_s"], keda["p95_wait_s"])

    def test_the_simulator_replays_a_recorded_load(self) -> None:
        file = self.box.root / "load.csv"
        file.write_text("arrival,duration\n" + "1700000000, 90.5\n" * 20, encoding="utf-8-sig", newline="\r\n")
        ours, keda, *_ = json.loads(ez("bench", "scaling", f"--load={file}", "--json").stdout)
        self.assertEqual((ours["completed"], keda["completed"]), (20, 20))
        self.assertLess(ours["mean_wait_s"], keda["mean_wait_s"])
        file.write_text("1,2\n3\n")
        self.assertIn("line 2", ez("bench", "scaling", f"--load={file}").stderr)


if __name__ == "__main__":
    unittest.main()
