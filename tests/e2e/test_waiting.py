"""Trouble outside the work makes a run wait (docs/workflows/waiting.md)."""
import http.server
import json
import subprocess
import threading
import unittest

from environment_case import EnvironmentCase
from goal_case import checked, task
from goal_models import SECRET, shell
from harness import EZ, Server, paths_in, wait_until
from outage_case import NO_CREDIT, OVERLOADED, REFUSED, TWO_TURNS, OutageCase, Trouble
from sinks import Sink
from talking import LONG

PLAN = {"complete": True, "plan": [checked("A"), task("a", "A")]}


class BuiltIn(OutageCase):
    def listen(self) -> Sink:
        sink = Sink()
        self.addCleanup(sink.close)
        (self.box.data / "notices.yaml").write_text(json.dumps({"channels": {"hook": {"type": "webhook", "url": sink.url + "/hook"}}}))
        return sink

    def test_every_role_waits_and_nothing_is_paid_twice(self):
        self.play_outages_of_every_role()

    def test_a_reset_after_the_deadline_is_told_and_the_session_is_kept(self):
        sink = self.listen()
        self.model.troubles["a", 1] = Trouble(429, "rate_limit_error", 7200)
        self.play({"a": TWO_TURNS}, top={"budget": {"deadline": "1h"}}, **PLAN)
        outage = self.waiting("a", "provider")
        self.assertEqual((outage["after_deadline"], outage["reset_known"], self.tasks()["a"]["state"]), (True, True, "backoff"))
        for said in (self.ez("why", self.run_id, "a"), self.ez("ps"), str(wait_until(lambda: sink.documents("/hook"), "the notice"))):
            self.assertRegex(said, "waits for the model provider: Bitte warten.*after the deadline.*--extend")
        self.model.troubles.clear()
        self.kill("server")  # the gateway forgets the limit, and the run does not
        self.assertEqual(self.waiting("a", "provider"), outage)
        self.ez("retry", self.run_id, "a")
        self.end()
        self.assertEqual(self.model.turns("a"), [0, 1, 2])

    def test_an_empty_balance_is_notified_once(self):
        sink = self.listen()
        self.model.troubles["a", 1] = NO_CREDIT
        self.play({"a": TWO_TURNS}, **PLAN)
        wait_until(lambda: self.waiting("a", "credit")["waited_ms"] > 3000, "further tries", LONG)
        self.model.troubles.clear()
        self.end()
        [notice] = sink.documents("/hook")
        self.assertIn("Add credit", str(notice))

    def test_a_key_that_never_worked_ends_the_goal_at_once(self):
        self.model.troubles["plan", 0] = REFUSED
        self.play({})
        error = self.end("failed")["run"]["error"]
        self.assertEqual((error["code"], list(self.tasks())), ("MODEL_KEY_REFUSED", ["plan-1"]))
        self.assertIn("needs a working key", error["message"])

    def test_a_restart_without_the_key_waits_for_it(self):
        (self.box.data / "models.yaml").write_text(json.dumps({"providers": {"anthropic": {"base_url": self.model.url + "/v1"}}}))
        with_key, without = ["env", "ANTHROPIC_API_KEY=" + SECRET], ["env", "-u", "ANTHROPIC_API_KEY"]
        self.agent, self.server = "claude", Server(self.box.data, agents=2, wrapper=with_key).start()
        self.addCleanup(self.server.stop)
        self.model.troubles["a", 1] = REFUSED
        self.play({"a": TWO_TURNS}, **PLAN)
        for wrapper, words in ((without, "Bitte warten"), (with_key, "ANTHROPIC_API_KEY")):
            wait_until(lambda words=words: words in self.waiting("a", "key")["message"], words, LONG)
            self.assertNotIn("have room", self.ez("why", self.run_id, "a"))
            self.server.stop()
            self.model.troubles.clear()
            self.server.wrapper = wrapper
            self.server.start()
        self.end()
        self.assertEqual(self.model.turns("a"), [0, 1, 2])

    def test_a_resolver_waits_without_using_a_try(self):
        self.model.scripts, self.model.troubles = {"": [[shell("echo both > A")]]}, {("", 0): OVERLOADED}
        self.serve()
        resolver = {"agent": {"type": self.agent}, "tries": 1}
        self.server.register(json.dumps({"name": "w", "repository": str(self.repository), "tasks": [
            {"id": "a", "run": self.until("a") + "echo a > A"},
            {"id": "b", "run": "echo b | tee A\n" + self.until("b"), "verify": "test -s A", "resolver": resolver}]}))
        self.run_id = self.server.start_run("w")
        wait_until(lambda: paths_in(self.box.root, "one/*/*/A"), "the work of b", LONG)
        self.release("a")
        self.wait_for("a", "succeeded")
        self.release("b")
        self.waiting("b", "provider")
        self.model.troubles.clear()
        self.assertEqual(self.wait_for("b", "succeeded")["resolver"]["tries"], [{"number": 1, "error": None}])


