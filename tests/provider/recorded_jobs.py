"""Scripts with the calls and sizes of recorded jobs. The recordings hold no text, so commands print filler, and the last one makes a real change."""
import json
import re
from collections import defaultdict
from dataclasses import dataclass
from pathlib import Path

from strict_provider import Call, Finish, Move, Run, Say, in_order
from strict_provider.wire import BYTES_PER_TOKEN

# Agents shorten longer results. What does not fit into a turn is printed by the next ones, or near the end by earlier ones.
MAX_RESULT_BYTES, MAX_COMMANDS = 28_000, 6
FRAME_BYTES = 300  # of a tool call and its result
MAX_REVIEW_STEPS = 14


@dataclass(frozen=True)
class Job:
    name: str
    trace: str
    growth: list[int]
    output: list[int]

    def steps(self) -> list[list[str]]:
        """The commands of each call but the last. The prompt grows by the call's own output, and then by what they print."""
        steps, owed = [], 0
        for step, (growth, output) in enumerate(zip(self.growth, self.output)):
            written = "text " * ((min(growth, output) * BYTES_PER_TOKEN - FRAME_BYTES) // 5)
            owed += growth * BYTES_PER_TOKEN - len(written)
            early = max(0, sum(later * BYTES_PER_TOKEN - MAX_COMMANDS * MAX_RESULT_BYTES for later in self.growth[step + 1:]))
            commands: list[str] = []
            while not commands or (owed + early > FRAME_BYTES and len(commands) < MAX_COMMANDS):
                size = max(0, min(owed + early - FRAME_BYTES, MAX_RESULT_BYTES))
                commands.append(f"seq -f 'This is line %g of file {len(commands)}, which the agent reads in step {step}.' 999 | head -c {size}")
                owed -= size + FRAME_BYTES
            commands[0] += f"; : '{written}'; printf '[ran %s]' {step}"  # Codex drops the last results when it compacts
            steps.append(commands)
        return steps


JOBS = {job["name"]: Job(**job) for job in json.loads(Path(__file__).with_suffix(".json").read_text())["jobs"]}


class Replay:
    """No review is recorded. The reviewer is assumed to repeat the first half of the author's steps, 14 at most, and to find nothing."""

    def __init__(self, job: Job, change: str) -> None:
        steps = job.steps()
        steps[-1][-1] += "\n" + change
        runs = [Run(commands[0], beside=commands[1:], tokens=tokens) for commands, tokens in zip(steps, job.output)]
        reviewed = min(len(runs) // 2, MAX_REVIEW_STEPS)
        self.moves: dict[str, list[Move]] = {
            "author": [*runs, Finish(tokens=job.output[-1])],
            "reviewer": [*runs[:reviewed], Finish(output={"summary": "I found no fault."}, tokens=job.output[reviewed])]}
        self.ran: dict[str, set[int]] = defaultdict(set)  # by role, the steps whose output came back

    def __call__(self, call: Call) -> Move:
        """Also the provider's `aside`, because a step's output may come back only in the request for a summary."""
        self.ran[call.role].update(map(int, re.findall(r"\[ran (\d+)]", call.text)))
        return in_order(**self.moves)(call) if call.purpose == "work" else Say("The work goes on.")

    def take(self, moves: dict[str, list[Move]]) -> None:
        """In place of those of the recorded job."""
        self.moves = {role: [Run(f"{move.command}\nprintf '[ran %s]' {step}") if isinstance(move, Run) else move for step, move in enumerate(own)]
                      for role, own in moves.items()}

    def missing(self, role: str) -> list[int]:
        return sorted(set(range(len(self.moves[role]) - 1)) - self.ran[role])
