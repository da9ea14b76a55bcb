"""Stands between an operator and the tests' API server, and does to its calls what a list of faults says."""
import http.client
import json
import threading
from collections import deque
from collections.abc import Callable
from contextlib import closing, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from kube_cluster import Cluster

WRITE_FAULTS = ["kill before", "kill after", "conflict", "error", "slow", "answer lost"]
WATCH_FAULTS = ["gone", "cut"]  # both swallow the event that they hit


class FaultyWay(ThreadingHTTPServer):
    def __init__(self, cluster: Cluster, kill: Callable[[], None]) -> None:
        super().__init__(("127.0.0.1", 0), _Call)
        self.cluster, self.kill = cluster, kill
        self.url = f"http://127.0.0.1:{self.server_address[1]}"
        self.write_faults: deque[str] = deque()  # for the next writes but those of the lease; "": none
        self.watch_faults: deque[str] = deque()
        self.absent = False
        self.turned_away = 0
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def close(self) -> None:
        self.shutdown()
        self.server_close()


def _next(faults: deque[str]) -> str:
    try:
        return faults.popleft()
    except IndexError:
        return ""


class _Call(BaseHTTPRequestHandler):
    server: FaultyWay

    def do_GET(self) -> None:
        with suppress(OSError, http.client.HTTPException), closing(self.server.cluster.connect()) as upstream:
            self._relay(upstream)

    do_POST = do_PUT = do_PATCH = do_DELETE = do_GET

    def log_message(self, *_: object) -> None:
        pass

    def _relay(self, upstream: http.client.HTTPSConnection) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.server.absent:
            self.server.turned_away += 1
            return None
        fault = "" if self.command == "GET" or "/leases" in self.path else _next(self.server.write_faults)
        if fault == "kill before":
            return self.server.kill()
        if fault in ("conflict", "error"):
            return self._answer(409 if fault == "conflict" else 500, b'{"message": "a fault"}')
        if fault == "slow":
            threading.Event().wait(1)
        upstream.request(self.command, self.path, body, dict(self.headers))
        answer = upstream.getresponse()
        if fault == "kill after":
            self.server.kill()
        elif "watch=true" in self.path and answer.status == 200:
            self._stream(answer)
        elif fault != "answer lost":
            self._answer(answer.status, answer.read())

    def _answer(self, status: int, body: bytes) -> None:
        self.send_response(status)
        self.send_header("Connection", "close")
        self.end_headers()
        self.wfile.write(body)

    def _stream(self, answer: http.client.HTTPResponse) -> None:
        self._answer(200, b"")
        for line in answer:
            fault = _next(self.server.watch_faults)
            if fault == "gone":
                self.wfile.write(json.dumps({"type": "ERROR", "object": {"code": 410, "message": "too old"}}).encode() + b"\n")
            if fault or self.server.absent:
                return
            self.wfile.write(line)
