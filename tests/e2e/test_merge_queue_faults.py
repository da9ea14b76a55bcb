"""The merge queue under kill -9, on workers elsewhere, and beside older versions. EZ_PREVIOUS names an older binary."""
import json
import os
import unittest
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path

from clusters import ClusterCase, Process
from harness import EZ, Sandbox, Server, ez, git, make_repository, wait_until
from held_tasks import HeldTasks
from repository_case import RepositoryCase, branches

PREVIOUS = os.environ.get("EZ_PREVIOUS", "")
PATIENCE = 180
HELD = "THE GATE IS HELD"


def workflow(repository: Path, shown: Path, tasks: Sequence[str]) -> str:
    """Each task adds a file of its name. The gate waits for the file `go` in `shown`, and fails with the task that is named bad."""
    gate = f"echo {HELD.lower()} | tr a-z A-Z; until [ -e {shown}/go ]; do sleep 0.1; done; test ! -e bad"
    return json.dumps({
        "name": "queue", "repository": str(repository), "branch": "result", "gate": gate,
        "defaults": {"on_failure": "continue", "retry": {"max_attempts": 1, "lost": "retry"}},
        "tasks": [{"id": name, "run": f"touch {name}"} for name in tasks]})


def merged_tasks(repository: Path) -> list[str]:
    return git(repository, "log", "--reverse", "--first-parent", "--format=%(trailers:key=Ez-Task,valueonly)", "main..result").split()


class Queue(unittest.TestCase):
    """A run whose gate waits for the test. A worker with one slot does all tasks first, and then merges them as a batch."""
    call: Callable  # of the server
    data: Callable[[], Path]

    def prepare(self, root: Path) -> None:
        self.root, self.repository, self.shown = root, make_repository(root / "repo"), root / "shown"
        self.shown.mkdir()

    def worker(self, servers: str, name: str = "worker", binary: str = EZ) -> Process:
        worker = Process([binary, "agent", "--server", servers, "--token-file", str(self.data() / "token"), "--name", name,
                          "--capacity", "1", "--data", str(self.root / name), "--show", str(self.shown)], self.root / f"{name}.log")
        worker.start()
        self.addCleanup(worker.kill)
        return worker

    def start(self, *tasks: str) -> None:
        self.call("POST", "/v1/workflows", {"source": workflow(self.repository, self.shown, tasks)})
        self.run_id = self.call("POST", "/v1/runs", {"workflow": "queue", "idempotency_key": tasks[0]})["run"]

    def tasks(self) -> dict[str, dict]:
        return {task["id"]: task for task in self.call("GET", f"/v1/runs/{self.run_id}")["tasks"]}

    def states(self) -> list[str]:
        return [task["state"] for task in self.tasks().values()]

    def logs(self) -> str:
        return ez("logs", self.run_id, data=self.data()).stdout

    def wait_for_the_gate(self) -> None:
        wait_until(lambda: HELD in self.logs(), "a check on a merged tree", PATIENCE, 0.1)

    def open_the_gate(self) -> None:
        (self.shown / "go").touch()

    @contextmanager
    def in_a_check(self) -> Iterator[None]:
        self.wait_for_the_gate()
        self.assertIn("merge queue: landing a, b, c", self.logs())
        yield
        self.open_the_gate()

    @contextmanager
    def in_a_landing(self) -> Iterator[None]:
        """The server has recorded the new head, and git is about to move the branch: its reflog is a pipe that nobody reads."""
        self.wait_for_the_gate()
        reflog = self.repository / ".git/logs/refs/heads/result"
        os.mkfifo(reflog)
        self.open_the_gate()
        try:
            wait_until((self.repository / ".git/refs/heads/result.lock").exists, "the landing", PATIENCE)
            yield
        finally:
            self.addCleanup(os.close, os.open(reflog, os.O_RDONLY | os.O_NONBLOCK))
            reflog.unlink()

    def assert_landed(self, *good: str) -> None:
        """Each change once and in its order, with no second attempt, and the record agrees with the branch."""
        wait_until(lambda: self.call("GET", f"/v1/runs/{self.run_id}")["finished_at"], "the end of the run", PATIENCE)
        tasks = self.tasks()
        self.assertEqual({name: (task["state"], task["attempt"]) for name, task in tasks.items()},
                         {name: ("succeeded" if name in good else "failed", 1) for name in tasks}, self.logs())
        self.assertEqual(merged_tasks(self.repository), list(good))
        self.assertEqual(git(self.repository, "diff", "--name-only", "main", "result").split(), sorted(good))
        merges = git(self.repository, "rev-list", "--reverse", "--first-parent", "main..result").split()
        self.assertEqual([self.call("GET", f"/v1/runs/{self.run_id}/tasks/{name}")["merged_head"] for name in good], merges)
        self.assertEqual(self.call("GET", f"/v1/runs/{self.run_id}")["head"], merges[-1])

    def survive(self, moment: Callable, fault: Callable[[], object]) -> None:
        self.start("a", "b", "c", "bad")
        with moment():
            fault()
        self.assert_landed("a", "b", "c")


class OnOneServer(Queue):
    def setUp(self) -> None:
        box = Sandbox()
        self.addCleanup(box.close)
        self.prepare(box.root)
        self.server = Server(box.data)
        self.addCleanup(self.server.stop)
        self.call, self.data = self.server.call, lambda: box.data

    def restart_the_server(self) -> None:
        self.server.kill()
        self.server.binary, self.server.listen = EZ, self.server.url.removeprefix("http://")
        self.server.start()


