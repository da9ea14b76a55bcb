#!/usr/bin/env python3
"""Replays real commits, each as it is and with its new tests weakened, and counts those in which ez finds a gap.

FOLDER holds clones with the names in CHECKS, which are only read. --tools is a virtual environment with pytest, pyyaml, pytz,
wcwidth and mock, into which `npm install --prefix` has put tape 5, mocha 3, chai 3 and what the tests of qs require.
Of each clone the newest commits are taken that change code,
add an assertion, and pass their check in both forms. The seed picks one way to weaken each:

  dropped    no new assertion runs
  unchecked  the new assertions call the code, and ignore its result
  half       the new assertions of half of the tests (rounded up) do not run
"""
import argparse
import ast
import json
import random
import re
import statistics
import sys
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import dataclass
from itertools import islice
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "tests/e2e"))
from harness import Problem, Sandbox, Server, git, make_repository, wait_until

PYTEST = "{tools}/bin/python -m pytest -q -c /dev/null --rootdir . --assert=plain --tb=line -p no:cacheprovider"
CHECKS = {
    "minimist": "{tools}/node_modules/.bin/tape test/*.js",  # minimistjs/minimist
    "mustache.js": "{tools}/node_modules/.bin/_mocha -R dot $(ls test/*[-_]test.js | grep -v cli)",  # janl/mustache.js
    "parse": PYTEST,  # r1chardj0n3s/parse
    "schema": PYTEST + " test_schema.py",  # keleshev/schema
    "cachetools": "PYTHONPATH=src {tools}/bin/python -m unittest",  # tkem/cachetools
    "tinydb": PYTEST + " tests",  # msiemens/tinydb
    "qs": "{tools}/node_modules/.bin/tape test/parse.js test/stringify.js test/utils.js",  # ljharb/qs
    "toolz": PYTEST + " toolz/tests/test_*toolz.py",  # pytoolz/toolz
    "schedule": "{tools}/bin/python -m unittest",  # dbader/schedule
    "sqlparse": PYTEST + " tests --ignore tests/test_cli.py --ignore tests/test_dos_prevention.py",  # andialbrecht/sqlparse
    "sample": "python3 -m unittest",  # made here, to try this program
}
WAYS = ("dropped", "unchecked", "half")
TEST = re.compile(r"(^|/)test")


@dataclass
class Assertion:
    path: str
    test: int
    span: tuple[int, int]  # in bytes
    dropped: str
    unchecked: str


def python_assertions(path: str, text: bytes) -> Iterator[tuple[range, Assertion]]:
    starts = [0, 0, *(found.end() for found in re.finditer(b"\n", text))]

    def within(parent: ast.AST, test: int) -> Iterator[tuple[range, Assertion]]:
        for node in ast.iter_child_nodes(parent):
            if isinstance(node, ast.Assert):
                unchecked = f"({ast.unparse(node.test)})"
            elif isinstance(node, ast.Expr) and (call := re.match(r"self\.assert\w*", ast.unparse(node))):
                unchecked = "(lambda *a, **k: 0)" + call.string[call.end():]
            elif isinstance(node, ast.With) and re.search(r"(?i)raises|warns|^SE$", ast.unparse(node.items[0])):
                unchecked = "pass"
            else:
                yield from within(node, test or (node.lineno if isinstance(node, ast.FunctionDef) else 0))
                continue
            span = starts[node.lineno] + node.col_offset, starts[node.end_lineno] + node.end_col_offset
            yield range(node.lineno, node.end_lineno + 1), Assertion(path, test, span, "pass", unchecked)
    try:
        yield from within(ast.parse(text), 0)
    except SyntaxError:
        return


def script_assertions(path: str, text: bytes) -> Iterator[tuple[range, Assertion]]:
    for found in re.finditer(rb"(?m)^[ \t]*((s?t|assert)\.(?!end|plan|test|teardown)\w+\()(?s:.*?)\);?$", text):
        before, counted = text[:found.start()], found[2].decode() + ".ok(true), "  # tape counts its assertions
        line, test = before.count(b"\n") + 1, len(re.findall(rb"\b(?:it|test)\(", before))
        yield (range(line, line + found[0].count(b"\n") + 1),
               Assertion(path, test, found.span(1), f"{counted}false && {found[1].decode()}", counted + "Array.of("))


