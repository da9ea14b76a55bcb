"""What runs beside an author: its /ez/check, and the reviewer beside the check."""
import json
import unittest

from harness import git
from prompt_snapshots import assert_paragraph
from strict_provider import Finish, Provider, Run, in_order
from test_project_steps import StepsCase

# Each run prints another number.
MARK = "echo run-$(od -An -N8 -tx8 /dev/urandom | tr -d ' ')"


class CheckCommand(StepsCase):
    def do(self, script, check, status=0):
        self.agent(script)
        self.ez("do", "Work", "--verify", check, status=status)
        return self.ez("logs", "r1", "change")

    def test_it_counts_for_the_same_files_of_every_kind(self):
        self.commit({"was-file": "", "was-folder/a": "", "gone": ""})
        log = self.do("rm -r was-* gone; mkdir was-file; touch was-file/a was-folder 'ä b'; ln -s shop.py link; chmod +x shop.py\n"
                      "/ez/check & /ez/check; wait $!; /ez/check; git diff --cached --quiet", MARK)
        self.assertEqual(len({line for line in log.splitlines() if line.startswith("run-")}), 1, log)

    def test_a_later_change_is_checked_and_an_author_that_leaves_it_is_told_once(self):
        log = self.do('if grep "beyond your reach" "$0"; then echo It has to be bad; exit; fi; touch a; /ez/check; touch bad', "test ! -e bad", 1)
        assert_paragraph(self, "feedback/may-block", log)
        self.assertIn("is not asked again", log)
        task = json.loads(self.ez("show", "r1", "--json"))["tasks"][1]
        self.assertEqual((task["attempt"], task["error"]["code"]), (1, "VERIFY_FAILED"))
        self.assertRegex(self.ez("review", "r1", status=1), r"(?s)the check failed with status 1.*Author: .*It has to be bad")

    def test_it_sees_nothing_of_the_sandbox_and_no_output_that_is_gone_counts(self):
        log = self.do("touch a __pycache__ /tmp/own; /ez/check || echo status $?; touch /ez/out/own; /ez/check; echo green; rm /ez/out/own",
                      "test ! -e a -o -e __pycache__ -o -e /tmp/own -o -e /ez/out/own", 1)
        self.assertRegex(log, "(?s)FAILED: this task's check\nstatus 1\n.*green\n.*VERIFY_FAILED")

    def test_new_tests_that_do_not_load_without_the_work_run_there_once(self):
        test = "import unittest\nfrom shop import RATE\nclass Rate(unittest.TestCase):\n    def test_one(self):\n        self.assertEqual(RATE, 1)"
        log = self.do(f"echo RATE = 1 >> shop.py; echo '{test}' > test_rate.py; /ez/check", "python3 -m unittest discover")
        self.assertEqual(log.count("without the work: the check fails"), 1, log)

    def test_a_run_that_hangs_gives_way_to_newer_files(self):
        log = self.do("git init -q inner; /ez/check || rm -rf inner; touch hang; timeout 1 /ez/check || mv hang a; /ez/check",
                      "test ! -e hang || tail -f /dev/null")
        self.assertIn("Not checked: inner/ is a nested repository", log)
        self.assertEqual(git(self.repository, "diff", "--name-only", "HEAD", "ez/r1"), "a\n")


