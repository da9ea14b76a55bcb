"""Requirements whose checks are files of the project's own tests."""
import json
import re
import shlex
import subprocess
import unittest

from goal_case import GoalCase, plans, requirement, task
from goal_models import ModelGoalCase, calls, shell
from harness import git
from prompt_snapshots import assert_paragraph

SUITE = "python3 -B -m unittest discover -s tests -t ."
FIXTURE = "import pathlib\n\n\ndef word(name):\n    path = pathlib.Path(name)\n    return path.read_text().strip() if path.exists() else ''\n"
A, B, WORDS = "tests/test_a.py", "tests/test_b.py", "tests/words.py"
KEEPS_PROMPT = 'cp "$PROMPT" "$EZ_ARTIFACTS/prompt"\n'


def cases(**words: str) -> str:
    return "import unittest\n\nfrom tests.words import word\n\n\nclass Words(unittest.TestCase):\n" + "\n".join(
        f"    def test_{name.lower()}_says_it(self):\n        self.assertEqual(word({name!r}), {word!r})\n" for name, word in words.items())


def writes(files: dict[str, str]) -> str:
    return "".join(f"mkdir -p $(dirname {path}); printf %s {shlex.quote(text)} > {path}\n" for path, text in files.items())


def hands_in(files: dict[str, str], command: str = "python3 -B -m unittest {file}", **more: object) -> str:
    return writes({**files, "/ez/out/tests.json": json.dumps({"command": command, **more})})


def gives_up(*names: str) -> str:
    return plans(*({"edit": "set_aside", "id": name, "reason": "No way."} for name in names))


class FilesCase(GoalCase):
    def setUp(self):
        super().setUp()
        self.commit({"Makefile": f"test:\n\t{SUITE}\n", "tests/__init__.py": "", ".gitignore": "__pycache__\n",
                     "tests/test_old.py": "import unittest\n\n\nclass Old(unittest.TestCase):\n    def test_sum(self):\n        self.assertEqual(1 + 1, 2)\n"})

    def commit(self, files):
        subprocess.run(["bash", "-ec", writes(files)], cwd=self.repository, check=True)
        git(self.repository, "add", "-A")
        git(self.repository, "commit", "-qm", "By a person")

    def error(self, name):
        return str(self.tasks()[name]["error"])

    def prompt(self, name):
        return self.ez("artifacts", self.run_id, "--get", f"{name}/prompt", "-o", "-")

    def assert_each_commit_is_green(self):
        clone = self.box.root / f"{self.run_id}-clone"
        git(self.box.root, "clone", "-q", str(self.repository), str(clone))
        for commit in git(self.repository, "rev-list", "--first-parent", f"HEAD..ez/{self.run_id}").split():
            git(clone, "checkout", "-q", commit)
            done = subprocess.run(SUITE, shell=True, cwd=clone, capture_output=True, text=True)
            self.assertEqual(done.returncode, 0, done.stderr)


