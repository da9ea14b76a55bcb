"""Conflicts that rules settle without a model, and those that they leave, on the real binary."""
import json
import shutil
import unittest
from typing import Any

from harness import Sandbox, Server, ez, git, make_repository, wait_until
from scripted_agents import ScriptedAgents, writes

TESTS = "import unittest\n\nclass All(unittest.TestCase):\n    def test_old(self):\n        self.assertTrue(True)\n"
NEWS = {"news.md": "- a\n"}


def appends(path: str, text: str, **keys: Any) -> dict[str, Any]:
    return {"run": writes({path: text}, ">>"), **keys}


def add_news(**keys: Any) -> list[dict[str, Any]]:
    return [appends("news.md", f"- {word}\n", **keys) for word in "xy"]


def adds_test(name: str, value: int = 1) -> dict[str, Any]:
    return appends("test_all.py", f"\n    def test_{name}(self):\n        ok = {value}\n        self.assertTrue(ok)\n",
                   verify="python3 -B -m unittest -q test_all")


class SettledConflictTest(ScriptedAgents):
    def side_by_side(self, files: dict[str, str], *works: dict[str, Any]) -> list[dict[str, Any]]:
        """All tasks begin with the same commit: each waits until all have begun. Those that landed come first."""
        name = f"w{next(self.numbers)}"
        self.repository = make_repository(self.box.root / name)
        for path, text in files.items():
            (self.repository / path).parent.mkdir(parents=True, exist_ok=True)
            (self.repository / path).write_bytes(text.encode())
        git(self.repository, "add", "-A")
        git(self.repository, "commit", "-qm", "the project")
        go = self.scripts / f"{name}.go"
        tasks = [{**work, "id": f"t{n}", "run": f"echo begun; until [ -e {go} ]; do sleep 0.05; done\n{work['run']}"}
                 for n, work in enumerate(works)]
        self.server.register(json.dumps({"name": name, "repository": str(self.repository), "tasks": tasks}))
        self.run_id = self.server.start_run(name)
        for task in tasks:
            wait_until(lambda: "begun" in ez("logs", self.run_id, task["id"], data=self.box.data).stdout, "its workspace", pause_s=0.1)
        go.touch()

        def ended() -> list[dict[str, Any]]:
            views = self.server.run(self.run_id)["tasks"]
            return views if all(view["state"] in ("succeeded", "conflict", "paused") for view in views) else []
        return sorted(wait_until(ended, "the merges", 180), key=lambda view: view["state"] == "conflict")

    def assert_waits(self, tasks: list[dict[str, Any]]) -> None:
        self.assertEqual([task["state"] for task in tasks], ["succeeded", "conflict"])
        self.assertEqual(tasks[1]["error"]["code"], "MERGE_CONFLICT")

    def test_tests_that_are_appended_to_one_file_all_land(self) -> None:
        for task in self.side_by_side({"test_all.py": TESTS}, adds_test("a"), adds_test("b")):
            self.assert_merged(task)
        self.assertEqual(self.merged("test_all.py").count("self.assertTrue(ok)"), 2)
        self.assertIn("was settled without a model: both sides add lines", self.ez("show", self.run_id))

    def test_two_tests_of_one_name_wait_for_a_person(self) -> None:
        tasks = self.side_by_side({"test_all.py": TESTS}, adds_test("same", 1), adds_test("same", 2))
        self.assert_waits(tasks)
        self.assertIn("test_same is defined twice", tasks[1]["conflict"])

    def test_a_result_that_fails_the_check_of_the_other_side_is_not_taken(self) -> None:
        # Ours comes first, so the later change is the last line: only the earlier task's check is red.
        tasks = self.side_by_side(NEWS, *(appends("news.md", f"- {word}\n", verify=f"tail -n1 news.md | grep {word}") for word in "xy"))
        self.assert_waits(tasks)
        self.assertIn(self.merged("news.md"), ("- a\n- x\n", "- a\n- y\n"))
        self.assertIn(f"the check of {tasks[0]['id']} failed", self.ez("logs", self.run_id, tasks[1]["id"]))

    def test_without_a_check_a_person_decides(self) -> None:
        self.assert_waits(self.side_by_side(NEWS, *add_news()))

    def test_with_resolver_none_a_person_decides(self) -> None:
        self.assert_waits(self.side_by_side(NEWS, *add_news(verify="true", resolver="none")))

    def test_a_file_whose_attributes_forbid_merging_is_left_alone(self) -> None:
        for attribute in ("-merge", "merge=changelog"):
            self.assert_waits(self.side_by_side({**NEWS, ".gitattributes": f"news.md {attribute}\n"}, *add_news(verify="true")))

    def test_a_test_that_git_would_hide_behind_another_is_a_conflict(self) -> None:
        above = {"run": r"sed -i 's/^class.*/&\n    def test_same(self):\n        self.assertTrue(2)\n/' test_all.py"}
        tasks = self.side_by_side({"test_all.py": TESTS}, above, adds_test("same"))
        self.assert_waits(tasks)
        self.assertIn("test_all.py, test_same is defined twice", tasks[1]["conflict"])

    @unittest.skipUnless(shutil.which("npm"), "needs npm")
    def test_a_lock_file_is_regenerated_by_its_tool(self) -> None:
        files = {f"web/{name}/package.json": json.dumps({"name": name, "version": "1.0.0"}) for name in "axy"}
        files["web/package.json"] = json.dumps({"name": "web", "dependencies": {"a": "file:a"}}, indent=2) + "\n"
        works = [{"run": f"cd web; npm install --package-lock-only --offline --no-audit ./{name}", "verify": "true"} for name in "xy"]
        for task in self.side_by_side(files, *works):
            self.assert_merged(task)
        self.assertEqual(list(json.loads(self.merged("web/package-lock.json"))["packages"][""]["dependencies"]), list("axy"))
        self.assertIn("regenerated by its tool", self.ez("show", self.run_id))

    def test_a_lock_file_without_a_known_tool_is_left_alone(self) -> None:
        tasks = self.side_by_side({"mix.lock": "a: b\n"}, *(appends("mix.lock", f"{word}: b\n", verify="true") for word in "xy"))
        self.assert_waits(tasks)
        self.assertIn("no tool is known for mix.lock", self.ez("logs", self.run_id, tasks[1]["id"]))

    def test_line_ends_modes_and_new_files(self) -> None:
        works = [{"run": writes({"news.md": f"\r\n- {word}", ".gitignore": f"*.o\n{word}\n"}, ">>") + more, "verify": "true"}
                 for word, more in (("x", "chmod +x news.md"), ("y", ""))]
        for task in self.side_by_side({"news.md": "a\r\nb"}, *works):
            self.assert_merged(task)
        self.assertEqual(sorted(self.merged(".gitignore").split()), ["*.o", "x", "y"])
        self.assertEqual(git(self.repository, "ls-tree", "--format=%(objectmode) %(objectsize)", f"ez/{self.run_id}", "news.md"),
                         f"100755 {len('a..b..- x..- y')}\n")


