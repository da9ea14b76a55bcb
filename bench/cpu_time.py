"""The CPU time of commands, with that of the server which they leave running."""

import contextlib
import ctypes
import os
import resource
from pathlib import Path

SET_CHILD_SUBREAPER = 36


def adopt_orphans() -> None:
    ctypes.CDLL(None).prctl(SET_CHILD_SUBREAPER, 1)


def cpu_seconds(data: str) -> float:
    """Of the commands that have ended, and of the server and workers of that data directory with theirs."""
    with contextlib.suppress(ChildProcessError):
        while os.waitpid(-1, os.WNOHANG)[0]:  # the first process of a sandbox outlives its parent
            pass
    ended = resource.getrusage(resource.RUSAGE_CHILDREN)
    ticks = 0
    for process in Path("/proc").glob("[0-9]*"):
        try:
            if data in (process / "cmdline").read_text().split("\0"):
                ticks += sum(map(int, (process / "stat").read_text().rsplit(")", 1)[1].split()[11:15]))
        except (OSError, UnicodeError):
            pass  # it has ended
    return ended.ru_utime + ended.ru_stime + ticks / os.sysconf("SC_CLK_TCK")
