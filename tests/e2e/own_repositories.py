#!/usr/bin/env python3
"""own_repositories.py FOLDER [NAME...]: plain `ez do` on each clone in FOLDER, with an agent that is a script.

The script applies a recent commit that changed code and added tests, to a temporary clone of that commit's parent.
The clones themselves are only read. EZ_DO_ARGUMENTS has more arguments for `ez do`; EZ_KEEP keeps the folders with all output.
The status is 1 when more than one in twenty fail.
"""
import json
import os
import re
import shlex
import subprocess
import sys
import time
from pathlib import Path

from harness import Sandbox, ez, git

SOURCE = re.compile(r"\.(py|[cm]?[jt]sx?|go|rs|java|kt|c|cc|cpp|h|hpp)$")
TEST = re.compile(r"(^|/)(tests?|spec|__tests__)/|(^|/)test[^/]*$|[._](test|spec)\.|(Tests?|test)\.\w+$")
LOOKED_AT = 300
LIMIT_S = 1800


def real_fix(clone: Path) -> str | None:
    """The newest small commit that changes code and only adds to tests."""
    for entry in git(clone, "log", "--no-merges", f"-{LOOKED_AT}", "--numstat", "--no-renames", "--format=%x00%H %P").split("\0")[1:]:
        head, *lines = entry.strip().splitlines()
        rows = [line.split("\t") for line in lines if line]
        sources = [row for row in rows if SOURCE.search(row[2])]
        tests = [row for row in sources if TEST.search(row[2])]
        if len(head.split()) == 2 and len(rows) <= 8 and 0 < len(tests) < len(sources) and all(row[1] == "0" for row in tests):
            return head.split()[0]
    return None


def cause(said: str) -> str:
    for pattern in (r"The check cannot start: .*", r".* failed before the change, too", r"\b[A-Z]+_[A-Z_]+: .*"):
        if found := re.search(pattern, said):
            return found.group().strip()[:140]
    return said.strip().rpartition("\n")[2][:140]


def result_of(clone: Path, box: Sandbox) -> str:
    commit = real_fix(clone)
    if commit is None:
        return "failed: no recent commit changes code and adds tests"
    work, shown = box.root / clone.name, box.root / "fix"
    git(box.root, "clone", "-q", "--no-checkout", str(clone), str(work))
    git(work, "checkout", "-q", "-B", "before-the-fix", f"{commit}^")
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
        return f"failed: not done after {LIMIT_S} s"
    finally:
        ez("down", data=box.data)
    said = done.stdout + done.stderr
    (box.root / "output").write_text(said)
    if done.returncode != 0:
        return "waits for review" if "ez approve" in said else f"failed: {cause(said)}"
    if "Checked: " not in said:
        return "failed: no tests were found, or nothing was changed"
    different = git(work, "diff", "--name-only", commit, "ez/r1").split()
    return f"failed: the branch differs from the fix in {', '.join(different[:3])}" if different else "merged"


def main(folder: str, *names: str) -> int:
    clones = [Path(folder, name).resolve() for name in names or sorted(os.listdir(folder))]
    results = []
    print(f"{'repository':24} {'seconds':>7}  result")
    for clone in (clone for clone in clones if (clone / ".git").exists()):
        box, began = Sandbox(), time.monotonic()
        try:
            results.append(result_of(clone, box))
            print(f"{clone.name:24} {time.monotonic() - began:7.0f}  {results[-1]}", flush=True)
        finally:
            box.close()
    failed = sum(result.startswith("failed") for result in results)
    print(f"{results.count('merged')} merged, {results.count('waits for review')} wait for review, {failed} failed")
    return int(not results or failed * 20 > len(results))


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]) if len(sys.argv) > 1 else __doc__)
