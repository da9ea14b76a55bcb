#!/usr/bin/env python3
"""Replays the merges of git histories through the merge rules, and compares the results with what was committed.

    scripts/build release merge_file && bench/merge_history.py CLONE...

Prints each settled file that differs from the maintainers' one, each merge without a conflict that would be refused, and the counts.
No check and no package manager runs, so a conflict in a lock file counts as not settled. The clones are not changed.
"""
import argparse
import difflib
import json
import os
import subprocess
import tempfile
from collections import Counter
from pathlib import Path


class History:
    def __init__(self, clone: str, program: str, scratch: Path) -> None:
        self.clone, self.program, self.scratch = clone, program, scratch
        self.counts: Counter[str] = Counter()
        self.env = dict(os.environ)
        objects = self.git("rev-parse", "--path-format=absolute", "--git-path", "objects").strip()
        self.env.update(GIT_OBJECT_DIRECTORY=str(scratch), GIT_ALTERNATE_OBJECT_DIRECTORIES=objects)

    def git(self, *words: str) -> str:
        return subprocess.run(["git", "-C", self.clone, *words], env=self.env, capture_output=True).stdout.decode("latin-1")

    def rules(self, path: str, blobs: list[str]) -> tuple[bool, str]:
        files = [self.scratch / f"version-{n}" for n in range(len(blobs))]
        for file, blob in zip(files, blobs):
            file.write_bytes(self.git("cat-file", "blob", blob).encode("latin-1"))
        ran = subprocess.run([self.program, path, *map(str, files)], capture_output=True)
        if ran.returncode not in (0, 1):
            raise RuntimeError(f"{self.program} ended with {ran.returncode} on {path} {blobs}")
        return ran.returncode == 0, ran.stdout.decode("latin-1")

    def replay_file(self, merge: str, path: str, blobs: list[str]) -> str:
        settled, text = self.rules(path, blobs) if all(blobs[1:]) else (False, "")
        if not settled:
            return "left"
        committed = self.git("cat-file", "blob", f"{merge}:{path}")
        if text == committed:
            return "same"
        made, wanted = text.splitlines(), committed.splitlines()
        outcome = "other order" if Counter(filter(str.strip, made)) == Counter(filter(str.strip, wanted)) else "other lines"
        print(*difflib.unified_diff(made, wanted, "rules", f"{merge[:10]}:{path} ({outcome})", n=1, lineterm=""), sep="\n")
        return outcome

    def replay_clean(self, merge: str, ours: str, theirs: str, tree: str) -> None:
        paths = self.git("diff", "--name-only", "-z", tree, ours, theirs).split("\0")[:-1]
        if not paths:
            return
        self.counts["clean merges with a file of both sides"] += 1
        base = self.git("merge-base", ours, theirs).strip()
        for path in paths:
            sound, damage = self.rules(path, [f"{version}:{path}" for version in (base, ours, theirs, tree)])
            if not sound:
                self.counts["clean merges refused"] += 1
                print(f"refused: {merge[:10]}:{path}: {damage}")
                return

    def replay(self, merge: str, ours: str, theirs: str) -> None:
        tree, *entries = self.git("merge-tree", "--write-tree", "--no-messages", "-z", ours, theirs).split("\0")
        conflicts: dict[str, list[str]] = {}
        for entry in filter(None, entries):
            side, path = entry.split("\t", 1)
            _, blob, stage = side.split()
            conflicts.setdefault(path, ["", "", ""])[int(stage) - 1] = blob
        if conflicts:
            outcomes = [self.replay_file(merge, path, blobs) for path, blobs in conflicts.items()]
            self.counts.update(f"files: {outcome}" for outcome in outcomes)
            self.counts["merges: " + max(outcomes, key=["same", "other order", "other lines", "left"].index)] += 1
        elif tree:
            self.replay_clean(merge, ours, theirs, tree)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("clones", nargs="+")
    parser.add_argument("--program", default="build/release/bench/merge_file")
    asked = parser.parse_args()
    total: Counter[str] = Counter()
    for clone in asked.clones:
        with tempfile.TemporaryDirectory() as scratch:
            history = History(clone, asked.program, Path(scratch))
            for line in history.git("rev-list", "--min-parents=2", "--max-parents=2", "--parents", "HEAD").splitlines():
                history.replay(*line.split())
            print(clone, history.git("rev-parse", "--short", "HEAD").strip(), json.dumps(history.counts, sort_keys=True), flush=True)
            total += history.counts
    print("all", json.dumps(total, sort_keys=True))


if __name__ == "__main__":
    main()
