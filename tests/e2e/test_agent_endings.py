"""Agents end as done, answered or blocked. A2A agents do so in test_auctions.py."""
import json
import unittest

from harness import Sandbox, Server, ez, git, make_repository, wait_until
from llm_provider import SECRET, Provider

ACP = """
import json, sys
def send(**message): print(json.dumps(dict(jsonrpc="2.0", **message)), flush=True)
for call in map(json.loads, sys.stdin):
    if call["method"] == "session/prompt":
        open("half", "w").write("kept")
        for text in ("No access.\\nEZ-OUT", "COME: blocked"):
            update = dict(sessionUpdate="agent_message_chunk", content=dict(type="text", text=text))
            send(method="session/update", params=dict(sessionId="s", update=update))
    send(id=call.get("id"), result=dict(protocolVersion=1, sessionId="s", stopReason="end_turn"))
"""
TYPES = {"builtin": {"runner": "llm", "models": ["scripted-1"], "limits": {"max_output_tokens": 1000}},
         "shell": {"runner": "cli", "cli": {"command": ["bash", "-ec", 'grep -q "EZ-OUTCOME: WORD" "$0"; eval "$(head -n1 "$0")"', "{prompt_file}"]}},
         "editor": {"acp": ["python3", "-c", ACP], "models": ["scripted-1"]}}
BLOCKED = "printf 'No access.\\nEZ-OUTCOME: blocked\\n'"
SCHEMA = {"type": "object", "required": ["n"], "properties": {"n": {"type": "integer"}}, "additionalProperties": False}


class EndingTest(unittest.TestCase):
    def setUp(self):
        self.box = Sandbox()
        self.addCleanup(self.box.close)
        self.provider = Provider([])
        self.addCleanup(self.provider.close)
        self.box.data.mkdir()
        (self.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": TYPES}))
        self.cassette = self.box.root / "cassette.jsonl"
        self.server = Server(self.box.data, agents=1, wrapper=["env", "EZ_TEST_KEY=" + SECRET], extra=[
            "--models", self.provider.configure(self.box.root), "--agent-types", ",".join(["exec", *TYPES]),
            "--cassette", str(self.cassette), "--cassette-mode", "record"]).start()
        self.addCleanup(self.server.stop)
        self.repository = make_repository(self.box.root / "repo")

    def play(self, agent, prompt="Do it.", **keys):
        task = {"id": "t", "agent": {"type": agent}, "prompt": prompt, "verify": "true", "on_failure": "pause", **keys}
        self.server.register(json.dumps({"name": "w", "repository": str(self.repository), "tasks": [task]}))
        self.run_id = self.server.start_run("w")
        return self.ended()

    def ended(self):
        path = f"/v1/runs/{self.run_id}/tasks/t"
        wait_until(lambda: self.server.call("GET", path)["state"] in ("paused", "succeeded"), "the task's end")
        return self.server.call("GET", path)

    def assert_blocked(self, task):
        self.assertEqual((task["attempt"], task["error"]["code"]), (1, "AGENT_BLOCKED"))
        branch = f"ez/{self.run_id}.tasks/t.1"
        self.assertEqual(git(self.repository, "show", branch + ":half"), "kept")
        self.assertEqual(task["error"]["message"], "No access.\nIts changes are kept on the branch " + branch)
        self.assertFalse(self.server.run(self.run_id)["head"])

    def test_the_built_in_agent(self):
        self.provider.script += [("write_file", {"path": "half", "content": "kept"}),
                                 ("finish", {"summary": "No access.", "outcome": "gave up"}),
                                 ("finish", {"summary": "No access.", "outcome": "blocked"}),
                                 ("finish", {"summary": "Now it works.", "outcome": "answered", "output": {"n": 1}}),
                                 ("finish", {"summary": "Ten. Which one do you mean?", "outcome": "answered"})]
        self.assert_blocked(self.play("builtin", output_schema=SCHEMA, conversation={"resume": True}))
        ez("retry", self.run_id, "t", data=self.box.data)
        self.assertEqual(self.ended()["output"], {"n": 1})
        self.assertEqual(git(self.repository, "show", f"ez/{self.run_id}:half"), "kept")
        self.assertEqual(self.play("builtin")["output"], {"summary": "Ten. Which one do you mean?", "outcome": "answered"})

    def test_programs(self):
        task = self.play("shell", f"printf kept | tee half > /ez/artifacts/notes; {BLOCKED}; exit 1", output_schema=SCHEMA)
        self.assert_blocked(task)
        self.assertIn("notes", [one["name"] for one in task["artifacts"]])
        self.assert_blocked(self.play("shell", f"if [ -e half ]; then {BLOCKED}; fi; printf kept > half", verify="test -e whole"))
        self.assert_blocked(self.play("editor"))
        for word, stated in (("answered", {"outcome": "answered"}), ("done", {})):
            self.assertEqual(self.play("shell", f"echo Ten.; echo EZ-OUTCOME: {word}")["output"], {"summary": "Ten.", **stated})

    def test_a_reply_to_feedback_is_added_to_the_summary(self):
        self.provider.script += [("write_file", {"path": "half", "content": ""}), ("finish", {"summary": "Add halves", "outcome": "done"}),
                                 ("write_file", {"path": "whole", "content": ""}), ("finish", {"summary": "It was missing.", "outcome": "answered"})]
        script = "if [ -e half ]; then touch whole; echo It was missing.; else touch half; echo Add halves; fi"
        summary = "Add halves\n\nAfter feedback: It was missing."
        for agent in ("builtin", "shell"):
            self.assertEqual(self.play(agent, script, verify="test -e whole")["output"], {"summary": summary})
            self.assertIn(summary, git(self.repository, "log", "--format=%B", f"ez/{self.run_id}"))


if __name__ == "__main__":
    unittest.main()
