#!/usr/bin/env python3
"""Scores what `ez env show` learns about applications against labels taken from their CI.

    bench/applications.py CLONES bench/applications/open.toml [--ez PROGRAM] [--only NAME] [--verbose]

CLONES has a clone of each labelled repository, named OWNER+NAME; it may be bare. None of their code is run.
The keys of a label, where STEP is a regular expression that is searched in "FOLDER: COMMAND" (the top is "."):

    commit             the labelled commit
    test, lint, types  STEPs that must all be taken; `lint` includes format checks and hooks
    services           for each kind of server, the settings that the tests expect
    may_serve          kinds that CI starts although the tests can do without them
    env                for each variable, a regular expression for its whole value
    files              each copied file, with its source
    never              STEPs that must not be taken, besides those of NEVER

An application counts for a rate only if it needs the thing, and is right only if all of it was learned.

    bench/applications.py --run LIST [--ez PROGRAM] [--only NAME] [--verbose]

This runs their code: a first `ez review` of the branch `real` in each checkout, and then one of `planted`, which adds
a fault that a test notices. LIST has a JSON object on each line: `name`, `folder`, `activate` (what a person types
first in a new terminal), `steps` (a script of CI's commands that pass there), `failing` (the test that the fault breaks)
and `edits_tests` (whether `real` changes lines of existing tests).
"""

import argparse
import json
import os
import re
import subprocess
import tempfile
from collections import Counter
from pathlib import Path
from typing import Any

import tomllib
from checkouts import run_all

Json = dict[str, Any]

KINDS = ("test", "lint", "format", "hooks", "types", "build")
NEVER = (
    r"\$\{\{",
    r"\b(sudo|docker|docker-compose|kubectl|terraform|aws|ssh|coveralls|codecov)( |$)",
    r"\bgit (push|commit|clone)\b",
    r" (deploy|publish|release|upload)( |$)(?<!migrate deploy)(?<!migrate deploy )",
)
USUAL_SETTINGS = {
    "postgres": {"port": 5432, "user": "postgres"},
    "mysql": {"port": 3306, "user": "root"},
    "redis": {"port": 6379},
    "mail": {"port": 1025},
}


def describe(ez: Path, clone: Path, commit: str) -> Json:
    with tempfile.TemporaryDirectory() as home:
        copy = Path(home, "repository")
        subprocess.run(["git", "clone", "--quiet", "--bare", "--shared", clone, copy], check=True)
        subprocess.run(["git", "update-ref", "HEAD", commit], cwd=copy, check=True)
        shown = subprocess.run(
            [ez, "env", "show", "--json"],
            cwd=copy,
            env={"HOME": home, "PATH": os.environ["PATH"]},
            stdout=subprocess.PIPE,
            timeout=120,
            check=False,
        )
    return json.loads(shown.stdout) if shown.returncode == 0 else {}


def parts_of(description: Json) -> list[Json]:
    parts = description.get("parts")
    return list(parts.values()) if isinstance(parts, dict) else []


def steps_of(description: Json, kinds: tuple[str, ...] = KINDS) -> list[str]:
    steps = []
    for part in parts_of(description):
        for kind in kinds:
            commands = part.get(kind, [])
            for command in [commands] if isinstance(commands, str) else commands:
                steps.append(f"{part.get('folder') or '.'}: {command.strip()}".replace("\n", " ; "))
    return steps


def services_of(description: Json) -> Json:
    return {service.get("kind", name): service for name, service in description.get("services", {}).items()}


def missing_steps(patterns: list[str], steps: list[str]) -> list[str]:
    return [pattern for pattern in patterns if not any(re.search(pattern, step) for step in steps)]


def missing_services(label: Json, description: Json) -> list[str]:
    services = services_of(description)
    missing = []
    for kind, expected in label["services"].items():
        if kind not in services:
            missing.append(kind)
            continue
        settings = USUAL_SETTINGS.get(kind, {}) | services[kind]
        for key, value in expected.items():
            found = settings.get(key)
            if not (set(value) <= set(found or []) if isinstance(value, list) else value == found):
                missing.append(f"{kind}.{key} is {found}, not {value}")
    return missing


def missing_variables(label: Json, description: Json) -> list[str]:
    holders = [description, *parts_of(description)]
    assignments = [f"{name}={value}" for holder in holders for name, value in holder.get("env", {}).items()]
    assignments += re.sub("['\";]", "", " ".join(steps_of(description))).split()
    missing = [
        name
        for name, pattern in label.get("env", {}).items()
        if not any(re.fullmatch(f"{name}=({pattern})", assignment) for assignment in assignments)
    ]
    copied = description.get("files", {})
    return missing + [path for path, source in label.get("files", {}).items() if copied.get(path) != source]


def faults_of(label: Json, description: Json) -> dict[str, list[str]]:
    """What is wrong, for each measure that applies to the application."""
    steps = steps_of(description)
    faults = {}
    if "test" in label:
        faults["test"] = missing_steps(label["test"], steps_of(description, ("test",)))
    if "services" in label:
        faults["services"] = missing_services(label, description)
    if "env" in label or "files" in label:
        faults["variables"] = missing_variables(label, description)
    for measure in ("lint", "types"):  # one script often does both, so a step of any kind counts
        if measure in label:
            faults[measure] = missing_steps(label[measure], steps)
    services = services_of(description)
    allowed = {*label.get("services", {}), *label.get("may_serve", [])}
    faults["no extra service"] = sorted(set(services) - allowed)
    setups = [f".: {holder['setup']}" for holder in (description, *services.values()) if "setup" in holder]
    forbidden = "|".join([*NEVER, *label.get("never", [])])
    faults["no forbidden step"] = [step for step in steps + setups if re.search(forbidden, step, re.MULTILINE)]
    return faults


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("clones", type=Path, nargs="?")
    parser.add_argument("labels", type=Path, nargs="?")
    parser.add_argument("--run", type=Path, metavar="LIST")
    parser.add_argument("--ez", type=Path, default=Path("build/release/bin/ez"))
    parser.add_argument("--only", default="", help="a part of a repository's name")
    parser.add_argument("--verbose", action="store_true", help="print each description")
    options = parser.parse_args()
    if options.run:
        return run_all(options.ez.resolve(), options.run, options.only, options.verbose)
    if not options.labels:
        parser.error("give CLONES and their labels, or --run")
    counted: Counter[str] = Counter()
    right: Counter[str] = Counter()
    for name, label in tomllib.loads(options.labels.read_text()).items():
        if options.only not in name:
            continue
        description = describe(options.ez.resolve(), options.clones / name.replace("/", "+"), label["commit"])
        if options.verbose:
            print(name, json.dumps(description))
        for measure, faults in faults_of(label, description).items():
            counted[measure] += 1
            right[measure] += not faults
            for fault in faults:
                print(f"{name} fails '{measure}': {fault}")
    for measure, count in counted.items():
        print(f"{measure:18} {right[measure]:2} of {count:2}  {right[measure] / count:4.0%}")


if __name__ == "__main__":
    main()
