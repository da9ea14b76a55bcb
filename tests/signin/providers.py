"""OpenID providers for the tests (provider.mjs), a server that trusts two of them, and Chromium on its console."""
import html
import json
import re
import shutil
import subprocess
import sys
import unittest
import urllib.parse
import urllib.request
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE.parent / folder) for folder in ("e2e", "cli_agents", "console")]
from harness import EZ, Server  # noqa: E402
from packages import installed, run  # noqa: E402
from people import MFA_FOR_APPROVALS, TeamTest  # noqa: E402
from tools import node_packages  # noqa: E402
from world import chromium  # noqa: E402

CLIENT_SECRET = "a secret: with+signs%"
PEOPLE = {"ada": {"groups": ["leads"]}, "bob": {"groups": ["web"]}, "eve": {"groups": []}}


def provider_packages() -> Path:
    if shutil.which("npm") is None:
        raise unittest.SkipTest("npm is not installed")

    def install(folder: Path) -> None:
        for name in ("package.json", "package-lock.json"):
            shutil.copy(HERE / name, folder)
        run(["npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund"], folder, 600)
    return installed("oidc", HERE / "package-lock.json", install)


class Provider:
    def __init__(self) -> None:
        self.process = subprocess.Popen(["node", HERE / "provider.mjs", provider_packages(), CLIENT_SECRET], text=True,
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.issuer = next(line for line in self.process.stdout if line.startswith("http://")).strip()

    def control(self, **changes: object) -> dict:
        with urllib.request.urlopen(self.issuer + "/control", json.dumps(changes).encode(), timeout=60) as answer:
            return json.load(answer)

    def stop(self) -> None:
        self.process.communicate()


def visit(url: str, **typed: str) -> dict[str, str]:
    """Sends each form that the provider shows. Gives the query of the address at which that ends."""
    opener = urllib.request.build_opener(urllib.request.HTTPCookieProcessor())
    body = None
    for _ in range(6):
        with opener.open(url, body, timeout=60) as answer:
            url, text = answer.url, answer.read().decode()
        if "<form" not in text:
            return dict(urllib.parse.parse_qsl(urllib.parse.urlsplit(url).query))
        if action := re.search(r'action="([^"]+)"', text):
            url = urllib.parse.urljoin(url, html.unescape(action[1]))
        body = urllib.parse.urlencode({**dict(re.findall(r'name="(\w+)" value="([^"]*)"', text)), **typed}).encode()
    raise AssertionError("the provider goes on asking: " + text)


def named_url(server: Server) -> str:
    """Passkeys need a name; and for cookies it is another site than the providers' 127.0.0.1."""
    return server.url.replace("127.0.0.1", "localhost")


def in_chromium(test: TeamTest, script: str, **told: object) -> None:
    if chromium() is None:
        test.skipTest("Chromium is not installed")
    world = {"url": named_url(test.server), "token": (test.box.data / "token").read_text().strip(), "ez": EZ,
             "packages": str(node_packages()), "chromium": chromium(), **told}
    done = subprocess.run(["node", "--test", "--test-reporter=spec", HERE / script], text=True, capture_output=True,
                          stdin=subprocess.DEVNULL, env={**test.laptop.env, "EZ_CONSOLE": json.dumps(world)}, timeout=900)
    print(done.stdout[-6000:])
    test.assertEqual(done.returncode, 0, done.stderr[-2000:])


class ProviderTest(TeamTest):
    @classmethod
    def setUpClass(cls) -> None:
        cls.corp = Provider()
        cls.addClassCleanup(cls.corp.stop)
        cls.partner = Provider()
        cls.addClassCleanup(cls.partner.stop)

    def setUp(self) -> None:
        super().setUp()
        self.secret_file = self.box.root / "client-secret"
        self.secret_file.write_text("\ufeff" + CLIENT_SECRET + "\r\n")
        self.security = MFA_FOR_APPROVALS + f"""signin:
  providers:
    corp:
      title: Corp
      issuer: {self.corp.issuer}
      client_id: ez
      client_secret_file: ../client-secret
      mfa: {{acr: gold}}
      rules:
        - {{group: leads, roles: [maintainer]}}
        - {{group: web, roles: [operator@web]}}
    partner:
      issuer: {self.partner.issuer}
      client_id: ez
      client_secret_file: ../client-secret
      mfa: {{amr: [otp]}}
      rules:
        - {{email: "*@example.test", roles: [admin]}}
"""
        self.serve(self.security)
        for name, provider in (("corp", self.corp), ("partner", self.partner)):
            redirects = [f"{origin}/signin/{name}" for origin in (self.server.url, named_url(self.server))]
            provider.control(people=PEOPLE, down=False, spoil=None, redirects=redirects)
