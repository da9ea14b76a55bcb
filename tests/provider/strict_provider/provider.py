"""The path of a call: check it, admit it, ask the script, bill it, deliver the answer."""
import contextlib
import json
import math
import re
import threading
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Self

from . import messages, responses, transport
from .cache import Cache
from .catalogue import MODELS, Model, Usage
from .conversations import Conversation, Conversations, last_text, purpose_of
from .rate import Limiter, Rates
from .script import Call, Fault, Move, Say, Script
from .transport import Http
from .wire import Answer, Dialect, Json, Refusal, Request, tokens_in

FIRST_TOKEN_S, TOKENS_PER_S = 2.5, 61  # fitted to 4,344 recorded calls
KEEP_ALIVE_S = 5
DIALECTS: dict[str, Dialect] = {"messages": messages, "responses": responses}


def seconds_for(usage: Usage) -> float:
    return FIRST_TOKEN_S + usage.output / TOKENS_PER_S


@dataclass
class Entry:
    """The record of a call. Fields that Call has too mean the same."""
    number: int
    at: float
    key: str
    model: str
    role: str = ""
    purpose: str = ""
    conversation: int = 0
    turn: int = 0
    effort: str | None = None
    tools: tuple[str, ...] = field(default=(), repr=False)
    output_limit: int = 0
    outcome: str = "pending"  # then "answered", "invalid", "no model" or the value of a Fault, whether the script or a limit caused it
    error: str = ""
    headers: dict[str, str] = field(default_factory=dict)  # of the answer
    tier: str = "default"
    usage: Usage = Usage()
    dollars: float = 0
    departure: str = ""  # where it does not extend its conversation's last request


