"""Each starter as its owner gets it: its own CI passes, it goes online behind Caddy, and a backup brings it back."""
import json
import re
import shutil
import sys
import tempfile
import threading
import unittest
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

import yaml
from harness import ROOT, git, wait_until
from starter_deployment import Deployment, create_database, on_loopback, run
from starter_product import copy_starter, start_postgres
from starter_visitor import Mailbox, Visitor

sys.path.append(str(ROOT / "tests/servers"))
from processes import answers  # noqa: E402

ACCOUNT = {"Email": "ann@example.com", "Password": "a phrase of Ann's own"}


class Heartbeat(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.server.beats += 1
        self.send_response_only(200)
        self.end_headers()


class Starter:
    name: str

    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="ez-starter-")))
        self.postgres = start_postgres(self)
        self.clone = self.fresh_clone()

    def fresh_clone(self) -> Path:
        origin = self.folder / "origin"
        copy_starter(self.name, origin)
        git(origin, "init", "-q", "-b", "main")
        git(origin, "add", ".")
        git(origin, "commit", "-qm", "Begin")
        git(self.folder, "clone", "-q", "origin", "clone")
        return self.folder / "clone"

    def test_its_ci_passes(self) -> None:
        workflow = yaml.safe_load((self.clone / ".github/workflows/ci.yml").read_text())
        [job] = (job for job in workflow["jobs"].values() if "services" in job)
        create_database(self.postgres, job["services"]["postgres"]["env"])
        before = git(self.clone, "status", "--porcelain")
        for step in job["steps"]:
            if "run" in step:
                variables = {"CI": "true"} | workflow.get("env", {}) | job.get("env", {}) | step.get("env", {})
                run(step["run"], self.clone, on_loopback(variables, r"localhost|127\.0\.0\.1", self.postgres))
        self.assertEqual(git(self.clone, "status", "--porcelain"), before, "its checks leave files that git does not ignore")

    @unittest.skipUnless(all(map(shutil.which, ("caddy", "curl", "restic", "rsync"))), "caddy, curl, restic or rsync is not installed")
    def test_it_goes_online_and_comes_back_from_a_backup(self) -> None:
        mailbox = Mailbox()
        self.addCleanup(mailbox.close)
        self.site = site = Deployment(self.clone, self.folder, self.postgres, mailbox.port)
        self.addCleanup(site.stop)
        self.assertEqual(set(site.services), {"db", "web", "worker", "proxy", "dump", "backup"})
        self.assertEqual([name for name, service in site.services.items() if "ports" in service], ["proxy"])
        self.assertNotIn(site.image.user, ("root", "0"))
        self.assertFalse(site.image.path(".env").exists(), "the image holds the secrets")
        try:
            self.refuses_to_start_without_its_secret()
            self.start("proxy", "web", "worker")
            self.has_no_sample_account()
            home = self.sign_up(mailbox)
            self.reset_mail_arrives(mailbox)
            self.restore_after_a_loss(home)
        except Exception as error:
            error.add_note(site.logs())
            raise

    def start(self, *services: str) -> None:
        def healthy() -> bool:
            self.site.check()
            try:
                return answers(self.site.web_port) and self.visitor().open("/health").status == 200
            except OSError:  # Caddy has no certificate yet
                return False

        for name in services:
            self.site.start(name)
            if name == "web":
                wait_until(healthy, "/health over HTTPS")

    def visitor(self) -> Visitor:
        return Visitor(self.site.url, self.site.authority)

    def refuses_to_start_without_its_secret(self) -> None:
        command, folder, variables = self.site.application("web")
        secret = next(name for name in self.site.secrets if "SECRET" in name)
        with self.assertRaisesRegex(AssertionError, rf"(?s)ended with (?!124).*{secret}"):
            run(["timeout", "60", *command], folder, variables | {secret: ""})

    def has_no_sample_account(self) -> None:
        _, folder, variables = self.site.application("web")
        seed = yaml.safe_load((self.clone / ".ez/environment.yaml").read_text())["product"]["seed"]
        with self.assertRaisesRegex(AssertionError, "ended with"):
            run(seed.replace(".venv/bin/", ""), folder, variables)
        visitor = self.visitor()
        page = visitor.open("/accounts/login/")
        self.assertEqual(page.buttons("Try it") + visitor.open("/").buttons("Try it"), [])
        for form in page.forms:
            form["action"] = "/dev/sign-in"
        self.assertEqual(visitor.press(page, "Sign in").status, 404)

    def mailed_link(self, mailbox: Mailbox) -> str:
        wait_until(lambda: self.site.check() or mailbox.texts, "the worker to send the mail")
        link = re.search(r"https?://\S+", mailbox.texts.pop())[0]
        self.assertTrue(link.startswith(f"{self.site.url}/"), link)
        return link

    def sign_up(self, mailbox: Mailbox) -> str:
        ann = self.visitor()
        page = ann.open("/accounts/signup/")
        style = ann.open(page.stylesheets[0])
        self.assertEqual((style.status, style.headers.get_content_type()), (200, "text/css"))
        ann.submit(page, **ACCOUNT)
        page = ann.confirm(self.mailed_link(mailbox), *ACCOUNT.values())
        self.assertEqual(page.path, "/teams/new/")
        home = ann.submit(page, Name="Roofers")
        self.assertRegex(home.url, rf"^{self.site.url}/t/[^/]+/$")
        self.assertIn("Roofers", home.body)
        self.assertTrue(any("session" in cookie.name for cookie in ann.cookies))
        self.assertEqual([cookie.name for cookie in ann.cookies if not cookie.secure], [])
        self.assertEqual(ann.open("/dev/mail").status, 404)
        return home.path

    def reset_mail_arrives(self, mailbox: Mailbox) -> None:
        ann = self.visitor()
        ann.submit(ann.open("/accounts/password/reset/"), Email=ACCOUNT["Email"])
        self.assertIn('type="password"', ann.open(self.mailed_link(mailbox)).body)

    def back_up_at_the_second_try(self) -> None:
        monitor = self.enterContext(HTTPServer(("127.0.0.1", 0), Heartbeat))
        monitor.beats = 0
        threading.Thread(target=monitor.serve_forever, daemon=True).start()
        self.addCleanup(monitor.shutdown)
        self.site.dotenv |= {"BACKUP_PING_URL": f"http://127.0.0.1:{monitor.server_port}/", "no_proxy": "127.0.0.1"}
        with self.assertRaisesRegex(AssertionError, "ended with"):
            self.site.in_backup_service("env", "RESTIC_PASSWORD=", "sh", "deploy/backup.sh", "--once")
        self.assertEqual(monitor.beats, 0, "a backup that stayed on the machine counts as a success")
        self.site.in_backup_service("sh", "deploy/backup.sh", "--if-due")
        self.assertEqual(monitor.beats, 1)

    def restore_after_a_loss(self, home: str) -> None:
        site, backups = self.site, self.folder / "backups"
        [first] = backups.glob("before-migration-*.dump")
        self.assertNotIn("TABLE", site.in_backup_service("pg_restore", "--list", first), "the dump was made after migrating")
        upload = Path(site.variables("web")["UPLOAD_DIR"], "scan")
        upload.write_text("A roof")
        self.back_up_at_the_second_try()
        [dump] = backups.glob("backup-*.dump")
        site.stop("web", "worker")
        upload.unlink()
        shutil.rmtree(backups)
        site.in_backup_service("restic", "restore", "latest", "--target", backups)
        # As on a new server: the database is empty, and the product has already made its tables.
        name = site.variables("backup")["DATABASE_URL"].rpartition("/")[2]
        self.assertTrue(self.postgres.query(f'DROP DATABASE "{name}" WITH (FORCE)'))
        self.assertTrue(self.postgres.query(f"CREATE DATABASE \"{name}\" ENCODING 'UTF8' TEMPLATE template0"))
        self.start("web")
        self.assertRegex(self.sign_in(), "^/accounts/login/?$")
        site.stop("web")
        site.in_backup_service("sh", "deploy/restore.sh", dump)
        damaged = self.folder / dump.name
        damaged.write_bytes(dump.read_bytes()[:-200])
        with self.assertRaisesRegex(AssertionError, "ended with"):
            site.in_backup_service("sh", "deploy/restore.sh", damaged)
        self.start("web")
        self.assertEqual((self.sign_in(), upload.read_text()), (home, "A roof"))

    def sign_in(self) -> str:
        ann = self.visitor()
        page = ann.submit(ann.open("/accounts/login/"), **ACCOUNT)
        self.assertLess(page.status, 500)
        return page.path


