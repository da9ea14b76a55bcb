"""A person works beside a goal: checks out its branch, commits there, and moves its base."""
import json
import unittest
from pathlib import Path
from typing import Any

from forge_case import ForgeCase
from github_stand_in import GitHub
from goal_case import GoalCase, checked, task
from harness import git, wait_until
from prompt_snapshots import assert_paragraph
from repository_case import RepositoryCase, commit
from test_goal_results import does


def tip(repository: Path, name: str) -> str:
    return git(repository, "rev-parse", name).strip()


def has(repository: Path, name: str, wanted: str) -> bool:
    return not git(repository, "rev-list", wanted, f"^{name}").strip()


class SyncCase(GoalCase):
    def halfway(self, then_c: bool = False, **top: Any) -> None:
        """A holds, and the task b waits to be released. Each task has one attempt."""
        self.agents(b=self.until("b") + "echo yes > B")
        plan = [{"edit": "add_milestone", "id": "m1", "title": "First"}, checked("A", milestone="m1"), checked("B", milestone="m1"),
                does("a", "A"), task("b", "B", dependencies=["a"])]
        if then_c:
            self.agents(c=self.until("c") + "echo yes > C")
            plan += [{"edit": "add_milestone", "id": "m2", "title": "Second"}, checked("C", milestone="m2"), task("c", "C", dependencies=["b"])]
        self.start(top=top, complete=True, plan=plan)
        self.wait_for("b", "running")
        self.branch = self.server.run(self.run_id)["branch"]

    def commit_on_branch(self, files: dict[str, str]) -> str:
        git(self.repository, "switch", "-q", self.branch)
        made = commit(self.repository, files)
        git(self.repository, "switch", "-q", "main")
        return made

    def met_with(self, *commits: str) -> dict[str, Any]:
        self.release("b")
        self.release("c")
        view = self.end()
        head = view["run"]["head"]
        self.assertEqual(tip(self.repository, view["run"]["branch"]), head)
        self.assertEqual({one["verdict"]["commit"] for one in view["requirements"]}, {head})
        self.assertEqual([one for one in commits if not has(self.repository, head, one)], [])
        return view

    def retry(self) -> None:
        self.run_id = self.server.call("POST", f"/v1/runs/{self.run_id}/retry", {})["run"]


class BesideTest(SyncCase):
    def test_a_worktree_with_edits_stays_as_it_is(self):
        self.halfway()
        look = self.box.root / f"{self.name}-look"
        git(self.repository, "worktree", "add", "-q", str(look), self.branch)
        (look / "A").write_text("mine\n")
        before = git(look, "status", "--porcelain=2", "--branch")
        self.release("b")
        view = self.end()
        self.assertEqual([one["id"] for one in view["tasks"] if one["role"] == "sync"], ["sync-1"])
        self.assertIn("lacks the latest work", self.ez("goal", "show", self.run_id))
        self.ez("apply", self.run_id)
        self.assertEqual(tip(self.repository, "main"), view["run"]["head"])
        self.assertEqual((git(look, "status", "--porcelain=2", "--branch"), (look / "A").read_text()), (before, "mine\n"))
        git(look, "switch", "-q", "--detach")
        self.ez("goal", "show", self.run_id)
        self.assertEqual(tip(self.repository, self.branch), view["run"]["head"])
        self.assertEqual(git(self.repository, "for-each-ref", "refs/ez/ahead"), "")

    def test_the_base_is_merged_at_a_milestone_and_at_the_end_and_is_not_the_goals_work(self):
        self.halfway(then_c=True)
        first = commit(self.repository, {"first": "1\n"})
        self.release("b")
        self.wait_for("sync-1", "succeeded")
        self.assertTrue(has(self.repository, self.branch, first))
        second = commit(self.repository, {".ez/acceptance/theirs.json": "{}\n"})
        git(self.repository, "switch", "-qc", "unrelated")
        commit(self.repository, {"unrelated": "3\n"})
        self.assertEqual(self.met_with(second)["base"], {"name": "main", "commit": second, "problem": None})
        changes = self.server.call("GET", f"/v1/runs/{self.run_id}/changes")
        self.assertEqual([one["path"] for one in changes["files"]], [".ez/requirements.md", "A", "B", "C"])
        self.assertIn("3 passed, 0 failed", self.ez("proof", self.run_id, "--rerun"))
        self.ez("rollback", self.run_id)
        self.assertEqual(git(self.repository, "diff", "main", self.branch), "")

    def test_an_agent_resolves_a_conflict_with_the_base(self):
        self.halfway(environment={"from": "repository", "agent_time": "40m"})
        self.agents(sync_1="{ printf 'yes\\nmine\\n'; grep 'people have made on main' $PROMPT; } > A")
        self.met_with(commit(self.repository, {"A": "mine\n"}))
        self.assertEqual(self.merged("A").split()[:2], ["yes", "mine"])
        assert_paragraph(self, "goal/sync", self.merged("A"))
        self.assertIn("the resolver may take 40m", self.ez("logs", self.run_id, "sync-1"))

    def test_what_a_commit_on_the_branch_breaks_is_repaired_and_fails_no_task(self):
        self.halfway(then_c=True)
        self.agents(sync_1="true", repair_1="echo yes >> A")
        mine = self.commit_on_branch({"A": "mine\n"})
        self.release("b")
        self.wait_for("sync-1", "failed")
        self.met_with(mine)
        self.assertEqual(self.merged("A").split(), ["mine", "yes"])
        self.assertEqual([name for name, one in self.tasks().items() if one["state"] != "succeeded"], ["sync-1"])

    def test_a_retry_begins_with_the_commits_on_the_stopped_branch(self):
        for top in ({}, {"branch": "feature"}):
            with self.subTest(top):
                self.setUp()
                self.halfway(**top)
                self.ez("cancel", self.run_id)
                self.end("cancelled")
                mine, moved = self.commit_on_branch({"hint": "yes\n"}), commit(self.repository, {"moved": "1\n"})
                self.agents(b="cp hint B")
                self.retry()
                self.met_with(mine, moved)


