#!/usr/bin/env python3
"""How soon changes that are finished together land on the run's branch. EZ_BINARY names the ez.

Prints one JSON line for each scenario, and stops with an error when a result is wrong. `one_at_a_time` is the same scenario
with the binary of --before (scripts/build-previous), or arithmetic where there is none or it would take too long.
"""
import argparse
import contextlib
import json
import os
import subprocess
import sys
import time
from pathlib import Path
from typing import Iterator, NamedTuple

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "tests/e2e"))
from harness import EZ, Sandbox, Server, git, make_repository, wait_until  # noqa: E402

LIMIT_S = 3000
BRANCH = "landed"
WAITING = "sleep {seconds}"  # as a suite on other machines does
BUSY = "timeout {seconds} sh -c 'while :; do :; done' || test $? = 124"
NO_CLASH = 'for left in clash-*-a; do [ ! -e "$left" ] || [ ! -e "${left%a}b" ] || exit 1; done'
SOURCE = "def total(prices):\n    return sum(prices[1:])\n"
TEST = "import unittest\nfrom shop import total\n\n\nclass Total(unittest.TestCase):\n    def test_{name}(self):\n" \
       "        self.assertEqual(total({prices}), {total})\n"
FIX = "sed -i 's/\\[1:\\]//' shop.py; printf %s \"$1\" > test_first_price.py; echo Count the first price"

Figures = dict[str, object]


class Scenario(NamedTuple):
    changes: int
    slots: int
    check_s: float = 0
    check: str = WAITING
    clashes: int = 0  # pairs of changes that pass alone and fail together
    files: int = 200
    own_checks: bool = False  # no two changes have the same check
    by_agent: bool = False
    aim: str = ""


SCENARIOS = {
    "twenty": Scenario(20, 20, 10, aim="times_the_limit at most 1.5"),
    "hundred": Scenario(100, 100, 30, aim="times_the_limit at most 2"),
    "clashes": Scenario(20, 20, 10, clashes=2, aim="times_the_limit at most 3"),
    "own-checks": Scenario(20, 20, 10, own_checks=True),
    "busy": Scenario(20, 2, 3, BUSY, aim="check_runs_for_landing at most 3"),
    "fix": Scenario(1, 2, by_agent=True, aim="check_runs at most 3"),
    **{name: Scenario(changes, slots, files=10_000, aim="times_as_fast at least 3, changes_per_hour above 10000")
       for name, changes, slots in (("rate", 20, 20), ("rate-hundred", 100, 100), ("rate-few-slots", 100, 4))},
}


@contextlib.contextmanager
def check_counter(folder: Path) -> Iterator[int]:
    """A named pipe in a folder that tasks see. Each run of a check writes one byte, so no log has to be believed."""
    folder.mkdir()
    os.mkfifo(folder / "runs")
    (folder / "runs").chmod(0o666)
    pipe = os.open(folder / "runs", os.O_RDWR | os.O_NONBLOCK)
    try:
        yield pipe
    finally:
        os.close(pipe)


def fill(repository: Path, scenario: Scenario) -> None:
    for number in range(scenario.files):
        path = repository / f"src/{number % max(scenario.files // 100, 1)}/{number}.txt"
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(f"{number}\n" * 50)
    if scenario.by_agent:
        (repository / "shop.py").write_text(SOURCE)
        (repository / "test_shop.py").write_text(TEST.format(name="empty", prices=[], total=0))
    git(repository, "add", "-A")
    git(repository, "-c", "gc.auto=0", "commit", "-qm", "Add the files")
    git(repository, "gc", "--quiet")  # packed, as a clone is


def tasks_of(scenario: Scenario, counter: Path) -> list[dict[str, object]]:
    count = f"printf . > {counter}/runs"
    if scenario.by_agent:
        return [{"id": "fix", "agent": {"type": "scripted"}, "prompt": "The total leaves out the first price. Fix that, with a test.",
                 "verify": f"{count}; python3 -B -m unittest"}]
    check = f"{count}; {scenario.check.format(seconds=scenario.check_s)}; {NO_CLASH}"
    names = [f"clash-{n // 2}-{'ab'[n % 2]}" if n < 2 * scenario.clashes else f"file-{n}" for n in range(scenario.changes)]
    return [{"id": name, "run": f"echo {name} > {name}", "verify": check + (f"; test -e {name}" if scenario.own_checks else "")}
            for name in names]


def faults_of(repository: Path, scenario: Scenario, names: set[str], status: int) -> list[str]:
    if not git(repository, "branch", "--list", BRANCH):
        return ["nothing has landed"]
    files = set(git(repository, "ls-tree", "--name-only", BRANCH).split())
    merges = int(git(repository, "rev-list", "--count", "--merges", f"main..{BRANCH}"))
    expected = scenario.changes - scenario.clashes
    if scenario.by_agent:
        is_whole = "test_first_price.py" in files and "[1:]" not in git(repository, "show", f"{BRANCH}:shop.py")
    else:
        is_whole = len(files & names) == expected
    faults = {
        "work is missing on the branch": not is_whole,
        f"there are {merges} merge commits, not {expected}": merges != expected,
        "a pair that clashes has not landed exactly one change":
            any(len({f"clash-{n}-a", f"clash-{n}-b"} & files) != 1 for n in range(scenario.clashes)),
        f"the run ended with status {status}": status != 0 and not scenario.clashes,
    }
    return [fault for fault, is_there in faults.items() if is_there]


