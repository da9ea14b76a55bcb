#!/usr/bin/env python3
"""The whole check of each starter, in its released and its present form: lint, types and tests, one after another.

The forms take turns, after one round that fills their caches. CPU time includes PostgreSQL's.
"""
import argparse
import json
import re
import statistics
import sys
import time
import unittest
from pathlib import Path

from cpu_time import cpu_seconds

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "tests/e2e"))
from starter_product import Product, copy_released_starter, copy_starter  # noqa: E402


def check(product: Product) -> dict[str, float]:
    port = str(product.postgres.port)  # a word of the server's command line
    began, cpu = time.monotonic(), cpu_seconds(port)
    said = [product.run(step) for step in ("lint", "types", "test")]
    return {"wall_s": time.monotonic() - began, "cpu_s": cpu_seconds(port) - cpu, "tests": int(re.findall(r"(\d+) passed", said[-1])[-1])}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("starters", nargs="*", default=["django", "react-router"])
    given = parser.parse_args()
    for name in given.starters:
        owner = unittest.TestCase()
        try:
            forms = {"released": Product(owner, name, copy_released_starter), "present": Product(owner, name, copy_starter)}
            rounds = [{form: check(product) for form, product in forms.items()} for _ in range(given.rounds + 1)][1:]
        finally:
            owner.doCleanups()
        for form in forms:
            medians = {key: round(statistics.median(one[form][key] for one in rounds), 1) for key in rounds[0][form]}
            print(json.dumps({"starter": name, "form": form, **medians, "rounds_s": [round(one[form]["wall_s"], 1) for one in rounds]}), flush=True)


if __name__ == "__main__":
    main()
