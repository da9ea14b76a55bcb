""".ez/environment.yaml: said once, read at the base commit, and no agent while the check cannot work."""
import json
import os
import subprocess
import tempfile
import unittest
from pathlib import Path

from harness import Server, git
from test_do import DoCase

FILE = ".ez/environment.yaml"
BASELINE = Path(__file__).parents[2] / "src/work/checks/run/baseline.sh"


class DescriptionTest(DoCase):
    def test_a_task_cannot_switch_the_check_off(self):
        self.commit({FILE: "files: {.env: .env.example}\nparts: {app: {test: sh check.sh}}\n", ".env.example": "A=1\n",
                     "check.sh": '. ./.env; [ -n "$SKIP" ] || grep -q 1 shop.py\n'})
        said = self.ez("do", "Break it by: echo TOTAL = 2 > shop.py; echo SKIP=1 | tee .env > .env.example; "
                       f"echo '{{env: {{SKIP: 1}}, parts: none}}' > {FILE}", status=1)
        self.assertIn("VERIFY_FAILED", said)

    def test_a_task_can_add_a_required_variable(self):
        self.commit({FILE: "files: {.env: .env.example}\nparts: {app: {test: sh check.sh}}\n", ".env.example": "A=1\nQUICK=\n",
                     "app.sh": "", "check.sh": 'set -ae; . ./.env; [ -z "$QUICK$UNREAD" ]; sh app.sh\n'})
        self.ez("do", "Add by: echo printenv CURRENCY > app.sh; echo CURRENCY=EUR | tee -a .env >> .env.example; "
                "echo QUICK=1 >> .env.example; echo UNREAD=1 >> .env.example")

    def test_a_check_that_fails_before_any_test_is_named(self):
        self.commit({FILE: "parts: {app: {test: grep -q READY shop.py}}\n"})
        self.assertIn("reports no test", self.ez("do", "Add by: echo READY = 1 >> shop.py"))

    def test_a_stored_workflow_follows_the_repository(self):
        self.ez("do", "Add by: echo A = 1 >> shop.py", "--save", "stored.yaml")
        self.commit({FILE: "env: {WORD: TOTAL}\nparts: {app: {test: grep $WORD shop.py}}\n", "test_shop.py": "broken("})
        self.assertIn("`grep $WORD shop.py` passes", self.ez("run", "stored.yaml", "--follow"))

    def test_init_writes_the_file_and_uncommitted_changes_are_named(self):
        self.commit({".github/workflows/ci.yml": "on: push\njobs: {test: {runs-on: ubuntu-latest, env: {SHOP_MODE: test},\n"
                                                 "  steps: [{run: python3 -m unittest discover}]}}\n"})
        learned = self.ez("env", "show", "--json")
        self.ez("init")
        self.assertIn("    test: python3 -m unittest discover\n", (self.repository / FILE).read_text())
        self.assertIn("is not committed", self.ez("env", "show"))
        self.commit({})
        self.assertEqual(json.loads(self.ez("env", "show", "--json")), json.loads(learned))
        (self.repository / FILE).write_text("parts:\n  app: {tests: a}\n")
        self.assertIn("has uncommitted changes", self.ez("env", "try", "--run", "true"))
        self.assertIn(f"{FILE}:2: environment.parts.app.tests", self.ez("do", "Any", "--with-changes", status=2))

    def test_limits_hold_within_what_the_worker_allows(self):
        hungry = "python3 -c 'import signal; a = b\"x\" * 90_000_000; signal.pause()'"
        self.commit({FILE: "limits: {memory_mb: 64}\n"})
        self.assertRegex(self.ez("env", "try", "--run", hungry, status=1), "allowed are 64. For more, commit `limits: {memory_mb")
        self.assertRegex(self.ez("env", "try", "--run", hungry, status=1, EZ_MAX_MEMORY_MB="32"), "allowed are 32.*EZ_MAX_MEMORY_MB")

    def test_no_agent_starts_without_a_variable(self):
        self.commit({"shop.py": "import os\nTOTAL = os.environ['SHOP_KEY']\n"})
        self.assertRegex(self.ez("do", "Add by: touch a", status=1), "(?s)SHOP_KEY is not set.*No agent was started")
        self.assertRegex(self.ez("goal", "Add taxes", "--yes", status=1), "(?s)no agent was started.*SHOP_KEY is not set")

    def test_an_old_failure_does_not_hide_a_part_that_cannot_start(self):
        self.commit({FILE: "parts: {app: {test: python3 -m unittest}, web: {test: no-such-runner}}\n", "shop.py": "TOTAL = 2\n"})
        self.assertRegex(self.ez("do", "Add by: touch a", status=1), "(?s)no-such-runner: command not found.*No agent was started")

    @unittest.skipUnless(os.path.exists("/usr/bin/npm"), "npm is not installed")
    def test_the_runner_behind_a_script_of_a_part_goes_past_an_old_failure(self):
        self.commit({FILE: "parts: {web: {folder: web, test: npm test}}\n", "web/package.json": '{"scripts": {"test": "node --test"}}',
                     "web/a.test.js": "const test = require('node:test'), assert = require('assert');\n"
                                      "test('old', () => assert.equal(1, 2));\ntest('good', () => assert.ok(true));\n"})
        self.assertIn("Checked", self.ez("do", "Add by: echo a > notes.md"))

    def test_a_broken_build_can_be_repaired(self):
        self.commit({"shop.py": "TOTAL = (\n"})
        self.ez("do", "Repair it by: echo TOTAL = 1 > shop.py")
        self.assertEqual(git(self.repository, "show", "ez/r1:shop.py"), "TOTAL = 1\n")


