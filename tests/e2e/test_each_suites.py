"""How often `ez do --each` runs a suite."""
import re
import unittest

import harness  # noqa: F401  (it puts the provider on the path)
from strict_provider import Finish, Provider, Run
from test_each import EachCase

# It is large by its number of tests, and prints a new mark in each run.
TESTS = ("import runpy, unittest, uuid\nclass Values(unittest.TestCase):\n"
         "    def test_that_was_red(self):\n        self.fail()\n"
         "    def test_zz_mark(self):\n        print('mark', uuid.uuid4().hex)\n" + "".join(
             f"    def test_{n}(self):\n        self.assertEqual(runpy.run_path('mod%02d.py' % {n % 12})['value'], 1)\n" for n in range(50)))


class OldFailures(EachCase):
    def setUp(self):
        super().setUp()
        self.provider = Provider(self.answer)
        self.addCleanup(self.provider.close)
        self.provider.configure(self.box.data)
        self.commit({**{f"mod{n:02}.py": "old = value = 1\n" for n in range(12)}, "test_values.py": TESTS})
        self.mistake, self.answers = "true", []

    def answer(self, call):
        if call.role == "reviewer":
            return Finish(output={"summary": "Read."})
        own = " ".join(re.findall(r"mod\d+\.py", re.search(r"(?:no others|Your items): (.*)", call.first_text)[1]))
        if "You go first" not in call.first_text:
            return Finish("Rename the value") if call.turn else Run(f"sed -i s/old/new/ {own}")
        self.answers.append(call.last_text)
        commands = [f"sed -i s/old/new/ {own}; {self.mistake}; /ez/check; echo status $?", "sed -i 2d mod02.py"]
        return Run(commands[call.turn]) if call.turn < len(commands) else Finish("Rename the value")

    def rename(self):
        said = self.ez("do", "Rename the value", "--each", "grep -l old mod*.py", "--agent", "claude", ANTHROPIC_API_KEY="made-up")
        self.assertRegex(said, "Checked: 12 of 12 items are done; .* passes except for tests that failed before")

    def test_an_old_failure_costs_no_further_suite(self):
        self.rename()
        self.assertRegex(self.answers[1], "Passed, except for tests that failed before.\nstatus 0")
        logs = "".join(self.ez("logs", "r1", task, "--all") for task in ["baseline", *self.agents_run(), "review"])
        self.assertEqual(len(set(re.findall(r"mark (\w{32})", logs + self.answers[1]))), 3, logs)
        self.assertNotIn("the whole check again", logs)
        self.assertNotIn("verify before the work: passed", logs)

    def test_a_new_failure_beside_it_fails_the_check_of_the_first_agent(self):
        self.mistake = "echo value = 3 >> mod02.py"
        self.rename()
        self.assertRegex(self.answers[1], r"(?s)3 != 1.*status 1")


if __name__ == "__main__":
    unittest.main()
