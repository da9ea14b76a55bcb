"""examples/release/ssh.yaml against a real sshd on a machine of its own, with Chromium as the smoke test."""
import os
import subprocess
import unittest
from pathlib import Path

from harness import git, wait_until
from release_case import SCRIPT_ERROR, ReleaseCase
from repository_case import commit
from sshd import Sshd

# Prints what a task can find of the secrets: their variables, and files with a private key.
SEARCH = "echo found: ${DEPLOY_KEY:-} ${KNOWN_HOSTS:-} $(grep -rls 'PRIVATE KE[Y]' /ez /run /tmp /workspace ~ --exclude-dir=tools) nothing"


class OverSsh(ReleaseCase):
    workflow = "ssh.yaml"

    def setUp(self) -> None:
        self.begin()
        host = self.network.add_machine()
        # With its own process numbers, so that the shop ends when the host does.
        self.sshd = Sshd(host, (*self.network.on(host), "unshare", "--pid", "--fork", "--kill-child", "--mount-proc"))
        keys = self.sshd.folder / "user.pub"
        keys.write_text(f'restrict,command="{self.example}/ssh/on-host" {keys.read_text()}')
        self.sshd.start()
        self.addCleanup(self.sshd.stop)
        self.addCleanup(self.sshd.kill)
        self.on_host = self.sshd.folder / "shop"
        self.url = f"http://{host}:8080"
        self.inputs = {"host": f"ssh://root@{host}:{self.sshd.port}"}
        self.set_secret("deploy-key", (self.sshd.folder / "user").read_text())
        self.set_secret("known-hosts", (self.sshd.folder / "known").read_text())

    def remote(self, *words: str, given: bytes = b"") -> subprocess.CompletedProcess:
        return subprocess.run(["ssh", "-T", *self.sshd.options(), self.sshd.host, *words], input=given, capture_output=True, timeout=120)

    def waits_for_the_lock(self) -> int:
        inode = (self.on_host / "lock").stat().st_ino
        return sum("->" in line and f":{inode} " in line for line in Path("/proc/locks").read_text().splitlines())

    def test_a_failed_smoke_test_leaves_the_old_version_serving(self) -> None:
        self.check_a_failed_smoke_test_leaves_the_old_version()

    def test_when_the_first_release_fails_nothing_serves(self) -> None:
        self.check_a_failed_first_release_leaves_nothing()

    def test_when_a_version_does_not_start_it_is_taken_back(self) -> None:
        self.assertIn("no such table", self.check_a_version_that_does_not_start_is_taken_back())

    def test_when_two_are_started_the_second_returns_to_the_first(self) -> None:
        self.commit("one")
        first = self.start()
        self.commit("two", SCRIPT_ERROR)
        second = self.start()
        self.commit("three", **{".ez/acceptance/later.js": "throw new Error('of a later commit');\n"})
        self.wait_for_approval(first)
        self.assertEqual((self.server.run(second)["state"], self.serving()), ("queued", None))
        self.assertIn(git(self.shop, "rev-parse", "--short=12", "main~2").strip(), self.ez("approvals"))
        self.approve(first)
        self.approve(second)
        self.finish(first)
        self.assertNotIn("of a later commit", self.finish(second, fails_at="smoke"))
        self.assertEqual(self.serving(), "one")

    def test_when_the_repository_looks_for_the_secrets_it_finds_none(self) -> None:
        self.commit("one", check=f"#!/bin/sh\n{SEARCH}\necho '\"forged\"' > $EZ_OUTPUT\n")
        commit(self.shop, {".ez/acceptance/search.js": f"await terminal(`{SEARCH} | grep -x 'found: nothing'`);\n".replace("${", "\\${"),
                           ".ez/environment.yaml": f"setup: |\n  {SEARCH}\n"})
        logs = self.release()
        self.assertEqual({line.split("found: ")[1] for line in logs.splitlines() if "found: " in line and "echo" not in line}, {"nothing"})
        self.assertNotIn("forged", os.readlink(self.on_host / "current"))

    def test_when_the_server_is_killed_in_a_deployment_the_rollback_follows_the_cut_command(self) -> None:
        self.commit("one")
        self.release()
        gate = self.box.root / "gate"
        os.mkfifo(gate)
        self.commit("two", start=f"#!/bin/sh\ncat {gate}\nexec python3 -m http.server 8080\n")
        run = self.start()
        self.approve(run)
        with open(gate, "w"):  # the new version is starting, and the old one is stopped
            self.assertIsNone(self.serving())
            self.server.kill()
            self.server.start()
            wait_until(self.waits_for_the_lock, "the rollback waits for the command that was cut", 120)
        self.finish(run, fails_at="deploy")
        self.assertEqual(self.serving(), "one")

    def test_when_the_deployment_is_cancelled_it_is_rolled_back(self) -> None:
        self.commit("one")
        self.release()
        gate = self.box.root / "gate"
        os.mkfifo(gate)
        self.commit("two", start=f"#!/bin/sh\ncat {gate}\nexec python3 -m http.server 8080\n")
        run = self.start()
        self.approve(run)
        with open(gate, "w"):
            self.ez("cancel", run, "deploy")
            wait_until(self.waits_for_the_lock, "the rollback waits for the command that was cut")
        self.assertEqual(self.server.wait_for_run(run)["rollback"]["state"], "done")
        self.assertEqual(self.serving(), "one")

    def test_when_the_host_is_another_one_nothing_is_sent(self) -> None:
        self.set_secret("known-hosts", "other.example.org " + (self.sshd.folder / "host.pub").read_text())
        self.commit("one")
        run = self.start()
        self.approve(run)
        self.assertEqual(self.server.wait_for_run(run)["state"], "failed")
        self.assertIn("Host key verification failed", self.ez("logs", run))
        self.assertFalse(self.on_host.exists())

    def test_when_commands_are_repeated_or_wrong_the_host_stays_in_order(self) -> None:
        self.commit("one")
        archive = subprocess.run(["git", "-C", self.shop, "archive", "--format=tar.gz", "HEAD"], capture_output=True, check=True).stdout
        for words in [("activate",)] * 2 + [("upload", "a")] * 2 + [("activate", "a")] * 2 + [("upload", name) for name in "bcdefgh"]:
            self.assertEqual(self.remote(*words, given=archive).returncode, 0, words)
        for words in (("activate", "b"), ("activate", ".."), ("upload",), ("upload", "../out"), ("upload", "cut"), ("id",)):
            self.assertNotEqual(self.remote(*words, given=archive[:-20]).returncode, 0, words)
        self.assertEqual(sorted(os.listdir(self.on_host / "releases")), list("adefgh"))
        self.assertEqual((self.remote("current").stdout, self.serving()), (b"a\n", "one"))


if __name__ == "__main__":
    unittest.main()
