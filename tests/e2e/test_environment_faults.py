"""Environments when their worker is killed, and with the rights that a machine may give it."""
import contextlib
import json
import os
import shutil
import subprocess
import unittest
from pathlib import Path
from unittest import mock

from environment_case import EnvironmentCase
from harness import EZ, PATIENCE, Worker, git, wait_until

NOBODY = 65534


def processes_with(text: str, *files: str) -> list[str]:
    found = []
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            if any(text.encode() in (process / name).read_bytes() for name in files):
                found.append(process.name)
    return found


def contents(folder: Path) -> dict[Path, bytes]:
    return {path: path.read_bytes() for path in folder.rglob("*") if path.is_file()}


class KillTest(EnvironmentCase):
    def start(self, attempts: int, setup: str) -> str:
        task = {"id": "t", "for_each": "${{ %s }}" % list(range(attempts)),
                "run": "grep -x made deps/a; echo ${{ item }} | tee deps/a ~/a > work; touch /tmp/working; exec sleep 999"}
        environment = {"setup": setup, "services": {"idle": {"run": "exec sleep 999"}}}
        return self.server.start_run(self.server.register(self.workflow(task, environment=environment))["name"])

    def kill_and_recover(self, worker: Worker, run: str) -> None:
        worker.kill()
        wait_until(lambda: not processes_with(str(worker.workspaces), "mountinfo", "cmdline"), "no mount, no process")
        self.ez("cancel", run)
        worker.name += "x"
        worker.start()
        wait_until(lambda: os.listdir(worker.workspaces) == ["environments"] and
                   not list(worker.workspaces.glob("environments/*.new")), "no folder", 3 * PATIENCE)
        self.assertEqual(git(self.repository, "worktree", "list").count("\n"), 1)

    def killed_twice(self, attempts: int) -> None:
        self.commit({".gitignore": "deps/\n"})
        self.serve(agents=0)
        root = self.box.root / "spaces"
        worker = Worker(self.server, "w", attempts, root).start()
        self.addCleanup(worker.stop)
        setup = "mkdir deps; test -e go || { touch deps/half /tmp/half; sleep 999; }; echo made > deps/a"

        run = self.start(attempts, setup)
        wait_until(lambda: list(root.glob("*/tmp/half")), "the middle of the setup")
        self.kill_and_recover(worker, run)
        self.assertEqual(list(root.glob("environments/*/tree")), [])

        self.commit({"go": ""})  # not a file of the key: it is the same environment
        run = self.start(attempts, setup)
        wait_until(lambda: len(list(root.glob("*/tmp/working"))) == attempts, "all attempts", 3 * PATIENCE)
        self.assertGreaterEqual(len(processes_with(str(root), "mountinfo")), 2 * attempts)
        self.kill_and_recover(worker, run)
        [tree] = root.glob("environments/*/tree")
        self.assertEqual(contents(tree / "deps") | contents(tree.parent / "home"), {tree / "deps/a": b"made\n"})
        self.assertFalse((tree / "work").exists())
        for i in range(attempts):
            self.assertEqual(git(self.repository, "show", f"ez/{run}.tasks/t.{i}.1:work"), f"{i}\n")

    def test_twenty_attempts(self) -> None:
        self.killed_twice(20)

    def test_with_fuse(self) -> None:
        with mock.patch.dict(os.environ, EZ_CLONING="fuse-overlayfs"):
            if "(fuse-overlayfs)" not in self.ez("doctor").stdout:
                self.skipTest("this user cannot mount with FUSE")
            self.killed_twice(2)


class RightsTest(EnvironmentCase):
    USE = ("env", "try", "--run", "cat ~/page; rm -r deps; redis-cli get seed; git status --short")

    def setUp(self) -> None:
        super().setUp()
        host = self.variables["EZ_INTERNAL_HOSTS"] = self.web({"/": b"fetched\n"})
        self.commit({".gitignore": "deps/\n", ".ez/environment.yaml": json.dumps({
            "setup": f"mkdir -p deps/closed; chmod 0 deps/closed; curl -s --noproxy '' {host} > ~/page",
            "network": [host], "services": {"redis": {"setup": "redis-cli set seed sown"}}})})

    def said(self, *command: str, **options: object) -> str:
        variables = self.variables | {"PATH": "/usr/bin:/bin", "HOME": str(self.box.root), "EZ_DATA": str(self.box.data)}
        return subprocess.run(command, cwd=self.repository, env=variables, text=True, timeout=3 * PATIENCE,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False, **options).stdout

    def test_an_ordinary_user(self) -> None:
        program, user = EZ, {}
        if os.geteuid() == 0:
            program, user = shutil.copy(EZ, self.box.root), {"user": NOBODY, "group": NOBODY, "extra_groups": []}
            subprocess.run(["chown", "-R", f"{NOBODY}:{NOBODY}", self.box.root], check=True)
        for cloning in ("overlay", "copy"):
            self.variables["EZ_CLONING"] = cloning
            said = self.said(program, *self.USE, **user)
            self.assertTrue(said.endswith("fetched\nsown\n"), said)
        self.assertIn("prepared files are here by copy", said)
        self.assertEqual(os.listdir(self.box.data / "workspaces"), [])

    def test_where_user_namespaces_are_refused(self) -> None:
        confined = ("bwrap", "--dev-bind", "/", "/", "--unshare-user", "--uid", "1000", "--disable-userns", EZ)
        self.assertRegex(self.said(*confined, "doctor"), r"copied for each attempt .*no overlay \(a user namespace")
        said = self.said(*confined, *self.USE)
        self.assertIn("SANDBOX_UNAVAILABLE", said)
        self.assertNotIn("fetched", said)


if __name__ == "__main__":
    unittest.main()
