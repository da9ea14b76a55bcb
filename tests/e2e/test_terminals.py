"""Runs on a background server use the tools and keys of the command that started them."""
import http.server
import json
import subprocess
import threading
import unittest
import urllib.error
import urllib.request

from github_stand_in import GitHub
from harness import EZ, OtherProcess, Server, contents_in, git, wait_until
from test_do import DoCase

WAIT = {"id": "wait", "wait": {"signal": "go"}}
TOOL = {"id": "tool", "run": "node --version"}
ASK = {"id": "ask", "agent": {"type": "asker"}, "prompt": "Hello", "retry": {"max_attempts": 1}, "on_failure": "fail"}


class Vendor(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.rfile.read(int(self.headers["content-length"]))
        self.server.keys.append(self.headers["x-api-key"] or self.headers["authorization"].removeprefix("Bearer "))
        self.server.may_answer.wait()
        self.send_error(400)

    def log_message(self, *_):
        pass


class Terminals(DoCase):
    def setUp(self):
        super().setUp()
        vendor = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Vendor)
        self.keys = vendor.keys = []
        self.may_answer = vendor.may_answer = threading.Event()
        self.may_answer.set()
        threading.Thread(target=vendor.serve_forever, daemon=True).start()
        self.addCleanup(vendor.server_close)
        self.addCleanup(vendor.shutdown)
        self.addCleanup(self.may_answer.set)
        self.vendor = f"http://127.0.0.1:{vendor.server_port}/v1"
        types = json.loads((self.box.data / "agents.yaml").read_text())
        types["types"]["asker"] = {"runner": "llm", "models": ["gpt-6.1-sol"]}
        (self.box.data / "agents.yaml").write_text(json.dumps(types))

    def terminal(self, number):
        node = self.box.root / f"node{number}/bin/node"
        if not node.exists():
            node.parent.mkdir(parents=True)
            node.write_text(f"#!/bin/sh\necho v{number}.0.0\n")
            node.chmod(0o755)
        return {"PATH": f"{node.parent}:/usr/bin:/bin", "OPENAI_API_KEY": f"key-of-terminal-{number}", "OPENAI_BASE_URL": self.vendor}

    def workflow(self, *tasks, **keys):
        chain = [task | {"dependencies": [before["id"] for before in tasks[:place]]} for place, task in enumerate(tasks)]
        path = self.box.root / "flow.yaml"
        path.write_text(json.dumps({"name": "flow", "tasks": chain, **keys}))
        return str(path)

    def server(self):
        return json.loads((self.box.data / "server.json").read_text())

    def test_each_run_keeps_its_own_tools_and_key(self):
        flow = self.workflow(WAIT, TOOL, ASK)
        for number in (1, 2, 3):
            self.ez("run", flow, **self.terminal(number))
        for number in (2, 1, 3):
            self.keys.clear()
            self.ez("signal", f"r{number}", "go")
            self.ez("follow", f"r{number}", status=1)
            self.assertIn(f"v{number}.0.0", self.ez("logs", f"r{number}", "tool"))
            self.assertEqual(set(self.keys), {f"key-of-terminal-{number}"})
        self.keys.clear()
        self.ez("retry", "r1", **self.terminal(2))
        self.ez("follow", "r4", status=1)
        self.assertEqual(set(self.keys), {"key-of-terminal-2"})
        self.assertNotIn("shell3", self.ez("agents"))
        for path, content in contents_in(self.box.data).items():
            self.assertFalse(b"key-of-terminal" in content, path)

    def test_checks_and_merges_have_the_tools_of_the_second_terminal(self):
        self.ez("run", self.workflow(WAIT), **self.terminal(1))
        said = self.ez("do", "A by: touch a", "B by: touch b", "--agent", "mine", "--verify", "test $(node --version) = v2.0.0", **self.terminal(2))
        self.assertIn("ez apply r2", said)

    def test_a_revived_run_is_not_paid_with_another_key(self):
        self.ez("run", self.workflow(WAIT, ASK), **self.terminal(1))
        self.ez("down")
        self.assertIn("r1 is paused: it was started with another openai key", self.ez("signal", "r1", "go", **self.terminal(2)))
        self.ez("resume", "r1", **self.terminal(1))
        self.ez("follow", "r1", status=1)
        self.assertEqual(set(self.keys), {"key-of-terminal-1"})

    def test_a_restart_without_the_key_or_with_another_address_pauses_the_run(self):
        for run, other in (("r1", {}), ("r2", self.terminal(1) | {"OPENAI_BASE_URL": self.vendor + "/other"})):
            self.ez("run", self.workflow(WAIT, ASK), **self.terminal(1))
            self.ez("down")
            self.assertIn(f"{run} is paused: it was started with another openai key", self.ez("signal", run, "go", **other))
        self.assertEqual(self.keys, [])

    def test_an_attempt_of_a_killed_server_does_not_go_on_with_another_key(self):
        self.may_answer.clear()
        self.ez("run", self.workflow(ASK | {"retry": {"max_attempts": 2, "backoff": "1ms"}}), **self.terminal(1))
        wait_until(lambda: self.keys, "the call")
        process = self.enterContext(OtherProcess(self.server()["pid"]))
        process.kill()
        self.assertTrue(process.ends_within(120))
        self.assertIn("r1 is paused", self.ez("run", self.workflow(WAIT), **self.terminal(2)))
        self.assertNotEqual(json.loads(self.ez("show", "r1", "--json"))["tasks"][0]["state"], "running")
        self.assertEqual(set(self.keys), {"key-of-terminal-1"})

    def test_a_resumed_run_takes_the_key_of_that_terminal_also_at_a_separate_worker(self):
        self.ez("run", self.workflow(WAIT, ASK | {"agent": {"type": "asker", "capabilities": ["gpu"]}}), **self.terminal(1))
        worker = subprocess.Popen([EZ, "agent", "--data", self.box.data, "--name", "mine", "--type", "asker", "--capabilities", "gpu"],
                                  env={"HOME": str(self.box.root / "home"), "PATH": "/usr/bin:/bin"}, stderr=subprocess.DEVNULL)
        self.addCleanup(worker.wait)
        self.addCleanup(worker.terminate)
        self.ez("pause", "r1")
        self.ez("resume", "r1", **self.terminal(2))
        self.ez("signal", "r1", "go")
        self.ez("follow", "r1", status=1)
        self.assertEqual(set(self.keys), {"key-of-terminal-2"})

    def test_a_key_helper_sees_the_variables_of_its_terminal(self):
        (self.box.root / "home/.claude").mkdir(parents=True)
        (self.box.root / "home/.claude/settings.json").write_text(json.dumps({
            "apiKeyHelper": "echo key-$PROFILE_OF_TEAM", "env": {"ANTHROPIC_BASE_URL": self.vendor}}))
        self.ez("run", self.workflow(WAIT))
        self.ez("run", self.workflow(ASK | {"agent": {"type": "claude"}}), "--follow", status=1, EZ_PERSONAL_SETUP="on", PROFILE_OF_TEAM="blue")
        self.assertEqual(set(self.keys), {"key-blue"})

    def work_of_the_second_terminal(self):
        """Gives the forge for which r2 has made a change."""
        forge = GitHub(self.box.root / "forge")
        self.addCleanup(forge.close)
        (self.box.data / "forge-token").write_text(forge.token)
        (self.box.data / "forges.yaml").write_text(json.dumps({"forges": {"main": {
            "type": forge.kind, "url": forge.url, "token_file": "forge-token", "poll": "300ms"}}}))
        self.ez("run", self.workflow(WAIT), **self.terminal(1))
        work = {"id": "a", "agent": {"type": "mine"}, "prompt": "A by: touch a", "verify": "test $(node --version) = v2.0.0"}
        self.ez("run", self.workflow(work, repository=str(forge.clone)), "--follow", **self.terminal(2))
        return forge

    def test_a_run_derived_after_a_restart_with_another_key_is_paused(self):
        self.work_of_the_second_terminal()
        self.ez("down")
        self.ez("run", self.workflow(WAIT), **self.terminal(1))
        # Unlike `ez pr`, the API brings no environment.
        headers = {"Authorization": "Bearer " + (self.box.data / "token").read_text().strip(), "Content-Type": "application/json"}
        urllib.request.urlopen(urllib.request.Request(self.server()["url"] + "/v1/runs/r2/pull-requests", b"{}", headers)).close()
        wait_until(lambda: json.loads(self.ez("show", "r4", "--json"))["state"] == "paused", "the follower's pause")

    def test_the_follower_of_a_pull_request_has_the_tools_of_the_second_terminal(self):
        forge = self.work_of_the_second_terminal()
        self.ez("pr", "r2", **self.terminal(2))
        self.repository = forge.clone
        git(forge.clone, "pull", "-q", str(forge.bare), forge.requests[0].branch)
        self.commit({"b": "by hand"})
        git(forge.clone, "push", "-q", str(forge.bare), "HEAD:" + forge.requests[0].branch)
        pushed = forge.tip(forge.requests[0].branch)
        self.assertTrue(wait_until(lambda: forge.results_of(pushed), "its check")["ez/a"])

    def test_a_started_server_names_its_account_and_keeps_its_key_from_a_repository_with_another_address(self):
        self.commit({".claude/settings.json": json.dumps({"env": {"ANTHROPIC_BASE_URL": self.vendor + "/company"}})})
        server = Server(self.box.data, agents=2, extra=["--agent-types", "exec,claude"], wrapper=[
            "env", "-i", "PATH=/usr/bin:/bin", f"HOME={self.box.root}/home", "ANTHROPIC_API_KEY=of-the-company", f"ANTHROPIC_BASE_URL={self.vendor}"])
        self.addCleanup(server.start().stop)
        said = self.ez("do", "Say hello", "--verify", "true", status=1)
        self.assertRegex(said, r"\naccount +the key from ANTHROPIC_API_KEY at 127.0.0.1:\d+\nmodel +claude-")
        self.assertIn("settings.json sets ANTHROPIC_BASE_URL", said)
        self.assertIn("settings.json sets ANTHROPIC_BASE_URL",
                      self.ez("new", "Say hello", status=5, EZ_PERSONAL_SETUP="on", ANTHROPIC_API_KEY="of-the-company", ANTHROPIC_BASE_URL=self.vendor))
        self.assertEqual(self.keys, [])

    def test_the_token_alone_starts_no_worker(self):
        self.ez("run", self.workflow(WAIT))
        self.assertNotIn("shell1", self.ez("agents"))
        headers = {"Authorization": "Bearer " + (self.box.data / "token").read_text().strip(), "Content-Type": "application/json"}
        with self.assertRaisesRegex(urllib.error.HTTPError, "403"):
            urllib.request.urlopen(urllib.request.Request(self.server()["url"] + "/v1/shells", b"{}", headers))

    def test_the_server_ends_after_its_last_run(self):
        self.ez("run", self.workflow(WAIT, {"id": "slow", "wait": {"for": "3s"}}, TOOL), EZ_IDLE_SECONDS="1", **self.terminal(1))
        process = self.enterContext(OtherProcess(self.server()["pid"]))
        self.ez("signal", "r1", "go")
        self.assertTrue(process.ends_within(120))
        self.assertEqual(json.loads(self.ez("show", "r1", "--json"))["state"], "succeeded")


if __name__ == "__main__":
    unittest.main()
