#!/usr/bin/env python3
"""The rules of the house as a program. `tests/tidy/tidy.py [ROOT]` prints `file:line: rule: what` for every breach and
exits with 1 when there is one, 0 otherwise. Rules look at the files that git tracks (or would track), nothing else.

Each rule is a function of a Tree that yields Findings; RULES lists them all. Exceptions are in the tables at the top,
each with its reason. Standard library only.
"""
import os
import posixpath
import re
import subprocess
import sys
from typing import Iterator, NamedTuple

MAX_FILE_LINES = 600
MAX_LINE_LENGTH = 110
CODE = (".cc", ".h")

# Headers that make every including file slow to compile: only in .cc files.
HEAVY = re.compile(
    r"boost/(beast|asio|json)|google/protobuf|\.pb\.h|yaml-cpp|sqlite3\.h|spdlog|fmt/|re2/|librdkafka|openssl/|curl/")
# Header -> why it may include a heavy header all the same.
COMMANDS = "the commands of the log are the words of this interface (ADR 2)"
HEAVY_ALLOWED: dict[str, str] = {
    "src/foundation/security/crypto/openssl.h": "only the sources that call OpenSSL include it",
    "src/foundation/base/re2_text.h": "only the sources that call RE2 include it",
    "src/engine/core/apply.h": COMMANDS,
    "src/engine/core/commands/command.h": COMMANDS,
    "src/engine/core/merge_line.h": "its callers read the two small messages in which the merge queue is stored",
    "src/engine/core/run_codec.h": COMMANDS,
    "src/engine/engine/import.h": COMMANDS,
    "src/engine/engine/kernel.h": COMMANDS,
    "src/engine/engine/resume.h": COMMANDS,
    "src/server/api/context.h": COMMANDS,
}

# Modules that are older than the rule about folders, and whose folders include each other. The list only shrinks.
CYCLES_ALLOWED = {"cli", "core", "knowledge", "models", "observability", "orchestration", "queue", "security", "teamwork"}

# Files in which a rule about words does not hold, because they name the words themselves.
WORDS_ALLOWED = {
    "tests/tidy/tidy.py": "the list of words",
    "tests/tidy/tidy_test.py": "breaks every rule on purpose",
}
FORBIDDEN = [
    (re.compile(r"\b(TODO|FIXME|XXX|HACK)\b"), None, "unfinished work belongs into an issue"),
    (re.compile(r"\b(sleep_for|sleep_until|usleep|nanosleep)\s*\("), "test", "a test waits for an event, not for time"),
    (re.compile(r"\btime\.sleep\s*\("), "test", "a test waits for an event, not for time"),
    (re.compile(r"GTEST_SKIP\s*\(\s*\)\s*(;|<<\s*(\"\"|;|$))"), None, "a skipped test says why"),
    (re.compile(r"\b(EXPECT|ASSERT)_(TRUE\s*\(\s*true\s*\)|FALSE\s*\(\s*false\s*\))"), None,
     "an assertion that cannot fail"),
]
# Folders of one machine have no place in the repository. A path inside a URL or a longer path is something else.
# /home/ez is the home folder inside the sandbox, the same everywhere.
MACHINE_PATH = re.compile(r"(?<![\w.$}~/-])/(work|home|root|Users)/(?!ez\b)[\w.-]+")

JOB_RECORD = "src/foundation/base/job_record.cc"
JOB_NAME = r'(?:"(?:do|do-check|ez-review|ez-env-setup|ez-preview)"|workflow_of_job\([^()]*\))'
JOB_NAME_USE = re.compile(rf"(?:[=!]=|_with\(|Workflow\w* =)\s*{JOB_NAME}|{JOB_NAME}\s*[=!]=")

ERRORS = "docs/reference/errors.md"
RELEASED_LINKS = "tests/tidy/released_links.txt"
MANUAL_PATH = re.compile(r"(?<![\w/])docs/[a-z]+/[\w-]+\.md(?:#[\w-]+)?")
# All that is left of a page that has moved. The index need not list it.
POINTER = re.compile(r"Moved to \[.+\]\(.+\)\.\n")

BINARY = {".png", ".ico", ".woff2", ".gz", ".zst", ".db", ".bin", ".pdf"}


class Finding(NamedTuple):
    path: str
    line: int
    rule: str
    text: str

    def __str__(self) -> str:
        return f"{self.path}:{self.line}: {self.rule}: {self.text}"


