"""Who may do what: every endpoint of the OpenAPI document as every role, and policies as a team writes them."""
import http.client
import itertools
import json
import os
import re
import time
import unittest
from collections.abc import Iterator

from harness import Sandbox, Server, ez, wait_until

# What docs/security/authorization.md promises; not asked of the server that is tested.
VIEWER = {"self", "workflow.read", "run.read", "agent.read", "artifact.read", "metrics.read"}
OPERATOR = VIEWER | {"run.start", "run.control", "budget.raise", "artifact.write", "model.call", "secret.list"}
MAINTAINER = OPERATOR | {"workflow.write", "approval.decide", "secret.write"}
AUDITOR = {"self", "audit.read", "identity.read"}
AGENT = {"self", "agent.register", "agent.work", "artifact.read", "artifact.write"}
ADMIN = MAINTAINER | AUDITOR | AGENT | {"admin.read", "admin.write", "identity.write", "secret.read"}
ROLES = {"viewer": VIEWER, "operator": OPERATOR, "maintainer": MAINTAINER, "auditor": AUDITOR, "agent": AGENT,
         "admin": ADMIN, "reviewer": VIEWER | {"approval.decide"}}
SERVER_WIDE = re.compile(r"admin\..*|identity\..*|audit\.read|agent\.(register|work)|/metrics|/v1/alerts|/v1/queue-backends")
OPEN = re.compile(r"/healthz|/readyz|/v1/signin(/.*)?|/v1/join|/v1/answer|/v1/forges/.*/webhook")

POLICY = "policy:\n  roles:\n    reviewer: {inherits: viewer, permissions: approval.decide}\n"
MARK = "zebra"  # in all that belongs to the other namespace


class Team(unittest.TestCase):
    def setUp(self) -> None:
        self.box = Sandbox()
        self.addCleanup(self.box.close)
        self.file = self.box.root / "security.yaml"
        self.file.write_text(POLICY)
        without_keys = ["env", "-i", f"PATH={os.environ['PATH']}", f"HOME={self.box.root}"]
        self.server = Server(self.box.data, wrapper=without_keys, extra=["--security", str(self.file)])
        self.addCleanup(self.server.stop)
        self.connection = http.client.HTTPConnection(self.server.start().url.removeprefix("http://"), timeout=60)
        self.addCleanup(self.connection.close)

    def key(self, name: str, *roles: str, **limits: object) -> str:
        self.server.call("POST", "/v1/accounts", {"name": name, "kind": "person", "roles": roles})
        return self.server.call("POST", "/v1/keys", {"account": name, **limits})["key"]

    def ask(self, key: str, method: str, target: str, body: str | None = None) -> tuple[int, str]:
        headers = {"X-Request-Id": "asked", **({"Authorization": f"Bearer {key}"} if key else {})}
        self.connection.request(method, target, None if method == "GET" else body, headers)
        with self.connection.getresponse() as answer:
            if answer.getheader("Content-Type", "").startswith("text/event-stream"):
                self.connection.close()
                return answer.status, ""
            return answer.status, answer.read().decode()

    def start(self, workflow: str, space: str = "default", role: str = "viewer") -> str:
        self.server.register(f"name: {workflow}\nnamespace: {space}\ntasks: [{{id: ask, approval: {{role: {role}}}}}]")
        return self.server.call("POST", f"/v1/runs?namespace={space}", {"workflow": workflow})["run"]


