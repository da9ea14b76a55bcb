"""Reading and deciding in the terminal: the screen of `ez review`, its plain text, and `ez apply`."""
import json

from harness import EZ, git, make_repository, wait_until
from terminal import Terminal
from test_do import KEYS, DoCase

FLAGGED = "Count two by: echo TOTAL = 22 > shop.py; sed -i 's/1)/22)/' test_shop.py; printf 'a\\033]0;x\\007' > notes.md"


class ReviewScreenTest(DoCase):
    def review(self, run="r1"):
        terminal = Terminal([EZ, "review", run], cwd=self.repository, env={
            "EZ_DATA": str(self.box.data), "HOME": str(self.box.root / "home"), "PATH": "/usr/bin:/bin", **dict.fromkeys(KEYS, "")})
        self.addCleanup(terminal.close)
        terminal.wait_for("[q]uit")
        return terminal

    def step(self, terminal, keys, text):
        terminal.press(keys)
        return terminal.wait_for(text)

    def finish(self, terminal, keys):
        terminal.press(keys)
        terminal.wait()
        self.assertTrue(terminal.is_restored())
        return terminal.raw.rpartition(b"\x1b[?1049l")[2].decode()

    def test_waiting_work_is_read_sent_back_and_applied(self):
        self.assertIn("ez review r1", self.ez("do", FLAGGED + '; ! grep -q "test_shop.py:4: Say w[h]y" "$0" || echo WHY = 1 >> shop.py', status=1))
        self.assertRegex(self.ez("ps"), "r1 +do +needs you")
        self.assertRegex(self.ez("review", status=1), "(?m)^Needs review")
        self.assertNotIn("conflict", self.ez("show"))
        self.assertIn("r1 needs review", self.ez("apply", status=3))
        self.assertRegex(self.ez("review", "r1", status=1), r"(?s)^r1 Count two.*: 3 files.* 4 \+ +self.assertEqual\(shop.TOTAL, 22\).*ez approve r1 change")
        terminal = self.review()
        self.assertRegex(terminal.screen, r"(?s)1! .*\[ \] shop.py.*\[ \] test_shop.py.*docs, 1 file, folded")
        self.step(terminal, "1", "shop.TOTAL, 22")
        self.step(terminal, "\r", "[v]iewed")
        self.step(terminal, "\x1b[Fc", "Comment:")
        self.step(terminal, "Say why\r", "Not sent yet: Say why")
        self.step(terminal, "bvv", "[x] test_shop.py")
        self.step(terminal, "\x1b[F" + "k" * 14 + "\rj\r", "+a?]0;x?")
        self.finish(terminal, "\x03")
        self.assertEqual(terminal.process.returncode, 130)

        stale, terminal = self.review(), self.review()
        self.assertIn("[x] shop.py", self.step(terminal, "r", "Reply:"))
        self.assertIn("Sent.", self.finish(terminal, "\r"))
        wait_until(lambda: "needs you" in self.ez("ps"), "the second attempt")
        self.assertIn("has changed while you were reading", self.finish(stale, "ay"))
        terminal = self.review()
        self.assertRegex(terminal.screen, r"since your last look.*\n +source, 1 file\n +\[ \] shop.py +\+1 -0\n\n")
        self.step(terminal, "l", "[x] test_shop.py")
        self.assertIn("Applied to main", self.finish(terminal, "a"))
        self.assertEqual(terminal.process.returncode, 0)
        self.assertEqual((self.repository / "shop.py").read_text(), "TOTAL = 22\nWHY = 1\n")

    def test_finished_work_is_sent_back_and_discarded(self):
        self.ez("do", "One by: touch a.py")
        terminal = self.review()
        self.step(terminal, "c", "Reply:")
        self.assertIn("ez follow r1", self.finish(terminal, "Two by: touch b.py\r"))
        self.ez("follow", "r2")
        git(self.repository, "remote", "add", "origin", str(self.box.root / "no-forge"))
        self.ez("down")
        self.assertIn("FORGE_UNKNOWN", self.finish(self.review("r2"), "p"))
        self.assertIn("Discarded", self.finish(self.review("r2"), "d"))
        self.assertIn("has no branch", self.ez("apply", status=2))

    def test_work_is_applied_later_once_and_only_as_it_was_checked(self):
        self.ez("do", "One by: echo TAX = 1 >> shop.py")
        (self.repository / "shop.py").write_text("draft")
        self.assertIn("Nothing was applied", self.ez("apply", status=3))
        self.assertEqual((self.repository / "shop.py").read_text(), "draft")
        git(self.repository, "checkout", "-qf", "ez/r1")
        git(self.repository, "commit", "-q", "--amend", "-m", "Reworded")
        git(self.repository, "checkout", "-q", "-")
        self.assertIn("not at the commit that r1 checked", self.ez("apply", status=2))
        git(self.repository, "branch", "-f", "ez/r1", "ez/r1@{1}")
        self.commit({"test_tax.py": "import shop\nassert not hasattr(shop, 'TAX')\n"})
        self.assertIn("does not pass on your branch", self.ez("apply", status=1))
        self.commit({"test_tax.py": ""})
        self.assertRegex(self.ez("apply", "--squash"), "(?s)checked together.*Applied to main")
        self.assertTrue(json.loads(self.ez("apply", "r1", "--json"))["already_applied"])
        self.assertNotRegex(self.ez("show", "r1"), "ez apply|git merge")
        self.assertFalse((self.box.data / "server.json").exists())
        self.repository = make_repository(self.box.root / "other")
        self.assertIn("this repository has no branch ez/r1", self.ez("apply", "r1", status=2))
