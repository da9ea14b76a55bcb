"""What pushes, revisions and applies may do to the work of a job that has been accepted."""
import json
import unittest

from entrance_case import ADDS_FEE, BREAKS_TOTAL, CHECK, FIXES_TAX, EntranceCase, writes_function, writes_test
from forge_case import work
from github_stand_in import GitHub
from harness import git

CHANGES_FEE = "sed -i s/2/5/ fee.py test_fee.py"


class ShopCase(EntranceCase):
    def setUp(self):
        super().setUp()
        self.up(forge := self.stand_in(GitHub))
        self.add_project(forge.clone, str(forge.bare))


class Pushes(ShopCase):
    def is_green(self, commit):
        return self.until(lambda: self.forge.results_of(commit))["ez/change"]

    def test_a_test_that_the_job_has_fixed_is_no_old_failure(self):
        self.assertFalse(self.is_green(self.push(self.propose(FIXES_TAX), writes_function("tax", 0) + "; touch more")))
        self.assertIn("test_tax: AssertionError: 0 != 7", self.verdict("r3")["findings"][0]["text"])

    def test_the_loss_of_a_test_that_the_job_has_added_is_named(self):
        self.is_green(self.push(self.propose(ADDS_FEE), "rm test_fee.py"))
        self.assertEqual((self.verdict("r3")["outcome"], self.verdict("r3")["findings"][0]["kind"]), ("needs_review", "tests_removed"))

    def test_nor_is_a_check_that_lists_no_tests(self):
        self.assertFalse(self.is_green(self.push(self.propose("touch a b", "--verify", "test -e a"), "rm a")))
        self.assertEqual(self.verdict("r3")["outcome"], "failed")

    def test_a_commit_of_the_merge_queue_is_compared_with_the_present_base(self):
        self.propose(ADDS_FEE)
        self.push("main", BREAKS_TOTAL)
        self.assertTrue(self.is_green(self.forge.enqueue(self.forge.requests[0])))


class Revisions(ShopCase):
    def revise(self, number, change):
        self.reaches(f"pr-review-{number}", "signal")
        self.forge.say(self.forge.requests[0], "ada", f"/ez fix DO[{change}]")
        return self.until(lambda: (task := self.task(f"pr-revise-{number}"))["state"] in ("succeeded", "failed", "conflict") and task)

    def test_a_job_may_change_and_remove_only_its_own_tests(self):
        self.propose(ADDS_FEE)
        for number, change in enumerate((CHANGES_FEE, "rm test_fee.py"), 1):
            task = self.revise(number, change)
            self.assertEqual(task["state"], "succeeded", task)
            self.assertIn("own_tests_changed", [remark["kind"] for remark in task["remarks"]])
        self.assertIn("test_total", self.revise(3, "rm test_total.py")["error"]["message"])

    def test_a_test_that_a_person_has_pushed_stays_protected(self):
        self.push(self.propose(ADDS_FEE), writes_test("test_more.py", "fee.fee() * 2", 4))
        self.assertEqual(self.revise(1, "rm test_more.py")["error"]["code"], "REVIEW_NEEDED")

    def test_a_written_workflow_may_only_remove_its_own_tests(self):
        self.start([work("one", ADDS_FEE + "; " + writes_test("test_more.py", "fee.fee() * 2", 4), verify=CHECK)])
        self.assertEqual(self.revise(1, "rm test_more.py")["state"], "succeeded")
        self.assertEqual(self.revise(2, CHANGES_FEE)["error"]["code"], "REVIEW_NEEDED")


class Applies(ShopCase):
    def check(self, own, job, names_sides=True):
        """The run that checks the merge of both changes. Without `names_sides`, it is started as by an older client."""
        base, tip = self.commit("main", own), self.commit("main", job)
        tree = git(self.clone, "merge-tree", "--write-tree", base, tip).strip()
        inputs = {"commit": git(self.clone, "commit-tree", tree, "-p", base, "-p", tip, "-m", "Merge").strip()}
        if names_sides:
            inputs |= {"base": base, "works": tip}
        self.server.register(json.dumps({
            "name": "do-check", "repository": str(self.clone), "base": "${{ inputs.commit }}", "environment": {"from": "repository"},
            "inputs": {name: {"type": "string"} for name in inputs}, "defaults": {"on_failure": "fail", "retry": {"max_attempts": 1}},
            "tasks": [{"id": "check", "run": "# ez: check this merge commit", "verify": CHECK}]}))
        self.run_id = self.server.start_run("do-check", inputs)
        return self.server.wait_for_run(self.run_id, 90)

    def assert_refused(self, run, words):
        self.assertEqual((run["state"], run["verdict"]["outcome"]), ("failed", "failed"))
        self.assertIn(words, self.task("check")["error"]["message"])
        self.assertIn(words, " ".join(one["text"] for one in run["verdict"]["findings"] if one["kind"] == "check_failed"))

    def test_a_green_merge_has_no_trials_of_its_tests(self):
        self.assertEqual(self.check(FIXES_TAX, ADDS_FEE)["verdict"]["outcome"], "checked")
        self.assertEqual([one["tree"] for one in self.task("check")["evidence"]["runs"]], ["work"])

    def test_a_refusal_names_the_test_or_the_step(self):
        self.assert_refused(self.check("touch own", BREAKS_TOTAL, names_sides=False), "test_total")
        self.assert_refused(self.check("touch own", "echo '(' > fee.py"), "compileall")

    def test_a_fixed_test_may_not_fail_again(self):
        job = r"""printf 'import os\ndef tax():\n    return 0 if os.path.exists("own") else 7\n' > tax.py"""
        self.assert_refused(self.check("touch own", job), "test_tax")

    def test_a_test_may_be_removed_by_a_job_but_not_by_the_merge(self):
        self.assertEqual(self.check(FIXES_TAX, "rm test_total.py")["state"], "succeeded")
        job = r"""printf 'import os\nif os.path.exists("own"):\n    del Case\n' >> test_total.py"""
        self.assert_refused(self.check(FIXES_TAX + "; touch own", job), "test_total")


if __name__ == "__main__":
    unittest.main()