def measure(binary: str, scenario: Scenario) -> tuple[float, int]:
    """The seconds of the run, with its attempts, and how often a check ran."""
    with contextlib.ExitStack() as stack:
        box = stack.enter_context(contextlib.closing(Sandbox()))
        pipe = stack.enter_context(check_counter(box.root / "counter"))
        repository = make_repository(box.root / "repo")
        fill(repository, scenario)
        tasks = tasks_of(scenario, box.root / "counter")
        (box.root / "work.json").write_text(json.dumps({
            "name": "landing", "repository": str(repository), "branch": BRANCH, "tasks": tasks,
            "defaults": {"on_failure": "continue", "retry": {"max_attempts": 1}}}))
        if scenario.by_agent:
            box.data.mkdir()
            command = ["sh", "-c", FIX, "{prompt_file}", TEST.format(name="first_price", prices=[2, 3], total=5)]
            (box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {"scripted": {"runner": "cli", "cli": {"command": command}}}}))
        server = Server(box.data, scenario.slots, extra=["--show", str(box.root / "counter")])
        server.binary = binary
        stack.callback(server.stop)
        server.start()
        wait_until(lambda: server.call("GET", "/v1/agents")["items"], "the worker")
        os.sync()  # or the run's first commit would wait for the files that were written above
        began = time.monotonic()
        ran = subprocess.run([binary, "run", str(box.root / "work.json"), "--follow", "--plain", "--data", str(box.data)],
                             stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=LIMIT_S)
        seconds = time.monotonic() - began
        if faults := faults_of(repository, scenario, {str(task["id"]) for task in tasks}, ran.returncode):
            sys.exit(f"{binary}: {'; '.join(faults)}\n{(ran.stdout + ran.stderr)[-2000:]}")
        return seconds, len(os.read(pipe, 1 << 16))


def figures_of(scenario: Scenario, seconds: float, runs: int) -> Figures:
    if scenario.by_agent:
        return {"check_runs": runs}
    figures: Figures = {"seconds": round(seconds, 1), "check_runs_for_landing": runs - scenario.changes}
    if not scenario.check_s:
        return figures | {"changes_per_s": round(scenario.changes / seconds, 2), "changes_per_hour": round(scenario.changes / seconds * 3600)}
    if scenario.slots < scenario.changes:
        return figures
    # The limit is two checks in a row: each change's own, and one of the merged tree.
    return figures | {"times_the_limit": round(seconds / (2 * scenario.check_s), 2)}


def compare(scenario: Scenario, before: str | None, patience_s: float) -> Figures:
    seconds, runs = measure(EZ, scenario)
    figures = figures_of(scenario, seconds, runs)
    least_s = (1 + scenario.changes) * scenario.check_s  # the first attempt, then a check for each merge
    if before and least_s <= patience_s:
        slow_s, slow_runs = measure(before, scenario)
        figures["one_at_a_time"] = {"by": "measurement"} | figures_of(scenario, slow_s, slow_runs)
        if not scenario.by_agent:
            figures["times_as_fast"] = round(slow_s / seconds, 1)
    elif least_s:
        figures["one_at_a_time"] = {"by": "arithmetic, counting only the checks"} | figures_of(scenario, least_s, 2 * scenario.changes)
    return figures


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("names", nargs="*", metavar="SCENARIO", help="all, unless some of these are named: " + ", ".join(SCENARIOS))
    parser.add_argument("--before", metavar="PATH", help="an ez that lands one change at a time")
    parser.add_argument("--patience", type=float, default=300, metavar="SECONDS", help="longer runs of that one are calculated")
    parser.add_argument("--time-scale", type=float, default=1, help="multiplies the time of each check")
    parser.add_argument("--changes", type=int, help="at most so many")
    parser.add_argument("--files", type=int, help="at most so many")
    options = parser.parse_args()
    if unknown := set(options.names) - set(SCENARIOS):
        parser.error(f"no scenario {', '.join(sorted(unknown))}; there are {', '.join(SCENARIOS)}")
    if options.before and not os.access(options.before, os.X_OK):
        parser.error(f"--before: {options.before} is no program; scripts/build-previous prints the path of one")
    if options.time_scale <= 0 or any(most is not None and most < 1 for most in (options.changes, options.files)):
        parser.error("--time-scale, --changes and --files have to be above 0")
    for name in options.names or SCENARIOS:
        full = SCENARIOS[name]
        changes = min(full.changes, options.changes or full.changes)
        scenario = full._replace(changes=changes, slots=min(full.slots, max(changes, 2)), clashes=min(full.clashes, changes // 2),
                                 check_s=round(full.check_s * options.time_scale, 3), files=min(full.files, options.files or full.files))
        size = {"scenario": name, "changes": changes, "slots": scenario.slots, "check_s": scenario.check_s, "files": scenario.files}
        aim = {"aim": full.aim} if full.aim and scenario == full else {}
        print(json.dumps(size | compare(scenario, options.before, options.patience) | aim), flush=True)


if __name__ == "__main__":
    main()
