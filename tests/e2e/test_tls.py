"""TLS on the real binary: its own clients and Python's, workers that join, certificates that change."""
import hashlib
import json
import os
import shutil
import ssl
import time
import unittest

from harness import Server, ez, wait_until
from llm_provider import Provider
from secure_server import ECHO, SecureCase, SecureServer, get

ASK = json.dumps({"model": "scripted-1", "max_tokens": 50, "stream": True, "messages": [{"role": "user", "content": "hi"}]})
CURL = ('curl -sS "$GATEWAY/v1/messages" -H "x-api-key: $KEY" -H content-type:application/json -d "$ASK"; '
        'curl -sS "$GATEWAY/v1/agents"')
TYPES = {"version": 1, "types": {
    "tester": {"runner": "llm", "models": ["scripted-1"], "limits": {"max_output_tokens": 1000}},
    "program": {"runner": "cli", "models": ["scripted-1"], "cli": {
        "command": ["sh", "-c", CURL, "{prompt_file}"], "events": "text",
        "env": {"GATEWAY": "{gateway}", "KEY": "{key}", "ASK": ASK}}}}}


class TlsTest(SecureCase):
    def test_commands_streams_and_large_bodies_need_no_setting(self) -> None:
        server = self.serve(agents=1)
        file = self.box.root / "large.yaml"
        file.write_text(json.dumps({"name": "large", "tasks": [
            {"id": "make", "run": "head -c 9000000 /dev/urandom > $EZ_ARTIFACTS/large"}]}))
        self.ez("run", str(file), "--follow")
        artifact = server.call("GET", "/v1/runs/r1/artifacts")["items"][0]
        content = server.call("GET", "/v1/artifacts/" + artifact["sha256"])
        self.assertEqual((len(content), hashlib.sha256(content).hexdigest()), (9_000_000, artifact["sha256"]))
        self.ez("bench", "flow", "--workflows", "5", "--agents", "2")
        self.assertNotIn("TLS_FAILED", ez("doctor", data=self.box.data).stdout)

    def test_only_tls_1_3_with_a_trusted_certificate_of_that_name(self) -> None:
        server = self.serve()
        self.assertEqual(self.connect().sock.version(), "TLSv1.3")
        older = server.trust()
        older.maximum_version = ssl.TLSVersion.TLSv1_2
        self.assertRaises(ssl.SSLError, server.connect, older)
        ps = ["ps", "--token-file", str(server.data / "token"), "--server"]
        self.refused("TLS_FAILED", *ps, server.url)
        self.refused("https://", *ps, server.url.replace("https", "http"))
        self.refused("CERTIFICATE_INVALID", *ps, server.url, "--ca-file", str(server.data / "token"))
        authority = self.box.root / "from-an-editor.pem"
        authority.write_bytes(b"\xef\xbb\xbf" + (server.data / "tls/ca.pem").read_bytes().replace(b"\n", b"\r\n"))
        self.assertEqual(ez(*ps, server.url, data=self.elsewhere, env={"EZ_CA_FILE": str(authority)}).returncode, 0)
        self.refused("subject name", *ps, server.url.replace("127.0.0.1", "not.its.name.localhost"), "--ca-file", str(authority))
        plain = Server(self.box.root / "plain").start()
        self.addCleanup(plain.stop)
        self.refused("does not speak TLS", *ps, plain.url.replace("http", "https"))
        self.refused("--tls auto", "tls", "invite", "far", data=plain.data)

    def test_a_token_joins_once_and_revocation_ends_open_connections(self) -> None:
        server = self.serve()
        token = self.ez("tls", "invite", "far")
        other = SecureServer(self.box.root / "other", extra=["--tls", "auto"]).start()
        self.addCleanup(other.stop)
        self.refused("The token was not sent", "agent", "--server", other.url, "--join", token)
        self.refused("no join token", "agent", "--server", server.url, "--join", token[:-3])
        for arguments in (["--join", token], ["--join", token], []):
            worker = self.work(*arguments)
            self.assertIn("said over TLS", self.play())
            worker.terminate()
            worker.wait()
            server.kill()
            server.start()
        self.refused("has been used", "agent", "--server", server.url, "--name", "second", "--join", token)
        self.assertRegex(self.ez("tls", "status"), r"far +joined")
        connection = self.connect(server.trust(self.elsewhere / "tls/workers/far.pem"))
        self.assertEqual(get(connection, "/v1/tls").status, 403)
        entry, = json.loads((server.data / "tls/workers.json").read_text())
        with self.assertRaises(OSError):
            get(self.connect(server.trust(self.own_certificate(entry))), "/v1/tls")
        self.ez("tls", "revoke", "far")
        self.assertEqual(get(connection, "/v1/tls").status, 401)

    def test_a_certificate_speaks_only_for_its_own_name(self) -> None:
        server = self.serve()
        self.refused("is for the name far, not near", "agent", "--server", server.url, "--name", "near", "--join", self.ez("tls", "invite", "far"))
        self.ez("tls", "invite", "far-gpu")
        server.register(ECHO)
        run = server.start_run("echo")
        other = server.call("POST", "/v1/agents", {"name": "far-east", "type": "exec"})["agent"]
        [item] = server.call("POST", "/v1/work", {"agent": other, "want": 1, "wait_ms": 30_000})["tasks"]
        connection = self.connect(server.trust(self.elsewhere / "tls/workers/near.pem"))

        def ask(path: str, body: dict | None = None, method: str = "POST") -> tuple[int, dict]:
            connection.request(method, path, None if body is None else json.dumps(body), {"Content-Type": "application/json"})
            answer = connection.getresponse()
            return answer.status, json.loads(answer.read())

        own = ask("/v1/agents", {"name": "far", "type": "exec"})[1]["agent"]
        self.assertEqual([ask("/v1/agents", {"name": "far-llm", "type": "llm"})[0], ask("/v1/work", {"agent": own, "want": 0})[0]], [201, 200])
        result = {"run": run, "task": "say", "attempt": 1, "fence": item["fence"], "outcome": "succeeded"}
        for call in [*(("/v1/agents", {"name": name, "type": kind}) for name, kind in
                       (("near", "exec"), ("far-x", "exec"), ("far-gpu", "gpu"), ("far-east", "east"))),
                     ("/v1/work", {"agent": other, "want": 1}), ("/v1/work", {"agent": own, "want": 0, "results": [result]}),
                     (f"/v1/agents/{other}/heartbeat", {"leases": []}), (f"/v1/agents/{other}", None, "DELETE"), (f"/v1/agents/{other}/offers", None, "GET"),
                     (f"/v1/agents/{other}/bids", {"run": run, "task": "say", "decline": True}), ("/v1/work/voters", {"fence": item["fence"]}),
                     (f"/v1/runs/{run}/tasks/say/attempts/1/logs?fence={item['fence']}&offset=0", {}),
                     ("/v1/work/log", {"worker": "far-east", "lines": []}), ("/v1/pools", {"pools": []})]:
            status, problem = ask(*call)
            self.assertEqual((status, problem.get("code")), (403, "PERMISSION_DENIED"), (call, problem))
        self.assertEqual(server.run(run)["tasks"][0]["state"], "running")

        connection.request("POST", "/v1/work", json.dumps({"agent": own, "want": 1, "wait_ms": 30_000}), {"Content-Type": "application/json"})
        self.ez("tls", "revoke", "far")
        self.assertEqual(connection.getresponse().status, 401)

    def test_a_worker_without_a_name_takes_that_of_its_certificate(self) -> None:
        server = self.serve()
        self.work("--join", self.ez("tls", "invite", "invited"), name=())
        self.assertIn("said over TLS", self.play())
        self.assertEqual([agent["name"] for agent in server.call("GET", "/v1/agents")["items"]], ["invited"])

    def test_work_goes_on_when_the_first_certificates_have_expired(self) -> None:
        server = self.serve(security="tls: {certificate_lifetime: 12s}")
        first = self.connect().sock.getpeercert()
        late = self.ez("tls", "invite", "late", "--ttl", "1s")
        self.work(env={"EZ_JOIN_TOKEN": self.ez("tls", "invite", "far")})
        file = self.elsewhere / "tls/workers/far.pem"
        wait_until(file.exists, "the worker's certificate")
        connection = self.connect(server.trust(shutil.copy(file, file.with_name("old.pem"))))
        wait_until(lambda: get(connection, "/v1/tls").status == 401, "the end of the first certificate")
        self.assertGreater(time.time(), ssl.cert_time_to_seconds(first["notAfter"]))
        self.play()
        self.refused("expired", "agent", "--server", server.url, "--name", "old")
        self.refused("expired", "agent", "--server", server.url, "--name", "late", "--join", late)

    def test_agents_reach_the_gateway_but_not_as_their_worker(self) -> None:
        provider = Provider([("finish", {"summary": "done"})])
        self.addCleanup(provider.close)
        self.serve("--models", provider.configure(self.box.root))
        (self.elsewhere / "agents.yaml").write_text(json.dumps(TYPES))
        self.work("--join", self.ez("tls", "invite", "far"), "--type", "tester,program")
        said = self.play(json.dumps({"name": "ask", "tasks": [
            {"id": f"t{number}", "agent": {"type": kind}, "prompt": "Finish.", "sandbox": {"network": network},
             "retry": {"max_attempts": 1}, "on_failure": "fail"}
            for number, (kind, network) in enumerate([("tester", False), ("program", False), ("program", True)])]}))
        self.assertEqual(len(provider.requests), 3, said)
        self.assertIn("message_stop", said)
        self.assertIn("UNAUTHENTICATED", said)

    def test_your_certificate_is_read_again_and_a_bad_one_changes_nothing(self) -> None:
        first, second = self.own_certificate("first", "DNS:ez.example"), self.own_certificate("second", "DNS:ez.example")
        trust = ssl.create_default_context(cafile=first)
        trust.load_verify_locations(second)
        trust.check_hostname = False
        server = self.serve("--tls-cert", str(first), "--tls-key", str(first))

        def shown() -> str:
            return self.connect(trust).sock.getpeercert()["subject"][0][0][1]

        self.work("--join", self.ez("tls", "invite", "far"))
        (self.box.root / "echo.yaml").write_text(ECHO)
        self.ez("run", str(self.box.root / "echo.yaml"), "--follow")
        first.write_text("half a file")
        wait_until(lambda: "stays in use" in server.log.read_text(), "the warning")
        self.assertEqual(shown(), "first")
        os.replace(second, first)
        wait_until(lambda: shown() == "second", "the new certificate")

    def test_what_cannot_serve_is_said_at_the_start(self) -> None:
        good, expired = str(self.own_certificate("good")), str(self.own_certificate("expired", days=0))
        for words, arguments in (("expired at", ["--tls-cert", expired, "--tls-key", expired]),
                                 ("not the private key", ["--tls-cert", good, "--tls-key", expired]),
                                 ("go together", ["--tls-cert", good]),
                                 ("takes auto", ["--tls", "yes"]),
                                 ("without scheme and port", ["--tls", "auto", "--host", "ez.example:7878"])):
            self.refused(words, "up", "--listen", "127.0.0.1:0", "--agents", "0", *arguments)


if __name__ == "__main__":
    unittest.main()
