"""What agents are told, against the snapshots in tests/prompts. `make prompts` writes them anew."""
import os
import re
import unittest
from typing import Any

from harness import ROOT

SNAPSHOTS = ROOT / "tests/prompts"
TEXTS = ROOT / "src/engine/prompts/texts"


def text_of(content: Any) -> str:
    return content if isinstance(content, str) else "\n".join(text_of(block.get("text", block.get("content", ""))) for block in content)


def assert_snapshot(case: unittest.TestCase, name: str, messages: list[str]) -> None:
    text = "".join(f"======== {number}\n{message}\n" for number, message in enumerate(messages, 1))
    for varying, fixed in ((r"/[\w/.-]*ez-e2e-\w+", "FOLDER"), (r"\b[0-9a-f]{7,}\b", "HASH"), (r"\br\d+\b", "RUN"), (r"\b[\d.]+ ?m?s\b", "TIME"),
                           (r"number \d of", "number N of"), (r"(?<=packages have to fit: ).*", "PROGRAMS")):
        text = re.sub(varying, fixed, text)
    path = SNAPSHOTS / f"{name}.txt"
    if os.environ.get("EZ_UPDATE_PROMPTS"):
        path.write_text(text)
    case.maxDiff = None
    case.assertEqual(path.read_text(), text, "if the change is meant, run `make prompts`")


def prompt_files() -> dict[str, str]:
    return {str(path.relative_to(TEXTS).with_suffix("")): path.read_text()[:-1].replace("\\\n", "") for path in TEXTS.rglob("*.md")}


def assert_paragraph(case: unittest.TestCase, name: str, sent: str) -> None:
    """A snapshot of one prompt file within `sent`, for the test of another feature that reaches it."""
    pattern = ".*?".join(map(re.escape, re.split(r"\{\{\w+\}\}", prompt_files()[name])))
    case.assertRegex(sent, "(?s)" + pattern)
    assert_snapshot(case, name.replace("/", "-"), re.findall(pattern, sent, re.DOTALL)[:1])