class Kills(OnOneServer):
    def setUp(self) -> None:
        super().setUp()
        self.working = self.worker(self.server.start().url)

    def restart_the_worker(self) -> None:
        """Its lease ends before the test goes on."""
        self.working.kill()
        self.call("DELETE", "/v1/agents/" + self.call("GET", "/v1/agents")["items"][0]["id"])
        self.working.start()

    def restart_both(self) -> None:
        self.working.kill()
        self.restart_the_server()
        self.working.start()

    def test_of_nobody(self) -> None:
        self.survive(self.in_a_check, lambda: None)

    def test_of_the_server_in_a_check(self) -> None:
        self.survive(self.in_a_check, self.restart_the_server)

    def test_of_the_worker_in_a_check(self) -> None:
        self.survive(self.in_a_check, self.restart_the_worker)

    def test_of_the_server_in_a_landing(self) -> None:
        self.survive(self.in_a_landing, self.restart_the_server)

    def test_of_the_worker_in_a_landing(self) -> None:
        self.survive(self.in_a_landing, self.restart_the_worker)

    def test_of_both_in_a_landing(self) -> None:
        self.survive(self.in_a_landing, self.restart_both)


class KillsInACluster(Queue, ClusterCase):
    def setUp(self) -> None:
        super().setUp()
        self.prepare(self.cluster.root)
        members = self.cluster.start(3)
        self.leader, follower = self.cluster.leader(), self.cluster.followers()[0]
        self.call, self.data = follower.call, lambda: follower.data
        self.working = self.worker(",".join(member.url for member in members))

    def kill_leader_and_worker(self) -> None:
        self.leader.kill()
        self.working.kill()
        self.working.start()

    def test_of_the_leader_in_a_check(self) -> None:
        self.survive(self.in_a_check, self.leader.kill)

    def test_of_the_leader_in_a_landing(self) -> None:
        self.survive(self.in_a_landing, self.leader.kill)

    def test_of_leader_and_worker_in_a_check(self) -> None:
        self.survive(self.in_a_check, self.kill_leader_and_worker)

    def test_of_leader_and_worker_in_a_landing(self) -> None:
        self.survive(self.in_a_landing, self.kill_leader_and_worker)


@unittest.skipUnless(PREVIOUS, "EZ_PREVIOUS=$(scripts/build-previous) runs it")
class OlderVersions(OnOneServer):
    def test_an_older_worker_gets_no_trial_but_one_change_at_the_front(self) -> None:
        self.worker(self.server.start().url, "new")
        self.start("a", "b", "c")
        self.wait_for_the_gate()
        first = self.run_id
        self.worker(self.server.url, "old", PREVIOUS)
        self.start("d", "e")
        wait_until(lambda: self.states() == ["merge_ready", "merge_queued"], "a trial", PATIENCE)
        self.call("POST", f"/v1/runs/{first}/pause", {})
        self.wait_for_the_gate()
        self.assertNotIn("merge queue:", self.logs())
        self.call("POST", f"/v1/runs/{first}/resume", {})
        self.open_the_gate()
        self.assertEqual([self.server.wait_for_run(run, PATIENCE)["state"] for run in (first, self.run_id)], ["succeeded"] * 2)
        self.assertEqual(merged_tasks(self.repository), ["d", "a", "b", "c", "e"])

    def test_merges_that_wait_in_an_older_data_directory_go_on(self) -> None:
        self.server.binary = PREVIOUS
        tasks = [{"id": name, "workspace": "write", "run": f"touch {name}", "verify": f"test -e {name}"} for name in "abc"]
        self.server.start().register(json.dumps({"name": "old", "repository": str(self.repository), "branch": "result", "tasks": tasks}))
        self.run_id = self.server.start_run("old")
        held = HeldTasks(self.server, self.shown, 1)  # it takes the only slot before a merge can
        old = self.worker(self.server.url, binary=PREVIOUS)
        wait_until(lambda: self.states() == ["merge_ready", "merge_queued", "merge_queued"], "three changes that wait", PATIENCE)
        old.kill()
        self.restart_the_server()
        self.worker(self.server.url)
        held.finish()
        self.assert_landed("a", "b", "c")
        self.assertRegex(self.logs(), "merge queue: landing .*b, c")


class WorkerElsewhere(RepositoryCase):
    def test_it_lands_batches_and_runs_trials(self) -> None:
        self.serve(agents=0)
        shown, tasks = self.box.root / "shown", ["a", "b", "c", "d", "e"]
        shown.mkdir()
        self.far("east", f'set -- "$@" --show {shown}')
        self.server.register(workflow(self.app, shown, tasks))
        run = self.server.start_run("queue")
        wait_until(lambda: self.ez("logs", run).count(HELD) == 2, "a check in each of its two slots", PATIENCE, 0.1)
        self.assertRegex(self.ez("logs", run), r"merge queue: landing \w, \w")
        self.assertRegex(self.ez("logs", run), r"merge queue: checking .* on top of the \d ahead")
        (shown / "go").touch()
        self.finish(run)
        self.assertEqual(sorted(merged_tasks(self.app)), tasks)
        self.assertEqual(self.ez("logs", run).count(HELD), 2)
        self.assertEqual(branches(self.app), ["main", "result"])
        git(self.app, "fsck", "--strict")


if __name__ == "__main__":
    unittest.main()
