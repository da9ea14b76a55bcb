"""A message reaches the author of a job at every moment; and what a person sees of the job meanwhile."""
import json
import subprocess
import unittest
from concurrent.futures import ThreadPoolExecutor

from far_worker import need_namespaces
from harness import EZ, Problem, git, paths_in, wait_until
from prompt_snapshots import assert_paragraph
from steered_job import WISH, SteeredJob
from talking import QUESTION, Step
from test_team_roles import Member


class MainPath(SteeredJob):
    def test_during_the_review(self):
        self.play_message_during_review()

    def test_a_reply_leaves_the_summary(self):
        self.play_question_with_last_answer()
        self.assertEqual(self.reply("And the linter?"), ("r2", "follow_up"))
        self.assertEqual(self.finish("r2", "one.py"), {"summary": "Add one", "reply": "Ja, alle."})

    def test_the_screen_has_the_diff_and_takes_a_message_during_the_check(self):
        self.serve()
        self.hold.touch()
        self.start_job()
        self.assertEqual(self.reach("testing; diff ready")["draft"], {"files": 1, "added": 1, "removed": 0})
        review = self.server.call("GET", "/v1/runs/r1/review")
        self.assertEqual((review["draft"], review["base"]), (True, git(self.repository, "rev-parse", "HEAD").strip()))
        self.assertNotIn("apply", review["actions"])
        self.assertRegex(self.ez("show", "r1"), "change +running")
        terminal = self.open([EZ, "follow", "r1"])
        self.assertRegex(terminal.wait_for("^O diff"), r"r1 Make one +builtin +\$.*\n✔ Written   1 file, \+1 -0\n● Tests.*\n(.*\n)?○ Reviewer\n\nMessage to the author:")
        terminal.press("\x0f")
        terminal.wait_until(lambda: "Message to" not in terminal.screen and b"?1049" in terminal.modes and "one.py" in terminal.screen, "the diff")
        terminal.press("q")
        terminal.wait_for("Message to the author:")
        terminal.press(WISH + "\r")
        terminal.wait_for("reads your message after this step")
        terminal.press("\x1b")
        self.assertEqual((terminal.wait(), terminal.is_restored()), (130, True))
        self.finish()
        self.assertEqual(len(self.reviews), 1)
        self.assertFalse(self.server.call("GET", "/v1/runs/r1/review")["draft"])

    def test_an_open_diff_gets_the_verdict(self):
        self.serve()
        self.hold.touch()
        self.start_job()
        self.reach("testing; diff ready")
        terminal = self.open([EZ, "follow", "r1"])
        terminal.wait_for("^O diff")
        terminal.press("\x0f")
        self.assertNotIn("[a]pply", terminal.wait_for("[q]uit"))
        self.finish("r1", "one.py")
        self.assertNotIn("diff ready", terminal.wait_for("[a]pply"))

    def test_work_whose_author_has_not_read_a_message_is_applied_only_on_request(self):
        """The test is the worker, since one of ez misses a message only just before its report."""
        self.serve()
        agent = self.server.call("POST", "/v1/agents", {"name": "hand", "type": "mine", "capacity": 1})["agent"]
        self.run_job("Make one", "--agent", "mine", "--detach", "--no-review", "--verify", "true")
        [item] = self.server.call("POST", "/v1/work", {"agent": agent, "want": 1, "wait_ms": 20_000})["tasks"]
        git(self.repository, "switch", "-qc", "work")
        (self.repository / "one.py").touch()
        git(self.repository, "add", "one.py")
        git(self.repository, "commit", "-qm", "Add one")
        commit = git(self.repository, "rev-parse", "HEAD").strip()
        git(self.repository, "switch", "-q", "main")
        self.assertEqual(self.reply(), ("r1", "message"))
        result = {"fence": item["fence"], "run": "r1", "task": item["task"], "attempt": 1, "outcome": "succeeded", "branch": "work", "commit": commit}
        self.server.call("POST", "/v1/work", {"agent": agent, "want": 0, "results": [result]})
        self.assertEqual(self.server.wait_for_run("r1")["state"], "succeeded")
        for body in ({}, {"unchecked": False}):
            self.assertRaisesRegex(Problem, "has not read your message", self.server.call, "POST", "/v1/runs/r1/apply", {"branch": "main", **body})
        self.assertFalse((self.repository / "one.py").exists())
        self.server.call("POST", "/v1/runs/r1/apply", {"branch": "main", "unchecked": True})
        self.assertTrue((self.repository / "one.py").exists())

    def test_during_the_merge_and_its_follower_goes_along(self):
        self.serve()
        self.may_review.clear()
        self.start_job()
        terminal = self.open([EZ, "follow", "r1"])
        wait_until(lambda: self.reviews, "the reviewer")
        self.hold.touch()
        self.may_review.set()
        terminal.wait_for("last check")
        self.assertEqual(self.reply(), ("r2", "follow_up"))
        self.finish("r2")
        self.assertEqual((self.steps(), terminal.wait()), ([0, 1, 2, 3], 0), terminal.screen)


