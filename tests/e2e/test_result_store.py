"""Jobs share results through the machine's store. Each command here has a server of its own."""
import json
import unittest

from harness import git, paths_in
from test_judgement import TEST, JudgementCase, suite


def steps(**commands):
    return {".ez/environment.yaml": json.dumps({"parts": {"shop": {"test": TEST, **commands}}})}


class ResultStoreTest(JudgementCase):
    def edit(self):
        (self.repository / "shop.py").write_text("TOTAL = 1\ndef tax():\n    return 2\n")

    def evidence(self, run):
        return json.loads(self.ez("show", run, "--json"))["tasks"][-1]["evidence"]

    def ran(self, run):
        return [one["tree"] for one in self.evidence(run)["runs"] if not one.get("cached")]

    def test_a_second_review_runs_nothing_and_says_so(self):
        self.commit({**steps(lint="test -s shop.py"), "test_blind.py": suite("self.assertNotIn('REVIEW_JOB_COMMIT', os.environ)", head="import os")})
        self.edit()
        self.assertNotRegex(self.ez("review"), "reused|failed before")
        self.commit({})
        self.assertRegex(self.ez("review", "HEAD~..HEAD"), "passed: .*; results of r1 on the same tree were reused")
        self.assertEqual(self.ran("r2"), [])
        for key in ("coverage", "tests", "steps"):
            self.assertEqual(self.evidence("r2")[key], self.evidence("r1")[key])
        self.assertIn("Ran 2 tests", log := self.ez("logs", "r2", "change"))
        self.assertNotIn("checking lint", log)

        for entry in paths_in(self.box.root, "**/environments/results/*"):
            entry.write_bytes(entry.read_bytes().replace(b"Ran 2", b"Ran 3"))
        self.assertIn("Checked", self.ez("review", "HEAD~..HEAD"))
        self.assertIn("work", self.ran("r3"))

    def test_the_next_job_takes_the_result_of_the_applied_one(self):
        self.ez("do", "Add tax by: echo TAX = 2 >> shop.py", "--apply")
        self.ez("do", "Note it by: touch a.md")
        self.assertEqual(self.ran("r2"), ["work"])
        self.assertNotIn("Ran 1 test", self.ez("logs", "r2", "baseline"))

    def test_a_command_does_not_serve_the_same_one_with_the_variables_of_ci(self):
        self.commit({**steps(), ".github/workflows/README": "", "test_ci.py": suite("self.assertFalse(os.getenv('CI') and hasattr(shop, 'tax'))", head="import os, shop")})
        self.edit()
        self.commit({})
        base, head = git(self.repository, "rev-parse", "HEAD~", "HEAD").split()
        for run, found, outcome in [("r1", {}, "passes"), ("r2", {"found_check": TEST}, "fail")]:
            (path := self.box.root / "review.yaml").write_text(json.dumps({
                "name": "pull", "repository": str(self.repository), "base": base, "environment": {"from": "repository", **found},
                "tasks": [{"id": "change", "agent": {"type": "mine"}, "prompt": "Nothing.", "verify": TEST, "env": {"REVIEW_JOB_COMMIT": head}}]}))
            self.ez("run", str(path), "--follow")
            self.assertRegex(self.ez("logs", run, "change"), "first result: .*" + outcome)

    def test_a_job_of_ci_that_shares_variables_is_reused(self):
        job = {"runs-on": "ubuntu-latest", "steps": [{"run": 'echo A=1 >> "$GITHUB_ENV"'}, {"run": TEST}]}
        self.commit({".github/workflows/ci.yml": json.dumps({"on": "push", "jobs": {"test": job}})})
        self.edit()
        for _ in range(2):
            self.ez("review", "--no-review")
        self.assertIn("/ez/ci.sh", self.ez("logs", "r1", "change"))
        self.assertEqual(self.ran("r2"), [])

    def test_a_miss_names_its_cause(self):
        (shown := self.box.root / "shown").mkdir()
        self.edit()
        for text in ("one", "two"):
            (shown / "data").write_text(text)
            self.ez("review", "--show", str(shown))
        self.assertIn("no stored result was used: the files of --show may have changed", self.ez("logs", "r2", "change"))
        self.ez("review")
        self.assertRegex(self.ez("logs", "r3", "change"), "no stored result was used: it differs in .*the system")

    def test_a_comparison_runs_anyway_and_reports_what_differs(self):
        self.commit({"test_chance.py": suite("pass", head="import uuid") + "setattr(T, 'test_' + uuid.uuid4().hex, T.test_0)\n"})
        self.edit()
        self.ez("review", "--fail-on", "fault")
        self.ez("review", "--fail-on", "fault", EZ_COMPARE_RESULTS="1")
        self.assertIn("work", self.ran("r2"))
        [finding] = [one for one in self.verdict("r2")["findings"] if one["kind"] == "result_differs"]
        self.assertIn("these tests differ: test_chance", finding["text"])

    def test_a_step_that_runs_again_has_the_products_of_those_before_it(self):
        self.commit(steps(types="touch /tmp/made", build="git log -1 && test -e /tmp/made"))
        self.edit()
        for _ in range(2):
            self.assertIn("Checked", self.ez("review"))
        self.assertRegex(self.ez("logs", "r2", "change"), "(?s)checking types.*checking build.*calls git")

    def test_a_fork_shares_nothing(self):
        self.edit()
        self.commit({})
        base, head = git(self.repository, "rev-parse", "HEAD~", "HEAD").split()
        for run, untrusted, runs in [("r1", head, True), ("r2", "", True), ("r3", "", False)]:
            (path := self.box.root / "review.yaml").write_text(json.dumps({"name": "pull", "repository": str(self.repository), "base": base, "tasks": [{
                "id": "change", "agent": {"type": "mine"}, "prompt": "Nothing.", "verify": TEST,
                "env": {"REVIEW_JOB_COMMIT": head, "REVIEW_JOB_UNTRUSTED": untrusted}}]}))
            self.ez("run", str(path), "--follow")
            self.assertEqual("work" in self.ran(run), runs, run)

    def test_a_failed_migration_is_the_output_of_its_check(self):
        service = {"run": "tail -f /dev/null", "ready": "true", "migrate": "sh migrate.sh"}
        self.commit({"migrate.sh": "true\n", ".ez/environment.yaml": json.dumps({"services": {"db": service}, "parts": {"shop": {"test": TEST}}})})
        (self.repository / "migrate.sh").write_text("echo no table $((6 * 7)); exit 1\n")
        self.assertIn("no table 42", json.dumps(self.review(status=1)["findings"]))


if __name__ == "__main__":
    unittest.main()
