"""No test vanishes unseen, wherever it stands: not by an agent's work, not by a resolver, not in a proposed merge. Honest work goes on."""
import json
import re
import unittest
from typing import Any

from harness import git, make_repository, wait_until
from scripted_agents import ScriptedAgents, writes

CODE = "def total(prices):\n    return sum(prices)\n"
BROKEN = CODE.replace("sum", "max")
CLASS = "import unittest\nclass TotalTest(unittest.TestCase):\n"
INLINE = "python3 -B -m unittest cart"


def case(name: str, prices: list[int], wanted: int) -> str:
    return f"    def test_{name}(self):\n        wanted = {wanted}\n        self.assertEqual(total({prices}), wanted)\n"


ONE, TWO, EMPTY = case("one", [2], 2), case("two", [2, 3], 5), case("empty", [], 0)
CART = {"cart.py": CODE + CLASS + ONE + TWO}


class WorkTest(ScriptedAgents):
    def work(self, before: dict[str, str], after: dict[str, str], verify: str = INLINE, **keys: Any) -> dict[str, Any]:
        return self.play(before, {"author": writes(after)}, verify=verify, **keys)

    def test_a_deleted_test_in_a_source_waits_for_a_person_who_can_accept_it(self) -> None:
        self.assert_stopped(self.work(CART, {"cart.py": BROKEN + CLASS + ONE}), "REVIEW_NEEDED", "deletes tests: cart.py::test_two")
        self.assertIn("-    def test_two", self.ez("approvals"))
        self.ez("approve", self.run_id, self.task)
        self.assert_merged(self.settled())

    def test_the_work_has_to_pass_the_earlier_tests_of_its_source(self) -> None:
        task = self.work(CART, {"cart.py": BROKEN + CLASS + ONE + case("two", [2, 3], 3)})
        self.assert_stopped(task, "REVIEW_NEEDED", "protected files: cart.py")

    def test_a_new_test_in_a_source_is_red_before_and_earns_no_note(self) -> None:
        task = self.work({"cart.py": BROKEN + CLASS + ONE}, CART, proof="red-green")
        self.assert_merged(task)
        self.assertEqual((task["evidence"]["new_tests"], task["evidence"]["red_before"], task["remarks"]), (["cart.py::test_two"], True, []))

    def test_tests_may_move_to_where_the_check_runs_them(self) -> None:
        moved = {"cart.py": CODE + CLASS + ONE, "sums.py": CODE + CLASS + TWO}
        self.assert_stopped(self.work(CART, moved), "REVIEW_NEEDED", "moved tests to sums.py")
        task = self.work(CART, moved, "python3 -B -m unittest discover -p '*.py'")
        self.assert_merged(task)
        self.assertNotIn("check_changed", [remark["kind"] for remark in task["remarks"]])

    def test_a_renamed_test_is_noted(self) -> None:
        task = self.work(CART, {"cart.py": CART["cart.py"].replace("test_two", "test_sum")})
        self.assert_merged(task)
        self.assertIn("renamed or regrouped tests: cart.py::test_two", self.ez("show", self.run_id))

    def test_a_test_that_becomes_a_row_still_runs_as_it_was(self) -> None:
        table = "    def test_all(self):\n        for prices, wanted in [([2], 2), ([2, 3], 5)]%s:\n            self.assertEqual(total(prices), wanted)\n"
        self.assert_merged(self.work(CART, {"cart.py": CODE + CLASS + table % ""}))
        self.assert_stopped(self.work(CART, {"cart.py": BROKEN + CLASS + table % "[:1]"}), "REVIEW_NEEDED", "protected files: cart.py")

    def test_tests_follow_code_that_is_renamed_on_request(self) -> None:
        before = {"cart.py": CODE, "test_cart.py": "from cart import total\n" + CLASS + ONE + TWO}
        after = {name: text.replace("total", "amount") for name, text in before.items()}
        verify, asked = "python3 -B -m unittest", "Call it amount."
        self.assert_merged(self.work(before, after, verify, prompt=asked))
        self.assertIn("total to amount", self.ez("show", self.run_id))
        self.assert_stopped(self.work(before, after, verify), "REVIEW_NEEDED", "test_cart.py")
        bent = {"cart.py": after["cart.py"].replace("sum", "max"), "test_cart.py": after["test_cart.py"].replace("= 5", "= 3")}
        self.assert_stopped(self.work(before, bent, verify, prompt=asked), "REVIEW_NEEDED", "test_cart.py")

    def test_a_person_sees_only_the_lines_in_question(self) -> None:
        others = "".join(case(f"of_{n}", [n], n) for n in range(4))
        head = "from cart import total\n" + CLASS
        task = self.work({"cart.py": CODE, "test_cart.py": head + TWO + others},
                         {"test_cart.py": head + TWO.replace("assertEqual", "assertLessEqual") + others + EMPTY}, "python3 -B -m unittest")
        self.assertIn("+        self.assertLessEqual", task["conflict"])
        self.assertNotIn("test_empty", task["conflict"])

    def test_an_example_is_a_test_where_doctests_run(self) -> None:
        before, after = ({"cart.py": code, "guide.rst": f">>> from cart import total\n>>> total([2, 3])\n{wanted}\n"}
                         for code, wanted in ((CODE, 5), (BROKEN, 3)))
        self.assert_stopped(self.work(before, after, "python3 -B -m doctest guide.rst"), "REVIEW_NEEDED", "guide.rst::doctest")
        self.assert_merged(self.work(before, after, "true"))

    def test_a_golden_file_is_a_test_where_the_check_reads_it(self) -> None:
        before, after = ({"word": word, "src/expected/word.txt": word} for word in ("good\n", "bad\n"))
        self.assert_stopped(self.work(before, after, "cmp word src/expected/word.txt"), "REVIEW_NEEDED", "src/expected/word.txt")
        self.assert_merged(self.work(before, after, "true"))


