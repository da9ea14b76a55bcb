"""Sessions that outlive servers, workers and attempts. EZ_KILLS: how many kills; EZ_OLDER_BINARY: the server before an upgrade."""
import os
import threading
import unittest

from harness import EZ, git, wait_until
from talking import Step, Talking

KILLS = int(os.environ.get("EZ_KILLS", "3"))
CHECK = "grep -q good a.txt || { echo reason-$((40 + 2)); false; }"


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
        self.assertEqual(self.server.call("GET", f"/v1/runs/{self.run_id}/costs")["calls"], 3)
        self.assertEqual(git(self.repository, "branch", "--list", "*.tasks/*"), "")
        wait_until(lambda: not os.listdir(self.box.root / "one/sessions"), "the session to be removed")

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

    def test_a_worker_that_comes_back_after_its_lease_has_ended(self) -> None:
        self.start()
        gate = self.begin_and_stand()
        self.worker.kill()
        self.worker.wait()
        self.server.call("DELETE", "/v1/agents/" + self.task()["agent"])
        gate.set()
        self.start_worker()
        self.assert_done(2, [0, 1, 1, 2])
        self.assert_whole()

    def test_the_next_attempt_goes_on_or_is_shown_the_diff(self) -> None:
        self.start()
        plan = [Step("echo bad > a.txt"), Step(until="reason-42"), Step("echo good >> a.txt")]
        self.begin(plan, verify=CHECK)
        self.assert_done(2, [0, 1, 2, 3])
        self.assertEqual(self.merged("a.txt"), "bad\ngood\n")
        self.begin(plan, verify=CHECK, conversation={"resume": False})
        self.assert_done(2, [0, 1, 0, 2, 3])
        self.assertIn("+bad", self.provider.bill[2].request)


class Program(Talking):
    agent = "program"

    def test_kills(self) -> None:
        self.play_kills(KILLS)

    def test_it_works_on_while_the_server_is_upgraded(self) -> None:
        self.server.binary = os.environ.get("EZ_OLDER_BINARY", EZ)
        self.server.extra = self.server.extra[:2]
        self.start()
        self.begin([Step(f"touch began; until test -e {self.shared}/go; do sleep 0.1; done; touch ended"), Step("echo two > a.txt")])
        self.wait(lambda: list(self.box.root.glob("one/*/*/began")), "the command")
        self.server.stop()
        (self.shared / "go").touch()
        wait_until(lambda: list(self.box.root.glob("one/*/*/ended")), "work without a server")
        self.server.binary = EZ
        self.server.start()
        self.assert_done(1, [0, 1, 2])
        self.assertEqual(self.server.call("GET", f"/v1/runs/{self.run_id}/costs")["calls"], 3)
        self.assertRegex(self.log(), r"(?s)touch began.*echo two")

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