class Program(OutageCase):
    """It ends with a traceback when a call fails."""
    agent = "program"

    def test_every_role_waits_and_nothing_is_paid_twice(self):
        self.play_outages_of_every_role()


class WithoutGateway(EnvironmentCase):
    def causes(self) -> list[str]:
        return [one["cause"] for one in self.view.get("outages", [])]

    def test_the_events_of_a_subscription_tell_and_its_words_do_not(self):
        result = {"type": "result", "subtype": "success", "is_error": True, "result": "API Error: 529 Overloaded"}
        self.agent_type(f"""if [ $EZ_TASK = words ]; then echo '{json.dumps(result)}'
            elif mkdir tried; then echo '{json.dumps({**result, "result": "Nein", "api_error_status": 529})}'
            else echo '{json.dumps({**result, "is_error": False})}'; fi""", events="claude-code")
        self.serve("--agent-types", "exec,mine")
        for name, state, causes in (("event", "succeeded", ["provider"]), ("words", "failed", [])):
            self.finished({"id": name, "agent": {"type": "mine"}, "prompt": "Look.", "workspace": "read"}, state=state)
            self.assertEqual(self.causes(), causes)

    def test_an_a2a_agent_that_is_busy_is_asked_again(self):
        statuses = [503]
        sink = Sink(lambda: (statuses.pop() if statuses else 200, json.dumps({
            "supportedInterfaces": [{"protocolBinding": "JSONRPC", "protocolVersion": "1.0", "url": sink.url + "/rpc"}],
            "result": {"message": {"parts": [{"text": "Seen."}]}}}).encode()))
        self.addCleanup(sink.close)
        self.serve(agents=0)
        worker = subprocess.Popen([EZ, "agent", "--data", self.box.data, "--a2a", "far=" + sink.url], stderr=subprocess.DEVNULL)
        self.addCleanup(worker.wait)
        self.addCleanup(worker.terminate)
        self.finished({"id": "a", "agent": {"type": "far"}, "prompt": "Look.", "workspace": "read"})
        self.assertEqual(self.causes(), ["provider"])

    def registry(self, port: int = 0) -> http.server.HTTPServer:
        server = http.server.HTTPServer(("127.0.0.1", port), http.server.BaseHTTPRequestHandler)
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return server

    def test_a_setup_waits_for_a_registry_that_has_answered_before(self):
        registry = self.registry()
        self.variables["EZ_INTERNAL_HOSTS"] = host = f"127.0.0.1:{registry.server_port}"
        self.serve()
        first, second = ({"setup": f"curl -sp --noproxy '' http://{host}/{name}", "network": [host]} for name in "ab")
        self.finished({"id": "a", "run": "true"}, environment=first)
        registry.shutdown()
        registry.server_close()
        run = self.server.start_run(self.server.register(self.workflow({"id": "a", "run": "true"}, environment=second))["name"])
        [outage] = wait_until(lambda: self.server.run(run).get("waiting_for"), "the wait")
        self.assertIn("no connection to " + host, outage["text"])
        self.registry(registry.server_port)
        self.assertEqual(self.server.wait_for_run(run)["state"], "succeeded")


if __name__ == "__main__":
    unittest.main()
