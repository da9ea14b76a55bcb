"""What lies below the prefix of an installed ez. All that depends on the program is asked of the binary."""
import gzip
import re
import shutil
import subprocess
import tempfile
from functools import partial
from pathlib import Path

from man_pages import man_pages
from target_system import TargetSystem

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
DOCUMENTS = "share/doc/ez-aigent"
SBOM = "share/ez/sbom.cdx.json"
COMPLETIONS = {"bash": "share/bash-completion/completions/ez", "zsh": "share/zsh/site-functions/_ez",
               "fish": "share/fish/vendor_completions.d/ez.fish"}


def output_of(*command: object, cwd: Path | None = None) -> str:
    return subprocess.run(list(map(str, command)), cwd=cwd, check=True, capture_output=True, encoding="utf-8").stdout


def write(path: Path, content: str | bytes, mode: int = 0o644) -> None:
    data = content.encode() if isinstance(content, str) else content
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(gzip.compress(data, compresslevel=9, mtime=0) if path.suffix == ".gz" else data)
    path.chmod(mode)


def copy_folder(source: Path, target: Path) -> None:
    for file in source.rglob("*"):
        if file.is_file() and "__pycache__" not in file.parts:
            content = file.read_bytes()
            write(target / file.relative_to(source), content, 0o755 if content.startswith(b"#!") else 0o644)


def run_path(program: Path) -> str:
    """The folders in which it looks for libraries before the system's."""
    return ":".join(re.findall(r"\(R(?:UN)?PATH\).*\[(.*)\]", output_of("readelf", "--dynamic", program)))


def remove_run_path(program: Path, system: TargetSystem) -> None:
    """Some compilers add their own folder. It stays if the program does not start without it."""
    if not run_path(program):
        return
    with tempfile.TemporaryDirectory(dir=program.parent) as scratch:
        trial, script = Path(shutil.copy(program, scratch)), Path(scratch, "remove.cmake")
        script.write_text('file(RPATH_REMOVE FILE "${PROGRAM}")\n')
        output_of("cmake", f"-DPROGRAM={trial}", "-P", script)
        if subprocess.run([*system.run, trial, "version"], capture_output=True).returncode == 0:
            trial.replace(program)


def install_files(ez: Path, prefix: Path, system: TargetSystem) -> None:
    ask = partial(output_of, *system.run, ez)
    (prefix / "bin").mkdir(parents=True, exist_ok=True)
    beside = prefix / "bin/.ez.new"  # an ez that runs keeps its file
    output_of(system.strip, "--remove-section=.comment", "-o", beside, ez)
    beside.chmod(0o755)
    remove_run_path(beside, system)
    beside.replace(prefix / "bin/ez")
    for name, page in man_pages(ask):
        write(prefix / f"share/man/man1/{name}.1.gz", page)
    for shell, path in COMPLETIONS.items():
        write(prefix / path, ask("completion", shell))
    write(prefix / SBOM, ask("version", "--sbom"))
    copy_folder(ROOT / "examples", prefix / "share/ez/examples")
    copy_folder(ROOT / "deploy/systemd", prefix / "share/ez/systemd")
    copy_folder(ROOT / "docs", prefix / DOCUMENTS / "docs")
    copy_folder(HERE / "licenses", prefix / DOCUMENTS / "licenses")
    for name in ("README.md", "LICENSE", "NOTICE"):
        write(prefix / DOCUMENTS / name, (ROOT / name).read_bytes())
