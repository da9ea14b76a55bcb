"""A model for benchmarks that replays the edits of a public commit, in the Messages dialect.

An answer takes 2.5 s plus its output at 61 tokens a second, a token is four bytes, and the prices are Claude Sonnet's. A cached prefix can
be read once its writer's answer has begun, and lasts five minutes."""
import difflib
import hashlib
import json
import re
import shlex
import threading
import time
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

FIRST_TOKEN_S, TOKENS_PER_S, CACHE_S, LEAST_CACHED = 2.5, 61, 300, 1024
DOLLARS_PER_MILLION = {"input_tokens": 3, "cache_creation_input_tokens": 3.75, "cache_read_input_tokens": 0.3, "output_tokens": 15}
FILES_PER_TURN = 12
MISTAKE = "def unfinished(:"
GUIDE = "Follow the conventions of the first files, and keep what each function does. " * 26
REVIEWER_TURNS = 3
Block = dict[str, Any]


def tokens(value: Any) -> int:
    return len(json.dumps(value, ensure_ascii=False)) // 4


def blocks_of(content: Any) -> list[Block]:
    return [{"type": "text", "text": content}] if isinstance(content, str) else content or []


def text_of(content: Any) -> str:
    return "\n".join(text_of(block["content"]) if "content" in block else block.get("text", "") for block in blocks_of(content))


def seconds_for(usage: dict[str, int]) -> float:
    return FIRST_TOKEN_S + usage["output_tokens"] / TOKENS_PER_S


@dataclass
class Account:
    """What one contestant has paid."""
    dollars: float = 0
    calls: int = 0
    cache: dict[str, tuple[float, float]] = field(default_factory=dict)  # from when and until when a prefix can be read

    def charge(self, request: Block, answer: list[Block], now: float) -> dict[str, int]:
        digest, total, read, marks = hashlib.sha256(), 0, 0, []
        for block in [*request.get("tools", []), *blocks_of(request.get("system")),
                      *(block for message in request["messages"] for block in blocks_of(message["content"]))]:
            plain = {key: value for key, value in block.items() if key != "cache_control"}
            digest.update(json.dumps(plain, sort_keys=True).encode())
            total += tokens(plain)
            since, until = self.cache.get(digest.hexdigest(), (now, now))
            if since < now < until:
                read, self.cache[digest.hexdigest()] = total, (since, now + CACHE_S)
            elif "cache_control" in block and total >= LEAST_CACHED:
                marks.append((digest.hexdigest(), total))
        for key, _ in marks:
            if self.cache.get(key, (now, now))[1] <= now:
                self.cache[key] = (now + FIRST_TOKEN_S, now + CACHE_S)
        cached = max([read, *(size for _, size in marks)])
        usage = {"input_tokens": total - cached, "cache_creation_input_tokens": cached - read, "cache_read_input_tokens": read,
                 "output_tokens": sum(map(tokens, answer))}
        self.dollars += sum(count * DOLLARS_PER_MILLION[kind] for kind, count in usage.items()) / 1e6
        self.calls += 1
        return usage


@dataclass
class Edits:
    """The commands with which every contestant does the same work."""
    texts: dict[str, tuple[str, str]]  # by path, before and after
    wrong: set[str]  # their first edit does not compile

    def read(self, paths: list[str]) -> str:
        return "cat " + shlex.join(paths)

    def write(self, path: str) -> str:
        """As a patch or as a whole file, whichever is shorter."""
        before, after = self.texts[path]
        patch = "".join(difflib.unified_diff(before.splitlines(True), after.splitlines(True), path, path, n=1))
        is_patch = len(patch) < len(after) and before.endswith("\n") and "\r" not in before
        command = f"patch -sp0 <<'END_OF_FILE'\n{patch}" if is_patch else f"cat > {shlex.quote(path)} <<'END_OF_FILE'\n{after}"
        return command + "END_OF_FILE\n" + (f"echo '{MISTAKE}' >> {shlex.quote(path)}\n" if path in self.wrong else "")

    def steps(self, paths: list[str], check: str) -> list[str]:
        """Each turn that writes also checks, and the next one mends what that has shown."""
        commands = []
        for at in range(0, len(paths), FILES_PER_TURN):
            some = paths[at:at + FILES_PER_TURN]
            commands += [self.read(some), "".join(map(self.write, some)) + check.replace("FILES", shlex.join(some))]
            if wrong := [path for path in some if path in self.wrong]:
                commands.append(f"sed -i '$d' {shlex.join(wrong)}; " + check.replace("FILES", shlex.join(wrong)))
        return commands


