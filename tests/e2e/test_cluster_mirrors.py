"""The mirrors of a cluster are caches: what a new leader restores, what the store holds, and how other mirrors get there."""
import hashlib
import json
import os
import shutil
import unittest
from pathlib import Path

from clusters import ClusterCase, Member
from harness import EZ, Problem, Server, ez, git, make_repository, wait_until
from mirror_packing import packing_held

WORKER = ("--agents", "1", "--agent-types", "exec")
DAY = 24 * 3600


def around_approval(place: str, first: str = "echo hello > greeting", last: str = "grep hello greeting > copy") -> str:
    return (f"name: around\n{place}\ntasks:\n  - {{id: first, run: {json.dumps(first)}}}\n  - {{id: ask, dependencies: [first], approval: {{}}}}\n"
            f"  - {{id: last, dependencies: [ask], run: {json.dumps(last)}}}\n")


def mirror_of(member: Member, run: str = "r1") -> Path:
    return Path(member.ez("fetch", run, "--where").strip())


class MirrorCase(ClusterCase):
    def setUp(self) -> None:
        super().setUp()
        self.shop = make_repository(self.cluster.root / "shop")
        self.place = f"repository: file://{self.shop}"

    def member(self, *options: str) -> Member:
        return self.cluster.add(*options).start().wait()

    def replace(self, member: Member, *options: str) -> Member:
        member.stop()
        member.wipe()
        return self.member(*options)

    def begin(self, member: Member, source: str) -> str:
        run = member.start_run(source)
        view = wait_until(lambda: ((now := member.call("GET", f"/v1/runs/{run}"))["waiting_for_person"] or now["finished_at"]) and now, "a merge")
        self.assertIsNone(view["finished_at"], view)
        return run

    def finish(self, member: Member, run: str) -> None:
        wait_until(lambda: member.call("GET", f"/v1/runs/{run}")["waiting_for_person"], "the question")
        member.ez("approve", run, "ask")
        view = member.wait_for_run(run)
        self.assertEqual(view["state"], "succeeded", view)

    def stored(self, what: str, condition: str = "true") -> int:
        return int(self.postgres.query(f"SELECT coalesce({what}, 0) FROM {self.schema}.entries WHERE key LIKE 'piece/mirrors/%' AND {condition}"))

    def sync(self, member: Member, **more: str) -> dict:
        return member.call("POST", "/v1/mirrors/sync", {"repository": f"file://{self.shop}", **more})


class Caches(MirrorCase):
    def test_joint_work_and_large_files_are_stored_encrypted(self) -> None:
        security = self.cluster.root / "security.yaml"
        security.write_text("encryption: {at_rest: true}\n")
        self.cluster.options += ["--security", str(security), *WORKER]
        (self.shop / ".gitattributes").write_text("*.bin filter=lfs -text\n")
        git(self.shop, "add", "-A")
        git(self.shop, "commit", "-qm", "large files")
        api = make_repository(self.cluster.root / "api")
        first = self.member()
        run = self.begin(first, around_approval(f"repositories: {{shop: 'file://{self.shop}', api: 'file://{api}'}}",
                                                "echo a-large-file > shop/a.bin; echo one > api/one", "grep a-large-file shop/a.bin >> api/one"))
        self.assertGreater(self.stored("count(*)"), 3)
        self.assertEqual(self.stored("count(*)", "(value LIKE '%a-large-file%' OR value LIKE '%refs/%')"), 0)
        shutil.rmtree(self.shop)
        second = self.replace(first)
        self.assertEqual(len(second.call("GET", f"/v1/runs/{run}/changes")["files"]), 2)
        self.finish(second, run)
        large = hashlib.sha256(b"a-large-file\n").hexdigest()
        self.assertEqual(len(list(second.data.glob(f"mirrors/shop-*/lfs/objects/*/*/{large}"))), 1)
        self.assertEqual(ez("fetch", run, "api", data=second.data, cwd=api).stderr, "")
        self.assertEqual(git(api, "show", f"ez/{run}:one"), "one\na-large-file\n")

    def test_a_rollback_is_stored_and_an_old_leaders_changes_are_not(self) -> None:
        first, second = self.member(*WORKER), self.member()
        self.finish(first, self.begin(first, around_approval(self.place)))
        outdated = mirror_of(first)
        self.assertIn("is not the leader's", ez("rollback", "r1", data=second.data).stderr)
        first.stop()
        self.assertIs(self.cluster.leader(), second)
        git(outdated, "branch", "late", "ez/r1")
        git(outdated, "branch", "-f", "ez/r1", "ez/r1^")
        undone = json.loads(second.ez("rollback", "r1", "--json"))["after"]
        second.stop()
        self.assertEqual(git(mirror_of(first.start().wait()), "branch", "--format=%(refname) %(objectname)"), f"refs/heads/ez/r1 {undone}\n")
        for wrong in ({"probe": "../x"}, {"repository": ""}):
            with self.assertRaises(Problem) as refused:
                self.sync(first, **wrong)
            self.assertEqual(refused.exception.status, 400)


