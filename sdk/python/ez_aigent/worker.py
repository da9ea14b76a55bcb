"""The loop of an agent: a thread for each place reports and asks in one call, beside a steady heartbeat."""
import threading
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import suppress

from .attempt import Attempt, TaskHandler
from .errors import EzError, one_line
from .generated import types as T
from .generated.api import Api

POLL_MS = 1000  # also how soon a stop is noticed
HEARTBEAT_S = 0.5  # the shortest lease is a second
MALFORMED = ("REQUEST_INVALID", "JSON_INVALID", "PAYLOAD_TOO_LARGE", "BLOB_NOT_FOUND")


class Worker:
    def __init__(self, api: Api, registration: T.RegisterAgentBody, handler: TaskHandler, stop: threading.Event) -> None:
        if registration["type"] == "exec":
            raise EzError({"code": "INVALID_ARGUMENT", "detail": "the type exec gets merges and checks: name your own"})
        self._api, self._registration, self._handler, self._stop = api, registration, handler, stop
        self._held: dict[int, Attempt] = {}  # by fence, until the result is accepted
        self._ended = threading.Event()
        self._agent = ""

    def run(self) -> None:
        self._register()
        capacity = self._registration["capacity"]
        with ThreadPoolExecutor(capacity + 1, "ez-worker") as pool:
            heartbeat = pool.submit(self._until_stopped, self._keep_alive)
            places = [pool.submit(self._until_stopped, self._serve) for _ in range(capacity)]
            try:
                with suppress(KeyboardInterrupt):
                    self._stop.wait()
            finally:
                self._stop.set()
                try:
                    wait(places)
                finally:
                    self._ended.set()
        with suppress(EzError):  # then the server forgets the agent when it has been silent for long enough
            self._api.remove_agent(self._agent, reason="shutdown")
        for thread in (heartbeat, *places):
            thread.result()

    def _until_stopped(self, loop: Callable[[], None]) -> None:
        try:
            loop()
        finally:
            self._stop.set()

    def _register(self) -> None:
        self._agent = self._api.register_agent(self._registration, repeatable=True)["agent"]

    def _serve(self) -> None:
        results: list[T.Result] = []
        while results or not self._stop.is_set():
            want = int(not self._stop.is_set())
            try:
                answer = self._api.work({"agent": self._agent, "want": want, "wait_ms": want * POLL_MS, "results": results},
                                        repeatable=True)
            except EzError as error:
                if error.code in MALFORMED and results and results[0].get("error", {}).get("code") != "OUTPUT_INVALID":
                    results[0].update({"outcome": "failed", "output": None, "artifacts": [],
                                       "error": {"code": "OUTPUT_INVALID", "message": one_line(str(error), 1000)}})
                elif want and (error.retry or error.code == "AGENT_NOT_FOUND"):  # the heartbeat registers again
                    self._stop.wait(HEARTBEAT_S)
                else:
                    raise
                continue
            for result in results:
                del self._held[result["fence"]]
            results = [self._held.setdefault(item["fence"], Attempt(self._api, item)).perform(self._handler)
                       for item in answer["tasks"]]

    def _keep_alive(self) -> None:
        known = True
        while not self._ended.wait(HEARTBEAT_S):
            held = self._held.copy()
            try:
                if not known:
                    self._register()
                    known = True
                answer = self._api.heartbeat(self._agent, {"leases": list(held)}, repeatable=True)
            except EzError as error:
                if error.code == "AGENT_NOT_FOUND":
                    known = False
                elif not error.retry:
                    raise
                continue
            for fence in held.keys() & {*answer["unknown"], *(one["fence"] for one in answer["cancel"])}:
                held[fence].cancelled.set()
