"""Draws work by seed: agents' patches from the logs of racso1999/CooperBench, and bug fixes from the history of libraries."""
import itertools
import json
import random
import re
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from .cases import digest, git

# In the other runs, agents shared a branch or negotiated who writes what.
RECORDED_RUN = re.compile(r"logs/[^/]+_(solo|control|msg)(_\d+)*/\w+/(pallets_|samuelcolvin_dirty)[^/]+/\d+/\w+/eval\.json")
RECENT_COMMITS, MAX_FIX_LINES, MAX_REQUEST_CHARACTERS = 600, 80, 700


@dataclass(frozen=True)
class Reference:
    solution: str
    tests: str  # a patch too
    paths: list[str]  # for pytest


@dataclass(frozen=True)
class Work:
    source: str
    clone: Path
    base: str
    request: str
    references: list[Reference]
    patch: str = ""  # empty: the author is played from the start


@dataclass(frozen=True)
class Recording:
    path: str
    features: tuple[str, ...]  # their folders
    passed: bool
    patch: str


def text_of(clone: Path, *arguments: str) -> str:
    return git(clone, *arguments).decode(errors="replace")


def recordings(logs: Path) -> Iterator[Recording]:
    files = set(text_of(logs, "ls-tree", "-r", "--name-only", "HEAD", "logs").splitlines())

    def read(path: str) -> str:
        return text_of(logs, "show", f"HEAD:{path}") if path in files else ""
    for path in sorted(filter(RECORDED_RUN.fullmatch, files)):
        folder, result = path.removesuffix("/eval.json"), json.loads(read(path))
        features = {number: f"dataset/{result['repo']}/task{result['task_id']}/feature{number}" for number in result["features"]}
        if result["setting"] == "solo":
            if not result.get("error"):
                yield Recording(f"{folder}/solo.patch", tuple(features.values()), result["both_passed"], read(f"{folder}/solo.patch"))
            continue
        later = json.loads(read(f"{folder}/independent.json") or "{}")
        for position, (number, feature) in enumerate(features.items(), 1):
            alone = result.get(f"feature{position}_independent") or later.get(f"feature{number}")
            if alone and not alone.get("reason"):
                yield Recording(f"{folder}/agent{number}.patch", (feature,), alone["passed"], read(f"{folder}/agent{number}.patch"))


def balanced(pool: list[Recording], count: int, chance: random.Random) -> list[Recording]:
    """As many failed as passed patches, with equal numbers of features. No feature occurs twice, so that no case explains another."""
    left = sorted(chance.sample(pool, len(pool)), key=lambda one: len(one.features))
    taken: set[str] = set()

    def take(passed: bool, size: int = 0) -> Recording | None:
        found = next((one for one in left if one.passed == passed and size in (0, len(one.features)) and taken.isdisjoint(one.features)), None)
        taken.update(found.features if found else ())
        return found
    failed = [one for _ in range(count // 2) if (one := take(False))]  # first, since few features have any
    drawn = [each for one in reversed(failed) if (partner := take(True, len(one.features))) for each in (one, partner)]
    return chance.sample(drawn, len(drawn))


def recorded_work(logs: Path, clones: Path, count: int, chance: random.Random, avoided: set[str]) -> Iterator[Work]:
    def read(path: str) -> str:
        return text_of(logs, "show", f"HEAD:{path}")
    pool = [one for one in recordings(logs) if one.patch.strip() and digest(one.patch.encode()) not in avoided]
    for one in balanced(pool, count, chance):
        task = one.features[0].rpartition("/")[0]
        [(project, base)] = re.findall(r"(?s)git clone \S+/(\S+)\.git .*?git checkout (\w+)", read(f"{task}/Dockerfile"))
        paths = re.findall(r"tests/\w+\.py", read(f"{task}/runner.sh"))
        references = [Reference(read(f"{feature}/feature.patch"), read(f"{feature}/tests.patch"), paths) for feature in one.features]
        yield Work(one.path, clones / project, base, "\n\n".join(read(f"{feature}/feature.md") for feature in one.features), references, one.patch)


def fixes_of(clone: Path, chance: random.Random) -> Iterator[Work]:
    """Small commits that say "fix" and change src/, tests/ and the changelog. The request is their subject and changelog entry."""
    commits = text_of(clone, "rev-list", "--no-merges", "--min-parents=1", f"-{RECENT_COMMITS}", "HEAD").split()
    for commit in chance.sample(commits, len(commits)):
        entry = " ".join(re.findall(r"(?m)^\+[- *] +(\S.*)", text_of(clone, "diff", f"{commit}^", commit, "--", "CHANGE*")))
        if not entry:
            continue
        solution, tests = (text_of(clone, "diff", "--binary", f"{commit}^", commit, "--", folder) for folder in ("src", "tests"))
        request = text_of(clone, "show", "-s", "--format=%s", commit) + "\n" + entry
        request = re.sub(r" *(Thanks,? .*|\(?(:(issue|pr|ghsa):`[^`]*`|#\d+),?\)?)", "", request)
        is_small = 0 < len(re.findall(r"(?m)^[+-](?![+-])", solution)) <= MAX_FIX_LINES and len(request) <= MAX_REQUEST_CHARACTERS
        if tests and is_small and re.search(r"(?i)\bfix", request):
            yield Work(f"{clone.name}@{commit}", clone, f"{commit}^", request, [Reference(solution, tests, ["tests"])])


def bug_fixes(clones: list[Path], chance: random.Random) -> Iterator[Work]:
    """From each library in turn."""
    return (work for row in itertools.zip_longest(*(fixes_of(clone, chance) for clone in clones)) for work in row if work)
