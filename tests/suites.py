"""Reads main.txt, the main paths that `make test` runs, and heavy.toml, the suites that CI does not run every time."""
import tomllib
from fnmatch import fnmatchcase
from pathlib import Path

import soak_list

TESTS = Path(__file__).resolve().parent
MAIN = soak_list.parse((TESTS / "main.txt").read_text(encoding="utf-8"))
HEAVY: dict[str, dict[str, list[str]]] = tomllib.loads((TESTS / "heavy.toml").read_text(encoding="utf-8"))
# The programs of `make test`, beside every unit test.
FIRST = ["main.*", "simulation", "tidy_*", "workflow_tests"]


def main_tests(group: str = "") -> list[str]:
    return [entry.pattern for entry in MAIN if group in ("", entry.part)]


def matches(name: str, patterns: list[str]) -> bool:
    return any(fnmatchcase(name, pattern) for pattern in patterns)


def resting(changed: list[str], commit: str) -> list[str]:
    """The heavy suites that no changed file concerns, and whose turn it is not. The commit's hash chooses one half of the list."""
    return [name for place, (name, suite) in enumerate(HEAVY.items())
            if (int(commit, 16) + place) % 2 and not any(matches(path, suite["paths"]) for path in changed)]
