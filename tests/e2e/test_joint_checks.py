"""Separate jobs share a check when their checks queue. run/check_queue_test.cc and judge/check_sharing_test.cc have the variants."""
import fcntl
import json
import re
import tempfile
import unittest

from github_stand_in import GitHub
from harness import Server, ez, wait_until
from test_do import PROJECT
from test_do_follow_up import JobCase
from test_judgement import TEST, suite

MODULES = ("apples", "beans", "corn", "dates", "eggs")
# The check of a tree with held.md ends only when the lock is free.
HOLD = "os.path.exists('held' + '.md') and fcntl.flock(open({!r}), fcntl.LOCK_SH)"
# No search finds the modules that this test uses.
DISTANT = "self.assertLessEqual(__import__('app' + 'les').PRICE, __import__('be' + 'ans').PRICE)"
DECIDED = r"waiting for a joint check|checked alone|\] verify: "


def change(module):
    return f"echo STOCK = 1 >> {module}.py"


class JointCase(JobCase):
    def setUp(self):
        super().setUp()
        self.prepare()
        shown = self.enterContext(tempfile.TemporaryDirectory(dir="/tmp"))  # a sandbox shows nothing of /dev/shm
        self.lock = self.enterContext(open(f"{shown}/lock", "w"))
        fcntl.flock(self.lock, fcntl.LOCK_EX)
        self.commit({".ez/environment.yaml": json.dumps({"parts": {"shop": {"test": TEST, "lint": "! grep -n breakpoint *.py"}}}),
                     "CHANGELOG": "- 0.2:\n  Faster totals.\n- 0.1: First release.\n",
                     "test_whole.py": suite(HOLD.format(self.lock.name), DISTANT, head="import fcntl, os"),
                     **{f"{name}.py": "PRICE = 1\n" for name in MODULES},
                     **{f"test_{name}.py": suite(*[f"self.assertGreater({name}.PRICE, 0)"] * 10, head=f"import {name}") for name in MODULES}})
        self.server = Server(self.box.data, agents=8, wrapper=["env", "EZ_SEPARATE_CHECKS=1", "PATH=/usr/bin:/bin"],
                             extra=["--agent-types", "exec,mine", "--show", shown]).start()
        self.addCleanup(self.server.stop)
        self.runs = []
        self.queue("touch held.md")

    def prepare(self):
        """Before the project is committed and the server starts."""

    def log(self, run, task="change"):
        return ez("logs", run, task, data=self.box.data).stdout

    def queue(self, *scripts, options=(), **variables):
        for script in scripts:
            self.ez("do", f"Work by: {script}", "--agent", "mine", "--detach", "--no-review", *options, **variables)
            self.runs.append(f"r{len(self.runs) + 1}")
        for run in self.runs[-len(scripts):]:
            wait_until(lambda run=run: re.search(DECIDED, self.log(run)), f"the check of {run}", 240, 0.5)

    def outcomes(self):
        """Of the jobs after r1, whose check has kept them waiting."""
        self.assertEqual(self.server.run("r1")["state"], "running")
        self.lock.close()
        return [wait_until(lambda run=run: self.server.run(run)["verdict"]["outcome"].replace("pending", ""), f"the verdict of {run}", 240, 0.5)
                for run in self.runs][1:]

    def steps_of_older_client(self, run):
        """It keeps only the fields that it knows, here while it waits for its turn."""
        order = {"format": 1, "jobs": [{"asked": run}], "landing": {
            "applying": {"repository": str(self.repository), "ref": "refs/heads/main"}, "offers": [{"run": run}], "answers": [{"fate": 2}]}}
        waiting = self.server.call("POST", "/v1/applies/steps", order)
        del waiting["landing"]["offers"][0]["has_joint_check"]
        return self.server.call("POST", "/v1/applies/steps", {**waiting, "has_turn": True})

    def joint(self, run):
        return self.server.run(run)["tasks"][-1]["merge_check"]["tests"].get("joint")


class JointChecks(JointCase):
    def test_one_check_serves_the_jobs_and_their_apply(self):
        new_test = r"printf '    def test_stock(self):\n        self.assertEqual(corn.STOCK, 1)\n' >> test_corn.py"
        self.queue(f"{change('corn')}; {new_test}; sed -i '2a\\  Add one.' CHANGELOG", f"{change('dates')}; sed -i '2a\\  Add two.' CHANGELOG; /ez/check")
        self.assertEqual(self.outcomes(), ["partly_checked"] * 2, self.log("r2") + self.log("r3"))
        joint, verdict = self.joint("r2"), self.server.run("r2")["verdict"]
        self.assertEqual((joint["jobs"], joint["affected"], self.joint("r1")), (["r1", "r3"], 11, None))
        self.assertIn("ran together with the work of r1, r3", verdict["headline"])
        self.assertEqual([step["commit"] for step in verdict["steps"] if step["kind"] in ("check", "lint")], [joint["commit"]] * 2)
        self.assertIn("red_before", [step["kind"] for step in verdict["steps"] if step["result"] == "passed"])
        logs = self.log("r2") + self.log("r3")
        self.assertEqual([logs.count(text) for text in ("running a joint check", "checking lint", "] verify: ", "merged tree")], [1, 1, 0, 0], logs)
        self.assertNotIn("final tree", self.ez("proof", "r2"))

        self.assertIn("54 tests pass together", self.ez("apply", "--all"))
        self.assertEqual(self.git("diff", "HEAD", joint["commit"]), "")
        self.assertIn("  Add one.\n  Add two.\n", self.git("show", "HEAD:CHANGELOG"))
        self.assertTrue(self.server.run("r4")["tasks"][0]["evidence"]["runs"][0]["cached"])
        self.assertNotIn("checking lint", self.log("r4", "check"))

    def test_an_apply_runs_no_suite_on_each_job_of_a_joint_check(self):
        """It would run six, and leave the tests of the seventh uncompared."""
        self.queue(*(f"echo STOCK = 1 > stock{n}.py" for n in range(7)))
        self.assertEqual(self.outcomes(), ["partly_checked"] * 7)
        self.assertIn("53 tests pass together", self.ez("apply", "--all"))
        self.assertNotIn("tests_not_compared", json.dumps(self.server.run("r9")))

    def test_a_job_that_needs_another_is_not_checked_and_not_applied_without_it(self):
        self.queue("echo PRICE = 2 > apples.py", "echo PRICE = 2 > beans.py")
        self.assertEqual(self.outcomes(), ["partly_checked"] * 2)
        head = self.git("rev-parse", "HEAD")
        self.assertEqual(self.steps_of_older_client("r2")["start"]["labels"], {"applies": "r2"})
        self.assertIn("does not pass on your branch", self.ez("apply", "r2", status=1))
        self.assertEqual(self.git("rev-parse", "HEAD"), head)
        self.assertIn("now checked with your code alone", self.ez("apply", "r3"))
        self.assertIn("Applied to main", self.ez("apply", "r2"))


