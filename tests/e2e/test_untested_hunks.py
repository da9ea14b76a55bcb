"""Hunks that no test notices, `proof: strong` and the reports of mutation tools, on the real binary."""
import json
import unittest

from scripted_agents import ScriptedAgents, writes

VERIFY = "python3 -B -m unittest -q"
CART = "def total(a, b):\n    return a - b\n\n\ndef fee():\n    return 1\n"
FIXED = CART.replace("a - b", "a + b")
BOTH = FIXED.replace("return 1", "return 2")


def case(name: str, condition: str, head: str = "import cart") -> dict[str, str]:
    return {f"test_{name}.py": f"import unittest\n{head}\n\n\nclass T(unittest.TestCase):\n"
                               f"    def test_{name}(self):\n        self.assertTrue({condition})\n"}


PROJECT = {"cart.py": CART, **case("zero", "cart.total(0, 0) == 0")}
TOTAL, FEE = case("total", "cart.total(1, 2) == 3"), case("fee", "cart.fee() == 2")
WEAK = writes({"cart.py": FIXED, **case("weak", "cart.total(1, 0) == 1")})


def counts(task: dict) -> dict[str, int]:
    return {key: count for key in ("tested", "untested", "unknown", "untried") if (count := task["evidence"]["hunks"][key])}


def when_told(then: str, first: str = WEAK) -> dict[str, str]:
    return {"mender": f'if grep -q "untested" $PROMPT; then {then}\nelse {first}fi'}


class GapsTest(ScriptedAgents):
    def test_strong_names_the_untested_hunk(self) -> None:
        task = self.play(PROJECT, {"author": writes({"cart.py": BOTH, **TOTAL})}, verify=VERIFY, proof="strong")
        self.assert_stopped(task, "REVIEW_NEEDED", "cart.py:6 (fee)")
        self.assertEqual(counts(task), {"tested": 1, "untested": 1})
        self.assertIn([{"file": "cart.py", "line": 6, "end_line": 6}], [one["locations"] for one in task["verdict"]["findings"]])
        self.assertIn("+    return 2", task["conflict"])

    def test_the_author_closes_a_gap(self) -> None:
        task = self.play(PROJECT, when_told(writes(TOTAL)), verify=VERIFY)
        self.assert_merged(task)
        self.assertEqual((counts(task), task["remarks"]), ({"tested": 1}, []))

    def test_a_function_that_is_undone_with_its_caller_is_not_called_untested(self) -> None:
        moved = "def less(a, b):\n    return a - b\n\n\n" + CART.replace("a - b", "less(a, b)")
        task = self.play(PROJECT, when_told("exit 1", writes({"cart.py": moved})), verify=VERIFY)
        self.assert_merged(task)
        self.assertEqual((task["evidence"]["hunks"]["total"], task["evidence"]["hunks"]["gaps"]), (2, []))
        self.assertNotIn("goes to the agent", self.ez("logs", self.run_id, self.task))


