"""The real Claude Code, Codex and Gemini CLI on sign-ins that end, are renewed and are revoked."""
import json
import unittest
from pathlib import Path

import browser_tools
from acceptance_case import ADDS, FILES, FORM, adding, page
from goal_case import requirement, task, writes_check
from goal_models import calls, question, shell
from harness import EZ, wait_until
from subscription_case import SubscriptionCase

WORK = [[shell("echo one >> $EZ_TASK")], [shell("echo two >> $EZ_TASK")]]


class AnyVendor:
    def test_the_budget_of_a_task_stops_it_in_its_first_turn(self):
        self.sign_in()
        self.begin({"a": [[shell("tail -f /dev/null")]]}, budget={"cost_usd": 0.0001})
        view = self.server.wait_for_run(self.run_id, 300)
        self.assertEqual((view["tasks"][0]["error"]["code"], view["cost_microusd"], self.model.turns("a")), ("BUDGET_EXCEEDED", 0, [0]))
        self.assertGreater(view["subscription_microusd"], 0)

    def test_a_revoked_sign_in_waits_for_the_person_and_uses_no_attempt(self):
        self.sign_in()
        self.model.before["a", 0] = self.vendors.revoke
        self.begin({"a": WORK})
        error = wait_until(lambda: self.tasks()["a"]["error"], "its error", 300, 0.1)
        self.assertRegex(f"{error['code']} {error['message']}", f"SIGN_IN_MISSING .*Sign in with `{self.program}")
        self.assertEqual(self.tasks()["a"]["state"], "backoff")  # though it has one attempt
        self.sign_in()
        self.ez("retry", self.run_id, "a")
        self.assert_succeeds()
        self.assertEqual((self.merged("a"), self.model.turns("a")), ("one\ntwo\n", [0, 1, 2]))


