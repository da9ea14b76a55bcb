"""Anthropic's Messages API."""
import itertools
import json
from collections.abc import Iterator

from .cache import HOUR_S
from .catalogue import Model
from .wire import Answer, Json, Part, Refusal, Request, Said, blocks_of, is_intact, require, sealed_thinking, text_of

VENDOR, MODEL_PREFIX, KEEP_ALIVE = "anthropic", "claude-", "ping"
TOO_LONG = "prompt is too long: {tokens} tokens > {limit} maximum"
ERRORS = {"invalid": (400, "invalid_request_error"), "context full": (400, "invalid_request_error"), "no credit": (400, "invalid_request_error"),
          "no model": (404, "not_found_error"), "rate limit": (429, "rate_limit_error"), "overload": (529, "overloaded_error")}
CACHE_S, MAX_BREAKPOINTS, LOOKBACK = 300, 4, 20


def check_settings(body: Json, model: Model) -> None:
    limit, thinking = body["max_tokens"], body.get("thinking") or {}
    require(isinstance(limit, int) and limit >= 0, "max_tokens: must be an integer of at least 0")
    require(limit <= model.output_tokens,
            f"max_tokens: {limit} > {model.output_tokens}, which is the maximum allowed number of output tokens for {body['model']}")
    if thinking.get("type") == "enabled":
        require(1024 <= thinking["budget_tokens"] < limit, "`max_tokens` must be greater than `thinking.budget_tokens`, which is at least 1024")
    needs_output = (body.get("stream") or body.get("compaction") or body.get("output_config", {}).get("format")
                    or body.get("tool_choice", {}).get("type") in ("any", "tool"))
    require(limit or not needs_output, "max_tokens: 0 cannot be used with streaming, compaction, structured output or a forced tool")
    names = [tool["name"] for tool in body.get("tools", [])]
    require(len(names) == len(set(names)), "tools: Tool names must be unique.")


def check_conversation(messages: list[Json]) -> None:
    require(messages and messages[-1]["role"] != "assistant", "messages: the conversation must end with a user message")
    awaited: list[str] = []
    used: list[str] = []
    for role, group in itertools.groupby((one for one in messages if one["role"] != "system"), lambda one: one["role"]):
        contents = [blocks_of(message["content"]) for message in group]
        require(role in ("user", "assistant") and all(contents), "messages: each must have a known role and non-empty content")
        blocks = list(itertools.chain(*contents))
        results = [block["tool_use_id"] for block in blocks if block["type"] == "tool_result"]
        require(sorted(results) == sorted(awaited) and all(block["type"] == "tool_result" for block in blocks[:len(results)]),
                f"messages: each `tool_use` needs one `tool_result` immediately after: expected {awaited}, found {results}")
        awaited = [block["id"] for block in blocks if block["type"] == "tool_use"]
        used += awaited
        for block in blocks:
            require(block["type"] != "text" or block["text"].strip(), "messages: text content blocks must be non-empty")
            require(block["type"] != "tool_use" or isinstance(block["input"], dict), "messages: tool_use.input must be an object")
            require(block["type"] != "thinking" or is_intact(block["signature"]), "messages: Invalid `signature` in `thinking` block")
    require(len(used) == len(set(used)), "messages: `tool_use` ids must be unique")


def cache_s(block: Json) -> int:
    return 0 if not block.get("cache_control") else HOUR_S if block["cache_control"].get("ttl") == "1h" else CACHE_S


