"""Requests and answers without their dialect, and what a dialect has to provide."""
import hashlib
import json
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any, NamedTuple, Protocol

from .catalogue import Model, Usage

Json = dict[str, Any]
BYTES_PER_TOKEN = 4


def encoded(value: Any) -> bytes:
    return json.dumps(value, sort_keys=True, ensure_ascii=False, separators=(",", ":")).encode(errors="replace")


def tokens_in(value: Any) -> int:
    return len(encoded(value)) // BYTES_PER_TOKEN


def blocks_of(content: Any) -> list[Json]:
    return [{"type": "text", "text": content}] if isinstance(content, str) else content or []


def text_of(content: Any) -> str:
    return "\n".join(text_of(block["content"]) if "content" in block else block.get("text", "") for block in blocks_of(content))


def sealed_thinking(tokens: int) -> str:
    """It has the size of the thinking, which is billed as input when it is sent back."""
    return hashlib.shake_128(str(tokens).encode()).hexdigest(tokens * BYTES_PER_TOKEN // 2)


def is_intact(sealed: str) -> bool:
    return bool(sealed) and sealed == sealed_thinking(len(sealed) // BYTES_PER_TOKEN)


class Refusal(Exception):
    """`reason` is a key of each dialect's ERRORS."""

    def __init__(self, reason: str, message: str, headers: dict[str, str] | None = None) -> None:
        super().__init__(message)
        self.reason, self.headers = reason, headers or {}


def require(condition: object, message: str) -> None:
    if not condition:
        raise Refusal("invalid", message)


@dataclass
class Part:
    """A piece of the prompt. A cached prefix ends with a whole part."""
    place: str
    digest: bytes
    tokens: int
    cache_s: int = 0  # how long the prefix that ends here is to be cached
    is_looked_up: bool = False
    is_cacheable: bool = True

    @classmethod
    def of(cls, place: str, block: Json, cache_s: int = 0, is_billed: bool = True) -> "Part":
        text = encoded({name: value for name, value in block.items() if name not in ("cache_control", "prompt_cache_breakpoint")})
        return cls(place, hashlib.sha256(text).digest(), is_billed * len(text) // BYTES_PER_TOKEN, cache_s)


class Said(NamedTuple):
    by_model: bool
    text: str
    call_id: str = ""  # of the model's tool call


@dataclass
class Request:
    parts: list[Part]
    history: list[Said]
    tools: tuple[str, ...]
    output_limit: int | None
    effort: str | None
    may_use_tools: bool
    asks_for_compaction: bool = False  # a summary that only the vendor can read


@dataclass
class Answer:
    id: str
    model: str
    tier: str
    usage: Usage
    text: str = ""
    calls: list[tuple[str, Json | str]] = field(default_factory=list)  # a custom tool takes text
    cut_by: str = ""  # "limit" or "context"
    is_compaction: bool = False


class Dialect(Protocol):
    VENDOR: str
    MODEL_PREFIX: str
    TOO_LONG: str
    KEEP_ALIVE: str

    def read(self, body: Json, model: Model) -> Request: ...
    def whole(self, answer: Answer) -> Json: ...
    def events(self, answer: Answer) -> Iterator[Json]: ...
    def broken(self, answer: Answer) -> Json: ...
    def error(self, refusal: Refusal) -> tuple[int, Json]: ...
