"""The model and effort of each role, with the built-in agent."""
import json
import unittest

from harness import ez
from roles_case import RolesCase
from strict_provider import MODELS, transport


class Roles(RolesCase):
    def refuse(self, part: str, status: int, kind: str, message: str) -> None:
        def serve(http, body):
            if part not in json.dumps(body):
                return self.provider.serve(http, body)
            transport.send_json(http, status, {"type": "error", "error": {"type": kind, "message": message}}, {})
        front = transport.listen(serve)
        self.addCleanup(front.server_close)
        self.addCleanup(front.shutdown)
        self.configure("models.yaml", providers={"anthropic": {"base_url": f"http://127.0.0.1:{front.server_port}/v1"}})

    def run_task(self, **task) -> str:
        file = self.home / "fix.yaml"
        file.write_text(json.dumps({"name": "fix", "repository": str(self.work.repository), "tasks": [
            {"id": "a", "prompt": self.work.sentence, "verify": "python3 -m unittest", "review": {"probes": True}, **task}]}))
        return self.ez("run", str(file), "--follow")

    def test_the_middle_model_reviews_and_a_follow_up_keeps_the_cache(self):
        self.do()
        self.assert_used(author="claude-opus-5-6", reviewer="claude-sonnet-5-6 high")
        self.assert_costs_by_role()
        self.assertRegex(self.ez("cost", "r1"), "ROLE .* CACHED .* author .*opus.* reviewer .*sonnet")
        self.assert_follow_up_keeps_the_cache()

    def test_one_setting_gives_authors_the_middle_model(self):
        self.configure("agents.yaml", authors="middle")
        self.assertIn("model claude-sonnet-5-6", self.do())
        self.assert_costs_by_role()
        self.run_task(agent={"type": "claude"})
        self.assert_used(author="claude-sonnet-5-6", reviewer="claude-sonnet-5-6 high")

    def test_named_agents_stay_and_a_lower_effort_is_told(self):
        self.configure("agents.yaml", authors="middle")
        self.provider.models["claude-opus-4-6"] = MODELS["claude-opus-5-5"]
        said = self.do("--agent", "claude/claude-opus-5-5/max", "--reviewer", "claude/claude-opus-4-6/xhigh")
        self.assert_used(author="claude-opus-5-5 max", reviewer="claude-opus-4-6 high")
        self.assertIn("claude-opus-4-6 does not take the effort xhigh", said)

    def test_a_review_of_ones_own_change(self):
        self.player.run("bash", "-c", self.work.change)
        self.assertIn("model claude-sonnet-5-6", self.ez("review", *self.work.options))
        self.assert_used(reviewer="claude-sonnet-5-6 high")
        self.provider.entries.clear()
        self.ez("review", *self.work.options, "--reviewer", "claude/claude-opus-5-6")
        self.assert_used(reviewer="claude-opus-5-6 high")

    def test_an_account_without_the_middle_model(self):
        self.refuse("claude-sonnet", 403, "permission_error", "You have no access to this model.")
        self.assertIn("in place of claude-sonnet-5-6", self.do())
        self.assert_used(author="claude-opus-5-6", reviewer="claude-opus-5-6 high")

    def test_an_account_with_zero_data_retention(self):
        self.refuse("claude-opus-5-6", 400, "invalid_request_error", "Your organization or workspace must have data retention enabled.")
        self.assertIn("in place of claude-opus-5-6", self.do("--no-review"))
        self.assert_used(author="claude-opus-5-5")

    def test_a_list_of_allowed_models_outlives_the_default(self):
        self.run_task(agent={"type": "claude", "model": "/low", "models": ["claude-opus-5-5"]})
        self.assert_used(author="claude-opus-5-5 low", reviewer="claude-opus-5-5 high")

    def test_a_wrong_effort_costs_nothing(self):
        for option, name in (("--agent", "claude/claude-opus-5-6/hihg"), ("--agent", "claude/high"), ("--reviewer", "claude//"), ("--agent", "aider//max")):
            done = ez("do", "Fix it", *self.work.options, option, name, cwd=self.work.repository, env=self.player.variables)
            self.assertEqual((done.returncode, "effort" in done.stderr), (2, True), done.stderr)
        self.assertEqual(self.provider.entries, [])


if __name__ == "__main__":
    unittest.main()
