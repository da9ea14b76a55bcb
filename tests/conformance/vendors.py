"""Stand-ins for vendors of models that refuse what their vendors refuse: members that they do not know, orders of turns, and
above all calls of tools and thoughts that come back without what was sealed into them. Written from the vendors' public pages
and the error texts that people report (docs/formats/traits.md names them); they share nothing with the sources of ez.

Each vendor plays a script: the next step follows from how many results of tools the conversation has. A call is known by its id,
and its seal follows from the id, so that a seal which is missing, damaged or another vendor's is told at once.
"""
import base64
import hashlib
import json
import re
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

SKIP = "skip_thought_signature_validator"  # Google's word for calls of another model


class Refused(Exception):
    def __init__(self, message: str, status: int = 400):
        super().__init__(message)
        self.status = status


def need(condition, message: str, status: int = 400):
    if not condition:
        raise Refused(message, status)


def seal(vendor: str, ident: str) -> str:
    return base64.b64encode(hashlib.sha256(f"{vendor} sealed {ident}".encode()).digest()).decode()


def image_bytes(media_type: str, data: str) -> bytes:
    picture = base64.b64decode(data, validate=True)
    starts = {"image/png": b"\x89PNG", "image/jpeg": b"\xff\xd8", "image/gif": b"GIF8", "image/webp": b"RIFF"}
    need(media_type in starts and picture.startswith(starts[media_type]), f"Image does not match the provided media type {media_type}")
    need(len(data) <= 5 * 1024 * 1024, "image exceeds 5 MB maximum")
    need(media_type != "image/png" or picture[-8:-4] == b"IEND", "Could not process image")
    return picture


def image_of_url(url: str) -> bytes:
    head, _, data = url.partition(";base64,")
    need(head.startswith("data:"), "Invalid image URL")
    return image_bytes(head.removeprefix("data:"), data)


class Vendor:
    """`step(n)` gives the step after n results: (text, [(tool, arguments)])."""

    name = dialect = model = ""

    def __init__(self, step):
        self.step = step
        self.issued: set[str] = set()  # ids of the calls that it made
        self.seen: list[dict] = []
        self.lock = threading.Lock()

    def images(self, body: dict) -> list[bytes]:
        """Those of a request, in order; refuses what stands where the vendor takes none."""
        raise NotImplementedError

    def made(self, ident: str) -> bool:
        with self.lock:
            return ident in self.issued

    def calls(self, results: int) -> tuple[str, list]:
        text, steps = self.step(results)
        calls = [(self.ident(results, place), tool, arguments) for place, (tool, arguments) in enumerate(steps)]
        with self.lock:
            self.issued.update(ident for ident, _, _ in calls)
        return text, calls

    def ident(self, results: int, place: int) -> str:
        return f"{self.name}_{results}_{place}"

    def error(self, refused: Refused) -> dict:
        return {"error": {"message": str(refused), "type": "invalid_request_error", "param": None, "code": None}}