class EveryEndpoint(Team):
    def operations(self) -> Iterator[tuple[str, str, dict]]:
        """Those that ask for a permission. The document is made from the routes."""
        for path, methods in self.server.call("GET", "/openapi.json")["paths"].items():
            for method, operation in methods.items():
                if "x-permission" in operation or not OPEN.fullmatch(path):
                    self.assertIn(operation.get("x-permission"), ADMIN, f"{method} {path} has no rule")
                    yield method.upper(), path, operation

    def key_of_a_task(self) -> str:
        self.server.register("name: works\ntasks: [{id: work, agent: {type: walker}, prompt: none}]")
        self.server.start_run("works")
        agent = self.server.call("POST", "/v1/agents", {"name": "walker", "type": "walker"})["agent"]
        work = self.server.call("POST", "/v1/work", {"agent": agent, "want": 1, "wait_ms": 20_000})
        return re.search(r"ezl_[\w-]+", json.dumps(work))[0]

    def test_as_every_role_in_its_own_and_in_another_namespace(self) -> None:
        callers = [(role, self.key(role, role), has, "*", ["mine"]) for role, has in ROLES.items()]
        callers += [(role, self.key(f"{role}-of-mine", f"{role}@mine"), has, "mine", ["mine", "theirs", "*"])
                    for role, has in ROLES.items()]
        callers += [("no role", self.key("nobody"), {"self"}, "*", ["mine"]),
                    ("scoped", self.key("scoped", "admin", scopes=["run.read"]), {"self", "run.read"}, "*", ["mine"]),
                    ("task", self.key_of_a_task(), {"model.call"}, "*", ["default"])]
        wrong = []
        for (method, path, operation), (role, key, has, granted, spaces) in itertools.product(self.operations(), callers):
            permission = operation["x-permission"]
            wide = SERVER_WIDE.fullmatch(permission) or SERVER_WIDE.fullmatch(path)
            for space in spaces:
                allowed = permission in has and (permission == "self" or granted in ("*", "*" if wide else space))
                # Who passes the decision fails at the request, which is malformed: nothing is done.
                status, text = self.ask(key, method, re.sub(r"{\w+}", "mine", path) + f"?namespace={space}&walk=1", "{")
                if allowed == (status == 403 and " lacks " in text) or status in (429, 500):
                    wrong.append(f"{role}@{granted} in {space}: {method} {path}: {status} {text[:200]}")
        self.assertFalse(wrong, "\n".join(wrong[:20]))

    def test_without_a_credential(self) -> None:
        for method, path, _ in self.operations():
            self.assertEqual(self.ask("", method, re.sub(r"{\w+}", "x", path), "{")[0], 401, path)

    def furnish(self, space: str) -> None:
        def post(path: str, body: dict) -> dict:
            return self.server.call("POST", f"{path}?namespace={space}", body)

        self.start(MARK, space)
        post(f"/v1/runs/{self.start(MARK, space)}/cancel", {})
        post(f"/v1/schedules/{MARK}", {"workflow": MARK, "cron": "0 3 29 2 *"})
        post(f"/v1/triggers/{MARK}", {"workflow": MARK, "topic": f"{MARK}.quiet"})
        post(f"/v1/queues/{MARK}/take", {"group": MARK})
        post(f"/v1/queues/{MARK}/messages", {"messages": [{"payload": MARK}, {"payload": MARK}]})
        [taken] = post(f"/v1/queues/{MARK}/take", {"group": MARK, "max": 1, "wait_ms": 20_000})["deliveries"]
        post("/v1/deliveries/settle", {"bury": [{"tag": taken["tag"], "reason": MARK}]})
        post("/v1/batches", {"action": "pause", "filter": f"workflow == 'no-{MARK}'"})
        post(f"/v1/secrets/{MARK}", {"random": True})
        post("/v1/pause", {"workflow": MARK})
        wait_until(lambda: self.server.call("GET", f"/v1/dead-letters?namespace={space}")["items"], "a dead letter")

    def test_what_another_namespace_has_looks_like_what_nobody_has(self) -> None:
        self.furnish(MARK)
        key = self.key("neighbour", "admin@default")
        number = self.server.call("GET", f"/v1/dead-letters?namespace={MARK}")["items"][0]["number"]
        theirs = {"run": "r1", "batch": "b1", "number": str(number), "name": MARK, "topic": MARK}
        nobodys = {"run": "r9", "batch": "b9", "number": "99", "name": "quagga", "topic": "quagga"}

        def seen(method: str, path: str, body: str, names: dict[str, str]) -> tuple[int, str]:
            target = re.sub(r"{(\w+)}", lambda part: {**names, "task": "ask"}.get(part[1], "1"), path)
            status, text = self.ask(key, method, target, body)
            for part in set(re.findall(r"{(\w+)}", path)) & set(names):
                text = text.replace(names[part], "?")
            self.assertNotIn(MARK, text, target)
            return status, text if status >= 400 else ""

        # Reads come first: writes make things of those names in the caller's own namespace.
        for method, path, operation in sorted(self.operations(), key=lambda one: one[0] != "GET"):
            if operation["x-permission"] == "model.call" or (method != "GET" and "{" not in path):
                continue
            example = operation.get("requestBody", {}).get("content", {}).get("application/json", {}).get("example", {})
            body = json.dumps({name: value for name, value in example.items() if name != "wait_ms"})
            absent = seen(method, path, body, nobodys)
            self.assertEqual(seen(method, path, body, theirs), absent, f"{method} {path}")
            if "{run}" in path and operation["x-permission"] != "agent.work":
                self.assertIn("RUN_NOT_FOUND", absent[1], f"{method} {path}")
                self.assertEqual(seen(method, path, body, {**theirs, "run": "r2"}), absent, f"{method} {path}")
        for path, body in (("/v1/runs", {"workflow": MARK, "namespace": MARK}), ("/v1/resume", {"namespace": MARK}),
                           ("/v1/workflows", {"source": f"name: x\nnamespace: {MARK}\ntasks: [{{id: x, run: x}}]"})):
            self.assertEqual(self.ask(key, "POST", path, json.dumps(body))[0], 403, path)
        self.assertEqual(self.ask(key, "POST", "/v1/dead-letters/discard", json.dumps({"numbers": [number]}))[0], 404)
        for kind in ("approvals", "schedules", "triggers", "dead-letters", "pauses", "secrets"):
            self.assertEqual(len(self.server.call("GET", f"/v1/{kind}?namespace={MARK}")["items"]), 1, kind)

    def test_the_time_of_the_answer_does_not_tell_whether_a_run_exists(self) -> None:
        self.furnish(MARK)
        key = self.key("neighbour", "viewer@default")
        fastest = {"r1": 60.0, "r2": 60.0, "r9": 60.0}  # live, finished, absent; load only ever adds time

        def alike() -> bool:
            for run in fastest:
                begun = time.monotonic()
                self.assertEqual(self.ask(key, "GET", f"/v1/runs/{run}")[0], 404)
                fastest[run] = min(fastest[run], time.monotonic() - begun)
            return max(fastest.values()) - min(fastest.values()) < 0.001

        wait_until(alike, "the same time for all three")
        self.assertGreaterEqual(min(fastest.values()), 0.025)


