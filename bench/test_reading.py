#!/usr/bin/env python3
"""How well and how fast ez reads tests. Needs the program read_tests (scripts/build release read_tests).

  agree RUNNER:FOLDER...   the tests that ez finds against the runner's own list; pytest, mocha or go
  history CLONE...         how many of the last commits that change code and tests are flagged
  speed CLONE...           the time to judge the changes of the 100 program files that changed last
"""
import argparse
import json
import os
import re
import statistics
import subprocess
import sys
import tempfile
from collections import defaultdict
from pathlib import Path

PROGRAM = re.compile(r"\.(py|[cm]?[jt]sx?|go|rs|java|rb|cc?|h)$")
Listing = dict[str, set[str]]  # the names of tests by file

# A test counts for the file that has its text. One whose name is not written in any test file is generated.
PYTEST = """
import inspect, json, pytest, sys
class Lister:
    def pytest_collection_finish(self, session):
        codes = [(getattr(inspect.unwrap(item.function), "__code__", None), item) for item in session.items if hasattr(item, "function")]
        json.dump([(code.co_filename if code and code.co_name == item.originalname else str(item.path), item.originalname)
                   for code, item in codes], open(sys.argv[1], "w"))
pytest.main(["--collect-only", "-qqq", "--assert=plain", "-p", "no:cacheprovider", "."], plugins=[Lister()])
"""


def output_of(*command: str | Path, check: bool = True, **options: object) -> str:
    return subprocess.run(command, stdout=subprocess.PIPE, text=True, errors="replace", check=check, **options).stdout


def listed_by_pytest(folder: Path, report: Path) -> list[tuple[str, str]]:
    output_of(sys.executable, "-c", PYTEST, report, cwd=folder, env={**os.environ, "PYTHONSAFEPATH": "1"})
    return json.loads(report.read_text())


def listed_by_mocha(folder: Path, report: Path) -> list[tuple[str, str]]:
    output_of("mocha", "--dry-run", "--exit", "--reporter=json", f"--reporter-option=output={report}", cwd=folder)
    return [(test["file"], test["title"]) for test in json.loads(report.read_text())["tests"]]


def listed_by_go(folder: Path, _report: Path) -> list[tuple[str, str]]:
    """From the main program that `go test` generates for each package, so that nothing has to be compiled."""
    form = '{{.ImportPath}}|{{.Dir}}|{{join .GoFiles " "}}|{{join .TestGoFiles " "}} {{join .XTestGoFiles " "}}'
    rows = [line.split("|") for line in output_of("go", "list", "-e", "-test", "-f", form, "./...", cwd=folder).splitlines()]
    mains = {package: sources for package, _, sources, _ in rows}
    tests = []
    for package, place, _, files in rows:
        if main := mains.get(package + ".test"):
            names = set(re.findall(r'\{"((?:Test|Fuzz|Example)\w*)", _x?test\.', Path(main).read_text()))
            for file in (Path(place, name) for name in files.split()):
                tests += [(str(file), name) for name in names & set(re.findall(r"(?m)^func (\w+)", file.read_text(errors="replace")))]
    return tests


def read_tests(options: argparse.Namespace, lines: list[str], *clone: str) -> list:
    return [json.loads(line) for line in output_of(options.program, *map(os.path.abspath, clone), input="\n".join(lines)).split("\n") if line]