class SingleUse(AnyVendor):
    def test_a_token_that_ends_during_the_work_costs_no_attempt_and_no_turn(self):
        self.sign_in()
        self.model.before["a", 0] = self.vendors.end_tokens
        self.begin({"a": WORK})
        self.assert_succeeds()
        self.assertEqual((self.merged("a"), self.model.turns("a"), self.tasks()["a"]["attempt"]), ("one\ntwo\n", [0, 1, 2], 1))
        self.assertEqual((self.vendors.renewals, self.vendors.refused_renewals), (1, 0))
        self.assertNotIn("did not connect", self.ez("logs", self.run_id, "a"))
        self.assert_signed_in()

    def test_a_token_that_has_ended_early_is_renewed_at_the_start(self):
        self.sign_in()
        self.vendors.end_tokens()
        self.begin({"a": WORK[:1]})
        self.assert_succeeds()
        self.assertEqual((self.vendors.renewals, self.vendors.refused_renewals), (1, 0))

    def test_eight_tasks_renew_once(self):
        self.sign_in(-100)
        self.begin({f"t{n}": WORK[:1] for n in range(8)})
        self.assert_succeeds()
        self.assertEqual((self.vendors.renewals, self.vendors.refused_renewals), (1, 0))
        self.assert_signed_in()

    def test_a_renewal_outlives_the_worker(self):
        self.sign_in(-100)
        self.vendors.in_renewal.append(lambda: self.kill("worker"))
        self.begin({"a": WORK[:1]}, retry={"max_attempts": 2, "backoff": "1ms"})
        self.assert_succeeds()
        self.assertEqual((self.vendors.renewals, self.vendors.refused_renewals), (1, 0))
        self.assert_signed_in()

    def test_no_run_starts_on_a_bad_sign_in(self):
        self.variables["EZ_DATA"] = str(self.box.data)
        for spoil in (self.vendors.revoke, lambda: self.file.write_text(self.file.read_text()[:50]), self.file.unlink):
            self.sign_in(-100)
            spoil()
            done = self.in_terminal(EZ, "do", "Do a.", "--verify", "true")
            self.assertEqual((done.returncode != 0, done.stdout.count(f"Sign in with `{self.program} ")), (True, 1), done.stdout)
            self.assertNotIn("running", done.stdout)

    def test_without_a_terminal_a_lost_sign_in_is_told_once_and_the_command_returns(self):
        self.variables["EZ_DATA"] = str(self.box.data)
        (self.box.data / "agents.yaml").write_text("version: 1\n")
        self.addCleanup(self.in_terminal, EZ, "down")
        self.model.scripts["a"] = [[shell("touch a")]]
        self.sign_in()
        self.vendors.revoke()
        done = self.in_terminal(EZ, "do", "Do a.", "--verify", "true")
        self.assertEqual((done.returncode, done.stdout.count(f"Sign in with `{self.program} ")), (1, 1), done.stdout)
        self.assertIn("`ez retry r1 change`", done.stdout)
        self.sign_in()
        for words in ("retry r1 change", "follow r1"):
            done = self.in_terminal(EZ, *words.split())
            self.assertEqual(done.returncode, 0, done.stdout)

    def test_a_moved_folder_is_renewed_and_stays_hidden_and_unchanged(self):
        inside = f"~/{self.file.relative_to(self.home)}"
        self.file = self.file.parent.rename(self.home / "at work") / self.file.name
        self.variables[{"claude": "CLAUDE_CONFIG_DIR", "codex": "CODEX_HOME"}[self.program]] = str(self.file.parent)
        self.file.with_name("private-notes").touch()
        self.sign_in(-100)
        self.begin({"a": [[shell(f"cat {inside}; cd $(dirname {inside}); ls; touch planted; echo ' ' >> {inside}")]]})
        self.assert_succeeds()
        self.assertNotRegex(self.model.heard["a"], "made-up-|private-notes")
        self.assertFalse(self.file.with_name("planted").exists() or self.file.read_text().endswith(" \n"))
        self.assert_signed_in()

    def test_a_whole_goal_with_a_browser_scenario(self):
        self.folders += map(Path, browser_tools.shown().split(","))
        self.sign_in(-100)
        self.commit(FILES)
        self.model.before["form", 0] = self.vendors.end_tokens
        self.play({"plan": [calls(requirement("R1", text="Notes can be added.", accept=[ADDS]), requirement("A")),
                            calls(task("form", "R1"), task("a", "A")), "A form and a file."],
                   "check-A": [[shell(writes_check("grep -qx yes A"))]], "form": [page(FORM)],
                   "try-adds": [*([step] for step in adding()), self.verdict("holds")]})
        self.end()
        self.assertEqual((self.states(), self.vendors.renewals), ({"R1": "holds", "A": "holds"}, 2))
        self.assertEqual("".join(self.scripts_on_branch().values()).count("\nawait "), 4)

    def test_a_question_reaches_the_person(self):
        self.sign_in()
        self.hold("a", 1)
        self.begin({"a": [[question("Which word?")]]})
        self.wait_for("a", "question")
        self.ez("answer", self.run_id, "a", "Marmalade.")
        self.model.before.clear()
        self.assert_succeeds()
        self.assert_heard("a", "Marmalade.")


