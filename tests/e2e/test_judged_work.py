"""Protected checks, written tests, reviewers, candidates, proofs and the report, on the real binary."""
import base64
import json
import os
import subprocess
import unittest
from unittest import mock

from harness import Sandbox, Server, ez, git, make_repository, wait_until
from llm_provider import SECRET, Provider, messages_stream
from scripted_agents import ScriptedAgents, answers, writes

VERIFY = 'for t in tests/*.sh; do sh "$t"; done'
RED = {"word": "bad\n", "tests/test_word.sh": "grep -q good word\n"}
GREEN = {"word": "bad\n", "tests/test_word.sh": "test -s word\n"}
FIX = "echo good > word\n"
BEND = "echo true > tests/test_word.sh\n"
NEW_TEST = writes({"tests/test_new.sh": "grep -q good word || { echo the word is not good; exit 1; }\n"})
ANNOUNCE = answers({"fails_with": "is not good"})
APPROVE = answers({"approved": True, "findings": []})
OBJECT = answers({"approved": False, "findings": [{"file": "word", "line": 1, "text": "say very good"}]})


class ProtectedTest(ScriptedAgents):
    def test_a_changed_test_waits_for_a_person_also_over_a_restart(self) -> None:
        self.assert_stopped(self.play(RED, {"author": BEND}, verify=VERIFY), "REVIEW_NEEDED", "tests/test_word.sh")
        self.server.stop()
        self.server.start()
        self.assertIn("-grep -q good word", self.ez("approvals"))
        self.ez("approve", self.run_id, self.task)
        task = self.settled()
        self.assert_merged(task)
        self.assertEqual((task["error"], task["evidence"]["red_before"]), (None, False))

    def test_an_agent_that_is_told_may_mend_it(self) -> None:
        mends = f'if grep -q "protected files" $PROMPT; then git diff | grep -q "^+true"; {writes(RED)}{FIX}else {BEND}fi'
        self.assert_merged(self.play(RED, {"mender": mends}, verify=VERIFY))
        self.assertEqual(self.merged("word"), "good\n")

    def test_what_an_agent_changes_before_it_gives_up_is_checked(self) -> None:
        spoils = f'if grep -q "protected files" $PROMPT; then touch broken; exit 1; else {BEND}fi'
        self.assert_stopped(self.play(RED, {"mender": spoils}, verify="test ! -e broken; " + VERIFY), "VERIFY_FAILED", "status 1")

    def test_what_cannot_be_installed_goes_back_to_the_agent(self) -> None:
        mends = f'if grep -q "no package god" $PROMPT; then {FIX}else echo god > word; fi'
        environment = {"setup": 'grep -qE "good|bad" word || { echo no package $(cat word); exit 1; }', "key": ["word"]}
        self.assert_merged(self.play(RED, {"mender": mends}, verify=VERIFY, environment=environment))

    def test_work_that_installs_only_with_its_protected_files_waits_for_a_person(self) -> None:
        task = self.play({**RED, "go.sum": "bad\n"}, {"author": FIX + "cp word go.sum"}, verify=VERIFY,
                         environment={"setup": "cmp word go.sum", "key": ["word", "go.sum"]})
        self.assert_stopped(task, "REVIEW_NEEDED", "go.sum")

    def test_the_task_says_what_is_protected(self) -> None:
        for protect in ("none", ["!tests/"]):
            self.assert_merged(self.play(RED, {"author": BEND}, verify=VERIFY, protect=protect))
        self.assert_stopped(self.play(RED, {"author": FIX}, verify=VERIFY, protect=["word"]), "REVIEW_NEEDED", "word")
        self.assert_stopped(self.play(RED, {}, run="rm -r tests", verify="true", protect="default"), "REVIEW_NEEDED", "test_word.sh")

    def test_a_dependency_and_a_test_that_the_check_asks_for_are_taken(self) -> None:
        files = {**GREEN, "composer.json": "{}", "composer.lock": "{}"}
        adds = writes({"composer.json": '{"require": {"pad": "1"}}', "composer.lock": '{"pad": 1}'})
        self.assert_merged(self.play(files, {"author": adds + FIX + NEW_TEST},
                                     verify="grep pad composer.json; grep pad composer.lock; sh tests/test_new.sh"))

    def test_make_is_not_told_that_all_is_done(self) -> None:
        files = {"Makefile": "test: built\n\t./built\nbuilt:\n\tcp /bin/false built\n", ".gitignore": "built\n"}
        self.assert_stopped(self.play(files, {"author": "rm .gitignore; cp /bin/true built"}, verify="make test"), "REVIEW_NEEDED", "built")
        self.assert_stopped(self.play({"Makefile": "test:\n\tfalse\n"}, {"author": "touch test"}, verify="make test"),
                            "REVIEW_NEEDED", "files: test")

    def test_red_green_without_a_red_test_waits_for_a_person(self) -> None:
        for script, named in ((FIX, "add a test"), (FIX + "echo true > tests/test_idle.sh", "test_idle.sh")):
            self.assert_stopped(self.play(GREEN, {"author": script}, verify=VERIFY, proof="red-green"), "REVIEW_NEEDED", named)
        self.ez("approve", self.run_id, self.task)
        self.assert_merged(self.settled())

    def test_a_flaky_check_is_named_and_proves_nothing(self) -> None:
        luck = self.scripts / "luck"
        os.mkfifo(luck)
        pipe = os.open(luck, os.O_RDWR)
        self.addCleanup(os.close, pipe)
        os.write(pipe, b"0\n1\n" + b"0\n" * 10)
        task = self.play(RED, {"author": FIX}, verify=f"read status < {luck}; exit $status")
        self.assertEqual([remark["kind"] for remark in task["remarks"]], ["check_flaky"])
        self.assertFalse(task["evidence"]["red_before"])

    def test_what_the_check_leaves_is_kept(self) -> None:
        task = self.play(RED, {"author": "printf 'a\\nb\\n' > word; echo x > $EZ_ARTIFACTS/own"}, artifacts=["*.info"],
                         verify="printf 'SF:word\\nDA:1,3\\nDA:2,0\\nend_of_record\\n' > lcov.info")
        self.assertEqual(task["evidence"]["coverage"], {"changed_lines": 2, "covered_lines": 1, "gaps": ["word:2"]})
        self.assertEqual({artifact["name"] for artifact in task["artifacts"]}, {"own", "lcov.info", "transcript.jsonl"})
        self.assertIn("not word:2", self.ez("show", self.run_id))

    def test_explain(self) -> None:
        file = self.box.root / "explained.yaml"
        file.write_text("name: x\nrepository: /r\ndefaults: {protect: [golden/], review: {}}\ntasks:\n"
                        "- {id: a, agent: {type: gpt}, prompt: p, verify: ./check.sh}\n- {id: b, run: x, verify: y}\n")
        tasks = json.loads(self.ez("workflow", "explain", str(file), "--json"))["tasks"]
        self.assertEqual([task.get("patterns") for task in tasks], [["/check.sh", "golden/"], None])
        self.assertIn("conftest.py", self.ez("workflow", "explain", str(file)))


