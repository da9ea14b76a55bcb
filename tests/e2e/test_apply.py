"""`ez apply` and the list of jobs. jobs/apply_test.cc and jobs/working_day_test.cc have the variants."""
import json
import os
import shutil
import subprocess
import unittest

from harness import EZ, wait_until
from mcp_stdio import connect
from prompt_snapshots import assert_paragraph
from terminal import Terminal
from test_do_follow_up import SCRIPT, JobCase

# It keeps both sides of a conflict (only its own with a file `careless`, the other with `yielding`), and otherwise does what follows "by: ".
RESOLVER = """if grep -qs '^<<<<<<<' shop.py; then [ ! -e careless ] || sed -i '/^</,/^=/d' shop.py
  [ ! -e yielding ] || sed -i '/^=/,/^>/d' shop.py
  sed -i '/^[<=>]/d' shop.py; cp "$0" /ez/artifacts/prompt
  [ ! -e weakening ] || { echo 'TOTAL = 7' >> shop.py; sed -i s/1/7/ test_shop.py; }
  [ ! -e also ] || echo more >> also; echo 'Keep both sides'; exit; fi\n""" + SCRIPT


class ApplyCase(JobCase):
    def setUp(self):
        super().setUp()
        agent = {"runner": "cli", "limits": {"checks": 0}, "cli": {"command": ["bash", "-ec", RESOLVER, "{prompt_file}"]}}
        (self.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {"mine": agent}}))
        self.variables = {"EZ_DATA": str(self.box.data), "HOME": str(self.box.root / "home"), "PATH": "/usr/bin:/bin"}

    def statuses(self):
        return {job["run"]: job["status"] for job in json.loads(self.ez("jobs", "--json"))["items"]}

    def state(self):
        return self.git("rev-parse", "HEAD"), self.git("status", "--short"), self.git("diff", "HEAD")


