"""From an issue to a merged request on a real Gitea. Nothing is polled: its webhooks move everything."""
import base64
import json
import shutil
import subprocess
import unittest

from forge_case import ForgeCase, script, work
from git_host import GitHost
from gitea import Gitea
from harness import ez, git
from repository_case import commit, pointer

CI = b"{name: ci, on: [pull_request], jobs: {test: {runs-on: here, steps: [{run: make}]}}}"


class GiteaTest(ForgeCase):
    def test_from_an_issue_to_a_merged_request(self) -> None:
        forge = Gitea(self.box.root / "gitea")
        self.addCleanup(forge.process.stop)
        forge.start()
        key = self.box.data / "signing"
        subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key], check=True)
        key.chmod(0o660)  # as in a volume with fsGroup
        (self.box.data / "hook").write_text("secret-of-hooks")
        self.up(forge, poll="1h", webhook_secret_file="hook", commits={"author": "Bot <bot@example.test>", "signing_key": "signing"})
        forge.call("POST", "~/hooks", {"type": "gitea", "active": True, "events": ["push", "issues", "pull_request", "status"], "config": {
            "url": self.server.url + "/v1/forges/main/webhook", "content_type": "json", "secret": "secret-of-hooks"}})
        forge.call("POST", "~/contents/.gitea/workflows/ci.yaml", {"content": base64.b64encode(CI).decode()})
        forge.call("POST", "~/labels", {"name": "ez", "color": "#00aabb"})
        forge.call("POST", "~/branch_protections", {"rule_name": "ez/*"})
        self.register([work("one", prompt="${{ inputs.body }}")], inputs={"title": {"type": "string"}, "body": {"type": "string"}}, publish={
            "pull_request": {"title": "${{ inputs.title }}", "labels": ["ez"], "reviewers": ["ada"]}, "co_authors": ["Ada <ada@example.test>"]})
        self.ez("trigger", "set", "bugs", "--repository", forge.address, "--label", "ez", "--workflow", "change",
                "--input", "title=${{ event.issue.title }}", "--input", "body=${{ event.issue.body }}")
        self.ez("trigger", "set", "mine", "--repository", forge.address, "--assignee", "bot", "--workflow", "change", "--when", "event.actor != 'ada'")

        def said(number: int, words: str) -> list[str]:
            return [one["body"] for one in forge.call("GET", f"~/issues/{number}/comments") if one["user"]["login"] == "bot" and words in one["body"]]

        forge.call("POST", "~/issues", {"title": "One is missing", "body": "DO[echo one > one.txt]"}, "mallory")
        forge.call("POST", "~/issues/1/labels", {"labels": ["ez"]})
        forge.call("PATCH", "~/issues/1", {"assignees": ["bot"]})
        self.until(lambda: self.trigger("bugs")["started"] and self.trigger("mine")["skipped"])
        self.run_id = "r1"
        self.assertEqual(self.reaches("pr-open", "paused")["error"]["code"], "REMOTE_REFUSED")
        self.until(lambda: said(1, "protected"))
        forge.call("DELETE", "~/branch_protections/ez%2F*")
        self.ez("retry", "r1")
        self.reaches("pr-review-1", "signal")
        [request] = forge.call("GET", "~/pulls")
        self.assertEqual((request["title"], request["labels"][0]["name"], request["requested_reviewers"][0]["login"]), ("One is missing", "ez", "ada"))
        self.assertIn("one is 42", request["body"])
        statuses = forge.call("GET", f"~/commits/{request['head']['sha']}/status")["statuses"]
        self.assertEqual([one["status"] for one in statuses if one["context"] == "ez/one"], ["success"])
        self.until(lambda: said(1, request["html_url"]))

        forge.call("PATCH", "/admin/users/bot", {"login_name": "bot", "admin": True})  # only owners may list the runs of Actions
        forge.fail_job("DO[echo green >> one.txt]")
        self.reaches("pr-review-2", "signal")
        self.assertIn("DO[echo green", self.task("pr-review-1")["output"]["work"]["pr-revise-1"])
        forge.call("POST", "~/issues/2/comments", {"body": "/ez fix DO[echo no >> one.txt]"}, "mallory")
        forge.call("POST", "~/pulls/2/reviews", {"event": "COMMENT", "comments": [{"path": "one.txt", "new_position": 1, "body": "DO[echo reviewed >> one.txt]"}]})
        self.reaches("pr-review-3", "signal")
        self.until(lambda: any("changed in" in one["body"] for review in forge.call("GET", "~/pulls/2/reviews")
                               for one in forge.call("GET", f"~/pulls/2/reviews/{review['id']}/comments")))
        forge.call("POST", "~/contents/one.txt", {"content": base64.b64encode(b"by hand\n").decode()})
        self.reaches("pr-review-4", "signal")
        self.until(lambda: (now := forge.call("GET", "~/pulls/2"))["mergeable"] and "pr-update-3" in now["body"])
        forge.merge(2, delete_branch_after_merge=True)
        self.succeeds()

        bare = self.box.root / "gitea/data/gitea-repositories/ada/app.git"
        self.assertEqual(git(bare, "show", "main:one.txt"), "one\ngreen\nreviewed\nby hand\n")
        (self.box.root / "signers").write_text("bot@example.test " + key.with_suffix(".pub").read_text())
        commits = git(bare, "-c", f"gpg.ssh.allowedSignersFile={self.box.root}/signers", "log", "--grep=Ez-Run", "main",
                      "--format=%G? %ce %(trailers:key=Co-authored-by,valueonly,separator=)")
        self.assertEqual(set(commits.splitlines()), {"G bot@example.test Ada <ada@example.test>"})
        self.until(lambda: forge.call("GET", "~/issues/1")["state"] == "closed")
        self.assertEqual((len(said(2, "")), len(forge.call("GET", "~/pulls?state=all"))), (0, 1))

    def test_a_fork_that_people_rename_and_push_to(self) -> None:
        forge = Gitea(self.box.root / "gitea")
        self.addCleanup(forge.process.stop)
        forge.start()
        self.up(forge, poll="1s")
        fork = forge.call("POST", "~/forks", {"name": "app"}, "bot")
        self.start([work("one", verify="test -s one.txt; if cat bad.txt; then exit 1; fi")], repository=fork["clone_url"])
        self.reaches("pr-review-1", "signal")
        head = forge.call("GET", "~/pulls/1")["head"]
        self.assertEqual(head["repo"]["full_name"], "bot/app")
        forge.call("PATCH", "/repos/bot/app", {"name": "shop"})
        forge.call("PATCH", "/repos/bot/shop/branches/" + head["ref"], {"name": "better"})
        forge.call("POST", "~/issues/1/comments", {"body": "/ez fix DO[echo two > two.txt]"})
        self.until(lambda: "changed in" in forge.call("GET", "~/issues/1/comments")[-1]["body"])
        forge.call("POST", "/repos/bot/shop/contents/bad.txt", {"branch": "better", "content": base64.b64encode(b"what went wrong").decode()})
        self.assertIn("what went wrong", self.reaches("pr-review-2", "succeeded")["output"]["work"]["pr-revise-2"])

    def test_issues_of_a_renamed_repository_get_their_answers(self) -> None:
        forge = Gitea(self.box.root / "gitea")
        self.addCleanup(forge.process.stop)
        forge.start()
        self.up(forge, poll="1s")
        self.start([work("one", "${{ inputs.wish }}", verify="ls")], repository=forge.address, inputs={"wish": {"type": "string", "default": "true"}})
        self.ez("trigger", "set", "bugs", "--repository", forge.address, "--label", "new", "--workflow", "change", "--input", "wish=${{ event.issue.body }}")
        label = forge.call("POST", "~/labels", {"name": "new", "color": "#00aabb"})["id"]
        forge.call("PATCH", "~", {"name": "shop"})
        shop = "/repos/ada/shop"
        for wish in ("true", "echo one > one.txt"):
            forge.call("POST", f"{shop}/issues", {"title": "One is missing", "body": wish, "labels": [label]})
        self.assertIn("it changed nothing", self.until(lambda: forge.call("GET", f"{shop}/issues/1/comments"))[0]["body"])
        self.assertIn("Closes #2", self.until(lambda: forge.call("GET", f"{shop}/pulls"))[0]["body"])

    def test_a_draft_on_a_named_branch_gets_the_title_of_the_next_run(self) -> None:
        forge = Gitea(self.box.root / "gitea")
        self.addCleanup(forge.process.stop)
        forge.start()
        self.up(forge)
        for _ in range(2):
            self.start([script("one")], branch="nightly", publish={"pull_request": {"title": "Work of ${{ run.id }}", "draft": True}})
            self.succeeds()
        self.assertEqual([(one["title"], one["draft"]) for one in forge.call("GET", "~/pulls")], [("WIP: Work of r2", True)])

    def test_ez_do_opens_a_pull_request_from_a_clone_without_a_running_server(self) -> None:
        forge = Gitea(self.box.root / "gitea")
        self.addCleanup(forge.process.stop)
        forge.start()
        clone = self.box.root / "clone"
        git(self.box.root, "clone", "-q", str(self.box.root / "gitea/data/gitea-repositories/ada/app.git"), str(clone))
        git(clone, "remote", "set-url", "origin", forge.address + ".git")
        agent = {"runner": "cli", "cli": {"command": ["sh", "-c", "echo one > one.txt; echo Add one", "{prompt}"]}}
        (self.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {"mine": agent}}))
        self.addCleanup(ez, "down", data=self.box.data)

        def do(status: int) -> str:
            done = ez("do", "One is missing", f"@{self.box.data}/agents.yaml", "--verify", "test -f one.txt", "--pr", data=self.box.data, cwd=clone)
            self.assertEqual(done.returncode, status, done.stdout + done.stderr)
            return done.stdout + done.stderr

        self.assertIn("no forge is set up for " + forge.address, do(2))
        self.assertFalse((self.box.data / "log").exists())
        (self.box.data / "forges.yaml").write_text(json.dumps({"forges": {"main": self.settings(forge)}}))
        said = do(0)
        [request] = forge.call("GET", "~/pulls")
        self.assertEqual((request["title"], request["base"]["ref"]), ("One is missing", "main"))
        self.assertNotIn("echo one", request["body"])
        self.assertEqual([one["filename"] for one in forge.call("GET", "~/pulls/1/files")], ["one.txt"])
        self.assertIn(f"\n\n  {request['html_url']}\n", said)

    @unittest.skipUnless(shutil.which("git-lfs"), "needs git-lfs")
    def test_large_files_go_to_the_forge_whatever_the_clone_has_checked_out(self) -> None:
        forge = Gitea(self.box.root / "gitea")
        self.addCleanup(forge.process.stop)
        forge.start()
        other = GitHost(self.box.root)
        self.addCleanup(other.close)
        clone = self.box.root / "clone"
        git(self.box.root, "clone", "-q", "gitea/data/gitea-repositories/ada/app.git", str(clone))
        git(clone, "remote", "set-url", "origin", forge.address)
        commit(clone, {".gitattributes": "*.bin filter=lfs -text\n", ".lfsconfig": f"[lfs]\npushurl = {other.url}/info/lfs\n"})
        self.up(forge)
        self.start([{"id": "one", "run": "printf 42 > a.bin"}], repository=str(clone), branch="large")
        self.until(lambda: other.requests or self.server.run("r1")["state"] == "succeeded")
        self.assertEqual((other.requests, git(clone, "show", "large:a.bin")), ([], pointer("42")))
        self.assertEqual(forge.call("GET", "~/media/a.bin?ref=large"), 42)


if __name__ == "__main__":
    unittest.main()
