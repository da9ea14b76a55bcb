#!/usr/bin/env python3
"""What `ez review` adds to its checks without a model, on a repository of 10,000 files. EZ_BINARY names the ez.

The change is a fix with a new test, and the check takes no time, so all of the command's time counts as added: the start and stop of
its server too."""
import argparse
import json
import statistics
import sys
import time
from contextlib import closing
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "tests/e2e"))
from harness import Sandbox, ez, git, make_repository  # noqa: E402

TARGET_S = 2
CHECK = 'for test in tests/*.sh; do . "$test"; done'


def commit(repository: Path, files: dict[str, str]) -> None:
    for name, text in files.items():
        (repository / name).parent.mkdir(parents=True, exist_ok=True)
        (repository / name).write_text(text)
    git(repository, "add", "-A")
    git(repository, "-c", "gc.autoDetach=false", "commit", "-qm", "Change the project")


def review_a_fix(repository: Path, data: Path, number: int) -> tuple[float, int]:
    """Seconds, and how often the check ran."""
    commit(repository, {"shop.sh": f"total={number}\n", f"tests/test_{number}.sh": f". ./shop.sh\ntest $total -ge {number}\n"})
    began = time.monotonic()
    done = ez("review", "HEAD", "--no-review", "--verify", CHECK, "--json", data=data, cwd=repository)
    took = time.monotonic() - began
    if done.returncode != 0:
        sys.exit(done.stdout + done.stderr)
    evidence = json.loads(ez("show", json.loads(done.stdout)["run"], "--json", data=data).stdout)["tasks"][0]["evidence"]
    if not evidence["red_before"]:
        sys.exit("the new test was not seen to fail")
    return took, len(evidence["runs"]) + evidence.get("hunks", {}).get("runs", 0)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--files", type=int, default=10_000)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--check", action="store_true", help=f"fail unless a review in a prepared environment takes under {TARGET_S} s")
    options = parser.parse_args()
    with closing(Sandbox()) as box:
        repository = make_repository(box.root / "repo")
        commit(repository, {"shop.sh": "total=0\n", "tests/test_0.sh": ". ./shop.sh\n",
                            **{f"src/{number % 100}/{number}": f"{number}\n" * 200 for number in range(options.files)}})
        plain = [review_a_fix(repository, box.data, 1 + number)[0] for number in range(options.rounds)]
        commit(repository, {".ez/environment.yaml": "setup: touch ~/installed\n"})
        first = review_a_fix(repository, box.data, 1000)[0]
        times, runs = zip(*(review_a_fix(repository, box.data, 1001 + number) for number in range(options.rounds)), strict=True)
    print(json.dumps({"files": options.files, "added_s": round(statistics.median(times), 2), "longest_s": round(max(times), 2),
                      "with_setup_s": round(first, 2), "without_environment_s": round(statistics.median(plain), 2), "check_runs": max(runs)}))
    if options.check and statistics.median(times) >= TARGET_S:
        sys.exit(f"a review adds {TARGET_S} s or more")


if __name__ == "__main__":
    main()
