"""`ez retry --agent`: a task that is out of attempts goes to another type of agent."""
import unittest

from harness import Sandbox, Server, ez

WORKFLOW = """
name: hard
budget: {cost_usd: 1}
defaults: {retry: {max_attempts: 1}}
tasks:
  - {id: think, agent: {type: weak, model: small}, prompt: Think.}
  - {id: script, run: exit 1}
"""


class RetryAgent(unittest.TestCase):
    def setUp(self) -> None:
        box = Sandbox()
        self.addCleanup(box.close)
        self.server = Server(box.data).start()
        self.addCleanup(self.server.stop)
        self.server.register(WORKFLOW)
        self.run_id = self.server.start_run("hard")
        self.work("weak", "failed")
        self.work("exec", "failed")

    def register(self, kind: str) -> str:
        return self.server.call("POST", "/v1/agents", {"name": kind, "type": kind})["agent"]

    def work(self, kind: str, outcome: str) -> dict:
        agent = self.register(kind)
        item = self.server.call("POST", "/v1/work", {"agent": agent, "want": 1, "wait_ms": 30_000})["tasks"][0]
        result = {name: item[name] for name in ("run", "task", "attempt", "fence", "kind")}
        self.server.call("POST", "/v1/work", {"agent": agent, "want": 0, "results": [{**result, "outcome": outcome}]})
        return item

    def test_the_named_agent_gets_it_also_after_a_restart(self) -> None:
        self.register("strong")
        done = ez("retry", self.run_id, "think", "--agent", "strong/large", data=self.server.data)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.server.kill()
        self.server.start()
        self.assertIn("'model': 'large'", str(self.work("strong", "succeeded")))
        task = self.server.call("GET", f"/v1/runs/{self.run_id}/tasks/think")
        self.assertEqual((task["state"], task["agent_type"]), ("succeeded", "strong"))

    def test_a_comment_on_a_task_of_a_finished_run_reaches_its_agent(self) -> None:
        self.server.call("POST", f"/v1/runs/{self.run_id}/cancel", {})
        self.server.wait_for_run(self.run_id)
        done = ez("retry", self.run_id, "think", "--redo", "-m", "Use the existing client.", data=self.server.data)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.server.kill()
        self.server.start()
        item = self.work("weak", "succeeded")
        self.assertNotEqual(item["run"], self.run_id)
        self.assertIn("Use the existing client.", item["prompt"])

    def test_what_cannot_work_is_refused_and_the_task_stays_paused(self) -> None:
        for task, agent, said in (("think", "absent", "no agent of the type absent"), ("think", "exec", "takes prompts"),
                                  ("script", "weak", "has no prompt")):
            done = ez("retry", self.run_id, task, "--agent", agent, data=self.server.data)
            self.assertIn(said, done.stderr)
            self.assertEqual(self.server.call("GET", f"/v1/runs/{self.run_id}/tasks/{task}")["state"], "paused")


if __name__ == "__main__":
    unittest.main()
