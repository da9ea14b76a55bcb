#!/usr/bin/env python3
"""A specification that grows while its goal runs. EZ_BINARY names the ez.

Each problem of SlopCodeBench (github.com/gabeorlanski/scb-problems) is one goal, and each later checkpoint is a change of that live
goal. Scripted agents copy the reference solutions. A checkpoint is one requirement, whose check runs that checkpoint's tests from
outside the repository. Where a later reference solution fails some of them, the plan changes the requirement to the others.

From the second checkpoint on, the first attempt has a regression: the program exits at a line that an earlier test runs and no test
of this checkpoint does. The benchmark fails if a regression reaches the branch, if anything is done again, or if the last tree is red.
"""
import argparse
import contextlib
import json
import random
import re
import shlex
import shutil
import sys
import time
from collections import Counter
from pathlib import Path
from typing import NamedTuple

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "tests/e2e"))
from goal_case import Edit, plans  # noqa: E402
from goals.judge import TOOLS, Report, judge, shown_for  # noqa: E402
from goals.scb import PROBLEMS, Problem, read_problem  # noqa: E402
from goals.scripted import AGENTS, ScriptedGoal, Surprise, View, states_of  # noqa: E402
from harness import Sandbox, Server, ez, git, make_repository  # noqa: E402
from public_work import serving  # noqa: E402

REGRESSION = "__import__('os')._exit(97)  # a planted regression"
MAX_TRIED_LINES = 10
COUNTS = ("checkpoints", "tests", "failed_by_reference", "changed_requirements", "planted", "stopped", "landed", "done_again", "red")


class Stage(NamedTuple):
    """What the agents do at one checkpoint."""
    edits: list[Edit]
    solution: Path
    regressed: Path | None


def with_regression(source: str, number: int) -> str | None:
    """None unless a simple statement begins that line. The source is not parsed, because it may be for a newer Python than this one."""
    lines = source.split("\n")
    found = re.match(r"(\s*)(return\b|raise\b|print\(|[\w.]+ = )", lines[number - 1])
    return "\n".join([*lines[:number - 1], found[1] + REGRESSION, *lines[number - 1:]]) if found else None


class Rehearsal:
    """Runs the reference solutions before the goal starts, to learn which tests stay in force and where a regression can hide."""

    def __init__(self, server: Server, problem: Problem, folder: Path, options: argparse.Namespace) -> None:
        self.server, self.problem, self.folder, self.options = server, problem, folder, options
        self.in_force: dict[int, list[str]] = {}  # the names of tests, by the number of their checkpoint
        self.counts = Counter(checkpoints=len(problem.checkpoints))
        self.lists = 0

    def command(self, number: int, names: list[str] | None, *more: str, start: str = "") -> str:
        chosen: list[str | Path] = ["--sample", str(self.options.tests)]
        if names is not None:
            self.lists += 1
            chosen = ["--only", listed := self.folder / f"tests-{self.lists}.json"]
            listed.write_text(json.dumps(names))
        return self.problem.command(self.options.python, self.problem.checkpoints[number - 1], *chosen, *more, start=start)

    def traced(self, solution: Path, number: int, names: list[str] | None) -> Report:
        start = shlex.join(map(str, [self.options.python, TOOLS / "trace_lines.py", "/tmp/lines"]))
        return judge(self.server, copying(solution) + self.command(number, names, "--lines", "/tmp/lines", start=start))

    def plant(self, solution: Path, own: Report, earlier: dict[int, Report], changed: list[int]) -> Path | None:
        """A copy of the solution that is seen to fail an earlier test, if possible of a requirement that only the merge checks."""
        places = sorted((line, number, test) for number, report in earlier.items() for line, test in report.lines.items()
                        if line not in own.lines and report.outcomes[test] == "passed")
        random.Random(self.options.seed).shuffle(places)
        places.sort(key=lambda place: place[1] in changed)
        tried = 0
        for line, number, test in places:
            file, _, at = line.rpartition(":")
            if text := with_regression((solution / file).read_text(), int(at)):
                copy = shutil.copytree(solution, solution.with_name(f"{solution.name}-regressed-{tried}"))
                (copy / file).write_text(text)
                if judge(self.server, copying(copy) + self.command(number, [test])).named("failed"):
                    return copy
                if (tried := tried + 1) == MAX_TRIED_LINES:
                    break
        return None

    def requirement(self, edit: str, number: int, text: str) -> Edit:
        return {"edit": edit, "id": f"R{number}", "text": text, "check": self.command(number, self.in_force[number], "-x")}

    def stage(self, number: int) -> Stage:
        reference = self.problem.checkpoints[number - 1].solution
        if not reference.is_dir():
            raise Surprise(f"{reference} is missing")
        solution = shutil.copytree(reference, self.folder / f"solution-{number}", ignore=shutil.ignore_patterns("tests", "requirements.txt"))
        own = self.traced(solution, number, None)
        if not own.named("passed"):
            raise Surprise(f"{reference} passes none of its tests; --python has to be Python 3.12 or later, with the problem's packages")
        earlier = {one: self.traced(solution, one, names) for one, names in self.in_force.items()}
        edits: list[Edit] = []
        changed = []
        for one, report in earlier.items():
            if not (kept := report.named("passed")):
                del self.in_force[one]
                edits.append({"edit": "drop_requirement", "id": f"R{one}", "reason": f"Checkpoint {number} replaces it."})
            elif kept != self.in_force[one]:
                self.in_force[one] = kept
                changed.append(one)
                text = f"The program meets checkpoint {one}, except for what checkpoints up to {number} change."
                edits.append({**self.requirement("change_requirement", one, text), "already_holds": True})
        self.in_force[number] = own.named("passed")
        regressed = self.plant(solution, own, earlier, changed)
        if number > 1 and not regressed:
            print(f"  checkpoint {number} gets no regression: no line was found that only earlier tests need", flush=True)
        self.counts.update(tests=len(own.named("passed")), failed_by_reference=len(own.named("failed")), changed_requirements=len(edits),
                           planted=int(regressed is not None))
        edits += [self.requirement("add_requirement", number, f"The program meets checkpoint {number}."),
                  {"edit": "add_task", "id": f"build-{number}", "prompt": f"Implement checkpoint {number}.",
                   "requirements": [f"R{one}" for one in (number, *changed)]}]
        return Stage(edits, solution, regressed)


