"""Measures a first `ez review` in checkouts whose tests pass, for `applications.py --run`."""

import json
import os
import re
import statistics
import subprocess
import tempfile
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any

from cpu_time import adopt_orphans, cpu_seconds

ALLOWANCE_S = 2
PATIENCE_S = 900


@dataclass
class Review:
    outcome: str
    status: int = -1
    cpu_s: float = 0
    said: str = ""
    log: str = ""


class Checkout:
    def __init__(self, ez: Path, entry: dict[str, Any], data: str) -> None:
        self.ez, self.entry, self.data = ez, entry, data

    def shell(self, script: str) -> tuple[subprocess.CompletedProcess[str], float]:
        before = cpu_seconds(self.data)
        done = subprocess.run(
            ["bash", "-c", f"{self.entry['activate']}\n{script}"],
            cwd=self.entry["folder"],
            env={**os.environ, "EZ_DATA": self.data, "EZ": str(self.ez)},
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            errors="replace",
            timeout=PATIENCE_S,
            check=False,
        )
        return done, round(cpu_seconds(self.data) - before, 1)

    def review(self) -> Review:
        try:
            done, cpu_s = self.shell('"$EZ" review --no-review --fail-on fault --json')
        except subprocess.TimeoutExpired:
            self.shell('"$EZ" cancel; "$EZ" down')
            return Review("too_slow")
        try:
            view = json.loads(done.stdout)
            verdict = view["verdict"]
        except (json.JSONDecodeError, KeyError):
            return Review("error", done.returncode, cpu_s, done.stdout + done.stderr)
        texts = [verdict["headline"], *(one["text"] for one in verdict["findings"] + verdict["steps"])]
        return Review(verdict["outcome"], done.returncode, cpu_s, "\n".join(texts), self.shell(f'"$EZ" logs {view["run"]} change')[0].stdout)

    def switch_to(self, branch: str) -> None:
        subprocess.run(["git", "checkout", "--quiet", branch], cwd=self.entry["folder"], check=True)

    def own_steps(self) -> float:
        # Go would answer from its cache of test results.
        return self.shell('export GOFLAGS="$GOFLAGS -count=1"\n' + self.entry["steps"])[1]

    def measure(self) -> dict[str, Any]:
        self.switch_to("real")
        self.own_steps()  # leaves everything built
        own_s = self.own_steps()
        real = first = self.review()
        consent = re.search(r"`ez env allow ([\w./]+)`", first.said)
        if consent and first.status != 0:
            self.shell(f'"$EZ" env allow {consent[1]}')
            real = self.review()
        self.switch_to("planted")
        planted = self.review()
        own_planted_s = max(own_s, self.own_steps())  # they compile the fault, but stop at the first failure
        self.switch_to("real")
        self.shell('"$EZ" down')
        return {
            "name": self.entry["name"],
            "edits_tests": self.entry["edits_tests"],
            "own_s": {"real": own_s, "planted": own_planted_s},
            "consent": consent[1] if consent and real is not first else "",
            "downloads": bool(re.search(r"(?m)^\s*(Downloading|go: downloading|added \d+ package|Collecting|Resolved \d+)", real.log)),
            "names_fault": self.entry["failing"] in planted.said,
            "runs_failing_test": self.entry["failing"] in planted.said + planted.log,
            "real": asdict(real),
            "planted": asdict(planted),
        }


def is_right(row: dict[str, Any]) -> bool:
    return bool(row["real"]["status"] == 0 and row["planted"]["status"] == 1 and row["runs_failing_test"])


def run_all(ez: Path, listing: Path, only: str, verbose: bool) -> None:
    adopt_orphans()
    rows = []
    for entry in map(json.loads, listing.read_text().splitlines()):
        if only not in entry["name"]:
            continue
        with tempfile.TemporaryDirectory() as data:
            rows.append(Checkout(ez, entry, data).measure())
        for side in () if verbose else ("real", "planted"):
            del rows[-1][side]["said"], rows[-1][side]["log"]
        print(json.dumps(rows[-1]), flush=True)
    measures = {
        "passes the one, stops the other": is_right,
        "the verdict names the test": lambda row: row["names_fault"],
        "real commit checked": lambda row: row["real"]["outcome"] == "checked",
        "real commit partly checked": lambda row: row["real"]["outcome"] == "partly_checked",
        "real commit needs a decision": lambda row: row["real"]["outcome"] == "needs_review",
        "harm: planted fault checked": lambda row: row["planted"]["outcome"] == "checked",
        "harm: real commit failed": lambda row: row["real"]["outcome"] == "failed",
        "downloads nothing": lambda row: not row["downloads"],
    }
    for title, holds in measures.items():
        print(f"{title:34} {sum(map(holds, rows)):2} of {len(rows)}")
    for title, side, edits in (("green", "real", [False]), ("edits tests", "real", [True]), ("red", "planted", [False, True])):
        ratios = [max(0, row[side]["cpu_s"] - ALLOWANCE_S) / max(row["own_s"][side], 0.1) for row in rows if is_right(row) and row["edits_tests"] in edits]
        if ratios:
            print(f"{title}: CPU less {ALLOWANCE_S} s against the project's steps, median of {len(ratios)}: {statistics.median(ratios):.2f}")