class WithModel(StepsCase):
    def do(self, script, *options, agent="claude"):
        self.provider = self.enterContext(Provider(script))
        self.provider.configure(self.box.data)
        return self.ez("do", "Add a rate", "--agent", agent, *options, ANTHROPIC_API_KEY="made-up", EZ_BASELINE_START="1ms")

    def beside(self, author, review):
        """The baseline is slow, and the check of the work ends only once the reviewer has been asked."""
        shown = self.box.root / "shown"
        shown.mkdir()
        self.heard = []

        def script(call):
            if call.role != "reviewer":
                self.heard.append(call.last_text)
                return in_order(author=author)(call)
            move = review(call)
            (shown / "asked").touch()
            return move
        said = self.do(script, "--show", str(shown), "--verify",
                       f"if grep RATE shop.py; then until test -e {shown}/asked; do sleep 0.1; done; ! grep BAD shop.py\n"
                       "else timeout 1.6 tail -f /dev/null || true; fi")
        self.assertRegex(said, "[Cc]hecked: ")
        self.assertNotRegex(said, "not reviewed|unconfirmed")
        return {entry.conversation for entry in self.provider.bill if entry.role == "reviewer"}

    def test_the_reviewer_works_beside_the_check(self):
        self.assertEqual(len(self.beside([Run("echo RATE = 1 >> shop.py")], in_order())), 1)

    def test_the_review_of_a_red_tree_is_stopped_and_the_fix_gets_its_own(self):
        def review(call):
            return Run(f"echo {call.turn}") if "+RATE = BAD" in call.first_text else in_order()(call)
        self.assertEqual(len(self.beside([Run("echo RATE = BAD >> shop.py"), Finish(), Run("sed -i s/BAD/1/ shop.py")], review)), 2)

    def test_the_examples_of_a_stopped_review_reach_the_author_and_run_again(self):
        example = "/ez/probe <<'END'\n@example Add a rate\npython3 -c 'import shop; assert shop.RATE == 2, \"too low\"'\nEND"

        def review(call):
            if "# BAD" not in call.first_text:
                return in_order()(call)
            return Run(f"echo {call.turn}") if (self.box.root / "shown/asked").exists() else Run(example)
        self.beside([Run("echo RATE = 1 '# BAD' >> shop.py"), Finish(), Run("sed -i s/BAD/good/ shop.py"), Finish(),
                     Run("sed -i 's/RATE = 1/RATE = 2/' shop.py")], review)
        self.assertRegex(self.heard[2], "(?s)the check failed.*Meanwhile a reviewer.*AssertionError: too low")
        assert_paragraph(self, "feedback/early-examples", self.heard[2])
        self.assertRegex(self.heard[4], "(?s)A reviewer wrote these probes.*AssertionError: too low")

    def test_a_fix_whose_failing_test_came_first_is_not_called_untested(self):
        probe = {"file": "shop.py", "line": 2, "claim": "It is too low.", "quote": "Add a rate", "script": "python3 -c 'import shop; exit(shop.RATE != 2 and 42)'"}

        def review(call):
            return Finish(output={"summary": "Low.", "probes": [probe]}) if "# BAD" in call.first_text else in_order()(call)
        self.beside([Run("echo RATE = 1 '# BAD' >> shop.py; echo 'def test_rate(): assert __import__(\"shop\").RATE == 2' > test_rate.py"), Finish(),
                     Run("sed -i 's/RATE = 1.*/RATE = 2/' shop.py")], review)
        self.assertIn("fixed: It is too low", self.ez("show", "r1"))

    def test_a_finished_review_of_a_red_tree_is_kept(self):
        self.beside([Run("echo RATE = 1 '# BAD' >> shop.py"), Finish(), Run("sed -i s/BAD/good/ shop.py")], in_order())
        self.assertEqual(self.ez("logs", "r1", "change").count("review, round"), 1)

    def test_a_message_during_the_check_is_reviewed_even_if_it_changes_nothing(self):
        prompts = []

        def review(call):
            if not prompts:
                self.ez("do", "--run", "r1", "The rate is positive", "--detach", ANTHROPIC_API_KEY="made-up")
            prompts.append(call.first_text)
            return in_order()(call)
        self.beside([Run("echo RATE = 1 >> shop.py")], review)
        self.assertIn("The rate is positive", prompts[-1])

    def test_a_check_that_is_asked_for_during_the_baseline_counts(self):
        self.do(in_order(author=[Run("touch a.md; /ez/check")]), "--verify", "test -e a.md || timeout 1 tail -f /dev/null || true")
        self.assertEqual(self.ez("logs", "r1", "change").count("[ez] verify: "), 1)

    def test_a_message_reaches_an_author_that_has_used_its_turns(self):
        (self.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {"claude": {"limits": {"max_turns": 2}}}}))
        moves = in_order(author=[Run("touch a.md"), Finish(), Run("touch b.md")])

        def script(call):
            if call.turn == 1:
                self.ez("do", "--run", "r1", "Also add b.md", "--detach", ANTHROPIC_API_KEY="made-up")
            return moves(call)
        self.do(script, "--no-review")
        self.assertEqual(git(self.repository, "diff", "--name-only", "HEAD", "ez/r1").split(), ["a.md", "b.md"])
        self.assertEqual(json.loads(self.ez("show", "r1", "--json"))["tasks"][1]["attempt"], 1)


if __name__ == "__main__":
    unittest.main()
