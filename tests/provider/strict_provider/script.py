"""What a script is shown of a call, and what it can answer."""
import enum
import json
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field

from .wire import Json


@dataclass(frozen=True)
class Call:
    number: int  # from 1, over all calls
    role: str  # "author", or a value of conversations.ROLES
    purpose: str  # "work"; or "summary", "refresh" (of the cache) and "other" (without tools), which the provider's `aside` answers
    conversation: int  # from 1; it outlasts a summary
    turn: int  # how many whole answers the request holds, so a call that met a fault comes again with the same turn
    model: str
    effort: str | None
    key: str
    tools: tuple[str, ...]
    may_use_tools: bool
    output_limit: int
    first_text: str = field(repr=False)  # what was said before the conversation's first answer
    last_text: str = field(repr=False)  # what was said since the last answer, with the results of tools
    text: str = field(repr=False)  # all messages
    body: Json = field(repr=False)


@dataclass(frozen=True, kw_only=True)
class Move:
    tokens: int | None = None  # of visible output; by default its size
    thinking: int = 0  # further tokens of output

    def content(self, call: Call) -> tuple[str, list[tuple[str, Json | str]]]:
        """The text and the tool calls with which this agent makes the move."""
        raise NotImplementedError


@dataclass(frozen=True)
class Say(Move):
    text: str

    def content(self, call: Call) -> tuple[str, list[tuple[str, Json | str]]]:
        return self.text, []


@dataclass(frozen=True)
class Use(Move):
    """Calls tools by their names."""
    calls: Sequence[tuple[str, Json]]
    text: str = ""

    def content(self, call: Call) -> tuple[str, list[tuple[str, Json | str]]]:
        return self.text, list(self.calls)


@dataclass(frozen=True)
class Run(Move):
    command: str
    beside: Sequence[str] = ()  # further commands, as parallel tool calls

    def content(self, call: Call) -> tuple[str, list[tuple[str, Json | str]]]:
        return "", [shell_call(call.tools, command) for command in (self.command, *self.beside)]


def shell_call(tools: Sequence[str], command: str) -> tuple[str, Json | str]:
    for name in ("run_command", "Bash"):
        if name in tools:
            return name, {"command": command}
    arguments = {"cmd": command, "yield_time_ms": 30_000}
    if "exec_command" in tools:
        return "exec_command", arguments
    assert "exec" in tools, f"no shell among {tools}"
    # Codex's current models reach every tool through JavaScript. A long command returns a session, which has to be polled.
    return "exec", (f'// @exec: {{"yield_time_ms": 900000}}\nlet r = await tools.exec_command({json.dumps(arguments)});\n'
                    "while (text(r.output), r.session_id) r = await tools.write_stdin({session_id: r.session_id});")


@dataclass(frozen=True)
class Finish(Move):
    summary: str = "Make the change"
    output: Json | None = None
    outcome: str = "done"

    def content(self, call: Call) -> tuple[str, list[tuple[str, Json | str]]]:
        output = {} if self.output is None else {"output": self.output}
        if "finish" in call.tools and call.may_use_tools:
            return "", [("finish", {"summary": self.summary, "outcome": self.outcome, **output})]
        return f"```json\n{json.dumps(self.output)}\n```" if output else f"{self.summary}\nEZ-OUTCOME: {self.outcome}", []


class Fault(enum.Enum):
    # Not billed.
    OVERLOAD = "overload"
    RATE_LIMIT = "rate limit"
    NO_CREDIT = "no credit"
    CONTEXT_FULL = "context full"
    RESET = "reset"  # before the first byte
    # The input and one token are billed.
    BROKEN_STREAM = "broken stream"  # the vendor's error follows the first event; an overload if the call is not streamed
    RESET_IN_ANSWER = "reset in answer"
    # The input and all the output that the request allows are billed.
    CUT = "cut"


Script = Callable[[Call], Move | Fault]


def in_order(**moves: Sequence[Move]) -> Callable[[Call], Move]:
    """Each conversation makes the moves of its role, and then finishes. A reviewer finds nothing."""
    def script(call: Call) -> Move:
        left = moves.get(call.role, [])[call.turn:]
        return left[0] if left else Finish(output={"summary": "I found no fault."} if call.role == "reviewer" else None)
    return script
