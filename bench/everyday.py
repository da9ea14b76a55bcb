"""A fix through the real Claude Code, alone and as `ez do` runs it, for versus.py.

In `everyday` both make the calls of the median recorded job, and then the change of a public commit; in `small_fix` only that change.
The reviewer, which only ez has, finds nothing."""
import subprocess
import sys
import time
from pathlib import Path

from public_work import copy_commit
from replayed_model import DONE, Edits, prices

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "tests/e2e"))
from harness import EZ  # noqa: E402
from recorded_jobs import JOBS  # noqa: E402
from replayed_job import player  # noqa: E402
from strict_provider import Call, Finish, Json, Move, Run  # noqa: E402

MOST_LINES = 80
REVIEW_SUMMARY = "The change does what its request says. I compared many cases before and after it, and they differ only as asked. " * 3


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


def small_fix_moves(clone: Path, commit: str, paths: list[str], suite: str) -> dict[str, list[Move]]:
    """The author reads, edits, and runs the suite. The reviewer has the turns and tokens of a median review without a finding."""
    edits = Edits({path: (output_of(clone, "git", "show", f"{commit}^:{path}"), output_of(clone, "git", "show", f"{commit}:{path}")) for path in paths}, set())
    return {"author": [Run(edits.read(paths)), Run("".join(map(edits.write, paths))), Run(f"{suite} | tail -n 10"), DONE],
            "reviewer": [Run(f"/ez/probe <<'END'\npython3 -c 'import algorithms'\n# {'case ' * 120}\nEND"), Finish(output={"summary": REVIEW_SUMMARY})]}


def small_fix(clone: Path, python: Path, folder: Path) -> tuple[Json, Json]:
    """Both sides have the project's packages in a .venv, and make the same calls. ez starts without a server or a known result."""
    suite = "python -m pytest -q -p no:cacheprovider"
    commit, paths = commit_with_tests(clone, f"{python.parent}/{suite}", folder)
    moves = small_fix_moves(clone, commit, paths, suite)
    with player(JOBS["median"], "claude-code", (clone, commit)) as ours, player(JOBS["median"], "claude-code", (clone, commit)) as rival:
        venv = ours.work.repository / ".venv"
        lists = [f"-r{path}" for path in venv.parent.glob("*requirements.txt")]
        output_of(folder, str(python), "-m", "venv", str(venv))
        output_of(folder, str(venv / "bin/pip"), "install", *lists, "coveralls")  # which its tox.ini names
        (venv / ".gitignore").write_text("*\n")
        for one in (ours, rival):
            one.replay.take(moves)
            one.provider.delays = True
            one.variables["PATH"] = f"{venv}/bin:{one.variables['PATH']}"
        ours.work.options = ("--verify", suite)
        began, calls = time.monotonic(), []

        def timed(call: Call) -> Move:
            calls.append(f"{call.role} {time.monotonic() - began:.1f}")
            return ours.replay(call)

        ours.provider.script = timed
        verdict, seconds = ours.with_ez()["verdict"]["headline"], ours.seconds
        log = "".join(ours.run(EZ, "logs", "r1", task) for task in ("baseline", "change"))
        print(log, file=sys.stderr)
        assert "Successfully installed" not in log, "ez has installed packages"
        rival.alone(ours.provider.bill[0].model)
    return ({"seconds": round(seconds, 1), **prices(ours.provider.bill), "verdict": verdict, "calls_begin_s": calls},
            {"seconds": round(rival.seconds, 1), **prices(rival.provider.bill)})
