"""A job keeps its name, request, findings and newest work, and its row says what matters."""
import json

from harness import EZ, git, make_repository
from prompt_snapshots import assert_paragraph
from strict_provider import Finish, Provider, Run
from terminal import Terminal
from test_do import KEYS
from test_do_follow_up import JobCase
from test_review_findings import FAULTY, FindingsCase


def rows(case):
    return {job["id"]: (job["status"], job["note"]) for job in json.loads(case.ez("jobs", "--json"))["items"]}


def in_terminal(case, *arguments):
    terminal = Terminal([EZ, *arguments], cwd=case.repository, env={
        "EZ_DATA": str(case.box.data), "HOME": str(case.box.root / "home"), "PATH": "/usr/bin:/bin", **dict.fromkeys(KEYS, "")})
    case.addCleanup(terminal.close)
    return terminal


class ChangeTest(JobCase):
    def test_its_first_name_means_all_of_it(self):
        self.ez("do", "Add a rate by: echo RATE = 50 > rate.py; echo Not done: refunds.")
        terminal = in_terminal(self, "do", "--run", "r1", "Lower it by: echo RATE = 5 > rate.py")
        ending = terminal.wait_for("ez discard r1")
        self.assertRegex(ending, r"(?s)r1 Add a rate.*: checked .*\n1 test passes\..*Not done: refunds.*\+RATE = 5\n.*ez apply r1")
        self.assertEqual(terminal.wait(), 0)
        self.assertRegex(self.ez("review", "r1"), r"(?s)^r1 Add a rate.*Not done: refunds.*You: Lower it")
        self.assertEqual(json.loads(self.ez("review", "r1", "--json"))["run"], "r1")
        self.assertIn("+RATE = 5\n", self.ez("diff", "r1"))
        self.assertIn("ez undo r1", self.ez("discard", "r1"))
        self.assertEqual((git(self.repository, "branch", "--list", "ez/r?"), rows(self)), ("", {"r1": ("discarded", "discarded")}))
        self.ez("undo", "r1")
        self.ez("apply", "r1")
        self.assertEqual((self.repository / "rate.py").read_text(), "RATE = 5\n")
        self.assertIn("r1 is applied", self.ez("discard", "r1", status=3))
        self.ez("undo")
        self.assertEqual(rows(self), {"r1": ("ready", "checked")})
        home, self.repository = self.repository, make_repository(self.box.root / "other")
        for command in "review", "diff", "show":
            self.assertIn(f"r1 is a job of {home}, not of this repository", self.ez(command, "r1"))

    def test_rows_tell_conflicts_and_questions_and_can_be_cleared(self):
        self.commit({"rate.py": "RATE = 1\n"})
        self.ez("do", "Two by: echo RATE = 2 > rate.py")
        self.ez("do", "Three by: echo RATE = 3 > rate.py")
        self.ez("do", "Ask by: echo Which version?; echo EZ-OUTCOME: blocked; exit", status=1)
        self.assertEqual(rows(self), {"r1": ("ready", "checked"), "r2": ("ready", "conflicts with r1"), "r3": ("needs_you", '"Which version?"')})
        self.ez("apply", "r1")
        self.ez("discard", "r3")
        self.assertEqual(rows(self), {"r1": ("applied", "applied"), "r2": ("ready", "conflicts with your branch"), "r3": ("discarded", "discarded")})

    def test_old_failures_near_the_change_are_for_the_person_to_accept(self):
        test = "import unittest, text\nclass T(unittest.TestCase):\n    def test_{}(self):\n        self.assertEqual(text.slug({!r}), {!r})\n"
        self.commit({"text.py": "def slug(s):\n    return s\n", "test_links.py": test.format("umlaut", "ä", "ae"), "blanks.txt": test.format("blanks", " ", "")})
        edit, heard = "sed -i '2s/$/.strip()/' text.py; cp blanks.txt test_blanks.py", []

        def answer(call):
            heard.append(call.last_text)
            return Finish("Trim slugs") if call.turn else Run(edit)

        provider = Provider(answer)
        self.addCleanup(provider.close)
        provider.configure(self.box.data)
        self.assertIn("ez approve r1", self.ez("do", "Trim slugs", "--agent", "claude", "--no-review", status=1, ANTHROPIC_API_KEY="made-up"))
        self.assertEqual(len(heard), 3)
        self.assertIn("test_umlaut", heard[-1])
        assert_paragraph(self, "feedback/old-failures", heard[-1])
        self.assertRegex(rows(self)["r1"][1], "^1 test fails as before the change, .*calls slug")
        self.assertRegex(self.ez("review", "r1", status=1), r"1! still failing +test_umlaut\n")
        self.ez("approve", "r1", "change", ANTHROPIC_API_KEY="made-up")
        self.assertRegex(self.ez("follow", "r1", ANTHROPIC_API_KEY="made-up"), "passes except for tests that failed before .*test_umlaut")
        # A test that the check names is meant to pass.
        self.assertNotIn("ez approve", self.ez("do", f"Trim slugs by: {edit}", "--agent", "mine", "--no-review", "--verify", "python3 -m unittest test_links test_b*.py", status=1))
        self.assertEqual(rows(self)["r2"][0], "failed")
        self.ez("apply", "r1")
        self.assertIn("strip", (self.repository / "text.py").read_text())


class OwnChangeTest(FindingsCase):
    def test_a_review_its_fix_and_the_next_review_are_one_row(self):
        self.hire_critic()
        self.commit({"shop.py": FAULTY})
        self.ez("review", "--reviewer", "critic", status=1)
        self.assertEqual(rows(self), {"r1": ("failed", "1 bug")})
        self.assertRegex(self.ez("jobs"), r"r1 +needs you ")
        self.ez("review", "r1", "--dismiss", "1")
        self.assertEqual(rows(self), {"r1": ("done", "1 dismissed")})
        self.ez("review", "r1", "--restore", "1")
        self.ez("review", "r1", "--fix", "1", "--reviewer", "fixer")
        self.assertEqual(rows(self), {"r1": ("ready", "fix ready")})
        terminal = in_terminal(self, "review", "r1")
        self.assertRegex(terminal.wait_for("[a]pply fix"), r"(?s): 1 bug .*3 tests pass.*before +0\n +now +ZeroDivisionError.*fix ready, \+3 -1")
        terminal.press("a")
        terminal.wait()
        self.assertEqual(rows(self), {"r1": ("applied", "1 fixed")})
        self.ez("review", "--reviewer", "critic")
        self.assertEqual(rows(self), {"r1": ("done", "checked")})
