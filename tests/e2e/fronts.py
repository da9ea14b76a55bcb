"""Debian's nginx with the manual's configuration, and a tinyproxy that wants a password and alone can resolve NAME."""
import contextlib
import os
import re
import shutil
import socket
import subprocess
import unittest
from pathlib import Path

from harness import ROOT, wait_until

NAME = "tools.example.test"
MANUAL = (ROOT / "docs/operate/deploy.md").read_text().partition("### Behind nginx\n")[2]


def manual_block(language: str) -> str:
    return re.search(f"```{language}\n(.*?)```", MANUAL, re.DOTALL)[1]


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as probe:
        return probe.getsockname()[1]


def program(name: str) -> str:
    if found := shutil.which(name, path=os.environ["PATH"] + ":/usr/sbin"):
        return found
    raise unittest.SkipTest(f"{name} is not installed")


def listen(test: unittest.TestCase, command: list, port: int, log: Path) -> subprocess.Popen:
    with log.open("ab") as out:
        process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=out, stderr=out)
    test.addCleanup(process.wait)
    test.addCleanup(process.kill)

    def accepts() -> bool:
        test.assertIsNone(process.poll(), log.read_text())
        with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", port)):
            return True
        return False
    wait_until(accepts, f"port {port}")
    return process


def certify(folder: Path) -> Path:
    """A new self-signed certificate, with key.pem beside it."""
    folder.mkdir(exist_ok=True)
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2",
                    "-keyout", "key.pem", "-out", "fullchain.pem", "-subj", "/CN=front",
                    "-addext", "basicConstraints=critical,CA:FALSE",  # rustls, as in pnpm, refuses an authority's for a server
                    "-addext", f"subjectAltName=DNS:{NAME},DNS:localhost"], cwd=folder, check=True, capture_output=True)
    return folder / "fullchain.pem"


class Nginx:
    """Limited to TLS 1.2. Other host names and paths get 404, as on a shared proxy."""

    def __init__(self, test: unittest.TestCase, folder: Path, host: str = NAME, scheme: str = "https") -> None:
        self.test, self.folder, self.host, self.port = test, folder, host, free_port()
        self.url = f"{scheme}://{host}:{self.port}/ez"
        self.authority, self.log = certify(folder), folder / "log"

    def start(self, upstream: str, changes: dict[str, str] | None = None) -> None:
        address = f"127.0.0.1:{self.port}" + (" ssl" if self.url.startswith("https") else "")
        site = manual_block("nginx")
        for old, new in {"127.0.0.1:7878": upstream.removeprefix("http://"), "443 ssl": address, "/etc/ssl/ez": str(self.folder), " TLSv1.3": "",
                         "tools.example.org;": f"{self.host}; root none; if ($host != {self.host}) {{ return 404; }}", **(changes or {})}.items():
            self.test.assertIn(old, site)
            site = site.replace(old, new)
        temporary = "".join(f"{kind}_temp_path temp;" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
        user = "user root;" if os.getuid() == 0 else ""
        (self.folder / "nginx.conf").write_text(
            f"daemon off; master_process off; pid pid; {user} events {{}} http {{ access_log log; {temporary}\n{site} }}")
        self.process = listen(self.test, [program("nginx"), "-p", self.folder, "-c", "nginx.conf", "-e", "stderr"], self.port, self.log)

    def stop(self) -> None:
        self.process.kill()
        self.process.wait()


def start_proxy(test: unittest.TestCase, folder: Path) -> str:
    """Its URL, with a percent-encoded password."""
    port = free_port()
    (folder / "hosts").write_text(f"127.0.0.1 localhost {NAME}\n")
    (folder / "proxy.conf").write_text(f"Listen 127.0.0.1\nPort {port}\nBasicAuth ada open-sesame\nMaxClients 200\nLogLevel Connect\n")
    listen(test, ["unshare", "--map-root-user", "--mount", "sh", "-ec", 'mount --bind "$1/hosts" /etc/hosts; exec "$0" -d -c "$1/proxy.conf"',
                  program("tinyproxy"), folder], port, folder / "proxy.log")
    return f"http://ada:open%2Dsesame@127.0.0.1:{port}"
