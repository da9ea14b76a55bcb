"""Anthropic's API with a ledger of its own, and with outages. A call is billed in full once it is accepted, whether or not its answer arrives."""
import hashlib
import json
import sys
import threading
import time
from collections import Counter
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any, NamedTuple

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "conformance"))
from upstream import anthropic_answer, anthropic_events  # noqa: E402

BYTES_PER_TOKEN = 4
THINKING_TOKENS = 300  # of each answer
CACHE_S = 300
RETRY_AFTER_S = 2
USAGE = ("input_tokens", "cache_creation_input_tokens", "cache_read_input_tokens", "output_tokens")
FIRST_MODEL = "claude-opus-5-5"
DOLLARS_PER_MILLION = {FIRST_MODEL: (4, 5, 0.2, 20), "claude-sonnet-5-5": (2, 2.5, 0.1, 10)}
REFUSALS = {"rate limit": (429, "rate_limit_error", "Rate limit exceeded"), "overloaded": (529, "overloaded_error", "Overloaded"),
            "no credit": (400, "invalid_request_error", "Your credit balance is too low to access the Anthropic API.")}
OFFLINE = "offline"

Model = Callable[[list[dict]], tuple[str, list]]  # from messages to the name of their conversation and the next calls of tools


class Entry(NamedTuple):
    conversation: str
    model: str
    tokens: tuple[int, ...]  # as in USAGE

    def dollars(self, model: str = "") -> float:
        return sum(count * price for count, price in zip(self.tokens, DOLLARS_PER_MILLION[model or self.model], strict=True)) / 1e6


def blocks_of(content: Any) -> list[dict]:
    return [{"type": "text", "text": content}] if isinstance(content, str) else content


class BillingProvider:
    def __init__(self, model: Model) -> None:
        self.model = model
        self.ledger: list[Entry] = []
        self.unanswered: list[Entry] = []  # those of them whose connection was cut
        self.refused: Counter[str] = Counter()  # by outage
        self.outage = ""  # one of REFUSALS, or OFFLINE
        self.hold_from = sys.maxsize  # answers wait once the ledger has so many entries
        self.held: list[threading.Event] = []
        self.cuts = 0
        self.cache: dict[bytes, float] = {}
        self.lock = threading.Lock()
        provider = self

        class Handler(BaseHTTPRequestHandler):
            def do_GET(self) -> None:  # the names that http.server asks for
                if provider.outage == OFFLINE:
                    provider.refused[OFFLINE] += 1
                else:
                    self.send_error(401)

            def do_POST(self) -> None:
                answer = provider.serve(json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
                if answer is None:
                    return
                status, kind, body = answer
                self.send_response(status)
                self.send_header("Content-Type", kind)
                self.send_header("Content-Length", str(len(body)))
                if status == 429:
                    self.send_header("Retry-After", str(RETRY_AFTER_S))
                self.end_headers()
                self.wfile.write(body.encode())

            def handle(self) -> None:
                try:
                    super().handle()
                except ConnectionError:
                    self.close_connection = True  # its client was killed

            def log_message(self, *_: Any) -> None:
                pass

        self.server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=self.server.serve_forever, daemon=True).start()
        self.url = f"http://127.0.0.1:{self.server.server_port}/v1"

    def close(self) -> None:
        self.release(cut=True)
        self.server.shutdown()
        self.server.server_close()

    def release(self, cut: bool = False) -> None:
        """The held calls get their answers, or lose their connections."""
        with self.lock:
            self.cuts += cut
            while self.held:
                self.held.pop().set()

    def read_prompt(self, request: dict) -> tuple[int, int, int]:
        """Tokens that are plain, written to the cache and read from it. The cache has the prefixes that end at a mark."""
        blocks = [*request.get("tools", []), *blocks_of(request.get("system", [])),
                  *(block for message in request["messages"] for block in blocks_of(message["content"]))]
        prefix, now = hashlib.sha256(request["model"].encode()), time.monotonic()
        total = read = marked = 0
        for block in blocks:
            text = json.dumps({name: value for name, value in block.items() if name != "cache_control"}, sort_keys=True)
            prefix.update(text.encode())
            total += len(text) // BYTES_PER_TOKEN
            if self.cache.get(prefix.digest(), 0) > now:
                read = marked = total
            if "cache_control" in block:
                self.cache[prefix.digest()], marked = now + CACHE_S, total
        return total - marked, marked - read, read

    def serve(self, request: dict) -> tuple[int, str, str] | None:
        conversation, calls = self.model(request["messages"])
        released = threading.Event()
        with self.lock:
            if outage := self.outage:
                self.refused[outage] += 1
                if outage == OFFLINE:
                    return None
                status, kind, message = REFUSALS[outage]
                return status, "application/json", json.dumps({"type": "error", "error": {"type": kind, "message": message}})
            output = min(THINKING_TOKENS + len(json.dumps(calls)) // BYTES_PER_TOKEN, request["max_tokens"])
            entry = Entry(conversation, request["model"], (*self.read_prompt(request), output))
            self.ledger.append(entry)
            cuts = self.cuts
            if len(self.ledger) >= self.hold_from:
                self.held.append(released)
            else:
                released.set()
        released.wait()
        if cuts != self.cuts:
            self.unanswered.append(entry)
            return None
        return self.answer(request, calls, dict(zip(USAGE, entry.tokens, strict=True)))

    @staticmethod
    def answer(request: dict, calls: list, usage: dict[str, int]) -> tuple[int, str, str]:
        if not request.get("stream"):
            return 200, "application/json", json.dumps({**anthropic_answer(request["model"], "Next.", calls), "usage": usage})
        events = list(anthropic_events(request["model"], "Next.", calls))
        events[0][1]["message"]["usage"] = {**usage, "output_tokens": 1}
        events[-2][1]["usage"] = {"output_tokens": usage["output_tokens"]}
        text = "".join(f"event: {name}\ndata: {json.dumps({'type': name, **data})}\n\n" for name, data in events)
        return 200, "text/event-stream", text.replace('"toolu_', f'"toolu_{len(request["messages"])}_')
