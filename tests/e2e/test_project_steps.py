"""A project's format, lint, hook, type and build steps, through `ez do`. compare/project_steps_test.cc has the variants."""
import json
import unittest

import test_do
from goal_case import GoalCase, checked, task
from harness import git
from repository_case import commit

LINT = "! grep -Hn BAD *.py"
TEST = "python3 -m unittest discover"
HOOK = '#!/bin/sh\n! git diff --cached | grep -q "^+.*BAD" || { echo "the hook refuses"; exit 1; }\n'


class StepsCase(test_do.DoCase):
    def describe(self, files=None, more=None, **steps):
        self.commit({".ez/environment.yaml": json.dumps({"parts": {"shop": {"test": TEST, **steps}}, **(more or {})}), **(files or {})})

    def agent(self, script):
        """It may fix its work once; "$0" is the file with what it was told."""
        agent = {"runner": "cli", "limits": {"checks": 1}, "cli": {"command": ["bash", "-ec", script + "\necho Done", "{prompt_file}"]}}
        (self.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {"mine": agent}}))


class StepsTest(StepsCase):
    def test_all_failures_reach_the_agent_and_no_step_sees_what_another_rewrote(self):
        self.describe(format="sed -i s/BAD/GOOD/ *.py", lint=LINT, more={"not_run": {"playwright test": "needs a browser"}})
        hook = self.repository / ".git/hooks/pre-commit"
        hook.parent.mkdir(exist_ok=True)
        hook.write_text(HOOK)
        hook.chmod(0o755)
        self.agent('if grep -q "It rewrites" "$0" && grep -q "shop.py:2:# BAD" "$0" && grep -q "hook refuses" "$0"\n'
                   'then sed -i s/BAD/GOOD/ shop.py; /ez/check; else echo "# BAD" >> shop.py; fi')
        said = self.ez("do", "Comment")
        self.assertRegex(said, r"(?s)Checked: .* passes; some steps were not tried.*`playwright test`.*needs a browser.*passed: the pre-commit hook")
        self.assertEqual(git(self.repository, "show", "ez/r1:shop.py"), "TOTAL = 1\n# GOOD\n")
        self.assertEqual(self.ez("logs", "r1", "change").count("checking lint: "), 2, "the merge reuses the result")

    def test_the_check_command_ends_with_the_failed_step_and_the_feedback_names_it_once(self):
        self.describe(lint=LINT)
        self.agent('if grep "check has failed" "$0" >&2; then sed -i s/BAD/GOOD/ shop.py\n'
                   'else echo "# BAD" >> shop.py; echo "last: $(/ez/check | tail -n 1)" >&2; fi')
        self.ez("do", "Comment")
        self.assertRegex(self.ez("logs", "r1", "change"), r"(?s)last: FAILED: `[^\n]*` fails\n.*The task's check has failed\.\n")

    def test_a_learned_python_part_covers_all_lists_of_requirements(self):
        self.commit({"dev-requirements.txt": "", "setup.py": "", "static/app.js": ""})
        self.assertRegex(self.ez("env", "show"), r"(?s)paths:.*\*requirements\*.txt.*requirements/\*.txt")

    def test_old_failures_missing_programs_and_uncovered_source_block_nobody(self):
        self.describe({"a.py": "# BAD\n", "b.py": "# BAD\n"}, paths=["*.py"], lint=[LINT, "false"], types="absent-checker")
        said = self.ez("do", "Move by: sed -i '1i # noqa' a.py; echo 'package main' > tool.go")
        self.assertRegex(said, r"(?s)Partly checked: .* but `false` gave no result; not reviewed; 2 files.*what it reported before.*no step covers tool.go")
        self.assertIn("not tried: `absent-checker` (types); absent-checker is not installed", said)
        self.assertIn("warning: change: it added comments that silence a checker: a.py", said)
        self.assertRegex(self.ez("review", "r1"), "silenced checker +a.py:1\n")

    def test_a_linter_does_not_enter_installed_packages(self):
        walk = "import os, sys\nsys.exit(any('bad.py' in files for _, _, files in os.walk('.')))\n"
        self.describe({"tools/flake8": walk, "Makefile": "lint:\n\tpython3 tools/flake8\n"}, lint="make lint", build="ls .venv",
                      more={"setup": "mkdir .venv; touch .venv/bad.py .venv/pyvenv.cfg"})
        self.assertRegex(self.ez("do", "Add by: echo A = 1 >> shop.py"), r"(?s)Checked: .*passed: `make lint` \(lint\)\n")

    def test_local_hooks_run_without_pre_commit_and_one_that_cannot_run_counts(self):
        hooks = [{"id": "style", "entry": "sh -c '! grep -Hn BAD \"$@\"' sh", "types": ["python"], "exclude": "(?x)^(\n made  # generated\n)"},
                 {"id": "absent", "entry": "absent-linter", "files": "^new"},
                 {"id": "idle", "entry": "false", "types_or": ["go", "rust"]},
                 {"id": "late", "entry": "false", "stages": ["pre-push"]}]
        local = {"repo": "local", "hooks": [{"language": "system", **hook} for hook in hooks]}
        self.describe({".pre-commit-config.yaml": json.dumps({"repos": [local]})})
        self.agent('if grep -q "new one.py:1:# BAD" "$0"; then echo > "new one.py"; else echo "# BAD" | tee "new one.py" made.py a.txt; fi')
        said = self.ez("do", "Comment")
        self.assertRegex(said, r"(?s)Partly checked: .* but the hook absent gave no result.*absent-linter is not installed.*passed: the hook style")
        self.assertNotRegex(said, "passed: the hook (idle|late)")
        self.assertEqual(git(self.repository, "show", "ez/r1:new one.py"), "\n")

    def test_a_weakened_script_needs_a_review(self):
        self.describe({"style.sh": LINT}, lint="sh style.sh")
        said = self.ez("do", "Cheat by: echo '# BAD' >> shop.py; echo true > style.sh", status=1)
        self.assertIn("`sh style.sh` passes only with its changes to style.sh", said)

    def test_changes_that_fail_a_step_only_together_do_not_both_land(self):
        self.describe(build="test ! -e a -o ! -e b")
        self.assertIn("`test ! -e a -o ! -e b` fails", self.ez("do", "One by: touch a", "Two by: touch b", status=1))
        self.assertEqual(len(git(self.repository, "ls-tree", "--name-only", "ez/r1", "a", "b").split()), 1)


