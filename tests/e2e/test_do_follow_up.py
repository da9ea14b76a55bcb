"""`ez do --continue`, and what a person hands over: files, screenshots and standard input."""
import json
import os
import re
import subprocess
import threading
import unittest

from harness import EZ, ez, git, wait_until
from mcp_stdio import connect
from pictures import png
from prompt_snapshots import assert_paragraph, assert_snapshot
from talking import QUESTION, Step, Talking
from test_do import KEYS, DoCase
from test_team_roles import Member

# The agent does what follows "by: " in the newest message, or else in its sentence.
SCRIPT = """eval "$(awk '/ by: / && (!line || said) {line = $0} NF {said = 0} /^A person says/ {said = 1} END {print line}' "$0" | sed 's/.* by: //')"
echo "Do the work of $EZ_RUN"
"""
AGENT = {"runner": "cli", "limits": {"checks": 0}, "cli": {"command": ["bash", "-ec", SCRIPT, "{prompt_file}"]}}
ADD_LIMIT = "Add a limit by: echo LIMIT = 1 >> shop.py; sed 's/TOTAL/LIMIT/; s/_it/_limit/' test_shop.py > test_limit.py"


class JobCase(DoCase):
    def setUp(self):
        super().setUp()
        (self.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {"mine": AGENT}}))

    def git(self, *arguments):
        return git(self.repository, *arguments)

    def assert_told(self, run, *names):
        """For an agent that has copied its prompt."""
        for name in names:
            assert_paragraph(self, name, self.git("show", f"ez/{run}:prompt"))

    def changed(self, run):
        return self.git("diff", "--name-only", "HEAD...ez/" + run).split()


class FollowUps(JobCase):
    def test_rounds_add_commits_and_are_judged_and_applied_as_one_change(self):
        self.ez("do", ADD_LIMIT, "--budget", "3")
        said = self.ez("do", "-c", "Say ${{ MOST }} by: sed -i 's/LIMIT/MOST/; s/_limit/_most/' *.py; mv test_limit.py test_most.py")
        self.assertRegex(said, r"(?s)continues r1.*Checked: .*2 files changed")
        run = json.loads(self.ez("do", "-c", "Why by: grep -q 'Say .{{ M[O]ST }}' $0", "--apply", "--json"))
        self.assertEqual((run["budget_microusd"], run["tasks"][0]["seeded"]), (3_000_000, True))
        self.assertEqual(self.git("log", "-2", "--format=%B"), "Do the work of r1\n\nDo the work of r2\n\nChange the project\n\n")
        self.assertEqual(self.git("ls-files", "test_*").split(), ["test_most.py", "test_shop.py"])

    def test_held_work_is_continued_and_not_waved_through(self):
        self.ez("do", "Double it by: sed -i s/1/2/ shop.py test_shop.py; touch a", status=1)
        self.assertIn("ez approve r2", self.ez("do", "-c", "More by: touch b", "--apply", status=1))
        self.assertEqual(json.loads(self.ez("show", "r1", "--json"))["state"], "cancelled")
        self.ez("do", "-c", "Leave the total by: sed -i s/2/1/ shop.py test_shop.py")
        self.assertEqual(self.changed("r3"), ["a", "b"])


