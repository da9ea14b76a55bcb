"""`ez review` of changes that no run has made."""
import json
import signal
import subprocess
import unittest

import test_do
from far_worker import FarWorker, need_namespaces
from harness import EZ, Sandbox, Server, git

TESTS = test_do.PROJECT["test_shop.py"]
PROBE = {"file": "shop.py", "line": 2, "claim": "The rate is gone", "script": "python3 -c 'import shop; print(shop.RATE)'"}


def case(name, assertion):
    return f"    def test_{name}(self):\n        self.assertEqual({assertion})\n"


def places(view, severity="review"):
    return [(one["kind"], place["file"], place["line"]) for one in view["findings"] if one["severity"] == severity for place in one["locations"]]


class ReviewCase(test_do.DoCase):
    slow_check = "2m"  # so that a busy machine cuts no trial short

    def ez(self, *arguments, **variables):
        return super().ez(*arguments, **{"EZ_SLOW_CHECK": self.slow_check, **variables})

    def review(self, *arguments, status=0):
        return json.JSONDecoder().raw_decode(self.ez("review", "--json", *arguments, status=status))[0]

    def reviewer(self, answer=None, **cli):
        command = ["sh", "-c", 'printf %s "$0" > "$EZ_OUTPUT"', json.dumps(answer or {"summary": "Read", "probes": [PROBE]}), "{prompt_file}"]
        (self.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {"critic": {"runner": "cli", "cli": {"command": command, **cli}}}}))


class ReviewTest(ReviewCase):
    def test_the_working_tree_is_judged_and_nothing_is_left(self):
        self.commit({"test_shop.py": TESTS + case("old", "shop.TOTAL, 7") + case("more", "shop.TOTAL + 1, 2")})
        (self.repository / "test_shop.py").write_text(TESTS + case("old", "shop.TOTAL, 7"))
        git(self.repository, "add", "-A")
        (self.repository / "shop.py").write_text("TOTAL = 1  # once\n")
        (self.repository / "new.md").write_text("Untracked\n")

        def state():
            return [(self.repository / ".git/index").read_bytes(), git(self.repository, "for-each-ref"), git(self.repository, "worktree", "list")]
        before = state()
        self.assertRegex(self.ez("review", status=1), r"(?s)Needs review.*no agent read it.*test_more")
        self.assertEqual(state(), before)
        self.assertFalse((self.box.data / "server.json").exists())
        view = self.review("r1", status=1)
        self.assertEqual((view["state"], view["waiting"], view["actions"]), ("succeeded", [], []))
        self.assertEqual([one["path"] for one in view["files"]], ["shop.py", "test_shop.py", "new.md"])
        self.assertRegex(view["headline"], "passes except for tests that failed before .*test_old")

    def test_tests_that_an_edit_of_a_table_no_longer_generates_are_missed(self):
        self.commit({"shop.py": "TOTAL = 1\nSIZES = ['small', 'large']\n", "test_sizes.py": (
            "import unittest\nimport shop\nclass Sizes(unittest.TestCase):\n    pass\n"
            "for size in shop.SIZES:\n    setattr(Sizes, 'test_' + size, lambda self, size=size: self.assertTrue(size))\n")})
        (self.repository / "shop.py").write_text("TOTAL = 1\nSIZES = ['small']\n")
        self.assertRegex(self.ez("review", status=1), r"(?s)Needs review.*test_large")

    def test_failures_have_places_and_the_change_has_no_say_in_the_settings(self):
        self.commit({".ez/environment.yaml": "parts:\n  shop: {test: python3 -m unittest, lint: '! grep -Hn DEBUG *.py'}\n",
                     "test_shop.py": TESTS + case("more", "shop.TOTAL + 1, 2")})
        self.commit({".ez/environment.yaml": "setup: exit 1\nparts:\n  shop: {test: 'true'}\n", "shop.py": "TOTAL = 2\n# DEBUG\n", "test_shop.py": TESTS})
        view = self.review("HEAD~1..HEAD", "--sarif", "ez.sarif", status=1)
        self.assertEqual(view["verdict"]["outcome"], "failed")
        self.assertEqual(places(view)[:2], [("test_failed", "test_shop.py", 3), ("step_failed", "shop.py", 2)])
        self.assertIn("tests_removed", [one[0] for one in places(view)])
        first = json.loads((self.repository / "ez.sarif").read_text())["runs"][0]["results"][0]
        shown = [(place["artifactLocation"]["uri"], place["region"]["startLine"])
                 for key in ("locations", "relatedLocations") for place in (first[key][0]["physicalLocation"],)]
        self.assertEqual((first["level"], shown), ("error", [("shop.py", 1), ("test_shop.py", 3)]))
        self.assertIsNone(self.review("--uncommitted", "--sarif", "ez.sarif")["run"])

    def test_a_reviewer_shows_what_the_tests_miss(self):
        self.reviewer()
        self.commit({"shop.py": "TOTAL = 1\nRATE = 2\n"})
        self.commit({"shop.py": "TOTAL = 1\nTAX = 2\n"})
        view = self.review("--reviewer", "critic", "-m", "Add ${{ tax }}", status=1)
        self.assertEqual((view["verdict"]["outcome"], places(view)), ("needs_review", [("probe_regression", "shop.py", 2)]))

    def test_a_check_that_never_worked_is_no_fault_of_the_change_and_no_pass(self):
        self.assertEqual(self.review("--verify", "no-such-program", status=3)["verdict"]["outcome"], "not_checked")

    def test_mistakes_are_named_before_anything_runs(self):
        for name in ("branch", "tag"):
            git(self.repository, name, "twice")
        for arguments, words in [(["twice"], "refs/heads/twice"), (["nowhere"], "no branch"), (["HEAD..HEAD~1"], "Did you mean"), ([""], "empty"),
                                 (["r1", "-m", "x"], "only shown"), (["--sarif", "."], "folder")]:
            self.assertIn(words, self.ez("review", *arguments, status=2))
        self.assertIn("Nothing to review", self.ez("review", "HEAD..HEAD"))
        git(self.box.root, "clone", "-q", "--depth", "1", f"file://{self.repository}", "shallow")
        self.repository = self.box.root / "shallow"
        self.assertIn("git fetch --deepen", self.ez("review", status=2))
        self.assertIn("fetch-depth: 0", self.ez("review", "HEAD~1..HEAD", status=2))
        self.assertFalse((self.box.data / "log").exists())


