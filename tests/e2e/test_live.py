"""The program behind `make live`, with a stand-in for the model and a tiny problem."""
import json
import os
import shutil
import subprocess
import sys
import unittest

from harness import ROOT, Sandbox, ez
from llm_provider import SECRET, Provider
from tiny_problem import SOLUTIONS, write_tiny_problem

SHOP = "require('http').createServer((request, response) => response.end(%s)).listen(process.env.PORT, 'localhost')"
TINY_BENCH = {
    "tasks.jsonl": '{"description": "Each page shows its path."}',
    "package.json": '{"dependencies": {}, "devDependencies": {}}',
    "playwright.config.js": "module.exports = {testDir: 'test', timeout: 120000, use: {baseURL: `http://localhost:${process.env.EVAL_PROJECT_PORT}`}}",
    "src-init/readme.md": "No libraries.",
    "src/index.js": SHOP % "request.url.replace('broken', '')",
    "test/task-1.spec.js": """const {test, expect} = require('@playwright/test')
        for (const path of ['/cart', '/hidden_page', '/broken']) test(path, async ({page}) => {
          await page.goto(path)
          expect(await page.textContent('body')).toBe(path)
        })"""}


def checkpoint(name, check, program, path="greet.py"):
    """The calls of the planner, and then those of the implementer."""
    return [("add_requirement", {"id": name, "text": "It greets.", "check": check}),
            ("add_task", {"id": "greet", "prompt": f"Write {path}.", "requirements": [name]}), ("finish", {"summary": "Planned."}),
            ("write_file", {"path": path, "content": program}), ("finish", {"summary": "Written."})]


class LiveTest(unittest.TestCase):
    def setUp(self):
        self.box = Sandbox()
        self.addCleanup(self.box.close)
        self.addCleanup(ez, "down", data=self.box.data)
        self.box.data.mkdir()
        write_tiny_problem(self.box.root)
        self.problem = ["--data", self.box.root, "--problems", "greeter", "--out", self.box.root / "out"]

    def live(self, *arguments, status, **variables):
        kept = {name: value for name, value in os.environ.items() if name.startswith("EZ_")}
        done = subprocess.run([sys.executable, "-B", ROOT / "bench/live.py", *arguments], capture_output=True, text=True, timeout=600, env={
            **kept, "PATH": "/usr/bin:/bin", "HOME": str(self.box.root / "home"), "EZ_DATA": str(self.box.data), **variables})
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def model(self, calls):
        provider = Provider(calls)
        self.addCleanup(provider.close)
        provider.configure(self.box.data)
        (self.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {"mine": {"runner": "llm", "models": ["scripted-1"]}}}))
        return provider

    @unittest.skipUnless(shutil.which("npm") and shutil.which("chromium"), "needs npm and chromium")
    def test_the_shop_is_scored_by_the_tests_that_pass_on_its_reference(self):
        for name, text in TINY_BENCH.items():
            file = self.box.root / "projects/expressjs" / name
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_text(text)
        provider = self.model(checkpoint("R1", "grep cart index.js", SHOP % "'/cart'", "index.js"))
        npm = {name: value for name, value in os.environ.items() if name.upper().startswith(("NODE_", "NPM_", "HTTPS_PROXY"))}
        said = self.live("--shop", self.box.root, "--out", self.box.root / "out", "--budget", "2", "--agent", "mine", status=0, EZ_TEST_KEY=SECRET, **npm)
        self.assertRegex(said, r"shop +r1 met +1/1 +1/2 +1 ")
        self.assertIn("Each page shows its path.", json.dumps(provider.requests))
        self.assertNotIn("hidden_page", json.dumps(provider.requests))

    def test_the_scorecard_counts_a_goal_that_is_met_while_a_hidden_test_fails(self):
        provider = self.model(checkpoint("R1", "python3 greet.py Ada | grep Ada", SOLUTIONS[0]) +
                              checkpoint("R2", "python3 greet.py --loud Ada | grep ADA", SOLUTIONS[1].replace("HELLO", "HI")))
        said = self.live(*self.problem, "--budget", "2", "--agent", "mine", status=0, EZ_TEST_KEY=SECRET)
        self.assertRegex(said, r"greeter 1 +r1 met +1/1 +2/2 +0 +1 +\$0.00 +\d+m\d\ds\ngreeter 2 +r2 met +2/2 +2/3 +1 +1 .*\nall +2/2 met +3/3 +4/5 +1 +2 ")
        told = json.dumps(provider.requests)
        self.assertIn("`python3 greet.py` shouts", told)
        self.assertEqual([text for text in ("hidden_greeting", "A note for people") if text in told], [])
        self.assertRegex(told, r"\$1.00 of the budget were left.*\$1.99 of the budget were left")

    def test_it_says_what_is_missing_before_anything_is_spent(self):
        self.assertIn("git clone", self.live("--budget", "2", status=1))
        self.assertIn("has to be a clone", self.live("--budget", "2", "--shop", self.box.root, status=1))
        self.assertIn("BUDGET=", self.live(*self.problem, status=1))
        self.assertIn("has no problem code_search", self.live("--budget", "2", "--data", self.box.root, status=1))
        self.assertIn("ANTHROPIC_API_KEY", self.live(*self.problem, "--budget", "2", status=1))


if __name__ == "__main__":
    unittest.main()
