#!/usr/bin/env python3
"""What `ez do` adds to an agent and a check that take no time, on a repository of 10,000 files; how soon a step shows in the terminal,
and how soon a follow-up reaches the agent; what an apply adds to its check, and how soon the list of jobs opens. EZ_BINARY names the ez."""
import argparse
import json
import os
import re
import select
import statistics
import subprocess
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "tests/e2e"))
from harness import EZ, Sandbox, ez, git, make_repository, wait_until  # noqa: E402
from terminal import Terminal  # noqa: E402

AGENT = {"runner": "cli", "cli": {"command": ["sh", "-c", "echo $EZ_RUN >> src/0/0; echo Change one file", "{prompt_file}"]}}
ADDER = {"runner": "cli", "cli": {"command": ["sh", "-c", "echo $EZ_RUN > $EZ_RUN; echo Add a file", "{prompt_file}"]}}
STEPS = 20
# It reports calls as Claude Code does, each with the time at which it is made.
STEPPING = f"""for i in $(seq {STEPS}); do
  printf '%s%s%s\\n' '{{"type":"assistant","message":{{"content":[{{"type":"tool_use","name":"Bash","input":{{"command":"at-' $(date +%s%N) '"}} }}]}} }}'
  sleep 0.$((i % 4))3
done
echo $EZ_RUN >> src/0/0
echo '{{"type":"result","subtype":"success","result":"Change one file"}}'
"""
STEPPER = {"runner": "cli", "cli": {"command": ["sh", "-c", STEPPING, "{prompt_file}"], "events": "claude-code"}}


def watch(repository: Path, data: Path, *arguments: str) -> tuple[float, list[float]]:
    """In a terminal: seconds until the agent's first step, and milliseconds from each step until it is shown."""
    began = time.time_ns()
    terminal = Terminal([EZ, "do", *arguments], env={"EZ_DATA": str(data)}, cwd=repository)
    shown: dict[int, int] = {}
    try:
        while terminal.process.poll() is None:
            select.select([terminal.master], [], [], 0.1)
            terminal.pump()
            for made in re.findall(rb"at-(\d{19})", terminal.raw):
                shown.setdefault(int(made), time.time_ns())
        if terminal.process.returncode != 0 or len(shown) != STEPS:
            sys.exit(terminal.screen)
    finally:
        terminal.close()
    return (min(shown) - began) / 1e9, [(at - made) / 1e6 for made, at in shown.items()]


def conversation(repository: Path, data: Path, rounds: int) -> dict[str, float]:
    delays = watch(repository, data, "Change one file", "--verify", "true", "--agent", "stepper")[1]
    starts = []
    for _ in range(rounds):
        start, more = watch(repository, data, "--continue", "Change it again")
        starts.append(start)
        delays += more
    return {"step_median_ms": round(statistics.median(delays)), "step_longest_ms": round(max(delays)),
            "follow_up_median_s": round(statistics.median(starts), 2), "follow_up_longest_s": round(max(starts), 2)}


def once(repository: Path, data: Path) -> tuple[float, float]:
    """Seconds until its first line, and until its end."""
    began = time.monotonic()
    with subprocess.Popen([EZ, "do", "Change one file", "--verify", "true", "--agent", "instant"], cwd=repository, stdout=subprocess.PIPE,
                          stdin=subprocess.DEVNULL, env={**os.environ, "EZ_DATA": str(data)}) as process:
        assert process.stdout is not None
        said = process.stdout.readline()
        first = time.monotonic() - began
        said += process.stdout.read()
    if process.returncode != 0:
        sys.exit(said.decode())
    return first, time.monotonic() - began


def run_ez(repository: Path, data: Path, *arguments: str) -> str:
    done = ez(*arguments, data=data, cwd=repository, timeout=600)
    if done.returncode != 0:
        sys.exit(done.stdout + done.stderr)
    return done.stdout


