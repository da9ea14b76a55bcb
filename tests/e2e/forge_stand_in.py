"""One repository and its fork on a forge that is as strict as GitHub and GitLab say they are: small pages, ETags, rate limits, 404 for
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
import urllib.request
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any, Callable, NamedTuple
from urllib.parse import parse_qsl, unquote, urlencode, urlsplit

from harness import git, make_repository

USERS = {"bot": 1, "ada": 2, "mallory": 3}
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
    lines: tuple[int, int] = (1, 1)  # the first and the last; negative on the old side of the diff
    resolved: bool = False
    verdict: str = ""  # it is the summary of a review: "changes" or "approved"
    created_at: str = field(default_factory=lambda: stamp())


@dataclass
class Job:
    name: str
    result: str  # success, failure, running, cancelled or timeout
    log: str = ""
    annotation: str = ""  # GitHub
    child: "Pipeline | None" = None  # GitLab: it is a trigger job
    id: int = 0


@dataclass
class Pipeline:
    """At GitHub a workflow run, or the check suite of another app."""
    id: int
    commit: str
    jobs: list[Job]
    workflow: str = "CI"
    app: str = "github-actions"
    error: str = ""  # of its file, so that it has no jobs
    merge_commit: str = ""  # GitLab: it is a merged results pipeline
    is_child: bool = False
    project: int = 1

    @property
    def result(self) -> str:
        results = {job.result for job in self.jobs}
        return "failure" if self.error else next((one for one in ("running", "failure", "timeout", "cancelled") if one in results), "success")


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
    from_fork: bool = False
    merged_as: str | None = None  # the last commit that it put on the base
    created_at: str = field(default_factory=lambda: stamp())

    @property
    def assignees(self) -> list[str]:
        return [event["assignee"] for event in self.events[-1:] if event["assignee"]]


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
    id_root: str  # the path of a repository by its id, which is 1, and 2 for the fork
    fork_name = "bot/app"
    visibility = "private"
    page_size = 2
    lag = 0  # so many calls are refused that use a new token of an app (GitHub), or propose a new branch (GitLab)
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
        self.statuses: list[tuple[str, str, bool | None]] = []  # commit, name, passed; None while it is pending
        self.jobs: dict[str, tuple[str, str]] = {}  # commit and log of failed jobs named ci, by their id
        self.pipelines: list[Pipeline] = []
        self.queue: dict[int, str] = {}  # the merge queue's commit by the number of the request
        self.fork_bare = folder / f"{self.fork_name}.git"
        self.old_names: list[str] = []
        self.old_branches: dict[str, str] = {}
        self.versions: dict[int, tuple[str, str]] = {}
        self.merges: dict[tuple[str, str], bool] = {}
        self.uploads: dict[str, bytes] = {}
        self.calls: list[tuple[str, int]] = []
        self.mistakes: list[str] = []
        self.hidden = False
        self.limited_until = 0.0
        self.around: Callable[[str, Callable[[], Answer]], Answer] = lambda _, serve: serve()
        self.current = threading.local()  # .body, .root, .in_fork: of the call that `around` is given
        self.lock = threading.Lock()
        self.routes = [getattr(self, name) for name in dir(type(self)) if hasattr(getattr(type(self), name), "route")]
        forge = self

        class Handler(BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                call = f"{self.command} {forge.short_path(urlsplit(self.path).path.removeprefix(forge.api))}"
                forge.current.body = body
                answer = forge.around(call, lambda: forge.serve(call, self, body))
                forge.calls.append((call, answer.status))
                data = answer.body if isinstance(answer.body, bytes) else json.dumps(answer.body).encode()
                self.send_response(answer.status)
                for name, value in {**answer.headers, "Content-Length": str(len(data)), "Connection": "close"}.items():
                    self.send_header(name, value)
                self.end_headers()
                self.wfile.write(data)

            do_POST = do_PUT = do_PATCH = do_DELETE = do_GET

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

    def root_of(self, name: str) -> str:
        raise NotImplementedError

    @property
    def root(self) -> str:
        return self.root_of(self.name)

    def short_path(self, path: str) -> str:
        """With ~ for the repository or its fork, under any of their names."""
        forks = [self.root_of(self.fork_name), f"{self.id_root}/2"] if self.fork_bare.exists() else []
        roots = [self.root, f"{self.id_root}/1", *map(self.root_of, self.old_names), *forks]
        root = self.current.root = next((one for one in roots if (path + "/").startswith(one + "/")), "")
        self.current.in_fork = root in forks
        return "~" + path.removeprefix(root) if root else path

    def tip(self, branch: str, in_fork: bool = False) -> str:
        bare = self.fork_bare if in_fork else self.bare
        try:
            return (bare / "refs/heads" / branch).read_text().strip()
        except OSError:
            return git(bare, "for-each-ref", "--format=%(objectname)", f"refs/heads/{branch}").strip()

    def head(self, request: Item) -> str:
        return self.tip(request.branch, request.from_fork)

    def diff_lines(self, request: Item) -> set[tuple[str, str, int | None, int | None]]:
        """Old path, new path, old number and new number of each line that its diff shows."""
        shown = set()
        for file in git(self.bare, "diff", "-M", f"{request.base}...{self.head(request)}").split("diff --git a/")[1:]:
            paths = file.partition("\n")[0].split(" b/")
            for old, new, hunk in re.findall(r"(?m)^@@ -(\d+)\S* \+(\d+).*\n((?:[-+ ].*\n?)*)", file):
                olds, news = itertools.count(int(old)), itertools.count(int(new))
                shown |= {(*paths, None if line[0] == "+" else next(olds), None if line[0] == "-" else next(news)) for line in hunk.splitlines()}
        return shown

    def edit(self, number: str, text: str) -> Note:
        note = next(note for one in self.requests for note in one.notes if note.id == int(number) and note.author == self.account and not note.path)
        note.text = text
        return note

    def conflicts(self, request: Item) -> bool:
        if (sides := (self.tip(request.base), self.head(request))) not in self.merges:
            self.merges[sides] = subprocess.run(["git", "-C", self.bare, "merge-tree", "--write-tree", *sides], capture_output=True).returncode == 1
        return self.merges[sides]

    def updated_at(self, item: Item) -> str:
        """When the item was first shown as it is now, in whole seconds."""
        version = repr(item) + (self.head(item) if item.branch else "")
        if item.number not in self.versions and item.events and not item.notes:
            self.versions[item.number] = version, item.events[-1]["created_at"]
        if self.versions.get(item.number, ("", ""))[0] != version:
            self.versions[item.number] = version, stamp()
        return self.versions[item.number][1]

    def counted_calls(self) -> int:
        """Those that count against GitHub's hourly limit."""
        return sum(status != 304 and ".git/" not in call and "/storage/" not in call for call, status in self.calls)

    def fork(self) -> str:
        """Makes the fork and points the clone's origin at it. Gives its address."""
        git(self.folder, "clone", "-q", "--bare", str(self.bare), str(self.fork_bare))
        (self.bare / "objects/info/alternates").write_text(f"{self.fork_bare}/objects\n")
        git(self.clone, "remote", "set-url", "origin", f"{self.url}/{self.fork_name}.git")
        return f"{self.url}/{self.fork_name}"

    def rename(self, name: str) -> None:
        with self.lock:
            self.old_names = [old for old in (*self.old_names, self.name) if old != name]
            self.name, self.address = name, f"{self.url}/{name}"

    def rename_branch(self, old: str, new: str) -> None:
        """The requests into it follow."""
        with self.lock:
            git(self.bare, "branch", "-m", old, new)
            self.old_branches = {name: new if now == old else now for name, now in self.old_branches.items()} | {old: new}
            for request in self.requests:
                request.base = new if request.base == old else request.base

    def merge_commit(self, request: Item) -> str:
        base, head = self.tip(request.base), self.head(request)
        tree = git(self.bare, "merge-tree", "--write-tree", base, head).strip()
        return git(self.bare, "commit-tree", tree, "-p", base, "-p", head, "-m", f"Merge {request.number}").strip()

    def queue_ref(self, request: Item, commit: str) -> str:
        raise NotImplementedError

    def enqueue(self, request: Item) -> str:
        """Puts it into the merge queue, which refuses pushes to its branch. Gives the queue's commit."""
        with self.lock:
            commit = self.queue[request.number] = self.merge_commit(request)
            git(self.bare, "update-ref", self.queue_ref(request, commit), commit)
            git(self.bare, "config", f"queue.refs/heads/{request.branch}.locked", "true")
            if not (hook := self.bare / "hooks/update").exists():
                hook.parent.mkdir(exist_ok=True)
                hook.write_text('#!/bin/sh\ngit config "queue.$1.locked" > /dev/null || exit 0\n'
                                'echo "error: GH006: Protected branch update failed for $1: it is in a merge queue." >&2\nexit 1\n')
                hook.chmod(0o755)
            return commit

    def dequeue(self, request: Item, merged: bool = False) -> None:
        with self.lock:
            commit = self.queue.pop(request.number)
            git(self.bare, "config", "--unset", f"queue.refs/heads/{request.branch}.locked")
            git(self.bare, "update-ref", "-d", self.queue_ref(request, commit))
            if merged:
                git(self.bare, "update-ref", f"refs/heads/{request.base}", commit)
                request.state = "merged"

    def run_ci(self, commit: str, *jobs: Job, **details: Any) -> Pipeline:
        for job in jobs:
            job.id = next(self.ids)
        self.pipelines.append(Pipeline(next(self.ids), commit, list(jobs), **details))
        return self.pipelines[-1]

    def all_pipelines(self) -> list[Pipeline]:
        """The newest first."""
        failed = [Pipeline(int(job), commit, [Job("ci", "failure", log, id=int(job))]) for job, (commit, log) in list(self.jobs.items())]
        return sorted(self.pipelines + failed, key=lambda one: -one.id)

    def pipeline(self, number: str) -> Pipeline:
        return next(one for one in self.all_pipelines() if one.id == int(number))

    def job(self, number: str) -> Job | None:
        return next((job for one in self.all_pipelines() for job in one.jobs if job.id == int(number)), None)

    def statuses_of(self, commit: str) -> dict[str, bool | None]:
        return {name: passed for at, name, passed in self.statuses if at == commit}

    def results_of(self, commit: str) -> dict[str, bool]:
        """Its statuses that are no longer pending."""
        return {name: passed for name, passed in self.statuses_of(commit).items() if passed is not None}

    def event(self, secret: str, kind: str, about: Any) -> tuple[dict[str, str], bytes]:
        """Headers and body of a webhook. `about` is an Item for the kinds request, issue, comment and queue,
        a commit for ci, a branch for push, and nothing for repository."""
        raise NotImplementedError

    def webhook(self, url: str, secret: str, kind: str, about: Any = None) -> None:
        headers, body = self.event(secret, kind, about)
        urllib.request.urlopen(urllib.request.Request(url, body, {"Content-Type": "application/json", **headers}), timeout=90).close()

    def say(self, item: Item, author: str, text: str, path: str = "", parent: int = 0, **details: Any) -> Note:
        note = Note(next(self.ids), author, text, path, parent, **details)
        item.notes.append(note)
        return note

    def file_issue(self, author: str, body: str, actor: str, label: str = "", assignee: str = "") -> Item:
        event = {"id": next(self.ids), "created_at": stamp(), "by": actor, "label": label, "assignee": assignee}
        self.issues.append(Item(next(self.ids), author, "It breaks", body, labels=[label] if label else [], events=[event]))
        return self.issues[-1]

    def item(self, number: str) -> Item:
        return next(one for one in self.requests + self.issues if one.number == int(number))

    def propose(self, title: str, body: str, branch: str, base: str, draft: bool, from_fork: bool = False) -> Item | None:
        assert self.tip(branch, from_fork) and self.tip(base) and 0 < len(title) <= 255 and len(body) <= 65536
        if any((one.branch, one.from_fork, one.state) == (branch, from_fork, "open") for one in self.requests):
            return None
        self.requests.append(Item(next(self.ids), self.account, title, body, branch, base, draft=draft, from_fork=from_fork))
        return self.requests[-1]

    def admits(self, _call: str, headers: Any) -> bool:
        return headers.get("Authorization") == f"Bearer {self.token}"

    def lags(self) -> bool:
        lagging, self.lag = self.lag > 0, max(self.lag - 1, 0)
        return lagging

    def moved(self, method: str, location: str) -> Answer:
        raise NotImplementedError

    def check_request(self, call: str, query: dict[str, str], body: bytes) -> None:
        """Asserts what the forge's own description of its API says."""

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
        if self.current.root in map(self.root_of, self.old_names):
            return self.moved(request.command, self.url + request.path.replace(self.current.root, f"{self.id_root}/1", 1))
        if body == b"{}":  # it tries a right without using it
            return Answer(422 if self.kind == "github" else 400, {"message": "a required member is missing"})
        self.check_request(call, dict(parse_qsl(urlsplit(request.path).query)), body)
        handler, found = next((one, found) for one in self.routes if (found := re.fullmatch(one.route[0], call)))
        given = form_files(request.headers["Content-Type"], body) if is_form else json.loads(body) if body else dict(parse_qsl(urlsplit(request.path).query))
        page = int(given.pop("page", 1))
        size = int(given.pop("per_page", 30))
        assert size <= 100
        size = min(size, self.page_size)
        takes = handler.route[1]
        assert {name[:-1] for name in takes if name.endswith("!")} <= set(given) <= {name.rstrip("!") for name in takes}, given
        result = handler(*map(unquote, found.groups()), *([given] if takes else []))
        if isinstance(result, Answer) or result is None:
            return result or Answer(404, {"message": "Not Found"})
        if request.command != "GET":
            return Answer(201 if request.command == "POST" else 200, result)
        headers = {}
        member, items = result if isinstance(result, tuple) else ("", result)
        if isinstance(items, list) and "/matching-refs/" not in call:
            if len(items) > page * size:
                headers["Link"] = f'<{self.url}{urlsplit(request.path).path}?{urlencode({**given, "page": page + 1})}>; rel="next"'
            shown = items[(page - 1) * size:page * size]
            result = {member: shown, "total_count": len(items)} if member else shown
        headers["ETag"] = f'W/"{hashlib.sha256(json.dumps([result, headers]).encode()).hexdigest()}"'
        return Answer(304) if request.headers.get("If-None-Match") == headers["ETag"] else Answer(200, result, headers)

    def serve_git(self, request: BaseHTTPRequestHandler, body: bytes) -> Answer:
        if not base64.b64decode(request.headers.get("Authorization", "")[6:]).endswith(f":{self.token}".encode()):
            return Answer(401, headers={"WWW-Authenticate": 'Basic realm="git"'})
        target = urlsplit(request.path)
        name, _, rest = target.path[1:].partition(".git/")
        path = f"/{self.bare.relative_to(self.folder)}/{rest}" if name in (self.name, *self.old_names) else target.path
        output = subprocess.run(["git", "http-backend"], input=body, capture_output=True, env={
            "PATH": os.environ["PATH"], "GIT_PROJECT_ROOT": self.folder, "GIT_HTTP_EXPORT_ALL": "1", "REMOTE_USER": "bot",
            "REQUEST_METHOD": request.command, "PATH_INFO": path, "QUERY_STRING": target.query,
            "CONTENT_TYPE": request.headers.get("Content-Type", ""), "GIT_PROTOCOL": request.headers.get("Git-Protocol", ""),
            "HTTP_CONTENT_ENCODING": request.headers.get("Content-Encoding", "")}).stdout
        head, _, data = output.partition(b"\r\n\r\n")
        headers = dict(line.split(": ", 1) for line in head.decode().splitlines())
        return Answer(int(headers.pop("Status", "200")[:3]), data, headers)

    def facts(self, of_fork: bool) -> Json:
        raise NotImplementedError

    @route("GET ~")
    def repository(self) -> Json:
        head = (self.fork_bare if self.current.in_fork else self.bare) / "HEAD"
        return {"default_branch": head.read_text().strip().removeprefix("ref: refs/heads/"), "visibility": self.visibility,
                **self.facts(self.current.in_fork)}
