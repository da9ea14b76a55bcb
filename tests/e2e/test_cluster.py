"""A cluster as its users meet it: any address works, and what one leader was told the next one knows."""
import hashlib
import json
import os
import signal
import socket
import unittest
from pathlib import Path

from clusters import ASKS, STALE, ClusterCase, Etcd, Member, Process, started
from harness import EZ, Problem, Server, ez, wait_until
from seaweed import Seaweed

WORKS = """name: works
tasks:
  - id: work
    secrets: [deploy-token]
    run: echo "printed ${#DEPLOY_TOKEN}"; echo kept > "$EZ_ARTIFACTS/kept.txt"
"""


class Clusters(ClusterCase):
    def test_a_new_machine_has_everything_on_postgres(self) -> None:
        self.outlive_every_machine()

    def test_a_new_machine_has_everything_on_etcd_and_s3_encrypted(self) -> None:
        s3, etcd = started(Seaweed, self.addCleanup), started(Etcd, self.addCleanup)
        key, security = self.cluster.root / "key", self.cluster.root / "security.yaml"
        key.write_text(os.urandom(32).hex())
        security.write_text("encryption: {at_rest: true}\n")
        self.cluster.options = ["--cluster", etcd.address + "?snapshot_kb=16&lease_s=4", "--blobs", s3.address("ez"),
                                "--cluster-key", str(key), "--security", str(security)]
        self.outlive_every_machine(("encryption", "rotate"))

    def outlive_every_machine(self, *commands: tuple[str, ...]) -> None:
        self.cluster.options += ["--agents", "1", "--agent-types", "exec"]
        old = self.cluster.start(2)
        follower, = self.cluster.followers()
        (self.cluster.root / "secret").write_text("twelve bytes")
        follower.ez("secrets", "set", "deploy-token", "--from-file", str(self.cluster.root / "secret"))
        follower.ez("account", "add", "ci", "--service", "--role", "viewer")
        key = follower.ez("key", "create", "ci").strip()
        follower.ez("queue", "publish", "jobs", "the message")
        done, live = follower.start_run(WORKS), follower.start_run(ASKS)
        follower.ez("follow", done)
        for command in commands:
            follower.ez(*command)
        large = os.urandom(9_000_000)
        artifact = f"/v1/artifacts/{hashlib.sha256(large).hexdigest()}"
        follower.call("PUT", artifact, large, {"Expect": "100-continue"})
        end = follower.call("GET", "/v1/status")["log"]["last_index"]
        while follower.call("GET", "/v1/status")["log"]["first_index"] <= end:
            follower.ez("bench", "flow", "--workflows", "10", "--agents", "2", "--low")
        runs, view = follower.all_runs(), follower.wait_for_run(done)
        wait_until(lambda: "Ez-Staleness-Ms" in follower.exchange("GET", f"/v1/runs/{runs[0]['id']}", None, STALE)[1], "a warm follower")
        for member in old:
            member.wipe()

        new, = self.cluster.start(1)
        self.assertEqual(new.token, follower.token)
        self.assertEqual([(run["id"], run["state"]) for run in new.all_runs()], [(run["id"], run["state"]) for run in runs])
        self.assertEqual(new.call("GET", f"/v1/runs/{done}", None, {"Authorization": f"Bearer {key}"}), view)
        self.assertIn("printed 12", new.ez("logs", done, "work"))
        self.assertEqual(new.ez("artifacts", done, "--get", "kept.txt", "--out", "-"), "kept\n")
        self.assertTrue(new.call("GET", artifact) == large)
        self.assertIn("the message", new.ez("queue", "take", "jobs"))
        new.ez("approve", live, "ask")
        again = new.wait_for_run(new.start_run(WORKS))
        self.assertEqual([again["state"], new.wait_for_run(live)["state"]], ["succeeded"] * 2)
        self.assertIn("printed 12", new.ez("logs", again["id"], "work"))

    def test_a_follower_answers_who_allows_it_and_passes_the_rest_on(self) -> None:
        leader = self.cluster.add().start().wait()
        follower = self.cluster.add("--host", "second.example").start().wait()
        path = f"/v1/runs/{follower.start_run(ASKS)}"
        leader.ez("account", "add", "ci", "--service", "--role", "viewer")
        as_ci = {**STALE, "Authorization": "Bearer " + leader.ez("key", "create", "ci").strip()}
        age = wait_until(lambda: follower.exchange("GET", path, None, as_ci)[1]["Ez-Staleness-Ms"], "the follower's own answer")
        self.assertLessEqual(int(age), 60000)
        for headers in ({}, {"Ez-Max-Staleness-Ms": "0"}, {"Host": "second.example"}):
            self.assertNotIn("Ez-Staleness-Ms", follower.exchange("GET", path, None, headers)[1])
        for code, headers in (("UNAUTHENTICATED", {**STALE, "Authorization": "Bearer wrong"}), ("HOST_REFUSED", {"Host": "third.example"}),
                              ("HOST_REFUSED", {**STALE, "Host": "third.example"}), ("REQUEST_INVALID", {"Ez-Relayed-For": "AAAA"})):
            with self.assertRaisesRegex(Problem, code):
                follower.call("GET", path, None, headers)
        with self.assertRaisesRegex(Problem, "PERMISSION_DENIED"):
            follower.call("POST", "/v1/cluster/step-down", {}, as_ci)
        self.assertIn(b"<html", follower.call("GET", "/"))
        self.assertIn("Ez-Staleness-Ms", follower.exchange("GET", "/metrics")[1])
        self.assertEqual(follower.call("GET", "/readyz"), {"status": "ready"})

        leader.signal(signal.SIGSTOP)
        newer = follower.start_run(ASKS)
        leader.signal(signal.SIGCONT)
        self.assertEqual(leader.call("GET", f"/v1/runs/{newer}")["id"], newer)

    def test_the_leader_names_a_member_whose_worker_keeps_ending(self) -> None:
        leader = self.cluster.add().start().wait()
        follower = self.cluster.add("--agents", "1")
        follower.data.mkdir()
        (follower.data / "workspaces").touch()
        follower.start().wait()
        health = wait_until(lambda: (view := leader.call("GET", "/v1/health"))["needs_person"] and view, "the problem", pause_s=0.3)
        [worker] = [one for one in health["findings"] if one["kind"] == "worker"]
        self.assertEqual(worker["name"], "local-" + follower.name)
        self.assertIn("IO_FAILED", worker["problem"])

    def test_an_attempt_outlives_the_leader_with_tls_and_a_joined_worker(self) -> None:
        self.cluster.options += ["--tls", "auto"]
        self.cluster.start(3)
        leader, followers = self.cluster.leader(), self.cluster.followers()
        everybody = ",".join(member.url for member in (leader, *followers))
        shown = self.cluster.root / "shown"
        shown.mkdir()
        worker = Process([EZ, "agent", "--server", everybody, "--name", "far", "--data", str(self.cluster.root / "far"), "--show", str(shown),
                          "--join", followers[0].ez("tls", "invite", "far").strip()], self.cluster.root / "far.log")
        worker.start()
        self.addCleanup(worker.kill)
        run = leader.start_run(f"name: long\ntasks:\n  - id: a\n    run: echo before; until [ -e {shown}/go ]; do sleep 0.2; done; echo after\n")
        wait_until(lambda: worker.check() or "before\n" in ez("logs", run, "a", data=leader.data).stdout, "the first line")
        leader.kill()
        if self.cluster.leader() is followers[0]:  # the worker's certificate has to pass a follower
            self.assertIn(f"{followers[1].name} leads now", followers[0].ez("cluster", "step-down"))
        (shown / "go").touch()
        view = followers[0].wait_for_run(run)
        self.assertEqual((view["state"], view["tasks"][0]["attempt"]), ("succeeded", 1))
        self.assertIn("before\nafter\n", followers[1].ez("logs", run, "a", "--server", everybody, "--token-file", str(leader.data / "token")))

    def test_new_semantics_begin_when_all_members_know_them(self) -> None:
        self.cluster.options = ["--cluster", self.store + "&semantics=4"]
        first, second = self.cluster.start(2)
        run = first.start_run(ASKS)
        first.stop()
        first.command[-1] = self.store
        first.start().wait()
        if self.cluster.leader() is second:
            second.ez("cluster", "step-down")
        self.assertEqual([self.cluster.status()[field] for field in ("leader", "semantics")], [first.name, 4])
        self.assertIn("WRONG_STATE", ez("cluster", "remove", second.name, data=first.data).stderr)
        goal = first.data / "goal.yaml"
        goal.write_text("{name: g, repository: /srv/r, goal: {}, tasks: [{id: g, agent: {type: claude}, prompt: x}]}")
        self.assertIn("goals need all members", ez("workflow", "register", str(goal), data=first.data).stderr)
        second.stop()
        self.assertRegex(first.ez("cluster", "status"), rf"(?s)semantics 4.*{second.name} +away")
        self.assertIn("no other member", ez("cluster", "step-down", data=first.data).stderr)
        self.assertIn("MEMBER_NOT_FOUND", ez("cluster", "remove", "nobody", data=first.data).stderr)
        first.ez("cluster", "remove", second.name)
        wait_until(lambda: self.cluster.status()["semantics"] > 4, "the new semantics")
        self.assertIn("VERSION_BARRIER", second.refused())
        first.ez("approve", run, "ask")
        self.assertEqual(first.wait_for_run(run)["state"], "succeeded")

    def test_every_term_has_the_keys_of_providers_and_no_worker_has(self) -> None:
        members = [self.cluster.add("--agents", "1", "--agent-types", "exec") for _ in range(2)]
        for member in members:
            member.env["OPENAI_API_KEY"] = "key-of-the-test"
            member.start().wait()
        for member in members:
            member.ez("cluster", "step-down")
        self.assertEqual(members[0].log.read_text().count("openai (1 key)"), 2)
        for member in members:
            line, = (line for line in member.log.read_text().splitlines() if "embedded worker started" in line)
            self.assertNotIn(b"key-of-the-test", Path(f"/proc/{json.loads(line)['pid']}/environ").read_bytes())

    def test_a_server_that_cannot_reach_its_store_says_to_start_it_again(self) -> None:
        with socket.socket() as closed:
            closed.bind(("127.0.0.1", 0))
            member = Member(self.cluster.root, "early", ["--cluster", f"postgres://ez@127.0.0.1:{closed.getsockname()[1]}/ez"])
            self.assertIn("then start ez again", member.refused())

    def test_a_name_belongs_to_one_server(self) -> None:
        first, = self.cluster.start(1)
        twin = Member(self.cluster.root / "elsewhere", first.name, ["--cluster", self.store.replace("lease_s=3", "lease_s=1")])
        self.assertIn("another server runs as the member", twin.refused())

    def test_retention_reaches_the_archive_of_history(self) -> None:
        first, = self.cluster.start(1)
        while first.call("GET", "/v1/status")["log"]["snapshots"] < 3:
            first.ez("bench", "flow", "--workflows", "10", "--agents", "2", "--low")
        runs = [run["id"] for run in first.all_runs()]
        first.stop()
        second = self.cluster.add("--retain-runs", str(len(runs) - 1)).start().wait()
        wait_until(lambda: len(second.all_runs()) < len(runs), "retention")
        second.stop()
        second.start().wait()  # a term begins with the oldest segment
        wait_until(lambda: "left the archive" in second.log.read_text(), "a smaller archive")
        second.stop()
        third, = self.cluster.start(1)
        self.assertEqual([run["id"] for run in third.all_runs()], runs[:-1])

    def test_a_single_server_moves_in_with_its_live_runs_and_accounts(self) -> None:
        single = Server(self.cluster.data).start()
        self.addCleanup(single.stop)
        self.assertIn("no member of a cluster", ez("cluster", "status", data=single.data).stdout)
        single.register(ASKS)
        single.start_run("asks")
        single.call("POST", "/v1/knowledge/lessons", {"texts": ["Brought along."]})
        file = str(self.cluster.root / "all.ezx")
        self.assertEqual(ez("account", "add", "ci", "--service", "--role", "viewer", data=single.data).returncode, 0)
        single.stop()
        self.assertEqual(ez("export", "--all", "--logs", "-o", file, data=single.data).returncode, 0)
        first = self.cluster.add()
        first.data.mkdir()
        for name in ("token", "identity.db", "knowledge.db"):
            (single.data / name).rename(first.data / name)
        first.start().wait()
        second, = self.cluster.start(1)
        run = json.loads(second.ez("import", file, "--json"))["runs"][0]["run"]
        lessons = first.call("GET", "/v1/knowledge")["items"]
        self.assertEqual([lesson["text"] for lesson in lessons], ["Brought along."])
        first.stop()
        self.assertIs(self.cluster.leader(), second)
        self.assertEqual(second.call("GET", "/v1/knowledge")["items"], lessons)
        self.assertIn("ci", second.ez("account", "list"))
        second.ez("approve", run, "ask")
        self.assertEqual(second.wait_for_run(run)["state"], "succeeded")

    def test_what_ends_while_a_single_server_moves_in_is_kept_and_what_is_cut_off_begins_again(self) -> None:
        gates, file = self.cluster.root / "gates", str(self.cluster.root / "all.ezx")
        gates.mkdir()
        single = Server(self.cluster.data, agents=2, extra=["--show", str(gates)]).start()
        self.addCleanup(single.stop)
        tasks = [{"id": name, "run": f"until [ -e {gates}/{name} ]; do sleep 0.2; done; cp {gates}/place $EZ_OUTPUT"} for name in ("ends", "cut")]
        single.register(json.dumps({"name": "moves", "tasks": [*tasks, {**tasks[0], "id": "next", "dependencies": ["ends"]}]}))
        run = single.start_run("moves")

        def states() -> dict[str, str]:
            return {task["id"]: task["state"] for task in single.run(run)["tasks"]}

        wait_until(lambda: states()["ends"] == states()["cut"] == "running", "two attempts")
        ez("pause", "--namespace", "default", data=single.data).check_returncode()
        (gates / "place").write_text('"single"')
        (gates / "ends").touch()
        wait_until(lambda: states()["ends"] == "succeeded", "the end of one")
        single.stop()
        done = ez("export", "--all", "--logs", "--namespace", "default", "-o", file, data=single.data)
        self.assertEqual(done.returncode, 0, done)

        (gates / "place").write_text('"cluster"')
        (gates / "cut").touch()
        member = self.cluster.add("--agents", "1", "--agent-types", "exec", "--show", str(gates)).start().wait()
        view = member.wait_for_run(json.loads(member.ez("import", file, "--json"))["runs"][0]["run"])
        self.assertEqual({task["id"]: task.get("output") for task in view["tasks"]}, {"ends": "single", "cut": "cluster", "next": "cluster"}, view)


if __name__ == "__main__":
    unittest.main()
