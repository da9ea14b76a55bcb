"""Clients that write down what a cluster told them, and a checker that knows nothing but those notes."""
import bisect
import itertools
import random
import threading
import time
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

from clusters import BROKEN, Member, insist
from harness import Problem

WORKFLOW = """name: noted
defaults: {agent: {type: noting}, timeout: {heartbeat: 3s}, retry: {max_attempts: 100}}
tasks: [{id: only, prompt: none}]
"""
MAX_STALENESS_MS = 1000  # less than an election takes


@dataclass
class Notes:
    starts: list[tuple[float, str, int]] = field(default_factory=list)  # when it was answered, key, run
    results: list[tuple[int, int, str]] = field(default_factory=list)  # run, fence, verdict
    reads: list[tuple[float, float, int]] = field(default_factory=list)  # asked, answered, the newest run
    secrets: list[str] = field(default_factory=list)
    own_reads: list[tuple[float, float, int, int]] = field(default_factory=list)  # of followers; also the staleness that they stated


def check(notes: Notes, outputs: dict[int, int | None], secrets: set[str]) -> list[str]:
    """`outputs`: of every run that is there in the end, the fence that its result named."""
    runs = Counter(run for _, _, run in notes.starts)
    wrong = [f"r{run} was given to {count} keys" for run, count in runs.items() if count > 1]
    wrong += [f"r{run} was acknowledged and is gone" for run in runs.keys() - outputs.keys()]
    wrong += [f"r{run} is there, and nobody was told" for run in outputs.keys() - runs.keys()]
    wrong += [f"the secret {name} is gone" for name in set(notes.secrets) - secrets]
    accepted = Counter(run for run, _, verdict in notes.results if verdict == "accepted")
    wrong += [f"r{run} accepted {count} results" for run, count in accepted.items() if count > 1]
    wrong += [f"r{run} has not the result of lease {fence}" for run, fence, verdict in notes.results
              if verdict != "stale" and outputs.get(run) != fence]
    return wrong + check_reads(notes, set(outputs))


def check_reads(notes: Notes, runs: set[int]) -> list[str]:
    """No read is behind what any client had been told when it was asked, or as long before as its answer says."""
    reads = [(*read, 0) for read in notes.reads] + notes.own_reads
    told = sorted([(at, run) for at, _, run in notes.starts] + [(at, run) for _, at, run, _ in reads])
    newest = [0, *itertools.accumulate((run for _, run in told), max)]
    wrong = []
    for asked, _, run, staleness_ms in reads:
        known = newest[bisect.bisect_right(told, asked - staleness_ms / 1000, key=lambda event: event[0])]
        if run < known:
            wrong.append(f"a read that was {staleness_ms} ms old at most went back from r{known} to r{run}")
        if staleness_ms > MAX_STALENESS_MS:
            wrong.append(f"a read was {staleness_ms} ms old")
        if run and run not in runs:
            wrong.append(f"r{run} was read and is gone")
    return wrong


class Clients:
    """Each call goes to any member, and again to any until it is answered. Each member has two readers: one allows old answers."""

    def __init__(self, members: list[Member]) -> None:
        self.members, self.notes, self.failures = members, Notes(), []
        self.stopped = threading.Event()
        self.numbers = itertools.count()
        self.call("POST", "/v1/workflows", {"source": WORKFLOW})
        agents = [self.call("POST", "/v1/agents", {"name": f"a{n}", "type": "noting", "capacity": 50})["agent"] for n in range(2)]
        jobs = [(self.start_run, 0.15), (self.start_run, 0.15), (self.set_secret, 0.5)]
        jobs += [(lambda agent=agent: self.work(agent), 0.05) for agent in agents]
        jobs += [(lambda member=member: self.read(member), 0.15) for member in members]
        jobs += [(lambda member=member: self.read(member, {"Ez-Max-Staleness-Ms": str(MAX_STALENESS_MS)}), 0.15) for member in members]
        self.threads = [threading.Thread(target=self.repeat, args=job, daemon=True) for job in jobs]
        for thread in self.threads:
            thread.start()

    def call(self, method: str, path: str, body: dict | None = None) -> Any:
        return insist(lambda: random.choice(self.members).exchange(method, path, body, timeout=2)[0])

    def repeat(self, job: Callable[[], None], pace: float) -> None:
        try:
            while not self.stopped.wait(pace):
                job()
        except Exception as error:
            self.failures.append(repr(error))

    def start_run(self) -> None:
        key = f"key-{next(self.numbers)}"
        run = self.call("POST", "/v1/runs", {"workflow": "noted", "idempotency_key": key})["run"]
        self.notes.starts.append((time.monotonic(), key, int(run[1:])))

    def set_secret(self) -> None:
        if len(self.notes.secrets) < 500:
            name = f"secret-{next(self.numbers)}"
            self.call("POST", f"/v1/secrets/{name}", {"value": f"value of {name}"})
            self.notes.secrets.append(name)

    def work(self, agent: str) -> None:
        items = self.call("POST", "/v1/work", {"agent": agent, "want": 10, "wait_ms": 300})["tasks"]
        runs = {item["fence"]: int(item["run"][1:]) for item in items}
        results = [{**{name: item[name] for name in ("run", "task", "attempt", "fence", "kind")}, "outcome": "succeeded",
                    "output": {"fence": item["fence"]}} for item in items]
        for answer in self.call("POST", "/v1/work", {"agent": agent, "want": 0, "results": results})["accepted"]:
            self.notes.results.append((runs[answer["fence"]], answer["fence"], answer["status"]))

    def read(self, member: Member, headers: dict | None = None) -> None:
        asked = time.monotonic()
        try:
            page, said = member.exchange("GET", "/v1/runs?limit=1", None, headers, timeout=1)
        except (Problem, *BROKEN):
            return
        read = (asked, time.monotonic(), int(page["items"][0]["id"][1:]) if page["items"] else 0)
        if headers and "Ez-Staleness-Ms" in said:
            self.notes.own_reads.append((*read, int(said["Ez-Staleness-Ms"])))
        else:
            self.notes.reads.append(read)

    def stop(self) -> None:
        self.stopped.set()
        for thread in self.threads:
            thread.join()

    def verdict(self, member: Member) -> list[str]:
        views = [member.call("GET", f"/v1/runs/{run['id']}") for run in member.all_runs()]
        outputs = {int(view["id"][1:]): (view["tasks"][0].get("output") or {}).get("fence") for view in views}
        secrets = {secret["name"] for secret in member.all_items("/v1/secrets")}
        return self.failures + check(self.notes, outputs, secrets)
