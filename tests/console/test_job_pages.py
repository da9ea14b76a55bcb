"""A day of jobs at the console, from an empty server on. The tests are in jobs.test.mjs."""
import json
import os
import subprocess
import unittest
from pathlib import Path

from world import chromium

import browser_tools  # isort: skip  (world puts its folder on the path)
from harness import EZ, Server  # isort: skip
from scripted_agents import answers  # isort: skip
from test_do import DoCase  # isort: skip

# It runs the last DO[...] of its request and messages, and knows how to fix the reviewer's finding.
AUTHOR = r"""
asked=$(sed '/Records of other tasks/,$d' "$0")
if [[ $asked == *'Fix a finding'* ]]; then
  echo 'def mean(xs): return round(sum(xs) / len(xs)) if xs else 0' > mean.py
  printf 'import unittest, mean\nclass T(unittest.TestCase):\n    def test_empty(self):\n        self.assertEqual(mean.mean([]), 0)\n' > test_mean.py
fi
eval "$(sed -n 's/.*DO\[\(.*\)\].*/\1/p' <<< "$asked" | tail -n1)"
printf 'Change the shop\n\nNot done: refunds.\n'
"""
REVIEWER = answers({"summary": "I tried an empty list.", "probes": [
    {"file": "mean.py", "line": 1, "claim": "An empty list fails.", "script": "python3 -BSc 'import mean; print(\"got\", mean.mean([]))'"}]})
PASSWORD = "four plain words here"


class Jobs(DoCase):
    def test_jobs_are_started_steered_and_applied(self) -> None:
        packages = Path(browser_tools.shown().partition(",")[0]).parent  # the demo's, which have Playwright and axe too
        self.commit({"pay/card.py": "FEE = round(price * 3, 2)\n", "mean.py": "def mean(xs): return sum(xs) / len(xs) if xs else 0\n"})
        types = {name: {"runner": "cli", "models": [name], "limits": {"checks": 0}, "cli": {"events": "text", "command": ["bash", "-ec", script, "{prompt_file}"]}}
                 for name, script in (("author", AUTHOR), ("other", REVIEWER))}
        (self.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": types}))
        shared = self.box.root / "shared"
        shared.mkdir()
        server = Server(self.box.data, agents=3, extra=["--agent-types", "exec,author,other", "--show", str(shared)]).start()
        self.addCleanup(server.stop)
        told = {"url": server.url, "token": (self.box.data / "token").read_text().strip(), "packages": str(packages), "chromium": chromium(),
                "ez": EZ, "data": str(self.box.data), "folder": str(self.repository), "hold": str(shared / "hold"), "password": PASSWORD}
        only = "--test-name-pattern=" + os.environ.get("EZ_CONSOLE_TESTS", ".")
        done = subprocess.run(["node", "--test-reporter=spec", only, str(Path(__file__).with_name("jobs.test.mjs"))], stdin=subprocess.DEVNULL,
                              env={**os.environ, "EZ_CONSOLE": json.dumps(told)}, timeout=900)
        self.assertEqual(done.returncode, 0, "the output above names the tests that failed")


if __name__ == "__main__":
    unittest.main()
