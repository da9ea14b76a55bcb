#!/usr/bin/env python3
"""Writes cassette.jsonl from turns.py."""
import argparse
import hashlib
import json
import sys
from pathlib import Path

from script import HERE, Turn
from turns import turns_by_task

CASSETTE = HERE / "cassette.jsonl"
HEADER = {"ez_cassette": 1, "match": {"by": "task"},
          "note": "A model-written script, not a recording of the vendors' models: build.py made it from turns.py, which was written "
                  "for this example. See README.md."}
MODEL = "scripted"
PATH = "/v1/messages"  # the built-in agents speak this dialect to the gateway, whatever their vendor


def messages_stream(name: str, turn: Turn, tokens: int) -> list[str]:
    events = []

    def event(kind: str, **members):
        events.append(f"event: {kind}\ndata: {json.dumps({'type': kind, **members}, ensure_ascii=False)}\n\n")

    event("message_start", message={
        "id": f"msg_{name}", "type": "message", "role": "assistant", "model": MODEL, "content": [], "stop_reason": None,
        "stop_sequence": None, "usage": {"input_tokens": 0, "output_tokens": 1}})
    index = 0
    if turn.text:
        event("content_block_start", index=0, content_block={"type": "text", "text": ""})
        event("content_block_delta", index=0, delta={"type": "text_delta", "text": turn.text})
        event("content_block_stop", index=0)
        index = 1
    for number, call in enumerate(turn.calls):
        event("content_block_start", index=index, content_block={
            "type": "tool_use", "id": f"toolu_{name}_{number}", "name": call.name, "input": {}})
        event("content_block_delta", index=index, delta={
            "type": "input_json_delta", "partial_json": json.dumps(call.input, ensure_ascii=False)})
        event("content_block_stop", index=index)
        index += 1
    event("message_delta", delta={"stop_reason": "tool_use", "stop_sequence": None}, usage={"output_tokens": tokens})
    event("message_stop")
    return events


def compact(value: object) -> str:
    return json.dumps(value, ensure_ascii=False, sort_keys=True, separators=(",", ":"))


def line_of(task: str, number: int, turn: Turn) -> dict[str, object]:
    body = {"task": task}
    tokens = len(compact(turn).encode()) // 4
    return {"request": {"method": "POST", "path": PATH, "body": body,
                        "hash": hashlib.sha256(f"POST {PATH}\n{compact(body)}".encode()).hexdigest()},
            "answer": {"status": 200, "headers": {"content-type": "text/event-stream"}, "stream": True,
                       "chunks": messages_stream(f"{task}_{number:02d}", turn, tokens)}}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    choice = parser.add_mutually_exclusive_group()
    choice.add_argument("--check", action="store_true", help="only say whether the file is up to date")
    choice.add_argument("--long", type=Path, metavar="FILE", help="write the long form, with all scenarios, to that file")
    options = parser.parse_args()
    lines = [line_of(task, number, turn) for task, turns in turns_by_task(long=bool(options.long)).items() for number, turn in enumerate(turns, 1)]
    text = "".join(compact(line) + "\n" for line in [HEADER, *lines])
    if options.check:
        same = CASSETTE.read_text(encoding="utf-8") == text
        print("The cassette is up to date." if same else "The cassette is out of date; run cassette/build.py.")
        return 0 if same else 1
    path = options.long or CASSETTE
    path.write_text(text, encoding="utf-8")
    print(f"{path}: {len(lines)} answers")
    return 0


if __name__ == "__main__":
    sys.exit(main())
