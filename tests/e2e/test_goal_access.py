"""The requirement `access` in the course of a goal. test_access.py has the faults that its test finds."""
import json
import shutil
import unittest

from goal_case import LOGS_PROMPT, GoalCase, checked, plans, requirement, task
from harness import Problem
from prompt_snapshots import assert_paragraph
from test_access import PRODUCT
from test_goal_design import CI, ENVIRONMENT, FILES, LEARNS, PARTS, SKELETON, commit, design, writes

FIXTURE, RULES = "tests/access/fixture.mjs", "tests/access/rules.json"
ROUTES = {"public": ["GET /", "GET /login", "POST /signup"], "staff": ["GET /staff/users"], "own": ["DELETE /posts/:post", "GET /notes/:note"],
          "user": ["GET /me", "PATCH /me", "POST /logout", "POST /posts", "POST /notes", "GET /notes"]}
WRITTEN = "process.env.NO_TENANTS = 'yes';\n" + (PRODUCT / "fixture.mjs").read_text()


def rules(routes):
    return {"edit": "set_design", "access": {"site_roles": ["staff"], "routes": routes}}


def server(faults=""):
    return {"server.mjs": f"process.env.FAULTS = '{faults}';\n" + (PRODUCT / "server.mjs").read_text()}


def hands_in(*names, fixture=WRITTEN):
    tests = {f"tests/{name}.test.js": f"require('node:test')('{name} is there', () => require('assert').ok(require('fs').existsSync('{name}')));\n"
             for name in names}
    return LOGS_PROMPT + writes({**tests, FIXTURE: fixture, "/ez/out/tests.json": '{"command": "node --test {file}"}'})


def feature(name):
    return requirement(name, test=f"tests/{name}.test.js"), task(name.lower(), name)


