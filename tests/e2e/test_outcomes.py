"""What becomes of pull requests changes ratings and the trust in checks once, and shows in `ez why` and `ez report`."""
import base64
import json
import subprocess
import unittest

from forge_case import ForgeCase, work
from forge_stand_in import Item, Json, stamp
from gitea import Gitea
from github_stand_in import GitHub
from gitlab_stand_in import GitLab
from harness import Problem, git

UNFOLLOWED = {"pull_request": {}, "follow_up": {"tries": 0}}
MERGED, CHANGED, REJECTED, REVERTED = "merged as ez wrote it", "merged after a person changed it", "was rejected", "reverted by"


class OutcomeCase(ForgeCase):
    def open(self, *names: str, followed: bool = False) -> None:
        self.first = names[0]
        self.start([work(name, f"seq 20 > {name}.txt") for name in names], repository=self.forge.address + ".git",
                   **({} if followed else {"publish": UNFOLLOWED}))
        self.reaches("pr-open", "succeeded")

    def ends(self, words: str) -> str:
        path = f"/v1/runs/{self.run_id}/tasks/{self.first}/why"
        return self.until(lambda: words in (text := self.server.call("GET", path)["summary"]) and text)

    def score(self, agent: str = "author") -> Json:
        return next(one for one in self.server.call("GET", "/v1/scores")["items"] if one["agent"].startswith(agent))

    def figures(self) -> Json:
        [figures] = self.server.call("GET", "/v1/outcomes")["items"]
        return figures

    def git(self, *arguments: str) -> str:
        return git(self.forge.clone, *arguments).strip()

    def on(self, branch: str) -> None:
        self.git("fetch", "-q", str(self.forge.bare), "+refs/heads/*:refs/remotes/origin/*")
        self.git("checkout", "-q", "--detach", f"origin/{branch}")

    def push(self, branch: str = "main") -> str:
        self.git("push", "-qf", str(self.forge.bare), f"HEAD:refs/heads/{branch}")
        return self.git("rev-parse", "HEAD")

    def edit(self, name: str, *options: str) -> None:
        with (self.forge.clone / name).open("a") as file:
            file.write("by hand\n")
        self.git("add", "-A")
        self.git("commit", "-q", *(options or ("-m", f"Edit {name}")))

    def merge(self, way: str = "merge") -> Item:
        request = self.forge.requests[-1]
        self.on(request.branch if way in ("rebase", "forward") else "main")
        if way == "rebase":
            self.git("rebase", "-qf", "origin/main")
        elif way != "forward":
            self.git("merge", "--no-commit", "--squash" if way == "squash" else "--no-ff", f"origin/{request.branch}")
            self.git("commit", "-qm", f"Add {self.first}")
        request.merged_as, request.state = self.push(), "merged"
        return request

    def revert(self, commit: str, message: str = "") -> str:
        self.on("main")
        self.git("revert", "-m1", "--no-edit", commit)
        if message:  # with another change, so that only the message tells
            self.edit("notes.txt", "--amend", "-m", message)
        return self.push()