class WritingTest(FilesCase):
    def test_tests_land_with_their_tasks_and_a_later_goal_changes_them(self):
        imports = "import unittest\n\nimport prices\n\n\nclass Prices(unittest.TestCase):\n    def test_r3_tax(self):\n        self.assertEqual(prices.TAX, 7)\n"
        self.agents(plan_1=plans(requirement("R1", test=A, accept=["A reader sees yes."]), requirement("R2", test=A), requirement("R3", test=B),
                                 task("one", "R1", "R2"), task("two", "R3", dependencies=["one"])),
                    tests_1=KEEPS_PROMPT + hands_in({A: cases(R1="yes", R2="yes"), WORDS: FIXTURE, "R1": "yes"}), tests_2=hands_in({B: imports}),
                    one=KEEPS_PROMPT + f"test ! -e {B}; test ! -e R1; echo yes | tee R1 R2; rm {A}",
                    two=f"echo 'TAX = 7' > prices.py; echo 'word = lambda _: \"yes\"' > {WORDS}")
        self.start()
        self.end()
        self.assertEqual([name for name in self.tasks() if "tests" in name], ["tests-1", "tests-2"])
        self.assertEqual(self.goal()["verdict"]["outcome"], "checked")
        assert_paragraph(self, "goal/test-writer", self.prompt("tests-1"))
        assert_paragraph(self, "goal/own-tests", self.prompt("one"))
        self.assertIn("Scenario: A reader sees yes.", self.prompt("tests-1"))
        self.assertEqual((self.merged(A), self.merged(WORDS)), (cases(R1="yes", R2="yes"), FIXTURE))
        self.assertRegex(self.merged(".ez/requirements.md"), rf"- Test file: {B}\n(- .*\n)+\n```sh\npython3 -B -m unittest {B}\n")
        self.agents(plan_1=plans({"edit": "change_requirement", "id": "R1", "text": "It says sure."}, task("sure", "R1"),
                                 *({"edit": "drop_requirement", "id": name, "reason": "Not wanted."} for name in ("R2", "R3"))),
                    tests_1=KEEPS_PROMPT + f"rm {B}\n" + hands_in({A: cases(R1="sure")}),
                    sure=f"echo sure > R1; rm R2 prices.py; echo '# mine' >> {WORDS}")
        self.run_id = self.server.call("POST", f"/v1/runs/{self.run_id}/goal/changes", {"text": "Say sure.", "yes": True})["run"]
        self.end()
        assert_paragraph(self, "goal/test-retired", self.prompt("tests-1"))
        self.assertEqual((self.merged(A), self.merged(WORDS)), (cases(R1="sure"), FIXTURE))
        self.assertNotIn("test_b.py", self.merged("tests"))
        self.assert_each_commit_is_green()

    def test_what_was_not_seen_to_fail_is_refused_and_the_rest_is_kept(self):
        bad = {"R2": (cases(R2="yes") + "def (:\n", "does not load|no test with R2"), "R3": ("", "is missing"), "R4": (cases(R40="yes"), "no test with R4"),
               "R5": (cases(R5=""), "pass before any work"), "R6": (cases(R6="yes").replace("class", "@unittest.skip('')\nclass"), "are skipped"),
               "R7": (cases(R7="yes"), "does not run tests/r7_spec.py"), "R8": (cases(R8=""), "even without the project's files"),
               "R9": ("", "a matter of taste")}
        paths = {name: f"tests/test_{name.lower()}.py" for name in bad} | {"R7": "tests/r7_spec.py"}
        self.commit({WORDS: FIXTURE})
        self.agents(plan_1=plans(requirement("R1", test=A), *(requirement(name, test=paths[name], already_holds=name == "R8") for name in bad),
                                 task("one", "R1"), task("rest", *bad)), one="echo yes > R1",
                    tests_1=hands_in({paths["R8"]: bad["R8"][0]}), tests_2=hands_in({A: cases(R1="yes")}),
                    tests_3=hands_in({paths[name]: text for name, (text, _) in bad.items() if text and name != "R8"},
                                     cannot_be_checked={"R9": "a matter of taste"}), **{f"plan_{n}": gives_up(*bad) for n in range(2, 10)})
        self.start()
        self.end("failed")
        for name, (_, why) in bad.items():
            self.assertRegex(self.error(f"check-{name.lower()}"), why)
        self.assertEqual([name for name, state in self.states().items() if state == "holds"], ["R1"])
        self.assertNotIn("test_r", self.merged("tests"))

    def test_edits_that_cannot_work_are_refused(self):
        self.agents(plan_1=self.until("never"))
        self.start()
        for edits, why in (([requirement("R1", test="../a.py")], "path from the top"), ([requirement("R1", test=".git/config")], "path from the top"),
                           ([requirement("R1", test=A), requirement("R2", test=A), task("one", "R1"), task("two", "R2")], "cannot share a test file")):
            with self.assertRaisesRegex(Exception, why):
                self.server.call("POST", f"/v1/runs/{self.run_id}/goal/edits", {"edits": edits, "reason": "Asked for."})
        self.ez("cancel", self.run_id)

    def test_a_passing_test_is_kept_when_the_setup_needs_the_product(self):
        self.commit({"R1": "yes", ".ez/environment.yaml": "setup: cat R1\n"})
        self.agents(tests_1=hands_in({A: cases(R1="yes"), WORDS: FIXTURE}))
        self.start(complete=True, plan=[requirement("R1", test=A, already_holds=True)])
        self.end()
        self.assertEqual(self.merged(A), cases(R1="yes"))

    def test_tests_that_do_not_run_prove_nothing(self):
        self.commit({WORDS: FIXTURE})
        skips = "import unittest\nraise unittest.SkipTest('later')\n"
        self.agents(plan_1=plans(requirement("R1", test=A), requirement("R2", test=B), task("one", "R1"), task("two", "R2"),
                                 task("hide", verify="test -e hidden", dependencies=["one"])),
                    tests_1=hands_in({A: cases(R1="yes")}), tests_2=hands_in({B: cases(R2="yes") + "\n    def test_r2_loads(self):\n        import extra\n"}),
                    one="echo yes > R1", two=writes({"R2": "yes", "extra.py": skips}), hide="touch hidden; sed -i 's/discover -s/discover -p test_old.py -s/' Makefile",
                    **{f"plan_{n}": gives_up("R2") for n in range(2, 5)})
        self.start()
        self.end("failed")
        self.assertIn(f"tests of R2 in {B} were skipped", self.error("two"))
        self.assertIn("no longer runs tests of requirements", str(self.server.call("GET", f"/v1/runs/{self.run_id}/tasks/hide")))
        self.assertEqual(self.states(), {"R1": "holds", "R2": "open"})


