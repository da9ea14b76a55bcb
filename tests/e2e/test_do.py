"""`ez do`: from a sentence to a checked branch, with no file and no running server."""
import json
import unittest

from harness import Sandbox, ez, git, make_repository

# The agent does what follows "by: " in its sentence.
AGENT = {"runner": "cli", "limits": {"checks": 0}, "cli": {"command": [
    "bash", "-ec", 'eval "$(sed -n "1s/.* by: //p" "$0")"; printf "Round totals once\\n\\nEach line was rounded.\\n"', "{prompt_file}"]}}
PROJECT = {"shop.py": "TOTAL = 1\n", ".gitignore": "__pycache__\n",
           "test_shop.py": "import unittest, shop\nclass T(unittest.TestCase):\n    def test_it(self):\n        self.assertEqual(shop.TOTAL, 1)\n"}
KEYS = ("ANTHROPIC_API_KEY", "CLAUDE_API_KEY", "OPENAI_API_KEY", "GEMINI_API_KEY", "CLAUDE_CODE_OAUTH_TOKEN")


class DoCase(unittest.TestCase):
    def setUp(self):
        self.box = Sandbox()
        self.addCleanup(self.box.close)
        self.addCleanup(ez, "down", data=self.box.data)
        self.box.data.mkdir()
        (self.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {"mine": AGENT}}))
        self.repository = make_repository(self.box.root / "shop")
        git(self.repository, "config", "user.name", "Ada")
        git(self.repository, "config", "user.email", "ada@example.org")
        self.commit(PROJECT)

    def commit(self, files):
        for name, text in files.items():
            (self.repository / name).parent.mkdir(parents=True, exist_ok=True)
            (self.repository / name).write_text(text)
        git(self.repository, "add", "-A")
        git(self.repository, "commit", "-qm", "Change the project")

    def ez(self, *arguments, status=0, timeout=120, **variables):
        done = ez(*arguments, data=self.box.data, cwd=self.repository, timeout=timeout,
                  env={"HOME": str(self.box.root / "home"), "PATH": "/usr/bin:/bin", **dict.fromkeys(KEYS, ""), **variables})
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout + done.stderr


