"""A cluster of the last release is upgraded member by member while agents work. EZ_PREVIOUS names that binary."""
import contextlib
import itertools
import json
import os
import select
import socket
import socketserver
import threading
import unittest

from clusters import ClusterCase, Process
from harness import EZ, ez, git, make_repository, paths_in, wait_until
from llm_provider import SECRET, Provider

PREVIOUS = os.environ.get("EZ_PREVIOUS", "")
ORDERS = list(itertools.permutations(range(3)))[::-1][:int(os.environ.get("EZ_ORDERS", "6"))]
TYPES = {"version": 1, "types": {"coder": {"runner": "llm", "models": ["scripted-1"], "limits": {"max_output_tokens": 1000}}}}
SHORT = ["t0", "t1", "t2", "t3"]
HOLD = "echo held | tee held holding; while test -e holding; do timeout 0.2 tail -f /dev/null; echo waits; done"


class Balancer(socketserver.ThreadingTCPServer):
    """Gives each connection to the first member that takes it."""
    daemon_threads = True

    def __init__(self, members):
        super().__init__(("127.0.0.1", 0), None)
        self.members, self.url = members, f"http://127.0.0.1:{self.server_address[1]}"
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def finish_request(self, request, _address):
        for member in self.members:
            with socket.socket() as far:
                if far.connect_ex((member.host, member.port)):
                    continue
                with contextlib.suppress(OSError):
                    while data := (source := select.select([request, far], [], [])[0][0]).recv(1 << 16):
                        (request if source is far else far).sendall(data)
                return


@unittest.skipUnless(PREVIOUS, "EZ_PREVIOUS=$(scripts/build-previous) runs it")
class RollingUpgrade(ClusterCase):
    def start_old_cluster(self):
        root = self.cluster.root
        self.provider = Provider([])
        self.addCleanup(self.provider.close)
        balancer = Balancer(self.cluster.members)
        self.addCleanup(balancer.server_close)
        self.addCleanup(balancer.shutdown)
        self.origin = make_repository(root / "origin")
        (root / "volume").mkdir()
        (root / "agents.yaml").write_text(json.dumps(TYPES))
        for _ in range(3):
            member = self.cluster.add("--models", self.provider.configure(root), "--gateway-url", balancer.url)
            member.data.mkdir()
            (member.data / "mirrors").symlink_to(root / "volume")
            member.command[0], member.env["EZ_TEST_KEY"] = PREVIOUS, SECRET
            member.start().wait()
        for name, binary in {"old": PREVIOUS, "new": EZ}.items():
            worker = Process([binary, "agent", "--server", balancer.url, "--name", name, "--capabilities", name, "--capacity", "2",
                              "--type", "exec,coder", "--agents-file", str(root / "agents.yaml"), "--workspaces", str(root / name)],
                             root / f"{name}.log", {"EZ_TOKEN": member.token, "EZ_DATA": str(root / f"{name}-data")})
            worker.start()
            self.addCleanup(worker.stop)

    @contextlib.contextmanager
    def under_way(self, worker):
        """An agent is between two model calls, and short tasks are checked and merged, while the body runs."""
        self.provider.requests.clear()
        self.provider.script[:] = [("run_command", {"command": HOLD}), ("finish", {"summary": "done"})]
        tasks = [{"id": "held", "agent": {"type": "coder", "capabilities": [worker]}, "prompt": "Hold.", "verify": "test -s held"}] + [
            {"id": name, "dependencies": SHORT[:number], "workspace": "write", "verify": f"test -s {name}",
             "run": f"echo {name} | tee {name} $EZ_ARTIFACTS/out"} for number, name in enumerate(SHORT)]
        run = self.cluster.leader().start_run(json.dumps({
            "name": "rolling", "repository": f"file://{self.origin}", "defaults": {"on_failure": "fail"}, "tasks": tasks}))
        self.runs.append(run)
        holding, = wait_until(lambda: paths_in(self.cluster.root / worker, "*/*/holding"), f"the agent of {run}", 180)
        yield
        holding.unlink()
        leader = self.cluster.leader()
        try:
            view = leader.wait_for_run(run)
        except AssertionError:
            self.fail(leader.ez("why", run) + "".join(log.read_text()[-1500:] for log in self.cluster.root.glob("*.log")))
        attempts = {task["id"]: leader.call("GET", f"/v1/runs/{run}/tasks/{task['id']}/attempts")["items"] for task in tasks}
        for name, made in attempts.items():
            self.assertEqual([one["error"] for one in made], [None], (run, name, made))
        self.assertEqual(view["state"], "succeeded", view)

    def upgrade(self, order):
        self.runs = []
        self.start_old_cluster()
        before = self.cluster.status()["semantics"]
        for place, worker in zip(order, ("old", "new", "old"), strict=True):
            member = self.cluster.members[place]
            with self.under_way(worker):
                member.stop()
                member.command[0] = EZ
                member.start().wait()
            if place == order[0]:  # the lead goes to the new version, and back to the old one
                with self.under_way("new"):
                    wait_until(lambda member=member: self.step_down() is member, "the new version's lead", 180)
                with self.under_way("old"):
                    self.assertIsNot(self.step_down(), member)
        wait_until(lambda: self.cluster.status()["semantics"] > before, "the new semantics")
        with self.under_way("new"):
            self.step_down()
        leader = self.cluster.leader()
        self.assertEqual({run["id"]: run["state"] for run in leader.all_runs()}, dict.fromkeys(self.runs, "succeeded"))
        for run in self.runs:
            fetched = ez("fetch", run, data=leader.data, cwd=self.origin)
            self.assertEqual(fetched.returncode, 0, fetched.stderr)
            self.assertEqual(git(self.origin, "show", *(f"ez/{run}:{name}" for name in ("held", *SHORT))).split(), ["held", *SHORT])
        leader.ez("audit", "verify")

    def step_down(self):
        before = self.cluster.leader()
        before.ez("cluster", "step-down")
        return wait_until(lambda: (now := self.cluster.leader()) is not before and now, "another leader")

    def test_no_attempt_fails_in_any_order(self):
        for order in ORDERS:
            with self.subTest(order):
                self.doCleanups()
                self.setUp()
                self.upgrade(order)


if __name__ == "__main__":
    unittest.main()