class Applying(ApplyCase):
    def test_a_job_comes_to_a_rewritten_branch_as_one_commit_and_can_be_undone(self):
        self.commit({"dropped": ""})
        self.ez("do", "One by: echo TAX = 1 >> shop.py")
        self.git("reset", "-q", "--hard", "HEAD^")
        self.commit({"mine": ""})
        (self.repository / "shop.py").write_text("# draft\nTOTAL = 1\n")
        before = self.state()
        self.assertRegex(self.ez("apply"), "(?s)checked together with it.*Applied to main; 1 test passes together.\n  [0-9a-f]{7} Do the work of r1\n")
        self.assertEqual(self.git("log", "-1", "--format=%an: %s", "--name-only"), "Ada: Do the work of r1\n\nshop.py\n")
        self.assertEqual(((self.repository / "shop.py").read_text(), self.git("ls-files", "dropped")), ("# draft\nTOTAL = 1\nTAX = 1\n", ""))
        self.assertRegex(self.ez("ps", "--all"), r"^RUN.*\nr1 +do +applied .*\n$")
        self.assertIn("Would undo r1", self.ez("rollback", "r1", "--branch", "main", "--into", "undo", "--dry-run"))
        self.ez("apply", "--undo")
        self.assertEqual((self.state(), self.statuses()), (before, {"r1": "ready"}))

    def test_a_conflict_goes_to_the_agent_within_what_is_left_of_the_budget(self):
        self.ez("do", "One by: echo 'TOTAL = 1 * 1' > shop.py", "--budget", "2")
        self.commit({"shop.py": "TOTAL = 1 + 0\n"})
        self.assertRegex(self.ez("apply"), "(?s)its agent gets it back.*Applied to main.*resolved a conflict with your code in shop.py")
        self.assertEqual(self.git("show", "HEAD:shop.py"), "TOTAL = 1 + 0\nTOTAL = 1 * 1\n")
        self.assertEqual(self.git("log", "-1", "--format=%B"), "Do the work of r1\n\n")
        assert_paragraph(self, "follow-up/resolved", self.git("log", "--format=%s", json.loads(self.ez("show", "r2", "--json"))["head"]))
        self.ez("artifacts", "r2", "--get", "change/prompt", "--out", str(self.box.root / "prompt"))
        assert_paragraph(self, "follow-up/only-resolve", (self.box.root / "prompt").read_text())
        self.assertEqual((json.loads(self.ez("show", "r2", "--json"))["budget_microusd"], self.statuses()), (2_000_000, {"r2": "applied"}))

    def test_a_resolution_that_changes_other_files_waits_and_a_red_test_of_the_person_may_stay(self):
        self.ez("do", "One by: echo 'TOTAL = 1 * 1' > shop.py")
        self.commit({"shop.py": "TOTAL = 1 + 0\n", "also": "", "test_red.py": (self.repository / "test_shop.py").read_text().replace("1", "7")})
        before = self.state()
        self.assertRegex(self.ez("apply", status=2), "(?s)it has also changed also.*`ez apply r1` accepts it")
        self.assertEqual((self.state(), self.statuses()), (before, {"r2": "ready"}))

    def test_a_resolution_that_the_checks_flag_is_not_called_unresolved(self):
        self.ez("do", "One by: echo 'TOTAL = 1 * 1' > shop.py")
        self.commit({"shop.py": "TOTAL = 1 + 0\n", "weakening": ""})
        self.assertRegex(self.ez("apply", status=2), "(?s)flagged how its agent resolved the conflict in shop.py.*`ez review r1`")
        self.assertEqual(self.statuses(), {"r2": "needs_you"})

    def test_a_summary_that_a_resolution_keeps_is_shown_once(self):
        self.ez("do", "One by: echo 'TOTAL = 1 * 1' > shop.py; echo Keep both sides; exit")
        self.commit({"shop.py": "TOTAL = 1 + 0\n"})
        self.ez("apply")
        self.assertEqual(json.loads(self.ez("review", "r1", "--json"))["summary"], "Keep both sides")

    def start_careless_conflict(self):
        self.ez("do", "One by: echo 'TOTAL = 1 * 1' > shop.py")
        self.commit({"shop.py": "TOTAL = 1 + 0\nLOGIN = True\n", "careless": ""})

    def test_a_resolution_that_drops_lines_of_the_person_waits_until_they_accept_it(self):
        self.start_careless_conflict()
        before = self.state()
        self.assertIn("LOGIN", self.ez("apply", "--all", status=1))
        self.assertRegex(self.ez("apply", status=2), "(?s)shop.py:2: LOGIN = True.*`ez apply r1 --drop-lines`")
        self.assertIn("needs the name", self.ez("apply", "--all", "--drop-lines", status=2))
        self.assertIn("shop.py:2: LOGIN", self.ez("do", "--run", "r2", "More by: touch a", "--apply", status=2))
        self.assertEqual((self.state(), self.statuses()), (before, {"r3": "needs_you"}))
        applied = json.loads(self.ez("apply", "r3", "--drop-lines", "--json"))
        self.assertEqual((applied["head"] + "\n", self.git("show", "HEAD:shop.py")), (self.git("rev-parse", "HEAD"), "TOTAL = 1 * 1\n"))
        self.assertIn("1 passed", self.ez("validate", "r3"))
        self.ez("clean")
        self.assertEqual(self.git("branch", "--list", "ez/*"), "")
        self.git("gc", "-q", "--prune=now")
        self.assertIn("1 passed", self.ez("validate", "r1"))
        self.ez("apply", "--undo")
        self.assertEqual((self.state(), self.statuses()), (before, {"r3": "ready"}))

    def test_a_job_that_is_undone_while_others_are_applied_is_marked(self):
        self.ez("do", "Zero by: touch a")
        self.start_careless_conflict()
        terminal = Terminal([EZ, "apply", "--all"], env=self.variables, cwd=self.repository)
        self.addCleanup(terminal.close)
        terminal.wait_for("Apply it anyway?")
        self.ez("undo", "r1")
        terminal.press("\r")
        terminal.wait_for("Do the work of r1 (undone since)")

    def test_the_question_about_dropped_lines_lapses_when_the_person_changes_their_file(self):
        self.start_careless_conflict()
        self.ez("apply", status=2)
        self.commit({"mine": ""})
        self.assertEqual(self.statuses(), {"r2": "needs_you"})
        self.commit({"shop.py": "TOTAL = 1\n"})
        self.assertEqual(self.statuses(), {"r2": "ready"})

    def test_a_terminal_asks_before_lines_of_the_person_are_dropped(self):
        self.start_careless_conflict()
        for answer, status in (("\r", 2), ("y\r", 0)):
            terminal = Terminal([EZ, "apply"], env=self.variables, cwd=self.repository)
            self.addCleanup(terminal.close)
            terminal.wait_for("Apply it anyway? [y/N]")
            self.assertIn(b"shop.py:2: LOGIN = True", terminal.raw)
            terminal.press(answer)
            self.assertEqual((terminal.wait(), "LOGIN" in self.git("show", "HEAD:shop.py")), (status, status != 0))

    def test_the_commit_says_what_a_conflict_has_left_out(self):
        self.ez("do", "One by: echo 'TOTAL = 1 * 1' > shop.py; touch a")
        self.commit({"shop.py": "TOTAL = 1 + 0\n", "yielding": ""})
        self.ez("apply")
        self.assertIn("Left out after a conflict: the change to shop.py", self.git("log", "-1", "--format=%B"))

    def test_a_sentence_that_was_given_up_stays_so_through_a_conflict(self):
        self.addCleanup(self.ez, "down")
        self.ez("do", "One by: echo 'TOTAL = 1 * 1' > shop.py", "A badge by: echo EZ-OUTCOME: blocked; exit", status=1)
        self.ez("reject", "r1", "change2")
        wait_until(lambda: self.statuses() == {"r1": "ready"}, "the last check", 60)
        self.commit({"shop.py": "TOTAL = 1 + 0\n"})
        self.assertIn("Applied to main", self.ez("apply", "r1"))
        self.assertRegex(self.ez("show", "r2"), 'Partly checked.*"A badge.*was cancelled')
        self.ez("artifacts", "r2", "--get", "change2/prompt", "--out", str(self.box.root / "prompt"))
        prompt = (self.box.root / "prompt").read_text()
        assert_paragraph(self, "follow-up/of-others", prompt)
        self.assertEqual(("One by" in prompt, "badge" in prompt), (True, False))

    def test_a_suite_that_the_branch_has_gained_checks_the_job(self):
        self.ez("do", "One by: touch a")
        steps = [{"run": "python3 -m unittest"}, {"run": "python3 -m unittest more.py"}]
        (self.repository / ".github/workflows").mkdir(parents=True)
        self.commit({".github/workflows/ci.yml": json.dumps({"on": "push", "jobs": {"test": {"runs-on": "ubuntu-latest", "steps": steps}}}),
                     "more.py": "import os, unittest\nclass More(unittest.TestCase):\n    def test_a(self): self.assertFalse(os.path.exists('a'))\n"})
        self.assertIn("the check does not pass", self.ez("apply", status=1))

    def test_ready_jobs_share_a_check_and_one_that_fails_it_waits(self):
        for name in "abc":
            self.ez("do", f"Add it by: echo {name} > {name}; echo '- {name}' >> README.md", "--detach")
        wait_until(lambda: set(self.statuses().values()) == {"ready"}, "the jobs")
        self.commit({"shop.py": "import os\nTOTAL = 1 + os.path.exists('a')\n"})
        said = self.ez("apply", "--all", status=1)
        self.assertRegex(said, "(?s)r1, r2, r3 are checked together.*Applied to main.*of r3 .kept the lines.*r1: Not applied: the check does not pass.*test_it")
        self.assertNotIn("git merge", said)
        self.assertEqual(self.git("log", "-2", "--format=%s"), "Do the work of r3\nDo the work of r2\n")
        self.assertEqual(self.statuses(), {"r1": "needs_you", "r2": "applied", "r3": "applied"})
        self.assertRegex(connect(self, self.box.data, self.repository).call("status"), "(?s)r1 needs you: Add it.*r3 applied")

    def test_any_run_of_a_job_names_its_newest_work(self):
        self.ez("do", "One by: echo 50 > rate")
        self.ez("do", "--run", "r1", "Two by: echo 5 > rate", "--detach")
        self.assertIn("newest work of r1, from r2", self.ez("apply", "r1"))
        self.assertIn("The commit of r1 is removed", self.ez("apply", "--undo", "r1"))
        self.ez("do", "--run", "r2", "Three by: echo TOTAL = 2 > shop.py", status=1)
        self.assertIn("follow-up r3 failed, so this is the work before it", self.ez("apply", "r3"))
        self.assertEqual(self.git("show", "HEAD:rate", "HEAD:shop.py"), "5\nTOTAL = 1\n")

    def test_a_retry_shows_and_applies_the_work_that_it_has_kept(self):
        self.ez("do", "One by: touch a", "Two by: [ $EZ_RUN = r2 ] || echo EZ-OUTCOME: blocked; touch b", status=1)
        self.ez("cancel", "r1")
        self.ez("retry", "r1")
        self.ez("follow", "r2")
        self.assertEqual([one["path"] for one in json.loads(self.ez("review", "r2", "--json"))["files"]], ["a", "b"])
        self.ez("apply")
        self.assertEqual(self.git("show", "--format=", "--name-only").split(), ["a", "b"])

    def test_a_stopped_rebase_is_named_and_can_be_resolved(self):
        self.git("switch", "-qc", "mine")
        self.commit({"README.md": "mine\n"})
        self.git("switch", "-q", "main")
        self.commit({"README.md": "theirs\n"})
        self.assertRaises(subprocess.CalledProcessError, self.git, "rebase", "main", "mine")
        sentence = "Resolve it by: sed -i '/^[<=>]/d' README.md"
        self.assertIn("a rebase has stopped at conflicts in README.md", self.ez("do", sentence, status=2))
        self.assertIn("not committed", self.ez("do", sentence, "--with-changes", "--apply"))
        self.assertEqual((self.repository / "README.md").read_text(), "theirs\nmine\n")

    def test_an_apply_that_is_killed_takes_itself_back(self):
        self.ez("do", "One by: echo TAX = 1 >> shop.py; touch a")
        (self.repository / "shop.py").write_text("# draft\nTOTAL = 1\n")
        before = self.state()
        hook = self.repository / ".git/hooks/pre-commit"
        hook.write_text("#!/bin/sh\nkill -9 $(cut -d' ' -f4 /proc/$PPID/stat) $PPID\n")
        hook.chmod(0o755)
        self.git("config", "ez.trustHooks", "true")
        self.ez("apply", status=-9)
        wait_until(lambda: not (self.repository / ".git/ez-apply").exists(), "the apply to be taken back")
        self.assertEqual((self.state(), self.statuses()), (before, {"r1": "ready"}))
        hook.unlink()
        self.assertIn("Applied to main", self.ez("apply"))

    def test_a_full_disk_leaves_all_or_nothing(self):
        self.ez("do", "One by: echo TAX = 1 >> shop.py; seq 20000 > large")
        self.ez("down")
        (self.repository / "shop.py").write_text("# draft\nTOTAL = 1\n")
        shutil.copytree(self.repository, self.box.root / "copy")
        script = """mount -t tmpfs -o size=2m none "$PWD"; cd "$PWD"; cp -a ../copy/. .
            state() { git --no-optional-locks status --short; git rev-parse HEAD; cat shop.py; }; before=$(state)
            cat /dev/zero > .git/filler 2> /dev/null || true
            until "$0" apply r1 > ../said 2>&1; do
              [ "$(state)" = "$before" ] && [ ! -e .git/index.lock ] || { cat ../said; state; exit 1; }
              echo refused; truncate -s -8K .git/filler
            done; git show --format=%s --name-only; git --no-optional-locks status --short
            rm .git/filler; "$0" apply --undo > ../said; [ "$(state)" = "$before" ] || state"""
        done = subprocess.run(["unshare", "--map-root-user", "--mount", "sh", "-ec", script, EZ], cwd=self.repository, text=True,
                              capture_output=True, timeout=240, env={**os.environ, **self.variables})
        self.assertRegex(done.stdout + done.stderr, r"^(refused\n){10,50}Do the work of r1\n\nlarge\nshop.py\n M shop.py\n$")


