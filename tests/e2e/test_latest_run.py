"""Commands after `ez do` that name no run."""
import fcntl
import json
import os
import re
import socket
import subprocess
import unittest
import urllib.request
from pathlib import Path

from harness import EZ, PATIENCE, ez, make_repository, wait_until
from test_do import DoCase


class LatestRun(DoCase):
    def test_readers_take_the_run_of_the_repository_here(self):
        self.ez("do", "Write a by: echo a > a.md")
        shop, self.repository = self.repository, make_repository(self.box.root / "other")
        self.assertIn("there is no recent run on", self.ez("show", status=3))
        self.ez("do", "Write b by: echo b > b.md", "--verify", "test -f b.md")
        (shop / "below").mkdir()
        (self.box.root / "link").symlink_to(shop)
        for folder, run in ((self.repository, "r2"), (self.box.root / "link/below", "r1"), (self.box.root, "r2")):
            self.assertEqual(json.loads(ez("show", "--json", data=self.box.data, cwd=folder).stdout)["id"], run)
        self.repository = shop
        for command in ("logs", "follow", "artifacts", "graph", "budget", "trace", "proof", "query", "why change"):
            self.assertIn("Latest run: r1\n", self.ez(*command.split()))
        self.ez("goal", "show", status=3)
        for command in ("cancel", "rollback", "retry", "pr", "budget --add 1"):
            self.assertIn("RUN is required", self.ez(*command.split(), status=2))

    def test_a_reader_outlasts_a_server_that_ends_during_its_request(self):
        self.ez("do", "Write a by: echo a > a.md")
        file = self.box.data / "server.json"
        # The steps of an ending server, which a real one takes too quickly: its file, its connections, its lock.
        with open(self.box.data / "log/LOCK", "w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            with socket.create_server(("127.0.0.1", 0)) as listener:
                listener.settimeout(PATIENCE)
                file.write_text(json.dumps({"url": f"http://127.0.0.1:{listener.getsockname()[1]}", "background": True, "pid": os.getpid(),
                                            "started": Path("/proc/self/stat").read_text().rpartition(")")[2].split()[19]}))
                try:
                    show = subprocess.Popen([EZ, "show", "--json", "--data", self.box.data], cwd=self.repository, stdout=subprocess.PIPE)
                    connection = listener.accept()[0]
                finally:
                    file.unlink()
            connection.close()

            def waits():
                return int(re.search(r"\nvoluntary_ctxt_switches:\s*(\d+)", Path(f"/proc/{show.pid}/status").read_text())[1])

            before = waits()
            wait_until(lambda: show.poll() is not None or waits() > before + 10, "the reader's wait for the lock")
        self.assertEqual(json.loads(show.communicate(timeout=PATIENCE)[0]).get("state"), "succeeded")

    def test_open_starts_a_server_that_stays(self):
        address = self.ez("open", "--print").split()[0]
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(address, timeout=30) as page:
            self.assertIn(b"Ez Aigent", page.read())


if __name__ == "__main__":
    unittest.main()
