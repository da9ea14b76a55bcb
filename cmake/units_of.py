#!/usr/bin/env python3
"""units_of.py BUILD FILE...: prints what BUILD compiles for these sources; a header counts as its source,
or without one as the first unit that includes it.

A line is "DIGEST PATH". The digest changes with every file of the tree that the unit includes.
Linters read a unit of several sources (unity_groups.py) nearly as quickly as one source: their time goes into headers.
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


def main(build: Path, files: list[str]) -> None:
    wanted = {Path(file).with_suffix(".cc").resolve() for file in files}
    commands = json.loads((build / "compile_commands.json").read_text(encoding="utf-8"))
    units = [unit for unit in sorted({Path(command["file"]).resolve() for command in commands}) if unit.is_file()]
    chosen = [unit for unit in units if {unit, *included(unit)} & wanted]
    for file in (Path(name).resolve() for name in files):
        if not any(file in read_by(unit) for unit in chosen):
            chosen += [unit for unit in units if file in read_by(unit)][:1]
    for unit in chosen:
        print(digest(unit), unit)


if __name__ == "__main__":
    main(Path(sys.argv[1]), sys.argv[2:])
