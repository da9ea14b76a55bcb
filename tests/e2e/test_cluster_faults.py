"""Three servers and three nodes of etcd, each in a network namespace, under clients that note what they are told. Every fault comes
once; with EZ_CLUSTER_SECONDS they go on for so long, in an order that EZ_CLUSTER_SEED picks, and PostgreSQL meets all of them too."""
import os
import random
import signal
import subprocess
import time
import unittest
from collections.abc import Callable

from cluster_checker import Clients, Notes, check
from clusters import Cluster, Etcd, Member, Postgres, started
from harness import wait_until
from private_network import ROUTER, PrivateNetwork
from seaweed import Seaweed

SECONDS = int(os.environ.get("EZ_CLUSTER_SECONDS", "0"))
Fault = Callable[[Member], None]


class Checker(unittest.TestCase):
    def test_it_finds_each_kind_of_wrong_history(self) -> None:
        start = [(1.0, "a", 1)]
        self.assertEqual(check(Notes(start, [(1, 6, "stale"), (1, 7, "accepted")], [(0.5, 1.5, 0), (2, 3, 1)]), {1: 7}, set()), [])
        self.assertEqual(check(Notes(start, own_reads=[(1.5, 2, 0, 600)]), {1: 7}, set()), [])
        for read in ((1.5, 2, 0, 400), (1.5, 2, 1, 1001), (1.5, 2, 2, 400)):
            self.assertEqual(len(check(Notes(start, own_reads=[read]), {1: 7}, set())), 1, read)
        for notes in (Notes(), Notes(start + [(2, "b", 2)]), Notes(start + [(2, "b", 1)]), Notes(start, [(1, 6, "accepted")]),
                      Notes(start, [(1, 7, "accepted")] * 2), Notes(start, reads=[(2, 3, 0)]), Notes(start, secrets=["s"])):
            self.assertEqual(len(check(notes, {1: 7}, set())), 1, notes)


