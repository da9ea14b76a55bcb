"""The spans of the real Claude Code and Codex reach the trace of their attempt."""
import unittest

from packages import npm_agents
from play import WORKFLOW, Sandbox, Server, ez, make_repository
from provider import SECRET, Provider


class AgentSpansTest(unittest.TestCase):
    def own_spans(self, agent_type: str, dialect: str, tools: list[tuple[str, str]]) -> set[str]:
        box = Sandbox()
        self.addCleanup(box.close)
        provider = Provider(tools)
        self.addCleanup(provider.close)
        box.data.mkdir()
        (box.data / "agents.yaml").write_text("version: 1\ntypes:\n  %s: {models: [scripted-1]}\n" % agent_type)
        (box.data / "telemetry.yaml").write_text("traces: {agents: true}\n")
        server = Server(box.data, agents=1, wrapper=["env", "EZ_TEST_KEY=" + SECRET],
                        extra=["--models", provider.configure(box.root, dialect), "--agent-types", "exec," + agent_type,
                               "--show", str(npm_agents())]).start()
        self.addCleanup(server.stop)
        server.register((WORKFLOW % agent_type).replace("grep -qx hello", "test -s"))
        run = server.start_run("coding", {"repo": str(make_repository(box.root / "repo"))})
        self.assertEqual(server.wait_for_run(run, 400)["state"], "succeeded", ez("logs", run, data=box.data).stdout)
        spans = server.call("GET", f"/v1/runs/{run}/trace")["spans"]
        for private in (SECRET, "ezl_", "with the word hello"):
            self.assertFalse([span for span in spans if private in str(span)])
        below = {span["id"] for span in spans if span["name"] == "invoke_agent " + agent_type}
        for span in spans:
            if span["parent"] in below:
                below.add(span["id"])
        return {span["name"] for span in spans if span["id"] in below and "ez.step" not in span["attributes"]}

    def test_claude_code(self) -> None:
        self.assertIn("claude_code.tool", self.own_spans("claude-code", "anthropic-messages", [("Write", "Read")]))

    def test_codex(self) -> None:
        self.assertGreater(len(self.own_spans("codex", "openai-responses", [("exec_command",) * 2, ("shell_command",) * 2])), 3)


if __name__ == "__main__":
    unittest.main()
