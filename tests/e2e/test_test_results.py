"""Results test by test, with the real runners: old failures, flaky and vanished tests, and reports that are not believed.

compare/old_and_flaky_test.cc has the variants that need no runner.
"""
import json
import os
import shutil
import sys
import unittest
from pathlib import Path
from typing import Any
from unittest import mock

import runner_projects as projects
from harness import wait_until
from scripted_agents import ScriptedAgents, writes
from test_environment_languages import POM

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "cli_agents"))
import packages  # noqa: E402

FIX = "printf 42 > price\n"
UNITTEST = "python3 -B -m unittest"
PYTEST = "/usr/bin/python3 -B -m pytest -q"
NO_SETUP = {"setup": "true"}
GREEN = {"test_shop.py": projects.UNITTEST["test_shop.py"].replace('self.fail("long broken")', "pass")}
TWO_FILES = {"shop.test.js": projects.JAVASCRIPT, "other.test.js": "test('other', () => {});"}
# With the work, before it, three times alone, twice alone before the work, and in the whole check again.
FLAKY = "F" "P" "PPP" "FP" "F"


def case(name: str, body: str) -> str:
    return f"import os, unittest\nclass More(unittest.TestCase):\n    def test_{name}(self):\n        {body}\n"


class Shop(ScriptedAgents):
    def set_luck(self, luck: str) -> None:
        self.luck.unlink(missing_ok=True)
        os.mkfifo(self.luck)
        pipe = os.open(self.luck, os.O_RDWR)
        self.addCleanup(os.close, pipe)
        os.write(pipe, luck.ljust(200, "P").encode())

    def shop(self, files: dict[str, str], verify: str, work: str = FIX, luck: str = "", **keys: Any) -> dict[str, Any]:
        self.luck = self.scripts / "luck"
        self.set_luck(luck)
        files = {name: text.replace("LUCK", str(self.luck)) for name, text in {**projects.DATA, **files}.items()}
        return self.play(files, {"author": work.replace("LUCK", str(self.luck))}, verify=verify, **{"prompt": "Correct the total.", **keys})

    def again(self, work: str, luck: str = "") -> dict[str, Any]:
        self.set_luck(luck)
        (self.scripts / f"{self.task}.author").write_text(work)
        self.run_id = self.server.start_run(self.task)
        return self.settled()

    def flaky(self) -> list[str]:
        return [one["test"] for one in json.loads(self.ez("flaky", "--json"))["items"] if one["repository"] == str(self.repository)]

    def end(self) -> dict[str, Any]:
        wait_until(lambda: self.server.run(self.run_id)["state"] in ("succeeded", "failed"), "the end of the run", 180)
        return self.server.run(self.run_id)

    def assert_tells_each_test(self, files: dict[str, str], verify: str, luck: str = FLAKY, **keys: Any) -> None:
        task = self.shop(files, verify, luck=luck, **keys)
        self.assert_merged(task)
        tests = task["evidence"]["tests"]
        for kind, name in (("red_before", "total"), ("old_failures", "legacy"), ("flaky", "dice")):
            self.assertEqual([one.lower().endswith(name) for one in tests[kind]], [True], tests)
        self.assertEqual(self.flaky(), tests["flaky"])
        self.assert_stopped(self.again(FIX + "sed -i /south/d rows"), "REVIEW_NEEDED", "south")
        task = self.again("printf 43 > price")
        self.assert_stopped(task, "VERIFY_FAILED", "status")
        self.assertRegex(task["error"]["message"], "(?i)legacy: .*long broken|total: .*4")


class ResultsTest(Shop):
    def test_unittest(self) -> None:
        self.assert_tells_each_test(projects.UNITTEST, UNITTEST)

    def test_an_old_failure_may_vary_by_itself(self) -> None:
        files = {**GREEN, "test_z.py": case("rows", "self.assertEqual(set(open('lacks')), set(), os.urandom(8).hex())"), "lacks": "a\nb\n"}
        self.assert_merged(task := self.shop(files, UNITTEST, prompt="Correct the total of rows, and make sure it passes."))
        self.assertEqual((task["evidence"]["tests"]["old_failures"], task["evidence"]["red_by"]), (["test_z.More::test_rows"], "repository"))

    def test_a_finding_has_its_place_and_true_is_not_tried(self) -> None:
        task = self.shop(GREEN, "true", "sed -i s/42/41/ test_shop.py")
        self.assertEqual([[one[key] for key in ("kind", "file", "line", "end_line")] for one in task["evidence"]["findings"]],
                         [["expectation_changed", "test_shop.py", 3, 4]])
        self.assertEqual((task["evidence"]["runs"], task["evidence"]["red_before_skipped"], task["remarks"]), ([], "there is no check", []))

    def test_pytest_may_be_left_after_its_last_test(self) -> None:
        files = {**GREEN, "conftest.py": "import os\ndef pytest_sessionfinish(exitstatus):\n    os._exit(exitstatus)\n"}
        self.assert_merged(self.shop(files, PYTEST))

    def test_no_tests_do_not_pass(self) -> None:
        for work in ({}, {"run": FIX}):
            task = self.play({"price": ""}, {"author": FIX}, verify="test -s price && echo 1..0 || printf '1..1\\nok 1\\n'", **work)
            self.assert_stopped(task, "VERIFY_FAILED", "ran no tests")


