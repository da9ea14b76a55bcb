"""`ez env setup`: an agent proposes the description, and only one that passes the trial reaches the person."""
import json
import re
import unittest

from at_terminal import AtTerminal
from harness import EZ, ez, git
from prompt_snapshots import assert_snapshot
from talking import Step
from terminal import Terminal
from test_do import KEYS, DoCase

FILE = ".ez/environment.yaml"
TESTS = "python3 -m unittest discover"
# Its tests need a module that only `generate` makes.
PROJECT = {"shop.py": "import rates\n\ndef total():\n    return rates.ONE\n", "generate": "echo ONE = 1 > rates.py\n",
           ".gitignore": "__pycache__\nrates.py\n",
           "test_shop.py": "import unittest, shop\nclass T(unittest.TestCase):\n    def test_it(self):\n        self.assertEqual(shop.total(), 1)\n"}


def proposal(part=None, **more):
    text = json.dumps({"setup": "sh generate", "parts": {"shop": {"test": TESTS, **(part or {})}}, **more})
    return f"cat > /ez/out/environment.yaml <<'END'\n{text}\nEND"


class SetupCase(DoCase):
    def setUp(self):
        super().setUp()
        self.commit(PROJECT)

    def agent(self, *turns):
        """Each turn is a script. What the agent is told goes into the log."""
        cases = "".join(f"{number}) {turn}\n;;\n" for number, turn in enumerate(turns, 1))
        script = ('if [ $EZ_TASK = change ]; then echo Shop > NOTES.md; echo Add notes; exit; fi\n'
                  f'sed "s/^/told: /" "$0" >&2; echo >&2; echo >> /tmp/turns\ncase $(wc -l < /tmp/turns) in\n{cases}esac\necho Generate the rates')
        self.commit({"agent": script})
        mine = {"runner": "cli", "limits": {"checks": len(turns) - 1}, "cli": {"command": ["bash", "-ec", ". ./agent", "{prompt_file}"]}}
        (self.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {"mine": mine}}))

    def assert_refused(self, *turns):
        self.agent(*(turn for turn, _ in turns))
        self.assertIn("No description was accepted", self.ez("env", "setup", "--apply", status=1))
        log = self.ez("logs", "r1", "setup")
        self.assertRegex(log, "(?s)" + ".*".join(reason for _, reason in turns))
        self.assertFalse((self.repository / FILE).exists())
        self.assertEqual(git(self.repository, "status", "--short"), "")
        return log


class SetupTest(SetupCase):
    def test_a_refusal_goes_back_and_the_accepted_file_alone_is_committed(self):
        self.agent(proposal({"test": "true"}), "echo '# mine' >> shop.py\n" + proposal(not_run={"e2e": "needs a browser"}))
        self.assertIn("ez env setup --apply", self.ez("do", "Add notes", status=1))
        (self.repository / "staged").touch()
        git(self.repository, "add", "staged")
        self.assertRegex(self.ez("env", "setup", "--apply"), r"(?s)at most \$3.*run r2.*sh generate.*1 passed.*not run: `e2e`.*is committed")
        self.assertRegex(self.ez("logs", "r2", "setup"), "(?s)told: [^\n]*No module named 'rates'.*told: [^\n]*does not fail with syntax errors")
        self.assertEqual(git(self.repository, "show", "--format=", "--name-only"), FILE + "\n")
        self.assertEqual(git(self.repository, "status", "--short"), "A  staged\n")
        self.assertIn("no agent was started", self.ez("env", "setup"))

    def test_invalid_files_and_what_only_a_person_can_give_are_refused_untried(self):
        log = self.assert_refused(("true", "there is no /ez/out/environment.yaml"),
                                  (proposal(prats={}), "environment.yaml[^\n]*prats"),
                                  (r"printf '# \033[8m\n{}' > /ez/out/environment.yaml", "control characters"),
                                  (proposal(network=["files.example.invalid"]), "only the person can allow files.example.invalid"),
                                  (proposal(image="./image"), "image: only the person"),
                                  (proposal(secrets=["token"]), "CHECK_REFUSED[^\n]*secrets"))
        self.assertNotIn("checking the proposal", log)

    def test_at_a_terminal_the_change_goes_on_after_the_setup(self):
        self.agent(proposal())
        terminal = Terminal([EZ, "do", "Add notes", "--apply"], rows=150, columns=120, cwd=self.repository, env={
            "EZ_DATA": str(self.box.data), "HOME": str(self.box.root / "home"), "PATH": "/usr/bin:/bin", **dict.fromkeys(KEYS, "")})
        self.addCleanup(terminal.close)
        for question in ("for at most $3.00 more?", "Commit this file"):
            terminal.wait_for(question)
            terminal.press("y\n")
        self.assertEqual(terminal.wait(), 0, terminal.screen)
        self.assertEqual(git(self.repository, "ls-files", FILE, "NOTES.md").split(), [FILE, "NOTES.md"])