class Outcomes(OutcomeCase):
    def test_a_revert_after_the_run_counts_once_and_can_be_taken_back(self) -> None:
        self.up(self.stand_in(GitHub))
        self.open("one")
        request = self.merge("squash")
        self.ends(MERGED)
        merged = self.score()["rating"]
        self.server.kill()
        revert = self.revert(request.merged_as)
        self.up(self.forge)
        self.assertIn("accept 20 % of wrong work (10 % at first)", self.ends(REVERTED))
        self.assertLess(self.score()["rating"], merged - 0.3)
        self.assertRegex(self.ez("report"), r"reverted +100% \(1 of 1\)")
        self.server.stop()
        self.up(self.forge)
        self.revert(revert)
        self.ends(MERGED)
        self.assertEqual((self.score()["rating"], self.score()["pull_requests"]), (merged, 1))
        self.assertEqual(json.loads(self.ez("report", "--json", "--workflow", "another"))["pull_requests"], [])

    def test_a_comparison_sets_starting_ratings(self) -> None:
        self.up(self.stand_in(GitHub))
        self.until(lambda: {"author", "other"} <= {one["type"] for one in self.server.call("GET", "/v1/agents")["items"]})
        good = {"agent": "other", "tasks": 30, "solved": 9, "time_ms": 1000}
        for bad in ({"solved": 31}, {"tasks": 0}, {"agent": "nobody"}, {"agent": "other"}, {"rating": 3}):
            with self.assertRaisesRegex(Problem, "agents"):
                self.server.call("POST", "/v1/scores", {"id": "a", "agents": [good, {**good, "agent": "author", **bad}]})
        self.server.call("POST", "/v1/scores", {"id": "a", "agents": [good, {**good, "agent": "author", "solved": 2}]})
        self.server.call("POST", "/v1/scores", {"id": "a", "agents": [{**good, "solved": 30}]})
        self.assertAlmostEqual(self.score("other")["solves_percent"], 33, delta=2)
        # Under a green check neither is worth an attempt by these figures, but the better one still gets it.
        self.start([{**work("one", verify="true"), "agent": {"type": ["author", "other"]}}], publish=UNFOLLOWED)
        self.assertRegex(self.reaches("one", "succeeded")["selection"]["agent"], "^other")


