"""A script for the strict provider that replays the recorded patch, and hands every other call to a player."""
import base64
import gzip
import json
import re
import threading

from strict_provider import Call, Fault, Finish, Move, Run, Use

from .cases import Case, Json
from .mailbox import Answer, Mailbox

POLL_S = 0.5
SNAPSHOT = ("echo SNAPSHOT; { git diff --binary HEAD; git ls-files -zo --exclude-standard | xargs -0rn1 git diff --binary --no-index /dev/null; }"
            " | gzip | base64; echo END-OF-SNAPSHOT")


def render(content: str | list[Json]) -> str:
    return content if isinstance(content, str) else "\n".join(map(render_block, content))


def render_block(block: Json) -> str:
    if block["type"] == "tool_use":
        return f"[call of {block['name']}]\n{block['input'].get('command') or json.dumps(block['input'])}"
    if block["type"] == "tool_result":
        return f"[{'error' if block.get('is_error') else 'result'}]\n{render(block.get('content', ''))}"
    return str(block["text"])


def transcript(messages: list[Json]) -> str:
    return "".join(f"---- {message['role']}\n{render(message['content'])}\n" for message in messages)


class PlayedModel:
    """Its job holds one of `cores`, except while it waits for a player."""

    def __init__(self, case: Case, cores: threading.Semaphore) -> None:
        self.case, self.cores = case, cores
        self.lock, self.ended = threading.Lock(), threading.Event()
        self.played: dict[str, int] = {}  # by request, the number of its last call; ez may repeat one
        self.last_answers: dict[int, Answer] = {}  # by conversation
        self.held_finish: Answer = []
        self.has_handed_in = False
        self.told_author: dict[str, str] = {}  # by request, what ez replied to finished work
        self.reviews: dict[int, Json] = {}  # by conversation, the last output

    def __call__(self, call: Call) -> Move | Fault:
        with self.lock:
            if call.role == "author" and not self.has_handed_in:
                return self.replay(call) if self.case.is_recorded else self.first_work(call)
            return Use(answer) if (answer := self.ask(call)) else Fault.RESET

    def replay(self, call: Call) -> Move | Fault:
        if call.turn == 0:
            return Run(f"git apply <<'END_OF_PATCH' && echo PATCH-APPLIED\n{self.case.first_patch.read_text()}END_OF_PATCH\n")
        self.has_handed_in = "PATCH-APPLIED" in call.last_text
        return Finish("Implement the request") if self.has_handed_in else Finish("The recorded patch does not apply", outcome="blocked")

    def first_work(self, call: Call) -> Move | Fault:
        """Holds the first `finish` back for one turn, to read the first tree from the workspace. A failed call before it cancels it."""
        held, self.held_finish = self.held_finish, []
        if held and not any(block.get("is_error") for block in call.body["messages"][-1]["content"]):
            [encoded] = re.findall(r"(?s)SNAPSHOT\n(.*)END-OF-SNAPSHOT", call.last_text)
            self.case.first_patch.write_bytes(gzip.decompress(base64.b64decode(encoded)))
            self.has_handed_in = True
            return Use(held)
        answer = self.ask(call)
        if "finish" in dict(answer):
            self.held_finish = answer[-1:]
            return Use([*answer[:-1], ("run_command", {"command": SNAPSHOT})])
        return Use(answer) if answer else Fault.RESET

    def ask(self, call: Call) -> Answer:
        """Empty if the job ends first."""
        name, messages = f"{self.case.name}.{call.conversation}.{call.turn}", call.body["messages"]
        mailbox = Mailbox(self.case.root, "author" if call.role == "author" else "reviewer")
        last = self.last_answers.get(call.conversation)
        known = max((at + 1 for at, message in enumerate(messages) if last and message["role"] == "assistant"), default=0)
        tools = [{key: tool.get(key) for key in ("name", "description", "input_schema")} for tool in call.body["tools"]]
        if not mailbox.has(name):
            mailbox.post(name, transcript(messages[known:]), {tool["name"]: tool["input_schema"] for tool in call.body["tools"]},
                         "\n".join([render(call.body.get("system", "")), "Tools:", *map(json.dumps, tools)]), transcript(messages[:known]))
        if call.role == "author" and self.has_handed_in and name not in self.played and (not last or "finish" in dict(last)):
            self.told_author[name] = call.last_text
        self.cores.release()
        while not (answer := mailbox.answer_to(name)):
            if self.ended.wait(POLL_S):
                mailbox.withdraw(name)
                break
        self.cores.acquire()
        self.played[name], self.last_answers[call.conversation] = call.number, answer
        if call.role != "author" and isinstance(output := dict(answer).get("finish", {}).get("output"), dict):
            self.reviews[call.conversation] = output
        return answer
