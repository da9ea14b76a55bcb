"""Deciding on flagged work at the console, with a real check, probe and forge. The tests are in findings.test.mjs."""
import json
import os
import subprocess
import unittest
from pathlib import Path

from tools import node_packages
from world import HOSTILE, chromium

from forge_case import ForgeCase  # isort: skip  (world puts its folder on the path)
from github_stand_in import GitHub  # isort: skip
from harness import Server, git  # isort: skip
from scripted_agents import answers  # isort: skip

PROJECT = {
    "shop.py": "def mean(xs):\n    return sum(xs) / len(xs) if xs else 0\n",
    "report.py": "import shop\n\ndef empty():\n    return shop.mean([])\n",
    "a_test.py": "import unittest, shop\nclass T(unittest.TestCase):\n    def test_one(self):\n        self.assertEqual(shop.mean([2]), 2)\n"
                 "    def test_half(self):\n        self.assertEqual(shop.mean([1, 2]), 1.5)\n"}
AUTHOR = r"""
printf 'def mean(xs):\n    return round(sum(xs) / len(xs))\n' > shop.py
sed -i '/test_half/,$d' a_test.py
seq 100 > CHANGES.md
if grep -q 'Say why' "$0"; then echo '# Prices are whole.' >> shop.py; fi
echo 'Means are rounded.'
"""
REVIEWER = answers({
    "summary": f"**Bold** {HOSTILE}", "notes": [{"file": "report.py", "line": 4, "text": "This calls it too."}],
    "probes": [{"file": "shop.py", "line": 2, "claim": f"An empty list fails. {HOSTILE}", "script": "python3 -BSc 'import shop; print(\"got\", shop.mean([]))'"}]})


class Findings(ForgeCase):
    def test_a_person_decides(self) -> None:
        packages = node_packages()  # skips early
        if chromium() is None:
            self.skipTest("Chromium is not installed")
        self.forge = self.stand_in(GitHub)
        for name, text in PROJECT.items():
            (self.forge.clone / name).write_text(text)
        git(self.forge.clone, "add", "-A")
        git(self.forge.clone, "commit", "-qm", "A shop")
        git(self.forge.clone, "push", "-q", str(self.forge.bare), "main")
        types = {name: {"runner": "cli", "models": [name], "limits": {"checks": 0}, "cli": {"events": "text", "command": ["bash", "-ec", script, "{prompt_file}"]}}
                 for name, script in (("author", AUTHOR), ("other", REVIEWER))}
        (self.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": types}))
        (self.box.data / "forges.yaml").write_text(json.dumps({"forges": {"main": self.settings(self.forge)}}))
        self.server = Server(self.box.data, agents=2, extra=["--agent-types", "exec,author,other"]).start()
        self.addCleanup(self.server.stop)
        self.start([{"id": "change", "agent": {"type": "author"}, "prompt": "Round every mean.", "verify": "python3 -B -m unittest a_test",
                     "review": {"probes": True, "agents": ["other"], "rounds": 1}}], publish=None)
        self.reaches("change", "conflict")
        told = {"url": self.server.url, "token": (self.box.data / "token").read_text().strip(), "run": self.run_id,
                "repository": str(self.forge.clone), "packages": str(packages), "chromium": chromium()}
        done = subprocess.run(["node", "--test-reporter=spec", str(Path(__file__).with_name("findings.test.mjs"))], stdin=subprocess.DEVNULL,
                              env={**os.environ, "EZ_CONSOLE": json.dumps(told)}, timeout=900)
        self.assertEqual(done.returncode, 0, "the output above names the tests that failed")
        self.assertIn("Prices are whole", (self.forge.clone / "shop.py").read_text())
        self.assertEqual(len(self.forge.requests), 1)


if __name__ == "__main__":
    unittest.main()
