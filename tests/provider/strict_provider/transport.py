"""HTTP on loopback: JSON, server-sent events and reset connections."""
import contextlib
import json
import socket
import ssl
import struct
import threading
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

from .wire import Json

Http = BaseHTTPRequestHandler
CLIENT_GONE = (ConnectionError, ssl.SSLError)


def listen(serve: Callable[[Http, Json], None]) -> ThreadingHTTPServer:
    class Handler(Http):
        protocol_version, disable_nagle_algorithm = "HTTP/1.1", True

        def do_POST(self) -> None:
            size = int(self.headers.get("content-length", 0))
            raw, body = self.rfile.read(size), None
            with contextlib.suppress(ValueError):
                body = json.loads(raw)
            if len(raw) == size:
                serve(self, body if isinstance(body, dict) else {})

        do_GET = do_POST

        def handle(self) -> None:
            with contextlib.suppress(*CLIENT_GONE):
                super().handle()

        def log_message(self, *_: Any) -> None:
            pass

    server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    server.socket.listen(512)
    threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
    return server


def send_head(http: Http, status: int, headers: dict[str, str]) -> None:
    http.send_response(status)
    for name, value in headers.items():
        http.send_header(name, value)
    http.end_headers()


def send_json(http: Http, status: int, body: Json, headers: dict[str, str]) -> None:
    raw = json.dumps(body).encode()
    send_head(http, status, {**headers, "content-type": "application/json", "content-length": str(len(raw))})
    http.wfile.write(raw)


def begin_stream(http: Http, headers: dict[str, str]) -> None:
    send_head(http, 200, {**headers, "content-type": "text/event-stream", "transfer-encoding": "chunked"})


def send_events(http: Http, *events: Json, is_last: bool = False) -> None:
    raw = "".join(f"event: {event['type']}\ndata: {json.dumps(event)}\n\n" for event in events).encode()
    http.wfile.write(b"%x\r\n%s\r\n" % (len(raw), raw) + b"0\r\n\r\n" * is_last)


def reset(http: Http) -> None:
    http.connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    http.close_connection = True
    http.rfile.close()
    http.connection.close()