def call(tool: str, **arguments: Any) -> list[Block]:
    return [{"type": "tool_use", "id": f"toolu_{time.time_ns()}", "name": tool, "input": arguments}]


def as_events(message: Block) -> str:
    events: list[Block] = [{"type": "message_start", "message": {**message, "content": [], "stop_reason": None}}]
    for index, block in enumerate(message["content"]):
        start, delta = (({**block, "input": {}}, {"type": "input_json_delta", "partial_json": json.dumps(block["input"])}) if block["type"] == "tool_use"
                        else ({**block, "text": ""}, {"type": "text_delta", "text": block["text"]}))
        events += [{"type": "content_block_start", "index": index, "content_block": start}, {"type": "content_block_delta", "index": index, "delta": delta},
                   {"type": "content_block_stop", "index": index}]
    events += [{"type": "message_delta", "delta": {"stop_reason": message["stop_reason"]}, "usage": message["usage"]}, {"type": "message_stop"}]
    return "".join(f"event: {event['type']}\ndata: {json.dumps(event)}\n\n" for event in events)


class Provider:
    """Answers ez's agents: `first` are the commands with which the first agent of `ez do --each` begins."""

    def __init__(self, edits: Edits, first: list[str]):
        self.edits, self.first, self.account, self.lock = edits, first, Account(), threading.Lock()
        self.under_way = self.most_at_once = 0
        self.opening: Block = {}  # of a request, for the rivals' system prompt and tools
        provider = self

        class Handler(BaseHTTPRequestHandler):
            def do_POST(self) -> None:  # the name that http.server asks for
                request = json.loads(self.rfile.read(int(self.headers["content-length"])))
                message = provider.respond(request)
                body = (as_events(message) if request.get("stream") else json.dumps(message)).encode()
                try:
                    self.send_response(200)
                    self.send_header("content-type", "text/event-stream" if request.get("stream") else "application/json")
                    self.send_header("content-length", str(len(body)))
                    self.end_headers()
                    self.wfile.write(body)
                except ConnectionError:
                    pass  # its worker was killed

            def log_message(self, *_: Any) -> None:
                pass

        ThreadingHTTPServer.request_queue_size = 512
        self.server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    def configure(self, data: Path) -> None:
        address = f"http://127.0.0.1:{self.server.server_port}/v1"
        provider = {"base_url": address, "streams": False, "timeouts": {"first_byte": "20m", "silence": "20m"}}
        (data / "models.yaml").write_text(json.dumps({"providers": {"anthropic": provider}}))

    def answer(self, request: Block) -> list[Block]:
        prompt = text_of(request["messages"][0]["content"])
        turn = sum(message["role"] == "assistant" for message in request["messages"])
        if "Review a change that" in prompt:
            flags = [{"id": int(number), "asked": False} for number in re.findall(r"## Flag (\d+)", prompt)]
            return (call("run_command", command="git diff $EZ_BASE --stat | tail -n 20" + " " * turn) if turn + 1 < REVIEWER_TURNS
                    else call("finish", summary="No fault.", outcome="done", output={"summary": "No fault.", "flags": flags}))
        self.opening = self.opening or {"tools": request["tools"], "system": request["system"]}
        named = re.search(r"(?:no others|Your items|The files): (\[.*\])", prompt)
        assert named, prompt
        paths = [path for path in json.loads(named[1]) if path in self.edits.texts]
        commands = self.edits.steps(paths, "/ez/check")
        if "You go first" in prompt:
            commands = [*self.first, *commands[:-1], f"echo '{GUIDE}' > /ez/out/guide.md\n" + "".join(commands[-1:])]
        if turn < len(commands):
            return call("run_command", command=commands[turn])
        return call("finish", summary="Change the files as asked\n\nTheir check passes.", outcome="done")

    def respond(self, request: Block) -> Block:
        answer = self.answer(request)
        with self.lock:
            usage = self.account.charge(request, answer, time.monotonic())
            self.under_way += 1
            self.most_at_once = max(self.most_at_once, self.under_way)
        time.sleep(seconds_for(usage))
        with self.lock:
            self.under_way -= 1
        return {"id": f"msg_{time.time_ns()}", "type": "message", "role": "assistant", "model": request["model"], "content": answer,
                "stop_reason": "tool_use" if answer[-1]["type"] == "tool_use" else "end_turn", "usage": usage}