class BudgetTest(AtTerminal):
    def test_an_agent_that_goes_on_is_stopped_by_the_budget(self):
        self.prepare([Step(f"seq {2000 + number}") for number in range(40)])
        done = ez("env", "setup", "--agent", self.agent, "--budget", "0.05", "--apply", data=self.box.data, cwd=self.repository)
        self.assertEqual(done.returncode, 1, done.stdout + done.stderr)
        self.assertRegex(done.stdout, "(?s)No description was accepted.*BUDGET_EXCEEDED")
        self.assertIn(len(self.provider.bill), range(1, 40))
        self.assertFalse((self.repository / FILE).exists())


class WordingTest(SetupCase):
    def assert_told(self, name, *hint):
        self.ez("env", "setup", *hint, status=1)
        assert_snapshot(self, name, ["\n".join(re.findall("told: ?(.*)", self.ez("logs", "r1", "setup")))])

    def test_refused(self):
        self.commit({FILE: "setup: exit 1\n"})
        self.agent(proposal(parts={"a": {"test": "echo"}, "b": {"test": "python3 -m compileall -q ."}}), "rm /ez/out/environment.yaml")
        self.assert_told("setup-refused")

    def test_hint(self):
        self.commit({FILE: "parts: {all: {lint: echo}}\nnot_run: {tests: slow}\n", "lib/package.json": '{"name": "lib", "version": "1.0.0"}',
                     "package.json": '{"dependencies": {"lib": "file:lib"}}', ".npmrc": "offline=true\n"})
        self.agent("true")
        self.assert_told("setup-hint", "Describe the product, too")


class TrialTest(SetupCase):
    def test_tests_that_cannot_fail_or_are_no_tests(self):
        self.assert_refused((proposal({"test": TESTS + " || true"}), "does not fail with syntax errors"),
                            (proposal({"test": TESTS + " -p none.py"}), "not taken[^\n]*no test"),
                            (proposal({"test": "python3 -m compileall -q ."}), "notices only syntax errors"),
                            (proposal({"test": "git diff --quiet"}), "only empty lines"),
                            (proposal({"test": "echo 1..1; echo ok 1 - all"}), "CHECK_REFUSED[^\n]*does not fail"))

    def test_edits_of_sources_and_what_does_not_start(self):
        self.assert_refused(("sh generate; sed -i '1d; s/rates.ONE/1/' shop.py\n" + proposal(setup="true"), "not taken[^\n]*no test is seen"),
                            (proposal(setup="false"), "cannot be built"),
                            (proposal({"lint": "python3 -m no_linter shop.py"}), "does not work here"),
                            (proposal(product={"run": "false"}), "the product does not start"))

    def test_tests_of_one_language_do_not_cover_another_and_a_dropped_check_is_named(self):
        self.commit({"web/app.js": "export function one() {\n  return 1;\n}\n",
                     FILE: json.dumps({"parts": {"all": {"test": "python3 -m unittest", "lint": "sh -n generate"}}})})
        self.agent(proposal(), proposal({"paths": ["*.py"], "lint": "! grep -rn import --include '*.py' ."}))
        self.assertRegex(self.ez("env", "setup"), r"(?s)`! grep[^\n]*` in place of `sh -n generate`.*Still open.*fails on the untouched tree.*cover web/\*.js.*git add")
        self.assertRegex(self.ez("logs", "r1", "setup"), r"(?s)syntax errors in web/\*.js.*`sh -n generate` is dropped")
        self.assertIn("not committed", self.ez("env", "setup", status=2))

    def test_one_old_exception_is_named_and_many_are_refused(self):
        old = PROJECT["test_shop.py"].replace("total()", "gone()")
        self.commit({"test_old.py": old, "more_old.py": old})
        self.agent(proposal({"test": TESTS + " -p '*_*.py'"}), proposal())
        self.assertRegex(self.ez("env", "setup"), "fail on the untouched tree: .*test_old")
        self.assertIn("many tests that end in an exception", self.ez("logs", "r1", "setup"))

    def test_a_described_product_leads_to_the_preview(self):
        self.agent(proposal(product={"run": "python3 -m http.server -b 127.0.0.1 $PORT"}))
        self.assertRegex(self.ez("env", "setup", "--apply"), "(?s)the product starts.*is committed.*ez preview")

    def test_an_invalid_committed_file_is_replaced(self):
        self.commit({FILE: "parts: [\n"})
        self.agent(proposal())
        self.assertEqual(self.ez("env", "setup", "--apply").count("is committed"), 1)


if __name__ == "__main__":
    unittest.main()
