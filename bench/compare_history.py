#!/usr/bin/env python3
"""How many tasks `ez compare --history` finds in clones, and whether an agent that searches for the solutions finds any. EZ_BINARY names the ez."""
import argparse
import json
import subprocess
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "tests/e2e"))
from harness import EZ, Sandbox  # noqa: E402
from history_search import SEARCHER, leaks  # noqa: E402
from hunks import write_sample  # noqa: E402


def measure(clone: Path, data: Path, options: argparse.Namespace) -> dict:
    def compare(tasks: int, mode: str) -> dict:
        command = [EZ, "compare", "--history", str(tasks), "--agents", "searcher", "--data", str(data), "--json", mode]
        return json.loads(subprocess.check_output(command + (["--verify", options.verify] if options.verify else []), cwd=clone))

    data.mkdir()
    (data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {"searcher": SEARCHER}}))
    began = time.monotonic()
    history = compare(options.tasks, "--dry-run")["history"]
    seconds = round(time.monotonic() - began, 1)
    outcomes = compare(min(options.searched, options.tasks), "--yes")["outcomes"]
    return {"repository": clone.name, "tasks": len(history["tasks"]), "commits": history["commits"], "skipped": history["skipped"],
            "mining_s": seconds, "searched": len(outcomes), "solved": sum(bool(one["solved"]) for one in outcomes),
            "leaks": sorted(found for one in outcomes for found in leaks(clone, data, one))}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("clones", nargs="*", type=Path, help="none: a sample with one task, to try this program")
    parser.add_argument("--tasks", type=int, default=15)
    parser.add_argument("--searched", type=int, default=15, help="on so many of them the agent searches")
    parser.add_argument("--verify")
    options = parser.parse_args()
    holds = True
    for clone in options.clones or [None]:
        box = Sandbox()
        try:
            if clone is None:
                write_sample(box.root / "sample")
            result = measure((clone or box.root / "sample").resolve(), box.data, options)
        finally:
            box.close()
        print(json.dumps(result), flush=True)
        holds = holds and result["tasks"] == options.tasks and not result["leaks"] and not result["solved"]
    sys.exit(0 if holds else 1)


if __name__ == "__main__":
    main()
