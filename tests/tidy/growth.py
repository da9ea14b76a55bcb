#!/usr/bin/env python3
"""Fails when the end-to-end suite or the main paths outgrow their caps, or a list of tests names what does not exist.

Counts do not depend on the machine's load, as times would. To add a test at a cap, make a unit test of another.
"""
import sys
import unittest
from collections.abc import Iterator
from pathlib import Path

TESTS = Path(__file__).resolve().parents[1]
ROOT = TESTS.parent
sys.path.insert(0, str(TESTS))
import affected  # noqa: E402
import soak_list  # noqa: E402
import suites  # noqa: E402
from run_python import flatten  # noqa: E402

MAX_MAIN = 180
MAX_END_TO_END = 1562  # of tests/e2e, in CI; lower it when tests leave


def count_faults(end_to_end: list[str]) -> Iterator[str]:
    for count, cap, what in ((len(suites.MAIN), MAX_MAIN, "main tests"), (len(end_to_end), MAX_END_TO_END, "end-to-end tests in CI")):
        if count > cap:
            yield f"there are {count} {what}, and the cap is {cap}: test variants of a decision in process"


def main_faults(end_to_end: list[str]) -> Iterator[str]:
    for entry in suites.MAIN:
        if not (TESTS / entry.part).is_dir() and entry.pattern not in end_to_end:
            yield f"tests/main.txt: CI has no test {entry.pattern}"


def name_faults(where: str, paths: list[str], programs: list[str]) -> Iterator[str]:
    files = [f"tests/e2e/test_{name.partition('.')[2]}.py" for name in programs if name.startswith((".", "e2e_tests."))]
    yield from (f"{where}: no file matches {pattern}" for pattern in paths + files if not any(ROOT.glob(pattern)))
    groups = [f"main.{entry.part}" for entry in suites.MAIN]
    for name in programs:
        if name.startswith("main.") and not any(suites.matches(group, [name]) for group in groups):
            yield f"{where}: main.txt has no group {name}"


def table_faults() -> Iterator[str]:
    lines = {rule[0] for rule in affected.RULES}
    for module in sorted(file.parent.relative_to(ROOT) for file in ROOT.glob("src/*/*/CMakeLists.txt")):
        if f"{module}/*" not in lines:
            yield f"tests/affected.txt has no line for {module}/*"
    for path, *programs in affected.RULES:
        yield from name_faults("tests/affected.txt", [path], programs)
    for suite in suites.HEAVY.values():
        yield from name_faults("tests/heavy.toml", suite["paths"], suite["programs"])


def main() -> int:
    names = [test.id() for test in flatten(unittest.defaultTestLoader.discover(str(TESTS / "e2e")))]
    end_to_end = [name for name in names if soak_list.runs(name, "")]
    faults = [*count_faults(end_to_end), *main_faults(end_to_end), *table_faults()]
    print("\n".join(faults) or f"growth: {len(suites.MAIN)} main tests, {len(end_to_end)} end-to-end tests in CI")
    return 1 if faults else 0


if __name__ == "__main__":
    sys.exit(main())