class FollowUpVariants(JobCase):
    def test_commits_of_the_person_on_the_branch_and_on_the_base_come_along(self):
        self.ez("do", "One by: touch a")
        self.git("checkout", "-q", "ez/r1")
        self.commit({"on-branch": ""})
        self.git("checkout", "-q", "-")
        self.commit({"on-base": ""})
        self.ez("do", "-c", "Two by: cat a on-branch on-base > b", "--apply")
        self.assertEqual(self.git("show", "--format=", "--name-only").split(), ["a", "b", "on-branch"])

    def test_a_conflict_with_the_person_is_marked_until_the_agent_has_resolved_it(self):
        self.ez("do", "One by: echo agent > README.md; touch a")
        self.commit({"README.md": "mine\n"})
        self.assertIn("a conflict marker is left in README.md", self.ez("do", "-c", "Two by: touch b", status=1))
        self.assertRegex(self.ez("jobs"), "r1 +needs you .* follow-up failed: a conflict marker")
        self.assertIn("a conflict marker is left in README.md", self.ez("do", "-c", "Three by: touch c", status=1))
        said = self.ez("do", "-c", "Four by: grep -qx agent README.md; echo mine > README.md; cp $0 prompt")
        self.assertIn("lines of its earlier work are changed or dropped in README.md (`agent`)", said)
        self.assertEqual(self.changed("r4"), ["a", "b", "c", "prompt"])
        self.assertNotIn("<<<<<<<", self.git("log", "-p", "ez/r4"))
        self.assert_told("r4", *(f"follow-up/{name}" for name in ("work-is-there", "summary", "new-commits", "resolve")))

    def test_a_task_that_is_not_addressed_goes_on_and_hears_of_its_conflict(self):
        self.ez("do", "One by: echo 1 > a", "Two by: [ $EZ_RUN = r2 ] && cp $0 prompt || { echo 2 > a; echo EZ-OUTCOME: blocked; }", status=1)
        self.ez("do", "-c", "--task", "change", "More by: cp a b")
        self.assertEqual(self.changed("r2"), ["a", "b", "prompt"])
        self.assert_told("r2", "follow-up/go-on", "follow-up/not-there", "follow-up/asked-earlier")

    def test_another_branch_of_the_person_stays_out(self):
        self.ez("do", "One by: touch a")
        self.git("checkout", "-qb", "other")
        self.commit({"other": ""})
        self.ez("do", "-c", "Two by: test ! -e other; cp a b")

    def test_work_that_was_squashed_and_cut_down_does_not_come_back(self):
        self.ez("do", "One by: touch a b", "--squash")
        (self.repository / "b").unlink()
        self.commit({})
        self.assertIn("The rest of it stays out, in b", self.ez("do", "-c", "Two by: cp a c; cp $0 prompt"))
        self.assertEqual(self.changed("r2"), ["c", "prompt"])
        self.assert_told("r2", "follow-up/taken")

    def test_two_sentences_of_which_one_is_blocked(self):
        self.ez("do", "One by: touch a", "Two by: touch b; echo EZ-OUTCOME: blocked", status=1)
        self.ez("do", "-c", "Go on by: cat a b > c")
        self.assertIn("Checked", self.ez("do", "-c", "--task", "change", "Rename by: mv b d"))
        self.assertEqual(self.changed("r3"), ["a", "c", "d"])

    def test_a_failed_follow_up_loses_nothing(self):
        self.ez("do", "One by: touch a")
        self.ez("do", "-c", "Two by: cp a b; [ $EZ_RUN = r4 ] || echo TOTAL = 2 > shop.py", status=1)
        self.ez("do", "-c", "Undo by: echo TOTAL = 1 > shop.py")
        self.assertNotIn("unfinished", self.git("log", "ez/r3"))
        self.ez("retry", "r2")
        self.ez("follow", "r4")
        self.assertEqual([self.changed("r3"), self.changed("r4")], [["a", "b"]] * 2)

    def test_a_comment_on_held_work_continues_it_in_its_run(self):
        self.ez("do", "Double it by: sed -i s/1/2/ shop.py test_shop.py; touch a", status=1)
        self.ez("retry", "r1", "change", "-m", "Leave the total by: sed -i s/2/1/ shop.py test_shop.py")
        self.ez("follow", "r1")
        self.assertEqual(self.changed("r1"), ["a"])

    def test_a_question_is_followed_by_another_and_then_by_work(self):
        self.ez("do", "Why by: echo EZ-OUTCOME: answered")
        self.assertIn("Answered", self.ez("do", "-c", "And why by: echo EZ-OUTCOME: answered"))
        self.assertIn("Checked", self.ez("do", "-c", "Do it by: touch a"))


