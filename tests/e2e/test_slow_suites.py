"""A slow suite runs once on the work, and its baseline is kept."""
import json
import shutil
import unittest

import test_test_results as results
from scripted_agents import ScriptedAgents, SlowChecks, writes
from test_do import DoCase
from test_test_results import NO_SETUP, PYTEST, UNITTEST, case

UNRELATED = case("export", "self.assertTrue(1)")
SHOP = {"shop.py": "TOTAL = 1\nTAX = 0\n", "test_export.py": UNRELATED, ".gitignore": "__pycache__\n.pytest_cache\ntarget\nnode_modules\n",
        "test_shop.py": "import shop\n" + case("total", "self.assertEqual(shop.TOTAL, 1)")}
NEW_TEST = "    def test_tax(self):\n        self.assertEqual(shop.TAX, 7)\n"
FIX = "sed -i s/0/7/ shop.py\n" + writes({"test_shop.py": NEW_TEST}, ">>")
# Fails where exactly one file, the code or its test, has the new tax.
UNLESS_MIXED = "test $(grep -rIliE --exclude-dir=target --exclude-dir=node_modules --exclude-dir=.?* ta[x].*[=,].7 /workspace | wc -l) != 1"
SENTENCE = "Add the tax by: sh fix"


def whole_runs(evidence):
    return [one["tree"] for one in evidence["runs"] if "selected" not in one and not one.get("cached")]


class JobTest(SlowChecks, DoCase):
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
        self.commit({"test_hang.py": case("hang", "__import__('signal').pause()"), ".ez/environment.yaml": "limits: {check_timeout: 1s}\n"})
        self.assertIn("limits.check_timeout", self.ez("do", SENTENCE, status=1))


class OldFailuresTest(SlowChecks, DoCase):
    def test_going_on_past_a_failure_does_not_excuse_it(self):
        self.commit({**SHOP, "test_old.py": "import shop\n" + case("old", "self.assertEqual(shop.TAX, 9)"), "fix": FIX})
        self.assertIn("7 != 9", self.ez("do", SENTENCE, status=1))
        self.assertIn("Checked", self.ez("do", "Mend it by: sed -i s/0/9/ shop.py"))

    @unittest.skipUnless(shutil.which("go"), "Go is not installed")
    def test_the_build_cache_serves_the_next_check_but_holds_no_results(self):
        self.commit({".ez/environment.yaml": "setup: 'true'\n", "go.mod": "module shop\n", "Makefile": "test:\n\tgo test -vet=off -x ./...\n", "shop_test.go":
                     'package shop\nimport "testing"\nfunc TestShop(t *testing.T) {}\n'})
        self.ez("do", "Write by: echo a > a.md", "--verify", "make test", EZ_BASELINE_START="1h",
                PATH=shutil.which("go").removesuffix("/go") + ":/usr/bin:/bin")
        self.assertIn("/compile ", self.ez("logs", "r1", "baseline"))
        self.assertNotRegex(self.ez("logs", "r1", "change"), r"/compile |\(cached\)")


class TruthTest(SlowChecks, ScriptedAgents):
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

    def test_earlier_tests_that_were_not_listed_before_are_run(self):
        cases = "import pytest, shop\n@pytest.mark.parametrize('n', [-1, *range(shop.TAX)])\ndef test_n(n):\n    assert n < 3\n"
        stops = "import shop\ndef test_a():\n    assert shop.TAX\ndef test_b():\n    n = shop.TAX\n    assert n < 3\n"
        for text, edit, option in ((cases, "s/range(shop.TAX)/range(0)/", ""), (stops, "s/n = shop.TAX/n = 0/", " -x")):
            task = self.play({**SHOP, "test_z.py": text}, {"author": f"sed -i s/0/7/ shop.py; sed -i '{edit}' test_z.py"}, verify=PYTEST + option)
            self.assert_stopped(task, "REVIEW_NEEDED", "protected files")
        self.assertNotIn("protected", whole_runs(task["evidence"]))  # a plain failure decides

    def test_an_agent_has_its_own_limit(self):
        task = self.play({"a": ""}, {"author": "tail -f a"}, verify="true", environment={"from": "repository", "agent_time": "1s"})
        self.assert_stopped(task, "COMMAND_TIMEOUT", "agent_time")


