"""The client, which is the ez of macOS: it compiles for that system, and here it does its job against a real server."""
import json
import os
import re
import signal
import subprocess
import unittest
from pathlib import Path

from harness import PATIENCE, ROOT, ez, git, make_repository, wait_until
from secure_server import SecureCase
from terminal import Terminal

CLIENT = str(ROOT / "build/client/bin/ez")
JOB = """
name: job
inputs: {repo: {type: git}}
repository: ${{ inputs.repo }}
budget: {cost_usd: 1.5}
tasks:
  - {id: write, workspace: write, run: echo made | tee file, verify: test -s file}
"""
WAITS = "{name: waits, tasks: [{id: asks, approval: {message: 'Go on?'}}, {id: long, wait: {for: 10h}}]}"


def build(kind: str, target: str) -> None:
    done = subprocess.run([ROOT / "scripts/build", kind, target], capture_output=True, text=True)
    assert done.returncode == 0, done.stdout[-6000:] + done.stderr[-2000:]


class ForMacos(unittest.TestCase):
    def test_its_sources_compile_with_the_headers_of_macos_and_libcxx(self) -> None:
        build("macos", "objects")
        kinds = {path.read_bytes()[:8] for path in (ROOT / "build/macos").rglob("*.cc.o")}
        self.assertEqual(kinds, {bytes.fromhex("cffaedfe0c000001")})  # Mach-O, arm64


class Client(SecureCase):
    @classmethod
    def setUpClass(cls) -> None:
        build("client", "ez")

    def setUp(self) -> None:
        super().setUp()
        self.variables = {"EZ_DATA": str(self.elsewhere)}

    def reach_a_server(self) -> None:
        server = self.serve(agents=1)
        self.variables |= {"EZ_SERVER": server.url, "EZ_TOKEN": (server.data / "token").read_text().strip(),
                           "EZ_CA_FILE": str(server.data / "tls/ca.pem")}

    def client(self, *arguments: str, cwd: Path | None = None, status: int = 0) -> str:
        done = subprocess.run([CLIENT, *arguments], cwd=cwd or self.box.root, env={**os.environ, **self.variables}, text=True,
                              stdin=subprocess.DEVNULL, capture_output=True, timeout=PATIENCE)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def test_it_starts_follows_and_fetches_a_run_over_tls(self) -> None:
        self.reach_a_server()
        there, here = make_repository(self.box.root / "there"), self.box.root / "here"
        git(self.box.root, "clone", "-q", str(there), str(here))
        (self.box.root / "job.yaml").write_text(JOB)
        self.assertIn("write succeeded", self.client("run", "job.yaml", "--input", f"repo={there}", "--follow"))
        self.assertIn("made", self.client("logs", "r1"))
        self.assertEqual(json.loads(self.client("show", "r1", "--json")), json.loads(self.ez("show", "r1", "--json")))
        self.assertIn("of $1.50", self.client("cost", "r1"))
        self.client("fetch", "r1", cwd=here)
        self.assertEqual(git(here, "show", "ez/r1:file"), "made\n")
        self.assertEqual(list(here.glob(".git/objects/tmp_*")), [])

    def test_it_writes_and_explains_a_first_workflow_without_a_server(self) -> None:
        repository = make_repository(self.box.root / "mine")
        self.client("init", cwd=repository)
        self.assertEqual(self.client("workflow", "explain", "ez.yaml", cwd=repository),
                         ez("workflow", "explain", "ez.yaml", cwd=repository, data=self.elsewhere).stdout)

    def test_views_that_stay_follow_events_keys_and_signals(self) -> None:
        self.reach_a_server()
        self.server.register(WAITS)
        run = self.server.start_run("waits")
        wait_until(lambda: self.server.run(run)["waiting_for_person"] == 1, "the approval")
        top = Terminal([CLIENT, "top", "--interval-ms", "100"], 24, 80, self.variables)
        self.addCleanup(top.close)
        top.wait_for("waits")
        top.press("p")
        top.wait_for(f"Pause {run} (waits)?")
        with subprocess.Popen([CLIENT, "follow", run, "--plain"], env={**os.environ, **self.variables}, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as follower:
            self.addCleanup(follower.kill)
            self.assertTrue(any("Go on?" in line for line in follower.stdout or []))
            follower.send_signal(signal.SIGINT)
            self.assertEqual(follower.wait(PATIENCE), 130)

    def test_what_needs_linux_says_so_with_the_two_ways_to_get_one(self) -> None:
        for typed in (["agent", "--capacity", "2"], ["up", "--help"], ["env", "try", "."], ["run", "@hello"]):
            with self.subTest(typed):
                self.assertRegex(self.client(*typed, status=2), r"(?s)NEEDS_LINUX: .* needs Linux.*limactl start.*ssh -L")
        self.assertEqual(json.loads(self.client("doctor", "--json", status=2))["code"], "NEEDS_LINUX")

    def test_it_knows_every_command_by_name(self) -> None:
        def names(text: str) -> list[str]:
            return re.findall(r"(?m)^  (\S+)  ", text)

        self.assertEqual(names(self.client("help", "--all")), names(ez("help", "--all").stdout))


if __name__ == "__main__":
    unittest.main()
