"""Takes messages one at a time, and keeps the lease of each while its handler works."""
import threading
from collections.abc import Callable
from contextlib import suppress

from .errors import EzError, one_line
from .generated import types as T
from .generated.api import Api

POLL_MS = 1000  # also how soon a stop is noticed


class Consumer:
    def __init__(self, api: Api, handler: Callable[[T.Delivery], object], max_attempts: int, lease_ms: int) -> None:
        self._api, self._handler, self._max_attempts, self._lease_ms = api, handler, max_attempts, lease_ms

    def run(self, topic: str, group: str, stop: threading.Event) -> None:
        request: T.TakeDeliveriesBody = {"group": group, "max": 1, "wait_ms": POLL_MS, "lease_ms": self._lease_ms}
        while not stop.is_set():
            try:
                for delivery in self._api.take_deliveries(topic, request, repeatable=True)["deliveries"]:
                    self._api.settle_deliveries(self._handle(delivery), repeatable=True)
            except EzError as error:
                if not error.retry:
                    raise
                stop.wait(1)

    def _handle(self, delivery: T.Delivery) -> T.SettleDeliveriesBody:
        tag, attempt, done = delivery["tag"], delivery["attempt"], threading.Event()
        threading.Thread(target=self._keep, args=(tag, done), daemon=True).start()
        try:
            self._handler(delivery)
            return {"ack": [tag]}
        except Exception as error:
            reason = one_line(f"{type(error).__name__}: {error}", 200)
            if attempt >= self._max_attempts:
                return {"bury": [{"tag": tag, "reason": reason}]}
            return {"nack": [{"tag": tag, "reason": reason, "delay_ms": min(60_000, 100 << attempt)}]}
        finally:
            done.set()

    def _keep(self, tag: str, done: threading.Event) -> None:
        while not done.wait(self._lease_ms / 3000):
            with suppress(EzError):  # at worst the message comes again
                self._api.settle_deliveries({"extend": [{"tag": tag, "lease_ms": self._lease_ms}]}, repeatable=True)
