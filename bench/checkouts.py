"""Times a first `ez review` in checkouts whose tests pass, for `applications.py --run`."""

import json
import os
import re
import subprocess
import tempfile
import time
from dataclasses import dataclass
from pathlib import Path
from typing import Any

ALLOWANCE_S = 10
ALLOWANCE_MB = 50
PATIENCE_S = 600


@dataclass
class Review:
    outcome: str
    said: str
    seconds: float


class Checkout:
    def __init__(self, ez: Path, entry: dict[str, str], data: Path) -> None:
        self.ez, self.entry, self.data = ez, entry, data

    def shell(self, script: str) -> tuple[str, float]:
        began = time.monotonic()
        done = subprocess.run(
            ["bash", "-c", f"{self.entry['activate']}\n{script}"],
            cwd=self.entry["folder"],
            env={**os.environ, "EZ_DATA": str(self.data), "EZ": str(self.ez)},
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=PATIENCE_S,
            check=False,
        )
        return done.stdout or done.stderr, time.monotonic() - began

    def review(self) -> Review:
        try:
            printed, seconds = self.shell('"$EZ" review --no-review --json')
        except subprocess.TimeoutExpired:
            self.shell('"$EZ" cancel; "$EZ" down')
            return Review("too_slow", "", PATIENCE_S)
        try:
            verdict = json.loads(printed)["verdict"]
        except json.JSONDecodeError:
            return Review("error", printed, seconds)
        texts = [verdict["headline"], *(one["text"] for one in verdict["findings"] + verdict["steps"])]
        return Review(verdict["outcome"], "\n".join(texts), seconds)

    def switch_to(self, branch: str) -> None:
        subprocess.run(["git", "checkout", "--quiet", "--detach", branch], cwd=self.entry["folder"], check=True)

    def added_mb(self) -> float:
        """Of its environments, without their copies of the tracked files."""
        listed = json.loads(self.shell('"$EZ" env list --json')[0])["environments"]
        tracked = self.shell('cd "$(git rev-parse --show-toplevel)" && git ls-files -z | du -ck --files0-from=-')[0]
        tracked_bytes = int(tracked.splitlines()[-1].split()[0]) * 1024
        return float(sum(max(0, one["bytes"] - tracked_bytes) for one in listed) / 1e6)

    def measure(self) -> dict[str, Any]:
        self.switch_to("real")
        suite_s = self.shell(self.entry["test"])[1]
        real = first = self.review()
        consent = re.search(r"`ez env allow ([\w./]+)`", first.said)
        if consent and "cannot pass here" in first.said:
            self.shell(f'"$EZ" env allow {consent[1]}')
            real = self.review()
        log = self.shell('"$EZ" logs r1 change')[0]
        added_mb = self.added_mb()
        self.switch_to("planted")
        planted = self.review()
        self.switch_to("real")
        self.shell('"$EZ" down')
        return {
            "name": self.entry["name"],
            "real": real.outcome,
            "planted": planted.outcome,
            "consent": consent[1] if consent and real is not first else "",
            "downloads": bool(re.search(r"(?m)^\s*(Downloading|go: downloading|added \d+ package|Collecting|Resolved \d+)", log)),
            "suite_s": round(suite_s, 1),
            "first_s": round(first.seconds, 1),
            "added_mb": round(added_mb),
            "said": [real.said, planted.said],
            "log": log,
        }


def run_all(ez: Path, listing: Path, only: str, verbose: bool) -> None:
    rows = []
    for entry in map(json.loads, listing.read_text().splitlines()):
        if only not in entry["name"]:
            continue
        with tempfile.TemporaryDirectory() as data:
            rows.append(Checkout(ez, entry, Path(data)).measure())
        print(json.dumps({key: value for key, value in rows[-1].items() if verbose or key not in ("said", "log")}), flush=True)
    measures = {
        "real commit checked": lambda row: row["real"] == "checked",
        "real commit partly checked": lambda row: row["real"] == "partly_checked",
        "passes the one, stops the other": lambda row: row["real"].endswith("checked")
        and row["real"] != "not_checked"
        and row["planted"] == "failed",
        "real commit needs a decision": lambda row: row["real"] == "needs_review",
        "harm: planted fault checked": lambda row: row["planted"] == "checked",
        "harm: real commit failed": lambda row: row["real"] == "failed",
        "downloads nothing": lambda row: not row["downloads"],
        f"within two suites and {ALLOWANCE_S} s": lambda row: row["first_s"] <= 2 * row["suite_s"] + ALLOWANCE_S,
        f"adds under {ALLOWANCE_MB} MB": lambda row: row["added_mb"] < ALLOWANCE_MB,
    }
    for title, holds in measures.items():
        print(f"{title:34} {sum(map(holds, rows)):2} of {len(rows)}")