class LaterWritersTest(FilesCase):
    def test_the_next_milestone_changes_a_fixture_that_has_not_landed(self):
        later = FIXTURE.replace("word(name)", "word(name, unused=None)")
        self.agents(plan_1=plans(*({"edit": "add_milestone", "id": name, "title": name} for name in ("m1", "m2")),
                                 requirement("R1", test=A, milestone="m1"), requirement("R2", test=B, milestone="m2"), task("one", "R1"), task("two", "R2")),
                    tests_1=hands_in({A: cases(R1="yes"), WORDS: FIXTURE}), one=self.until("one") + "echo yes > R1", two="echo yes > R2",
                    tests_2=self.until("writer") + f"test -e {WORDS}\n" + hands_in({B: cases(R2="yes"), WORDS: later}))
        self.start()
        self.wait_for("one", "running")
        self.release("writer")
        self.wait_for("two", "succeeded")
        self.release("one")
        self.end()
        self.assertEqual(self.merged(WORDS), later)

    def test_a_passing_test_a_waiver_and_a_stop(self):
        self.commit({"R3": "yes", WORDS: FIXTURE})
        self.agents(plan_1=plans(requirement("R1", test=A), requirement("R2", test=A), requirement("R3", test=B, already_holds=True), task("one", "R1", "R2")),
                    tests_1=hands_in({B: cases(R3="yes")}), tests_2=hands_in({A: cases(R1="yes", R2="yes")}), one=self.until("never"),
                    tests_3=hands_in({A: cases(R1="yes")}) + self.until("writer"), one_2="echo yes > R1")
        self.start()
        self.wait_for("land-tests", "succeeded")
        self.ez("goal", "waive", self.run_id, "R2", "Later.")
        self.wait_for("tests-3", "running")
        self.ez("cancel", self.run_id)
        self.end("cancelled")
        self.release("writer")
        self.run_id = self.server.call("POST", f"/v1/runs/{self.run_id}/retry", {})["run"]
        self.end()
        self.assertEqual(self.states(), {"R1": "holds", "R2": "waived", "R3": "holds"})
        self.assert_each_commit_is_green()

    def test_a_writer_keeps_other_tests_and_a_persons_commit_stays(self):
        old = cases(Old="", Older="")
        self.commit({A: old, WORDS: FIXTURE})
        self.agents(plan_1=plans(requirement("R1", test=A), task("one", "R1")), tests_1=hands_in({A: cases(R1="yes")}),
                    plan_2=plans({"edit": "rewrite_check", "id": "R1", "reason": "Keep the others."}),
                    tests_2='grep -q "Keep the others" "$PROMPT"\n' + hands_in({A: cases(Old="", Older="", R1="yes")}), one=self.until("one") + "echo yes > R1")
        self.start()
        self.wait_for("one", "running")
        self.assertIn("test_old_says_it", self.error("tests-1"))
        self.ez("cancel", self.run_id)
        self.end("cancelled")
        self.commit({A: "# by a person\n" + old})
        self.release("one")
        self.run_id = self.server.call("POST", f"/v1/runs/{self.run_id}/retry", {})["run"]
        self.end()
        self.assertEqual(self.merged(A), "# by a person\n" + cases(Old="", Older="", R1="yes"))


