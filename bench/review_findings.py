#!/usr/bin/env python3
"""How often `ez review` reproduces a fault in commits that caused a regression, and how often it holds up commits that stood.

The commits and their labels are in reviews/commits.toml. Run `prepare`, then, with a reviewer that has not seen the labels,
`ez review HEAD~1..HEAD --json > RESULTS/ID.json` in each clone, then `score`.
A reproduced finding need not be the known regression, so `score` prints the two side by side.
"""
import argparse
import json
import subprocess
import tomllib
from dataclasses import dataclass
from pathlib import Path
from typing import Any

Json = dict[str, Any]
REPRODUCED = ("probe_regression", "probe_unmet")


@dataclass(frozen=True)
class Commit:
    id: str
    repository: str
    hash: str
    label: str
    named_by: str = ""
    broke: str = ""
    paired_with: str = ""


def read_commits() -> list[Commit]:
    table = tomllib.loads((Path(__file__).parent / "reviews/commits.toml").read_text())
    return [Commit(id=name, **fields) for name, fields in table.items()]


def git(folder: Path, *arguments: str, stdin: bytes = b"") -> bytes:
    command = ["git", "-C", str(folder), "-c", "user.name=Author", "-c", "user.email=author@example.test", *arguments]
    return subprocess.run(command, input=stdin, stdout=subprocess.PIPE, check=True).stdout


def prepare(commit: Commit, source: Path, clone: Path, environment: Path | None) -> None:
    """Commits the two trees anew, so that the clone has no later object and no public hash."""
    clone.mkdir(parents=True)
    git(clone, "init", "-q", "-b", "main")
    trees = git(source, "rev-parse", f"{commit.hash}~1^{{tree}}", f"{commit.hash}^{{tree}}")
    git(clone, "index-pack", "--stdin", stdin=git(source, "pack-objects", "-q", "--revs", "--window=0", "--stdout", stdin=trees))
    messages = [b"Base", git(source, "show", "-s", "--format=%B", commit.hash)]
    for tree, message in zip(trees.decode().split(), messages):
        git(clone, "read-tree", "--reset", "-u", tree)
        if environment:
            (clone / ".ez").mkdir(exist_ok=True)
            (clone / ".ez/environment.yaml").write_bytes(environment.read_bytes())
            git(clone, "add", "-f", ".ez")
        git(clone, "commit", "-q", "-F", "-", stdin=message)


def read_result(commit: Commit, results: Path) -> Json:
    row = {"id": commit.id, "label": commit.label, "broke": commit.broke}
    try:
        verdict = json.loads((results / f"{commit.id}.json").read_text())["verdict"]
        outcome = verdict["outcome"]
    except (OSError, ValueError, KeyError, TypeError) as error:
        return row | {"no_result": repr(error)}
    findings = verdict.get("findings", [])
    return row | {
        "reproduced": [finding["text"] for finding in findings if finding["kind"] in REPRODUCED],
        "waiting": outcome == "needs_review",
        "waits_for": sorted({finding["kind"] for finding in findings if finding["severity"] == "review"}),
        "failed": outcome == "failed",
        "not_reviewed": not any(step["kind"] == "review" and step["result"] != "not_tried" for step in verdict.get("steps", [])),
    }


def score(results: Path) -> None:
    rows = [read_result(commit, results) for commit in read_commits()]
    for row in rows:
        print(json.dumps(row))
    for label in ("regression", "stood"):
        group = [row for row in rows if row["label"] == label]
        counts = {key: sum(bool(row.get(key)) for row in group) for key in ("reproduced", "waiting", "failed", "not_reviewed", "no_result")}
        print(json.dumps({"label": label, "commits": len(group), **counts}))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    verbs = parser.add_subparsers(dest="verb", required=True)
    preparing = verbs.add_parser("prepare", help="make CLONES/ID for each commit that has none")
    preparing.add_argument("sources", help="where the full repositories are, such as 'src/{owner}/{name}'")
    preparing.add_argument("clones", type=Path)
    preparing.add_argument("--environments", type=Path, help="a folder whose ID.yaml becomes .ez/environment.yaml of both trees")
    verbs.add_parser("score", help="count the findings of RESULTS/ID.json").add_argument("results", type=Path)
    options = parser.parse_args()
    if options.verb == "score":
        score(options.results)
        return
    for commit in read_commits():
        if not (options.clones / commit.id).exists():
            owner, name = commit.repository.split("/")
            environment = options.environments / f"{commit.id}.yaml" if options.environments else None
            prepare(commit, Path(options.sources.format(owner=owner, name=name)), options.clones / commit.id, environment)


if __name__ == "__main__":
    main()
