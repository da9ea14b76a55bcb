"""The official SDK clients hand work to `ez mcp serve`."""
import json
import shutil
import sys
import unittest
from pathlib import Path

from harness import EZ, git
from mcp_stdio import EmptyHome, environment_of
from sdks import NPM_INSTALL, PIP_INSTALL, installed, output_of, run

HERE = Path(__file__).resolve().with_name("mcp_sdks")


def node_modules() -> Path:
    if shutil.which("npm") is None:
        raise unittest.SkipTest("npm is not installed")
    command = [*NPM_INSTALL, "--prefix", ".", "--ignore-scripts", *(HERE / "npm.txt").read_text().split()]
    return installed("mcp-sdks-npm", HERE / "npm.txt", lambda folder: run(command, folder, 600)) / "node_modules"


def python_site() -> Path:
    command = [*PIP_INSTALL, "--target", "site", "-r", str(HERE / "pip.txt")]
    return installed(f"mcp-sdks-{sys.implementation.cache_tag}", HERE / "pip.txt", lambda folder: run(command, folder, 600)) / "site"


class SdkClientsTest(EmptyHome):
    def drive(self, *command: object, **variables: object) -> dict:
        server = {"command": EZ, "args": ["mcp", "serve"], "cwd": str(self.repository), "env": environment_of(self.box.data)}
        seen = json.loads(output_of([*command, json.dumps(server)], self.box.root, **variables))
        self.assertIn("Run r1 succeeded", seen["waited"])
        self.assertIn("+one", seen["result"])
        self.assertTrue(seen["updates"])
        self.assertEqual(git(self.repository, "show", "ez/r1:a"), "one\n")
        return seen

    def typescript(self, mode: str) -> dict:
        (self.box.root / "node_modules").symlink_to(node_modules())
        return self.drive("node", shutil.copy(HERE / "client.mjs", self.box.root), mode)

    def python(self, mode: str) -> dict:
        return self.drive(sys.executable, HERE / "client.py", mode, PYTHONPATH=python_site())

    def test_typescript_1_waits_as_a_task(self):
        seen = self.typescript("tasks")
        self.assertEqual((seen["updates"][0], seen["updates"][-1]), ("working", "completed"))
        self.assertLess(seen["tokens"], 2000, "2,500 is the limit, and other tokenizers count more")

    def test_typescript_2_speaks_the_newest_revision(self):
        self.assertEqual(self.typescript("auto")["revision"], "2026-07-28")

    def test_python_speaks_the_newest_revision(self):
        self.assertEqual(self.python("auto")["revision"], "2026-07-28")

    def test_python_initializes(self):
        self.assertEqual(self.python("legacy")["revision"], "2025-11-25")


if __name__ == "__main__":
    unittest.main()
