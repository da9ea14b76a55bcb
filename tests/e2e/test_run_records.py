"""What lists, views and cost reports say about runs, live and from history."""
import contextlib
import json
import sqlite3
import unittest
import urllib.request
from datetime import datetime
from typing import Any

from forge_case import ForgeCase, work
from github_stand_in import GitHub
from harness import PATIENCE, Problem, Server, ez, make_repository, wait_until
from secure_server import SecureCase
from test_many_runs import POLICY, next_event

SHOWN = ("title", "started_by", "issue", "pull_requests", "waiting_for_review", "progress")


def history(server: Server, statement: str, *values: Any) -> list:
    with contextlib.closing(sqlite3.connect(server.data / "history.db", timeout=PATIENCE)) as database, database:
        return database.execute(statement, values).fetchall()


def listed(server: Server, query: str = "", headers: dict | None = None) -> dict[str, dict]:
    return {run["id"]: {key: run[key] for key in SHOWN} for run in server.call("GET", f"/v1/runs?{query}", headers=headers)["items"]}


class Records(SecureCase):
    def setUp(self) -> None:
        super().setUp()
        (self.box.data / "security.yaml").write_text(json.dumps({**POLICY, "encryption": {"at_rest": True}, "limits": {"repositories": [str(self.box.root)]}}))
        self.server = Server(self.box.data).start()
        self.addCleanup(self.server.stop)
        self.ez("account", "add", "ci", "--service", "--role", "operator@default")
        self.ci = {"Authorization": "Bearer " + self.ez("key", "create", "ci")}

    def register(self, name: str, **keys: Any) -> None:
        tasks = [{"id": "work", "agent": {"type": "robot"}, "prompt": "Work.", "workspace": "none"}]
        self.server.register(json.dumps({"name": name, "inputs": {"task": {"type": "string", "default": ""}}, "tasks": tasks, **keys}))

    def spend(self, workflow: str, dollars: int, headers: dict | None = None) -> str:
        run = self.server.call("POST", "/v1/runs", {"workflow": workflow}, headers)["run"]
        agent = self.server.call("POST", "/v1/agents", {"name": run, "type": "robot"})["agent"]
        item, = self.server.call("POST", "/v1/work", {"agent": agent, "want": 1, "wait_ms": 25_000})["tasks"]
        result = {name: item[name] for name in ("run", "task", "attempt", "fence", "kind")}
        self.server.call("POST", "/v1/work", {"agent": agent, "want": 0,
                                              "results": [{**result, "outcome": "succeeded", "cost_microusd": dollars * 10**6}]})
        return run

    def costs(self, by: str, query: str = "") -> list[tuple]:
        report = self.server.call("GET", f"/v1/costs/report?{query}")
        self.assertEqual(sum(group["cost_microusd"] for group in report[f"by_{by}"]), report["cost_microusd"])
        return [(group["name"], group["runs"], group["cost_microusd"] / 10**6) for group in report[f"by_{by}"]]

    def test_titles_are_the_same_everywhere_and_show_nothing_private(self) -> None:
        self.register("open")
        self.register("hidden", inputs={"errand": {"type": "string"}})
        feed = self.enterContext(urllib.request.urlopen(urllib.request.Request(self.server.url + "/v1/events", headers=self.ci), timeout=PATIENCE))
        next_event(feed)
        titles = {"\ufeff\r\n# Hide \x1b[2Jarchived boards\r\n\r\n- [ ] more": "Hide ?[2Jarchived boards", "ä" * 5000: "ä" * 119 + "…",
                  "ez-sealed:eyJhbGc": None, " ": None}
        runs = {self.server.start_run("open", {"task": text}): title for text, title in titles.items()}
        hidden = self.server.start_run("hidden", {"errand": "Buy the competitor"})
        live = listed(self.server)
        self.assertEqual({run: shown["title"] for run, shown in live.items()}, {**runs, hidden: "Buy the competitor"})
        self.assertEqual(json.loads(next_event(feed)["data"])["runs"][0]["title"], runs["r1"])
        self.assertIsNone(listed(self.server, headers=self.ci)[hidden]["title"])
        for run in live:
            self.server.call("POST", f"/v1/runs/{run}/cancel")
        self.server.stop()
        self.assertRegex(self.ez("ps", "--all"), r"r1 +open +cancelled +0/1 .*archived boards")
        self.assertNotIn(b"competitor", b"".join(file.read_bytes() for file in self.box.data.glob("history.db*")))
        history(self.server, "DROP TABLE digests")  # as older versions leave the file
        self.server.start()
        wait_until(lambda: listed(self.server) == live, "the titles of older runs")
        self.assertEqual({run: shown["title"] for run, shown in listed(self.server, headers=self.ci).items()}, {**runs, hidden: None})

    def test_costs_of_a_period(self) -> None:
        shop = str(make_repository(self.box.root / "shop"))
        self.register("plain")
        self.register("shop", repository=shop)
        self.register("parent", tasks=[{"id": "child", "workflow": {"name": "shop"}}])
        self.register("waits", tasks=[{"id": "work", "agent": {"type": "robot"}, "prompt": "Work."}, {"id": "ask", "approval": {"message": "Go?"}}])
        for run in (self.spend("plain", 1), self.spend("shop", 2, self.ci), self.spend("parent", 4, self.ci)):
            self.server.wait_for_run(run)
        self.spend("waits", 8)
        self.assertEqual(self.costs("person"), [("token:local", 2, 9), ("service:ci", 2, 6)])
        self.server.stop()
        history(self.server, "UPDATE runs SET created_ms=? WHERE id=1", int(datetime.fromisoformat("2024-03-31T22:30:00Z").timestamp() * 1000))
        self.assertRegex(self.ez("cost", "--by", "person", "--since", "1d"), r"token:local +1 +\$8.00\nservice:ci +2 +\$6.00\n\n.*\$14.00")
        self.server.start()
        self.assertEqual(self.costs("repository"), [(None, 1, 8), (shop, 2, 6)])
        self.assertEqual(self.costs("day", "before=2024-04-01"), [("2024-03-31", 1, 1)])
        self.assertEqual(self.costs("day", "before=2024-04-01&zone=Europe/Berlin"), [])
        self.assertEqual(self.costs("day", "from=2024-04-01&before=2024-04-02&zone=Europe/Berlin"), [("2024-04-01", 1, 1)])
        self.assertEqual(self.costs("day", "namespace=other"), [])
        self.assertRaisesRegex(Problem, "PERMISSION_DENIED", self.server.call, "GET", "/v1/costs/report?namespace=*", headers=self.ci)
        for query in ("from=yesterday", "before=2024-02-30", "zone=Mars/Base", "from=2024-01-02&before=2024-01-01", "before=1970-01-01", "by=day"):
            self.assertRaisesRegex(Problem, "REQUEST_INVALID", self.costs, "day", query)
        for words in (["--by", "colour"], ["r1", "--by", "day"], ["--since", "soon"], ["--since", "1d", "--from", "2024-01-01"]):
            self.assertEqual(ez("cost", *words, data=self.box.data).returncode, 2)


