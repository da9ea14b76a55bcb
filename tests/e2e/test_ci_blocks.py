"""The blocks of a project's CI run as they are written, and a guess is called a guess."""
import json
import os
import re
import unittest

from checkout_case import CheckoutCase
from test_own_checkout import ci

TEST = "python -m unittest"


class BlocksTest(CheckoutCase):
    def test_steps_share_files_and_variables_but_no_shell(self):
        self.commit({"tools/compare": "#!/bin/sh\n! grep wrong \"$GITHUB_WORKSPACE/shop.py\"\n", **ci(
            "sudo apt-get install -y jq\npip install six",
            {"id": "find-it", "run": 'echo "out-dir=${{ runner.temp }}/out" >> "$GITHUB_OUTPUT"\nmkdir /tmp/out\nexport LEAK=1\n'
                                     'printf "WORDS<<E\\na=1\\nb\\nE\\n" >> $GITHUB_ENV\nchmod +x tools/*\necho "$PWD/tools" >> $GITHUB_PATH'},
            f"pip install -e .\n{TEST}\ntouch /tmp/out/ran\ncodecov",
            {"working-directory": "${{ steps.find-it.outputs.out-dir }}", "env": {"own": "x"},
             "run": 'test -f ran\ntest "$(echo $WORDS$LEAK $own $CI)" = "a=1 b x true"\nfalse | cat\ncompare'},
            {"run": "./announce", "env": {"KEY": "${{ secrets.KEY }}"}})})
        self.write({"shop.py": "TOTAL = 1  # one\n"})
        self.assertIn("`./announce`; needs a secret", self.review("checked"))
        self.write({"shop.py": "TOTAL = 1  # wrong\n"})
        self.review("failed", 1)

    def test_a_guess_runs_for_a_step_that_cannot_start_and_is_never_checked(self):
        self.commit({"Makefile": f"test:\n\tshopcov erase\n\t{TEST}\n", **ci("make test")})
        self.write({"shop.py": "TOTAL = 1  # one\n"})
        self.assertIn("(a guess)", self.review("partly_checked"))
        self.write({"shop.py": "TOTAL = 2\n"})
        self.review("failed", 1)

    def test_a_file_of_tests_that_ci_runs_is_no_guess(self):
        test = (self.repository / "test_shop.py").read_text() + "\nif __name__ == '__main__':\n    unittest.main()\n"
        self.commit({"test_shop.py": test, "Makefile": "test:\n\tpython test_shop.py\n", **ci("python test_shop.py")})
        self.write({"shop.py": "TOTAL = 1  # one\n"})
        said = self.review("checked")
        self.assertIn("Checked: `python test_shop.py` passes", said)
        self.assertNotIn("guess", said)

    def test_a_gate_on_what_the_tests_leave_is_not_taken_for_an_old_failure(self):
        test = (self.repository / "test_shop.py").read_text() + "\nopen('report', 'w').write(open('shop.py').read())\n"
        self.commit({"test_shop.py": test, **ci(TEST, "grep -x 'TOTAL = 1' report")})
        self.write({"shop.py": "TOTAL = 1  # one\n"})
        self.review("failed", 1)

    def test_a_change_of_the_ci_runs_only_its_new_step_again(self):
        def workflow(*more):
            jobs = {"tests": {"steps": [{"run": "npm --prefix bench install"}, {"run": TEST}]},
                    "more": {"steps": [{"uses": "actions/checkout@v4"}, *({"run": one} for one in ("./flake8 shop.py", *more))]}}
            return {".github/workflows/ci.yml": json.dumps({"on": "push", "jobs": jobs})}

        self.write({"flake8": "#!/bin/sh\n"})
        (self.repository / "flake8").chmod(0o755)
        self.commit(workflow())
        self.write({"shop.py": "TOTAL = 1  # one\n", **workflow("! grep one shop.py")})
        self.assertNotIn("npm", self.review("failed", 1))
        self.assertEqual(self.ez("logs", "r1", "change").count("checking lint:"), 1)

    def test_a_long_step_is_named_by_its_last_block(self):
        self.commit(ci("sed -i s/nothing/something/ shop.py\nmkdir -p a-folder-for-the-reports-of-all-the-tests", TEST))
        self.write({"shop.py": "TOTAL = 1  # one\n"})
        self.assertIn(f"Checked: `… {TEST}` passes", self.review("checked"))

    def test_gates_and_jobs_run_or_are_named(self):
        def job(*steps, **more):
            return {"steps": [{"uses": "actions/checkout@v4"}, *({"run": one} if isinstance(one, str) else one for one in steps)], **more}

        compare = "git add -A && git diff --cached --exit-code"
        running = ["uv run --frozen pytest -p no:x", "coverage report", "gcovr --fail-under-line 90", "cargo +stable test", compare]
        named = ["python -m build", "sudo ./system-tests", "go mod vendor && git diff --exit-code"]
        jobs = {"tests": job({"uses": "github/codeql-action/init@v3"}, *running, "./generate", compare, *named),
                "style": job({"uses": "someone/format-action@v1"}), "documents": job("cargo doc")}
        self.commit({".coveragerc": "[report]\nfail_under = 90\n", "system-tests": "", ".github/workflows/ci.yml": json.dumps({"on": "push", "jobs": jobs})})
        steps, not_run = self.ez("env", "show", PATH=os.environ["PATH"]).split("not_run:")
        for command in (*running, "cargo doc"):
            self.assertRegex(steps + "\n".join(line for line in not_run.splitlines() if "is not installed" in line), re.escape(command))
        for command in (*named, "someone/format-action"):
            self.assertIn(command, not_run)

    def test_a_row_with_another_compiler_lowers_the_verdict(self):
        job = {"strategy": {"matrix": {"cc": ["gcc", "clang"]}}, "env": {"CC": "${{ matrix.cc }}"}, "steps": [{"run": TEST}]}
        self.commit({".github/workflows/ci.yml": json.dumps({"on": "push", "jobs": {"a": job}})})
        self.write({"shop.py": "TOTAL = 1  # one\n"})
        self.assertIn("matrix row", self.review("partly_checked"))

    def test_do_tells_of_a_guess(self):
        self.commit(ci("docker compose run tests"))
        self.assertIn("a guess: ez found no tests in CI", self.ez("do", "Add tax by: echo TAX = 2 >> shop.py", "--no-review", PATH=os.environ["PATH"]))

    def test_a_hook_keeps_only_what_no_step_runs(self):
        self.commit({".husky/pre-commit": f"{TEST}\n! grep draft shop.py\n", **ci(TEST)})
        for text, result in (("TOTAL = 2\n", "passed"), ("TOTAL = 1  # draft\n", "failed")):
            self.write({"shop.py": text})
            view = json.JSONDecoder().raw_decode(self.ez("review", "--no-review", "--json", status=1))[0]
            self.assertEqual([step["result"] for step in view["verdict"]["steps"] if step["kind"] == "hooks"], [result])

    def test_a_runner_below_make_is_asked_for_its_results(self):
        # It stands in for Go, whose first build takes a minute.
        event = '{"Action": "pass", "Package": "shop", "Test": "TestA"}'
        self.write({"bin/go": f"#!/bin/sh\nif [ \"$2\" = -json ]; then echo '{event}'; else echo plain; fi\n"})
        (self.repository / "bin/go").chmod(0o755)
        self.start_with({"Makefile": "test:\n\tgo test ./...\n\tgo test ./... | grep plain\n", "a.go": "", **ci("make test"),
                         ".ez/environment.yaml": "env: {PATH: '/workspace/bin:/usr/bin:/bin'}\n"})
        self.write({"a.go": "package a\n"})
        self.assertIn("1 test passes", self.review("checked"))


if __name__ == "__main__":
    unittest.main()