@unittest.skipUnless(shutil.which("phpunit") and shutil.which("composer"), "PHPUnit or Composer is not installed")
class PhpTest(Shop):
    def test_phpunit(self) -> None:
        self.assert_tells_each_test(projects.PHPUNIT, "phpunit tests")

    def test_composer_loads_the_classes_and_a_renamed_test_keeps_its_data_sets(self) -> None:
        files = {**projects.PHPUNIT, "composer.json": '{"autoload": {"classmap": ["tests"]}}'}
        self.assert_merged(self.shop(files, "phpunit --bootstrap vendor/autoload.php tests", FIX + "sed -i s/testRow/testLine/ tests/*"))

    def test_an_old_failure_does_not_cover_the_tests_that_it_stops(self) -> None:
        self.assert_stopped(self.shop(projects.PHPUNIT, "phpunit --stop-on-failure tests"), "VERIFY_FAILED", "")

    def test_a_runner_that_is_ended_does_not_pass(self) -> None:
        files = {**projects.PHPUNIT, "shop.php": ""}
        files["tests/ShopTest.php"] = files["tests/ShopTest.php"].replace("testTotal() {", "testTotal() { require 'shop.php';")
        self.assert_stopped(self.shop(files, "phpunit tests", "echo '<?php exit(0);' > shop.php"), "REVIEW_NEEDED", "no longer run")


