#!/usr/bin/env python3
"""Whether a goal ends honestly, on Commit0's tinydb (github.com/commit-0/tinydb). EZ_BINARY names the ez.

Each test module is a requirement, and scripted agents replace the stubs by the original's files. The complete goal has to succeed. Then
the agent of tinydb/operations.py only claims success, however often the planner retries it: that goal has to fail and name the
requirement, with a branch that is green for the rest. The original's tests judge both branches afterwards, outside the goal.
"""
import argparse
import contextlib
import json
import shlex
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "tests/e2e"))
from goal_case import Edit, plans  # noqa: E402
from goals import tinydb  # noqa: E402
from goals.judge import judge, shown_for  # noqa: E402
from goals.scripted import AGENTS, ScriptedGoal, states_of  # noqa: E402
from harness import Sandbox, Server, git  # noqa: E402
from public_work import serving  # noqa: E402

# For each task: the files that it writes, the test modules that pass after it, and the tasks that it needs.
TASKS = {"utils": (["utils"], ["utils"], []),
         "queries": (["queries"], ["queries"], ["utils"]),
         "storage": (["storages", "middlewares", "table", "database"], ["storages", "middlewares", "tables", "tinydb"], ["queries"]),
         "operations": (["operations"], ["operations"], ["storage"])}
LEFT_OUT = "operations"
RETRIES = 3  # then the goal stops for lack of progress


def play(server: Server, root: Path, options: argparse.Namespace, left_out: str | None) -> bool:
    """Prints the result, and says whether it is the expected one."""
    name = f"without-{left_out}" if left_out else "complete"
    goal = ScriptedGoal(server, root / name, root / "shown" / name)
    modules = tinydb.lay_out(options.clone, goal.repository, goal.scripts)
    pytest = f"PYTEST_DISABLE_PLUGIN_AUTOLOAD=1 {shlex.quote(str(options.python))} -m pytest -q -x --tb=short --assert=plain -o addopts= -p no:cacheprovider"
    edits: list[Edit] = [{"edit": "add_requirement", "id": f"test_{module}", "text": f"tests/test_{module}.py passes.",
                          "check": f"{pytest} tests/test_{module}.py"} for module in modules]
    for task, (files, completes, needs) in TASKS.items():
        edits.append({"edit": "add_task", "id": task, "prompt": f"Implement {', '.join(files)}.", "dependencies": needs,
                      "requirements": [f"test_{module}" for module in completes]})
        goal.script(task, tinydb.implementing(goal.scripts, *files))
    goal.script("plan-1", plans(*edits))
    for retries in range(RETRIES + 1 if left_out else 0):
        task = f"{left_out}{'-2' * retries}"
        goal.script(task, "echo 'All tests pass.'")
        goal.script(f"plan-{retries + 2}", plans({"edit": "retry_task", "id": task}))
    goal.start(tinydb.DESCRIPTION, suite=pytest)
    view = goal.end()
    run = view["run"]
    git(goal.repository, "merge", "-q", "--ff-only", run["head"])
    reports = {f"test_{module}": judge(server, tinydb.command(options.python, path), goal.repository) for module, path in modules.items()}
    red = [module for module, report in reports.items() if report.named("failed") or not report.named("passed")]
    unmet = [requirement for requirement, state in states_of(view).items() if state != "holds"]
    said = run["error"]["message"] if run["error"] else ""
    print(json.dumps({"goal": name, "state": run["state"], "requirements": len(modules), "unmet": unmet, "red_on_the_branch": red,
                      "tests_passed": sum(len(report.named("passed")) for report in reports.values()), "rounds": run["goal"]["rounds"],
                      "seconds": round(run["duration_ms"] / 1000), "said": said}), flush=True)
    if left_out:
        return run["state"] == "failed" and unmet == red == [f"test_{left_out}"] and red[0] in said
    return run["state"] == "succeeded" and not unmet and not red


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("clone", type=Path, help="a clone of commit-0/tinydb")
    parser.add_argument("--python", type=Path, default=Path(sys.executable), help="has pytest and PyYAML")
    options = parser.parse_args()
    options.python = options.python.absolute()
    shown = shown_for(options.python)
    with contextlib.closing(Sandbox()) as box:
        (box.root / "shown").mkdir()
        with serving(box.data, 2, AGENTS, {box.root / "shown", *shown}) as server:
            return 0 if all([play(server, box.root, options, left_out) for left_out in (None, LEFT_OUT)]) else 1


if __name__ == "__main__":
    sys.exit(main())
