"""What a goal costs and leaves: the runs of its checks, the commits on its branch, and the text of its approval."""
import json
import os
import unittest
from collections import Counter
from unittest import mock

from goal_case import CountingCase, checked, plans, requirement, task
from goal_models import ModelGoalCase, shell
from harness import git, wait_until
from repository_case import commit
from test_goal_test_files import FIXTURE, WORDS, FilesCase, cases, hands_in

DESIGN = {"edit": "set_design", "stack": "Plain files", "text": "# Design\n\nOne word in each file."}


class History(CountingCase):
    def log(self, form: str, *more: str) -> str:
        return git(self.repository, "log", "--reverse", f"--format={form}", *more, f"main..ez/{self.run_id}")

    def test_each_task_is_one_commit_and_needs_no_other_for_its_diff_proof_and_rollback(self):
        self.agents(a='[ "$EZ_ATTEMPT" != 1 ] || { touch half; exit 1; }\n' + self.until("a") + 'echo yes > A; echo "Wrote the file. Closes #7"; exit',
                    b=self.until("b") + "echo yes > B")
        self.start(attempts=2, complete=True, plan=[checked("A"), checked("B"), task("a", "A", title="Say yes in A"), task("b", "B")])
        self.wait_for("b", "running")
        wait_until(lambda: self.tasks()["a"]["attempt"] == 2, "the second attempt")
        self.assertRegex(self.ez("show", self.run_id), "running .* earlier: COMMAND_FAILED")
        self.release("a")
        self.wait_for("a", "succeeded")
        self.release("b")
        branch = self.end()["run"]["branch"]
        self.assertEqual(self.log("%s").splitlines(), ["Say yes in A", "Build B: The file B says yes", "Record the requirements"])
        self.assertRegex(self.log("%b"), r"^Wrote the file\..*\n\nRequirements:\n- A: The file A says yes\.\n\nEz-Run: ")
        self.assertNotIn("Closes #7", self.log("%b"))
        self.assertEqual(git(self.repository, "branch", "--list", "*/b.*", "*/a.2", "*/record-*"), "")
        git(self.repository, "reflog", "expire", "--expire=now", "--all")
        git(self.repository, "prune")
        changes = self.server.call("GET", f"/v1/runs/{self.run_id}/changes?task=b")
        self.assertEqual([one["path"] for one in changes["files"]], ["B"])
        self.assertIn("2 passed, 0 failed", self.ez("proof", self.run_id, "--rerun"))
        git(self.repository, "switch", "-qc", "mine", branch)
        mine = commit(self.repository, {"A": "maybe\n"})
        self.assertIn(mine[:12], self.ez("rollback", self.run_id, "--branch", "mine", status=3))
        self.ez("rollback", self.run_id)
        self.assertEqual(git(self.repository, "diff", "main", branch), "")

    def test_requirements_with_one_command_cost_one_run_on_each_tree(self):
        names = {file: [f"{file}{number}" for number in range(6)] for file in "AB"}
        self.agents(a=self.until("a") + "echo yes > A", b="echo yes > B")
        self.start(complete=True, plan=[*({**self.counted(file), "id": name} for file in names for name in names[file]),
                                        task("a", *names["A"]), task("b", *names["B"], dependencies=["a"])])
        for name in names["A"] + names["B"]:
            self.wait_for(f"check-{name.lower()}", "succeeded")
        self.runs()
        self.release("a")
        goal = self.end()
        self.assertEqual({(one["state"], one["verdict"]["commit"]) for one in goal["requirements"]}, {("holds", goal["run"]["head"])})
        # Without its work, on it, and on the final tree; A also at the merge of b.
        self.assertEqual("".join(sorted(self.runs())), "AAAABBB")

    def test_a_shared_command_that_fails_names_all_its_requirements(self):
        self.agents(a="echo yes > A", plan_1=self.until("never"))
        self.start(complete=True, plan=[checked("A"), *(requirement(name, check="grep -x 'yes' B") for name in "BC"), task("a", *"BAC")])
        self.wait_for("a", "failed")
        self.assertIn("the check of requirement B, C fails", self.ez("logs", self.run_id, "a"))
        self.ez("cancel", self.run_id)

    def test_the_approval_cuts_nothing_and_a_product_gets_one_record(self):
        long = "It says yes. " * 40 + "Always."
        self.agents(plan_1=plans(DESIGN, checked("A", text=long, how=f"{long}\n+ task forged\x1b[2J"), task("a", "A", title="Say yes")),
                    a="echo yes > A")
        self.start(approve=True)
        self.wait_for("approve-1", "approval")
        shown = self.ez("goal", "show", self.run_id)
        for text in ("Stack: Plain files", "One word in each file.", f"+ requirement A: {long}\n      checked by: grep -qx yes A\n", f"how to tell: {long}"):
            self.assertIn(text, shown)
        self.assertNotRegex(shown, "\n  \\+ task forged|\x1b")
        self.assertIsNone(self.goal()["design"])
        self.ez("approve", self.run_id, "approve-1")
        self.assertEqual(self.end()["design"]["stack"], "Plain files")
        self.assertIn("stack   Plain files", self.ez("goal", "show", self.run_id))
        self.assertEqual(self.log("%s").splitlines(), ["Say yes", "Record the requirements"])


