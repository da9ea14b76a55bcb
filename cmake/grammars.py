#!/usr/bin/env python3
"""grammars.py OUT.cc PINS...: fetches tree-sitter's runtime and grammars, and prints their source folders for CMake.

PINS are the files grammars.json. They name npm packages, which come from the registry that npm is configured for. A
package is checked against its hash, and only its C sources and licences are unpacked; nothing of it is run. OUT.cc gets
the function that finds a grammar by its name.
"""
import base64
import hashlib
import http.client
import json
import os
import re
import shutil
import subprocess
import sys
import tarfile
import tempfile
import urllib.request
from pathlib import Path

CACHE = Path(os.environ.get("EZ_BUILD_CACHE") or Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache", "ez-build")).resolve()
MAX_BYTES = 64 << 20
TIMEOUT = 300


def read_pins(files: list[Path]) -> list[dict]:
    return [pin for file in files for pin in json.loads(file.read_text())]


def archive_name(pin: dict) -> str:
    """As `npm pack` has it."""
    return f"{pin['package'].lstrip('@').replace('/', '-')}-{pin['version']}.tgz"


def digest_of(pin: dict) -> str:
    return base64.b64decode(pin["integrity"].removeprefix("sha512-")).hex()


def registry() -> str:
    settings = Path.home() / ".npmrc"
    lines = re.findall(r"^registry\s*=\s*(\S+)", settings.read_text() if settings.exists() else "", re.MULTILINE)
    chosen = os.environ.get("npm_config_registry") or os.environ.get("NPM_CONFIG_REGISTRY")
    return (chosen or (lines[-1] if lines else "https://registry.npmjs.org")).rstrip("/")


def download(pin: dict, folder: Path) -> Path:
    package, version = pin["package"], pin["version"]
    archive = folder / archive_name(pin)
    try:
        if shutil.which("npm"):
            subprocess.run(["npm", "pack", "--ignore-scripts", "--prefer-offline", "--fetch-retries=1", "--loglevel=error",
                            f"{package}@{version}"], cwd=folder, stdout=subprocess.DEVNULL, check=True, timeout=TIMEOUT)
        else:
            with urllib.request.urlopen(f"{registry()}/{package}/-/{package.split('/')[-1]}-{version}.tgz", timeout=TIMEOUT) as answer:
                archive.write_bytes(answer.read(MAX_BYTES))
    except (OSError, subprocess.SubprocessError, http.client.HTTPException) as error:
        sys.exit(f"build: cannot fetch {package}@{version} from the npm registry: {error}\n"
                 f"The first build needs it. Set npm_config_registry to a mirror, or copy {CACHE} from a machine that has built ez.")
    return archive


def correct(pin: dict, package: Path) -> None:
    for correction in pin.get("corrections", []):
        file = package / correction["file"]
        text = file.read_text()
        if text.count(correction["from"]) != 1:
            sys.exit(f"build: the correction of {correction['file']} in grammars.json does not fit {archive_name(pin)}")
        file.write_text(text.replace(correction["from"], correction["to"]))


def unpacked(pin: dict) -> Path:
    digest = hashlib.sha256(json.dumps(pin).encode()).hexdigest() if "corrections" in pin else digest_of(pin)
    folder = CACHE / f"{archive_name(pin).removesuffix('.tgz')}-{digest[:16]}"
    if folder.is_dir():
        return folder
    print(f"build: fetching {pin['package']}@{pin['version']}", file=sys.stderr)
    CACHE.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=CACHE) as temporary:
        archive = download(pin, Path(temporary))
        if hashlib.sha512(archive.read_bytes()).hexdigest() != digest_of(pin):
            sys.exit(f"build: {archive.name} from the npm registry does not have the hash that grammars.json pins")
        with tarfile.open(archive) as files:
            for member in files:
                if member.isfile() and re.fullmatch(r"package/([\w-]+/)*([\w-]+\.[ch]|LICENSE|NOTICE)", member.name):
                    file = Path(temporary, member.name)
                    file.parent.mkdir(parents=True, exist_ok=True)
                    file.write_bytes(files.extractfile(member).read())
        correct(pin, Path(temporary, "package"))
        try:
            Path(temporary, "package").rename(folder)
        except OSError:
            if not folder.is_dir():  # else another build was faster
                raise
    return folder


def lookup_source(names: list[str]) -> str:
    return "\n".join([
        '#include "languages/syntax/grammars.h"',
        *(f'extern "C" const TSLanguage* tree_sitter_{name}();' for name in names),
        "const TSLanguage* ez::languages::grammar_named(std::string_view name) {",
        *(f'  if (name == "{name}") return tree_sitter_{name}();' for name in names),
        "  return nullptr;", "}", ""])


def main(out: Path, *files: Path) -> None:
    folders = {name: unpacked(pin) / folder for pin in read_pins(list(files)) for name, folder in pin["sources"].items()}
    runtime = folders.pop("runtime")
    source = lookup_source(list(folders))
    if not out.exists() or out.read_text() != source:
        out.write_text(source)
    print(runtime, *folders.values(), sep=";")


if __name__ == "__main__":
    main(*map(Path, sys.argv[1:]))
