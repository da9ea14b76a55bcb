"""A subscription's owner and budget, and spending limits, on the real binary."""
import json
import os
import subprocess
import unittest

from harness import EZ, Problem, Sandbox, Server, ez, make_repository, wait_until

# One turn of $0.60 in Claude Code's form. With "forever" in its prompt it then waits in a tool.
PROGRAM = """
echo '{"type": "assistant", "message": {"id": "a", "usage": {"input_tokens": 150000}, "content": [{"type": "tool_use"}]}}'
echo '{"type": "rate_limit_event", "rate_limit_info": {"isUsingOverage": '$(grep -q overage "$0" && echo true || echo false)'}}'
if grep -q forever "$0" && [ "$EZ_ATTEMPT" = 1 ]; then tail -f /dev/null; fi
touch made
echo '{"type": "result", "subtype": "success", "result": "Done."}'
"""
PLAN = {"runner": "cli", "models": ["claude-opus-5-5"],
        "cli": {"command": ["bash", "-c", PROGRAM, "{prompt_file}"], "sign_in": ["$PLAN_TOKEN"], "events": "claude-code"}}


class SubscriptionBudgetsTest(unittest.TestCase):
    def setUp(self):
        self.box = Sandbox()
        self.addCleanup(self.box.close)
        self.box.data.mkdir()
        (self.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {"plan": PLAN}}))
        self.repository = make_repository(self.box.root / "shop")
        (self.box.data / "security.yaml").write_text(f"limits: {{repositories: [{self.repository}]}}")
        self.server = Server(self.box.data).start()
        self.addCleanup(self.server.stop)

    def ez(self, *arguments, status=0, key=None):
        done = ez(*arguments, data=self.box.data, cwd=self.repository, env=key)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def account(self, name):
        self.ez("account", "add", name, "--role", "maintainer@default,agent")
        return {"EZ_SERVER": self.server.url, "EZ_TOKEN": json.loads(self.ez("key", "create", name, "--json"))["key"]}

    def worker(self, name, *options, key=None):
        process = subprocess.Popen([EZ, "agent", "--data", self.box.data, "--name", name, "--type", "exec,plan", *options],
                                   env={**os.environ, "PLAN_TOKEN": "made-up-sign-in", **(key or {})}, stderr=subprocess.DEVNULL)
        self.addCleanup(process.wait)
        self.addCleanup(process.terminate)
        wait_until(lambda: name + "-plan" in self.ez("agents"), "the worker")

    def start(self, prompt, **keys):
        self.server.register(json.dumps({"name": "w", **keys, "tasks": [
            {"id": "a", "prompt": prompt, "agent": {"type": "plan"}, "retry": {"max_attempts": 1, "backoff": "10ms"}}]}))
        return self.server.start_run("w")

    def test_it_serves_its_owner_until_it_is_shared(self):
        ada = self.account("ada")
        self.worker("laptop", key=ada)
        run = self.start("Work")
        self.assertRegex(self.ez("why", run, "a"), r"belongs\s+to\s+user:ada")
        self.assertIn("has not shared it with you", self.ez("do", "Work", "--verify", "test -f made", status=3))
        with self.assertRaises(Problem):
            self.server.call("POST", "/v1/jobs", {"tasks": [{"prompt": "Work"}], "repository": str(self.repository), "verify": "true"})
        self.assertIn("cost $0.00 + $0.60 on a subscription (list price)", self.ez("do", "Work", "--verify", "test -f made", key=ada))
        self.assertEqual(self.server.run(run)["tasks"][0]["state"], "ready")
        self.assertIn("user:bob", self.ez("agent", "--share", "bob", status=2))
        self.worker("shared", "--share", "token:local", key=ada)
        self.assertEqual(self.server.wait_for_run(run)["state"], "succeeded")

    def test_it_resolves_no_conflict_of_a_colleague(self):
        self.worker("laptop", "--capacity", "2", key=self.account("ada"))
        self.server.register(json.dumps({"name": "clash", "repository": str(self.repository), "resolver": {"agent": {"type": "plan"}}, "tasks": [
            {"id": side, "run": f"echo {side} > numbers.txt", "verify": "true"} for side in ("left", "right")]}))
        run = self.server.start_run("clash")
        wait_until(lambda: self.server.run(run)["waiting_for_person"], "the conflict")
        self.assertIn("belongs to user:ada", json.dumps(self.server.run(run)))
        self.assertNotIn("subscription_microusd", self.server.run(run))

    def test_extra_usage_is_money_and_the_budget_stops_it(self):
        self.worker("own")
        run = self.start("overage forever", budget={"cost_usd": 0.5})
        wait_until(lambda: self.server.run(run)["state"] == "paused", "the pause")
        self.assertIn("$0.60 ($0.60 of it extra usage) of $0.50", self.ez("cost", run))
        self.ez("budget", run, "--add", "1")
        view = self.server.wait_for_run(run)
        self.assertEqual((view["state"], view["cost_microusd"], view["budget_microusd"]), ("succeeded", 1_200_000, 1_500_000))

    def test_a_limit_stops_running_work_and_survives_a_crash(self):
        self.worker("own")
        self.ez("limit", "1")
        self.server.wait_for_run(self.start("Work"))
        run = self.start("forever")
        wait_until(lambda: self.server.run(run)["state"] == "paused", "the pause")
        self.server.kill()
        self.assertIn("$1.20", self.ez("limit"))
        self.server.listen = self.server.url.removeprefix("http://")
        self.server.start()
        self.assertRegex(self.ez("limit"), r"token:local +- +\$1.00 +1d +\$1.20")
        self.assertRegex(self.ez("run", "w", status=7), "there is room again at")
        self.ez("limit", "none")
        self.ez("resume", run)
        self.assertEqual(self.server.wait_for_run(run)["state"], "succeeded")

    def test_people_limit_their_own_clients_only(self):
        ada = self.account("ada")
        self.worker("laptop", key=ada)
        self.ez("limit", "5", "--person", "user:bob")
        for refused in (["100"], ["none", "--person", "user:bob"], ["1", "--person", "*", "--client", "*"]):
            self.assertIn("PERMISSION_DENIED", ez("limit", *refused, env=ada).stderr)
        self.ez("limit", "1", "--per", "90m", status=2)
        self.assertNotIn("user:bob", self.ez("limit", "0", "--client", "*", key=ada))
        client = {"Authorization": "Bearer " + ada["EZ_TOKEN"], "X-Ez-Mcp-Client": "editor"}
        with self.assertRaisesRegex(Problem, "SPENDING_LIMIT_REACHED"):
            self.server.call("POST", "/v1/jobs", {"tasks": [{"prompt": "Work"}], "agent": "plan", "repository": str(self.repository),
                                                  "verify": "test -f made"}, client)
        with self.assertRaisesRegex(Problem, "PERMISSION_DENIED"):
            self.server.call("POST", "/v1/spending-limits", {"client": "*", "remove": True}, client)


if __name__ == "__main__":
    unittest.main()
