"""Whatever stops a job or a review, nothing finished is lost, nothing unfinished is checked, and the bill stays within the budget."""
import os
import sys
import unittest

from harness import ROOT
from stopped_work import STOPS, chosen_stops, play_all

sys.path.append(str(ROOT / "tests/cli_agents"))
from packages import npm_agents  # noqa: E402


class BuiltIn(unittest.TestCase):
    def play(self, stops: list) -> None:
        play_all(self, stops, "claude", {"ANTHROPIC_API_KEY": "made-up", "PATH": os.environ["PATH"]})

    def test_every_kind_of_stop(self):
        self.play(chosen_stops(STOPS))

    def test_a_reproduced_probe_outlasts_its_reviewer(self):
        self.play([("review", "budget", 2), ("job", "cancel", 5)])


class Programs(unittest.TestCase):
    def play(self, agent: str, key: str) -> None:
        path = f"{npm_agents()}/bin:{npm_agents()}/node_modules/.bin:/usr/bin:/bin"
        play_all(self, chosen_stops(STOPS, all_calls=False), agent, {key: "made-up", "PATH": path})

    def test_claude_code(self):
        self.play("claude-code", "ANTHROPIC_API_KEY")

    def test_codex(self):
        self.play("codex", "OPENAI_API_KEY")


if __name__ == "__main__":
    unittest.main()
