"""The npm packages: the bundle of each processor, and a main package that starts the one that fits. ADR 269 has the reasons."""
import json
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from archives import NAME, SUMMARY, pack
from layout import HERE, ROOT, output_of, write
from target_system import TargetSystem

PROCESSORS = {"x86_64": "x64", "aarch64": "arm64"}
NPM_DATE = 499162500  # that of `npm pack`; with it, the builds for both processors make the same main package


def name_for(processor: str) -> str:
    """Does not begin with NAME: people install ez-aigent-cli-*.tgz, and npm refuses a file for another processor."""
    return f"ez-aigent-linux-{processor}"


def file_of(name: str, version: str) -> str:
    return f"{name}-{version}.tgz"


def describe(package: Path, name: str, version: str, fields: dict[str, object]) -> None:
    for document in ("README.md", "LICENSE"):
        write(package / document, (ROOT / document).read_bytes())
    manifest = {"name": name, "version": version, "description": SUMMARY, "license": "Apache-2.0", "os": ["linux"], **fields}
    write(package / "package.json", json.dumps(manifest, indent=2) + "\n")


def make_npm_packages(tree: Path, version: str, out: Path, level: int, system: TargetSystem) -> list[Path]:
    processor = PROCESSORS[system.machine]
    bundle, main = tree.parent / "npm-bundle/package", tree.parent / "npm-main/package"
    shutil.copytree(tree, bundle, copy_function=os.link)
    shutil.rmtree(bundle / "share/ez/examples")  # npm would rename their .gitignore files
    describe(bundle, name_for(processor), version, {"cpu": [processor]})
    write(main / "bin/ez", (HERE / "npm-launcher").read_text().replace("@VERSION@", version), 0o755)
    # npm looks for these beside the main package's file. Given versions, it would ask a registry, where anybody may own the names.
    files = {name: f"file:{file_of(name, version)}" for name in map(name_for, PROCESSORS.values())}
    describe(main, NAME, version, {"private": True, "bin": {"ez": "bin/ez"}, "optionalDependencies": files})
    return [pack(bundle, out / file_of(name_for(processor), version), level), pack(main, out / file_of(NAME, version), 9, NPM_DATE)]


def publish_npm_packages(folder: Path, registry: str) -> None:
    """The main package goes last: it names versions only once the registry has taken them from this publisher."""
    mains = list(folder.glob(file_of(NAME, "*")))
    if len(mains) != 1:
        sys.exit(f"package: {folder} has to hold one {file_of(NAME, '*')}, and has {len(mains)}")
    with tempfile.TemporaryDirectory() as scratch:
        output_of("tar", "-xzf", mains[0], "-C", scratch)
        main = Path(scratch, "package")
        manifest = json.loads((main / "package.json").read_text())
        versions = dict.fromkeys(manifest["optionalDependencies"], manifest["version"])
        bundles = [folder / file_of(name, version) for name, version in versions.items()]
        if missing := [bundle.name for bundle in bundles if not bundle.exists()]:
            sys.exit(f"package: {folder} lacks {', '.join(missing)}; --join collects the packages of both processors")
        del manifest["private"]
        write(main / "package.json", json.dumps({**manifest, "optionalDependencies": versions}, indent=2) + "\n")
        for package in (*bundles, main):
            # On the terminal, since npm may ask for a one-time password.
            if subprocess.run(["npm", "publish", "--loglevel=warn", f"--registry={registry}", package], cwd=scratch).returncode != 0:
                sys.exit(f"package: npm did not publish {NAME if package == main else package.name}")
