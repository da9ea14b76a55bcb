"""The system that ez is built for: this machine, or the arm64 one of scripts/sysroot, whose programs run under qemu."""
import platform
from pathlib import Path
from typing import NamedTuple


class TargetSystem(NamedTuple):
    root: Path = Path("/")
    machine: str = platform.machine()
    strip: str = "strip"
    libraries: tuple[str, ...] = (f"/lib/{platform.machine()}-linux-gnu",)  # where its packages have them; a compiler's folder comes later
    run: tuple[str, ...] = ()  # goes before a program of that system
    dpkg: tuple[str, ...] = ()  # goes before a tool of dpkg
    ldd: tuple[str, ...] = ("ldd",)
    compiler: tuple[str, ...] = ("cc",)


def target_system(sysroot: str | None) -> TargetSystem:
    if not sysroot:
        return TargetSystem()
    root = Path(sysroot).resolve()
    libraries = (f"{root}/lib/aarch64-linux-gnu", f"{root}/usr/lib/aarch64-linux-gnu")
    # qemu's default processor authenticates pointers, which is slow to emulate.
    run = ("qemu-aarch64", "-cpu", "cortex-a72", f"{root}/lib/ld-linux-aarch64.so.1", "--library-path", ":".join(libraries))
    dpkg = ("env", f"DPKG_ADMINDIR={root}/var/lib/dpkg", "DEB_HOST_ARCH=arm64")
    compiler = ("clang-22", "--target=aarch64-linux-gnu", f"--sysroot={root}",
                *(f"--gcc-install-dir={folder}" for folder in root.glob("opt/gcc/lib/gcc/*/*")))
    return TargetSystem(root, "aarch64", "aarch64-linux-gnu-strip", libraries, run, dpkg, (*run, "--list"), compiler)
