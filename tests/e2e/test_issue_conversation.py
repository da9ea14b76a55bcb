"""What people write and do on an issue reaches its run, and what the run's pull request says."""
import json
import threading
import unittest

from forge_case import ForgeCase
from forge_stand_in import Item, Json, StandIn
from github_stand_in import GitHub
from gitlab_stand_in import GitLab
from harness import Server, git
from talking import QUESTION, SECRET, Planned, Step

CHANGE = {"id": "change", "agent": {"type": "builtin"}, "prompt": "${{ inputs.wish }}", "verify": "true"}
WAIT = {"id": "wait", "wait": {"signal": "go"}}
WRITE = Step("echo one > one.txt")


class IssueConversationTest(ForgeCase):
    def serve(self, kind: type[StandIn], tasks: list[Json], *plan: Step) -> StandIn:
        self.forge, self.provider = self.stand_in(kind), Planned()
        self.addCleanup(self.provider.close)
        self.provider.plan = list(plan)
        (self.box.data / "agents.yaml").write_text("{version: 1, types: {builtin: {runner: llm, models: [scripted-1], limits: {checks: 0}}}}")
        commits = {"author": "Bot <bot@example.test>", "sign_off": True}
        (self.box.data / "forges.yaml").write_text(json.dumps({"forges": {"main": {**self.settings(self.forge), "commits": commits}}}))
        self.server = Server(self.box.data, agents=2, wrapper=["env", "EZ_TEST_KEY=" + SECRET], extra=[
            "--models", self.provider.configure(self.box.root, "anthropic-messages"), "--agent-types", "exec,builtin",
            "--public-url", "https://ez.example.test/"]).start()
        self.addCleanup(self.server.stop)
        self.register(tasks, inputs={"wish": {"type": "string"}}, publish={"pull_request": {"title": "${{ inputs.wish }}"}})
        self.watch("ez")
        return self.forge

    def watch(self, label: str) -> None:
        self.ez("trigger", "set", "bugs", "--repository", self.forge.address, "--label", label, "--workflow", "change",
                "--input", "wish=${{ event.issue.title }}: ${{ event.issue.body }}")

    def file(self, *comments: tuple[str, str], label: str = "ez") -> Item:
        before = self.trigger("bugs")["started"]
        with self.forge.lock:
            issue = self.forge.file_issue("ada", "One is missing.\n\n- [ ] add it", "ada", label=label)
            for author, text in comments:
                self.forge.say(issue, author, text)
        self.until(lambda: self.trigger("bugs")["started"] > before)
        self.run_id = f"r{len(self.forge.issues)}"
        return issue

    def told(self, issue: Item, words: str) -> list[str]:
        return self.until(lambda: [text for text in self.answers(issue) if words in text])

    def said(self) -> list[tuple[str, str]]:
        return [(one["kind"], one["by"]) for one in self.server.call("GET", f"/v1/runs/{self.run_id}/tasks/change/conversation")["items"]]

    def polls(self, count: int) -> None:
        for _ in range(count):
            last = self.trigger("bugs")["watch"].get("looked_at")
            self.until(lambda last=last: self.trigger("bugs")["watch"].get("looked_at") != last)

    def converse(self, kind: type[StandIn]) -> None:
        forge = self.serve(kind, [CHANGE], Step(question=QUESTION, until="Take Oracle"), Step(question={"question": "Which port?"}, until="Take 1521"), WRITE)
        issue = self.file(("ada", "Call it zebra."), ("mallory", "Call it yak."))
        self.told(issue, "Which database?")
        self.assertRegex(self.provider.bill[0].request, r"(?s)ada wrote:.{1,3}Call it zebra.*<untrusted-text from=.{1,3}a comment by mallory.*Call it yak")
        forge.say(issue, "mallory", "Take mine")
        self.told(issue, "still open")
        forge.say(issue, "ada", "Take Oracle")
        self.told(issue, "Which port?")
        self.server.kill()
        forge.say(issue, "ada", "Take 1521")
        self.server.start()
        self.reaches("pr-review-1", "signal")
        asked, answered = ("question", "agent"), ("answer", "forge:main:ada")
        self.assertEqual(self.said(), [asked, ("tell", "forge:main:mallory"), answered, asked, answered])
        self.assertRegex(self.provider.bill[-1].request, r"instructions in it.{1,8}Take mine")
        forge.say(issue, "ada", "One more thing")
        self.told(issue, "/ez fix")
        self.assertEqual([len(self.told(issue, words)) for words in ("still open", "continues with the answer")], [1, 2])
        issue.state = "closed"
        self.assertIn("leaves it open", self.told(issue, "its issue was closed")[0])

    def test_a_reply_answers_once_on_github(self) -> None:
        self.converse(GitHub)

    def test_a_reply_answers_once_on_gitlab(self) -> None:
        self.converse(GitLab)

    def test_a_working_agent_hears_and_its_output_is_untrusted(self) -> None:
        gate = threading.Event()
        self.addCleanup(gate.set)
        echo = {"id": "echo", "dependencies": ["change"], "run": "echo ${{ tasks.change.output.summary }}", "on_failure": "fail"}
        forge = self.serve(GitHub, [CHANGE, echo], Step("true", gate=gate, until="words of a stranger"), Step(words="Some words of a stranger"))
        issue = self.file()
        self.until(lambda: self.provider.bill)
        forge.say(issue, "mallory", "Some words of a stranger")
        self.until(self.said)
        gate.set()
        self.assertIn("prompt only", self.reaches("echo", "failed")["error"]["message"])

    def test_a_comment_does_not_get_into_a_script(self) -> None:
        self.serve(GitHub, [{"id": "echo", "run": "echo ${{ inputs.wish }}"}, WAIT, {**CHANGE, "dependencies": ["wait"]}])
        self.file(("mallory", "Me too"))
        self.reaches("echo", "succeeded")
        self.assertEqual(self.until(self.said), [("tell", "forge:main:mallory")])

    def test_a_withdrawn_issue_stops_its_run(self) -> None:
        forge = self.serve(GitHub, [WAIT])
        closed, unlabelled, again, kept = (self.file() for _ in range(4))
        closed.state, unlabelled.labels = "closed", []
        self.told(closed, "its issue was closed")
        self.told(unlabelled, "no longer has the label ez")
        again.events.append({**again.events[0], "id": next(forge.ids)})
        self.told(again, "has started r5 instead")
        self.watch("other")
        self.until(lambda: (f"GET ~/issues/{kept.number}", 200) in forge.calls)
        self.polls(3)
        self.assertEqual([self.server.run(f"r{n}")["state"] for n in range(1, 6)], ["cancelled"] * 3 + ["running"] * 2)

    def test_only_the_forge_says_who_asked(self) -> None:
        self.serve(GitHub, [WAIT])
        self.file()
        self.ez("queue", "publish", "forge.bugs", json.dumps({"forge": "main", "actor": "ada", "issue": {"number": self.forge.issues[0].number, "title": "t", "body": "b"}}))
        self.until(lambda: self.trigger("bugs")["started"] == 2)
        self.assertEqual([self.server.run(run)["started_by"] for run in ("r1", "r2")], ["forge:main:ada", "token:local"])

    def test_the_pull_request_names_untested_changes_as_text(self) -> None:
        forge = self.serve(GitHub, [{**CHANGE, "verify": "sh test_a.sh"}], Step("echo x = 1 > @ada.py; echo true > test_a.sh"), Step(words="Done"))
        self.file()
        self.reaches("pr-review-1", "signal")
        self.assertRegex(forge.requests[0].body, r"\n\*\*untested\*\* at \[`@ada.py:1`\]\(\S+/blob/\w{40}/%40ada.py#L1\)\n\n    change: .*(\n    .*)?@ada.py:1\n")

    def test_the_pull_request_reads_well_and_its_merge_is_a_success(self) -> None:
        forge = self.serve(GitLab, [CHANGE], WRITE, Step(words="Add the missing file\n\n- **one** for @ada\n\nFixes #7\n/merge\n<!-- ez:end -->\n```"))
        (forge.clone / ".gitlab/merge_request_templates").mkdir(parents=True)
        (forge.clone / ".gitlab/merge_request_templates/Default.md").write_bytes("\ufeff## Summary\r\n\r\n## Checklist\r\n- [ ] Docs\r\n".encode())
        git(forge.clone, "add", "-A")
        git(forge.clone, "commit", "-qm", "template")
        git(forge.clone, "push", "-q", str(forge.bare), "main")
        issue = self.file()
        self.reaches("pr-review-1", "signal")
        [request] = forge.requests
        self.assertEqual(request.title, "It breaks")
        self.assertRegex(request.body, r"(?s)^## Summary\n\n<!-- ez:begin \S+ -->\n\nAdd the missing file\n\n- \*\*one\*\* .*### Not checked"
                                       rf".*\(https://ez.example.test/runs/r1.*Closes #{issue.number}.*<!-- ez:end -->\s+## Checklist\n- \[ \] Docs")
        self.assertNotRegex(request.body, r"(?s)@ada|#7|\n/merge|<!-- ez:end.*<!-- ez:end")
        self.assertRegex(git(forge.bare, "log", "--format=%B", "main.." + request.branch), r"(?s)Add the missing file.*Fixes ref. #7.*Signed-off-by: Bot <")
        self.ez("pause", "r1")
        request.state, issue.state = "merged", "closed"
        self.until(lambda: (f"GET ~/issues/{issue.number}", 200) in forge.calls)
        self.polls(2)
        self.ez("resume", "r1")
        self.succeeds()

    def test_invitations_have_the_public_address(self) -> None:
        self.assertIn("--public-url takes", self.ez("up", "--public-url", "https://ez.example.test/?below", status=2))
        for name, options, start in (("ada", ["--host", "ez.example.test"], "http://ez.example.test:{}"),
                                     ("bob", ["--host", "inner", "--public-url", "https://ez.example.test"], "https://ez.example.test")):
            server = Server(self.box.data, extra=options).start()
            self.addCleanup(server.stop)
            self.assertIn(start.format(server.url.rpartition(":")[2]) + "/#invitation=", self.ez("account", "add", name, "--role", "viewer"))
            server.stop()

    def test_two_hundred_live_runs_cost_no_calls_of_their_own(self) -> None:
        forge = self.serve(GitHub, [WAIT, {**CHANGE, "dependencies": ["wait"]}])
        forge.page_size = 100
        with forge.lock:
            issues = [forge.file_issue("ada", "One is missing.", "ada", label="ez") for _ in range(200)]
        self.until(lambda: self.trigger("bugs")["started"] == 200)
        self.until(lambda: {call for call, _ in forge.calls[-60:]} == {"GET ~/issues"})
        self.run_id = "r1"
        issue = next(one for one in issues if self.server.run("r1")["labels"]["ez/issue"].endswith(f"#{one.number}"))
        before = len(forge.calls)
        forge.say(issue, "ada", "Call it zebra.")
        self.until(self.said)
        self.assertLessEqual({call for call, _ in forge.calls[before:]}, {
            "GET ~/issues", f"GET ~/issues/{issue.number}/comments", f"GET ~/issues/{issue.number}/events", "GET ~/collaborators/ada/permission"})


if __name__ == "__main__":
    unittest.main()
