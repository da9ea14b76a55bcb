"""Runs one test module with pytest, inside a sandbox. The exit status is pytest's; other options go to pytest too."""
import argparse
import json
import os
import sys
from pathlib import Path
from typing import Any


class Recorder:
    """A pytest plugin that selects tests by name and notes their outcomes."""

    def __init__(self, options: argparse.Namespace) -> None:
        self.options = options
        self.outcomes: dict[str, str] = {}
        self.lines: dict[str, set[str]] = {}

    def pytest_collection_modifyitems(self, items: list[Any]) -> None:
        if self.options.only:
            names = set(json.loads(self.options.only.read_text()))
            items[:] = [item for item in items if item.nodeid.partition("::")[2] in names]
        if 0 < (size := self.options.sample) < len(items):
            items[:] = [items[step * len(items) // size] for step in range(size)]

    def pytest_runtest_logreport(self, report: Any) -> None:
        name = report.nodeid.partition("::")[2]
        if self.outcomes.get(name, "passed") == "passed":  # setup, call and teardown are reported one by one
            self.outcomes[name] = report.outcome
        if self.options.lines and report.when == "teardown" and self.options.lines.exists():
            self.lines[name] = set(self.options.lines.read_text().splitlines())
            self.options.lines.unlink()

    def report(self) -> dict[str, Any]:
        """Each line comes with one test that ran it, a passing one if there is one."""
        failing_first = sorted(self.lines, key=lambda name: self.outcomes[name] == "passed")
        return {"outcomes": self.outcomes, "lines": {line: name for name in failing_first for line in self.lines[name]}}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, allow_abbrev=False)
    parser.add_argument("module", type=Path)
    parser.add_argument("--only", type=Path, help="a JSON list with the names of the tests to run")
    parser.add_argument("--sample", type=int, default=0, help="run so many tests, evenly spaced")
    parser.add_argument("--lines", type=Path, help="the file that trace_lines.py writes")
    parser.add_argument("--report", type=Path, help="write the outcomes there")
    options, rest = parser.parse_known_args()
    del sys.path[0]  # the modules beside this file must not hide those of the project
    os.environ["PYTEST_DISABLE_PLUGIN_AUTOLOAD"] = "1"
    import pytest

    recorder, folder = Recorder(options), str(options.module.parent)
    status = pytest.main(["-q", "--tb=short", "--assert=plain", "--disable-warnings", "-p", "no:cacheprovider", "-c", os.devnull,
                          "--rootdir", folder, "--confcutdir", folder, str(options.module), *rest], plugins=[recorder])
    if options.report:
        options.report.write_text(json.dumps(recorder.report()))
    return int(status)


if __name__ == "__main__":
    sys.exit(main())