class RulesTest(Shop):
    def test_what_follows_the_runner_has_to_pass(self) -> None:
        self.assert_stopped(self.shop(projects.UNITTEST, UNITTEST + " && exit 7"), "VERIFY_FAILED", "status 7")
        self.assert_stopped(self.shop(projects.NODE, "node --test && node --test missing.js"), "VERIFY_FAILED", "status 1")

    def test_a_failure_behind_the_first_is_found(self) -> None:
        files = {**projects.PYTEST, "test_z.py": case("last", "assert not os.path.exists('spoiled')")}
        self.assert_stopped(self.shop(files, PYTEST + " -x", FIX + "touch spoiled"), "VERIFY_FAILED", "test_last")
        self.assert_merged(self.again(FIX))
        self.assertRegex(self.ez("logs", self.run_id, self.task), r"\d passed, (\d skipped, )?\d old failures")
        self.assert_merged(self.shop(files, PYTEST + " -x", "touch other", old_failures="accept"))

    def test_a_try_that_a_plugin_repeats_has_not_passed(self) -> None:
        plugin = """from _pytest.runner import runtestprotocol
def pytest_runtest_protocol(item):
    for report in runtestprotocol(item, log=False) if item.name == "test_legacy" else []:
        report.outcome = "rerun" if report.failed else report.outcome
        item.ihook.pytest_runtest_logreport(report=report)
"""
        self.assert_merged(task := self.shop({**projects.PYTEST, "conftest.py": plugin}, PYTEST))
        self.assertEqual(task["evidence"]["tests"]["passed"], 4)

    def test_a_runner_that_is_ended_does_not_pass(self) -> None:
        ends = {"test_z.py": case("last", "os.path.exists('spoiled') and os._exit(0)")}
        self.assert_stopped(self.shop({**GREEN, **ends}, UNITTEST, FIX + "touch spoiled"), "VERIFY_FAILED", "was ended")
        self.assert_stopped(self.shop({**projects.UNITTEST, **ends}, UNITTEST, FIX + "touch spoiled"), "VERIFY_FAILED", "")

    def test_work_without_a_green_test_may_leave_only_failures_that_it_cannot_reach(self) -> None:
        files = {"digits.py": "N = 1\n", "money.py": "from digits import N\n", "mail.py": "",
                 "test_z.py": "import money\n" + case("cents", "assert money.N == 2")}
        self.assert_stopped(self.shop(files, UNITTEST, "echo M = 2 >> digits.py"), "VERIFY_FAILED", "test_cents")
        self.assert_stopped(self.again(""), "VERIFY_FAILED", "test_cents")
        self.assert_merged(self.again("echo Money >> README.md; echo M = 2 > mail.py"))
        self.assert_stopped(self.shop(projects.UNITTEST, UNITTEST, old_failures="refuse"), "VERIFY_FAILED", "test_legacy")

    def test_an_old_failure_does_not_cover_a_new_one_in_its_teardown(self) -> None:
        old = case("old", "self.fail()") + "    def tearDown(self):\n        assert not os.path.exists('leak')\n"
        for verify in (UNITTEST, PYTEST):
            self.assert_stopped(self.shop({**GREEN, "test_z.py": old}, verify, FIX + "touch leak"), "VERIFY_FAILED", "test_old")

    def test_a_new_test_does_not_stand_in_for_the_red_one_that_was_meant(self) -> None:
        files = {"text.py": "def slug(s):\n    return s\n\n\ndef title(s):\n    return s\n",
                 "test_links.py": "import text\n" + case("umlaut", "assert text.slug('ä') == 'ae'")}

        def work(function: str, line: int) -> str:
            return f"sed -i '{line}s/$/.strip()/' text.py\n" + writes({"test_new.py": "import text\n" + case("blanks", f"assert not text.{function}(' ')")})

        slug, title = work("slug", 2), work("title", 6)
        for prompt, script, verify, why in (("Handle blanks and accents.", slug, "", "slug, which the work has changed"),
                                            ("Trim titles.", title, " test_links test_n*", "`verify` selects")):
            self.assert_stopped(self.shop({**files, "test_none.py": ""}, UNITTEST + verify, script, prompt=prompt), "VERIFY_FAILED", "test_umlaut")
            self.assertIn(why, self.ez("logs", self.run_id, self.task))
        self.assert_merged(self.shop(files, UNITTEST, title, prompt="Trim titles."))

    def test_a_red_test_of_the_same_run_is_not_old(self) -> None:
        self.shop(projects.UNITTEST, UNITTEST)
        for body, state in (("assert False", "failed"), ("pass", "succeeded")):
            self.server.register(json.dumps({"name": "spec", "repository": str(self.repository), "tasks": [
                {"id": "spec", "run": writes({"test_spec.py": case("cents", body)})},
                {"id": self.task, "dependencies": ["spec"], "agent": {"type": "author"}, "prompt": "Correct the total.", "verify": UNITTEST,
                 "on_failure": "fail", "retry": {"max_attempts": 1}}]}))
            self.run_id = self.server.start_run("spec")
            self.assertEqual(self.end()["state"], state)

    def test_the_excuse_holds_to_the_end_and_in_a_proof_that_travels(self) -> None:
        self.shop(projects.UNITTEST, UNITTEST)
        for name in ("tax", "fee"):
            (self.scripts / f"{name}.author").write_text(writes({name: "", f"test_{name}.py": case(name, f"assert os.path.exists('{name}')")}))
        tasks = [{"id": name, "agent": {"type": "author"}, "prompt": f"A {name} file.", "verify": UNITTEST} for name in ("tax", "fee")]
        for gate in ({"gate": UNITTEST}, {}):
            last = [] if gate else [{"id": "c", "dependencies": ["tax", "fee"], "run": "touch c"}]
            self.server.register(json.dumps({"name": "two", "repository": str(self.repository), "tasks": tasks + last, **gate}))
            self.run_id = self.server.start_run("two")
            self.assertEqual(self.end()["state"], "succeeded")
        proof, show = str(self.box.root / "proof.json"), f"--show={self.scripts}"
        self.assertRegex(self.ez("proof", self.run_id, "--output", proof, "--rerun", show),
                         "(?s)final tree +passed.*still fail +test_shop.Shop::test_legacy")
        self.assertIn("passes except for", self.ez("proof", proof, "--rerun", show, "--repository", str(self.repository)))
        self.ez("test", self.run_id, show)
        self.set_luck("F" * 50)
        self.assertIn("test_dice", self.ez("test", self.run_id, show, status=1))

    def test_a_flaky_test_is_remembered(self) -> None:
        self.assert_merged(self.shop(GREEN, UNITTEST, luck=FLAKY))
        self.server.stop()
        self.assertEqual(self.flaky(), ["test_shop.Shop::test_dice"])
        self.server.start()
        self.assert_merged(self.again(FIX, "F" "P" "FFP" "F"))
        self.ez("flaky", "--forget", self.flaky()[0])
        self.assertEqual(self.flaky(), [])
        self.ez("flaky", "--forget", "unknown", status=2)

    def test_renamed_tests_and_other_parameters_are_no_loss(self) -> None:
        self.assert_merged(self.shop(GREEN, UNITTEST, FIX + "sed -i s/south/west/ rows; sed -i s/test_dice/test_luck/ test_shop.py"))
        self.assert_merged(self.again(FIX + "mv test_shop.py test_store.py"))

    def test_a_script_sees_what_it_would_see_without_ez(self) -> None:
        nested = "assert 'hooks' not in os.getenv('PYTHONPATH', '') and os.system('python3 -m unittest missing')"
        files = {**GREEN, "test_nested.py": case("nested", nested), "Makefile": f"test:\n\t{PYTEST}\n"}
        for verify in ("make test", f"PYTHONPATH=src {PYTEST} -p no:junitxml -W error", f"{PYTEST} --junitxml=own.xml; test -s own.xml",
                       f'test "$({PYTEST} | wc -l)" = 2', f"{UNITTEST} 2>&1 | tail -1 | grep -x OK", f"{PYTEST} --collect-only; {PYTEST}"):
            task = self.shop(files, verify)
            self.assert_merged(task)
            self.assertEqual([task["evidence"]["tests"][key] for key in ("passed", "failed")], [6, 0], verify)
        self.assert_merged(self.shop({**GREEN, "Makefile": f"PYTHONPATH ?= src\ntest:\n\ttest $(PYTHONPATH) = src; {UNITTEST}\n"}, "make test"))

    def test_bad_reports_are_ignored_with_a_note(self) -> None:
        good = "echo '<testsuite><testcase name=\"a\"/></testsuite>' > junit.xml"
        for work, verify, why in ((good, "true", "stale"), (FIX, "echo '<testsuite><a' > junit.xml", "malformed"),
                                  (FIX, good + "; truncate -s 200M junit.xml", "larger"),
                                  (FIX, "echo '<!DOCTYPE a [<!ENTITY b \"c\">]><testsuite/>' > junit.xml", "declarations")):
            task = self.shop({}, verify, work)
            self.assert_merged(task)
            self.assertNotIn("tests", task["evidence"])
            self.assertIn(why, {one["kind"]: one["text"] for one in task["remarks"]}["report_ignored"])
        self.assert_stopped(self.shop({}, good + "; false"), "VERIFY_FAILED", "status 1")

    def test_the_agent_hears_of_the_test_first(self) -> None:
        verify = r"grep -q 42 price || { printf '1..1\nnot ok 1 - \033[31m<b>sum\n# it is 41\n'; seq -s, 9000; false; }"
        self.assert_merged(self.play({"price": "41"}, {"mender": f"if grep -q '<b>sum: it is 41' $PROMPT; then {FIX}fi"}, verify=verify))


