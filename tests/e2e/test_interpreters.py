"""What ez runs with a project's interpreter works with old ones, which come from conda-forge, and with the newest."""
import subprocess
import sys
import unittest
from pathlib import Path

import runner_projects as projects
from conda import conda_prefix
from test_access import AccessCase
from test_review_findings import FindingsCase
from test_test_results import NO_SETUP, Shop

CAP_PY = "def cap(n):\n    NEWreturn n\n"
TEST_PY = "import unittest, cap\nclass T(unittest.TestCase):\n    def test_cap(self):\n        self.assertEqual(cap.cap(2), 2)\n"
CAP_JS = "exports.cap = function (n) {\n  NEWreturn n\n}\n"
TEST_JS = "require('node:test')('cap', () => require('assert').equal(require('./cap').cap(2), 2))\n"


def newest_node() -> Path:
    return Path(subprocess.check_output(["node", "-p", "process.execPath"], text=True).strip()).parent


class Lines(FindingsCase):
    def assert_names_line_3(self, folder: Path, command: str, name: str, source: str, new: str, test: dict[str, str]) -> None:
        self.commit({name: source.replace("NEW", ""), **test})
        self.commit({name: source.replace("NEW", new)})
        # The program is named by its path, so that no other one can pass for it.
        self.ez("review", "HEAD", "--no-review", "--verify", f"{folder}/{command}", PATH=f"{folder}:/usr/bin:/bin")
        findings = self.review("r1")["findings"]
        self.assertEqual([(one["kind"], place["file"], place["line"]) for one in findings for place in one["locations"]],
                         [("lines_not_covered", name, 3)], self.ez("logs", "r1", "change"))

    def in_python(self, folder: Path, runner: str) -> None:
        self.assert_names_line_3(folder, f"python3 -m {runner}", "cap.py", CAP_PY, "if n > 9:\n        return 9\n    ", {"test_cap.py": TEST_PY})

    def in_node(self, folder: Path) -> None:
        self.assert_names_line_3(folder, "node --test", "cap.js", CAP_JS, "if (n > 9) {\n    return 9\n  }\n  ", {"cap.test.js": TEST_JS})

    def test_python_3_8(self) -> None:
        self.in_python(conda_prefix("python=3.8") / "bin", "unittest")

    def test_the_newest_python_and_pytest(self) -> None:
        self.in_python(Path(sys.executable).parent, "pytest")

    def test_node_18(self) -> None:
        self.in_node(conda_prefix("nodejs=18") / "bin")

    def test_the_newest_node(self) -> None:
        self.in_node(newest_node())


class Results(Shop):
    @classmethod
    def setUpClass(cls) -> None:
        cls.python, cls.node = conda_prefix("python=3.8"), conda_prefix("nodejs=20")
        cls.shown = (str(cls.python), str(cls.node), sys.prefix, sys.base_prefix)
        super().setUpClass()

    def test_python_3_8(self) -> None:
        self.assert_tells_each_test(projects.UNITTEST, f"{self.python}/bin/python3 -B -m unittest", environment=NO_SETUP)

    def test_the_newest_python_and_pytest(self) -> None:
        self.assert_tells_each_test(projects.PYTEST, f"{sys.executable} -B -m pytest -q", environment=NO_SETUP)

    def test_node_20(self) -> None:
        self.assert_tells_each_test(projects.NODE, f"PATH={self.node}/bin:$PATH node --test --test-reporter=tap", environment=NO_SETUP)


class AccessDriver(AccessCase):
    def test_node_18(self) -> None:
        self.assertEqual(self.faulty("count", PATH=f"{conda_prefix('nodejs=18')}/bin:/usr/bin:/bin"), {"GET /count"}, self.printed)


if __name__ == "__main__":
    unittest.main()