class Faults(unittest.TestCase):
    def setUp(self) -> None:
        self.network = PrivateNetwork()
        self.addCleanup(self.network.close)
        self.random = random.Random(int(os.environ.get("EZ_CLUSTER_SEED", "1")))
        self.of_servers = [self.kill, self.pause, self.step_clock, self.fill_disk, self.wipe]

    def test_on_etcd(self) -> None:
        self.etcd_hosts = [self.network.add_machine() for _ in range(3)]

        def three_nodes() -> Etcd:
            etcd = Etcd(3, hosts=self.etcd_hosts)
            for node, host in zip(etcd.nodes, self.etcd_hosts, strict=True):
                node.command[:0] = self.network.on(host)
            return etcd
        s3 = started(lambda: Seaweed(ROUTER), self.addCleanup)
        self.etcd = started(three_nodes, self.addCleanup)
        self.endure([*self.of_servers, self.cut_off, self.lose_answers, self.kill_etcd_leader, self.isolate_etcd_leader],
                    "--cluster", self.etcd.address + "?snapshot_kb=64", "--blobs", s3.address("ez"))

    def test_on_postgres(self) -> None:
        self.postgres = started(lambda: Postgres(durable=True, host=ROUTER), self.addCleanup)
        self.endure([*(self.of_servers if SECONDS else []), self.crash_postgres], "--cluster", self.postgres.address + "?snapshot_kb=64")

    def endure(self, faults: list[Fault], *options: str) -> None:
        self.cluster = Cluster(*options)
        self.addCleanup(self.cluster.close)
        members = [self.add_member() for _ in range(3)]
        self.clients = Clients([member.wait() for member in members])
        self.addCleanup(self.clients.stopped.set)
        end, count = time.monotonic() + SECONDS, 0
        while count < len(faults) or time.monotonic() < end:
            fault = faults[count] if count < len(faults) else self.random.choice(faults)
            self.work_goes_on()
            begun = time.monotonic()
            fault(self.cluster.leader())
            print(f"{fault.__name__}: {time.monotonic() - begun:.1f} s", flush=True)
            for member in members:
                member.check()
            count += 1
        self.work_goes_on()
        self.clients.stop()
        for member in members:
            member.kill()
        newcomer = self.add_member().wait()
        self.assertEqual(self.clients.verdict(newcomer), [])
        self.assertTrue(self.clients.notes.own_reads, "no follower has answered by itself")
        print(f"{count} faults, epoch {self.cluster.status()['epoch']},", {kind: len(noted) for kind, noted in vars(self.clients.notes).items()})

    def add_member(self) -> Member:
        member = self.cluster.add(host=self.network.add_machine())
        member.command[:0] = self.network.on(member.host)
        member.shift_clock(0)
        member.data.mkdir()
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=1g", "member", member.data], check=True)
        self.addCleanup(subprocess.run, ["umount", "-l", member.data])
        return member.start()

    def work_goes_on(self) -> None:
        notes = self.clients.notes
        goal = len(notes.starts) + 3, len(notes.results) + 1
        wait_until(lambda: self.clients.failures or (len(notes.starts) >= goal[0] and len(notes.results) >= goal[1]), "more work", 120)
        self.assertEqual(self.clients.failures, [])

    def another_leads(self, leader: Member) -> None:
        other = next(member for member in self.cluster.members if member is not leader)
        wait_until(lambda: other.call("GET", "/v1/cluster")["leader"] not in ("", leader.name), "another leader")
        self.work_goes_on()

    def kill(self, leader: Member) -> None:
        leader.kill()
        self.another_leads(leader)
        leader.start().wait()

    def wipe(self, leader: Member) -> None:
        leader.wipe()
        leader.start().wait()

    def pause(self, leader: Member) -> None:
        leader.signal(signal.SIGSTOP)
        self.another_leads(leader)
        leader.signal(signal.SIGCONT)

    def step_clock(self, leader: Member) -> None:
        for seconds in (300, -300, 0):
            leader.shift_clock(seconds)
            self.work_goes_on()

    def fill_disk(self, leader: Member) -> None:
        disk = os.statvfs(leader.data)
        subprocess.run(["mount", "-o", f"remount,nr_blocks={disk.f_blocks - disk.f_bfree + 2000}", leader.data], check=True)
        subprocess.run(["cp", "--sparse=never", "/dev/zero", leader.data / "other"], capture_output=True)
        self.another_leads(leader)
        (leader.data / "other").unlink()
        subprocess.run(["mount", "-o", "remount,size=1g", leader.data], check=True)

    def both_ways(self, machine: str) -> list[tuple[str, str]]:
        return [way for other in self.network.holders if other != machine for way in ((machine, other), (other, machine))]

    def cut_off(self, leader: Member) -> None:
        """Its clients still reach it."""
        with self.network.cut(self.both_ways(leader.host)):
            self.another_leads(leader)

    def lose_answers(self, leader: Member) -> None:
        with self.network.cut([(host, leader.host) for host in self.etcd_hosts]):
            self.another_leads(leader)

    def etcd_leader(self) -> int:
        def leads(node: int) -> bool:
            status = self.etcd.call("/v3/maintenance/status", {}, node)
            return status.get("leader") == status["header"]["member_id"]
        return wait_until(lambda: [node for node in range(3) if leads(node)], "a leader of etcd")[0]

    def kill_etcd_leader(self, _: Member) -> None:
        node = self.etcd_leader()
        self.etcd.kill(node)
        self.work_goes_on()
        self.etcd.restart(node)

    def isolate_etcd_leader(self, _: Member) -> None:
        with self.network.cut(self.both_ways(self.etcd_hosts[self.etcd_leader()])):
            self.work_goes_on()
        self.etcd.wait()

    def crash_postgres(self, _: Member) -> None:
        self.postgres.crash()
        self.postgres.restart()


if __name__ == "__main__":
    unittest.main()