class Upkeep(MirrorCase):
    def later(self, days: int, *options: str) -> Member:
        """A new member whose clock is ahead."""
        member = self.cluster.add(*options)
        member.shift_clock(days * DAY)
        return member.start().wait()

    def test_layers_are_joined_above_a_large_base(self) -> None:
        (self.shop / "large").write_bytes(os.urandom(9 << 20))
        git(self.shop, "add", "-A")
        git(self.shop, "commit", "-qm", "large")
        first = self.member()
        self.begin(first, f"name: asks\n{self.place}\ntasks: [{{id: ask, approval: {{}}}}]\n")
        mirror, commits = mirror_of(first), []
        for n in range(130):
            commits.append(git(mirror, "commit-tree", "-m", str(n), "-p", "origin/main", "origin/main^{tree}").strip())
            git(mirror, "branch", "-f", f"b{n % 120}", commits[-1])
            self.sync(first)
        wait_until(lambda: self.stored("count(*)", "length(value) < 100000") < 55, "compaction", pause_s=0.2)
        self.assertLess(self.stored("sum(length(value))"), 10 << 20)
        refs = git(mirror, "for-each-ref")
        restored = mirror_of(self.replace(first))
        self.assertEqual(git(restored, "for-each-ref"), refs)
        with packing_held(restored):
            git(restored, "fsck", *commits)

    def test_work_leaves_the_store_after_its_branch_and_its_run_and_then_the_mirror_does(self) -> None:
        first = self.member(*WORKER)
        self.finish(first, self.begin(first, around_approval(self.place, "head -c 600000 /dev/urandom > noise", "true")))
        first.ez("clean", f"file://{self.shop}", "--unmerged")
        first.stop()
        second = self.later(9)
        self.assertEqual(git(mirror_of(second), "branch"), "")
        self.assertGreater(len(second.call("GET", "/v1/runs/r1/bundle")), 600_000)
        second.stop()
        third = self.later(9, "--retain-days", "1")
        wait_until(lambda: self.stored("sum(length(value))") < 10_000, "a smaller base", 180, 0.5)
        self.assertGreater(self.stored("count(*)"), 0)
        third.stop()
        last = self.later(90)
        wait_until(lambda: self.stored("count(*)") == 0, "the removal of the mirror", 180, 0.5)
        last.stop()
        self.sync(first.start().wait())
        self.assertEqual(list(first.data.glob("mirrors/*.git")), [])
        self.finish(first, self.begin(first, around_approval(self.place)))

    def test_a_lost_object_is_named_and_a_current_mirror_replaces_it(self) -> None:
        first = self.member(*WORKER)
        self.begin(first, around_approval(self.place))
        self.postgres.query(f"DELETE FROM {self.schema}.entries WHERE key LIKE 'object/mirrors/%'")
        first.stop()
        second = self.member()
        with self.assertRaisesRegex(Problem, "mirrors/shop-.* is missing"):
            second.start_run(around_approval(self.place))
        wait_until(lambda: "cannot be restored" in str(second.call("GET", "/v1/health")), "the finding")
        health = ez("health", data=second.data)
        self.assertEqual(health.returncode, 1)
        self.assertRegex(health.stdout, "mirror +shop-.* is missing")
        second.stop()
        self.sync(first.start().wait())
        self.finish(self.replace(first, *WORKER), "r1")


class Moves(MirrorCase):
    def test_a_single_servers_mirrors_move_in(self) -> None:
        single, file = Server(self.cluster.data, agents=1, extra=["--agent-types", "exec"]).start(), str(self.cluster.root / "runs.ezx")
        self.addCleanup(single.stop)
        run = single.start_run(single.register(around_approval(self.place))["name"])
        wait_until(lambda: single.run(run)["waiting_for_person"], "a merge")
        single.stop()
        self.assertEqual(ez("export", "--all", "-o", file, data=single.data).returncode, 0)
        mirror, = single.data.glob("mirrors/*.git")
        unnamed = git(mirror, "commit-tree", "-m", "on no branch", "ez/r1^{tree}").strip()
        first = self.cluster.add()
        shutil.copytree(single.data / "mirrors", first.data / "mirrors")
        first.start().wait().ez("import", file)
        second = self.replace(first, *WORKER)
        self.finish(second, run)
        with packing_held(restored := mirror_of(second)):
            git(restored, "fsck", unnamed)

    @unittest.skipUnless(os.environ.get("EZ_PREVIOUS"), "needs the previous version")
    def test_leaders_of_both_versions_take_turns_on_a_shared_volume(self) -> None:
        volume = self.cluster.root / "volume"
        volume.mkdir()
        old, new = self.cluster.add(*WORKER), self.cluster.add(*WORKER)
        old.command[0] = os.environ["EZ_PREVIOUS"]
        for member in (old, new):
            member.data.mkdir()
            (member.data / "mirrors").symlink_to(volume)
            member.start().wait()
        runs = [self.begin(old, around_approval(self.place))]
        for leader in (new, old, new, old):
            leader.ez("cluster", "step-down")
            self.assertIs(self.cluster.leader(), leader)
            self.finish(leader, runs[-1])
            runs.append(self.begin(leader, around_approval(self.place)))
        new.stop()
        old.stop()
        old.command[0] = EZ
        old.log.write_text("")
        old.start().wait()
        wait_until(lambda: "all mirrors are stored" in old.log.read_text(), "the upload")
        shutil.rmtree(volume)
        last = self.replace(old, *WORKER)
        self.finish(last, runs[-1])
        self.assertEqual([git(mirror_of(last), "show", f"ez/{run}:copy") for run in runs], ["hello\n"] * 5)


if __name__ == "__main__":
    unittest.main()
