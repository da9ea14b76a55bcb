"""Watches the processes of an ez: what its own use, and each run of tests in its sandboxes."""
import json
import os
import threading
import time
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

POLL_S = 0.25  # a shorter run of tests may be missed
ASKED_TESTS = "root/ez/hooks/asked.json"  # every sandbox that runs tests has this file


@dataclass
class TestRun:
    began: float
    ended: float
    is_whole: bool


class UsageWatch:
    def __init__(self, program: str, data: Path):
        self.program, self.data = program, str(data)
        self.cpu: dict[str, float] = {}
        self.megabytes = 0
        self.test_runs: dict[tuple[int, int], TestRun] = {}
        self.own: set[str] = set()
        self.descendants: set[str] = set()
        self.others: set[str] = set()
        self.stopped = threading.Event()
        threading.Thread(target=self.watch, daemon=True).start()

    def watch(self) -> None:
        while not self.stopped.wait(POLL_S):
            alive = {name for name in os.listdir("/proc") if name.isdigit()}
            for known in (self.own, self.descendants, self.others):
                known &= alive
            for process in sorted(alive - self.own - self.descendants - self.others, key=int):
                with suppress(OSError, UnicodeError):  # it has ended
                    self.classify(process)
            self.megabytes = max(self.megabytes, sum(map(self.note_usage, self.own)))
            for process in self.descendants:
                with suppress(OSError, ValueError):
                    self.note_tests(Path("/proc", process, ASKED_TESTS))

    def classify(self, process: str) -> None:
        words, parent = Path("/proc", process, "cmdline").read_text().split("\0"), status_of(process)[1]
        if words[0] == self.program and self.data in words:
            self.own.add(process)
        elif parent in self.own or parent in self.descendants:
            self.descendants.add(process)
        elif words[0] and words[0] != self.program:  # one that is starting may still become ours
            self.others.add(process)

    def note_usage(self, process: str) -> int:
        """Returns its resident megabytes."""
        try:
            status = status_of(process)
        except OSError:
            return 0
        self.cpu[process] = (int(status[11]) + int(status[12])) / os.sysconf("SC_CLK_TCK")
        return int(status[21]) * os.sysconf("SC_PAGESIZE") >> 20

    def note_tests(self, asked: Path) -> None:
        file, now = asked.stat(), time.monotonic()
        key = file.st_ino, file.st_mtime_ns
        if key not in self.test_runs:
            self.test_runs[key] = TestRun(now, now, not json.loads(asked.read_text())["only"])
        self.test_runs[key].ended = now

    def figures(self, since: float) -> dict[str, object]:
        runs = [run for run in list(self.test_runs.values()) if run.began >= since]
        suites = [f"{run.began - since:.0f}-{run.ended - since:.0f}" for run in runs if run.is_whole]
        return {"suites": len(suites), "suites_at_s": suites, "runs_of_some_tests": len(runs) - len(suites),
                "own_cpu_s": round(sum(self.cpu.values()), 1), "own_megabytes": self.megabytes}


def status_of(process: str) -> list[str]:
    """The fields of its `stat` after its name."""
    return Path("/proc", process, "stat").read_text().rsplit(")", 1)[1].split()
