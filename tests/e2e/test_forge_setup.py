"""`ez forge`: from nothing to a pull request, and what it says when a link of the chain is missing."""
import base64
import json
import signal
import subprocess
import unittest
from typing import Any, Callable

from forge_case import AGENT, ForgeCase, script, work
from forge_stand_in import Answer, Item, Json, StandIn, route, stamp
from gitea import Gitea
from github_stand_in import GitHub
from gitlab_stand_in import GitLab
from harness import EZ, PATIENCE, Problem, Server, ez, git, wait_until


class Administered(StandIn):
    """Adds what a person does at a forge, and a token that lacks rights."""

    def __init__(self, *arguments: Any) -> None:
        super().__init__(*arguments)
        self.known_labels: list[Json] = []
        self.denied: set[str] = set()
        self.around = self.before

    def before(self, call: str, serve: Callable[[], Answer]) -> Answer:
        if call.startswith("GET /api/"):
            return Answer(404, {"message": "Not Found"})
        if call in self.denied:
            return Answer(403, {"message": "Resource not accessible by personal access token"})
        if call == f"GET /{self.name}/info/refs":
            return Answer(301, headers={"Location": f"{self.address}.git/info/refs"})
        return serve()

    def put_label(self, number: str, name: str) -> None:
        self.item(number).labels.append(name)
        self.item(number).events.append({"id": next(self.ids), "created_at": stamp(), "by": self.account, "label": name, "assignee": ""})

    @route("GET ~/labels")
    def all_labels(self) -> list[Json]:
        return self.known_labels

    @route("POST ~/labels", "name! color! description")
    def create_label(self, given: Json) -> Json:
        assert given["color"].startswith("#") == (self.kind == "gitlab")
        self.known_labels.append({"id": next(self.ids), **given})
        return self.known_labels[-1]

    @route("DELETE ~/labels/{}")
    def delete_label(self, key: str) -> Answer:
        self.known_labels = [one for one in self.known_labels if str(one["name" if self.kind == "github" else "id"]) != key]
        return Answer(204)

    @route("DELETE ~/(?:git/refs/heads|repository/branches)/{}")
    def delete_branch(self, name: str) -> Answer:
        git(self.bare, "branch", "-D", name)
        return Answer(204)

    @route("POST ~/issues", "title! body description")
    def create_issue(self, given: Json) -> Json:
        number = next(self.ids)
        text, key, link = ("body", "number", "html_url") if self.kind == "github" else ("description", "iid", "web_url")
        self.issues.append(Item(number, self.account, given["title"], given[text]))
        return {key: number, link: f"{self.address}/issues/{number}"}


class AdministeredGitHub(Administered, GitHub):
    @route("POST ~/issues/{}/labels", "labels!")
    def a_label_is_added(self, number: str, given: Json) -> list[Json]:
        self.put_label(number, *given["labels"])
        return []

    @route("PATCH ~/(?:issues|pulls)/{}", "state title body")
    def a_state_is_set(self, number: str, given: Json) -> Json:
        vars(self.item(number)).update(given)
        return {}


class AdministeredGitLab(Administered, GitLab):
    @route("PUT ~/(?:issues|merge_requests)/{}", "state_event add_labels title description")
    def a_state_is_set(self, number: str, given: Json) -> Json:
        if "add_labels" in given:
            self.put_label(number, given["add_labels"])
        if given.get("state_event") == "close":
            self.item(number).state = "closed"
        return {}


