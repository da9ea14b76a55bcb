"""The Python SDK against the real server."""
import json
import os
import socket
import sys
import threading
import unittest
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

from harness import PATIENCE, ROOT, make_repository
from observed import ObservedTest, library
from sdks import PIP_INSTALL, SdkCase, git_address, output_of, python_tools, run
from secure_server import SecureServer

sys.path.insert(0, str(ROOT / "sdk/python"))
from ez_aigent import Attempt, Client, Delivery, EzError, FinalError, WorkItem, paginate  # noqa: E402


class Package(SdkCase):
    def test_types_hold_in_strict_mode(self) -> None:
        tools = python_tools()
        command = [sys.executable, "-m", "mypy", "--strict", f"--cache-dir={tools.parent}/mypy", "ez_aigent", "examples", "../action"]
        self.assertIn("no issues", output_of(command, ROOT / "sdk/python", PYTHONPATH=tools))

    def test_installed_from_a_git_address_it_runs_the_examples(self) -> None:
        address = git_address(self.box.root / "origin")
        run([*PIP_INSTALL, "--target", "site", f"git+{address}#subdirectory=sdk/python"], self.box.root, 600)
        site, examples = self.box.root / "site", ROOT / "sdk/python/examples"
        self.assertTrue((site / f"ez_aigent-{(ROOT / 'VERSION').read_text().strip()}.dist-info").exists())
        self.check_examples([sys.executable, examples / "worker.py"], [sys.executable, examples / "run.py"], self.box.root, PYTHONPATH=site)

    def test_tls_is_verified(self) -> None:
        server = SecureServer(self.box.data, extra=["--tls", "auto"]).start()
        self.addCleanup(server.stop)
        with Client(data=server.data) as ez:
            self.assertEqual(ez.api.list_runs()["items"], [])
        with self.assertRaisesRegex(EzError, "TLS_FAILED"):
            Client(server.url).api.list_runs()


class Traces(ObservedTest):
    def test_runs_and_messages_join_the_callers_trace(self) -> None:
        trace = library("opentelemetry.trace")
        ez = self.enterContext(Client(data=self.up().data))
        self.cli("trigger", "set", "jobs", "--topic", "jobs", "--workflow", "by-hand")
        self.enterContext(mock.patch.dict(os.environ, TRACEPARENT=f"00-{'a' * 32}-{'b' * 16}-01"))
        span = trace.NonRecordingSpan(trace.SpanContext(0xC0FFEE, 7, False, trace.TraceFlags(1)))
        for begin in (lambda: ez.start("by-hand"), lambda: ez.publish("jobs", {})):
            begin()
            self.assertEqual(self.take()["traceparent"][3:35], "a" * 32)
            with trace.use_span(span):
                begin()
            self.assertEqual(self.take()["traceparent"][3:35], "c0ffee".zfill(32))
        os.environ["TRACEPARENT"] += "\nmalformed"
        self.assertNotEqual(self.trace(ez.start("by-hand"))["trace_id"], "a" * 32)