class EveryWay(OutcomeCase):
    def test_merges_and_reverts(self) -> None:
        self.up(self.stand_in(GitLab))
        for number, (way, message) in enumerate([
                ("merge", 'Revert "x"\n\nThis reverts merge request !{number}'), ("merge", "Merge pull request #7 from acme/revert-{number}-ez/r1"),
                ("squash", 'Revert "x" (#8)\r\n\r\nReverts acme/app#{number}'), ("squash", 'Revert "Add a3" (#9)'),
                ("rebase", "Undo\n\nThis reverts commit {commit:.9} (x, 2026-01-01)."), ("forward", "revert {commit}")]):
            self.open(f"a{number}", f"b{number}")
            request = self.merge(way)
            self.ends(MERGED)
            revert = self.revert(request.merged_as, message.format(number=request.number, commit=request.merged_as))
            self.ends(f"{REVERTED} {revert[:12]}")
            again = self.revert(revert)
            self.ends(MERGED)
            self.revert(again)
            self.ends(REVERTED)
        self.open("c", "d")
        self.merge("rebase")
        self.git("revert", "--no-commit", "HEAD~2..")
        self.git("commit", "-qm", "It broke the build")
        self.push()
        self.ends(REVERTED)
        self.assertEqual((self.figures()["reverted"]["count"], self.score()["pull_requests"]), (7, 7))

    def test_only_a_change_of_the_work_is_a_persons_push(self) -> None:
        self.up(self.stand_in(GitHub))
        for number, (script, way, words) in enumerate([
                ("git merge origin/main", "squash", MERGED), ("git merge origin/main", "forward", MERGED), ("git rebase origin/main", "rebase", MERGED),
                ("git rebase origin/main; git commit --amend -m Reworded", "merge", MERGED),
                ("git merge origin/main; echo x >> $0; git commit -a --amend --no-edit", "merge", CHANGED),
                ("git rebase origin/main; echo x >> $0; git commit -a --amend --no-edit", "squash", CHANGED),
                ("echo x >> $0; git commit -am Fix", "rebase", CHANGED), ("git merge -X ours origin/main", "merge", MERGED)]):
            self.open(f"a{number}")
            self.commit_by_hand("main", f"a{number}.txt" if "ours" in script else f"base{number}.txt")
            self.on(self.forge.requests[-1].branch)
            subprocess.run(["bash", "-ec", f"git config user.name Ada; git config user.email ada@example.test; {script}", f"a{number}.txt"],
                           cwd=self.forge.clone, check=True, capture_output=True)
            self.push(self.forge.requests[-1].branch)
            self.merge(way)
            self.assertIn(words, self.ends("The pull request"), (script, way))
        self.assertEqual(self.figures()["without_push"], {"count": 5, "of": 8, "share": 0.625})

    def test_a_push_that_ez_built_on_is_remembered(self) -> None:
        self.up(self.stand_in(GitHub), commits={"author": "Bot <bot@example.test>"})
        for name, words in (("alone", MERGED), ("updated", MERGED), ("helped", CHANGED)):
            self.open(name, followed=True)
            request = self.forge.requests[-1]
            if name == "helped":
                self.commit_by_hand(request.branch, "help.txt")
            if name == "updated":
                self.commit_by_hand("main", "base.txt")
                self.on(request.branch)
                self.git("rebase", "origin/main")
                self.push(request.branch)
            self.forge.say(request, "ada", f"/ez fix DO[echo more >> {name}.txt]")
            self.until(lambda request=request: self.answers(request))
            self.merge("squash")
            self.assertIn(words, self.ends("The pull request"), name)

    def test_a_rejection_changes_the_next_choice_until_it_is_reopened(self) -> None:
        self.up(self.stand_in(GitHub))
        self.open("one")
        self.forge.requests[0].state = "closed"
        self.ends(REJECTED)
        self.start([{**work("one"), "agent": {"type": ["author", "other"]}}], repository=self.forge.address + ".git", publish=UNFOLLOWED)
        self.succeeds()
        self.assertRegex(self.ez("why", self.run_id, "one"), r"The choice: other.* After 1 pull request, the check is estimated to accept 18 %")
        chosen = self.task("one")["selection"]["choices"][0]["agents"][0]
        self.assertAlmostEqual(chosen["accepted_percent"], 0.95 * chosen["solves_percent"] + 0.175 * (100 - chosen["solves_percent"]), delta=1)
        self.forge.requests[0].state = "open"
        self.until(lambda: self.score()["pull_requests"] == 0)
        self.assertEqual(self.score()["solves_percent"], chosen["solves_percent"])

    def test_closed_work_that_landed_anyway_is_merged(self) -> None:
        self.up(self.stand_in(GitHub))
        self.first = "one"
        self.start([work("one"), work("two", agent="other", dependencies=["one"])], publish={**UNFOLLOWED, "pull_request": {"stacked": True}})
        self.succeeds()
        self.forge.requests[0].state = "closed"
        self.ends(REJECTED)
        self.merge("squash")
        self.until(lambda: self.figures()["merged"] == 2 and self.score("other")["pull_requests"] == 1)
        self.assertRegex(self.ends(MERGED), r"rating of author\S* by \+")

    def test_work_that_was_squashed_by_hand_and_closed_is_merged(self) -> None:
        self.up(self.stand_in(GitHub))
        self.open("one", "two")
        self.forge.requests[0].state = "closed"
        self.ends(REJECTED)
        self.commit_by_hand("main", "base.txt")
        self.on("main")
        self.git("merge", "--squash", f"origin/{self.forge.requests[0].branch}")
        self.git("commit", "-qm", "Take both")
        squashed = self.push()
        self.ends(MERGED)
        self.revert(squashed)
        self.ends(REVERTED)

    def test_landings_behind_a_second_parent_keep_their_own_outcomes(self) -> None:
        self.up(self.stand_in(GitHub))
        self.open("kept")
        self.merge()
        self.open("bad")
        self.revert(self.merge("squash").merged_as)
        self.edit("other.txt")
        other = self.push()
        self.git("checkout", "-q", "HEAD~4")
        self.edit("local.txt")
        self.git("merge", "--no-edit", other)  # as `git pull` does
        self.push()
        self.revert(other)
        self.open("updated")
        self.on("main")
        self.edit("base.txt")
        other = self.push()
        self.on(self.forge.requests[-1].branch)
        self.git("merge", "--no-edit", other)
        self.push(self.forge.requests[-1].branch)
        self.merge("forward")
        self.revert(other)
        self.ends("The pull request")
        self.open("last")
        self.revert(self.merge().merged_as)
        self.ends(REVERTED)
        self.assertEqual(self.figures()["reverted"], {"count": 2, "of": 4, "share": 0.5})

    def test_a_renamed_repository_counts_once(self) -> None:
        self.up(self.stand_in(GitHub))
        self.open("one", followed=True)
        self.forge.rename("acme/renamed")
        request = self.merge()
        self.ends(MERGED)
        self.forge.rename_branch("main", "trunk")
        self.git("revert", "-m1", "--no-edit", request.merged_as)
        self.push("trunk")
        self.ends(REVERTED)
        self.assertEqual((self.figures()["merged"], self.figures()["open"]), (1, 0))

    def test_the_report_compares_with_the_history_and_merged_ones_cost_no_calls(self) -> None:
        self.up(self.stand_in(GitHub))
        for number in range(1, 5):
            self.edit(f"old{number}.txt", "-m", f"Old (#{number})" + "\n\nCo-authored-by: Bo <bo@example.test>" * (number == 2))
            self.forge.requests.append(Item(number, "ada", "Old", "", "main", "main", "merged", created_at=stamp(-7200)))
        self.revert(self.push())
        self.open("one")
        self.merge()
        self.until(lambda: self.figures()["before_ez"])
        for report in (self.ez("report"), self.ez("report", "--html")):
            self.assertRegex(report, r"push +100% \(1 of 1\) +75% \(3 of 4\)\n.* 2h0\dm\n.*\nreverted +0% \(0 of 1\) +25% \(1 of 4\)")
        self.assertNotIn("Pull requests", self.ez("report", "--state", "failed"))
        self.forge.calls.clear()
        self.until(lambda: len(self.forge.calls) > 8)
        self.assertEqual([call for call, _ in self.forge.calls if ".git/" not in call], [])


