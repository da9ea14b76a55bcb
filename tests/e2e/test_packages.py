"""Packages do the main job outside of the checkout. EZ_SYSTEMS="bullseye bookworm trixie" adds what takes minutes and root."""
import ctypes
import gzip
import json
import os
import platform
import re
import shlex
import shutil
import socket
import subprocess
import sys
import tarfile
import unittest
from contextlib import closing
from pathlib import Path

from arm64_machine import on_arm64
from conda import conda_prefix
from first_use import BEGIN, DO, INSTALL, JOBS, JOBS_OUTPUT, PLAIN_JOBS, PLAIN_JOBS_OUTPUT, packages_in, prepare
from harness import EZ, ROOT, Sandbox, Server, Worker, git, make_repository
from npm_registry import Registry
from root_file_systems import APT, MAIN_JOB, MAIN_JOB_OUTPUT, NOBODY, bare_root, bootstrapped, inside, workstation
from sdks import output_of

SYSTEMS = os.environ.get("EZ_SYSTEMS", "").split()
CROSS_PACKAGES = os.environ.get("EZ_CROSS_PACKAGES", "")
USERS = (None, NOBODY) if os.geteuid() == 0 else (None,)
OWN, OTHER = ("arm64", "x64") if platform.machine() == "aarch64" else ("x64", "arm64")  # processors, as npm names them
UNPACK = "mkdir '/opt/e z' && tar -xzf /mnt/ez-aigent-*.tar.gz -C '/opt/e z' --strip-components=1 && ln -s '/opt/e z/bin/ez' /usr/bin"
# The commands of the units, without systemd.
SERVICES = """
export EZ_DATA=/var/lib/ez
trap 'kill $(jobs -p); wait' EXIT
start() { eval "$(sed -n 's/^ExecStart=/exec /p' /lib/systemd/system/ez-$1.service)"; }
mkfifo /tmp/ready
EZ_OPTIONS='--listen 127.0.0.1:0' start server > /tmp/ready &
read < /tmp/ready
start worker >&2 &
"""
# AppArmor is only unpacked, and without aa-enabled, so nothing is loaded into the kernel.
WITH_APPARMOR = """
cd /tmp && apt-get -qq download apparmor && dpkg-deb -x apparmor_*.deb apparmor
cp -r apparmor/etc/apparmor* /etc && cp -r apparmor/usr/share /usr && cp $(find apparmor -name apparmor_parser -type f) /usr/sbin
dpkg-reconfigure {name} >&2
if [ -e /etc/apparmor.d/abi/4.0 ]; then
  ez doctor --apparmor | apparmor_parser --skip-kernel-load --skip-cache
  apparmor_parser --skip-kernel-load --skip-cache /etc/apparmor.d/ez-aigent
else
  test ! -e /etc/apparmor.d/ez-aigent
fi
"""
# What docs/operate/deploy.md says of them, with systemd.
LIFE_OF_SERVICES = """
pid() { systemctl show --value -p MainPID ez-$1; }
job() {
  install -d -o ez /srv/ez
  sudo -u ez TMPDIR=/srv/ez EZ_DATA=/var/lib/ez bash -ec "$MAIN_JOB" > /tmp/made
  echo "$1: $(xargs < /tmp/made) on $(uname -m)"
}
dpkg --install /mnt/*.deb
systemctl enable --now ez-server ez-worker
job installed
echo "restarts of the worker: $(systemctl show --value -p NRestarts ez-worker)"
systemctl list-dependencies --plain multi-user.target | grep -c ez- | sed 's/^/start with the machine: /'
server=$(pid server) worker=$(pid worker)
dpkg --install /mnt/*.deb
test $server != $(pid server) -a $worker != $(pid worker)
job upgraded
server=$(pid server)
kill -9 $server
until test $(pid server) != $server && systemctl is-active ez-server; do sleep 1; done
job killed
sudo -u ez ez ps --all --json --data /var/lib/ez | grep -o '"state": *"succeeded"' | wc -l | sed 's/^/runs that it knows: /'
dpkg --purge ez-aigent
test -d /var/lib/ez/log -a ! -L /etc/systemd/system/multi-user.target.wants/ez-server.service
echo "purged: $(pid server) $(pid worker)"
"""