class Anthropic(Vendor):
    name, dialect, model = "anthropic", "anthropic-messages", "claude-opus-5-5"
    KNOWN = {"model", "max_tokens", "messages", "system", "tools", "tool_choice", "stop_sequences", "stream", "metadata", "thinking",
             "output_config", "service_tier", "context_management", "cache_control"}

    def images(self, body: dict) -> list[bytes]:
        found = []
        for message in body["messages"]:
            for outer in message["content"] if isinstance(message["content"], list) else []:
                for block in outer["content"] if isinstance(outer.get("content"), list) else [outer]:
                    need(block["type"] in ("text", "image", "thinking", "tool_use", "tool_result"), f"Input tag '{block['type']}' does not match")
                    if block["type"] == "image":
                        need(message["role"] == "user" and set(block) <= {"type", "source", "cache_control"}, "image: Extra inputs are not permitted")
                        found.append(image_bytes(block["source"]["media_type"], block["source"]["data"]))
        return found

    def check(self, body: dict) -> int:
        for member in body:
            need(member not in ("temperature", "top_p", "top_k"), f"`{member}` is deprecated for this model.")
            need(member in self.KNOWN, f"{member}: Extra inputs are not permitted")
        need(0 < body.get("max_tokens", 0) <= 128000, "max_tokens")
        need(body.get("tool_choice", {}).get("type", "auto") in ("auto", "none"),
             'tool_choice: type "tool" and "any" are not supported for this model.')
        need(body.get("thinking", {}).get("type", "adaptive") == "adaptive", "thinking.type: only adaptive is supported for this model")
        results, last = 0, None
        for place, message in enumerate(body["messages"]):
            need(message["role"] != last, "roles must alternate")
            last = message["role"]
            blocks = message["content"] if isinstance(message["content"], list) else [{"type": "text", "text": message["content"]}]
            thought = None
            for at, block in enumerate(blocks):
                where = f"messages.{place}.content.{at}"
                if block["type"] == "thinking":
                    need(block["signature"] in (seal(self.name, ident) for ident in self.issued),
                         f"{where}: Invalid `signature` in `thinking` block")
                    thought = block["signature"]
                elif block["type"] == "tool_use":
                    need(re.fullmatch(r"[a-zA-Z0-9_-]{1,64}", block["id"]), f"{where}.id")
                    if self.made(block["id"]) and block["id"].endswith("_0"):
                        need(thought == seal(self.name, block["id"]), f"{where}: Expected `thinking`, but found `tool_use`")
                elif block["type"] == "tool_result":
                    results += 1
        return results

    def answer(self, body: dict, results: int) -> tuple[list, dict]:
        text, calls = self.calls(results)
        blocks = [{"type": "thinking", "thinking": "", "signature": seal(self.name, calls[0][0])}] if calls else []
        blocks += [{"type": "text", "text": text}] if text else []
        blocks += [{"type": "tool_use", "id": ident, "name": tool, "input": arguments} for ident, tool, arguments in calls]
        usage = {"input_tokens": 100, "output_tokens": 20}
        whole = {"id": "msg_1", "type": "message", "role": "assistant", "model": self.model, "content": blocks, "usage": usage,
                 "stop_reason": "tool_use" if calls else "end_turn", "stop_sequence": None}
        events = [{"type": "message_start", "message": {**whole, "content": [], "stop_reason": None}}]
        for index, block in enumerate(blocks):
            empty = {"thinking": {"thinking": "", "signature": ""}, "text": {"text": ""}, "tool_use": {"input": {}}}[block["type"]]
            delta = {"thinking": lambda b: {"type": "signature_delta", "signature": b["signature"]},
                     "text": lambda b: {"type": "text_delta", "text": b["text"]},
                     "tool_use": lambda b: {"type": "input_json_delta", "partial_json": json.dumps(b["input"])}}[block["type"]](block)
            events += [{"type": "content_block_start", "index": index, "content_block": {**block, **empty}},
                       {"type": "content_block_delta", "index": index, "delta": delta},
                       {"type": "content_block_stop", "index": index}]
        events += [{"type": "message_delta", "delta": {"stop_reason": whole["stop_reason"], "stop_sequence": None}, "usage": usage},
                   {"type": "message_stop"}]
        return events, whole

    def error(self, refused: Refused) -> dict:
        return {"type": "error", "error": {"type": "invalid_request_error", "message": str(refused)}}


