"""Keeps a running server from packing its mirrors. `git fsck` reports objects as missing when their pack is replaced under it."""
import contextlib
import fcntl
import os
from collections.abc import Iterator
from pathlib import Path


@contextlib.contextmanager
def packing_held(mirror: Path) -> Iterator[None]:
    """Takes the lock that a backup takes, once any packing under way has ended."""
    folder = os.open(mirror.parent, os.O_RDONLY)
    try:
        fcntl.flock(folder, fcntl.LOCK_SH)
        yield
    finally:
        os.close(folder)
