#!/usr/bin/env python3
"""The price of recorded jobs: `ez do` with its review, against the same program alone. It prints a line of JSON for each agent and job.

Each run has a fresh home and an empty cache, and the price is the strict provider's bill. Answers are not delayed and add no thinking.
The rival runs on the model that ez gave its author. Sign-ins are made up and need root. EZ_BINARY names the ez."""
import argparse
import json
import sys
from pathlib import Path

sys.path[:0] = [str(Path(__file__).resolve().parents[1] / "tests" / folder) for folder in ("e2e", "provider", "cli_agents")]
from packages import newest_npm_agents  # noqa: E402
from recorded_jobs import JOBS, Job  # noqa: E402
from replayed_job import PROGRAMS, player  # noqa: E402
from strict_provider import Json  # noqa: E402


def contest(job: Job, agent: str, has_middle_author: bool, programs: Path | None) -> Json:
    with player(job, agent, programs=programs) as ours:
        if has_middle_author:
            Path(ours.variables["EZ_DATA"], "agents.yaml").write_text("version: 1\nauthors: middle\n")
        verdict = ours.with_ez()["verdict"]
    if verdict["outcome"] != "checked":
        sys.exit(f"{job.name} by {agent}: {verdict['headline']}")
    bill = ours.provider.bill
    models = {entry.role: entry.model for entry in bill if entry.purpose == "work"}
    with player(job, agent, programs=programs) as rival:
        rival.alone(models["author"])
    return {"models": models, "ez": round(ours.provider.dollars, 4), "review": round(sum(one.dollars for one in bill if one.role == "reviewer"), 4),
            "alone": round(rival.provider.dollars, 4), "ratio": round(ours.provider.dollars / rival.provider.dollars, 2)}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--agents", nargs="+", choices=PROGRAMS, default=PROGRAMS)
    parser.add_argument("--jobs", nargs="+", choices=JOBS, default=["small", "median", "large"])
    parser.add_argument("--newest", action="store_true", help="the registry's newest programs, in place of the pinned ones")
    options = parser.parse_args()
    programs = newest_npm_agents() if options.newest else None
    for agent in options.agents:
        for name in options.jobs:
            default, middle = (contest(JOBS[name], agent, has_middle_author, programs) for has_middle_author in (False, True))
            print(json.dumps({"agent": agent, "job": name, "calls": len(JOBS[name].output), "default": default, "middle_author": middle,
                              "middle_author_to_default_alone": round(middle["ez"] / default["alone"], 2),
                              "default_to_middle_alone": round(default["ez"] / middle["alone"], 2)}), flush=True)


if __name__ == "__main__":
    main()
