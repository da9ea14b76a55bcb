"""An npm registry on loopback, with as much of the protocol as `npm publish` and `npm install` use."""
import base64
import json
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


class Handler(BaseHTTPRequestHandler):
    server: "Registry"

    def answer(self, status: int, body: bytes = b"{}") -> None:
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def do_GET(self) -> None:
        self.server.asked.append(self.path)
        name, _, file = self.path[1:].partition("/-/")
        if name not in self.server.packages:
            self.answer(404)
        else:
            self.answer(200, self.server.files[file] if file else self.server.packages[name])

    def do_PUT(self) -> None:
        package = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        if package["name"] in self.server.taken:
            return self.answer(403)
        self.server.files |= {file: base64.b64decode(one["data"]) for file, one in package.pop("_attachments").items()}
        self.server.packages[package["name"]] = json.dumps(package).encode()
        self.answer(201)

    def log_message(self, *_: object) -> None:
        """Keeps requests out of the tests' output."""


class Registry(ThreadingHTTPServer):
    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}/"
        self.packages: dict[str, bytes] = {}  # in the order of publishing
        self.files: dict[str, bytes] = {}
        self.taken: set[str] = set()  # names that belong to somebody else
        self.asked: list[str] = []
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def close(self) -> None:
        self.shutdown()
        self.server_close()
