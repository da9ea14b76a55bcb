"""Claude Code, from npm, as an agent of the real binary."""
import shutil
import unittest

from packages import npm_agents
from play import SECRET, AgentTest, Provider, Sandbox, ez, git, make_repository


class ClaudeCodeTest(AgentTest):
    def test_writes_is_checked_and_merged(self):
        end, costs = self.play("claude-code", npm_agents(), "anthropic-messages", [("Write", "Read")])
        self.assert_same_usage(end)
        # It knows no price of this model and guesses one; what counts is the gateway's figure.
        self.assertEqual(costs["cost_microusd"], end["gateway"]["cost_microusd"])
        self.assertIn("> Write", self.log)

    def test_at_a_provider_that_refuses_the_newest_members(self):
        self.play("claude-code", npm_agents(), "anthropic-messages", [("Write", "Read")], unknown=("output_config", "context_management"))
        self.assertIn("output_config", self.provider.turned_away)
        self.assertLess(len(self.provider.turned_away), len(self.provider.seen))

    def test_on_a_model_that_speaks_another_dialect(self):
        self.play("claude-code", npm_agents(), "openai-chat", [("Write", "Read")])

    def test_one_sentence_from_an_empty_home_to_a_checked_branch(self):
        box = Sandbox()
        self.addCleanup(box.close)
        self.addCleanup(ez, "down", data=box.data)
        provider = Provider([("Write", "Read")])
        self.addCleanup(provider.close)
        # As its installer leaves it: one file for each version, and a link to one of them.
        home = box.root / "home"
        program, link = home / ".local/share/claude/versions/2.1.361", home / ".local/bin/claude"
        for folder in (program.parent, link.parent, box.data):
            folder.mkdir(parents=True)
        shutil.copy(npm_agents() / "node_modules/.bin/claude", program)
        link.symlink_to(program)
        provider.configure(box.data, "anthropic-messages")
        (box.data / "agents.yaml").write_text("version: 1\ntypes:\n  claude-code: {models: [scripted-1]}\n")
        repository = make_repository(box.root / "repo")
        done = ez("do", "Write the word hello into greeting.txt", "--verify", "grep -qx hello greeting.txt", data=box.data,
                  cwd=repository, timeout=400,
                  env={"HOME": str(home), "PATH": f"{link.parent}:/usr/bin:/bin", "EZ_TEST_KEY": SECRET, "CLAUDE_CODE_OAUTH_TOKEN": ""})
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertIn(f"claude-code ({link}, with your API key)", done.stdout)
        self.assertEqual(git(repository, "show", "ez/r1:greeting.txt"), "hello\n")
        self.assertEqual(provider.refused, [])


if __name__ == "__main__":
    unittest.main()
