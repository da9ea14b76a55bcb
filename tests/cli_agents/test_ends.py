"""How command-line agents end, and what reaches them: small scripts in the place of agents, over the real binary.

One server and one worker for all tests; each test is one run of one task.
"""
import json
import os
import socket
import subprocess
import sys
import unittest
from datetime import UTC, datetime, timedelta
from pathlib import Path
from zoneinfo import ZoneInfo

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "e2e"))
from harness import ROOT, Sandbox, Server, ez, git, make_repository, wait_until  # noqa: E402

# Always hours ahead: a time of day that has just passed means a short wait. Tokyo has no summer time.
RESET = datetime.now(UTC) + timedelta(hours=5)
RESETS = f"resets {RESET.astimezone(ZoneInfo('Asia/Tokyo')):%-I%P} (Asia/Tokyo)"

TOKEN = "a-token-of-a-person-0123456789"
# Speaks MCP as agents do, with a handshake, to the address in its configuration.
MCP_CLIENT = """
import json, sys, urllib.request
url = json.load(open("/home/ez/mine.json"))["servers"]["sums"]["url"]
def ask(method, params, **more):
    body = json.dumps({"jsonrpc": "2.0", "method": method, "params": params, **more}).encode()
    request = urllib.request.Request(url, body, {"Content-Type": "application/json", "Accept": "application/json, text/event-stream"})
    text = urllib.request.urlopen(request, timeout=30).read()
    return json.loads(text) if text else None
said = ask("initialize", {"protocolVersion": "2025-06-18", "capabilities": {}, "clientInfo": {"name": "t", "version": "1"}}, id=1)
ask("notifications/initialized", {})
tools = [tool["name"] for tool in ask("tools/list", {}, id=2)["result"]["tools"]]
result = ask("tools/call", {"name": "add", "arguments": {"a": 17, "b": 4}}, id=3)["result"]
print(said["result"]["protocolVersion"], tools, result["content"][0]["text"], ask("tools/call", {"name": "where"}, id=4))
"""
AGENTS = {
    "soon": "if [ $EZ_ATTEMPT = 1 ]; then echo \"You've hit your usage limit. Try again in 1s.\"; exit 1; fi; echo done",
    "evening": f"echo \"You've hit your session limit · {RESETS}\"",
    "asks": "grep -q 'Nobody answers questions' $0 && echo Still: which database should I use? || echo Which one should I take?",
    "leaves": "(sleep 300 && echo never > late.txt) & echo All done.",
    "eager": "cp $0 prompt.txt; echo half > half.txt",
    "obeys": "cd $(sed -n 's/^Work in //p' $0) && echo here > here.txt",
    "plain": "echo hi",
    "calls": "python3 /home/ez/client.py",
    "proxied": "curl -sm 30 https://api.mine.example/; echo done",
    "signed": "cat /home/ez/.mine/auth.json; "
              "python3 -c 'import json; f = open(\"/home/ez/.mine/auth.json\", \"r+\"); d = json.load(f); d[\"turn\"] = \"new\"; "
              "f.seek(0); f.truncate(); json.dump(d, f)'; "
              "printf 'CONNECT evil.example:443 HTTP/1.1\\r\\n\\r\\n' > /home/ez/ask; exec 3<>/dev/tcp/127.0.0.1/17880; "
              "cat /home/ez/ask >&3; head -1 <&3",
}


def types() -> dict:
    out = {}
    for name, script in AGENTS.items():
        out[name] = {"runner": "cli", "limits": {"checks": 0 if name == "eager" else 1},
                     "cli": {"command": ["bash", "-c", script, "{prompt_file}"]}}
    out["calls"]["cli"] |= {"mcp": '"{name}": {"url": "{url}"}', "files": {"mine.json": '{"servers": { {mcp} }}', "client.py": MCP_CLIENT}}
    out["signed"]["cli"] |= {"sign_in": [".mine/auth.json"], "hosts": ["api.mine.example"], "env": {"P": "{proxy}"}}
    for name in ("calls", "proxied"):  # ez's tools are not behind the proxy
        out[name]["cli"] |= {"sign_in": [".mine/auth.json"], "hosts": ["api.mine.example"], "env": {"HTTPS_PROXY": "{proxy}", "http_proxy": "{proxy}"}}
    return out


