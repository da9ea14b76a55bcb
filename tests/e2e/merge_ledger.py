"""A client that keeps runs merging, and notes every commit that a cluster shows it. The verdict is plain git's."""
import os
import subprocess
from pathlib import Path

from clusters import Member
from harness import git, wait_until
from mirror_packing import packing_held

TASKS = 3


def merging(repository: Path, word: str, hold: str) -> str:
    """`hold`: what the tasks after the first run before their work."""
    tasks = "".join(f"  - {{id: t{n}, run: {hold if n else 'true'}; echo {word} > t{n}, verify: test -s t{n}, dependencies: [{'t0' if n else ''}]}}\n"
                    for n in range(TASKS))
    return f"name: merging\nrepository: file://{repository}\ndefaults: {{retry: {{max_attempts: 10, backoff: 100ms}}}}\ntasks:\n{tasks}"


class Ledger:
    def __init__(self, upstream: Path) -> None:
        self.upstream = upstream
        self.words: dict[str, str] = {}
        self.live: set[str] = set()
        self.commits: set[str] = set()
        self.merges: set[tuple[str, str]] = set()

    def start_run(self, member: Member, hold: str = "true") -> None:
        """On a base that the next start removes from the upstream branch."""
        word = os.urandom(8).hex()
        git(self.upstream, "commit", "-q", "--amend", "-m", word)
        run = member.start_run(merging(self.upstream, word, hold))
        self.words[run] = word
        self.live.add(run)
        self.commits.add(git(self.upstream, "rev-parse", "HEAD").strip())

    def look(self, member: Member) -> None:
        for run in sorted(self.live):
            view = member.call("GET", f"/v1/runs/{run}")
            self.commits |= {task["commit"] for task in view["tasks"] if task.get("commit")}
            self.merges |= {(run, task["merged_head"]) for task in view["tasks"] if task.get("merged_head")}
            if view["finished_at"]:
                assert view["state"] == "succeeded", view
                self.live.remove(run)

    def see_more(self, member: Member, count: int, runs: int) -> None:
        """Until so many more commits were acknowledged, with that many runs at a time."""
        goal = len(self.commits) + len(self.merges) + count

        def reached() -> bool:
            while len(self.live) < runs:
                self.start_run(member)
            self.look(member)
            return len(self.commits) + len(self.merges) >= goal
        wait_until(reached, "more commits", 240, 0.05)

    def finish(self, member: Member) -> None:
        wait_until(lambda: self.look(member) or not self.live, "the end of all runs", 240, 0.1)

    def verdict(self, mirror: Path) -> list[str]:
        def fails(*arguments: str) -> bool:
            return subprocess.run(["git", "-C", mirror, *arguments], capture_output=True).returncode != 0
        wrong = [f"{commit} is lost" for commit in self.commits if fails("rev-list", "--objects", commit)]
        wrong += [f"{run} lacks its merge {head}" for run, head in self.merges if fails("merge-base", "--is-ancestor", head, f"ez/{run}")]
        wrong += [f"{run} lacks t{n}" for run, word in self.words.items() for n in range(TASKS) if fails("grep", word, f"ez/{run}", "--", f"t{n}")]
        with packing_held(mirror):
            return wrong + (["git fsck fails"] if fails("fsck", "--strict") else [])
