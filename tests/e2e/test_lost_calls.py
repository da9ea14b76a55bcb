"""What a crash, a lost worker and a provider that drops calls take from a budget."""
import json
import threading
import unittest
import urllib.error
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from harness import PATIENCE, Sandbox, Server, ez, make_repository, wait_until
from llm_provider import MODELS, PRICES, SECRET, Provider, messages_stream

WORKFLOW = "{name: paid, budget: {cost_usd: 20}, tasks: [{id: a, agent: {type: claude}, prompt: x, timeout: {heartbeat: 5m}}]}"
ANSWER = 200  # micro-dollars
LOST = 500_000  # the output limit of a call; its input is less than SLACK
SLACK = 20_000


class Unreliable(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def drops(self, kind):
        self.close_connection = kind in self.server.drops
        self.server.seen.append(kind)
        return self.close_connection

    def answer(self, status, body, missing=0):
        self.send_response(status)
        self.send_header("Content-Type", "text/event-stream")
        self.send_header("Content-Length", str(len(body) + missing))
        self.send_header("retry-after", "30")
        self.end_headers()
        self.wfile.write(body.encode())
        self.close_connection = missing > 0

    def do_GET(self):
        if not self.drops("list"):
            self.answer(401, "")

    def do_POST(self):
        kind = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["messages"][0]["content"]
        if self.drops(kind):
            return
        if kind == "hang":
            self.server.over.wait(PATIENCE)
        if kind in ("limited", "cut refusal"):
            self.answer(429, "{}", missing=kind == "cut refusal")
        else:
            self.answer(200, messages_stream(0, "finish", {}).replace('"output_tokens": 20', '"output_tokens": 10'))

    def log_message(self, *_):
        pass


class LostCallsTest(unittest.TestCase):
    def setUp(self):
        self.box = Sandbox()
        self.addCleanup(self.box.close)
        self.pool = self.enterContext(ThreadPoolExecutor(8))
        self.provider = provider = self.enterContext(ThreadingHTTPServer(("127.0.0.1", 0), Unreliable))
        provider.seen, provider.drops, provider.over, provider.handle_error = [], set(), threading.Event(), lambda *_: None
        threading.Thread(target=provider.serve_forever, args=(0.02,), daemon=True).start()
        self.addCleanup(provider.shutdown)
        self.addCleanup(provider.over.set)
        models = self.box.root / "models.yaml"
        models.write_text(MODELS % (f"http://127.0.0.1:{provider.server_port}", "anthropic-messages"))
        (self.box.root / "prices.json").write_text(json.dumps(PRICES))
        self.server = Server(self.box.data, wrapper=["env", "EZ_TEST_KEY=" + SECRET], extra=["--models", str(models)]).start()
        self.addCleanup(self.server.stop)
        self.server.register(WORKFLOW)
        self.server.start_run("paid")
        self.take(metered=True)

    def register(self, metered):
        """A second time, it ends the lease of the first."""
        return self.server.call("POST", "/v1/agents", {"name": "payer", "type": "claude", "metered": metered})["agent"]

    def take(self, metered):
        wish = {"agent": self.register(metered), "want": 1, "wait_ms": 200}
        self.key = wait_until(lambda: self.server.call("POST", "/v1/work", wish)["tasks"], "the task")[0]["model_gateway"]["key"]

    def call(self, kind="work"):
        body = {"model": "scripted-1", "max_tokens": 50_000, "messages": [{"role": "user", "content": kind}]}
        request = urllib.request.Request(self.server.url + "/v1/messages", json.dumps(body).encode(),
                                         {"x-api-key": self.key, "Content-Type": "application/json"})
        try:
            with urllib.request.urlopen(request, timeout=PATIENCE):
                return True
        except urllib.error.HTTPError as error:
            error.close()
            return False

    def insist(self):
        return self.pool.submit(wait_until, self.call, "an answer")

    def await_seen(self, kind, times):
        wait_until(lambda: self.provider.seen.count(kind) >= times, f"{times} times {kind}")

    def assert_cost(self, answers, lost):
        self.register(True)
        costs = self.server.call("GET", "/v1/runs/r1/costs")
        unconfirmed = costs["unconfirmed_microusd"]
        self.assertEqual(costs["cost_microusd"] - unconfirmed, answers * ANSWER)
        self.assertTrue(lost * LOST <= unconfirmed <= lost * (LOST + SLACK), costs)
        self.assertEqual(sum(line["unconfirmed_microusd"] for line in costs["items"]), unconfirmed)
        self.assertEqual(self.server.run("r1").get("unconfirmed_microusd", 0), unconfirmed)

    def crash(self):
        self.server.kill()
        self.server.start()

    def test_a_crash_costs_the_calls_in_flight_and_shows_them_apart(self):
        self.assertTrue(self.call())
        for _ in range(2):
            self.pool.submit(self.call, "hang")
        self.await_seen("hang", 2)
        self.crash()
        self.assert_cost(answers=1, lost=2)
        ez("cancel", "r1", data=self.box.data)
        self.server.wait_for_run("r1")
        for command in (["ps", "--all"], ["show", "r1"], ["cost", "r1"]):
            self.assertRegex(ez(*command, data=self.box.data).stdout, r"\((and )?up to \$1\.0\d* (unconfirmed|more)\)", command)

    def test_a_crash_between_calls_costs_nothing(self):
        self.assertTrue(self.call())
        wait_until(lambda: self.server.run("r1")["cost_microusd"], "the record of the call")
        self.crash()
        self.assert_cost(answers=1, lost=0)

    def test_a_call_that_waits_for_a_rate_limit_is_not_in_flight(self):
        def records():
            return self.server.call("GET", "/v1/status")["log"]["last_index"]
        before = records()
        self.pool.submit(self.call, "limited")
        self.await_seen("limited", 1)
        wait_until(lambda: records() >= before + 2, "the draw and its return")
        self.crash()
        self.assert_cost(answers=0, lost=0)

    def test_only_an_unmetered_worker_forfeits_its_reserve(self):
        self.crash()
        self.assert_cost(answers=0, lost=0)
        self.take(metered=False)
        self.register(False)
        self.assertEqual(self.server.run("r1")["unconfirmed_microusd"], 20_000_000)

    def test_an_outage_costs_one_call_also_on_a_kept_connection(self):
        self.assertTrue(self.call())
        self.provider.drops = {"work", "list"}
        calls = [self.insist()]
        self.await_seen("list", 1)
        calls += [self.insist(), self.insist()]
        self.await_seen("list", 4)
        self.assertEqual(self.provider.seen.count("work"), 2)
        self.provider.drops = set()
        for call in calls:
            call.result()
        wait_until(lambda: self.server.call("GET", "/v1/runs/r1/costs")["calls"] >= 5, "the records")
        self.assert_cost(answers=4, lost=1)

    def test_a_proxy_that_answers_only_free_requests_costs_two_calls(self):
        self.provider.drops = {"work", "ping"}
        call = self.insist()
        self.await_seen("ping", 1)
        self.provider.drops = set()
        call.result()
        self.assertEqual(self.provider.seen[:5], ["work", "list", "work", "ping", "ping"])
        self.assert_cost(answers=2, lost=2)

    def test_a_refusal_that_is_cut_off_costs_nothing(self):
        self.assertFalse(self.call("cut refusal"))
        self.assert_cost(answers=0, lost=0)


class ProofTest(unittest.TestCase):
    def test_the_proof_has_the_unconfirmed_part(self):
        box = Sandbox()
        self.addCleanup(box.close)
        script = [("run_command", {"command": "touch made"})] * 2 + [("finish", {"summary": "Done."})]
        provider = Provider(script, lambda turn, *call: messages_stream(turn, *call) if turn else "")
        self.addCleanup(provider.close)
        server = Server(box.data, 1, ["env", "EZ_TEST_KEY=" + SECRET],
                        ["--models", provider.configure(box.root), "--agent-types", "exec,claude"]).start()
        self.addCleanup(server.stop)
        file, repository = box.root / "w.yaml", make_repository(box.root / "shop")
        file.write_text(WORKFLOW.replace("claude}", "claude, model: scripted-1}, workspace: write").replace("paid", f"paid, repository: {repository}"))
        self.assertIn("(and up to $", ez("run", str(file), "--follow", data=box.data, cwd=repository).stdout)
        self.assertIn("(and up to $", ez("proof", "r1", data=box.data, cwd=repository).stdout)


if __name__ == "__main__":
    unittest.main()
