"""Runs the hidden tests, without a sandbox. A tree is right if it passes every test that the reference solution passes."""
import re
import subprocess
from pathlib import Path
from typing import NamedTuple

from .cases import Case, Json, apply_patch, digest, git, load, save

TIMEOUT_S = 300


class TestRun(NamedTuple):
    passed: set[str]
    failed: set[str]
    output: str


def run_tests(python: Path, checkout: Path, arguments: list[str]) -> TestRun:
    """Names test functions, because the ids of their parameters may differ between runs."""
    variables = {"PATH": f"{python.parent}:/usr/bin:/bin", "PYTHONPATH": f"{checkout}/src:{checkout}", "LANG": "C.UTF-8", "HOME": str(checkout)}
    command = [str(python), "-m", "pytest", "-q", "-rpfE", "--tb=auto", "--continue-on-collection-errors", *arguments]
    try:
        output = subprocess.run(command, cwd=checkout, env=variables, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                                text=True, errors="replace", timeout=TIMEOUT_S).stdout
    except subprocess.TimeoutExpired:
        output = f"The tests did not end in {TIMEOUT_S} s."
    passed, failed = (set(re.findall(rf"(?m)^(?:{words}) (tests/[^\s\[]+)", output)) for words in ("PASSED", "FAILED|ERROR"))
    return TestRun(passed - failed, failed, re.sub(r"(?m)^PASSED .*\n", "", output))


def run_hidden(case: Case, patch: str, suite: Json) -> TestRun:
    """The patch's own changes to the tests are undone first."""
    with case.tree(patch) as checkout:
        git(checkout, "restore", "--source=HEAD", "--staged", "--worktree", "tests")
        apply_patch(checkout, suite["patch"])
        return run_tests(case.python, checkout, suite["arguments"])


def label(case: Case, patch: Path) -> Json:
    """The result is kept. A test counts as failed only if it fails twice."""
    file = case.sealed.with_suffix("") / f"{digest(patch.read_bytes())}.json"
    if not file.exists():
        failed, output = [], ""
        for suite in load(case.sealed)["suites"]:
            run = run_hidden(case, patch.read_text(), suite)
            missing = set(suite["expected"]) - run.passed
            if missing and (missing := missing - run_hidden(case, patch.read_text(), suite).passed):
                failed += sorted(missing)
                output += run.output
        save(file, {"right": not failed, "failed": failed, "output": output})
    return dict(load(file))
