#!/usr/bin/env python3
"""Writes the sizes of thirty recorded jobs of Claude Code to tests/provider/recorded_jobs.json, and prints the maxima over all jobs.

    bench/extract_jobs.py CLONE        # of https://github.com/callanjfox/kv-cache-tester

A job is a recording's first request, if it begins under 40,000 tokens and ends by itself after three calls or more, in one conversation:
with one model, no subagent and a prompt that never shrinks."""
import argparse
import itertools
import json
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

PROVIDER = Path(__file__).resolve().parents[1] / "tests/provider"
sys.path.insert(0, str(PROVIDER))
from strict_provider import MODELS, Json, Usage, seconds_for  # noqa: E402

COMMIT = "94f6046"
LONGEST, CHOSEN = 7, 30
# The jobs of the published prices, near the 10th, 50th and 90th percentile of price.
PRICED = {"trace_0638": "small", "trace_0714": "median", "trace_0575": "large"}
Job = list[Usage]
MEASURES: dict[str, Callable[[Job], float]] = {
    "calls": len,
    "context": lambda job: job[-1].input,
    "output of a call": lambda job: max(call.output for call in job),
    "growth after a call": lambda job: max(call.written for call in job[1:]),
    "output": lambda job: sum(call.output for call in job),
    "tokens": lambda job: sum(call.input + call.output for call in job),
    "dollars": lambda job: sum(map(MODELS["claude-opus-5-6"].dollars, job)),
    "seconds": lambda job: sum(map(seconds_for, job)),
}


def job_of(requests: list[Json]) -> Job:
    """Empty if the recording has none. Each call is taken to read the previous prompt from the cache."""
    calls = requests[:next((at + 1 for at, call in enumerate(requests) if call.get("stop") == "end_turn"), 0)]
    if len(calls) < 3 or any(call["type"] == "subagent" or call["model"] != calls[0]["model"] for call in calls):
        return []
    sizes = [call["in"] for call in calls]
    if sizes[0] >= 40_000 or sizes != sorted(sizes):
        return []
    return [Usage(written=call["in"] - before, read=before, output=call["out"]) for before, call in zip([0, *sizes], calls)]


def read_jobs(clone: str) -> dict[str, Job]:
    paths = subprocess.check_output(["git", "-C", clone, "ls-tree", "-r", "--name-only", COMMIT, "traces"], text=True).split()
    jobs, missing = {}, 0
    for path in paths:
        shown = subprocess.run(["git", "-C", clone, "show", f"{COMMIT}:{path}"], capture_output=True)
        if shown.returncode:
            missing += 1
        elif job := job_of(json.loads(shown.stdout)["requests"]):
            jobs[Path(path).stem] = job
    print(f"{len(jobs)} jobs in {len(paths)} recordings, of which the clone lacks {missing}")
    return jobs


def choose(jobs: dict[str, Job]) -> dict[str, str]:
    """Traces with their names: the longest, every fifth percentile of price, the largest by each measure, and then the dearest."""
    ranked = {name: sorted(jobs, key=lambda trace: measure(jobs[trace])) for name, measure in MEASURES.items()}
    chosen = dict(PRICED)
    for trace, name in itertools.chain(
            ((ranked["calls"][-rank], f"longest-{rank}") for rank in range(1, LONGEST + 1)),
            ((ranked["dollars"][len(jobs) * percent // 100], f"p{percent}") for percent in range(5, 100, 5) if percent not in (10, 50, 90)),
            ((traces[-1], "most-" + measure.replace(" ", "-")) for measure, traces in ranked.items()),
            ((ranked["dollars"][-rank], f"dearest-{rank}") for rank in range(1, CHOSEN + 1))):
        if len(chosen) < CHOSEN:
            chosen.setdefault(trace, name)
    return chosen


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("clone")
    jobs = read_jobs(parser.parse_args().clone)
    for name, measure in MEASURES.items():
        values = sorted(round(measure(job), 2) for job in jobs.values())
        print(f"{name}: median {values[len(values) // 2]:,}, maximum {values[-1]:,}")
    source = (f"Token counts that bench/extract_jobs.py derived from github.com/callanjfox/kv-cache-tester at {COMMIT} (Apache-2.0). "
              "growth: of the prompt after each call; output: of each call.")
    lines = [json.dumps({"name": name, "trace": trace, "growth": [call.written for call in jobs[trace][1:]], "output": [call.output for call in jobs[trace]]},
                        separators=(",", ":")) for trace, name in choose(jobs).items()]
    (PROVIDER / "recorded_jobs.json").write_text(f'{{"source": "{source}", "jobs": [\n' + ",\n".join(lines) + "\n]}\n")


if __name__ == "__main__":
    main()
