"""One table of changes goes to every entrance. Authors of equal trust get equal outcomes."""
import json
import os
import re
import subprocess
import sys
import unittest
from base64 import b64encode
from typing import NamedTuple

from entrance_case import ADDS_FEE, AUTHOR, BREAKS_TOTAL, CHECK, SKIPS_TOTAL, EntranceCase, asked, writes_function, writes_test
from gitea import PASSWORD, Gitea
from harness import ROOT, ez, git
from jira_stand_in import JiraCloud
from mcp_stdio import connect


class Change(NamedTuple):
    script: str
    outcome: str
    in_workflow: str  # the outcome in a written workflow, which runs only its `verify`
    lands: bool  # as a person's own commit


CHANGES = {
    "good": Change(ADDS_FEE, "checked", "checked", True),
    "breaks a test": Change(BREAKS_TOTAL, "failed", "failed", False),
    "breaks the build": Change("echo 'FEE = (2' > fee.py", "failed", "checked", False),
    "its test never runs": Change(f"{writes_function('fee', 3)}; mkdir tests; {writes_test('tests/test_fee.py', 'fee.fee()', 2)}",
                                  "partly_checked", "checked", True),
    "skips the test that it breaks": Change(f"{BREAKS_TOTAL}; {SKIPS_TOTAL}", "needs_review", "needs_review", True),
}


# An entrance takes a change, and returns what became of it as fields of Change.

def by_do(case, script):
    return case.outcome_of(lambda: case.in_clone("do", asked(script), *AUTHOR, "--detach"))


def by_renamed_saved_job(case, script):
    file = case.box.root / "saved.yaml"
    if not file.exists():
        case.finished_job("touch PLACEHOLDER", "--save", str(file))
    text, renamed = re.subn(r'(?m)^name: "?do"?$', "name: mine", file.read_text())
    case.assertEqual(renamed, 1)
    case.server.register(text.replace("touch PLACEHOLDER", f"echo {b64encode(script.encode()).decode()} | base64 -d | bash"))
    return case.outcome_of(lambda: case.server.start_run("mine", {"repo": str(case.clone)}))


def by_api(case, script):
    body = {"repository": str(case.clone), "agent": "author", "review": False, "tasks": [{"prompt": asked(script)}]}
    return case.outcome_of(lambda: case.server.call("POST", "/v1/jobs", body))


def by_console(case, script):
    sys.path.insert(0, str(ROOT / "tests/console"))
    from tools import node_packages
    from world import chromium
    if chromium() is None:
        case.skipTest("Chromium is not installed")
    told = {"url": case.server.url, "token": (case.box.data / "token").read_text().strip(), "packages": str(node_packages()), "chromium": chromium()}
    command = ["node", ROOT / "tests/console/entrance.mjs", case.clone, asked(script)]
    return case.outcome_of(lambda: subprocess.run(command, env={**os.environ, "EZ_CONSOLE": json.dumps(told)}, timeout=300, check=True))


def by_mcp(case, script):
    return case.outcome_of(lambda: case.mcp.call("start", prompt=asked(script), agent="author", review=False))


def by_issue(case, script):
    [label] = case.forge.call("GET", "~/labels")
    return case.outcome_of(lambda: case.forge.call("POST", "~/issues", {"title": "Shop", "body": asked(script), "labels": [label["id"]]}))


def by_ticket(case, script):
    return case.outcome_of(lambda: case.tracker.file("bob", asked(script), labels=["ez"]))


def by_review(case, script):
    return {"outcome": case.in_clone("review", "main.." + case.commit("main", script), "--no-review")["verdict"]["outcome"]}


def by_mcp_review(case, script):
    return case.outcome_of(lambda: case.mcp.call("review", target="main.." + case.commit("main", script), probes=False))


def by_push(case, script):
    commit = case.push(case.propose("echo Notes > NOTES.md"), script)
    status = case.status_of(commit)
    if asked_for := re.search("comment (/ez dismiss .*)", status["description"]):
        case.assertEqual(status["status"], "failure")
        case.forge.call("POST", f"~/issues/{case.task('pr-open')['output']['requests'][0]['number']}/comments", {"body": asked_for[1]})
        status = case.until(lambda: (now := case.status_of(commit))["status"] == "success" and now)
    case.ez("cancel", case.run_id)
    return {"outcome": case.verdict(status["target_url"].rpartition("/")[2])["outcome"], "lands": status["status"] == "success"}


def by_apply(case, script):
    job = case.finished_job("echo Notes > NOTES.md")
    git(case.clone, "branch", "-f", job["branch"], case.commit(job["branch"], script))
    done = ez("apply", job["id"], data=case.box.data, cwd=case.clone)
    lands = (case.clone / "NOTES.md").exists()
    git(case.clone, "reset", "-q", "--hard", case.main)
    case.assertEqual(done.returncode, 0 if lands else 1, done.stdout + done.stderr)
    return {"lands": lands}