def agree(options: argparse.Namespace, source: str) -> dict:
    runner, folder = source.split(":", 1)
    lister = {"pytest": listed_by_pytest, "mocha": listed_by_mocha, "go": listed_by_go}[runner]
    listing: Listing = defaultdict(set)
    with tempfile.TemporaryDirectory() as temporary:
        for file, name in lister(Path(folder), Path(temporary, "report.json")):
            listing[file].add(name)
    counts = dict.fromkeys(("files", "same_files", "both", "missed", "extra", "generated"), 0)
    for (file, listed), names in zip(listing.items(), read_tests(options, list(listing)), strict=True):
        text, found = Path(file).read_text(errors="replace"), set(names)
        form = "[\"'`]{}[\"'`]" if runner == "mocha" else r"\b{}\b"
        generated = {name for name in listed - found if not re.search(form.format(re.escape(name)), text)}
        missed = listed - found - generated
        extra = {name for name in found - listed if not (generated and re.search(r"\$\{|['\"] ?\+|\+ ?['\"]", name))}
        for key, count in zip(counts, (1, not missed and not extra, len(listed & found), len(missed), len(extra), len(generated)), strict=True):
            counts[key] += count
        if options.verbose and (missed or extra):
            print(file, "missed", sorted(missed)[:3], "extra", sorted(extra)[:3])
    return counts


def commits_of(clone: str) -> list[tuple[str, list[str]]]:
    """The newest first, each with the program files that it changes."""
    log = output_of("git", "log", "-1500", "--first-parent", "--min-parents=1", "--no-renames", "--name-only", "--format=%x00%H", cwd=clone)
    return [(lines[0], list(filter(PROGRAM.search, lines))) for lines in map(str.splitlines, log.split("\0")[1:])]


def history(options: argparse.Namespace, clone: str) -> dict:
    commits = [commit for commit, files in commits_of(clone) if len({"test" in file for file in files}) == 2]
    commits = commits[options.skip:options.skip + options.commits]
    flagged = 0
    for commit, verdict in zip(commits, read_tests(options, [f"{commit}^ {commit}" for commit in commits], clone), strict=True):
        reasons = {kind: verdict[kind][:3] for kind in ("deleted", "skipped", "weakened") if verdict[kind]}
        flagged += bool(reasons)
        if options.verbose and reasons:
            print(clone, commit[:10], json.dumps(reasons))
    return {"commits": len(commits), "flagged": flagged}


def speed(options: argparse.Namespace, clone: str) -> dict:
    """Each file is compared with its version before its last change."""
    def entries(commit: str, *files: str) -> dict[str, str]:
        return {line.split("\t")[1]: line for line in output_of("git", "ls-tree", "-r", commit, *files, cwd=clone).splitlines()}

    present, earlier = entries("HEAD"), {}
    for commit, files in commits_of(clone):
        if wanted := [file for file in files if file in present and file not in earlier][:100 - len(earlier)]:
            earlier |= entries(commit + "^", *wanted)
    with tempfile.TemporaryDirectory() as temporary:
        place = {"cwd": clone, "env": {**os.environ, "GIT_INDEX_FILE": f"{temporary}/index"}}
        output_of("git", "update-index", "--index-info", input="\n".join((present | earlier).values()) + "\n", **place)
        base = output_of("git", "write-tree", **place).strip()
    sizes = output_of("git", "cat-file", "--batch-check=%(objectsize)", cwd=clone, input="\n".join(f"HEAD:{file}" for file in earlier))
    began = sum(os.times()[2:4])
    first, *later = (verdict["ms"] for verdict in read_tests(options, [f"{base} HEAD"] * 6, clone))
    cpu = (sum(os.times()[2:4]) - began) / 6
    return {"files": len(earlier), "kB": sum(map(int, sizes.split())) // 1000, "first_ms": round(first), "later_ms": round(statistics.median(later)),
            "cpu_ms": round(cpu * 1000)}


def main() -> None:
    measures = {"agree": agree, "history": history, "speed": speed}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("measure", choices=measures)
    parser.add_argument("sources", nargs="+")
    parser.add_argument("--program", default=Path(__file__).resolve().parents[1] / "build/release/bench/read_tests")
    parser.add_argument("--commits", type=int, default=30, help="of each clone")
    parser.add_argument("--skip", type=int, default=0, help="leaves out so many of the newest commits")
    parser.add_argument("--verbose", action="store_true", help="names each disagreement or flagged commit")
    options = parser.parse_args()
    for source in options.sources:
        print(json.dumps({"source": source, **measures[options.measure](options, source)}), flush=True)


if __name__ == "__main__":
    main()