def parts_of(body: Json) -> list[Part]:
    """A change of the settings keeps the cache of tools and system prompt, and loses that of the messages."""
    settings = {"tool_choice": body.get("tool_choice", {"type": "auto"}), "thinking": body.get("thinking"),
                "effort": body.get("output_config", {}).get("effort")}
    placed = [("model", {"model": body["model"]}),
              *((f"tools.{tool['name']}", tool) for tool in body.get("tools", []) if not tool.get("defer_loading")),
              *(("system", block) for block in blocks_of(body.get("system")) if not block["text"].startswith("x-anthropic-billing-header")),
              ("settings", settings),
              *((f"messages.{at}", block) for at, message in enumerate(body["messages"]) for block in blocks_of(message["content"]))]
    parts = [Part.of(place, block, cache_s(block), is_billed=place not in ("model", "settings")) for place, block in placed]
    parts[-1].cache_s = parts[-1].cache_s or cache_s(body)
    lifetimes = [part.cache_s for part in parts if part.cache_s]
    require(len(lifetimes) <= MAX_BREAKPOINTS, f"A maximum of {MAX_BREAKPOINTS} blocks with cache_control may be provided.")
    require(lifetimes == sorted(lifetimes, reverse=True), "a ttl='1h' cache_control block must not come after a ttl='5m' one")
    reach, later_type = 0, None
    for part, (_, block) in zip(reversed(parts), reversed(placed)):
        is_same_position = block.get("type") == later_type and later_type in ("tool_use", "tool_result")
        reach = LOOKBACK if part.cache_s else reach - (not is_same_position)
        part.is_looked_up, later_type = reach > 0, block.get("type")
    return parts


def read(body: Json, model: Model) -> Request:
    check_settings(body, model)
    check_conversation(body["messages"])
    history = [Said(True, json.dumps(block["input"]), block["id"]) if block["type"] == "tool_use" else Said(message["role"] == "assistant", text_of([block]))
               for message in body["messages"] for block in blocks_of(message["content"])]
    return Request(parts_of(body), history, tuple(tool["name"] for tool in body.get("tools", [])), body["max_tokens"],
                   body.get("output_config", {}).get("effort"), body.get("tool_choice", {}).get("type") != "none")


def whole(answer: Answer) -> Json:
    usage = answer.usage
    content: list[Json] = [{"type": "thinking", "thinking": "", "signature": sealed_thinking(usage.thinking)}] if usage.thinking else []
    content += [{"type": "text", "text": answer.text}] if answer.text else []
    content += [{"type": "tool_use", "id": f"toolu_{answer.id}_{at}", "name": name, "input": {} if answer.cut_by else arguments}
                for at, (name, arguments) in enumerate(answer.calls)]
    stop = {"limit": "max_tokens", "context": "model_context_window_exceeded", "": "tool_use" if answer.calls else "end_turn"}[answer.cut_by]
    return {"id": f"msg_{answer.id}", "type": "message", "role": "assistant", "model": answer.model, "content": content, "stop_reason": stop,
            "stop_sequence": None,
            "usage": {"input_tokens": usage.plain, "cache_creation_input_tokens": usage.written, "cache_read_input_tokens": usage.read,
                      "cache_creation": {"ephemeral_5m_input_tokens": usage.written - usage.written_for_hour,
                                         "ephemeral_1h_input_tokens": usage.written_for_hour},
                      "output_tokens": usage.output, "service_tier": "standard"}}


def events(answer: Answer) -> Iterator[Json]:
    message, inputs = whole(answer), (json.dumps(arguments) for _, arguments in answer.calls)
    yield {"type": "message_start", "message": {**message, "content": [], "stop_reason": None, "usage": {**message["usage"], "output_tokens": 1}}}
    for index, block in enumerate(message["content"]):
        if block["type"] == "tool_use":
            text = next(inputs)
            start, delta = {**block, "input": {}}, {"type": "input_json_delta", "partial_json": text[:len(text) // 2] if answer.cut_by else text}
        else:
            member = "text" if block["type"] == "text" else "signature"
            start, delta = {**block, member: ""}, {"type": f"{member}_delta", member: block[member]}
        yield {"type": "content_block_start", "index": index, "content_block": start}
        yield {"type": "content_block_delta", "index": index, "delta": delta}
        yield {"type": "content_block_stop", "index": index}
    yield {"type": "message_delta", "delta": {"stop_reason": message["stop_reason"], "stop_sequence": None}, "usage": {"output_tokens": answer.usage.output}}
    yield {"type": "message_stop"}


def broken(answer: Answer) -> Json:
    return error(Refusal("overload", "Overloaded"))[1]


def error(refusal: Refusal) -> tuple[int, Json]:
    status, kind = ERRORS[refusal.reason]
    return status, {"type": "error", "error": {"type": kind, "message": str(refusal)}}
