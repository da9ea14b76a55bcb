"""Upgrades and the way back, on a data directory of an earlier ez. EZ_PREVIOUS names that binary, for tests beside it."""
import json
import os
import shutil
import sqlite3
import subprocess
import unittest
import zlib
from contextlib import closing
from pathlib import Path
from unittest import mock

import harness
from harness import EZ, ROOT, Sandbox, Server, Worker, ez, git, make_repository, paths_in, wait_until

PREVIOUS = os.environ.get("EZ_PREVIOUS", "")
ROLLING = """name: rolling
inputs: {repo: {type: git}}
repository: ${{ inputs.repo }}
branch: result
defaults: {on_failure: fail}
tasks:
  - {id: work0, workspace: write, run: echo 0 > 0, verify: test -s 0}
""" + "".join(f"""  - {{id: gate{n}, dependencies: [work{n - 1}], approval: {{message: next}}}}
  - {{id: work{n}, dependencies: [gate{n}], workspace: write, run: echo {n} > {n}, verify: test -s {n}}}
""" for n in (1, 2, 3))
UNDER_WAY = """name: held
inputs: {repo: {type: git}}
repository: ${{ inputs.repo }}
branch: result
defaults: {on_failure: fail}
tasks:
""" + "".join(f"""  - {{id: {name}, workspace: write, run: 'echo $EZ_ATTEMPT > {name}; until rm go; do sleep 0.1; done 2> /dev/null'}}
""" for name in ("kept", "handed"))


class UpgradeCase(unittest.TestCase):
    def setUp(self) -> None:
        self.box = Sandbox()
        self.addCleanup(self.box.close)
        self.data = self.box.data
        self.server = Server(self.data)
        self.addCleanup(self.server.stop)

    def json(self, *words: str) -> dict:
        done = ez(*words, "--json", data=self.data)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return json.loads(done.stdout)

    def refused(self, said: str, *words: str) -> None:
        done = ez(*words, data=self.data)
        self.assertNotEqual(done.returncode, 0)
        self.assertIn(said, done.stderr)

    def snapshots(self) -> list[str]:
        return [one["name"] for one in self.json("downgrade", "--list")["items"]]

    def record(self, **formats: int) -> None:
        file = self.data / "format.json"
        file.write_text(json.dumps({"version": "9.9", "formats": json.loads(file.read_text())["formats"] | formats}))


class OldDirectory(UpgradeCase):
    def setUp(self) -> None:
        super().setUp()
        subprocess.run(["tar", "--zstd", "-xf", ROOT / "tests/archives/semantics-4.tar.zst", "-C", self.box.root], check=True)
        self.before = self.state()

    def state(self) -> dict[str, int]:
        files = [file for pattern in ("log/*", "queue/*", "blobs/**/*", "logs/**/*", "*.db*", "format.json") for file in self.data.glob(pattern)]
        return {str(file): zlib.crc32(file.read_bytes()) for file in files if file.is_file() and file.name != "LOCK"}

    def with_fault(self, fault: str, path: str, *words: str) -> subprocess.CompletedProcess:
        return subprocess.run(["strace", "-o", os.devnull, "-P", self.data / path, "-e", f"inject=openat:{fault}", EZ, *words,
                               "--data", self.data], capture_output=True, text=True)

    def test_there_and_back_and_there_again(self) -> None:
        self.assertIn("commands", [change["part"] for change in self.json("upgrade", "--check")["changes"]])
        self.assertEqual((self.state(), self.snapshots()), (self.before, []))
        self.server.start()
        run = self.server.start_run("done")
        self.assertEqual(self.json("upgrade", "--check")["changes"], [])
        self.refused("DATA_DIR_LOCKED", "downgrade", "--yes")
        self.server.kill()
        audit = {file: file.read_bytes() for file in self.data.glob("audit/*")}
        self.refused("Repeat it with --yes", "downgrade")
        self.refused("no snapshot named", "downgrade", "--to", "../log", "--yes")
        self.assertEqual(self.json("downgrade", "--yes"), {"restored": "1-before-upgrade", "kept": "2-before-downgrade"})
        self.assertEqual(self.state(), self.before)
        self.assertEqual({file: file.read_bytes() for file in self.data.glob("audit/*")}, audit)
        self.refused("no snapshot of older formats", "downgrade", "--yes")
        self.json("downgrade", "--to", "2-before-downgrade", "--yes")
        self.assertEqual(len(self.json("upgrade", "--discard-snapshots")["removed"]), 3)
        self.assertEqual(self.server.start().run(run)["workflow"], "done")
        self.assertEqual(self.server.call("GET", "/v1/runs/r1/tasks/second/attempts/1/logs"), b"well\n")

    def test_a_full_disk_and_kills_lose_nothing(self) -> None:
        half = "snapshots/unfinished/history.db"
        self.assertRegex(self.with_fault("error=ENOSPC", half, "upgrade").stderr, "(?s)DISK_FULL.*--no-snapshot")
        self.assertEqual(list(self.data.glob("snapshots/*")), [])
        self.assertEqual(self.with_fault("signal=KILL", half, "upgrade").returncode, -9)
        self.assertEqual((self.state(), self.snapshots()), (self.before, []))
        self.json("upgrade")
        self.with_fault("signal=KILL", "snapshots/1-before-upgrade/history.db", "downgrade", "--yes")
        for words in (["up", "--listen", "127.0.0.1:0"], ["ps"], ["upgrade", "--discard-snapshots"]):
            self.refused("was interrupted", *words)
        self.json("downgrade", "--yes")
        self.assertEqual(self.state(), self.before)

    def test_a_damaged_snapshot_is_not_restored(self) -> None:
        self.json("upgrade")
        with open(next(self.data.glob("snapshots/*/log/*.seg")), "r+b") as segment:
            segment.write(b"damage")
        self.refused("LOG_DAMAGED", "downgrade", "--yes")
        self.assertEqual(self.snapshots(), ["1-before-upgrade"])


