import logging
import signal
import threading
from typing import Any

from django.core.management.base import BaseCommand
from django.db import Error, close_old_connections

from apps.core.worker import run_due_jobs

logger = logging.getLogger(__name__)


class Command(BaseCommand):
    help = "Sends queued mail and runs the periodic jobs until it is stopped."

    def handle(self, *args: Any, **options: Any) -> None:
        stopped = threading.Event()
        for number in (signal.SIGINT, signal.SIGTERM):
            signal.signal(number, lambda *_: stopped.set())
        while not stopped.is_set():
            close_old_connections()
            try:
                run_due_jobs()
            except Error as error:
                logger.warning("Waiting for the database: %s", error)
            stopped.wait(1)
