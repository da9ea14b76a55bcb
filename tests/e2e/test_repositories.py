"""Repositories as people have them, on the real binary: where a run begins, which branch it takes, what it leaves."""
import json
import subprocess
import unittest

from harness import Problem, Sandbox, Server, ez, git, make_repository, wait_until

WRITE = """
name: write
inputs: {repo: {type: git}, file: {type: string}}
repository: ${{ inputs.repo }}
defaults: {on_failure: fail, retry: {max_attempts: 1}}
tasks:
  - {id: t, workspace: write, run: "ls; echo new > ${{ inputs.file }}"}
"""
READ = """
name: read
inputs: {repo: {type: git}}
repository: ${{ inputs.repo }}
defaults: {on_failure: fail, retry: {max_attempts: 1}}
tasks:
  - {id: t, workspace: read, run: "ls"}
"""
CLASH = """
name: clash
inputs: {repo: {type: git}}
repository: ${{ inputs.repo }}
defaults: {retry: {max_attempts: 1}}
tasks:
  - {id: one, workspace: write, run: "echo one > README.md"}
  - {id: two, workspace: write, run: "echo two > README.md"}
"""


class RepositoriesTest(unittest.TestCase):
    def setUp(self):
        self.box = Sandbox()
        self.addCleanup(self.box.close)
        self.repository = make_repository(self.box.root / "repo")
        self.server = self.serve(self.box.data)

    def serve(self, data) -> Server:
        server = Server(data, agents=2).start()
        self.addCleanup(server.stop)
        for source in (WRITE, READ, CLASH):
            server.register(source)
        return server

    def run_on(self, repository, workflow: str, server=None, **more) -> dict:
        server = server or self.server
        inputs = {"repo": str(repository)} | ({"file": more.pop("file", "made")} if workflow == "write" else {})
        run = server.call("POST", "/v1/runs", {"workflow": workflow, "inputs": inputs, **more})["run"]
        return server.wait_for_run(run)

    def files(self, commit: str) -> list[str]:
        return git(self.repository, "ls-tree", "-r", "--name-only", commit).split()

    def branches(self) -> list[str]:
        names = git(self.repository, "for-each-ref", "--format=%(refname:short)", "refs/heads").split()
        return [name for name in names if name != "main"]

    def test_nothing_is_left_by_runs_that_merge_nothing(self):
        self.assertEqual(self.run_on(self.repository, "read")["state"], "succeeded")
        self.assertEqual(self.branches(), [])
        changed = self.run_on(self.repository, "write")
        self.assertEqual(self.branches(), [changed["branch"]])
        git(self.repository, "merge", "-q", changed["branch"])
        said = json.loads(ez("clean", str(self.repository), "--json", data=self.box.data).stdout)
        self.assertEqual([(one["branch"], one["removed"]) for one in said["branches"]], [(changed["branch"], True)])
        self.assertEqual(self.branches(), [])

    def test_another_data_directory_begins_anew(self):
        first = self.run_on(self.repository, "write", file="of-one")
        (self.repository / "later").write_text("later\n")
        git(self.repository, "add", "later")
        git(self.repository, "commit", "-qm", "later")
        other = self.serve(self.box.root / "other")
        second = self.run_on(self.repository, "write", other, file="of-two")
        self.assertEqual((first["id"], second["id"]), ("r1", "r1"))
        self.assertNotEqual(first["branch"], second["branch"])
        self.assertIn("later", self.files(second["branch"]))
        self.assertNotIn("of-one", self.files(second["branch"]))
        self.assertEqual(git(self.repository, "rev-parse", first["branch"]).strip(), first["head"])

    def test_refused_before_a_run_exists(self):
        empty = self.box.root / "empty"
        subprocess.run(["git", "init", "-q", "-b", "main", str(empty)], check=True)
        with self.assertRaises(Problem) as refused:
            self.run_on(empty, "write")
        self.assertEqual(refused.exception.code, "REPOSITORY_INVALID")
        self.assertIn("no commit yet", refused.exception.body["detail"])
        self.assertEqual(self.server.call("GET", "/v1/runs")["items"], [])

    def test_changes_go_along_and_the_checkout_stays(self):
        (self.repository / "draft").write_text("draft\n")
        before = git(self.repository, "status", "--porcelain") + git(self.repository, "rev-parse", "HEAD")
        without = self.run_on(self.repository, "write")
        self.assertNotIn("draft", self.files(without["branch"]))
        run = self.run_on(self.repository, "write", with_changes=True)
        self.assertEqual(run["state"], "succeeded")
        self.assertIn("draft", self.files(run["branch"]))
        self.assertEqual(git(self.repository, "status", "--porcelain") + git(self.repository, "rev-parse", "HEAD"), before)

    def test_a_settled_conflict_is_undone_too(self):
        run = self.server.start_run("clash", {"repo": str(self.repository)})

        def conflict():
            return [task["id"] for task in self.server.run(run)["tasks"] if task["state"] == "conflict"]

        task, = wait_until(conflict, "a conflict")
        place = self.box.root / "settle"
        git(self.repository, "worktree", "add", "-q", str(place), f"ez/{run}.tasks/{task}.1")
        subprocess.run(["git", "-c", "user.name=P", "-c", "user.email=p@localhost", "merge", "-q", f"ez/{run}"], cwd=place, stdout=subprocess.DEVNULL, check=False)
        (place / "README.md").write_text("both\n")
        git(place, "commit", "-qam", "settled")
        ez("approve", run, task, data=self.box.data)
        self.assertEqual(self.server.wait_for_run(run)["state"], "succeeded")
        done = ez("rollback", run, data=self.box.data)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(git(self.repository, "show", f"ez/{run}:README.md"), git(self.repository, "show", "main:README.md"))


if __name__ == "__main__":
    unittest.main()