class Tree:
    """The tracked text files of a repository, by path with forward slashes."""

    def __init__(self, root: str):
        self.root = root
        listed = subprocess.run(["git", "-C", root, "ls-files", "-z", "--cached", "--others", "--exclude-standard"],
                                check=True, capture_output=True).stdout.decode()
        self.paths = sorted({path for path in listed.split("\0") if path and os.path.isfile(os.path.join(root, path))})
        self.files: dict[str, str] = {}
        for path in self.paths:
            if os.path.splitext(path)[1] in BINARY or path.startswith("tests/golden/"):
                continue
            with open(os.path.join(root, path), "rb") as file:
                data = file.read()
            if b"\0" not in data[:8000]:
                self.files[path] = data.decode("utf-8", "replace")

    def code(self) -> Iterator[tuple[str, str]]:
        return ((path, text) for path, text in self.files.items() if path.endswith(CODE))


def lines(text: str) -> Iterator[tuple[int, str]]:
    return enumerate(text.splitlines(), 1)


def is_test(path: str) -> bool:
    return path.startswith("tests/") or re.search(r"_test\.(cc|py|ts)$", path) is not None


def rule_sizes(tree: Tree) -> Iterator[Finding]:
    """No source file over 600 lines unless it is generated, no line of C++ over 110 characters."""
    for path, text in tree.files.items():
        count = 0 if re.match(r"sdk/.*/generated/", path) else text.count("\n")
        if path.endswith((".cc", ".h", ".py", ".ts", ".tsx", ".def", ".proto", ".cmake")) and count > MAX_FILE_LINES:
            yield Finding(path, count, "file-size", f"{count} lines, at most {MAX_FILE_LINES}: split it")
    for path, text in tree.code():
        for number, line in lines(text):
            if len(line) > MAX_LINE_LENGTH:
                yield Finding(path, number, "line-length", f"{len(line)} characters, at most {MAX_LINE_LENGTH}")


def rule_words(tree: Tree) -> Iterator[Finding]:
    for path, text in tree.files.items():
        if path in WORDS_ALLOWED:
            continue
        for pattern, where, why in FORBIDDEN:
            if where == "test" and not is_test(path):
                continue
            for number, line in lines(text):
                found = pattern.search(line)
                if found:
                    yield Finding(path, number, "word", f"`{found.group(0).strip()}`: {why}")


def rule_job_names(tree: Tree) -> Iterator[Finding]:
    for path, text in tree.files.items():
        if path.startswith("src/") and path.endswith(CODE) and path != JOB_RECORD and not is_test(path):
            for found in JOB_NAME_USE.finditer(text):
                yield Finding(path, text.count("\n", 0, found.start()) + 1, "job-name",
                              "a job's workflow can have any name: ask its JobRecord (ADR 303)")


def rule_machine_paths(tree: Tree) -> Iterator[Finding]:
    for path, text in tree.files.items():
        if path in WORDS_ALLOWED:
            continue
        for number, line in lines(text):
            found = MACHINE_PATH.search(line)
            if found:
                yield Finding(path, number, "machine-path", f"`{found.group(0)}` exists on one machine only")


def rule_errors(tree: Tree) -> Iterator[Finding]:
    """Every code of the catalogue has one section in the reference, and every section a code."""
    catalog = "src/foundation/base/error_catalog.def"
    codes: dict[str, int] = {}
    ids: dict[str, int] = {}
    for number, line in lines(tree.files.get(catalog, "")):
        found = re.match(r'EZ_ERROR\((\w+), "([A-Z0-9_]+)"', line)
        if found:
            for seen, key in ((ids, found.group(1)), (codes, found.group(2))):
                if key in seen:
                    yield Finding(catalog, number, "errors", f"{key} is there twice")
                seen[key] = number
    sections = [(line[3:], number) for number, line in lines(tree.files.get(ERRORS, "")) if line.startswith("## ")]
    first = dict(reversed(sections))
    for name, number in codes.items():
        if name not in first:
            yield Finding(catalog, number, "errors", f"{name} has no section in {ERRORS}")
    for name, number in sections:
        if name not in codes:
            yield Finding(ERRORS, number, "errors", f"no code {name} in {catalog}")
        elif number != first[name]:
            yield Finding(ERRORS, number, "errors", f"{name} is there twice")


class Module(NamedTuple):
    path: str
    wing: str
    deps: frozenset


def modules(tree: Tree) -> dict[str, Module]:
    """What the ez_module() calls declare."""
    found = {}
    for path, text in tree.files.items():
        if not re.fullmatch(r"src/\w+/\w+/CMakeLists\.txt", path):
            continue
        call = re.search(r"ez_module\(\s*(\w+)([^)]*)\)", re.sub(r"#.*", "", text))
        if call:
            deps = re.search(r"\bDEPS\b([\w\s]*?)(?=\b(?:LIBS|PROTO)\b|$)", call.group(2))
            found[call.group(1)] = Module(path, path.split("/")[1], frozenset(deps.group(1).split() if deps else ()))
    return found


