"""What the benchmarks on other people's projects share: a repository at a commit, the folders to show, and a server."""
import contextlib
import json
import subprocess
import sys
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "tests/e2e"))
from harness import Server, git  # noqa: E402

PATIENCE_S = 1800


def copy_commit(clone: Path, commit: str, place: Path) -> None:
    """A repository whose only commit has that tree, so that no agent finds a solution in its history."""
    archive = subprocess.run(["git", "-C", clone, "archive", commit], capture_output=True)
    if archive.returncode:
        sys.exit(f"{clone} has to be a clone that has the commit {commit}")
    place.mkdir(parents=True, exist_ok=True)
    subprocess.run(["tar", "-xC", place], input=archive.stdout, check=True)
    git(place, "init", "-qb", "main")
    git(place, "add", "-Af")
    git(place, "commit", "-qm", "The base of the task")


def folders_of(python: Path) -> set[Path]:
    """What a sandbox has to see to run that interpreter, which may be that of a virtual environment."""
    return {python.parents[1], python.resolve().parents[1]} - {Path("/usr"), Path("/")}


@contextlib.contextmanager
def serving(data: Path, slots: int, types: dict[str, Any], shown: Iterable[Path]) -> Iterator[Server]:
    """A server whose worker runs scripts and those types of agents."""
    data.mkdir(mode=0o700)
    if types:
        (data / "agents.yaml").write_text(json.dumps({"version": 1, "types": types}))
    server = Server(data, agents=slots, extra=["--agent-types", ",".join(["exec", *types]), "--show", ",".join(map(str, shown))]).start()
    try:
        yield server
    finally:
        server.stop()