class ForgeSetupTest(ForgeCase):
    def bare_server(self, agents: int = 0) -> None:
        author = {"runner": "cli", "models": ["one-1"], "cli": {"events": "text", "command": ["bash", "-ec", AGENT, "{prompt_file}", "author"]}}
        (self.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {"author": author}}))
        self.server = Server(self.box.data, agents=agents, extra=["--agent-types", "exec,author"] if agents else []).start()
        self.addCleanup(self.server.stop)

    def add(self, token: str, *arguments: str, status: int = 0) -> str:
        done = subprocess.run([EZ, "forge", "add", "--data", self.box.data, *arguments], input=f"\ufeff{token}\r\n", text=True, capture_output=True, timeout=120)
        said = done.stdout + done.stderr
        self.assertEqual(done.returncode, status, said)
        self.assertNotIn(token, said)
        return said

    def names(self, *arguments: str) -> list[str]:
        return [one["name"] for one in json.loads(self.ez("forge", "list", "--json", *arguments))["items"]]

    def look_now(self) -> None:
        self.ez("trigger", "resume", self.server.call("GET", "/v1/triggers")["items"][0]["name"])

    def assert_clean(self, forge: Administered) -> None:
        self.assertEqual({one.state for one in forge.issues + forge.requests}, {"closed"})
        self.assertEqual((forge.known_labels, git(forge.bare, "branch", "--list", "ez*")), ([], ""))
        self.assertEqual([self.server.call("GET", f"/v1/triggers?namespace={name}")["items"] for name in ("default", "web")], [[], []])

    def test_issues_get_a_subscription_only_while_it_is_shared_for_them(self) -> None:
        forge = self.forge = self.stand_in(AdministeredGitHub)
        self.bare_server(agents=1)
        self.add(forge.token, forge.address)
        worker = {"name": "laptop", "type": "codex-subscription", "own_account": True}
        watch = ("forge", "watch", forge.address, "--verify", "test -f one.txt", "--agent", worker["type"])
        self.server.call("POST", "/v1/agents", {**worker, "shared_with": ["everyone"]})
        self.assertIn("--share issues", self.ez(*watch, status=3))
        self.server.call("POST", "/v1/agents", {**worker, "shared_with": ["issues"]})
        self.ez(*watch)
        self.server.call("POST", "/v1/agents", worker)
        self.assertIn("takes no work from issues", self.ez("forge", "check", status=1))
        forge.file_issue("ada", "Add one", "ada", label="ez")
        self.look_now()
        wait_until(lambda: "takes no work from issues" in ez("why", "r1", "change", "--json", data=self.box.data).stdout, "the reason", pause_s=0.2)

    def test_three_commands_lead_from_an_issue_to_a_pull_request(self) -> None:
        forge = self.forge = self.stand_in(AdministeredGitHub)
        self.bare_server(agents=2)
        self.assertIn("is github; ez acts as bot", self.add(forge.token, forge.address + ".git"))
        self.assertIn("no tests were found", ez("forge", "watch", data=self.box.data, cwd=forge.clone).stderr)
        (forge.clone / "Makefile").write_text("test:\n\tgrep -q one one.txt\n")
        git(forge.clone, "add", "-A")
        git(forge.clone, "commit", "-qm", "test")
        git(forge.clone, "push", "-q", str(forge.bare), "main")
        for _ in range(2):
            watched = ez("forge", "watch", data=self.box.data, cwd=forge.clone)
            self.assertIn("check    make test", watched.stdout, watched.stderr)
        self.assertEqual([one["name"] for one in forge.known_labels], ["ez"])
        self.assertEqual(len(self.server.call("GET", "/v1/triggers")["items"]), 1)
        forge.file_issue("mallory", "$(exit 1) ${{ 1 / 0 }}\nDO[echo one > one.txt]", "ada", label="ez")
        self.look_now()
        self.run_id = "r1"
        self.assertEqual(self.published(self.until(lambda: forge.requests)[0], "one.txt"), ["one"])
        self.assertEqual(self.server.run("r1")["budget_microusd"], 10_000_000)
        self.assertRegex(self.ez("forge", "check"), r"ok +worker +there is one for author")
        self.server.stop()
        holders = [path for path in [self.server.log, *self.box.data.rglob("*")] if path.is_file() and forge.token.encode() in path.read_bytes()]
        self.assertEqual(holders, [])

    def test_the_token_of_whoever_started_the_server_is_not_for_a_team(self) -> None:
        self.server = Server(self.box.data, wrapper=["env", "GH_TOKEN=made-up", "HTTPS_PROXY=http://127.0.0.1:9", "NO_PROXY=127.0.0.1"]).start()
        self.addCleanup(self.server.stop)
        self.assertEqual(len(self.names()), 1)
        self.ez("account", "add", "bob", "--role", "maintainer@default")
        done = ez("forge", "check", "https://github.com/ada/app", data=self.box.data)
        self.assertIn("has no forge", done.stdout + done.stderr)

    def test_a_token_serves_only_the_repositories_that_were_named(self) -> None:
        forge = self.stand_in(AdministeredGitHub)
        self.bare_server()
        self.add(forge.token, forge.address, "--repositories", "other/*", status=2)
        self.add(forge.token, forge.url, "--repositories", "other/*")
        self.add(forge.token, forge.address)
        [known] = json.loads(self.ez("forge", "list", "--json"))["items"]
        self.assertEqual(known["repositories"], ["other/*", forge.name])
        self.ez("forge", "remove", known["name"])
        self.add(forge.token, forge.address)
        self.server.kill()
        self.server.start()
        self.assertEqual(json.loads(self.ez("forge", "list", "--json"))["items"][0]["repositories"], [forge.name])

    def test_a_file_of_a_person_keeps_its_bytes(self) -> None:
        forge = self.stand_in(AdministeredGitLab)
        self.bare_server()
        old = self.settings(forge)
        block = "".join(f"        {key}: {value}  # {key}\n" for key, value in old.items())
        file = self.box.data / "forges.yaml"
        (self.box.root / "kept.yaml").touch()
        file.symlink_to(self.box.root / "kept.yaml")
        for text in (f"# für uns\nforges:\n    old:\n{block}\n# the end\n", f"\ufeffforges:\n    old:\n{block}".replace("\n", "\r\n"), "forges:\n",
                     "forges: {}  # none }\n", "\ufeff" + json.dumps({"forges": {"old": old}}), f"forges:\n  old: {json.dumps(old)}\n"):
            with self.subTest(text):
                file.write_bytes(text.encode())
                self.add(forge.token, forge.url, "--name", "new")
                self.assertEqual(self.names(), ["new"])
                self.ez("forge", "remove", "new")
                self.assertEqual((file.read_bytes(), self.names()), (text.encode(), []))
        self.assertTrue(file.is_symlink())
        self.assertIn("already has old", self.add(forge.token, forge.url, status=2))
        self.add(forge.token, forge.url, "--name", "new", "--namespaces", "web")
        self.ez("forge", "remove", "old")
        self.assertTrue((self.box.data / "forge-token").exists())
        self.server.kill()
        self.server.start()
        self.assertEqual((self.names(), self.names("--namespace", "web")), ([], ["new"]))
        file.write_text("# nothing yet")
        self.add(forge.token, forge.url)
        self.assertTrue(file.read_text().startswith("# nothing yet\nforges:\n"))
        file.write_text("forges: [\n")
        self.assertIn("forges.yaml:", self.add(forge.token, forge.url, status=2))
        self.assertEqual(file.read_text(), "forges: [\n")

    def test_what_is_missing_is_named(self) -> None:
        forge = self.forge = self.stand_in(AdministeredGitHub)
        self.bare_server()
        self.assertIn("has not expired", self.add("another-token", forge.address, status=5))
        for wrong in ([forge.address, "--name", "../up"], [forge.address, "--type", "svn"], [forge.url + "/owner"], [forge.address.replace("//", f"//bot:{forge.token}@")]):
            self.add(forge.token, *wrong, status=2)
        self.assertEqual(list(self.box.data.glob("forge*")), [])
        forge.denied = {"POST ~/pulls"}
        self.assertIn("write access to Pull requests", self.add(forge.token, forge.address, status=1))
        self.assertIn("cannot open pull requests", self.ez("forge", "watch", forge.address, status=1))
        forge.denied, forge.token = set(), "the-next-token"
        self.assertIn("has not expired", self.ez("forge", "check", status=1))
        self.add(forge.token, forge.address)
        self.ez("trigger", "set", "bugs", "--repository", forge.address, "--label", "ez", "--workflow", "change")
        self.assertIn("is not registered", self.ez("forge", "check", status=1))
        self.register([script("one"), work("two", agent="claude")], inputs={"wish": {"type": "string"}})
        said = self.ez("doctor", status=1)
        for line in ("ok +git +the server can fetch", "bad +workflow .* input wish", "bad +worker .* exec", "bad +model key .* claude", "notice +address"):
            self.assertRegex(said, line)
        self.ez("forge", "try", forge.address, "--clean", "main", status=2)

        self.server.stop()
        (self.box.data / "security.yaml").write_text("outbound: {allow_internal: false}\n")
        self.server.start()
        calls = len(forge.calls)
        self.until(lambda: "outbound.allow" in self.ez("trigger", "show", "bugs"))
        for said in (self.add(forge.token, forge.address, status=5), self.ez("health", status=1), self.ez("forge", "check", status=1),
                     self.ez("trigger", "set", "more", "--repository", forge.address, "--push", "--workflow", "change", status=5)):
            self.assertIn("outbound.allow", said)
        self.assertEqual(forge.calls[calls:], [])

    def test_only_issues_need_issues(self) -> None:
        forge = self.stand_in(AdministeredGitHub)
        self.bare_server()
        forge.has_issues, forge.denied = False, {"POST ~/issues"}
        self.assertRegex(self.add(forge.token, forge.address), "notice .* issues turned off")
        for verb in ("watch", "try"):
            self.assertRegex(self.ez("forge", verb, forge.address, status=1), "bad .* issues turned off")
        forge.has_issues = True
        for purpose, healthy in (("issues", False), ("tickets", True), ("reviews", True)):
            self.assertEqual(self.server.call("POST", "/v1/forges/check", {"repository": forge.address, "purpose": purpose})["healthy"], healthy)
        with self.assertRaisesRegex(Problem, "purpose"):
            self.server.call("POST", "/v1/forges/check", {"purpose": "other"})

    def test_rulesets_are_read_before_the_work(self) -> None:
        def pattern(kind: str, operator: str, text: str, negate: bool = False) -> Json:
            return {"type": kind + "_pattern", "parameters": {"operator": operator, "pattern": text, "negate": negate}}

        forge = self.forge = self.stand_in(AdministeredGitHub)
        self.bare_server(agents=1)
        self.add(forge.token, forge.address)
        signed = {"type": "required_signatures"}
        for branches, rule, verdicts in (
                ("main", signed, ["bad"]), ("release", signed, []), ("main", {"type": "pull_request"}, []), ("*", {"type": "pull_request"}, ["bad"]),
                ("*", {"type": "creation"}, ["bad"]), ("*", pattern("branch_name", "regex", "^(fix|ez)/"), []),
                ("*", pattern("branch_name", "starts_with", "ez/", True), ["bad"]), ("*", pattern("branch_name", "regex", "("), ["notice"]),
                ("*", pattern("committer_email", "ends_with", "@example.test"), ["bad", "notice"])):
            forge.rules = {branches: [rule]}
            findings = self.server.call("POST", "/v1/forges/check", {"repository": forge.address})["findings"]
            self.assertEqual([one["verdict"] for one in findings if one["subject"] == "rules"], verdicts, forge.rules)
        forge.rules, forge.bypass = {"*": [signed]}, "always"
        watch = ("forge", "watch", forge.address, "--verify", "true")
        self.ez(*watch)
        forge.bypass = "never"
        for words in (watch, ("forge", "check")):
            self.assertIn("the ruleset house requires signed commits", self.ez(*words, status=1))
        self.ez(*watch, "--pull-requests")
        do = ("do", "Add one", "--pr", "--verify", "true", "--agent", "author")
        self.assertIn("signing_key", ez(*do, data=self.box.data, cwd=forge.clone).stderr)
        self.server.stop()
        self.assertIn("signing_key", ez(*do, data=self.box.data, cwd=forge.clone).stderr)
        subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", self.box.data / "key"], check=True)
        self.up(forge, commits={"signing_key": "key"})
        self.ez("forge", "check", forge.address)
        self.assertEqual(self.server.call("GET", "/v1/runs")["items"], [])

    def test_a_trial_cleans_up(self) -> None:
        self.bare_server(agents=1)
        for kind in (AdministeredGitHub, AdministeredGitLab):
            forge = self.stand_in(kind, kind.kind)
            self.add(forge.token, forge.address, "--namespace", "web")
            self.assertIn("has a green status", self.ez("forge", "try", forge.address, "--namespace", "web", "--timeout", "90"))
            self.assertEqual(len(forge.requests), 1)
            self.assert_clean(forge)

    def test_an_interrupted_trial_cleans_up(self) -> None:
        forge = self.stand_in(AdministeredGitHub)
        self.bare_server()
        self.add(forge.token, forge.address)
        for run, stop in (("r1", signal.SIGINT), ("r2", signal.SIGKILL)):
            with subprocess.Popen([EZ, "forge", "try", forge.address, "--data", self.box.data], stdout=subprocess.PIPE, text=True) as trial:
                self.assertTrue(any("the label started" in line for line in trial.stdout))
                trial.send_signal(stop)
                self.assertEqual(trial.wait(PATIENCE), 130 if stop == signal.SIGINT else -stop)
            if stop == signal.SIGKILL:
                self.ez("forge", "try", forge.address, "--clean", forge.known_labels[0]["name"])
            self.assert_clean(forge)
            self.assertEqual(self.server.run(run)["state"], "cancelled")

    def test_on_a_real_gitea(self) -> None:
        forge = Gitea(self.box.root / "gitea")
        self.addCleanup(forge.process.stop)
        forge.start()

        def token(user: str, *scopes: str) -> str:
            return forge.call("POST", f"/users/{user}/tokens", {"name": " ".join(scopes), "scopes": scopes}, user)["sha1"]

        (self.box.data / "forges.yaml").write_text(json.dumps({"forges": {"first": self.settings(forge)}}))
        self.assertIn("has a green status", self.ez("forge", "try", forge.address, "--timeout", "90"))
        self.assertEqual([one["state"] for one in forge.call("GET", "~/issues?state=all")], ["closed", "closed"])
        self.assertEqual(([one["name"] for one in forge.call("GET", "~/branches")], forge.call("GET", "~/labels")), (["main"], []))
        self.bare_server(agents=2)
        self.ez("forge", "remove", "first")
        self.assertIn("is gitea", self.add(forge.token, forge.address))
        self.assertIn("read:user", self.add(token("bot", "write:repository"), forge.address, status=5))
        self.assertRegex(self.add(token("bot", "read:user", "read:repository", "read:issue"), forge.address, status=1),
                         "(?s)scope write:repository.*scope write:issue.*keeps its former token")
        self.assertRegex(self.add(token("mallory", "all"), forge.address, status=1), "(?s)may not push.*administrator")
        self.assertIn("--verify", self.ez("forge", "watch", forge.address, status=2))
        forge.call("PATCH", "~", {"private": False})
        forge.call("POST", "~/contents/Makefile", {"content": base64.b64encode(b"test:\n\ttest -s one.txt\n").decode()})
        self.assertIn("make test", self.ez("forge", "watch", forge.address, "--allow", "ada"))
        forge.call("POST", "~/issues", {"title": "One is missing", "body": "DO[echo one > one.txt]"})
        forge.call("POST", "~/issues/3/labels", {"labels": ["ez"]})
        self.look_now()
        self.run_id = "r2"
        self.assertIn("#3", self.until(lambda: forge.call("GET", "~/pulls?state=open"))[0]["body"])
        self.assertIn("All fine", self.ez("doctor"))
        for change in ({"has_issues": False}, {"has_issues": True, "external_tracker": {"external_tracker_url": "https://tickets.invalid"}}):
            forge.call("PATCH", "~", change)
            self.assertRegex(self.ez("forge", "check", forge.address), "(?s)issues turned off.*comment on pull requests")
            self.assertRegex(self.ez("forge", "check", status=1), "bad .* issues turned off")


if __name__ == "__main__":
    unittest.main()
