"""An environment serves a tree only while nothing differs that its setup read."""
import json
import os
import pathlib
import shutil
import subprocess
import unittest

from environment_case import EnvironmentCase
from harness import EZ, PATIENCE, git, make_repository

COPY = "echo INSTALLED; mkdir deps; cp db/schema deps/"


class InputsCase(EnvironmentCase):
    def setUp(self) -> None:
        super().setUp()
        self.commit({".gitignore": "deps/\n", "db/schema": "good\n", "app/main": "one\n"})

    def describe(self, setup: str, **more: object) -> None:
        self.commit({".ez/environment.yaml": json.dumps({"setup": setup, **more})})

    def change(self, script: str) -> None:
        subprocess.run(script, shell=True, cwd=self.repository, check=True)
        self.commit({})

    def prepares(self, command: str = "true") -> bool:
        """Whether the present commit gets a new setup; the command has to succeed in it."""
        done = self.ez("env", "try", "--run", command)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return "preparing an environment" in done.stdout


class WhatWasReadTest(InputsCase):
    def test_each_way_to_use_a_file_counts_and_no_other_change_does(self) -> None:
        self.commit({"steps/1": "1\n", "members/a/manifest": "a\n", "members/b/other": "", "linked": "1\n",
                     "moved/file": "1\n", "conf/one": "1\n", "conf/two": "2\n", "empty": "", "spare/flag": "",
                     "install": "test ! -e spare/flag || touch deps/flag\ntest ! -e spare/local || cp spare/local deps/"})
        self.change("ln -s conf/one current")
        self.describe(f"{COPY}; cat steps/* > deps/steps; cat members/*/manifest > deps/members; ln linked deps/\n"
                      "mv moved deps/; cp current empty deps/; sh -e install")
        self.assertTrue(self.prepares())
        for script, then in (
                ("echo new > db/schema", "grep new deps/schema"),
                ("echo 2 > steps/2", "grep 2 deps/steps"),
                ("mv steps/1 app/", "! grep 1 deps/steps"),
                ("echo b > members/b/manifest", "grep b deps/members"),
                ("echo 2 > linked", "grep 2 deps/linked"),
                ("touch moved/more", "test -e deps/moved/more"),
                ("ln -sf conf/two current", "grep 2 deps/current"),
                ("echo 1 > empty", "grep 1 deps/empty"),
                ("touch spare/local", "test -e deps/local"),
                ("rm spare/flag", "test ! -e deps/flag")):
            with self.subTest(script):
                self.change(script)
                self.assertTrue(self.prepares(then))
        self.change("echo two > app/main; mkdir app/new; touch app/new/file notes; rm app/1; echo 3 > conf/one")
        self.assertFalse(self.prepares("grep two app/main"))
        self.assertEqual(len(self.listed()), 8)

    def test_an_earlier_variant_serves_again_with_each_way_of_cloning(self) -> None:
        self.describe(COPY)
        self.assertTrue(self.prepares())
        self.change("echo new > db/schema")
        self.assertTrue(self.prepares())
        self.change("echo good > db/schema; echo two > app/main")
        for cloning in ("overlay", "copy"):
            self.variables["EZ_CLONING"] = cloning
            self.assertFalse(self.prepares("grep good deps/schema"))

    def test_a_submodule_that_was_read(self) -> None:
        library = make_repository(self.box.root / "library")
        git(self.repository, "-c", "protocol.file.allow=always", "submodule", "-q", "add", str(library), "lib")
        self.describe("mkdir deps; cp lib/README.md deps/")
        self.assertTrue(self.prepares())
        self.change("cd lib; echo newer > README.md; git -c user.name=a -c user.email=a@b commit -qam newer")
        self.assertTrue(self.prepares("grep newer deps/README.md"))

    def test_what_the_setup_of_a_service_read(self) -> None:
        self.describe("", services={"idle": {"run": "exec sleep 999", "setup": "cp db/schema ~/seed"}})
        self.assertTrue(self.prepares())
        self.change("echo new > db/schema")
        self.assertTrue(self.prepares("grep new ~/seed"))

    def test_an_environment_without_a_record_serves_no_other_commit(self) -> None:
        self.describe(COPY)
        self.assertTrue(self.prepares())
        [record] = self.box.data.glob("environments/*/inputs")
        record.unlink()
        self.change("echo new > db/schema")
        self.assertTrue(self.prepares("grep new deps/schema"))


