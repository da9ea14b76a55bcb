"""The real Claude Code, Codex and Gemini CLI as the person's own agent: after `ez mcp install`, they hand work to ez.

No server runs beforehand, so ez's agents get their key only if the installed entry forwards it. Models are the strict stand-in."""
import json
import re
import subprocess
import sys
import threading
import unittest
from pathlib import Path

from packages import npm_agents
from provider import SECRET, Provider

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "e2e"))
from harness import EZ, Sandbox, Server, ez, git, make_repository, wait_until  # noqa: E402

SENTENCE = "Have ez write the missing files."
CHECK = """import pathlib, unittest
class Files(unittest.TestCase):
    def test_each_has_its_name(self):
        for file in pathlib.Path().glob("*.word"):
            self.assertEqual(file.read_text().strip(), file.stem)
"""
WORDS = ["one", "three", "two"]
THREE_TASKS = {"tasks": [{"prompt": f"Create {word}.word"} for word in WORDS], "agent": "claude"}


class CallerModel(Provider):
    """The model of the person's agent. It knows the run and the branch only from ez's answers."""

    def __init__(self, work: dict):
        super().__init__([])
        self.work = work
        self.waits = True

    def reply(self, offered, results, text):
        tools = {re.sub("^mcp_+ez_+", "", name): name for name in offered if name}
        if "start" not in tools and "ToolSearch" in tools and results == 0:  # Claude Code loads MCP tools on demand
            return "I load the tools.", [("ToolSearch", {"query": "select:mcp__ez__start,mcp__ez__wait,mcp__ez__result"})]
        if "start" not in tools:
            return "There are no tools of ez.", []
        if "I hand it over." not in text:
            return "I hand it over.", [(tools["start"], self.work)]
        run = re.search(r"Run (r\d+) started", text)
        if run is None or results > 10:
            return "It went wrong: " + text[-3000:], []
        if not self.waits:
            return "It has started.", []
        if f"Run {run[1]} succeeded" not in text:
            return "I wait.", [(tools["wait"], {"run": run[1]})]
        if "I read the result." not in text:
            return "I read the result.", [(tools["result"], {"run": run[1]})]
        return "The work is on " + re.findall(r"work of the branch (ez/[\w/-]+)", text)[-1], []


class WorkerModel(Provider):
    """The model of ez's agents: the built-in one, or Claude Code."""

    held: threading.Event | None = None

    def reply(self, offered, results, text):
        if self.held:
            self.held.wait()
        shell = next((name for name in ("run_command", "Bash") if name in offered), None)
        if shell and results == 0:
            word = re.search(r"Create (\w+)\.word", text)[1]
            return "I write it.", [(shell, {"command": f"echo {word} > {word}.word"})]
        return "It is written.", [("finish", {"summary": "It is written."})] if "finish" in offered else []


