"""An emulated arm64 machine without network: Debian's kernel, and systemd as its first process."""
import os
import re
import shutil
import subprocess
from pathlib import Path

from harness import ROOT
from sdks import output_of

SYSTEM = ("base-files base-passwd bash coreutils dash diffutils dpkg findutils grep init-system-helpers libc-bin mawk mount perl-base sed "
          "tar util-linux systemd sudo linux-image-cloud-arm64").split()
# No script of these packages has run. A sandbox cannot leave the kernel's first root, so that is mounted over itself.
INIT = """#!/bin/sh
mkdir /again && mount --bind / /again && cd /again && mount --move . / && exec chroot . /lib/systemd/systemd --show-status=no
"""
UNIT = """[Unit]
After=multi-user.target
SuccessAction=poweroff-immediate
FailureAction=poweroff-immediate
[Service]
Type=oneshot
ExecStart=/bin/bash -ex /mnt/script
ExecStopPost=journalctl --no-pager -n 60 -u ez-*
StandardOutput=file:/dev/console
"""


def on_arm64(folder: Path, deb: Path, script: str) -> str:
    """What its console shows while root runs the script. The package is in /mnt, and all that it depends on is installed."""
    needs = [re.split(r"[ (]", one.strip())[0] for one in output_of(["dpkg-deb", "--field", deb, "Depends"], folder).split(",")]
    output_of([ROOT / "scripts/sysroot", *SYSTEM, *needs], folder)
    root = folder / "arm64"
    output_of(["cp", "-a", ROOT / "build/system-arm64", root], folder)
    kernel = next(root.glob("boot/vmlinuz-*")).rename(folder / "kernel")
    for unread in ("lib/modules", "usr/share/doc", "usr/share/locale"):
        shutil.rmtree(root / unread)
    files = {"init": INIT, "mnt/script": script, "etc/systemd/system/script.service": UNIT, "etc/machine-id": "", "etc/hostname": "localhost",
             "etc/hosts": "127.0.0.1 localhost\n", "etc/pam.d/sudo": "".join(f"{step} required pam_permit.so\n" for step in ("auth", "account", "session")),
             **{f"etc/{name}": (root / f"usr/share/base-passwd/{name}.master").read_text() for name in ("passwd", "group")}}
    for name, text in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)
    (root / "init").chmod(0o755)
    shutil.copy(deb, root / "mnt")
    output_of(["sh", "-ec", "find . | cpio --quiet -o -H newc -R 0:0 > ../initrd"], root)
    done = subprocess.run(["qemu-system-aarch64", "-machine", "virt", "-cpu", "cortex-a72", "-smp", "2", "-m", "3G", "-nic", "none", "-nographic",
                           "-no-reboot", "-kernel", kernel, "-initrd", folder / "initrd", "-append",
                           "quiet panic=-1 systemd.wants=script.service systemd.mask=getty.target systemd.default_timeout_start_sec=600"],
                          stdin=subprocess.DEVNULL, capture_output=True, timeout=3600, env={"PATH": os.defpath})
    return (done.stdout + done.stderr).decode(errors="replace").replace("\r", "")
