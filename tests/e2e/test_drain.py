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


class SlowRelay(BaseHTTPRequestHandler):
    """Holds an answer with a task back until the worker says that it leaves."""

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        request = json.loads(body) if self.path == "/v1/work" else {}
        if request.get("want"):
            self.server.polled.set()
        if request.get("leaving"):
            self.server.leaving.set()
            if self.server.is_older:
                return self.send_error(400)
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
        relay.target, relay.is_older = self.server.url.removeprefix("http://"), False
        relay.polled, relay.holds, relay.leaving, relay.answered = (threading.Event() for _ in range(4))
        threading.Thread(target=relay.serve_forever, args=(0.05,), daemon=True).start()
        self.addCleanup(relay.server_close)
        self.addCleanup(relay.shutdown)
        self.worker = subprocess.Popen(
            [EZ, "agent", f"--server=http://127.0.0.1:{relay.server_port}", f"--token-file={box.data / 'token'}", "--capacity=1",
             "--drain=1h", f"--workspaces={box.root / 'workspaces'}"], stdin=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.addCleanup(self.worker.wait)
        self.addCleanup(self.worker.kill)
        wait_until(relay.polled.is_set, "its poll")

    def drain(self) -> None:
        self.worker.send_signal(signal.SIGTERM)
        self.assertEqual(self.worker.wait(PATIENCE), 0)

    def test_a_task_on_its_way_is_done_and_not_lost(self) -> None:
        self.server.register(json.dumps({"name": "one", "tasks": [{"id": "a", "run": "true"}]}))
        run = self.server.start_run("one")
        wait_until(self.relay.holds.is_set, "the answer with the task")
        self.drain()
        self.assertEqual([(task["state"], task["attempt"]) for task in self.server.run(run)["tasks"]], [("succeeded", 1)])

    def test_the_poll_of_an_idle_worker_is_answered(self) -> None:
        self.drain()
        wait_until(self.relay.answered.is_set, "the answer to its poll", patience=15)  # unasked, it comes after 30 s

    def test_it_also_leaves_a_server_that_refuses_the_request(self) -> None:
        self.relay.is_older = True
        self.drain()
        self.assertTrue(self.relay.leaving.is_set())
