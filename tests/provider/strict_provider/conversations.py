"""Finds the conversation and turn of a request. Tool call ids and summaries carry a mark with both."""
import itertools
import re
from dataclasses import dataclass, field

from .script import Call
from .wire import Answer, Part, Request, Said

# Phrases of ez's prompts.
ROLES = {"You plan work": "lead", "Review a change that": "reviewer", "Write the tests of": "test writer", "Explore a running": "explorer",
         "You are the arbiter": "arbiter", "You lead the work": "lead", "Judge a product that": "judge"}
# With these a task of a goal goes on from a copy of another task's conversation.
FORKS = {"you now build one job": "author", "Another agent has judged the merged": "author", "has changed since you judged it": "judge"}
# How the built-in agent, Claude Code and Codex ask for a summary.
SUMMARY_REQUESTS = ("will be replaced by a summary", "create a detailed summary of", "CONTEXT CHECKPOINT COMPACTION")
CALL_MARK, SUMMARY_MARK = re.compile(r"_c(\d+)t(\d+)n"), re.compile(r"\[summary c(\d+)t(\d+)n")


def last_text(history: list[Said]) -> str:
    return "\n".join([said.text for said in itertools.takewhile(lambda said: not said.by_model, reversed(history))][::-1])


def purpose_of(request: Request) -> str:
    if request.output_limit == 0:
        return "refresh"
    if request.asks_for_compaction or any(words in last_text(request.history) for words in SUMMARY_REQUESTS):
        return "summary"
    return "work" if request.tools else "other"


@dataclass
class Conversation:
    number: int
    role: str
    first_text: str
    is_answered: bool = False
    texts: set[str] = field(default_factory=set)  # its whole answers without a tool call, which have no mark
    parts: list[Part] = field(default_factory=list)  # of its last billed request

    def record(self, call: Call, parts: list[Part], answer: Answer, is_whole: bool) -> None:
        """Marks the answer. After a summary, the next request may begin anew."""
        answer.id = f"c{self.number}t{call.turn + (is_whole and call.purpose == 'work')}n{call.number}"
        if call.purpose == "summary" and is_whole:
            answer.text = f"<summary>{answer.text} [summary {answer.id}]</summary>"  # Claude Code asks for these tags
            self.parts = []
        elif call.purpose == "work":
            self.parts = parts
            self.is_answered |= is_whole
            if is_whole and not answer.calls:
                self.texts.add(answer.text)

    def departure(self, parts: list[Part]) -> str:
        """The first place in which a request does not extend the last one; empty if it does."""
        for before, now in zip(self.parts, [*parts, None]):
            if now is None or before.digest != now.digest:
                return now.place if now and now.place.startswith("tools") else before.place
        return ""


class Conversations:
    def __init__(self) -> None:
        self.by_number: dict[int, Conversation] = {}
        self.by_first_text: dict[str, Conversation] = {}

    def find(self, history: list[Said], purpose: str) -> tuple[Conversation, int]:
        marks = [(int(number), int(turn), at) for at, said in enumerate(history)
                 for number, turn in CALL_MARK.findall(said.call_id) or SUMMARY_MARK.findall(said.text) if int(number) in self.by_number]
        number, turn, at = max(marks, default=(0, 0, 0))
        conversation = self.by_number.get(number) or self.unmarked(history, purpose)
        for place in range(at + 1, len(history)) if number else ():
            said = history[place]
            if not said.by_model and (role := next((role for words, role in FORKS.items() if words in said.text), "")):
                conversation, turn, at = self.fork(conversation, role, said.text), 0, place
        return conversation, turn + sum(said.by_model and said.text in conversation.texts for said in history[at:])

    def fork(self, origin: Conversation, role: str, text: str) -> Conversation:
        """Its turns count from 0, and its first request has to extend the last one of `origin`."""
        key = f"{origin.number} {text}"
        if key not in self.by_first_text:
            new = Conversation(len(self.by_number) + 1, role, (origin.first_text if role == "judge" else "") + text, parts=origin.parts)
            self.by_number[new.number] = self.by_first_text[key] = new
        return self.by_first_text[key]

    def unmarked(self, history: list[Said], purpose: str) -> Conversation:
        opening = [said.text for said in itertools.takewhile(lambda said: not said.by_model, history)]
        text = "\n".join(opening)
        known = self.by_first_text.get(text)
        if known and (len(opening) < len(history) or not known.is_answered or purpose == "refresh"):
            return known
        new = Conversation(len(self.by_number) + 1, next((role for words, role in ROLES.items() if words in text), "author"), text)
        self.by_number[new.number] = self.by_first_text[text] = new
        return new
