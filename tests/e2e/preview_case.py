"""Runs whose product can be previewed, and a viewer that goes to a preview as a browser does."""
import http.client
import json
import shutil
import socket
import ssl
import unittest
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from harness import PATIENCE, Sandbox, Server, ez, git, make_repository, wait_until

PRODUCT = {"run": "exec node product.js"}


def make_shop(folder: Path) -> Path:
    make_repository(folder)
    shutil.copy(Path(__file__).with_name("preview_product.js"), folder / "product.js")
    (folder / "title.txt").write_text("Before")
    git(folder, "add", "-A")
    git(folder, "commit", "-qm", "product")
    return folder


def shop_workflow(repository: Path | str, *titles: str, product: dict = PRODUCT, **more: Any) -> str:
    """One task after the other changes the title."""
    tasks = [{"id": title.lower(), "run": f"printf {title} > title.txt", "dependencies": [one.lower() for one in titles[:n]]}
             for n, title in enumerate(titles)]
    return json.dumps({"name": "shop", "repository": str(repository), "environment": {"product": product}, "tasks": tasks, **more})


class Viewer:
    """Names under localhost are the loopback, which only browsers know."""

    def __init__(self, address: str, trust: ssl.SSLContext | None = None, port: int = 0) -> None:
        self.address, self.trust, self.cookie = urlsplit(address), trust, ""
        self.port = port or self.address.port

    def dial(self) -> socket.socket:
        plain = socket.create_connection(("127.0.0.1", self.port), PATIENCE)
        plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        return self.trust.wrap_socket(plain, server_hostname=self.address.hostname) if self.trust else plain

    def connect(self) -> http.client.HTTPConnection:
        connection = http.client.HTTPConnection(self.address.netloc)
        connection.sock, connection.auto_open = self.dial(), 0
        return connection

    def ask(self, path: str, headers: dict | None = None, method: str = "GET", body: Any = None) -> tuple[http.client.HTTPResponse, bytes]:
        connection = self.connect()
        try:
            connection.request(method, path, body, {"Cookie": self.cookie, **(headers or {})})
            answer = connection.getresponse()
            return answer, answer.read()
        finally:
            connection.close()

    def status(self, path: str = "/", headers: dict | None = None) -> int:
        return self.ask(path, headers)[0].status

    def text(self, path: str = "/", headers: dict | None = None) -> str:
        answer, body = self.ask(path, headers)
        if answer.status != 200:
            raise AssertionError(f"{path}: {answer.status} {body.decode()}")
        return body.decode()

    def enter(self) -> "Viewer":
        answer, body = self.ask(f"{self.address.path}?{self.address.query}")
        if answer.status != 303:
            raise AssertionError(f"{answer.status} {body.decode()}")
        self.set_cookie = answer.headers["Set-Cookie"]
        self.cookie = self.set_cookie.split(";")[0]
        return self

    def websocket(self) -> socket.socket:
        """The product sends every byte back."""
        wire = self.dial()
        wire.sendall(f"GET /bytes HTTP/1.1\r\nHost: {self.address.netloc}\r\nCookie: {self.cookie}\r\n"
                     "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Key: a2V5\r\n\r\n".encode())
        head = b""
        while not head.endswith(b"\r\n\r\n") and (byte := wire.recv(1)):
            head += byte
        if not head.startswith(b"HTTP/1.1 101"):
            wire.close()
            raise AssertionError(head)
        return wire


@unittest.skipUnless(shutil.which("node"), "node is not installed")
class PreviewCase(unittest.TestCase):
    def setUp(self) -> None:
        self.box = Sandbox()
        self.addCleanup(self.box.close)
        self.data = self.box.root / "near/data"
        self.data.mkdir(parents=True)
        self.shop = make_shop(self.box.root / "near/shop")

    def serve(self, agents: int = 4, kind: type[Server] = Server, listen: str = "127.0.0.1:0", extra: tuple = (), **security: Any) -> None:
        (self.data / "security.yaml").write_text(json.dumps(security))
        self.server = kind(self.data, agents, extra=["--agent-types", "exec", *extra])
        self.server.listen = listen
        self.addCleanup(self.server.stop)
        self.server.start()

    def play(self, *titles: str, namespace: str = "default", **more: Any) -> str:
        self.server.register(shop_workflow(self.shop, *titles, namespace=namespace, **more))
        run = self.server.call("POST", "/v1/runs", {"workflow": "shop", "namespace": namespace})["run"]
        self.assertEqual(self.server.wait_for_run(run)["state"], "succeeded", self.ez("logs", run))
        return run

    def ez(self, *arguments: str) -> str:
        done = ez(*arguments, data=self.data)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr + self.server.tail())
        return done.stdout.strip()

    def view(self, *arguments: str) -> Viewer:
        return Viewer(self.ez("preview", *arguments)).enter()

    def states(self) -> dict[str, str]:
        return {one["task"] or one["run"]: one["state"] for one in self.server.call("GET", "/v1/previews?namespace=*")["items"]}

    def own_runs(self) -> list[dict]:
        return self.server.call("GET", "/v1/runs?workflow=ez-preview&state=live&namespace=*")["items"]

    def wait_until_none_runs(self) -> None:
        wait_until(lambda: not self.own_runs(), "the end of the previews' runs")