@dataclass(eq=False)
class Provider:
    """Listens from its creation. Scripts run in the thread of their call without a lock, so they may block. Fields may be changed between calls."""
    script: Script
    aside: Script = field(default_factory=lambda: lambda _: Say("The work goes on."))  # for calls whose purpose is not "work"
    models: Mapping[str, Model] = field(default_factory=lambda: dict(MODELS))  # those that the account has
    rates: Rates = Rates()
    retry_after_s: int = 1  # of Fault.RATE_LIMIT
    tier: str = "default"  # served when a request names none
    separate_keys: bool = False  # each key has its own cache and rate limits
    delays: bool = False  # an answer takes seconds_for() its usage
    clock: Callable[[], float] = time.monotonic  # of caches and rate limits

    def __post_init__(self) -> None:
        self.entries: list[Entry] = []
        self.in_flight = self.most_in_flight = 0
        self.lock, self.closed = threading.Lock(), threading.Event()
        self.cache, self.conversations = Cache(), Conversations()
        self.limiters: dict[tuple[str, str, Rates], Limiter] = {}
        self.server = transport.listen(self.serve)
        self.url = f"http://127.0.0.1:{self.server.server_port}"

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        self.closed.set()
        self.server.shutdown()
        self.server.server_close()

    def configure(self, data: Path) -> None:
        """Points both vendors of that data directory here."""
        (data / "models.yaml").write_text(json.dumps({"providers": {one.VENDOR: {"base_url": f"{self.url}/v1"} for one in DIALECTS.values()}}))

    @property
    def bill(self) -> list[Entry]:
        return [entry for entry in self.entries if entry.dollars]

    @property
    def dollars(self) -> float:
        return sum(entry.dollars for entry in self.entries)

    @property
    def departures(self) -> list[str]:
        return [f"call {one.number} ({one.role}, turn {one.turn}, {one.purpose}) changes {one.departure}" for one in self.entries if one.departure]

    @property
    def invalid(self) -> list[str]:
        return [f"call {one.number}: {one.error}" for one in self.entries if one.outcome == "invalid"]

    def serve(self, http: Http, body: Json) -> None:
        """Answers a request whose body has been read, also one that came to another server."""
        api = http.path.partition("?")[0].rpartition("/")[2]
        if api not in DIALECTS:
            return transport.send_json(http, *self.list_models(api, messages if "anthropic-version" in http.headers else responses), {})
        with self.lock:
            self.in_flight += 1
            self.most_in_flight = max(self.most_in_flight, self.in_flight)
        try:
            entry, answer = self.take(api, body, http.headers.get("x-api-key") or http.headers.get("authorization", "").removeprefix("Bearer "))
            with contextlib.suppress(*transport.CLIENT_GONE):
                self.deliver(http, DIALECTS[api], entry, answer, bool(body.get("stream")))
        finally:
            with self.lock:
                self.in_flight -= 1

    def list_models(self, asked: str, dialect: Dialect) -> tuple[int, Json]:
        own = {name: {"id": name, "type": "model", "object": "model"} for name in self.models if name.startswith(dialect.MODEL_PREFIX)}
        if asked == "models":
            return 200, {"object": "list", "data": list(own.values()), "has_more": False}
        return (200, own[asked]) if asked in own else dialect.error(Refusal("no model", "Not found"))

    def take(self, api: str, body: Json, key: str = "") -> tuple[Entry, Answer | Refusal]:
        """A call without HTTP and without its delay. It is billed whether or not the answer reaches the caller."""
        with self.lock:
            entry = Entry(len(self.entries) + 1, self.clock(), key, re.sub(r"-\d{8}$", "", str(body.get("model"))))
            self.entries.append(entry)
        try:
            return entry, self.answer(DIALECTS[api], body, entry)
        except Refusal as refusal:
            entry.outcome, entry.error, entry.headers = refusal.reason, str(refusal), refusal.headers
            return entry, refusal

    def read(self, dialect: Dialect, body: Json, name: str) -> tuple[Model, Request]:
        try:
            if not body["model"].startswith(dialect.MODEL_PREFIX) or name not in self.models:
                raise Refusal("no model", f"model: {name} does not exist or you do not have access to it.")
            return self.models[name], dialect.read(body, self.models[name])
        except (KeyError, TypeError, AttributeError) as error:
            raise Refusal("invalid", f"A field is missing or has the wrong type: {error}") from error

    def answer(self, dialect: Dialect, body: Json, entry: Entry) -> Answer:
        model, request = self.read(dialect, body, entry.model)
        account = entry.key if self.separate_keys else ""
        with self.lock:
            now = self.clock()
            conversation, call = self.identify(request, body, model, entry)
            usage, cached = self.cache.quote(account, request.parts, model.min_cached_tokens, now, now + FIRST_TOKEN_S * self.delays)
            if usage.input > model.context_tokens:
                raise Refusal("context full", dialect.TOO_LONG.format(tokens=usage.input, limit=model.context_tokens))
            limiter = self.limiters.setdefault((account, entry.model, self.rates), Limiter(dialect.VENDOR, self.rates, now))
            limiter.admit(usage, request.output_limit or 0, now)
        chosen = (self.script if call.purpose == "work" else self.aside)(call)
        move = self.move_for(chosen, call, dialect, usage) if isinstance(chosen, Fault) else chosen
        tier = self.tier if body.get("service_tier") in (None, "auto") else body["service_tier"]
        answer = Answer("", body["model"], tier if tier in model.tiers else "default", usage, *move.content(call),
                        is_compaction=request.asks_for_compaction)
        fit(answer, move, call.output_limit, model.context_tokens - usage.input)
        outcome = chosen.value if isinstance(chosen, Fault) else "cut" if answer.cut_by and call.output_limit else "answered"
        with self.lock:
            self.cache.prefixes.update(cached)
            limiter.count_output(answer.usage.output)
            entry.usage, entry.tier, entry.headers = answer.usage, answer.tier, limiter.headers()
            entry.departure = conversation.departure(request.parts)
            entry.dollars, entry.outcome = model.dollars(answer.usage, answer.tier), outcome
            conversation.record(call, request.parts, answer, is_whole=outcome == "answered")
        return answer

    def identify(self, request: Request, body: Json, model: Model, entry: Entry) -> tuple[Conversation, Call]:
        entry.purpose, entry.effort, entry.tools = purpose_of(request), request.effort, request.tools
        conversation, entry.turn = self.conversations.find(request.history, entry.purpose)
        entry.role, entry.conversation = conversation.role, conversation.number
        entry.output_limit = model.output_tokens if request.output_limit is None else request.output_limit
        return conversation, Call(
            entry.number, entry.role, entry.purpose, entry.conversation, entry.turn, entry.model, entry.effort, entry.key, entry.tools,
            request.may_use_tools, entry.output_limit, conversation.first_text, last_text(request.history),
            "\n".join(said.text for said in request.history), body)

    def move_for(self, fault: Fault, call: Call, dialect: Dialect, usage: Usage) -> Move:
        """Raises the faults that are not billed."""
        match fault:
            case Fault.CUT:
                return Say("The next step is a long one, and it begins like this.", tokens=call.output_limit + 1)
            case Fault.RESET_IN_ANSWER:
                return Say("", tokens=1)
            case Fault.BROKEN_STREAM if call.body.get("stream"):
                return Say("", tokens=1)
            case Fault.BROKEN_STREAM | Fault.OVERLOAD:
                raise Refusal("overload", "Overloaded")
            case Fault.RATE_LIMIT:
                raise Refusal(fault.value, "This request would exceed your rate limit.", {"retry-after": str(self.retry_after_s)})
            case Fault.CONTEXT_FULL:
                raise Refusal(fault.value, dialect.TOO_LONG.format(tokens=usage.input, limit=usage.input - 1))
            case Fault.NO_CREDIT:
                raise Refusal(fault.value, "Your credit balance is too low to access the API.")
            case Fault.RESET:
                raise Refusal(fault.value, "")

    def deliver(self, http: Http, dialect: Dialect, entry: Entry, answer: Answer | Refusal, streams: bool) -> None:
        if entry.outcome == Fault.RESET.value or (entry.outcome == Fault.RESET_IN_ANSWER.value and not streams):
            return transport.reset(http)
        if isinstance(answer, Refusal):
            return transport.send_json(http, *dialect.error(answer), entry.headers)
        self.closed.wait(self.delays * (FIRST_TOKEN_S if streams else seconds_for(answer.usage)))
        if not streams:
            return transport.send_json(http, 200, dialect.whole(answer), entry.headers)
        first, *rest = dialect.events(answer)
        transport.begin_stream(http, entry.headers)
        transport.send_events(http, first)
        writing_s = self.delays * answer.usage.output / TOKENS_PER_S
        for passed_s in range(0, math.ceil(writing_s), KEEP_ALIVE_S):
            self.closed.wait(min(KEEP_ALIVE_S, writing_s - passed_s))
            transport.send_events(http, {"type": dialect.KEEP_ALIVE})
        if entry.outcome == Fault.RESET_IN_ANSWER.value:
            return transport.reset(http)
        transport.send_events(http, *([dialect.broken(answer)] if entry.outcome == Fault.BROKEN_STREAM.value else rest), is_last=True)


def fit(answer: Answer, move: Move, output_limit: int, free_context: int) -> None:
    """Counts the output, and cuts it where a limit ends it. Thinking comes first; a cut tool call has incomplete arguments."""
    visible = max(1, tokens_in([answer.text, answer.calls])) if move.tokens is None else move.tokens
    allowed = min(output_limit, free_context)
    answer.usage = replace(answer.usage, output=min(move.thinking + visible, allowed), thinking=min(move.thinking, allowed))
    if move.thinking + visible > allowed:
        answer.cut_by = "limit" if allowed == output_limit else "context"
        answer.text, answer.calls = (answer.text[:len(answer.text) // 2], answer.calls[:1]) if allowed > move.thinking else ("", [])
