#!/usr/bin/env python3
"""Writes cassette.jsonl from turns.py."""
import argparse
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2]))
from cassettes import cassette  # noqa: E402
from script import HERE  # noqa: E402
from turns import turns_by_task  # noqa: E402

CASSETTE = HERE / "cassette.jsonl"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    choice = parser.add_mutually_exclusive_group()
    choice.add_argument("--check", action="store_true", help="only say whether the file is up to date")
    choice.add_argument("--long", type=Path, metavar="FILE", help="write the long form, with all scenarios, to that file")
    options = parser.parse_args()
    text = cassette(turns_by_task(long=bool(options.long)), "build.py made it from turns.py, which was written for this example. See README.md.")
    if options.check:
        same = CASSETTE.read_text(encoding="utf-8") == text
        print("The cassette is up to date." if same else "The cassette is out of date; run cassette/build.py.")
        return 0 if same else 1
    path = options.long or CASSETTE
    path.write_text(text, encoding="utf-8")
    print(f"Wrote {path}.")
    return 0


if __name__ == "__main__":
    sys.exit(main())
