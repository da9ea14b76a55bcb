#!/usr/bin/env python3
"""For each package: the time from its file to the verdict of a first `ez do` with a scripted model, and what the package adds to
`ez --version`. EZ_BINARY names the ez, EZ_PACKAGES packages that were made of it, EZ_REPOSITORY the project (tests/e2e/first_use.py)."""
import argparse
import json
import os
import statistics
import subprocess
import sys
import time
from contextlib import closing
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "tests/e2e"))
from first_use import BEGIN, DO, INSTALL, installers, packages_in, prepare, registry_variables  # noqa: E402
from harness import EZ, Sandbox  # noqa: E402

VERDICT_TARGET_S = 60
ADDED_TARGET_MS = 10


def version_ms(program: Path) -> float:
    began = time.perf_counter()
    subprocess.run([program, "--version"], check=True, stdout=subprocess.DEVNULL)
    return (time.perf_counter() - began) * 1000


def measure(installer: str, packages: Path, folder: Path, rounds: int) -> dict[str, float]:
    variables = {"PATH": f"{os.defpath}:{installers()}/bin", "PACKAGES": str(packages), "GIVEN": f"{folder}/given", "TMPDIR": str(folder)}
    with closing(prepare(folder / "given")):
        began = time.monotonic()
        done = subprocess.run(["bash", "-ec", f"{BEGIN}{INSTALL[installer]}\n{DO}\ncommand -v ez"], env=variables | registry_variables(),
                              stdin=subprocess.DEVNULL, capture_output=True, text=True)
        took = time.monotonic() - began
    if done.returncode != 0:
        sys.exit(done.stdout + done.stderr)
    pairs = [(version_ms(Path(EZ)), version_ms(Path(done.stdout.splitlines()[-1]))) for _ in range(rounds)]
    plain, packaged = map(statistics.median, zip(*pairs, strict=True))
    return {"first_verdict_s": round(took, 1), "version_ms": round(packaged, 1), "added_ms": round(packaged - plain, 1)}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=200)
    parser.add_argument("--check", action="store_true", help=f"fail from {VERDICT_TARGET_S} s, or {ADDED_TARGET_MS} ms added")
    options = parser.parse_args()
    with closing(Sandbox()) as box:
        packages = packages_in(box.root, ("npm", "wheel", "tarball"))
        figures = {installer: measure(installer, packages, box.root, options.rounds) for installer in INSTALL}
    print(json.dumps(figures))
    if options.check and any(one["first_verdict_s"] >= VERDICT_TARGET_S or one["added_ms"] >= ADDED_TARGET_MS for one in figures.values()):
        sys.exit("a package misses a target")


if __name__ == "__main__":
    main()