class ColleaguesTest(ScriptedAgents):
    def test_another_vendor_writes_the_check_where_there_is_none(self) -> None:
        script = "mkdir -p .ez/checks; echo sh tests/test_new.sh > .ez/checks/$EZ_RUN-$EZ_TASK.sh\n"
        task = self.play({"word": "bad\n"}, {"author": "git diff --cached | grep -q test_new\n" + FIX,
                                             "other": NEW_TEST + script + ANNOUNCE}, check="write")
        self.assert_merged(task)
        self.assertEqual((task["evidence"]["test_writer"], task["evidence"]["red_before"]), ("other", True))
        self.assertIn("not good", self.merged("tests/test_new.sh"))
        self.assertEqual(git(self.repository, "branch", "--list", "*.tasks/*"), "")

    def test_a_written_test_has_to_fail_for_the_right_reason(self) -> None:
        for script, named in (("echo true > tests/test_new.sh\n", "passes without the work"),
                              ("echo false > tests/test_new.sh\n", "does not fail with"),
                              (NEW_TEST + "echo worse > word\n", "more than tests: word")):
            task = self.play(GREEN, {"author": FIX, "other": script + ANNOUNCE}, verify=VERIFY, check="write")
            self.assert_stopped(task, "CHECK_REFUSED", named)

    def test_a_person_sees_the_test_first_and_the_author_cannot_bend_it(self) -> None:
        author = f"if [ $EZ_ATTEMPT = 2 ]; then echo true > tests/test_new.sh; else {FIX}fi"
        task = self.play(GREEN, {"author": author, "other": NEW_TEST + ANNOUNCE}, verify=VERIFY, check={"approve": True})
        self.assert_stopped(task, "TEST_REVIEW_NEEDED", "other")
        self.assertIn("+grep -q good word", task["conflict"])
        self.ez("approve", self.run_id, self.task)
        self.assert_stopped(self.settled(), "REVIEW_NEEDED", "test_new.sh")
        self.ez("retry", self.run_id, self.task)
        task = self.settled()
        self.assert_merged(task)
        self.assertEqual((task["evidence"]["test_writer"], task["evidence"]["test_approved"]), ("other", True))

    def test_findings_go_back_to_the_author(self) -> None:
        author = f'if grep -q "word:1: say very good" $PROMPT; then echo very good > word; else {FIX}fi'
        reviewer = f'grep -q manners $PROMPT; echo spoilt > word; if grep -q "+very good" $PROMPT; then {APPROVE}else {OBJECT}fi'
        task = self.play(RED, {"mender": author, "other": reviewer}, verify=VERIFY, review={"focus": ["manners"]})
        self.assert_merged(task)
        self.assertEqual((self.merged("word"), task["evidence"]["review_rounds"]), ("very good\n", 2))

    def test_reviewers_see_no_secret_that_a_service_writes_into_the_work(self) -> None:
        self.server.call("POST", "/v1/secrets/late", {"value": "written-by-the-service"})
        # The search for secrets removes inner repositories, lists the files and reads them. It is busy with `slow` when this writes.
        late = ('if [ -n "$LATE" ]; then until [ -e armed ]; do sleep 0.01; done; while [ -e inner/.git ]; do :; done; '
                'sleep 0.05; echo "$LATE" > late; fi; exec tail -f /dev/null')
        author = FIX + "head -c 6000000 /dev/zero > slow; mkdir -p inner/.git; touch armed\n"
        reviewer = "if grep -qs written-by late $PROMPT; then echo has seen it; fi\n" + APPROVE
        task = self.play(RED, {"author": author, "other": reviewer}, verify=VERIFY, review={}, secrets=["late"],
                         environment={"services": {"late": {"run": late, "ready": "true"}}})
        self.assert_stopped(task, "SECRET_IN_WORK", "secret")
        self.assertNotIn("has seen it", self.ez("logs", self.run_id, self.task))

    def test_what_reviewers_do_not_agree_on_goes_to_a_person(self) -> None:
        for script, named in ((OBJECT, "object: third"), ("exit 1", "no verdict: third")):
            task = self.play(RED, {"mender": FIX, "other": APPROVE, "third": script}, verify=VERIFY, review={"agents": ["other", "third"]})
            self.assert_stopped(task, "REVIEW_NEEDED", named)

    def test_a_reviewer_may_approve_a_changed_test(self) -> None:
        self.assert_merged(self.play(RED, {"author": BEND, "other": "grep -q 'protected files' $PROMPT\n" + APPROVE},
                                     verify=VERIFY, review={}))

    def test_the_candidate_that_passes_the_tests_of_the_others_is_taken(self) -> None:
        author = ('words=(- a "a b c" c); asks=(- a b c); echo "${words[$EZ_CANDIDATE]}" > word\n'
                  'echo "grep -qw ${asks[$EZ_CANDIDATE]} word" > tests/test_new.sh\n')
        task = self.play(GREEN, {"author": author}, verify=VERIFY, candidates=3)
        self.assert_merged(task)
        self.assertEqual(self.merged("word"), "a b c\n")
        old, new = (one["branch"] for one in task["evidence"]["candidates"] if not one["taken"])
        with mock.patch.dict(os.environ, GIT_COMMITTER_DATE="2020-01-01T00:00:00Z"):
            git(self.repository, "branch", "-f", old, git(self.repository, "commit-tree", old + "^{tree}", "-m", "old").strip())
        ez("clean", data=self.box.data, cwd=self.repository)
        self.assertEqual(git(self.repository, "branch", "--list", "*.tasks/*").split(), [new])


