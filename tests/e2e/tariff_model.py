"""A scripted model that plans, checks, builds and reviews a product: a shell script for each shipping tariff.

A task has five requirements and takes ten calls; a check and a review take three each. A milestone has five tasks, of which the last needs the first.
The model has no memory. It reads its place from the conversation and repeats a step that has failed, so work that ez loses is paid again."""
import re
import shlex

from goal_models import Call
from llm_provider import REVIEWER
from strict_provider.wire import blocks_of

PER_TASK = 5
TASKS_PER_MILESTONE = 5
EDITS_PER_TURN = 25
BANDS = 12
FINISH: list[Call] = [("finish", {"summary": "It is done.", "outcome": "done"})]


def command(text: str) -> list[Call]:
    return [("run_command", {"command": text})]


def tariff_path(number: int) -> str:
    return f"tariffs/zone{number}.sh"


def tariff(number: int) -> str:
    bands = "".join(f'if [ "$grams" -le {500 * band} ]; then\n  echo {100 * band + number}\n  exit 0\nfi\n' for band in range(1, BANDS + 1))
    return f'# Prints the price in cents of a parcel to zone {number}.\ngrams=$1\n{bands}echo "the parcel is too heavy" >&2\nexit 1\n'


def check(number: int) -> str:
    return "".join(f'test "$(sh {tariff_path(number)} {500 * band})" = {100 * band + number}\n' for band in (1, BANDS))


def writes_tariff(number: int) -> str:
    return f"mkdir -p tariffs && printf %s {shlex.quote(tariff(number))} > {tariff_path(number)}"


LOOK = command("cat README.md")


class TariffModel:
    def __init__(self, requirements: int) -> None:
        self.numbers = range(1, requirements + 1)
        self.per_milestone = min(PER_TASK * TASKS_PER_MILESTONE, requirements // 2)

    def milestone(self, number: int) -> str:
        return f"m{(number - 1) // self.per_milestone + 1}"

    def plan(self, prompt: str) -> tuple[str, list[list[Call]]]:
        states = {int(number): state for number, state in re.findall(r"(?m)^- R(\d+) \((\w+)", prompt)}
        tasks = re.findall(r"(?m)^- ([\w-]+) \((open|done|failed|waits)[^)]*?, for R(\d+)", prompt)
        edits: list[Call] = []
        if not states:
            edits += [("add_milestone", {"id": self.milestone(n), "title": f"Zones from {n}"}) for n in self.numbers[::self.per_milestone]]
            edits += [("add_requirement", {"id": f"R{n}", "milestone": self.milestone(n), "text": f"Parcels to zone {n} have a price.",
                                           "how": f"`sh {tariff_path(n)} GRAMS` prints {n} cents plus 100 for each 500 g."}) for n in self.numbers]
        edits += [("retry_task", {"id": name}) for name, state, _ in tasks if state == "failed"]
        owned = {int(first) for _, state, first in tasks if state != "done"}
        edits += [("add_task", {"id": f"fix{n}-{len(tasks)}", "prompt": f"Fix zone {n}.", "requirements": [f"R{n}"]})
                  for n, state in states.items() if state == "broken" and n not in owned]
        current = next((self.milestone(n) for n in self.numbers if states.get(n, "open") == "open"), "the end")
        firsts = [n for n in self.numbers[::PER_TASK] if self.milestone(n) == current]
        edits += [("add_task", {"id": f"zones{n}", "prompt": f"Build the tariffs from zone {n}.", "requirements": [f"R{n + i}" for i in range(PER_TASK)],
                                "dependencies": [f"zones{firsts[0]}"] if n in firsts[1:][-1:] else []})
                  for n in firsts if f"zones{n}" not in (name for name, _, _ in tasks)]
        return f"plan of {current}", [LOOK, *(edits[at:at + EDITS_PER_TURN] for at in range(0, len(edits), EDITS_PER_TURN)), FINISH]

    def script(self, prompt: str) -> tuple[str, list[list[Call]]]:
        if "You plan work for a fleet" in prompt:
            return self.plan(prompt)
        if found := re.search(r"Write the check of requirement R(\d+)", prompt):
            return f"check of R{found[1]}", [LOOK, command(f"printf %s {shlex.quote(check(int(found[1])))} > /ez/out/check.sh"), FINISH]
        if "without conflict markers, but the check fails" in prompt:
            return "red merge", [LOOK, [("finish", {"summary": "The two sides want different prices.", "outcome": "blocked"})]]
        if "Two pieces of work on this repository do not fit together" in prompt:
            return "conflict", [LOOK, command("cp -r /ez/merge/ours/. ."), FINISH]
        numbers = sorted({int(number) for number in re.findall(r"tariffs/zone(\d+)\.sh", prompt)})
        if not numbers:
            return prompt[:20], [[]]
        name, tried = f"R{numbers[0]} to R{numbers[-1]}", command("".join(map(check, numbers)))
        if REVIEWER in prompt:
            return f"review of {name}", [LOOK, tried, [("finish", {**FINISH[0][1], "output": {"summary": "I found no fault."}})]]
        return f"work on {name}", [LOOK, command("git ls-files"), *(command(writes_tariff(n)) for n in numbers), tried, command("git status --short"), FINISH]

    def __call__(self, messages: list[dict]) -> tuple[str, list[Call]]:
        name, steps = self.script("".join(block.get("text", "") for block in blocks_of(messages[0]["content"])))
        results = [[block for block in blocks_of(message["content"]) if block["type"] == "tool_result"] for message in messages]
        done = sum(bool(turn) and not any(block.get("is_error") for block in turn) for turn in results)
        return name, steps[done % len(steps)]  # work that is sent back is done again
