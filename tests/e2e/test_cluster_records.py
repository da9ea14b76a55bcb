"""What a cluster records of itself: one audit chain, its availability, and what its store has lost."""
import json
import os
import shutil
import unittest
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

from clusters import ASKS, STALE, ClusterCase, Member, started
from harness import EZ, Problem, ez, make_repository, wait_until
from seaweed import Seaweed

PREVIOUS = os.environ.get("EZ_PREVIOUS", "")


def records(member: Member, action: str) -> list[dict]:
    return [one for one in reversed(member.all_items("/v1/audit")) if one["action"] == action]


def act(member: Member, name: str) -> None:
    member.call("POST", "/v1/workflows", {"source": ASKS}, {"X-Request-Id": name})


def acts(member: Member) -> list[str]:
    """A request that was sent again has a record for each time."""
    return list(dict.fromkeys(one["request_id"] for one in records(member, "workflow.write")))


def finish_a_run(member: Member) -> str:
    run = member.start_run(ASKS)
    member.ez("approve", run, "ask")
    member.wait_for_run(run)
    return run


class RecordsCase(ClusterCase):
    def single_server(self) -> Member:
        single = Member(self.cluster.root, "single", [])
        single.command = [word for word in single.command if word not in ("--node", "single")]
        self.addCleanup(single.kill)
        return single

    def verdict(self, member: Member) -> dict:
        verdict = member.call("GET", "/v1/audit/verification")
        self.assertEqual(verdict["findings"], [])
        return verdict

    def exported(self, member: Member, *options: str) -> str:
        """Verified by the public key alone."""
        key, file = self.cluster.root / "audit.pub", self.cluster.root / "audit.jsonl"
        key.write_text(self.verdict(member)["public_key"])
        member.ez("audit", "export", "-o", str(file), *options)
        member.ez("audit", "verify", str(file), "--key", str(key))
        return file.read_text()

    def keys(self, prefix: str) -> int:
        return int(self.postgres.query(f"select count(*) from {self.schema}.entries where key like '{prefix}%'"))


class OneChain(RecordsCase):
    def test_records_and_downtime_outlive_the_leader_and_its_disk(self) -> None:
        self.cluster.start(2)
        act(self.cluster.leader(), "first")
        before = self.verdict(self.cluster.leader())
        self.cluster.leader().ez("cluster", "step-down")
        leader, [follower] = self.cluster.leader(), self.cluster.followers()
        leader.ez("account", "add", "ci", "--service", "--role", "admin")
        leader.ez("key", "create", "ci")
        leader.wipe()
        self.assertEqual([one["member"] for one in records(follower, "key.create")], [leader.name])
        self.assertEqual(acts(follower), ["first"])
        self.assertIn("key.create", follower.ez("audit", "report"))
        follower.ez("audit", "verify", "--checkpoint", before["checkpoint"])
        self.assertEqual(self.verdict(follower)["public_key"], before["public_key"])
        self.assertIn("key.create", self.exported(follower))
        [availability] = (one for one in follower.call("GET", "/v1/report")["figures"] if one["name"] == "availability")
        self.assertTrue(0 < availability["value"] < 0.99, availability)
        wait_until(lambda: b'ez_cluster_members{state="missing"} 1' in follower.call("GET", "/metrics"), "the gauge")

    def test_a_change_in_the_store_is_found_and_stays(self) -> None:
        [member] = self.cluster.start(1)
        for name in "abc":
            act(member, name)
            last = self.verdict(member)["signed_up_to"]
        entries = f"{self.schema}.entries"
        self.postgres.query(f"delete from {entries} where key = 'audit/open/{last:020}'")
        self.assertIn("the end is cut off", ez("audit", "verify", data=member.data).stdout)
        self.postgres.query(f"update {entries} set value = 'x' where key = 'audit/open/{last - 2:020}'; delete from {entries} where key = 'audit/head'")
        act(member, "d")
        said = ez("audit", "verify", data=member.data)
        self.assertEqual(said.returncode, 6)
        self.assertRegex(said.stdout, f"(?s)record {last - 2} is missing.*head damaged")
        self.assertEqual(acts(member), ["b", "d"])

    def test_the_chain_of_a_single_server_moves_in_and_a_changed_one_is_reported(self) -> None:
        single = self.single_server().start().wait()
        act(single, "alone")
        before = self.verdict(single)
        single.stop()
        first, second = self.cluster.add(), self.cluster.add()
        for member in (first, second):
            shutil.copytree(single.data / "audit", member.data / "audit")
            shutil.copy(single.data / "audit.key", member.data)
        first.start().wait().ez("audit", "verify", "--checkpoint", before["checkpoint"])
        [file] = second.data.glob("audit/*.jsonl")
        file.write_text(file.read_text().replace("alone", "forged"))
        second.start().wait()
        wait_until(lambda: "its own records damaged" in ez("audit", "verify", data=first.data).stdout, "the finding")

    def test_members_write_at_once_and_each_record_is_copied_once(self) -> None:
        settings = self.cluster.root / "security.yaml"
        settings.write_text("audit: {reads: true}\n")
        self.cluster.options += ["--security", str(settings)]
        members = self.cluster.start(3)

        def read(member: Member) -> None:
            for n in range(900):
                member.call("GET", "/v1/runs", None, {**STALE, "X-Request-Id": f"{member.name}-{n}"})
            member.kill()
        with ThreadPoolExecutor() as pool:
            list(pool.map(read, members))
        for member in members:
            member.start().wait()
        written = sorted(one["request_id"] for member in members for file in member.data.glob("audit/*.jsonl")
                         for one in map(json.loads, file.read_text().splitlines()) if one.get("action") == "run.read")
        self.assertEqual(len(set(written)), 2700)
        wait_until(lambda: self.keys("audit/segment/") and len(records(members[0], "run.read")) >= len(written), "a segment and all records")
        self.assertEqual(sorted(one["request_id"] for one in records(members[0], "run.read")), written)
        self.exported(members[0])

    @unittest.skipUnless(PREVIOUS, "EZ_PREVIOUS=$(scripts/build-previous) runs it")
    def test_a_rolling_upgrade_brings_in_the_earlier_chains(self) -> None:
        first, second = self.cluster.add(), self.cluster.add()
        for member in (first, second):
            member.command[0] = PREVIOUS
            member.start().wait()
        act(first, "on-first")
        first.stop()
        act(second, "on-second")
        first.command[0] = EZ
        first.start().wait()
        second.stop()
        self.assertEqual((acts(first), self.verdict(first)["missing_members"]), (["on-first"], [second.name]))
        second.command[0] = EZ
        second.start().wait()
        wait_until(lambda: acts(first) == ["on-first", "on-second"], "both chains")
        self.assertNotIn("missing_members", self.verdict(first))
        for member in (first, second):
            member.ez("audit", "verify", str(member.data / "audit"))