class UnresolvedTest(SyncCase):
    def test_a_base_that_cannot_be_merged_is_named(self):
        self.halfway()
        self.agents(sync_1="true", sync_2="true")
        commit(self.repository, {"A": "mine\n"})
        self.assertIn("could not resolve the conflict", self.met_with()["base"]["problem"])
        self.assertIn("main has moved", self.ez("goal", "show", self.run_id))

    def test_a_goal_is_not_met_without_the_commits_on_its_branch(self):
        self.halfway()
        mine = self.commit_on_branch({"B": "mine\n"})
        self.release("b")
        self.assertIn(f"the new commits on {self.branch} could not be merged", self.end("failed")["run"]["error"]["message"])
        self.assertEqual(tip(self.repository, self.branch), mine)
        git(self.repository, "switch", "-q", self.branch)
        git(self.repository, "merge", "-q", "-Xours", "--no-edit", f"refs/ez/ahead/{self.branch}")
        commit(self.repository, {"B": "mine\nyes\n"})
        self.retry()
        self.met_with(mine)

    def test_a_goal_is_not_met_while_the_base_breaks_its_tests(self):
        commit(self.repository, {"KEPT": "yes\n"})
        self.agents(a=self.until("a") + "echo yes > A")
        self.start(suite="grep -qx yes KEPT", complete=True, plan=[checked("A"), task("a", "A")])
        wait_until(lambda: self.states()["suite"] == "holds", "the tests", 120)
        moved = commit(self.repository, {"KEPT": "no\n"})
        self.release("a")
        self.assertTrue(has(self.repository, self.end("failed")["run"]["head"], moved))
        self.assertEqual(self.states(), {"suite": "broken", "A": "holds"})

    def test_a_tag_as_the_base_is_not_followed(self):
        git(self.repository, "tag", "v1")
        self.halfway(base="v1")
        moved = commit(self.repository, {"moved": "1\n"})
        self.assertIsNone(self.met_with()["base"])
        self.assertFalse(has(self.repository, self.branch, moved))


def goal_keys(*plan: dict[str, Any]) -> dict[str, Any]:
    return {"goal": {"complete": True, "plan": [checked("A"), does("a", "A"), *plan]},
            "tasks": [{"id": "goal", "agent": {"type": "author"}, "prompt": "Files that say yes."}]}


class ElsewhereTest(RepositoryCase):
    """The worker is on another machine, and comes only after the person has committed."""

    def begin(self, repository: str | Path, **top: Any) -> str:
        self.serve(agents=0)
        self.server.register(json.dumps({"name": "work", "repository": str(repository), **goal_keys(), **top}))
        return self.server.start_run("work")

    def test_the_base_at_an_address_is_fetched(self):
        run = self.begin(self.url)
        moved = commit(self.app, {"moved": "1\n"})
        self.far("one")
        head = self.finish(run)["head"]
        self.ez("fetch", run, cwd=self.app)
        self.assertTrue(has(self.app, head, moved))

    def test_a_folder_of_a_repository(self):
        commit(self.app, {"web/page": "1\n"})
        run = self.begin(f"{self.url}#main:web")
        moved = commit(self.app, {"web/page": "2\n", "outside": "1\n"})
        self.far("one")
        self.finish(run)
        self.ez("fetch", run, cwd=self.app)
        self.assertTrue(has(self.app, f"ez/{run}", moved))
        self.assertEqual(self.changed(self.app, f"ez/{run}"), ["web/.ez/requirements.md", "web/A"])

    def test_a_named_branch_that_is_checked_out(self):
        run = self.begin(self.app, branch="feature")
        moved = commit(self.app, {"moved": "1\n"})
        git(self.app, "switch", "-qc", "feature", "main^")
        mine = commit(self.app, {"mine": "1\n"})
        self.far("one")
        head = self.finish(run)["head"]
        self.assertTrue(has(self.app, head, moved) and has(self.app, head, mine))
        self.assertEqual((tip(self.app, "HEAD"), git(self.app, "status", "--porcelain")), (mine, ""))
        git(self.app, "switch", "-q", "main")
        self.ez("clean", cwd=self.app)
        self.assertEqual(tip(self.app, "feature"), head)


class PullRequestTest(ForgeCase):
    def test_the_target_at_the_forge_is_merged(self):
        self.up(self.stand_in(GitHub))
        moved = self.commit_by_hand("main", "theirs")
        self.start(**goal_keys())
        wait_until(lambda: self.forge.statuses, "the pull request", 120)
        [request] = self.forge.requests
        self.assertTrue(has(self.forge.bare, request.branch, moved))
        self.assertEqual(self.forge.statuses, [(self.forge.tip(request.branch), "ez/goal", True)])


if __name__ == "__main__":
    unittest.main()
