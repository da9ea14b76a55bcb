"""People and services as clients of a server: with a bearer token, as a browser, or at a terminal of their own."""
import base64
import hmac
import json
import os
import subprocess
import time
import unittest
import urllib.error
import urllib.request
from collections.abc import Callable
from pathlib import Path

from harness import EZ, Problem, Sandbox, Server, contents_in, wait_until

PASSWORD = "four plain wörds here"
MFA_FOR_APPROVALS = "policy: {mfa: {actions: [approval.decide], within: 10m}}\n"


class Client:
    def __init__(self, server: Server, token: str = "", headers: dict[str, str] | None = None) -> None:
        self.server = server
        self.headers = {**({"Authorization": "Bearer " + token} if token else {}), **(headers or {})}
        self.set_cookie = ""

    @classmethod
    def browser(cls, server: Server, origin: str = "") -> "Client":
        return cls(server, headers={"Origin": origin or server.url, "X-Ez-Console": origin or server.url})

    def call(self, method: str, path: str, body: dict | None = None) -> dict:
        request = urllib.request.Request(self.server.url + path, None if body is None else json.dumps(body).encode(),
                                         {"Content-Type": "application/json", **self.headers}, method=method)
        try:
            with urllib.request.urlopen(request, timeout=60) as answer:
                if "Set-Cookie" in answer.headers:
                    self.set_cookie = answer.headers["Set-Cookie"]
                    self.headers["Cookie"] = self.set_cookie.split(";")[0]
                return json.load(answer)
        except urllib.error.HTTPError as error:
            raise Problem(error.code, json.load(error)) from None

    def post(self, path: str, **body: object) -> dict:
        return self.call("POST", path, body)

    def me(self) -> dict:
        return self.call("GET", "/v1/me")


class Laptop:
    """`ez` on a machine that has no server."""

    def __init__(self, data: Path) -> None:
        self.login_file = data / "login.json"
        self.env = {**os.environ, "EZ_DATA": str(data)}

    def ez(self, *arguments: str, typed: str = "") -> subprocess.CompletedProcess:
        return subprocess.run([EZ, *arguments], env=self.env, input=typed, text=True, capture_output=True, timeout=120)

    def start(self, *arguments: str) -> subprocess.Popen:
        return subprocess.Popen([EZ, *arguments], env=self.env, text=True, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE)

    def login(self) -> dict:
        return json.loads(self.login_file.read_text())

    def make_refresh_due(self) -> None:
        self.login_file.write_text(json.dumps({**self.login(), "refresh_at_ms": 0}))


def first_indented(process: subprocess.Popen) -> str:
    """What a waiting command shows to be copied."""
    said = ""
    for line in process.stderr:
        if line.startswith("  "):
            return line.strip()
        said += line
    raise AssertionError(said)


def totp(secret: str, ahead: int = 0) -> str:
    digest = hmac.digest(base64.b32decode(secret), (int(time.time()) // 30 + ahead).to_bytes(8), "sha1")
    return f"{(int.from_bytes(digest[digest[-1] & 15:][:4]) & 0x7FFFFFFF) % 1_000_000:06}"


def invite(server: Server, name: str, *roles: str) -> Client:
    """A new person with PASSWORD, signed in."""
    invitation = server.call("POST", "/v1/accounts", {"name": name, "roles": roles})["invitation"]
    return Client(server, Client(server).post("/v1/signin/invitation", invitation=invitation, password=PASSWORD)["token"])


def add_totp(person: Client) -> tuple[str, list[str]]:
    """The secret and the recovery codes. The session has a fresh second factor afterwards."""
    offer = person.post("/v1/me/totp/options")
    return offer["secret"], person.post("/v1/me/totp", ticket=offer["ticket"], code=totp(offer["secret"]))["recovery_codes"]


def run_to_approve(server: Server) -> str:
    """A run whose task `release` waits for a person."""
    server.register("name: gated\ntasks:\n  - id: release\n    approval: {message: Release it}\n")
    run = server.start_run("gated")
    wait_until(lambda: any(one["run"] == run for one in server.call("GET", "/v1/approvals")["items"]), "the approval")
    return run


class TeamTest(unittest.TestCase):
    def setUp(self) -> None:
        self.box = Sandbox()
        self.addCleanup(self.box.close)
        self.box.data.mkdir(mode=0o700)
        self.server = Server(self.box.data)
        self.addCleanup(self.server.stop)
        self.stranger = Client(self.server)
        self.laptop = Laptop(self.box.root / "laptop")

    def serve(self, security: str) -> None:
        self.server.stop()
        (self.box.data / "security.yaml").write_text(security)
        self.server.start()

    def refused(self, code: str, call: Callable, /, *arguments: object, **named: object) -> str:
        with self.assertRaises(Problem) as raised:
            call(*arguments, **named)
        self.assertEqual(raised.exception.code, code, raised.exception)
        return raised.exception.body["detail"]

    def output(self, done: subprocess.CompletedProcess) -> str:
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout.strip()

    def assert_never_written(self, *secrets: str) -> None:
        for path, content in {self.server.log: self.server.log.read_bytes(), **contents_in(self.box.data)}.items():
            self.assertEqual([secret for secret in secrets if secret.encode() in content], [], path)
