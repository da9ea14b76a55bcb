"""Rate limits as buckets that refill continuously, with the vendors' headers."""
import math
import time
from dataclasses import dataclass

from .catalogue import Usage
from .wire import Refusal


@dataclass(frozen=True)
class Rates:
    """Per minute and model; 0 is no limit. They depend on the account's tier, so a test chooses them."""
    requests: int = 0
    tokens: int = 0  # Anthropic counts input that is not read from the cache; OpenAI the larger of the input and the output limit
    output_tokens: int = 0  # only at Anthropic, counted when they are produced


class Limiter:
    def __init__(self, vendor: str, rates: Rates, now: float) -> None:
        self.is_anthropic, self.refilled_at = vendor == "anthropic", now
        own = {"input-tokens": rates.tokens, "output-tokens": rates.output_tokens} if self.is_anthropic else {"tokens": rates.tokens}
        self.limits = {name: limit for name, limit in {"requests": rates.requests, **own}.items() if limit}
        self.left: dict[str, float] = dict(self.limits)

    def admit(self, usage: Usage, output_limit: int, now: float) -> None:
        needs = {"requests": 1, "input-tokens": usage.input - usage.read, "output-tokens": 0, "tokens": max(usage.input, output_limit)}
        self.left = {name: min(limit, self.left[name] + (now - self.refilled_at) * limit / 60) for name, limit in self.limits.items()}
        self.refilled_at = now
        for name, limit in self.limits.items():
            if needs[name] > limit:
                raise Refusal("rate limit", f"Request too large: the limit is {limit} {name} per minute, requested {needs[name]}.", self.headers())
        wait_s = max(((needs[name] - self.left[name]) * 60 / limit for name, limit in self.limits.items()), default=0)
        if wait_s > 0:
            raise Refusal("rate limit", "This request would exceed your rate limit.", {**self.headers(), "retry-after": str(math.ceil(wait_s))})
        for name in self.limits:
            self.left[name] -= needs[name]

    def count_output(self, tokens: int) -> None:
        if "output-tokens" in self.left:
            self.left["output-tokens"] -= tokens

    def headers(self) -> dict[str, str]:
        """`reset` says when a bucket is full again."""
        headers = {}
        for name, limit in self.limits.items():
            full_in_s = (limit - self.left[name]) * 60 / limit
            reset = time.strftime("%FT%TZ", time.gmtime(time.time() + full_in_s)) if self.is_anthropic else f"{full_in_s:.3f}s"
            for fact, value in {"limit": limit, "remaining": max(0, int(self.left[name])), "reset": reset}.items():
                headers[f"anthropic-ratelimit-{name}-{fact}" if self.is_anthropic else f"x-ratelimit-{fact}-{name}"] = str(value)
        return headers
