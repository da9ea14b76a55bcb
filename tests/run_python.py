#!/usr/bin/env python3
"""Runs the unittest files of one folder, as far as soak.txt lets it, and leaves a report that scripts/test adds up.

usage: scripts/python tests/run_python.py FOLDER PATTERN REPORT.xml
PATTERN is that of the files, or @GROUP for a group of main.txt. EZ_WITHOUT_MAIN=1 leaves the main tests out of the files.
"""
import os
import sys
import time
import unittest
import xml.etree.ElementTree as ElementTree
from pathlib import Path
from typing import Iterator

import soak_list
import suites

MAX_TEXT = 4000  # characters of a failure that the report keeps: its end, where the assertion is


class TimedResult(unittest.TextTestResult):
    """The time of a test includes the setup of its class."""

    def startTestRun(self) -> None:
        self.seconds: dict[str, float] = {}
        self.since = time.monotonic()

    def stopTest(self, test: unittest.TestCase) -> None:
        super().stopTest(test)
        now = time.monotonic()
        self.seconds[test.id()] = now - self.since
        self.since = now


def flatten(suite: unittest.TestSuite) -> Iterator[unittest.TestCase]:
    for test in suite:
        if isinstance(test, unittest.TestSuite):
            yield from flatten(test)
        else:
            yield test


def report_of(result: TimedResult, listed: list[str]) -> ElementTree.Element:
    """In the form of googletest's reports, with a `listed` element for each test that soak.txt names."""
    root = ElementTree.Element("testsuites")
    cases = {name: ElementTree.SubElement(root, "testcase", name=name, time=f"{seconds:.1f}")
             for name, seconds in result.seconds.items()}
    for tag, outcomes in (("skipped", result.skipped), ("failure", result.failures + result.errors)):
        for test, text in outcomes:
            # A subtest and the setup of a class are cases of their own.
            if test.id() not in cases:
                cases[test.id()] = ElementTree.SubElement(root, "testcase", name=test.id())
            ElementTree.SubElement(cases[test.id()], tag, message="".join(filter(is_text, text[-MAX_TEXT:])))
    for name in listed:
        ElementTree.SubElement(root, "listed", name=name)
    root.set("tests", str(len(cases)))
    root.set("failures", str(len(root.findall("testcase[failure]"))))
    return root


def is_text(character: str) -> bool:
    """XML has no way to write control characters."""
    return character.isprintable() or character in "\n\t"


def main() -> int:
    folder, pattern, report = sys.argv[1:4]
    sys.path.insert(0, folder)
    # Each program would compile the same helpers again. The tree stays free of bytecode.
    sys.pycache_prefix, sys.dont_write_bytecode = str(Path(__file__).resolve().parents[1] / "build/bytecode"), False
    if pattern.startswith("@"):
        found, elsewhere = unittest.defaultTestLoader.loadTestsFromNames(suites.main_tests(pattern[1:])), []
    else:
        found = unittest.defaultTestLoader.discover(folder, pattern=pattern, top_level_dir=folder)
        elsewhere = suites.main_tests() if os.environ.get("EZ_WITHOUT_MAIN") else []
    names = []
    chosen = unittest.TestSuite()
    for test in flatten(found):
        names.append(test.id())
        # The loader makes a test of its own for a file that cannot be imported.
        if (soak_list.runs(test.id()) and test.id() not in elsewhere) or test.id().startswith("unittest."):
            chosen.addTest(test)
    result = unittest.TextTestRunner(verbosity=2, stream=sys.stdout, resultclass=TimedResult).run(chosen)
    Path(report).parent.mkdir(parents=True, exist_ok=True)
    ElementTree.ElementTree(report_of(result, list(filter(soak_list.matching, names)))).write(report, encoding="utf-8")
    # Files without a test are a mistake and no success.
    return 0 if names and result.wasSuccessful() else 1


if __name__ == "__main__":
    sys.exit(main())