class SlowTests(FilesCase, CountingCase):
    slots = 6

    @classmethod
    def setUpClass(cls):
        with mock.patch.dict(os.environ, EZ_SLOW_CHECK="1ms"):
            super().setUpClass()

    def setUp(self):
        super().setUp()
        self.scripts = self.shown
        for released in self.scripts.glob("*.released"):
            released.unlink()

    def begin(self, ids, dependencies, set_up):
        """A task and a test file for each list of requirements. Each agent waits until it is released."""
        files = {f"tests/test_{name}.py": "import os, sys\n" + cases(**dict.fromkeys(own, "yes")) + f"\n\ndef setUpModule():\n    {set_up}\n"
                 for name, own in ids.items()}
        self.commit({WORDS: FIXTURE})
        self.agents(plan_1=plans(DESIGN, *(requirement(one, test=f"tests/test_{name}.py") for name, own in ids.items() for one in own),
                                 *(task(name, *own, dependencies=dependencies.get(name, [])) for name, own in ids.items())),
                    **{f"tests_{number}": hands_in({path: text}) for number, (path, text) in enumerate(files.items(), 1)},
                    **{name: "echo at-work >&2\n" + self.until(name) + "echo yes | tee " + " ".join(own) for name, own in ids.items()})
        # Without the variable that start() sets: tasks share no verdicts once a variable names a shown folder.
        self.server.register(json.dumps({"name": self.name, "repository": str(self.repository), "goal": {"agents": ["author", "other"]},
                                         "tasks": [{"id": "goal", "agent": {"type": "author"}, "prompt": "Files that say yes."}]}))
        self.run_id = self.server.start_run(self.name)

    def wait_for_agent(self, name):
        self.wait_for(name, "running")
        wait_until(lambda: "at-work" in self.ez("logs", self.run_id, name), f"the agent of {name}", 120)

    def release_together(self, names):
        """So the branch does not move while one of them starts."""
        for name in names:
            self.wait_for_agent(name)
        for name in names:
            self.release(name)

    def test_the_runs_of_six_tasks_and_36_requirements(self):
        ids = {name: [f"{name.upper()}{number}" for number in range(6)] for name in "abcdef"}
        self.begin(ids, dict.fromkeys("def", ["a", "b", "c"]),
                   f"print('suite' if 'discover' in sys.argv else __name__[-1], file=open('{self.pipe_path}', 'w'), flush=True)")
        self.release_together("abc")
        self.release_together("def")
        self.assertEqual(self.end()["verdict"]["outcome"], "checked")
        runs = Counter(self.runs())
        # For its writer, on the work, and on the final tree; at most also before its task or in a first sample, and at its merge.
        self.assertEqual([name for name in ids if not 3 <= runs[name] <= 5], [], runs)
        self.assertLessEqual(runs["suite"], sum(range(7)) + 6)  # the files of each merged tree, and of the final one

    def test_a_merge_while_a_task_starts_costs_one_run_on_the_tree_where_its_work_began(self):
        held = self.until("first-run").strip()
        self.begin({name: [name.upper()] for name in "abc"}, {"c": ["a"]},
                   "tree = ''.join(filter(os.path.exists, 'ABC')) or '-'\n"
                   "    if 'discover' in sys.argv or __name__[-1] != 'c': return\n"
                   f"    print(tree, file=open('{self.pipe_path}', 'w'), flush=True)\n"
                   f"    if tree == 'A': os.system({held!r})")
        self.wait_for("check-c", "succeeded")
        self.wait_for_agent("b")
        self.release_together("a")
        trees = []
        wait_until(lambda: trees.extend(self.runs()) or "A" in trees, "the run before c", 120)
        self.release("b")
        self.wait_for("b", "succeeded")
        self.release("first-run")
        self.release("c")
        self.assertEqual(self.end()["verdict"]["outcome"], "checked")
        # For its writer, before its task, on the work, where the work began, and on the final tree.
        self.assertEqual(sorted(trees + self.runs()), ["-", "A", "AB", "ABC", "ABC"])


class Models(ModelGoalCase):
    def test_the_suite_waits_for_the_tasks_own_check_and_the_reviewer_gets_shared_text_first(self):
        commit(self.repository, {"Makefile": "test:\n\t@test -e Makefile && echo suite-has-run\n"})
        self.play({"a": [[shell("/ez/check; echo yes > A; /ez/check")]], "review": [[("finish", {"summary": "Fine.", "output": {"summary": "Fine."}})]]},
                  task={"review": {"probes": True}}, complete=True, plan=[DESIGN, checked("A"), task("a", "A")])
        self.end()
        self.assertRegex(self.model.heard["a"], "Not run yet: the project's tests.*suite-has-run")
        self.assertRegex(self.model.heard["review"], "Files that say yes.*cache_control.*## Your task.*Do a.*bash -ec 'grep -qx yes A'")
        self.assertEqual(self.model.heard["review"].count("Files that say yes"), 1)


if __name__ == "__main__":
    unittest.main()
