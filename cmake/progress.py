#!/usr/bin/env python3
"""Between ninja and a person: what is built, how far that is, and how long it will still take.

Reads ninja's output with NINJA_STATUS='build: %f %t %e '. A terminal gets one line that is written over; anything else
a line for each tenth. What compilers say passes through.
"""
import re
import sys
from collections import deque

STATUS = re.compile(r"build: (\d+) (\d+) ([\d.]+) (.*)")
SILENT = ("ninja: Entering directory", "ninja: no work to do")
FIRST_GUESS_S = 20  # before that, the quick steps at the beginning would promise too much
RECENT_STEPS = 12  # whose pace is taken for the rest: those that the compiler's cache has come first


def status_line(done: int, total: int, ends: deque[float], step: str) -> str:
    seconds = ends[-1]
    line = f"build: {done * 100 // total}% of {total} steps, {seconds:.0f} s"
    if seconds >= FIRST_GUESS_S and done < total:
        pace = (seconds - ends[0]) / (len(ends) - 1)
        line += f", about {max(1, round(pace * (total - done) / 60))} min left"
    module = re.search(r"\b(?:src/\w+|tests|bench)/(\w+)", step)
    return line + (f": {module[1]}" if module else "")


def main() -> None:
    terminal = sys.stdout.isatty()
    erase = "\r\033[K" if terminal else ""
    told = 0
    ends = deque([0.0], maxlen=RECENT_STEPS + 1)
    for raw in sys.stdin.buffer:
        line = raw.decode(errors="replace").rstrip("\n")
        if status := STATUS.fullmatch(line):
            done, total = int(status[1]), int(status[2])
            ends.append(float(status[3]))
            if terminal or done * 10 // total > told:
                print(erase + status_line(done, total, ends, status[4]), end="" if terminal else "\n", flush=True)
            told = done * 10 // total
        elif not line.startswith(SILENT):
            print(erase + line, flush=True)
    print(erase, end="")


if __name__ == "__main__":
    main()
