"""The client scenarios of @modelcontextprotocol/conformance, against the whole agent (agent_client.py).

Left out is what this client does not offer: elicitation, signing in without a person, asking for more scopes midway.
"""
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import packages

HERE = Path(__file__).resolve().parent
# One for each way to find the server, to name the client and to show its secret.
SIGN_IN = ("metadata-default", "metadata-var3", "scope-from-www-authenticate", "scope-omitted-when-undefined",
           "token-endpoint-auth-basic", "token-endpoint-auth-post", "pre-registration",
           "2025-03-26-oauth-metadata-backcompat", "resource-mismatch")


class Conformance(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder, why = packages.install()
        if cls.folder is None:
            raise unittest.SkipTest(f"no npm packages: {why}")

    def run_scenario(self, name: str):
        with tempfile.TemporaryDirectory() as work:
            ran = subprocess.run(
                ["node", self.folder / "node_modules/@modelcontextprotocol/conformance/dist/index.js", "client",
                 "--command", f"{sys.executable} -B {HERE / 'agent_client.py'}", "--scenario", name],
                cwd=work, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=120)
        self.assertEqual(ran.returncode, 0, ran.stdout + ran.stderr)
        self.assertIn("Passed:", ran.stdout + ran.stderr)

    def test_initialize(self):
        self.run_scenario("initialize")

    def test_tools_call(self):
        self.run_scenario("tools_call")

    def test_sse_retry(self):
        self.run_scenario("sse-retry")

    def test_sign_in(self):
        for name in SIGN_IN:
            with self.subTest(name):
                self.run_scenario(f"auth/{name}")


if __name__ == "__main__":
    unittest.main()
