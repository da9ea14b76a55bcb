from collections.abc import Mapping
from typing import Any

from .generated.types import ErrorCode


class EzError(Exception):
    """What ez refused, or why it could not be asked. Decide by `code`, which is stable.

    `problem` is the server's whole answer: `status`, `hint`, `instance`, and `errors` for a workflow.
    """

    def __init__(self, problem: Mapping[str, Any], retry_after: float = 0) -> None:
        super().__init__(problem, retry_after)
        self.problem = problem
        self.code: ErrorCode = problem["code"]
        self.retry: bool = problem.get("retry", False)
        self.retry_after = retry_after

    def __str__(self) -> str:
        hint = self.problem.get("hint")
        return f"{self.code}: {self.problem['detail']}" + (f" ({hint})" if hint else "")


def one_line(text: str, most: int) -> str:
    """As the server takes reasons and messages."""
    return "".join(letter if letter.isprintable() else " " for letter in text[:most])
