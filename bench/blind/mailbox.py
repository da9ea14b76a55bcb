"""The requests that wait for the player of one role, and its answers. An answer cannot be changed."""
import json
import re
from collections import defaultdict
from pathlib import Path

from .cases import Json, Refused, digest, load, save

PIECE_CHARACTERS = 27_000
HEADER = re.compile(r"(?m)^@@@ (\S+) (\S+) *$\n?")
Answer = list[tuple[str, Json]]  # tools and their arguments


class Mailbox:
    def __init__(self, root: Path, role: str) -> None:
        self.folder = root / "play" / role

    def has(self, name: str) -> bool:
        return (self.folder / f"{name}.request").exists()

    def post(self, name: str, text: str, tools: Json, common: str = "", earlier: str = "") -> None:
        """`tools` has a schema for each. The player sees each `common` text once, and `earlier` only on request."""
        save(self.folder / f"{name}.request", {"text": text, "tools": tools, "common": common, "earlier": earlier})

    def answer_to(self, name: str) -> Answer:
        file = self.folder / f"{name}.answer"
        return [(tool, arguments) for tool, arguments in load(file)] if file.exists() else []

    def waiting(self) -> list[str]:
        return sorted(file.stem for file in self.folder.glob("*.request") if not file.with_suffix(".answer").exists())

    def withdraw(self, name: str) -> None:
        (self.folder / f"{name}.request").replace(self.folder / f"{name}.withdrawn")

    def rewind(self) -> None:
        """For a player that has lost its context."""
        save(self.folder / "cursor.json", {"shown": [], "unread": "", "rewound": True})

    def next_piece(self) -> str:
        """Empty if nothing waits. A request is split only if it does not fit into a piece of its own."""
        file = self.folder / "cursor.json"
        cursor: Json = load(file) if file.exists() else {"shown": [], "unread": "", "rewound": False}
        shown, unread, waiting = cursor["shown"], cursor["unread"], self.waiting()
        if not waiting and not unread:
            return ""
        for name in (name for name in waiting if name not in shown):
            request = load(self.folder / f"{name}.request")
            mark, conversation = digest(request["common"].encode())[:4], name.rpartition(".")[0]
            text = "" if mark in shown else f"\n######## INSTRUCTIONS {mark}\n{request['common']}\n"
            earlier = request["earlier"] if cursor["rewound"] and conversation not in shown else ""
            text += f"\n######## REQUEST {name} (instructions {mark})\n{earlier}{request['text']}\n######## END OF {name}\n"
            if unread and len(unread + text) > PIECE_CHARACTERS:
                break
            unread += text
            shown += [name, mark, conversation]
        end = len(unread) if len(unread) <= PIECE_CHARACTERS else unread.rfind("\n", 0, PIECE_CHARACTERS) + 1 or PIECE_CHARACTERS
        save(file, cursor | {"unread": unread[end:]})
        if unread[end:]:
            return f"{unread[:end]}\n[This request continues: run next again before you answer it.]"
        seen = [name for name in waiting if name in shown]
        return f"{unread}\n[Waiting for your answer: {' '.join(seen)}. Not shown yet: {len(waiting) - len(seen)}.]"

    def take(self, text: str) -> tuple[list[str], list[str]]:
        """Sections begin with `@@@ REQUEST TOOL`. Returns the requests that are now answered, and why the others are not."""
        before, *parts = HEADER.split(text)
        if before.strip() or not parts:
            raise Refused("an answer begins with the line `@@@ REQUEST TOOL`")
        sections = defaultdict(list)
        for name, tool, body in zip(parts[::3], parts[1::3], parts[2::3]):
            sections[name].append((tool, body))
        taken, errors = [], []
        for name, calls in sections.items():
            try:
                if name not in self.waiting():
                    raise ValueError("no such request waits, and answers are final")
                if "finish" in dict(calls[:-1]):
                    raise ValueError("finish has to be the last call of its answer")
                tools = load(self.folder / f"{name}.request")["tools"]
                save(self.folder / f"{name}.answer", [parse_call(tool, body, tools) for tool, body in calls])
                taken.append(name)
            except ValueError as error:
                errors.append(f"{name}: {error}")
        return taken, errors


def parse_call(tool: str, body: str, tools: Json) -> tuple[str, Json]:
    """`sh` is run_command without JSON's escapes."""
    tool, arguments = ("run_command", {"command": body}) if tool == "sh" else (tool, json.loads(body))
    if tool not in tools or not isinstance(arguments, dict):
        raise ValueError(f"give a JSON object to one of these tools: {', '.join(tools)}")
    for field in tools[tool].get("required", []):
        allowed = tools[tool].get("properties", {}).get(field, {}).get("enum")
        if field not in arguments or (allowed and arguments[field] not in allowed):
            raise ValueError(f"{tool} needs `{field}`" + (f", one of {json.dumps(allowed)}" if allowed else ""))
    return tool, arguments
