#!/usr/bin/env python3
"""What faults cost: a long goal's extra price, and the longest failover of a queue. It runs two tests of the soak and reads
their figures. The status is 1 when a figure misses its bound. EZ_BINARY names the ez of the goal."""
import argparse
import json
import os
import re
import subprocess
import sys
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
FAILOVER_MS = 5000
EXTRA_PERCENT = 5  # for three rounds of faults in 100 requirements; a fault costs the same in a goal of any size


def largest(pattern: str, command: list[str], **variables: str) -> float:
    done = subprocess.run(command, cwd=ROOT, env={**os.environ, **variables}, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    if done.returncode != 0:
        sys.exit(done.stdout)
    figures = re.findall(pattern, done.stdout)
    if not figures and (reason := re.search(r"skipped .*|.*cannot be had.*", done.stdout)):
        raise unittest.SkipTest(reason[0])
    return max(map(float, figures))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--requirements", type=int, default=100)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--messages", default="1000000")
    parser.add_argument("--no-bounds", action="store_true")
    options = parser.parse_args()
    extra = largest(r"([+-][\d.]+)% (?:paid|at the prices)", [sys.executable, "-B", "tests/e2e/test_long_goal.py", "-v"],
                    EZ_GOAL_REQUIREMENTS=str(options.requirements), EZ_GOAL_FAULT_ROUNDS=str(options.rounds))
    subprocess.run([ROOT / "scripts/build", "release", "broker_tests"], check=True)
    failover = max(largest(r" after +(\d+) ms", ["build/release/tests/brokers/broker_tests", f"--broker={name.lower()}", f"--gtest_filter={name}Manager.*"],
                           EZ_LOAD_MESSAGES=options.messages) for name in ("Redis", "RabbitMq", "Kafka"))
    figures = {"extra_percent": extra, "failover_ms": failover}
    bounds = {"extra_percent": EXTRA_PERCENT * options.rounds / 3 * 100 / options.requirements, "failover_ms": FAILOVER_MS}
    missed = [f"MISSED {name}: the bound is {bound:g}" for name, bound in bounds.items() if figures[name] > bound]
    print(json.dumps(figures), *missed, sep="\n")
    return int(bool(missed) and not options.no_bounds)


if __name__ == "__main__":
    sys.exit(main())
