"""Tickets of Jira and Linear become pull requests at a forge."""
import json
import subprocess
import unittest
from typing import Any

from forge_case import ForgeCase
from forge_stand_in import Json
from github_stand_in import GitHub
from harness import EZ, Server, git
from jira_stand_in import JiraCloud, JiraDataCenter, ScopedJiraCloud, node
from linear_stand_in import Linear, parsed
from pictures import png, sha256
from talking import SECRET, Planned, Step
from test_forge_setup import AdministeredGitHub
from tracker_descriptions import adf_deviations, jira_deviations
from tracker_stand_in import Ticket, Tracker

CHANGE = {"id": "change", "agent": {"type": "builtin"}, "prompt": "${{ inputs.wish }}", "verify": "true"}
WAIT = {"id": "wait", "wait": {"signal": "go"}}
DAY = 86_400


class TrackerCase(ForgeCase):
    kind: type[Tracker]

    def setUp(self) -> None:
        super().setUp()
        self.tracker = self.open(self.kind)

    def open(self, kind: type[Tracker]) -> Any:
        tracker = kind()
        self.addCleanup(tracker.close)
        self.addCleanup(lambda: self.assertEqual(tracker.mistakes, []))
        return tracker

    def serve(self, *watch: str, task: Json = WAIT, poll: str = "300ms") -> None:
        self.forge, self.provider = self.stand_in(GitHub), Planned()
        self.addCleanup(self.provider.close)
        tickets = {**self.tracker.settings(), "token_file": "ticket-token", "webhook_secret_file": "hook", "poll": poll}
        for name, text in {"agents.yaml": "{version: 1, types: {builtin: {runner: llm, models: [scripted-1], limits: {checks: 0}}}}",
                           "forges.yaml": json.dumps({"forges": {"tickets": tickets, "main": self.settings(self.forge)}}),
                           "ticket-token": self.tracker.token, "hook": self.tracker.secret}.items():
            (self.box.data / name).write_text(text)
        self.server = Server(self.box.data, agents=2, wrapper=["env", "EZ_TEST_KEY=" + SECRET], extra=[
            "--models", self.provider.configure(self.box.root, "anthropic-messages"), "--agent-types", "exec,builtin"]).start()
        self.addCleanup(self.server.stop)
        self.register([task], inputs={"wish": {"type": "string"}})
        self.watch(*watch)
        self.until(lambda: self.trigger("bugs")["watch"].get("looked_at"))

    def watch(self, *options: str, status: int = 0) -> str:
        return self.ez("trigger", "set", "bugs", "--tracker", self.tracker.address, "--workflow", "change",
                       "--input", "wish=${{ event.issue.key }} ${{ event.issue.body }}", *options, status=status)

    def add(self, token: str, address: str, *options: str, status: int = 0) -> str:
        usual = {"jira": ["--user", "ada@example.test"], "jira-dc": [], "linear": ["--type", "linear"]}[self.tracker.kind]
        done = subprocess.run([EZ, "tracker", "add", "--data", self.box.data, address, *usual, *options], input=token, text=True, capture_output=True, timeout=120)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        self.assertNotIn(token, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def told(self, ticket: Ticket, words: str) -> list[str]:
        return self.until(lambda: self.assertEqual(self.tracker.mistakes, []) or [str(one.body) for one in ticket.remarks if words in str(one.body)])

    def polls(self, count: int) -> None:
        for _ in range(count):
            last = self.trigger("bugs")["watch"].get("looked_at")
            self.until(lambda last=last: self.trigger("bugs")["watch"].get("looked_at") != last)

    def runs(self) -> list[tuple[str, str]]:
        return sorted((one["issue"]["key"], one["state"]) for one in self.server.call("GET", "/v1/runs")["items"])

    def problem(self) -> str:
        return self.trigger("bugs")["watch"].get("problem") or ""


class EveryTracker:
    def test_a_ticket_becomes_a_merged_pull_request(self) -> None:
        tracker = self.tracker
        self.serve("--state", "ready", task=CHANGE)
        self.provider.plan = [Step(question={"question": "Which database? [~bob] {panel}\n```\n{noformat}\n\nx\n```"}, until="Take Oracle"), Step("echo one > one.txt")]
        ticket = tracker.file("bob", age_s=DAY, files={"a b.png": png(9), "log.txt": b"caf\xe9 crashed\n" + b"x" * 4_000_000, "core": b"\0\1"})
        tracker.say(ticket, "ada", "Call it zebra.")
        tracker.edit(ticket, "bob", state="Ready")
        [question] = self.told(ticket, "Which database?")
        self.run_id = "r1"
        if tracker.kind == "jira-dc":
            self.assertIn("\\[\\~bob\\] \\{panel\\}\n\n{noformat}\n(noformat}\n\nx\n{noformat}", question)
        self.assertRegex(self.provider.bill[0].request, rf"ENG-1 <untrusted-text from=..an issue by Bob.*Add one.*{sha256(png(9))}.png.*crashed..x{{8000,8192}}[^x].*"
                                                        r"left out.*</untrusted-text>.*a comment by Ada.*Call it zebra")
        self.told(ticket, "has started work")
        tracker.say(ticket, "mallory", "Take mine")
        self.told(ticket, "still open")
        self.server.kill()
        tracker.say(ticket, "ada", "Take Oracle")
        self.server.start()
        self.until(lambda: ticket.state == "In Review")
        [answer] = [one for one in self.server.call("GET", "/v1/runs/r1/tasks/change/conversation")["items"] if one["kind"] == "answer"]
        self.assertEqual((answer["by"], answer["text"].splitlines()[0]), (f"forge:tickets:{tracker.login('ada')}", "Take Oracle"))
        [request], [link] = self.forge.requests, ticket.links.values()
        self.assertEqual(request.title, "ENG-1: One is missing")
        self.assertIn(f"Ticket: [ENG-1]({tracker.url}/", request.body)
        self.assertNotIn("Closes", request.body)
        self.assertIn(link, self.told(ticket, "ready for review")[0])
        self.told(ticket, "continues with the answer")
        request.state = "merged"
        self.told(ticket, "is done")
        self.assertEqual([one.new for one in ticket.changes], ["Ready", "In Progress", "In Review", "Done"])
        self.assertEqual((len(self.told(ticket, "ez:")), self.runs()), (6, [("ENG-1", "succeeded")]))

    def test_only_those_who_may_start_work(self) -> None:
        tracker = self.tracker
        old = tracker.file("ada", age_s=DAY, labels=["ez"])
        self.serve("--label", "ez")
        tracker.edit(old, "ada", labels=["ez", "other"])
        with tracker.lock:
            refused = tracker.file("ada", age_s=DAY)
            tracker.edit(refused, "mallory", labels=["ez"])
            tracker.edit(refused, "ada", labels=["ez", "other"], state="Ready", assignee="bob")
        tracker.file("mallory", labels=["ez"])
        self.told(tracker.file("bob", labels=["ez"]), "has started work")
        self.until(lambda: self.trigger("bugs")["watch"].get("refused") == 2)
        self.watch("--assignee", "me", "--allow", "mallory@example.test")
        tracker.edit(old, "bob", assignee="ada")
        tracker.edit(refused, "mallory", assignee="ada")
        self.told(refused, "has started work")
        self.polls(2)
        self.assertEqual(self.runs(), [("ENG-2", "running"), ("ENG-4", "running")])
        since = self.trigger("bugs")["forge"]["since"]
        self.watch("--assignee", "me")
        self.assertEqual(self.trigger("bugs")["forge"]["since"], since)
        tracker.edit(refused, "bob", assignee="")
        self.told(refused, "no longer assigned")

    def test_a_withdrawn_ticket_stops_its_run(self) -> None:
        tracker = self.tracker
        self.serve("--label", "ez", "--move", "failed=backlog")
        closed, unlabelled, moved, deleted, cancelled = tickets = [tracker.file("bob", labels=["ez"]) for _ in range(5)]
        for ticket in tickets:
            self.told(ticket, "has started work")
        with tracker.lock:
            tracker.edit(closed, "bob", state="Done")
            tracker.edit(unlabelled, "bob", labels=[])
            tracker.edit(moved, "bob", key="OPS-5")
            tracker.tickets.remove(deleted)
        for ticket, words in ((closed, "was closed"), (unlabelled, "no longer has the label"), (moved, "was moved to OPS")):
            self.told(ticket, words)
        self.until(lambda: [state for _, state in self.runs()] == ["cancelled"] * 4 + ["running"])
        self.ez("cancel", next(line.split()[0] for line in self.ez("ps").splitlines() if "ENG-5" in line))
        self.until(lambda: cancelled.state == "Backlog")
        self.assertEqual((closed.state, unlabelled.state), ("Done", "In Progress"))

    def test_repeats_start_one_run_and_post_one_comment(self) -> None:
        tracker = self.tracker
        self.serve("--state", "Ready", "--move", "started=none", poll="1h")
        hook = self.server.url + "/v1/forges/tickets/webhook"
        tracker.freeze_index()
        tracker.lost_answers = 1
        ticket = tracker.file("bob", state="Ready")
        self.assertEqual(tracker.deliver(hook, ticket, "another"), 401)
        if tracker.kind == "linear":
            self.assertEqual(tracker.deliver(hook, ticket, age_s=600), 401)
        before = self.trigger("bugs")["watch"]["looked_at"]
        self.assertEqual([tracker.deliver(hook, ticket) for _ in range(2)], [204, 204])
        self.until(lambda: self.trigger("bugs")["watch"]["looked_at"] != before)
        tracker.index = None
        self.told(ticket, "has started work")
        self.server.kill()
        self.server.start()
        self.until(lambda: self.trigger("bugs")["watch"].get("looked_at"))
        tracker.edit(ticket, "bob", state="Done")
        tracker.deliver(self.server.url + "/v1/forges/tickets/webhook", ticket)
        self.told(ticket, "was closed")
        self.assertEqual((len(ticket.remarks), self.runs()), (2, [("ENG-1", "cancelled")]))

    def test_a_rate_limit_or_an_expired_token_stops_no_run(self) -> None:
        tracker = self.tracker
        self.serve("--label", "ez")
        tracker.limited = True
        ticket = tracker.file("bob", labels=["ez"])
        self.until(lambda: len(tracker.refused_at) >= 2)
        self.assertGreater(tracker.refused_at[1] - tracker.refused_at[0], 1.9)
        self.assertIn("limits calls until", self.problem())
        tracker.limited = False
        self.told(ticket, "has started work")
        tracker.token = "lin_api_the-next-token"
        self.until(lambda: "FORGE_REFUSED" in self.problem())
        self.ez("trigger", "pause", "bugs")
        (self.box.data / "ticket-token").write_text(tracker.token)
        self.polls(2)
        self.ez("trigger", "resume", "bugs")
        self.assertEqual(self.runs(), [("ENG-1", "running")])

    def test_setup_is_two_commands_and_is_checked(self) -> None:
        tracker = self.tracker
        self.up(self.stand_in(AdministeredGitHub))
        self.assertIn("ez tracker add", self.watch("--label", "ez", status=2))
        self.assertIn("ez tracker add", self.ez("tracker", "watch", tracker.address, self.forge.address, status=2))
        self.assertIn("has not expired", self.add("lin_api_another", tracker.address, status=5))
        self.assertIn("NOPE does not exist", self.add(tracker.token, tracker.address.replace("ENG", "NOPE"), status=1))
        page = {"jira": "/jira/software/c/projects/ENG/boards/1?x=y", "jira-dc": "/browse/eng-7", "linear": "/team/ENG/active"}[tracker.kind]
        self.assertIn(f"ez can read {tracker.address}\n", self.add(tracker.token, tracker.url + page))
        for words, options in {"it has Backlog, Ready": ["--state", "Redy"], "is closed": ["--state", "Done"], "label": ["--label", "a b"],
                               "has no user": ["--assignee", "eve@example.test"], "another run": ["--state", "Ready", "--move", "failed=Ready"],
                               "stop its run": ["--label", "ez", "--move", "review=Done"], "The stages are": ["--label", "ez", "--move", "begun=Ready"],
                               "STAGE=STATE": ["--label", "ez", "--move", "Ready"], "no meaning": ["--push"]}.items():
            self.assertIn(words, self.watch(*options, status=2))
        said = self.ez("tracker", "watch", tracker.url + page, self.forge.address, "--verify", "test -s one.txt", "--agent", "author")
        self.assertIn("started=In Progress, review=In Review, done=Done, failed=none", said)
        self.assertIn(f"watches {tracker.address}", self.ez("forge", "check"))
        self.server.stop()
        ticket = tracker.file("bob", "$(exit 1) ${{ 1 / 0 }}\nDO[echo one > one.txt]", labels=["ez"])
        self.server.start()
        self.told(ticket, "ready for review")
        self.assertEqual(self.published(self.forge.requests[0], "one.txt"), ["one"])
        name = self.server.call("GET", "/v1/triggers")["items"][0]["name"]
        self.ez("trigger", "set", name, "--tracker", tracker.address, "--label", "ez", "--workflow", name, "--repository", self.forge.address.replace("/app", "/other"),
                "--input", "repo=a", "--input", "title=b", "--input", "body=c")
        self.assertIn("already start work in", self.ez("tracker", "watch", tracker.address, self.forge.address, "--verify", "true", "--agent", "author", status=2))


class EveryJira(EveryTracker):
    def test_restrictions_and_required_fields(self) -> None:
        tracker = self.tracker
        self.serve("--label", "ez")
        tracker.required["In Progress"] = "timetracking"
        with tracker.lock:
            secured = tracker.file("bob", labels=["ez"], secured=True)
            ticket = tracker.file("bob", labels=["ez"])
        self.assertIn("timetracking", self.told(ticket, "could not move")[0])
        self.assertEqual((ticket.state, self.runs()), ("Backlog", [("ENG-2", "running")]))
        self.told(secured, "security level")
        self.polls(2)
        self.assertEqual(len(secured.remarks), 1)
        self.assertIn("ENG-1: the ticket has a security level", self.ez("trigger", "show", "bugs"))
        self.register([CHANGE], inputs={"wish": {"type": "string"}})
        self.provider.plan = [Step("true")]
        with tracker.lock:
            ticket = tracker.file("bob", labels=["ez"])
            tracker.say(ticket, "bob", "Call it zebra.")
            tracker.say(ticket, "bob", "Salaries", restricted=True)
        request = self.until(lambda: self.provider.bill)[0].request
        self.assertEqual(("zebra" in request, "Salaries" in request), (True, False))
        tracker.denied = {"ADD_COMMENTS"}
        self.assertIn("lacks the permission Add Comments", self.ez("forge", "check", tracker.address, status=1))

    def test_the_description_finds_mistakes(self) -> None:
        self.assertEqual(len(jira_deviations(self.kind.kind, "POST /issue/A-1/comment", {"x": ""}, {"text": ""}, {"id": 1, "author": {"login": ""}})), 4)
        self.assertTrue(jira_deviations(self.kind.kind, "GET /issue/A-1/comments", {}, None, None))
        self.assertTrue(adf_deviations(node("doc", node("paragraph", ""))))


class JiraCloudTest(EveryJira, TrackerCase):
    kind = JiraCloud

    def test_a_scoped_token_and_a_rich_description(self) -> None:
        self.up(self.stand_in(GitHub))
        tracker = self.tracker = self.open(ScopedJiraCloud)
        self.assertIn("scoped token", self.add(tracker.token, tracker.address, status=5))
        for _ in range(2):
            self.add(tracker.token, tracker.address, "--api", tracker.origin + "/ex/jira")
        self.register([WAIT], inputs={"wish": {"type": "string"}})
        self.watch("--label", "ez")
        self.server.stop()
        cells = [node("tableCell", node("paragraph", text)) for text in "ab"]
        body = node("doc", node("heading", "Steps", level=2), node("orderedList", node("listItem", node("paragraph", "Ask ", node("mention", id="1", text="@Bob")))),
                    node("codeBlock", "x = 1", language="python"), node("table", node("tableRow", *cells)), node("panel", node("paragraph", "Careful"), panelType="info"))
        ticket = tracker.file("bob", body, labels=["ez"], files={"log": b"crashed"})
        self.server.start()
        self.told(ticket, "has started work")
        self.assertIn("## Steps\n\n1. Ask @Bob\n\n```python\nx = 1\n```\n\n| a | b |\n\nCareful\n\nFiles uploaded to this issue:\n- log: \n```\ncrashed", self.server.run("r1")["inputs"]["wish"])


class JiraDataCenterTest(EveryJira, TrackerCase):
    kind = JiraDataCenter

    def test_a_missing_context_path_is_named(self) -> None:
        self.up(self.stand_in(GitHub))
        self.assertIn("context path", self.add(self.tracker.token, self.tracker.origin, status=5))


class LinearTest(EveryTracker, TrackerCase):
    kind = Linear

    def test_the_token_stays_in_its_workspace(self) -> None:
        tracker, other = self.tracker, self.open(Linear)
        other.limited = True
        self.serve("--label", "ez")
        self.assertIn("belongs to the workspace acme", self.add(tracker.token, tracker.origin + "/another/team/ENG", status=5))
        self.told(tracker.file("bob", f"![a]({other.origin}/{'a' * 32}) ![b]({tracker.origin}/graphql)", labels=["ez"]), "has started work")
        self.assertEqual(other.refused_at, [])

    def test_the_description_finds_mistakes(self) -> None:
        for query in ("{ viewer { login } }", "{ issue { id } }", '{ issues(filter: {number: {eq: "1"}}) { nodes { id } } }'):
            self.assertRaises(AssertionError, parsed, query)

    def test_a_public_pull_request_has_only_the_key_of_its_ticket(self) -> None:
        self.serve("--state", "ready", task=CHANGE)
        self.forge.visibility = "public"
        self.provider.plan = [Step("echo one > one.txt")]
        self.tracker.edit(self.tracker.file("bob", age_s=DAY), "bob", state="Ready")
        [request] = self.until(lambda: self.forge.requests)
        self.assertRegex(request.title, "^ENG-1: ")
        self.assertNotRegex(request.title + request.body + git(self.forge.bare, "log", request.branch), "One is missing|Add one")


if __name__ == "__main__":
    unittest.main()