class Years(RecordsCase):
    def age(self, member: Member, settings: str, closed: Callable[[], int]) -> None:
        """One act on each of several days; `closed` counts the segments that were closed."""
        member.data.mkdir()
        (member.data / "security.yaml").write_text(settings)
        for number, day in enumerate((0, 2, 300, 410)):
            member.stop()
            member.shift_clock(day * 86400)
            member.start().wait()
            if number < 3:
                wait_until(lambda: closed() >= number, "a closed segment")
                self.assertIn("no audit record has been archived", ez("audit", "export", "--archive", data=member.data).stderr)
            act(member, f"day-{day}")
        wait_until(lambda: acts(member) == ["day-2", "day-300", "day-410"], "the expiry")
        self.assertIn("day-2", self.exported(member))
        self.assertIn("deleted" if settings else "archived", records(member, "audit.expire")[-1]["reason"])
        if settings:
            self.assertRaisesRegex(Problem, "WRONG_STATE", member.call, "GET", "/v1/audit/export?part=archive")
        else:
            self.assertIn("day-0", self.exported(member, "--archive"))

    def test_a_single_server_packs_and_archives(self) -> None:
        single = self.single_server()
        self.age(single, "", lambda: self.verdict(single) and len(list(single.data.glob("audit/0*"))) - 1)
        single.ez("audit", "verify", str(single.data / "audit/archive"))
        [packed] = wait_until(lambda: list(single.data.glob("audit/*.zst")), "a packed file")
        packed.write_bytes(packed.read_bytes()[:-9])
        self.assertIn(f"{packed.name}:1: ", ez("audit", "verify", data=single.data).stdout)

    def test_no_wait_depends_on_the_wall_clock(self) -> None:
        """A deadline that the system sees a day later is what setting the clock back makes of it."""
        single = self.single_server()
        single.shift_clock(86400)
        run = single.start().wait().start_run("name: waits\ntasks: [{id: a, wait: {for: 1s}}]\n")
        # Without a request, which would wake the engine.
        wait_until(lambda: '"run finished"' in single.tail(), "the end of the run")
        self.assertEqual(single.call("GET", f"/v1/runs/{run}")["state"], "succeeded")

    def test_a_cluster_archives(self) -> None:
        self.age(self.cluster.add(), "", lambda: self.keys("audit/segment/"))

    def test_a_cluster_deletes_when_it_is_told_to(self) -> None:
        self.age(self.cluster.add(), "audit: {keep: 400d}\n", lambda: self.keys("audit/segment/"))
        wait_until(lambda: self.keys("object/audit/") == self.keys("audit/segment/"), "the removal of the object")


