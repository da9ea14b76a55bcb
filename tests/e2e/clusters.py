"""Members of a cluster as processes of the real binary, and the stores below them."""
import http.client
import json
import os
import shutil
import signal
import ssl
import subprocess
import sys
import unittest
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any, TypeVar

from harness import EZ, Problem, Sandbox, ez, wait_until

sys.path.append(str(Path(__file__).resolve().parents[1] / "servers"))
from etcd import Etcd  # noqa: E402
from postgres import Postgres  # noqa: E402
from processes import Process, Server, Unavailable, free_port  # noqa: E402

__all__ = ["Etcd", "Postgres", "Process", "Member", "Cluster", "ClusterCase", "insist", "started", "ASKS", "STALE", "BROKEN"]

ASKS = "name: asks\ntasks: [{id: ask, approval: {}}]\n"
STALE = {"Ez-Max-Staleness-Ms": "60000"}
BROKEN = (OSError, http.client.HTTPException)
T = TypeVar("T")
S = TypeVar("S", bound=Server)


def started(make: Callable[[], S], cleanup: Callable[[Callable], Any]) -> S:
    try:
        server = make().start()
    except Unavailable as why:
        raise unittest.SkipTest(str(why)) from None
    cleanup(server.stop)
    return server


def insist(call: Callable[[], T]) -> T:
    """As a client does: again, as long as the answer says that a retry helps."""
    said = []

    def once() -> list[T]:
        try:
            return [call()]
        except (Problem, *BROKEN) as error:
            if isinstance(error, Problem) and not error.body.get("retry"):
                raise
            said.append(error)
            return []
    try:
        return wait_until(once, "an answer of the cluster", 120)[0]
    except AssertionError as late:
        raise AssertionError(f"{late}: {said[-3:]}") from None


class Member(Process):
    def __init__(self, root: Path, name: str, options: Sequence[str], host: str = "127.0.0.1") -> None:
        self.name, self.data, self.host, self.port = name, root / name, host, free_port()
        self.tls = "--tls" in options
        self.url = f"{'https' if self.tls else 'http'}://{host}:{self.port}"
        self.token = ""
        agents = [] if "--agents" in options else ["--agents", "0"]
        plain = [] if self.tls else ["--tls", "off"]
        super().__init__([EZ, "up", "--data", str(self.data), "--listen", f"{host}:{self.port}", "--node", name, *agents, *plain, *options],
                         root / f"{name}.log")

    def start(self) -> "Member":
        (self.data / "server.json").unlink(missing_ok=True)
        super().start()
        return self

    def wait(self) -> "Member":
        wait_until(lambda: self.check() or (self.data / "server.json").exists(), f"the member {self.name}", 120)
        self.token = (self.data / "token").read_text().strip()
        return self

    def shift_clock(self, seconds: int) -> None:
        """Its wall clock runs that far ahead of the system's. The first call comes before the start."""
        clock, step = self.data.parent / "clock.so", self.data.with_suffix(".step")
        if not clock.exists():
            subprocess.run(["cc", "-shared", "-fPIC", "-o", clock, Path(__file__).with_name("stepped_clock.c")], check=True)
        step.touch()
        with step.open("r+b") as file:  # in place, since a running member has it mapped
            file.write(seconds.to_bytes(8, "little", signed=True))
        self.env.update(LD_PRELOAD=str(clock), CLOCK_STEP_FILE=str(step), ASAN_OPTIONS="verify_asan_link_order=0")

    def wipe(self) -> None:
        self.kill()
        shutil.rmtree(self.data, ignore_errors=True)

    def refused(self) -> str:
        """What it says instead of starting."""
        done = subprocess.run(self.command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=120)
        assert 0 < done.returncode < 70, done
        return done.stderr

    def exchange(self, method: str, path: str, body: Any = None, headers: dict | None = None, timeout: float = 30) -> tuple[Any, Any]:
        """Body and headers of the answer."""
        connection = http.client.HTTPConnection(self.host, self.port, timeout=timeout)
        if self.tls:
            trust = ssl.create_default_context(cafile=self.data / "tls/ca.pem")
            connection = http.client.HTTPSConnection(self.host, self.port, timeout=timeout, context=trust)
        try:
            connection.request(method, path, json.dumps(body).encode() if isinstance(body, dict) else body,
                               {"Authorization": f"Bearer {self.token}", "Content-Type": "application/json", **(headers or {})})
            answer = connection.getresponse()
            content = json.load(answer) if "json" in answer.headers.get("Content-Type", "") else answer.read()
        finally:
            connection.close()
        if answer.status >= 400:
            raise Problem(answer.status, content)
        return content, answer.headers

    def call(self, method: str, path: str, body: Any = None, headers: dict | None = None) -> Any:
        return insist(lambda: self.exchange(method, path, body, headers)[0])

    def ez(self, *arguments: str) -> str:
        done = ez(*arguments, data=self.data)
        assert done.returncode == 0, (done, self.tail())
        return done.stdout

    def start_run(self, source: str) -> str:
        name = self.call("POST", "/v1/workflows", {"source": source})["name"]
        return self.call("POST", "/v1/runs", {"workflow": name, "idempotency_key": os.urandom(8).hex()})["run"]

    def wait_for_run(self, run: str) -> dict:
        wait_until(lambda: self.call("GET", f"/v1/runs/{run}")["finished_at"], f"the end of {run}", 120)
        return self.call("GET", f"/v1/runs/{run}")

    def all_items(self, path: str) -> list[dict]:
        page = self.call("GET", f"{path}?limit=200")
        items = page["items"]
        while page["next_cursor"]:
            page = self.call("GET", f"{path}?limit=200&cursor={page['next_cursor']}")
            items += page["items"]
        return items

    def all_runs(self) -> list[dict]:
        return self.all_items("/v1/runs")


class Cluster(Sandbox):
    def __init__(self, *options: str) -> None:
        super().__init__()
        self.options = list(options)
        self.members: list[Member] = []

    def add(self, *options: str, host: str = "127.0.0.1") -> Member:
        self.members.append(Member(self.root, f"m{len(self.members)}", [*self.options, *options], host))
        return self.members[-1]

    def start(self, count: int) -> list[Member]:
        """All at once."""
        return [member.wait() for member in [self.add().start() for _ in range(count)]]

    def status(self) -> dict:
        """As soon as one leads."""
        asked = next(member for member in self.members if member.running())
        return wait_until(lambda: (view := asked.call("GET", "/v1/cluster"))["leader"] and view, "a leader", 120)

    def leader(self) -> Member:
        name = self.status()["leader"]
        return next(member for member in self.members if member.name == name)

    def followers(self) -> list[Member]:
        leader = self.leader()
        return [member for member in self.members if member.running() and member is not leader]

    def close(self) -> None:
        for member in self.members:
            member.signal(signal.SIGKILL)
        for member in self.members:
            member.reap()
        super().close()


class ClusterCase(unittest.TestCase):
    """One PostgreSQL for the class, an empty cluster for each test."""

    @classmethod
    def setUpClass(cls) -> None:
        cls.postgres = started(lambda: Postgres(durable=True), cls.addClassCleanup)

    def setUp(self) -> None:
        self.schema = f"s{os.urandom(4).hex()}"
        self.store = f"{self.postgres.address}?schema={self.schema}&snapshot_kb=16&lease_s=3"
        self.cluster = Cluster("--cluster", self.store)
        self.addCleanup(self.cluster.close)