class Ends(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.box = Sandbox()
        cls.addClassCleanup(cls.box.close)
        cls.box.data.mkdir()
        # JSON is YAML.
        (cls.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": types()}))
        cls.home = cls.box.root / "home"
        (cls.home / ".mine").mkdir(parents=True)
        (cls.home / ".mine/auth.json").write_text(json.dumps({"token": TOKEN, "turn": "old"}))
        cls.proxy = cls.enterClassContext(socket.create_server(("127.0.0.1", 0)))
        company = [f"https_proxy=http://127.0.0.1:{cls.proxy.getsockname()[1]}", "no_proxy=localhost"]
        cls.server = Server(cls.box.data, agents=2, wrapper=["env", f"HOME={cls.home}", *company],
                            extra=["--agent-types", "exec," + ",".join(AGENTS)]).start()
        cls.addClassCleanup(cls.server.stop)

    def begin(self, agent: str, task: str) -> str:
        self.repository = make_repository(self.box.root / f"repo-{agent}")
        self.server.register(f"name: {agent}\ninputs: {{repo: {{type: git}}}}\nrepository: ${{{{ inputs.repo }}}}\n"
                             f"defaults: {{on_failure: fail, retry: {{max_attempts: 1, backoff: 100ms}}}}\n"
                             f"tasks:\n  - {{id: t, agent: {{type: {agent}}}, {task}}}\n")
        return self.server.start_run(agent, {"repo": str(self.repository)})

    def ended(self, agent: str, task: str) -> tuple[dict, dict, str]:
        """(the run, its task, the task's log)"""
        run = self.begin(agent, task)
        view = self.server.wait_for_run(run)
        return view, view["tasks"][0], ez("logs", run, "t", data=self.box.data).stdout

    def test_a_limit_uses_up_no_attempt(self):
        view, task, log = self.ended("soon", "prompt: Look, workspace: read")
        self.assertEqual((view["state"], task["attempt"]), ("succeeded", 2), log)

    def test_a_limit_is_waited_for(self):
        run = self.begin("evening", "prompt: Look, workspace: read")
        task = wait_until(lambda: next((t for t in self.server.run(run)["tasks"] if t["state"] == "backoff"), None), "the wait")
        self.assertRegex(task["next_at"], f"^{RESET:%Y-%m-%dT%H}:00:00")
        for command in ("why", "show"):
            said = ez(command, run, *(["t"] if command == "why" else []), data=self.box.data).stdout
            self.assertIn(RESETS, said)
        resting = next(a for a in self.server.call("GET", "/v1/agents")["items"] if a["type"] == "evening")
        self.assertEqual(resting["rests_until"], task["next_at"])
        ez("cancel", run, data=self.box.data)

    def test_a_question_is_no_success_and_is_shown(self):
        view, task, log = self.ended("asks", "prompt: Store it, verify: 'true'")
        self.assertEqual((view["state"], task["error"]["code"]), ("failed", "AGENT_ASKED"), log)
        self.assertIn("which database should I use?", ez("show", view["id"], data=self.box.data).stdout)
        self.assertIn("started again to decide by itself", log)

    def test_what_was_killed_is_named(self):
        _, _, log = self.ended("leaves", "prompt: Look, workspace: read")
        self.assertRegex(log, r"processes that the agent left running were ended with its sandbox: .*sleep 300")

    def test_the_second_attempt_is_told_what_the_check_said(self):
        view, task, log = self.ended("eager", "prompt: Do it, verify: 'echo reason-$((40 + 2)); false', retry: {max_attempts: 2}")
        self.assertEqual((view["state"], task["attempt"]), ("failed", 2), log)
        branches = git(self.repository, "for-each-ref", "--format=%(refname:short)", "refs/heads/ez").split()
        prompts = [git(self.repository, "show", f"{branch}:prompt.txt") for branch in branches if branch.endswith(("t.1", "t.2"))]
        self.assertEqual([text.count("reason-42") for text in prompts], [0, 1], branches)
        self.assertIn("is kept as commit", prompts[1])
        self.assertIn("reason-42", task["findings"])

    def test_the_repositorys_path_leads_to_the_workspace(self):
        view, _, log = self.ended("obeys", "prompt: 'Work in ${{ inputs.repo }}', verify: test -f here.txt")
        self.assertEqual(view["state"], "succeeded", log)
        self.assertEqual(git(self.repository, "show", f"{view['branch']}:here.txt"), "here\n")
        self.assertFalse((self.repository / "here.txt").exists())

    def test_mcp_servers_reach_an_agent_that_has_a_place_for_them(self):
        server = subprocess.Popen([sys.executable, "-B", str(ROOT / "tests/mcp/stateless_server.py"), "http"],
                                  stdout=subprocess.PIPE, text=True)
        self.addCleanup(server.wait)
        self.addCleanup(server.terminate)
        self.addCleanup(server.stdout.close)
        url = f"http://127.0.0.1:{server.stdout.readline().strip()}/mcp"
        view, _, log = self.ended("calls", f"prompt: Add, workspace: read, mcp: {{sums: {{url: '{url}', tools: [add]}}}}")
        self.assertEqual(view["state"], "succeeded", log)
        self.assertIn("2025-06-18 ['add'] sum 21", log)
        self.assertIn("Unknown tool: where", log)  # the task names one tool only

    def test_mcp_servers_are_refused_where_there_is_no_place(self):
        view, task, log = self.ended("plain", "prompt: Add, workspace: read, mcp: {sums: {command: [/no/such/server]}}")
        self.assertEqual((view["state"], task["attempt"]), ("failed", 1), log)
        self.assertIn("takes no MCP servers", task["error"]["message"])

    def test_a_subscription_goes_through_the_proxy_of_the_worker(self):
        run = self.begin("proxied", "prompt: Look, workspace: read")
        self.proxy.settimeout(60)
        with self.proxy.accept()[0] as asked, asked.makefile() as lines:
            self.assertEqual(lines.readline().split()[:2], ["CONNECT", "api.mine.example:443"])
        self.server.wait_for_run(run)

    def test_a_sign_in_stays_where_it_is(self):
        view, _, log = self.ended("signed", "prompt: Look, workspace: read")
        self.assertEqual(view["state"], "succeeded", log)
        kept = json.loads((self.home / ".mine/auth.json").read_text())
        self.assertEqual(kept, {"token": TOKEN, "turn": "new"})  # the agent renewed the person's own file
        self.assertIn("[redacted]", log)
        self.assertNotIn(TOKEN, log)
        self.assertIn("403", log)
        self.assertIn("the agent asked for evil.example:443, which its type does not name", log)
        for folder, _, files in os.walk(self.box.data):
            for name in files:
                self.assertNotIn(TOKEN.encode(), (Path(folder) / name).read_bytes(), f"{folder}/{name}")


if __name__ == "__main__":
    unittest.main()
