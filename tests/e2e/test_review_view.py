"""The review view of a run, and what the server may do with a person's repository."""
import json
import unittest

from harness import Problem, Sandbox, Server, ez, git, make_repository, wait_until


class ReviewView(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.box = Sandbox()
        cls.addClassCleanup(cls.box.close)
        cls.server = Server(cls.box.data, agents=2).start()
        cls.addClassCleanup(cls.server.stop)

    def setUp(self):
        self.repository = make_repository(self.box.root / self._testMethodName)

    def git(self, *arguments):
        return git(self.repository, *arguments).strip()

    def commit(self, name, text="mine\n"):
        (self.repository / name).write_text(text)
        self.git("add", "-A")
        self.git("commit", "-qm", name)
        return self.git("rev-parse", "HEAD")

    def play(self, *tasks, **keys):
        tasks = [{"id": f"t{at}", "retry": {"max_attempts": 1}, **task} for at, task in enumerate(tasks)]
        self.server.register(json.dumps({"name": "work", "repository": str(self.repository), "tasks": tasks, **keys}))
        self.run_id = self.server.start_run("work")

        def stands():
            run = self.server.run(self.run_id)
            return run["finished_at"] or (run["waiting_for_person"] and all(task["state"] in ("succeeded", "paused") for task in run["tasks"]))
        wait_until(stands, "the end of the work")
        return self.review()

    def review(self, query="", key=None):
        return self.server.call("GET", f"/v1/runs/{self.run_id}/review{query}", None, key)

    def post(self, action, key=None, **body):
        return self.server.call("POST", f"/v1/runs/{self.run_id}/{action}", body, key)

    def key(self, name, role):
        ez("account", "add", name, "--service", "--role", role, data=self.box.data)
        return {"Authorization": "Bearer " + ez("key", "create", name, data=self.box.data).stdout.strip()}

    def test_files_come_in_reading_order_and_a_change_cannot_fold_its_own(self):
        self.commit(".gitattributes", "made.py linguist-generated\n")
        view = self.play({"run": "echo 1 | tee A.md made.py test_z.py z.py; seq 99999 > uv.lock; echo 'z.py linguist-generated' >> .gitattributes"})
        self.assertEqual([(one["path"], one["folded"]) for one in view["files"]], [
            ("z.py", False), ("test_z.py", False), (".gitattributes", False), ("A.md", True), ("uv.lock", True), ("made.py", True)])
        self.assertEqual(view["files"][0]["blob"], self.git("rev-parse", view["head"] + ":z.py"))
        self.assertIsNone(view["files"][4]["patch"])
        self.assertIn("+99999", self.review("?path=uv.lock")["files"][0]["patch"])
        self.assertEqual(self.review("?path=../config")["files"], [])
        self.assertEqual(self.review("?since=" + view["head"])["files"], [])
        for other in (self.commit("z.py"), "1" * 40):
            self.assertEqual(self.review("?since=" + other), view)
        self.assertRaisesRegex(Problem, "REQUEST_INVALID", self.review, "?since=main")

    def test_merged_and_unmerged_work_are_shown_together(self):
        red = {"verify": "false", "on_failure": "pause", "dependencies": ["t0"]}
        view = self.play({"run": "echo 1 > a.py"}, {"run": "echo 1 > b.py", **red}, {"run": "echo 1 > c.py", **red})
        self.assertEqual([one["path"] for one in view["files"]], ["a.py", "b.py", "c.py"])
        self.assertEqual((view["waiting"], view["actions"]), ([], ["send_back", "discard"]))
        self.assertRaisesRegex(Problem, "WRONG_STATE", self.post, "apply", branch="main")
        self.assertRaisesRegex(Problem, "is not over", self.post, "discard")

    def test_only_the_owner_applies_and_only_what_was_shown(self):
        base = self.commit("base")
        view = self.play({"run": "echo 1 > a.py"})
        admin, viewer = self.key("ada", "admin"), self.key("vic", "viewer")
        self.assertEqual((view["apply_to"], self.review(key=admin)["apply_to"], self.review(key=viewer)["actions"]), ("main", None, ["apply"]))
        self.assertRaisesRegex(Problem, "RUN_NOT_FOUND", self.review, "?namespace=web", self.key("wes", "operator@web"))
        self.assertRaisesRegex(Problem, "PERMISSION_DENIED", self.post, "apply", admin, branch="main")
        self.assertRaisesRegex(Problem, "PERMISSION_DENIED", self.post, "discard", viewer)
        self.git("switch", "-qc", "older", "HEAD~")
        for branch in ("main", "older"):
            self.assertRaisesRegex(Problem, "WRONG_STATE", self.post, "apply", branch=branch)
        self.git("switch", "-q", "main")
        self.assertRaisesRegex(Problem, "no test or other step has checked", self.post, "apply", branch="main", unchecked=False)
        (mine := self.repository / "a.py").write_text("mine")
        self.assertRaisesRegex(Problem, "WRONG_STATE", self.post, "apply", branch="main")
        self.assertEqual((mine.read_text(), self.git("rev-parse", "HEAD")), ("mine", base))
        (self.repository / ".gitignore").write_text("a.py\n")
        self.assertRaisesRegex(Problem, "ignored files.*a.py", self.post, "apply", branch="main")
        mine.unlink()
        self.assertEqual(self.post("apply", branch="main")["commit"], self.post("apply", branch="main")["commit"])
        self.assertEqual((mine.read_text(), self.review()["applied"], self.review()["actions"]), ("1\n", True, ["send_back"]))

    def test_discarding_deletes_no_work_of_a_person(self):
        view = self.play({"run": "echo 1 > a.py"})
        self.git("switch", "-q", view["branch"])
        self.assertRaisesRegex(Problem, "checked out", self.post, "discard")
        self.commit("more")
        self.git("switch", "-q", "main")
        self.assertRaisesRegex(Problem, "has changed", self.post, "discard")
        self.git("branch", "-f", view["branch"], view["head"])
        self.assertEqual(self.post("discard"), self.post("discard"))
        self.assertEqual(self.git("branch", "--list", view["branch"]), "")
        self.assertNotIn("discard", self.play({"run": "echo 1 > a.py"}, branch="shared")["actions"])
        self.assertRaisesRegex(Problem, "no branch of its own", self.post, "discard")


if __name__ == "__main__":
    unittest.main()