def weaken(clone: Path, tests: list[str], chance: random.Random) -> str:
    """Edits the checked-out commit. The way that was chosen; empty when it has no new assertion."""
    new = []
    for path in tests:
        added = {int(first) + i for first, count in re.findall(r"(?m)^@@ \S+ \+(\d+),?(\d*)", git(clone, "diff", "-wU0", "HEAD^", "--", path))
                 for i in range(int(count or 1))}
        read = python_assertions if path.endswith(".py") else script_assertions
        new += [one for lines, one in read(path, (clone / path).read_bytes()) if added.intersection(lines)]
    way = chance.choice(WAYS)
    chosen = sorted({(one.path, one.test) for one in new})
    if way == "half":
        chosen = chance.sample(chosen, (len(chosen) + 1) // 2)
    for one in sorted(new, key=lambda one: one.span, reverse=True):
        if (one.path, one.test) in chosen:
            text = (clone / one.path).read_bytes()
            (clone / one.path).write_bytes(text[:one.span[0]] + (one.unchecked if way == "unchecked" else one.dropped).encode() + text[one.span[1]:])
    return way if new else ""


def evidence_of(server: Server, clone: Path, options: argparse.Namespace) -> dict | None:
    """Of a task that makes the clone's working tree out of its commit's parent."""
    patch, name = clone.parent / "patches" / clone.name, clone.name.replace(".", "-")
    git(clone, "diff", "--binary", f"--output={patch}", "HEAD^")
    git(clone, "branch", "-f", "parent-of-the-commit", "HEAD^")
    server.register(json.dumps({"name": name, "repository": str(clone), "base": "parent-of-the-commit", "environment": "none", "tasks": [{
        "id": "work", "run": f"git apply --whitespace=nowarn {patch}", "verify": CHECKS[clone.name].format(tools=options.tools),
        "env": {"NODE_PATH": f"{options.tools}/node_modules"}, "protect": ["!*"], "proof": options.proof,
        "on_failure": "fail", "retry": {"max_attempts": 1}}]}))
    run = server.start_run(name)

    def judged() -> dict | None:
        task = server.run(run)["tasks"][0]
        return task if task.get("evidence") or task["state"] in ("succeeded", "failed", "conflict") else None
    task = wait_until(judged, f"the verdict of {run}", 1800, pause_s=0.4)
    with suppress(Problem):  # it may have ended
        server.call("POST", f"/v1/runs/{run}/cancel", {})
    return task.get("evidence") if task["state"] != "failed" else None


def pairs_of(server: Server, clone: Path, options: argparse.Namespace) -> Iterator[dict]:
    for entry in git(clone, "log", "--min-parents=1", "--no-merges", "--diff-filter=AM", "--name-only", "--format=%x00%H").split("\0")[1:]:
        commit, *paths = entry.split("\n")
        programs = [path for path in paths if path.endswith((".py", ".js")) and path != "setup.py"]
        tests = [path for path in programs if TEST.search(path)]
        if not 0 < len(tests) < len(programs):
            continue
        git(clone, "checkout", "-qf", commit)
        way = weaken(clone, tests, random.Random(f"{options.seed} {commit}"))
        weakened = way and evidence_of(server, clone, options)
        git(clone, "checkout", "-qf", commit)
        if whole := weakened and evidence_of(server, clone, options):
            pair = {"repository": clone.name, "commit": commit[:10], "way": way, **{
                form: {"red_before": evidence["red_before"], "process_ms": evidence["runs"][0]["duration_ms"], **evidence.get("hunks", {}),
                       "without_assertion": len(evidence.get("tests_without_assertion", []))}
                for form, evidence in (("whole", whole), ("weakened", weakened))}}
            if options.verbose:
                print(json.dumps(pair) + "\n", end="", flush=True)
            yield pair


def report(pairs: list[dict]) -> None:
    groups = {name: [pair for pair in pairs if name in (pair["repository"], pair["way"], "all")] for name in (*CHECKS, *WAYS, "all")}
    for name, group in groups.items():
        figures = {"of": name, "commits": len(group)}
        for form in ("weakened", "whole"):
            figures[f"{form}_flagged"] = sum(pair[form].get("untested", 0) + pair[form]["without_assertion"] > 0 for pair in group)
            figures[f"{form}_by_hunks"] = sum(pair[form].get("untested", 0) > 0 for pair in group)
            figures[f"{form}_not_red_before"] = sum(not pair[form]["red_before"] for pair in group)
        if group:
            print(json.dumps(figures))
    measured = [pair[form] for pair in pairs for form in ("whole", "weakened") if "total" in pair[form]]
    times = [one["duration_ms"] / one["check_ms"] for one in measured]
    print(json.dumps({"added_checks_mean": round(statistics.mean(times), 2), "added_checks_most": round(max(times), 2),
                      **{f"whole_hunks_{key}": sum(pair["whole"].get(key, 0) for pair in pairs)
                         for key in ("tested", "untested", "unknown", "untried")}}))


def write_sample(clone: Path) -> None:
    make_repository(clone)
    for number in (1, 2):
        (clone / "sample.py").write_text(f"def number():\n    return {number}\n")
        (clone / "test_sample.py").write_text("import unittest\nimport sample\nclass Sample(unittest.TestCase):\n"
                                              f"    def test_number(self):\n        assert sample.number() == {number}\n")
        git(clone, "add", "-A")
        git(clone, "commit", "-qm", f"return {number}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("folder", type=Path)
    parser.add_argument("names", nargs="+", choices=CHECKS)
    parser.add_argument("--commits", type=int, default=21, help="of each clone")
    parser.add_argument("--tools", default="")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--proof", default="green", choices=("green", "strong"))
    parser.add_argument("--slots", type=int, default=1, help="of the worker; as many clones are replayed at once")
    parser.add_argument("--verbose", action="store_true", help="print each commit")
    options = parser.parse_args()
    box = Sandbox()
    (box.root / "patches").mkdir()
    server = Server(box.data, agents=options.slots, extra=["--show", f"{box.root}/patches,{options.tools}".rstrip(",")])

    def replay(name: str) -> list[dict]:
        if name == "sample":
            write_sample(box.root / name)
        else:
            git(box.root, "clone", "-q", str(options.folder.resolve() / name))
        return list(islice(pairs_of(server, box.root / name, options), options.commits))
    try:
        server.start()
        with ThreadPoolExecutor(options.slots) as pool:
            report([pair for pairs in pool.map(replay, options.names) for pair in pairs])
    finally:
        server.stop()
        box.close()


if __name__ == "__main__":
    main()