def reachable(arrows: dict[str, set[str]], start: str) -> set[str]:
    """All that one or more arrows lead to."""
    found: set[str] = set()
    todo = [start]
    while todo:
        new = arrows.get(todo.pop(), set()) - found
        found |= new
        todo += new
    return found


def direct_arrows(declared: dict[str, Module]) -> set[tuple[str, str]]:
    """The dependencies between wings that no chain of others implies."""
    arrows: dict[str, set[str]] = {}
    for module in declared.values():
        wings = {declared[dep].wing for dep in module.deps if dep in declared}
        arrows.setdefault(module.wing, set()).update(wings - {module.wing})
    return {(name, dep) for name, deps in arrows.items() for dep in deps
            if not any(dep in reachable(arrows, other) for other in deps - {dep})}


def rule_diagram(tree: Tree) -> Iterator[Finding]:
    """The diagram has the dependencies between wings, without the implied ones; the page names each module."""
    page = "docs/ARCHITECTURE.md"
    text = tree.files.get(page, "")
    declared = modules(tree)
    graph = re.search(r"```mermaid\n(.*?)```", text, re.DOTALL)
    start = text.count("\n", 0, graph.start()) + 1 if graph else 1
    drawn = {(source, to) for source, targets in re.findall(r"(\w+) --> (.*)", graph.group(1) if graph else "")
             for to in re.findall(r"\w+", targets)}
    wanted = direct_arrows(declared)
    for source, to in sorted(wanted - drawn):
        yield Finding(page, start, "diagram", f"missing: {source} --> {to}")
    for source, to in sorted(drawn - wanted):
        yield Finding(page, start, "diagram", f"{source} --> {to} is not declared, or other arrows imply it")
    for name in sorted(declared):
        if f"`{name}`" not in text:
            yield Finding(page, 1, "diagram", f"does not say what `{name}` is for")


def rule_folders(tree: Tree) -> Iterator[Finding]:
    """Inside a module, includes between folders run one way. The files at its top count as one folder."""
    def folder(path: str) -> str:
        return "/".join(path.split("/")[:-1][:2])

    includes = [(path, number, folder(path.split("/", 2)[-1]), folder(found.group(1)))
                for path, text in tree.code() if path.startswith("src/") and not is_test(path)
                for number, line in lines(text) if (found := re.match(r'#include "([^"]+)"', line))]
    arrows: dict[str, set[str]] = {}
    for _, _, source, to in includes:
        if source != to and source.split("/")[0] == to.split("/")[0]:
            arrows.setdefault(source, set()).add(to)
    for path, number, source, to in includes:
        if to in arrows.get(source, ()) and source.split("/")[0] not in CYCLES_ALLOWED and source in reachable(arrows, to):
            yield Finding(path, number, "folders", f"{source} includes {to}, which leads back to it")


def rule_includes(tree: Tree) -> Iterator[Finding]:
    """A module includes itself and what it lists."""
    declared = modules(tree)
    for path, text in tree.code():
        owner = re.match(r"src/\w+/(\w+)/", path)
        if not owner or owner.group(1) not in declared:
            continue
        name = owner.group(1)
        for number, line in lines(text):
            found = re.match(r'\s*#\s*include\s+"([^"]+)"', line)
            if not found:
                continue
            target = found.group(1)
            if target.startswith(".") or "/" not in target:
                yield Finding(path, number, "include", f'"{target}": write it as "{name}/…"')
            elif target.split("/")[0] not in declared[name].deps | {name}:
                yield Finding(path, number, "include",
                              f'"{target}": {name} does not list {target.split("/")[0]} in {declared[name].path}')


def rule_headers(tree: Tree) -> Iterator[Finding]:
    """A header starts with what it is for, is included once, and keeps heavy headers out."""
    for path, text in tree.code():
        if not path.endswith(".h"):
            continue
        first = text.lstrip().split("\n", 1)[0]
        if not re.match(r"//\s*\S|/\*", first):
            yield Finding(path, 1, "header", "starts without a comment that says what it is for")
        if "#pragma once" not in text:
            yield Finding(path, 1, "header", "has no #pragma once")
        for number, line in lines(text):
            found = re.match(r'\s*#\s*include\s+[<"]([^>"]+)[>"]', line)
            if found and HEAVY.search(found.group(1)) and path not in HEAVY_ALLOWED:
                yield Finding(path, number, "header", f"{found.group(1)} is heavy: include it in the .cc file")
    for path, reason in HEAVY_ALLOWED.items():
        # Only in the tree that the list is about; the tests of this program check small trees.
        here = "tests/tidy/tidy.py" in tree.files
        if (here and path not in tree.files) or not reason:
            yield Finding("tests/tidy/tidy.py", 1, "header", f"HEAVY_ALLOWED: {path} is gone or has no reason")


