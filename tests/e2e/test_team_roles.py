"""A team with four eyes: who starts a run, who answers its agent, who approves it, and what waits for whom."""
import json
import socket
import unittest

from forge_case import ForgeCase
from github_stand_in import GitHub
from harness import Problem, Server, ez, make_repository, wait_until
from people import PASSWORD, Client, TeamTest

FOUR_EYES = """policy:
  roles:
    reviewer: {inherits: viewer, permissions: approval.decide}
  rules:
    - {name: four-eyes, deny: approval.decide, when: resource.started_by == principal.id}
"""
GATE = {"id": "gate", "approval": {"message": "Go?"}}
ASK = {"id": "ask", "agent": {"type": "asker"}, "prompt": "Go."}
NIGHTLY = """name: nightly
files: tools
inputs: {targets: {type: list}, note: {type: string, default: confidential}}
tasks:
  - {id: gate, approval: {message: Go}}
"""


class Member(Client):
    def __init__(self, server: Server, name: str, *roles: str, **limits: object) -> None:
        server.call("POST", "/v1/accounts", {"name": name, "roles": roles})
        self.key = server.call("POST", "/v1/keys", {"account": name, **limits})["key"]
        super().__init__(server, self.key)

    def ez(self, *arguments: str, status: int = 0) -> str:
        done = ez(*arguments, data=self.server.data, env={"EZ_TOKEN": self.key})
        assert done.returncode == status, (done.returncode, done.stdout, done.stderr)
        return done.stdout + done.stderr

    def code(self, path: str, **body: object) -> str:
        try:
            self.post(path, **body)
        except Problem as problem:
            return problem.code
        return ""

    def waiting(self) -> list[str]:
        """One item a page, so that each cursor is used."""
        seen: list[str] = []
        cursor = ""
        while cursor is not None:
            page = self.call("GET", f"/v1/waiting?limit=1&cursor={cursor}")
            seen += [" ".join([one["namespace"], one["run"], one["kind"], *one["actions"]]) for one in page["items"]]
            cursor = page["next_cursor"]
        return seen


