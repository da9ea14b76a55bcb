"""Questions, messages, taking over, standing instructions and silence, with the built-in agent and a small program."""
import base64
import json
import subprocess
import threading
import unittest

from harness import EZ, Problem
from talking import LONG, QUESTION, Step, Talking


class BuiltIn(Talking):
    def test_question_and_message(self) -> None:
        self.play_question_and_message()

    def assert_refused(self, route: str, body: dict, code: str) -> None:
        with self.assertRaises(Problem) as refused:
            self.server.call("POST", f"/v1/runs/{self.run_id}/tasks/{route}", body)
        self.assertEqual(refused.exception.code, code, body)

    def attach(self) -> subprocess.Popen:
        attached = subprocess.Popen([EZ, "attach", self.run_id, "t", "--data", self.box.data], text=True,
                                    stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.addCleanup(attached.kill)
        return attached

    def test_without_an_answer_the_default_holds_or_the_task_pauses(self) -> None:
        self.start()
        self.begin([Step(question={**QUESTION, "default": "SQLite"}, until="default holds: SQLite"),
                    Step(words="Which port should I use?", until="answers: 80"),
                    Step(question=QUESTION, until="no more questions")], conversation={"wait": "1s", "questions": 2})
        self.wait_for_state("paused")
        self.assertIn("Which port", self.ez("questions"))
        self.assert_refused("t/answer", {"text": "late", "question": 1}, "WRONG_STATE")
        self.assert_refused("t/tell", {"kind": "take"}, "WRONG_STATE")
        self.assert_refused("nobody/tell", {"text": "x"}, "TASK_NOT_FOUND")
        for body in ({}, {"text": " "}, {"text": "x" * 5000}, {"text": "x", "kind": "answer"}):
            self.assert_refused("t/tell", body, "REQUEST_INVALID")
        self.ez("answer", self.run_id, "t", "80")
        self.assert_done(3, [0, 1, 2, 3])
        self.assert_refused("t/answer", {"text": "again"}, "WRONG_STATE")

    def test_a_person_takes_over_and_hands_back(self) -> None:
        self.start()
        gate = threading.Event()
        self.begin([Step("echo agent > a.txt", gate=gate)])
        self.wait_for_step(0)
        attached = self.attach()
        print("/take", file=attached.stdin, flush=True)
        self.wait(lambda: self.task("/conversation")["items"], "the wish to take over")
        gate.set()
        self.wait(lambda: self.task("/conversation")["taken_by"], "the agent to stand")
        self.assertEqual(self.steps(), [0])
        shown, _ = attached.communicate("echo person >> a.txt; tr a-z A-Z < a.txt\n/back keep my line\n", timeout=LONG)
        self.assertIn("AGENT\nPERSON\n", shown)
        self.assert_done(1, [0, 1])
        self.assertRegex(self.provider.bill[1].request, "PERSON.*keep my line")
        self.assertEqual(self.merged("a.txt"), "agent\nperson\n")
        self.assertEqual([kind for kind, _ in self.said()], ["take", "command", "back"])

    def test_commands_after_a_refused_take_reach_nobody(self) -> None:
        self.start()
        self.begin([Step(question=QUESTION, until="answers")])
        self.wait_for_state("question")
        attached = self.attach()
        print("/take ", file=attached.stdin, flush=True)
        self.assertRegex(next(line for line in attached.stdout if line.startswith(("Not sent", "State"))), "no agent at work")
        shown, _ = attached.communicate("git reset --hard\n/back\n2\n", timeout=LONG)
        self.assertIn("Not run", shown)
        self.assert_done(2, [0, 1])
        self.assertEqual(self.said(), [("answer", "PostgreSQL")])

    def test_candidates_and_voters_are_told(self) -> None:
        self.start()
        for keys in ({"candidates": 2}, {"quorum": {"agents": 2}}):
            gate = threading.Event()
            self.begin([Step("touch a.txt", gate=gate)], **keys)
            self.wait(lambda: self.steps() == [0, 0], "both to work")
            self.assert_refused("t/tell", {"kind": "take"}, "WRONG_STATE")
            self.ez("tell", self.run_id, "t", "use the existing client")
            gate.set()
            self.assert_done(1, [0, 0, 1, 1])
            self.assertEqual([paid.request.count("says: use the existing client") for paid in self.provider.bill], [0, 0, 1, 1])
            self.assertNotIn("not_heard", str(self.task()["remarks"]))

    def test_a_resolver_is_told(self) -> None:
        self.start()
        gate = threading.Event()
        # The check passes where the agent has worked, and fails on the merged tree.
        self.begin([Step("echo one > a.txt; touch ~/worked", until="/ez/merge|step-0-ran"), Step(until="/ez/merge"), Step("echo two > a.txt", gate=gate)],
                   verify="test -e ~/worked || grep two a.txt", protect="none", resolver={"agent": {"type": self.agent}},
                   retry={"max_attempts": 1})
        self.wait_for_step(2)
        self.ez("tell", self.run_id, "t", "keep both")
        gate.set()
        self.assert_done(1, [0, 1, 2, 3])
        self.assertIn("says: keep both", self.provider.bill[3].request)
        self.assertNotIn("not_heard", str(self.task()))

    def test_a_message_that_comes_too_late_is_remarked_on(self) -> None:
        self.start()
        self.begin([Step("touch a.txt")], verify=f"until test -e {self.shared}/go; do sleep 0.1; done")
        self.wait(lambda: "verify:" in self.log(), "the check")
        self.ez("tell", self.run_id, "t", "one more thing")
        (self.shared / "go").touch()
        self.assert_done(1, [0, 1])
        self.assertIn("not_heard", [remark["kind"] for remark in self.task()["remarks"]])

    def test_a_kept_session_holds_no_secret(self) -> None:
        self.start()
        subprocess.run([EZ, "secrets", "set", "word", "--data", self.box.data], input=b"very-secret-word", check=True, capture_output=True)
        self.begin([Step("echo got $WORD | tee /ez/artifacts/note"), Step(question=QUESTION, until="answers")], secrets=["word"])
        self.wait_for_state("question")
        [sha256] = [each["sha256"] for each in self.task()["artifacts"] if each["name"] == "ez-session.jsonl"]
        lines = map(json.loads, self.server.call("GET", "/v1/artifacts/" + sha256).splitlines()[1:])
        files = {line["path"]: base64.b64decode(line["base64"]).decode() for line in lines}
        self.assertRegex(files["artifacts/note"], r"got \S")
        self.assertNotIn("very-secret-word", str(files))
        self.ez("answer", self.run_id, "t", "any")
        self.assert_done(2, [0, 1, 2])


class Program(Talking):
    agent = "program"

    def test_question_and_message(self) -> None:
        self.play_question_and_message()

    def test_candidates_are_told(self) -> None:
        self.start()
        gate = threading.Event()
        self.begin([Step("touch a.txt", gate=gate), Step(until="says: add b"), Step("touch b.txt")], candidates=2)
        self.wait(lambda: self.steps() == [0, 0], "both to work")
        self.ez("tell", self.run_id, "t", "add b")
        gate.set()
        self.wait_for_state("succeeded")
        self.assertEqual((self.steps().count(0), self.steps().count(2), self.merged("b.txt")), (2, 2, ""))

    def test_standing_instructions(self) -> None:
        (self.box.root / "outside").write_text("not-outside")
        (self.repository / "QWEN.md").symlink_to(self.box.root / "outside")
        (self.repository / "GEMINI.md").symlink_to("AGENTS.md")
        self.commit({"AGENTS.md": "is-top", "CLAUDE.md": "not-omitted", "web/AGENTS.md": "not-nested", "docs/STYLE.md": "is-added",
                     ".cursor/rules/all.mdc": "\ufeff---\r\nalwaysApply: true\r\n---\r\nis-always",
                     ".claude/skills/ship/SKILL.md": "---\nname: ship\ndescription: is-described\n---\nnot-skill"})
        self.start()
        self.begin([Step("cat CLAUDE.md; touch new")], instructions={"add": ["docs/STYLE.md"], "omit": ["CLAUDE.md"], "text": "is-text"})
        self.assert_done(1, [0, 1])
        request = self.provider.bill[1].request
        for given in ("is-top", "is-added", "is-always", "is-described", "is-text", "web/AGENTS.md"):
            self.assertEqual(request.count(given), 1, given)
        self.assertNotIn("not-", request)
        self.assertEqual(self.merged("CLAUDE.md"), "not-omitted")
        self.begin([], instructions={"add": ["absent.md"]})
        self.wait_for_state("failed")
        self.assertIn("instructions.add: absent.md", self.task()["error"]["message"])

    def test_a_stuck_agent_is_asked_and_restarted_and_a_quiet_command_only_named(self) -> None:
        self.start()
        self.begin([Step(f"until test -e {self.shared}/go; do sleep 0.1; done; echo freeze"), Step("true", until="made the same call")],
                   conversation={"stuck_after": "2s", "restarts": 10})
        self.wait(lambda: "has waited" in (self.task("/conversation")["silence"] or ""), "the silence")
        self.assertRegex(self.ez("why", self.run_id, "t"), r"has waited \d+ s for run_command")
        self.assertIn(f"SILENT {self.run_id}/t has waited", self.ez("top", "--once"))
        (self.shared / "go").touch()
        self.wait_for_state("succeeded")
        self.assertRegex(self.provider.bill[1].request, "printed nothing and called no model.*What holds you up")
        self.assertEqual((self.task()["attempt"], self.steps().count(0)), (1, 1))
        self.begin([Step("echo freeze")], conversation={"stuck_after": "1s", "restarts": 0}, retry={"max_attempts": 1})
        self.wait_for_state("failed")
        self.assertEqual(self.task()["error"]["code"], "AGENT_STUCK")


if __name__ == "__main__":
    unittest.main()
