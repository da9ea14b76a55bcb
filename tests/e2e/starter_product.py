"""A copy of a starter with its packages and a database, run by the commands that it declares for ez."""
import contextlib
import hashlib
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import yaml
from fronts import program
from harness import ROOT, git, wait_until
from real_registries import installed, python_tools
from starter_deployment import clean_environment, create_database, on_loopback, run
from starter_visitor import Visitor, local

sys.path.append(str(ROOT / "tests/servers"))
from postgres import Postgres  # noqa: E402
from processes import Process, Unavailable, answers, free_port  # noqa: E402

FIRST_RELEASE, LAST_RELEASE = "1a8b6e23", "fe492fe1"  # commits with released starters


def copy_starter(name: str, target: Path) -> None:
    starter = ROOT / "starters" / name
    for path in git(starter, "ls-files", "--cached", "--others", "--exclude-standard").splitlines():
        if (starter / path).is_file():
            (target / path).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(starter / path, target / path)


def copy_released_starter(name: str, target: Path, commit: str = FIRST_RELEASE) -> None:
    archive = subprocess.run(["git", "-C", ROOT, "archive", f"{commit}:starters/{name}"], capture_output=True)
    if archive.returncode != 0:
        raise unittest.SkipTest(f"this clone lacks the commit {commit}")
    target.mkdir(exist_ok=True)
    subprocess.run(["tar", "-xC", target], input=archive.stdout, check=True)


def start_postgres(test: unittest.TestCase) -> Postgres:
    try:
        postgres = Postgres(language="en-US-u-ka-shifted").start()
    except Unavailable as reason:
        test.skipTest(str(reason))
    test.addCleanup(postgres.stop)
    return postgres


class Product:
    def __init__(self, test: unittest.TestCase, name: str, copy=copy_starter) -> None:
        self.test, self.fixtures = test, ROOT / "tests/starters" / name
        self.folder = Path(test.enterContext(tempfile.TemporaryDirectory(prefix="ez-starter-"))) / "product"
        self.log = self.folder.with_name("server.log")
        copy(name, self.folder)
        self._add_packages()
        environment = yaml.safe_load((self.folder / ".ez/environment.yaml").read_text())
        self.postgres = postgres = start_postgres(test)
        service = environment["services"]["postgres"]
        create_database(postgres, {"POSTGRES_USER": service["user"], "POSTGRES_PASSWORD": service["password"]})
        self.variables = on_loopback(environment["env"], "localhost", postgres) | {"PORT": free_port(), "NO_COLOR": 1}
        self.url = f"http://127.0.0.1:{self.variables['PORT']}"
        self.declared = yaml.safe_load((self.folder / ".ez/starter.yaml").read_text()) | service | environment["parts"]["app"] | environment["product"]
        if copy is copy_starter:
            self.declared |= yaml.safe_load((self.fixtures / "commands.yaml").read_text())

    def _add_packages(self) -> None:
        files = sorted([*self.folder.glob("requirements*.txt"), *self.folder.glob("package*.json")])
        name = "starter-" + hashlib.sha256(b"".join(file.read_bytes() for file in files)).hexdigest()[:16]
        if (self.folder / "package.json").exists():
            cache = installed(name, ["cp", *files, "."], [program("npm"), "ci", "--no-audit", "--no-fund"])
            # Vite does not serve what a symbolic link leads to.
            run(f"cp -al '{cache}/node_modules' . || cp -a '{cache}/node_modules' .", self.folder, {})
        else:
            uv = python_tools() / "uv"
            cache = installed(name, [uv, "venv", "-p", sys.executable], [uv, "pip", "install", "-p", ".venv", *(f"-r{file}" for file in files)])
            (self.folder / ".venv").symlink_to(cache / ".venv")

    def run(self, key: str, file: str = "") -> str:
        command = self.declared[key]
        return run(("\n".join(command) if isinstance(command, list) else command).replace("{file}", file), self.folder, self.variables)

    def leave_out(self, parts: list[str]) -> None:
        for path in (self.folder / name for part in parts for name in self.declared["optional"][part]["paths"]):
            shutil.rmtree(path) if path.is_dir() else path.unlink()
        for name in run("grep -rlI --exclude-dir=node_modules starter:begin .", self.folder, {}).splitlines():
            text = (self.folder / name).read_text()
            for part in parts:
                text = re.sub(rf"(?ms)^[^\n]*starter:begin {part}.*?starter:end {part}[^\n]*\n", "", text)
            (self.folder / name).write_text(re.sub(r"(?m)^.*starter:(begin|end).*\n", "", text))

    def add_area(self) -> None:
        shutil.copytree(self.fixtures / "area", self.folder, dirs_exist_ok=True)
        self.run("generate")

    def back_up(self, change: str) -> None:
        """Leaves a dump in backups/, as a deployment does, of the sample records after this SQL."""
        for key in ("migrate", "seed"):
            self.run(key)
        (self.folder / "backups").mkdir()
        run('psql -v ON_ERROR_STOP=1 -c "$CHANGE" "$DATABASE_URL"; sh deploy/backup.sh --once', self.folder,
            self.variables | {"CHANGE": change, "BACKUP_DIR": self.folder / "backups"})

    def start(self) -> None:
        variables = (f"{name}={value}" for name, value in clean_environment(self.variables).items())
        server = Process(["setsid", "env", "-i", *variables, "sh", "-c", self.declared["run"]], self.log, cwd=self.folder)
        server.start()

        def stop() -> None:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(server.child.pid, signal.SIGKILL)
            server.kill()
        self.test.addCleanup(stop)
        wait_until(lambda: server.check() or answers(self.variables["PORT"]), "the product's port", 300)
        self.test.assertEqual(Visitor(self.url).open(self.declared["ready"]).status, 200, server.tail())

    def mailed_link(self, pattern: str) -> str:
        """The newest that matches, or ""."""
        mails = Visitor(self.url).open("/dev/mail")
        return next((local(link) for link in mails.links if re.search(pattern, link)), "")

    def sign_up(self, email: str, confirm: bool = True) -> Visitor:
        person, password = Visitor(self.url), "seven quiet walruses"
        person.press(person.open("/accounts/signup/"), "Sign up", email=email, password=password, password1=password, password2=password)
        if confirm and (link := self.mailed_link("confirm|verif")):
            person.confirm(link, email, password)
        return person
