"""CI, reviews, tokens, redirects and webhooks as GitHub and GitLab document them, and on a real Gitea."""
import base64
import time
import unittest
import urllib.error
import urllib.request
from typing import Any, Callable

import github_openapi
from forge_case import ForgeCase, script, work
from forge_stand_in import Answer, Item, Job, stamp
from gitea import Gitea
from github_stand_in import GitHub
from gitlab_stand_in import GitLab
from harness import git


class HostedCase(ForgeCase):
    def open_with(self, prepare: Callable[[Item, str], Any]) -> None:
        """`prepare` gets the pull request and its commit before ez first looks at them."""
        def around(call: str, serve: Callable[[], Answer]) -> Answer:
            answer = serve()
            if call in ("POST ~/pulls", "POST ~/merge_requests") and answer.status == 201:
                prepare(self.forge.requests[-1], self.forge.head(self.forge.requests[-1]))
            return answer

        self.forge.around = around
        self.start([work("one")])

    def assert_told(self, *parts: str, round_number: int = 1) -> None:
        """The round's feedback has these parts, and nothing that a test has marked as UNWANTED."""
        told = self.reaches(f"pr-review-{round_number}", "succeeded")["output"]["work"][f"pr-revise-{round_number}"]
        for part in parts:
            self.assertRegex(told, part)
        self.assertNotIn("UNWANTED", told)

    def problem(self) -> str:
        return self.server.call("GET", f"/v1/runs/{self.run_id}/pull-requests")["problem"] or ""


class GitHubTest(HostedCase):
    def test_timeouts_and_annotations_count_but_superseded_and_cancelled_runs_do_not(self) -> None:
        self.up(forge := self.stand_in(GitHub))

        def prepare(_: Item, head: str) -> None:
            for details in ({"workflow": "labels"}, {"app": "scanner"}):
                forge.run_ci(head, Job("a-superseded", "failure", "UNWANTED", "UNWANTED"), **details)
                forge.run_ci(head, Job("a-superseded", "success"), **details)
            forge.run_ci(head, Job("a-stopped", "cancelled", "UNWANTED"), workflow="deploy")
            forge.run_ci(head, Job("test", "timeout", "test_upload hangs"), workflow="linux")
            forge.run_ci(head, Job("test", "success"), workflow="macos")
            forge.run_ci(head, Job("lint", "failure", annotation="unused name"), app="linter")
            forge.run_ci(head, workflow="broken", error="invalid")

        self.open_with(prepare)
        self.assert_told("test_upload hangs", "maximum execution time", "one.txt:3: unused name", "workflows/broken.yml")

    def test_a_fine_grained_token_reads_jobs_and_says_what_it_cannot_read(self) -> None:
        self.up(forge := self.stand_in(GitHub))
        forge.fine_grained = True
        self.open_with(lambda _, head: forge.run_ci(head, Job("slow", "timeout", "UNWANTED"), workflow="slow"))
        self.until(lambda: "cannot read checks" in self.problem())
        self.assertIn("whether it timed out", self.problem())
        forge.run_ci(forge.head(forge.requests[0]), Job("test", "failure", "expected 4"), Job("rest", "cancelled", "UNWANTED"))
        self.assert_told("expected 4")

    def test_reviews_with_an_installation_token(self) -> None:
        self.up(forge := self.stand_in(GitHub))
        forge.account = "github-actions[bot]"

        def prepare(request: Item, _: str) -> None:
            asked = forge.say(request, "ada", "Remove these.", "one.txt", lines=(17, 23))
            forge.say(request, "github-actions", f"Done.\n\n<!-- ez:answer line-{asked.id} -->")
            for _page in range(2):
                forge.say(request, "ada", "UNWANTED", "one.txt", resolved=True)
            forge.say(request, "ada", "UNWANTED", verdict="changes")
            forge.say(request, "ada", "", verdict="approved")
            forge.say(request, "ada", "Add a test.", verdict="changes")

        self.open_with(prepare)
        self.assert_told("Remove these", r"17\D+23", "text 23", "Add a test")
        [request] = forge.requests
        self.until(lambda: len(self.answers(request)) == 2)
        [answer] = [note for note in request.notes if note.parent]
        self.assertIn(request.notes[1].text.splitlines()[-1], answer.text, "the forged mark was a true copy")

    def test_an_answer_goes_below_while_the_tokens_owner_has_a_pending_review(self) -> None:
        self.up(forge := self.stand_in(GitHub))
        self.open_with(lambda request, _: [forge.say(request, "bot", "Rename it.", "one.txt"), forge.say(request, "bot", "Later.", "one.txt", dormant=True)])
        self.until(lambda: forge.requests and len(forge.requests[0].notes) == 3)
        _, pending, answer = forge.requests[0].notes
        self.assertEqual((answer.path, answer.parent), ("", 0))
        pending.dormant = False
        self.assert_told("Later", round_number=2)

    def test_an_app_with_a_fresh_token_follows_a_transferred_repository(self) -> None:
        forge = self.stand_in(GitHub)
        forge.rename("company/shop")
        forge.lag = 1
        self.up(forge, token_file=None, app={"id": 77, "key_file": str(forge.install_app())})
        self.start([script("one")])
        self.succeeds()
        statuses = [status for call, status in forge.calls if ".git/" not in call]
        self.assertEqual((len(forge.requests), statuses.count(401), statuses.count(301)), (1, 1, 1))

    def test_a_redirect_that_leaves_the_api_or_loops_is_not_followed(self) -> None:
        self.up(forge := self.stand_in(GitHub))
        other = self.stand_in(GitHub, "other")
        for location in (other.url + other.api + other.root, other.url.removeprefix("http:") + other.api, "/api/v3/../../page", forge.api + forge.root):
            forge.around = lambda _call, _serve, to=location: Answer(301, headers={"Location": to})
            self.start([script("one")])
            self.until(lambda: "redirects only within" in self.problem())
            self.ez("cancel", self.run_id)
        self.assertEqual((other.calls, {call for call, _ in forge.calls}), ([], {"GET ~"}))

    def test_the_openapi_description_finds_wrong_requests(self) -> None:
        if not github_openapi.operations():
            self.skipTest("@octokit/openapi cannot be installed")
        for method, path, query, body, expected in (
                ("GET", "/pulls", {"state": "open", "per_page": "100"}, None, []),
                ("GET", "/pulls", {"state": "opened"}, None, ["query.state cannot be 'opened'"]),
                ("GET", "/actions/runs", {"sha": "1"}, None, ["query has no member sha"]),
                ("POST", "/pulls", {}, {"head": "a", "draft": "yes"}, ["body lacks base", "body.draft cannot be 'yes'"]),
                ("PUT", "/pulls/1", {}, None, ["there is no PUT /repos/a/b/pulls/1"])):
            self.assertEqual(github_openapi.deviations(method, "/repos/a/b" + path, query, body), expected)


