"""Makes an installation independent of the system's libraries, git and sandbox programs: ADR 150 and 269."""
import json
import os
import re
import shutil
from pathlib import Path

from layout import DOCUMENTS, HERE, SBOM, output_of, write
from sbom import debian_components, packages_of, systems_own
from target_system import TargetSystem

# Each with the other names under which it is started.
PROGRAMS = {"usr/bin/bwrap": (), "usr/bin/slirp4netns": (), "usr/bin/git": ("git-upload-pack", "git-receive-pack"),
            "usr/lib/git-core/git-remote-http": ("git-remote-https",)}


def make_launcher(launcher: Path, program: Path, libraries: Path, system: TargetSystem) -> None:
    launcher.parent.mkdir(exist_ok=True)
    output_of(*system.compiler, "-O2", "-Wall", "-Werror", "-D_FORTIFY_SOURCE=2", "-fstack-protector-strong", "-static", "-s",
              f'-DLIBRARIES="{os.path.relpath(libraries, launcher.parent)}"', f'-DPROGRAM="{program.relative_to(libraries)}"',
              f"-DIS_GIT={int(program.name.startswith('git'))}", "-o", launcher, HERE / "launcher.c")


def libraries_of(program: Path, system: TargetSystem) -> dict[str, str]:
    """By their names in lib/ez. The loader is `ez`, because processes are named after it."""
    listed = output_of("env", "-u", "LD_PRELOAD", *system.ldd, program)  # a preloaded library is listed like the loader
    libraries = {name: systems_own(path, system) for name, path in re.findall(r"(?m)^\s*([^/\s]+) => (/.+) \(", listed)}
    return {**libraries, "ez": re.search(r"(?m)^\s*(?:/\S+ => )?(/.+) \(", listed)[1]}


def declare(packages: set[str], prefix: Path, system: TargetSystem) -> None:
    """Adds their licenses and where their sources are, and lists them in the bill of materials."""
    licenses = prefix / DOCUMENTS / "libraries"
    shutil.copytree("/usr/share/common-licenses", licenses / "common-licenses")
    for package in packages:
        name = package.partition(":")[0]
        write(licenses / f"{name}.copyright", Path(system.root, "usr/share/doc", name, "copyright").read_bytes())
    write(licenses / "launcher.c", (HERE / "launcher.c").read_bytes())
    write(licenses / "SOURCES", "bin/ez and lib/ez/libexec are launcher.c, linked with libc6. The libraries in lib/ez and the files in\n"
          "lib/ez/programs are unchanged copies from these packages, and may be replaced.\n"
          + output_of(*system.dpkg, "dpkg-query", "-W", "-f",
                      "${Package}: apt-get source ${source:Package}=${source:Version}\n", *sorted(packages)))
    bill = json.loads((prefix / SBOM).read_text())
    components = {one["bom-ref"]: one for one in [*bill["components"], *debian_components(packages, system).values()]}
    write(prefix / SBOM, json.dumps({**bill, "components": [components[ref] for ref in sorted(components)]}, indent=2) + "\n")


def make_bundle(prefix: Path, system: TargetSystem) -> None:
    libraries = prefix / "lib/ez"
    files = libraries_of(prefix / "bin/ez", system)
    os.renames(prefix / "bin/ez", libraries / "program")
    make_launcher(prefix / "bin/ez", libraries / "program", libraries, system)
    for path, aliases in PROGRAMS.items():
        source = system.root / path
        files |= {f"programs/{source.name}": str(source), **libraries_of(source, system)}
        launcher = libraries / "libexec" / source.name
        make_launcher(launcher, libraries / "programs" / source.name, libraries, system)
        for alias in aliases:
            shutil.copy(launcher, launcher.with_name(alias))  # npm packages and wheels cannot have links
    for name, file in files.items():
        write(libraries / name, Path(file).read_bytes(), 0o755 if name == "ez" else 0o644)
    declare(set(packages_of({os.path.realpath(file) for file in files.values()}, system).values()), prefix, system)
