"""A real model that is far too small to plan: the goal ends by itself, within its bounds, and says why."""
import json
import sys
import time
import unittest

from harness import PATIENCE, Sandbox, Server, git, make_repository
from small_model import CONTEXT_TOKENS, SmallModel

TURNS, ATTEMPTS, ROUNDS, OUTPUT_TOKENS = 2, 1, 3, 256


class WeakPlanner(unittest.TestCase):
    def test_the_goal_ends_cleanly(self):
        box = Sandbox()
        self.addCleanup(box.close)
        model = SmallModel(box.root)
        self.addCleanup(model.close)
        model.wait_until_ready()
        box.data.mkdir()
        (box.data / "models.yaml").write_text(json.dumps(
            {"providers": {"local": {"base_url": model.url + "/v1", "dialects": ["openai-chat"], "models": ["smol*"], "free": True}}}))
        (box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {"weak": {
            "runner": "llm", "models": ["smollm2"], "limits": {"max_turns": TURNS, "max_output_tokens": OUTPUT_TOKENS, "context_tokens": CONTEXT_TOKENS}}}}))
        server = Server(box.data, agents=1, extra=["--agent-types", "exec,weak"]).start()
        self.addCleanup(server.stop)
        repository = make_repository(box.root / "repo")
        server.register(json.dumps({"name": "weak", "repository": str(repository), "goal": {"agents": ["weak"]}, "tasks": [
            {"id": "goal", "agent": {"type": "weak"}, "prompt": "A script hello.sh that prints hello.", "retry": {"max_attempts": ATTEMPTS, "backoff": "1ms"}}]}))
        began = time.monotonic()
        run = server.start_run("weak")
        view = server.wait_for_run(run, 20 * PATIENCE)
        costs = server.call("GET", f"/v1/runs/{run}/costs")
        attempts = sum(task["attempt"] for task in view["tasks"])
        print(f"{attempts} attempts, {costs['calls']} calls, {time.monotonic() - began:.0f} s: {view['error']['message']}", file=sys.stderr)
        self.assertEqual((view["state"], view["error"]["code"], view["goal"]["stop"]), ("failed", "GOAL_NOT_MET", "unplanned"))
        self.assertLessEqual(attempts, ROUNDS * ATTEMPTS)
        self.assertTrue(0 < costs["calls"] <= attempts * TURNS and costs["failed_calls"] == 0, costs)
        self.assertTrue(0 < costs["output_tokens"] <= costs["calls"] * OUTPUT_TOKENS, costs)
        self.assertEqual(git(repository, "rev-list", "--all", "--count"), "1\n")


if __name__ == "__main__":
    unittest.main()
