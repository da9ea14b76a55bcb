"""One goal without faults and with them, on a provider that keeps its own ledger. docs/contributing/testing.md explains it."""
import errno
import itertools
import os
import signal
import subprocess
import sys
import threading
import time
import unittest
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from typing import Any

from harness import EZ, Sandbox, Server, git, make_repository, wait_until
from strict_provider import MODELS, Call, Entry, Fault, Move, Provider, Use, transport
from tariff_model import TariffModel, check, tariff_path

REQUIREMENTS = int(os.environ.get("EZ_GOAL_REQUIREMENTS", "100"))  # a multiple of 10
ROUNDS = int(os.environ.get("EZ_GOAL_FAULT_ROUNDS", "3"))  # of ten faults
BUDGET_USD = 100
AGENTS = 4
THINKING_TOKENS = 300  # of each answer
LONGER_THAN_A_LEASE_S = 35
PATIENCE_S = 600
BRANCH = "ez/r1"
WITH_KEY, WITHOUT_KEY = ["env", "ANTHROPIC_API_KEY=made-up-key"], ["env", "-u", "ANTHROPIC_API_KEY"]


def stop_tree(pid: int) -> list[int]:
    """Stops a process and then its descendants, and returns them all."""
    signal_all([pid], signal.SIGSTOP)
    children = subprocess.run(["pgrep", "-P", str(pid)], capture_output=True).stdout.split()
    return [pid, *(one for child in children for one in stop_tree(int(child)))]


def signal_all(pids: list[int], number: int) -> None:
    for pid in reversed(pids):
        with suppress(ProcessLookupError):
            os.kill(pid, number)


class HoldingProvider(Provider):
    """It has outages, and can hold the answers of calls that it has billed."""

    def __init__(self) -> None:
        super().__init__(self.move, aside=self.move, retry_after_s=2)
        self.model = TariffModel(REQUIREMENTS)
        self.names: dict[int, str] = {}  # of each call's conversation
        self.outage: Fault | None = None
        self.refused: Counter[str] = Counter()
        self.hold_from = sys.maxsize  # answers wait once the bill has so many entries
        self.held: list[tuple[Entry, threading.Event]] = []
        self.unanswered: list[Entry] = []

    def move(self, call: Call) -> Move | Fault:
        if outage := self.outage:
            self.refused[outage.value] += 1
            return outage
        self.names[call.number], calls = self.model(call.body["messages"])
        return Use(calls, "Next.", thinking=THINKING_TOKENS)

    def serve(self, http: transport.Http, body: dict) -> None:
        if self.outage is Fault.RESET and http.command == "GET":  # ez asks whether the network is back
            self.refused[Fault.RESET.value] += 1
            return transport.reset(http)
        super().serve(http, body)

    def deliver(self, http: transport.Http, dialect: Any, entry: Entry, *rest: Any) -> None:
        released = threading.Event()
        with self.lock:
            if entry.dollars and len(self.bill) >= self.hold_from:
                self.held.append((entry, released))
            else:
                released.set()
        released.wait()
        if entry in self.unanswered:
            return transport.reset(http)
        super().deliver(http, dialect, entry, *rest)

    def release(self, cut: bool = False) -> None:
        """The held calls get their answers, or lose their connections."""
        with self.lock:
            while self.held:
                entry, released = self.held.pop()
                self.unanswered += [entry] * cut
                released.set()

    def close(self) -> None:
        self.release(cut=True)
        super().close()


