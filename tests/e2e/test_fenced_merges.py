"""The record and the branch agree, whatever becomes of a worker or of git in the middle of a merge."""
import json
import os
import signal
import socketserver
import subprocess
import threading
import unittest
from pathlib import Path

from far_worker import Wire
from harness import EZ, Sandbox, Server, ez, git, make_repository, wait_until


class FencedMergesTest(unittest.TestCase):
    def setUp(self):
        self.box = Sandbox()
        self.addCleanup(self.box.close)
        self.repository = make_repository(self.box.root / "repo")
        self.shown = self.box.root / "shown"
        self.shown.mkdir()
        self.server = Server(self.box.data).start()
        self.addCleanup(self.server.stop)
        self.wire = socketserver.ThreadingTCPServer(("127.0.0.1", 0), Wire)
        self.wire.daemon_threads, self.wire.ez_server, self.wire.received = True, self.server, 0
        self.wire.cuts = lambda _line, _answered: False
        threading.Thread(target=self.wire.serve_forever, args=(0.1,), daemon=True).start()
        self.addCleanup(self.wire.server_close)
        self.addCleanup(self.wire.shutdown)

    def worker(self, name):
        process = subprocess.Popen([EZ, "agent", "--server", f"http://127.0.0.1:{self.wire.server_address[1]}", "--name", name,
                                    "--token-file", self.box.data / "token", "--workspaces", self.box.root / name,
                                    "--capacity", "1", "--show", self.shown],
                                   stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def start(self, repository, **task):
        self.server.register(json.dumps({"name": "w", "repository": repository, "branch": "release", "tasks": [
            {"id": "t", "run": 'touch "$EZ_RUN"', "on_failure": "fail", "retry": {"max_attempts": 1}, **task}]}))
        return self.server.start_run("w")

    def freeze_in_the_check_of_a_merge(self):
        """The check ends once the worker is frozen."""
        os.mkfifo(self.shown / "gate")
        worker = self.worker("first")
        run = self.start(str(self.repository), timeout={"heartbeat": "3s"},
                         verify=f"if git rev-parse -q --verify HEAD^2 && [ -p {self.shown}/gate ]; then cat {self.shown}/gate; fi")

        def checks():
            try:
                return os.open(self.shown / "gate", os.O_WRONLY | os.O_NONBLOCK)
            except OSError:
                return None
        gate = wait_until(checks, "the check of the merge")
        worker.send_signal(signal.SIGSTOP)
        (self.shown / "gate").unlink()
        os.close(gate)
        return worker, run

    def merges(self):
        return git(self.repository, "log", "--branches", "--merges", "--format=%H").split()

    def test_a_worker_that_wakes_after_its_run_was_cancelled_merges_nothing(self):
        worker, run = self.freeze_in_the_check_of_a_merge()
        self.wire.cuts = lambda line, _answered: b"/repository" not in line and b"/logs" not in line  # nothing tells it
        self.assertEqual(ez("cancel", run, data=self.box.data).returncode, 0)
        worker.send_signal(signal.SIGCONT)
        wait_until(lambda: not list((self.repository / ".git").glob("ez-merge-*.lock")), "the end of its merge")
        self.assertEqual((self.merges(), self.server.run(run)["head"]), ([], None))

    def test_another_worker_takes_over_the_merge_and_the_lock_of_a_frozen_one(self):
        worker, run = self.freeze_in_the_check_of_a_merge()
        self.worker("second")
        view = self.server.wait_for_run(run)
        worker.send_signal(signal.SIGCONT)
        worker.terminate()
        worker.wait()
        self.assertEqual((view["state"], self.merges()), ("succeeded", [view["head"]]))

    def test_the_lock_of_a_killed_git_does_not_block_a_named_branch(self):
        self.worker("first")
        for address in (str(self.repository), f"file://{self.repository}"):
            with self.subTest(address):
                run = self.start(address)
                self.assertEqual(self.server.wait_for_run(run)["state"], "succeeded")
                folder = self.repository / ".git"
                if address.startswith("file:"):
                    folder = Path(ez("fetch", run, "--where", data=self.box.data).stdout.strip())
                lock = folder / "refs/heads/release.lock"
                lock.touch()
                os.utime(lock, (0, 0))
                view = self.server.wait_for_run(self.start(address))
                self.assertEqual((view["state"], view["head"]), ("succeeded", git(folder, "rev-parse", "release").strip()))


if __name__ == "__main__":
    unittest.main()
