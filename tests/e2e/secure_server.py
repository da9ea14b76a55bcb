"""A server with TLS and a security.yaml, and the workers that join it."""
import http.client
import json
import os
import ssl
import subprocess
import unittest
from pathlib import Path
from typing import Any

from harness import EZ, PATIENCE, Problem, Sandbox, Server, ez

ECHO = json.dumps({"name": "echo", "tasks": [{"id": "say", "run": "echo said over TLS"}]})


class SecureServer(Server):
    @property
    def port(self) -> int:
        return int(self.url.rsplit(":", 1)[1])

    @property
    def bearer(self) -> dict[str, str]:
        return {"Authorization": "Bearer " + (self.data / "token").read_text().strip()}

    def _ready(self) -> bool:
        if self.process.poll() is not None:
            raise AssertionError(f"ez up ended with {self.process.returncode}: {self.tail()}")
        if not (self.data / "server.json").exists():
            return False
        self.url = json.loads((self.data / "server.json").read_text())["url"]
        return True

    def trust(self, certificate: Path | None = None) -> ssl.SSLContext:
        context = ssl.create_default_context(cafile=self.data / "tls/ca.pem")
        context.verify_flags |= ssl.VERIFY_X509_STRICT
        if certificate:
            context.load_cert_chain(certificate)
        return context

    def connect(self, context: ssl.SSLContext | None = None, source: str = "127.0.0.1") -> http.client.HTTPSConnection:
        connection = http.client.HTTPSConnection("127.0.0.1", self.port, context=context or self.trust(),
                                                 source_address=(source, 0), timeout=PATIENCE)
        connection.connect()
        return connection

    def call(self, method: str, path: str, body: Any = None, headers: dict | None = None, raw: bytes | None = None) -> Any:
        connection = self.connect()
        try:
            connection.request(method, path, raw if body is None else json.dumps(body),
                               {**self.bearer, "Content-Type": "application/json", **(headers or {})})
            answer = connection.getresponse()
            text = answer.read()
        finally:
            connection.close()
        if answer.status >= 400:
            raise Problem(answer.status, json.loads(text))
        return json.loads(text) if "json" in answer.headers.get("Content-Type", "") else text


def get(connection: http.client.HTTPConnection, path: str, headers: dict | None = None) -> http.client.HTTPResponse:
    connection.request("GET", path, headers=headers or {})
    answer = connection.getresponse()
    answer.read()
    return answer


class SecureCase(unittest.TestCase):
    def setUp(self) -> None:
        self.box = Sandbox()
        self.addCleanup(self.box.close)
        self.box.data.mkdir()
        self.elsewhere = self.box.root / "elsewhere"  # the data directory of another machine
        self.elsewhere.mkdir()

    def serve(self, *extra: str, security: str = "", agents: int = 0) -> SecureServer:
        (self.box.data / "security.yaml").write_text(security)
        self.server = SecureServer(self.box.data, agents, ["env", "EZ_TEST_KEY=k"],
                                   ["--tls", "auto", "--agent-types", "exec", *extra])
        self.addCleanup(self.server.stop)
        return self.server.start()

    def connect(self, context: ssl.SSLContext | None = None, source: str = "127.0.0.1") -> http.client.HTTPSConnection:
        connection = self.server.connect(context, source)
        self.addCleanup(connection.close)
        return connection

    def ez(self, *arguments: str) -> str:
        done = ez(*arguments, data=self.box.data)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout.strip()

    def refused(self, words: str, *arguments: str, data: Path | None = None) -> None:
        done = ez(*arguments, data=data or self.elsewhere, timeout=PATIENCE)
        self.assertGreater(done.returncode, 0, done.stdout + done.stderr)
        self.assertIn(words, " ".join(done.stderr.split()))

    def work(self, *arguments: str, env: dict | None = None, name: tuple[str, ...] = ("--name", "far")) -> subprocess.Popen:
        direct = {name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy")}
        with open(self.server.log, "ab") as log:
            worker = subprocess.Popen(
                [EZ, "agent", "--data", str(self.elsewhere), "--server", self.server.url, *name, *arguments],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log, env={**direct, **(env or {})})
        self.addCleanup(worker.wait)
        self.addCleanup(worker.terminate)
        return worker

    def play(self, source: str = ECHO, state: str = "succeeded") -> str:
        """Runs a workflow to its end; what `ez` says of the run."""
        self.server.register(source)
        run = self.server.start_run(json.loads(source)["name"])
        view = self.server.wait_for_run(run)
        said = self.ez("show", run, "--json") + self.ez("logs", run)
        self.assertEqual(view["state"], state, said + self.server.tail())
        return said

    def own_certificate(self, name: str, host: str = "IP:127.0.0.1", days: int = 2) -> Path:
        """A file with a key and a certificate that it has signed itself."""
        file, extensions = self.box.root / f"{name}.pem", self.box.root / "extensions"
        extensions.write_text(f"subjectAltName={host}\n")
        subprocess.run(["openssl", "genpkey", "-algorithm", "ed25519", "-out", file], check=True)
        certificate = subprocess.check_output(["openssl", "x509", "-new", "-key", file, "-subj", f"/CN={name}",
                                               "-days", str(days), "-extfile", extensions], text=True)
        file.write_text(file.read_text() + certificate)
        return file
