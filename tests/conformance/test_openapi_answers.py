"""The API answers as /openapi.json says: schemathesis (PyPI) calls every operation with good and bad requests that it makes from
the document, for a bounded time, against a server of this test on the loopback interface.

It is installed once into a cache folder outside of the sources; where the registry is out of reach, the test is skipped and says so.
"""
import os
import subprocess
import sys
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE.parent / "e2e"), str(HERE.parent / "cli_agents")]
from harness import Sandbox, Server  # noqa: E402
from packages import installed, run  # noqa: E402

SECONDS = os.environ.get("EZ_SCHEMATHESIS_SECONDS", "")


def schemathesis() -> Path:
    def install(folder: Path):
        run([sys.executable, "-m", "pip", "install", "--quiet", "--disable-pip-version-check", "--no-deps",
             "--target", str(folder / "site"), "-r", str(HERE / "schemathesis.txt")], folder, 300)
    return installed(f"schemathesis-{sys.implementation.cache_tag}", HERE / "schemathesis.txt", install) / "site"


@unittest.skipUnless(SECONDS, "EZ_SCHEMATHESIS_SECONDS=60 runs it for so long")
class Answers(unittest.TestCase):
    def test_every_answer_is_documented(self):
        site = schemathesis()
        box = Sandbox()
        self.addCleanup(box.close)
        server = Server(box.data, agents=0).start()
        self.addCleanup(server.stop)
        token = (box.data / "token").read_text(encoding="utf-8").strip()
        server.register("name: known\ntasks:\n  - {id: a, approval: {message: Go on?}}\n")
        server.start_run("known")
        done = subprocess.run(
            [sys.executable, "-m", "schemathesis.cli", "run", server.url + "/openapi.json",
             "--header", f"Authorization: Bearer {token}", "--phases", "examples,coverage", "--max-time", SECONDS,
             "--exclude-path-regex", "(take|events|heartbeat|/v1/work|/logs|/backups)$",  # they wait, or write to a generated path
             "--checks", "status_code_conformance,content_type_conformance,not_a_server_error", "--continue-on-failure",
             "--seed", "1", "--request-timeout", "20", "--no-color"],
            cwd=box.root, env={**os.environ, "PYTHONPATH": str(site), "HOME": str(box.root)}, text=True,
            stdin=subprocess.DEVNULL, capture_output=True, timeout=int(SECONDS) + 240)
        failures = done.stdout.partition("= FAILURES =")[2]
        self.assertEqual(done.returncode, 0, failures[:3000] + done.stdout[-3000:] + done.stderr[-2000:])


if __name__ == "__main__":
    unittest.main()