class OpenAi(Vendor):
    """Its reasoning models: tools only in Responses, and each call with the reasoning that led to it."""

    name, dialect, model = "openai", "openai-chat, openai-responses", "gpt-5.6-terra"
    KNOWN = {"model", "input", "instructions", "max_output_tokens", "tools", "tool_choice", "parallel_tool_calls", "stream", "store",
             "text", "reasoning", "include", "metadata", "prompt_cache_key", "service_tier", "safety_identifier", "user",
             "client_metadata"}

    def images(self, body: dict) -> list[bytes]:
        found = []
        for item in body["input"] if isinstance(body.get("input"), list) else []:
            parts = item.get("output", item.get("content"))
            for part in parts if isinstance(parts, list) else []:
                need(part["type"] in ("input_text", "input_image", "output_text"), f"Invalid value: '{part['type']}'.")
                if part["type"] == "input_image":
                    need(item.get("role") != "assistant" and isinstance(part["image_url"], str), "Invalid type for 'image_url'")
                    found.append(image_of_url(part["image_url"]))
        return found

    def check(self, body: dict) -> int:
        need("input" in body, f"Function tools with reasoning_effort are not supported for {self.model} in /v1/chat/completions. To use "
             "function tools, use /v1/responses or set reasoning_effort to 'none'.")
        for member in body:
            need(member in self.KNOWN, f"Unsupported parameter: '{member}' is not supported with this model.")
        need(body.get("store") is False and "reasoning.encrypted_content" in body.get("include", []), "the test wants sealed reasoning")
        results, reasoning = 0, None
        items = body["input"] if isinstance(body["input"], list) else []
        for item in items:
            kind = item.get("type", "message")
            if kind == "reasoning":
                reasoning = item
                ident = item["id"].removeprefix("rs_")
                need(self.made(ident) and item.get("encrypted_content") == seal(self.name, ident),
                     f"The encrypted content for item {item['id']} could not be verified.")
            elif kind == "function_call":
                ident = item["call_id"]
                if self.made(ident) and ident.endswith("_0"):
                    need(reasoning and reasoning["id"] == "rs_" + ident,
                         f"Item '{ident}' of type 'function_call' was provided without its required 'reasoning' item")
            elif kind == "function_call_output":
                results += 1
        return results

    def answer(self, body: dict, results: int) -> tuple[list, dict]:
        text, calls = self.calls(results)
        items = [{"type": "reasoning", "id": "rs_" + calls[0][0], "summary": [], "encrypted_content": seal(self.name, calls[0][0])}] \
            if calls else []
        if text:
            items.append({"type": "message", "id": "msg_1", "role": "assistant", "status": "completed",
                          "content": [{"type": "output_text", "text": text, "annotations": []}]})
        items += [{"type": "function_call", "id": "fc_" + ident, "call_id": ident, "name": tool, "arguments": json.dumps(arguments),
                   "status": "completed"} for ident, tool, arguments in calls]
        whole = {"id": "resp_1", "object": "response", "created_at": 1, "model": self.model, "status": "completed", "output": items,
                 "usage": {"input_tokens": 100, "output_tokens": 20, "total_tokens": 120}}
        events = [{"type": "response.created", "response": {**whole, "status": "in_progress", "output": []}}]
        # The items begin before the ones in front of them have ended.
        events += [{"type": "response.output_item.added", "output_index": index,
                    "item": {**item, **({"arguments": ""} if "arguments" in item else {})}} for index, item in enumerate(items)]
        for index, item in enumerate(items):
            if item["type"] == "message":
                events.append({"type": "response.output_text.delta", "output_index": index, "content_index": 0, "delta": text})
            if item["type"] == "function_call":
                events.append({"type": "response.function_call_arguments.delta", "output_index": index, "delta": item["arguments"]})
        events += [{"type": "response.output_item.done", "output_index": index, "item": item}
                   for index, item in reversed(list(enumerate(items)))]
        return [*events, {"type": "response.completed", "response": whole}], whole


