"""Root file systems to install packages in, and the main job as somebody would do it there."""
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

from first_use import installers, registry_variables
from harness import ROOT

sys.path.insert(0, str(ROOT / "tests/cli_agents"))
from packages import installed  # noqa: E402

NOBODY = 65534
APT = "apt-get -y -qq --no-install-recommends"
# Two tasks side by side in sandboxes, checked and merged; ez starts itself as server, and again as worker.
MAIN_JOB = """
export HOME=$(mktemp -d) && cd
git init -q . && git -c user.name=a -c user.email=a@example.org commit -q --allow-empty -m first
cat > job.yaml <<'END'
name: job
inputs: {repo: {type: git}}
repository: ${{ inputs.repo }}
branch: done
defaults: {on_failure: fail, retry: {max_attempts: 1}}
tasks:
  - {id: a, workspace: write, run: echo main > a, verify: test -s a}
  - {id: b, workspace: write, run: echo job > b, verify: test -s b}
END
EZ_DATA=${EZ_DATA:-$(mktemp -d)} ez run job.yaml --input repo=. --follow --plain >&2
git show done:a done:b
"""
MAIN_JOB_OUTPUT = "main\njob\n"


def bare_root(root: Path) -> Path:
    """Busybox, and this machine's bash and git: no bubblewrap, and nearly none of the libraries of ez."""
    for name in ("usr/bin", "usr/lib", "usr/lib64", "etc", "tmp", "opt", "proc", "dev", "mnt"):
        (root / name).mkdir(parents=True)
    for name in ("bin", "lib", "lib64"):
        (root / name).symlink_to(f"usr/{name}")
    (root / "tmp").chmod(0o1777)
    for name in ("busybox", "bash", "git"):
        program = shutil.copy(shutil.which(name, path=os.defpath), root / "usr/bin")
        for library in re.findall(r"\s/(\S+) \(", subprocess.run(["ldd", program], capture_output=True, text=True).stdout):
            (root / library).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy("/" + library, root / library)
    for name in set(subprocess.check_output(["busybox", "--list"], text=True).split()) - {"busybox"}:
        (root / "usr/bin" / name).symlink_to("busybox")
    return root


def bootstrapped(suite: str) -> Path:
    """The smallest system of a Debian or Ubuntu release, made once. Work on a copy."""
    def install(folder: Path) -> None:
        shutil.rmtree(folder / "root", ignore_errors=True)
        components = [] if suite in ("bullseye", "bookworm", "trixie") else ["--components=main,universe"]
        subprocess.run(["unshare", "--mount", "debootstrap", "--variant=minbase", *components, suite, folder / "root"],
                       check=True, stdout=subprocess.DEVNULL)
        for package in folder.glob("root/var/cache/apt/archives/*.deb"):
            package.unlink()
        # Packages come the way that they come to this machine.
        proxies = subprocess.check_output(["apt-config", "dump", "Acquire::http::Proxy"], text=True)
        (folder / "root/etc/apt/apt.conf.d/proxy").write_text(proxies)
        (folder / "root/etc/dpkg/dpkg.cfg.d/no-sync").write_text("force-unsafe-io\n")

    return installed(f"root-{suite}", Path(shutil.which("debootstrap")), install) / "root"


def workstation(suite: str) -> Path:
    """That system with its own git and Python, and with npm and uv. It has no compiler and no bubblewrap. Work on a copy."""
    def install(folder: Path) -> None:
        root = folder / "root"
        shutil.rmtree(root, ignore_errors=True)
        subprocess.run(["cp", "-a", bootstrapped(suite), root], check=True)
        subprocess.run(["cp", "-a", installers(), root / "opt/installers"], check=True)
        inside(root, folder, f"{APT} update && {APT} install ca-certificates git python3-venv && apt-get clean\n"
                             "ln -s /opt/installers/bin/{node,npm,uv} /usr/local/bin")
        shutil.copy("/etc/ssl/certs/ca-certificates.crt", root / "etc/ssl/certs")  # it trusts the registries that this machine trusts

    return installed(f"workstation-{suite}", Path(shutil.which("debootstrap")), install) / "root"


def inside(root: Path, packages: Path, script: str, user: int | None = None, namespaces: bool = True) -> str:
    """What the script prints there. `packages` is /mnt."""
    options = [word for file in ("/etc/resolv.conf", "/etc/hosts") for word in ("--ro-bind-try", file, file)
               if user is None or (root / file[1:]).exists()]
    options += ["--dev-bind-try", "/dev/net/tun", "/dev/net/tun"] if namespaces else ["--unshare-user", "--disable-userns"]
    variables = {"PATH": "/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "DEBIAN_FRONTEND": "noninteractive", **registry_variables()}
    done = subprocess.run(["bwrap", "--bind", root, "/", "--dev", "/dev", "--bind", "/proc", "/proc", "--ro-bind", packages, "/mnt",
                           *options, "--chdir", "/", "bash", "-ec", script], user=user, group=user, env=variables,
                          stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=1800)
    assert done.returncode == 0, done.stdout[-2000:] + done.stderr[-3000:]
    return done.stdout