class Policies(Team):
    def ez(self, *arguments: str, key: str = "", status: int = 0) -> str:
        done = ez(*arguments, data=self.box.data, env={"EZ_TOKEN": key})
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def apply(self, text: str, status: int = 0) -> str:
        self.file.write_text(POLICY + text)
        return self.ez("auth", "reload", status=status)

    def test_an_approval_takes_four_eyes_and_records_the_person(self) -> None:
        self.apply("  rules: [{name: four-eyes, deny: approval.decide, when: resource.started_by == principal.id}]")
        ada, bo, cy = self.key("ada", "operator", "reviewer"), self.key("bo", "reviewer"), self.key("cy", "maintainer")
        self.start("deploy", role="reviewer")
        run = json.loads(self.ask(ada, "POST", "/v1/runs", '{"workflow": "deploy"}')[1])["run"]
        self.assertIn("the rule four-eyes denies it", self.ez("approve", run, "ask", key=ada, status=5))
        self.assertIn("takes the role reviewer", self.ez("approve", run, "ask", key=cy, status=5))
        self.ez("approve", run, "ask", key=bo)
        self.assertIn('"user:bo"', json.dumps(self.server.wait_for_run(run)["tasks"]))
        report = self.server.call("GET", "/v1/audit/report")
        self.assertEqual([one["principal"] for one in report["approvals"]], ["user:bo"])
        self.assertEqual([one["principal"] for one in report["failed_attempts"]], ["user:ada", "user:cy"])
        self.assertIn({"principal": "user:ada", "roles": ["operator", "reviewer"]}, report["who_could"])
        self.assertEqual([one["action"] for one in report["keys_and_secrets"]], ["key.create"] * 3)

    def test_a_denial_for_a_workflow_has_no_side_door(self) -> None:
        deploy, build = self.start("deploy"), self.start("build")
        self.apply("  rules: [{deny: [run.start, run.control], principals: 'user:*', when: resource.workflow == 'deploy'}]")
        ada = self.key("ada", "maintainer")
        for path, body, status in (("runs", {"workflow": "build"}, 201), (f"runs/{build}/cancel", {}, 200),
                                   ("runs", {"workflow": "deploy"}, 403), (f"runs/{deploy}/cancel", {}, 403),
                                   ("schedules/s", {"workflow": "deploy", "every_ms": 60_000}, 403),
                                   ("triggers/t", {"workflow": "deploy", "topic": "t"}, 403),
                                   ("batches", {"action": "cancel", "filter": "true"}, 403)):
            self.assertEqual(self.ask(ada, "POST", f"/v1/{path}", json.dumps(body))[0], status, path)

    def test_a_denial_for_a_path_holds_for_every_spelling_of_it(self) -> None:
        self.apply("  rules: [{deny: workflow.read, when: resource.path == '/v1/workflows/deploy'}]")
        ada = self.key("ada", "viewer")
        self.assertEqual([self.ask(ada, "GET", f"/v1/workflows/{name}")[0] for name in ("deploy", "%64eploy", "x")],
                         [403, 403, 404])

    def test_a_demanded_second_factor_stops_keys_and_the_token(self) -> None:
        run = self.start("deploy")
        self.apply("  mfa: {actions: [approval.decide, budget.raise], except: ['user:robot']}")
        ada = self.key("ada", "admin")
        for key in (ada, ""):
            self.assertIn("MFA_REQUIRED", self.ez("approve", run, "ask", key=key, status=5))
        self.assertIn("MFA_REQUIRED", self.ask(ada, "POST", f"/v1/runs/{run}/budget", '{"add_microusd": 1}')[1])
        self.assertRegex(self.ez("auth", "whoami", key=ada), "(?s)user:ada.*second factor +approval.decide budget.raise")
        self.ez("approve", run, "ask", key=self.key("robot", "reviewer"))

    def test_why_names_the_role_or_the_rule(self) -> None:
        self.apply("  rules: [{name: on-call, allow: run.control, groups: ops}]")
        ada = self.key("ada", "operator@a")
        self.assertIn("through the role operator", self.ez("auth", "why", "run.start", "--namespace", "a", key=ada))
        self.assertRegex(self.ez("auth", "why", "run.start", "--as", "ada", status=1), "user:ada lacks.*operator in a")
        self.assertIn("through the rule on-call", self.ez("auth", "why", "run.control", "--group", "ops"))
        self.assertIn("identity.read", self.ez("auth", "why", "run.start", "--role", "admin", key=ada, status=5))
        self.assertIn("no permission", self.ez("auth", "why", "run.strat", status=2))

    def test_check_tells_what_a_policy_would_have_changed(self) -> None:
        self.start("deploy")
        ada, bo = self.key("ada", "operator"), self.key("bo", "viewer")

        def try_starts() -> list[int]:
            return [self.ask(key, "POST", "/v1/runs", '{"workflow": "deploy"}')[0] for key in (ada, ada, bo)]

        try_starts()
        self.ez("auth", "check", str(self.file), "--strict")
        self.file.write_text(POLICY + "  rules: [{allow: run.start, roles: viewer}, {deny: run.*, principals: 'user:ada'}]")
        said = self.ez("auth", "check", str(self.file), "--strict", status=1)
        self.assertRegex(said, r"denied +2 +/v1/runs +user:ada .*\nallowed +1 +/v1/runs +user:bo ")
        self.assertEqual(try_starts(), [201, 201, 403])
        self.ez("auth", "reload")
        self.assertEqual(try_starts(), [403, 403, 201])

    def test_a_policy_with_a_mistake_changes_nothing(self) -> None:
        self.apply("  rules: [{deny: run.start}]")
        self.assertIn("could not apply another one", self.apply("  rules: [{deny: '*'}]", status=2))
        mistake = r"security.yaml:4:18: policy.rules\[0\].deny: .*did you mean run.start"
        self.assertRegex(self.apply("  rules: [{deny: run.strat}]", status=2), mistake)
        self.assertRegex(self.ez("auth", "check", str(self.file), "--offline", status=2), mistake)
        self.ez("auth", "why", "run.start", status=1)
        self.ez("auth", "why", "run.read")
        self.server.stop()
        up = ("up", "--listen", "127.0.0.1:0", "--security", str(self.file))
        self.assertRegex(self.ez(*up, status=2), mistake)
        self.file.unlink()
        self.assertIn("no such file", self.ez(*up, status=2))


if __name__ == "__main__":
    unittest.main()
