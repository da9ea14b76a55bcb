"""Cached prefixes of prompts. The dialect says where a prefix is written and looked up."""
import hashlib
from typing import NamedTuple

from .catalogue import Usage
from .wire import Part

HOUR_S = 3600


class Lifetime(NamedTuple):
    readable_at: float
    used_at: float
    seconds: int


class Cache:
    def __init__(self) -> None:
        self.prefixes: dict[bytes, Lifetime] = {}

    def quote(self, account: str, parts: list[Part], min_tokens: int, now: float, answered_at: float) -> tuple[Usage, dict[bytes, Lifetime]]:
        """The usage, and what to store if the call is accepted. Reading renews a prefix; a new one is readable once its answer begins."""
        prefix, changes = hashlib.sha256(account.encode()), {}
        size = read = cached = for_hour = 0
        for part in parts:
            if not part.is_cacheable:
                continue
            prefix.update(part.digest)
            size += part.tokens
            known = self.prefixes.get(prefix.digest())
            if known and known.used_at + known.seconds <= now:
                known = None
            if known and part.is_looked_up and known.readable_at <= now:
                read = cached = size
                changes[prefix.digest()] = known._replace(used_at=now)
            elif part.cache_s and size >= min_tokens:
                cached = size
                for_hour = size if part.cache_s == HOUR_S else for_hour
                changes[prefix.digest()] = Lifetime(known.readable_at if known else answered_at, now, part.cache_s)
        return Usage(sum(part.tokens for part in parts) - cached, cached - read, read, written_for_hour=max(0, for_hour - read)), changes
