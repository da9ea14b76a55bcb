"""Keys with limits, prices that change and models that their vendor no longer has, as a person sees them."""
import json
import threading
import unittest
import urllib.error
import urllib.request
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from harness import Sandbox, Server, ez

MODELS = """
providers:
  one:
    base_url: "%s/v1"
    dialects: [anthropic-messages]
    models: ["claude-*"]
    keys: [{value: poor-key}, {value: good-key}]
models:
  fast: {targets: [one/claude-gone, one/claude-ending]}
prices: prices.json
"""
PRICES = {"dated": "2026-01-01", "models": [{"provider": "one", "model": name, "input": 1_000_000, "output": 10_000_000}
                                            for name in ("claude-test", "claude-gone", "claude-ending")]}
LIMIT = "You have reached your specified API usage limits. You will regain access on 2027-01-01 at 00:00 UTC."


class Vendor(BaseHTTPRequestHandler):
    """Lists what it has, refuses one key for its spending limit, and answers the other."""
    protocol_version = "HTTP/1.1"
    asked: list[str] = []

    def answer(self, status: int, body: dict, **headers):
        data = json.dumps(body).encode()
        self.send_response(status)
        for name, value in {"Content-Type": "application/json", "Content-Length": str(len(data)), **headers}.items():
            self.send_header(name.replace("_", "-"), value)
        self.end_headers()
        self.wfile.write(data)

    def do_GET(self):  # the name that http.server asks for
        models = [{"id": "claude-test-20261101"}, {"id": "claude-ending", "shutdown_date": "2020-01-01"}]
        self.answer(200, {"data": models, "has_more": False})

    def do_POST(self):
        request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.asked.append(self.headers["x-api-key"])
        if self.headers["x-api-key"] == "poor-key":
            return self.answer(400, {"type": "error", "error": {"type": "invalid_request_error", "message": LIMIT}})
        self.answer(200, {"id": "m", "type": "message", "role": "assistant", "model": request["model"],
                          "content": [{"type": "text", "text": "fine"}], "stop_reason": "end_turn", "stop_sequence": None,
                          "usage": {"input_tokens": 7, "output_tokens": 5}},
                    anthropic_ratelimit_requests_limit="50", anthropic_ratelimit_requests_remaining="41",
                    anthropic_ratelimit_requests_reset="2099-01-01T00:00:00Z")

    def log_message(self, *_):
        pass


class ModelAccountsTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.box = Sandbox()
        cls.addClassCleanup(cls.box.close)
        vendor = ThreadingHTTPServer(("127.0.0.1", 0), Vendor)
        vendor.daemon_threads = True
        threading.Thread(target=vendor.serve_forever, daemon=True).start()
        cls.addClassCleanup(vendor.server_close)
        cls.addClassCleanup(vendor.shutdown)
        cls.box.data.mkdir(parents=True, exist_ok=True)
        (cls.box.data / "models.yaml").write_text(MODELS % f"http://127.0.0.1:{vendor.server_address[1]}")
        (cls.box.data / "prices.json").write_text(json.dumps(PRICES))
        cls.server = Server(cls.box.data).start()
        cls.addClassCleanup(cls.server.stop)

    def ez(self, *words: str) -> str:
        done = ez(*words, data=self.box.data)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def call(self, path: str, body: dict) -> str:
        request = urllib.request.Request(self.server.url + path, data=json.dumps(body).encode(), headers={
            "Authorization": "Bearer " + (self.box.data / "token").read_text().strip(), "Content-Type": "application/json"})
        try:
            with urllib.request.urlopen(request, timeout=60) as answer:
                return answer.read().decode()
        except urllib.error.HTTPError as error:
            return error.read().decode()

    def ask(self, model: str) -> str:
        return self.call("/v1/messages", {"model": model, "max_tokens": 100, "messages": [{"role": "user", "content": "hi"}]})

    def test_a_key_over_its_spending_limit_rests_and_is_shown(self):
        Vendor.asked.clear()
        for _ in range(3):
            self.assertIn("fine", self.ask("claude-test"))
        self.assertLessEqual(Vendor.asked.count("poor-key"), 1)
        shown = self.ez("models")
        self.assertRegex(shown, r"one-1 .*rests until .*You have reached your specified API usage limits")
        self.assertRegex(shown, r"one-2 .*ready")
        self.assertRegex(shown, r"claude-test .*41 of 50 requests")
        self.assertNotIn("poor-key", shown + self.ez("models", "--json"))
        self.assertIn("claude-test", self.ez("models", "--list"))

    def test_gemini_clients_name_the_provider_in_the_path(self):
        body = {"contents": [{"role": "user", "parts": [{"text": "hi"}]}]}
        for name in ("one/claude-test", "one%2Fclaude-test"):
            self.assertIn("fine", self.call(f"/v1beta/models/{name}:generateContent", body))

    def test_an_unknown_price_is_assumed_until_it_is_told(self):
        self.assertIn("fine", self.ask("claude-new"))
        usage = self.server.call("GET", "/v1/usage?model=claude-new")
        self.assertGreater(usage["cost_microusd"], 0)
        self.assertIn("ez prices set one/claude-new --input USD --output USD", usage["price_note"])
        self.assertIn("$0.50", self.ez("prices", "set", "one/claude-new", "--input", "0.50", "--output", "2"))
        self.assertIn("fine", self.ask("claude-new"))
        self.assertEqual(self.server.call("GET", "/v1/usage?model=claude-new")["price_note"], "")
        wrong = ez("prices", "set", "claude-new", "--input", "1", "--output", "1", data=self.box.data)
        self.assertEqual(wrong.returncode, 2, wrong.stderr)

    def test_a_newer_table_is_taken_and_an_older_one_is_not(self):
        newer = {"dated": "2099-01-01", "models": [{"provider": "one", "model": "claude-later", "input": 1, "output": 1}]}
        path = self.box.root / "table.json"
        path.write_text(json.dumps(newer))
        self.assertIn("2099-01-01", self.ez("prices", "update", str(path)))
        self.assertIn("fine", self.ask("claude-later"))
        self.assertIn("one/claude-later", self.ez("prices", "list"))
        path.write_text(json.dumps({**newer, "dated": "2020-01-01"}))
        older = ez("prices", "update", str(path), data=self.box.data)
        self.assertEqual(older.returncode, 2, older.stdout)
        self.assertIn("older than the one of 2099-01-01", older.stderr)
        path.write_text("{}")
        self.assertIn("PRICES_INVALID", ez("prices", "update", str(path), data=self.box.data).stderr)

    def test_the_doctor_names_models_that_are_gone_and_old_prices(self):
        said = ez("doctor", data=self.box.data).stdout
        self.assertIn("one does not list the model claude-gone", said)
        self.assertIn("one shuts the model claude-ending down on 2020-01-01", said)
        self.assertRegex(said, r"prices are older than half a year \(2026-01-01\): .*one/claude-gone")


if __name__ == "__main__":
    unittest.main()
