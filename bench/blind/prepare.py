"""Turns drawn work into a set of cases."""
import functools
import json
import shlex
import shutil
import tempfile
from collections.abc import Iterable
from pathlib import Path

from public_work import copy_commit

from .cases import Case, Json, Refused, digest, git, save
from .hidden import label, run_hidden, run_tests
from .sources import Work


@functools.cache
def base_of(clone: Path, commit: str, python: Path) -> tuple[bytes, list[str]]:
    """A bundle with one commit, and the options that leave out the tests which fail on it. Its setup installs nothing."""
    with tempfile.TemporaryDirectory() as folder:
        place = Path(folder)
        copy_commit(clone, commit, place)
        run = run_tests(python, place, ["--tb=no", "tests"])
        if not run.passed:
            raise Refused(f"no test of its base passes with {python}")
        options = [f"--deselect={name}" if "::" in name else f"--ignore={name}" for name in sorted(run.failed)]
        description = {"setup": "true", "env": {"PATH": f"{python.parent}:/usr/bin:/bin", "PYTHONPATH": "/workspace/src:/workspace"},
                       "parts": {"python": {"folder": ".", "test": shlex.join(["python", "-m", "pytest", "-q", *options])}}}
        (place / ".ez").mkdir()
        (place / ".ez/environment.yaml").write_text(json.dumps(description, indent=1) + "\n")
        git(place, "add", "-f", ".ez")
        git(place, "commit", "-q", "--amend", "--no-edit")
        return git(place, "bundle", "create", "-q", "-", "main"), options


def prepare_case(case: Case, work: Work) -> None:
    case.folder.mkdir(parents=True)
    bundle, options = base_of(work.clone, work.base, case.python)
    (case.folder / "base.bundle").write_bytes(bundle)
    (case.folder / "request.md").write_text(work.request)
    suites = []
    for reference in work.references:
        suite = {"patch": reference.tests, "arguments": [*options, *reference.paths]}
        expected = run_hidden(case, reference.solution, suite).passed
        if not expected or (not work.patch and expected <= run_hidden(case, "", suite).passed):
            raise Refused("its tests do not tell the reference solution from the base")
        suites.append(suite | {"expected": sorted(expected)})
    if work.patch:
        with case.tree(work.patch) as checkout:
            (case.folder / "recorded.patch").write_bytes(git(checkout, "diff", "--binary", "HEAD"))
    save(case.sealed, {"source": work.source, "digest": digest(work.patch.encode()), "suites": suites})


def prepare_set(root: Path, drawn: Iterable[Work], count: int, python: Path, seed: int) -> Json:
    if root.exists():
        raise Refused(f"{root} exists already")
    settings: Json = {"python": str(python), "seed": seed, "rejected": {}}
    save(root / "set.json", settings)
    cases: list[Case] = []
    for work in drawn:
        case = Case(root, f"{len(cases) + 1:02}")
        try:
            prepare_case(case, work)
            cases.append(case)
        except Refused as reason:
            shutil.rmtree(case.folder)
            settings["rejected"][work.source] = str(reason)
            save(root / "set.json", settings)
        if len(cases) == count:
            break
    wrong = sum(not label(case, case.first_patch)["right"] for case in cases if case.is_recorded)
    return {"cases": len(cases), "wrong": wrong, "rejected": len(settings["rejected"])}
