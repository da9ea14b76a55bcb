"""What the tests of examples/release share: its shop as a repository, and the promises that hold for both workflows."""
import shutil
import subprocess
import sys
import unittest
import urllib.request
from pathlib import Path

import browser_tools
from harness import EZ, ROOT, Sandbox, Server, ez, git, wait_until
from private_network import PrivateNetwork
from repository_case import commit

sys.path.insert(0, str(ROOT / "tests/servers"))
EXAMPLE = ROOT / "examples/release"
# Replacements in the shop's page, which its own check passes.
DEAD_BUTTON = "onclick", "title"
SCRIPT_ERROR = "</main>", "</main><script>countVisit()</script>"


class ReleaseCase(unittest.TestCase):
    workflow: str
    url: str
    inputs: dict[str, str]

    def begin(self, *shown: Path) -> None:
        """From here on this process is in a network of its own, where nothing can be installed."""
        tools = ",".join([browser_tools.shown(), *map(str, shown)])
        self.network = PrivateNetwork()
        self.addCleanup(self.network.close)
        self.box = Sandbox()
        self.addCleanup(self.box.close)
        self.example = shutil.copytree(EXAMPLE, self.box.root / "release")
        self.shop = self.example / "shop"
        git(self.shop, "init", "-q", "-b", "main")
        self.server = Server(self.box.data, agents=2, extra=["--show", tools]).start()
        self.addCleanup(self.server.stop)

    def set_secret(self, name: str, value: str) -> None:
        subprocess.run([EZ, "secrets", "set", name, "--data", self.box.data], input=value, text=True, check=True, capture_output=True)

    def ez(self, *arguments: str) -> str:
        done = ez(*arguments, data=self.box.data)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def commit(self, version: str, fault: tuple[str, str] = ("", ""), **files: str) -> None:
        page = (EXAMPLE / "shop/index.html").read_text().replace("<h1>Shop", f"<h1>{version}")
        usual = {name: (EXAMPLE / "shop" / name).read_text() for name in ("start", "check")}
        commit(self.shop, {"index.html": page.replace(*fault), **usual, **files})

    def start(self) -> str:
        inputs = {"repo": self.shop, "url": self.url, **self.inputs}
        self.ez("run", str(self.example / self.workflow), *(f"--input={name}={value}" for name, value in inputs.items()))
        return self.server.call("GET", "/v1/runs")["items"][0]["id"]

    def wait_for_approval(self, run: str) -> None:
        def asks() -> bool:
            view = self.server.run(run)
            if view["state"] == "failed":
                self.fail(self.ez("logs", run))
            return view["waiting_for_person"]
        wait_until(asks, f"{run} asks for an approval")

    def approve(self, run: str) -> None:
        self.wait_for_approval(run)
        self.ez("approve", run, "approve")

    def finish(self, run: str, fails_at: str = "") -> str:
        """Its log."""
        view = self.server.wait_for_run(run, 120)
        logs = self.ez("logs", run)
        failed = [task["id"] for task in view["tasks"] if task["state"] == "failed"]
        self.assertEqual((view["state"], failed), ("failed", [fails_at]) if fails_at else ("succeeded", []), logs)
        if fails_at:
            self.assertEqual((view["rollback"]["state"], view["rollback"]["tasks"]), ("done", ["restore"]), logs)
        return logs

    def release(self, fails_at: str = "") -> str:
        run = self.start()
        self.approve(run)
        return self.finish(run, fails_at)

    def serving(self) -> str | None:
        try:
            with urllib.request.urlopen(self.url, timeout=10) as answer:
                return answer.read().decode().split("<h1>")[1].split("<")[0]
        except OSError:
            return None

    def check_a_failed_smoke_test_leaves_the_old_version(self) -> None:
        self.commit("one")
        self.release()
        self.assertEqual(self.serving(), "one")
        self.commit("two", SCRIPT_ERROR)
        self.assertIn("uncaught error: countVisit is not defined", self.release(fails_at="smoke"))
        self.assertEqual(self.serving(), "one")

    def check_a_failed_first_release_leaves_nothing(self) -> None:
        self.commit("one", DEAD_BUTTON)
        self.assertIn("Tea is in the cart", self.release(fails_at="smoke"))
        wait_until(lambda: self.serving() is None, "nothing serves")
        self.commit("two")
        self.release()
        self.assertEqual(self.serving(), "two")

    def check_a_version_that_does_not_start_is_taken_back(self) -> str:
        self.commit("one")
        self.release()
        self.commit("two", start="#!/bin/sh\necho no such table >&2\nexit 1\n")
        logs = self.release(fails_at="deploy")
        self.assertEqual(self.serving(), "one")
        return logs