class SettledBatchTest(unittest.TestCase):
    def queue_together(self, scripts: dict[str, str]) -> tuple[Server, Sandbox, str]:
        box = Sandbox()
        self.addCleanup(box.close)
        repository, gate, names = make_repository(box.root / "repo"), box.root / "gate", list(scripts)
        (repository / "m.py").write_text("import os\n")
        git(repository, "add", "-A")
        git(repository, "commit", "-qm", "a module")
        gate.mkdir()
        server = Server(box.data, agents=len(names), extra=["--show", str(gate)]).start()
        self.addCleanup(server.stop)
        server.register(json.dumps({"name": "w", "repository": str(repository), "tasks": [
            {"id": name, "run": f"until [ -e {gate}/open ]; do sleep 0.05; done; {scripts[name]}", "verify": "grep 19 numbers.txt"}
            for name in names]}))
        run = server.start_run("w")

        def all_are(*states: str) -> bool:
            return all(task["state"] in states for task in server.run(run)["tasks"])
        # A paused run does not merge, so all changes are in the queue when the server comes back with one slot.
        wait_until(lambda: all_are("running"), "all tasks")
        server.call("POST", f"/v1/runs/{run}/pause", {})
        (gate / "open").touch()
        wait_until(lambda: all_are("merge_queued", "merge_ready"), "all changes")
        server.stop()
        server.agents = 1
        server.start().call("POST", f"/v1/runs/{run}/resume", {})
        return server, box, run

    def test_a_name_that_a_batch_would_define_twice_is_a_conflict(self) -> None:
        server, box, run = self.queue_together({"a": "sed -i '1i def f(): return 1' m.py", "b": "echo 'def f(): return 2' >> m.py"})
        wait_until(lambda: {task["state"] for task in server.run(run)["tasks"]} == {"succeeded", "conflict"}, "the conflict")
        self.assertEqual(git(box.root / "repo", "show", f"ez/{run}:m.py").count("def f"), 1)

    def test_changes_that_append_to_one_file_land_in_one_batch(self) -> None:
        names = ["a", "b", "c"]
        server, box, run = self.queue_together({name: f"echo - {name} >> numbers.txt" for name in names})
        self.assertEqual(server.wait_for_run(run)["state"], "succeeded")
        self.assertEqual(sorted(git(box.root / "repo", "show", f"ez/{run}:numbers.txt").split()[21::2]), names)
        logs = "".join(ez("logs", run, name, data=box.data).stdout for name in names)
        self.assertEqual(logs.count("verify on the merged tree"), 1, logs)


if __name__ == "__main__":
    unittest.main()
