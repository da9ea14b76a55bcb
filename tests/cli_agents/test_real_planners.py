"""Claude Code, Codex and Gemini CLI plan a goal with the tools of the MCP server `ez`, write its check and do its work."""
import sys
import unittest
from pathlib import Path

from packages import npm_agents

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "e2e"))
from goal_case import checked, requirement, task, writes_check  # noqa: E402
from goal_models import ModelGoalCase, calls, question, shell  # noqa: E402


class Planners(ModelGoalCase):
    def shown_folders(self) -> list[Path]:
        return [npm_agents()]

    def play_plan(self) -> None:
        self.play({"plan": [calls(checked("A"), {"edit": "add_task", "id": "a", "run": "echo yes > A", "requirements": ["A"]}), "One file. Shall I proceed?"]})
        self.assertIn("One file.", self.end()["history"][0]["summary"])
        self.assertEqual((self.states(), self.model.turns("plan")), ({"A": "holds"}, [0, 1]))

    def play_every_role(self) -> None:
        self.play({"plan": [[shell("cat README.md")], calls(requirement("A"), task("a", "Z")), [question("Which word?", default="yes")],
                            "The plan is complete.", calls(task("a", "A")), "One file."],
                   "check-A": [[shell(writes_check("true"))], "Written.", [shell(writes_check("grep -qx yes A"))]],
                   "a": [[("report_finding", {"text": "The plan has no B."}), shell("echo yes > A")]], "again": ["B is not needed."]},
                  top={"budget": {"cost_usd": 20}})
        self.end()
        self.assertEqual(self.states(), {"A": "holds"})
        self.assert_heard("plan", "# A repository", "there is no requirement Z", "no task that can run completes A", "your default holds: yes")
        self.assert_heard("check-A", "passes before any work")
        self.assert_heard("again", "The plan has no B.")
        self.assertNotIn("without weakening the check", self.model.heard["plan"] + self.model.heard["check-A"])
        self.assertEqual([self.model.turns(name) for name in ("plan", "check-A")], [list(range(6)), [0, 1, 2, 3]])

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


if __name__ == "__main__":
    unittest.main()