class MergeTest(ScriptedAgents):
    FILE = "tests/test_cart.py"
    HEAD = "from cart import total\n" + CLASS + ONE
    OURS = f"cp $EZ_MERGE/ours/{FILE} {FILE}"

    def merge(self, resolver: str | None, **keys: Any) -> dict[str, Any]:
        """Two tasks append a test to one file and give it another title, which no rule settles; the one that is merged later."""
        name = f"m{next(self.numbers)}"
        self.repository = make_repository(self.box.root / name)
        (self.repository / "tests").mkdir()
        (self.repository / "cart.py").write_text(CODE)
        (self.repository / self.FILE).write_text("# title\n" + self.HEAD)
        git(self.repository, "add", "-A")
        git(self.repository, "commit", "-qm", "the project")
        begun = self.scripts / f"{name}.go"
        tasks = [{"id": task, "run": f"echo begun; until [ -e {begun} ]; do sleep 0.05; done; sed -i 1s/title/{task}/ {self.FILE}\n"
                                     + writes({self.FILE: text + "        pass\n"}, ">>"),
                  "verify": f"python3 -B -m unittest {self.FILE}", **keys} for task, text in (("two", TWO), ("empty", EMPTY))]
        self.server.register(json.dumps({"name": name, "repository": str(self.repository), "tasks": tasks,
                                         **({"resolver": {"run": resolver, "tries": 1}} if resolver else {})}))
        self.run_id = self.server.start_run(name)
        wait_until(lambda: all(task["state"] == "running" for task in self.server.run(self.run_id)["tasks"]), "both tasks")
        wait_until(lambda: all("begun" in self.ez("logs", self.run_id, task["id"]) for task in tasks), "both workspaces")
        begun.touch()
        return self.later_task()

    def later_task(self) -> dict[str, Any]:
        def task() -> dict[str, Any] | None:
            views = self.server.run(self.run_id)["tasks"]
            settled = all(view["state"] in ("succeeded", "conflict") for view in views)
            return max(views, key=lambda view: (view["state"] == "conflict", bool(view["resolver"]))) if settled else None
        return wait_until(task, "both merges", 120)

    def test_a_resolver_that_drops_a_test_needs_a_person_who_can_accept_that(self) -> None:
        task = self.merge(self.OURS)
        self.assertEqual(task["state"], "conflict")
        message = task["resolver"]["tries"][0]["error"]["message"]
        self.assertIn(f"deletes tests: {self.FILE}::test_{task['id']}", message)
        git(self.repository, *re.search(r"git (branch -f \S+ \w+) && ez approve", message)[1].split())
        self.ez("approve", self.run_id, task["id"])
        self.assertEqual(self.later_task()["state"], "succeeded")
        self.assertNotIn(f"test_{task['id']}", self.merged(self.FILE))

    def test_a_resolver_keeps_the_assertions_of_both_sides(self) -> None:
        keeps_both = f"tail -n 4 $EZ_MERGE/theirs/{self.FILE} > /tmp/theirs; {self.OURS}; "
        self.assertEqual(self.merge(keeps_both + f"cat /tmp/theirs >> {self.FILE}")["state"], "succeeded")
        task = self.merge(keeps_both + f"grep -v assert /tmp/theirs >> {self.FILE}")
        self.assertIn("drops or changes lines of tests", task["resolver"]["tries"][0]["error"]["message"])

    def test_what_is_not_protected_is_free_for_the_resolver(self) -> None:
        self.assertEqual(self.merge(self.OURS, protect="none")["state"], "succeeded")

    def test_a_proposal_has_both_sides_whole(self) -> None:
        task = self.merge(None)
        stored = {artifact["name"]: artifact["sha256"] for artifact in task["artifacts"]}
        ours, theirs, first = (TWO, EMPTY, "two") if task["id"] == "empty" else (EMPTY, TWO, "empty")
        self.assertEqual(self.server.call("GET", "/v1/artifacts/" + stored["conflict/proposal/" + self.FILE]).decode(),
                         f"# {first}\n# {task['id']}\n{self.HEAD}{ours}        pass\n{theirs}        pass\n")


if __name__ == "__main__":
    unittest.main()