class MoreGapsTest(ScriptedAgents):
    def strong(self, before: dict[str, str], after: dict[str, str], verify: str = VERIFY, first: str = "") -> dict:
        return self.play(before, {"author": first + writes(after)}, verify=verify, proof="strong")

    def test_what_passed_is_kept_whatever_the_author_does_when_told(self) -> None:
        for answer in ("true", "echo '(' > cart.py; touch stray; exit 1", writes(FEE), writes({"cart.py": CART}), "rm test_weak.py"):
            with self.subTest(answer):
                task = self.play(PROJECT, when_told(answer), verify=VERIFY)
                self.assert_merged(task)
                self.assertEqual((self.merged("cart.py"), task["changed_files"], counts(task)), (FIXED, 2, {"untested": 1}))
                self.assertEqual(self.ez("logs", self.run_id, self.task).count("goes to the agent"), 1)
        self.server.wait_for_run(self.run_id)
        for command in ("show", "proof"):
            self.assertIn("cart.py:2 (total)", self.ez(command, self.run_id))

    def test_an_author_that_never_answers_does_not_use_up_the_time(self) -> None:
        self.assert_merged(self.play(PROJECT, when_told("rm cart.py; tail -f /dev/null"), verify=VERIFY, timeout={"start_to_close": "50s"}))
        self.assertEqual(self.merged("cart.py"), FIXED)
        self.assertIn("kept as it passed", self.ez("logs", self.run_id, self.task))

    def test_the_default_holds_its_budget(self) -> None:
        def module(value: int) -> str:
            return "".join(f"def f{i}():\n    return {value}\n\n\n" for i in range(30))
        slow = "timeout 2 tail -f /dev/null || true; " + VERIFY
        for tested in (1, 30):
            test = case("all", " == ".join(f"cart.f{i}()" for i in range(tested)) + " == 2")
            task = self.play({**case("none", "cart"), "cart.py": module(1)}, {"author": writes({"cart.py": module(2), **test})}, verify=slow)
            self.assert_merged(task)
            hunks = task["evidence"]["hunks"]
            self.assertEqual((hunks["untested"], hunks["budget_ms"]), (30 - tested, 3 * hunks["check_ms"]), hunks)
            self.assertLessEqual(hunks["tested"], hunks["runs"])
            self.assertLess(hunks["duration_ms"], hunks["budget_ms"] + 2000)
        self.assertGreater(hunks["untried"], 0)

    def test_strong_work_is_merged_once_its_gaps_are_closed(self) -> None:
        task = self.play(PROJECT, when_told(writes(FEE), writes({"cart.py": BOTH, **TOTAL})), verify=VERIFY, proof="strong")
        self.assert_merged(task)
        self.assertEqual(counts(task), {"tested": 2})

    def test_what_has_no_behavior_is_no_gap(self) -> None:
        one, two = "def one(x):\n    return f(x, 'a')\n", "def two():\n    return 2\n"
        before = {**PROJECT, "a.py": f"LIMIT = 5\n\n{one}\n{two}\ndef dead():\n    return 0\n", "old.py": "print(1)\n",
                  "c.js": "function f(a) { return a+1 }\n", "d.lua": "return 1\n", "e.rs": "fn f() {}\n"}
        after = {"cart.py": FIXED, **TOTAL, "README.md": "new\n", "docs/conf.py": "x = 1\n", "b.py": f"LIMIT = 5\n\n{two}",
                 "a.py": 'import os\n\n# why\ndef one(x: int) -> str:\n    """One,\n    twice."""\n    return f(\n        x,\n        "a",\n    )\n',
                 "c.js": "/* f\n */\r\nfunction f(a) {\r\n  return a + 1;\r\n}\r\n", "d.lua": "-- one\nreturn 1\n", "e.rs": "use std::io;\nfn f() {}\n"}
        task = self.strong(before, after, first="mv old.py new.py\n")
        self.assert_merged(task)
        self.assertEqual(counts(task), {"tested": 1})

    def test_indentation_deleted_statements_and_unknown_languages_count(self) -> None:
        before = {**PROJECT, "a.py": "if x:\n    f()\n    g()\n", "b.c": "int f() {\n  switch (x) {\n  case 1: g();\n  }\n}\n"}
        after = {"cart.py": FIXED, **TOTAL, "a.py": "if x:\n    f()\ng()\n", "b.c": "int f() {\n  switch (x) {\n  }\n}\n", "c.tcl": "puts 1"}
        self.assertEqual(self.strong(before, after)["evidence"]["hunks"]["gaps"], ["a.py:3", "b.c:3 (f)", "c.tcl:1"])

    def test_a_removal_that_does_not_load_or_compile_is_unknown(self) -> None:
        task = self.strong(PROJECT, {"tax.py": "RATE = 7\n\n\n\ndef spare():\n    return 0\n",
                                     **case("tax", "RATE == 7", "from tax import RATE")})
        self.assertEqual((counts(task), task["evidence"]["hunks"]["gaps"]), ({"unknown": 1, "untested": 1}, ["tax.py:5-6 (spare)"]))
        task = self.strong({"a.c": "int main() {\n  return 1;\n}\n"}, {"a.c": "int zero() {\n  return 0;\n}\nint main() {\n  return zero();\n}\n"},
                           "gcc -o /tmp/a a.c; /tmp/a")
        self.assert_merged(task)
        self.assertEqual(counts(task), {"tested": 1, "unknown": 1})

    def test_a_new_function_is_tested_only_by_what_it_does(self) -> None:
        tax = 'def rate(\n):\n    """Of food."""\n    return 7\n\n\nclass Till:\n    def total(self):\n        return 1\n'
        script = "exports.rate = function () {\n  return 7;\n};\n\nexports.total = () => {\n  return 1;\n};\n"
        test = "const tax = require('./tax');\nrequire('node:test')('tax', () => { tax.total(); require('assert').equal(tax.rate(), 7); });\n"
        for files, verify, gap in (
                ({"tax.py": tax, **case("tax", "[Till().total()] and rate() == 7", "from tax import rate, Till")}, VERIFY, "tax.py:7-9 (Till)"),
                ({"tax.js": script, "tax.test.js": test}, "node --test", "tax.js:5-7 (exports.total)")):
            task = self.strong(PROJECT, files, verify)
            self.assertEqual((counts(task), task["evidence"]["hunks"]["gaps"]), ({"tested": 1, "untested": 1}, [gap]))

    def test_a_test_without_an_assertion_is_a_gap_unless_the_earlier_code_crashed_in_it(self) -> None:
        calls = {"texts": "total('a', 'b')", "numbers": "total(1, 2)", "keyword": "total(1, 2, tip=1)"}
        tests = "import unittest\nimport cart\n\n\nclass T(unittest.TestCase):\n" + "".join(
            f"    def test_{name}(self):\n        cart.{call}\n\n" for name, call in calls.items())
        task = self.strong(PROJECT, {"cart.py": FIXED.replace("a, b", "a, b, tip=0"), "test_calls.py": tests})
        self.assert_stopped(task, "REVIEW_NEEDED", "new tests assert nothing")
        self.assertEqual(task["evidence"]["tests_without_assertion"], ["test_calls.py::test_numbers", "test_calls.py::test_keyword"])

    def test_earlier_code_gets_its_imports_back(self) -> None:
        before = {**PROJECT, "cart.py": "from math import floor\n\n\n" + CART.replace("return 1", "return floor(2.5)"), **FEE}
        self.assertEqual(counts(self.strong(before, {"cart.py": BOTH, **TOTAL})), {"tested": 1, "untested": 1})

    def test_strong_does_not_take_untried_for_tested(self) -> None:
        task = self.strong(PROJECT, {"cart.py": FIXED, **TOTAL}, first="seq 60000 > huge.py\n")
        self.assert_stopped(task, "REVIEW_NEEDED", "1 of 2 hunks could not be tried")

    def test_mutation_reports(self) -> None:
        def elements(source: str) -> str:
            return json.dumps({"schemaVersion": "1", "files": {"cart.py": {"source": source, "mutants": [
                {"mutatorName": "Arithmetic", "status": status, "location": {"start": {"line": line}}}
                for line, status in ((2, "Survived"), (2, "Killed"), (2, "CompileError"), (6, "Survived"))]}}})
        pit = ("<mutations><mutation detected='false' status='NO_COVERAGE'><sourceFile>cart.py</sourceFile><mutatedClass>Cart</mutatedClass>"
               "<lineNumber>2</lineNumber><description>negated</description></mutation></mutations>\n")
        cargo = json.dumps({"outcomes": [{"scenario": "Baseline", "summary": "Success"}, {"summary": "MissedMutant", "scenario": {
            "Mutant": {"file": "cart.py", "replacement": "*", "span": {"start": {"line": 2}}}}}]})
        names = "reports/mutation/mutation.json", "target/pit-reports/mutations.xml", "mutants.out/outcomes.json"
        work = {"cart.py": FIXED, **TOTAL}
        task = self.strong(PROJECT, work, writes(dict(zip(names, (elements(FIXED), pit, cargo), strict=True))) + VERIFY)
        self.assert_stopped(task, "REVIEW_NEEDED", "survived")
        self.assertEqual(task["evidence"]["mutants"], {"killed": 1, "survived": 3, "gaps": [
            "cart.py:2 (Arithmetic)", "cart.py:2 (replaced with *)", "cart.py:2 (negated)"]})
        task = self.strong(PROJECT, {**work, names[2]: cargo},
                           writes({names[0]: elements(CART), names[1]: pit[:-9]}) + "truncate -s 20M mutation-report.json\n" + VERIFY)
        self.assert_merged(task)
        self.assertNotIn("mutants", task["evidence"])
        self.assertRegex(task["remarks"][-1]["text"], "another version.*mutation-report.json.*before the check.*not complete")


if __name__ == "__main__":
    unittest.main()
