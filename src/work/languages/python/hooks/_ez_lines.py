"""Writes as LCOV which of the lines in lines.txt have run. It imports nothing that Python has not loaded at its start.

It runs with the project's Python, so it has to stay portable: 3.8 and later.
"""
from __future__ import annotations

import os
import sys
from os import O_APPEND, O_CREAT, O_WRONLY, close, write
from os import open as open_file

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import CodeType, FrameType
    from typing import Any

MONITORING: Any = getattr(sys, "monitoring", None)
TOOL = 4  # a number that no kind of tool has reserved
MOST_EVENTS = 1_000_000  # traced calls and lines; they cost about half a second

asked: dict[str, set[int]] = {}  # by path, those that have not run yet
loaded: set[str] = set()
paths: dict[str, str] = {}  # by the name that code has; empty: nothing is asked of it
waiting: dict[CodeType, set[int]] = {}
events = 0


def record(path: str, *lines: str) -> None:
    try:
        file = open_file("/ez/tests/python.coverage", O_WRONLY | O_APPEND | O_CREAT)
        write(file, "\n".join((f"SF:{path}", *lines, "")).encode("utf-8", "surrogateescape"))
        close(file)
    except OSError:
        pass


def give_up() -> None:
    for path, lines in asked.items():
        if lines:
            record(path, "ez:incomplete")
            lines.clear()


def lines_in(code: CodeType) -> set[int]:
    if hasattr(code, "co_lines"):
        return {line for _, _, line in code.co_lines() if line}
    lines = [code.co_firstlineno]
    for step in code.co_lnotab[1::2]:
        lines.append(lines[-1] + (step if step < 128 else step - 256))
    return set(lines)


def all_lines_in(code: CodeType) -> set[int]:
    return lines_in(code).union(*(all_lines_in(inner) for inner in code.co_consts if isinstance(inner, type(code))))


def is_watched(code: CodeType) -> bool:
    name = code.co_filename
    if name not in paths:
        paths[name] = ""
        if any(path.rpartition("/")[2] == name.rpartition("/")[2] for path in asked):
            paths[name] = os.path.realpath(name) if os.path.realpath(name) in asked else ""
    path = paths[name]
    if not path:
        return False
    if path not in loaded:
        if code.co_name != "<module>":
            return False
        loaded.add(path)
        asked[path] &= all_lines_in(code)
        record(path, "DA:0,1", *(f"DA:{line},0" for line in asked[path]))
    if code not in waiting:
        waiting[code] = lines_in(code) & asked[path]
    return not waiting[code].isdisjoint(asked[path])


def note_line(code: CodeType, line: int) -> None:
    path = paths[code.co_filename]
    if line in asked[path]:
        asked[path].discard(line)
        record(path, f"DA:{line},1")


def on_start(code: CodeType, _offset: int) -> Any:
    if is_watched(code):
        MONITORING.set_local_events(TOOL, code, MONITORING.events.LINE)
    return MONITORING.DISABLE


def on_line(code: CodeType, line: int) -> Any:
    note_line(code, line)
    return MONITORING.DISABLE


def stop_tracing() -> None:
    give_up()
    if sys.gettrace() is trace_call:
        sys.settrace(None)


def trace_call(frame: FrameType, _event: str, _argument: Any) -> Any:
    global events  # noqa: PLW0603
    events += 1
    if events > MOST_EVENTS:
        stop_tracing()
    code = frame.f_code
    return trace_line if paths.get(code.co_filename, True) and is_watched(code) else None


def trace_line(frame: FrameType, event: str, _argument: Any) -> Any:
    global events  # noqa: PLW0603
    if event == "line":
        note_line(frame.f_code, frame.f_lineno)
    events += 1
    if events > MOST_EVENTS or not any(asked.values()):
        stop_tracing()
    return trace_line


def may_be_python(words: Any) -> bool:
    import shutil
    words = [os.fsdecode(word) for word in ([words] if isinstance(words, (str, bytes, os.PathLike)) else words)]
    if os.path.basename(words[0]) in ("sh", "bash", "env") or " " in words[0] or "python" in " ".join(words):
        return True
    with open(shutil.which(words[0]) or os.devnull, "rb") as program:
        return program.read(2) == b"#!"


def on_audit(event: str, arguments: tuple[Any, ...]) -> None:
    """The programs that tests start do not load this hook."""
    if event not in ("subprocess.Popen", "os.exec", "os.posix_spawn", "os.system"):
        return
    try:
        if event == "os.system" or may_be_python(arguments[1]):
            give_up()
    except Exception:
        give_up()


def begin_tests() -> None:
    sys.addaudithook(on_audit)
    if MONITORING is None:
        import threading
        threading.settrace(trace_call)


def end_tests() -> None:
    was_replaced = MONITORING is None and (sys.gettrace() is not trace_call or "coverage.collector" in sys.modules)
    if was_replaced or {"multiprocessing.popen_spawn_posix", "multiprocessing.popen_forkserver"} & set(sys.modules):
        give_up()


def start(listing: str) -> None:
    with open(listing, encoding="utf-8", errors="surrogateescape") as file:
        for numbers, _, path in (row.rstrip("\n").partition(" ") for row in file):
            if path.endswith(".py"):
                asked[os.path.realpath("/workspace") + "/" + path] = set(map(int, numbers.split(",")))
    if not asked:
        return
    if MONITORING is None:
        sys.settrace(trace_call)
        return
    MONITORING.use_tool_id(TOOL, "ez")
    MONITORING.register_callback(TOOL, MONITORING.events.PY_START, on_start)
    MONITORING.register_callback(TOOL, MONITORING.events.LINE, on_line)
    MONITORING.set_events(TOOL, MONITORING.events.PY_START)
