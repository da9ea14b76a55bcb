"""Repositories over HTTP, by git's own server program, with a token and the batch API of LFS."""
import base64
import json
import subprocess
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Callable

from harness import make_repository


class GitHost(ThreadingHTTPServer):
    def __init__(self, root: Path) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.root = root
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.token = ""  # empty: anybody may read
        self.status = 0  # of every answer; 0: as git says
        self.requests: list[str] = []
        self.packs = 0
        self.answered_at = 0.0
        self.before_pack: Callable[[], None] = lambda: None
        threading.Thread(target=self.serve_forever, args=(0.1,), daemon=True).start()

    def close(self) -> None:
        self.shutdown()
        self.server_close()

    def make(self, name: str) -> tuple[Path, str]:
        return make_repository(self.root / name), f"{self.url}/{name}"


class Handler(BaseHTTPRequestHandler):
    server: GitHost

    def log_message(self, *_: object) -> None:
        pass

    def answer(self, status: int, body: bytes = b"", headers: dict[str, str] | None = None) -> None:
        self.send_response(status)
        for name, value in {**(headers or {}), "Content-Length": str(len(body))}.items():
            self.send_header(name, value)
        try:
            self.end_headers()
            self.wfile.write(body)
        except ConnectionError:
            return
        self.server.answered_at = time.time()

    def do_GET(self) -> None:
        host = self.server
        host.requests.append(self.path)
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        given = base64.b64decode(self.headers.get("Authorization", "").removeprefix("Basic ")).decode()
        path, _, query = self.path.replace(".git/", "/").partition("?")
        if host.status:
            self.answer(host.status, headers={"Location": host.url + "/moved"})
        elif host.token and given.partition(":")[2] != host.token:
            self.answer(401, headers={"WWW-Authenticate": 'Basic realm="git"'})
        elif "/info/lfs/" in path:
            self.large_files(*path.split("/info/lfs/"), body)
        else:
            self.git(path, query, body)

    do_POST = do_GET

    def large_files(self, repository: str, name: str, body: bytes) -> None:
        if name != "objects/batch":
            self.answer(200, next((self.server.root / repository[1:] / ".git/lfs").rglob(name)).read_bytes())
            return
        url = f"{self.server.url}{repository}/info/lfs/"
        objects = [one | {"actions": {"download": {"href": url + one["oid"]}}} for one in json.loads(body)["objects"]]
        self.answer(200, json.dumps({"objects": objects}).encode(), {"Content-Type": "application/vnd.git-lfs+json"})

    def git(self, path: str, query: str, body: bytes) -> None:
        said = subprocess.run(["git", "http-backend"], input=body, capture_output=True, check=False, env={
            "PATH": "/usr/bin:/bin", "GIT_PROJECT_ROOT": str(self.server.root), "GIT_HTTP_EXPORT_ALL": "1",
            "REQUEST_METHOD": self.command, "PATH_INFO": path, "QUERY_STRING": query,
            "CONTENT_TYPE": self.headers.get("Content-Type", ""), "GIT_PROTOCOL": self.headers.get("Git-Protocol", ""),
            "HTTP_CONTENT_ENCODING": self.headers.get("Content-Encoding", "")}).stdout
        head, _, content = said.partition(b"\r\n\r\n")
        headers = dict(line.split(": ", 1) for line in head.decode().splitlines())
        if b"packfile\n" in content[:4096]:
            self.server.packs += 1
            self.server.before_pack()
        self.answer(int(headers.pop("Status", "200")[:3]), content, headers)