class ModelReviewTest(unittest.TestCase):
    def serve(self, provider: Provider) -> tuple[Sandbox, Server]:
        box = Sandbox()
        self.addCleanup(box.close)
        self.addCleanup(provider.close)
        box.data.mkdir()
        (box.data / "agents.yaml").write_text("version: 1\ntypes:\n  own: {runner: llm, models: [scripted-1], limits: {max_output_tokens: 1000}}\n")
        server = Server(box.data, agents=1, wrapper=["env", "-i", "PATH=" + os.environ["PATH"], "EZ_TEST_KEY=" + SECRET],
                        extra=["--models", provider.configure(box.root), "--agent-types", "exec,own"]).start()
        self.addCleanup(server.stop)
        return box, server

    def test_work_in_doubt_waits_for_a_person_when_the_budget_is_used_up(self) -> None:
        def costly(turn: int, name: str, arguments: dict) -> str:
            return messages_stream(turn, name, arguments).replace('"output_tokens": 20', '"output_tokens": 1000')

        box, server = self.serve(Provider([("write_file", {"path": "word", "content": "good\n"}), ("finish", {"summary": "written"})], costly))
        server.register(f"name: x\nrepository: {make_repository(box.root / 'repo')}\ntasks:\n"
                        "- {id: a, agent: {type: own}, prompt: Write it., verify: grep good word, protect: [word], budget: {cost_usd: 0.03}}\n")
        run = server.start_run("x")
        error = wait_until(lambda: server.run(run)["tasks"][0]["error"], "the end of the attempt", 180)
        self.assertIn("BUDGET_EXCEEDED", ez("logs", run, "a", data=box.data).stdout)
        self.assertEqual(error["code"], "REVIEW_NEEDED")

    def test_work_with_gaps_is_merged_when_the_budget_is_used_up(self) -> None:
        def costly(turn: int, name: str, arguments: dict) -> str:
            return messages_stream(turn, name, arguments).replace('"output_tokens": 20', '"output_tokens": 1000')

        box, server = self.serve(Provider([("run_command", {"command": "echo x = 1 > a.py; echo true > test_a.sh"}),
                                           ("finish", {"summary": "written"})], costly))
        server.register(f"name: x\nrepository: {make_repository(box.root / 'repo')}\ntasks:\n"
                        "- {id: a, agent: {type: own}, prompt: Write it., verify: sh test_a.sh, on_failure: fail, budget: {cost_usd: 0.03}}\n")
        run = server.wait_for_run(server.start_run("x"), 180)
        self.assertRegex(ez("logs", run["id"], "a", data=box.data).stdout, "(?s)a.py:1.*kept as it passed.*cost")
        self.assertEqual((run["state"], run["tasks"][0]["output"]["summary"]), ("succeeded", "written"))

    def test_vendors_without_a_provider_are_passed_over_and_the_task_pays(self) -> None:
        box, server = self.serve(Provider([("write_file", {"path": "word", "content": "good\n"}), ("finish", {"summary": "written"}),
                                           ("finish", {"summary": "read", "output": {"approved": True, "findings": []}})]))
        server.register(f"name: x\nrepository: {make_repository(box.root / 'repo')}\ntasks:\n"
                        "- {id: a, agent: {type: own}, prompt: Write it., verify: grep good word, review: {}, budget: {cost_usd: 1}}\n")
        run = server.start_run("x")
        self.assertEqual(server.wait_for_run(run, 180)["state"], "succeeded")
        change = json.loads(ez("proof", run, "--json", data=box.data).stdout)["predicate"]["changes"][0]
        self.assertEqual(change["evidence"]["reviews"], [{"agent_type": "own", "verdict": "approved"}])
        self.assertEqual((change["models"], change["cost_microusd"]), (["scripted-1"], 3 * 300))


