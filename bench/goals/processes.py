"""Servers that a judge starts and stops."""
import contextlib
import os
import signal
import socket
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path
from typing import Any

START_S = 120


class NotStarted(Exception):
    """A program failed before it was ready. The message ends with its output."""


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as probe:
        return int(probe.getsockname()[1])


def listens(port: int) -> bool:
    with contextlib.suppress(OSError), socket.create_connection(("localhost", port), 5):
        return True
    return False


def eventually(condition: Callable[[], Any], seconds: float) -> Any:
    """The first true value of `condition`, or its last one."""
    end = time.monotonic() + seconds
    while not (value := condition()) and time.monotonic() < end:
        time.sleep(0.1)
    return value


def run(command: Sequence[str | Path], **options: Any) -> None:
    done = subprocess.run(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=1800, **options)
    if done.returncode:
        raise NotStarted(f"`{' '.join(map(str, command))}` failed:\n{done.stdout[-2000:].decode(errors='replace')}")


@contextlib.contextmanager
def running(command: Sequence[str | Path], port: int, **options: Any) -> Iterator[None]:
    """Enters when `port` accepts connections, and ends the command's process group afterwards."""
    with tempfile.TemporaryFile() as log:
        process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True, **options)
        try:
            eventually(lambda: listens(port) or process.poll() is not None, START_S)
            if not listens(port):
                log.seek(max(0, log.tell() - 2000))
                raise NotStarted(f"`{' '.join(map(str, command))}` did not open its port:\n{log.read().decode(errors='replace')}")
            yield
        finally:
            for ending in (signal.SIGINT, signal.SIGKILL):
                with contextlib.suppress(ProcessLookupError, subprocess.TimeoutExpired):
                    os.killpg(process.pid, ending)
                    process.wait(10)
