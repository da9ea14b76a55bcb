"""Reads soak.txt: which tests CI leaves for `make soak`. EZ_SOAK names the part that is running."""
import os
from fnmatch import fnmatchcase
from pathlib import Path
from typing import NamedTuple

PART = os.environ.get("EZ_SOAK", "")


class Entry(NamedTuple):
    part: str
    pattern: str
    stays: bool  # CI runs it too, at a smaller size


def parse(text: str) -> list[Entry]:
    entries = []
    part = ""
    for line in (line.partition("#")[0].strip() for line in text.splitlines()):
        if line.startswith("["):
            part = line.strip("[]")
        elif line:
            entries.append(Entry(part, line.removeprefix("+"), line.startswith("+")))
    return entries


ENTRIES = parse(Path(__file__).with_name("soak.txt").read_text(encoding="utf-8"))


def patterns(part: str = PART) -> list[str]:
    """Those of a part; without a part, those that CI leaves out."""
    return [entry.pattern for entry in ENTRIES if (entry.part == part if part else not entry.stays)]


def matching(name: str, part: str = PART) -> list[str]:
    return [pattern for pattern in patterns(part) if fnmatchcase(name, pattern)]


def runs(name: str, part: str = PART) -> bool:
    return bool(matching(name, part)) == bool(part)
