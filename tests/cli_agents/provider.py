"""A provider of models for the tests of command-line agents: a real HTTP server that streams hand-written replies as Anthropic
Messages, OpenAI Responses and OpenAI Chat Completions. It reads requests as strictly as its vendors, with the readers of
tests/conformance/upstream.py, and answers what it would refuse with 400; `refused` keeps why. The replies follow from the request:

- the conversation is offered one of the tools of the agent under test (`tools`): first a call that writes the file, then one that
  looks at it, then a text that ends the turn;
- the reviewer of a job finds nothing;
- everything else, side calls for a title for example: a short text.

The first time it writes the wrong word, after a failed check the right one.
"""
import json
import re
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "conformance"))
from upstream import (Refused, anthropic_answer, anthropic_events, chat_chunks, read_anthropic, read_chat,  # noqa: E402
                      read_responses, responses_events)

SECRET = "sk-this-is-the-providers-key"
REVIEWER = "Review a change that somebody else has made, by running it"
SHELLS = ("run_command", "Bash", "bash", "exec_command", "shell_command", "run_shell_command")
PRICES = {"dated": "2026-11-26", "models": [
    {"provider": "one", "model": "scripted-1", "input": 1_000_000, "output": 10_000_000, "cache_read": 100_000,
     "max_output_tokens": 64000}]}
MODELS = """
providers:
  one: {base_url: "%s/v1", dialects: [%s], models: ["scripted-*"], keys: [{env: EZ_TEST_KEY}]}
prices: prices.json
"""


def arguments_of(schema: dict, command: str, content: str) -> dict:
    """What a tool with that input gets to write the file, or to look at it when there is no content: by a command where it takes
    one, by a path and a text otherwise."""
    values = {"command": command, "cmd": command, "description": "the greeting", "content": content, "file_text": content,
              **{name: "/workspace/greeting.txt" for name in ("file_path", "filePath", "absolute_path", "path")}}
    members = schema.get("properties", {})
    wanted = [name for name in members if name in values and (name in schema.get("required", []) or name in ("command", "cmd"))]
    return {name: ["bash", "-lc", command] if members[name].get("type") == "array" else values[name] for name in wanted}


# What the vendors take besides what upstream.py knows of them; each was seen in a request of the vendor's own client.
TAKEN = {"context_management", "defer_loading", "client_metadata", "prompt_cache_key", "frequency_penalty", "presence_penalty"}


def with_joined_reminders(messages: list[dict]) -> list[dict]:
    """Claude Code announces an attached file in a user turn of its own. Anthropic combines consecutive turns of one role."""
    out: list[dict] = []
    for message in messages:
        follows_text = out and out[-1]["role"] == message["role"] == "user" and isinstance(out[-1]["content"], str)
        if follows_text and isinstance(message["content"], list):
            out[-1] = {**message, "content": [{"type": "text", "text": out[-1]["content"]}, *message["content"]]}
        else:
            out.append(message)
    return out


def as_published(value):
    """The request without such members, turns of the role `system` among the messages, and tools that only the vendor runs."""
    if isinstance(value, list):
        return [as_published(item) for item in value]
    if not isinstance(value, dict):
        return value
    out = {name: as_published(inner) for name, inner in value.items() if name not in TAKEN}
    if "messages" in out:
        out["messages"] = [message for message in out["messages"] if message["role"] != "system" or "system" not in out]
        if "system" in out:
            out["messages"] = with_joined_reminders(out["messages"])
    if "input" in out:
        out["tools"] = [tool for tool in out.get("tools", []) if tool["type"] == "function"]
    return out


