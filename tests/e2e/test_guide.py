"""Types what the README and the manual say, page by page, each in a fresh folder over the real binary; and looks at every other
command that they show."""
import functools
import os
import re
import shlex
import subprocess
import time
import unittest
from concurrent.futures import ThreadPoolExecutor

import manual
from harness import EZ, ROOT, Sandbox, ez, git, make_repository

# `ez` as somebody has it who typed `ez up` in another terminal: it goes on there, at any free port of this machine.
TERMINALS = f"""#!/bin/bash
[[ ${{1-}} == up && " $* " != *" --help "* ]] || exec {shlex.quote(EZ)} "$@"
shift
exec {{lines}}< <(exec {shlex.quote(EZ)} up --listen 127.0.0.1:0 "$@" 2>> "$HOME/server.log" < /dev/null)
read -r line <&"$lines" || {{ tail -n 5 "$HOME/server.log"; exit 1; }}
echo "$line"
"""
# Agents work while somebody reads; a run whose agents are not here does not hold up for long.
READ_ON = """#!/bin/bash
for _ in {1..300}; do
  ez ps --json 2> /dev/null | jq -e '[(.items // [])[].counts | .ready, .running, .merge_ready, .merging | numbers] | (add // 0) == 0' && break
done > /dev/null
true
"""


class Reader:
    """Somebody with a repository, in which one commit has a test, and a home folder of their own."""

    def __init__(self):
        self.box = Sandbox()
        programs = self.box.root / "programs"
        programs.mkdir()
        for name, text in (("ez", TERMINALS), ("read-on", READ_ON)):
            (programs / name).write_text(text)
            (programs / name).chmod(0o755)
        self.own = make_repository(self.box.root / "own")
        (self.own / "Makefile").write_text("test:\n\tgrep -q 19 numbers.txt\n")
        git(self.own, "add", "-A")
        git(self.own, "commit", "-qm", "a test")
        # What a page about the examples finds in a clone of ez.
        os.symlink(ROOT / "examples", self.own / "examples")
        (self.own / ".git/info/exclude").write_text("/examples\n")
        self.home = self.box.root / "home"
        self.home.mkdir()
        self.environment = {"HOME": str(self.home), "PATH": f"{programs}:{os.environ['PATH']}", "LANG": "C.UTF-8",
                            "GIT_CONFIG_COUNT": "1", "GIT_CONFIG_KEY_0": "safe.directory", "GIT_CONFIG_VALUE_0": "*"}

    def type(self, text: str) -> subprocess.CompletedProcess:
        return subprocess.run(["bash", "-euo", "pipefail", "-c", text], cwd=self.own, env=self.environment, text=True,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=120)

    def close(self):
        self.type("ez down || true")
        self.box.close()


def read(script: str) -> tuple[float, str]:
    """Does what a page says. How long it took, and what went wrong."""
    reader = Reader()
    try:
        begun = time.monotonic()
        done = reader.type(script)
        wrong = "" if done.returncode == 0 else f"status {done.returncode} after:\n{done.stdout[-3000:]}"
        return time.monotonic() - begun, wrong
    finally:
        reader.close()


class Manual(unittest.TestCase):
    def test_pages_do_what_they_say(self):
        only = os.environ.get("EZ_PAGE", "")
        typed = [(page, script) for page in manual.pages() if only in str(page) for script in manual.scripts(page)]
        with ThreadPoolExecutor(max_workers=2) as two:
            for (page, _), (seconds, wrong) in zip(typed, two.map(read, [script for _, script in typed])):
                print(f"{page.relative_to(ROOT)}: {seconds:.1f} s", flush=True)
                with self.subTest(page=str(page.relative_to(ROOT))):
                    if wrong:
                        self.fail(wrong)

    def test_what_is_not_typed_says_what_it_needs(self):
        for page in manual.pages():
            for block in manual.blocks(page):
                if block.needs:
                    print(f"not typed: {block.place} needs {block.needs}")
                with self.subTest(place=block.place):
                    self.assertTrue(not block.typed or block.needs or block.words in ("", "fails"), block.words)
                    self.assertFalse(block.leaves_this_machine, "say behind the fence what it needs")

    def test_whole_workflows_are_valid(self):
        reader = Reader()
        self.addCleanup(reader.close)
        for page in manual.pages():
            for block in manual.blocks(page):
                if block.language == "yaml" and re.search(r"(?m)^name: ", block.text) and "\ntasks:" in block.text:
                    (reader.own / "page.yaml").write_text(block.text, encoding="utf-8")
                    with self.subTest(place=block.place):
                        done = reader.type("ez workflow validate page.yaml")
                        self.assertEqual(done.returncode, 0, done.stdout)


@functools.cache
def help_of(*command: str) -> str:
    """Empty when there is no such command."""
    done = ez(*command, "--help") if command else ez("help", "--all")
    return done.stdout if done.returncode == 0 else ""


def subcommands(text: str) -> set[str]:
    _, found, listed = text.partition("\nSubcommands:\n")
    return set(re.findall(r"(?m)^  (\w[\w-]*) ", listed if found else text))


def shown_commands():
    for page in [ROOT / "README.md", *sorted((ROOT / "docs").rglob("*.md")), *sorted(ROOT.glob("examples/*/README.md"))]:
        typed = False
        for number, line in enumerate(page.read_text(encoding="utf-8").split("\n"), 1):
            if line.startswith("```"):
                typed = line.startswith("```sh")
            found = re.match(r"(?:\$ )?ez ([a-z].*)" if typed else r"(?: {4}|\$ )(?:\$ )?ez ([a-z].*)", line)
            if found:
                yield f"{page.relative_to(ROOT)}:{number}", found.group(1)


class Commands(unittest.TestCase):
    def test_every_command_and_option_that_a_page_shows_exists(self):
        seen = 0
        for place, line in shown_commands():
            with self.subTest(place=place, line=line):
                # What follows a wide gap is the page's own remark.
                words = shlex.split(re.split(r" {2,}(?![-'\"])", line)[0].rstrip("\\").split(" | ")[0], comments=True)
                path = [words[0]]
                self.assertIn(words[0], subcommands(help_of()))
                if len(words) > 1 and words[1] in subcommands(help_of(words[0])):
                    path.append(words[1])
                text = help_of(*path, "start") if path in (["goal"], ["backup"]) else help_of(*path)
                for word in words[len(path):]:
                    if word.startswith("--"):
                        self.assertRegex(text, re.escape(word.partition("=")[0]) + r"\b")
                seen += 1
        self.assertGreater(seen, 100, "the pages show commands in another way than this test reads them")


if __name__ == "__main__":
    unittest.main()
