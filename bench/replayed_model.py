"""A script for the strict provider that replays the edits of a public commit."""
import difflib
import json
import re
import shlex
import sys
from collections.abc import Sequence
from dataclasses import dataclass, field
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "tests/provider"))
from strict_provider import MODELS, Call, Entry, Finish, Json, Move, Run  # noqa: E402

MIDDLE_MODEL = "claude-sonnet-5-6"
FILES_PER_TURN = 12
MISTAKE = "def unfinished(:"
GUIDE = "Follow the conventions of the first files, and keep what each function does. " * 26
REVIEWER_TURNS = 3
LEFT_OUT = "its edits were left out because"  # of the prompt that shows a failure to the next round
FAILED_CHECK = re.compile("check has failed|failed on the merged tree")  # of a message to an agent that has finished
DONE = Finish("Change the files as asked\n\nTheir check passes.")


def prices(bill: Sequence[Entry]) -> Json:
    return {"dollars": round(sum(entry.dollars for entry in bill), 2), "calls": len(bill),
            "dollars_on_middle_model": round(sum(MODELS[MIDDLE_MODEL].dollars(entry.usage) for entry in bill), 2)}


@dataclass
class Edits:
    """The commands with which every contestant does the same work."""
    texts: dict[str, tuple[str, str]]  # by path, before and after
    wrong: set[str]  # their first edit does not compile

    def read(self, paths: list[str]) -> str:
        return "cat " + shlex.join(paths)

    def write(self, path: str) -> str:
        """As a patch or as a whole file, whichever is shorter."""
        before, after = self.texts[path]
        patch = "".join(difflib.unified_diff(before.splitlines(True), after.splitlines(True), path, path, n=1))
        is_patch = len(patch) < len(after) and before.endswith("\n") and "\r" not in before
        command = f"patch -sp0 <<'END_OF_FILE'\n{patch}" if is_patch else f"cat > {shlex.quote(path)} <<'END_OF_FILE'\n{after}"
        return command + "END_OF_FILE\n" + (f"echo '{MISTAKE}' >> {shlex.quote(path)}\n" if path in self.wrong else "")

    def steps(self, paths: list[str], check: str) -> list[str]:
        """Each turn that writes also checks, and the next one mends what that has shown."""
        commands = []
        for at in range(0, len(paths), FILES_PER_TURN):
            some = paths[at:at + FILES_PER_TURN]
            commands += [self.read(some), "".join(map(self.write, some)) + check.replace("FILES", shlex.join(some))]
            if wrong := [path for path in some if path in self.wrong]:
                commands.append(f"sed -i '$d' {shlex.join(wrong)}; " + check.replace("FILES", shlex.join(wrong)))
        return commands


@dataclass
class ReplayedModel:
    edits: Edits
    first: list[str]  # the commands with which the first agent of `ez do --each` begins
    opening: Json = field(default_factory=dict)  # of the first request; the rivals use it too
    faults: dict[str, str] = field(default_factory=dict)  # by path, the text that an agent writes until it is shown a failed check
    tests_of: str = ""  # runs the tests of FILE
    written: set[str] = field(default_factory=set)  # of the faults
    fixed_at: dict[int, int] = field(default_factory=dict)  # by conversation, the turn that fixes its faults

    def __call__(self, call: Call) -> Move:
        if call.role == "reviewer":
            flags = [{"id": int(number), "asked": False} for number in re.findall(r"## Flag (\d+)", call.first_text)]
            return (Run("git diff $EZ_BASE --stat | tail -n 20" + " " * call.turn) if call.turn + 1 < REVIEWER_TURNS
                    else Finish("No fault.", {"summary": "No fault.", "flags": flags}))
        self.opening = self.opening or {name: call.body[name] for name in ("model", "tools", "system")}
        named = re.search(r"(?:no others|Your items|The files): (\[.*\])", call.first_text)
        assert named, call.first_text
        paths = [path for item in json.loads(named[1]) if (path := item.partition("\n")[0]) in self.edits.texts]
        faulty = [path for path in paths if path in self.faults]
        tests = "".join(f"; {self.tests_of.replace('FILE', path)} 2>&1 | tail -n 20" for path in faulty)
        if LEFT_OUT in call.first_text:
            commands, faulty = self.edits.steps(paths, "/ez/check" + tests), []
        else:
            self.written.update(faulty)
            texts = self.edits.texts | {path: (self.edits.texts[path][0], self.faults[path]) for path in faulty}
            commands = Edits(texts, self.edits.wrong).steps(paths, "/ez/check")
        if "You go first" in call.first_text:
            commands = [*self.first, *commands[:-1], f"echo '{GUIDE}' > /ez/out/guide.md\n" + "".join(commands[-1:])]
        is_told = call.turn > len(commands) and FAILED_CHECK.search(call.last_text)
        if faulty and is_told and self.fixed_at.setdefault(call.conversation, call.turn) == call.turn:
            fixes = Edits({path: (self.faults[path], self.edits.texts[path][1]) for path in faulty}, set())
            return Run("".join(map(fixes.write, faulty)) + "/ez/check" + tests)
        return Run(commands[call.turn]) if call.turn < len(commands) else DONE
