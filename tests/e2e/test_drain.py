"""A worker that begins to drain while the answer with a task is still on its way to it."""
import http.client
import json
import signal
import subprocess
import threading
import unittest
from contextlib import closing, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from harness import EZ, PATIENCE, Sandbox, Server, wait_until

TYPES = ("claude", "exec")
BROKEN_OFF = "has not answered the last poll"


class SlowRelay(BaseHTTPRequestHandler):
    """Holds an answer with a task back until the worker says that it leaves."""

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        request = json.loads(body) if self.path == "/v1/work" else {}
        if request.get("want"):
            self.server.polled.add(request["agent"])
        if request.get("leaving"):
            self.server.asked.add(request["agent"])
            if self.server.failures:
                return self.send_error(self.server.failures.pop())
            if self.server.is_silent:
                self.server.over.wait(PATIENCE)
                return None
            self.server.leaving.set()
        with suppress(ConnectionError), closing(http.client.HTTPConnection(self.server.target)) as server:
            server.request(self.command, self.path, body, dict(self.headers))
            answer = server.getresponse()
            text = answer.read()
            if request.get("want") and json.loads(text).get("tasks"):
                self.server.holds.set()
                self.server.leaving.wait(PATIENCE)
            self.send_response(answer.status)
            self.send_header("Content-Type", answer.getheader("Content-Type", "application/json"))
            self.end_headers()
            self.wfile.write(text)
            if request.get("want"):
                self.server.answered.set()
        return None

    do_GET = do_PUT = do_POST

    def log_message(self, *_: object) -> None:
        pass


class DrainTest(unittest.TestCase):
    def setUp(self) -> None:
        box = Sandbox()
        self.addCleanup(box.close)
        self.server = Server(box.data).start()
        self.addCleanup(self.server.stop)
        relay = self.relay = ThreadingHTTPServer(("127.0.0.1", 0), SlowRelay)
        relay.target, relay.failures, relay.is_silent = self.server.url.removeprefix("http://"), [], False
        relay.polled, relay.asked = set(), set()
        relay.holds, relay.leaving, relay.answered, relay.over = (threading.Event() for _ in range(4))
        threading.Thread(target=relay.serve_forever, args=(0.05,), daemon=True).start()
        self.addCleanup(relay.server_close)
        self.addCleanup(relay.shutdown)
        self.addCleanup(relay.over.set)
        self.log = box.root / "worker.log"
        with self.log.open("w") as log:
            self.worker = subprocess.Popen(
                [EZ, "agent", f"--server=http://127.0.0.1:{relay.server_port}", f"--token-file={box.data / 'token'}", "--capacity=1",
                 f"--type={','.join(TYPES)}", "--drain=1h", f"--workspaces={box.root / 'workspaces'}"], stdin=subprocess.DEVNULL, stderr=log)
        self.addCleanup(self.worker.wait)
        self.addCleanup(self.worker.kill)
        wait_until(lambda: len(relay.polled) == len(TYPES), "its polls")

    def drain(self) -> None:
        self.worker.send_signal(signal.SIGTERM)
        self.assertEqual(self.worker.wait(PATIENCE), 0)

    def drain_with_a_task_on_its_way(self) -> None:
        self.server.register(json.dumps({"name": "one", "tasks": [{"id": "a", "run": "true"}]}))
        run = self.server.start_run("one")
        wait_until(self.relay.holds.is_set, "the answer with the task")
        self.drain()
        self.assertEqual([(task["state"], task["attempt"]) for task in self.server.run(run)["tasks"]], [("succeeded", 1)])

    def test_a_task_on_its_way_is_done_and_not_lost(self) -> None:
        self.drain_with_a_task_on_its_way()

    def test_a_request_that_fails_is_repeated(self) -> None:
        self.relay.failures = [503] * len(TYPES)
        self.drain_with_a_task_on_its_way()

    def test_the_poll_of_an_idle_worker_is_answered(self) -> None:
        self.drain()
        wait_until(self.relay.answered.is_set, "the answer to its poll", patience=15)  # unasked, it comes after 30 s
        self.assertNotIn(BROKEN_OFF, self.log.read_text())

    def test_it_leaves_a_server_that_does_not_answer_and_says_so(self) -> None:
        self.relay.is_silent = True
        self.drain()
        self.assertEqual(self.log.read_text().count(BROKEN_OFF), len(TYPES))

    def test_all_types_leave_together_and_an_interrupt_ends_the_wait(self) -> None:
        self.relay.is_silent = True
        self.worker.send_signal(signal.SIGTERM)
        wait_until(lambda: self.relay.asked == self.relay.polled, "a request of each type")
        self.worker.send_signal(signal.SIGINT)
        self.assertEqual(self.worker.wait(PATIENCE), 0)
        self.assertNotIn(BROKEN_OFF, self.log.read_text())
