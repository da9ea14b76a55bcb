"""Backups at random moments under load. Each is restored: what was acknowledged is there, live runs finish, proofs and audit verify."""
import os
import random
import shutil
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from backups import Load, back_up, listed, make_key, must, refused
from clusters import ASKS, Cluster, ClusterCase, Etcd, started
from harness import SOAK, Problem, Sandbox, Server, wait_until
from seaweed import SECRET, Seaweed

MOMENTS = int(os.environ.get("EZ_BACKUP_MOMENTS", 2))


def at_random_moments(load: Load, count: int, *words: object) -> list[tuple[str, list[str]]]:
    """Each backup, with the runs that were acknowledged before it."""
    wait_until(lambda: load.runs, "the first run")
    taken = []
    for _ in range(count):
        load.over.wait(random.uniform(0, 1.5 if SOAK else 0.5))
        before = list(load.runs)
        taken.append((back_up(load.server.data, *words)["id"], before))
    load.stop()
    return taken


class OneServer(unittest.TestCase):
    def test_each_moment_is_consistent(self) -> None:
        box = Sandbox()
        self.addCleanup(box.close)
        server = Server(box.data, agents=2)
        self.addCleanup(server.stop)
        load = Load(server.start(), box.root)
        self.addCleanup(load.stop)
        if SOAK:
            load.churn(1500)
        where = (box.root / "backups", "--key", make_key(box.root / "key"))
        taken = at_random_moments(load, MOMENTS, *where)
        server.stop()
        shutil.rmtree(server.data)
        for backup, acknowledged in taken:
            restored = Server(box.root / backup, agents=2)
            self.addCleanup(restored.stop)
            must("restore", *where, "--id", backup, data=restored.data)
            load.check(restored.start(), acknowledged)
            restored.stop()
            shutil.rmtree(restored.data)

    def test_soak_while_the_logs_are_trimmed_and_runs_are_removed(self) -> None:
        box = Sandbox()
        self.addCleanup(box.close)
        box.data.mkdir()
        (box.data / "security.yaml").write_text("encryption: {at_rest: true}\n")
        server = Server(box.data, extra=["--retain-runs", "20"])
        self.addCleanup(server.stop)
        server.start().register(ASKS + "inputs: {text: {type: string}}\n")
        folder, key = box.root / "backups", make_key(box.root / "key")

        def fill() -> None:
            while (box.data / "log/log-0000000001.seg").exists():
                run = server.start_run("asks", {"text": "x" * 200_000})
                server.call("POST", f"/v1/runs/{run}/cancel", {})
                server.call("POST", "/v1/queues/bulk/messages", {"messages": [{"payload": "x" * 200_000}]})
                server.call("POST", "/v1/queues/bulk/purge", {"confirm": "bulk"})

        with ThreadPoolExecutor() as pool:
            filling = pool.submit(fill)
            while not filling.done():
                back_up(server.data, folder, "--key", key, "--keep", 6)
            filling.result()
        back_up(server.data, folder, "--key", key)
        server.call("POST", "/v1/backups", {"location": str(folder), "key": key.read_text().strip(), "full": True})
        wait_until(lambda: list(folder.glob("busy/writing-*")), "the backup that is killed", pause_s=0.001)
        server.kill()
        back_up(server.data, folder, "--key", key)
        for backup in listed(folder):
            must("backup", "verify", folder, "--key", key, "--id", backup["id"])


class Clusters(ClusterCase):
    def another(self, *options: str) -> Cluster:
        cluster = Cluster(*(options or ("--cluster", self.store.replace(self.schema, f"s{os.urandom(4).hex()}"))))
        self.addCleanup(cluster.close)
        return cluster

    def test_a_cluster_is_restored_into_an_empty_store_only(self) -> None:
        leader, = self.cluster.start(1)
        run = leader.start_run(ASKS)
        leader.call("POST", "/v1/secrets/deploy", {"value": "the deploy token"})
        must("account", "add", "ci", "--service", "--role", "viewer", data=leader.data)
        by_key = {"Authorization": "Bearer " + leader.call("POST", "/v1/keys", {"account": "ci"})["key"]}
        folder = self.cluster.root / "backups"
        self.assertIn("expose its token and keys", refused("backup", folder, data=leader.data))
        where = (folder, "--key", make_key(self.cluster.root / "key"))
        back_up(leader.data, *where)
        self.assertIn("1 runs", must("backup", "verify", *where))
        new = self.another()
        first = new.add()
        self.assertIn("--cluster URL", refused("restore", *where, data=first.data))
        self.assertIn("is not empty", refused("restore", *where, *self.cluster.options, data=first.data))
        must("restore", *where, *new.options, data=first.data)
        leader.kill()
        self.assertIn("belongs to the cluster", refused("up", "--listen", "127.0.0.1:0", "--agents", 0, *new.options, data=leader.data))
        self.assertEqual(first.start().wait().token, leader.token)
        self.assertRaisesRegex(Problem, "^401", first.call, "GET", "/v1/runs", None, by_key)
        first.call("POST", f"/v1/runs/{run}/tasks/ask/approve", {})
        self.assertEqual(first.wait_for_run(run)["state"], "succeeded")
        self.assertIn("deploy", first.ez("secrets", "list"))

    def test_soak_each_moment_is_consistent(self) -> None:
        self.cluster.options[1] = self.store = self.store.replace("lease_s=3", "lease_s=20")
        leader = self.cluster.add("--agents", "2").start().wait()
        self.cluster.start(1)
        load = Load(leader, self.cluster.root)
        self.addCleanup(load.stop)
        load.churn(200)
        where = (self.cluster.root / "backups", "--key", make_key(self.cluster.root / "key"))
        taken = at_random_moments(load, MOMENTS, *where)
        for member in self.cluster.members:
            member.wipe()
        for backup, acknowledged in taken:
            must("backup", "verify", *where, "--id", backup)
            new = self.another()
            first = new.add("--agents", "2")
            must("restore", *where, "--id", backup, *new.options, data=first.data)
            load.check(first.start().wait(), acknowledged)
            first.ez("down")

    def test_soak_from_etcd_through_a_bucket_to_postgres(self) -> None:
        bucket = started(Seaweed, self.addCleanup)
        sealed = ("--cluster-key", str(make_key(self.cluster.root / "cluster.key")))
        old = self.another("--cluster", started(lambda: Etcd(1), self.addCleanup).address + "?lease_s=10", "--blobs", bucket.address("live"), *sealed)
        place = bucket.address("backups")
        leader, follower = (old.add("--backup", place, "--backup-keep", "1", "--agents", agents).start().wait() for agents in "10")
        self.assertIn("inside of what is backed up", refused("backup", bucket.address("live/backups"), data=leader.data))
        run = leader.start_run("name: a\ntasks: [{id: t, run: 'seq 20000 | tee $EZ_ARTIFACTS/numbers'}]\n")
        leader.wait_for_run(run)
        back_up(follower.data)
        self.assertNotIn(SECRET, follower.ez("backup") + follower.ez("backup", "list", "--json") + Path(leader.log).read_text())
        self.assertEqual([one["reason"] for one in listed(place)], ["scheduled", "requested"])
        readable = bucket.address("backups", "reader")
        self.assertIn("--cluster-key", refused("backup", "verify", readable))
        must("backup", "verify", readable, *sealed)
        first = self.cluster.add(*sealed)
        must("restore", readable, *self.cluster.options, *sealed, data=first.data)
        self.assertIn("\n20000", first.start().wait().ez("logs", run, "t"))
