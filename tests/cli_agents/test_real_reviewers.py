"""Claude Code and Codex review their own type's work with /ez/probe, and fix what it shows."""
import json
import sys
import unittest
from pathlib import Path

from packages import npm_agents

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "e2e"))
from goal_models import ModelGoalCase, shell  # noqa: E402
from harness import ez, git  # noqa: E402
from scripted_agents import answers  # noqa: E402
from test_probes import EMPTY, FAULTY, FIX, KEEP, OLD, VERIFY  # noqa: E402


class ClaudeCode(ModelGoalCase):
    agent = "claude-code"

    def shown_folders(self) -> list[Path]:
        return [npm_agents()]

    def review(self, turns: list) -> dict:
        (self.repository / "shop.py").write_text(OLD)
        git(self.repository, "add", "-A")
        git(self.repository, "commit", "-qm", "a shop")
        self.model.scripts = {"a": [[shell(FAULTY)], "Rounded.", [shell(FIX + KEEP)], "Fixed."], "review": turns}
        self.serve()
        self.server.register(json.dumps({"name": "x", "repository": str(self.repository), "budget": {"cost_usd": 4}, "tasks": [
            {"id": "a", "agent": {"type": self.agent}, "prompt": "Do a.", "verify": VERIFY, "review": {"probes": True}}]}))
        run = self.server.wait_for_run(self.server.start_run("x"), 400)
        self.log = ez("logs", run["id"], "a", data=self.box.data).stdout
        self.assertEqual(run["state"], "succeeded", self.log)
        return run["tasks"][0]["evidence"]["review"]

    def test_finds_a_fault_and_is_reminded_of_its_answer(self):
        found = answers({"summary": "It rounds.", "probes": [{"script": EMPTY, "file": "shop.py", "line": 2, "claim": "mean([]) raises"}]})
        review = self.review([[shell(f"git show $EZ_BASE:shop.py > /dev/null && /ez/probe <<'END'\n{EMPTY}\nEND")], "It raises.", [shell(found)]])
        self.assertEqual(review.get("probes"), {"tried": 1, "handed_in": 1, "reproduced": 1, "fixed": 1}, self.log)
        self.assert_heard("review", "Probe 1, reproduced")
        self.assert_heard("a", "ZeroDivisionError")
        self.assertGreater(review["cost_microusd"], 0)

    def test_is_stopped_at_the_budget(self):
        self.model.output_tokens["review"] = 30_000
        review = self.review([[shell(f"echo {n}")] for n in range(40)])
        self.assertIn("BUDGET_EXCEEDED", review["reason"])
        self.assertLessEqual(review["cost_microusd"], 4_000_000)


class Codex(ClaudeCode):
    agent = "codex"
    dialect = "openai-responses"


if __name__ == "__main__":
    unittest.main()
