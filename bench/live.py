#!/usr/bin/env python3
"""`make live`: public problems, worked on by your own agents under one budget, and judged by tests that they never see.

Web-Bench's shop is one `ez goal`. So is each checkpoint of a SlopCodeBench problem, on the branch and the requirements that the one before it left. A goal may
spend an equal share of what is left of the budget. `ez goal` finds keys, agents and models as usual, and its runs stay in your history.
"""
import argparse
import contextlib
import json
import shutil
import subprocess
import sys
import time
from collections import Counter
from pathlib import Path
from typing import Any, NamedTuple

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "tests/e2e"))
from goals import scb, shop, tinydb  # noqa: E402
from goals.judge import TOOLS, judge, shown_for  # noqa: E402
from harness import EZ, ROOT, Sandbox, Server, git  # noqa: E402
from public_work import folders_of, serving  # noqa: E402

USAGE = "make live BUDGET=50 SHOP=web-bench"
PYTHON_PROGRAM = "\n\nWrite it in Python, as {entry} at the top of the repository. Name the packages that it needs in requirements.txt."
ROW = "{:<22} {:<10} {:>12} {:>12} {:>11} {:>6} {:>9} {:>8}"


class Step(NamedTuple):
    name: str
    repository: Path
    description: str
    tests: list[str]  # a command for each module of hidden tests
    installs: bool  # the program runs with the packages that its repository names
    counted: list[str] | None = None  # of the shop: the tests that pass on its reference


def begin(repository: Path) -> None:
    repository.mkdir(parents=True, exist_ok=True)
    git(repository, "init", "-qb", "main")
    git(repository, "add", "-A")
    git(repository, "commit", "-q", "--allow-empty", "-m", "Begin")


def shop_step(server: Server, tests: Path, options: argparse.Namespace) -> Step:
    print("live: running the shop's tests on its reference", file=sys.stderr)
    counted = judge(server, shop.command(options.python, tests, tests / "src"), limit_s=shop.JUDGING_S).named("passed")
    if not counted:
        sys.exit("live: none of the shop's tests passes on its reference here. Nothing was spent.")
    begin(repository := shutil.copytree(shop.first_files(options.shop), options.out / "shop"))
    return Step("shop", repository, shop.description(options.shop), [shop.command(options.python, tests)], True, counted)


def scb_steps(problem: scb.Problem, repository: Path, python: Path) -> list[Step]:
    begin(repository)
    steps = []
    for number, checkpoint in enumerate(problem.checkpoints, 1):
        modules = problem.checkpoints[:number] if checkpoint.keeps_earlier_tests else [checkpoint]
        steps.append(Step(f"{problem.name} {number}", repository, checkpoint.specification + PYTHON_PROGRAM.format(entry=problem.entry),
                          [problem.command(python, module, start="python3", at=checkpoint) for module in modules], True))
    return steps


def work_on(step: Step, microusd: int, options: argparse.Namespace) -> dict[str, Any] | None:
    """The run at its end; None if `ez goal` has refused to start, and has said why."""
    agent = ["--agent", options.agent] if options.agent else []
    deadline = options.deadline or ("4h" if step.counted else "1h")
    done = subprocess.run([EZ, "goal", "start", "--yes", "--json", "--budget", f"{microusd / 1e6:.6f}", "--deadline", deadline, *agent,
                           "--", step.description], cwd=step.repository, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True)
    with contextlib.suppress(ValueError):
        if "goal" in (run := json.loads(done.stdout)):
            return dict(run)
    print(done.stdout, end="", file=sys.stderr)
    return None


def score(server: Server, step: Step, run: dict[str, Any]) -> Counter[str]:
    if run["head"]:
        git(step.repository, "merge", "-q", "--ff-only", run["head"])
    if step.counted:
        reports = [judge(server, step.tests[0], step.repository, step.installs, shop.JUDGING_S).among(step.counted)]
    else:
        reports = [judge(server, command, step.repository, step.installs) for command in step.tests]
    if not all(report.outcomes for report in reports):
        print(f"{step.name}: a module of hidden tests could not run, and counts as one failed test", file=sys.stderr)
    passed = sum(len(report.named("passed")) for report in reports)
    failed = sum(len(report.named("failed")) if report.outcomes else 1 for report in reports)
    met = run["state"] == "succeeded"
    return Counter(goals=1, met=int(met), held=run["goal"]["holding"], requirements=run["goal"]["requirements"], passed=passed,
                   tests=passed + failed, false=int(met and failed > 0), rounds=run["goal"]["rounds"], microusd=run["cost_microusd"],
                   ms=run["duration_ms"])


