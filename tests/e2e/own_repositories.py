#!/usr/bin/env python3
"""own_repositories.py FOLDER [NAME...]: plain `ez do` on each clone in FOLDER, with an agent that is a script.

The script applies a real fix to a temporary clone of the fix's parent. The fix is chosen before ez runs: it is the newest commit of at
most 8 files that changes code, adds an assertion, a test or test data, removes no line of a test, and with which the tests pass by hand.
Three such commits are tried. A repository without one is named and not counted.

"By hand" is the usual command of each manifest, run outside any sandbox: use clones that you trust. The clones themselves are only read;
their submodules have to be checked out. EZ_DO_ARGUMENTS has more arguments for `ez do`; EZ_KEEP keeps the folders with all output.
The status is 1 when more than one in twenty of the counted repositories is not merged.
"""
import itertools
import json
import os
import re
import shlex
import subprocess
import sys
import time
from pathlib import Path
from typing import Iterator

from harness import Sandbox, ez, git

SOURCE = re.compile(r"\.(py|[cm]?[jt]sx?|go|rs|java|kt|c|cc|cpp|h|hpp)$")
TEST = re.compile(r"(^|/)(tests?|spec|__tests__)/|(^|/)test[^/]*$|[._](test|spec)\.|(Tests?|test)\.\w+$")
TESTING = re.compile(r"""assert|expect|\bt[!.]|test\w*!?\(|#\[test]|".*"|'.*'""", re.IGNORECASE)
LOOKED_AT = 1000
TRIED = 3
LIMIT_S = 1800
PIP = """python3 -m venv .venv; . .venv/bin/activate; pip install pytest -e '.[test,tests]'
for list in requirements*.txt requirements/test*.txt; do test ! -f $list || pip install -r $list; done
if [ -f test.py ]; then pytest test.py; else pytest || test $? = 5; fi"""  # 5: this folder has no tests
BY_HAND = {  # the first file that a folder has decides
    "pnpm-lock.yaml": "pnpm install --frozen-lockfile; pnpm test",
    "package-lock.json": "npm ci; npm test",
    "package.json": "npm install; npm test",
    "uv.lock": "uv run --all-extras pytest",
    "poetry.lock": "export POETRY_VIRTUALENVS_IN_PROJECT=1; poetry install; poetry run pytest",
    "pyproject.toml": PIP,
    "setup.py": PIP,
    "Cargo.toml": "cargo test",
    "go.mod": "go test ./...",
    "pom.xml": "mvn -B test",
    "gradlew": "./gradlew --no-daemon test",
    "build.gradle": "gradle --no-daemon test",
    "build.gradle.kts": "gradle --no-daemon test",
    "Makefile": "make test",
    "CMakeLists.txt": "cmake -B build; cmake --build build; ctest --test-dir build --no-tests=error",
}


def first_test_line(clone: Path, commit: str, path: str) -> float:
    """Rust keeps tests at the end of a source file."""
    if TEST.search(path):
        return 0
    found = git(clone, "ls-tree", commit, path) and path.endswith(".rs")
    before, mark, _ = (git(clone, "show", f"{commit}:{path}") if found else "").partition("#[cfg(test)]")
    return before.count("\n") + 1 if mark else float("inf")


def is_fix(clone: Path, commit: str, sources: list[str]) -> bool:
    changes_code = adds_test = False
    for path in sources:
        old_tests, new_tests = first_test_line(clone, f"{commit}^", path), first_test_line(clone, commit, path)
        diff = git(clone, "diff", "--unified=0", f"{commit}^", commit, "--", path)
        for old, new, lines in re.findall(r"^@@ -(\d+)\S* \+(\d+).*\n((?:[-+\\].*\n)*)", diff, re.MULTILINE):
            if lines.startswith("-") and int(old) >= old_tests:
                return False
            changes_code |= int(new) < new_tests
            adds_test |= int(new) >= new_tests and bool(TESTING.search(lines))
    return changes_code and adds_test


def fixes(clone: Path) -> Iterator[str]:
    for entry in git(clone, "log", "--no-merges", f"-{LOOKED_AT}", "--name-only", "--no-renames", "--format=%x00%H %P").split("\0")[1:]:
        head, *paths = filter(None, entry.splitlines())
        commit, *parents = head.split()
        try:
            if parents and len(paths) <= 8 and is_fix(clone, commit, list(filter(SOURCE.search, paths))):
                yield commit
        except UnicodeDecodeError:
            continue


