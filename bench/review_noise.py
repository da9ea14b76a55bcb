#!/usr/bin/env python3
"""What `ez review` says of merged commits without a model, and the CPU that it takes. EZ_BINARY names the ez.

LIST has a JSON object on each line: `name`, the `folder` of a clone whose tests pass, and the shell line that `activate`s it. The commits are
the newest on the first-parent line that change source code, oldest first. Each gets one line of JSON, and the counts follow."""
import argparse
import json
import math
import os
import re
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

from cpu_time import adopt_orphans, cpu_seconds
from typing import Any

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "tests/e2e"))
from harness import EZ, git, wait_until  # noqa: E402

SOURCE = re.compile(r"(?!.*(test|docs?/|example|bench|setup\.py|\.config\.)).*\.(py|go|[cm]?js|ts|rs)")
PATIENCE_S = 600
Row = dict[str, Any]


def commits_of(folder: Path, count: int) -> list[str]:
    found = []
    for commit in git(folder, "rev-list", "--first-parent", "--min-parents=1", "HEAD").split():
        if any(map(SOURCE.fullmatch, git(folder, "diff", "--name-only", f"{commit}^", commit).splitlines())):
            found.append(commit)
        if len(found) == count:
            break
    return found[::-1]


def review_all(entry: dict[str, str], count: int, data: str) -> list[Row]:
    variables = {**os.environ, "EZ_DATA": data, "EZ": str(EZ)}

    def words(script: str) -> list[str]:
        return ["bash", "-c", f"{entry['activate']}\n{script}"]

    def shell(script: str) -> tuple[subprocess.CompletedProcess[str], float]:
        before = cpu_seconds(data)
        done = subprocess.run(words(script), cwd=entry["folder"], env=variables, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                              timeout=PATIENCE_S, check=False)
        return done, cpu_seconds(data) - before

    rows: list[Row] = []
    own_s: dict[str, float] = {}
    with subprocess.Popen(words(f'exec "$EZ" up --data {data} --listen 127.0.0.1:0 --log-level error'), cwd=entry["folder"], env=variables,
                          stdout=subprocess.DEVNULL) as server:
        try:
            wait_until(lambda: shell('"$EZ" status')[0].returncode == 0, "the server")
            for commit in commits_of(Path(entry["folder"]), count):
                done, cpu_s = shell(f'"$EZ" review {commit} --no-review --fail-on fault --json')
                verdict = json.loads(done.stdout or "{}").get("verdict") or {"outcome": "error", "headline": done.stderr, "steps": [], "findings": []}
                commands = [step["command"] for step in verdict["steps"] if step["command"] and step["result"] == "passed"]
                for command in set(commands) - set(own_s):
                    ran, seconds = shell(command)
                    own_s[command] = seconds if ran.returncode == 0 else -math.inf
                rows.append({"name": entry["name"], "commit": commit, "status": done.returncode, "outcome": verdict["outcome"],
                             "headline": verdict["headline"], "cpu_s": round(cpu_s, 1), "own_cpu_s": round(max(0, sum(map(own_s.__getitem__, set(commands)))), 1),
                             "findings": [{key: one[key] for key in ("severity", "kind", "text")} for one in verdict["findings"]]})
                print(json.dumps(rows[-1]), flush=True)
        finally:
            server.terminate()
    return rows


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("list", type=Path, metavar="LIST")
    parser.add_argument("--commits", type=int, default=13, help="of each repository")
    options = parser.parse_args()
    adopt_orphans()
    rows, ratios = [], []
    for entry in map(json.loads, options.list.read_text().splitlines()):
        with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as data:
            own = review_all(entry, options.commits, data)
        rows += own
        ratios += [row["cpu_s"] / row["own_cpu_s"] for row in own[1:] if row["own_cpu_s"] > 0]
    print(json.dumps({"commits": len(rows), "fail": sum(row["status"] == 1 for row in rows), "no_result": sum(row["status"] > 1 for row in rows),
                      "would_wait_as_an_agents": sum(row["outcome"] == "needs_review" for row in rows),
                      "findings": sum(len(row["findings"]) for row in rows), "cpu_ratio": round(statistics.median(ratios or [0]), 1)}))


if __name__ == "__main__":
    main()
