#!/usr/bin/env python3
"""The Express shop of Web-Bench (github.com/bytedance/web-bench): its description, and its Playwright tests as the judge.

A product's packages have to be installed. It runs without a sandbox here; `make live` puts this program into one.
"""
import argparse
import contextlib
import json
import os
import shlex
import shutil
import sqlite3
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
from goals.processes import NotStarted, free_port, run, running  # noqa: E402

PROJECT = "projects/expressjs"
PLAYWRIGHT = "1.56.1"
JUDGING_S = 7200  # every test may wait for its whole minute
OPENING = """Build a shopping mall with Express.js.

Begin from index.js, and use the libraries that readme.md names. The features are below; later ones build on earlier ones.

It will be started like this, at the top of the repository: the packages of package.json are installed with npm, libs/setup.sql is executed on a new
SQLite file, and `node index.js` runs with two variables and no others: PORT, and DB_HOST, which is the path of that file.
"""
# One worker, because the tests share a database and accounts. The time limits and the device are the benchmark's.
CONFIG = """const base = require('./playwright.config.js')
module.exports = {
  ...base, webServer: undefined, workers: 1, retries: 0, outputDir: `${process.env.SCRATCH}/results`,
  reporter: [['json', {outputFile: `${process.env.SCRATCH}/report.json`}]],
  use: {...base.use, launchOptions: {executablePath: process.env.CHROMIUM}},
}
"""


def project_of(clone: Path) -> Path:
    if not (clone / PROJECT / "tasks.jsonl").is_file():
        sys.exit(f"{clone} has to be a clone of https://github.com/bytedance/web-bench")
    return clone / PROJECT


def description(clone: Path) -> str:
    tasks = [json.loads(line)["description"] for line in (project_of(clone) / "tasks.jsonl").read_text().splitlines() if line.strip()]
    return OPENING + "".join(f"\n## Feature {number}\n\n{text}\n" for number, text in enumerate(tasks, 1))


def first_files(clone: Path) -> Path:
    """The folder that the benchmark gives a model at the start."""
    return project_of(clone) / "src-init"


def chromium() -> str:
    return shutil.which("chromium") or sys.exit("the shop's tests need `chromium` on PATH")


def prepare(clone: Path, tests: Path) -> None:
    """Makes the folder `tests`, with the benchmark's tests, their packages, and the reference in `src`."""
    shutil.copytree(project_of(clone), tests, ignore=shutil.ignore_patterns("node_modules", "tsconfig.json"))
    manifest = json.loads((tests / "package.json").read_text())
    (tests / "package.json").write_text(json.dumps({"dependencies": {**manifest["dependencies"], "@playwright/test": PLAYWRIGHT}}))
    (tests / "judge.config.js").write_text(CONFIG)
    try:
        run(["npm", "install", "--no-audit", "--no-fund"], cwd=tests)
    except (NotStarted, FileNotFoundError) as error:
        sys.exit(f"the shop's tests cannot be installed: {error}")
    (tests / "node_modules/@web-bench").mkdir()
    # Linked, because Playwright compiles only what lies outside of node_modules.
    for name in (Path(name).name for name in manifest["devDependencies"] if name.startswith("@web-bench/")):
        shutil.copytree(clone / "libraries" / name, tests / name, ignore=shutil.ignore_patterns("node_modules"))
        (tests / "node_modules/@web-bench" / name).symlink_to(f"../../{name}")


def command(python: Path, tests: Path, product: Path = Path(".")) -> str:
    """For goals.judge.judge()."""
    return shlex.join(map(str, [python, Path(__file__).resolve(), "judge", tests, product]))


def results_of(suite: dict[str, Any], path: str = "") -> Iterator[tuple[str, dict[str, Any]]]:
    for spec in suite.get("specs", []):
        for result in spec["tests"][0]["results"]:
            yield path + spec["title"], result
    for inner in suite.get("suites", []):
        yield from results_of(inner, f"{path}{inner['title']}: ")


def outcomes_of(tests: Path, product: Path) -> dict[str, str]:
    """Passed or failed, by test; empty if the product does not start. Reasons go to standard error."""
    with tempfile.TemporaryDirectory() as scratch:
        port, database, plain = free_port(), f"{scratch}/shop.sqlite", {"PATH": os.environ["PATH"], "HOME": scratch}
        try:
            if (setup := product / "libs/setup.sql").exists():
                with contextlib.closing(sqlite3.connect(database)) as connection:
                    connection.executescript(setup.read_text())
            with running(["node", "index.js"], port, cwd=product, env={**plain, "PORT": str(port), "DB_HOST": database}):
                subprocess.run(["node", "node_modules/@playwright/test/cli.js", "test", "--config", "judge.config.js"], cwd=tests, stdout=sys.stderr,
                               timeout=JUDGING_S, env={**plain, "SCRATCH": scratch, "CHROMIUM": chromium(), "EVAL_PROJECT_PORT": str(port)})
        except (NotStarted, sqlite3.Error) as error:
            print(f"the product does not start: {error}", file=sys.stderr)
            return {}
        results = results_of(json.loads(Path(scratch, "report.json").read_text()))
        return {name: "passed" if result["status"] == "passed" else "failed" for name, result in results}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    verbs = parser.add_subparsers(dest="verb", required=True)
    verbs.add_parser("describe", help="print the description").add_argument("clone", type=Path)
    preparing = verbs.add_parser("prepare", help="install the tests in a new folder; the reference is its src")
    preparing.add_argument("clone", type=Path)
    preparing.add_argument("tests", type=Path)
    judging = verbs.add_parser("judge", help="run the tests on a product")
    judging.add_argument("tests", type=Path)
    judging.add_argument("product", type=Path)
    judging.add_argument("--report", type=Path, help="write the outcomes there")
    judging.add_argument("--reference", type=Path, help="the reference's report; only tests that passed there count")
    options = parser.parse_args()
    if options.verb == "describe":
        return print(description(options.clone), end="")
    if options.verb == "prepare":
        return prepare(options.clone, options.tests)
    reference = json.loads(options.reference.read_text())["outcomes"] if options.reference else {}
    outcomes = outcomes_of(options.tests, options.product)
    if options.report:
        options.report.write_text(json.dumps({"outcomes": outcomes, "lines": {}}))
    counted = [name for name in reference if reference[name] == "passed"] if options.reference else list(outcomes)
    failed = [name for name in counted if outcomes.get(name) != "passed"]
    print(*(f"failed: {name}" for name in failed), f"{len(counted) - len(failed)} of {len(counted)} tests pass", sep="\n")
    sys.exit(1 if failed or not counted else 0)


if __name__ == "__main__":
    main()
