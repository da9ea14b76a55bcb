"""OpenAI's Responses API, without stored responses."""
import json
from collections.abc import Iterator

from .catalogue import TIER_FACTORS, Model
from .wire import Answer, Json, Part, Refusal, Request, Said, blocks_of, is_intact, require, sealed_thinking, text_of

VENDOR, MODEL_PREFIX, KEEP_ALIVE = "openai", "gpt-", "keepalive"
TOO_LONG = "Your input exceeds the context window of this model. Please adjust your input and try again."
ERRORS = {"invalid": (400, "invalid_request_error", None), "context full": (400, "invalid_request_error", "context_length_exceeded"),
          "no credit": (429, "insufficient_quota", "insufficient_quota"), "no model": (404, "invalid_request_error", "model_not_found"),
          "rate limit": (429, "tokens", "rate_limit_exceeded"), "overload": (503, "server_error", "server_is_overloaded")}
CACHE_S, MIN_OUTPUT_LIMIT = 1800, 16
CALLS = {"function_call": "arguments", "custom_tool_call": "input"}


def check_conversation(items: list[Json]) -> None:
    require(items, "input: at least one item is required")
    awaited: set[str] = set()
    called: set[str] = set()
    for item in items:
        kind = item.get("type", "message")
        if kind in CALLS:
            awaited.add(item["call_id"])
            called.add(item["call_id"])
        elif kind.removesuffix("_output") in CALLS:
            require(item["call_id"] in called, f"No tool call found for function call output with call_id {item['call_id']}.")
            awaited.discard(item["call_id"])
        elif kind == "reasoning":
            require(is_intact(item.get("encrypted_content") or ""), "The encrypted content could not be verified.")
        elif kind == "message":
            require(item["role"] in ("user", "assistant", "developer", "system"), f"Invalid value: '{item['role']}'.")
    require(not awaited, f"No tool output found for function call {', '.join(sorted(awaited))}.")


def parts_of(body: Json, items: list[Json], model: Model) -> list[Part]:
    """The last item is an implicit breakpoint."""
    implicit_s = 0 if body.get("prompt_cache_options", {}).get("mode") == "explicit" else CACHE_S
    instructions = Part.of("instructions", {"text": body.get("instructions")}, implicit_s, is_billed=bool(body.get("instructions")))
    instructions.is_cacheable = model.caches_instructions
    parts = [*(Part.of(name, {name: body.get(name)}, is_billed=False) for name in ("model", "prompt_cache_key", "reasoning")),
             *(Part.of(f"tools.{tool.get('name', tool['type'])}", tool) for tool in body.get("tools", []) if not tool.get("defer_loading")), instructions]
    for at, item in enumerate(items):
        blocks = blocks_of(item.get("content")) or [{name: value for name, value in item.items() if name not in ("id", "status")}]
        parts += [Part.of(f"input.{at}", block, CACHE_S * ("prompt_cache_breakpoint" in block)) for block in blocks]
    parts[-1].cache_s = parts[-1].cache_s or implicit_s
    for part in parts:
        part.is_looked_up = True
    return parts


def tool_names(holder: Json) -> Iterator[str]:
    """A request, an item and a namespace can each hold tools."""
    for tool in holder.get("tools", []):
        yield from tool_names(tool) if "tools" in tool else [tool.get("name", tool["type"])]


def said_in(item: Json) -> Said:
    kind = item.get("type", "message")
    if kind in CALLS:
        return Said(True, item[CALLS[kind]], item["call_id"])
    if kind == "compaction":
        return Said(True, item["encrypted_content"])
    return Said(item.get("role") == "assistant" or kind == "reasoning", text_of(item.get("content") or item.get("output")))


