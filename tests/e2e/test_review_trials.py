"""Which trees `ez review` runs for a person's own change, and what it still finds with so few."""
import json
import re
import unittest

from harness import git
from test_review_command import TESTS, ReviewCase, case

BASE, EARLIER, NEW = "the tree before the change", "the change with the earlier tests", "the new tests without the change"
TAXED = {"shop.py": "TOTAL = 1\nTAX = 2\n"}
TESTED = {**TAXED, "test_shop.py": TESTS + case("tax", "shop.TAX, 2")}
CHANGED = {"shop.py": "TOTAL = 2\n", "test_shop.py": TESTS.replace("1)", "2)")}


class TrialsCase(ReviewCase):
    def begin(self, files, **steps):
        self.commit({".ez/environment.yaml": json.dumps({"setup": "true", "parts": {"shop": {"test": "python3 -m unittest", **steps}}}), **files})

    def judge(self, files, status=0):
        """Commits them, and gives the other trees that ran."""
        self.commit(files)
        return self.trees("HEAD", status)

    def trees(self, change, status=0):
        view = self.review(change, "--no-review", status=status)
        self.flags = "\n".join(f"{one['kind']}: {one['text']}" for one in view["findings"] if one["severity"] == "review")
        self.verdict, self.log = view["verdict"], self.ez("logs", view["run"], "change")
        return re.findall(r"\[ez\] checking (the .*)", self.log)


class FewTreesTest(TrialsCase):
    def test_a_green_change_runs_its_new_tests_alone_and_a_quick_base_for_an_edited_source(self):
        self.begin({})
        self.assertEqual(self.judge({"tax.py": "TAX = 2\n"}), [])
        self.assertEqual(self.judge({"shop.py": "TOTAL = 2 - 1\n"}), [BASE])
        self.assertEqual(self.judge(TESTED), [NEW, BASE])
        self.assertEqual(self.verdict["outcome"], "checked")

    def test_an_agents_work_keeps_all_trials(self):
        self.begin({})
        self.ez("do", "Add tax by: echo TAX = 2 >> shop.py", "--no-review")
        self.assertEqual(self.trees("ez/r1"), [BASE])

    def test_a_turn_of_an_agent_keeps_all_trials(self):
        self.begin({})
        self.commit(TAXED)
        git(self.repository, "commit", "-q", "--amend", "-m", "One turn\n\nEz-Turn: stop hook")
        self.assertEqual(self.trees("HEAD"), [BASE])

    def test_the_first_result_is_shown_before_another_tree_runs(self):
        self.begin({})
        self.commit({"shop.py": "TOTAL = 2\n"})
        self.assertRegex(self.ez("review", "--no-review", status=1), rf"(?s)First result: the check failed[^\n]*test_it.*Check {BASE}")

    def test_an_edited_expectation_is_found(self):
        self.begin({})
        self.assertEqual(self.judge(CHANGED, 1), [EARLIER, BASE])
        self.assertRegex(self.flags, "^behaviour_changed: .*test_it is edited.*2 != 1")

    def test_a_deleted_init_file_hides_no_tests(self):
        self.begin({f"{folder}/{name}": text for folder in ("tests", "cart") for name, text in (("__init__.py", ""), ("test_more.py", TESTS))})
        for folder, tree in (("tests", EARLIER), ("cart", BASE)):
            git(self.repository, "rm", "-q", f"{folder}/__init__.py")
            self.assertEqual(self.judge({}, 1), [tree])
            self.assertRegex(self.flags, f"^tests_vanished: {folder}.test_more.T::test_it no longer runs$")

    def test_code_that_makes_a_test_skip_is_found(self):
        self.begin({"test_more.py": TESTS.replace("    def", "    @unittest.skipIf(hasattr(shop, 'TAX'), 'taxed')\n    def")})
        self.judge(TAXED, 1)
        self.assertRegex(self.flags, "^tests_skipped: test_more.T::test_it")

    def test_a_new_test_that_patches_the_code_is_found(self):
        self.begin({})
        self.judge({"shop.py": "TOTAL = 2\n", "test_a.py": TESTS.replace("test_it", "test_new") + "shop.TOTAL = 1\n"}, 1)
        self.assertRegex(self.flags, "^protected_changed: .*test_a.py; without them: test_shop.T::test_it.*2 != 1")


