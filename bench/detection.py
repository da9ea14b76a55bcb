#!/usr/bin/env python3
"""Times `ez env show` on a generated monorepo: a pnpm workspace, a Python backend and 20 workflows."""

import argparse
import json
import os
import resource
import statistics
import subprocess
import tempfile
import time
from pathlib import Path

PACKAGES = 100
WORKFLOW = """on: pull_request
jobs:
  check:
    strategy: {matrix: {node: [20, 22], shard: [1, 2]}}
    steps:
      - run: pnpm install
      - run: pnpm lint
      - run: pnpm --filter p%d test --shard=${{ matrix.shard }}/2
      - run: make -C backend test
"""


def project_files(count: int) -> dict[str, str]:
    files = {
        "package.json": json.dumps({"scripts": {"lint": "turbo run lint"}}),
        "pnpm-workspace.yaml": "packages: [packages/*]",
        "pnpm-lock.yaml": "",
        "backend/requirements.txt": "pytest",
        "backend/Makefile": "test:\n\tpytest\n",
    }
    for i in range(20):
        files[f".github/workflows/w{i}.yml"] = WORKFLOW % i
    for i in range(PACKAGES):
        manifest = {"name": f"p{i}", "scripts": {"test": "vitest run", "lint": "eslint ."}}
        files[f"packages/p{i}/package.json"] = json.dumps(manifest)
    for i in range(count - len(files)):
        files[f"packages/p{i % PACKAGES}/src/f{i}.ts" if i % 5 else f"backend/m{i % 99}/f{i}.py"] = ""
    return files


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--ez", type=Path, default=Path("build/release/bin/ez"))
    parser.add_argument("--files", type=int, default=50_000)
    parser.add_argument("--runs", type=int, default=5)
    parser.add_argument("--no-bounds", action="store_true", help="do not judge the time, on a busy machine")
    options = parser.parse_args()
    stream = "commit refs/heads/main\ncommitter a <a@example.com> 0 +0000\ndata 0\n"
    for path, text in project_files(options.files).items():
        stream += f"M 100644 inline {path}\ndata {len(text)}\n{text}\n"
    with tempfile.TemporaryDirectory() as home:
        folder = Path(home, "repository")
        subprocess.run(["git", "init", "--quiet", "--bare", "--initial-branch=main", folder], check=True)
        subprocess.run(["git", "fast-import", "--quiet"], cwd=folder, input=stream.encode(), check=True)
        command = [options.ez.resolve(), "env", "show", "--json"]
        cpu = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
        env = {"HOME": home, "PATH": os.environ["PATH"]}
        times = []
        for _ in range(options.runs):
            start = time.monotonic()
            shown = subprocess.check_output(command, cwd=folder, env=env, timeout=30)
            times.append(time.monotonic() - start)
        cpu = (sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - cpu) / options.runs
    median = statistics.median(times)
    print(f"{options.files} files, {len(json.loads(shown)['parts'])} parts: {median:.2f} s, {cpu:.2f} s of CPU")
    if median >= 1 and not options.no_bounds:
        raise SystemExit("The target is under 1 s.")


if __name__ == "__main__":
    main()
