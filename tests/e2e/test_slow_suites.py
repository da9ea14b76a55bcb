"""A slow suite runs once on the work, and its baseline is kept. The projects' own slow test waits for as long as makes a check slow."""
import json
import shutil
import unittest

import test_test_results as results
from scripted_agents import ScriptedAgents, writes
from test_do import DoCase
from test_test_results import NO_SETUP, PYTEST, UNITTEST, case

SLOW = case("export", "__import__('time').sleep(5)")
SHOP = {"shop.py": "TOTAL = 1\nTAX = 0\n", "test_export.py": SLOW, ".gitignore": "__pycache__\n.pytest_cache\ntarget\nnode_modules\n",
        "test_shop.py": "import shop\n" + case("total", "self.assertEqual(shop.TOTAL, 1)")}
NEW_TEST = "    def test_tax(self):\n        self.assertEqual(shop.TAX, 7)\n"
FIX = "sed -i s/0/7/ shop.py\n" + writes({"test_shop.py": NEW_TEST}, ">>")
SENTENCE = "Add the tax by: sh fix"


def whole_runs(evidence):
    return [one["tree"] for one in evidence["runs"] if "selected" not in one and not one.get("cached")]


class JobTest(DoCase):
    def test_an_old_failure_costs_no_run_and_its_baseline_outlives_the_server(self):
        self.commit({**SHOP, "test_old.py": case("old", "self.fail('long broken')"), "fix": FIX})
        self.ez("do", SENTENCE)
        self.ez("do", "Look by: echo EZ-OUTCOME: answered")
        evidence = json.loads(self.ez("show", "r1", "--json"))["tasks"][1]["evidence"]
        self.assertEqual(whole_runs(evidence), ["work"], self.ez("logs", "r1", "change"))
        self.assertEqual([evidence["tests"][key] for key in ("red_before", "old_failures")], [["test_shop.More::test_tax"], ["test_old.More::test_old"]])
        self.assertEqual(self.ez("logs", "r1", "change").count("Ran 4 tests"), 1)
        self.assertNotIn("Ran 3 tests", self.ez("logs", "r2", "baseline"))

    def test_a_failure_of_the_surroundings_is_tried_again(self):
        outside = self.box.root / "outside"
        outside.mkdir()
        self.commit({"test_old.py": case("old", f"self.assertTrue(os.listdir('{outside}'))")})
        look = ("do", "Look by: echo EZ-OUTCOME: answered", "--show", str(outside))
        self.ez(*look)
        (outside / "mended").touch()
        self.ez(*look)
        self.assertRegex(self.ez("logs", "r2", "baseline"), "(?s)does not hold.*\nOK")

    def test_a_check_has_its_own_limit(self):
        self.commit({**SHOP, ".ez/environment.yaml": "limits: {check_timeout: 1s}\n"})
        self.assertIn("limits.check_timeout", self.ez("do", SENTENCE, status=1))


class OldFailuresTest(DoCase):
    def test_going_on_past_a_failure_does_not_excuse_it(self):
        self.commit({**SHOP, "test_old.py": "import shop\n" + case("old", "self.assertEqual(shop.TAX, 9)"), "fix": FIX})
        self.assertIn("7 != 9", self.ez("do", SENTENCE, status=1))
        self.assertIn("Checked", self.ez("do", "Mend it by: sed -i s/0/9/ shop.py"))

    @unittest.skipUnless(shutil.which("go"), "Go is not installed")
    def test_the_build_cache_serves_the_next_check_but_holds_no_results(self):
        self.commit({".ez/environment.yaml": "setup: 'true'\n", "go.mod": "module shop\n", "Makefile": "test:\n\tgo test -vet=off -x ./...\n", "shop_test.go":
                     'package shop\nimport ("testing"; "time")\nfunc TestSlow(t *testing.T) { time.Sleep(5 * time.Second) }\n'})
        self.ez("do", "Write by: echo a > a.md", "--verify", "make test", PATH=shutil.which("go").removesuffix("/go") + ":/usr/bin:/bin")
        self.assertIn("/compile ", self.ez("logs", "r1", "baseline"))
        self.assertNotRegex(self.ez("logs", "r1", "change"), r"/compile |\(cached\)")


