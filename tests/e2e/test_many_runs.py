"""POST /v1/run-starts and GET /v1/events: each run is permitted, answered and shown by itself."""
import json
import unittest
import urllib.error
import urllib.request
from http.client import HTTPResponse

from harness import PATIENCE, Problem, Sandbox, Server, ez

POLICY = {"policy": {"rules": [{"name": "hidden", "deny": ["run.read", "run.start"],
                                "when": "principal.id == 'service:ci' && has(resource.workflow) && resource.workflow == 'hidden'"}]}}


def next_event(stream: HTTPResponse) -> dict[str, str]:
    fields: dict[str, str] = {}
    for line in stream:
        if line == b"\n" and "data" in fields:
            return fields
        name, _, value = line.decode().strip().partition(": ")
        fields[name] = value
    raise AssertionError("the stream ended")


def next_changes(stream: HTTPResponse, count: int) -> list[tuple[str, str]]:
    changes: list[tuple[str, str]] = []
    while len(changes) < count:
        changes += [(one["run"], one["state"]) for one in json.loads(next_event(stream)["data"])["runs"]]
    return changes


class ManyRuns(unittest.TestCase):
    def setUp(self) -> None:
        box = Sandbox()
        self.addCleanup(box.close)
        (box.root / "security.yaml").write_text(json.dumps(POLICY))
        self.server = Server(box.data, extra=["--security", str(box.root / "security.yaml")]).start()
        self.addCleanup(self.server.stop)
        for namespace, name in (("web", "open"), ("web", "hidden"), ("default", "open")):
            self.server.register(f"name: {name}\nnamespace: {namespace}\ntasks: [{{id: a, run: x}}]")
        ez("account", "add", "ci", "--service", "--role", "operator@web", data=box.data)
        self.ci = {"Authorization": "Bearer " + ez("key", "create", "ci", data=box.data).stdout.strip()}
        self.admin = {"Authorization": "Bearer " + (box.data / "token").read_text().strip()}

    def start(self, runs: object, headers: dict[str, str]) -> list[str]:
        results = self.server.call("POST", "/v1/run-starts?namespace=web", {"runs": runs}, headers)["results"]
        return [one.get("run") or one["error"]["code"] for one in results]

    def stream(self, query: str, headers: dict[str, str]) -> HTTPResponse:
        request = urllib.request.Request(f"{self.server.url}/v1/events?{query}", headers=headers)
        return self.enterContext(urllib.request.urlopen(request, timeout=PATIENCE))

    def test_starts(self) -> None:
        good = {"workflow": "open", "idempotency_key": "k"}
        runs = [good, {"workflow": "hidden"}, good | {"namespace": "default"}, good | {"colour": 1}, {"workflow": "no"}, good]
        self.assertEqual(self.start(runs, self.ci), ["r1", "PERMISSION_DENIED", "PERMISSION_DENIED", "REQUEST_INVALID", "WORKFLOW_NOT_FOUND", "r1"])
        new = {"workflow": "open"}
        for bad, headers in (([], {}), (3, {}), ([new, 3], {}), ([new] * 257, {}), ([new], {"Idempotency-Key": "k"})):
            self.assertRaisesRegex(Problem, "REQUEST_INVALID", self.start, bad, headers)
        self.assertEqual(self.start([new], self.ci), ["r2"])

    def test_events(self) -> None:
        own, everything = self.stream("namespace=web", self.ci), self.stream("namespace=*&state=finished", self.admin)
        first = next_event(own)
        self.assertEqual((first["event"], next_event(everything)["event"]), ("reset", "reset"))
        runs = self.start([{"workflow": "hidden"}, {"workflow": "open", "namespace": "default"}, {"workflow": "open"}], {})
        for run in runs:
            self.server.call("POST", f"/v1/runs/{run}/cancel")
        visible = [("r3", "running"), ("r3", "cancelled")]
        self.assertEqual(next_changes(own, 2), visible)
        self.assertEqual(next_changes(everything, 3), [(run, "cancelled") for run in runs])
        self.server.kill()
        self.server.start()
        self.assertEqual(next_changes(self.stream("namespace=web", self.ci | {"Last-Event-ID": first["id"]}), 2), visible)
        self.assertEqual(next_event(self.stream(f"last_event_id={2 ** 60}", self.admin))["event"], "reset")
        for query, status in (("namespace=*", "403"), ("", "403"), ("namespace=web&state=x", "400"), ("namespace=web&last_event_id=x", "400")):
            self.assertRaisesRegex(urllib.error.HTTPError, status, self.stream, query, self.ci)


if __name__ == "__main__":
    unittest.main()
