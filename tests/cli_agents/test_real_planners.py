"""Claude Code, Codex and Gemini CLI plan a goal with the tools of the MCP server `ez`, write its check and do its work."""
import json
import sys
import unittest
from pathlib import Path
from typing import Any

from packages import npm_agents

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "e2e"))
from goal_case import checked, requirement, task, writes_check  # noqa: E402
from goal_models import ModelGoalCase, calls, question, shell  # noqa: E402

TOKEN = "made-up-for-the-stand-in"


class Planners(ModelGoalCase):
    task_keys: dict[str, Any] = {}

    def shown_folders(self) -> list[Path]:
        return [npm_agents()]

    def play_plan(self) -> None:
        self.play({"plan": [calls(checked("A"), {"edit": "add_task", "id": "a", "run": "echo yes > A", "requirements": ["A"]}), "One file. Shall I proceed?"]},
                  task=self.task_keys)
        self.assertIn("One file.", self.end()["history"][0]["summary"])
        self.assertEqual((self.states(), self.model.turns("plan")), ({"A": "holds"}, [0, 1]))

    def play_every_role(self, asks: bool = True) -> None:
        """Without the gateway a program is not held after its question, so the number of its calls is not fixed."""
        self.play({"plan": [[shell("cat README.md")], calls(requirement("A"), task("a", "Z")), *[[question("Which word?", default="yes")]] * asks,
                            "The plan is complete.", calls(task("a", "A")), "One file."],
                   "check-A": [[shell(writes_check("true"))], "Written.", [shell(writes_check("grep -qx yes A"))]],
                   "a": [[("report_finding", {"text": "The plan has no B."}), shell("echo yes > A")]], "again": ["B is not needed."]},
                  top={"budget": {"cost_usd": 20}}, task=self.task_keys)
        self.end()
        self.assertEqual(self.states(), {"A": "holds"})
        self.assert_heard("plan", "# A repository", "there is no requirement Z", "no task that can run completes A", *["your default holds: yes"] * asks)
        self.assert_heard("check-A", "passes before any work")
        self.assert_heard("again", "The plan has no B.")
        self.assertNotIn("Mend the work", self.model.heard["plan"] + self.model.heard["check-A"])
        self.assertEqual([self.model.turns(name) for name in ("plan", "check-A")], [list(range(5 + asks)), [0, 1, 2, 3]])

    def play_spent_budget(self) -> None:
        self.model.output_tokens["a"] = 30_000
        self.play({"a": [[shell(f"echo {n}")] for n in range(20)]}, top={"budget": {"cost_usd": 2, "when_exceeded": "fail"}},
                  complete=True, plan=[checked("A"), task("a", "A")])
        run = self.end("failed")["run"]
        self.assertEqual((run["error"]["code"], run["goal"]["stop"]), ("GOAL_NOT_MET", "budget"))
        self.assertTrue(1_500_000 < sum(self.model.costs) <= run["cost_microusd"] <= 2_000_000, run)


class ClaudeCode(Planners):
    agent = "claude-code"

    def test_plans(self):
        self.play_plan()

    def test_has_every_role(self):
        self.play_every_role()

    def test_spends_the_budget(self):
        self.play_spent_budget()


class Codex(ClaudeCode):
    agent = "codex"
    dialect = "openai-responses"


class GeminiCli(Planners):
    agent = "gemini-cli"
    dialect = "openai-chat"

    def test_plans(self):
        self.play_plan()


class OnSubscription(Planners):
    """The ready-made type with a sign-in of its own, but with the stand-in in place of its vendor's hosts."""
    address = "127.0.0.2"  # which a sandbox reaches through its proxy

    def setUp(self) -> None:
        super().setUp()
        self.host = self.model.url.removeprefix("http://")
        self.task_keys = {"sandbox": {"network": [self.host]}}
        self.worker_variables = [f"HOME={self.box.root}", f"EZ_INTERNAL_HOSTS={self.host}", "HTTPS_PROXY=", "https_proxy=", "CLAUDE_CODE_OAUTH_TOKEN="]

    def sign_in(self, path: str, content: dict[str, Any]) -> None:
        (self.box.root / path).parent.mkdir()
        (self.box.root / path).write_text(json.dumps(content))

    def assert_signed_in(self) -> None:
        self.assertEqual({headers["authorization"] for _, headers, _ in self.model.seen}, {"Bearer " + TOKEN})
        self.assertEqual(self.server.run(self.run_id)["cost_microusd"], 0)


class ClaudeCodeSubscription(OnSubscription):
    agent = "claude-code-subscription"

    def type_keys(self) -> dict[str, Any]:
        return {"cli": {"hosts": ["vendor.invalid"], "env": {"ANTHROPIC_BASE_URL": self.model.url, "ANTHROPIC_DEFAULT_HAIKU_MODEL": "{model}"}}}

    def test_has_every_role(self):
        self.sign_in(".claude/.credentials.json", {"claudeAiOauth": {"accessToken": TOKEN, "refreshToken": TOKEN, "expiresAt": 1 << 42,
                                                                     "scopes": ["user:inference"], "subscriptionType": "max"}})
        self.play_every_role(asks=False)
        self.assert_signed_in()


class CodexSubscription(OnSubscription):
    agent = "codex-subscription"
    dialect = "openai-responses"

    def type_keys(self) -> dict[str, Any]:
        provider = f'[model_providers.own]\nname = "own"\nbase_url = "{self.model.url}/v1"\nrequires_openai_auth = true\n'
        return {"cli": {"hosts": ["vendor.invalid"], "files": {".codex/config.toml": (
            f'model_provider = "own"\ncheck_for_update_on_startup = false\nweb_search = "disabled"\n{provider}[analytics]\nenabled = false\n{{mcp}}')}}}

    def test_has_every_role(self):
        self.sign_in(".codex/auth.json", {"OPENAI_API_KEY": TOKEN})
        self.play_every_role(asks=False)
        self.assert_signed_in()


if __name__ == "__main__":
    unittest.main()