class Day:
    """`ez goal` on a server, whose data and repository are on a disk of their own. Each fault begins while the provider holds calls."""

    def __init__(self, cleanup: ExitStack) -> None:
        self.box = Sandbox()
        cleanup.callback(self.box.close)
        self.disk = self.box.root / "disk"
        self.disk.mkdir()
        if subprocess.run(["mount", "-t", "tmpfs", "-o", "size=4g", "long-goal", self.disk], capture_output=True).returncode != 0:
            raise unittest.SkipTest("mounting a tmpfs needs root")
        cleanup.callback(subprocess.run, ["umount", "-l", self.disk])
        self.repository = make_repository(self.disk / "shop")
        self.provider = HoldingProvider()
        self.server = Server(self.disk / "data", agents=AGENTS, wrapper=WITH_KEY)
        cleanup.callback(self.server.stop)
        cleanup.callback(self.provider.close)
        self.server.log = self.box.root / "server.log"
        self.server.data.mkdir()
        self.provider.configure(self.server.data)
        self.server.listen = self.server.start().url.removeprefix("http://")
        self.commits: list[str] = []  # of the person
        self.round = 0
        self.provider.hold_from = 1
        with subprocess.Popen([*WITH_KEY, EZ, "goal", f"Shipping tariffs for {REQUIREMENTS} zones", "--agent", "claude", "--yes", "--plain",
                               "--budget", str(BUDGET_USD), "--deadline", "24h", "--data", self.server.data],
                              cwd=self.repository, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL) as client:
            try:
                wait_until(lambda: self.provider.held or client.poll() is not None, "the planner's first call", PATIENCE_S)
            finally:
                client.kill()

    def summary(self) -> dict[str, Any]:
        return self.server.call("GET", "/v1/runs")["items"][0]

    def until(self, condition: Callable[[], Any], what: str) -> None:
        wait_until(lambda: condition() or self.fail_if_over(what), what, PATIENCE_S, 0.2)

    def fail_if_over(self, what: str) -> None:
        if (run := self.summary())["finished_at"]:
            raise AssertionError(f"the goal has {run['state']} before {what}: {run.get('error')}")

    def until_it_waits_for(self, cause: str) -> None:
        self.until(lambda: any(one["cause"] == cause for one in self.summary().get("waiting_for", [])), f"a wait with the cause {cause}")

    def play(self, faults: list[tuple[int, int, Callable[["Day"], None]]]) -> dict[str, Any]:
        """Each fault comes with the number of the paid call at which it begins, and with its round."""
        began = time.monotonic()
        for call, self.round, fault in faults:
            self.provider.hold_from = max(call, len(self.provider.bill) + 2)
            self.provider.release()
            self.until(lambda: self.provider.held, fault.__name__)
            # Real agents spend most of their time in calls. In odd rounds the fault also meets commands, checks and merges.
            if self.round % 2 == 0:
                self.until(lambda: len(self.provider.held) >= sum(one["state"] == "running" for one in self.server.run("r1")["tasks"]), "all calls")
            print(f"{time.monotonic() - began:4.0f} s, call {len(self.provider.bill)}, {len(self.provider.held)} in flight: {fault.__name__}", flush=True)
            fault(self)
        self.provider.hold_from = sys.maxsize
        self.provider.release()
        wait_until(lambda: self.summary()["finished_at"], "the end of the goal", 3 * PATIENCE_S, 0.5)
        print(f"{time.monotonic() - began:4.0f} s: the end", flush=True)
        return self.server.call("GET", "/v1/runs/r1/goal")

    def outage(self, kind: Fault, cause: str) -> None:
        """It lasts until the goal says that it waits; in the first round only until a call is refused."""
        self.provider.outage = kind
        self.provider.release(cut=kind == Fault.RESET)
        self.until(lambda: self.provider.release() or self.provider.refused[kind.value] > 0, "a refused call")
        if self.round > 0:
            self.until_it_waits_for(cause)
        self.provider.outage = None

    def rate_limit(self) -> None:
        self.outage(Fault.RATE_LIMIT, "provider")

    def overload(self) -> None:
        self.outage(Fault.OVERLOAD, "provider")

    def dropped_connections(self) -> None:
        self.outage(Fault.RESET, "network")

    def empty_credit(self) -> None:
        self.outage(Fault.NO_CREDIT, "credit")

    def restart_without_key(self) -> None:
        for self.server.wrapper in (WITHOUT_KEY, WITH_KEY):
            self.server.stop()
            self.provider.release(cut=True)
            self.server.start()
            if self.server.wrapper is WITHOUT_KEY:
                self.until_it_waits_for("key")

    def kill(self) -> None:
        signal_all(stop_tree(self.server.process.pid), signal.SIGKILL)
        self.server.process.wait()
        self.provider.release(cut=True)
        self.server.start()

    def suspend(self) -> None:
        """No connection outlives it. In odd rounds it is longer than a lease."""
        stopped, end = stop_tree(self.server.process.pid), time.monotonic() + self.round % 2 * LONGER_THAN_A_LEASE_S
        try:
            self.provider.release(cut=True)
            wait_until(lambda: time.monotonic() > end, "the end of the leases", PATIENCE_S, 0.5)
        finally:
            signal_all(stopped, signal.SIGCONT)

    def full_disk(self) -> None:
        space = os.statvfs(self.disk)
        self.resize((space.f_blocks - space.f_bfree) * space.f_frsize + 2**26)
        with open(self.disk / "filler", "wb", buffering=0) as filler:
            def is_noticed() -> bool:
                try:
                    while filler.write(bytes(2**20)):
                        pass
                except OSError as error:
                    if error.errno != errno.ENOSPC:
                        raise
                self.provider.release()
                return any(one["cause"] == "disk" for one in self.summary().get("waiting_for", []))
            self.until(is_noticed, "a wait for the disk")
        (self.disk / "filler").unlink()
        self.resize(2**32)

    def resize(self, size: int) -> None:
        subprocess.run(["mount", "-o", f"remount,size={size}", self.disk], check=True)

    def holding(self) -> int:
        return sum(one["state"] == "holds" for one in self.server.call("GET", "/v1/runs/r1/goal")["requirements"])

    @contextmanager
    def on_the_branch(self) -> Iterator[None]:
        git(self.repository, "switch", "-q", BRANCH)
        yield
        git(self.repository, "switch", "-q", "main")

    def checked_out_branch(self) -> None:
        """Until the next task has landed."""
        before = self.holding()
        with self.on_the_branch():
            self.until(lambda: self.provider.release() or self.holding() > before, "a merge while the branch is checked out")

    def commit(self, path: str, text: str) -> None:
        (self.repository / path).parent.mkdir(exist_ok=True)
        (self.repository / path).write_text(text)
        git(self.repository, "add", path)
        git(self.repository, "commit", "-qm", f"Change {path}")
        self.commits.append(git(self.repository, "rev-parse", "HEAD").strip())

    def commits_of_a_person(self) -> None:
        """On the base and on the branch. In the second round one breaks a requirement, and in the third one conflicts."""
        self.commit(*((tariff_path(2), "echo soon\n") if self.round == 2 else (f"base{self.round}.md", "A note.\n")))
        with self.on_the_branch():
            self.commit(*((tariff_path(1), "echo 0\n") if self.round == 1 else (f"branch{self.round}.md", "A note.\n")))