class Versions(unittest.TestCase):
    """No test here starts a container, so none would notice an image that differs from what the product is tested with."""

    def images(self, starter: str, name: str) -> set[str]:
        files = ("Dockerfile", "deploy/Dockerfile", "compose.yaml", ".github/workflows/ci.yml")
        text = "".join((ROOT / "starters" / starter / file).read_text() for file in files)
        return set(re.findall(rf"(?:FROM|image:) {name}:([\d.]+)", text))

    def test_the_image_has_the_interpreter_that_development_and_ci_use(self) -> None:
        self.assertEqual(self.images("django", "python"), {(ROOT / "starters/django/.python-version").read_text().strip()})
        package = json.loads((ROOT / "starters/react-router/package.json").read_text())
        self.assertEqual(self.images("react-router", "node"), {package["engines"]["node"].removeprefix(">=")})

    def test_the_database_has_the_version_of_its_backups_and_its_data_on_a_volume(self) -> None:
        for starter in ("django", "react-router"):
            self.assertEqual(len(self.images(starter, "postgres")), 1, starter)
            [volume] = yaml.safe_load((ROOT / "starters" / starter / "compose.yaml").read_text())["services"]["db"]["volumes"]
            self.assertEqual(volume.partition(":")[2], "/var/lib/postgresql", "the image keeps its data in VERSION/docker there")


class Newest(Starter):
    """With the lock files made anew: pip's without any bound, npm's within the ranges of package.json."""

    def fresh_clone(self) -> Path:
        clone = super().fresh_clone()
        if (clone / "package-lock.json").exists():
            (clone / "package-lock.json").unlink()
            run("npm install --package-lock-only --ignore-scripts", clone, {})
        for file in sorted(clone.glob("requirements*.txt"), key=lambda file: len(file.name)):
            file.write_text(re.sub(r"==.*", "", file.read_text()))
            report = self.folder / "report.json"
            run(f"python3 -m pip install --dry-run --ignore-installed --report {report} -r {file.name}", clone, {})
            chosen = (entry["metadata"] for entry in json.loads(report.read_text())["install"])
            file.write_text("".join(f"{package['name']}=={package['version']}\n" for package in chosen))
        return clone


class Django(Starter, unittest.TestCase):
    name = "django"


class NewestDjango(Newest, Django):
    pass


@unittest.skipUnless(shutil.which("npm"), "npm is not installed")
class ReactRouter(Starter, unittest.TestCase):
    name = "react-router"


class NewestReactRouter(Newest, ReactRouter):
    pass


if __name__ == "__main__":
    unittest.main()
