"""The subscription services of Anthropic, OpenAI and Google under their own names, in a private network that has only loopback.
Every token is made up. As at the vendors, a refresh token works once, except Google's."""
import atexit
import base64
import functools
import itertools
import json
import shutil
import ssl
import subprocess
import tempfile
import threading
import time
import unittest
import urllib.parse
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import harness  # noqa: F401 (it sets the path)
from goal_models import ScriptedModel
from private_network import PrivateNetwork
from strict_provider import Provider
from upstream import anthropic_events, responses_events

HOSTS = ["api.anthropic.com", "platform.claude.com", "chatgpt.com", "auth.openai.com",
         "cloudcode-pa.googleapis.com", "oauth2.googleapis.com", "www.googleapis.com"]
AUTHORITIES = "/etc/ssl/certs/ca-certificates.crt"
HOURS = 8 * 3600


@functools.cache
def enter_network() -> ssl.SSLContext:
    """From now on the vendors' names lead to this process, whose authority is the only trusted one."""
    if not shutil.which("zstd"):
        raise unittest.SkipTest("zstd is not installed")
    PrivateNetwork()
    folder = Path(tempfile.mkdtemp(prefix="ez-vendors-"))
    atexit.register(shutil.rmtree, folder)
    (folder / "certs").mkdir()
    for more in ("-subj /CN=authority -keyout ca.key -out certs/ca-certificates.crt",
                 "-subj /CN=vendors -keyout key -out cert -CA certs/ca-certificates.crt -CAkey ca.key -addext basicConstraints=CA:FALSE "
                 "-addext subjectAltName=" + ",".join("DNS:" + host for host in HOSTS)):
        subprocess.run(f"openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 {more}".split(),
                       cwd=folder, check=True, capture_output=True)
    (folder / "hosts").write_text(f"127.0.0.1 localhost {' '.join(HOSTS)}\n")
    (folder / "nsswitch.conf").write_text("passwd: files\ngroup: files\nhosts: files\n")
    for target in map(Path, ("/etc/hosts", "/etc/nsswitch.conf", "/etc/ssl/certs")):
        subprocess.run(["mount", "--bind", folder / target.name, target], check=True)
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(folder / "cert", folder / "key")
    return tls


def read_body(call: BaseHTTPRequestHandler) -> dict[str, Any]:
    raw = call.rfile.read(int(call.headers.get("content-length", 0)))
    size = call.headers.get("transfer-encoding") == "chunked"
    while size:
        size = int(call.rfile.readline(), 16)
        raw += call.rfile.read(size + 2)[:size]
    if call.headers.get("content-encoding") in ("zstd", "gzip"):
        raw = subprocess.run([call.headers["content-encoding"], "-dc"], input=raw, capture_output=True, check=True).stdout
    return json.loads(raw) if raw.startswith(b"{") else dict(urllib.parse.parse_qsl(raw.decode(errors="replace")))


