"""What a provider refuses by name is left out and the call repeated, in each dialect and in the words of real providers."""
import json
import threading
import unittest
import urllib.error
import urllib.request
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from harness import Sandbox, Server

SCHEMA = {"type": "object", "properties": {"z": {"type": "string"}, "strict": {"type": "string"}, "additionalProperties": {"type": "string"}},
          "additionalProperties": False}
CACHE = {"type": "ephemeral", "scope": "global"}
ASKS = {
    "messages": {"max_tokens": 100, "output_config": {"effort": "high"}, "context_management": {"edits": []},
                 "system": [{"type": "text", "text": "Be brief.", "cache_control": CACHE}],
                 "tools": [{"name": name, "input_schema": SCHEMA, "defer_loading": False} for name in "ab"],
                 "messages": [{"role": "user", "content": "Hello"},
                              {"role": "assistant", "content": [{"type": "tool_use", "id": "t", "name": "a", "input": {"defer_loading": 1},
                                                                 "cache_control": CACHE}]},
                              {"role": "user", "content": [{"type": "tool_result", "tool_use_id": "t", "content": "x", "cache_control": CACHE}]}]},
    "chat/completions": {"max_tokens": 100, "store": False, "seed": 1, "reasoning_effort": "low",
                         "tools": [{"type": "function", "function": {"name": "a", "parameters": SCHEMA, "strict": False}}],
                         "messages": [{"role": "user", "content": "Hello", "name": "ada"}]},
    "responses": {"max_output_tokens": 100, "input": "Hello", "prompt_cache_key": "k", "reasoning": {"effort": "low", "summary": "auto"}},
}
ANSWERS = {
    "messages": {"id": "m", "type": "message", "role": "assistant", "model": "m", "content": [], "stop_reason": "end_turn",
                 "usage": {"input_tokens": 1, "output_tokens": 1}},
    "chat/completions": {"id": "c", "model": "m", "choices": [{"index": 0, "message": {"role": "assistant", "content": "Hi"}, "finish_reason": "stop"}]},
    "responses": {"id": "r", "object": "response", "model": "m", "status": "completed", "output": []},
}
EXTRA = ": Extra inputs are not permitted"
BOTH_TOOLS = ["tools/0/defer_loading", "tools/1/defer_loading"]
# The route, the error, and the members that it is about.
REFUSALS = [
    ("messages", "output_config" + EXTRA, ["output_config"]),
    ("messages", json.dumps({"error": {"message": "context_management" + EXTRA}}), ["context_management"]),
    ("messages", "tools.0.custom.defer_loading" + EXTRA, BOTH_TOOLS),
    ("messages", "system.0.cache_control.ephemeral.scope" + EXTRA, ["system/0/cache_control/scope"]),
    ("messages", "messages.1.content.0.tool_use.cache_control" + EXTRA, ["messages/1/content/0/cache_control"]),
    ("messages", "This model does not support the effort parameter.", ["output_config/effort"]),
    ("messages", "Malformed input request: #: extraneous key [output_config] is not permitted", ["output_config"]),
    ("messages", 'json: unknown field "defer_loading"', BOTH_TOOLS),
    ("messages", "Failed to deserialize the JSON body: unknown field `output_config`, expected one of `model`, `system`", ["output_config"]),
    ("chat/completions", "Unrecognized request arguments supplied: seed, store", ["seed", "store"]),
    ("chat/completions", "Unknown parameter: 'tools[0].function.strict'.", ["tools/0/function/strict"]),
    ("chat/completions", "Model grok does not support parameter reasoningEffort.", ["reasoning_effort"]),
    ("chat/completions", "body.store: property 'body.store' is unsupported", ["store"]),
    ("chat/completions", "'messages.0' : for 'role:user' the following must be satisfied[('messages.0' : property 'name' is unsupported)]",
     ["messages/0/name"]),
    ("chat/completions", "1 validation error for ChatCompletionRequest\nmessages.0.user.name\n  Extra inputs are not permitted", ["messages/0/name"]),
    ("chat/completions", "[{'type': 'extra_forbidden', 'loc': ('body', 'seed'), 'msg': 'Extra inputs are not permitted'}]", ["seed"]),
    ("chat/completions", {"detail": [{"type": "extra_forbidden", "loc": ["body", "store"], "msg": "?", "input": "unknown field seed"}]}, ["store"]),
    ("chat/completions", 'Invalid JSON payload received. Unknown name "store": Cannot find field.', ["store"]),
    ("chat/completions", "Unknown name \"additionalProperties\" at 'tools[0].function_declarations[0].parameters': Cannot find field.",
     ["tools/0/function/parameters/additionalProperties"]),
    ("responses", "Unsupported parameter: 'reasoning.summary' is not supported with this model.", ["reasoning/summary"]),
    ("responses", "Argument not supported on this model: prompt_cache_key", ["prompt_cache_key"]),
]


def without(body: dict, paths: list[str]) -> dict:
    body = json.loads(json.dumps(body))
    for path in paths:
        *way, name = path.split("/")
        holder = body
        for step in way:
            holder = holder[int(step) if step.isdigit() else step]
        holder.pop(name, None)
    return body