def row(name: str, result: str, counts: Counter[str]) -> str:
    return ROW.format(name, result, f"{counts['held']}/{counts['requirements']}", f"{counts['passed']}/{counts['tests']}", counts["false"],
                      counts["rounds"], f"${counts['microusd'] / 1e6:.2f}", f"{counts['ms'] // 60_000}m{counts['ms'] // 1000 % 60:02}s")


def read_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--budget", type=float, help="dollars, for all problems together")
    parser.add_argument("--shop", type=Path, help="a clone of bytedance/web-bench")
    parser.add_argument("--data", type=Path, help="a clone of gabeorlanski/scb-problems")
    parser.add_argument("--tinydb", type=Path, help="a clone of commit-0/tinydb, as one more problem")
    parser.add_argument("--problems", nargs="+", default=scb.PROBLEMS)
    parser.add_argument("--agent", help="TYPE or TYPE/MODEL; the first that `ez goal` finds when left out")
    parser.add_argument("--deadline", help="of each goal; 4h for the shop and 1h for the others when left out")
    parser.add_argument("--python", type=Path, default=Path(sys.executable), help="has pytest and what the hidden tests import")
    parser.add_argument("--out", type=Path, default=ROOT / "build/live" / time.strftime("%Y%m%d-%H%M%S"), help="a new folder for the repositories")
    options = parser.parse_args()
    if not (options.shop or options.data or options.tinydb):
        sys.exit(f"live: the problems are not in this repository. Get them, and name their folder:\n"
                 f"  git clone https://github.com/bytedance/web-bench\n  {USAGE}")
    if options.budget is None or not 0 < options.budget <= 1e9:
        sys.exit(f"live: this calls models with your keys, so say how many dollars it may spend:\n  {USAGE}")
    if options.out.exists():
        sys.exit(f"live: {options.out} exists; name a new folder")
    options.python, options.out = options.python.absolute(), options.out.resolve()
    return options


def check_hidden_tests(problem: scb.Problem, python: Path) -> None:
    """A package that the tests lack has to be found before anything is paid."""
    for checkpoint in problem.checkpoints:
        done = subprocess.run(["sh", "-c", problem.command(python, checkpoint, "--collect-only")], capture_output=True, text=True)
        if done.returncode:
            sys.exit(f"{(done.stdout + done.stderr)[-1000:]}\nlive: {python} cannot load {checkpoint.tests}. Install what it lacks, "
                     "or name another interpreter with PYTHON=. Nothing was spent.")


def main() -> int:
    options = read_options()
    problems = [scb.read_problem(options.data.resolve(), name) for name in dict.fromkeys(options.problems)] if options.data else []
    shown = shown_for(options.python) if problems or options.tinydb else {TOOLS, *folders_of(options.python)}
    shown |= {checkpoint.tests.parent for problem in problems for checkpoint in problem.checkpoints}
    for problem in problems:
        check_hidden_tests(problem, options.python)
    total: Counter[str] = Counter()
    with contextlib.closing(Sandbox()) as box:
        steps = [step for problem in problems for step in scb_steps(problem, options.out / problem.name, options.python)]
        if options.tinydb:
            modules = tinydb.lay_out(options.tinydb, options.out / "tinydb", box.root).values()
            steps.append(Step("tinydb", options.out / "tinydb", tinydb.DESCRIPTION, [tinydb.command(options.python, one) for one in modules], False))
            shown.add(box.root / "judge")
        if options.shop:
            shop.prepare(options.shop, box.root / "shop")
            shown.add(box.root / "shop")
        # Only this server sees the hidden tests, and it has no agents. What the agents wrote runs in its sandbox.
        with serving(box.data, 1, {}, shown) as server:
            if options.shop:
                steps.append(shop_step(server, box.root / "shop", options))
            for number, step in enumerate(steps):
                share = (round(options.budget * 1e6) - total["microusd"]) // (len(steps) - number)
                if not (run := work_on(step, share, options)):
                    print(f"live: `ez goal` did not start for {step.name}, whose share of the budget is ${share / 1e6:.2f}. It needs a key such as "
                          "ANTHROPIC_API_KEY or a signed-in agent; AGENT= names one, and PROBLEMS= fewer problems.", file=sys.stderr)
                    break
                if number == 0:
                    print(ROW.format("problem", "goal", "requirements", "hidden tests", "false holds", "rounds", "cost", "time"))
                print(row(step.name, f"{run['id']} {'met' if run['state'] == 'succeeded' else 'unmet'}", counts := score(server, step, run)), flush=True)
                total.update(counts)
    if total:
        print(row("all", f"{total['met']}/{total['goals']} met", total))
        print(f"\nFalse holds: goals that said all requirements hold, on a tree that fails a hidden test.\nThe repositories are in {options.out}.")
    return 0 if total["goals"] == len(steps) else 1


if __name__ == "__main__":
    sys.exit(main())