class Provider:
    """Serves until close(). `seen` has each request as (path, headers, body)."""

    def __init__(self, tools: list[tuple[str, str]], unknown: tuple[str, ...] = (), address: str = "127.0.0.1"):
        """`tools`: (the one that writes, the one that looks) by name; the first pair that is offered is used. `unknown`: members that
        it refuses by name, as an older server does; such requests are in `turned_away` alone."""
        provider = self
        self.refused: list[str] = []
        self.turned_away: list[str] = []
        self.tools = tools
        self.lock = threading.Lock()
        self.seen: list[tuple[str, dict, dict]] = []

        class Handler(BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def do_POST(self):  # the name that http.server asks for
                body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                headers = {name.lower(): value for name, value in self.headers.items()}
                for name in unknown:
                    if name in body:
                        provider.turned_away.append(name)
                        error = {"type": "invalid_request_error", "message": name + ": Extra inputs are not permitted"}
                        provider.send_json(self, {"type": "error", "error": error}, 400)
                        return
                with provider.lock:
                    provider.seen.append((self.path, headers, body))
                try:
                    provider.serve(self, self.path.partition("?")[0], body)
                except (Refused, KeyError, TypeError, ValueError) as why:
                    with provider.lock:
                        provider.refused.append(repr(why))
                    provider.send_json(self, {"type": "error", "error": {"type": "invalid_request_error", "message": str(why)}}, 400)

            def log_message(self, *_):
                pass

        self.server = ThreadingHTTPServer((address, 0), Handler)
        self.server.daemon_threads = True
        threading.Thread(target=self.server.serve_forever, daemon=True).start()
        self.url = f"http://{address}:{self.server.server_address[1]}"

    def close(self):
        self.server.shutdown()
        self.server.server_close()

    def configure(self, folder, dialect: str) -> str:
        """Writes models.yaml and the prices; the path of the former."""
        (folder / "prices.json").write_text(json.dumps(PRICES))
        (folder / "models.yaml").write_text(MODELS % (self.url, dialect))
        return str(folder / "models.yaml")

    def answer(self, offered: dict[str, dict], results: int, text: str) -> tuple[str, list]:
        return (self.review if REVIEWER in text else self.reply)(offered, results, text)

    def review(self, offered: dict[str, dict], results: int, text: str) -> tuple[str, list]:
        output = {"summary": "I found no fault."}
        if "finish" in offered:
            return "It is reviewed.", [("finish", {**output, "output": output})]
        shell = next((name for name in SHELLS if name in offered), None)
        if shell is None or "I hand it in." in text:
            return "It is reviewed.", []
        return "I hand it in.", [(shell, arguments_of(offered[shell], f"echo '{json.dumps(output)}' > /ez/out/output.json", ""))]

    def reply(self, offered: dict[str, dict], results: int, text: str) -> tuple[str, list]:
        """`offered`: the inputs of the tools by name; `results`: how many calls of them were answered so far."""
        pair = next((pair for pair in self.tools if pair[0] in offered and pair[1] in offered), None)
        if pair is None:
            return self.without_tools(text)
        if "The greeting is written." in text:  # its session goes on after the check
            results -= 2
        if results >= 2:
            return "The greeting is written.", []
        word = self.word(text)
        command = f"printf '{word}\\n' > greeting.txt" if results == 0 else "cat greeting.txt"
        return "I write it." if results == 0 else "I look at it.", [
            (pair[results], arguments_of(offered[pair[results]], command, word + "\n"))]

    @staticmethod
    def word(text: str) -> str:
        return "hello" if "check has failed" in text else "good day"

    def without_tools(self, text: str) -> tuple[str, list]:
        """Of aider: its edits are texts of a form."""
        if "greeting" not in text:
            return "A greeting", []
        return f"greeting.txt\n```\n{self.word(text)}\n```\n", []

    def serve(self, handler, path: str, body: dict):
        model = body.get("model", "")
        if path == "/v1/messages":
            read_anthropic(as_published(body))
            offered = {tool.get("name"): tool.get("input_schema", {}) for tool in body.get("tools", [])}
            blocks = [block for message in body["messages"] if isinstance(message["content"], list) for block in message["content"]]
            results = sum(block["type"] == "tool_result" for block in blocks)
            text, calls = self.answer(offered, results, json.dumps(body["messages"]))
            if not body.get("stream"):
                return self.send_json(handler, anthropic_answer(model, text, calls))
            return self.send_events(handler, [(name, {"type": name, **data}) for name, data in anthropic_events(model, text, calls)])
        if path == "/v1/responses":
            read_responses(as_published(body))
            items = body["input"] if isinstance(body["input"], list) else []
            offered = {tool.get("name"): tool.get("parameters", {}) for tool in body.get("tools", [])}
            # The tools of an MCP server stand in a namespace, which a call names.
            spaces = {tool["name"]: space["name"] for space in body.get("tools", []) for tool in space.get("tools", [])}
            results = sum(item.get("type", "").endswith("_output") for item in items)
            text, calls = self.answer(dict.fromkeys(spaces, {}) | offered, results, json.dumps(body["input"]))
            events = list(responses_events(model, text, calls))
            for _, data in events:
                if data.get("item", {}).get("name") in spaces:
                    data["item"]["namespace"] = spaces[data["item"]["name"]]
            return self.send_events(handler, [(name, {"type": name, "sequence_number": number, **data})
                                              for number, (name, data) in enumerate(events)])
        if path == "/v1/chat/completions":
            read_chat(as_published(body))
            offered = {tool["function"]["name"]: tool["function"].get("parameters", {}) for tool in body.get("tools", [])}
            results = sum(message["role"] == "tool" for message in body["messages"])
            text, calls = self.answer(offered, results, json.dumps(body["messages"]))
            usage = body.get("stream_options", {}).get("include_usage", False)
            if not body.get("stream"):
                return self.send_json(handler, self.whole(list(chat_chunks(model, text, calls, True)), text))
            return self.send_events(handler, [*(("", chunk) for chunk in chat_chunks(model, text, calls, usage)), ("", "[DONE]")])
        handler.send_error(404)

    @staticmethod
    def whole(chunks: list, text: str) -> dict:
        return {"id": "c", "object": "chat.completion", "created": 1_700_000_000, "model": chunks[0]["model"],
                "choices": [{"index": 0, "message": {"role": "assistant", "content": text}, "finish_reason": "stop"}],
                "usage": chunks[-1]["usage"]}

    def metered(self, answer: dict) -> dict:
        """An answer or one of its events, with the usage that is charged for it."""
        return answer

    def send_json(self, handler, body: dict, status: int = 200):
        data = json.dumps(self.metered(body)).encode()
        handler.send_response(status)
        handler.send_header("Content-Type", "application/json")
        handler.send_header("Content-Length", str(len(data)))
        handler.end_headers()
        handler.wfile.write(data)

    def send_events(self, handler, events: list):
        text = "".join((f"event: {name}\n" if name else "") + f"data: {data if isinstance(data, str) else json.dumps(self.metered(data))}\n\n"
                       for name, data in events)
        # No id comes twice in a conversation.
        text = re.sub(r'(?<=")((?:toolu_|call_|msg_up|resp_up|msg_i|fc_i)\d+)(?=")', rf"\1n{len(self.seen)}", text).encode()
        handler.send_response(200)
        handler.send_header("Content-Type", "text/event-stream")
        handler.send_header("Content-Length", str(len(text)))
        handler.end_headers()
        handler.wfile.write(text)
