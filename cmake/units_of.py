#!/usr/bin/env python3
"""units_of.py BUILD FILE...: prints what BUILD compiles for these sources, a line each; a header counts as its source.

Linters read a unit of several sources (unity_groups.py) nearly as quickly as one source: their time goes into headers.
"""
import json
import re
import sys
from pathlib import Path


def members(unit: Path) -> set[Path]:
    if "unity" not in unit.parts:
        return {unit}
    return {Path(name).resolve() for name in re.findall(r'#include "(.*)"', unit.read_text(encoding="utf-8"))}


def main(build: Path, files: list[str]) -> None:
    wanted = {Path(file).with_suffix(".cc").resolve() for file in files}
    commands = json.loads((build / "compile_commands.json").read_text(encoding="utf-8"))
    for unit in sorted({Path(command["file"]).resolve() for command in commands}):
        if members(unit) & wanted:
            print(unit)


if __name__ == "__main__":
    main(Path(sys.argv[1]), sys.argv[2:])
