"""What months of use leave behind is packed or removed by the rules of docs/operate/deploy.md, and nothing else is."""
import json
import os
import unittest
from pathlib import Path

from far_worker import FarWorker, need_namespaces
from harness import Sandbox, Server, Worker, ez, git, make_repository, paths_in, wait_until
from mirror_packing import packing_held
from old_branches import add_run_branches, loose_run_branches


def objects(folder: Path) -> set[str]:
    return set(git(folder, "cat-file", "--batch-all-objects", "--batch-check=%(objectname)").split())


def branches(folder: Path) -> set[str]:
    return set(git(folder, "for-each-ref", "--format=%(refname:short)", "refs/heads/ez").split())


class GrowthTest(unittest.TestCase):
    def setUp(self) -> None:
        self.box = Sandbox()
        self.addCleanup(self.box.close)
        self.repository = make_repository(self.box.root / "shop")
        self.address = f"file://{self.repository}"
        self.server = Server(self.box.data).start()
        self.addCleanup(self.server.stop)

    def start_worker(self) -> None:
        self.addCleanup(Worker(self.server, "one", 2, self.box.root / "work").start().stop)

    def start(self, repository: object, script: str = "echo $EZ_RUN > one") -> str:
        self.server.register(json.dumps({"name": "w", "repository": str(repository), "tasks": [
            {"id": "t", "workspace": "write", "run": script, "on_failure": "fail"}]}))
        return self.server.start_run("w")

    def finish(self, run: str) -> None:
        view = self.server.wait_for_run(run)
        self.assertEqual(view["state"], "succeeded", view)

    def make_mirror(self) -> Path:
        self.server.call("POST", f"/v1/runs/{self.start(self.address)}/cancel", {})
        return next(self.box.data.glob("mirrors/*.git"))

    def test_a_persons_repository_keeps_unmerged_work_and_a_live_task_sees_all_branches(self) -> None:
        git_dir = self.repository / ".git"
        add_run_branches(self.repository, "main", range(100, 200))
        add_run_branches(self.repository, "main", range(200, 201), days_ago=2)
        git(self.repository, "branch", "-m", "ez/r101", "ez/r101.tasks/t.1.not-taken")
        for number in (100, 200):
            git(self.repository, "branch", f"took-{number}", f"ez/r{number}")
        before = branches(self.repository)
        self.start_worker()
        live = self.start(self.repository, "touch began; until git rev-parse -q --verify go; do sleep 0.05; done; git rev-parse HEAD main ez/r150")
        wait_until(lambda: any("began" in files for _, _, files in os.walk(self.box.root / "work")), "the task runs")
        self.finish(self.start(self.repository))
        wait_until(lambda: (git_dir / "packed-refs").exists() and "ez/r150" in (git_dir / "packed-refs").read_text(), "branches are packed")
        git(self.repository, "branch", "go")
        self.finish(live)
        self.finish(self.start(self.address))  # a new repository brings the next pass forward
        wait_until(lambda: loose_run_branches(git_dir) < 5, "the loose files are gone")
        self.assertEqual(branches(self.repository), before - {"ez/r100"} | {"ez/r1", "ez/r2"})

    def test_a_mirror_loses_only_old_branches_of_removed_runs_and_no_object(self) -> None:
        mirror = self.make_mirror()
        add_run_branches(mirror, "origin/main", range(1, 2))
        add_run_branches(mirror, "origin/main", range(100, 350))
        add_run_branches(mirror, "origin/main", range(400, 401), days_ago=2)
        before = objects(mirror)
        self.start_worker()
        self.finish(self.start(self.address, "head -c 5000000 /dev/urandom > large"))
        wait_until(lambda: branches(mirror) == {"ez/r1", "ez/r2", "ez/r400"}, "old branches are gone")
        large = git(mirror, "rev-parse", "ez/r2:large").strip()
        wait_until(lambda: not (mirror / "objects" / large[:2] / large[2:]).exists(), "objects are packed")
        self.assertLess(before | {large}, objects(mirror))
        self.assertIn("large", json.dumps(self.server.call("GET", "/v1/runs/r2/changes")))

    def test_packs_are_joined_with_their_unnamed_objects_but_not_during_a_backup(self) -> None:
        mirror = self.make_mirror()
        for first in range(100, 300, 40):
            add_run_branches(mirror, "origin/main", range(first, first + 40))
        before, packs = objects(mirror), set(mirror.glob("objects/pack/*.pack"))
        with packing_held(mirror):
            self.assertIn("backed up", ez("clean", self.address, "--unmerged", data=self.box.data).stderr)
            self.assertEqual(set(mirror.glob("objects/pack/*.pack")), packs)
        self.assertGreaterEqual(len(packs), 5)
        self.assertEqual(ez("clean", self.address, data=self.box.data).stderr, "")
        self.assertEqual((len(list(mirror.glob("objects/pack/*.pack"))), objects(mirror), branches(mirror)), (1, before, set()))
        git(mirror, "fsck", "--full")

    def test_slowly_a_cache_a_joint_repository_and_its_lender_are_packed_beside_runs(self) -> None:
        need_namespaces()
        (self.repository / "part").mkdir()
        (self.repository / "part/file").write_text("x")
        git(self.repository, "add", ".")
        git(self.repository, "commit", "-qm", "part")
        elsewhere = Sandbox()
        self.addCleanup(elsewhere.close)
        self.addCleanup(FarWorker(self.server, elsewhere.root / "far").close)
        folder = self.address + "#main:part"
        for number in range(8):
            git(self.repository, "commit", "-q", "--allow-empty", "-m", "news")
            run = self.start(folder, f"cat file; head -c {5_000_000 if number == 0 else 10} /dev/urandom > large")
            while self.server.run(run)["state"] == "running":
                ez("clean", self.address, data=self.box.data).check_returncode()
            self.finish(run)
        packed = [paths_in(elsewhere.root, "**/*-sha1.git")[0], next(self.box.data.glob("mirrors/joint-*.git"))]
        wait_until(lambda: all(int(git(one, "count-objects").split()[2]) < 4000 for one in packed), "both are packed", 180, 1)
        self.finish(self.start(folder))
        with packing_held(packed[1]):
            git(packed[1], "fsck", "--full")

    def test_a_mirror_with_packed_branches_fetches_commits_and_tags(self) -> None:
        git(self.repository, "tag", "-am", "one", "v1")
        mirror = self.make_mirror()
        add_run_branches(mirror, "origin/main", range(100, 103))
        git(mirror, "pack-refs", "--all")
        git(self.repository, "commit", "-q", "--allow-empty", "-m", "news")
        git(self.repository, "tag", "v2")
        self.make_mirror()
        self.assertEqual(git(mirror, "rev-parse", "origin/main", "v1", "v2"), git(self.repository, "rev-parse", "main", "v1", "v2"))
        self.assertEqual(len(branches(mirror)), 3)
        git(mirror, "fsck", "--full")

    def test_a_packed_branch_named_ez_still_moves_the_runs_branch_aside(self) -> None:
        git(self.repository, "branch", "ez")
        git(self.repository, "pack-refs", "--all")
        self.start_worker()
        self.finish(self.start(self.repository))
        self.assertEqual(git(self.repository, "show", "ez-r1:one"), "r1\n")

    def test_a_version_that_left_memory_is_shown_resolved_retried_and_run(self) -> None:
        first = "name: w\ntasks: [{id: t, run: echo 1 > $EZ_OUTPUT}]\n"
        self.server.register(first)
        self.server.call("POST", f"/v1/runs/{self.server.start_run('w')}/cancel", {})
        for _ in range(18):  # more than the cache holds
            self.server.register("name: w\ntasks:\n" + "".join(f"- {{id: t{n}, run: echo {os.urandom(5000).hex()}}}\n" for n in range(20)))
        self.server.stop()
        self.server.start()
        self.start_worker()
        self.assertEqual(self.server.call("GET", "/v1/workflows/w?version=1")["source"], first)
        self.assertEqual(self.server.call("POST", "/v1/workflows/resolve", {"source": first})["version"], 1)
        ez("retry", "r1", data=self.box.data).check_returncode()
        self.server.call("POST", "/v1/runs", {"workflow": "w", "version": 1})
        self.assertEqual([self.server.wait_for_run(run)["tasks"][0]["output"] for run in ("r2", "r3")], [1, 1])
        ez("export", "--all", "--output", "all.ez", data=self.box.data, cwd=self.box.root).check_returncode()
