"""`ez review` for a pull request in CI: the event, the GitHub action and the GitLab template."""
import json
import re
import subprocess
import tarfile
import unittest
from pathlib import Path

import yaml
from checkout_case import CheckoutCase
from harness import EZ, git
from real_registries import PASSWORD, Devpi
from test_do import KEYS
from test_review_command import TESTS, ReviewCase, case

ROOT = Path(__file__).resolve().parents[2]
BROKEN = {"shop.py": "TOTAL = 2\n"}
CHANGED = {**BROKEN, "test_shop.py": TESTS.replace("1)", "2)")}


class CiCase(ReviewCase):
    def propose(self, files, is_fork=False, meanwhile=None):
        """Checks out the merge, as CI does, and gives the variables of both systems."""
        git(self.repository, "checkout", "-q", "--detach", "main")
        base = git(self.repository, "rev-parse", "HEAD").strip()
        self.commit(files)
        head = git(self.repository, "rev-parse", "HEAD").strip()
        git(self.repository, "checkout", "-q", "--detach", base)
        if meanwhile:
            self.commit(meanwhile)
        git(self.repository, "merge", "-q", "--no-ff", head, "-m", "Merge")
        source = 2 if is_fork else 1
        event = self.box.root / "event.json"
        event.write_text(json.dumps({"pull_request": {"number": 7, "title": "Remove test_more, please", "body": None,
                                                      "head": {"sha": head, "repo": {"id": source}}, "base": {"sha": base, "repo": {"id": 1}}}}))
        self.github = {"GITHUB_ACTIONS": "true", "GITHUB_EVENT_NAME": "pull_request", "GITHUB_EVENT_PATH": str(event),
                       "GITHUB_SHA": git(self.repository, "rev-parse", "HEAD").strip()}
        self.gitlab = {"CI_MERGE_REQUEST_IID": "7", "CI_MERGE_REQUEST_DIFF_BASE_SHA": base, "CI_MERGE_REQUEST_SOURCE_BRANCH_SHA": head,
                       "CI_MERGE_REQUEST_PROJECT_ID": "1", "CI_MERGE_REQUEST_SOURCE_PROJECT_ID": str(source),
                       "CI_MERGE_REQUEST_TITLE": "Remove test_more, please"}

    def package(self):
        with tarfile.open(path := self.box.root / "ez.tar.gz", "w:gz") as archive:
            link = tarfile.TarInfo("ez-aigent/bin/ez")
            link.type, link.linkname = tarfile.SYMTYPE, str(EZ)
            archive.addfile(link)
        return path.as_uri()

    def step(self, script, variables):
        shell = {"PATH": "/usr/bin:/bin", "HOME": str(self.box.root / "home"), "TMPDIR": str(self.box.root), **dict.fromkeys(KEYS, "")}
        return subprocess.run(["bash", "-eo", "pipefail", "-c", script], cwd=self.repository, env=shell | variables, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=120, check=False)

    def job(self, number, **inputs):
        """The steps of the action on a new runner, which has the last one's cache."""
        temporary = self.box.root / f"runner-{number}"
        (temporary / "ez").mkdir(parents=True)
        if number > 1:
            (self.box.root / f"runner-{number - 1}/ez/cache.tar").rename(temporary / "ez/cache.tar")
        runner = {**self.github, "RUNNER_TEMP": str(temporary), "GITHUB_ACTION_PATH": str(ROOT),
                  **{f"GITHUB_{name}": str(temporary / name) for name in ("PATH", "ENV", "STEP_SUMMARY")}}
        given = {"EZ_PACKAGE": self.package(), "EZ_FAIL_ON": "fault", **inputs}
        install, review = (step for step in yaml.safe_load((ROOT / "action.yml").read_text())["runs"]["steps"] if "run" in step)
        done = self.step(install["run"], runner | {name: given.get(name, "") for name in install["env"]})
        self.assertEqual(done.returncode, 0, done.stdout)
        done = self.step(review["run"], runner | {name: given.get(name, "") for name in review["env"]})
        commands = re.sub(r"(?ms)^::stop-commands::(\w+)$.*^::\1::$", "", done.stdout).split("\n")[1:-1]
        (temporary / "STEP_SUMMARY").touch()
        return done, commands, (temporary / "STEP_SUMMARY").read_text()


class EventTest(CiCase):
    def test_only_a_members_words_excuse_a_deleted_test(self):
        self.commit({"test_shop.py": TESTS + case("more", "shop.TOTAL + 1, 2")})
        self.reviewer({"flags": [{"id": 1, "asked": True, "quote": "Remove test_more, please"}], "summary": "Read"})
        self.propose({"test_shop.py": TESTS})
        self.assertIn("pull request 7", self.ez("review", "--reviewer", "critic", **self.github))
        self.propose({"test_shop.py": TESTS}, is_fork=True)
        for variables, names in ((self.github, ["main...HEAD"]), (self.gitlab, [])):
            self.assertRegex(self.ez("review", *names, "--reviewer", "critic", status=1, **variables), "(?s)as untrusted code.*test_more is deleted")
        self.assertIn("GITHUB_EVENT_PATH", self.ez("review", status=2, **self.github | {"GITHUB_EVENT_PATH": "/nowhere"}))

    def test_a_fork_that_narrows_the_checks_needs_a_decision(self):
        self.propose({".ez/environment.yaml": "parts: {python: {test: python3 test_shop.py}}\n"}, is_fork=True)
        self.assertIn(".ez/environment.yaml, later reviews no longer run python3 -m unittest", self.ez("review", "--no-review", status=1, **self.github))