FAULTS = (Day.rate_limit, Day.kill, Day.empty_credit, Day.checked_out_branch, Day.commits_of_a_person, Day.dropped_connections, Day.full_disk,
          Day.restart_without_key, Day.overload, Day.suspend)


def paid(ledger: list[Entry], models: dict[str, str] | None = None) -> float:
    """With `models`, each role is priced on that model."""
    return sum(MODELS[(models or {}).get(entry.role, entry.model)].dollars(entry.usage) for entry in ledger)


def print_extras(calm: HoldingProvider, troubled: HoldingProvider) -> None:
    print(f"{'conversation':28}{'calls':>10}{'largest request':>18}{'extra':>10}")
    for name in dict.fromkeys([*calm.names.values(), *troubled.names.values()]):
        before, after = ([entry for entry in one.bill if one.names[entry.number] == name] for one in (calm, troubled))
        if abs(extra := paid(after) - paid(before)) >= 0.001:
            sizes = " -> ".join(str(max((entry.usage.input for entry in entries), default=0)) for entries in (before, after))
            print(f"{name:28}{f'{len(before)} -> {len(after)}':>10}{sizes:>18}{extra:>+10.4f}")


class LongGoal(unittest.TestCase):
    def meet(self, faults: list) -> HoldingProvider:
        with ExitStack() as cleanup:
            day = Day(cleanup)
            run, ledger = day.play(faults)["run"], day.provider.bill
            cost, unconfirmed = run["cost_microusd"] / 1e6, run.get("unconfirmed_microusd", 0) / 1e6
            tokens = [sum(getattr(entry.usage, kind) for entry in ledger) for kind in ("plain", "written", "read", "output")]
            print(f"{len(faults)} faults: calls {dict(Counter(entry.model for entry in ledger))}, refused {dict(day.provider.refused)}\n"
                  f"  tokens (input, cache write, cache read, output): {tokens}\n"
                  f"  paid ${paid(ledger):.4f}, of which ${paid(day.provider.unanswered):.4f} for {len(day.provider.unanswered)} calls that a fault cut off\n"
                  f"  ez has ${cost - unconfirmed:.4f} known and ${unconfirmed:.4f} unconfirmed", flush=True)
            self.assertEqual((run["state"], day.holding()), ("succeeded", REQUIREMENTS), run.get("error"))
            with self.subTest("the ledger lies between the known and the whole cost"):
                rounding = len(ledger) * 4e-6
                self.assertTrue(cost - unconfirmed - rounding <= paid(ledger) <= cost + rounding and cost <= BUDGET_USD)
            with self.subTest("no task of an agent has failed"):
                self.assertEqual([(one["id"], one["error"]) for one in day.server.run("r1")["tasks"]
                                  if one["state"] != "succeeded" and not one["id"].startswith("sync-")], [])
            git(day.repository, "merge", "--ff-only", BRANCH)
            self.assertLessEqual(set(day.commits), set(git(day.repository, "rev-list", "main").split()))
            subprocess.run(["sh", "-ec", "".join(map(check, range(1, REQUIREMENTS + 1)))], cwd=day.repository, check=True)
            self.assertEqual(day.provider.invalid, [])
            return day.provider

    def test_it_is_met_through_faults(self):
        calm = self.meet([])
        order = list(itertools.product(range(ROUNDS), FAULTS))
        troubled = self.meet([(len(calm.bill) * (n + 1) // (len(order) + 2), *fault) for n, fault in enumerate(order)])
        print_extras(calm, troubled)
        # An agent that falls back on a cheaper model must not hide repeated work.
        extras = [paid(troubled.bill, models) / calm.dollars - 1 for models in (None, {entry.role: entry.model for entry in calm.bill})]
        print(f"{extras[0]:+.1%} paid; {extras[1]:+.1%} at the prices of each role's usual model")


if __name__ == "__main__":
    unittest.main()
