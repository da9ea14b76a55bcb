"""A Debian package of an installed tree: ez-aigent, or ez-aigent-bundled when the tree carries its libraries."""
import hashlib
import os
import shutil
import tempfile
from email.utils import formatdate
from pathlib import Path

from layout import COMPLETIONS, DOCUMENTS, HERE, output_of, write
from target_system import TargetSystem

NAMES = ("ez-aigent", "ez-aigent-bundled")
PROGRAMS = "bubblewrap (>= 0.5), git (>= 1:2.38), slirp4netns"
MAINTAINER = os.environ.get("EZ_MAINTAINER", "Ez Aigent maintainers <maintainers@example.org>")


def library_packages(program: Path, scratch: Path, system: TargetSystem) -> str:
    write(scratch / "debian/control", "Source: ez-aigent\n")  # it does not work without one
    said = output_of(*system.dpkg, "dpkg-shlibdeps", "-O", *(f"-l{folder}" for folder in system.libraries), program, cwd=scratch)
    return said.strip().removeprefix("shlibs:Depends=")


def arrange(root: Path, name: str, version: str) -> None:
    """Puts things where Debian's policy wants them."""
    usr = root / "usr"
    os.renames(usr / COMPLETIONS["zsh"], usr / "share/zsh/vendor-completions/_ez")
    for file in sorted((usr / "share/ez/systemd").iterdir()):
        os.renames(file, root / ("lib/systemd/system" if file.suffix == ".service" else "etc/ez") / file.name)
    documents = (usr / DOCUMENTS).rename(usr / "share/doc" / name)
    (documents / "LICENSE").unlink()
    (documents / "licenses/GPL-3").unlink()  # both are in /usr/share/common-licenses
    write(documents / "copyright", (HERE / "debian/copyright").read_bytes())
    write(usr / "share/lintian/overrides" / name, (HERE / "debian/lintian-overrides").read_bytes())
    write(usr / "share/ez/apparmor/ez-aigent", (HERE / "debian/apparmor").read_bytes())
    date = formatdate(int(os.environ["SOURCE_DATE_EPOCH"])).replace("-0000", "+0000")
    write(documents / "changelog.gz",
          f"{name} ({version}) unstable; urgency=medium\n\n  * See docs/operate/upgrade.md.\n\n -- {MAINTAINER}  {date}\n")


def make_deb(tree: Path, version: str, out: Path, level: int, system: TargetSystem) -> Path:
    bundled = (tree / "lib/ez").exists()
    name, other = reversed(NAMES) if bundled else NAMES
    architecture = output_of(*system.dpkg, "dpkg-architecture", "--query", "DEB_HOST_ARCH").strip()
    target = out / f"{name}_{version}_{architecture}.deb"
    with tempfile.TemporaryDirectory(dir=tree.parent) as scratch:
        root = Path(scratch, "root")
        shutil.copytree(tree, root / "usr", copy_function=os.link)
        arrange(root, name, version)
        files = {str(file.relative_to(root)): file for file in sorted(root.rglob("*")) if file.is_file()}
        write(root / "DEBIAN/control", (HERE / "debian/control").read_text().format(
            name=name, other=other, version=version, architecture=architecture, maintainer=MAINTAINER,
            size=sum(file.stat().st_size // 1024 + 1 for file in files.values()),
            needs="git" if bundled else library_packages(tree / "bin/ez", Path(scratch), system) + ", " + PROGRAMS))
        write(root / "DEBIAN/conffiles", "".join(f"/{path}\n" for path in files if path.startswith("etc/")))
        write(root / "DEBIAN/md5sums", "".join(f"{hashlib.md5(file.read_bytes()).hexdigest()}  {path}\n"
                                               for path, file in files.items() if not path.startswith("etc/")))
        for script in ("postinst", "prerm", "postrm"):
            write(root / "DEBIAN" / script, (HERE / "debian" / script).read_bytes(), 0o755)
        output_of("dpkg-deb", "--root-owner-group", "-Zgzip", f"-z{level}", "--build", root, target)
    return target
