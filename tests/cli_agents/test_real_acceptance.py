"""Claude Code, Codex and Gemini CLI try a scenario through the MCP server `product`, and their steps are replayed."""
import sys
import unittest
from pathlib import Path

from packages import npm_agents

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "e2e"))
from acceptance_case import ADDS, FORM, AcceptanceCase, adding, page  # noqa: E402


class Tries:
    def shown_folders(self):
        return [*super().shown_folders(), npm_agents()]

    def test_its_steps_are_replayed(self):
        scripts = {"form": [page(FORM)], "try-adds": [*([step] for step in adding()), self.verdict("holds")]}
        self.assert_merged(self.work(scripts, {"id": "form", "accept": [ADDS]})["form"])
        self.assertEqual("".join(self.scripts_on_branch().values()).count("\nawait "), 4)


class ClaudeCode(Tries, AcceptanceCase):
    agent = "claude-code"


class Codex(Tries, AcceptanceCase):
    agent = "codex"
    dialect = "openai-responses"


class GeminiCli(Tries, AcceptanceCase):
    agent = "gemini-cli"
    dialect = "openai-chat"


if __name__ == "__main__":
    unittest.main()
