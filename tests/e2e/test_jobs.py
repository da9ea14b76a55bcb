"""One request gives one workflow, whichever client makes it. The server keeps one version for equal workflows."""
import contextlib
import json
import unittest

from goal_case import GoalCase, checked, plans, task
from harness import Problem, Server, git, wait_until
from mcp_stdio import connect
from test_do import DoCase

ASKED = "Make ${{ A }} say: yes\n  and nothing else"
TEST = "import unittest\n\nclass Shop(unittest.TestCase):\n    def test_opens(self):\n        self.assertTrue(1)\n"


class JobsTest(GoalCase):
    def setUp(self):
        super().setUp()
        self.scripts = self.shown
        (self.repository / "test_shop.py").write_text(TEST)
        git(self.repository, "add", "-A")
        git(self.repository, "commit", "-qm", "A test")
        self.body = {"repository": str(self.repository), "agent": "author", "cost_budget": 3}
        self.mcp = connect(self, self.box.data, self.repository)
        self.mcp.initialize()

    def assert_one_workflow(self, name: str, clients: int) -> None:
        runs = [run for run in self.server.call("GET", "/v1/runs")["items"] if run["workflow"] == name]
        self.assertEqual([self.server.run(run["id"])["version"] for run in runs], [1] * clients)

    def test_all_clients_start_the_same_change(self):
        self.agents(change="echo yes > A")
        self.assertRegex(self.ez("do", ASKED, "--agent", "author", "--budget", "3"), "check +python3 -m unittest")
        self.server.call("POST", "/v1/jobs", {**self.body, "tasks": [{"prompt": ASKED}]})
        self.mcp.call("start", prompt=ASKED, agent="author", budget_usd=3)
        self.assert_one_workflow("do", 3)

    def test_all_clients_start_the_same_goal(self):
        self.agents(plan_1=plans(checked("A"), task("a", "A")))
        self.assertRegex(self.ez("goal", ASKED, "--agent", "author", "--budget", "3", status=1), "tests +python3 -m unittest")
        self.server.call("POST", "/v1/goals", {**self.body, "description": ASKED})
        self.server.call("POST", "/v1/jobs", {**self.body, "goal": ASKED})
        self.mcp.call("start", goal=ASKED, agent="author", budget_usd=3)
        git(self.repository, "clone", "-q", "--bare", ".", bare := str(self.box.root / "bare.git"))
        self.server.call("POST", "/v1/goals", {**self.body, "description": ASKED, "repository": bare})
        self.assert_one_workflow("goal", 5)


