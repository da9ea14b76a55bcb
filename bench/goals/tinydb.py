"""Commit0's tinydb (github.com/commit-0/tinydb): the library with stubs in place of its functions, and the original."""
import shlex
import shutil
from pathlib import Path

from goals.judge import test_command
from public_work import copy_commit

STUBS = "ed761a72c8c1e1cb24ca4dbcc089f35c5264d357"  # the branch commit0_combined; its parent is the original
DESCRIPTION = "Implement the functions of the package tinydb that are stubs, as its docstrings and docs/ describe them, so that its tests pass."


def lay_out(clone: Path, repository: Path, folder: Path) -> dict[str, Path]:
    """Makes the repository with the stubs, and `folder`/original. Gives the test modules by name, in a copy that no agent can change."""
    copy_commit(clone, STUBS, repository)
    copy_commit(clone, STUBS + "^", folder / "original")
    tests = shutil.copytree(folder / "original/tests", folder / "judge/tests")
    return {module.stem.removeprefix("test_"): module for module in sorted(tests.glob("test_*.py"))}


def command(python: Path, module: Path) -> str:
    """Runs that test module on the package in the current folder."""
    return f'PYTHONPATH="$PWD" {test_command(python, module)}'


def implementing(folder: Path, *modules: str) -> str:
    return shlex.join(["cp", *(str(folder / f"original/tinydb/{name}.py") for name in modules), "tinydb/"])
