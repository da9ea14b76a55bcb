#!/usr/bin/env python3
"""How close a goal of equal, independent requirements comes to its critical path. EZ_BINARY names the ez.

One agent plans. Then each requirement needs an agent that writes its check and, after it, one that implements it. Every agent sleeps
for the same time, and all share the same slots. The critical path is what a scheduler without any overhead needs: the plan, and then
those agents packed onto the slots. Everything else counts as overhead: workspaces, running the checks, merging and the last verification.
"""
import argparse
import contextlib
import json
import math
import sys
from collections import defaultdict
from datetime import datetime
from pathlib import Path
from statistics import mean

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "tests/e2e"))
from goal_case import plans, requirement, task, writes_check  # noqa: E402
from goals.scripted import AGENTS, ScriptedGoal, View  # noqa: E402
from harness import Sandbox, make_repository  # noqa: E402
from public_work import serving  # noqa: E402


def seconds(time: str) -> float:
    return datetime.fromisoformat(time).timestamp()


def play(goal: ScriptedGoal, options: argparse.Namespace) -> View:
    names, works = [f"r{number}" for number in range(options.requirements)], f"sleep {options.seconds}\n"
    goal.script("plan-1", works + plans(*map(requirement, names), *(task(f"do-{name}", name) for name in names)))
    for name in names:
        goal.script(f"check-{name}", works + writes_check(f"grep -qx yes {name}"))
        goal.script(f"do-{name}", f"{works}echo yes > {name}")
    goal.start("Files that say yes.")
    return goal.end()


def report(view: View, tasks: dict[str, View], options: argparse.Namespace) -> float:
    """Prints the figures, and gives the ratio to the critical path."""
    run = view["run"]
    steps: dict[str, list[View]] = defaultdict(list)
    for step in view["tasks"]:
        steps[step["role"]].append(tasks[step["id"]])
    for role, found in steps.items():
        agent = options.seconds if role in ("plan", "check", "work") else 0
        overheads = [one["duration_ms"] / 1000 - agent for one in found]
        print(json.dumps({"step": role, "count": len(found), "agent_s": agent, "overhead_mean_s": round(mean(overheads), 3),
                          "overhead_max_s": round(max(overheads), 3)}))
    work = max(2, math.ceil(2 * options.requirements / options.agents)) * options.seconds
    began, planned, ended = seconds(run["created_at"]), seconds(steps["plan"][0]["finished_at"]), seconds(run["finished_at"])
    landed = max(seconds(one["finished_at"]) for one in steps["work"])
    path, ratio = options.seconds + work, (ended - began) / (options.seconds + work)
    figures = {"critical_path_s": path, "wall_s": ended - began, "times_the_critical_path": ratio,
               "overhead_until_the_plan_s": planned - began - options.seconds, "overhead_until_the_last_merge_s": landed - planned - work,
               "overhead_at_the_end_s": ended - landed}
    print(json.dumps({"requirements": options.requirements, "agents": options.agents, **{key: round(value, 2) for key, value in figures.items()}}))
    return float(ratio)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--requirements", type=int, default=40)
    parser.add_argument("--agents", type=int, default=8)
    parser.add_argument("--seconds", type=float, default=5, help="that each agent takes")
    parser.add_argument("--limit", type=float, default=1.5, help="fail above so many times the critical path")
    options = parser.parse_args()
    if min(options.requirements, options.agents, options.seconds) <= 0:
        parser.error("--requirements, --agents and --seconds are more than 0")
    with contextlib.closing(Sandbox()) as box:
        (box.root / "shown").mkdir()
        with serving(box.data, options.agents, AGENTS, [box.root / "shown"]) as server:
            goal = ScriptedGoal(server, make_repository(box.root / "files"), box.root / "shown/scripts")
            view = play(goal, options)
            if view["run"]["state"] != "succeeded":
                sys.exit(f"the goal failed: {view['run']['error']}")
            if (ratio := report(view, goal.tasks(), options)) > options.limit:
                sys.exit(f"{ratio:.2f} times the critical path is more than {options.limit}")
    return 0


if __name__ == "__main__":
    sys.exit(main())
