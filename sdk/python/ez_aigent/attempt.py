import hashlib
import json
import math
import threading
from collections.abc import Callable
from contextlib import suppress
from typing import Any

from .errors import EzError, one_line
from .generated import types as T
from .generated.api import Api

MAX_INLINE_OUTPUT = 16 * 1024
LOG_PIECE = 1024 * 1024

# What it returns is the task's output; what it raises fails the attempt.
TaskHandler = Callable[[T.WorkItem, "Attempt"], object]


class FinalError(Exception):
    """Raised by a handler: the task is not tried again."""


class Attempt:
    """What a handler can do besides returning its output."""

    def __init__(self, api: Api, item: T.WorkItem) -> None:
        self.cancelled = threading.Event()  # set when the task is cancelled or its lease is lost
        self.cost_microusd = 0  # spent outside the model gateway; it counts against the run's budget
        self._api, self._item = api, item
        self._artifacts: list[T.Artifact] = []
        self._hidden: list[str] = []
        self._log_size = 0
        self._log_lock = threading.Lock()

    def log(self, line: str) -> None:
        """Appends a line to the attempt's log. One that cannot be sent fails no task."""
        item, content = self._item, f"{self._redact(line)}\n".encode(errors="replace")
        with self._log_lock, suppress(EzError):
            for at in range(0, len(content), LOG_PIECE):
                self._log_size = self._api.append_log(item["run"], item["task"], item["attempt"], content[at:at + LOG_PIECE],
                                                      fence=item["fence"], offset=self._log_size, repeatable=True)["size"]

    def artifact(self, name: str, content: bytes) -> None:
        self._artifacts.append({"name": name, "sha256": self._upload(content), "size": len(content)})

    def secrets(self) -> dict[str, dict[str, str]]:
        """The task's secrets, by name and field. From then on they are cut out of log, output and error."""
        if not self._item.get("secrets_key"):
            return {}
        secrets = self._api.get_attempt_secrets({"key": self._item["secrets_key"]}, repeatable=True)["secrets"]
        self._hidden = sorted((value for fields in secrets.values() for value in fields.values() if value), key=len, reverse=True)
        return secrets

    def perform(self, handler: TaskHandler) -> T.Result:
        """Runs the handler, and says what the server is to be told."""
        item = self._item
        result: T.Result = {"run": item["run"], "task": item["task"], "attempt": item["attempt"], "fence": item["fence"],
                            "outcome": "succeeded", "artifacts": self._artifacts}
        try:
            # Success would claim a check or a vote that nobody made.
            if any(map(item.get, ("verify", "checks", "quorum", "output_schema"))) or item.get("workspace", {}).get("mode") == "write":
                raise FinalError("a task with verify, a quorum, an output schema or a workspace to write needs `ez agent`")
            output = self._redact(handler(item, self))
            content = json.dumps(output, allow_nan=False, ensure_ascii=False, separators=(",", ":")).encode()
            if len(content) <= MAX_INLINE_OUTPUT:
                result["output"] = output
            else:
                result["output_blob"] = self._upload(content)
        except Exception as error:
            message = one_line(self._redact(f"{type(error).__name__}: {error}"), 1000)
            result.update({"outcome": "failed", "error": {"code": "AGENT_FAILED", "message": message},
                           "final": isinstance(error, FinalError)})
        if self.cancelled.is_set():
            result["outcome"] = "cancelled"
        result["cost_microusd"] = max(0, math.ceil(self.cost_microusd))
        return result

    def _upload(self, content: bytes) -> str:
        return self._api.put_artifact(hashlib.sha256(content).hexdigest(), content)["sha256"]

    def _redact(self, value: Any) -> Any:
        if isinstance(value, dict):
            return {self._redact(key): self._redact(inner) for key, inner in value.items()}
        if isinstance(value, list | tuple):
            return [self._redact(inner) for inner in value]
        for secret in self._hidden if isinstance(value, str) else []:
            value = value.replace(secret, "[redacted]")
        return value
