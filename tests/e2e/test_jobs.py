"""One request gives one workflow, whichever client makes it. The server keeps one version for equal workflows."""
import unittest

from goal_case import GoalCase, checked, plans, task
from harness import git
from mcp_stdio import connect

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


if __name__ == "__main__":
    unittest.main()