class CallingEz(unittest.TestCase):
    def prepare(self, work: dict):
        programs = npm_agents()
        self.box = Sandbox()
        self.addCleanup(self.box.close)
        self.caller, self.workers = CallerModel(work), WorkerModel([])
        self.addCleanup(self.caller.close)
        self.addCleanup(self.workers.close)
        self.home = self.box.root / "home"
        self.home.mkdir()
        self.box.data.mkdir()
        providers = {"anthropic": {"base_url": self.workers.url + "/v1"}, "gemini": {"enabled": False}}
        (self.box.data / "models.yaml").write_text(json.dumps({"providers": providers}))
        self.addCleanup(ez, "down", data=self.box.data)
        self.repository = make_repository(self.box.root / "project")
        (self.repository / "test_files.py").write_text(CHECK)
        (self.repository / ".gitignore").write_text("__pycache__\n")
        git(self.repository, "add", "-A")
        git(self.repository, "commit", "-qm", "Check the files")
        self.environment = {"HOME": str(self.home), "PATH": f"{programs}/bin:{programs}/node_modules/.bin:/usr/bin:/bin", "LANG": "C.UTF-8",
                            "EZ_DATA": str(self.box.data), "ANTHROPIC_API_KEY": SECRET,
                            "HTTPS_PROXY": self.caller.url, "NO_PROXY": "127.0.0.1,localhost"}  # side calls to vendors end here

    def type(self, *command: str, **variables: str) -> str:
        done = subprocess.run(command, cwd=self.repository, env=self.environment | variables, text=True, timeout=600,
                              stdin=subprocess.DEVNULL, capture_output=True)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def settings(self, name: str, text: str):
        (self.home / name).parent.mkdir()
        (self.home / name).write_text(text)

    def install_and_ask_claude(self) -> str:
        self.type(EZ, "mcp", "install", "claude")
        return self.type("claude", "-p", SENTENCE, "--permission-mode", "default", "--allowedTools", "mcp__ez",
                         ANTHROPIC_BASE_URL=self.caller.url, CLAUDE_CODE_DISABLE_NONESSENTIAL_TRAFFIC="1")

    def install_and_ask_codex(self) -> str:
        self.environment["CODEX_HOME"] = str(self.home / "work")
        self.settings("work/config.toml", f"""model = "scripted-1"  # the stand-in
model_provider = "one"
features.omit_skill_descriptions = false  # by default it offers a skill by its name alone
web_search = "disabled"
analytics.enabled = false
features.plugins = false
model_providers.one = {{name = "one", base_url = "{self.caller.url}/v1", wire_api = "responses"}}
""")
        self.type(EZ, "mcp", "install", "codex")
        return self.type("codex", "exec", "-c", 'mcp_servers.ez.default_tools_approval_mode="approve"', SENTENCE)

    def assert_checked_branch(self, said: str, words: list[str]):
        self.assertEqual(self.caller.refused + self.workers.refused, [])
        self.assertIn("The work is on ", said)
        branch = re.search(r"The work is on (\S+)", said)[1]
        self.assertEqual(git(self.repository, "diff", "--name-only", "main", branch).split(), [word + ".word" for word in words])
        self.assertEqual(git(self.repository, "status", "--short"), "")
        run = json.loads(self.type(EZ, "show", "r1", "--json"))
        self.assertEqual((run["state"], run["branch"]), ("succeeded", branch))
        self.assertEqual({headers["x-api-key"] for _, headers, _ in self.workers.seen}, {SECRET})
        # The model was offered the skill, and was shown the check and the diff.
        read = json.dumps([body for _, _, body in self.caller.seen])
        for text in ["Hand coding work to ez, which runs agents in sandboxes", "python3 -m unittest", *("+" + word for word in words)]:
            self.assertTrue(text in read, text)
        self.assertFalse(SECRET in read)

    def test_from_an_empty_home_one_sentence_gives_a_checked_branch(self):
        self.prepare({"prompt": "Create one.word"})
        self.assert_checked_branch(self.install_and_ask_claude(), ["one"])

        # Claude Code has rewritten its settings since.
        settings = json.loads((self.home / ".claude.json").read_text())
        del settings["mcpServers"]
        self.type(EZ, "mcp", "uninstall", "claude")
        self.assertEqual(json.loads((self.home / ".claude.json").read_text()), settings)

    def test_the_stop_hook_tells_claude_code_a_fault_once(self):
        def reply(offered, results, text):
            heard = text.count("Stop hook feedback")
            if "Bash" in offered and results == heard:  # it never gets it right
                return "I write it.", [("Bash", {"command": f"echo wrong{heard} > one.word"})]
            return f"Told {heard} time(s), of the test: {'test_each_has_its_name' in text}", []

        self.prepare({})
        self.caller.reply = reply
        self.type(EZ, "hook", "install", "claude", "--agent", "none")
        said = self.type("claude", "-p", "Create one.word", "--permission-mode", "default", "--allowedTools", "Bash",
                         ANTHROPIC_BASE_URL=self.caller.url, CLAUDE_CODE_DISABLE_NONESSENTIAL_TRAFFIC="1")
        self.assertIn("Told 1 time(s), of the test: True", said)
        self.assertEqual((self.caller.refused, self.workers.seen), ([], []))
        self.assertIn("RUN_NOT_FOUND", ez("show", "r2", data=self.box.data).stderr)

    def test_three_tasks_of_claude_code(self):
        self.prepare(THREE_TASKS)
        self.environment["CLAUDE_CONFIG_DIR"] = str(self.home / "work")
        self.assert_checked_branch(self.install_and_ask_claude(), WORDS)

    def test_three_tasks_of_codex(self):
        self.prepare(THREE_TASKS)
        self.assert_checked_branch(self.install_and_ask_codex(), WORDS)

    def test_three_tasks_of_gemini_cli(self):
        self.prepare(THREE_TASKS)
        # The stand-in does not speak Gemini's dialect: the gateway of a second server translates.
        gateway = Server(self.box.root / "gateway", wrapper=["env", "EZ_TEST_KEY=" + SECRET],
                         extra=["--models", self.caller.configure(self.box.root, "openai-chat")]).start()
        self.addCleanup(gateway.stop)
        key = ez("secrets", "generate", "one", data=gateway.data).stdout.strip()
        self.settings(".gemini/settings.json", """{
  "security": {"auth": {"selectedType": "gemini-api-key"}},
  "privacy": {"usageStatisticsEnabled": false} // no reports
}""")
        self.type(EZ, "mcp", "install", "gemini")
        said = self.type("gemini", "--prompt", SENTENCE, "--model", "scripted-1", "--approval-mode", "yolo", HTTPS_PROXY="",
                         GOOGLE_GEMINI_BASE_URL=gateway.url, GEMINI_API_KEY=key, GEMINI_CLI_TRUST_WORKSPACE="true")
        self.assert_checked_branch(said, WORDS)

    def test_three_tasks_go_on_after_the_caller_has_quit(self):
        for ask in (self.install_and_ask_claude, self.install_and_ask_codex):
            with self.subTest(ask.__name__):
                self.prepare(THREE_TASKS)
                self.caller.waits, self.workers.held = False, threading.Event()
                self.addCleanup(self.workers.held.set)
                self.assertIn("It has started.", ask())
                self.workers.held.set()
                # `ez show` starts no server.
                wait_until(lambda: json.loads(self.type(EZ, "show", "r1", "--json"))["state"] == "succeeded", "the run", pause_s=0.5)


if __name__ == "__main__":
    unittest.main()
