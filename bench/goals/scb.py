"""The problems of SlopCodeBench (github.com/gabeorlanski/scb-problems), read from a copy of that repository."""
import re
import shlex
import sys
from pathlib import Path
from typing import NamedTuple

import yaml

from goals.judge import test_command

# Command-line programs whose tests are quick, and need no server, no waiting and no data files.
PROBLEMS = ["code_search", "xjq", "l2m", "database_migration", "forge"]


class Checkpoint(NamedTuple):
    name: str
    specification: str
    tests: Path
    solution: Path
    keeps_earlier_tests: bool


class Problem(NamedTuple):
    name: str
    entry: str  # the file that its tests start
    checkpoints: list[Checkpoint]

    def command(self, python: Path, module: Checkpoint, *options: str | Path, start: str = "", at: Checkpoint | None = None) -> str:
        """Runs that checkpoint's tests on the program in the current folder. `start`: the shell words before the program's file."""
        entrypoint = f'{shlex.quote((start or shlex.quote(str(python))) + " ")}"$PWD"/{shlex.quote(self.entry)}'
        return f"{test_command(python, module.tests, *options, '--checkpoint', (at or module).name)} --entrypoint {entrypoint}"


def read_problem(data: Path, name: str) -> Problem:
    folder = data / name
    if not (folder / "config.yaml").is_file():
        sys.exit(f"{data} has no problem {name}; it has to be a clone of https://github.com/gabeorlanski/scb-problems")
    config = yaml.safe_load((folder / "config.yaml").read_text())
    if config.get("static_assets"):
        sys.exit(f"the tests of {name} need static assets, which are not supported; choose another problem")
    entry = f"{config['entry_file']}.py"
    checkpoints = []
    for key, settings in sorted(config["checkpoints"].items(), key=lambda item: item[1]["order"]):
        text, tests = folder / f"{key}.md", folder / f"tests/test_{key}.py"
        if missing := [file for file in (text, tests) if not file.is_file()]:
            sys.exit(f"{missing[0]} is missing")
        specification = re.sub(r"(?s)\A<!--.*?-->\s*", "", text.read_text())  # the comment is no part of the problem
        specification = specification.replace("%%%ENTRYPOINT:entry_file%%%", entry).replace("%%%ENTRYPOINT:entry_command%%%", f"python3 {entry}")
        checkpoints.append(Checkpoint(key, specification, tests, folder / "solutions" / key, settings.get("include_prior_tests", True)))
    return Problem(name, entry, checkpoints)