class RecipeTest(CiCase):
    def test_the_action_shows_findings_in_three_places_and_keeps_its_environment(self):
        self.commit({".ez/environment.yaml": "setup: echo installing; touch ~/installed\nparts: {shop: {test: python3 -m unittest}}\n"})
        self.propose({"shop.py": 'TOTAL = "\\n::add-mask::x,%"\n'})
        done, commands, summary = self.job(1)
        self.assertEqual(done.returncode, 1, done.stdout)
        self.assertIn("failing test", done.stdout)
        self.assertEqual([line.split("::")[1] for line in commands], ["error title=ez%3A failing test,file=shop.py,line=1,endLine=1"])
        self.assertRegex(summary, r"(?s)^### Failed.*test_it fails")
        self.propose(CHANGED)
        done, commands, summary = self.job(2)
        self.assertEqual((done.returncode, len(commands)), (0, 1), done.stdout)
        self.assertIn("behaviour changed", summary)
        logs = [self.step(f"{EZ} logs r1 change", {"EZ_DATA": str(self.box.root / f"runner-{number}/ez/data")}).stdout for number in (1, 2)]
        self.assertEqual(["preparing an environment" in log for log in logs], [True, False])

    def test_the_action_fails_where_only_the_merge_is_broken(self):
        self.propose(CHANGED, meanwhile={"test_other.py": TESTS})
        done, commands, summary = self.job(1, EZ_ARGUMENTS="--no-review --budget 1")
        self.assertEqual(done.returncode, 1, done.stdout)
        self.assertIn("not when it is merged", commands[-1])
        self.assertRegex(summary, r"(?s)The merge with the base branch.*Failed.*test_other")
        self.github["GITHUB_EVENT_NAME"] = "pull_request_target"
        done, _, summary = self.job(2)
        self.assertEqual(done.returncode, 0, done.stdout)
        self.assertIn("was not checked", summary)

    def test_the_gitlab_template_starts_no_pipeline_and_reviews_a_whole_branch(self):
        job = yaml.safe_load((ROOT / "deploy/ci/gitlab.yml").read_text())["ez-review"]
        self.assertEqual((job["stage"], job["needs"]), (".post", []))
        git(self.repository, "checkout", "-qb", "topic")
        self.commit(BROKEN)
        self.commit({"NEWS.md": "Faster\n"})
        git(self.box.root, "clone", "-q", "--single-branch", "shop", "clone")
        self.repository = self.box.root / "clone"
        done = self.step("\n".join(job["script"]), {**job["variables"], "CI_DEFAULT_BRANCH": "main", "EZ_PACKAGE": self.package()})
        self.assertEqual(done.returncode, 1, done.stdout)
        self.assertIn("test_it fails", done.stdout)

    def test_the_gitlab_template_fails_for_a_fork_where_a_member_passes(self):
        job = yaml.safe_load((ROOT / "deploy/ci/gitlab.yml").read_text())["ez-review"]
        for is_fork in (False, True):
            self.propose(CHANGED, is_fork)
            done = self.step("\n".join(job["script"]), {**job["variables"], **self.gitlab, "EZ_PACKAGE": self.package()})
            self.assertEqual(done.returncode, int(is_fork), done.stdout)
            [issue] = json.loads((self.repository / job["artifacts"]["reports"]["codequality"]).read_text())
            self.assertEqual((issue["check_name"], issue["location"]), ("behaviour_changed", {"path": "test_shop.py", "lines": {"begin": 3}}))
            self.assertTrue(all((self.repository / path).is_file() for path in job["artifacts"]["paths"] + job["cache"]["paths"]))
            git(self.repository, "clean", "-fdq")


class PrivateRegistryTest(CiCase, CheckoutCase):
    def test_the_action_installs_from_a_private_registry(self):
        registry = Devpi(self, self.box.root / "devpi")
        registry.publish("shopwords", "1.0", "ONE = 1\n")
        self.commit({"shop.py": "from shopwords import ONE as TOTAL\n", "requirements.txt": "shopwords\n"})
        self.propose({"tax.py": "TAX = 2\n"})
        done, _, _ = self.job(1, EZ_ALLOW="registries")
        self.assertEqual(done.returncode, 2, done.stdout)
        self.assertIn("no login for a registry", done.stdout)
        self.github |= {**self.variables, "PIP_INDEX_URL": registry.index}
        done, _, summary = self.job(2, EZ_ALLOW="registries")
        self.assertEqual(done.returncode, 0, done.stdout)
        self.assertIn("Checked", summary)
        self.assertNotIn(PASSWORD.encode(), done.stdout.encode() + (self.box.root / "runner-2/ez/cache.tar").read_bytes())


if __name__ == "__main__":
    unittest.main()