class GitLabTest(HostedCase):
    def test_merged_results_and_child_pipelines(self) -> None:
        self.up(forge := self.stand_in(GitLab))

        def prepare(request: Item, head: str) -> None:
            forge.run_ci(head, Job("a-superseded", "failure", "UNWANTED"))
            child = forge.run_ci(head, Job("test", "timeout", "expected 4"), is_child=True)
            invalid = forge.run_ci(head, error="unknown keys: scripts", is_child=True)
            foreign = forge.run_ci(head, Job("secret", "failure", "UNWANTED"), is_child=True, project=7)
            forge.run_ci(head, Job("backend", "failure", child=child), Job("frontend", "failure", child=invalid), Job("other", "failure", child=foreign),
                         merge_commit=forge.merge_commit(request))

        self.open_with(prepare)
        self.assert_told("expected 4", "job_execution_timeout", "unknown keys: scripts", "downstream pipeline: https://")

    def test_requested_changes_count_but_the_pipeline_of_an_older_commit_does_not(self) -> None:
        self.up(forge := self.stand_in(GitLab))

        def prepare(request: Item, _: str) -> None:
            older = git(forge.bare, "commit-tree", "main^{tree}", "-p", "main", "-m", "merge").strip()
            forge.run_ci(forge.tip("main"), Job("test", "failure", "UNWANTED"), merge_commit=older)
            forge.say(request, "ada", "UNWANTED", created_at=stamp(-30))
            forge.say(request, "ada", "Keep these.", "one.txt", lines=(-17, -23))
            forge.say(request, "ada", "Add a test.", verdict="changes")

        self.open_with(prepare)
        self.assert_told("Add a test", "Keep these", r"17\D+23")

    def test_a_fresh_branch_and_a_project_that_moves_before_a_write(self) -> None:
        self.up(forge := self.stand_in(GitLab))
        forge.lag = 1

        def around(call: str, serve: Callable[[], Answer]) -> Answer:
            if call == "POST ~/merge_requests":
                forge.rename("company/shop")
            return serve()

        forge.around = around
        self.start([script("one")])
        self.succeeds()
        self.assertEqual([status for call, status in forge.calls if call == "POST ~/merge_requests"], [405, 400, 201])

    def test_a_fork_proposes_upstream_and_its_merge_train_gets_the_status(self) -> None:
        self.up(forge := self.stand_in(GitLab))
        forge.fork()
        self.start([work("one")])
        self.reaches("pr-review-1", "signal")
        [request] = forge.requests
        self.assertEqual((request.from_fork, forge.tip(request.branch)), (True, ""))
        commit = forge.enqueue(request)
        self.until(lambda: forge.statuses_of(commit) == {"ez/one": True})
        forge.dequeue(request, merged=True)
        self.succeeds()

    def test_a_webhook_with_a_signing_token(self) -> None:
        secret, wrong = ("whsec_" + base64.b64encode(letter * 32).decode() for letter in (b"a", b"b"))
        (self.box.data / "hook").write_text(secret + "\r\n")
        self.up(forge := self.stand_in(GitLab), webhook_secret_file="hook")
        signed, body = forge.event(secret, "push", "main")
        now = int(time.time())
        for headers, sent, expected in (
                (signed, body, 204), ({"X-Gitlab-Token": secret}, body, 204),
                ({**signed, "webhook-signature": "v1,b2xk " + signed["webhook-signature"]}, body, 204),
                (signed, body + b" ", 401), ({}, body, 401), (forge.signature(wrong, body, now), body, 401),
                (forge.signature(secret, body, now - 3600), body, 401), (forge.signature(secret, b"{", now), b"{", 400)):
            request = urllib.request.Request(f"{self.server.url}/v1/forges/main/webhook", sent, {"Content-Type": "application/json", **headers})
            try:
                answer = urllib.request.urlopen(request, timeout=90)
            except urllib.error.HTTPError as error:
                answer = error
            with answer:
                self.assertEqual(answer.status, expected, headers)


