import base64
import hashlib
import json
import math
import os
import socket
import threading
import time
import uuid
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, Self, TypedDict, Unpack, cast

from .attempt import TaskHandler
from .consumer import Consumer
from .endpoint import find_endpoint
from .errors import EzError
from .generated import types as T
from .generated.api import Api
from .goals import FINAL_STATES, Goals
from .transport import Backoff, Event, Transport, segment
from .worker import Worker

MAX_BATCH = 256
MAX_BATCH_BYTES = 4_000_000


class StartOptions(TypedDict, total=False):
    version: int
    priority: T.Priority
    labels: dict[str, str]
    idempotency_key: str
    optimizer: str
    agent: str
    cost_budget: float
    deadline: str
    with_changes: bool


class PublishOptions(TypedDict, total=False):
    id: str
    key: str
    headers: dict[str, str]
    priority: T.Priority
    delay_ms: int
    ttl_ms: int


class Client:
    """Finds its server by EZ_SERVER, EZ_TOKEN, EZ_NAMESPACE and EZ_CA_FILE, or in the data directory. Thread-safe.

    `api` has every operation of the HTTP API. A call is tried again for `retry_for` seconds while that helps.
    """

    def __init__(self, server: str | None = None, token: str | None = None, *, namespace: str | None = None,
                 ca_file: str | None = None, data: str | Path | None = None, retry_for: float = 30) -> None:
        self._transport = Transport(lambda: find_endpoint(server, token, ca_file, data),
                                    namespace or os.environ.get("EZ_NAMESPACE"), retry_for)
        self.api = Api(self._transport)
        self.goals = Goals(self._transport, self.api)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        self._transport.close()

    def register(self, workflow: str | Mapping[str, Any]) -> T.Registered:
        """Registers the text of a workflow file, or the same as a dictionary. A client's namespace goes before the file's."""
        source = workflow if isinstance(workflow, str) else json.dumps(workflow, indent=1, ensure_ascii=False)
        return self.api.register_workflow({"source": source, "namespace": self._transport.namespace or ""}, repeatable=True)

    def start(self, workflow: str, inputs: Mapping[str, Any] | None = None, **options: Unpack[StartOptions]) -> str:
        """The id of the new run."""
        body = _with_key({"workflow": workflow, "inputs": dict(inputs or {}), **options})
        return self.api.start_run(cast(T.StartRunBody, body))["run"]

    def start_many(self, starts: Iterable[T.StartRunBody]) -> list[str | EzError]:
        """For each start the id of its run, or its error. They travel in batches."""
        return [outcome for batch in _batches([_with_key(start) for start in starts]) for outcome in self._start_batch(batch)]

    def _start_batch(self, batch: list[dict[str, Any]]) -> list[str | EzError]:
        outcomes: dict[int, str | EzError] = {}
        backoff = Backoff(self._transport.retry_for)
        places = list(range(len(batch)))
        while True:
            try:
                results: list[Any] = self.api.start_runs({"runs": [batch[place] for place in places]}, repeatable=True)["results"]
            except EzError as error:
                outcomes |= dict.fromkeys(places, error)
                break
            outcomes |= {place: one.get("run") or EzError(one["error"]) for place, one in zip(places, results)}
            again = {place: one for place, one in outcomes.items() if isinstance(one, EzError) and one.retry}
            places = list(again)
            if not again or not backoff.wait(again[places[0]]):
                break
        return list(outcomes.values())

    def follow(self, run: str | None = None, *, timeout: float = math.inf) -> Iterator[Event]:
        """The events of one run, from `snapshot` to `end`; without a run, `reset` and `runs` of all."""
        path = "/v1/events" if run is None else f"/v1/runs/{segment(run)}/events"
        return self._transport.events(path, {}, time.monotonic() + timeout)

    def result(self, run: str, *, timeout: float = math.inf) -> T.RunFull:
        """The run at its end, however it ended. It outlasts restarts of the server, and pauses of the run."""
        for _ in self.follow(run, timeout=timeout):
            pass
        return self.api.get_run(run)

    def as_completed(self, runs: Iterable[str], *, timeout: float = math.inf) -> Iterator[tuple[str, str]]:
        """Each run with its final state, as they end, over one stream. They are of this client's namespace."""
        waiting = set(runs)
        events = self._transport.events("/v1/events", {"state": "finished"}, time.monotonic() + timeout)
        while waiting:
            event = next(events)
            changes = event.data.get("runs", [])
            if event.name == "reset":
                changes = ({"run": run, "state": self._state_of(run)} for run in sorted(waiting))
            for change in changes:
                if change["run"] in waiting and change["state"] in FINAL_STATES:
                    waiting.remove(change["run"])
                    yield change["run"], change["state"]

    def _state_of(self, run: str) -> str:
        view = self.api.get_run(run, tasks=False)
        if (self._transport.namespace or "default") not in ("*", view["namespace"]):
            raise EzError({"code": "INVALID_ARGUMENT", "detail": f"{run} is of the namespace {view['namespace']}"})
        return view["state"]

    def work(self, agent_type: str, handler: TaskHandler, *, capacity: int = 1, name: str | None = None,
             capabilities: Sequence[str] = (), stop: threading.Event | None = None) -> None:
        """Does tasks, each on a thread, until `stop` is set or Ctrl-C; then it finishes those that it holds."""
        agent: T.RegisterAgentBody = {"name": name or f"{socket.gethostname()}-{uuid.uuid4().hex[:8]}", "type": agent_type,
                                      "capacity": capacity, "capabilities": list(capabilities)}
        Worker(self.api, agent, handler, stop or threading.Event()).run()

    def publish(self, topic: str, payload: object, **options: Unpack[PublishOptions]) -> str:
        """The id of the message, once it is durable. Text and bytes go as they are, everything else as JSON."""
        content = {"payload_base64": base64.b64encode(payload).decode()} if isinstance(payload, bytes) else {"payload": payload}
        message = cast(T.PublishMessage, {**options, **content, "id": options.get("id") or str(uuid.uuid4())})
        self.api.publish_messages(topic, {"messages": [message]}, repeatable=True)
        return message["id"]

    def consume(self, topic: str, handler: Callable[[T.Delivery], object], *, group: str = "default",
                max_attempts: int = 20, lease_ms: int = 30_000, stop: threading.Event | None = None) -> None:
        """Hands messages to `handler` until `stop` is set. One for which it raises comes again, or is buried."""
        Consumer(self.api, handler, max_attempts, lease_ms).run(topic, group, stop or threading.Event())

    def download(self, sha256: str) -> bytes:
        content = self.api.get_artifact(sha256)
        if hashlib.sha256(content).hexdigest() != sha256:
            raise EzError({"code": "BLOB_MISMATCH", "detail": f"what came for {sha256} has another hash"})
        return content


def paginate(page: Callable[..., Mapping[str, Any]], **query: object) -> Iterator[Any]:
    """Every item of a list: `paginate(ez.api.list_runs, state="live")`."""
    while True:
        answer = page(**query)
        yield from answer["items"]
        query["cursor"] = answer.get("next_cursor")
        if not query["cursor"]:
            return


def _with_key(start: Mapping[str, Any]) -> dict[str, Any]:
    return {**start, "idempotency_key": start.get("idempotency_key") or str(uuid.uuid4())}


def _batches(starts: list[dict[str, Any]]) -> list[list[dict[str, Any]]]:
    batches: list[list[dict[str, Any]]] = []
    room = 0
    for start in starts:
        size = len(json.dumps(start, allow_nan=False))
        if size > room or len(batches[-1]) == MAX_BATCH:
            batches.append([])
            room = MAX_BATCH_BYTES
        batches[-1].append(start)
        room -= size
    return batches
