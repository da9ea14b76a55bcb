"""Jobs are reviewed unless that is turned off, and a person's own agent gets the same review through MCP and the stop hook."""
import json
import subprocess
import unittest

from goal_case import checked, task
from goal_models import ModelGoalCase, calls, shell
from harness import EZ, PATIENCE, Sandbox, Server, ez, git, make_repository, wait_until
from llm_provider import SECRET, Provider
from mcp_stdio import connect, environment_of

SHOP = "def total(prices):\n    return sum(prices)\n"
FAULTY = "def total(prices):\n    return sum(prices[1:], prices[0])\n"
TEST = "import shop, unittest\n\nclass Shop(unittest.TestCase):\n    def test_total(self):\n        self.assertEqual(shop.total([1, 2]), 3)\n"
PROBE = {"file": "shop.py", "line": 2, "claim": "An empty cart crashes.", "script": "python3 -c 'import shop; assert shop.total([]) == 0'"}
FINDS = ("finish", {"summary": "Reviewed.", "output": {"summary": "One fault.", "probes": [PROBE]}})


class Reviewed(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.box = Sandbox()
        cls.addClassCleanup(cls.box.close)
        cls.provider = Provider([])
        cls.addClassCleanup(cls.provider.close)
        cls.box.data.mkdir()
        model = {"runner": "llm", "models": ["scripted-1"], "limits": {"max_output_tokens": 1000}}
        script = {"runner": "cli", "cli": {"command": ["sh", "-c", "echo 'TAX = 1' >> shop.py; echo Done.", "{prompt_file}"]}}
        (cls.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {"custom": script, "model": model}}))
        cls.server = Server(cls.box.data, agents=2, wrapper=["env", "EZ_TEST_KEY=" + SECRET], extra=[
            "--models", cls.provider.configure(cls.box.root), "--agent-types", "exec,custom,model"]).start()
        cls.addClassCleanup(cls.server.stop)
        wait_until(lambda: {"custom", "model"} <= {one["type"] for one in cls.server.call("GET", "/v1/agents")["items"]}, "the workers")

    def setUp(self):
        self.repository = make_repository(self.box.root / self._testMethodName)
        self.shop = self.repository / "shop.py"
        self.shop.write_text(SHOP)
        (self.repository / "test_shop.py").write_text(TEST)
        git(self.repository, "add", "-A")
        git(self.repository, "commit", "-qm", "A shop")
        self.provider.script[:] = [FINDS]
        self.provider.requests.clear()

    def do(self, *options: str, status: int = 0) -> str:
        self.provider.script[:] = [("run_command", {"command": "echo 'TAX = 1' >> shop.py"}), ("finish", {"summary": "Done."})]
        self.provider.requests.clear()
        self.provider.reviews.clear()
        done = ez("do", "Add a tax", "--verify", "test -s shop.py", *options, data=self.box.data, cwd=self.repository, timeout=3 * PATIENCE)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def hook(self, event: str, *options: str, variables: dict | None = None, **members) -> dict | None:
        text = json.dumps({"session_id": "one", "cwd": str(self.repository), "hook_event_name": event, **members})
        done = subprocess.run([EZ, "hook", "run", *options], input=text, env=environment_of(self.box.data) | (variables or {}),
                              text=True, capture_output=True, timeout=3 * PATIENCE)
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        return json.loads(done.stdout or "null")

    def test_a_job_and_its_follow_up_are_reviewed(self):
        for options, reviews in ((("--agent", "model", "--no-review"), 0), (("--agent", "model"), 1), (("--continue",), 1),
                                 (("--agent", "custom"), 0), (("--agent", "custom", "--reviewer", "model"), 1)):
            said = self.do(*options)
            self.assertEqual((len(self.provider.reviews), "not reviewed" in said), (reviews, options[-1] == "custom"), said)
        self.assertIn("as its job was", self.do("--continue", "--no-review", status=2))
        self.assertIn("turned off", self.do("--reviewer", "model", "--no-review", status=2))

    def test_the_tool_reviews_each_state_of_the_files_once(self):
        client = connect(self, self.box.data, self.repository)
        client.initialize()
        self.shop.write_text(FAULTY)
        said = client.call("review", request="Keep the type of the prices")
        run = said.split()[1].rstrip(":")
        for text in (client.wait(run), client.call("review", request="Keep the type of the prices"), client.call("review", target=run)):
            self.assertRegex(text, rf"(?s)^Review {run}: Needs review.*1\. .*shop.py:2: .*An empty cart.*After the change.*IndexError")
        self.assertEqual(len(self.provider.requests), 1)
        self.assertIn("Keep the type", json.dumps(self.provider.requests))
        self.shop.write_text(SHOP.replace("sum", "max"))
        git(self.repository, "commit", "-qam", "The dearest")
        run = client.call("review", target="HEAD~1..HEAD", probes=False).split()[1].rstrip(":")
        self.assertRegex(client.wait(run), r"(?s)^Review \w+: Failed.*test_total")
        self.assertIn("nothing to review", client.call("review", target="HEAD..HEAD"))
        self.assertIn("no branch", client.call("review", target="nowhere", fails=True))

    def test_the_hook_reviews_one_turn_once(self):
        (self.repository / "mine.py").write_text("UNFINISHED = 1\n")
        self.assertIsNone(self.hook("UserPromptSubmit", prompt="What is this?") or self.hook("Stop"))
        self.hook("UserPromptSubmit", prompt="Keep the type of the prices")
        self.shop.write_text(FAULTY)
        git(self.repository, "commit", "-qam", "By the agent")
        self.assertIsNone(self.hook("Stop", stop_hook_active=True) or self.hook("Stop", variables={"EZ_TASK": "change"}))
        self.assertIsNone(self.hook("Stop", session_id="another") or self.hook("Stop", cwd=str(self.box.root)))
        answer = self.hook("Stop")
        self.assertEqual(answer.get("decision"), "block", answer)
        self.assertIn("An empty cart", answer["reason"])
        self.assertIn("Keep the type", json.dumps(self.provider.requests))
        self.assertNotIn("UNFINISHED", json.dumps(self.provider.requests))
        self.assertIsNone(self.hook("Stop"))
        self.assertEqual(git(self.repository, "status", "--short").strip(), "?? mine.py")

    def test_the_hook_leaves_older_commits_alone_and_never_blocks_for_its_own_trouble(self):
        git(self.repository, "checkout", "-qb", "old")
        self.shop.write_text(FAULTY)
        subprocess.run(["env", "GIT_COMMITTER_DATE=2020-01-01T00:00:00Z", "git", "-c", "user.name=A", "-c", "user.email=a@example.org",
                        "commit", "-qam", "Long ago"], cwd=self.repository, check=True)
        self.hook("UserPromptSubmit", prompt="Go to main")
        git(self.repository, "checkout", "-q", "main")
        self.assertIsNone(self.hook("Stop"))
        self.hook("UserPromptSubmit", prompt="Change it")
        self.shop.write_text(FAULTY)
        self.assertEqual(list(self.hook("Stop", "--agent", "nobody")), ["systemMessage"])
        with open(self.repository / "dump", "wb") as dump:
            dump.truncate(33 << 20)
        self.assertIn("neither tracked nor ignored", self.hook("UserPromptSubmit", prompt="Go on")["systemMessage"])

    def test_the_hook_does_not_block_for_a_check_that_failed_before(self):
        (self.repository / "test_shop.py").unlink()
        for command in ("a-missing-tool", "exit 1"):
            (self.repository / "Makefile").write_text(f"test:\n\t{command}\n")
            self.hook("UserPromptSubmit", prompt="Add a tax")
            self.shop.write_text(self.shop.read_text() + "TAX = 1\n")
            answer = self.hook("Stop", "--agent", "none")
            self.assertEqual(list(answer), ["systemMessage"], answer)

    def test_installing_the_hook_keeps_other_settings(self):
        def setup(*words: str) -> int:
            return subprocess.run([EZ, "hook", *words, "claude"], env=environment_of(self.box.data), stdin=subprocess.DEVNULL, capture_output=True).returncode

        file = self.box.root / "home/.claude/settings.json"
        self.assertEqual((setup("install"), file.exists(), setup("uninstall"), list(file.parent.iterdir())), (0, True, 0, []))
        own = {"model": "opus", "hooks": {"Stop": [{"hooks": [{"type": "command", "command": "say done"}]}]}}
        for rewritten in (False, True):
            file.write_text(original := json.dumps(own, indent=4))
            self.assertEqual((setup("install"), setup("install", "--budget", "1")), (0, 0))
            self.assertEqual((file.read_text().count("hook run"), file.read_text().count("--budget")), (2, 2))
            if rewritten:
                file.write_text(json.dumps(json.loads(file.read_text()), indent=2))
            self.assertEqual((setup("uninstall"), json.loads(file.read_text())), (0, own))
            self.assertTrue(rewritten or file.read_text() == original)
        for broken in ('{"hooks": {"Stop": 1}}', '{"hooks": []}', "{"):
            file.write_text(broken)
            self.assertEqual((setup("install"), file.read_text()), (2, broken))


class ReviewedGoal(ModelGoalCase):
    def test_a_finding_that_is_left_goes_to_the_planner(self):
        (self.repository / "shop.py").write_text(SHOP)
        git(self.repository, "add", "-A")
        git(self.repository, "commit", "-qm", "A shop")
        self.model.scripts = {"plan": [calls(checked("A"), task("a", "A"))], "a": [[shell(f"echo yes > A; printf '{FAULTY}' > shop.py")]],
                              "review": [[FINDS]], "again": [calls({"edit": "drop_task", "id": "a"}, task("b", "A"))], "b": [[shell("echo yes > A")]]}
        self.serve()
        wait_until(lambda: self.agent in str(self.server.call("GET", "/v1/agents")), "the worker")
        self.ez("goal", "Files say yes", "--agent", self.agent, "--yes")
        self.assert_heard("again", "An empty cart")
        self.assertEqual(git(self.repository, "diff", "main", "ez/r1", "--", "shop.py"), "")


if __name__ == "__main__":
    unittest.main()