class Roles(TeamTest):
    def start(self, who: Client, *tasks: dict, space: str = "default") -> str:
        self.server.register(json.dumps({"name": "work", "namespace": space, "tasks": tasks}))
        run = who.post(f"/v1/runs?namespace={space}", workflow="work")["run"]
        if ASK in tasks:
            agent = self.server.call("POST", "/v1/agents", {"name": run, "type": "asker"})["agent"]
            [item] = self.server.call("POST", "/v1/work", {"agent": agent, "want": 1, "wait_ms": 20_000})["tasks"]
            self.server.call("POST", "/v1/work", {"agent": agent, "want": 0, "results": [{
                **{key: item[key] for key in ("run", "task", "attempt", "fence")}, "outcome": "failed",
                "error": {"code": "AGENT_ASKED", "message": "it asks"}, "question": {"text": "Which colour?"}}]})
        return run

    def test_a_pipeline_starts_what_is_registered_and_changes_nothing(self) -> None:
        self.serve(FOUR_EYES + "    - {name: by-hand, deny: run.start, when: resource.workflow == 'deploy'}")
        lead, ci = Member(self.server, "lead", "maintainer@web"), Member(self.server, "ci", "operator@web", scopes=["run.*"])
        file, tool = self.box.root / "nightly.yaml", self.box.root / "tools/tool.sh"
        tool.parent.mkdir()
        tool.write_text("true")
        file.write_text(NIGHTLY)
        given = ("--input", 'targets=["eu"]')
        lead.ez("workflow", "register", str(file))
        file.write_text("\ufeff# checked out on Windows\n" + NIGHTLY, newline="\r\n")
        for operand in (str(file), "nightly"):
            run = self.server.run(json.loads(ci.ez("run", operand, *given, "--json"))["run"])
            self.assertEqual((run["namespace"], run["started_by"], run["inputs"]), ("web", "user:ci", {"targets": ["eu"], "note": "confidential"}))
        self.assertEqual(self.server.call("GET", "/v1/audit/report")["failed_attempts"], [])
        self.assertNotIn("confidential", str(ci.post("/v1/workflows/resolve?namespace=web", name="nightly")))
        self.assertIn("`targets` is missing", ci.ez("run", "nightly", status=2))
        self.assertIn("no file nigthly, and no workflow", ci.ez("run", "nigthly", status=6))
        self.assertIn("by-hand", ci.ez("run", "deploy", status=5))
        for body, code in (({}, "REQUEST_INVALID"), ({"name": "nightly", "source": NIGHTLY}, "REQUEST_INVALID"), ({"source": "["}, "WORKFLOW_INVALID")):
            self.assertEqual(ci.code("/v1/workflows/resolve?namespace=web", **body), code)

        for text, script in ((NIGHTLY, "false"), (NIGHTLY.replace("Go", "Stop"), "true")):
            file.write_text(text)
            tool.write_text(script)
            self.assertIn("is new or changed", ci.ez("run", str(file), *given, status=5))
        self.assertIn("nightly version 2", lead.ez("run", str(file), *given))
        file.write_text(NIGHTLY)
        self.assertIn("is version 1 of nightly; the newest is 2", ci.ez("run", str(file), *given))
        self.assertIn("nightly version 2", ci.ez("run", "nightly", *given))
        self.assertIn("nightly version 3", lead.ez("run", str(file), *given))

    def test_only_the_owner_names_a_folder_of_the_server(self) -> None:
        self.serve("")
        folder = {"repo": str(make_repository(self.box.root / "private"))}
        self.server.register(json.dumps({"name": "inner", "inputs": {"repo": {"type": "git"}}, "repository": "${{ inputs.repo }}",
                                         "tasks": [{"id": "a", "agent": {"type": "asker"}, "prompt": "Go.", "workspace": "read"}]}))
        bob = Member(self.server, "bob", "maintainer@default")
        self.assertEqual([bob.code("/v1/runs", workflow="inner", inputs=folder), bob.code("/v1/jobs", repository=folder["repo"], tasks=[{"prompt": "Go."}])],
                         ["REPOSITORY_INVALID"] * 2)
        runs = [self.start(bob, {"id": "a", "workflow": {"name": "inner", "inputs": folder}}), self.server.start_run("inner", folder)]
        agent = self.server.call("POST", "/v1/agents", {"name": "one", "type": "asker", "capacity": 2})["agent"]
        given = []

        def refusal() -> dict | None:
            given.extend(item["run"] for item in self.server.call("POST", "/v1/work", {"agent": agent, "want": 1})["tasks"])
            inner = [self.server.run(run["id"]) for run in self.server.call("GET", "/v1/runs?workflow=inner")["items"]]
            return given and next(filter(None, (run["tasks"][0].get("error") for run in inner)), None)

        self.assertEqual(wait_until(refusal, "the refusal")["code"], "REPOSITORY_INVALID")
        self.assertEqual(given, runs[1:])

    def test_one_namespace_needs_no_name_and_several_are_named_in_the_hint(self) -> None:
        self.serve(FOUR_EYES + "    - {allow: run.read, principals: 'user:guest', namespaces: default}")
        dev, both = Member(self.server, "dev", "operator@web"), Member(self.server, "both", "maintainer@web", "viewer@api")
        run = self.start(dev, GATE, space="web")
        self.assertIn(run, dev.ez("ps"))
        self.assertIn("in web. Name the namespace", dev.ez("ps", "--namespace", "default", status=5))
        self.assertIn("in api, web. Name the namespace with --namespace", both.ez("ps", status=5))
        self.assertIn("Ask an administrator", dev.ez("approve", run, "gate", status=5))
        self.assertNotIn(run, Member(self.server, "guest", "viewer@web").ez("ps"))
        file = self.box.root / "placed.json"
        file.write_text(json.dumps({"name": "placed", "namespace": "web", "tasks": [GATE]}))
        both.ez("run", str(file))
        self.assertIn("placed", dev.ez("ps"))

    def test_answering_ones_own_agent_is_not_approving(self) -> None:
        self.serve(FOUR_EYES + "  mfa: {actions: approval.decide, except: 'user:rev'}")
        dev, lead = Member(self.server, "dev", "operator"), Member(self.server, "lead", "maintainer")
        first, second, leads = self.start(dev, ASK), self.start(dev, ASK), self.start(lead, ASK, GATE)
        self.assertIn("lacks approval.decide", dev.ez("answer", leads, "ask", "red", status=5))
        self.assertIn("MFA_REQUIRED", lead.ez("answer", first, "ask", "red", status=5))
        self.assertIn("four-eyes", lead.call("GET", f"/v1/runs/{leads}/tasks/gate/actions")["refused"]["approve"])
        reading = Client(self.server, self.server.call("POST", "/v1/keys", {"account": "dev", "scopes": ["run.read"]})["key"])
        self.refused("PERMISSION_DENIED", reading.post, f"/v1/runs/{first}/tasks/ask/answer", text="red")
        self.assertEqual(Member(self.server, "nobody").code(f"/v1/runs/{first}/tasks/ask/answer", text="red"), "RUN_NOT_FOUND")
        reviewer = Member(self.server, "rev", "reviewer", scopes=["approval.decide"])
        for who, run in ((dev, first), (lead, leads), (reviewer, second)):
            who.post(f"/v1/runs/{run}/tasks/ask/answer", text="green")
            said = self.server.call("GET", f"/v1/runs/{run}/tasks/ask/conversation")["items"][-1]
            self.assertEqual((said["by"], said["text"]), (who.me()["principal"], "green"))

    def test_what_waits_for_each_person_across_namespaces(self) -> None:
        self.serve(FOUR_EYES)
        dev, busy = Member(self.server, "dev", "maintainer@web", "maintainer@api"), Member(self.server, "busy", "operator")
        self.start(dev, ASK, GATE, space="web")
        self.start(busy, GATE, {"id": "release", "approval": {"role": "reviewer"}}, space="api")
        self.start(busy, GATE)
        busy.post("/v1/run-starts", runs=[{"workflow": "work"}] * 250)  # more than the server looks at in one step
        self.assertEqual(dev.waiting(), ["api r2 approval approve reject", "web r1 question answer"])
        self.assertEqual(Member(self.server, "rev", "reviewer@web", "reviewer@api").waiting(),
                         ["api r2 approval approve reject"] * 2 + ["web r1 question answer", "web r1 approval approve reject"])
        for idle in (busy, Member(self.server, "vera", "viewer"), Member(self.server, "blind", "admin", scopes=["approval.decide"])):
            self.assertEqual(idle.call("GET", "/v1/waiting"), {"items": [], "next_cursor": None})
        self.refused("REQUEST_INVALID", dev.call, "GET", "/v1/waiting?cursor=p1-1")

    def test_what_is_offered_is_what_is_allowed(self) -> None:
        self.serve(FOUR_EYES + """    - {deny: run.control, when: "context.method == 'POST' && resource.path.endsWith('/pause')"}
    - {deny: run.start, principals: 'user:operator'}
  mfa: {actions: [budget.raise, workflow.write], except: 'token:local'}""")
        starter = Member(self.server, "starter", "maintainer", "reviewer")
        words = {"text": "so"}
        requests = [("/tasks/gate", name, name, {}) for name in ("approve", "reject", "retry", "cancel")]
        requests += [("/tasks/gate", "answer", "answer", words), ("/tasks/gate", "tell", "tell", words), ("/tasks/gate", "take_over", "tell", {"kind": "take"})]
        requests += [("", "budget", "budget", {"add_microusd": 1}), ("", "pull_request", "pull-requests", {}), ("", "signal", "signals/go", {})]
        requests += [("", name, name, {}) for name in ("pause", "resume", "cancel", "retry")]
        outcomes = set()
        for who in (starter, *(Member(self.server, role, role) for role in ("viewer", "operator", "reviewer", "maintainer"))):
            for task, name, verb, body in requests:
                subject = f"/v1/runs/{self.start(starter, {'id': 'gate', 'approval': {'role': 'reviewer'}})}{task}"
                if (task, name) == ("", "retry"):
                    starter.post(f"{subject}/cancel")
                offer = who.call("GET", f"{subject}/actions")
                code = who.code(f"{subject}/{verb}", **body)
                self.assertEqual((name in offer["actions"], name in offer["refused"], name in offer["with_second_factor"]),
                                 (code != "PERMISSION_DENIED", code == "PERMISSION_DENIED", code == "MFA_REQUIRED"), (who.me(), subject, name))
                outcomes.add(code)
        self.assertLessEqual({"", "PERMISSION_DENIED", "MFA_REQUIRED"}, outcomes)

    def test_a_local_account_is_led_to_its_second_factor_and_not_to_the_provider(self) -> None:
        (self.box.data / "corp.secret").touch(0o600)
        (self.box.data / "corp.secret").write_text("not-a-real-secret")
        provider = self.enterContext(socket.socket())  # it never listens
        provider.bind(("127.0.0.1", 0))
        corp = {"issuer": f"http://127.0.0.1:{provider.getsockname()[1]}", "client_id": "ez", "client_secret_file": "corp.secret",
                "rules": [{"group": "staff", "roles": ["viewer"]}]}
        self.serve(json.dumps({"policy": {"mfa": {"actions": ["approval.decide"]}}, "signin": {"providers": {"corp": corp}}}))
        link = json.loads(ez("account", "add", "ada", "--role", "maintainer", "--json", data=self.box.data).stdout)["link"]
        self.output(self.laptop.ez("login", link, typed=PASSWORD))
        self.assertRegex(self.laptop.ez("approve", "r1", "gate").stderr, "ez login --mfa.*ez account totp")
        self.assertIn("ez account totp", self.laptop.ez("login", "--mfa").stderr)
        self.assertIn("user:ada", self.output(self.laptop.ez("login", typed=PASSWORD)))


