"""What the tests of secrets share: a server with a security.yaml, a worker by hand, the search for a planted value."""
import base64
import hashlib
import json
import subprocess
import unittest
import urllib.parse
from pathlib import Path

from harness import EZ, Problem, Sandbox, Server, wait_until

MARK = "Zq7planted9Xw4Kv"  # no escaping changes this part
PLANTED = f"pw \"é'/+&{MARK}-with-a-tail-that-makes-base64-break-its-line?>~"


def digest(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()


def traces() -> list[bytes]:
    mark = MARK.encode()
    return [mark, mark.hex().encode(), *(base64.b64encode(mark[shift:shift + 12]) for shift in range(3))]


class SecretCase(unittest.TestCase):
    def setUp(self) -> None:
        self.box = Sandbox()
        self.addCleanup(self.box.close)
        self.box.data.mkdir()
        self.server = Server(self.box.data)
        self.addCleanup(self.server.stop)

    def start(self, **security: dict) -> None:
        """The server anew, with these sections."""
        self.server.stop()
        (self.box.data / "security.yaml").write_text(json.dumps(security))
        self.server.start()

    def file(self, name: str, text: str) -> str:
        path = self.box.root / name
        path.write_text(text)
        path.chmod(0o600)
        return str(path)

    def ez(self, *arguments: str, given: str = "", fails: str = "") -> str:
        """Its output; `fails` is a part of the error that is expected."""
        done = subprocess.run(["env", f"EZ_DATA={self.box.data}", EZ, *arguments], input=given, text=True, capture_output=True,
                              cwd=self.box.root, timeout=120)
        self.assertEqual(done.returncode != 0, bool(fails), done.stdout + done.stderr)
        self.assertIn(fails, done.stderr)
        self.assertNotIn(MARK, done.stderr)
        return done.stdout

    def assert_problem(self, code: str, method: str, path: str, body: dict | None = None) -> None:
        with self.assertRaises(Problem) as caught:
            self.server.call(method, path, body)
        self.assertEqual(caught.exception.code, code, caught.exception)

    def start_task(self, repository: Path | None = None, **task: object) -> str:
        workflow = {"name": "uses", "tasks": [{"id": "use", "on_failure": "fail", "retry": {"max_attempts": 1}, **task}]}
        self.server.register(json.dumps({**workflow, **({"repository": str(repository)} if repository else {})}))
        return self.server.start_run("uses")

    def log_at_end(self, run: str, state: str = "succeeded") -> str:
        view = self.server.wait_for_run(run)
        log = self.ez("logs", run, "use")
        self.assertEqual(view["state"], state, log)
        return log

    def lease(self, *names: str) -> dict:
        """A work item that names these secrets, taken as a worker would."""
        run = self.start_task(agent={"type": "by-hand"}, prompt="Wait.", secrets=names, timeout={"heartbeat": "10m"})
        agent = self.server.call("POST", "/v1/agents", {"name": run, "type": "by-hand", "capacity": 1})["agent"]
        return wait_until(lambda: self.server.call("POST", "/v1/work", {"agent": agent, "want": 1, "wait_ms": 1000})["tasks"], "work")[0]

    def fetch(self, item: dict) -> dict:
        return self.server.call("POST", "/v1/work/secrets", {"key": item["secrets_key"]})["secrets"]

    def value_of(self, name: str) -> str:
        return self.fetch(self.lease(name))[name]["value"]

    def assert_clean(self, content: bytes | str, where: object) -> None:
        joined = (content if isinstance(content, bytes) else content.encode()).replace(b"\n", b"").replace(b"\\n", b"")
        for trace in traces():
            at = joined.find(trace)
            self.assertEqual(at, -1, f"{where}: {joined[max(0, at - 100):at + 100]!r}")

    def assert_nowhere(self, run: str, repository: Path | None = None) -> None:
        """In nothing that the server sends, prints or has written. Stops it."""
        for path in (f"/v1/runs/{run}", f"/v1/runs/{run}/tasks/use", f"/v1/runs/{run}/events", f"/v1/runs/{run}/artifacts",
                     "/v1/secrets", "/metrics"):
            self.assert_clean(str(self.server.call("GET", path)), path)
        for artifact in self.server.call("GET", f"/v1/runs/{run}/artifacts")["items"]:
            self.assert_clean(str(self.server.call("GET", "/v1/artifacts/" + artifact["sha256"])), artifact["name"])
        for command in (("show", run), ("logs", run, "use")):
            self.assert_clean(self.ez(*command), command)
        self.server.stop()
        for path in (self.server.log, *self.box.data.rglob("*")):
            self.assert_clean(bytes(path) + (path.read_bytes() if path.is_file() else b""), path)
        if repository:
            self.assert_clean(subprocess.check_output(["git", "cat-file", "--batch-all-objects", "--batch"], cwd=repository), "git")

    def check_store(self, source: str) -> None:
        """What holds for every store."""
        self.assertIn("No secrets", self.ez("secrets", "list"))
        for command in ("show", "remove", "rotate"):
            self.ez("secrets", command, "token", given="a value", fails="SECRET_NOT_FOUND")
        self.ez("secrets", "set", "token", given="\ufefffirst value\r\n")
        self.ez("secrets", "set", "token", "--namespace", "other", given="of the others")
        self.assertEqual(self.value_of("token"), "first value")
        self.ez("secrets", "rotate", "token", "--from-file", self.file("value", "two\nlines\n"))
        for given, error in (("", "no value"), ("tiny", "6 to 32768"), ("x" * 40_000, "PAYLOAD_TOO_LARGE"), ("zero \0 byte", "not text")):
            self.ez("secrets", "set", "token", given=given, fails=error)
        self.ez("secrets", "set", MARK, given="a value", fails="small letters")
        self.assert_problem("REQUEST_INVALID", "GET", "/v1/secrets/" + urllib.parse.quote("../other/token", safe=""))
        self.assertEqual(self.value_of("token"), "two\nlines\n")
        shown = json.loads(self.ez("secrets", "show", "token", "--json"))
        self.assertRegex(shown.pop("updated_at"), "^20")
        self.assertEqual(shown, {"name": "token", "namespace": "default", "source": source, "version": 2})

        self.ez("secrets", "set", "cookie", "--random")
        self.assertEqual(len(self.value_of("cookie")), 43)
        first = self.server.call("GET", "/v1/secrets?limit=1")
        second = self.server.call("GET", "/v1/secrets?limit=1&cursor=" + first["next_cursor"])
        self.assertEqual(([item["name"] for item in first["items"] + second["items"]], second["next_cursor"]), (["cookie", "token"], None))
        self.ez("secrets", "remove", "token")
        self.assert_problem("SECRET_NOT_FOUND", "POST", "/v1/work/secrets", {"key": self.lease("token")["secrets_key"]})
        self.assertIn("token", self.ez("secrets", "list", "--namespace", "other"))