class PackageCase(unittest.TestCase):
    kinds: tuple[str, ...] = ()

    @classmethod
    def setUpClass(cls) -> None:
        box = Sandbox()
        cls.addClassCleanup(box.close)
        cls.folder, cls.packages = box.root, packages_in(box.root, cls.kinds)
        cls.folder.chmod(0o755)
        cls.deb = next(cls.packages.glob("ez-aigent_*.deb"))

    def assert_do_apply_and_review(self, root: Path) -> None:
        with closing(prepare(root / "srv/given")):
            self.assertRegex(inside(root, self.packages, f"GIVEN=/srv/given{BEGIN}{PLAIN_JOBS}", USERS[-1]), PLAIN_JOBS_OUTPUT)


class Packages(PackageCase):
    kinds = ("deb", "tarball", "npm", "wheel", "debug")

    def test_the_tarball_works_in_a_bare_root(self) -> None:
        root = bare_root(self.folder / "bare")
        inside(root, self.packages, UNPACK)
        self.assertIn('"/opt/e z/lib/ez/ez"', inside(root, self.packages, "ez doctor --apparmor"))
        for user in USERS:
            self.assertEqual(inside(root, self.packages, MAIN_JOB, user), MAIN_JOB_OUTPUT)
        self.assert_do_apply_and_review(root)
        inside(root, self.packages, "mv /usr/bin/git /opt")  # the person still has it, and ez does not
        self.assertEqual(inside(root, self.packages, "hash -p /opt/git git" + MAIN_JOB), MAIN_JOB_OUTPUT)

    def test_npm_and_pip_install_a_native_program(self) -> None:
        pip = f'{sys.executable} -m venv --without-pip ~/.local && {sys.executable} -m pip --python ~/.local install --no-index "$PACKAGES"/*.whl'
        nested = f"lib/node_modules/ez-aigent-cli/node_modules/ez-aigent-linux-{OWN}"
        for name, command, bundle in ("with npm", INSTALL["npm"], nested), ("with pip", pip, ""):
            home = self.folder / name
            output_of(["bash", "-ec", command], self.folder, HOME=home, PACKAGES=self.packages)
            program = home / ".local" / bundle / "bin/ez"
            self.assertEqual(program.read_bytes()[:4], b"\x7fELF")
            self.assertEqual(output_of([home / ".local/bin/ez", "--version"], home), output_of([EZ, "--version"], home))
            for helper in ("git", "bwrap", "slirp4netns"):
                self.assertRegex(output_of([program.resolve().parents[1] / "lib/ez/libexec" / helper, "--version"], home), r"\d\.\d")
        with self.assertRaisesRegex(AssertionError, "installation is incomplete"):
            output_of([shutil.copy(program, home)], home)

    def test_the_debug_symbols_have_the_build_id_of_the_packaged_program(self) -> None:
        output_of(["bash", "-ec", "tar -xzf packages/ez-debug-* --strip-components=1\n"
                   "tar -xzf packages/ez-aigent-*.tar.gz --strip-components=1 --wildcards --occurrence '*/lib/ez/program'"], self.folder)
        symbols, = self.folder.glob("lib/debug/.build-id/??/*.debug")
        self.assertIn(f"Build ID: {symbols.parent.name}{symbols.stem}\n", output_of(["readelf", "-n", "lib/ez/program"], self.folder))
        tables = [re.findall(r"\.(?:symtab|debug_\w+)", output_of(["readelf", "-SW", file], self.folder)) for file in (EZ, symbols, "lib/ez/program")]
        self.assertEqual((set(tables[1]), tables[2]), (set(tables[0]), []))

    def test_the_deb_has_what_belongs_to_it(self) -> None:
        root = self.folder / "unpacked"
        output_of(["dpkg-deb", "--raw-extract", self.deb, root], self.folder)
        self.assertRegex((root / "DEBIAN/control").read_text(), r"Depends: .*libsqlite3-0 \(>=.*bubblewrap \(>= 0\.5\)")
        self.assertFalse((root / "etc/apparmor.d").exists())
        self.assertNotRegex(output_of(["readelf", "--dynamic", "usr/bin/ez"], root), r"PATH|libstdc\+\+")
        self.assertIn("GCC RUNTIME LIBRARY EXCEPTION", (root / "usr/share/doc/ez-aigent/licenses/GCC-exception-3.1").read_text())
        rules = (root / "usr/share/ez/apparmor/ez-aigent").read_text().split(" flags=")[1]
        self.assertIn(f'"{root}/usr/bin/ez" flags={rules}', output_of(["usr/bin/ez", "doctor", "--apparmor"], root))
        self.assertIn(rb"\-\-nack", gzip.decompress((root / "usr/share/man/man1/ez-queue-take.1.gz").read_bytes()))
        output_of(["bash", "-ec", "source usr/share/bash-completion/completions/ez; complete -p ez"], root)
        output_of(["usr/bin/ez", "workflow", "validate", "usr/share/ez/examples/hello/workflow.yaml"], root)

    def test_the_signature_covers_all_and_the_sbom_names_what_is_bundled(self) -> None:
        verify = "ssh-keygen -Y verify -f allowed_signers -I ez-aigent -n file -s SHA256SUMS.sig"
        checked = output_of(["sh", "-ec", f"{verify} < SHA256SUMS; sha256sum -c SHA256SUMS"], self.packages)
        self.assertCountEqual(re.findall(r"(.+): OK", checked), [file.name for file in self.packages.glob("ez*")])
        self.assertRaises(AssertionError, output_of, ["sh", "-c", f"sed 1d SHA256SUMS | {verify}"], self.packages)
        with tarfile.open(next(self.packages.glob("ez-aigent-*.tar.gz"))) as tarball:
            bundled = set(re.findall(r"libraries/(\S+)\.copyright", " ".join(tarball.getnames())))
            self.assertEqual(re.findall(r"ez-aigent/licenses/(\S+)", " ".join(tarball.getnames())), ["GCC-exception-3.1", "GPL-3"])
        listed = {one["name"] for one in json.loads(next(self.packages.glob("*.cdx.json")).read_text())["components"]}
        self.assertLess({"libc6", "libstdc++6", "libgcc-s1", "git", "bubblewrap", "slirp4netns"}, bundled)
        self.assertEqual(bundled - listed, set())