class Askers(ForgeCase):
    def labelled(self, run: str) -> str:
        """Who has started the run that the login `ada` asks for."""
        self.forge.file_issue("ada", "Please.", "ada", label="ez")
        self.until(lambda: any(one["run"] == run for one in self.server.call("GET", "/v1/approvals")["items"]))
        return self.server.run(run)["started_by"]

    def test_an_equal_name_only_refuses_and_a_link_says_whose_run_it_is(self) -> None:
        (self.box.data / "security.yaml").write_text(FOUR_EYES + "    - {allow: run.control, when: resource.started_by == principal.id}")
        self.up(self.stand_in(GitHub))
        self.register([GATE], repository=None, publish=None)
        lead, ada, lovelace = (Member(self.server, *one) for one in (("lead", "maintainer"), ("ada", "reviewer"), ("lovelace", "reviewer")))
        lead.ez("trigger", "set", "bugs", "--repository", self.forge.address, "--workflow", "change", "--label", "ez")
        self.assertEqual(self.labelled("r1"), "forge:main:ada")
        self.assertIn("may be the same person", ada.ez("approve", "r1", "gate", status=5))
        ada.ez("cancel", "r1", status=5)
        self.assertEqual((ada.waiting(), lead.waiting()), ([], ["default r1 approval approve reject"]))
        lead.ez("approve", "r1", "gate")

        lovelace.ez("account", "set", "lovelace", "--forge-login", "main:ada", status=5)
        self.assertIn("FORGE:LOGIN", self.ez("account", "set", "lovelace", "--forge-login", "ada", status=2))
        self.assertIn("no forge is named mian", self.ez("account", "set", "lovelace", "--forge-login", "mian:ada"))
        self.assertNotIn("warning", self.ez("account", "set", "lovelace", "--forge-login", "main:Ada"))
        self.assertIn("linked to the account lovelace", self.ez("account", "add", "eve", "--forge-login", "main:ada", status=3))
        self.server.kill()
        self.server.start()
        self.assertEqual(self.labelled("r2"), "user:lovelace")
        self.assertIn("You started this run, so ask a colleague", lovelace.ez("approve", "r2", "gate", status=5))
        self.assertEqual(ada.waiting(), ["default r2 approval approve reject"])
        lovelace.ez("cancel", "r2")
        self.ez("account", "set", "lovelace", "--no-forge-login")
        self.assertEqual(self.labelled("r3"), "forge:main:ada")


if __name__ == "__main__":
    unittest.main()
