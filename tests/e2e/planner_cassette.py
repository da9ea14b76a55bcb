"""Cassettes for `ez new`, written by hand: no model ever said any of this. The requests are compared by their model only, so that the
planner's prompt may change; the answers come in the order in which they stand here."""
import hashlib
import json
from pathlib import Path

MODEL = "claude-opus-5-5"
HEADER = {"ez_cassette": 1, "match": {"ignore": ["system", "tools", "tool_choice", "messages", "max_tokens"]},
          "note": "Written by hand for tests/e2e/test_new.py. The plans of its answers are the test's own."}

SUMMARY = "It sells things."
CALLS = [("add_requirement", {"id": "R1", "text": "The shop has a page.", "check": "grep -q page page.txt"}),
         ("add_task", {"id": "ground", "run": "echo shop > shop.txt", "verify": "grep -q shop shop.txt"}),
         ("add_task", {"id": "page", "dependencies": ["ground"], "run": "echo page > page.txt", "requirements": ["R1"]})]
# The turns of one answer each: a list of calls, or words.
GOOD = [CALLS, SUMMARY]
ONLY_WORDS = ["Here you are."]
NOT_VALID = [[("add_task", {"id": "a", "run": "x", "dependancies": ["b"]})], SUMMARY]


def answer(turn: list | str) -> dict:
    says = isinstance(turn, str)
    return {"id": "msg_1", "type": "message", "role": "assistant", "model": MODEL, "stop_reason": "end_turn" if says else "tool_use",
            "stop_sequence": None, "usage": {"input_tokens": 3000, "output_tokens": 1000},
            "content": [{"type": "text", "text": turn}] if says else [
                {"type": "tool_use", "id": f"call_{n}", "name": name, "input": arguments} for n, (name, arguments) in enumerate(turn)]}


def entry(body: dict, turn: list | str) -> str:
    text = json.dumps(body, sort_keys=True, separators=(",", ":"))
    digest = hashlib.sha256(f"POST /v1/messages\n{text}".encode()).hexdigest()
    return json.dumps({
        "request": {"method": "POST", "path": "/v1/messages", "hash": digest, "body": body},
        "answer": {"status": 200, "headers": {"content-type": "application/json"}, "stream": False,
                   "chunks": [json.dumps(answer(turn))]}}) + "\n"


def write(path: Path, turns: list) -> Path:
    path.write_text(json.dumps(HEADER) + "\n" + "".join(entry({"model": MODEL}, turn) for turn in turns))
    return path