class BothProcessors(unittest.TestCase):
    """A release, and real npm. The other processor's npm package has a manifest and no program."""

    @classmethod
    def setUpClass(cls) -> None:
        box = Sandbox()
        cls.addClassCleanup(box.close)
        cls.own, cls.other, cls.release = packages_in(box.root, ("npm",)), box.root / "other", box.root / "re lease"
        cls.said = output_of([EZ, "--version"], box.root)
        cls.version = cls.said.split()[1]
        cls.main, cls.bundle = f"ez-aigent-cli-{cls.version}.tgz", f"ez-aigent-linux-{OWN}-{cls.version}.tgz"
        (cls.other / "package").mkdir(parents=True)
        manifest = output_of(["tar", "-xzOf", cls.own / cls.bundle, "package/package.json"], box.root)
        (cls.other / "package/package.json").write_text(manifest.replace(OWN, OTHER))
        shutil.copy(cls.own / cls.main, cls.other)
        output_of(["sh", "-ec", f"tar -czf {cls.bundle.replace(OWN, OTHER)} package; sha256sum *.tgz > SHA256SUMS"], cls.other)
        output_of(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", "release-key"], box.root)
        output_of([ROOT / "scripts/package", "--join", cls.own, cls.other, "--out", cls.release], box.root, EZ_SIGNING_KEY="release-key")

    def setUp(self) -> None:
        self.box, self.registry = Sandbox(), Registry()
        self.addCleanup(self.box.close)
        self.addCleanup(self.registry.close)
        self.home = self.box.root
        (self.home / ".npmrc").write_text(f"{self.registry.url.removeprefix('http:')}:_authToken=token\nupdate-notifier=false\n")
        self.typed = re.search(r"(?m)^npm install -g \S+", (ROOT / "docs/start/install.md").read_text())[0]

    def sh(self, script: str, folder: Path, **variables: object) -> str:
        return output_of(["sh", "-ec", script], folder, HOME=self.home, PATH=f"{self.home}/.local/bin:{os.environ['PATH']}", NO_PROXY="127.0.0.1",
                         npm_config_userconfig=self.home / ".npmrc", npm_config_prefix=self.home / ".local",
                         npm_config_cache=self.home / "cache", npm_config_registry=self.registry.url, **variables)

    def publish(self, folder: Path) -> None:
        self.sh(shlex.join([f"{ROOT}/scripts/package", f"--publish-npm={self.registry.url}", f"--out={folder}"]), self.home)

    def bundles(self) -> list[str]:
        return [folder.name for folder in self.home.glob("**/node_modules/ez-aigent-linux-*")]

    def test_one_signature_covers_both(self) -> None:
        checked = self.sh("ssh-keygen -Y verify -f allowed_signers -I ez-aigent -n file -s SHA256SUMS.sig < SHA256SUMS; sha256sum -c SHA256SUMS", self.release)
        self.assertCountEqual(re.findall(r"(.+): OK", checked), {file.name for folder in (self.own, self.other) for file in folder.glob("ez*")})

    def test_damaged_or_unlike_files_are_not_joined(self) -> None:
        other = shutil.copytree(self.other, self.home / "other")
        for change, reason in (f"echo >> {self.main}", "does not have its checksum"), ("sha256sum *.tgz > SHA256SUMS", "differ"):
            self.sh(change, other)
            with self.assertRaisesRegex(AssertionError, reason):
                output_of([ROOT / "scripts/package", "--join", self.own, other, "--out", "all"], self.home)
        self.assertFalse((self.home / "all").exists())

    def test_the_manual_installs_this_processor_and_asks_no_registry(self) -> None:
        for folder in self.own, self.release:  # the second replaces the first
            self.assertEqual(self.sh(f"{self.typed} >&2; ez --version", folder), self.said)
            self.assertEqual(self.bundles(), [f"ez-aigent-linux-{OWN}"])
        self.assertEqual(self.registry.asked, [])
        self.sh("ez 'no such command' || test $? = 2", self.home)

    def test_ez_says_which_package_is_missing(self) -> None:
        said = self.sh(f"{self.typed} >&2; ez --version 2>&1 || echo status $?", self.other)
        self.assertRegex(said, rf"(?s)is not installed.* put {self.bundle} beside {self.main}.*status 3")
        self.assertEqual(self.registry.asked, [])
        said = self.sh("setarch linux32 ez --version 2>&1 || echo status $?", self.home)
        self.assertRegex(said, r"no package for Linux \w+, only for Linux on x86-64 and arm64.\nstatus 3")

    def test_a_project_installs_this_processor_from_a_registry(self) -> None:
        self.publish(self.release)
        self.assertEqual(list(self.registry.packages), ["ez-aigent-linux-x64", "ez-aigent-linux-arm64", "ez-aigent-cli"])
        self.assertEqual(self.sh("echo {} > package.json; npm install ez-aigent-cli >&2; node_modules/.bin/ez --version", self.home), self.said)
        self.assertEqual(self.bundles(), [f"ez-aigent-linux-{OWN}"])

    def test_the_main_package_is_published_only_after_both_others(self) -> None:
        self.assertRaisesRegex(AssertionError, f"lacks ez-aigent-linux-{OTHER}", self.publish, self.own)
        self.assertRaisesRegex(AssertionError, "EPRIVATE", self.sh, f"npm publish ./{self.main}", self.release)
        self.registry.taken.add("ez-aigent-linux-x64")
        self.assertRaisesRegex(AssertionError, "did not publish ez-aigent-linux-x64", self.publish, self.release)
        self.assertEqual(self.registry.packages, {})

    @unittest.skipIf(ctypes.CDLL(None).syscall(444, None, 0, 1) < 3, "needs the Landlock of Linux 6.2")
    def test_the_commands_of_the_devcontainer(self) -> None:
        """Without a container: two folders are its mounts, and the volume needs no new owner."""
        host, volume = make_repository(self.home / "host"), self.home / "volume"
        shutil.copytree(self.release, host / ".devcontainer")
        volume.mkdir()
        text = re.search(r'(?s)```json\n(\{\n  "image".*?)```', (ROOT / "docs/agents/sandbox.md").read_text())[1]
        recipe = json.loads(text.replace("/mnt/host", str(host)))
        self.assertTrue(recipe["workspaceMount"].endswith(f",target={recipe['workspaceFolder']},type=volume"))
        if os.geteuid() == 0:
            self.sh(f"chown -R {NOBODY} .", host)  # a shared folder can have another owner
        variables = {**recipe["containerEnv"], "EZ_DATA": self.box.data}
        for command in "updateContentCommand", "updateContentCommand", "postCreateCommand":  # a rebuild finds the clone
            self.sh(recipe[command], volume, **variables)
        self.sh("git push origin HEAD:refs/heads/back", volume)
        self.assertEqual((host / ".git/refs/heads/back").read_text().strip(), git(volume, "rev-parse", "HEAD").strip())
        host.rename(self.home / "gone")
        self.sh("git fsck", volume)
        self.assertEqual(self.sh(f"bash -ec {shlex.quote(MAIN_JOB)}", volume, TMPDIR=self.home, **variables), MAIN_JOB_OUTPUT)


class Declarations(unittest.TestCase):
    @unittest.skipUnless(shutil.which("systemd-analyze"), "systemd is not installed")
    def test_systemd_finds_the_units_right_and_hardened(self) -> None:
        box = Sandbox()
        self.addCleanup(box.close)
        for name, exposure in (("ez-server.service", 25), ("ez-worker.service", 50)):
            unit = box.root / name
            unit.write_text((ROOT / "deploy/systemd" / name).read_text().replace("ExecStart=ez", f"ExecStart={EZ}"))
            said = subprocess.run(["systemd-analyze", "verify", "--man=no", unit], capture_output=True, text=True, check=True)
            self.assertNotIn(name, said.stderr)
            output_of(["systemd-analyze", "security", "--offline=yes", f"--threshold={exposure}", unit], box.root)

    def test_the_server_tells_its_service_manager_when_it_is_ready(self) -> None:
        box = Sandbox()
        self.addCleanup(box.close)
        for name in (str(box.root / "notify"), f"@{box.root}"):
            with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as manager:
                manager.bind(name.replace("@", "\0"))
                manager.settimeout(60)
                server = Server(box.data, wrapper=["env", f"NOTIFY_SOCKET={name}"])
                self.addCleanup(server.stop)
                server.start()
                self.assertEqual(manager.recv(100), b"READY=1")
                server.stop()

    def test_actionlint_takes_the_release_workflow_and_the_example_of_the_action(self) -> None:
        workflows = [".github/workflows/release.yml", "deploy/ci/github-example.yml"]
        self.assertEqual(output_of([conda_prefix("actionlint") / "bin/actionlint", *workflows], ROOT), "")

    def test_compose_takes_its_file(self) -> None:
        compose = next(path for path in conda_prefix("docker-compose").rglob("docker-compose") if path.is_file())
        services = json.loads(output_of([compose, "config", "--no-interpolate", "--format", "json"], ROOT / "deploy/container"))["services"]
        self.assertEqual(set(services), {"server", "worker"})
        for service in services.values():
            self.assertTrue(os.path.exists(os.path.normpath(os.path.join(service["build"]["context"], service["build"]["dockerfile"]))))
            options = output_of([EZ, service["command"][0], "--help"], ROOT).split()
            self.assertEqual([word for word in service["command"] if word.startswith("--") and word not in options], [])


def assert_four_uses(case: unittest.TestCase, prefix: Path) -> None:
    done = subprocess.run([ROOT / "scripts/demo", prefix / "bin/ez", prefix.with_name("demo")], stdin=subprocess.DEVNULL, capture_output=True, text=True)
    case.assertEqual(done.returncode, 0, done.stdout + done.stderr)
    case.assertRegex(done.stdout, r"(?s)1 of 4.*NaN.*2 of 4.*✔ Checked.*3 of 4.*27 files.*Checked: 4 of 4 requirements hold")


@unittest.skipUnless(SYSTEMS and os.geteuid() == 0, "EZ_SYSTEMS=bookworm runs it, as root")
class Systems(PackageCase):
    own = re.search(r"CODENAME=(\w+)|$", output_of(["cat", "/etc/os-release"], ROOT))[1]

    def test_lintian_has_no_complaint(self) -> None:
        self.assertEqual(output_of(["lintian", "--allow-root", "--fail-on", "error,warning", self.deb], self.folder), "")

    def test_the_tarball_does_the_four_uses(self) -> None:
        prefix = self.folder / "prefix"
        prefix.mkdir()
        output_of(["tar", "-xzf", *self.packages.glob("ez-aigent-*.tar.gz"), "--strip-components=1"], prefix)
        assert_four_uses(self, prefix)

    def test_each_system(self) -> None:
        for suite in SYSTEMS:
            with self.subTest(suite):
                root, name = self.folder / suite, "ez-aigent" if suite == self.own else "ez-aigent-bundled"
                output_of(["cp", "-a", bootstrapped(suite), root], self.folder)
                inside(root, self.packages, f"{APT} update && {APT} install /mnt/{name}_*.deb")
                service = int(inside(root, self.packages, "id -u ez"))
                self.assertEqual(inside(root, self.packages, MAIN_JOB), MAIN_JOB_OUTPUT)
                self.assertEqual(inside(root, self.packages, SERVICES + MAIN_JOB, service), MAIN_JOB_OUTPUT)
                inside(root, self.packages, WITH_APPARMOR.format(name=name))
                inside(root, self.packages, f"dpkg --purge {name} && test -d /var/lib/ez/log -a ! -e /etc/apparmor.d/ez-aigent && {UNPACK}")
                for user in USERS:
                    self.assertEqual(inside(root, self.packages, MAIN_JOB, user), MAIN_JOB_OUTPUT)

    def test_do_apply_and_review_on_a_bare_debian_12(self) -> None:
        deb = "ez-aigent" if self.own == "bookworm" else "ez-aigent-bundled"
        for kind, install in ("deb", f"{APT} install /mnt/{deb}_*.deb"), ("tarball", f"{APT} install git && {UNPACK}"):
            with self.subTest(kind):
                root = self.folder / f"bare-{kind}"
                output_of(["cp", "-a", bootstrapped("bookworm"), root], self.folder)
                inside(root, self.packages, f"{APT} update && {install}")
                self.assertEqual(inside(root, self.packages, "command -v cc gcc clang || true"), "")
                self.assertRegex(inside(root, self.packages, "dpkg-query -W -f '${Version}' libstdc++6"), r"^12\.")
                self.assert_do_apply_and_review(root)
                shutil.rmtree(root)

    def first_use(self, root: Path, installer: str, script: str, namespaces: bool = True) -> str:
        install = f"OPENSSL_CONF=/dev/null {INSTALL[installer]}"  # conda's Node.js looks for it where it was first installed
        script = f"export SSL_CERT_FILE=/etc/ssl/certs/ca-certificates.crt\n{script}"  # a newer pip on Python 3.9 has its own list
        with closing(prepare(root / "srv/given")):
            return inside(root, self.packages, f"GIVEN=/srv/given PACKAGES=/mnt{BEGIN}{install} >&2\n{script}", NOBODY, namespaces)

    def test_a_new_user_without_root(self) -> None:
        for suite in SYSTEMS:
            root = self.folder / "workstation"
            output_of(["cp", "-a", workstation(suite), root], self.folder)
            self.assertEqual(inside(root, self.packages, "command -v cc gcc clang bwrap slirp4netns || true"), "")
            for installer in INSTALL:
                with self.subTest(suite, installer=installer):
                    self.assertRegex(self.first_use(root, installer, JOBS), JOBS_OUTPUT)
                with self.subTest(suite, installer=installer, namespaces=False):
                    said = self.first_use(root, installer, f"{DO} 2>&1 && exit 1\nexport EZ_SANDBOX=landlock{JOBS}", namespaces=False)
                    self.assertRegex(said.partition("SANDBOX_UNAVAILABLE")[2], JOBS_OUTPUT)
            shutil.rmtree(root)

    def test_the_image(self) -> None:
        def buildah(*words: object) -> str:
            store = ["--storage-driver=vfs", f"--root={self.folder}/images", f"--runroot={self.folder}/run"]
            return output_of(["buildah", *store, *words], self.folder).strip()

        base = buildah("from", "scratch")
        output_of(["cp", "-aT", bootstrapped(self.own), buildah("mount", base)], self.folder)
        buildah("commit", "--rm", base, "localhost/base")
        buildah("build", "--isolation=chroot", "--pull=never", "--build-arg=BASE=localhost/base", "-t", "localhost/ez",
                "-f", ROOT / "deploy/container/Containerfile", self.packages)
        config = json.loads(buildah("inspect", "localhost/ez"))["OCIv1"]["config"]
        root = self.folder / "image"
        os.rename(buildah("mount", buildah("from", "--pull=never", "localhost/ez")), root)
        job = f"export {' '.join(config['Env'])}\n{MAIN_JOB}"
        self.assertEqual(inside(root, self.packages, job, int(config["User"].split(":")[0])), MAIN_JOB_OUTPUT)


@unittest.skipUnless(SYSTEMS, "EZ_SYSTEMS=bookworm runs it: it compiles ez")
class FromAClone(unittest.TestCase):
    def test_make_install(self) -> None:
        box = Sandbox()
        self.addCleanup(box.close)
        output_of(["git", "clone", "--depth=1", ROOT.as_uri(), "clone"], box.root)
        subprocess.run(["make", "-s", "install", f"PREFIX={box.root}/prefix"], cwd=box.root / "clone", check=True)
        shutil.rmtree(box.root / "clone")
        done = output_of(["bash", "-ec", MAIN_JOB], box.root, PATH=f"{box.root}/prefix/bin:{os.defpath}", TMPDIR=box.root)
        self.assertEqual(done, MAIN_JOB_OUTPUT)
        assert_four_uses(self, box.root / "prefix")


@unittest.skipUnless(CROSS_PACKAGES, "after make package ARCH=arm64, EZ_CROSS_PACKAGES=build/packages-arm64 runs it")
class Emulated(unittest.TestCase):
    def test_server_and_client_of_the_tarball_do_the_main_job(self) -> None:
        """The worker is this machine's: a sandbox filters the system calls of the real processor."""
        box = Sandbox()
        self.addCleanup(box.close)
        tarball, = Path(ROOT, CROSS_PACKAGES).glob("ez-aigent-*.tar.gz")
        output_of(["tar", "-xzf", tarball, "--strip-components=1"], box.root)
        launcher, machine = box.root / "bin/ez", re.search(r"linux-(\w+)", tarball.name)[1]
        emulator = f"qemu-{machine}" + (" -cpu cortex-a72" if machine == "aarch64" else "")
        libraries = box.root / "lib/ez"  # qemu does not follow the launcher's exec
        launcher.write_text(f'#!/bin/sh\nexec {emulator} {libraries}/ez --library-path {libraries} --argv0 ez {libraries}/program "$@"\n')
        server = Server(box.data)
        server.binary = str(launcher)
        self.addCleanup(server.stop)
        self.addCleanup(Worker(server.start(), "native", 2, box.root / "workspaces").start().stop)
        # qemu tells a process a start time of its own making, so the server is not recognised by its data directory.
        address = {"EZ_SERVER": server.url, "EZ_TOKEN": (box.data / "token").read_text().strip()}
        done = output_of(["bash", "-ec", MAIN_JOB], box.root, PATH=f"{launcher.parent}:{os.defpath}", TMPDIR=box.root, **address)
        self.assertEqual(done, MAIN_JOB_OUTPUT)
        server.kill()
        server.binary = EZ
        self.assertEqual(server.start().run("r1")["state"], "succeeded")

    def test_the_services_of_the_deb_on_a_machine_of_their_own(self) -> None:
        box = Sandbox()
        self.addCleanup(box.close)
        deb, = Path(ROOT, CROSS_PACKAGES).glob("ez-aigent_*.deb")
        console = on_arm64(box.root, deb, f"MAIN_JOB={shlex.quote(MAIN_JOB)}\n{LIFE_OF_SERVICES}")
        for line in (*(f"{after}: main job on aarch64" for after in ("installed", "upgraded", "killed")),
                     "restarts of the worker: 0", "start with the machine: 2", "runs that it knows: 3", "purged: 0 0"):
            self.assertTrue(f"\n{line}\n" in console, f"no line '{line}' in:\n{console[-12000:]}")


if __name__ == "__main__":
    unittest.main()