class NewDirectory(UpgradeCase):
    def test_formats_are_recorded_and_respected(self) -> None:
        self.refused("holds no log", "upgrade", "--check")
        self.server.start().stop()
        formats = json.loads((self.data / "format.json").read_text())["formats"]
        for file in self.data.glob("*.db"):
            with closing(sqlite3.connect(file)) as database:
                self.assertEqual(database.execute("SELECT version FROM schema_version").fetchone()[0], formats.get(file.name, 1), file)
        self.record(commands=1000)
        self.refused("VERSION_BARRIER", "up", "--listen", "127.0.0.1:0")
        self.record(**formats | {"history.db": 1})
        self.refused("Run: ez upgrade", "ps")
        self.json("upgrade", "--no-snapshot")
        self.assertEqual(self.snapshots(), [])
        shutil.rmtree(self.data / "queue")  # less to copy
        for _ in range(3):
            self.record(commands=1)
            self.json("upgrade")
        self.assertEqual(self.snapshots(), ["2-before-upgrade", "3-before-upgrade"])
        (self.data / "format.json").write_text("[")
        self.refused("format.json is damaged", "upgrade")


@unittest.skipUnless(PREVIOUS, "EZ_PREVIOUS=$(scripts/build-previous) runs it")
class TwoVersions(UpgradeCase):
    def test_one_run_through_every_pair_of_server_and_worker_then_back(self) -> None:
        repository = make_repository(self.box.root / "repo")
        file = self.box.root / "rolling.yaml"
        file.write_text(ROLLING)
        start = ("run", str(file), "--input", f"repo={repository}", "--idempotency-key", "once")
        for step, (server, others) in enumerate([(PREVIOUS, PREVIOUS), (PREVIOUS, EZ), (EZ, PREVIOUS), (EZ, EZ)]):
            self.server.binary = server
            self.server.start()
            with mock.patch.object(harness, "EZ", others):
                worker = Worker(self.server, "rolled", 1, self.box.root / "workspaces").start()
                self.addCleanup(worker.stop)
                self.json(*start)
                if step:
                    self.json("approve", "r1", f"gate{step}")
                wait_until(lambda: self.server.call("GET", f"/v1/runs/r1/tasks/work{step}")["finished_at"], f"work{step}", 180)
                self.assertEqual(self.json("show", "r1")["counts"]["succeeded"], 2 * step + 1, worker.log.read_text())
            worker.stop()
            self.server.stop()
        self.assertEqual(git(repository, "show", *(f"result:{n}" for n in range(4))), "0\n1\n2\n3\n")
        self.json("downgrade", "--yes")
        self.server.binary = PREVIOUS
        self.assertEqual(self.server.start().call("GET", "/v1/runs/r1/tasks/gate2")["state"], "approval")

    def test_tasks_under_way_outlive_the_replacement_of_server_and_worker(self) -> None:
        def worker_of(binary: str, name: str) -> Worker:
            with mock.patch.object(harness, "EZ", binary):
                worker = Worker(self.server, name, 3, self.box.root / name).start()
            self.addCleanup(worker.stop)
            return worker

        def place_of(task: str, worker: Worker) -> Path:
            return wait_until(lambda: paths_in(worker.workspaces, f"*/*/{task}"), f"{task} at {worker.name}", 180)[0].parent

        repository = make_repository(self.box.root / "repo")
        self.server.binary = PREVIOUS
        self.server.start().register(UNDER_WAY)
        old = worker_of(PREVIOUS, "old")
        run = self.server.start_run("held", {"repo": str(repository)})
        kept = place_of("kept", old)
        place_of("handed", old)
        self.server.stop()
        self.server.binary, self.server.listen = EZ, self.server.url.removeprefix("http://")
        self.server.start()
        (kept / "go").touch()
        wait_until(lambda: self.server.call("GET", f"/v1/runs/{run}/tasks/kept")["state"] == "succeeded", "kept", 180)
        new = worker_of(EZ, "new")
        old.stop()
        (place_of("handed", new) / "go").touch()
        self.assertEqual(self.server.wait_for_run(run)["state"], "succeeded")
        self.assertEqual(git(repository, "show", "result:kept", "result:handed"), "1\n2\n")


if __name__ == "__main__":
    unittest.main()
