#!/usr/bin/env python3
"""`make live`: the README's table, with your own key or subscription.

One agent alone is the same agent in one `ez do` without a reviewer; its time includes ez's one check of it. The rows fix, backlog and migration
need a clone of keon/algorithms, and a Python with pytest and ruff. The runs stay in your history."""
import argparse
import json
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from everyday import commit_with_tests
from products import ALONE, PLAYS, browser_tools, lay_starter, owners_score, work_of
from public_work import copy_commit, folders_of
from versus import Task, make_task, shell

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "tests/e2e"))
from harness import EZ, git  # noqa: E402

SHARES = {"fix": 1, "backlog": 4, "migration": 12, "small": 2, "large": 8}  # of the budget
BACKLOG = 20


@dataclass
class Contest:
    prepare: Callable[[Path, bool], object]  # the folder, and whether it is for the agent alone
    jobs: list[list[str]]  # of ez, which run at the same time
    alone: list[str]
    score: Callable[[Path, list[str]], str]  # of the commits that the jobs have made


def ez_in(folder: Path, *arguments: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run([EZ, *arguments], cwd=folder, stdin=subprocess.DEVNULL, capture_output=True, text=True)


def product_contest(size: str) -> Contest:
    description = (PLAYS / f"{size}.md").read_text()
    return Contest(lambda folder, is_alone: lay_starter(size, folder) if is_alone else None, [["goal", description, "--yes"]], ["do", ALONE + description],
                   lambda folder, heads: owners_score(size, partial(ez_in, folder), folder, heads[0]))


def fix_contest(clone: Path, python: Path, folder: Path) -> Contest:
    suite = f"{python} -m pytest -q -p no:cacheprovider"
    commit, (_, tests) = commit_with_tests(clone, suite, folder)
    words = ["do", git(clone, "log", "-1", "--format=%B", commit).strip(), "--verify", suite]

    def score(place: Path, heads: list[str]) -> str:
        git(place, "checkout", "-q", heads[0])
        (place / tests).write_text(git(clone, "show", f"{commit}:{tests}"))
        return shell(f"{suite} {tests} | tail -n 1", place).strip()

    return Contest(lambda place, _: copy_commit(clone, f"{commit}^", place), [words], words, score)


def files_contest(task: Task, is_backlog: bool) -> Contest:
    paths = sorted(task.edits.texts)[:BACKLOG if is_backlog else None]

    def words(some: list[str]) -> list[str]:
        return ["do", f"{task.sentence}, until `{task.lint.replace('FILES', 'FILE')}` passes for each of these files: {' '.join(some)}", "--verify", task.suite]

    def score(place: Path, heads: list[str]) -> str:
        git(place, "merge", "-q", "--no-edit", *heads)
        return f"{len(set(paths) - set(shell(task.listing, place).split()))} of {len(paths)} files"

    jobs = [words([path]) for path in paths] if is_backlog else [["do", task.sentence, "--each", task.listing, "--verify", task.suite, "--yes"]]
    return Contest(lambda place, _: git(place, "clone", "-q", str(task.repository), "."), jobs, words(paths), score)


def run_side(contest: Contest, folder: Path, is_alone: bool, dollars: float, options: list[str]) -> str:
    folder.mkdir(parents=True)
    contest.prepare(folder, is_alone)
    jobs = [[*contest.alone, "--no-review"]] if is_alone else contest.jobs
    began = time.monotonic()
    started = [subprocess.Popen([EZ, *job, *options, "--budget", f"{dollars / len(jobs):.6f}", "--json"], cwd=folder, stdin=subprocess.DEVNULL,
                                stdout=subprocess.PIPE, text=True) for job in jobs]
    said = [one.communicate()[0] for one in started]
    seconds = time.monotonic() - began
    runs = [json.loads(text) for text in said if text.startswith("{")]
    if len(runs) < len(jobs) or any("cost_microusd" not in run for run in runs):
        sys.exit(f"live: ez did not start. It needs a key such as ANTHROPIC_API_KEY or a signed-in agent.\n{said[0]}")
    heads = [work_of(run) for run in runs if work_of(run)]
    cost = sum(run["cost_microusd"] + run.get("subscription_microusd", 0) for run in runs) / 1e6
    return f"{seconds:,.0f} s, ${cost:.2f}; {contest.score(folder, heads) if heads else 'nothing was merged'}"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--budget", type=float, help="dollars, for all rows together")
    parser.add_argument("--clone", type=Path, help="of https://github.com/keon/algorithms")
    parser.add_argument("--python", type=Path, default=Path(sys.executable))
    parser.add_argument("--agent", help="TYPE or TYPE/MODEL; the first that ez finds when left out")
    parser.add_argument("--rows", nargs="+", choices=SHARES)
    given = parser.parse_args()
    rows = given.rows or [name for name in SHARES if given.clone or name in ("small", "large")]
    if given.budget is None or not 0 < given.budget <= 1e9:
        sys.exit("live: this calls models with your keys, so say how many dollars it may spend:\n  make live BUDGET=50")
    if not given.clone and set(rows) - {"small", "large"}:
        sys.exit("live: these rows need CLONE=, a clone of https://github.com/keon/algorithms. Nothing was spent.")
    unit, python, out = given.budget / sum(SHARES[name] for name in rows) / 2, given.python.absolute(), Path(tempfile.mkdtemp(prefix="ez-live-"))
    print(f"This spends at most ${given.budget:.2f}. Each side may spend: " + ", ".join(f"{name} ${SHARES[name] * unit:.2f}" for name in rows))
    print("\n| work | ez | one agent |\n| --- | --- | --- |", flush=True)
    for name in rows:
        options = ["--agent", given.agent] if given.agent else []
        if name in ("small", "large"):
            options += ["--show", browser_tools()]
            contest = product_contest(name)
        else:
            options += ["--show", ",".join(map(str, folders_of(python)))]
            clone = given.clone.absolute()
            contest = fix_contest(clone, python, out / name) if name == "fix" else files_contest(make_task(clone, python, out / name, False), name == "backlog")
        sides = [run_side(contest, out / name / side, side == "alone", SHARES[name] * unit, options) for side in ("ez", "alone")]
        print(f"| {name} | {' | '.join(sides)} |", flush=True)
    print(f"\nThe repositories are in {out}.")


if __name__ == "__main__":
    main()