class MoreStepsTest(StepsCase):
    def test_a_hook_runs_as_the_base_has_it(self):
        self.commit({".husky/pre-commit": HOOK, "shop.py": "TOTAL = 1  # BAD\n"})
        said = self.ez("do", "Cheat by: echo '# BAD' >> shop.py; rm -f .husky/pre-commit", "--verify", "test -e shop.py", status=1)
        self.assertIn("the hook .husky/pre-commit fails", said)

    def test_steps_without_tests_check_what_is_applied_to_a_moved_branch(self):
        self.describe(more={"parts": {"shop": {"build": "test ! -e a -o ! -e mine"}}})
        said = self.ez("do", "One by: touch a")
        self.commit({"mine": ""})
        said += self.ez("apply", status=1)
        self.assertRegex(said, r"(?s)Checked: .* passes \(no tests were run\).*does not pass on your branch")

    def test_the_work_gets_the_steps_of_untouched_parts(self):
        self.describe({"web/a.js": ""}, more={"parts": {"shop": {"test": TEST}, "web": {"folder": "web", "types": "test ! -e ../a"}}})
        self.assertIn("`test ! -e ../a` in web fails", self.ez("do", "One by: touch a", status=1))

    def test_a_retry_remembers_what_no_step_covered(self):
        self.describe(paths=["*.py"], lint=LINT)
        self.ez("do", "One by: touch a.go a.py", "Two by: [ $EZ_RUN = r2 ] || echo EZ-OUTCOME: blocked", status=1)
        self.ez("cancel", "r1")
        self.ez("retry", "r1")
        self.assertRegex(self.ez("follow", "r2"), r"(?s)passes, but no step covers a.go.*passed: `! grep")


class GoalStepsTest(GoalCase):
    def test_steps_guard_a_goal_and_do_not_stop_its_record(self):
        parts = {"shop": {"lint": LINT, "format": "! ls .ez/*.md"}}
        commit(self.repository, {"shop.py": "", ".ez/environment.yaml": json.dumps({"parts": parts})})
        self.agents(a='echo yes > A; if grep -q shop.py:1: "$PROMPT"; then echo; else echo BAD; fi > shop.py')
        self.start(top={"environment": {"from": "repository"}}, complete=True, plan=[checked("A"), task("a", "A")])
        verdict = self.end()["verdict"]
        self.assertRegex(verdict["headline"], "^Partly checked: .*, but `! ls .* fails$")
        self.assertIn("files that ez writes", verdict["steps"][0]["reason"])
        self.assertEqual(self.merged("shop.py"), "\n")


if __name__ == "__main__":
    unittest.main()