class ModelTest(FilesCase, ModelGoalCase):
    def test_writer_and_builder_hear_what_is_wrong_and_outlive_their_worker(self):
        gates = {turn: self.hold(*turn) for turn in (("tests", 1), ("one", 3))}
        self.play({"plan": [calls(requirement("R1", test=A), requirement("R2", test=B), task("one", "R1", "R2"))],
                   "tests": [[shell(hands_in({A: cases(R1="yes"), B: cases(R20="yes"), WORDS: FIXTURE}))], "Done.", [shell(writes({B: cases(R2="yes")}))]],
                   "one": [[shell(writes({"R1": "yes", B: cases(R2="")}))], "Done.", [shell("echo yes > R2")]]})
        for turn, gate in gates.items():
            self.wait_for_turn(*turn)
            self.kill("worker")
            gate.set()
        self.assertEqual(self.end()["verdict"]["outcome"], "checked")
        self.assertIn("no test with R2 in its name", self.model.heard["tests"])
        self.assertIn(f"the changes to {B} are undone", self.model.heard["one"])
        self.assert_each_commit_is_green()

    def test_pages_are_tested_in_one_run_and_linted(self):
        git(self.repository, "rm", "-rq", "Makefile", "tests")
        scripts = {"test": "playwright test", "lint": "oxlint --deny no-debugger tests"}
        self.commit({"package.json": json.dumps({"scripts": scripts, "devDependencies": {"@playwright/test": "1.66.1", "oxlint": "0.15.0"}}),
                     ".gitignore": "node_modules\ntest-results\n", "tests/old.spec.js": "require('@playwright/test').test('runs', () => {});\n",
                     "playwright.config.js": "module.exports = {testDir: 'tests', use: {launchOptions: {executablePath: process.env.CHROMIUM_PATH}}};\n"})
        head = "const {test, expect} = require('@playwright/test');\nconst {text} = require('./pages');\n"
        files = {"tests/pages.js": "exports.text = (name) => require('fs').readFileSync(name, 'utf8');\n",
                 "tests/a.spec.js": head + "test('R1: shows it', async ({page}) => {\n  await page.setContent(text('R1'));\n"
                                           "  await expect(page.getByText('yes')).toBeVisible();\n});\n",
                 "tests/b.spec.js": head + "test.beforeAll(() => text('R2'));\n" + "".join(
                     f"test('{name}: says it', () => {{ expect(text('{name}')).toContain('yes'); }});\n" for name in ("R2", "R3"))}
        plan = calls(requirement("R1", test="tests/a.spec.js"), *(requirement(name, test="tests/b.spec.js") for name in ("R2", "R3")), task("one", "R1", "R2", "R3"))
        self.play({"plan": [plan], "one": [[shell("echo yes | tee R1 R2 R3")]],
                   "tests": [[shell(hands_in(files, "npx playwright test {file}") + "echo 'debugger;' >> tests/b.spec.js")], "Done.", [shell(writes(files))]]},
                  top={"environment": {"from": "repository"}})
        self.end()
        log = self.ez("logs", self.run_id, "tests-1")
        self.assertEqual(re.findall("are tried: npx playwright test (.*)", log), ["tests/a.spec.js tests/b.spec.js", "tests/b.spec.js"], log)
        self.assertIn("`npm run lint` fails", log)


if __name__ == "__main__":
    unittest.main()
