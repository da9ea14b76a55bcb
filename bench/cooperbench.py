#!/usr/bin/env python3
"""How many pairs of features land together with no person and no model. EZ_BINARY names the ez.

CooperBench (github.com/cooperbench/CooperBench) has features that were written separately for the same code. A scripted agent
applies each feature's gold patch and tests. Two such tasks run side by side, with one attempt each and no resolver. A final tree is
red when it fails the gold tests of either feature, taken from the data set and not from the merge.
"""
import argparse
import contextlib
import itertools
import json
import random
import re
import shlex
import subprocess
import sys
from collections import Counter
from pathlib import Path
from typing import Any, NamedTuple

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "tests/e2e"))
from harness import Sandbox, Server, git, wait_until  # noqa: E402
from public_work import PATIENCE_S, copy_commit, folders_of, serving  # noqa: E402

TASKS = ["pallets_click_task/task2068", "pallets_click_task/task2956", "pallets_jinja_task/task1559",
         "samuelcolvin_dirty_equals_task/task43"]
CHECK = "PYTHONPATH=src:. {python} -m pytest -q -x --assert=plain -p no:cacheprovider {tests}"
AGENTS = {"scripted": {"runner": "cli", "models": ["none-1"], "limits": {"checks": 0}, "cli": {
    "events": "text", "command": ["bash", "-ec", 'git apply --ignore-whitespace "$FEATURE"/{feature,tests}.patch; echo done',
                                  "{prompt_file}"]}}}
COUNTS = ("pairs", "reach_merge", "landed", "by_rules", "conflict", "check_failed", "red")


class Feature(NamedTuple):
    folder: Path
    tests: list[str]
    check: str


def features_of(task: Path, options: argparse.Namespace) -> list[Feature]:
    features = []
    for folder in sorted(task.glob("feature*"), key=lambda path: int(path.name.removeprefix("feature"))):
        tests = re.findall(r"(?m)^\+\+\+ b/(\S+)", (folder / "tests.patch").read_text(errors="replace"))
        check = options.check.replace("{python}", shlex.quote(str(options.python))).replace("{tests}", shlex.join(tests))
        features.append(Feature(folder, tests, check))
    return features


def check_out(task: Path, clones: Path, place: Path) -> None:
    """A repository whose only commit has the tree that the task's Dockerfile names."""
    recipe = (task / "Dockerfile").read_text()
    address, commit = re.search(r"git clone \S*/(\S+?)(?:\.git)? ", recipe), re.search(r"git checkout (\w+)", recipe)
    if not address or not commit:
        sys.exit(f"{task}/Dockerfile names no repository and commit")
    copy_commit(clones / address[1], commit[1], place)


def play(server: Server, repository: Path, pair: tuple[Feature, Feature]) -> dict[str, Any]:
    """The run, once both tasks have ended or wait for a person."""
    tasks = [{"id": one.folder.name, "agent": {"type": "scripted"}, "env": {"FEATURE": str(one.folder)}, "verify": one.check,
              "prompt": (one.folder / "feature.md").read_text(errors="replace").replace("${{", "$ {{"),
              "retry": {"max_attempts": 1}, "on_failure": "pause"} for one in pair]
    server.register(json.dumps({"name": "pair", "repository": str(repository), "tasks": tasks}))
    run = server.start_run("pair")

    def ended() -> dict[str, Any] | None:
        view = server.run(run)
        states = {task["state"] for task in view["tasks"]}
        waits = states <= {"succeeded", "paused", "conflict", "failed"} and states != {"succeeded"}
        return view if waits or view["state"] in ("succeeded", "failed") else None
    view: dict[str, Any] = wait_until(ended, f"the end of {run}", PATIENCE_S, 0.2)
    if view["state"] not in ("succeeded", "failed"):
        server.call("POST", f"/v1/runs/{run}/cancel", {})
    return view