class RealGiteaTest(HostedCase):
    def test_a_thread_on_a_pull_request_from_a_fork_of_a_renamed_repository(self) -> None:
        forge = Gitea(self.box.root / "gitea")
        self.addCleanup(forge.process.stop)
        forge.start()
        self.up(forge)
        self.start([work("one")], repository=forge.call("POST", "~/forks", {"name": "copy"}, "bot")["clone_url"])
        self.reaches("pr-review-1", "signal")
        forge.call("PATCH", "~", {"name": "shop"})
        reviews = "/repos/ada/shop/pulls/1/reviews"

        def write(text: str, event: str = "COMMENT", user: str = "ada") -> None:
            forge.call("POST", reviews, {"event": event, "body": "A review.", "comments": [{"path": "one.txt", "new_position": 1, "body": text}]}, user)

        def of_the_bot() -> list:
            return [one for one in forge.call("GET", reviews, user="bot") if one["user"]["login"] == "bot"]

        write("DO[echo two >> one.txt]")
        [review] = self.until(lambda: [one for one in of_the_bot() if one["state"] == "COMMENT"])
        [answer] = forge.call("GET", f"{reviews}/{review['id']}/comments")
        self.assertEqual((answer["path"], answer["position"]), ("one.txt", 1))
        page = forge.page("/ada/shop/pulls/1/files", "ada").decode()
        self.assertEqual((page.count('class="conversation-holder"'), "changed in" in page), (1, True))
        write("UNWANTED", "PENDING", "bot")
        write("Once more.")
        self.assert_told("(?s)echo two.*Once more", round_number=2)
        self.until(lambda: forge.call("GET", "/repos/ada/shop/issues/1/comments"))
        self.assertEqual([one["state"] for one in of_the_bot()], ["COMMENT", "PENDING"])


if __name__ == "__main__":
    unittest.main()