def anchors(text: str) -> set:
    """The anchors that headings of a page get (GitHub's way)."""
    found: dict[str, int] = {}
    out = set()
    fenced = False
    for _, line in lines(text):
        if line.startswith("```"):
            fenced = not fenced
        heading = None if fenced else re.match(r"#{1,6}\s+(.*)", line)
        if heading:
            name = re.sub(r"[^\w\- ]", "", heading.group(1).strip().lower()).replace(" ", "-")
            out.add(name if name not in found else f"{name}-{found[name]}")
            found[name] = found.get(name, 0) + 1
    return out


def rule_links(tree: Tree) -> Iterator[Finding]:
    """Links between pages lead somewhere."""
    folders = {posixpath.dirname(path) for path in tree.paths}
    folders |= {parent for folder in set(folders) for parent in parents(folder)}
    for path, text in tree.files.items():
        if not path.endswith(".md"):
            continue
        fenced = False
        for number, line in lines(text):
            if line.lstrip().startswith("```"):
                fenced = not fenced
            if fenced:
                continue
            for target in re.findall(r"\]\(([^)\s]+)\)", re.sub(r"`[^`]*`", "", line)):
                if re.match(r"[a-z][a-z0-9+.-]*:", target):
                    continue
                file, _, anchor = target.partition("#")
                full = posixpath.normpath(posixpath.join(posixpath.dirname(path), file)) if file else path
                if full not in tree.paths and full not in folders:
                    yield Finding(path, number, "link", f"{target} leads nowhere")
                elif anchor and full in tree.files and full.endswith(".md") and anchor not in anchors(tree.files[full]):
                    yield Finding(path, number, "link", f"{full} has no heading #{anchor}")


def released_links(tree: Tree) -> dict[str, int]:
    """The links that released versions print, each with its line in the list."""
    return {line: number for number, line in lines(tree.files.get(RELEASED_LINKS, "")) if line and line[0] != "#"}


def rule_manual_paths(tree: Tree) -> Iterator[Finding]:
    """The pages that released versions print still exist, and so do those that the sources name."""
    named = [(RELEASED_LINKS, number, link) for link, number in released_links(tree).items()]
    named += [(path, number, link) for path, text in tree.files.items()
              if path.startswith("src/") and not is_test(path) and "docs/" in text
              for number, line in lines(text) for link in MANUAL_PATH.findall(line)]
    for path, number, link in named:
        page, _, anchor = link.partition("#")
        if page not in tree.files or (anchor and anchor not in anchors(tree.files[page])):
            yield Finding(path, number, "manual-path", f"{link} leads nowhere")


def rule_reach(tree: Tree) -> Iterator[Finding]:
    """Each page of the documents is at most two clicks from the README; a folder shows its files."""
    near, pages = {"README.md"}, {path for path in tree.files if re.fullmatch(r"docs/.*\.md", path)}
    pages -= {link for link in released_links(tree) if POINTER.fullmatch(tree.files.get(link, ""))}
    for _ in range(2):
        for path in [path for path in near if path in tree.files]:
            for target in re.findall(r"\]\(([^)\s#:]+)", tree.files[path]):
                full = posixpath.normpath(posixpath.join(posixpath.dirname(path), target))
                near |= {full} if full in tree.files else {page for page in pages if posixpath.dirname(page) == full}
    for page in sorted(pages - near) if "README.md" in tree.files else []:
        yield Finding(page, 1, "reach", "is more than two clicks from README.md: name it in docs/README.md")


def parents(folder: str) -> Iterator[str]:
    while folder:
        yield folder
        folder = posixpath.dirname(folder)


RULES = [rule_sizes, rule_words, rule_machine_paths, rule_errors, rule_diagram, rule_folders, rule_includes,
         rule_headers, rule_links, rule_manual_paths, rule_reach, rule_job_names]


def check(root: str) -> list[Finding]:
    tree = Tree(root)
    return sorted(finding for rule in RULES for finding in rule(tree))


def main() -> int:
    here = os.path.dirname(os.path.abspath(__file__))
    root = sys.argv[1] if len(sys.argv) > 1 else os.path.dirname(os.path.dirname(here))
    findings = check(root)
    for finding in findings:
        print(finding)
    print(f"tidy: {len(findings)} breaches of {len(RULES)} rules" if findings else f"tidy: {len(RULES)} rules hold")
    return 1 if findings else 0


if __name__ == "__main__":
    sys.exit(main())
