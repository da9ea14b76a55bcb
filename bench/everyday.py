"""A fix through the real Claude Code, alone and as `ez do` runs it, for versus.py.

Both make the calls of the median recorded job, and then the change of a public commit. The reviewer, which only ez has, finds nothing."""
import subprocess
import sys
from pathlib import Path

from public_work import copy_commit
from replayed_model import prices

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "tests/e2e"))
from recorded_jobs import JOBS  # noqa: E402
from replayed_job import player  # noqa: E402
from strict_provider import Json  # noqa: E402

MOST_LINES = 80


def output_of(folder: Path, *words: str) -> str:
    return subprocess.run(words, cwd=folder, capture_output=True, text=True, check=True).stdout


def passes_at(clone: Path, commit: str, suite: str, place: Path) -> bool:
    copy_commit(clone, commit, place)
    return subprocess.run(suite, shell=True, cwd=place, capture_output=True, check=False).returncode == 0


def commit_with_tests(clone: Path, suite: str, folder: Path) -> tuple[str, list[str]]:
    """The newest small one that changes one source file, only adds to one test file, and passes."""
    for commit in output_of(clone, "git", "rev-list", "--first-parent", "--min-parents=1", "HEAD").split():
        rows = [line.split("\t") for line in output_of(clone, "git", "diff", "--numstat", "--diff-filter=M", f"{commit}^", commit).splitlines()]
        is_pair = [path.split("/")[0] for _, _, path in rows] == ["algorithms", "tests"] and rows[1][1] == "0"
        is_whole = len(output_of(clone, "git", "diff", "--name-only", f"{commit}^", commit).split()) == len(rows)
        if is_pair and is_whole and sum(int(row[0]) for row in rows) <= MOST_LINES and passes_at(clone, commit, suite, folder / commit):
            return commit, [path for _, _, path in rows]
    sys.exit(f"{clone} has no small commit with a test that passes")


def everyday(clone: Path, python: Path, folder: Path) -> tuple[Json, Json]:
    """The rival has its packages already; ez installs them."""
    commit = clone, commit_with_tests(clone, f"{python} -m pytest -q -p no:cacheprovider", folder)[0]
    with player(JOBS["median"], "claude-code", commit) as ours, player(JOBS["median"], "claude-code", commit) as rival:
        ours.provider.delays = rival.provider.delays = True
        verdict = ours.with_ez()["verdict"]["headline"]
        rival.variables["PATH"] = f"{python.parent}:{rival.variables['PATH']}"
        rival.alone(ours.provider.bill[0].model)
    return ({"seconds": round(ours.seconds), **prices(ours.provider.bill), "verdict": verdict},
            {"seconds": round(rival.seconds), **prices(rival.provider.bill)})