class DoTest(DoCase):
    def test_a_retry_remembers_what_the_kept_work_left_unchecked(self):
        self.commit({"test_db.py": "import os, unittest\nclass D(unittest.TestCase):\n    def setUp(self):\n        os.environ['DB']\n"
                                   "    def test_db(self):\n        pass\n"})
        self.ez("do", "Write a by: echo a > a.md", "Write b by: [ $EZ_RUN = r2 ] || echo EZ-OUTCOME: blocked; echo b > b.md", status=1)
        self.ez("cancel", "r1")
        self.ez("retry", "r1")
        self.assertRegex(self.ez("follow", "r2"), "Partly checked: .* but some tests failed in their set-up")

    def test_a_sentence_becomes_a_checked_branch_and_a_file_that_runs_again(self):
        said = self.ez("do", "Say ${{ nothing }} by: echo 'ONCE = 1' >> shop.py", "--save", "again.yaml")
        self.assertRegex(said, r"^check +python3 -m unittest discover\nproject +Python .*\nagent +mine ")
        self.assertRegex(said, r"(?s)Each line was rounded.*Checked: .* passes; not reviewed; 1 file changed, \+1 -0; cost .*ez review r1 .*ez apply r1 ")
        self.assertEqual(git(self.repository, "log", "--format=%s", "HEAD..ez/r1").splitlines(),
                         ["Merge change of run r1: Round totals once", "Round totals once"])
        self.assertFalse((self.box.data / "server.json").exists())
        self.assertIn('\ngate: "python3 -m unittest discover"\n', (self.repository / "again.yaml").read_text())
        self.ez("run", "again.yaml", "--follow")
        self.assertEqual(self.ez("logs", "r2", "change").count("verify on the merged tree"), 1)
        self.assertEqual(git(self.repository, "diff", "ez/r1", "ez/r2"), "")

    def test_several_sentences_are_squashed_into_one_commit_of_the_person(self):
        self.ez("do", "One by: touch a", "Two by: touch b", "--signoff", "--budget", "1")
        self.assertEqual(git(self.repository, "show", "--format=%an", "--name-only").split(), ["Ada", "a", "b"])
        message = git(self.repository, "log", "-1", "--format=%B")
        self.assertIn("Signed-off-by: Ada <ada@example.org>", message)
        self.assertNotIn("Ez-Run", message)

    def test_work_that_fails_its_check_is_not_applied(self):
        head = git(self.repository, "rev-parse", "HEAD")
        said = self.ez("do", "Break it by: echo TOTAL = 2 > shop.py", "--apply", status=1)
        self.assertIn("VERIFY_FAILED", said)
        self.assertEqual(git(self.repository, "rev-parse", "HEAD"), head)

    def test_an_old_failure_is_told_and_does_not_stop_a_tested_change(self):
        self.commit({"test_old.py": PROJECT["test_shop.py"].replace("1)", "0)")})
        said = self.ez("do", "Taxes by: echo TAX = 1 >> shop.py; sed 's/TOTAL/TAX/; s/_it/_tax/' test_shop.py > test_tax.py")
        self.assertRegex(said, r"(?s)passes except for tests that failed before.*test_old.T::test_it")

    def test_projects_in_subfolders_are_all_checked(self):
        git(self.repository, "rm", "-q", "shop.py", "test_shop.py")
        self.commit({"package.json": "{}", **{f"{folder}/{name}": text for folder in ("backend", "services/pay")
                                             for name, text in {**PROJECT, "pyproject.toml": "[tool.ruff]\n"}.items()}})
        said = self.ez("do", "Break it by: echo TOTAL = 2 > services/pay/shop.py", status=1)
        self.assertRegex(said, r"(?s)^check +\(cd './backend' && .*\(cd './services/pay' && .*VERIFY_FAILED")

    def test_gemini_cli_is_taken_once_the_person_has_signed_in(self):
        (self.box.data / "agents.yaml").unlink()
        home = self.box.root / "home"
        (home / ".local/bin").mkdir(parents=True)
        (home / ".local/bin/gemini").write_text("""#!/bin/sh
read -r stored < $GOOGLE_APPLICATION_CREDENTIALS
[ "${stored#*refresh_token}" != "$stored" ] && touch a && echo '{"type": "result", "status": "success"}'
""")
        (home / ".local/bin/gemini").chmod(0o755)
        path = f"{home}/.local/bin:/usr/bin:/bin"
        self.assertIn("nobody is signed in to gemini", self.ez("do", "Add a", status=3, PATH=path))
        (home / ".gemini").mkdir()
        (home / ".gemini/oauth_creds.json").write_text('{"refresh_token": "of-this-test"}')
        self.assertRegex(self.ez("do", "Add a", PATH=path), "(?s)gemini-cli-subscription .*with your sign-in.*Partly checked: .*not reviewed; 1 file changed")

    def test_no_agent_starts_when_the_check_cannot(self):
        self.commit({"needs.py": "import not_installed\n"})
        for run, (verify, cause) in enumerate((("no-such-tool test", "no-such-tool: command not found"),
                                               ("python3 needs.py", "the package not_installed is not installed")), 1):
            said = self.ez("do", "Fix it by: touch a", "--verify", verify, status=1)
            self.assertRegex(said, f"(?s)The check cannot start: {cause}.*No agent was started")
            self.assertEqual(json.loads(self.ez("show", f"r{run}", "--json"))["tasks"][1]["attempt"], 0)

    def test_a_failed_setup_is_told_first_and_keeps_the_work_from_being_applied(self):
        self.commit({"test_db.py": PROJECT["test_shop.py"] + "    def setUp(self):\n        raise ConnectionRefusedError()\n"})
        said = self.ez("do", "Add it by: touch a", "--apply", status=1)
        self.assertRegex(said, "(?s)1 test fails before its assertions.*`services`.*change running.*Nothing was applied")
        self.assertFalse((self.repository / "a").exists())
        said = self.ez("do", "Add it by: touch a", "--verify", "python3 -m unittest test_db", status=1)
        self.assertRegex(said, "(?s)`services`.*No agent was started")

    def test_a_failed_install_is_named_as_the_cause(self):
        self.commit({"requirements.txt": "./no-such-folder\n"})
        said = self.ez("do", "Fix it by: touch a", "--verify", "false", status=1)
        self.assertRegex(said, "(?s)dependencies could not be installed.*No agent was started")

    def test_a_check_that_was_red_before_is_said_to_be(self):
        self.commit({"shop.py": "TOTAL = 2\n"})
        self.assertIn("failed before and passes now", self.ez("do", "Fix it by: echo TOTAL = 1 > shop.py", "--apply"))
        self.assertEqual((self.repository / "shop.py").read_text(), "TOTAL = 1\n")

    def test_a_narrower_check_is_the_gate_too(self):
        self.commit({"shop.py": "TOTAL = 2\n"})
        self.assertIn("Checked: `test -e a`", self.ez("do", "Add it by: touch a", "--verify", "test -e a"))

    def test_a_changed_test_waits_for_one_command(self):
        said = self.ez("do", "Count two by: sed -i s/1/2/ shop.py test_shop.py", status=1)
        self.assertIn("ez approve r1 change", said)
        self.ez("approve", "r1", "change")
        self.ez("follow", "r1")
        self.assertEqual(git(self.repository, "show", "ez/r1:shop.py"), "TOTAL = 2\n")

    def test_tests_may_go_with_their_code_when_that_is_asked(self):
        self.commit({"tax.py": "def rate():\n    return 19\n",
                     "test_tax.py": PROJECT["test_shop.py"].replace("shop.TOTAL, 1", "tax.rate(), 19").replace("shop", "tax")})
        self.assertIn("removed tests together with their code: test_tax.py::test_it", self.ez("do", "Drop the tax by: rm *tax.py"))
        self.assertIn("ez approve", self.ez("do", "Lower the tax by: rm *tax.py", status=1))
        self.commit({"tax.py": "def rate():\n    return 20\n"})
        self.assertIn("ez approve", self.ez("do", "Remove the bug by: rm *tax.py", status=1))

    def test_mistakes_are_named_before_anything_starts(self):
        self.assertIn("Put the sentence in quotes", self.ez("do", "fix", "the", "totals", status=2))
        self.assertIn("no agent type is named nobody", self.ez("do", "Fix it", "--agent", "nobody", status=1))
        self.assertIn("no remote named origin", self.ez("do", "Fix it", "--pr", status=2))
        (self.box.data / "agents.yaml").unlink()
        done = ez("do", "Fix it", data=self.box.data, cwd=self.repository,
                  env={"HOME": str(self.box.root), "PATH": "/usr/bin:/bin", **dict.fromkeys(KEYS, "")})
        self.assertRegex(done.stderr, r"(?s)no agent was found.*there is no API key.*\n    Codex +npm install.*ANTHROPIC_API_KEY")
        self.assertFalse((self.box.data / "log").exists())


if __name__ == "__main__":
    unittest.main()
