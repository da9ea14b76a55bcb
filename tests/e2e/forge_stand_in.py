"""One repository on a forge that is as strict as GitHub and GitLab say they are: small pages, ETags, rate limits, 404 for
missing rights. Git is the real one. What a client may not do is listed in `mistakes`."""
import base64
import email
import hashlib
import itertools
import json
import os
import re
import ssl
import subprocess
import threading
import time
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any, Callable, NamedTuple
from urllib.parse import parse_qsl, unquote, urlencode, urlsplit

from harness import git, make_repository

USERS = {"bot": 1, "ada": 2, "mallory": 3}
PAGE = 2
Json = dict[str, Any]


class Answer(NamedTuple):
    status: int
    body: Any = b""
    headers: dict[str, str] = {}


@dataclass
class Note:
    id: int
    author: str
    text: str
    path: str = ""
    parent: int = 0
    dormant: bool = False  # of a review that is not submitted (GitHub), or resolved (GitLab)


@dataclass
class Item:
    """A request or an issue."""
    number: int
    author: str
    title: str
    body: str
    branch: str = ""
    base: str = ""
    state: str = "open"
    draft: bool = False
    labels: list[str] = field(default_factory=list)
    reviewers: list[str] = field(default_factory=list)
    notes: list[Note] = field(default_factory=list)
    events: list[Json] = field(default_factory=list)


def stamp(later: float = 0) -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + later))


def form_files(content_type: str, body: bytes) -> dict[str, tuple[str, bytes]]:
    """Name and bytes of the file in each field."""
    form = email.message_from_bytes(f"Content-Type: {content_type}\r\n\r\n".encode() + body)
    assert not form.defects, form.defects
    return {part.get_param("name", header="Content-Disposition"): (part.get_filename(), part.get_payload(decode=True)) for part in form.get_payload()}


def route(call: str, takes: str = "") -> Callable:
    """`takes`: the names of its parameters, with ! where one is required."""
    def mark(handler: Callable) -> Callable:
        handler.route = (call.replace("{}", "([^/]+)"), takes.split())
        return handler
    return mark


