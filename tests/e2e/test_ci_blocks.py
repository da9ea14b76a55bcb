"""The blocks of a project's CI run as they are written, and a guess is called a guess."""
import json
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