class TruthTest(ScriptedAgents):
    def test_what_tests_share_concerns_all_of_them(self):
        files = {**SHOP, "test_z.py": "import shop\n" + case("free", "self.assertEqual(shop.TAX, 0)")}
        patch = "unittest.TestCase.assertEqual = lambda *given: None"
        for added in ({"conftest.py": "import unittest\n" + patch}, {"test_a.py": case("a", patch)}):
            self.assert_stopped(self.play(files, {"author": FIX + writes(added)}, verify=PYTEST), "REVIEW_NEEDED", "protected files")

    def test_a_file_that_imports_a_changed_one_is_concerned(self):
        files = {**SHOP, "test_shop.py": "RATE = 0\n" + SHOP["test_shop.py"],
                 "test_z.py": "import shop, test_shop\n" + case("free", "self.assertEqual(shop.TAX, test_shop.RATE)")}
        task = self.play(files, {"author": FIX + "echo RATE = 7 >> test_shop.py"}, verify=UNITTEST)
        self.assert_stopped(task, "REVIEW_NEEDED", "protected files")

    def test_a_test_that_fails_only_alone_was_not_red_before(self):
        files = {**SHOP, "test_a.py": "import shop\n" + case("first", "shop.TAX = 7")}
        self.assertFalse(self.play(files, {"author": FIX.replace("s/0/7/", "s/0/3/")}, verify=UNITTEST)["evidence"]["red_before"])


class RunnersTest(results.NodeRunners):
    def assert_selects(self, files, work, verify):
        with self.subTest(verify):
            self.assert_merged(task := self.play({".gitignore": SHOP[".gitignore"], **files}, {"author": work}, verify=verify, environment=NO_SETUP))
            evidence, log = task["evidence"], self.ez("logs", self.run_id, self.task)
            self.assertEqual((whole_runs(evidence), len(evidence["tests"]["red_before"])), (["work", "before"], 1), log)
            whole = min(one["duration_ms"] for one in evidence["runs"] if "selected" not in one)
            self.assertLess(min(one["duration_ms"] for one in evidence["runs"] if "selected" in one), whole - 2500)

    def test_python_in_parts(self):
        files = {**{"api/" + name: text for name, text in SHOP.items()}, "jobs/test_jobs.py": SLOW}
        for runner in (UNITTEST, PYTEST):
            self.assert_selects(files, "cd api\n" + FIX, f"(cd jobs; {runner})\n(cd api; {runner})")

    def test_a_new_file_that_does_not_load_without_the_work(self):
        work = writes({"tax.py": "RATE = 7\n", "test_tax.py": "import tax\n" + case("rate", "self.assertEqual(tax.RATE, 7)")})
        self.assert_selects(SHOP, work, UNITTEST)

    def test_javascript(self):
        new = "it('tax', () => { assert.equal(require('./shop').tax, 7); });\n"
        node = "const {it} = require('node:test');\n"
        for head, verify in ((node, "node --test"), (node, self.path + "node --test"), ("", self.path + "mocha -t 60000 *.test.js"),
                             ("", self.path + "jest -i --testTimeout 60000"), ("", self.path + "vitest run --globals --testTimeout 60000")):
            files = {"package.json": "{}", "shop.js": "exports.tax = 0;\n",
                     "shop.test.js": head + "const assert = require('assert');\nit('total', () => { assert.ok(1); });\n",
                     "export.test.js": head + "it('export', () => new Promise((done) => setTimeout(done, 5000)));\n"}
            self.assert_selects(files, "sed -i s/0/7/ shop.js\n" + writes({"shop.test.js": new}, ">>"), verify)

    def test_mocha_tells_each_test(self):
        self.assert_tells_each_test({"test/shop.js": results.projects.JAVASCRIPT.replace("test(", "it(")}, self.path + "mocha")

    @unittest.skipUnless(shutil.which("cargo"), "cargo is not installed")
    def test_cargo(self):
        files = {"Cargo.toml": results.projects.CARGO["Cargo.toml"], "src/lib.rs": "pub const TAX: i32 = 0;\n",
                 "tests/cart.rs": "#[test]\nfn total() { assert!(shop::TAX < 9); }\n",
                 "tests/export.rs": "#[test]\nfn export() { std::thread::sleep(std::time::Duration::from_secs(5)); }\n"}
        new = writes({"tests/cart.rs": "#[test]\nfn tax() { assert_eq!(shop::TAX, 7); }\n"}, ">>")
        self.assert_selects(files, "sed -i s/0/7/ src/lib.rs\n" + new, "cargo test --offline")


if __name__ == "__main__":
    unittest.main()
