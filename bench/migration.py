#!/usr/bin/env python3
"""Replays a commit of any clone through `ez do SENTENCE --each LIST`, with no server started and no other option.

    scripts/python bench/migration.py CLONE COMMIT SENTENCE --each LIST --suite COMMAND [--prepare COMMAND]
    scripts/python bench/migration.py CLONE COMMIT SENTENCE --each LIST --faults 3 --compiles 'COMMAND FILE' --tests-of 'COMMAND FILE' [--claude-code] [--rates R,I,O]

The items are the files that LIST names before the commit and not after it; the base has the commit's other changes. Without faults, one agent
does the same work, as in versus.py. The commands given here run without a sandbox. EZ_BINARY names the ez."""
import argparse
import json
import random
import re
import shutil
import subprocess
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

from public_work import copy_commit
from replayed_model import Edits
from versus import Contestant, Figures, Task, contestant, rivals, shell, with_ratios

sys.path[:0] = [str(Path(__file__).resolve().parents[1] / "tests" / name) for name in ("e2e", "cli_agents")]
from harness import git  # noqa: E402
from packages import npm_agents  # noqa: E402
from strict_provider import Entry, Rates, seconds_for  # noqa: E402

MUTATIONS = {" === ": " !== ", " == ": " != ", " + ": " - ", " < ": " > ", " && ": " || "}
COMMENT = re.compile(r"\s*(#|//|/?\*)")
LEAST_SUITES = 3  # on the base, on the first agent's work and on the whole change


def passes(command: str, folder: Path) -> bool:
    return subprocess.run(["bash", "-c", command], cwd=folder, stdin=subprocess.DEVNULL, capture_output=True).returncode == 0


def make_task(options: argparse.Namespace, repository: Path) -> Task:
    clone, commit = options.clone.absolute(), options.commit
    copy_commit(clone, commit, repository)
    changed = git(clone, "diff", "--name-only", "--diff-filter=M", f"{commit}^", commit).splitlines()
    (repository / "items.txt").write_text("".join(f"{path}\n" for path in changed))

    def listed() -> set[str]:
        names = {line.split(":")[0] for line in shell(options.each, repository).splitlines()}
        return names & set(git(repository, "ls-files").splitlines())

    def texts(paths: list[str]) -> dict[str, str]:
        return {path: (repository / path).read_bytes().decode() for path in paths}

    after, unfinished = texts(changed), listed()
    shell(f"git -C {clone} archive {commit}^ $(cat items.txt) | tar -x", repository)
    items = sorted((listed() - unfinished) & set(changed))
    before = texts(items)
    for path in set(changed) - set(items):
        git(repository, "checkout", "-q", "--", path)
    (repository / "items.txt").write_text("".join(f"{path}\n" for path in items))
    if "items.txt" not in options.each:
        (repository / "items.txt").unlink()
    if not passes(options.prepare, repository) or listed() != set(items) or not items:
        sys.exit("--prepare has to pass, and --each has to list only files that the commit takes off its list; items.txt names those")
    git(repository, "add", "-A")
    git(repository, "commit", "-q", "--amend", "-m", "The base of the task")
    edits = Edits({path: (before[path], after[path].removesuffix("\n") + "\n") for path in items}, set())
    return Task(options.sentence, repository, "true", [], edits, options.suite, options.each)


def mutants(text: str) -> Iterator[str]:
    lines = text.splitlines(True)
    for at, line in enumerate(lines):
        for token, other in MUTATIONS.items():
            if token in line and not COMMENT.match(line):
                yield "".join([*lines[:at], line.replace(token, other, 1), *lines[at + 1:]])


def draw_faults(task: Task, options: argparse.Namespace) -> dict[str, str]:
    """The first files of a seeded order in which one changed operator compiles, and fails tests that pass without it."""
    folder, faults = task.copy("faults"), {}
    for path in random.Random(options.seed).sample(list(task.edits.texts), len(task.edits.texts)):
        if len(faults) == options.faults:
            return faults
        (before, after), file = task.edits.texts[path], folder / path
        compiles, tests = options.compiles.replace("FILE", path), options.tests_of.replace("FILE", path)
        file.write_text(after)
        for mutant in mutants(after) if any(mutants(after)) and passes(tests, folder) else ():
            file.write_text(mutant)
            if passes(compiles, folder) and not passes(tests, folder):
                faults[path] = mutant
                break
        file.write_text(before)
    sys.exit(f"only {len(faults)} files have such a fault")


