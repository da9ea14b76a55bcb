"""Limits and prices of December 2026. They are kept apart from ez's prices.json, so that a test can compare ez's cost with a bill."""
from dataclasses import dataclass

TIER_FACTORS = {"default": 1.0, "flex": 0.5, "priority": 2.0, "fast": 2.0}
WRITE_FACTOR, HOUR_WRITE_FACTOR = 1.25, 2.0


@dataclass(frozen=True)
class Usage:
    plain: int = 0
    written: int = 0
    read: int = 0
    output: int = 0
    written_for_hour: int = 0  # a part of `written`
    thinking: int = 0  # a part of `output`

    @property
    def input(self) -> int:
        return self.plain + self.written + self.read


@dataclass(frozen=True)
class Model:
    """Prices are dollars per million tokens."""
    input: float
    read: float
    output: float
    context_tokens: int = 1_000_000
    output_tokens: int = 128_000
    min_cached_tokens: int = 512
    long: tuple[int, float, float] | None = None  # above this many tokens of input, the factors for input and output
    tiers: tuple[str, ...] = ()  # besides the default
    caches_instructions: bool = True

    def dollars(self, usage: Usage, tier: str = "default") -> float:
        for_input, for_output = self.long[1:] if self.long and usage.input > self.long[0] else (1, 1)
        written = WRITE_FACTOR * (usage.written - usage.written_for_hour) + HOUR_WRITE_FACTOR * usage.written_for_hour
        prompt = self.input * (usage.plain + written) + self.read * usage.read
        return TIER_FACTORS[tier] * (for_input * prompt + for_output * self.output * usage.output) / 1e6


def gpt(plain: float, read: float, output: float, since_6_2: bool = False) -> Model:
    return Model(plain, read, output, context_tokens=1_050_000, min_cached_tokens=1024, long=(272_000, 2, 1.5), caches_instructions=not since_6_2,
                 tiers=("priority", "fast") if since_6_2 else ("priority", "fast", "flex"))


MODELS = {
    "claude-fable-5-2": Model(8, 0.2, 40),
    "claude-opus-5-6": Model(4, 0.2, 20),
    "claude-opus-5-5": Model(4, 0.2, 20),
    "claude-sonnet-5-6": Model(2, 0.1, 10),
    "claude-sonnet-5-5": Model(2, 0.1, 10),
    "claude-haiku-5-5": Model(0.1, 0.01, 0.5, long=(100_000, 5, 5)),
    "claude-haiku-4-5": Model(1, 0.1, 5, context_tokens=200_000, output_tokens=64_000, min_cached_tokens=4096),
    "gpt-6.3-astra": gpt(8, 0.4, 40, since_6_2=True),
    "gpt-6.2-astra": gpt(8, 0.4, 40, since_6_2=True),
    "gpt-6.2-sol": gpt(2, 0.1, 10, since_6_2=True),
    "gpt-6.1-sol": gpt(2, 0.1, 10),
    "gpt-6.1-terra": gpt(1, 0.05, 5),
    "gpt-6-astra": gpt(10, 1, 50),
    "gpt-6-sol": gpt(2, 0.2, 10),
    "gpt-6-luna": gpt(0.1, 0.01, 0.5),
}
