"""Chooses the test programs of `make check`, by the files that have changed. affected.txt has the table."""
import re
import subprocess
from fnmatch import fnmatchcase
from pathlib import Path

TESTS = Path(__file__).resolve().parent
ALWAYS = {"lint", "tidy_reference"}
RULES = [line.split() for line in (TESTS / "affected.txt").read_text(encoding="utf-8").splitlines() if line and line[0] != "#"]


def changed_files(root: Path) -> list[str]:
    """Since the commit from which scripts/lint starts."""
    def git(*arguments: str, check: bool = True) -> str:
        return subprocess.run(["git", "-C", root, *arguments], capture_output=True, text=True, check=check).stdout

    base = git("merge-base", "HEAD", "origin/main", check=False) or git("merge-base", "HEAD", "main", check=False) or "HEAD"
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
    names = next((rule[1:] for rule in RULES if fnmatchcase(path, rule[0])), ["*"])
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
