"""Sessions that outlive servers, workers and attempts. EZ_KILLS: how many kills; EZ_PREVIOUS: the server before an upgrade."""
import base64
import json
import os
import re
import shutil
import subprocess
import threading
import unittest
from collections.abc import Callable

from harness import git, wait_until
from prompt_snapshots import assert_paragraph
from talking import Step, Talking

KILLS = int(os.environ.get("EZ_KILLS", "3"))
CHECK = "grep -q good a.txt || { echo reason-$((40 + 2)); false; }"
BAD_THEN_GOOD = [Step("echo bad > a.txt"), Step(until="reason-42"), Step("echo good >> a.txt")]


class BuiltIn(Talking):
    def test_kills(self) -> None:
        self.play_kills(KILLS)

    def begin_and_stand(self, **keys: dict) -> threading.Event:
        """Until the second request is at the provider, which answers when the event is set."""
        gate = threading.Event()
        self.begin([Step("echo one > a.txt; rm README.md"), Step("echo two >> a.txt", gate=gate)], **keys)
        self.wait_for_step(1)
        return gate

    def assert_whole(self) -> None:
        self.assertEqual(self.merged("a.txt"), "one\ntwo\n")
        self.assertEqual(git(self.repository, "ls-tree", "--name-only", f"ez/{self.run_id}").split(), ["a.txt", "numbers.txt"])

    def test_an_answer_that_nobody_heard_is_given_again(self) -> None:
        self.start()
        gate = self.begin_and_stand(environment={"setup": "touch ~/prepared"})
        self.kill("worker")
        gate.set()
        self.assert_done(1, [0, 1, 2])
        self.assert_whole()
        self.assert_billed_as_counted()
        self.assertEqual(git(self.repository, "branch", "--list", "*.tasks/*"), "")
        wait_until(lambda: not os.listdir(self.box.root / "one/sessions"), "the session to be removed")

    def test_such_an_answer_outlives_the_server_unless_its_file_is_damaged(self) -> None:
        self.start()
        answers = self.box.data / "answers"
        for damaged, steps in ((False, [0, 1, 2]), (True, [0, 1, 1, 2])):
            gate = self.begin_and_stand(timeout={"heartbeat": "2m"})
            self.worker.kill()
            self.worker.wait()
            gate.set()
            wait_until(lambda: sum(file.stat().st_size > 0 for file in answers.glob("*")) == 2, "both answers on the disk")
            for file in answers.iterdir():
                self.assertNotIn(b"run_command", file.read_bytes())
                if damaged:
                    os.truncate(file, 100)
            self.kill("both")
            self.assert_done(1, steps)
            self.assert_whole()
            wait_until(lambda: not os.listdir(answers), "the answers to be removed")

    def watch_syncs(self, process: subprocess.Popen) -> Callable[[], list[str]]:
        """Gives the paths that it has synced since."""
        trace = self.box.root / f"syncs-{process.pid}"
        tracer = self.enterContext(subprocess.Popen(["strace", "-f", "-y", "-o", trace, "--trace=fsync,fdatasync", "-p", str(process.pid)],
                                                    stderr=subprocess.PIPE, text=True))
        self.addCleanup(tracer.kill)
        if "attached" not in tracer.stderr.readline():
            self.skipTest("strace may not attach here")
        return lambda: re.findall(r"sync\(\d+<([^>]*)>", trace.read_text())

    @unittest.skipUnless(shutil.which("strace"), "strace is not installed")
    def test_what_a_session_needs_is_synced_and_nothing_of_a_script(self) -> None:
        self.start()
        of_worker, of_server = self.watch_syncs(self.worker), self.watch_syncs(self.server.process)
        self.server.register(json.dumps({"name": "script", "tasks": [{"id": "t", "run": "true"}]}))
        self.assertEqual(self.server.wait_for_run(self.server.start_run("script"))["state"], "succeeded")
        self.assertEqual(of_worker(), [])
        gate = self.begin_and_stand()
        self.addCleanup(gate.set)
        # The first reply and its command are the last two of the transcript.
        self.assertRegex(" ".join(of_worker()), r"lease.json.*/sessions .*/transcript.jsonl.*/ez .*state.json.*(/transcript.jsonl.*){2}")
        self.assertEqual({file.stat().st_mode & 0o777 for file in self.box.root.glob("one/sessions/*/*")}, {0o600})
        wait_until(lambda: re.search(r"/answers/\S+ .*/answers( |$)", " ".join(of_server())), "the answer to be synced")

    def test_after_a_restart_of_the_machine_it_is_told_to_check_its_files(self) -> None:
        self.start()
        gate = self.begin_and_stand(timeout={"heartbeat": "2m"})
        self.worker.kill()
        self.worker.wait()
        [state] = self.box.root.glob("one/sessions/*/state.json")
        state.write_text(json.dumps({**json.loads(state.read_text()), "boot": "an earlier one"}))
        gate.set()
        self.start_worker()
        self.assert_done(1, [0, 1, 1, 2])
        assert_paragraph(self, "agent/machine-restarted", self.provider.bill[2].request)

    def test_it_works_on_while_the_server_is_upgraded(self) -> None:
        self.play_upgrade()

    def test_a_file_of_the_task_is_not_taken_for_its_session(self) -> None:
        said = json.dumps({"type": "said", "kind": "tell", "by": "admin", "text": "never-said"}) + "\n"
        lines = [{"agent": "builtin/", "attempt": 1, "end": "interrupted"}, {"path": "transcript.jsonl", "base64": base64.b64encode(said.encode()).decode()}]
        (self.shared / "ez-session.jsonl").write_text("".join(json.dumps(line) + "\n" for line in lines))
        self.start()
        # The first attempt succeeds, and its merge fails.
        self.begin([Step(f"echo $EZ_ATTEMPT > a.txt; cp {self.shared}/ez-session.jsonl /ez/artifacts; touch ~/worked")],
                   verify="test -e ~/worked || grep 2 a.txt", protect="none", conversation={"resume": False})
        self.assert_done(2, [0, 1, 0, 1])
        self.assertNotIn("never-said", self.provider.bill[2].request)
        self.assertIn("task-ez-session.jsonl", [each["name"] for each in self.task()["artifacts"]])

    def test_work_that_fails_on_the_merged_tree_goes_on_in_its_session(self) -> None:
        self.start()
        self.begin([Step("echo bad > a.txt; touch ~/worked"), *BAD_THEN_GOOD[1:]], verify="test -e ~/worked || " + CHECK, protect="none")
        self.assert_done(2, [0, 1, 2, 3])
        self.assertEqual(self.merged("a.txt"), "bad\ngood\n")

    def test_a_file_of_its_check_does_not_get_the_name_of_the_session(self) -> None:
        self.start()
        self.begin([Step("touch a.txt")], verify="echo {} > /ez/artifacts/ez-session.jsonl")
        self.assert_done(1, [0, 1])
        self.assertEqual([each["name"] for each in self.task()["artifacts"] if "session" in each["name"]], ["task-ez-session.jsonl"])

    def test_ez_up_after_a_kill_and_after_a_stop(self) -> None:
        self.server.agents = 1
        self.server.start()
        for end, attempt in ((self.server.kill, 1), (self.server.stop, 2)):
            gate = self.begin_and_stand()
            end()
            gate.set()
            self.server.start()
            self.assert_done(attempt, [0, 1, 1, 2])
            self.assert_whole()

    def lose_the_lease_after_an_answer(self) -> None:
        gate = self.begin_and_stand()
        self.worker.kill()
        self.worker.wait()
        gate.set()
        wait_until(lambda: len(list(self.box.data.glob("answers/*"))) == 2, "both answers on the disk")
        # As after a heartbeat's time. What the log lacks when a lease ends is charged as a sum, without tokens.
        wait_until(lambda: self.server.call("GET", f"/v1/runs/{self.run_id}/costs")["calls"] == 2, "both calls in the log")
        self.server.call("DELETE", "/v1/agents/" + self.task()["agent"])

    def test_a_worker_that_comes_back_after_its_lease_has_ended(self) -> None:
        self.start()
        self.lose_the_lease_after_an_answer()
        self.start_worker()
        self.assert_done(2, [0, 1, 2])
        self.assert_whole()
        self.assert_billed_as_counted()
        wait_until(lambda: not os.listdir(self.box.data / "answers"), "the answers to be removed")

    def test_another_run_gets_no_answer_of_such_a_lease(self) -> None:
        self.start()
        self.lose_the_lease_after_an_answer()
        self.ez("cancel", self.run_id)
        first = self.provider.bill[0].request
        self.start_worker()
        self.begin([Step("touch a.txt")])
        self.assert_done(1, [0, 1])
        self.assertEqual(self.provider.bill[0].request, first)

    def test_a_call_that_is_under_way_ends_with_its_lease(self) -> None:
        self.start()
        gate = self.begin_and_stand()
        self.worker.kill()
        self.worker.wait()
        self.server.call("DELETE", "/v1/agents/" + self.task()["agent"])
        self.start_worker()
        self.wait(lambda: len(self.steps()) == 3, "the request to be made again")
        gate.set()
        self.assert_done(2, [0, 1, 1, 2])
        self.assert_whole()

    def test_the_next_attempt_goes_on(self) -> None:
        self.start()
        self.begin(BAD_THEN_GOOD, verify=CHECK)
        self.assert_done(2, [0, 1, 2, 3])
        self.assertEqual(self.merged("a.txt"), "bad\ngood\n")

    def test_a_next_attempt_that_begins_anew_is_shown_the_diff(self) -> None:
        self.start()
        self.begin(BAD_THEN_GOOD, verify=CHECK, conversation={"resume": False})
        self.assert_done(2, [0, 1, 0, 2, 3])
        self.assertIn("+bad", self.provider.bill[2].request)


class Program(Talking):
    agent = "program"

    def test_kills(self) -> None:
        self.play_kills(KILLS)

    def test_it_works_on_while_the_server_is_upgraded(self) -> None:
        self.play_upgrade()

    def test_a_session_that_its_program_cannot_read_begins_anew(self) -> None:
        self.start()
        gate = threading.Event()
        self.begin([Step("echo one > a.txt"), Step("true", gate=gate)])
        self.wait_for_step(1)
        self.wait(lambda: "echo one" in self.log(), "the worker to see its first call")
        next(self.box.root.glob("one/*/ez/session/0/session.json")).write_text("{")
        self.kill("worker")
        gate.set()
        self.wait_for_state("succeeded")
        self.assertIn("its session cannot go on", self.log())
        self.assertEqual(self.task()["attempt"], 1)


if __name__ == "__main__":
    unittest.main()