class Calls(SdkCase):
    def setUp(self) -> None:
        super().setUp()
        self.server = self.start_server()
        self.ez = self.enterContext(Client(data=self.server.data, namespace="team"))
        self.pool = self.enterContext(ThreadPoolExecutor())
        self.stop = threading.Event()

    def serve(self, handler: Callable[[WorkItem, Attempt], object], workflow: dict | None = None, **task: object) -> None:
        only = {"id": "only", "agent": {"type": "own"}, "prompt": "do", "on_failure": "fail", "retry": {"max_attempts": 1}, **task}
        self.ez.register({"name": "one", "inputs": {"n": {"type": "int", "default": 0}}, "tasks": [only], **(workflow or {})})
        self.addCleanup(self.pool.submit(self.ez.work, "own", handler, capacity=4, stop=self.stop).result, PATIENCE)
        self.addCleanup(self.stop.set)

    def task(self, n: int = 0) -> dict:
        return self.ez.result(self.ez.start("one", {"n": n}), timeout=PATIENCE)["tasks"][0]

    def test_many_runs_of_which_a_bad_one_fails_alone(self) -> None:
        self.serve(lambda *_: None)
        bad, *runs = self.ez.start_many([{"workflow": "absent"}] + [{"workflow": "one", "labels": {"a": "b"}}] * 260)
        self.assertEqual(bad.code, "WORKFLOW_NOT_FOUND")
        self.assertEqual(dict(self.ez.as_completed(runs, timeout=PATIENCE)), dict.fromkeys(runs, "succeeded"))
        self.assertCountEqual([one["id"] for one in paginate(self.ez.api.list_runs, label={"a": "b"})], runs)

    def test_what_a_handler_leaves_arrives_without_secrets(self) -> None:
        def handler(task: WorkItem, attempt: Attempt) -> object:
            secret = attempt.secrets()["word"]["value"]
            if task["inputs"]["n"] == 1:
                raise FinalError(secret)
            attempt.log("one")
            attempt.log(f"two {secret}")
            attempt.artifact("../outside" if task["inputs"]["n"] == 2 else "note.txt", b"kept")
            return [secret, "x" * 20_000]

        self.ez.api.set_secret("word", {"value": "open-sesame"})
        self.serve(handler, secrets=["word"])
        task = self.task()
        self.assertEqual(self.ez.api.get_log("r1", "only", 1), b"one\ntwo [redacted]\n")
        self.assertEqual(self.ez.download(task["artifacts"][0]["sha256"]), b"kept")
        self.assertEqual(json.loads(self.ez.download(task["output_sha256"]))[0], "[redacted]")
        self.assertEqual(self.task(1)["error"]["message"], "FinalError: [redacted]")
        self.ez.api.remove_agent("a1")  # it registers again
        self.assertEqual(self.task(2)["error"]["code"], "OUTPUT_INVALID")

    def test_a_task_with_a_check_is_not_passed_unchecked(self) -> None:
        self.serve(lambda *_: None, {"repository": str(make_repository(self.box.root / "repo"))}, workspace="write", verify="false")
        self.assertIn("needs `ez agent`", self.task()["error"]["message"])

    def test_one_answer_does_not_pass_for_a_vote(self) -> None:
        self.serve(lambda *_: "alone", quorum={"agents": 3})
        self.assertRegex(self.task()["error"]["message"], "a quorum.*needs `ez agent`")

    def test_worker_and_follower_outlast_a_crash_and_hear_of_a_cancel(self) -> None:
        begun, told = threading.Event(), threading.Event()
        self.serve(lambda _, attempt: begun.set() or attempt.cancelled.wait(PATIENCE) and told.set())
        events = self.ez.follow(self.ez.start("one"), timeout=PATIENCE)
        self.assertEqual((next(events).name, begun.wait(PATIENCE)), ("snapshot", True))
        self.assertRaises(TimeoutError, self.ez.result, "r1", timeout=0.1)
        self.server.kill()
        self.server.start()
        self.ez.api.cancel_run("r1", repeatable=True)
        self.assertEqual(list(events)[-1], ("end", {"state": "cancelled"}))
        self.assertTrue(told.wait(PATIENCE))

    def test_the_next_address_is_tried(self) -> None:
        closed = self.enterContext(socket.socket())
        closed.bind(("127.0.0.1", 0))
        dead, token = f"http://127.0.0.1:{closed.getsockname()[1]}", (self.server.data / "token").read_text()
        with Client(f"{dead},{self.server.url}", token) as ez:
            self.assertEqual(ez.api.list_runs()["items"], [])
        self.assertRaisesRegex(EzError, "SERVER_UNREACHABLE", Client(dead, retry_for=0).api.list_runs)
        self.assertRaisesRegex(EzError, "UNAUTHENTICATED", Client(self.server.url, data=self.server.data).api.list_runs)

    def test_a_message_that_fails_comes_again_then_is_buried(self) -> None:
        def handler(message: Delivery) -> None:
            seen.append(message.get("payload") or message["payload_base64"])
            if len(seen) == 3:
                self.stop.set()
            json.loads(message["payload"])

        seen: list[str] = []
        self.ez.publish("jobs", {"n": 1})
        self.ez.publish("jobs", b"\xff")
        self.ez.consume("jobs", handler, max_attempts=2, stop=self.stop)
        self.assertCountEqual(seen, ['{"n":1}', "/w==", "/w=="])
        self.assertEqual([one["reason"] for one in self.ez.api.list_dead_letters()["items"]], ["KeyError: 'payload'"])


class Goals(SdkCase):
    def test_a_goal_starts_once_and_is_planned_again_changed_edited_and_waived(self) -> None:
        ez = self.enterContext(Client(data=self.start_server(1).data))
        agent = ez.api.register_agent({"name": "planner", "type": "planner"})["agent"]
        ez.api.register_agent({"name": "idle", "type": "idle"})  # never writes its check, so the goal stays open

        def planned(name: str, change: int | None = None) -> dict:
            item, = ez.api.work({"agent": agent, "want": 1, "wait_ms": 60_000})["tasks"]
            with self.assertRaises(TimeoutError):
                ez.goals.proposal(run, change, timeout=0.05)
            edits = [{"edit": "add_requirement", "id": name, "text": name}, {"edit": "add_task", "id": name, "run": "true", "requirements": [name]}]
            result = {key: item[key] for key in ("run", "task", "attempt", "fence", "kind")} | {"outcome": "succeeded", "output": {"edits": edits}}
            ez.api.work({"agent": agent, "want": 0, "results": [result]})
            return ez.goals.proposal(run, change, timeout=PATIENCE)

        repository = str(make_repository(self.box.root / "shop"))
        run, again = (ez.goals.start("A shop", repository, agent="planner", agents=["idle"], idempotency_key="once")["run"] for _ in range(2))
        self.assertEqual(run, again)
        ez.goals.reject(planned("wrong"), "Not that")
        ez.goals.approve(planned("a"))
        more = planned("b", ez.goals.change(run, "Also b")["change"])
        self.assertEqual((more["state"], more["lines"][0]), ("proposed", "+ requirement b: b"))
        ez.goals.reject(more)
        with self.assertRaisesRegex(EzError, "WRONG_STATE: change 2 of r1 is rejected"):
            ez.goals.approve(ez.goals.proposal(run, timeout=PATIENCE))
        self.assertEqual(ez.goals.edit(run, [{"edit": "drop_requirement", "id": "a", "reason": "No"}], preview=True)["lines"], ["- requirement a: a (No)"])
        ez.api.cancel_run(run)
        run = ez.goals.retry(run, cost_budget=7)["run"]
        self.assertEqual((run, ez.goals.get(run)["run"]["budget_microusd"]), ("r2", 7_000_000))
        ez.goals.waive(run, "a", "Seen")
        goal = ez.goals.result(run, timeout=PATIENCE)
        self.assertEqual((goal["run"]["goal"]["met"], [(one["id"], one["state"]) for one in goal["requirements"]]), (True, [("a", "waived")]))


if __name__ == "__main__":
    unittest.main()