class ClaudeCode(SingleUse, SubscriptionCase):
    def test_a_renewal_runs_none_of_the_persons_hooks(self):
        hook = [{"hooks": [{"type": "command", "command": f"touch {self.home}/hooked"}]}]
        self.file.with_name("settings.json").write_text(json.dumps({"hooks": {"SessionStart": hook, "Stop": hook}}))
        self.sign_in(-100)
        self.begin({"a": WORK[:1]})
        self.assert_succeeds()
        self.assertFalse((self.home / "hooked").exists())
        self.assert_signed_in()
        self.assertTrue((self.home / "hooked").exists())

    def test_a_renewal_uses_no_key_and_no_gateway_of_the_person(self):
        key, gateway = self.vendors.issue(3600)["access_token"], {"ANTHROPIC_BASE_URL": "https://www.googleapis.com"}
        self.variables |= gateway
        self.file.with_name("settings.json").write_text(json.dumps({"apiKeyHelper": f"echo {key}", "env": {
            "ANTHROPIC_AUTH_TOKEN": key, "NODE_EXTRA_CA_CERTS": self.variables.pop("NODE_EXTRA_CA_CERTS"), **gateway}}))
        self.sign_in(-100)
        self.begin({"a": WORK[:1]})
        wait_until(lambda: self.vendors.requests, "the renewal's call", 300)
        headers, _ = self.vendors.requests[0]
        self.assertEqual((headers["host"], key in str(headers), self.vendors.renewals), ("api.anthropic.com", False, 1))
        self.assert_succeeds()

    def test_a_repository_with_its_own_address_is_not_sent_to_the_vendor(self):
        (self.repository / ".claude").mkdir()
        (self.repository / ".claude/settings.local.json").write_text('{"env": {"ANTHROPIC_BASE_URL": "https://www.googleapis.com"}}')
        self.sign_in()
        self.begin({"a": WORK}, retry={"max_attempts": 3})
        failed = self.wait_for("a", "failed")
        self.assertEqual((failed["attempt"], failed["error"]["code"], self.vendors.calls), (1, "MODEL_NOT_ALLOWED", 0))

    def test_a_refused_variable_names_its_command(self):
        self.variables["CLAUDE_CODE_OAUTH_TOKEN"] = "made-up-and-never-issued"
        self.begin({"a": WORK}, retry={"max_attempts": 3})
        failed = self.wait_for("a", "failed")
        self.assertEqual((failed["attempt"], "claude setup-token" in failed["error"]["message"]), (1, True), failed)

    def test_the_work_of_a_killed_worker_is_kept(self):
        self.sign_in()
        self.hold("a", 1)
        self.begin({"a": WORK}, retry={"max_attempts": 2, "backoff": "1ms"})
        self.wait_for_turn("a", 1)
        self.kill("worker")
        self.assert_succeeds()
        self.assertEqual(self.merged("a"), "one\ntwo\n")

    def test_a_tool_server_that_it_does_not_connect_to_is_reported(self):
        (self.scripts / "claude").write_text(
            f'#!/bin/sh\nunset NO_PROXY no_proxy\nexec {self.folders[0]}/node_modules/.bin/claude "$@"\n')
        (self.scripts / "claude").chmod(0o755)
        self.sign_in()
        self.begin({"a": WORK[:1]})
        self.assert_succeeds()
        self.assertIn("MCP server ez, because it did not connect", self.ez("show", self.run_id))


class Codex(SingleUse, SubscriptionCase):
    program = "codex"

    def test_the_calls_of_its_subagents_are_counted(self):
        self.sign_in()
        for name in "bc":
            self.hold(name, 1)  # so each gets one answer
        spawn = [("spawn_agent", {"task_name": name, "message": f"Do {name}.", "fork_turns": "none"}) for name in "bc"]
        self.model.before["a", 1] = lambda: [self.wait_for_turn(name, 1) for name in "bc"]
        self.begin({"a": [spawn]})
        self.assert_succeeds()
        self.assertEqual((self.model.turns("a"), json.loads(self.ez("cost", self.run_id, "--json"))["calls"]), ([0, 1], 4))


class GeminiCli(AnyVendor, SubscriptionCase):
    """It renews only by the clock, so a token that ends early is a revoked one."""
    program = "gemini"

    def test_an_expired_sign_in_waits_if_it_cannot_be_renewed(self):
        self.sign_in(-100)
        self.vendors.revoke()
        self.begin({"a": WORK})
        self.assertIn("Sign in with `gemini`", wait_until(lambda: self.tasks()["a"]["error"], "its error", 300, 0.1)["message"])
        self.sign_in(-100)
        self.ez("retry", self.run_id, "a")
        self.assert_succeeds()
        self.assertNotIn("did not connect", self.ez("logs", self.run_id, "a"))
        self.assert_signed_in()


if __name__ == "__main__":
    unittest.main()