def outcome_of(task: dict[str, Any]) -> str:
    if task["state"] == "succeeded":
        return "landed"
    if task["error"]["code"] == "MERGE_CONFLICT":
        return "conflict"
    return "check_failed" if "merged tree" in task["error"]["message"] else "stopped_before"


def is_red(repository: Path, branch: str, feature: Feature) -> bool:
    """Under the feature's test files as the data set has them."""
    place = repository.with_name("final")
    git(repository, "worktree", "add", "-q", "--detach", str(place), "main")
    try:
        git(place, "apply", "--ignore-whitespace", str(feature.folder / "tests.patch"))
        git(place, "checkout", branch, "--", ".", *(f":(exclude){name}" for name in feature.tests))
        return subprocess.run(["bash", "-ec", feature.check], cwd=place, capture_output=True, timeout=PATIENCE_S).returncode != 0
    finally:
        git(repository, "worktree", "remove", "--force", str(place))


def measure(server: Server, repository: Path, pairs: list[tuple[Feature, Feature]]) -> Counter[str]:
    counts = Counter(pairs=len(pairs))
    stopped: set[str] = set()  # features that do not reach the merge; their other pairs are not played
    for pair in pairs:
        names = [one.folder.name for one in pair]
        if stopped.intersection(names):
            continue
        view = play(server, repository, pair)
        outcomes = {outcome_of(task) for task in view["tasks"]}
        for task in view["tasks"]:
            if outcome_of(task) == "stopped_before":
                stopped.add(task["id"])
                print(f"  {task['id']} does not reach the merge: {task['error']['code']}: {task['error']['message'][:200]}", flush=True)
        if "stopped_before" in outcomes:
            continue
        found = list(outcomes - {"landed"}) or ["landed"]
        if found == ["landed"]:
            found += ["by_rules"] * ("conflict_settled" in json.dumps(view["tasks"]))
            found += ["red"] * any(is_red(repository, view["branch"], one) for one in pair)
        counts.update(["reach_merge", *found])
        print(f"  {' + '.join(names)}: {', '.join(found)}", flush=True)
    return counts


def report(name: str, counts: Counter[str]) -> None:
    share = round(100 * counts["landed"] / counts["reach_merge"], 1) if counts["reach_merge"] else None
    print(json.dumps({"task": name, **{key: counts[key] for key in COUNTS}, "landed_percent": share}), flush=True)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("dataset", type=Path, help="the folder dataset/ of CooperBench")
    parser.add_argument("clones", type=Path, help="a folder with clones of the tasks' repositories, such as click/ and jinja/")
    parser.add_argument("--tasks", nargs="+", default=TASKS, help="folders below the data set")
    parser.add_argument("--python", type=Path, default=Path(sys.executable), help="has pytest and what the projects import")
    parser.add_argument("--check", default=CHECK, help="the command that runs {tests}")
    parser.add_argument("--sample", type=float, default=1, help="the share of each task's pairs that is played")
    parser.add_argument("--seed", type=int, default=1)
    options = parser.parse_args()
    dataset, options.python = options.dataset.resolve(), options.python.absolute()
    if missing := [name for name in options.tasks if not (dataset / name / "Dockerfile").exists()]:
        parser.error(f"{dataset} has no task {missing[0]}")
    if not 0 < options.sample <= 1:
        parser.error("--sample is more than 0 and at most 1")
    total: Counter[str] = Counter()
    with contextlib.closing(Sandbox()) as box, serving(box.data, 2, AGENTS, {dataset, *folders_of(options.python)}) as server:
        for number, name in enumerate(options.tasks):
            repository = box.root / f"repository{number}"
            check_out(dataset / name, options.clones, repository)
            pairs = list(itertools.combinations(features_of(dataset / name, options), 2))
            chosen = random.Random(options.seed).sample(pairs, round(options.sample * len(pairs)))
            counts = measure(server, repository, [pair for pair in pairs if pair in chosen])
            report(name, counts)
            total += counts
    report("all", total)
    return 1 if total["red"] else 0


if __name__ == "__main__":
    sys.exit(main())