class RefusedMembersTest(unittest.TestCase):
    def setUp(self):
        test = self
        self.seen: list[tuple[dict, str]] = []  # bodies with their beta flags
        self.refuse = lambda body, betas: None

        class Handler(BaseHTTPRequestHandler):
            def do_POST(self):  # the name that http.server asks for
                body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                test.seen.append((body, self.headers.get("anthropic-beta", "")))
                error = test.refuse(*test.seen[-1])
                answer = {"error": {"type": "invalid_request_error", "message": error}} if isinstance(error, str) else error
                text = json.dumps(answer or ANSWERS[self.path.removeprefix("/v1/")]).encode()
                self.send_response(200 if error is None else 400 if isinstance(error, str) else 422)
                self.send_header("Content-Type", "application/json")
                self.send_header("Content-Length", str(len(text)))
                self.end_headers()
                self.wfile.write(text)

            def log_message(self, *_):
                pass

        provider = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=provider.serve_forever, args=(0.02,), daemon=True).start()
        self.addCleanup(provider.server_close)
        self.addCleanup(provider.shutdown)
        box = Sandbox()
        self.addCleanup(box.close)
        box.data.mkdir()
        own = {"base_url": f"http://127.0.0.1:{provider.server_address[1]}/v1", "keys": [{"value": "the-key"}], "free": True}
        (box.data / "models.yaml").write_text(json.dumps({"max_attempts": 1, "providers": {
            "one": {**own, "dialects": ["anthropic-messages", "openai-chat", "openai-responses"]}}}))
        self.server = Server(box.data).start()
        self.addCleanup(self.server.stop)

    def ask(self, route: str, model: str, betas: str = "", **more) -> tuple[int, str]:
        """The status, and what is named as left out. `seen` has the requests of this call."""
        self.seen.clear()
        headers = {"Authorization": "Bearer " + (self.server.data / "token").read_text().strip(), "Content-Type": "application/json"}
        request = urllib.request.Request(f"{self.server.url}/v1/{route}", json.dumps({"model": "one/" + model, **ASKS[route], **more}).encode(),
                                         {**headers, **({"anthropic-beta": betas} if betas else {})})
        try:
            with urllib.request.urlopen(request, timeout=60) as answer:
                return answer.status, answer.headers.get("ez-dropped", "")
        except urllib.error.HTTPError as error:
            with error:
                return error.code, ""

    def test_only_that_member_goes_and_the_refusal_is_paid_once(self):
        for number, (route, error, paths) in enumerate(REFUSALS):
            with self.subTest(error):
                self.refuse = lambda body, _, error=error, paths=paths: None if without(body, paths) == body else error
                status, dropped = self.ask(route, f"m{number}")
                self.assertEqual((status, len(self.seen)), (200, 2))
                self.assertIn(paths[0].rpartition("/")[2], dropped)
                wanted = json.dumps(without(self.seen[0][0], paths))  # in the same order, for the provider's cache
                self.assertEqual(json.dumps(self.seen[1][0]), wanted)
                self.assertEqual(self.ask(route, f"m{number}"), (200, dropped))
                self.assertEqual([json.dumps(body) for body, _ in self.seen], [wanted])
        self.assertEqual(self.server.log.read_text().count("tools.defer_loading"), 2)

    def test_what_the_call_needs_stays(self):
        needed = ("model", "messages", "tools", "max_tokens", "system", "tools.0.custom.input_schema", "tools.0.name", "absent")
        for error in (*(name + EXTRA for name in needed), "output_config is not supported when thinking is off"):
            self.refuse = lambda *_, error=error: error
            self.assertEqual((self.ask("messages", "m")[0], len(self.seen)), (400, 1), error)

    def test_the_limit_of_output_changes_its_name(self):
        self.refuse = lambda body, _: "Unsupported parameter: 'max_tokens'" if "max_tokens" in body else None
        self.assertEqual((self.ask("chat/completions", "m")[0], self.seen[-1][0]["max_completion_tokens"]), (200, 100))
        self.refuse = lambda body, _: "Unknown parameter: " + next(name for name in body if name.startswith("max_"))
        self.assertEqual((self.ask("chat/completions", "other")[0], len(self.seen)), (400, 2))

    def test_repeats_are_bounded_and_a_failed_call_teaches_nothing(self):
        self.refuse = lambda body, _: next((name + EXTRA for name in body if name.startswith("new_")), None)
        self.assertEqual((self.ask("messages", "m", **{f"new_{n}": 1 for n in range(30)})[0], len(self.seen)), (400, 17))
        self.assertEqual(self.ask("messages", "m", new_0=1, new_1=1), (200, "new_0, new_1"))
        self.assertEqual(len(self.seen), 3)

    def test_beta_flags(self):
        self.refuse = lambda _, betas: "Unexpected value(s) `new-2` for the `anthropic-beta` header." if "new-2" in betas else None
        self.assertEqual(self.ask("messages", "m", "old-1, new-2"), (200, "anthropic-beta: new-2"))
        self.assertEqual([betas for _, betas in self.seen], ["old-1, new-2", "old-1"])
        self.refuse = lambda _, betas: "invalid beta flag" if "new-3" in betas else None
        for betas, sent in (("old-1,new-3", ["old-1,new-3", ""]), ("old-1,new-3", [""]), ("old-1", ["old-1"])):
            self.assertEqual((self.ask("messages", "m", betas)[0], [each for _, each in self.seen]), (200, sent))


if __name__ == "__main__":
    unittest.main()