class Links(ForgeCase):
    def test_from_the_issue_to_a_merged_and_a_closed_pull_request(self) -> None:
        self.up(forge := self.stand_in(GitHub))
        self.register([work("one")], inputs={"task": {"type": "string"}})
        self.ez("trigger", "set", "label", "--repository", forge.address, "--workflow", "change", "--label", "ez",
                "--input", "task=${{ event.issue.title }}")
        for run, state, said, done in (("r1", "closed", "closed unmerged", 2), ("r2", "merged", "merged", 3)):
            issue = forge.file_issue("mallory", "Add one", "ada", label="ez")
            shown = self.until(lambda: listed(self.server, "state=review"))[run]
            request = forge.requests[-1]
            self.assertEqual((shown["title"], shown["waiting_for_review"], shown["progress"]), (issue.title, True, {"done": 2, "total": 3}))
            self.assertEqual(shown["issue"], {"number": issue.number, "url": f"{forge.address}/issues/{issue.number}"})
            self.assertRegex(self.ez("ps"), rf"running \(in review\) +2/3 .*#{issue.number} +#{request.number} +{issue.title}")
            text = self.ez("show", run)
            self.assertIn(shown["pull_requests"][0]["url"] + "  open, waiting for review", text)
            self.assertNotIn("pr-review-2", text)
            request.state = state
            view = self.server.wait_for_run(run)
            self.assertEqual(([one["state"] for one in view["pull_requests"]], view["progress"]), ([state], {"done": done, "total": 3}))
            self.assertRegex(self.ez("ps", "--all"), rf"{run} .*\({said}\)")
        self.server.stop()
        self.server.start()
        self.assertEqual(listed(self.server), {run: {key: self.server.run(run)[key] for key in SHOWN} for run in ("r1", "r2")})


if __name__ == "__main__":
    unittest.main()
