"""Chooses the test programs of `make check`, by the files that have changed. affected.txt has the table."""
import re
import subprocess
from fnmatch import fnmatchcase
from pathlib import Path

import suites

TESTS = Path(__file__).resolve().parent
ALWAYS = {"lint", "tidy_growth", "tidy_reference"}
UNLISTED = ["units", *suites.FIRST]  # what `make test` runs
RULES = [line.split() for line in (TESTS / "affected.txt").read_text(encoding="utf-8").splitlines() if line and line[0] != "#"]


def changed_files(root: Path) -> list[str]:
    """Since scripts/base-commit."""
    def git(*arguments: str) -> str:
        return subprocess.check_output(["git", "-C", root, *arguments], text=True)

    base = subprocess.check_output([root / "scripts/base-commit"], text=True)
    names = git("diff", "--name-only", "--no-renames", "-z", base.strip()) + git("ls-files", "--others", "--exclude-standard", "-z")
    return sorted(filter(None, names.split("\0")))


def users_of(file: Path) -> set[Path]:
    """It, and the Python files of the tests that import it or name it, directly or not."""
    texts = {one: one.read_text(encoding="utf-8") for one in TESTS.glob("*/*.py")}
    found: set[Path] = set()
    new = {file}
    while new:
        found |= new
        use = re.compile("|".join(rf"(?:from|import) {re.escape(one.stem)}\b|\b{re.escape(one.name)}[\"']" for one in new))
        new = {one for one, text in texts.items() if use.search(text)} - found
    return found


def by_table(path: str) -> set[str]:
    names = next((rule[1:] for rule in RULES if fnmatchcase(path, rule[0])), UNLISTED)
    return {f"e2e_tests{name}" if name.startswith(".") else name for name in names}


def programs_of_file(path: str) -> set[str]:
    parts = path.split("/")
    if parts[0] == "src" and len(parts) > 3:
        return {f"{parts[2]}_tests"} | (set() if path.endswith("_test.cc") else by_table(path))
    if parts[:2] != ["tests", "e2e"]:
        return by_table(path)
    names = set()
    for user in users_of(TESTS.parent / path):
        if not user.is_relative_to(TESTS / "e2e"):
            names |= by_table(str(user.relative_to(TESTS.parent)))
        elif user.name.startswith("test_"):
            names.add("e2e_tests." + user.stem.removeprefix("test_"))
    return names or {"e2e_tests.*"}


def programs(changed: list[str]) -> list[str]:
    """Patterns of their names."""
    return sorted(ALWAYS.union(*map(programs_of_file, changed)))
