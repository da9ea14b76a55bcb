"""A set of cases on disk. Players read none of it directly.

set.json          the interpreter, and how the set was drawn
cases/NN/         request.md, base.bundle and, if the work is recorded, recorded.patch
sealed/NN.json    the source and the hidden tests; sealed/NN/ has their results, by patch
play/             the binary, each role's requests and answers, and NN/ with each job's results"""
import hashlib
import json
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

Json = dict[str, Any]


class Refused(Exception):
    """The command cannot be carried out; the message says why."""


def git(folder: Path, *arguments: str, stdin: bytes = b"") -> bytes:
    command = ["git", "-C", str(folder), "-c", "user.name=Author", "-c", "user.email=author@example.test", *arguments]
    return subprocess.run(command, input=stdin, stdout=subprocess.PIPE, check=True).stdout


def load(file: Path) -> Any:
    return json.loads(file.read_text())


def save(file: Path, value: object) -> None:
    """Other processes see the whole file or none."""
    file.parent.mkdir(parents=True, exist_ok=True)
    with tempfile.NamedTemporaryFile("w", dir=file.parent, delete=False) as draft:
        json.dump(value, draft, indent=1)
    Path(draft.name).replace(file)


def digest(content: bytes) -> str:
    return hashlib.sha256(content).hexdigest()[:16]


def apply_patch(checkout: Path, patch: str) -> None:
    """Also stages it. Published patches often lack trailing blank lines."""
    if not patch.strip():
        return
    for options in ([], ["--recount", "--ignore-whitespace", "--unidiff-zero"]):
        done = subprocess.run(["git", "apply", "--index", *options], cwd=checkout, input=(patch.removesuffix("\n") + "\n").encode(), capture_output=True)
        if done.returncode == 0:
            return
    raise Refused(f"a patch does not apply: {done.stderr.decode().strip()}")


@dataclass(frozen=True)
class Case:
    root: Path  # of its set
    name: str

    @property
    def folder(self) -> Path:
        return self.root / "cases" / self.name

    @property
    def sealed(self) -> Path:
        return self.root / "sealed" / f"{self.name}.json"

    @property
    def play(self) -> Path:
        return self.root / "play" / self.name

    @property
    def python(self) -> Path:
        return Path(load(self.root / "set.json")["python"])

    @property
    def request(self) -> str:
        return (self.folder / "request.md").read_text()

    @property
    def is_recorded(self) -> bool:
        return (self.folder / "recorded.patch").exists()

    @property
    def first_patch(self) -> Path:
        return self.folder / "recorded.patch" if self.is_recorded else self.play / "first.patch"

    @property
    def final_patch(self) -> Path:
        return self.play / "final.patch"

    @property
    def has_ended(self) -> bool:
        return (self.play / "end.json").exists()

    def check_out(self, place: Path) -> None:
        git(self.folder, "clone", "-qb", "main", "base.bundle", str(place))
        git(place, "remote", "remove", "origin")

    @contextmanager
    def tree(self, patch: str) -> Iterator[Path]:
        with tempfile.TemporaryDirectory() as folder:
            self.check_out(Path(folder))
            apply_patch(Path(folder), patch)
            yield Path(folder)


def cases_of(root: Path) -> list[Case]:
    if not (root / "set.json").exists():
        raise Refused(f"{root} is not a set of cases")
    return [Case(root, file.stem) for file in sorted((root / "sealed").glob("*.json"))]
