#!/usr/bin/env python3
"""The README's commands in a new clone of HEAD, as a user with sudo on a bare Debian 13 that has only the toolchain.

It needs root, and prints how long each command took. `make test` has to pass there without skipping a test.
"""
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from first_use import registry_variables
from harness import ROOT
from root_file_systems import APT, bootstrapped

# Below a chroot, the kernel refuses user namespaces; in bubblewrap, sudo does not work.
ENTER = """mount --bind "$0" "$0" && cd "$0" && mount -t proc proc proc && mount --rbind /dev dev && mount --rbind /sys sys &&
pivot_root . mnt && umount --lazy /mnt && "$@"; exit"""
PREPARE = f"""{APT} update && {APT} install ca-certificates curl git make sudo > /dev/null
useradd --create-home new && echo 'new ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/new
chown -R new /srv/ez"""
AUTHORITIES = "/etc/ssl/certs/ca-certificates.crt"
VARIABLES = {"PATH": "/srv/ez/toolchain/bin:/usr/local/bin:/usr/sbin:/usr/bin", "DEBIAN_FRONTEND": "noninteractive", "LANG": "C.UTF-8",
             **dict.fromkeys(("SSL_CERT_FILE", "PIP_CERT", "NODE_EXTRA_CA_CERTS"), AUTHORITIES), **registry_variables()}


def run(root: Path, script: str, user: str = "new") -> str:
    """Shows and returns what it prints."""
    began = time.monotonic()
    command = ["unshare", "--mount", "--pid", "--kill-child", "sh", "-c", ENTER, root, "runuser", "-u", user, "--", "bash", "-ec", script]
    lines = []
    with subprocess.Popen(command, env=VARIABLES, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as process:
        for line in process.stdout:
            lines.append(line)
            print(f"{(time.monotonic() - began) / 60:5.1f} min  {line}", end="", flush=True)
    if process.returncode != 0:
        sys.exit(f"newcomer: this ended with {process.returncode}: {script}")
    return "".join(lines)


def prepare(root: Path) -> None:
    subprocess.run(["cp", "-a", bootstrapped("trixie"), root], check=True)
    # It reaches and trusts the registries as this machine does.
    for path in filter(os.path.exists, ("/etc/hosts", "/etc/resolv.conf", "/usr/local/share/ca-certificates")):
        subprocess.run(["cp", "-rL", "--remove-destination", "--parents", path, root], check=True)
    shutil.copy(shutil.which("micromamba"), root / "usr/local/bin")
    subprocess.run(["git", "clone", "--quiet", "--depth=1", ROOT.as_uri(), root / "srv/ez/clone"], check=True)
    run(root, PREPARE, "root")
    run(root, "/srv/ez/clone/scripts/toolchain /srv/ez/toolchain")


def main() -> None:
    with tempfile.TemporaryDirectory() as folder:
        root = Path(folder, "root")
        prepare(root)
        if "4 of 4 requirements hold" not in run(root, "cd /srv/ez/clone && make demo"):
            sys.exit("newcomer: the demo has built no product")
        tested = run(root, "cd /srv/ez/clone && make test")
        if "setup: installing" in tested or not re.search(r"\d+ passed, 0 failed, 0 skipped", tested):
            sys.exit("newcomer: make test has installed packages that the demo does not need, or has skipped a test")


if __name__ == "__main__":
    main()
