"""Runs tests on a tree, in a sandbox and apart from any goal."""
import json
import shlex
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple

from harness import Server, ez, wait_until
from public_work import PATIENCE_S, folders_of

TOOLS = Path(__file__).resolve().parent


class Report(NamedTuple):
    outcomes: dict[str, str]  # passed, failed or skipped, by test
    lines: dict[str, str]  # a test that ran it, by FILE:NUMBER

    def named(self, outcome: str) -> list[str]:
        return [name for name, found in self.outcomes.items() if found == outcome]

    def among(self, names: list[str]) -> "Report":
        """Only those tests; one that has not run has failed."""
        return Report({name: self.outcomes.get(name, "failed") for name in names}, self.lines)


def shown_for(python: Path) -> set[Path]:
    """The folders that run_tests.py needs. Ends the program if that interpreter cannot run it."""
    if not python.is_file() or subprocess.run([python, "-c", "import pytest"], capture_output=True).returncode:
        sys.exit(f"{python} cannot import pytest; name an interpreter that can with --python (PYTHON= for make)")
    return {TOOLS, *folders_of(python)}


def test_command(python: Path, module: Path, *options: str | Path) -> str:
    return shlex.join(map(str, [python, TOOLS / "run_tests.py", module, *options]))


def judge(server: Server, command: str, repository: Path | None = None, installs: bool = False, limit_s: int = PATIENCE_S // 2) -> Report:
    """`command` takes --report, as a test_command() does. With `installs`, the repository's own dependencies are installed first."""
    task = {"id": "tests", "run": f'{command} --report "$EZ_OUTPUT" || test -s "$EZ_OUTPUT"', "retry": {"max_attempts": 1},
            "timeout": {"start_to_close": f"{limit_s}s"}}
    workflow: dict[str, object] = {"name": "judge", "tasks": [task]}
    if repository:
        workflow |= {"repository": str(repository), "tasks": [{**task, "workspace": "read"}], **({} if installs else {"environment": "none"})}
    server.register(json.dumps(workflow))
    run = server.start_run("judge")
    wait_until(lambda: server.run(run)["finished_at"], f"the end of {run}", 2 * limit_s, 0.2)
    view = server.call("GET", f"/v1/runs/{run}/tasks/tests")
    output = server.call("GET", f"/v1/artifacts/{view['output_sha256']}") if view["output_sha256"] else view["output"]  # a large one
    report = Report(**json.loads(output) if isinstance(output, bytes) else output) if output else Report({}, {})
    if not report.outcomes:
        print(f"no test has run:\n{ez('logs', run, 'tests', data=server.data).stdout[-1500:]}", file=sys.stderr)
    return report
