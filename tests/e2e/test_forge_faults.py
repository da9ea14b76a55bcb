"""Publishing when the server is killed, and when the forge is slow, limited, down, or changed under ez's hands."""
import json
import threading
import time
import unittest
from typing import Callable

from forge_case import ForgeCase, script, work
from forge_stand_in import Answer, StandIn
from github_stand_in import GitHub
from gitlab_stand_in import GitLab
from harness import git


class ForgeFaultTest(ForgeCase):
    def test_kill_before_and_after_every_write_to_github(self) -> None:
        self.kill_before_and_after_every_write(self.stand_in(GitHub))

    def test_kill_before_and_after_every_write_to_gitlab(self) -> None:
        self.kill_before_and_after_every_write(self.stand_in(GitLab))

    def kill_before_and_after_every_write(self, forge: StandIn) -> None:
        self.up(forge)
        kills: list[tuple[str, int]] = []
        killed = threading.Event()
        starting = threading.Lock()
        phase = 0

        def around(call: str, serve: Callable[[], Answer]) -> Answer:
            if call.startswith("PUT"):  # GitLab has one call for labels, reviewers and the description
                call += " " + ",".join(json.loads(forge.current.body))
            if call.startswith("GET") or call.endswith(("upload-pack", "graphql")) or kills.count((call, phase)) == 2:
                return serve()
            with starting:
                if (call, phase) in kills:
                    serve()
                kills.append((call, phase))
                self.server.kill()
                killed.set()
            return Answer(500)

        def survives(condition: Callable[[], object]) -> None:
            while self.until(lambda: killed.is_set() or condition()):
                with starting:
                    if not killed.is_set():
                        return
                    killed.clear()
                    self.server.start()

        self.register([work("one")], publish={"pull_request": {"labels": ["ez"], "reviewers": ["ada"]}})
        self.ez("trigger", "set", "bugs", "--repository", forge.address, "--label", "ez", "--workflow", "change")
        forge.around = around
        issue = forge.file_issue("ada", "", "ada", label="ez")
        survives(lambda: self.answers(issue))
        self.run_id, phase = "r1", 1
        [request] = forge.requests
        self.server.kill()
        forge.say(request, "ada", "/ez fix DO[echo first >> one.txt]")
        forge.say(request, "ada", "DO[echo second >> one.txt; echo both are $((1 + 1)); test $AGAIN || tail -f /dev/null]", path="one.txt")
        with starting:
            self.server.start()
            for step in (lambda: self.task("pr-revise-1")["attempt"], lambda: "both are 2" in self.ez("logs", "r1", "pr-revise-1")):
                self.until(step)
                self.server.kill()  # and its worker with it
                self.server.start()
        survives(lambda: len(self.answers(request)) == 2)
        request.state = "merged"
        self.succeeds()
        self.assertEqual(len(kills), 22, kills)
        self.assertEqual(self.published(request, "one.txt"), ["one", "first", "second"])
        self.assertEqual([len(one) for one in (forge.requests, self.answers(issue), self.answers(request), forge.statuses)], [1, 1, 2, 2])
        self.assertEqual((request.labels, request.reviewers, self.task("pr-revise-2")["state"]), (["ez"], ["ada"], "skipped"))
        self.assertEqual(len(self.server.call("GET", "/v1/runs")["items"]), 1)

    def test_limits_are_kept_and_a_slow_answer_doubles_nothing(self) -> None:
        self.up(forge := self.stand_in(GitHub), timeout="2s")
        faults = ["secondary", "primary", "slow"]
        release = threading.Event()
        self.addCleanup(release.set)

        def around(call: str, serve: Callable[[], Answer]) -> Answer:
            fault = faults.pop(0) if call == "POST ~/pulls" and faults else ""
            if fault in ("secondary", "primary"):
                forge.limited_until = int(time.time()) + 2
                return Answer(403, {"message": f"{fault} rate limit"}, {"Retry-After": "2"} if fault == "secondary" else
                              {"X-RateLimit-Remaining": "0", "X-RateLimit-Reset": str(forge.limited_until)})
            answer = serve()
            if fault:
                release.wait()
            return answer

        forge.around = around
        self.start([script("one")])
        self.until(lambda: "limits calls until" in (self.server.call("GET", "/v1/runs/r1/pull-requests")["problem"] or ""))
        self.succeeds()
        self.assertEqual((len(forge.requests), faults), (1, []))

    def test_a_forge_that_is_down_is_asked_ever_less(self) -> None:
        self.up(forge := self.stand_in(GitHub))
        times: list[float] = []

        def around(_call: str, serve: Callable[[], Answer]) -> Answer:
            times.append(time.monotonic())
            return Answer(503, b"<html>") if len(times) <= 3 else serve()

        forge.around = around
        self.start([script("one")])
        self.succeeds()
        for number, pause in enumerate((0.5, 1, 2)):
            self.assertGreaterEqual(times[number + 1] - times[number], pause)

    def stuck(self, task: str, code: str, words: str) -> None:
        self.assertEqual(self.reaches(task, "paused")["error"]["code"], code)
        self.shows(words)

    def shows(self, words: str) -> None:
        self.until(lambda: words in (self.server.call("GET", f"/v1/runs/{self.run_id}/pull-requests")["problem"] or ""))

    def test_refusals_wait_for_a_person_and_overwrite_nothing(self) -> None:
        self.up(forge := self.stand_in(GitHub))
        forge.hidden = True
        self.start([work("one")])
        self.stuck("pr-open", "FORGE_NOT_FOUND", "no right")
        forge.token, forge.hidden = "the-next-token", False
        self.shows("401")
        git(forge.bare, "config", "receive.hideRefs", "refs/heads/ez")
        git(forge.bare, "branch", "-m", "main", "trunk")
        self.settings(forge)
        self.shows("rejected")
        git(forge.bare, "config", "--unset", "receive.hideRefs")
        self.reaches("pr-review-1", "signal")
        [request] = forge.requests
        self.assertEqual(request.base, "trunk")
        git(forge.bare, "branch", "-m", request.branch, "renamed")
        self.stuck("pr-review-1", "FORGE_NOT_FOUND", "renamed")
        theirs = self.commit_by_hand(request.branch, "one.txt", on="trunk")
        self.reaches("pr-review-1", "signal")
        git(forge.bare, "branch", "release", "trunk")
        before = git(forge.bare, "for-each-ref")
        for branch, words in (("release", "not made by ez"), ("trunk", "does not push")):
            self.start([script("one")], branch=branch)
            self.stuck("pr-open", "PULL_REQUEST_STUCK", words)
        self.assertEqual((git(forge.bare, "for-each-ref"), forge.tip(request.branch)), (before, theirs))

    def test_an_empty_answer_is_not_taken_for_the_pull_request(self) -> None:
        forge = self.stand_in(GitHub)
        self.up(forge)
        read: list[int] = []

        def around(call: str, serve: Callable[[], Answer]) -> Answer:
            answer = serve()
            number = call.removeprefix("GET ~/pulls/")
            if number.isdigit():
                read.append(int(number))
            is_empty = call == "POST ~/pulls" or (number.isdigit() and len(read) == 3)
            return Answer(200, b"null") if is_empty else answer

        forge.around = around
        self.start([work("one")])
        self.until(lambda: len(read) > 3)
        [request] = forge.requests
        self.assertEqual(set(read), {request.number})
        forge.say(request, "ada", "/ez fix DO[echo two > two.txt]")
        self.reaches("pr-review-2", "signal")

    def test_wrong_settings_name_their_place(self) -> None:
        for name, text, words in (
                ("forges", "forges:\n  a: {type: svn}", "forges.yaml:2"),
                ("forges", "forges: {a: {type: gitea, url: 'http://127.0.0.1'}}", "token_file"),
                ("notices", "channels: {a: {type: issue, answer_as: [admin]}}", "answer_as"),
                ("notices", "templates: {approval: '${{ price }}'}", "no price")):
            (path := self.box.root / f"{name}.yaml").write_text(text)
            self.assertIn(words, self.ez("up", "--listen", "127.0.0.1:0", f"--{name}", str(path), status=2))


if __name__ == "__main__":
    unittest.main()
