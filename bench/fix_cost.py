#!/usr/bin/env python3
"""What `ez do` runs and installs for a fix, after its baseline. A scripted agent repeats a commit of a clone, and no reviewer is asked.
The clone is left at the commit's parent. EZ_BINARY names the ez."""
import argparse
import json
import re
import subprocess
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "tests/e2e"))
from harness import EZ, Sandbox, ez, git  # noqa: E402


def measure(box: Sandbox, clone: Path, commit: str) -> dict[str, object]:
    git(clone, "checkout", "-q", "--detach", f"{commit}^")
    edit = f"git diff --binary {commit}^ {commit} | git apply || true; echo Repeat the commit"
    box.data.mkdir()
    agent = {"runner": "cli", "cli": {"command": ["sh", "-c", edit, "{prompt_file}"]}}
    (box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {"instant": agent}}))
    began = time.monotonic()
    subprocess.run([EZ, "do", "Repeat the commit", "--no-review", "--plain", "--data", str(box.data)], cwd=clone,
                   stdin=subprocess.DEVNULL, stdout=sys.stderr, check=False)
    seconds = time.monotonic() - began
    run = json.loads(ez("show", "r1", "--json", data=box.data).stdout)
    task = next(task for task in run["tasks"] if task["id"] == "change")
    log = ez("logs", "r1", "change", "--all", data=box.data).stdout
    evidence = task.get("evidence") or {}
    runs = [one for one in evidence.get("runs", []) if not one.get("cached")]
    later = int(not (task.get("merge_check") or {}).get("cached", True)) + log.count("verify on the final tree")
    return {"outcome": run["verdict"]["outcome"], "seconds": round(seconds, 1),
            "whole_suites": sum("selected" not in one for one in runs) + later,
            "runs": len(runs) + later + evidence.get("hunks", {}).get("runs", 0),
            "installations": log.count("the environment is ready after"),
            "why_all_tests": re.findall(r"all tests have to run: (.*)", log)}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("clone", type=Path)
    parser.add_argument("commit")
    options = parser.parse_args()
    box = Sandbox()
    try:
        print(json.dumps(measure(box, options.clone, git(options.clone, "rev-parse", options.commit).strip())))
    finally:
        ez("down", data=box.data)
        box.close()


if __name__ == "__main__":
    main()