class Screen(ApplyCase):
    def test_jobs_are_started_sent_back_applied_and_discarded_from_one_screen(self):
        terminal = Terminal([EZ], env=self.variables, cwd=self.repository)
        self.addCleanup(terminal.close)

        def step(keys, *texts):
            terminal.press(keys)
            for text in texts:
                terminal.wait_for(text)

        step("", "shop on main", "No jobs yet")
        step("One by: touch a\r", "Ready", "+0 -0    checked")
        self.assertIn(b"\a", terminal.raw)
        step("\x12More by: echo b > b\r", "r1   One by", "+1 -0    checked")
        step("\r", "[a]pply")
        step("q", "New job:")
        step("\x01", "Applied to main", "^U undo")
        step("\x15", "^A apply")
        self.assertFalse((self.repository / "a").exists())
        step("\x01", "Applied to main", "^U undo")
        self.assertEqual(self.git("show", "--format=", "--name-only").split(), ["a", "b"])
        step("Two by: touch c\r", "Ready")
        step("\x1b[H", "^X discard")
        step("\x18", "^U restore")
        terminal.press("\x04")
        self.assertEqual((terminal.wait(), terminal.is_restored()), (0, True))
        self.assertEqual(self.statuses(), {"r2": "applied", "r3": "discarded"})
        self.assertIn("Usage: ez COMMAND", self.ez())


if __name__ == "__main__":
    unittest.main()