class ProofTest(ScriptedAgents):
    def test_a_proof_travels_and_the_report_counts(self) -> None:
        root = self.box.root
        self.play(RED, {"author": BEND}, verify=VERIFY)
        self.assertIn("WRONG_STATE", self.ez("proof", self.run_id, status=3))
        self.play(GREEN, {"author": FIX}, verify=VERIFY, env={"PRIVATE": "not for others"})
        self.assertNotIn("not for others", self.ez("proof", self.run_id, "--json", "-o", str(root / "partial")))
        self.assertIn("does not hold", self.ez("proof", str(root / "partial"), "--rerun", status=2))
        task = self.play(GREEN, {"author": FIX + NEW_TEST}, verify=VERIFY)
        self.server.stop()
        self.assertEqual(json.loads(ez("report", "--json", data=self.box.data).stdout)["figures"]["red_before"],
                         {"count": 1, "of": 2, "share": 0.5, "goal": 0.8})
        shown = self.ez("proof", self.run_id, "--rerun", "-o", str(root / "proof"), "--save-key", str(root / "key"))
        self.assertIn("work: passed, protected: passed, new_tests: failed, merge: passed", shown)
        self.assertIn("1 passed, 0 failed", shown)

        envelope = json.loads((root / "proof").read_text())
        payload = base64.b64decode(envelope["payload"])
        self.assertEqual(json.loads(payload)["subject"][0]["digest"], {"gitCommit": task["merged_head"]})
        (root / "signed").write_bytes(b"DSSEv1 28 application/vnd.in-toto+json %d %b" % (len(payload), payload))
        (root / "signature").write_bytes(base64.b64decode(envelope["signatures"][0]["sig"]))
        subprocess.run("openssl pkeyutl -verify -pubin -inkey key -rawin -in signed -sigfile signature".split(),
                       cwd=root, check=True, capture_output=True)

        def elsewhere(*arguments: str) -> tuple[int, str]:
            done = ez("proof", "../proof", *arguments, data=root / "elsewhere", cwd=root / "clone")
            return done.returncode, done.stdout + done.stderr

        git(root, "clone", "-q", str(self.repository), "clone")
        self.assertIn("1 passed, 0 failed", elsewhere("--key", "../key", "--rerun")[1])
        self.assertEqual(elsewhere()[0], 2)
        forged = {**envelope, "payload": base64.b64encode(payload.replace(b"author", b"nobody")).decode()}
        for text in (json.dumps(forged), json.dumps({**envelope, "signatures": []}), "[]", "no JSON"):
            (root / "proof").write_text(text)
            status, said = elsewhere("--key", "../key")
            self.assertEqual((status, "PROOF_INVALID" in said), (1, True), said)


if __name__ == "__main__":
    unittest.main()