def other_clone(repository: Path) -> Path:
    """Without the jobs that wait there."""
    git(repository.parent, "clone", "-q", repository.name, "clone")
    return repository.parent / "clone"


def applying(repository: Path, data: Path, rounds: int) -> dict[str, float]:
    """The branch moves each time, and the check's own run is taken off. Then ten jobs land together."""
    def commit_and_apply(*arguments: str) -> tuple[float, list[dict]]:
        before = {run["id"] for run in json.loads(run_ez(repository, data, "ps", "--all", "--json"))["items"]}
        (repository / "src/1/1").write_text(f"{time.time_ns()}\n")
        git(repository, "commit", "-qam", "Change another file")
        began = time.monotonic()
        run_ez(repository, data, "apply", *arguments)
        took = time.monotonic() - began
        return took, [run for run in json.loads(run_ez(repository, data, "ps", "--all", "--json"))["items"] if run["id"] not in before]

    added = []
    for _ in range(rounds):
        run_ez(repository, data, "do", "Add a file", "--verify", "true", "--agent", "adder")
        took, checks = commit_and_apply()
        added.append(took - sum(check["duration_ms"] for check in checks) / 1000)
    for _ in range(10):
        run_ez(repository, data, "do", "Add a file", "--verify", "true", "--agent", "adder")
    took, checks = commit_and_apply("--all")
    return {"apply_adds_s": round(statistics.median(added), 2), "ten_jobs_s": round(took, 2), "ten_jobs_checks": len(checks)}


def listing(folder: Path, data: Path, jobs: int, rounds: int) -> dict[str, float]:
    """Milliseconds until the screen shows jobs that are all ready, with a server and without."""
    repository = make_repository(folder)
    for _ in range(jobs):
        run_ez(repository, data, "do", "Add a file", "--verify", "", "--agent", "adder", "--no-review", "--detach")
    wait_until(lambda: "working" not in run_ez(repository, data, "jobs"), "the jobs", patience=jobs * 5, pause_s=1)

    def opens() -> float:
        began = time.monotonic()
        terminal = Terminal([EZ], env={"EZ_DATA": str(data)}, cwd=repository)
        try:
            while b"Ready" not in terminal.raw and terminal.process.poll() is None:
                select.select([terminal.master], [], [], 1)
                terminal.pump()
            return (time.monotonic() - began) * 1000
        finally:
            terminal.close()

    with_server = statistics.median(opens() for _ in range(rounds))
    run_ez(repository, data, "down")
    return {"jobs": jobs, "list_ms": round(with_server), "list_without_server_ms": round(statistics.median(opens() for _ in range(rounds)))}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--files", type=int, default=10_000)
    parser.add_argument("--rounds", type=int, default=7)
    parser.add_argument("--jobs", type=int, default=1_000)
    options = parser.parse_args()
    box = Sandbox()
    try:
        box.data.mkdir()
        (box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {"instant": AGENT, "stepper": STEPPER, "adder": ADDER}}))
        repository = make_repository(box.root / "repo")
        for number in range(options.files):
            path = repository / f"src/{number % 100}/{number}"
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(f"{number}\n" * 200)
        (repository / ".ez").mkdir()
        (repository / ".ez/environment.yaml").write_text("setup: touch ~/installed\n")
        git(repository, "add", "-A")
        git(repository, "commit", "-qm", "Add the files")
        cold = once(repository, box.data)[1]
        firsts, ends = zip(*(once(repository, box.data) for _ in range(options.rounds)), strict=True)
        print(json.dumps({"files": options.files, "with_setup_s": round(cold, 2), "first_line_ms": round(statistics.median(firsts) * 1000),
                          "median_s": round(statistics.median(ends), 2), "longest_s": round(max(ends), 2),
                          **conversation(repository, box.data, options.rounds),
                          **applying(other_clone(repository), box.data, options.rounds),
                          **listing(box.root / "many", box.data, options.jobs, options.rounds)}))
    finally:
        box.close()


if __name__ == "__main__":
    main()
