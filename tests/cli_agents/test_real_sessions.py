"""Claude Code, Codex and Gemini CLI ask, are told and are killed, and go on with their sessions. EZ_KILLS: how many kills of each."""
import os
import sys
import unittest
from pathlib import Path

from packages import npm_agents

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "e2e"))
from talking import Talking  # noqa: E402


class ClaudeCode(Talking):
    agent = "claude-code"

    def shown(self) -> list[Path]:
        return [npm_agents()]

    def test_question_and_message(self) -> None:
        self.play_question_and_message()

    def test_kills_in_a_row(self) -> None:
        self.play_kills_in_a_row()

    @unittest.skipUnless(os.environ.get("EZ_PREVIOUS"), "a part of the soak: set EZ_PREVIOUS")
    def test_upgrade(self) -> None:
        self.play_upgrade()

    @unittest.skipUnless(os.environ.get("EZ_KILLS"), "a part of the soak: set EZ_KILLS")
    def test_kills(self) -> None:
        self.play_kills(int(os.environ["EZ_KILLS"]))


class Codex(ClaudeCode):
    agent = "codex"
    dialect = "openai-responses"


class GeminiCli(ClaudeCode):
    agent = "gemini-cli"
    dialect = "openai-chat"


if __name__ == "__main__":
    unittest.main()