class ChecksTest(InputsCase):
    BREAK = "echo bad > db/schema"
    CHECK = "grep good deps/schema"

    def failure(self, task: dict, **top: object) -> str:
        logs = self.finished(task, state="failed", **top)
        self.assertEqual(self.view["tasks"][0]["error"]["code"], "VERIFY_FAILED", logs)
        self.assertNotIn("verify on the merged tree", logs)
        return logs

    def test_a_pass_in_a_stale_environment_does_not_count(self) -> None:
        self.describe(f"{COPY}; test ! -e app/extra || cp app/extra deps/schema", key=["README.md"])
        self.agent_type(self.BREAK)
        self.serve("--agent-types", "exec,mine")
        logs = self.failure({"id": "a", "run": self.BREAK, "verify": self.CHECK})
        self.assertIn("db/schema has changed, on which an earlier setup depends", logs)
        self.failure({"id": "a", "run": "echo bad > app/extra", "verify": self.CHECK})
        self.failure({"id": "a", "agent": {"type": "mine"}, "prompt": "Break it", "verify": self.CHECK})
        logs = self.finished({"id": "a", "run": "echo two > app/main", "verify": self.CHECK})
        self.assertNotIn("INSTALLED\n", logs)

    def test_what_the_stale_setup_generated_is_gone(self) -> None:
        self.describe("mkdir deps; cp db/* deps/")
        self.serve()
        self.failure({"id": "a", "run": "mv db/schema db/other", "verify": self.CHECK})

    def test_the_merged_tree_has_a_setup_of_both_changes(self) -> None:
        self.describe("mkdir deps; ls db > deps/list")
        self.serve()
        each = [{"id": name, "run": f"touch db/{name}", "verify": "test $(wc -l < deps/list) -le 2"} for name in "ab"]
        self.finished(*each, state="failed")
        self.assertEqual(len(git(self.repository, "ls-tree", "ez/r1", "db/").splitlines()), 2)

    def test_a_merged_tree_that_breaks_the_setup_is_not_merged(self) -> None:
        self.describe("test $(ls db | wc -l) -le 2")
        self.serve()
        logs = self.finished(*({"id": name, "run": f"touch db/{name}", "verify": "true"} for name in "ab"), state="failed")
        self.assertIn("VERIFY_FAILED: the check cannot run on this tree", logs)

    def test_work_may_fix_a_commit_on_which_the_setup_fails(self) -> None:
        self.describe(f"{COPY}; grep good db/schema")
        self.agent_type("echo good again > db/schema")
        self.serve("--agent-types", "exec,mine")
        self.assertIn("cannot be installed", self.failure({"id": "a", "run": self.BREAK, "verify": "true"}))
        self.change(self.BREAK)
        self.failure({"id": "a", "run": "true", "verify": self.CHECK})
        self.finished({"id": "a", "agent": {"type": "mine"}, "prompt": "Fix it", "verify": "grep again deps/schema"})

    @unittest.skipUnless(pathlib.Path("/usr/bin/npm").exists(), "npm is not installed in /usr/bin")
    def test_a_guess_that_fails_on_one_tree_is_tried_on_the_next(self) -> None:
        self.commit({"package.json": json.dumps({"scripts": {"postinstall": "grep good db/schema"}}),
                     "package-lock.json": '{"lockfileVersion": 3, "packages": {}}', "db/schema": "bad\n"})
        self.serve()
        logs = self.finished({"id": "a", "run": "echo two > app/main"},
                             {"id": "b", "dependencies": ["a"], "run": "echo good > db/schema"},
                             {"id": "c", "dependencies": ["b"], "run": "true"})
        self.assertEqual([logs.count(text) for text in ("preparing an", "installed earlier", "environment is ready")],
                         [2, 1, 1], logs)


class UnknownReadsTest(InputsCase):
    """`ez validate` asks for an environment that is certain to hold."""

    def validated(self, work: str) -> str:
        self.serve()
        run = self.server.start_run(self.server.register(self.workflow({"id": "a", "run": work, "verify": "true"}))["name"])
        self.server.wait_for_run(run, 3 * PATIENCE)
        done = self.ez("validate", run, "--verbose")
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return self.ez("logs", run, "a").stdout + done.stdout

    def test_a_setup_that_reads_through_git(self) -> None:
        self.describe("mkdir deps; git show HEAD:db/schema | sed s/^/got-/")
        self.assertIn("got-new\n", self.validated("echo new > db/schema"))

    def test_paths_of_which_the_key_says_that_they_only_fill_a_cache(self) -> None:
        self.describe("mkdir deps; sed s/^/got-/ db/schema", key=["!db"])
        self.assertIn("got-new\n", self.validated("echo new > db/schema"))
        self.change("echo newer > db/schema")
        self.assertFalse(self.prepares())

    def test_what_warms_a_cache_is_no_input(self) -> None:
        self.describe(COPY, warm="cp app/main deps/cached")
        self.assertEqual(self.validated("echo two > app/main").count("INSTALLED\n"), 1)
        self.assertFalse(self.prepares("grep one deps/cached"))
        self.describe(COPY, warm="echo other > deps/cached")
        self.assertTrue(self.prepares("grep other deps/cached"))

    def test_a_new_file_beside_one_that_was_read(self) -> None:
        self.describe(f"{COPY}; sed s/^/got-/ db/$(echo lacol | rev) || true")
        self.assertIn("got-new\n", self.validated("echo new > db/local"))

    def test_known_reads_need_no_further_setup(self) -> None:
        self.describe(COPY)
        self.assertEqual(self.validated("echo two > app/main; touch app/more").count("INSTALLED\n"), 1)

    @unittest.skipUnless(shutil.which("unshare"), "unshare is not installed")
    def test_where_inotify_is_refused(self) -> None:
        self.describe("mkdir deps; sed s/^/got-/ db/schema")
        # The limit is that of a user namespace of this command alone.
        script = 'echo 0 > /proc/sys/user/max_inotify_instances || exit 77; exec "$0" env try --run true'
        done = subprocess.run(["unshare", "-Ur", "sh", "-c", script, EZ], cwd=self.repository, text=True, check=False,
                              capture_output=True, env=os.environ | {"EZ_DATA": str(self.box.data)})
        if done.returncode == 77:
            self.skipTest("the limit cannot be set here")
        self.assertIn("inotify is refused", done.stdout, done.stderr)
        self.assertIn("got-new\n", self.validated("echo new > db/schema"))


if __name__ == "__main__":
    unittest.main()
