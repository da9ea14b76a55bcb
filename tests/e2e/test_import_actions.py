"""`ez import-actions`: what is taken runs as it would at GitHub, and the rest is named."""
import json
import unittest

from harness import Sandbox, ez, make_repository

SAME = """name: Our CI
on: {workflow_dispatch: {inputs: {who: {default: "it's me"}}}}
env: {LEVEL: top}
jobs:
  last:
    needs: Unit_Tests
    runs-on: [self-hosted, linux]
    steps:
      - run: test ! -e README.md && test "$WHO" = "it's me"
        env: {WHO: "${{ inputs.who }}"}
  Unit_Tests:
    runs-on: ubuntu-latest
    timeout-minutes: 5
    strategy: {matrix: {n: [1, 2, 3], exclude: [{n: 3}]}}
    steps:
      - uses: actions/checkout@v4
      - name: a shell of its own
        run: |
          mkdir sub; cd sub; export LEVEL=changed
          cat > n <<END
          ${{ matrix.n }}
          END
          false | true
          exit 0
      - {run: "false | true; touch sub/reached", shell: bash, continue-on-error: true}
      - {run: 'test "$(cat n) $LEVEL $CI" = "${{ matrix.n }} top true" -a ! -e reached', working-directory: sub}
"""
OTHER = """jobs:
  build:
    runs-on: ${{ matrix.os }}
    strategy: {matrix: {os: [ubuntu-24.04, windows-latest]}}
    env: {TOKEN: "${{ secrets.NPM_TOKEN }}"}
    steps:
      - uses: actions/setup-node@v4
      - run: echo ${{ github.event.issue.title }}
      - run: echo a=b >> $GITHUB_ENV
      - run: make
  deploy: {if: github.ref == 'main', runs-on: ubuntu-latest, steps: [{run: ./deploy}]}
  after: {needs: deploy, runs-on: ubuntu-latest, steps: [{run: ./after}]}
  circle: {needs: circle}
"""


class ImportActionsTest(unittest.TestCase):
    def setUp(self) -> None:
        self.box = Sandbox()
        self.addCleanup(self.box.close)

    def ez(self, *arguments: str, status: int = 0) -> str:
        done = ez(*arguments, data=self.box.data, cwd=self.box.root)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout

    def test_steps_mean_the_same(self) -> None:
        (self.box.root / "ci.yml").write_text("\ufeff" + SAME, newline="\r\n")
        self.ez("import-actions", "ci.yml", "-o", "ci.yaml")
        self.ez("import-actions", "ci.yml", "-o", "ci.yaml", status=2)
        self.ez("run", "ci.yaml", "--input", f"repo={make_repository(self.box.root / 'app')}", "--follow")
        self.assertEqual({task["id"]: task["dependencies"] for task in json.loads(self.ez("show", "r1", "--json"))["tasks"]},
                         {"unit-tests-1": [], "unit-tests-2": [], "last": ["unit-tests-1", "unit-tests-2"]})

    def test_the_rest_is_named_and_left_out(self) -> None:
        (self.box.root / "ci.yml").write_text(OTHER)
        result = json.loads(self.ez("import-actions", "ci.yml", "--json", status=1))
        for line, words in zip(result["not_taken"], ("line 7: a step: it uses `actions/setup-node@v4`", "github.event", "runner",
                                                     "windows", "`if`", "job `deploy`", "circle"), strict=True):
            self.assertIn(words, line)
        self.assertIn("{name: npm-token, env: TOKEN}", result["workflow"])
        self.assertNotRegex(result["workflow"], r"\./deploy|\./after|echo")
        for text in ("", "jobs: [", "jobs: [1]", "- a"):
            (self.box.root / "ci.yml").write_text(text)
            self.ez("import-actions", "ci.yml", status=2)


if __name__ == "__main__":
    unittest.main()
