"""Comments on a run's changes: shared, authorised, bounded, durable, and removed with their run."""
import contextlib
import sqlite3
import unittest
from typing import Any

from clusters import ClusterCase, insist
from harness import Problem, Server, wait_until
from secure_server import SecureCase

WAITS = "name: waits\ntasks: [{id: api, approval: {message: Go}}]"
COMMENT = {"task": "api", "path": "boards.py", "line": 7, "text": "Call it hidden."}
TARGET = "/v1/runs/r1/comments"


class Comments(SecureCase):
    def setUp(self) -> None:
        super().setUp()
        (self.box.data / "security.yaml").write_text("encryption: {at_rest: true}")
        self.server = Server(self.box.data).start()
        self.addCleanup(self.server.stop)
        self.server.register(WAITS)
        self.server.start_run("waits")

    def key(self, name: str, role: str) -> dict[str, str]:
        self.ez("account", "add", name, "--service", "--role", role)
        return {"Authorization": "Bearer " + self.ez("key", "create", name)}

    def add(self, headers: dict | None = None, **changes: Any) -> dict:
        return self.server.call("POST", TARGET, COMMENT | changes, headers)

    def refused(self, code: str, *request: Any) -> None:
        self.assertRaisesRegex(Problem, code, self.server.call, *request)

    def test_colleagues_see_them_after_a_crash_and_only_the_author_deletes(self) -> None:
        ada, bob, viewer, other = map(self.key, ("ada", "bob", "viewer", "other"), ("operator", "operator", "viewer", "operator@web"))
        first, second = self.add(ada), self.add(bob)
        self.assertEqual((self.add(ada), first["author"]), (first, "service:ada"))
        self.server.kill()
        self.assertNotIn(b"boards.py", b"".join(file.read_bytes() for file in self.box.data.glob("comments.db*")))
        self.server.start()
        self.assertEqual(self.server.call("GET", TARGET, None, bob), {"items": [first | {"may_delete": False}, second], "may_comment": True})
        self.assertFalse(self.server.call("GET", TARGET, None, viewer)["may_comment"])
        self.refused("PERMISSION_DENIED", "POST", TARGET, COMMENT, viewer)
        self.refused("RUN_NOT_FOUND", "GET", TARGET + "?namespace=web", None, other)
        self.refused("RUN_NOT_FOUND", "POST", TARGET + "?namespace=web", COMMENT, other)
        self.refused("PERMISSION_DENIED", "DELETE", f"{TARGET}/{first['id']}", None, bob)
        self.assertEqual(len(self.server.call("DELETE", f"{TARGET}/{first['id']}", None, ada)["items"]), 1)
        self.assertEqual(self.server.call("DELETE", f"{TARGET}/{second['id']}")["items"], [])
        self.assertGreater(self.add()["id"], second["id"])

    def test_bad_requests_and_the_limit(self) -> None:
        for bad in ({"text": " \n"}, {"text": "ä" * 1501}, {"path": ""}, {"line": 0}, {"line": "7"}, {"author": "user:ada"}):
            self.refused("REQUEST_INVALID", "POST", TARGET, COMMENT | bad)
        self.refused("TASK_NOT_FOUND", "POST", TARGET, COMMENT | {"task": "none"})
        self.refused("REQUEST_INVALID", "DELETE", TARGET + "/first")
        for bad in ({}, {"ids": ["1"]}, {"ids": [1], "to": "next"}, {"ids": [1], "to": self.server.start_run("waits")}):
            self.refused("REQUEST_INVALID", "POST", "/v1/runs/r1/sent-comments", bad)
        added = [self.add(line=line + 1) for line in range(200)]
        self.refused("limit of 200", "POST", TARGET, COMMENT | {"line": 999})
        self.assertEqual(self.server.call("GET", TARGET)["items"], added)

    def test_unsent_ones_follow_a_retry_and_sent_ones_go_with_their_run(self) -> None:
        self.ez("cancel", "r1")
        sent, unsent = self.add(), self.add(line=8)
        again = self.server.call("POST", "/v1/runs/r1/retry", {})["run"]
        left, = self.server.call("POST", "/v1/runs/r1/sent-comments", {"ids": [sent["id"]], "to": again})["items"]
        self.assertEqual((left["id"], left["sent"]["run"]), (sent["id"], again))
        self.ez("cancel", self.server.start_run("waits"))
        self.server.stop()
        retaining = Server(self.box.data, extra=["--retain-runs", "1"]).start()
        self.addCleanup(retaining.stop)
        with contextlib.closing(sqlite3.connect(f"file:{self.box.data}/comments.db?mode=ro", uri=True)) as database:
            wait_until(lambda: database.execute("SELECT run FROM comments").fetchall() == [(2,)], "the removal")
        self.assertEqual(retaining.call("GET", f"/v1/runs/{again}/comments")["items"], [unsent])


class InACluster(ClusterCase):
    def test_they_outlive_the_leader(self) -> None:
        first, second = self.cluster.add().start().wait(), self.cluster.add().start().wait()
        second.start_run(WAITS)
        added = second.call("POST", TARGET, COMMENT)
        self.assertEqual(second.call("GET", TARGET)["items"], [added])
        first.kill()
        self.assertEqual(insist(lambda: second.call("GET", TARGET))["items"], [added])


if __name__ == "__main__":
    unittest.main()