def model_seconds(bill: list[Entry]) -> float:
    """The waits that cannot overlap: the first agent's, the longest batch's and the reviewer's."""
    waits: Counter[tuple[str, int]] = Counter()
    for entry in bill:
        waits[entry.role, entry.conversation] += seconds_for(entry.usage)
    first, *batches = [seconds for (role, _), seconds in sorted(waits.items()) if role == "author"]
    return first + max(batches, default=0) + sum(seconds for (role, _), seconds in waits.items() if role == "reviewer")


def sweep(one: Contestant) -> Figures:
    """The time ends with the verdict. The files are compared after `ez apply`."""
    done = one.ez("do", one.task.sentence, "--each", one.task.listing)
    figures, view = one.figures(), one.view("r1")
    if view["waiting_for_person"]:  # about the commit's own edits, such as its comments that silence a checker
        one.ez("approve", "r1", "decide")
        one.ez("follow", "r1")
    applied = one.ez("apply", "r1")
    print(done.stdout, done.stderr, applied.stdout, applied.stderr, file=sys.stderr)
    right = sum((one.folder / path).read_bytes().decode() == after for path, (_, after) in one.task.edits.texts.items())
    return {**figures, "verdict": view["verdict"]["headline"], "questions": view["waiting_for_person"], "exit_status": done.returncode,
            "items": len(one.task.edits.texts), "right_after_apply": right, "faults_written": len(one.model.written),
            "outcomes_of_calls": Counter(entry.outcome for entry in one.provider.entries),
            "agents_by_model": Counter(model for model, _ in {(entry.model, entry.conversation) for entry in one.provider.bill if entry.role == "author"})}


def against_one_agent(one: Contestant, ours: Figures) -> Figures:
    task, folder = one.task, one.task.copy("suite")
    began = time.monotonic()
    shell(task.suite, folder)
    suite_s = time.monotonic() - began
    commands = [task.listing, *task.edits.steps(list(task.edits.texts), task.lint), f"{task.listing}; {task.suite} 2>&1 | tail -n 10"]
    alone, floor_s = rivals([commands], task.copy("alone"), one.model.opening), model_seconds(one.provider.bill) + LEAST_SUITES * suite_s
    return {**with_ratios(ours, alone), "suite_s": round(suite_s, 1), "floor_s": round(floor_s), "times_faster_at_floor": round(alone["seconds"] / floor_s, 1)}


def measure(options: argparse.Namespace, folder: Path) -> Figures:
    task = make_task(options, folder / "base")
    faults = draw_faults(task, options) if options.faults else {}
    with contestant(task, [npm_agents() / "node_modules/.bin/claude"] if options.claude_code else [], has_server=False) as one:
        one.model.faults, one.model.tests_of, one.provider.rates = faults, options.tests_of, options.rates
        ours = sweep(one)
    return {"ez": ours, "faults": list(faults)} if faults else against_one_agent(one, ours)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("clone", type=Path)
    parser.add_argument("commit")
    parser.add_argument("sentence")
    parser.add_argument("--each", required=True, help="its lines begin with paths; it may read the items from items.txt")
    parser.add_argument("--prepare", default="true", help="runs in the base before its commit, such as to install packages")
    parser.add_argument("--suite", default="", help="for the one agent; ez finds its own checks")
    parser.add_argument("--faults", type=int, default=0, help="how many edits at first compile and break a test")
    parser.add_argument("--seed", type=int, default=1, help="of the faults")
    parser.add_argument("--compiles", default="", help="passes if FILE compiles")
    parser.add_argument("--tests-of", default="", help="runs the tests of FILE")
    parser.add_argument("--claude-code", action="store_true", help="installs it, and puts it on ez's PATH")
    parser.add_argument("--rates", type=lambda text: Rates(*map(int, text.split(","))), default=Rates(),
                        help="requests, input tokens and output tokens a minute, for each model")
    parser.add_argument("--keep", action="store_true", help="leave the temporary folder")
    options = parser.parse_args()
    if not (options.compiles and options.tests_of if options.faults else options.suite):
        parser.error("give --suite, or --faults with --compiles and --tests-of")
    folder = Path(tempfile.mkdtemp(prefix="ez-migration-"))
    try:
        print(json.dumps(measure(options, folder)))
    finally:
        if not options.keep:
            shutil.rmtree(folder, ignore_errors=True)


if __name__ == "__main__":
    main()
