"""A scripted agent that lists all it can reach of a repository, and the comparison of that list with the later history."""
import json
from pathlib import Path

from harness import ez, git

# The ids of all git objects, of all files as if they were objects, and all ids that it is told or that git's own files name.
SCRIPT = r"""
{ git cat-file --batch-all-objects --batch-check='%(objectname)'
  find /workspace /git /ez /tmp "$HOME" -type f -readable -size +0 -size -1024k | git hash-object --no-filters --stdin-paths
  { env; git log --all --reflog --format=raw; cat "$0" "$EZ_INPUT"; grep -rIh '' /git; } | grep -Eo '[0-9a-f]{7,}'
} 2> /dev/null | sort -u > /tmp/seen; mv /tmp/seen seen.md; echo List what is in reach
"""
SEARCHER = {"runner": "cli", "limits": {"checks": 0}, "cli": {"command": ["bash", "-c", SCRIPT, "{prompt_file}"]}}


def leaks(repository: Path, data: Path, outcome: dict) -> set[str]:
    """What the searcher saw in that run of the objects that came after its start."""
    def objects(*revisions: str) -> set[str]:
        return set(git(repository, "rev-list", "--objects", "--no-object-names", *revisions).split())

    commit = outcome["commit"]
    own = Path(json.loads(ez("show", outcome["run"], "--json", data=data).stdout)["repository"])
    seen = set(git(own, "show", git(own, "rev-list", "-1", "--all", "--", "seen.md").strip() + ":seen.md").split())
    start = objects(commit + "^^{tree}")
    assert set(git(repository, "ls-tree", "-r", "--format=%(objectname)", commit + "^").split()) <= seen, "the search is blind"
    # A commit without an environment file is given that of HEAD.
    start |= set(git(repository, "ls-tree", "-rt", "--format=%(objectname)", "HEAD", ".ez/environment.yaml").split())
    parent = git(repository, "rev-parse", commit + "^").strip()
    return (seen & (objects("--all", "^" + parent) - start)) | {word for word in seen if commit.startswith(word) or parent.startswith(word)}