class Moments(SteeredJob):
    def test_while_queued_and_during_the_baseline(self):
        self.serve()
        self.hold.touch()
        self.start_job("--no-review", verify=self.held)
        self.reach("checking that the tests run")
        self.start_job("--no-review", verify=self.held)
        self.reach("queued", "r2")
        self.assertEqual([self.reply(), self.reply(run="r2")], [("r1", "message"), ("r2", "message")])
        self.finish()
        self.finish("r2")

    def test_an_author_that_only_replies_is_asked_for_its_summary(self):
        self.serve()
        self.hold.touch()
        self.provider.plan = [Step(f"touch one.py; {self.held}"), Step(words="Yes.", until="gets that reply"), Step(words="Add one")]
        self.start_job("--no-review")
        self.reach("running touch one.py")
        self.reply("Does it work?")
        self.assertEqual(self.finish(files="one.py"), {"summary": "Add one", "reply": "Yes."})
        assert_paragraph(self, "follow-up/sum-up", self.provider.bill[-1].whole)

    def test_new_work_that_fails_its_check_is_not_ready(self):
        self.serve()
        self.hold.touch()
        self.start_job("--no-review", verify=f"test ! -e two.py; if test -e one.py; then {self.held}; fi")
        self.reach("diff ready")
        self.reply()
        self.hold.unlink()
        self.assertEqual(self.server.wait_for_run("r1")["error"]["code"], "VERIFY_FAILED")

    def test_a_draft_is_tried_in_the_files_of_the_person(self):
        self.serve()
        self.hold.touch()
        self.start_job("--no-review")
        terminal = self.open([EZ, "follow", "r1"])
        terminal.wait_for("^T try in my files")
        terminal.press("\x14")
        terminal.wait_until((self.repository / "one.py").exists, "the file")
        self.finish(files="one.py")
        self.assertEqual(terminal.wait(), 0)

    def test_across_kills(self):
        self.serve()
        self.hold.touch()
        self.start_job("--no-review")
        self.reach("diff ready")
        self.kill("server")
        self.assertEqual(self.reply(), ("r1", "message"))
        self.reach("diff ready")
        self.kill("both")
        self.finish()

    def test_while_paused(self):
        self.serve()
        self.hold.touch()
        self.start_job("--no-review")
        self.reach("diff ready")
        self.ez("pause", "r1")
        self.hold.unlink()
        self.reach("paused")
        self.assertEqual(self.reply(), ("r2", "follow_up"))
        self.finish("r2")

    def test_a_long_text_replaces_the_run_and_keeps_its_work(self):
        self.serve()
        self.hold.touch()
        self.start_job("--no-review")
        self.reach("diff ready")
        self.reply()
        self.assertEqual(self.reply("long " * 1000), ("r2", "follow_up"))
        self.finish("r2")
        self.assertEqual(self.steps(), [0, 1, 2, 3])

    def test_the_reviewer_of_a_follow_up_knows_an_earlier_answer(self):
        self.serve()
        self.provider.plan = [Step(question=QUESTION, until="answers: PostgreSQL"), *self.obeys()]
        self.start_job()
        self.reach("waiting for you")
        self.reply("PostgreSQL")
        self.finish(files="one.py")
        self.assertEqual(self.reply(), ("r2", "follow_up"))
        self.finish("r2")
        self.assertRegex(self.reviews[-1], "(?s)Also asked for earlier.*Which database.*PostgreSQL")

    def test_a_question_a_blocked_agent_and_refusals(self):
        self.serve()
        self.provider.plan = [Step(question=QUESTION, until="answers: PostgreSQL"), Step(words="EZ-OUTCOME: blocked", until=WISH), Step("touch one.py")]
        self.start_job("--no-review")
        self.reach("waiting for you")
        self.assertIn("Which database?", self.server.call("GET", "/v1/jobs")["items"][0]["question"])
        self.assertEqual(Member(self.server, "dev", "operator").code("/v1/runs/r1/reply", text="1"), "PERMISSION_DENIED")
        for body, code in (({"text": " "}, "REQUEST_INVALID"), ({"to": "x"}, "REQUEST_INVALID"), ({"task": "x"}, "TASK_NOT_FOUND"), ({"run": "r9"}, "RUN_NOT_FOUND")):
            with self.assertRaises(Problem) as refused:
                self.reply(**body)
            self.assertEqual(refused.exception.code, code)
        self.assertEqual([self.reply("1", answers=False), self.reply("2")], [("r1", "message"), ("r1", "answer")])
        self.assertEqual(self.server.wait_for_run("r1")["error"]["code"], "AGENT_BLOCKED")
        self.assertEqual(self.reply(), ("r2", "follow_up"))
        self.finish("r2", "one.py")

    def test_a_worker_that_does_not_see_the_repository_shows_its_draft(self):
        need_namespaces()
        self.server.start()
        worker = subprocess.Popen(
            ["unshare", "--user", "--map-root-user", "--mount", "sh", "-ec", 'mount -t tmpfs none "$0"; exec "$@"', self.repository,
             EZ, "agent", "--data", self.box.data, "--type", "exec,builtin", "--workspaces", self.box.root / "far", *self.show],
            stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.addCleanup(worker.wait)
        self.addCleanup(worker.kill)
        wait_until(lambda: self.agent in str(self.server.call("GET", "/v1/agents")), "the worker")
        self.hold.touch()
        self.start_job("--no-review")
        self.reach("diff ready")
        self.assertIn("+x = 1", self.server.call("GET", "/v1/runs/r1/review")["files"][0]["patch"])
        self.assertTrue(paths_in(self.box.root, "**/repositories/*.git"))
        self.finish(files="one.py")


class PlainProgram(SteeredJob):
    """It has no session, and makes each file that its prompt names."""
    agent = "plain"

    def setUp(self):
        super().setUp()
        command = ["bash", "-c", r'touch one.py $(grep -o "wish-[0-9a-z]*" "$0"); echo Add the files', "{prompt_file}"]
        (self.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {"plain": {"runner": "cli", "cli": {"command": command}}}}))
        self.serve()

    def test_during_the_check_and_two_at_once_after_the_end(self):
        self.hold.touch()
        self.start_job("--no-review")
        self.reach("diff ready")
        self.assertEqual(self.reply("wish-a"), ("r1", "message"))
        self.finish(files="one.py wish-a")
        with ThreadPoolExecutor() as pool:
            last, _ = max(pool.map(self.reply, ("wish-b", "wish-c")))
        self.finish(last, "one.py wish-a wish-b wish-c")

    def test_the_progress_says_that_there_is_no_reviewer(self):
        self.hold.touch()
        self.start_job()
        self.reach("diff ready")
        self.ez("pause", "r1")
        self.hold.unlink()
        self.assertEqual(self.reach("paused")["steps"][-1]["text"], "no reviewer is available")

    def test_soak_during_the_final_check(self):
        self.hold.touch()
        self.server.call("POST", "/v1/jobs", {"repository": str(self.repository), "agent": "plain", "tasks": [
            {"id": "a", "prompt": "wish-a", "verify": f"if test -e wish?b; then {self.held}; fi"},
            {"id": "b", "prompt": "wish-b", "verify": "test -e wish-b", "after": ["a"]}]})
        wait_until(lambda: self.server.run("r1").get("final_check"), "the final check")
        self.assertEqual(self.reply("wish-c"), ("r2", "follow_up"))
        self.finish("r2", "one.py wish-a wish-b wish-c")

    def test_soak_around_the_end_of_the_attempt_and_of_the_run(self):
        """Each message follows the last draft by a few more requests."""
        self.start_job("--no-review")
        run, wishes = "r1", []
        for delay in range(0, 120, 10):
            wait_until(lambda run=run: not (now := self.server.run(run)["job_progress"]) or (now["draft"] or {}).get("files") == len(wishes) + 1, "the draft")
            for _ in range(delay):
                self.server.run(run)
            wishes.append(f"wish-{delay:03}")
            run, _ = self.reply(wishes[-1])
        self.finish(run, " ".join(["one.py", *wishes]))


if __name__ == "__main__":
    unittest.main()