class Vendors:
    numbers = itertools.count()

    def __init__(self, model: ScriptedModel) -> None:
        self.model = model
        self.provider: Provider | None = None  # if set, it answers Claude Code and Codex in place of the model
        self.changed = threading.Condition()
        self.ends: dict[str, float] = {}  # of each access token
        self.refresh_token = ""  # the one that works
        self.requests: list[tuple[Any, dict[str, Any]]] = []  # headers and body, of those that a model answered
        self.paths: set[str] = set()  # of all requests
        self.calls = self.renewals = self.refused_renewals = 0
        self.in_renewal: list[Callable[[], Any]] = []  # each is called once, between the use of a refresh token and the answer
        handler = type("Handler", (BaseHTTPRequestHandler,), {
            "protocol_version": "HTTP/1.1", "disable_nagle_algorithm": True, "log_message": lambda *_: None,
            **dict.fromkeys(("do_GET", "do_POST"), lambda call: self.answer(call))})
        tls = enter_network()
        self.server = ThreadingHTTPServer(("127.0.0.1", 443), handler)
        self.server.socket = tls.wrap_socket(self.server.socket, server_side=True, do_handshake_on_connect=False)
        self.server.socket.listen(64)
        self.server.handle_error = lambda *_: None  # its clients are killed
        threading.Thread(target=self.server.serve_forever, args=(0.05,), daemon=True).start()

    def close(self) -> None:
        self.server.shutdown()
        self.server.server_close()

    def issue(self, seconds: int, rotates: bool = True) -> dict[str, Any]:
        number, end = next(self.numbers), int(time.time()) + seconds
        claims = {"exp": end, "email": "ada@example.test",
                  "https://api.openai.com/auth": {"chatgpt_plan_type": "plus", "chatgpt_account_id": "ada", "chatgpt_user_id": "ada"}}
        token = f"e30.{base64.urlsafe_b64encode(json.dumps(claims).encode()).decode().rstrip('=')}.made-up-access-{number:05}"
        self.ends[token] = end
        if rotates:
            self.refresh_token = f"1//made-up-refresh-token-{number:05}"
        return {"access_token": token, "id_token": token, "refresh_token": self.refresh_token, "expires_in": seconds,
                "token_type": "Bearer", "scope": "user:inference user:profile"}

    def end_tokens(self) -> None:
        """Earlier than they say."""
        self.ends = {}

    def revoke(self) -> None:
        self.refresh_token = "nobody has it"
        self.end_tokens()

    def renew(self, call: BaseHTTPRequestHandler, given: str) -> None:
        with self.changed:
            tokens = given == self.refresh_token and self.issue(HOURS, rotates="google" not in call.headers["host"])
            self.renewals += bool(tokens)
            self.refused_renewals += not tokens
        if tokens:
            while self.in_renewal:
                self.in_renewal.pop()()
            self.model.send_json(call, tokens)
        elif "openai" in call.headers["host"]:
            self.model.send_json(call, {"error": {"code": "refresh_token_reused"}}, 401)
        else:
            self.model.send_json(call, {"error": "invalid_grant"}, 400)

    def answer(self, call: BaseHTTPRequestHandler) -> None:
        body, path = read_body(call), call.path.partition("?")[0]
        send = functools.partial(self.model.send_json, call)
        self.model.call.task, self.model.call.most_tokens = "", 1000
        with self.changed:
            self.calls += 1
            self.paths.add(path)
            self.changed.notify_all()
        if path.endswith("/token"):
            return self.renew(call, body.get("refresh_token"))
        if call.headers.get("upgrade"):
            return send({}, 426)
        if self.ends.get(call.headers.get("authorization", "").removeprefix("Bearer "), 0) < time.time():
            if "google" in call.headers["host"]:
                return send({"error": {"code": 401, "status": "UNAUTHENTICATED", "message": "Request had invalid authentication credentials."}}, 401)
            return send({"type": "error", "error": {"type": "authentication_error", "code": "token_expired", "message": "It has expired."}}, 401)
        if path.endswith(("/v1/messages", "/responses")):
            if self.provider:
                return self.provider.serve(call, body)
            self.requests.append((call.headers, body))
        if path == "/v1/messages":
            return self.answer_claude(call, body)
        if path.endswith("/responses"):
            is_built_in = any(tool.get("name") == "finish" for tool in body.get("tools", []))
            return self.answer_built_in(call, body) if is_built_in else self.answer_codex(call, body)
        if path.endswith("enerateContent"):
            return self.answer_gemini(call, body["request"], streams="stream" in path)
        if path.endswith("/accounts/check"):
            return send({"accounts": [{"id": "ada", "workspace_backend_origin": "https://chatgpt.com", "account_routing_override": "NO_CONSTRAINT"}]})
        if path.endswith(":loadCodeAssist"):
            return send({"currentTier": {"id": "standard-tier"}, "cloudaicompanionProject": "made-up"})
        return send({"expires_in": HOURS, "scope": "openid"}, 200 if path == "/turn" or "google" in call.headers["host"] else 404)

    def answer_claude(self, call: BaseHTTPRequestHandler, body: dict[str, Any]) -> None:
        offered = {tool["name"]: tool.get("input_schema", {}) for tool in body.get("tools", [])}
        text, calls = self.model.answer(offered, 0, json.dumps(body["messages"]))
        self.model.seen.append((call.path, {}, {}))  # which numbers the calls of tools
        self.model.send_events(call, [(name, {"type": name, **data}) for name, data in anthropic_events(body["model"], text, calls)])

    def answer_built_in(self, call: BaseHTTPRequestHandler, body: dict[str, Any]) -> None:
        text, calls = self.model.answer({tool["name"]: tool["parameters"] for tool in body["tools"]}, 0, json.dumps(body["input"]))
        self.model.send_events(call, [(name, {"type": name, **data}) for name, data in responses_events(body["model"], text, calls)])

    def answer_codex(self, call: BaseHTTPRequestHandler, body: dict[str, Any]) -> None:
        """Its current models reach every tool but those for subagents through one, which runs JavaScript."""
        text, calls = self.model.answer({"exec_command": {"properties": {"cmd": {}}}}, 0, json.dumps(body["input"]))
        number = next(self.numbers)
        items = [{"type": "message", "role": "assistant", "id": f"msg_{number}", "content": [{"type": "output_text", "text": text}]}]
        items += [{"type": "function_call", "call_id": f"call_{number}_{index}", "namespace": "collaboration", "name": name, "arguments": json.dumps(given)}
                  for index, (name, given) in enumerate(calls) if name == "spawn_agent"]
        if calls := [one for one in calls if one[0] != "spawn_agent"]:
            items.append({"type": "custom_tool_call", "call_id": f"call_{number}", "name": "exec", "input": (
                f'// @exec: {{"yield_time_ms": 300000}}\nfor (const [name, input] of {json.dumps(calls)})\n'
                "  text(await tools[ALL_TOOLS.find(tool => tool.name.endsWith(name)).name](input));")})
        response = {"id": f"resp_{number}", "usage": {"input_tokens": 100, "output_tokens": 20, "total_tokens": 120}}
        events = [{"type": "response.created", "response": response}, *({"type": "response.output_item.done", "item": item} for item in items),
                  {"type": "response.completed", "response": response}]
        self.model.send_events(call, [(event["type"], event) for event in events])

    def answer_gemini(self, call: BaseHTTPRequestHandler, request: dict[str, Any], streams: bool) -> None:
        offered = {tool["name"]: tool.get("parametersJsonSchema", {})
                   for group in request.get("tools", []) for tool in group.get("functionDeclarations", [])}
        text, calls = self.model.answer(offered, 0, json.dumps(request["contents"]))
        parts = [{"text": text}, *({"functionCall": {"name": name, "args": arguments}} for name, arguments in calls)]
        answer = {"response": {"candidates": [{"content": {"role": "model", "parts": parts}, "finishReason": "STOP"}],
                               "usageMetadata": {"promptTokenCount": 100, "candidatesTokenCount": 20, "totalTokenCount": 120}}}
        if streams:
            self.model.send_events(call, [("", answer)])
        else:
            self.model.send_json(call, answer)