class StandIn:
    kind: str
    name: str
    api: str
    root: str  # the path of the repository, written ~ in routes
    account = "bot"
    token = "token-of-the-bot"

    def __init__(self, folder: Path, certificates: Path | None = None) -> None:
        self.folder = folder
        self.bare = folder / f"{self.name}.git"
        self.clone = make_repository(folder / "clone")
        git(folder, "clone", "-q", "--bare", str(self.clone), str(self.bare))
        self.ids = itertools.count(100)
        self.requests: list[Item] = []
        self.issues: list[Item] = []
        self.statuses: list[tuple[str, str, bool]] = []
        self.jobs: dict[str, tuple[str, str]] = {}
        self.uploads: dict[str, bytes] = {}
        self.calls: list[tuple[str, int]] = []
        self.mistakes: list[str] = []
        self.hidden = False
        self.limited_until = 0.0
        self.around: Callable[[str, Callable[[], Answer]], Answer] = lambda _, serve: serve()
        self.current = threading.local()  # .body: of the call that `around` is given
        self.lock = threading.Lock()
        self.routes = [getattr(self, name) for name in dir(type(self)) if hasattr(getattr(type(self), name), "route")]
        forge = self

        class Handler(BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                call = f"{self.command} {urlsplit(self.path).path.removeprefix(forge.api).replace(forge.root, '~')}"
                forge.current.body = body
                answer = forge.around(call, lambda: forge.serve(call, self, body))
                forge.calls.append((call, answer.status))
                data = answer.body if isinstance(answer.body, bytes) else json.dumps(answer.body).encode()
                self.send_response(answer.status)
                for name, value in {**answer.headers, "Content-Length": str(len(data)), "Connection": "close"}.items():
                    self.send_header(name, value)
                self.end_headers()
                self.wfile.write(data)

            do_POST = do_PUT = do_PATCH = do_GET

            def log_message(self, *_: object) -> None:
                pass

        self.server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.server.handle_error = lambda *_: None  # a client that was killed
        if certificates:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(certificates / "server.pem", certificates / "server.key")
            self.server.socket = context.wrap_socket(self.server.socket, server_side=True)
        threading.Thread(target=self.server.serve_forever, args=(0.05,), daemon=True).start()
        self.url = f"{'https' if certificates else 'http'}://127.0.0.1:{self.server.server_address[1]}"
        self.address = f"{self.url}/{self.name}"
        git(self.clone, "remote", "add", "origin", self.address + ".git")

    def close(self) -> None:
        self.server.shutdown()
        self.server.server_close()

    def tip(self, branch: str) -> str:
        path = self.bare / "refs/heads" / branch
        return (path.read_text() if path.exists() else git(self.bare, "for-each-ref", "--format=%(objectname)", f"refs/heads/{branch}")).strip()

    def conflicts(self, request: Item) -> bool:
        return subprocess.run(["git", "-C", self.bare, "merge-tree", "--write-tree", request.base, request.branch], capture_output=True).returncode == 1

    def say(self, item: Item, author: str, text: str, path: str = "", parent: int = 0) -> Note:
        note = Note(next(self.ids), author, text, path, parent)
        item.notes.append(note)
        return note

    def file_issue(self, author: str, body: str, actor: str, label: str = "", assignee: str = "") -> Item:
        event = {"id": next(self.ids), "created_at": stamp(), "by": actor, "label": label, "assignee": assignee}
        self.issues.append(Item(next(self.ids), author, "It breaks", body, labels=[label] if label else [], events=[event]))
        return self.issues[-1]

    def item(self, number: str) -> Item:
        return next(one for one in self.requests + self.issues if one.number == int(number))

    def propose(self, title: str, body: str, branch: str, base: str, draft: bool) -> Item | None:
        assert self.tip(branch) and self.tip(base) and 0 < len(title) <= 255 and len(body) <= 65536
        if any(one.branch == branch and one.state == "open" for one in self.requests):
            return None
        self.requests.append(Item(next(self.ids), self.account, title, body, branch, base, draft=draft))
        return self.requests[-1]

    def admits(self, _call: str, headers: Any) -> bool:
        return headers.get("Authorization") == f"Bearer {self.token}"

    def serve(self, call: str, request: BaseHTTPRequestHandler, body: bytes) -> Answer:
        if ".git/" in call:
            return self.serve_git(request, body)
        try:
            with self.lock:
                return self.serve_api(call, request, body)
        except Exception as error:
            self.mistakes.append(f"{call}: {error!r}")
            return Answer(400, {"message": repr(error)})

    def serve_api(self, call: str, request: BaseHTTPRequestHandler, body: bytes) -> Answer:
        assert time.time() >= self.limited_until, "called in spite of a limit"
        is_form = call == "POST ~/uploads"
        assert not body or request.headers.get_content_type() == ("multipart/form-data" if is_form else "application/json")
        if not self.admits(call, request.headers):
            return Answer(401, {"message": "Bad credentials"})
        if self.hidden and "~" in call:
            return Answer(404, {"message": "Not Found"})
        handler, found = next((one, found) for one in self.routes if (found := re.fullmatch(one.route[0], call)))
        given = form_files(request.headers["Content-Type"], body) if is_form else json.loads(body) if body else dict(parse_qsl(urlsplit(request.path).query))
        page = int(given.pop("page", 1))
        assert int(given.pop("per_page", 30)) <= 100
        takes = handler.route[1]
        assert {name[:-1] for name in takes if name.endswith("!")} <= set(given) <= {name.rstrip("!") for name in takes}, given
        result = handler(*map(unquote, found.groups()), *([given] if takes else []))
        if isinstance(result, Answer) or result is None:
            return result or Answer(404, {"message": "Not Found"})
        if request.command != "GET":
            return Answer(201 if request.command == "POST" else 200, result)
        headers = {}
        member, items = result if isinstance(result, tuple) else ("", result)
        if isinstance(items, list):
            if len(items) > page * PAGE:
                headers["Link"] = f'<{self.url}{urlsplit(request.path).path}?{urlencode({**given, "page": page + 1})}>; rel="next"'
            shown = items[(page - 1) * PAGE:page * PAGE]
            result = {member: shown, "total_count": len(items)} if member else shown
        headers["ETag"] = f'W/"{hashlib.sha256(json.dumps([result, headers]).encode()).hexdigest()}"'
        return Answer(304) if request.headers.get("If-None-Match") == headers["ETag"] else Answer(200, result, headers)

    def serve_git(self, request: BaseHTTPRequestHandler, body: bytes) -> Answer:
        if not base64.b64decode(request.headers.get("Authorization", "")[6:]).endswith(f":{self.token}".encode()):
            return Answer(401, headers={"WWW-Authenticate": 'Basic realm="git"'})
        target = urlsplit(request.path)
        output = subprocess.run(["git", "http-backend"], input=body, capture_output=True, env={
            "PATH": os.environ["PATH"], "GIT_PROJECT_ROOT": self.folder, "GIT_HTTP_EXPORT_ALL": "1", "REMOTE_USER": "bot",
            "REQUEST_METHOD": request.command, "PATH_INFO": target.path, "QUERY_STRING": target.query,
            "CONTENT_TYPE": request.headers.get("Content-Type", ""), "GIT_PROTOCOL": request.headers.get("Git-Protocol", ""),
            "HTTP_CONTENT_ENCODING": request.headers.get("Content-Encoding", "")}).stdout
        head, _, data = output.partition(b"\r\n\r\n")
        headers = dict(line.split(": ", 1) for line in head.decode().splitlines())
        return Answer(int(headers.pop("Status", "200")[:3]), data, headers)

    @route("GET ~")
    def repository(self) -> Json:
        return {"default_branch": (self.bare / "HEAD").read_text().strip().removeprefix("ref: refs/heads/")}