class TargetsTest(ReviewCase):
    def files(self, *arguments):
        return sorted(one["path"] for one in self.review("--verify", "true", *arguments)["files"])

    def diverge(self):
        git(self.repository, "checkout", "-qb", "feature")
        self.commit({"sub/a.md": "a\n"})
        self.commit({"b.md": "b\n"})
        git(self.repository, "checkout", "-q", "main")
        self.commit({"b.md": "other\n", "c.md": "c\n"})

    def test_a_branch_is_compared_with_where_it_began(self):
        self.diverge()
        for name in ("feature", "main..feature", "main...feature"):
            self.assertEqual(self.files(name), ["b.md", "sub/a.md"])
        self.assertEqual(self.files("feature~1"), ["sub/a.md"])
        git(self.repository, "checkout", "-q", "--detach", "feature")
        self.repository /= "sub"
        self.assertEqual(self.files(), ["b.md", "sub/a.md"])

    def test_a_merge_in_progress(self):
        self.diverge()
        subprocess.run(["git", "merge", "feature"], cwd=self.repository, capture_output=True, check=False)
        self.assertIn("unresolved conflicts", self.ez("review", status=2))
        git(self.repository, "checkout", "HEAD", "b.md")
        self.assertEqual(self.files(), ["sub/a.md"])

    def test_a_first_commit_has_its_own_tests_and_another_those_of_its_base(self):
        self.assertEqual(self.review()["verdict"]["outcome"], "not_checked")
        git(self.repository, "checkout", "-q", "--orphan", "anew")
        self.commit({})
        self.assertEqual(self.review("HEAD")["verdict"]["outcome"], "checked")

    def test_a_fork_shares_no_environment_and_gets_no_sign_in(self):
        self.commit({".ez/environment.yaml": "setup: touch ~/installed\n"})
        git(self.box.root, "clone", "-q", "shop", "clone")
        git(self.repository, "checkout", "-q", "--detach")
        self.commit({"shop.py": "TOTAL = 1\nTAX = 2\n"})
        git(self.repository, "update-ref", "refs/pull/7/head", "HEAD")
        git(self.repository, "checkout", "-q", "main")
        self.repository = self.box.root / "clone"
        self.review(self.review("7")["head"])
        self.assertIn("preparing an environment", self.ez("logs", "r2", "change"))
        self.reviewer(sign_in=[".critic"])
        (self.box.root / "home").mkdir(exist_ok=True)
        (self.box.root / "home/.critic").write_text("{}")
        self.assertIn("could read the sign-in", self.ez("review", "7", "--reviewer", "critic", status=2))

    def test_the_worker_itself_refuses_a_sign_in_for_a_fork(self):
        self.reviewer(sign_in=[".critic"])
        (self.box.root / "home").mkdir(exist_ok=True)
        (self.box.root / "home/.critic").write_text("{}")
        self.commit({"shop.py": "TOTAL = 1\nTAX = 2\n"})
        base, head = git(self.repository, "rev-parse", "HEAD~", "HEAD").split()
        for run, untrusted, words in [("r1", "", "review by critic"), ("r2", head, "could read the sign-in")]:
            (path := self.box.root / "review.yaml").write_text(json.dumps({"name": "pull", "repository": str(self.repository), "base": base, "tasks": [{
                "id": "change", "agent": {"type": "critic"}, "prompt": "Nothing.", "verify": "true", "review": {"probes": True, "agents": ["critic"]},
                "env": {"REVIEW_JOB_COMMIT": head, "REVIEW_JOB_UNTRUSTED": untrusted}}]}))
            self.ez("run", str(path), "--follow")
            self.assertIn(words, self.ez("show", run, "--json"))

    def test_a_follow_up_keeps_an_open_probe(self):
        self.commit({"shop.py": "TOTAL = 1\nRATE = 2\n"})
        command = ["sh", "-c", 'test $EZ_RUN = r1 && printf %s "$0" > "$EZ_OUTPUT"', json.dumps({"summary": "Read", "probes": [PROBE]}), "{prompt_file}"]
        types = {"critic": command, "author": ["sh", "-c", "echo TOTAL = 1 > shop.py; echo x = 1 > $EZ_RUN.py", "{prompt_file}"]}
        (self.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {
            name: {"runner": "cli", "cli": {"command": words}} for name, words in types.items()}}))
        self.ez("do", "Tidy up", "--agent", "author", "--reviewer", "critic", status=1)
        self.ez("cancel", "r1")
        self.assertIn("1 probe fails; not reviewed", self.ez("do", "-c", "Go on", status=1))

    def test_a_server_without_a_worker_is_named(self):
        self.addCleanup(Server(self.box.data).start().stop)
        with subprocess.Popen(["timeout", "60", EZ, "review", "--no-review", "--json", "--data", self.box.data], cwd=self.repository,
                              stdin=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True) as process:
            said = process.stderr.readline()
            process.terminate()
        self.assertIn("waits until the server has a worker", said)

    def test_a_worker_elsewhere_gets_the_uncommitted_changes(self):
        need_namespaces()
        server, far = Server(self.box.data).start(), Sandbox()
        self.addCleanup(server.stop)
        self.addCleanup(far.close)
        self.addCleanup(FarWorker(server, far.root / "far").close)
        (self.repository / "shop.py").write_text("TOTAL = 1\nTAX = 2\n")
        (self.repository / "test_shop.py").write_text(TESTS + case("tax", "shop.TAX, 2"))
        steps = self.review("--no-review")["verdict"]["steps"]
        self.assertEqual([(one["kind"], one["result"]) for one in steps], [("check", "passed"), ("red_before", "passed"), ("review", "not_tried")])

    def test_a_broken_environment_gives_no_result_and_says_why(self):
        self.commit({".ez/environment.yaml": "setup: echo no registry; exit 1\n"})
        self.commit({"shop.py": "TOTAL = 1\nTAX = 2\n"})
        self.assertRegex(self.ez("review", "--json", status=3), "(?s)did not finish.*no registry")

    def test_an_interrupted_review_is_cancelled(self):
        with subprocess.Popen([EZ, "review", "--no-review", "--verify", "tail -f /dev/null", "--data", self.box.data], cwd=self.repository,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True) as process:
            next(line for line in process.stdout if "change: Check" in line)
            process.send_signal(signal.SIGINT)
            process.communicate()
        self.assertEqual(process.returncode, 130)
        self.assertFalse((self.box.data / "server.json").exists())
        self.assertEqual(self.review("r1", status=3)["state"], "cancelled")


if __name__ == "__main__":
    unittest.main()
