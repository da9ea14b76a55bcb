"""A plain `ez do` asks at $20 in a terminal, and otherwise stops there."""
import json
import signal
import unittest

from at_terminal import AtTerminal
from harness import EZ, ez, git
from talking import Step
from terminal import Terminal
from test_do import DoCase

QUESTION = "Go on, for at most $20.00 more? [y/N]"
# Each answer of 1,000 tokens costs $6, so $20 pay for three.
PRICES = {"dated": "2026-11-22", "models": [
    {"provider": "one", "model": "scripted-1", "input": 0, "output": 6_000_000_000, "max_output_tokens": 1000}]}
# The first attempt uses $24 of a subscription, at list price.
PROGRAM = """
if [ "$EZ_ATTEMPT" = 1 ]; then
  touch first
  echo '{"type": "assistant", "message": {"id": "a", "usage": {"input_tokens": 6000000}, "content": [{"type": "tool_use"}]}}'
  echo '{"type": "rate_limit_event", "rate_limit_info": {"isUsingOverage": false}}'
  tail -f /dev/null
fi
touch second
echo '{"type": "result", "subtype": "success", "result": "Done."}'
"""
SIGNED_IN = {"runner": "cli", "models": ["claude-opus-5-5"],
             "cli": {"command": ["bash", "-c", PROGRAM, "{prompt_file}"], "sign_in": ["$PLAN_TOKEN"], "events": "claude-code"}}


class WithKey(AtTerminal):
    def costs(self, calls: int) -> None:
        (self.box.root / "prices.json").write_text(json.dumps(PRICES))
        types = {self.agent: {"runner": "llm", "models": ["scripted-1"], "limits": {"max_output_tokens": 1000}}}
        (self.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": types}))
        metered = self.provider.metered
        self.provider.metered = lambda answer: {name: 1000 if name == "output_tokens" else value for name, value in metered(answer).items()}
        self.prepare([Step(f"echo {n} >> $EZ_TASK.txt") for n in range(calls - 1)])

    def test_yes_goes_on_in_the_same_conversation_and_applies(self):
        git(self.repository, "config", "user.name", "Ada")
        git(self.repository, "config", "user.email", "ada@example.org")
        self.costs(5)
        terminal = self.do("--no-review", "--apply", "--verify", "true")
        self.assertIn("asks before it spends more than $20.00", terminal.wait_for(QUESTION))
        self.assertEqual(self.steps(), [0, 1, 2])
        terminal.press("y\r")
        self.assertEqual(terminal.wait(), 0, terminal.screen)
        self.assertEqual(self.steps(), [0, 1, 2, 3, 4])
        self.assertEqual((self.repository / "change.txt").read_text().split(), list("0123"))

    def test_several_agents_share_one_question_and_no_names_the_command_that_goes_on(self):
        self.costs(3)
        terminal = self.do("Store the prices", "--no-review")
        self.assertNotIn("Try again?", terminal.wait_for(QUESTION))
        terminal.press("\r")
        self.assertEqual(terminal.wait(), 1)
        self.assertIn("`ez retry r1 --budget 20`", terminal.screen)
        self.assertLessEqual(len(self.steps()), 3)
        self.ez("retry", "r1", "--budget", "20", "--follow")
        self.assertEqual(sorted(self.steps()), [0, 0, 1, 1, 2, 2])

    def test_it_asks_when_only_the_review_is_left(self):
        self.costs(3)
        self.provider.plan[0] = Step("echo 'A = 1' > shop.py")
        terminal = self.do("--verify", "test -e README.md")
        terminal.wait_for(QUESTION)
        terminal.press("y\r")
        self.assertEqual((terminal.wait(), self.steps()), (0, [0, 1, 2]), terminal.screen)
        self.assertIn("The reviewer found no bug.", terminal.screen)

    def test_a_named_budget_is_final(self):
        self.costs(5)
        terminal = self.do("--no-review", "--budget", "20")
        self.assertEqual((terminal.wait(), self.steps()), (1, [0, 1, 2]))
        self.assertNotIn("[y/N]", terminal.screen)

    def test_an_unattended_job_stops_at_the_same_amount_and_keeps_its_work(self):
        self.costs(5)
        done = ez("do", "Work", "--agent", self.agent, "--no-review", data=self.box.data, cwd=self.repository)
        self.assertRegex(done.stdout, r"(?s)at most \$20.*ez retry r1 --budget")
        self.assertEqual((done.returncode, self.server.run("r1")["cost_microusd"]), (1, 18_000_000))
        done = ez("retry", "r1", "--budget", "20", "--follow", data=self.box.data, cwd=self.repository)
        self.assertEqual((done.returncode, self.steps()), (0, [0, 1, 2, 3, 4]), done.stdout + done.stderr)

    def test_options_that_ask_nothing_set_the_same_budget(self):
        self.costs(1)
        for number, (option, variables) in enumerate([("--yes", {}), ("--json", {}), ("--plain", {"CI": "1"}), ("--detach", {})], 1):
            terminal = self.do(option, **variables)
            self.assertEqual(terminal.wait(), 0, terminal.screen)
            if option != "--json":
                self.assertIn("at most $20", terminal.screen)
            self.assertEqual(self.server.run(f"r{number}")["budget_microusd"], 20_000_000)


class WithSignIn(DoCase):
    def asked(self, *arguments: str) -> Terminal:
        (self.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {"plan": SIGNED_IN}}))
        terminal = Terminal([EZ, *arguments], rows=50, cwd=self.repository, env={"EZ_DATA": str(self.box.data), "PLAN_TOKEN": "made-up-sign-in"})
        self.addCleanup(terminal.close)
        terminal.wait_for(QUESTION)
        return terminal

    def assert_yes_finishes(self, terminal: Terminal) -> None:
        terminal.press("y\r")
        self.assertEqual(terminal.wait(), 0, terminal.screen)
        self.assertEqual(git(self.repository, "diff", "--name-only", "HEAD", "ez/r1").split(), ["first", "second"])
        self.assertFalse((self.box.data / "server.json").exists())

    def test_a_hang_up_spends_nothing_more_and_follow_asks_again(self):
        terminal = self.asked("do", "Work", "--no-review")
        terminal.process.send_signal(signal.SIGHUP)
        self.assertEqual(terminal.wait(), 1)
        self.assertEqual(json.loads(self.ez("show", "r1", "--json"))["state"], "paused")
        self.assert_yes_finishes(self.asked("follow"))

    def test_the_question_outlasts_its_server(self):
        terminal = self.asked("do", "Work", "--no-review")
        self.ez("down")
        self.assert_yes_finishes(terminal)


if __name__ == "__main__":
    unittest.main()