class Chat(Vendor):
    """What the Chat servers have in common; `kept` and `missing` say what each wants back."""

    dialect = "openai-chat"
    known = ("model messages max_tokens temperature top_p n stop stream stream_options tools tool_choice response_format "
             "reasoning_effort").split()
    message_members = "role content tool_calls tool_call_id refusal reasoning_content".split()
    reason = "tool_calls"

    against_images: tuple[str, int] | None = None  # the error of a model that sees none

    def images(self, body: dict) -> list[bytes]:
        found = []
        for message in body["messages"]:
            for part in message["content"] if isinstance(message.get("content"), list) else []:
                if part["type"] == "image_url":
                    if self.against_images:
                        raise Refused(*self.against_images)
                    need(message["role"] == "user", f"Image URLs are only allowed for messages with role 'user', but this message has role '{message['role']}'.")
                    found.append(image_of_url(part["image_url"]["url"]))
        return found

    def check_call(self, message: dict, call: dict, first: bool):
        """Refuses a call that lacks what was sent with it."""

    def of_call(self, ident: str) -> dict:
        return {}

    def of_message(self, ident: str) -> dict:
        return {}

    def check(self, body: dict) -> int:
        self.check_members([member for member in body if member not in self.known], body)
        results = 0
        for place, message in enumerate(body["messages"]):
            need(not set(message) - set(self.message_members), f"messages[{place}]: {sorted(message)}", 422)
            need(message["role"] in ("system", "user", "assistant", "tool"), f"role {message['role']}")
            need(place == 0 or message["role"] != "system" or self.late_system, "System message must be at the beginning.")
            results += message["role"] == "tool"
            for at, call in enumerate(message.get("tool_calls", [])):
                need(call["type"] == "function" and isinstance(json.loads(call["function"]["arguments"]), dict), "tool_calls")
                self.check_call(message, call, at == 0)
        return results

    late_system = True

    def check_members(self, unknown: list, body: dict):
        need(not unknown, f"unknown members {unknown}")

    def chunks(self, ident: str, place: int, tool: str, arguments: dict) -> list[dict]:
        return [{"index": place, "id": ident, "type": "function", "function": {"name": tool, "arguments": json.dumps(arguments)},
                 **self.of_call(ident)}]

    def answer(self, body: dict, results: int) -> tuple[list, dict]:
        text, calls = self.calls(results)
        more = self.of_message(calls[0][0]) if calls else {}
        reason = self.reason if calls else "stop"
        usage = {"prompt_tokens": 100, "completion_tokens": 20, "total_tokens": 120}
        base = {"id": "chatcmpl-1", "created": 1, "model": self.model}
        message = {"role": "assistant", "content": text or None, **more}
        if calls:
            message["tool_calls"] = [{"id": ident, "type": "function", "function": {"name": tool, "arguments": json.dumps(arguments)},
                                      **self.of_call(ident)} for ident, tool, arguments in calls]
        whole = {**base, "object": "chat.completion", "choices": [{"index": 0, "message": message, "finish_reason": reason}], "usage": usage}
        deltas = [{"role": "assistant", "content": text, **more}]
        deltas += [{"tool_calls": [piece]} for place, (ident, tool, arguments) in enumerate(calls)
                   for piece in self.chunks(ident, place, tool, arguments)]
        events = [{**base, "object": "chat.completion.chunk", "choices": [{"index": 0, "delta": delta, "finish_reason": end}]}
                  for delta, end in [*((delta, None) for delta in deltas), ({}, reason)]]
        return [*events, {**base, "object": "chat.completion.chunk", "choices": [], "usage": usage}, "[DONE]"], whole


class Gemini(Chat):
    name, model = "gemini", "gemini-3.8-flash"
    message_members = "role content tool_calls tool_call_id".split()
    known = [*Chat.known, "max_completion_tokens", "extra_body"]
    reason = "stop"  # also when tools are to be called

    def check_members(self, unknown: list, body: dict):
        need(not unknown, "\n".join(f'Invalid JSON payload received. Unknown name "{member}": Cannot find field.' for member in unknown))

    def of_call(self, ident: str) -> dict:  # only the first call of a step is signed
        return {"extra_content": {"google": {"thought_signature": seal(self.name, ident)}}} if ident.endswith("_0") else {}

    def check_call(self, message: dict, call: dict, first: bool):
        if not first:
            return
        wanted = seal(self.name, call["id"]) if self.made(call["id"]) else SKIP
        given = call.get("extra_content", {}).get("google", {}).get("thought_signature")
        need(given == wanted, f"Function call is missing a thought_signature in functionCall parts ({call['id']}: {given})")

    def error(self, refused: Refused):
        return [{"error": {"code": refused.status, "message": str(refused), "status": "INVALID_ARGUMENT"}}]


class Mistral(Chat):
    name, model = "mistral", "mistral-medium-latest"
    message_members = "role content tool_calls tool_call_id".split()
    known = ("model messages temperature top_p max_tokens stream stop random_seed response_format tools tool_choice presence_penalty "
             "frequency_penalty n parallel_tool_calls safe_prompt").split()

    def ident(self, results: int, place: int) -> str:
        return f"m{results:07}{place}"

    def check_members(self, unknown: list, body: dict):
        detail = [{"type": "extra_forbidden", "loc": ["body", member], "msg": "Extra inputs are not permitted"} for member in unknown]
        need(not unknown, json.dumps({"detail": detail}), 422)
        roles = [message["role"] for message in body["messages"]]
        for before, role in zip(roles, roles[1:]):
            need((before, role) != ("tool", "user"), "Unexpected role 'user' after role 'tool'")
        need(roles[-1] in ("user", "tool"), f"Expected last role User or Tool but got {roles[-1]}")

    def check_call(self, message: dict, call: dict, first: bool):
        need(re.fullmatch(r"[a-zA-Z0-9]{9}", call["id"]), f"Tool call id was {call['id']} but must be a-z, A-Z, 0-9, with a length of 9.")
        need(set(call) <= {"id", "type", "function", "index"}, "Extra inputs are not permitted", 422)


