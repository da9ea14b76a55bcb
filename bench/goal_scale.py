#!/usr/bin/env python3
"""How check runs and CPU time grow with the requirements of a goal. EZ_BINARY names the ez.

Each task completes five requirements, and the tasks follow one another. An agent writes each check. The planner plans one milestone at a time.
Every run of a check, and every start of the product, writes a byte into a pipe. CPU time is that of the whole machine, so that it includes
every process of every sandbox; run this on a quiet one.
"""
import argparse
import contextlib
import json
import os
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "tests/e2e"))
from goal_case import Edit, plans, requirement, task, writes_check  # noqa: E402
from goals.scripted import AGENTS, OVER, ScriptedGoal  # noqa: E402
from harness import Sandbox, make_repository, wait_until  # noqa: E402
from public_work import PATIENCE_S, serving  # noqa: E402
from repository_case import commit  # noqa: E402


def cpu_seconds() -> float:
    user, nice, system = map(int, Path("/proc/stat").read_text().split()[1:4])
    return (user + nice + system) / os.sysconf("SC_CLK_TCK")


def write_scripts(goal: ScriptedGoal, size: int, pipe: Path, options: argparse.Namespace) -> None:
    tasks = size // options.per_task
    rounds: list[list[Edit]] = [[] for _ in range(options.milestones)]
    first = [{"edit": "add_milestone", "id": f"m{number}", "title": f"Part {number}"} for number in range(options.milestones)]
    for number in range(tasks):
        name, milestone = f"t{number}", number * options.milestones // tasks
        names = [f"r{number * options.per_task + one}" for one in range(options.per_task)]
        first += [requirement(one, milestone=f"m{milestone}") for one in names]
        rounds[milestone].append(task(name, *names, dependencies=[f"t{number - 1}"] if number else []))
        goal.script(name, f"printf '%s\\n' {' '.join(names)} > {name}")
        reads = f"curl -fsS $EZ_PRODUCT_URL/{name}" if options.product else f"cat {name}"
        for one in names:
            goal.script(f"check-{one}", writes_check(f"printf c >> {pipe}\n{reads} | grep -x {one}"))
    for number, edits in enumerate(rounds):
        goal.script(f"plan-{number + 1}", plans(*([] if number else first), *edits))


def measure(size: int, options: argparse.Namespace) -> dict[str, float]:
    with contextlib.closing(Sandbox()) as box:
        pipe = box.root / "shown/runs"
        pipe.parent.mkdir()
        os.mkfifo(pipe)
        repository = make_repository(box.root / "files")
        if options.product:
            commit(repository, {".ez/environment.yaml": json.dumps({"product": {"run": f"printf p >> {pipe}; python3 -m http.server -b 127.0.0.1 $PORT"}})})
        with open(os.open(pipe, os.O_RDWR | os.O_NONBLOCK), "rb", 0) as reader, serving(box.data, options.agents, AGENTS, [pipe.parent]) as server:
            goal, marks = ScriptedGoal(server, repository, pipe.parent / "scripts"), bytearray()
            write_scripts(goal, size, pipe, options)

            def is_over() -> bool:
                """Not by the goal's view, whose cost grows with the plan."""
                state = server.call("GET", "/v1/runs")["items"][0]["state"]
                marks.extend(reader.read() or b"")
                return state in OVER

            cpu, began = cpu_seconds(), time.monotonic()
            goal.start("Files that list requirements.")
            wait_until(lambda: server.call("GET", "/v1/runs")["items"], "the run")
            wait_until(is_over, "the end of the goal", PATIENCE_S, 0.2)
            figures = {"requirements": size, "milestones": options.milestones, "check_runs": marks.count(b"c"), "product_starts": marks.count(b"p"),
                       "cpu_s": round(cpu_seconds() - cpu, 2), "wall_s": round(time.monotonic() - began, 2)}
            view = goal.view()
    if view["run"]["state"] != "succeeded" or {one["verdict"]["commit"] for one in view["requirements"]} != {view["run"]["head"]}:
        sys.exit(f"the goal was not met on its final tree: {view['run']['error']}")
    print(json.dumps(figures), flush=True)
    return figures


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--requirements", type=int, nargs="+", default=[20, 200], help="of each goal; the last is compared with the first")
    parser.add_argument("--per-task", type=int, default=5)
    parser.add_argument("--milestones", type=int, default=1)
    parser.add_argument("--agents", type=int, default=4)
    parser.add_argument("--product", action="store_true", help="the checks ask a web server")
    parser.add_argument("--limit", type=float, default=12, help="fail above so many times the runs or the CPU time")
    parser.add_argument("--most-runs", type=int, default=1500)
    options = parser.parse_args()
    if min(options.per_task, options.milestones, options.agents) <= 0:
        parser.error("--per-task, --milestones and --agents are more than 0")
    if any(size % options.per_task or size < options.per_task * options.milestones for size in options.requirements):
        parser.error("--requirements are multiples of --per-task, with at least one task for each milestone")
    goals = [measure(size, options) for size in options.requirements]
    ratios = {"times_the_runs": goals[-1]["check_runs"] / goals[0]["check_runs"], "times_the_cpu": goals[-1]["cpu_s"] / goals[0]["cpu_s"]}
    print(json.dumps({name: round(ratio, 2) for name, ratio in ratios.items()}))
    if max(ratios.values()) > options.limit or goals[-1]["check_runs"] > options.most_runs:
        sys.exit(f"that is more than {options.limit} times the first goal, or more than {options.most_runs} runs")
    return 0


if __name__ == "__main__":
    sys.exit(main())
