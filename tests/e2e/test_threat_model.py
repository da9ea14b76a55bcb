"""Every threat of the threat model names a test, and that test exists."""
import re
import unittest

from harness import ROOT

PAGE = ROOT / "tests/threats.md"


class ThreatModel(unittest.TestCase):
    def test_every_threat_names_tests_that_exist(self) -> None:
        rows = re.findall(r"^\| (?!threat |--- ).*", PAGE.read_text(), re.MULTILINE)
        self.assertTrue(rows)
        for row in rows:
            named = re.findall(r"\[`(\w+)`\]\((.+?)\)", row.split("|")[3])
            self.assertTrue(named, row)
            for name, file in named:
                defined = re.search(rf"def {name}\(|TEST\w*\(\w+, {name}\)", (PAGE.parent / file).read_text())
                self.assertTrue(defined, f"{file} has no test {name}")


if __name__ == "__main__":
    unittest.main()