@unittest.skipUnless(shutil.which("node"), "Node.js is not installed")
class AccessTest(GoalCase):
    def named(self, *stems):
        return [name for name in self.tasks() if name.startswith(stems)]

    def test_a_fault_is_repaired_without_the_planner_and_no_agent_changes_the_rules(self):
        loosens = f"echo > tests/access/run.mjs; echo '{{}}' > {RULES}\n"
        self.agents(plan_1=plans(design(accounts=True), rules(ROUTES), SKELETON, *feature("R1")),
                    base=LOGS_PROMPT + writes({**FILES, **server(), ENVIRONMENT: PARTS, CI: FILES[CI] + "      - run: node tests/access/run.mjs\n"}),
                    tests_1=hands_in("R1") + loosens,
                    r1=f"touch R1; echo > {FIXTURE}\n" + loosens + writes(server("any-note new-route")),
                    repair_1=LOGS_PROMPT + writes({**server("new-route staff-GET-dump"), "tests/access/added/dump.json": '{"GET /dump": {"who": "staff"}}'}))
        self.start(top=LEARNS)
        self.end()
        self.assertEqual(self.states()["access"], "holds")
        self.assertEqual(self.named("plan", "tests", "land", "repair"), ["plan-1", "tests-1", "repair-1"])
        self.assertEqual(json.loads(self.merged(RULES))["routes"]["own"], ROUTES["own"])
        self.assertIn("Not approved by you: repair-1 added access rules in tests/access/added/: GET /dump (staff)\n", self.ez("show", self.run_id))
        self.assertIn("- `staff`: GET /staff/users", self.merged("DESIGN.md"))
        self.assertIn("FAIL GET /notes/:note (own)", self.ez("logs", self.run_id, "repair-1"))
        for text, step in (("skeleton", "base"), ("worker", "base"), ("writer", "tests-1"), ("repair", "repair-1")):
            assert_paragraph(self, f"goal/access-{text}", self.ez("logs", self.run_id, step))

    def test_wrong_rules_are_refused(self):
        self.agents(plan_1=self.until("never"))
        self.start()
        self.addCleanup(self.ez, "cancel", self.run_id)
        for routes, why in (({"boss": ["GET /"]}, "`boss` is none of"), ({"own": ["GET /a/:b"], "user": ["GET /a/:c"]}, "listed twice"),
                            ({"public|own": ["GET /"]}, "cannot be joined"), ({"own": ["/notes"]}, "routes"), ({}, "1 to 1,000")):
            with self.assertRaisesRegex(Problem, why):
                self.server.call("POST", f"/v1/runs/{self.run_id}/goal/edits", {"edits": [design(), rules(routes)], "reason": "A try."})

    def test_later_milestones_and_changes_extend_it_and_only_a_person_loosens_it(self):
        commit(self.repository, {**server(), ENVIRONMENT: "parts: {app: {test: node --test}}\n"})
        milestones = [{"edit": "add_milestone", "id": name, "title": name} for name in ("m1", "m2")]
        second, its_task = feature("R2")
        self.agents(plan_1=plans(design(), rules(ROUTES), *milestones, checked("A", milestone="m1"), task("a", "A")),
                    tests_1=hands_in(), a="echo yes > A", plan_2=plans(rules({"user": ["GET /notes/:id"]})),
                    plan_3=plans(rules({"staff": ["GET /dump"]}), {**second, "milestone": "m2"}, its_task),
                    tests_2=hands_in("R2"), r2="touch R2\n" + writes(server("new-route staff-GET-dump")))
        self.start(top=LEARNS)
        self.end()
        self.assertIn("only a person changes GET /notes/:note", self.tasks()["plan-2"]["error"]["message"])
        self.assertEqual(self.named("repair"), [])
        self.agents(plan_1=plans(rules({"user": ["DELETE /posts/:post"]}), *feature("R3")), tests_1=hands_in("R3"),
                    r3="touch R3\n" + writes(server("new-route staff-GET-dump any-author")))
        self.run_id = self.server.call("POST", f"/v1/runs/{self.run_id}/goal/changes", {"text": "Anybody deletes posts.", "yes": True})["run"]
        self.end()
        routes = json.loads(self.merged(RULES))["routes"]
        self.assertEqual((routes["own"], routes["staff"]), (["GET /notes/:note"], ["GET /dump", "GET /staff/users"]))

    def test_later_an_arbiter_corrects_a_fixture_that_does_not_fit_the_product(self):
        commit(self.repository, server())
        ruling = {"decision": "corrected", "quote": "Files that say yes.", "reason": "The path is /signup."}
        self.agents(plan_1=plans(design(), rules(ROUTES), checked("A"), task("a", "A")), a="echo yes > A",
                    tests_1=hands_in(fixture=WRITTEN.replace("/signup", "/register")),
                    repair_1=f"if grep -q /register {FIXTURE}; then echo 'access: it signs up at a wrong path' > /ez/out/dispute.txt; fi",
                    dispute_1=writes({FIXTURE: WRITTEN, "/ez/out/ruling.json": json.dumps(ruling)}))
        self.start()
        self.end()
        self.assertEqual((self.named("plan", "repair"), self.merged(FIXTURE)), (["plan-1", "repair-1"], WRITTEN))

    def test_later_a_person_waives_what_no_agent_could_repair(self):
        commit(self.repository, server("any-author"))
        self.agents(plan_1=plans(design(), rules(ROUTES), checked("A"), task("a", "A")), a="echo yes > A",
                    tests_1=hands_in(fixture=WRITTEN.replace("--routes", "--rules")),
                    plan_2=plans({"edit": "rewrite_check", "id": "access", "reason": "It lists no routes."}), tests_2=hands_in(),
                    repair_1="touch nothing", plan_3=plans({"edit": "set_aside", "id": "access", "reason": "No way."}))
        self.start()
        self.end("failed")
        self.assertEqual((self.states(), self.tasks()["repair-1"]["state"]), ({"access": "open", "A": "holds"}, "failed"))
        self.ez("goal", "waive", self.run_id, "access", "It is a demo.")
        self.run_id = self.server.call("GET", "/v1/runs?limit=1")["items"][0]["id"]
        self.end()
