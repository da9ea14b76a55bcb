"""Watching, answering, steering and deciding in the terminal of `ez do` and `ez follow`; and what happens without one."""
import subprocess
import unittest

from at_terminal import ASKS, AtTerminal
from harness import EZ, git
from talking import LONG, QUESTION, Step


class DialogueTest(AtTerminal):
    maxDiff = None

    def test_the_screen_of_a_whole_job(self):
        screen = self.play_dialogue()
        self.assertEqual(screen[screen.index("The author asks:"):], """\
The author asks:
  Which database?
    1) SQLite (default)
    2) PostgreSQL
> Answered: PostgreSQL
> keep the Größe
  I go on.
● Run echo 1 > db.txt; printf 'step-%s-ran' 1
  Took #

✔ r1 Store the orders: checked  $#
`test -e README.md` passes.
No reviewer was asked, since it changes no code.
The author says:
  The work is done.

db.txt  +1 -0, new
@@ -0,0 +1 @@
    1 +1

ez apply r1   ez review r1   ez do --run r1 'REPLY'   ez discard r1""")

    def test_flagged_work_is_accepted_and_applied(self):
        self.commit({"shop.py": "TOTAL = 1\n", ".gitignore": "__pycache__\n", "test_shop.py":
                     "import unittest, shop\nclass T(unittest.TestCase):\n    def test_it(self):\n        self.assertEqual(shop.TOTAL, 1)\n"})
        git(self.repository, "config", "user.name", "Ada")
        git(self.repository, "config", "user.email", "ada@example.org")
        self.prepare([Step("sed -i s/1/22/ shop.py test_shop.py")])
        terminal = self.do("--apply")
        self.assertIn("self.assertEqual(shop.TOTAL, 22)", terminal.wait_for("Accept it?"))
        self.assertRegex(terminal.screen, r"The agent says:\n +The work is done")
        terminal.press("y\r")
        self.assertEqual(terminal.wait(), 0, terminal.screen)
        self.assertEqual((self.repository / "shop.py").read_text(), "TOTAL = 22\n")

    def test_a_question_is_left_for_later_and_answered_in_plain_lines(self):
        self.prepare([ASKS])
        terminal = self.do()
        terminal.wait_for("^D decide later")
        terminal.press("\x04")
        self.assertEqual(terminal.wait(), 1)
        self.assertIn("ez answer r1 change TEXT", terminal.screen)
        terminal = self.open([EZ, "follow", "r1", "--plain"])
        terminal.wait_for("(Enter takes the default):")
        terminal.press("\r")
        self.assertEqual(terminal.wait(), 0)
        self.assertIn("answers: SQLite", self.provider.bill[-1].request)

    def test_a_half_typed_line_does_not_answer_a_later_question(self):
        asks = self.gate()
        self.prepare([Step("true"), Step(question=QUESTION, until="answers: ", gate=asks)])
        terminal = self.do("--plain")
        terminal.wait_for("  Run true")
        terminal.press("unfinished")
        terminal.wait_for("unfinished")
        asks.set()
        terminal.wait_for("A number or your own answer")
        terminal.press("2\r")
        terminal.wait_for("> Answered: PostgreSQL")
        terminal.wait()

    def test_job_control_and_nothing_reaches_the_shell(self):
        asks, ends = self.gate(), self.gate()
        self.prepare([Step(question=QUESTION, until="answers: ", gate=asks), Step(gate=ends)])
        shell = self.open(["bash", "--norc", "--noediting", "-i"], PS1="ready$ ", EZ=EZ, HISTFILE="/dev/null")
        shell.press("$EZ do 'Store the orders' --agent builtin\r")
        shell.wait_for("Message to the author")
        shell.press("\x1a")
        shell.wait_for("Stopped")
        self.assertTrue(shell.is_restored())
        shell.press("bg\r")
        asks.set()
        shell.wait_for("lets you reply")
        shell.press("fg\r")
        shell.wait_for("A number or your own answer")
        shell.resize(20, 60)
        shell.press("wrong")
        shell.wait_for("> wrong")
        shell.press("\x03")
        shell.wait_for("\n>\n")
        shell.press("\x03")
        shell.wait_for("ready$")
        self.assertTrue(shell.is_restored())
        shell.press("$EZ follow r1\r")
        shell.wait_for("A number or your own answer")
        shell.press("1\r")
        shell.wait_until(lambda: 1 in self.steps(), "the agent to go on")
        shell.press("touch leaked")
        shell.wait_for(": touch leaked")
        ends.set()
        self.assertIn("Not sent: touch leaked", shell.wait_for("ez do --run r1"))
        shell.press("\rexit\r")
        self.assertEqual(shell.wait(), 0)
        self.assertFalse((self.repository / "leaked").exists())

    def in_script(self, status, *options):
        """Standard input is a pipe that stays open."""
        with subprocess.Popen([EZ, "do", "Store the orders", "--agent", "builtin", "--data", self.box.data, *options], cwd=self.repository,
                              stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as process:
            try:
                process.wait(LONG)
            finally:
                process.kill()
            said = process.stdout.read()
        self.assertEqual(process.returncode, status, said)
        self.assertNotIn("\x1b", said)
        return said

    def test_without_a_person_the_default_holds_or_the_command_ends(self):
        self.prepare([ASKS])
        self.assertRegex(self.in_script(0), r"(?s)SQLite \(default\).*the default holds")
        self.assertIn("default holds: SQLite", self.provider.bill[-1].request)
        self.assertEqual(self.do(CI="true").wait(), 0)
        self.provider.plan = [Step(question=QUESTION, until="answers: ")]
        said = self.in_script(1)
        self.assertEqual(said.count("Which database?"), 1, said)
        self.assertRegex(said, r"(?s)2\) PostgreSQL.*ez answer r3 change TEXT")
        self.ez("answer", "r3", "change", "2")
        self.ez("follow", "r3")
        self.in_script(1, "--json")

    def test_an_ending_says_each_thing_once_and_an_answer_in_full(self):
        self.prepare([Step(words="The rates are not public.\nEZ-OUTCOME: blocked")])
        said = self.in_script(1)
        self.assertEqual(said.count("The rates are not public."), 1, said)
        self.provider.plan = [Step(words="".join(f"Line {n}.\n" for n in range(100)) + "EZ-OUTCOME: answered")]
        said = self.in_script(0)
        self.assertRegex(said, r'  Line 99\.\n\n. Answered: nothing was changed; cost \S+\n\n  ez do --continue --run r2 "TEXT" .*\n$')


if __name__ == "__main__":
    unittest.main()