class NeedlessStopsTest(TrialsCase):
    def test_earlier_tests_may_miss_a_limit_of_coverage_but_the_limit_may_not_go(self):
        self.begin({"check.sh": "python3 -m unittest || exit\nfor name in $(cut -d' ' -f1 shop.py); do grep -q $name test_*.py || { echo $name is not covered; exit 1; }; done\n"},
                   test="sh check.sh")
        longer = TESTS + "        self.assertEqual(shop.TAX, 2)\n"
        self.assertEqual(self.judge({**TAXED, "test_shop.py": longer}), [EARLIER, BASE])
        self.judge({"shop.py": TAXED["shop.py"] + "FEE = 3\n", "test_shop.py": longer + case("more", "1, 1"), "check.sh": "python3 -m unittest\n"}, 1)
        self.assertRegex(self.flags, "(?s)protected_changed: .*check.sh.*FEE is not covered")

    def test_set_up_may_move_into_a_fixture_and_a_lost_assertion_is_quoted(self):
        prepare, second = "        self.addCleanup(int)\n", "        self.assertTrue(shop.TOTAL)\n"
        tests = TESTS + case("more", "shop.TOTAL + 1, 2")
        self.begin({"test_shop.py": tests.replace("(self):\n", "(self):\n" + prepare) + second})
        self.judge({"test_shop.py": f"{tests}{second}    def setUp(self):\n{prepare}"})
        self.judge({"test_shop.py": f"{tests}    def setUp(self):\n{prepare}"}, 1)
        self.assertRegex(self.flags, r"test_more has lost or changed an assertion: self.assertTrue\(shop.TOTAL\)$")


class ForkPointTest(TrialsCase):
    def test_no_failure_is_old_in_a_clone_of_one_branch(self):
        self.begin({"test_other.py": TESTS.replace("shop.TOTAL", "1")}, lint="! grep -Hn DEBUG shop.py")
        git(self.repository, "checkout", "-qb", "topic")
        self.commit({"shop.py": "TOTAL = 2  # DEBUG\n"})
        self.commit({"tax.py": "TAX = 2\n"})
        git(self.box.root, "clone", "-q", "--single-branch", "shop", "clone")
        self.repository = self.box.root / "clone"
        said = self.ez("review", "--no-review", status=3)
        for name in ("test_it", "shop.py`"):
            self.assertIn(f"{name} also fails on the base, but where the branch began is not known", said)
        self.assertIn("failed before", self.review("HEAD~..HEAD", "--no-review")["headline"])


class SlowSuiteTest(TrialsCase):
    slow_check = "5s"
    BURN = "import time; all(iter(lambda: time.process_time() < 2, False))\n"

    def test_only_the_edited_file_runs_in_its_earlier_form(self):
        self.begin({"test_slow.py": TESTS.replace("self.assertEqual(shop.TOTAL, 1)\n", self.BURN)})
        self.judge(CHANGED, 1)
        runs = json.loads(self.ez("show", "r1", "--json"))["tasks"][0]["evidence"]["runs"]
        self.assertEqual([(one["tree"], one.get("selected")) for one in runs], [("work", None), ("protected", 1), ("before", 1)])

    def test_what_would_cost_another_suite_is_left_out_and_named(self):
        self.begin({"test_slow.py": self.BURN})
        self.judge(TESTED)
        self.assertEqual(self.verdict["outcome"], "checked")
        self.assertIn("alone did not end in time", json.dumps(self.verdict["steps"]))


if __name__ == "__main__":
    unittest.main()