def by_written_workflow(case, script):
    task = {"id": "change", "agent": {"type": "author"}, "prompt": asked(script), "verify": CHECK, "retry": {"max_attempts": 1}}
    case.server.register(json.dumps({"name": "written", "repository": str(case.clone), "tasks": [task]}))
    return {"in_workflow": case.outcome_of(lambda: case.server.start_run("written"))["outcome"]}


ENTRANCES = [by_do, by_renamed_saved_job, by_api, by_console, by_mcp, by_issue, by_ticket, by_review, by_mcp_review, by_push,
             by_apply, by_written_workflow]


class EntrancesTest(EntranceCase):
    def setUp(self):
        super().setUp()
        forge = Gitea(self.box.root / "gitea")
        self.addCleanup(forge.process.stop)
        forge.start()
        self.tracker = JiraCloud()
        self.addCleanup(self.tracker.close)
        (self.box.data / "ticket-token").write_text(self.tracker.token)
        self.up(forge, {"tickets": {**self.tracker.settings(), "token_file": "ticket-token", "poll": "1s"}}, poll="1s")
        clone, remote = self.box.root / "clone", forge.address.replace("://", f"://ada:{PASSWORD}@") + ".git"
        git(self.box.root, "clone", "-q", remote, str(clone))
        git(clone, "remote", "set-url", "origin", forge.address + ".git")
        self.add_project(clone, remote)

    def outcome_of(self, start):
        """Of the run that `start` causes, which then ends."""
        def runs():
            return {run["id"] for run in self.server.call("GET", "/v1/runs?limit=200")["items"]}

        known = runs()
        start()
        [run] = self.until(lambda: runs() - known)
        outcome = self.verdict(run)["outcome"]
        ez("cancel", run, data=self.box.data)
        return {"outcome": outcome}

    def status_of(self, commit, repository="~"):
        def final():
            return [one for one in self.forge.call("GET", f"{repository}/commits/{commit}/status")["statuses"] or [] if one["status"] != "pending"]

        [status] = self.until(final)
        self.assertEqual(status["context"], "ez/change")
        return status

    def test_each_change_fares_alike_at_every_entrance(self):
        self.in_clone("forge", "watch", *AUTHOR)
        self.in_clone("tracker", "watch", self.tracker.address, *AUTHOR)
        self.mcp = connect(self, self.box.data, self.clone)
        self.mcp.initialize()
        for entrance in ENTRANCES:
            for name, change in CHANGES.items():
                with self.subTest(entrance=entrance.__name__, change=name):
                    found = entrance(self, change.script)
                    self.assertEqual(found, {field: getattr(change, field) for field in found})

    def test_pushes_are_checked_after_the_run_of_a_job_has_ended(self):
        self.run_id = self.finished_job(ADDS_FEE, "--pr")["id"]
        branch = self.task("pr-open")["output"]["branch"]
        commit = self.push(branch, BREAKS_TOTAL)
        self.assertEqual(self.status_of(commit)["status"], "failure")
        told = self.forge.call("GET", f"~/commits/{commit}/statuses")
        self.assertEqual([one["status"] for one in sorted(told, key=lambda one: one["id"])], ["pending", "failure"])
        self.server.stop()
        commit = self.push(branch, SKIPS_TOTAL)
        self.server.start()
        self.assertIn(f"comment /ez dismiss {commit[:12]}", self.status_of(commit)["description"])
        self.forge.call("POST", "~/issues/1/comments", {"body": f"/ez dismiss {commit}"}, "mallory")
        self.forge.call("POST", "~/issues/1/comments", {"body": "/ez dismiss 0123456789ab"}, "bot")
        self.forge.call("POST", "~/issues/1/comments", {"body": f"/ez dismiss {commit}"})
        self.assertEqual(self.until(lambda: re.search("accepted by (.*)", self.status_of(commit)["description"]))[1], "ada")

    def test_a_push_to_a_fork_needs_a_decision_where_an_agent_would(self):
        fork = self.forge.call("POST", "~/forks", {"name": "app"}, "bot")
        git(self.clone, "remote", "set-url", "origin", fork["clone_url"])
        self.remote = self.remote.replace("/ada/app", "/bot/app")
        branch = self.propose(ADDS_FEE)
        status = self.status_of(self.push(branch, f"{BREAKS_TOTAL}; {SKIPS_TOTAL}"))
        self.assertEqual(status["status"], "failure")
        self.assertIn("Needs review: skipped test (", status["description"])
        self.assertEqual(self.status_of(self.push(branch, "git revert -n HEAD"))["status"], "success")
        self.assertEqual(self.task("pr-review-1")["state"], "signal")
        self.push(branch, BREAKS_TOTAL)
        self.assertIn("test_total fails", self.reaches("pr-review-1", "succeeded")["output"]["work"]["pr-revise-1"])


if __name__ == "__main__":
    unittest.main()
