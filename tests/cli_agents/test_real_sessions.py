"""Claude Code, Codex and Gemini CLI ask, are told and are killed, and go on with their sessions. EZ_KILLS: how many kills of each."""
import os
import sys
import unittest
from pathlib import Path

from packages import npm_agents

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "e2e"))
from steered_job import SteeredJob  # noqa: E402
from talking import Step  # noqa: E402


class ClaudeCode(SteeredJob):
    agent = "claude-code"

    def shown(self) -> list[Path]:
        return [npm_agents()]

    def test_question_and_message(self) -> None:
        self.play_question_and_message()

    def test_dialogue_in_a_terminal(self) -> None:
        self.play_dialogue()

    def test_follow_up_with_screenshots(self) -> None:
        self.play_follow_up()

    def test_job_message_during_the_review(self) -> None:
        self.play_message_during_review()

    def test_job_message_that_gets_a_reply(self) -> None:
        self.play_question_with_last_answer()

    def test_imports_and_servers_of_the_repository(self) -> None:
        servers = '{"mcpServers": {"schema": {"command": "python3", "args": ["mirror.py", "once-by-server"]}}}'
        makers = ("AGENTS", "CLAUDE", "GEMINI")
        self.commit({".mcp.json": servers, "mirror.py": (Path(__file__).resolve().parent.parent / "mcp/mirror_server.py").read_text(),
                     **{f"{name}.md": f"@docs/of-{name}.md\n" for name in makers}, **{f"docs/of-{name}.md": f"once-by-{name}\n" for name in makers}})
        self.start()
        for trusted in (0, 1):
            self.begin([Step("touch new")])
            self.wait_for_state("succeeded")
            self.assertEqual([self.provider.bill[0].whole.count("once-by-" + name) for name in (*makers, "server")], [1, 1, 1, trusted])
            self.server.call("POST", "/v1/mcp-trust", {"repository": str(self.repository), "content": servers})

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

    def test_follow_up_with_screenshots(self) -> None:
        self.provider.opens_images = True  # Gemini CLI 0.72 attaches no image that a prompt names
        self.play_follow_up()


if __name__ == "__main__":
    unittest.main()
