#!/usr/bin/env python3
"""The time from an author's last answer until its job's review has the diff, while the check goes on. EZ_BINARY names the ez."""
import argparse
import json
import statistics
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "tests/e2e"))
from harness import Sandbox, Server, ez, git, make_repository, wait_until  # noqa: E402

# Its last act is to write the time into the change.
AGENT = {"runner": "cli", "cli": {"command": ["bash", "-c", "date +%s.%N > answered", "{prompt_file}"]}}


def delay_of_job(server: Server, repository: Path) -> float:
    started = ez("do", "Change it", "--agent", "mine", "--no-review", "--detach", "--json", "--verify", "test ! -e answered || sleep 600",
                 data=server.data, cwd=repository)
    run = json.loads(started.stdout)["run"]
    wait_until(lambda: server.run(run)["job_progress"]["draft"], "the draft", pause_s=0.02)
    [file] = server.call("GET", f"/v1/runs/{run}/review")["files"]
    delay = time.time() - float(file["patch"].splitlines()[-1])
    server.call("POST", f"/v1/runs/{run}/cancel", {})
    return delay


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--files", type=int, default=10_000)
    parser.add_argument("--jobs", type=int, default=5)
    options = parser.parse_args()
    box = Sandbox()
    box.data.mkdir()
    (box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {"mine": AGENT}}))
    repository = make_repository(box.root / "repo")
    for number in range(options.files):
        (repository / str(number // 100)).mkdir(exist_ok=True)
        (repository / f"{number // 100}/{number}.txt").write_text(f"{number}\n")
    git(repository, "add", "-A")
    git(repository, "commit", "-qm", "Add the files")
    server = Server(box.data, agents=2, extra=["--agent-types", "exec,mine"])
    try:
        server.start()
        delays = [delay_of_job(server, repository) for _ in range(options.jobs)]
    finally:
        server.stop()
        box.close()
    print(json.dumps({"median_s": round(statistics.median(delays), 2), "longest_s": round(max(delays), 2)}))


if __name__ == "__main__":
    main()
