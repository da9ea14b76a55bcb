"""What the built-in agent's tools tell a model, with real git, a real sandbox and the gateway."""
import json
import unittest

from harness import Sandbox, Server, git, make_repository
from llm_provider import SECRET, Provider

FINISH = ("finish", {"summary": "done"})
SERVE = "python3 -m http.server 18473 --bind 127.0.0.1"
CALL = "(exec 3<>/dev/tcp/127.0.0.1/18473 && printf 'GET /asked HTTP/1.0\\r\\n\\r\\n' >&3 && cat <&3)"


def shell(command: str, **more) -> tuple:
    return "run_command", {"command": command, **more}


class AgentToolsTest(unittest.TestCase):
    def setUp(self):
        box = Sandbox()
        self.addCleanup(box.close)
        self.repository = make_repository(box.root / "repo")
        self.provider = Provider([])
        self.addCleanup(self.provider.close)
        box.data.mkdir()
        (box.data / "agents.yaml").write_text("version: 1\ntypes: {tester: {runner: llm, models: [scripted-1], effort: high}}")
        self.server = Server(box.data, agents=1, wrapper=["env", "EZ_TEST_KEY=" + SECRET],
                             extra=["--models", self.provider.configure(box.root), "--agent-types", "exec,tester"]).start()
        self.addCleanup(self.server.stop)

    def play(self, script: list, state: str = "succeeded", **task) -> list:
        self.provider.script[:] = [*script, FINISH]
        self.provider.requests.clear()
        self.server.register(json.dumps({
            "name": "tools", "repository": "${{ inputs.repo }}", "inputs": {"repo": {"type": "git"}},
            "tasks": [{"id": "t", "agent": {"type": "tester"}, "prompt": "Work.", "retry": {"max_attempts": 1}, "on_failure": "fail", **task}]}))
        run = self.server.start_run("tools", {"repo": str(self.repository)})
        view = self.server.wait_for_run(run)
        self.task = self.server.call("GET", f"/v1/runs/{run}/tasks/t")
        self.assertEqual(view["state"], state, (self.task, self.provider.told()))
        blocks = [request["messages"][-1]["content"][-1] for request in self.provider.requests[1:]]
        return [block.get("content") or block["text"] for block in blocks]

    def test_ignored_and_installed_files_are_hidden_unless_named(self):
        (self.repository / ".ez").mkdir()
        (self.repository / ".ez/environment.yaml").write_text("setup: mkdir -p node_modules/m && echo $((6*7)) > node_modules/m/i.js")
        (self.repository / ".gitignore").write_text("*.log\n!kept.log\nout/\n")
        (self.repository / "tracked.log").write_text("42\n")
        git(self.repository, "add", "-f", ".")
        git(self.repository, "commit", "-m", "more")
        find = {"pattern": "^42$", "context": 0}
        told = self.play([
            shell("mkdir -p new/out env; echo '*' > env/.gitignore; echo 42 | tee new/{a,b.log,kept.log,out/c} env/d"),
            ("search", find), ("list_files", {}), ("search", {**find, "folder": "node_modules/m"}),
            ("search", {**find, "folder": "env"}), ("list_files", {"glob": "**/out/*"})])
        self.assertEqual(told[1], "new/a:1: 42\nnew/kept.log:1: 42\ntracked.log:1: 42\n")
        self.assertIn("tracked.log\n[ignored unless given as folder: env/, new/b.log, new/out/, node_modules/]", told[2])
        self.assertEqual(told[3:], ["node_modules/m/i.js:1: 42\n", "env/d:1: 42\n", "new/out/c\n"])

    def test_a_server_lives_between_commands_and_not_in_the_check(self):
        for network in (False, True):
            told = self.play([
                shell(SERVE, background=True), shell(f"until {CALL}; do :; done", timeout_s=60), ("process", {"id": 1, "stop": True}),
                shell(CALL), ("process", {"id": 1}), shell("echo early; exit 3", background=True), shell(SERVE + " &", background=True),
                ("process", {"id": 3})], verify=f"if {CALL}; then exit 1; fi", sandbox={"network": network})
            for text, expected in zip(told, ["process 1: running", "404", "(?s)process 1: stopped.*GET /asked", "refused", "no such process",
                                             "process 2: exit status 3.*\nearly", "process 3: running", "process 3: running"], strict=True):
                self.assertRegex(text, expected)

    def test_background_commands_are_bounded(self):
        told = self.play([*[shell("python3 -m http.server 0 --bind 127.0.0.1", background=True)] * 5, ("process", {"id": 1, "stop": True}),
                          shell("for n in 1 2 3; do head -c 9M /dev/zero > $n; done", background=True)], "failed", sandbox={"disk_mb": 10})
        self.assertIn("first stop one of these: 1 2 3 4", told[4])
        self.assertIn("DISK_LIMIT", str(self.task))

    def test_commands_and_checks_give_plain_text(self):
        paint = r"printf '\033[31mred\033[0m\r\n'; printf '%s\r' $(seq 20000); echo ready"
        told = self.play([shell(paint), FINISH, shell("touch good")], verify=paint + "; test -f good")
        self.assertEqual(told[0], "exit status 0\nred\nready\n")
        self.assertIn("\nred\nready", told[1])

    def test_effort_and_reply_size_arrive_and_fit_a_small_budget(self):
        self.play([])
        self.assertEqual([self.provider.requests[0][key] for key in ("max_tokens", "output_config")], [32000, {"effort": "high"}])
        self.play([shell("true")], budget={"cost_usd": 0.05})
        self.assertLess(self.provider.requests[0]["max_tokens"], 5000)


if __name__ == "__main__":
    unittest.main()