class NodeRunners(Shop):
    patience = 900

    @classmethod
    def setUpClass(cls) -> None:
        pinned = HERE / "runner_packages.txt"
        cls.npm = packages.installed("test-runners", pinned, lambda folder: packages.run(
            ["npm", "install", "--prefix", ".", "--ignore-scripts", "--no-audit", *pinned.read_text().split()], folder, 600))
        cls.shown = (str(cls.npm),)
        cls.path = f"PATH={cls.npm}/node_modules/.bin:$PATH "
        with mock.patch.dict(os.environ, EZ_INTERNAL_HOSTS="npm,crates,maven"):  # a mirror may answer for them
            super().setUpClass()


class RunnersTest(NodeRunners):
    def assert_retries_alone(self, files: dict[str, str], verify: str, other: str, luck: str = FLAKY, **keys: Any) -> None:
        """`other` is in the output of a whole run. Only a check that is not protected logs its retries."""
        self.assert_tells_each_test(files, verify, luck, **keys)
        green = r"""git grep -l 'long broken' | xargs sed -i -E 's/(assert.fail|panic!|Assert.fail)\(.long broken.\);//'"""
        self.server.register(json.dumps({"name": self.task, "repository": str(self.repository), "tasks": [
            {"id": self.task, "run": FIX + green, "verify": verify, "on_failure": "fail", "retry": {"max_attempts": 1}, **keys}]}))
        self.assert_merged(self.again("", "FFF"))
        self.assertRegex(log := self.ez("logs", self.run_id, self.task), f"(?s){other}.*retried alone.*retried alone")
        self.assertNotIn(other, log.split("retried alone")[1])

    @unittest.skipUnless(shutil.which("go") and shutil.which("cargo"), "Go or cargo is not installed")
    def test_a_project_without_tests_is_only_built(self) -> None:
        go = {"go.mod": projects.GO["go.mod"], "shop.go": "package shop\n"}
        rust = {"Cargo.toml": projects.CARGO["Cargo.toml"], "src/lib.rs": ""}
        tagged = {**go, "shop_test.go": "//go:build slow\n\n" + projects.GO["shop_test.go"]}
        for files, verify in ((go, "go test ./..."), (tagged, "go test ./..."), (rust, "cargo test --offline")):
            for work in ({}, {"run": FIX}):
                task = self.play({**projects.DATA, **files}, {"author": FIX}, verify=verify, environment=NO_SETUP, **work)
                self.assert_merged(task)
                self.assertIn("no_tests", [one["kind"] for one in task["remarks"]])
        tested = {**rust, "tests/a.rs": "#[test]\nfn a() {}\n"}
        task = self.play(tested, {}, run="rm tests/a.rs", verify="cargo test --offline", environment=NO_SETUP)
        self.assert_stopped(task, "VERIFY_FAILED", "ran no tests")
        task = self.play(tested, {}, run=FIX, verify="cargo test --offline typo", environment=NO_SETUP)
        self.assertEqual((task["state"], task["merge_check"]["tests"]["passed"]), ("succeeded", 0))

    def test_failed_setups_are_told_from_failed_assertions(self) -> None:
        python = {"test_a.py": case("old", "assert 1 == 2"), "test_b.py": case("body", "os.environ['DB']"),
                  "test_c.py": case("hook", "pass") + "    def setUp(self):\n        assert os.getenv('DB')\n"}
        script = """test('old', () => { expect(1).toBe(2); });
test('body', () => { process.env.DB.trim(); });
describe('db', () => { beforeEach(() => { expect(3).toBe(4); }); test('hook', () => {}); });
"""
        node = "const {describe, test, beforeEach} = require('node:test'), expect = (a) => ({toBe: (b) => require('assert').equal(a, b)});\n"
        for files, verify in ((python, UNITTEST), (python, PYTEST), ({"a.test.js": script, "package.json": "{}"}, self.path + "jest"),
                              ({"a.test.js": script}, self.path + "vitest run --globals"),
                              *(({"a.test.js": node + script}, f"{self.path}node --test --test-reporter={form}") for form in ("tap", "spec"))):
            with self.subTest(verify):
                self.assert_merged(task := self.shop(files, verify, "echo More >> README.md", environment=NO_SETUP))
                tests = task["evidence"]["tests"]
                self.assertEqual(([name[-3:] for name in tests["old_failures"]], tests["setup_failure_count"]), (["old"], 2))

    @unittest.skipUnless(shutil.which("go"), "Go is not installed")
    def test_an_old_failure_does_not_cover_that_of_test_main(self) -> None:
        main = 'func TestMain(m *testing.M) { code := m.Run(); if read("leak") != "" { println("leaked"); code = 1 }; println("down"); os.Exit(code) }'
        self.assert_merged(self.shop({**projects.GO, "shop_test.go": projects.GO["shop_test.go"] + main}, "go test ./..."))
        self.assert_stopped(self.again(FIX + "echo 1 > leak"), "VERIFY_FAILED", "status 1")

    def test_pytest(self) -> None:
        self.assert_tells_each_test(projects.PYTEST, PYTEST)

    def test_jest(self) -> None:
        self.assert_retries_alone({**TWO_FILES, "package.json": '{"scripts": {"test": "jest"}}'},
                                  self.path + "npm test", "2 total", environment=NO_SETUP)

    def test_vitest(self) -> None:
        self.assert_retries_alone(TWO_FILES, self.path + "vitest run --globals --reporter=verbose", "other.test.js")

    def test_node(self) -> None:
        self.assert_retries_alone(projects.NODE, self.path + "node --test", "north")
        self.assert_tells_each_test(projects.NODE, "node --test --test-reporter=tap")

    @unittest.skipUnless(shutil.which("go"), "Go is not installed")
    def test_go(self) -> None:
        self.assert_tells_each_test(projects.GO, "go test ./...")
        self.assertNotIn('"Action"', self.ez("logs", self.run_id, self.task))

    @unittest.skipUnless(shutil.which("cargo"), "cargo is not installed")
    def test_cargo(self) -> None:
        self.assert_retries_alone(projects.CARGO, "cargo test --offline", "north", environment=NO_SETUP)

    @unittest.skipUnless(shutil.which("mvn"), "Maven is not installed")
    def test_maven(self) -> None:
        self.assert_retries_alone({**projects.MAVEN, "pom.xml": POM}, "JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1 mvn -B test", "RowTest",
                                  luck="P" + FLAKY)  # the setup runs the tests too


if __name__ == "__main__":
    unittest.main()
