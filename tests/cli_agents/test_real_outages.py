"""The real command-line agents wait for their provider in every role."""
import sys
import unittest
from pathlib import Path

from packages import npm_agents

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "e2e"))
from outage_case import OutageCase  # noqa: E402


class ClaudeCode(OutageCase):
    agent = "claude-code"

    def shown_folders(self) -> list[Path]:
        return [npm_agents()]

    def test_every_role_waits(self):
        self.play_outages_of_every_role()


class Codex(ClaudeCode):
    agent = "codex"
    dialect = "openai-responses"


class GeminiCli(ClaudeCode):
    agent = "gemini-cli"
    dialect = "openai-chat"


if __name__ == "__main__":
    unittest.main()