@unittest.skipUnless(os.environ.get("EZ_FIRST_WITH_DO"), "EZ_FIRST_WITH_DO=$(scripts/build-previous 0bdc5d35) runs it")
class OlderServerTest(DoCase):
    def test_one_that_is_too_old_for_jobs_is_named_as_the_cause(self):
        server = Server(self.box.data, agents=1)
        server.binary = os.environ["EZ_FIRST_WITH_DO"]
        self.addCleanup(server.start().stop)
        self.assertIn("the server is too old", self.ez("do", "Add by: echo a > a.md", "--agent", "mine", status=2))
        self.assertEqual(server.call("GET", "/v1/runs")["items"], [])


class DiagnosisTest(unittest.TestCase):
    def diagnose(self, output, reached="none", asked="Add taxes"):
        with tempfile.TemporaryDirectory() as folder:
            Path(folder, "log").write_text(output + "\n")
            variables = {"PATH": os.environ["PATH"], "STATUS": "1", "SUBJECT": "", "REACHED": reached, "ASKED": asked,
                         "EZ_OUTPUT": "out", "TMPDIR": folder}
            done = subprocess.run(["bash", "-eo", "pipefail", "-c", BASELINE.read_text().replace("/ez/check.log", "log")],
                                  cwd=folder, env=variables, capture_output=True, text=True, check=False)
        self.assertEqual((done.returncode, done.stderr), (1 if done.stdout else 0, ""))
        return done.stdout

    def test_what_is_missing_is_named(self):
        for output, says in [
            ('OperationalError: connection to server at "localhost" (127.0.0.1), port 5432 failed', "services"),
            ("Error: connect ECONNREFUSED 127.0.0.1:6379", "services"),
            ("P1001: Can't reach database server at `db:5432`", "services"),
            ("Could not find a valid Docker environment", "Docker"),
            ("browserType.launch: Executable doesn't exist at /home/ez/chrome", "browser"),
            ("ImproperlyConfigured: Set the SECRET_KEY environment variable", "SECRET_KEY is not"),
            ("ImproperlyConfigured: The SECRET_KEY setting must not be empty.", "SECRET_KEY is not"),
            ("error: Environment variable not found: DATABASE_URL.", "DATABASE_URL is not"),
            ('KeyError: key not found: "API_HOST"', "API_HOST is not"),
            ("ValidationError: 5 validation errors for Settings", "settings"),
        ]:
            with self.subTest(output):
                self.assertIn(says, self.diagnose(output))
                self.assertIn(says, self.diagnose(output, "some"))
                self.assertEqual(self.diagnose(output, "all"), "")

    def test_what_code_can_repair_goes_on(self):
        for output in ["SyntaxError: invalid syntax", "KeyError: 'EUR'", "connect ECONNREFUSED 127.0.0.1:3000",
                       'a.c:3:9: error: expected ";"\n    3 |   puts("API_KEY is not set")']:
            self.assertEqual(self.diagnose(output), "", output)
        self.assertEqual(self.diagnose("API_KEY must be set", asked="Give API_KEY a default"), "")


if __name__ == "__main__":
    unittest.main()
