#!/usr/bin/env python3
"""Replays the last commits of each clone in a folder as an agent's work, and counts what ez merges, holds for a person or refuses.

Each commit that is neither a merge nor empty is one run on its parent. The prompt is its message, and the agent is a script that applies it.
The clones are only read. The status is 1 when a commit is refused, or when too many of those that change code and tests wait.

The default check is `true`, so that only what ez reads from the change is measured. That leaves out all that a run of the real tests
shows: work that fails them, work that fails the earlier tests or settings (the `protected` tree), flaky tests, and stubs, which are
flagged only after a red check. It also makes every test that moves out of a source file wait, because `true` reads no file.
"""
import argparse
import json
import sys
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

from harness import Sandbox, Server, git, wait_until
from own_repositories import SOURCE, TEST

LIMIT_S = 1800
COLUMNS = ("commits", "merged", "waiting", "refused", "code+tests", "merged", "waiting", "refused")


@dataclass
class Replayed:
    name: str
    changes_code_and_tests: bool
    verdict: str
    reason: str


def last_changes(clone: Path, count: int) -> list[str]:
    commits = git(clone, "rev-list", "--min-parents=1", "--no-merges", f"-{count}", "HEAD").split()
    return [commit for commit in commits if git(clone, "diff", "--name-only", f"{commit}^", commit)]


def changes_code_and_tests(clone: Path, commit: str) -> bool:
    paths = [path for path in git(clone, "diff", "--name-only", "--no-renames", "-z", f"{commit}^", commit).split("\0") if SOURCE.search(path)]
    code = [path for path in paths if not TEST.search(path)]
    inline = [path for path in code if path.endswith(".rs")]
    has_inline_tests = bool(inline and git(clone, "diff", "--name-only", r"-G#\[test\]|assert", f"{commit}^", commit, "--", *inline))
    return bool(code) and (len(code) < len(paths) or has_inline_tests)


class Replay:
    def __init__(self, box: Sandbox, verify: str):
        self.box, self.verify = box, verify
        self.patch = box.root / "shown/patch"
        self.patch.parent.mkdir()
        box.data.mkdir()
        agent = {"runner": "cli", "limits": {"checks": 0}, "cli": {"command": [
            "sh", "-ec", f"git apply --whitespace=nowarn {self.patch}; echo Applied", "{prompt_file}"]}}
        (box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {"replay": agent}}))
        self.server = Server(box.data, agents=1, extra=["--agent-types", "exec,replay", "--show", str(self.patch.parent)])

    def verdict(self, clone: Path, commit: str) -> tuple[str, str]:
        work = self.box.root / clone.name
        if not work.exists():
            git(self.box.root, "clone", "-q", str(clone), str(work))
        git(work, "diff", "--binary", f"--output={self.patch}", f"{commit}^", commit)
        git(work, "branch", "-f", "parent-of-the-commit", f"{commit}^")
        prompt = "Do this: " + git(work, "log", "-1", "--format=%B", commit)[:4000].replace("${{", "$ {{")
        self.server.register(json.dumps({
            "name": "replay", "repository": str(work), "base": "parent-of-the-commit", **({"environment": "none"} if self.verify == "true" else {}),
            "tasks": [{"id": "work", "agent": {"type": "replay"}, "prompt": prompt, "verify": self.verify,
                       "on_failure": "fail", "retry": {"max_attempts": 1}}]}))
        run = self.server.start_run("replay")

        def settled() -> dict | None:
            view = self.server.run(run)
            return view if view["state"] in ("succeeded", "failed") or view["tasks"][0]["state"] == "conflict" else None
        view = wait_until(settled, f"the verdict on {commit}", LIMIT_S, pause_s=0.2)
        task = view["tasks"][0]
        if view["state"] == "succeeded":
            different = git(work, "diff", "--name-only", commit, f"ez/{run}").split()
            return "merged", f"without {', '.join(different[:3])}" if different else ""
        error = task["error"] or view["error"]
        if task["state"] == "conflict":
            self.server.call("POST", f"/v1/runs/{run}/cancel", {})
        return "waiting" if error["code"] == "REVIEW_NEEDED" else "refused", f"{error['code']}: {error['message']}"


def row(title: str, cells: tuple | list) -> str:
    return f"{title:20}" + "".join(f"{cell:>11}" for cell in cells)


def counts(results: list[Replayed]) -> list[int]:
    cells = []
    for part in (results, [result for result in results if result.changes_code_and_tests]):
        verdicts = Counter(result.verdict for result in part)
        cells += [len(part), verdicts["merged"], verdicts["waiting"], verdicts["refused"]]
    return cells


def report(results: dict[str, list[Replayed]], most_waiting: float) -> int:
    everything = [result for of_clone in results.values() for result in of_clone]
    print("\n" + row("repository", COLUMNS))
    for name, of_clone in (*results.items(), ("in all", everything)):
        print(row(name, counts(of_clone)))
    reasons = Counter(part.split(": ")[0] for result in everything if result.verdict != "merged"
                      for part in result.reason.removeprefix("REVIEW_NEEDED: ").split("; "))
    for reason, count in reasons.most_common():
        print(f"{count:5}  {reason}")
    commits, _, _, refused, both, _, waiting, _ = counts(everything)
    share = 100 * waiting / max(both, 1)
    print(f"{refused} of {commits} commits are refused; {waiting} of {both} that change code and tests wait ({share:.1f} %)")
    return int(not commits or refused > 0 or share > most_waiting)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("folder", type=Path)
    parser.add_argument("names", nargs="*", metavar="NAME[@COMMIT]", help="only these clones, or these commits of them")
    parser.add_argument("--commits", type=int, default=50, help="how many of each clone")
    parser.add_argument("--verify", default="true", help="the real check; ez then installs the project's dependencies")
    parser.add_argument("--code-and-tests", action="store_true", help="only the commits that change code and tests")
    parser.add_argument("--most-waiting", type=float, default=10, metavar="PERCENT")
    options = parser.parse_args()
    names = options.names or sorted(path.parent.name for path in options.folder.glob("*/.git"))
    results: dict[str, list[Replayed]] = {}
    box = Sandbox()
    replay = Replay(box, options.verify)
    try:
        replay.server.start()
        for name, _, only in (name.partition("@") for name in names):
            clone = (options.folder / name).resolve()
            for commit in [only] if only else last_changes(clone, options.commits):
                both = changes_code_and_tests(clone, commit)
                if options.code_and_tests and not both:
                    continue
                result = Replayed(f"{name}@{commit[:10]}", both, *replay.verdict(clone, commit))
                results.setdefault(name, []).append(result)
                if result.reason:
                    print(f"{result.name} {result.verdict}{' (code and tests)' if both else ''}: {result.reason[:400]}", flush=True)
    finally:
        replay.server.stop()
        box.close()
    return report(results, options.most_waiting)


if __name__ == "__main__":
    sys.exit(main())
