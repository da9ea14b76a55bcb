"""/mcp as the official SDK clients (mcp.test.mjs) and the protocol's conformance suite judge it."""
import json
import re
import subprocess
import unittest
import urllib.request
from pathlib import Path

from providers import HERE, ProviderTest, in_chromium
from fronts import Nginx, free_port
from mcp_callers import IDLE, OauthClient, consent
from packages import npm_folder
from people import TeamTest

# The other scenarios need the suite's fixture tools, or resources, prompts, logging, sampling or elicitation.
SCENARIOS = {"2025-11-25": ("server-initialize", "server-session-lifecycle", "ping", "tools-list", "server-sse-multiple-streams",
                            "dns-rebinding-protection"),
             "2026-07-28": ("server-stateless", "tools-list", "caching", "http-header-validation", "server-sse-multiple-streams",
                            "dns-rebinding-protection")}
# Checks in these scenarios that fail for the same reasons.
NOT_APPLICABLE = {"sep-2575-server-rejects-undeclared-capability", "sep-2575-missing-capability-http-400",
                  "sep-2575-http-server-no-independent-requests-on-stream", "sep-2575-server-no-log-without-loglevel",
                  "sep-2549-prompts-list-caching-hints", "sep-2549-resources-list-caching-hints", "sep-2549-resources-templates-list-caching-hints"}


def clients() -> Path:
    return npm_folder("mcp-clients", HERE / "mcp", lambda _: None)


class Sdk(ProviderTest):
    def test_behind_nginx_under_a_prefix(self) -> None:
        front = Nginx(self, self.box.root / "nginx", "localhost", "http")
        self.server.extra = ["--public-url", front.url]
        self.serve(self.security)
        self.server.register(IDLE)
        front.start(self.server.url)
        self.corp.control(redirects=[front.url + "/signin/corp"])
        in_chromium(self, "mcp.test.mjs", front=front.url, clients=str(clients()))


class Conformance(TeamTest):
    def judge(self, name: str, *arguments: str) -> None:
        folder, results = clients(), self.box.root / name
        suite = self.enterContext(subprocess.Popen(
            ["node", folder / "node_modules/@modelcontextprotocol/conformance/dist/index.js", *arguments, "-o", results],
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True))
        self.addCleanup(suite.kill)
        said = ""
        for line in suite.stdout:
            said += line
            if "Callback server started" in said and (asked := re.search(r"/oauth/authorize\?(\S+)", said)):
                said = ""
                urllib.request.urlopen(consent(self.server, asked[1]), timeout=60).close()
        checks = [check for file in results.rglob("checks.json") for check in json.loads(file.read_text())]
        passed = sum(check["status"] == "SUCCESS" for check in checks)
        print(f"{name}: {passed} of {len(checks)} checks passed")
        self.maxDiff = None
        self.assertEqual([(check["id"], check.get("errorMessage")) for check in checks
                          if check["status"] in ("FAILURE", "WARNING") and check["id"] not in NOT_APPLICABLE], [])
        self.assertGreater(passed, 0)

    def test_the_server(self) -> None:
        """The suite cannot sign in, so nginx adds the token. Any Host header reaches ez."""
        token = OauthClient(self.server.start()).connect(self.server)["access_token"]
        front = Nginx(self, self.box.root / "nginx", "localhost", "http")
        front.start(self.server.url, {"if ($host != localhost) { return 404; }": "",
                                      "location /ez/ {": f'location / {{ proxy_set_header Authorization "Bearer {token}";'})
        for revision, names in SCENARIOS.items():
            for name in names:
                with self.subTest(name, revision=revision):
                    self.judge(f"{name}-{revision}", "server", "--url", f"http://127.0.0.1:{front.port}/mcp", "--scenario", name, "--spec-version", revision)

    def test_the_authorization_server(self) -> None:
        client = OauthClient(self.server.start())
        self.judge("authorization", "authorization", "--url", self.server.url, "--client-id", client.id, "--resource", self.server.url + "/mcp",
                   "--port", str(free_port()))


if __name__ == "__main__":
    unittest.main()