def check_out(clone: Path, commit: str, work: Path) -> None:
    git(work.parent, "clone", "-q", "--no-checkout", str(clone), str(work))
    git(work, "checkout", "-q", "-B", "work", commit)
    modules = git(work, "config", "--file", ".gitmodules", "--list") if (work / ".gitmodules").exists() else ""
    for name, path in re.findall(r"^submodule\.(.*)\.path=(.*)$", modules, re.MULTILINE):
        if (clone / path / ".git").exists():
            git(work, "config", f"submodule.{name}.url", str(clone / path))
            git(work, "-c", "protocol.file.allow=always", "submodule", "update", "-q", "--init", "--", path)


def is_manifest(path: Path) -> bool:
    """C libraries have a package.json too, for clib; it has no scripts."""
    return path.exists() and (path.name != "package.json" or b'"scripts"' in path.read_bytes())


def projects_in(folder: Path, depth: int = 2) -> list[tuple[Path, str]]:
    if name := next((name for name in BY_HAND if is_manifest(folder / name)), None):
        return [(folder, BY_HAND[name])]
    inner = [one for one in sorted(folder.glob("[!.]*")) if depth and one.is_dir()]
    return [project for one in inner for project in projects_in(one, depth - 1)]


def passes_by_hand(clone: Path, commit: str, box: Sandbox) -> bool:
    work = box.root / f"by-hand-{commit[:7]}"
    check_out(clone, commit, work)
    projects = projects_in(work)
    with open(f"{work}.log", "w") as log:
        return bool(projects) and all(
            subprocess.run(["timeout", str(LIMIT_S), "bash", "-exc", script], cwd=folder, stdin=subprocess.DEVNULL, stdout=log,
                           stderr=log).returncode == 0 for folder, script in projects)


def cause(said: str) -> str:
    for pattern in (r"The check cannot start: .*", r".* failed before the change, too", r"\b[A-Z]+_[A-Z_]+: .*"):
        if found := re.search(pattern, said):
            return found.group().strip()[:140]
    return said.strip().rpartition("\n")[2][:140]


def result_of_ez(clone: Path, commit: str, box: Sandbox) -> str:
    work, shown = box.root / clone.name, box.root / "fix"
    check_out(clone, f"{commit}^", work)
    shown.mkdir()
    git(work, "diff", "--binary", f"--output={shown / 'patch'}", "HEAD", commit)
    box.data.mkdir()
    agent = {"runner": "cli", "limits": {"checks": 0},
             "cli": {"command": ["sh", "-ec", f"git apply {shown / 'patch'}; echo Apply the fix", "{prompt}"]}}
    (box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {"replay": agent}}))
    try:
        done = ez("do", "Apply this fix: " + git(work, "log", "-1", "--format=%s", commit).strip(), "--show", str(shown),
                  *shlex.split(os.environ.get("EZ_DO_ARGUMENTS", "")), data=box.data, cwd=work, timeout=LIMIT_S)
    except subprocess.TimeoutExpired:
        return f"ez failed: not done after {LIMIT_S} s"
    finally:
        ez("down", data=box.data)
    said = done.stdout + done.stderr
    (box.root / "output").write_text(said)
    if done.returncode != 0:
        return "waits for review" if "ez approve" in said else f"ez failed: {cause(said)}"
    if partly := re.search(r"Partly checked: .*", said):
        return f"ez failed: {partly[0]}"
    if "Checked: " not in said:
        return "ez failed: no tests were found, or nothing was changed"
    different = git(work, "diff", "--name-only", commit, "ez/r1").split()
    if different:
        return f"ez failed: the branch differs from the fix in {', '.join(different[:3])}"
    return "merged"


def result_of(clone: Path, box: Sandbox) -> str:
    """Prints the row of that clone."""
    tried = list(itertools.islice(fixes(clone), TRIED))
    commit = next((one for one in tried if passes_by_hand(clone, one, box)), "")
    began = time.monotonic()
    if commit:
        result = result_of_ez(clone, commit, box)
    elif tried:
        result = "not counted: the tests do not pass by hand here at " + ", ".join(one[:7] for one in tried)
    else:
        result = "not counted: no recent commit changes code and only adds to tests"
    print(f"{clone.name:24} {commit[:7]:7} {time.monotonic() - began:7.0f}  {result}", flush=True)
    return result.partition(":")[0]


def main(folder: str, *names: str) -> int:
    clones = [Path(folder, name).resolve() for name in names or sorted(os.listdir(folder))]
    results = []
    print(f"{'repository':24} {'fix':7} {'seconds':>7}  result")
    for clone in (clone for clone in clones if (clone / ".git").exists()):
        box = Sandbox()
        try:
            results.append(result_of(clone, box))
        finally:
            box.close()
    print(", ".join(f"{kind}: {results.count(kind)}" for kind in ("merged", "waits for review", "ez failed", "not counted")))
    counted = len(results) - results.count("not counted")
    return int(not counted or (counted - results.count("merged")) * 20 > counted)


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]) if len(sys.argv) > 1 else __doc__)