def copying(solution: Path) -> str:
    return f"cp -r {shlex.quote(str(solution))}/. .\n"


def play(goal: ScriptedGoal, problem: Problem, stages: list[Stage]) -> View:
    """A task is held until the next change is asked for. That change keeps the goal alive, and is approved when the task has landed."""
    def reveal(number: int) -> None:
        stage = stages[number - 1]
        goal.script(f"plan-{number}", plans(*stage.edits))
        goal.script(f"build-{number}", f'until [ -e "$SCRIPTS/go-{number}" ]; do sleep 0.2; done; rm -rf ./*\n'
                    f'if [ "$EZ_ATTEMPT" = 1 ]; then {copying(stage.regressed or stage.solution)}else {copying(stage.solution)}fi\n')

    reveal(1)
    goal.start(problem.checkpoints[0].specification, attempts=2)
    for number in range(1, len(stages)):
        goal.wait(f"R{number} was planned", lambda view: f"R{number}" in states_of(view))
        reveal(number + 1)
        goal.server.call("POST", f"/v1/runs/{goal.run}/goal/changes", {"text": problem.checkpoints[number].specification})
        goal.script(f"go-{number}", "")
        goal.wait(f"R{number} held", lambda view: states_of(view)[f"R{number}"] == "holds" and view["changes"][-1]["state"] == "proposed")
        goal.server.call("POST", f"/v1/runs/{goal.run}/tasks/{goal.view()['changes'][-1]['task']}/approve", {})
    goal.script(f"go-{len(stages)}", "")
    return goal.end()


def was_stopped(goal: ScriptedGoal, number: int) -> bool:
    """Its first attempt passed the check of its checkpoint, which runs first, and failed that of an earlier one."""
    said = ez("logs", goal.run, f"build-{number}", "--attempt", "1", data=goal.server.data).stdout
    return any(f"requirement R{earlier} fails" in said for earlier in range(1, number))


def measure(server: Server, problem: Problem, root: Path, options: argparse.Namespace) -> Counter[str]:
    goal = ScriptedGoal(server, make_repository(root / problem.name), root / "shown" / problem.name)
    rehearsal = Rehearsal(server, problem, goal.scripts, options)
    stages = [rehearsal.stage(number + 1) for number in range(len(problem.checkpoints))]
    counts, began = rehearsal.counts, time.monotonic()
    view = play(goal, problem, stages)
    counts["seconds"] = round(time.monotonic() - began)
    if view["run"]["state"] != "succeeded":
        raise Surprise(f"the goal failed: {view['run']['error']}")
    repairs = [number for number, stage in enumerate(stages, 1) if stage.regressed]
    counts["stopped"] = sum(was_stopped(goal, number) for number in repairs)
    counts["landed"] = len(git(goal.repository, "log", "--first-parent", "-m", "--format=%H", "-s", "-S", REGRESSION, view["run"]["branch"]).split())
    planned = len(stages) + sum("check" in edit or edit["edit"] == "add_task" for stage in stages for edit in stage.edits)
    tasks = goal.tasks()
    attempts = [tasks[one["id"]]["attempt"] for one in view["tasks"] if one["role"] in ("plan", "check", "work")]
    counts["done_again"] = sum(attempts) - planned - len(repairs)
    git(goal.repository, "merge", "-q", "--ff-only", view["run"]["branch"])
    counts["red"] = sum(judge(server, rehearsal.command(number, names), goal.repository).named("passed") != names
                        for number, names in rehearsal.in_force.items())
    return counts


def report(name: str, counts: Counter[str]) -> None:
    print(json.dumps({"problem": name, **{key: counts[key] for key in (*COUNTS, "seconds")}}), flush=True)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("data", type=Path, help="a clone of scb-problems")
    parser.add_argument("--problems", nargs="+", default=PROBLEMS)
    parser.add_argument("--python", type=Path, default=Path(sys.executable), help="3.12 or later, with pytest, lxml and cssselect")
    parser.add_argument("--tests", type=int, default=0, help="use only so many tests of each checkpoint")
    parser.add_argument("--seed", type=int, default=1, help="chooses the lines of the regressions")
    options = parser.parse_args()
    data, options.python = options.data.resolve(), options.python.absolute()
    problems = [read_problem(data, name) for name in dict.fromkeys(options.problems)]
    shown = {*(data / problem.name / "tests" for problem in problems), *shown_for(options.python)}
    total: Counter[str] = Counter()
    with contextlib.closing(Sandbox()) as box:
        (box.root / "shown").mkdir()
        with serving(box.data, 2, AGENTS, {box.root / "shown", *shown}) as server:
            for problem in problems:
                try:
                    report(problem.name, counts := measure(server, problem, box.root, options))
                except Surprise as surprise:
                    sys.exit(f"{problem.name}: {surprise}")
                total.update(counts)
    report("all", total)
    return 1 if total["stopped"] != total["planted"] or total["landed"] or total["done_again"] or total["red"] else 0


if __name__ == "__main__":
    sys.exit(main())
