#!/usr/bin/env python3
"""What a fix with a new test costs in `ez do`, in runs of a slow suite, with and without an old failure; and what the baseline of a
second `ez do` on the same commit costs. Each test waits, and counts itself in a pipe; the agent takes no time. EZ_BINARY names the ez."""
import argparse
import json
import os
import subprocess
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "tests/e2e"))
from harness import EZ, Sandbox, ez, git, make_repository  # noqa: E402

TESTS_OF_FILE = 4
FIX = """grep -q "Explain the total" "$0" && echo EZ-OUTCOME: answered && exit
sed -i 's/return sum(prices)/return round(sum(prices), 2)/' part0.py
printf '    def test_cents(self):\\n        self.assertEqual(part0.total([0.1, 0.2]), 0.3)\\n' >> test_part0.py
"""


def write_project(repository: Path, pipe: Path, files: int, seconds: float, old_failure: bool) -> None:
    (repository / ".gitignore").write_text("__pycache__\n")
    for number in range(files):
        part, function = f"part{number}", f"total{number or ''}"
        (repository / f"{part}.py").write_text(f"def {function}(prices):\n    return sum(prices)\n")
        text = f"import time, unittest, {part}\nclass Part(unittest.TestCase):\n"
        text += f"    def setUp(self):\n        time.sleep({seconds / files / TESTS_OF_FILE})\n"
        text += f"        with open('{pipe}', 'w') as pipe:\n            pipe.write('.')\n"
        for test in range(TESTS_OF_FILE):
            expected = -1 if old_failure and (number, test) == (1, 0) else test
            text += f"    def test_sum{test}(self):\n        self.assertEqual({part}.{function}([{test}]), {expected})\n"
        (repository / f"test_{part}.py").write_text(text)
    git(repository, "add", "-A")
    git(repository, "commit", "-qm", "Add the project")


def tests_counted(reader: int) -> int:
    return len(os.read(reader, 1 << 16))


def timed_do(box: Sandbox, repository: Path, sentence: str) -> tuple[float, float]:
    """Seconds until the baseline has ended, and after that. Each call has a server of its own."""
    began, baseline, said = time.monotonic(), 0.0, ""
    # The agent waits for the whole baseline, so that the two times can be told apart.
    variables = {**os.environ, "EZ_DATA": str(box.data), "HOME": str(box.root / "home"), "EZ_BASELINE_START": "1h"}
    with subprocess.Popen([EZ, "do", sentence, "--plain", "--show", str(box.root / "shown")], cwd=repository,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                          stdin=subprocess.DEVNULL, env=variables) as process:
        for line in process.stdout or ():
            said += line
            if "baseline succeeded" in line:
                baseline = time.monotonic()
    if not baseline:
        sys.exit(said)
    return baseline - began, time.monotonic() - baseline


def measure(files: int, seconds: float, old_failure: bool) -> dict[str, float]:
    box = Sandbox()
    pipe = box.root / "shown/count"
    pipe.parent.mkdir()
    os.mkfifo(pipe)
    reader = os.open(pipe, os.O_RDONLY | os.O_NONBLOCK)
    try:
        box.data.mkdir()
        agent = {"runner": "cli", "cli": {"command": ["sh", "-c", FIX, "{prompt_file}"]}}
        (box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {"instant": agent}}))
        repository = make_repository(box.root / "repo")
        write_project(repository, pipe, files, seconds, old_failure)
        after = timed_do(box, repository, "Round the total")[1]
        suites = tests_counted(reader) / (files * TESTS_OF_FILE) - 1
        second = timed_do(box, repository, "Explain the total")[0]
        run = json.loads(ez("show", "r1", "--json", data=box.data).stdout)
        evidence = next(task["evidence"] for task in run["tasks"] if task["id"] == "change")
        found = (run["state"], evidence["red_before"], evidence["tests"]["old_failure_count"])
        if found != ("succeeded", True, int(old_failure)) or "protected" not in [one["tree"] for one in evidence["runs"]]:
            sys.exit(f"evidence is missing: {run}")
        return {"suites_after_baseline": round(suites, 2), "after_baseline_s": round(after, 1),
                "second_baseline_tests": tests_counted(reader), "second_baseline_s": round(second, 1)}
    finally:
        os.close(reader)
        ez("down", data=box.data)
        box.close()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--files", type=int, default=30)
    parser.add_argument("--seconds", type=float, default=60, help="of the whole suite")
    options = parser.parse_args()
    green, red = (measure(options.files, options.seconds, old_failure) for old_failure in (False, True))
    print(json.dumps({**vars(options), **green, **{f"old_failure_{name}": value for name, value in red.items()}}))


if __name__ == "__main__":
    main()
