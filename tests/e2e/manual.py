"""Reads the manual: which blocks of its pages are typed, which are files, and what has to be there for some of them.

A page's fenced blocks say by the words behind their fence what they are:

    ```sh                  typed, in order; every command has to succeed
    ```sh fails            typed; the last command has to fail
    ```sh needs a key      typed by people only: it needs what a test has not
    ```yaml count.yaml     saved under that name before what follows is typed

Blocks of any other kind are to be read. After the line `<!-- fresh folder -->`, the examples start again without files or runs.
"""
import re
from itertools import groupby
from pathlib import Path
from typing import Iterable, Iterator, NamedTuple

from harness import ROOT

FOLDERS = ("start", "sdk", "workflows", "agents", "runs", "forges", "formats", "messaging", "operate", "security", "reference", "contributing")

FAR = re.compile(r"\b(ssh|scp|npm|pip|apt|apt-get)\b|://(?!127\.0\.0\.1|localhost|\$)")


class Block(NamedTuple):
    place: str  # docs/start/do.md:12
    language: str
    words: str
    text: str
    folder: int  # the number of fresh folders before it on its page

    @property
    def typed(self) -> bool:
        return self.language == "sh"

    @property
    def needs(self) -> str:
        return self.words.removeprefix("needs ") if self.typed and self.words.startswith("needs ") else ""

    @property
    def leaves_this_machine(self) -> bool:
        """Such a block is never typed here, whatever stands behind its fence."""
        return self.typed and not self.needs and FAR.search(self.text) is not None


def pages() -> list[Path]:
    return [page for folder in FOLDERS for page in sorted((ROOT / "docs" / folder).glob("*.md"))]


def blocks(page: Path) -> Iterator[Block]:
    text = page.read_text(encoding="utf-8")
    text = re.sub(r"(?ms)^````.*?^````$", lambda quoted: "\n" * quoted[0].count("\n"), text)  # a file that has fences itself
    for found in re.finditer(r"(?m)^```(\w+) ?(.*)\n((?:(?!```).*\n)*)```$", text):
        line = text.count("\n", 0, found.start()) + 1
        yield Block(f"{page.relative_to(ROOT)}:{line}", found[1], found[2], found[3], text.count("\n<!-- fresh folder -->\n", 0, found.start()))


def scripts(page: Path) -> list[str]:
    """One shell script for each folder in which the page has something typed."""
    return [text for _, group in groupby(blocks(page), lambda block: block.folder) if (text := script(group))]


def script(group: Iterable[Block]) -> str:
    """Blocks as the shell script of somebody who does what they say; empty when none of them can be typed here. `read-on` is the
    time that goes by between two blocks."""
    out = []
    for block in group:
        if block.typed and not block.needs and not block.leaves_this_machine:
            lines = f"if (\n{block.text}); then echo 'this should have failed'; exit 1; fi\n" if block.words == "fails" else block.text
            out.append(f"read-on\necho '@ {block.place}'\n{lines}")
        elif not block.typed and re.fullmatch(r"[\w./-]+\.\w+", block.words):
            out.append(f"mkdir -p \"$(dirname '{block.words}')\"\ncat > '{block.words}' <<'END OF FILE'\n{block.text}END OF FILE\n")
    return "".join(out) if any(text.startswith("read-on") for text in out) else ""
