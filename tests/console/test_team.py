"""A team at the console: runs from issues of a forge, and people with different roles. The tests are in team*.test.mjs."""
import json
import os
import subprocess
import unittest
from pathlib import Path

from tools import node_packages
from world import chromium

from forge_case import ForgeCase  # isort: skip  (world puts its folder on the path)
from github_stand_in import GitHub  # isort: skip

PASSWORD = "four plain words here"
PEOPLE = {"mia": ["maintainer@default", "maintainer@web"], "vic": ["viewer"]}
FOUR_EYES = {"name": "four-eyes", "deny": ["approval.decide"], "when": "resource.started_by == principal.id && principal.id == 'user:mia'"}
SUMMARY = r"## What changed\n\n- Uploads are **retried** three times\n- The pause doubles\n\nOne thing to decide: is 30 s enough?\n\n"
ISSUES = {"merged": "Retry uploads", "closed": "Drop the old importer", "open": "Totals are rounded twice on invoices that have more than one currency"}


class Team(ForgeCase):
    def setUp(self) -> None:
        node_packages()  # skips early
        if chromium() is None:
            self.skipTest("Chromium is not installed")
        super().setUp()
        (self.box.data / "security.yaml").write_text(json.dumps({"policy": {"rules": [FOUR_EYES]}}))
        self.up(self.stand_in(GitHub))
        for name, roles in PEOPLE.items():
            invited = self.server.call("POST", "/v1/accounts", {"kind": "person", "name": name, "roles": roles})
            self.server.call("POST", "/v1/signin/invitation", {"invitation": invited["invitation"], "password": PASSWORD})
        task = {"id": "change", "agent": {"type": "author"}, "verify": "test -s new.txt",
                "prompt": "${{ inputs.wish }}\n" + f"DO[echo new > new.txt; printf '{SUMMARY}']"}
        self.register([task], repository="${{ inputs.repo }}", inputs={"repo": {"type": "git"}, "wish": {"type": "string"}})
        self.ez("trigger", "set", "bugs", "--repository", self.forge.address, "--label", "ez", "--workflow", "change",
                "--input", f"repo={self.forge.clone}", "--input", "wish=${{ event.issue.title }}")
        self.until(lambda: self.trigger("bugs")["watch"].get("looked_at"))
        self.runs = {state: self.from_issue(title, state) for state, title in ISSUES.items()}

    def from_issue(self, title: str, state: str) -> str:
        """A run whose pull request has come to that state."""
        with self.forge.lock:
            self.forge.file_issue("ada", "Please.", "ada", label="ez").title = title
        run = self.until(lambda: self.server.call("GET", "/v1/runs?state=review")["items"])[0]["id"]
        if state != "open":
            self.forge.requests[-1].state = state
            self.server.wait_for_run(run)
        return run

    def browse(self, tests: str) -> None:
        told = {"url": self.server.url, "token": (self.box.data / "token").read_text().strip(), "runs": self.runs, "password": PASSWORD,
                "forge": self.forge.url, "repository": str(self.forge.clone), "packages": str(node_packages()), "chromium": chromium()}
        command = ["node", "--test-reporter=spec", f"--test-name-pattern={os.environ.get('EZ_CONSOLE_TESTS', '.')}", str(Path(__file__).parent / tests)]
        done = subprocess.run(command, stdin=subprocess.DEVNULL, env={**os.environ, "EZ_CONSOLE": json.dumps(told)}, timeout=900)
        self.assertEqual(done.returncode, 0, "the output above names the tests that failed")

    def test_from_issue_to_merge(self) -> None:
        self.browse("team.test.mjs")

    def test_accessibility(self) -> None:
        self.browse("team-access.test.mjs")


if __name__ == "__main__":
    unittest.main()