class RunnersTest(SlowChecks, results.NodeRunners):
    """An unrelated test runs UNLESS_MIXED, so a trial that does not leave it out fails."""

    def assert_selects(self, files, work, verify):
        with self.subTest(verify):
            self.assert_merged(task := self.play({".gitignore": SHOP[".gitignore"], **files}, {"author": work}, verify=verify, environment=NO_SETUP))
            evidence, log = task["evidence"], self.ez("logs", self.run_id, self.task)
            self.assertEqual((whole_runs(evidence), len(evidence["tests"]["red_before"])), (["work", "before"], 1), log)

    def test_python_in_parts(self):
        unrelated = case("export", f"self.assertEqual(os.system({UNLESS_MIXED!r}), 0)")
        files = {**{"api/" + name: text for name, text in SHOP.items()}, "api/test_export.py": unrelated, "jobs/test_jobs.py": unrelated}
        for runner in (UNITTEST, PYTEST):
            self.assert_selects(files, "cd api\n" + FIX, f"(cd jobs; {runner})\n(cd api; {runner})")

    def test_a_new_file_that_does_not_load_without_the_work(self):
        work = writes({"tax.py": "RATE = 7\n", "test_tax.py": "import tax\n" + case("rate", "self.assertEqual(tax.RATE, 7)")})
        self.assert_selects(SHOP, work, UNITTEST)

    def test_a_failed_subtest(self):
        self.assert_selects(SHOP, FIX.replace("self.assertEqual", "with self.subTest(n=1): self.assertEqual"), UNITTEST)

    @unittest.skipUnless(shutil.which("go"), "Go is not installed")
    def test_go_behind_make(self):
        files = {"go.mod": "module shop\n", "Makefile": "test:\n\tgo test -vet=off -v ./...\n", "shop.go": "package shop\nconst Tax = 0\n",
                 "shop_test.go": 'package shop\nimport "testing"\nfunc TestTotal(t *testing.T) {}\n',
                 "export_test.go": 'package shop\nimport ("os/exec"; "testing")\n'
                                   f'func TestExport(t *testing.T) {{ if exec.Command("sh", "-c", "{UNLESS_MIXED}").Run() != nil {{ t.Fail() }} }}\n'}
        # An assignment to a variable of its own concerns no other file of the package.
        new = writes({"shop_test.go": "func TestTax(t *testing.T) {\n\tvar tax int\n\ttax = 7\n\tif Tax != tax { t.Fail() }\n}\n"}, ">>")
        self.assert_selects(files, "sed -i s/0/7/ shop.go\n" + new, "PATH=$PATH:/usr/local/go/bin make test")

    def test_javascript(self):
        new = "it('tax', () => { assert.equal(require('./shop').tax, 7); });\n"
        node = "const {it} = require('node:test');\n"
        for head, verify in ((node, "node --test"), (node, self.path + "node --test"), ("", self.path + "mocha -t 60000 *.test.js"),
                             ("", self.path + "jest -i --testTimeout 60000"), ("", self.path + "vitest run --globals --testTimeout 60000")):
            files = {"package.json": "{}", "shop.js": "exports.tax = 0;\n",
                     "shop.test.js": head + "const assert = require('assert');\nit('total', () => { assert.ok(1); });\n",
                     "export.test.js": head + f"it('export', () => {{ require('child_process').execSync('{UNLESS_MIXED}'); }});\n"}
            self.assert_selects(files, "sed -i s/0/7/ shop.js\n" + writes({"shop.test.js": new}, ">>"), verify)

    def test_mocha_tells_each_test(self):
        self.assert_tells_each_test({"test/shop.js": results.projects.JAVASCRIPT.replace("test(", "it(")}, self.path + "mocha")

    @unittest.skipUnless(shutil.which("cargo"), "cargo is not installed")
    def test_cargo(self):
        files = {"Cargo.toml": results.projects.CARGO["Cargo.toml"], "src/lib.rs": "pub const TAX: i32 = 0;\n",
                 "tests/cart.rs": "#[test]\nfn total() { assert!(shop::TAX < 9); }\n",
                 "tests/export.rs": '#[test]\nfn export() { assert!(std::process::Command::new("sh")'
                                    f'.args(["-c", "{UNLESS_MIXED}"]).status().unwrap().success()); }}\n'}
        new = writes({"tests/cart.rs": "#[test]\nfn tax() { assert_eq!(shop::TAX, 7); }\n"}, ">>")
        self.assert_selects(files, "sed -i s/0/7/ src/lib.rs\n" + new, "cargo test --offline")


if __name__ == "__main__":
    unittest.main()