class Attachments(JobCase):
    def shell(self, script):
        environment = {**os.environ, **dict.fromkeys(KEYS, ""), "EZ": EZ, "EZ_DATA": str(self.box.data),
                       "HOME": str(self.box.root / "home"), "PATH": "/usr/bin:/bin"}
        done = subprocess.run(["bash", "-ec", script], cwd=self.repository, env=environment, text=True, timeout=240,
                              stdin=subprocess.DEVNULL, capture_output=True)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stderr

    def test_texts_arrive_bounded_and_literally_and_are_not_committed(self):
        (self.box.root / "my notes.txt").write_text("\x1b[31mGröße\x1b[0m 😀 ${{ secrets.KEY }}\r\n", encoding="utf-16")
        (self.repository / "shot").write_bytes(png(1))
        (self.repository / "core").write_bytes(bytes(9))
        self.shell("seq 300000 | $EZ do 'See @../my notes.txt, by: cp $0 prompt; wc -l < /ez/files/*stdin > count' - @shot @core --save ../job.yaml")
        prompt = self.git("show", "ez/r1:prompt")
        self.assertRegex(prompt, r"(?s)Größe 😀 \$\{\{ secrets.KEY \}\}\n.*\n1\n2\n.*\n300000\n")
        self.assertLess(len(prompt), 25_000)
        assert_snapshot(self, "attached", re.findall(r"From the user.*\n\n", prompt))
        self.assertEqual((self.changed("r1"), self.git("show", "ez/r1:count")), (["count", "prompt"], "300000\n"))
        self.assertEqual(len(list((self.box.root / "job.yaml.files").iterdir())), 4)

    def test_a_loop_keeps_its_lines_and_a_silent_pipe_holds_nothing_up(self):
        said = self.shell("""printf 'first\nsecond-line\n' | { read name; $EZ do 'One by: cp $0 prompt' --verify ''; read name; [ $name = second-line ]; }
                             mkfifo ../silent; $EZ do 'Two by: touch b' --verify '' <> ../silent""")
        self.assertEqual(said.count("add a dash"), 2)
        self.assertNotIn("second-line", self.git("show", "ez/r1:prompt"))
        self.assert_told("r1", "attached/unread-input")

    def test_what_cannot_arrive_is_refused_before_a_run(self):
        (self.box.root / "huge").write_bytes(bytes(17 << 20))
        for operand, reason in (("@absent.log", "no file absent.log"), ("-", "standard input is empty"), ("@../huge", "has more than 16")):
            self.assertIn(reason, ez("do", "Fix this", operand, data=self.box.data, cwd=self.repository).stderr)
        self.assertFalse((self.box.data / "log").exists())


class Sessions(Talking):
    def test_a_follow_up_continues_the_session_with_its_screenshots(self):
        self.play_follow_up()
        assert_paragraph(self, "follow-up/message", self.provider.bill[2].whole.replace("\\n", "\n"))
        client = connect(self, self.box.data, self.repository)
        self.provider.plan += [Step(until="by-mcp"), Step("mv two three")]
        for _ in range(2):
            self.assertIn("Run r3 continues", client.call("reply", run="r2", text="by-mcp"))
        self.assertEqual(self.server.wait_for_run("r3")["state"], "succeeded")
        self.assertEqual(git(self.repository, "diff", "--name-only", "HEAD", "ez/r3"), "three\n")

    def test_a_job_that_works_or_asks_gets_the_message_in_its_run(self):
        self.start()
        gate = threading.Event()
        self.provider.plan = [Step(question=QUESTION, until="my-answer"), Step("touch one", gate=gate), Step(until="my-hint"), Step("touch two")]
        self.ask_in_job()
        calls = []
        for count, text in enumerate(("my-answer", "my-hint"), 2):
            calls.append(threading.Thread(target=self.run_job, args=("-c", text)))
            calls[-1].start()
            wait_until(lambda count=count: len(self.server.call("GET", "/v1/runs/r1/tasks/change/conversation")["items"]) == count, text)
        gate.set()
        for call in calls:
            call.join()
        self.assertEqual(git(self.repository, "diff", "--name-only", "HEAD", "ez/r1"), "one\ntwo\n")

    def test_a_screenshot_answers_a_question_in_a_new_run(self):
        self.start()
        self.provider.plan = [Step("touch one"), Step(question=QUESTION, until="like-this"), Step("mv one two")]
        self.ask_in_job()
        other, path = Member(self.server, "dev", "operator"), "/v1/runs/r1/follow-ups"
        self.assertEqual(other.code(path, text="red"), "PERMISSION_DENIED")
        self.assertEqual(other.code(path, text="red", network=["none"]), "REQUEST_INVALID")
        (self.repository / "shot.png").write_bytes(png(1))
        self.run_job("-c", "like-this @shot.png")
        self.assertEqual([paid.step for paid in self.provider.bill], [0, 1, 2, 3])
        self.assertEqual(git(self.repository, "diff", "--name-only", "HEAD", "ez/r2"), "two\n")
        self.assertEqual(other.code(path, text="red", network=["npm"]), "PERMISSION_DENIED")

    def ask_in_job(self):
        wait_until(lambda: self.agent in str(self.server.call("GET", "/v1/agents")), "the worker")
        self.server.call("POST", "/v1/jobs", {"repository": str(self.repository), "agent": self.agent, "tasks": [{"prompt": "Do it"}]})
        wait_until(lambda: self.server.call("GET", "/v1/questions")["items"], "the question")


if __name__ == "__main__":
    unittest.main()
