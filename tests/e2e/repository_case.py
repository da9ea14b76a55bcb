"""What the tests of repositories by address and of workers elsewhere share."""
import hashlib
import json
import os
import unittest
from pathlib import Path
from typing import Any

from far_worker import FarWorker, need_namespaces
from git_host import GitHost
from harness import Problem, Sandbox, Server, ez, git

LARGE = "large " * 1000


def commit(repository: Path, files: dict[str, str]) -> str:
    for name, text in files.items():
        (repository / name).parent.mkdir(parents=True, exist_ok=True)
        (repository / name).write_text(text)
    git(repository, "add", "-A")
    git(repository, "commit", "-qm", "more")
    return git(repository, "rev-parse", "HEAD").strip()


def large_path(git_dir: Path, text: str) -> Path:
    name = hashlib.sha256(text.encode()).hexdigest()
    return git_dir / "lfs/objects" / name[:2] / name[2:4] / name


def pointer(text: str) -> str:
    return f"version https://git-lfs.github.com/spec/v1\noid sha256:{hashlib.sha256(text.encode()).hexdigest()}\nsize {len(text)}\n"


def add_large(repository: Path, name: str, text: str = LARGE) -> None:
    kept = large_path(repository / ".git", text)
    kept.parent.mkdir(parents=True)
    kept.write_text(text)
    commit(repository, {".gitattributes": "*.bin filter=lfs -text\n", name: pointer(text)})


def add_module(repository: Path, url: str, path: str) -> None:
    for arguments in (["add", "-q", url, path], ["update", "-q", "--init", "--recursive"]):
        git(repository, "-c", "protocol.file.allow=always", "submodule", *arguments)
    commit(repository, {})


def branches(repository: Path) -> list[str]:
    return git(repository, "for-each-ref", "--format=%(refname:short)", "refs/heads").split()


class RepositoryCase(unittest.TestCase):
    def setUp(self) -> None:
        self.box = Sandbox()
        self.addCleanup(self.box.close)
        self.near = self.box.root / "near"  # the server's machine
        self.data = self.near / "data"
        self.data.mkdir(parents=True)
        self.host = GitHost(self.near)
        self.addCleanup(self.host.close)
        self.app, self.url = self.host.make("app")

    def serve(self, *variables: str, agents: int = 2, **security: Any) -> None:
        (self.data / "security.yaml").write_text(json.dumps(security))
        wrapper = ["env", "-i", f"PATH={os.environ['PATH']}", f"HOME={self.near}", *variables]
        self.server = Server(self.data, agents, wrapper, ["--agent-types", "exec"])
        self.addCleanup(self.server.stop)
        self.server.start()

    def far(self, name: str, setup: str = "") -> FarWorker:
        need_namespaces()
        worker = FarWorker(self.server, self.box.root / name, setup)
        self.addCleanup(worker.close)
        return worker

    def define(self, repository: str | Path | dict, *tasks: str | dict, **more: Any) -> None:
        self.server.register(json.dumps({
            "name": "work", "repositories" if isinstance(repository, dict) else "repository": repository,
            "defaults": {"on_failure": "fail", "retry": {"max_attempts": 1, "lost": "retry", "backoff": "10ms"}},
            "tasks": [{"id": f"t{n}", **({"run": task} if isinstance(task, str) else task)} for n, task in enumerate(tasks)],
            **more}, default=str))

    def start(self, repository: str | Path | dict, *tasks: str | dict, **more: Any) -> str:
        self.define(repository, *tasks, **more)
        return self.server.call("POST", "/v1/runs", {"workflow": "work", "namespace": more.get("namespace", "default")})["run"]

    def finish(self, run: str, state: str = "succeeded") -> dict:
        view = self.server.wait_for_run(run, 120)
        if view["state"] != state:
            self.fail(f"{view['state']}: {[task.get('error') for task in view['tasks']]}\n{self.ez('logs', run)}")
        return view

    def play(self, repository: str | Path | dict, *tasks: str | dict, state: str = "succeeded", **more: Any) -> dict:
        return self.finish(self.start(repository, *tasks, **more), state)

    def refused(self, code: str, words: str, repository: str | dict, **more: Any) -> None:
        before = len(self.server.call("GET", "/v1/runs")["items"])
        with self.assertRaises(Problem) as caught:
            self.start(repository, "true", **more)
        self.assertEqual(caught.exception.code, code, caught.exception)
        self.assertIn(words, json.dumps(caught.exception.body))
        self.assertEqual(len(self.server.call("GET", "/v1/runs")["items"]), before)

    def ez(self, *arguments: str, cwd: Path | None = None) -> str:
        done = ez(*arguments, data=self.data, cwd=cwd)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout.strip()

    def changed(self, repository: Path, branch: str) -> list[str]:
        return git(repository, "diff", "--name-only", "main", branch).split()
