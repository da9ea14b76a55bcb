"""ez finds the certificate authorities of systems that keep them elsewhere than Debian: the tarball runs on those."""
import json
import os
import ssl
import subprocess
import unittest
from pathlib import Path

from harness import EZ, PATIENCE
from llm_provider import MODELS, PRICES, SECRET, Provider
from secure_server import SecureCase

RED_HAT = "/etc/pki/tls/certs/ca-bundle.crt"
UNKNOWN = "/etc/own.pem"
ASK = "{name: ask, tasks: [{id: a, agent: {type: coder}, prompt: do, retry: {max_attempts: 1}, on_failure: fail}]}"


class OtherSystems(SecureCase):
    def ez_there(self, authority: Path, place: str, *words: object, **variables: str) -> subprocess.CompletedProcess:
        """On a system without Debian's places, which has that authority at that place."""
        system = ["bwrap", "--die-with-parent", "--dev-bind", "/", "/", "--tmpfs", "/usr/lib/ssl", "--tmpfs", "/etc"]
        return subprocess.run([*system, "--ro-bind", authority, place, EZ, *words, "--data", self.elsewhere],
                              env={"PATH": os.defpath, "HOME": str(self.box.root), **variables},
                              stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=PATIENCE)

    def test_a_client_trusts_its_server(self) -> None:
        server = self.serve()
        token = (server.data / "token").read_text().strip()
        for place in (RED_HAT, "/etc/ssl/certs/ca-certificates.crt", "/etc/ssl/ca-bundle.pem", UNKNOWN):
            done = self.ez_there(server.data / "tls/ca.pem", place, "ps", "--server", server.url, EZ_TOKEN=token)
            self.assertEqual((done.returncode == 0, "TLS_FAILED" in done.stderr), (place != UNKNOWN, place == UNKNOWN), place + done.stderr)

    def test_the_gateway_trusts_its_provider(self) -> None:
        certificate, context = self.own_certificate("provider"), ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(certificate)
        provider = Provider([("finish", {"summary": "done"})])
        self.addCleanup(provider.close)
        provider.server.get_request = self.enterContext(context.wrap_socket(provider.server.socket.dup(), server_side=True)).accept
        for name, text in {"models.yaml": MODELS % (provider.url.replace("http:", "https:"), "anthropic-messages"),
                           "prices.json": json.dumps(PRICES), "ask.yaml": ASK,
                           "agents.yaml": "{version: 1, types: {coder: {runner: llm, models: [scripted-1]}}}"}.items():
            (self.elsewhere / name).write_text(text)
        for place, variables in ((RED_HAT, {}), (UNKNOWN, {"SSL_CERT_FILE": UNKNOWN})):
            done = self.ez_there(certificate, place, "run", self.elsewhere / "ask.yaml", "--follow", EZ_TEST_KEY=SECRET, **variables)
            self.assertEqual(done.returncode, 0, place + done.stdout + done.stderr)
        self.assertEqual(len(provider.requests), 2)


if __name__ == "__main__":
    unittest.main()
