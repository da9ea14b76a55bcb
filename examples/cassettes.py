"""Makes a cassette (docs/formats/cassette.md) from scripted model replies. Each task gets its replies in order, whatever it asks."""
import hashlib
import json
from pathlib import Path
from typing import NamedTuple

MODEL = "scripted"
PATH = "/v1/messages"  # the built-in agents speak this dialect to the gateway, whatever their vendor


class Call(NamedTuple):
    name: str
    input: dict


class Turn(NamedTuple):
    text: str
    calls: list[Call]


def turn(text: str, *calls: Call) -> Turn:
    return Turn(text, list(calls))


def edit(path: str, old: str, new: str) -> Call:
    return Call("edit_file", {"path": path, "old_text": old, "new_text": new})


def files_in(folder: Path) -> dict[str, str]:
    return {str(path.relative_to(folder)): path.read_text(encoding="utf-8") for path in sorted(folder.rglob("*")) if path.is_file()}


def run(command: str) -> Call:
    return Call("run_command", {"command": command})


def finish(summary: str) -> Call:
    return Call("finish", {"summary": summary})


def plan(tool: str, **arguments: object) -> Call:
    return Call(tool, arguments)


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


def cassette(turns_by_task: dict[str, list[Turn]], origin: str) -> str:
    header = {"ez_cassette": 1, "match": {"by": "task"}, "note": f"A model-written script, not a recording of the vendors' models: {origin}"}
    lines = [line_of(task, number, one) for task, turns in turns_by_task.items() for number, one in enumerate(turns, 1)]
    return "".join(compact(line) + "\n" for line in [header, *lines])
