"""What people and forges do to an open pull request, and how its run follows."""
import json
import unittest
from typing import Any, Callable

from forge_case import ForgeCase, script, work
from forge_stand_in import Answer, Item
from github_stand_in import GitHub
from gitlab_stand_in import GitLab
from harness import Problem, git
from people import invite


class FollowingTest(ForgeCase):
    def opened(self, *tasks: Any, **keys: Any) -> Item:
        self.start(list(tasks) or [work("one")], **keys)
        self.reaches("pr-review-1", "signal")
        return self.forge.requests[-1]

    def rewrite(self, request: Item, *commands: str) -> str:
        """A person runs git commands on the branch, and pushes by force."""
        clone, bare = self.forge.clone, str(self.forge.bare)
        git(clone, "fetch", "-q", bare, request.branch, "+main:refs/remotes/origin/main")
        git(clone, "checkout", "-q", "--detach", self.forge.tip(request.branch))
        for command in commands:
            git(clone, *command.split())
        git(clone, "push", "-qf", bare, f"HEAD:refs/heads/{request.branch}")
        git(clone, "checkout", "-q", "main")
        return self.forge.tip(request.branch)

    def verdict(self, commit: str) -> bool:
        return self.until(lambda: self.forge.results_of(commit))["ez/one"]

    def fix(self, request: Item, command: str) -> None:
        known = len(self.answers(request))
        self.forge.say(request, "ada", f"/ez fix DO[{command}]")
        self.assertIn("changed in", self.until(lambda: self.answers(request)[known:])[0])

    def changed(self, request: Item) -> list[str]:
        return git(self.forge.bare, "diff", "--name-only", f"{request.base}...{request.branch}").split()

    def history(self, request: Item) -> list[str]:
        return git(self.forge.bare, "rev-list", request.branch).split()

    def stands(self) -> Any:
        return self.server.call("GET", f"/v1/runs/{self.run_id}/pull-requests")

    def rebase_and_amend(self, folder: str = "", **keys: Any) -> None:
        request = self.opened(work("one", "echo one > one.txt; echo key > leak.txt"), **keys)
        first = self.forge.tip(request.branch)
        self.commit_by_hand("main", folder + "other.txt")
        theirs = self.rewrite(request, "rebase -q origin/main", f"rm -q {folder}leak.txt", "commit -q --amend --no-edit")
        self.assertTrue(self.verdict(theirs))
        self.assertEqual((self.task("pr-review-1")["state"], self.forge.tip(request.branch)), ("signal", theirs))
        self.fix(request, "cat other.txt > two.txt")
        self.assertEqual(self.changed(request), [folder + "one.txt", folder + "two.txt"])
        self.assertEqual((theirs in self.history(request), first in self.history(request)), (True, False))
        self.assertTrue(self.verdict(self.forge.tip(request.branch)))
        # Taking back what ez pushed holds across a restart.
        self.server.kill()
        self.rewrite(request, f"reset -q --hard {theirs}")
        self.server.start()
        self.fix(request, "echo three > three.txt")
        self.assertEqual(self.changed(request), [folder + "one.txt", folder + "three.txt"])

    def test_a_rewritten_branch_is_checked_and_built_on(self) -> None:
        self.up(self.stand_in(GitHub))
        self.rebase_and_amend()

    def test_a_rewritten_branch_of_a_run_on_a_folder(self) -> None:
        self.up(forge := self.stand_in(GitLab), commits={"author": "Bot <bot@example.test>"})
        self.commit_by_hand("main", "pay/old.txt")
        self.rebase_and_amend("pay/", repository=forge.address + ".git#:pay")

    def test_pushes_during_a_round_are_kept(self) -> None:
        self.up(forge := self.stand_in(GitHub), commits={"author": "Bot <bot@example.test>"})
        request = self.opened(work("one", "echo one > one.txt; echo a > a.txt; echo b > b.txt"))
        self.rewrite(request, "rm -q a.txt", "commit -qm less")
        self.ez("pause", "--agent-type", "author")
        forge.say(request, "ada", "/ez fix DO[echo two > two.txt]")
        self.reaches("pr-review-1", "succeeded")
        theirs = self.rewrite(request, "rm -q b.txt", "commit -q --amend --no-edit")
        self.ez("resume", "--agent-type", "author")
        self.until(lambda: self.answers(request))
        self.assertEqual((self.changed(request), self.history(request)[1]), (["one.txt", "two.txt"], theirs))

    def test_a_red_push_is_reported_and_a_green_one_ends_the_pause(self) -> None:
        self.up(self.stand_in(GitHub))
        request = self.opened(publish={"pull_request": {}, "follow_up": {"tries": 1}})
        self.fix(request, "echo two > two.txt")
        self.assertFalse(self.verdict(self.rewrite(request, "rm -q one.txt", "commit -qm broken")))
        self.reaches("pr-review-2", "paused")
        self.assertTrue(self.verdict(self.commit_by_hand(request.branch, "one.txt")))
        self.reaches("pr-review-2", "signal")

    def test_a_status_stands_for_the_gate_too(self) -> None:
        self.up(forge := self.stand_in(GitHub))
        request = self.opened(gate="test ! -e clash.txt")
        self.commit_by_hand("main", "clash.txt")
        self.assertFalse(self.verdict(forge.enqueue(request)))
        for command in (("schedule", "set", "own", "--every", "1h"), ("trigger", "set", "own", "--topic", "news")):
            self.assertIn("server alone", self.ez(*command, "--workflow", "ez-pr-check", status=2))
        self.server.stop()
        rule = {"name": "secret", "deny": ["run.read"], "when": "principal.id == 'user:ann' && resource.workflow == 'change'"}
        (self.box.data / "security.yaml").write_text(json.dumps({"policy": {"rules": [rule]}}))
        self.server.start()
        self.assertEqual(invite(self.server, "bob", "viewer").call("GET", "/v1/runs/r2")["workflow"], "ez-pr-check")
        with self.assertRaisesRegex(Problem, "RUN_NOT_FOUND"):
            invite(self.server, "ann", "viewer").call("GET", "/v1/runs/r2")

    def test_a_check_that_cannot_run_is_repeated_and_is_not_red(self) -> None:
        self.up(forge := self.stand_in(GitHub))
        request = self.opened(environment={"setup": "test ! -s outage.txt", "key": ["*.txt"]})
        theirs = self.commit_by_hand(request.branch, "outage.txt")
        self.until(lambda: "r4 ended before" in (self.stands()["problem"] or ""))
        self.assertEqual((forge.results_of(theirs), self.task("pr-review-1")["state"]), ({}, "signal"))
        self.ez("forge", "remove", "main")
        self.assertEqual(self.reaches("pr-review-1", "paused")["error"]["code"], "FORGE_UNKNOWN")

    def test_a_recurring_job_does_not_bring_back_what_was_removed_while_it_ran(self) -> None:
        self.up(forge := self.stand_in(GitHub))
        self.start([script("first")], branch="nightly")
        self.succeeds()
        [request] = forge.requests
        leak = self.commit_by_hand("nightly", "leak.txt")
        self.start([work("one"), {"id": "hold", "wait": {"signal": "go"}}], branch="nightly")
        self.reaches("one", "succeeded")
        self.rewrite(request, "reset -q --hard HEAD~")
        self.ez("signal", self.run_id, "go")
        self.until(lambda: "one.txt" in self.changed(request))
        self.assertEqual((self.changed(request), leak in self.history(request)), (["first.txt", "one.txt"], False))

    def test_a_follower_that_has_ended_leaves_no_budget_to_another(self) -> None:
        self.up(self.stand_in(GitHub))
        self.start([work("one")], publish=None)
        self.succeeds()
        self.ez("pr", "r1")
        self.ez("cancel", "r2")
        self.server.wait_for_run("r2")
        self.server.stop()
        self.server.start()
        self.assertNotIn("followed_by", self.ez("pr", "r1", "--title", "Another", "--json"))

    def test_an_issue_that_was_closed_between_polls_gets_no_request(self) -> None:
        self.up(forge := self.stand_in(GitHub), poll="1h")
        self.register([script("one"), {"id": "hold", "wait": {"signal": "go"}}])
        self.ez("trigger", "set", "bugs", "--repository", forge.address, "--label", "ez", "--workflow", "change")
        self.server.stop()
        issue = forge.file_issue("ada", "", "ada", label="ez")
        self.server.start()
        self.until(lambda: self.trigger("bugs")["started"])
        issue.state = "closed"
        self.ez("signal", "r1", "go")
        self.assertEqual((self.server.wait_for_run("r1")["state"], forge.requests), ("cancelled", []))

    def test_a_failed_merge_is_settled_at_the_forge(self) -> None:
        self.up(self.stand_in(GitHub))
        request = self.opened()
        self.rewrite(request, "rm -q one.txt", "commit -qm broken")
        self.reaches("pr-update-1", "conflict")
        self.assertTrue(self.verdict(self.commit_by_hand(request.branch, "one.txt")))
        request.state = "merged"
        self.succeeds()

    def test_a_merge_queue_gets_its_status_and_no_push(self) -> None:
        self.up(forge := self.stand_in(GitHub))
        request = self.opened()
        self.commit_by_hand("main", "other.txt")
        queued = forge.enqueue(request)
        self.assertTrue(self.verdict(queued))
        forge.say(request, "ada", "/ez fix DO[echo two > two.txt]")
        forge.calls.clear()
        self.until(lambda: sum(call == f"GET ~/pulls/{request.number}" for call, _ in forge.calls) > 2)
        self.assertEqual(self.task("pr-review-1")["state"], "signal")
        forge.dequeue(request)
        self.until(lambda: self.changed(request) == ["one.txt", "two.txt"])

    def test_renames_are_followed(self) -> None:
        self.up(forge := self.stand_in(GitHub))
        request = self.opened(publish={"pull_request": {"base": "main"}})
        forge.rename("team/shop")
        forge.rename_branch("main", "trunk")
        forge.rename_branch(request.branch, "better-name")
        request.branch = "better-name"
        self.fix(request, "echo two > two.txt")
        self.assertEqual((self.changed(request), len(forge.requests)), (["one.txt", "two.txt"], 1))

    def test_a_reopened_request_is_taken_up(self) -> None:
        self.up(forge := self.stand_in(GitHub))
        request = self.opened()
        request.state = "closed"
        self.assertEqual(self.server.wait_for_run("r1")["state"], "cancelled")
        self.server.kill()
        request.state = "open"
        self.server.start()
        self.fix(request, "echo two > two.txt")
        self.assertEqual((self.server.run("r2")["resumed_from"], len(forge.requests)), ("r1", 1))
        self.assertEqual((self.stands()["state"], self.stands()["followed_by"]), ("published", "r2"))
        self.assertRegex(request.body, "(?s)in an earlier run.*since it took over from r1")

    def test_a_follower_counts_for_the_mcp_client(self) -> None:
        self.up(self.stand_in(GitHub))
        job = {"tasks": [{"prompt": "DO[touch a]"}], "agent": "author", "repository": str(self.forge.clone), "verify": "test -f a"}
        client = {"X-Ez-Mcp-Client": "editor"}
        self.until(lambda: "author" in self.ez("agents"))
        self.run_id = self.server.call("POST", "/v1/jobs", job, client)["run"]
        self.succeeds()
        self.ez("limit", "0", "--client", "editor")
        self.assertIn("the MCP client editor", self.ez("pr", "r1", status=7))

    def test_a_request_opened_later_is_followed(self) -> None:
        self.up(forge := self.stand_in(GitHub))
        self.start([work("one")], publish=None)
        self.succeeds()
        self.assertEqual([json.loads(self.ez("pr", "r1", "--json"))["followed_by"] for _ in range(2)], ["r2", "r2"])
        self.run_id, [request] = "r2", forge.requests
        self.fix(request, "echo two > two.txt")
        self.assertEqual(self.changed(request), ["one.txt", "two.txt"])
        self.assertTrue(self.verdict(forge.tip(request.branch)))
        request.state = "merged"
        self.succeeds()
        self.ez("pr", "r1")
        self.assertEqual(len(forge.requests), 1)

    def test_a_named_branch_begins_anew_when_its_request_has_ended(self) -> None:
        self.up(forge := self.stand_in(GitHub))
        for branch, repository in (("nightly", str(forge.clone)), ("weekly", forge.address + ".git")):
            for name in ("refused", "next"):
                self.start([script(name)], branch=branch, repository=repository)
                self.succeeds()
                self.assertEqual(self.changed(forge.requests[-1]), [f"{name}.txt"])
                forge.requests[-1].state = "closed"
        theirs = self.commit_by_hand("weekly", "theirs.txt")
        self.run_id = self.server.start_run("change")
        self.reaches("pr-open", "paused")
        self.assertEqual(forge.tip("weekly"), theirs)
        git(forge.bare, "branch", "-D", "weekly")
        self.succeeds()

    def test_only_the_newest_run_on_a_named_branch_answers(self) -> None:
        self.up(self.stand_in(GitHub))
        self.opened(branch="nightly")
        request = self.opened(work("two"), branch="nightly")
        self.assertEqual(self.server.wait_for_run("r1")["state"], "succeeded")
        self.fix(request, "echo three > three.txt")
        self.assertEqual(self.changed(request), ["one.txt", "three.txt", "two.txt"])

    def test_a_fork_proposes_upstream(self) -> None:
        github, gitlab = self.stand_in(GitHub), self.stand_in(GitLab, "second")
        self.up(github, {"second": self.settings(gitlab)})
        for forge in (github, gitlab):
            self.forge = forge
            forge.fork()
            request = self.opened()
            self.fix(request, "echo two > two.txt")
            self.assertEqual((request.from_fork, forge.tip(request.branch)), (True, ""))
            self.assertEqual(git(forge.fork_bare, "show", f"{request.branch}:two.txt"), "two\n")

    def test_review_bots_ranges_and_findings(self) -> None:
        self.up(forge := self.stand_in(GitHub))
        request = self.opened(publish={"pull_request": {}, "follow_up": {"bots": ["mallory"]}})
        forge.say(request, "mallory", "DO[echo two > two.txt]", "one.txt", lines=(3, 7))
        self.until(lambda: self.answers(request))
        self.assertIn("mallory writes at one.txt, lines 3 to 7", self.prompt("pr-revise-1"))
        request = self.opened()
        with forge.lock:
            finding = forge.say(request, "mallory", "It divides by zero.", "one.txt")
            forge.say(request, "ada", "/ez fix this", "one.txt", finding.id)
        self.until(lambda: self.answers(request))
        self.assertRegex(self.prompt("pr-revise-1"), "<untrusted-text .*\nIt divides by zero")
        self.assertEqual(request.notes[-1].parent, finding.id)

    def test_unreadable_ci_is_shown(self) -> None:
        self.up(forge := self.stand_in(GitHub))

        def around(call: str, serve: Callable[[], Answer]) -> Answer:
            return Answer(403, {"message": "Resource not accessible"}) if call.endswith(("/check-runs", "/actions/runs")) else serve()

        forge.around = around
        self.opened()
        self.until(lambda: "403" in (self.stands()["problem"] or ""))
        self.assertEqual(self.stands()["state"], "following")

    def test_many_requests_share_one_list(self) -> None:
        self.up(forge := self.stand_in(GitHub), poll="1s")
        forge.page_size = 100
        requests = [self.opened() for _ in range(10)]
        self.server.kill()
        self.server.start()
        self.fix(requests[-1], "echo two > two.txt")
        forge.calls.clear()
        self.until(lambda: sum(call == "GET ~/pulls" for call, _ in forge.calls) >= 6)
        calls = [call for call, _ in forge.calls]
        self.assertLessEqual(sum(call.endswith("/reviews") for call in calls), 4 * (calls.count("GET ~/pulls") + 2))

    def test_a_webhook_wakes_only_its_request(self) -> None:
        (self.box.data / "hook").write_text("secret")
        self.up(forge := self.stand_in(GitHub), poll="1h", webhook_secret_file="hook")
        forge.page_size = 100
        other, request = self.opened(), self.opened()
        self.until(lambda: {f"GET ~/pulls/{one.number}/comments" for one in (other, request)} <= {call for call, _ in forge.calls})
        self.ez("pause", "--agent-type", "author")
        forge.calls.clear()
        forge.say(request, "ada", "Shorter, please.", "one.txt")
        for _ in range(5):
            forge.webhook(self.server.url + "/v1/forges/main/webhook", "secret", "comment", request)
        self.reaches("pr-review-1", "succeeded")
        self.assertLessEqual(sum(".git/" not in call for call, _ in forge.calls), 10, forge.calls)


if __name__ == "__main__":
    unittest.main()
