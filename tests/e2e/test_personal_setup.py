"""`ez do` and `ez goal` reach the vendor as the same real program does when the person starts it by hand."""
import contextlib
import json
import unittest

from goal_case import checked, task
from goal_models import calls, shell
from harness import EZ, Problem, Server, git
from subscription_case import SubscriptionCase
from subscription_vendors import HOURS

GATEWAY = "www.googleapis.com"  # a name of the private network that is not these vendors'


class AnyProgram:
    def setUp(self):
        super().setUp()
        for name in ("agents.yaml", "models.yaml"):
            (self.box.data / name).unlink(missing_ok=True)
        self.variables["EZ_DATA"] = str(self.box.data)
        self.addCleanup(self.in_terminal, EZ, "down")
        self.key = self.vendors.issue(HOURS)["access_token"]
        self.sign_in()
        self.file.with_name(self.instructions).write_text("Use British spelling.")
        self.model.scripts |= {"nothing": [], "a": [[shell("env > seen; cat ~/.c*/*.json ~/.c*/*.toml >> seen; echo yes > A")]]}

    def take_requests(self):
        requests, self.vendors.requests = self.vendors.requests, []
        return {(headers["host"], body["model"], headers["authorization"], body.get("output_config", body.get("reasoning", {})).get("effort"),
                 "Use British spelling." in json.dumps(body)) for headers, body in requests}

    def same_as_by_hand(self, *words):
        self.assertEqual(self.in_terminal().returncode, 0)
        by_hand, = self.take_requests()
        done = self.in_terminal(EZ, *words)
        self.assertEqual(done.returncode, 0, done.stdout)
        self.assertNotIn("WebSearch", [tool.get("name") for _, body in self.vendors.requests for tool in body.get("tools", [])])
        self.assertNotIn("not reviewed", done.stdout)
        of_reviewer = (by_hand[0], self.middle, by_hand[2], "high", False)  # reviewers get no instruction files
        self.assertEqual(self.take_requests(), {by_hand, of_reviewer}, done.stdout)
        self.assertRegex(done.stdout, rf"\naccount +.* at {by_hand[0]}\nmodel +{by_hand[1]}\b")
        return done.stdout

    def test_a_gateways_key_is_metered_and_never_reaches_the_agent(self):
        left_out = self.use_gateway()
        said = self.same_as_by_hand("do", "Do a.", "--verify", "true")
        self.assertRegex(said, r"cost \$0\.0*[1-9]")
        self.assertEqual(said.count(left_out), 1, said)
        self.assertNotIn(self.key, git(self.repository, "show", "ez/r1:seen"))

    def test_the_sign_in_works_with_the_programs_default_model(self):
        self.same_as_by_hand("do", "Do b.", "--verify", "true")

    def test_the_sign_in_is_passed_over_by_every_task_of_a_goal_on_a_gateway(self):
        self.use_gateway()
        self.model.scripts["plan"] = [calls(checked("A"), task("a", "A"))]
        self.same_as_by_hand("goal", "Make the file A", "--yes", "--budget", "50")


class ClaudeCode(AnyProgram, SubscriptionCase):
    instructions = "CLAUDE.md"
    middle = "claude-sonnet-5-6"
    strong = "claude-opus-5-6"

    def use_gateway(self):
        self.file.with_name("settings.json").write_text(json.dumps({"model": "sonnet", "hooks": {"Stop": []}, "env": {
            "ANTHROPIC_BASE_URL": f"https://{GATEWAY}", "ANTHROPIC_AUTH_TOKEN": self.key, "CLAUDE_CODE_EFFORT_LEVEL": "low"}}))
        return "hooks"

    def test_a_goals_planner_keeps_its_model_beside_middle_authors(self):
        (self.box.data / "agents.yaml").write_text("{version: 1, authors: middle}")
        self.file.with_name("settings.json").write_text('{"model": "opus"}')
        self.model.scripts["plan"] = [calls(checked("A"), task("a", "A"))]
        done = self.in_terminal(EZ, "goal", "Make the file A", "--yes", "--budget", "50")
        self.assertEqual(done.returncode, 0, done.stdout)
        lines = json.loads(self.in_terminal(EZ, "cost", "r1", "--json").stdout)["items"]
        self.assertEqual({(line["role"], line["model"]) for line in lines},
                         {("planner", self.strong), ("author", self.middle), ("reviewer", self.middle)})

    def test_a_server_behind_a_proxy_does_not_spend_the_stored_key(self):
        self.use_gateway()
        for options in (["--public-url", "https://ez.example.test"], []):
            server = Server(self.box.data, wrapper=["env", "-i", *map("=".join, self.variables.items())], extra=options).start()
            with contextlib.suppress(Problem), contextlib.ExitStack() as stack:
                stack.callback(server.stop)
                server.call("POST", "/v1/messages", {"model": self.middle, "max_tokens": 9, "stream": True, "messages": [{"role": "user", "content": "Hi"}]})
            self.assertEqual(len(self.vendors.requests), 0 if options else 1)


class Codex(AnyProgram, SubscriptionCase):
    program = "codex"
    instructions = "AGENTS.md"
    middle = "gpt-6.2-sol"

    def use_gateway(self):
        self.file.with_name("config.toml").write_text(
            'model = "gpt-6-astra"\nmodel_reasoning_effort = "high"\nnotify = ["true"]\nmodel_provider = "corp"\n'
            f'[model_providers.corp]\nname = "corp"\nbase_url = "https://{GATEWAY}/v1"\nexperimental_bearer_token = "{self.key}"\n')
        return "notify"

    def test_a_workflow_is_not_sent_to_the_vendor_while_the_gateways_key_is_unset(self):
        self.variables |= {"OPENAI_API_KEY": self.key, "OPENAI_BASE_URL": "https://chatgpt.com/v1"}
        self.file.with_name("config.toml").write_text(
            f'model_provider = "corp"\n[model_providers.corp]\nname = "corp"\nbase_url = "https://{GATEWAY}/v1"\nenv_key = "CORP_KEY"\n')
        (self.home / "w.yaml").write_text("name: w\ntasks: [{id: a, prompt: Do a., agent: {type: codex}}]")
        for words in (("run", str(self.home / "w.yaml"), "--follow"), ("do", "Do a.")):
            self.assertIn("CORP_KEY is not set", self.in_terminal(EZ, *words).stdout)
        self.assertEqual(self.vendors.calls, 0)


if __name__ == "__main__":
    unittest.main()
