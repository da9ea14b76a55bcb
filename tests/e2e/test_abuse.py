"""Limits, headers, and where workflows may reach. Every address here is one of a server that the test has started."""
import json
import select
import socket
import ssl
import subprocess
import sys
import unittest

from harness import PATIENCE, ROOT, Problem, make_repository, wait_until
from llm_provider import Provider
from secure_server import SecureCase, get

AGENTS = "version: 1\ntypes:\n  tester: {runner: llm, models: [scripted-1], limits: {max_output_tokens: 1000}}\n"
ONCE = {"retry": {"max_attempts": 1}, "on_failure": "fail"}


def with_mcp(url: str) -> str:
    return json.dumps({"name": "tools", "tasks": [
        {"id": "ask", "agent": {"type": "tester"}, "prompt": "Finish.", "mcp": {"calc": {"url": url}}, **ONCE}]})


class AbuseTest(SecureCase):
    def test_a_caller_over_its_rate_locks_nobody_else_out(self) -> None:
        server = self.serve(security="limits: {requests_per_address: 1, requests_per_principal: 1, exempt: []}")
        near, wrong = self.connect(), {"Authorization": "Bearer wrong"}
        statuses = [get(near, "/v1/runs", wrong).status for _ in range(30)]
        self.assertEqual(statuses[:5], [401] * 5)
        self.assertIn(429, statuses)
        self.assertEqual(get(self.connect(source="127.0.0.2"), "/v1/runs", wrong).status, 401)
        self.assertEqual(get(near, "/healthz").status, 200)
        answers = [get(near, "/v1/runs", server.bearer) for _ in range(30)]
        self.assertEqual([answer.status for answer in answers[:5]], [200] * 5)
        self.assertEqual({answer.headers["Retry-After"] for answer in answers if answer.status == 429}, {"1"})
        wait_until(lambda: get(near, "/v1/runs", server.bearer).status == 200, "the next second")

    def test_an_address_gets_only_its_share_of_connections(self) -> None:
        self.serve(security="limits: {connections_per_address: 2, exempt: []}")

        def connects(source: str) -> bool:
            try:
                return get(self.connect(source=source), "/healthz").status == 200
            except OSError:
                return False

        held = [self.connect(), self.connect()]
        self.assertFalse(connects("127.0.0.1"))
        self.assertTrue(connects("127.0.0.2"))
        held[0].close()
        wait_until(lambda: connects("127.0.0.1"), "the place that became free")

    def test_answers_carry_the_headers_for_browsers(self) -> None:
        self.serve("--host", "ez.example")
        connection = self.connect()
        for path in ("/", "/healthz", "/v1/runs", "/nothing"):
            headers = get(connection, path, {"Host": "ez.example"}).headers
            policy, = headers.get_all("Content-Security-Policy")
            self.assertRegex(policy, "default-src 'none'.*frame-ancestors 'none'")
            self.assertEqual(headers["X-Content-Type-Options"], "nosniff")
            self.assertIn("max-age", headers["Strict-Transport-Security"])
        self.assertNotIn("Strict-Transport-Security", get(connection, "/").headers)

    def test_a_workflow_reaches_an_internal_address_only_when_it_is_listed(self) -> None:
        provider = Provider([("finish", {"summary": "done"})])
        self.addCleanup(provider.close)
        self.serve("--models", provider.configure(self.box.root))
        (self.elsewhere / "agents.yaml").write_text(AGENTS)
        (self.elsewhere / "security.yaml").write_text("outbound: {allow: [127.0.0.1]}")
        certificate = self.own_certificate("tools")
        self.work("--join", self.ez("tls", "invite", "far"), "--type", "tester", env={"SSL_CERT_FILE": str(certificate)})
        tools = self.enterContext(subprocess.Popen([sys.executable, ROOT / "tests/mcp/stateless_server.py", "http"],
                                                   stdout=subprocess.PIPE, text=True))
        self.addCleanup(tools.kill)
        self.play(with_mcp(f"http://127.0.0.1:{tools.stdout.readline().strip()}/mcp"))
        listener = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        port = listener.getsockname()[1]
        for origin in ("http://localhost", "https://localhost", "http://[::ffff:127.0.0.1]", "https://[::ffff:127.0.0.1]"):
            self.assertIn("internal address (loopback)", self.play(with_mcp(f"{origin}:{port}/mcp"), "failed"))
        self.assertEqual(select.select([listener], [], [], 0)[0], [])
        self.server.register(with_mcp(f"https://127.0.0.1:{port}/mcp"))
        self.server.start_run("tools")
        secure = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        secure.load_cert_chain(certificate)
        listener.settimeout(PATIENCE)
        with secure.wrap_socket(listener.accept()[0], server_side=True) as call:
            self.assertEqual(call.recv(9), b"POST /mcp")

    def test_repositories_stay_inside_their_folders_also_by_links(self) -> None:
        root = self.box.root
        for name in ("shared/one", "shared/two", "shared-not"):
            make_repository(root / name)
        (root / "shared/link").symlink_to(root / "shared-not")
        self.serve(security=f"limits: {{repositories: [{root}/shared]}}")
        (self.elsewhere / "security.yaml").write_text(f"limits: {{repositories: [{root}/shared/one/]}}")
        self.work("--join", self.ez("tls", "invite", "far"))

        def reading(name: str) -> str:
            return json.dumps({"name": "read", "repository": f"{root}/{name}",
                               "tasks": [{"id": "read", "workspace": "read", "run": "cat README.md", **ONCE}]})

        self.play(reading("shared/one"))
        self.assertIn("folders that runs may use", self.play(reading("shared/two"), "failed"))
        for name in ("shared-not", "shared/link", "shared/../shared-not", "nothing"):
            self.assertRaisesRegex(Problem, "folders that runs may use", self.play, reading(name))

    def test_a_mistake_in_the_settings_names_its_line(self) -> None:
        for text in ("limits:\n  request_per_address: 1", "limits:\n  repositories: [here]",
                     "outbound:\n  allow: ['https://tools.example']", "tls:\n  certificate_lifetime: 1s",
                     "encryption:\n  at_rest: surely"):
            (self.elsewhere / "security.yaml").write_text(text)
            self.refused("security.yaml:2:", "up", "--listen", "127.0.0.1:0", "--agents", "0")


if __name__ == "__main__":
    unittest.main()
