"""The tarball and the wheel of a bundle, and the debug symbols. Installing them runs no script."""
import base64
import csv
import hashlib
import io
import os
import re
import sys
import time
import zipfile
from pathlib import Path

from layout import ROOT, output_of
from target_system import TargetSystem

NAME = "ez-aigent-cli"  # ez-aigent is the SDK, in both registries
SUMMARY = "The ez command of Ez Aigent: plans, runs, checks and merges the work of coding agents"
FIRST_ZIP_SECOND = 315532800  # 1980


def pack(tree: Path, target: Path, level: int, date: int | None = None) -> Path:
    output_of("tar", "-c", "-I", f"gzip -n -{level}", "--sort=name", "--owner=0", "--group=0", "--numeric-owner",
              f"--mtime=@{date or os.environ['SOURCE_DATE_EPOCH']}", "-f", target, "-C", tree.parent, tree.name)
    return target


def make_tarball(tree: Path, out: Path, level: int) -> Path:
    return pack(tree, out / f"{tree.name}.tar.gz", level)


def make_debug_symbols(ez: Path, tree: Path, out: Path, level: int, system: TargetSystem) -> Path:
    """`tree` is a new folder. Debuggers find the file by the build id once it is unpacked in /usr."""
    build_id = re.search(r"Build ID: (\w\w)(\w+)", output_of("env", "LC_ALL=C", "readelf", "--notes", ez))
    if not build_id:
        sys.exit(f"package: {ez} has no build id; link it with --build-id")
    symbols = tree / f"lib/debug/.build-id/{build_id[1]}/{build_id[2]}.debug"
    symbols.parent.mkdir(parents=True)
    output_of(system.strip, "--only-keep-debug", "-o", symbols, ez)
    symbols.chmod(0o644)
    return make_tarball(tree, out, level)


def make_wheel(tree: Path, version: str, out: Path, level: int, system: TargetSystem) -> Path:
    """Installers put `scripts` into PREFIX/bin and `data` into PREFIX, which gives the layout of the tarball."""
    stem, tag = f"{NAME.replace('-', '_')}-{version}", f"py3-none-manylinux2014_{system.machine}"
    target = out / f"{stem}-{tag}.whl"
    date = time.gmtime(max(int(os.environ["SOURCE_DATE_EPOCH"]), FIRST_ZIP_SECOND))[:6]
    record = io.StringIO()
    with zipfile.ZipFile(target, "w") as wheel:
        def add(name: str, content: bytes, mode: int = 0o100644) -> None:
            entry = zipfile.ZipInfo(f"{stem}.{name}", date)
            entry.external_attr = mode << 16
            wheel.writestr(entry, content, zipfile.ZIP_DEFLATED, level)
            digest = base64.urlsafe_b64encode(hashlib.sha256(content).digest()).decode().rstrip("=")
            csv.writer(record, lineterminator="\n").writerow([entry.filename, f"sha256={digest}", len(content)])

        for file in sorted(filter(Path.is_file, tree.rglob("*"))):
            place = f"scripts/{file.name}" if file.parent == tree / "bin" else f"data/{file.relative_to(tree)}"
            add(f"data/{place}", file.read_bytes(), file.stat().st_mode)
        add("dist-info/METADATA", f"Metadata-Version: 2.1\nName: {NAME}\nVersion: {version}\nSummary: {SUMMARY}\nLicense: Apache-2.0\n"
            "Description-Content-Type: text/markdown\n\n".encode() + (ROOT / "README.md").read_bytes())
        add("dist-info/WHEEL", f"Wheel-Version: 1.0\nGenerator: ez-aigent\nRoot-Is-Purelib: false\nTag: {tag}\n".encode())
        add("dist-info/RECORD", f"{record.getvalue()}{stem}.dist-info/RECORD,,\n".encode())
    return target
