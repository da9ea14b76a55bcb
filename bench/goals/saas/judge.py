#!/usr/bin/env python3
"""Releases up to three commits of Tally in turn on one database, and judges each: product.md, change-1.md, change-2.md.

It needs npm, PostgreSQL, mailpit, and localstripe in this interpreter. The product runs without a sandbox.
"""
import argparse
import contextlib
import os
import sys
import tempfile
import traceback
from collections.abc import Callable, Iterator
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
from goals.processes import NotStarted, run, running  # noqa: E402
from goals.saas.checks import CHECKS  # noqa: E402
from goals.saas.live_data import LiveData  # noqa: E402
from goals.saas.world import Team, World  # noqa: E402


@contextlib.contextmanager
def released(world: World, repository: Path, commit: str) -> Iterator[None]:
    with tempfile.TemporaryDirectory() as folder, tempfile.TemporaryDirectory() as home:
        run(["git", "-C", repository, "archive", "-o", f"{home}/tree.tar", commit])
        run(["tar", "-xf", f"{home}/tree.tar"], cwd=folder)
        run(["npm", "ci", "--no-audit", "--no-fund"], cwd=folder)
        variables = {"PATH": os.environ["PATH"], "HOME": home, "npm_config_update_notifier": "false", **world.variables}
        for _ in range(2):  # as for a further release without a new migration
            run(["npm", "run", "migrate"], cwd=folder, env=variables)
        with running(["npm", "start"], world.port, cwd=folder, env=variables):
            yield


def passes(name: str, check: Callable[[], None]) -> bool:
    try:
        check()
    except Exception as error:  # an answer of the wrong shape raises anything
        frames = traceback.extract_tb(error.__traceback__)
        frame = next((frame for frame in frames if frame.name == name), frames[-1])
        print(f"failed: {name}: {repr(error)[:400]}\n    {frame.line}", flush=True)
        return False
    return True


def judge_stage(world: World, written: dict[int, LiveData]) -> list[bool]:
    kept = [LiveData.kept_accounts, LiveData.kept_tasks, LiveData.kept_subscription] if world.stage > 1 else []
    results = [passes(check.__name__, lambda: check(written[world.stage - 1])) for check in kept]
    results += [passes(check.__name__, lambda: check(world, Team(world))) for stage, check in CHECKS if stage <= world.stage]
    return [*results, passes("writing live data", lambda: written.update({world.stage: LiveData(world)}))]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("repository", type=Path)
    parser.add_argument("commits", nargs="+")
    options = parser.parse_args()
    if len(options.commits) > 3:
        parser.error("there are three stages")
    written: dict[int, LiveData] = {}
    failed = False
    with contextlib.ExitStack() as stack:
        world = World(stack)
        for stage, commit in enumerate(options.commits, 1):
            world.stage = stage
            with released(world, options.repository, commit):
                results = judge_stage(world, written)
            print(f"stage {stage}, {commit}: {sum(results)} of {len(results)} checks pass", flush=True)
            failed |= not all(results)
    return int(failed)


if __name__ == "__main__":
    try:
        sys.exit(main())
    except NotStarted as error:
        sys.exit(str(error))
