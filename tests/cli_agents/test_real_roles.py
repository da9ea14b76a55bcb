"""The model, effort and tools of each role with Claude Code and Codex. Sign-ins come last, because they leave the network for good."""
import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "e2e"))
from roles_case import RolesCase  # noqa: E402
from strict_provider import Run, Say, Use, in_order  # noqa: E402

TOOLS = {"Agent", "Bash", "Edit", "NotebookEdit", "Read", "SendMessage", "Skill", "TaskStop", "Write"}


def own_tools(entry) -> set[str]:
    return {name for name in entry.tools if not name.startswith("mcp__")}


class ClaudeCode(RolesCase):
    agent = "claude-code"

    def test_skills_subagents_and_mcp_work_and_the_built_in_agent_reviews(self):
        skill = self.home / ".claude/skills/totals/SKILL.md"
        skill.parent.mkdir(parents=True)
        skill.write_text("---\nname: totals\ndescription: About totals\n---\nCount in cents.\n")
        author = in_order(author=[Use([("Skill", {"skill": "totals"}), ("mcp__ez__search_lessons", {"query": "totals"}),
                                       ("Agent", {"description": "Look", "prompt": "Find the total.", "run_in_background": False})]), Run(self.work.change)])
        heard = []

        def script(call):
            heard.append(call.text)
            return Say("It is in line two.") if "Find the total." in call.first_text else author(call)
        self.provider.script = script
        self.player.variables["CLAUDE_CODE_EFFORT_LEVEL"] = "low"
        self.do("--agent", "claude-code//xhigh")
        self.assert_used(author="claude-opus-5-6 xhigh", reviewer="claude-sonnet-5-6 high")
        self.assertEqual(own_tools(self.provider.bill[0]), TOOLS)
        self.assertIn("run_command", self.provider.bill[-1].tools)
        for result in ("Count in cents.", "Nothing was found.", "It is in line two."):
            self.assertIn(result, "".join(heard))


class Codex(RolesCase):
    agent = "codex"

    def test_a_named_program_reviews_and_a_follow_up_keeps_the_effort(self):
        self.do("--agent", "codex/gpt-6-astra/xhigh", "--reviewer", "codex")
        self.assert_costs_by_role()
        self.assert_follow_up_keeps_the_cache()
        self.assert_used(author="gpt-6-astra xhigh", reviewer="gpt-6.1-sol high")


class SignedInClaudeCode(RolesCase):
    agent, middle, own = "claude-code-subscription", "claude-sonnet-5-6", "claude-opus-5-6"

    def setUp(self):
        super().setUp()
        self.player.variables["CLAUDE_CODE_EFFORT_LEVEL"] = "low"

    def test_the_program_reviews_on_the_middle_model(self):
        self.do()
        self.assert_used(author=f"{self.own} low", reviewer=f"{self.middle} high")
        self.assert_costs_by_role()
        self.assert_follow_up_keeps_the_cache()
        if "claude" in self.agent:
            self.assertEqual(own_tools(self.provider.bill[0]), TOOLS)

    def test_a_plan_without_the_middle_model(self):
        self.withhold("sonnet")
        self.withhold("-sol")
        self.assertIn(f"{self.middle}/high failed", self.do())
        self.assert_used(author=f"{self.own} low", reviewer=f"{self.own} high")


class SignedInCodex(SignedInClaudeCode):
    agent, middle, own = "codex-subscription", "gpt-6.1-sol", "gpt-6-astra"

    def setUp(self):
        super().setUp()
        (self.home / ".codex/config.toml").write_text(f'model = "{self.own}"\nmodel_reasoning_effort = "low"\n')


if __name__ == "__main__":
    unittest.main()