class JointPullRequests(JointCase):
    def prepare(self):
        self.forge = GitHub(self.box.root / "forge")
        self.addCleanup(self.forge.close)
        self.repository = self.forge.clone
        (self.box.data / "forge-token").write_text(self.forge.token)
        (self.box.data / "forges.yaml").write_text(json.dumps({"forges": {"main": {
            "type": self.forge.kind, "url": self.forge.url, "token_file": "forge-token", "poll": "300ms"}}}))
        self.commit(PROJECT)

    def test_a_joint_check_is_no_status_of_the_pull_request(self):
        self.git("push", "-q", str(self.forge.bare), "HEAD")
        self.queue(change("corn"), change("dates"))
        self.assertEqual(self.outcomes(), ["partly_checked"] * 2)
        for run in ("r1", "r2"):
            self.server.wait_for_run(run)
            self.ez("pr", run, "--no-follow-up")
        self.assertEqual([list(self.forge.statuses_of(self.forge.tip(one.branch)).values()) for one in self.forge.requests], [[True], []])


class JointCheckVariants(JointCase):
    def test_a_client_that_might_apply_it_unchecked_gets_a_check_of_its_own(self):
        self.ez("account", "add", "ada", "--service", "--role", "admin")
        key = self.ez("key", "create", "ada").split()[0]
        self.queue("echo ada > held.md", EZ_TOKEN=key)  # only jobs of one account share a check
        self.queue(change("dates"), EZ_TOKEN=key)
        self.assertIn("waiting for a joint check", self.log("r3"))
        job = {"tasks": [{"prompt": "Work by: " + change("corn")}], "agent": "mine", "repository": str(self.repository), "review": False}
        self.server.call("POST", "/v1/jobs", job, {"Authorization": "Bearer " + key})
        wait_until(lambda: re.search(DECIDED, self.log("r4")), "the check of r4", 240, 0.5)
        self.runs.append("r4")
        self.assertEqual(self.outcomes()[-1], "checked")
        self.assertNotIn("joint check", self.log("r4"))

    def test_a_failure_is_halved_down_to_its_job(self):
        self.queue("echo PRICE = 2 > apples.py", *map(change, MODULES[2:]))
        self.assertEqual(self.outcomes(), ["failed", "checked", "partly_checked", "partly_checked"])
        self.assertEqual(self.joint("r4")["jobs"], ["r5"])

    def test_affected_and_new_tests_have_to_pass_without_the_others(self):
        new_test = r"printf '    def test_stock(self):\n        import corn\n        self.assertEqual(corn.STOCK, 1)\n' >> test_eggs.py"
        self.queue(change("corn"), "echo from corn import STOCK >> dates.py", new_test)
        self.assertEqual(self.outcomes(), ["partly_checked", "failed", "failed"])

    def test_work_that_weakens_the_check_covers_for_nobody(self):
        self.queue("echo PRICE = 2 > apples.py", "sed -i 's/self.assertLessEqual.*/pass/' test_whole.py",
                   "sed -i 's/m unittest/m unittest test_corn/' .ez/environment.yaml",
                   r"printf 'import unittest\nunittest.TestCase.assertLessEqual = print\n' >> corn.py")
        for run in ("r3", "r4", "r5"):
            self.assertIn("checked alone", self.log(run))
        self.assertEqual(self.outcomes()[:3], ["failed", "needs_review", "needs_review"])

    def test_code_that_makes_a_test_vanish_covers_for_nobody(self):
        self.queue("echo PRICE = 2 > apples.py", r"printf 'import test_whole\ndel test_whole.T.test_1\n' >> corn.py")
        self.assertEqual(self.outcomes(), ["failed", "needs_review"])

    def test_other_settings_a_conflict_and_a_cancelled_job_stay_out(self):
        self.queue("echo PRICE = 2 > corn.py", "echo PRICE = 3 > corn.py", change("dates"), change("eggs"))
        self.queue(change("beans"), options=("--verify", TEST + " -v"))
        self.assertNotIn("joint check", self.log("r6"))
        self.ez("cancel", "r5")
        self.server.wait_for_run(self.runs.pop(4))
        self.assertEqual(self.outcomes(), ["partly_checked", "checked", "partly_checked", "checked"])
        self.assertEqual(self.joint("r2")["jobs"], ["r1", "r4"])


if __name__ == "__main__":
    unittest.main()
