#!/usr/bin/env python3
"""units_of.py BUILD FILE...: prints what BUILD compiles for these sources; a header counts as its source,
or without one as the first unit that includes it. With `-` for BUILD, each source is a unit of its own.

A line is "DIGEST PATH". The digest changes with every file of the tree that the unit includes.
clang-tidy spends its time in system headers, so it reads units of several sources (unity_groups.py). cppcheck reads no
system header, and takes eight times as long for such a unit as for one source.
"""
import functools
import hashlib
import json
import re
import sys
from pathlib import Path

ROOTS = [Path(), *Path("src").iterdir(), Path("tests")]


@functools.cache
def included(file: Path) -> set[Path]:
    names = re.findall(r'^#include "(.*)"', file.read_text(encoding="utf-8"), re.MULTILINE)
    places = (root / name.replace(".pb.h", ".proto") for name in names for root in (file.parent, *ROOTS))
    return {place.resolve() for place in places if place.is_file()}


@functools.cache
def read_by(unit: Path) -> set[Path]:
    seen: set[Path] = set()
    new = {unit}
    while new:
        seen |= new
        new = {header for file in new for header in included(file)} - seen
    return seen


def digest(unit: Path) -> str:
    return hashlib.sha256(b"".join(file.read_bytes() for file in sorted(read_by(unit)))).hexdigest()


def units_of(build: str) -> list[Path]:
    if build == "-":
        return sorted(source.resolve() for folder in ("src", "tests") for source in Path(folder).rglob("*.cc"))
    commands = json.loads(Path(build, "compile_commands.json").read_text(encoding="utf-8"))
    return [unit for unit in sorted({Path(command["file"]).resolve() for command in commands}) if unit.is_file()]


def main(build: str, files: list[str]) -> None:
    wanted = {Path(file).with_suffix(".cc").resolve() for file in files}
    units = units_of(build)
    chosen = [unit for unit in units if {unit, *included(unit)} & wanted]
    for file in (Path(name).resolve() for name in files):
        if not any(file in read_by(unit) for unit in chosen):
            chosen += [unit for unit in units if file in read_by(unit)][:1]
    for unit in chosen:
        print(digest(unit), unit)


if __name__ == "__main__":
    main(sys.argv[1], sys.argv[2:])