class DeepSeek(Chat):
    name, model = "deepseek", "deepseek-v4-pro"
    against_images = ("Failed to deserialize the JSON body into the target type: messages[1]: unknown variant `image_url`, expected `text`", 400)

    def of_message(self, ident: str) -> dict:
        return {"reasoning_content": "sealed " + seal(self.name, ident)}

    def check_members(self, unknown: list, body: dict):
        need(body.get("tool_choice", "auto") in ("auto", "none"), "Thinking mode does not support this tool_choice")

    def check_call(self, message: dict, call: dict, first: bool):
        given = message.get("reasoning_content")
        made = self.made(call["id"])
        need(given and (not made or given == "sealed " + seal(self.name, message["tool_calls"][0]["id"])),
             "The `reasoning_content` in the thinking mode must be passed back to the API.")


class OpenRouter(Chat):
    name, model = "openrouter", "z-ai/glm-5"
    against_images = ("No endpoints found that support image input", 404)
    known = [*Chat.known, "store", "prompt_cache_key", "parallel_tool_calls"]
    message_members = [*Chat.message_members, "reasoning_details"]

    def of_message(self, ident: str) -> dict:
        return {"reasoning_details": [{"type": "reasoning.encrypted", "data": seal(self.name, ident), "index": 0}]}

    def check_call(self, message: dict, call: dict, first: bool):
        if self.made(call["id"]):
            need(message.get("reasoning_details") == self.of_message(message["tool_calls"][0]["id"])["reasoning_details"],
                 "reasoning_details were changed")


class Local(Chat):
    """A compatible server that nobody knows: every call has index 0, arguments come behind an empty object, an answer that calls
    tools ends with "stop"."""

    name, model = "local", "qwen-coder"
    against_images = ("image input is not supported - hint: if this is unexpected, you may need to provide the mmproj", 500)
    message_members = [*Chat.message_members, "reasoning_details", "extra_content"]
    late_system = False
    reason = "stop"

    def check_members(self, unknown: list, body: dict):
        """It reads over what it does not know."""

    def chunks(self, ident: str, place: int, tool: str, arguments: dict) -> list[dict]:
        return [{"index": 0, "id": ident, "type": "function", "function": {"name": tool, "arguments": "{}"}},
                {"index": 0, "function": {"arguments": json.dumps(arguments)}}]


ALL = [Anthropic, OpenAi, Gemini, Mistral, DeepSeek, OpenRouter, Local]


class Vendors:
    """One server for all of them, each below its name. Serves until close()."""

    def __init__(self, step, kinds=None):
        vendors = self
        self.all = {kind.name: kind(step) for kind in kinds or ALL}

        class Handler(BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def do_POST(self):  # the name that http.server asks for
                body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                vendor = vendors.all[self.path.split("/")[1]]
                with vendor.lock:
                    vendor.seen.append(body)
                try:
                    vendor.images(body)
                    events, whole = vendor.answer(body, vendor.check(body))
                except Refused as refused:
                    return self.give(refused.status, "application/json", json.dumps(vendor.error(refused)))
                if not body.get("stream"):
                    return self.give(200, "application/json", json.dumps(whole))
                lines = [(event.get("type", "") if isinstance(event, dict) else "", event) for event in events]
                self.give(200, "text/event-stream", "".join(
                    (f"event: {name}\n" if name else "") + f"data: {event if isinstance(event, str) else json.dumps(event)}\n\n"
                    for name, event in lines))

            def give(self, status: int, kind: str, text: str):
                data = text.encode()
                self.send_response(status)
                self.send_header("Content-Type", kind)
                self.send_header("Content-Length", str(len(data)))
                self.end_headers()
                self.wfile.write(data)

            def log_message(self, *_):
                pass

        self.server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.server.daemon_threads = True
        threading.Thread(target=self.server.serve_forever, daemon=True).start()
        self.url = f"http://127.0.0.1:{self.server.server_address[1]}"

    def close(self):
        self.server.shutdown()
        self.server.server_close()

    def models_yaml(self) -> str:
        return "providers:\n" + "".join(
            f'  {vendor.name}: {{base_url: "{self.url}/{vendor.name}/v1", dialects: [{vendor.dialect}], free: true, '
            f'keys: [{{value: key-of-{vendor.name}}}]}}\n' for vendor in self.all.values())
