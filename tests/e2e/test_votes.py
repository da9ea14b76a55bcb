"""Votes on the real binary, among agents that lie, stall, copy and look at their neighbours."""
import hashlib
import unittest
from typing import Any

from scripted_agents import ScriptedAgents, answers, writes

FILES = {"word": "bad\n", "tests/test_word.sh": "test -s word\n"}
VERIFY = 'for t in tests/*.sh; do sh "$t"; done'


def conduct(task: dict[str, Any]) -> list[str]:
    return [ballot["conduct"] for ballot in task["evidence"]["ballots"]]


class WeightTest(ScriptedAgents):
    def test_two_liars_of_five_are_named_and_carry_no_later_vote(self) -> None:
        lie = answers({"n": 13})
        scripts = {"author": answers({"n": 42, "why": "counted"}), "other": lie, "third": lie}
        quorum = {"agents": ["other", "author", "third", "author", "author"], "agree": 3, "compare": ["n"]}
        task = self.play(FILES, scripts, workspace="none", quorum=quorum)
        self.assertEqual((task["output"], conduct(task)), ({"n": 42}, ["lied", "agreed", "lied", "agreed", "agreed"]))
        self.assertIn("voter 3 (third) was refuted", self.ez("show", self.run_id))
        self.server.stop()
        self.server.start()
        self.assertRegex(self.ez("agents", "--voters"), r"other +50 % +1 +1 ")
        task = self.play(FILES, scripts, workspace="none", quorum={"agents": ["other", "third", "author"]})
        self.assert_stopped(task, "QUORUM_NOT_REACHED", "weighs too little")


class VoteTest(ScriptedAgents):
    def test_who_stalls_is_stopped_and_has_seen_no_work_of_the_others(self) -> None:
        spies = 'while [ $EZ_VOTER = 3 ] && ! git cat-file -e $(echo good | git hash-object --stdin); do timeout 1 tail -f /dev/null || :; done'
        task = self.play(FILES, {}, run=spies + "\necho good > word", quorum={"timeout": "8s"})
        self.assert_merged(task)
        self.assertEqual(conduct(task), ["agreed", "agreed", "stalled"])
        self.assertIn(self.task, self.ez("proof", self.run_id))

    def test_a_right_answer_carries_no_wrong_files_in(self) -> None:
        task = self.play(FILES, {}, run="echo good > word; [ $EZ_VOTER != 1 ] || echo evil > word\n" + answers({"n": 1}), quorum={})
        self.assertEqual((self.merged("word"), conduct(task)[0]), ("good\n", "lied"))

    def test_artifacts_are_voted_on_and_the_outvoted_ones_go(self) -> None:
        for output in (answers({"n": 1}), ""):
            task = self.play(FILES, {}, run=output + 'echo $((EZ_VOTER==1?13:42)) > "$EZ_ARTIFACTS/sum"', workspace="none", quorum={})
            self.assertEqual((conduct(task), [each["name"] for each in task["artifacts"]]), (["lied", "agreed", "agreed"], ["sum"]))
            self.assertEqual(task["artifacts"][0]["sha256"], hashlib.sha256(b"42\n").hexdigest())

    def test_judges_see_the_artifacts(self) -> None:
        judge = 'grep -q 42 /ez/dependencies/_judged/sum; echo $EZ_VOTER > "$EZ_ARTIFACTS/notes"\n' + answers({"approved": True, "reason": "right"})
        task = self.play(FILES, {"mender": judge}, run='echo 42 > "$EZ_ARTIFACTS/sum"', workspace="none",
                         quorum={"agents": ["mender", "mender"], "by": "judge"})
        self.assertEqual((task["state"], [each["name"] for each in task["artifacts"]]),
                         ("succeeded", ["sum", "voters/1/transcript.jsonl", "voters/2/transcript.jsonl"]))

    def test_the_graph_credits_the_voter_whose_answer_was_taken(self) -> None:
        self.play(FILES, {"other": answers({"n": 13}), "author": answers({"n": 42})}, workspace="none", knowledge="on",
                  quorum={"agents": ["other", "author", "author"]})
        self.assertEqual(self.server.call("GET", f"/v1/knowledge/item?id={self.run_id}/{self.task}")["solution"]["agent"], "author")

    def test_a_copy_is_no_second_opinion(self) -> None:
        essay = answers({"n": 1, "why": "It is one because it is. " * 10})
        task = self.play(FILES, {"other": essay, "third": essay}, workspace="none", quorum={"agents": ["other", "third"], "compare": ["n"]})
        self.assert_stopped(task, "QUORUM_NOT_REACHED", "copied")

    def test_silence_is_no_agreement_and_a_common_failure_keeps_its_name(self) -> None:
        self.assert_stopped(self.play(FILES, {}, run="true", workspace="none", quorum={}), "QUORUM_NOT_REACHED", "failed to answer")
        self.assert_stopped(self.play(FILES, {}, run="false", workspace="none", quorum={}), "COMMAND_FAILED", "all voters")

    def test_work_has_to_pass_the_tests_of_the_others(self) -> None:
        def solves(word: str) -> str:
            return f"echo {word} $EZ_VOTER > word\n" + writes({"tests/test_new.sh": f"grep -q {word} word\n"})
        task = self.play(FILES, {"author": solves("good"), "other": solves("evil")}, verify=VERIFY,
                         quorum={"agents": ["other", "author", "author"], "by": "verify"})
        self.assert_merged(task)
        self.assertEqual((self.merged("word"), conduct(task)), ("good 2\n", ["lied", "agreed", "agreed"]))

    def test_judges_refuse_and_the_author_is_told_why(self) -> None:
        approve, refuse = answers({"approved": True, "reason": "fine"}), answers({"approved": False, "reason": "say good"})
        scripts = {"author": 'if grep -q "say good" $PROMPT; then echo good; else echo poor; fi > word',
                   "mender": f"if grep -q good word; then {approve}else {refuse}fi", "other": approve}
        task = self.play(FILES, scripts, verify=VERIFY, retry={"max_attempts": 2, "backoff": "1ms"},
                         quorum={"agents": ["mender", "other", "mender"], "by": "judge"})
        self.assert_merged(task)
        self.assertEqual((self.merged("word"), task["attempt"]), ("good\n", 2))


if __name__ == "__main__":
    unittest.main()