class StandbyBehind(RecordsCase):
    def test_the_cluster_goes_on_says_what_it_lost_and_repeats_no_number(self) -> None:
        settings = self.cluster.root / "security.yaml"
        settings.write_text("encryption: {at_rest: true}\n")
        self.cluster.options += ["--security", str(settings)]
        *running, away = members = self.cluster.start(3)
        kept, live = finish_a_run(away), away.start_run(ASKS)
        self.postgres.make_standby()
        away.ez("approve", live, "ask")
        self.assertEqual([finish_a_run(away), away.start_run(ASKS)], ["r3", "r4"])
        act(away, "lost-act")
        for member in members:  # the loss is reported as far as the first to notice it has seen
            wait_until(lambda: len(member.call("GET", "/v1/runs", None, STALE)["items"]) == 4, f"all runs at {member.name}")
        away.stop()
        self.postgres.fail_over()
        self.assertEqual(finish_a_run(running[0]), "r1005")
        self.assertIn("Lost runs: r3 to r4. Live runs that may repeat tasks: 1.", running[1].ez("cluster", "status"))
        away.start().wait()
        expected = {kept: True, live: False, "r1005": True}
        for member in members:
            wait_until(lambda: {run["id"]: bool(run["finished_at"]) for run in member.call("GET", "/v1/runs", None, STALE)["items"]} == expected,
                       f"the runs at {member.name}")
            self.assertEqual(len(list(member.data.glob("lost/*/history.db"))), 1)
        wait_until(lambda: "lost-act" in acts(away), "the records of the lost acts")
        self.assertEqual(len(records(away, "cluster.loss")), 1)
        self.verdict(away)
        for member in members:
            member.wipe()
        self.assertEqual(away.start().wait().start_run(ASKS), "r1006")
        self.assertEqual(len(away.all_runs()), 4)

    def test_a_run_does_its_lost_merges_again(self) -> None:
        self.cluster.options += ["--agents", "1", "--blobs", started(Seaweed, self.addCleanup).address("merges")]
        repository = self.cluster.root / "repository"
        make_repository(repository)
        [member] = self.cluster.start(1)
        run = member.start_run(f"""name: merges
repository: file://{repository}
defaults: {{on_failure: fail}}
tasks:
  - {{id: kept, run: echo kept > kept}}
  - {{id: ask, approval: {{}}, dependencies: [kept]}}
  - {{id: again, run: date +%s%N | tee -a again, dependencies: [ask]}}
  - {{id: last, run: test -e kept && test $(wc -l < again) = 1, dependencies: [again]}}
""")
        wait_until(lambda: member.call("GET", f"/v1/runs/{run}")["waiting_for_person"], "the question")
        self.postgres.make_standby()
        member.ez("approve", run, "ask")
        self.assertEqual(member.wait_for_run(run)["state"], "succeeded")
        lost, head = member.ez("logs", run, "again"), member.wait_for_run(run)["head"]
        self.postgres.fail_over()
        wait_until(lambda: records(member, "cluster.loss"), "the report")
        self.assertIn(f"{head} refs/heads/ez/{run}\n", next(member.data.glob("lost/*/*.branches")).read_text())
        wait_until(lambda: "loss" in [one["name"] for one in member.call("GET", "/v1/health")["findings"]], "the finding")
        member.ez("approve", run, "ask")
        self.assertEqual(member.wait_for_run(run)["state"], "succeeded", member.ez("show", run))
        self.assertNotEqual(member.ez("logs", run, "again"), lost)
        self.assertRegex(member.ez("logs", run, "again"), r"\d{19}")

    def test_a_witness_that_returns_late_says_that_numbers_were_repeated(self) -> None:
        [witness] = self.cluster.start(1)
        finish_a_run(witness)
        self.postgres.make_standby()
        finish_a_run(witness)
        witness.stop()
        self.postgres.fail_over()
        [other] = self.cluster.start(1)
        self.assertEqual([other.start_run(ASKS) for _ in range(30)][0], "r2")
        wait_until(lambda: self.keys("log/commands/trimmed"), "the trimming of the replaced records")
        witness.start().wait()
        wait_until(lambda: records(other, "cluster.loss"), "the report")
        self.assertIn("given twice", other.ez("cluster", "status"))
        self.assertIsNone(witness.call("GET", "/v1/runs/r2", None, STALE)["finished_at"])

    def test_a_loss_outside_the_log_is_reported(self) -> None:
        [member] = self.cluster.start(1)
        self.postgres.make_standby()
        member.ez("account", "add", "ci", "--service", "--role", "admin")
        self.verdict(member)
        self.postgres.fail_over()
        wait_until(lambda: records(member, "cluster.loss"), "the report")
        self.assertEqual(len(records(member, "account.create")), 1)
        self.assertEqual(member.start_run(ASKS), "r1001")


if __name__ == "__main__":
    unittest.main()