class JobRequestTest(DoCase):
    def setUp(self):
        super().setUp()
        self.server = Server(self.box.data, agents=1).start()
        self.addCleanup(self.server.stop)
        wait_until(self.chooses_an_agent, "the server's workers")

    def chooses_an_agent(self):
        with contextlib.suppress(Problem):
            return self.start(tasks=[{"prompt": ASKED}], dry_run=True)

    def start(self, headers=None, **members):
        return self.server.call("POST", "/v1/jobs", {"repository": str(self.repository), **members}, headers)

    def test_a_bare_request_is_the_job_of_a_command_and_equal_commands_are_two_jobs(self):
        for run in ("r1", "r2"):
            self.assertEqual(json.loads(self.ez("do", ASKED, "--detach", "--json", "--budget", "20")), {"created": True, "run": run})
        self.assertEqual([self.start(tasks=[{"prompt": ASKED}])["run"] for _ in range(2)], ["r3", "r3"])
        self.assertEqual([self.server.run(run)["version"] for run in ("r1", "r2", "r3")], [1, 1, 1])

    def test_a_review_has_one_budget_which_a_limit_only_lowers(self):
        (self.repository / "notes.md").write_text("A note\n")
        self.ez("review", "--no-review")
        for limit in ([], ["--budget", "50"], ["--budget", "1"]):
            client = connect(self, self.box.data, self.repository, *limit)
            client.initialize()
            client.call("review", probes=False, again=True)
        self.assertEqual([self.server.run(f"r{n}")["budget_microusd"] / 1e6 for n in (1, 2, 3, 4)], [3, 3, 3, 1])

    def test_a_fix_is_labelled_with_its_review(self):
        (self.repository / "shop.py").write_text("TOTAL = 2\n")
        self.ez("review", "--no-review", status=1)
        key = self.server.call("GET", "/v1/runs/r1/review")["verdict"]["findings"][0]["key"]
        self.assertEqual(self.server.run(self.start(fixes=key, of_run="r1")["run"])["labels"]["ez/fixes"], "r1")
        with self.assertRaisesRegex(Problem, "r2 is no review"):
            self.start(fixes=key, of_run="r2")

    def test_wrong_members_are_named_and_start_nothing(self):
        tasks, found = {"tasks": [{"prompt": ASKED}]}, {"agent": "mine"}
        for members, words in (
                ({**tasks, "asker": "me"}, "asker: must be"), ({**tasks, "setup": {}}, "exactly one of"),
                ({**tasks, "of_run": "r1"}, "goes with fixes"), ({"fixes": "k", "of_run": "1x"}, "id of a run"),
                ({"fixes": "k", "of_run": "r9"}, "RUN_NOT_FOUND"), ({**tasks, "network": ["a b"]}, "network a b"),
                ({**tasks, "verify": "true", "unchecked": True}, "unchecked: does not go"),
                ({**tasks, "found": {}}, "found.agent"), ({**tasks, "found": found, "agent": "mine"}, "neither agent"),
                ({**tasks, "found": found, "repository": str(self.box.root)}, "REPOSITORY_INVALID"),
                ({"change": {}, "found": {"change": {"base": "main", "commit": "HEAD"}}}, "base: must be the full id"),
                ({"change": {}, "pull_request": True}, "pull_request: goes with"), ({"change": {}, "network": ["none"]}, "network: does not"),
                ({"watch": {"workflow": "bugs"}, "found": found}, "needs dry_run"), ({"setup": {"wish": "x"}}, "setup.wish"),
                ({**tasks, "files": [{"name": "a/b", "sha256": "0" * 64}]}, "without a folder"),
                ({**tasks, "found": found, "files": [{"name": "a", "sha256": "0" * 64}]}, "BLOB_NOT_FOUND")):
            with self.subTest(members), self.assertRaisesRegex(Problem, words):
                self.start(**members)
        for members in ({"asker": "unattended"}, {"anew": True}, {"network": ["none"]}, {"pull_request": True}, {"found": found}):
            with self.subTest(members), self.assertRaisesRegex(Problem, "PERMISSION_DENIED.*calling agent"):
                self.start({"X-Ez-Mcp-Client": "editor"}, **tasks, **members)
        self.assertEqual(self.server.call("GET", "/v1/runs")["items"], [])


class SavedJobTest(DoCase):
    def test_it_keeps_its_rules_under_another_name(self):
        saved = self.box.root / "job.yaml"
        self.ez("do", "Test where no runner looks by: mkdir more; sed s/test_it/test_more/ test_shop.py > more/test_more.py; echo A = 1 >> shop.py",
                "--save", str(saved))
        saved.write_text(saved.read_text().replace("name: do\n", "name: mine\n"))
        self.ez("run", str(saved), "--follow")
        runs = [json.loads(self.ez("show", run, "--json")) for run in ("r1", "r2")]
        self.assertEqual([(run["workflow"], run["verdict"]["outcome"]) for run in runs], [("do", "partly_checked"), ("mine", "partly_checked")])
        self.assertNotRegex(self.ez("do", "--run", "r2", "Add by: touch a.md", "--detach"), r"(?m)^(check|project|agent) ")


if __name__ == "__main__":
    unittest.main()
