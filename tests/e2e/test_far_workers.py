"""Workers that share no folder and no network with the server."""
import os
import shutil
import subprocess
import threading
import unittest
from typing import Any

from far_worker import FarWorker
from harness import SOAK, Problem, Server, ez, git, wait_until
from repository_case import LARGE, RepositoryCase, add_large, add_module, branches, commit, large_path, pointer
from secure_server import SecureServer

MERGE_PASSED = r'"merge_check":\s*\{[^}]*"passed":\s*true'


def on(worker: str, run: str, **more: object) -> dict:
    return {"agent": {"capabilities": [worker]}, "run": run, **more}


class FarWorkersTest(RepositoryCase):
    def setUp(self) -> None:
        super().setUp()
        self.serve(agents=0)

    def test_two_workers_build_on_each_other_and_keep_a_cache(self) -> None:
        commit(self.app, {"noise": os.urandom(300_000).hex()})
        git(self.app, "tag", "-am", "one", "v1")
        (self.app / ".git/info/exclude").write_text("scratch\n")
        # Another repository under the very same path must not be taken for the run's.
        workers = [self.far("east", f"git init -q {self.app}"), self.far("west")]
        tasks = (on("east", "git describe; echo a > a; touch scratch", verify="test -f a"), on("west", "echo b > b"),
                 on("west", "cat a b > c", dependencies=["t0", "t1"]), on("east", "grep b c", dependencies=["t2"], workspace="read"))
        self.play(self.app, *tasks)
        self.assertEqual((self.changed(self.app, "ez/r1"), branches(self.app)), (["a", "b", "c"], ["ez/r1", "main"]))
        git(self.app, "fsck", "--strict")
        for worker in workers:
            self.assertTrue(300_000 < worker.received < 450_000, worker.received)
            self.assertEqual([branches(cache) for cache in worker.home.glob("data/agents/*/repositories/*.git")], [[]])

    def test_the_final_check_finds_the_merge_that_broke_it_and_a_stale_lock_stops_no_push(self) -> None:
        self.far("east")
        lock = self.app / ".git/refs/heads/ez/r1.lock"
        lock.parent.mkdir()
        lock.touch()
        os.utime(lock, (0, 0))
        run = self.start(self.app, {"run": "touch a", "verify": "test -f a"}, {"run": "rm a", "dependencies": ["t0"]},
                         {"run": "touch c", "dependencies": ["t1"]}, gate="true")
        wait_until(lambda: self.server.run(run)["tasks"][0].get("final_check"), "the verdict")
        self.assertEqual(self.server.run(run)["tasks"][0]["final_check"]["broken_by"], "t1")

    def test_addresses_and_several_repositories(self) -> None:
        api, _ = self.host.make("api")
        self.far("east")
        self.play(self.url, "touch made")
        self.ez("fetch", "r1", cwd=self.app)
        self.play({"app": self.url, "api": api}, {"run": "touch app/a api/b", "verify": "test -f api/b"})
        self.assertEqual((self.changed(self.app, "ez/r1"), self.changed(api, "ez/r2")), (["made"], ["b"]))

    def test_the_check_of_each_repository_is_protected(self) -> None:
        commit(self.app, {"check.sh": "test -f made"})
        self.far("east")
        judged = {"verify": "cd app && sh ./check.sh", "protect": ["golden/"]}
        self.play({"app": self.url}, {"run": "touch app/made", **judged})
        run = self.start({"app": self.url}, {"run": "echo true > app/check.sh", **judged})
        wait_until(lambda: self.server.run(run)["tasks"][0]["state"] in ("conflict", "failed", "succeeded"), "the verdict")
        self.assertEqual(self.server.run(run)["tasks"][0]["error"]["code"], "REVIEW_NEEDED")

    def test_failed_work_reaches_the_server_and_the_next_attempt(self) -> None:
        self.far("east")
        script = "if [ $EZ_ATTEMPT = 1 ]; then echo half > a; exit 1; fi; git show ez/r1.tasks/t0.1:a > b"
        self.play(self.app, {"run": script, "retry": {"max_attempts": 2, "backoff": "10ms"}})
        self.assertEqual(git(self.app, "show", "ez/r1.tasks/t0.1:a", "ez/r1:b"), "half\nhalf\n")

    def move_branch_before_the_merge_arrives(self, worker: FarWorker, files: dict[str, str]) -> None:
        pushes = iter(range(100))

        def cuts(line: bytes, answered: bool) -> bool:
            if b"receive-pack" in line and not answered and next(pushes) == 1:
                git(self.app, "switch", "-qc", "shared")
                commit(self.app, files)
                git(self.app, "switch", "-q", "main")
            return False

        worker.cuts = cuts

    def test_a_branch_that_moved_is_merged_and_checked_again(self) -> None:
        self.move_branch_before_the_merge_arrives(self.far("east"), {"theirs": ""})
        self.play(self.app, {"run": "touch ours", "verify": "ls"}, branch="shared")
        self.assertEqual(self.changed(self.app, "shared"), ["ours", "theirs"])
        self.assertIn("theirs", self.ez("logs", "r1"))

    def test_environments_and_resolvers_work_in_the_cache(self) -> None:
        self.move_branch_before_the_merge_arrives(self.far("east"), {"README.md": "theirs\n"})
        self.play(self.app, {"run": "echo ours > README.md", "verify": "test -f ~/tool"}, branch="shared",
                  environment={"setup": "touch ~/tool"}, resolver={"run": "echo both > README.md"})
        self.assertEqual(git(self.app, "show", "shared:README.md"), "both\n")

    def test_a_worker_with_a_certificate_needs_no_token(self) -> None:
        self.server.stop()
        self.server = SecureServer(self.data, wrapper=self.server.wrapper, extra=["--tls", "auto"])
        self.addCleanup(self.server.stop)
        self.server.start()
        self.far("east", f"unset EZ_TOKEN; export EZ_JOIN_TOKEN={self.ez('tls', 'invite', 'east')}")
        self.play(self.app, "touch made")
        self.assertEqual(self.changed(self.app, "ez/r1"), ["made"])

    def test_a_person_settles_a_conflict_at_the_server(self) -> None:
        self.move_branch_before_the_merge_arrives(self.far("east"), {"README.md": "theirs\n"})
        run = self.start(self.app, "echo ours > README.md", branch="shared")
        wait_until(lambda: self.server.run(run)["tasks"][0]["state"] == "conflict", "the conflict")
        git(self.app, "switch", "-q", self.server.run(run)["tasks"][0]["branch"])
        git(self.app, "merge", "-q", "-Xours", "shared")
        self.ez("approve", run, "t0")
        self.finish(run)
        self.assertEqual(git(self.app, "show", "shared:README.md"), "ours\n")

    def test_large_files_and_submodules_travel(self) -> None:
        for name in ("lib", "absent"):
            module = self.host.make(name)[0]
            commit(module, {"name": name})  # made within one second, the two would have the same commits
            add_large(module, "deep.bin", "deep")
            add_module(self.app, str(self.near / name), name)
        shutil.rmtree(self.app / ".git/modules/lib/lfs", ignore_errors=True)  # there when git-lfs is set up
        shutil.copytree(self.near / "lib/.git/lfs", self.app / ".git/modules/lib/lfs")
        subprocess.run(["rm", "-rf", ".git/modules/absent", "absent/.git"], cwd=self.app, check=True)
        git(self.app, "config", "--remove-section", "submodule.absent")
        add_large(self.app, "logo.bin")
        self.far("east")
        self.far("west")
        self.play(self.app, on("east", f"grep -x deep lib/deep.bin; test $(wc -c < logo.bin) = {len(LARGE)}; printf fresh > new.bin",
                               verify="grep -x fresh new.bin"), on("west", "grep -x fresh new.bin", dependencies=["t0"]))
        self.assertEqual(large_path(self.app / ".git", "fresh").read_text(), "fresh")
        self.assertIn("absent is empty", self.ez("logs", "r1"))

    def test_a_large_file_that_a_killed_worker_changed_is_kept(self) -> None:
        add_large(self.app, "logo.bin")
        worker = self.far("east")
        run = self.start(self.app, "if [ $EZ_ATTEMPT = 1 ]; then printf half > logo.bin; echo $((6 * 7))done; tail -f /dev/null; fi")
        wait_until(lambda: "42done" in ez("logs", run, data=self.data).stdout, "the change")
        worker.kill()
        worker.start()
        self.finish(run)
        self.assertEqual(git(self.app, "show", "ez/r1.tasks/t0.1:logo.bin"), pointer("half"))

    def test_repositories_as_people_have_them(self) -> None:
        self.far("east")
        commit(self.app, {"README.md": "second\n", "deep/file": ""})
        git(self.app, "config", "uploadpack.allowFilter", "true")
        clones = {"shallow": "--depth=1", "partial": "--filter=blob:none", "sparse": "--sparse", "bare": "--bare",
                  "crlf": "-ccore.autocrlf=true", "signed": "-ccommit.gpgSign=true"}
        for name, option in clones.items():
            git(self.near, "clone", "-q", option, f"file://{self.app}", name)
        git(self.app, "worktree", "add", "-qb", "ez", "../linked")
        hook = self.app / ".git/hooks/pre-receive"
        hook.write_text("#!/bin/sh\nexit 1\n")
        hook.chmod(0o755)
        git(self.near, "init", "-qb", "main", "--object-format=sha256", "long")
        commit(self.near / "long", {"README.md": "second\n", "deep/file": ""})
        for name in (*clones, "linked", "long", "app/deep"):
            with self.subTest(name):
                view = self.play(self.near / name, "git log --oneline; test -f deep/file; grep -x second README.md > made")
                self.assertEqual(self.changed(self.near / name, view["branch"]), ["made"])

    def kill_at(self, worker: FarWorker, process: FarWorker | Server, call: tuple[bytes, int, bool], *workflow: Any) -> str:
        step, number, after = call
        seen, reached, killed = iter(range(1000)), threading.Event(), threading.Event()

        def cuts(line: bytes, answered: bool) -> bool:
            if step not in line or answered != after or next(seen) != number:
                return False
            reached.set()
            return killed.wait(60)

        worker.cuts = cuts
        commit(self.app, {"new": os.urandom(8).hex()})
        run = self.start(*workflow)
        self.assertTrue(reached.wait(60))
        process.kill()
        killed.set()
        return run

    def test_a_merge_whose_repeated_check_fails_has_not_passed(self) -> None:
        worker = self.far("east")
        task = {"run": "echo once >> made", "verify": "test ! -e broken", "retry": {"max_attempts": 3}}
        run = self.kill_at(worker, worker, (b"receive-pack", 1, True), self.app, task)
        git(self.app, "checkout", "-q", "ez/r1")
        commit(self.app, {"broken": ""})
        git(self.app, "checkout", "-q", "main")
        worker.start()
        [shown] = self.finish(run, "failed")["tasks"]
        self.assertEqual((shown["state"], shown["attempt"], shown["error"]["code"]), ("failed", 1, "VERIFY_FAILED"))
        self.assertEqual(git(self.app, "show", "ez/r1:made"), "once\n")
        self.assertNotIn("merge: passed", self.ez("proof", run))  # it names the merge, which is on the branch

    def survive(self, worker: FarWorker, victim: str, call: tuple[bytes, int, bool]) -> None:
        process = worker if victim == "worker" else self.server
        run = self.kill_at(worker, process, call, {"app": self.app}, {"run": "echo once >> app/made", "verify": "test -f app/made"})
        process.start()
        branch = self.finish(run)["branch"]
        self.assertEqual(git(self.app, "show", branch + ":made"), "once\n")
        self.assertEqual(git(self.app, "rev-list", "--count", "main.." + branch), "1\n")
        self.assertRegex(self.ez("proof", run, "--json"), MERGE_PASSED)

    def test_a_kill_at_any_step_merges_the_work_once(self) -> None:
        worker = self.far("east")
        steps = [(b"receive-pack", 0, True), (b"receive-pack", 1, True)]
        if SOAK:
            calls = ((b"/refs", 0), (b"upload-pack", 0), (b"receive-pack", 0), (b"/refs", 1), (b"receive-pack", 1), (b"/parts", 0))
            steps = [(*call, after) for call in calls for after in (False, True)]
        for step in steps:
            for victim in ("worker", "server"):
                with self.subTest(victim=victim, step=step):
                    self.survive(worker, victim, step)
        git(self.app, "fsck", "--strict")

    def test_a_lease_writes_only_its_own_branches_and_only_while_it_lives(self) -> None:
        self.start(self.app, {"run": "true", "timeout": {"heartbeat": "10m"}})
        agent = self.server.call("POST", "/v1/agents", {"name": "by-hand", "type": "exec", "capacity": 1})["agent"]
        [item] = self.server.call("POST", "/v1/work", {"agent": agent, "want": 1, "wait_ms": 20_000})["tasks"]
        key, head = item["workspace"]["key"], item["workspace"]["base"]
        pack = subprocess.check_output(["git", "pack-objects", "-q", "--stdout"], input=b"", cwd=self.app)

        def push(ref: str, **headers: str) -> bytes:
            line = f"{'0' * 40} {head} refs/{ref}\0 report-status".encode()
            return self.server.call("POST", "/v1/work/repository/git-receive-pack", headers={"Ez-Lease-Key": key, **headers},
                                    raw=b"%04x%b0000%b" % (len(line) + 4, line, pack))

        own = "heads/ez/r1.tasks/t0.1"
        for ref in ("heads/main", "heads/ez/r1", "heads/ez/r1.tasks/t00.1", "tags/v1"):
            self.assertRaisesRegex(Problem, "PERMISSION_DENIED", push, ref)
        self.assertRaisesRegex(Problem, "PERMISSION_DENIED", push, own, Authorization="Bearer " + key)
        for code, method, path in (("REQUEST_INVALID", "POST", "git-receive-pack"), ("BLOB_MISMATCH", "PUT", "lfs/" + "a" * 64)):
            self.assertRaisesRegex(Problem, code, self.server.call, method, "/v1/work/repository/" + path,
                                   headers={"Ez-Lease-Key": key}, raw=b"nonsense")
        self.assertIn(b"ok refs/", push(own))
        result = {name: item[name] for name in ("run", "task", "attempt", "fence")} | {"outcome": "failed"}
        self.server.call("POST", "/v1/work", {"agent": agent, "want": 0, "results": [result]})
        self.assertRaisesRegex(Problem, "LEASE_STALE", push, own + "-late")
        self.assertEqual(branches(self.app), ["ez/r1.tasks/t0.1", "main"])


if __name__ == "__main__":
    unittest.main()
