#!/usr/bin/env python3
"""sbom.py OUT.json SOURCE_DIR COMPILER --sysroot=[FOLDER] PART...: what `ez` is made of, as CycloneDX 1.5.

A PART is a library as the linker is told it, or a header. Each is traced to its file, the file to its Debian package, and
so are the shared libraries that those load. Where there is no dpkg, the files themselves are listed. GCC's runtime is
listed with its release, wherever it comes from. The same parts give the same bytes. OUT.json.d tells the build what it was made from.
"""
import json
import os
import re
import subprocess
import sys
from pathlib import Path
from urllib.parse import quote

from grammars import digest_of, read_pins
from target_system import TargetSystem, target_system

# The packages of web/ that end up in the console; the others only build and test it.
CONSOLE = ("preact", "@fontsource-variable/geist", "@fontsource-variable/geist-mono")
# GCC's runtime: what is linked into ez (cmake/EzRuntime.cmake), and what the system's libraries load.
STATIC_RUNTIME = ("libstdc++.a", "libgcc.a")
SHARED_RUNTIME = ("libstdc++.so.6", "libgcc_s.so.1")
RUNTIME_LICENSE = "GPL-3.0-or-later WITH GCC-exception-3.1"


def output_of(*command: str) -> str:
    try:
        return subprocess.run(command, capture_output=True, text=True, env={**os.environ, "LC_ALL": "C"}).stdout
    except FileNotFoundError:
        return ""


def file_of(part: str, compiler: str, target: TargetSystem) -> str:
    if os.path.isabs(part):
        return os.path.realpath(part)
    cross = [f"--target={target.machine}-linux-gnu", f"--sysroot={target.root}"] if target.run else []
    for name in [part[3:]] if part.startswith("-l:") else [f"lib{part}.so", f"lib{part}.a"]:
        found = output_of(compiler, *cross, f"-print-file-name={name}").strip()
        if os.path.isabs(found):
            return os.path.realpath(found)
    print(f"sbom.py: the library {part} is listed by its name only", file=sys.stderr)
    return part


def loaded_by(files: set[str], target: TargetSystem) -> set[str]:
    shared = [file for file in files if ".so" in os.path.basename(file)]
    paths = {path for file in shared for path in re.findall(r"=> (/.+) \(", output_of(*target.ldd, file))}
    return {systems_own(path, target) for path in paths}


def systems_own(library: str, target: TargetSystem) -> str:
    """The file of a shared library. Where the loader prefers a compiler's runtime, it is the one that the system's package has."""
    name = os.path.basename(library)
    if name not in SHARED_RUNTIME:
        return os.path.realpath(library)
    files = {os.path.realpath(file) for folder in ("lib", "usr/lib")
             for file in (target.root / folder / f"{target.machine}-linux-gnu").glob(f"{name}*")}
    return min(packages_of(files, target), default=os.path.realpath(library))


def packages_of(files: set[str], target: TargetSystem) -> dict[str, str]:
    """By file. dpkg knows some of them by the name that they had before /usr was merged."""
    names = {name: file for file in files if os.path.isabs(file) for name in (file, file.removeprefix("/usr"))}
    owners = re.findall(r"^([^ ,]+)(?:, \S+)*: (/.*)$", output_of(*target.dpkg, "dpkg-query", "-S", *names), re.MULTILINE)
    return {names[name]: package for package, name in owners if name in names}


def component(name: str, version: str, purl: str) -> dict:
    return {"type": "library", "bom-ref": purl, "name": name, "version": version, "purl": purl}


def debian_components(packages: set[str], target: TargetSystem) -> dict[str, dict]:
    if not packages:
        return {}
    system = dict(re.findall(r'^(\w+)="?([^"\n]*)', Path("/etc/os-release").read_text(), re.MULTILINE))
    distro = system["ID"] + "-" + system.get("VERSION_ID", "unstable")
    columns = "${binary:Package} ${Package} ${Version} ${Architecture} ${source:Package}\n"
    components = {}
    for line in output_of(*target.dpkg, "dpkg-query", "-W", "-f", columns, *packages).splitlines():
        package, name, version, arch, source = line.split()
        qualifiers = f"arch={arch}&distro={distro}&upstream={quote(source)}"
        purl = f"pkg:deb/{system['ID']}/{quote(name)}@{quote(version, safe=':')}?{qualifiers}"
        components[package] = component(name, version, purl)
    return components


def runtime_component(archive: str, package: dict | None) -> dict:
    """Its release is that of Debian's package, else the one that GCC wrote into its objects, else the name of its folder."""
    name = Path(archive).stem
    if package:
        version = re.match(r"[\d.]+", package["version"])[0]
    else:
        found = re.search(rb"GCC: \(.*?\) (\d[\d.]*)", Path(archive).read_bytes()) or re.search(rb"/gcc/[^/]+/([\d.]+)/", os.fsencode(archive))
        if not found:
            sys.exit(f"sbom.py: {archive} does not say which GCC it belongs to")
        version = found[1].decode()
    return {**component(name, version, f"pkg:generic/gcc/{quote(name)}@{version}"), "licenses": [{"expression": RUNTIME_LICENSE}],
            "description": "GCC's runtime, linked statically"}


def library_components(files: set[str], target: TargetSystem) -> dict[str, dict]:
    """By file."""
    owners = packages_of(files, target)
    known = debian_components(set(owners.values()), target)
    components = {}
    for file in files:
        name, package = os.path.basename(file), known.get(owners.get(file, ""))
        if name in STATIC_RUNTIME:
            components[file] = runtime_component(file, package)
        else:
            components[file] = package or {"type": "library", "bom-ref": name, "name": name}
    return components


def console_components(manifest: Path) -> list[dict]:
    versions = json.loads(manifest.read_text())["devDependencies"]
    return [component(name, versions[name], f"pkg:npm/{quote(name)}@{versions[name]}") for name in CONSOLE]


def grammar_components(languages: Path) -> list[dict]:
    return [{**component(pin["package"], pin["version"], f"pkg:npm/{quote(pin['package'])}@{pin['version']}"),
             "licenses": [{"expression": pin["license"]}], "hashes": [{"alg": "SHA-512", "content": digest_of(pin)}]}
            for pin in read_pins(sorted(languages.glob("*/grammars.json")))]


def main(out: str, source: str, compiler: str, sysroot: str, *parts: str) -> None:
    target = target_system(sysroot.removeprefix("--sysroot="))
    direct = {file_of(part, compiler, target) for part in parts}
    libraries = library_components(direct | loaded_by(direct, target), target)
    from_npm = console_components(Path(source, "web/package.json")) + grammar_components(Path(source, "src/work/languages"))
    components = {one["bom-ref"]: one for one in [*libraries.values(), *from_npm]}
    needed = {one["bom-ref"] for one in [*(libraries[file] for file in direct), *from_npm]}
    version = Path(source, "VERSION").read_text().strip()
    Path(out).write_text(json.dumps({
        "bomFormat": "CycloneDX",
        "specVersion": "1.5",
        "version": 1,
        "metadata": {"component": {"type": "application", "bom-ref": "ez", "name": "ez", "version": version}},
        "components": [components[ref] for ref in sorted(components)],
        "dependencies": [{"ref": "ez", "dependsOn": sorted(needed)}],
    }, indent=2) + "\n")
    made, *inputs = (name.replace(" ", "\\ ") for name in [out, *sorted(filter(os.path.isabs, libraries))])
    Path(out + ".d").write_text(f"{made}: {' '.join(inputs)}\n")


if __name__ == "__main__":
    main(*sys.argv[1:])