class OnGitea(OutcomeCase):
    def test_its_buttons_and_webhooks(self) -> None:
        forge = Gitea(self.box.root / "gitea")
        self.addCleanup(forge.process.stop)
        forge.start()
        (self.box.data / "hook").write_text("secret-of-hooks")
        self.up(forge, poll="1h", webhook_secret_file="hook")
        forge.call("POST", "~/hooks", {"type": "gitea", "active": True, "events": ["push", "pull_request"], "config": {
            "url": self.server.url + "/v1/forges/main/webhook", "content_type": "json", "secret": "secret-of-hooks"}})
        content = {"content": base64.b64encode(b"by hand\n").decode()}
        for number, (way, update) in enumerate([("merge", "rebase"), ("squash", "merge"), ("rebase", "merge"), ("squash", "")], 1):
            self.open(f"a{number}", followed=number == 2)
            forge.call("POST", f"~/contents/hand{number}", {**content, "branch": "main" if update else forge.call("GET", f"~/pulls/{number}")["head"]["ref"]})
            if update:
                forge.call("POST", f"~/pulls/{number}/update?style={update}")
            forge.merge(number, way, delete_branch_after_merge=True)
            words = MERGED if update else CHANGED
            self.assertIn(words, self.ends("The pull request"), way)
            for expected in (REVERTED, words):
                forge.press_revert(forge.call("GET", "~/commits?limit=1")[0]["sha"])
                self.ends(expected)
        self.open("last", followed=True)
        forge.call("PATCH", "~/pulls/5", {"state": "closed"})
        self.ends(REJECTED)
        self.assertIn("4 merged, 1 rejected, 0 open", self.ez("report"))
        self.assertEqual(self.score()["pull_requests"], 5)


if __name__ == "__main__":
    unittest.main()