def read(body: Json, model: Model) -> Request:
    items: list[Json] = [{"role": "user", "content": body["input"]}] if isinstance(body["input"], str) else body["input"]
    limit = body.get("max_output_tokens")
    require(limit is None or MIN_OUTPUT_LIMIT <= limit <= model.output_tokens,
            f"Invalid 'max_output_tokens': expected a value from {MIN_OUTPUT_LIMIT} to {model.output_tokens}, but got {limit} instead.")
    require(body.get("service_tier") in (None, "auto", *TIER_FACTORS), "Invalid value for 'service_tier'.")
    require(not body.get("previous_response_id"), "Previous response not found.")
    check_conversation(items)
    return Request(parts_of(body, items, model), list(map(said_in, items)), tuple(name for holder in (body, *items) for name in tool_names(holder)), limit,
                   (body.get("reasoning") or {}).get("effort"), body.get("tool_choice") != "none", items[-1].get("type") == "compaction_trigger")


def whole(answer: Answer) -> Json:
    usage, status = answer.usage, "incomplete" if answer.cut_by else "completed"
    output: list[Json] = []
    if usage.thinking:
        output.append({"type": "reasoning", "id": f"rs_{answer.id}", "summary": [], "encrypted_content": sealed_thinking(usage.thinking)})
    if answer.is_compaction:
        output.append({"type": "compaction", "id": f"cmp_{answer.id}", "encrypted_content": answer.text})
    elif answer.text:
        output.append({"type": "message", "id": f"msg_{answer.id}", "role": "assistant", "status": status,
                       "content": [{"type": "output_text", "text": answer.text, "annotations": []}]})
    for at, (name, arguments) in enumerate(answer.calls):
        kind, prefix, text = ("custom_tool_call", "ctc", arguments) if isinstance(arguments, str) else ("function_call", "fc", json.dumps(arguments))
        output.append({"type": kind, "id": f"{prefix}_{answer.id}_{at}", "call_id": f"call_{answer.id}_{at}", "name": name, "status": status,
                       CALLS[kind]: text[:len(text) // 2] if answer.cut_by else text})
    return {"id": f"resp_{answer.id}", "object": "response", "model": answer.model, "status": status, "service_tier": answer.tier, "output": output,
            "incomplete_details": {"reason": "max_output_tokens"} if answer.cut_by else None,
            "usage": {"input_tokens": usage.input, "input_tokens_details": {"cached_tokens": usage.read, "cache_write_tokens": usage.written},
                      "output_tokens": usage.output, "output_tokens_details": {"reasoning_tokens": usage.thinking},
                      "total_tokens": usage.input + usage.output}}


def unfinished(answer: Answer, status: str) -> Json:
    return {"id": f"resp_{answer.id}", "object": "response", "model": answer.model, "status": status, "output": [], "usage": None}


def events(answer: Answer) -> Iterator[Json]:
    response = whole(answer)
    yield {"type": "response.created", "response": unfinished(answer, "in_progress")}
    for index, item in enumerate(response["output"]):
        added, place = {"type": "response.output_item.added", "output_index": index}, {"output_index": index, "item_id": item["id"]}
        if member := CALLS.get(item["type"]):
            yield {**added, "item": {**item, "status": "in_progress", member: ""}}
            yield {"type": f"response.{item['type']}_{member}.delta", **place, "delta": item[member]}
        elif item["type"] == "message":
            yield {**added, "item": {**item, "status": "in_progress", "content": []}}
            yield {"type": "response.content_part.added", **place, "content_index": 0, "part": {**item["content"][0], "text": ""}}
            yield {"type": "response.output_text.delta", **place, "content_index": 0, "delta": answer.text}
        else:
            yield {**added, "item": {**item, "encrypted_content": ""}}
        yield {"type": "response.output_item.done", "output_index": index, "item": item}
    yield {"type": f"response.{response['status']}", "response": response}


def broken(answer: Answer) -> Json:
    return {"type": "response.failed", "response": {**unfinished(answer, "failed"), "error": {"code": "server_error", "message": "The server had an error."}}}


def error(refusal: Refusal) -> tuple[int, Json]:
    status, kind, code = ERRORS[refusal.reason]
    return status, {"error": {"type": kind, "code": code, "param": None, "message": str(refusal)}}
