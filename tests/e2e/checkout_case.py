"""A person's own checkout and home folder, on a machine whose way out is a proxy that refuses everything."""
import json
import socketserver
import subprocess
import threading
from typing import Any

from harness import git
from test_do import DoCase


class Refusal(socketserver.StreamRequestHandler):
    server: Any

    def handle(self) -> None:
        self.server.asked.append(self.rfile.readline().decode().strip())
        while self.rfile.readline().strip():
            pass
        self.wfile.write(b"HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\n\r\n")


class CheckoutCase(DoCase):
    def setUp(self) -> None:
        super().setUp()
        self.home = self.box.root / "home"
        self.home.mkdir()
        proxy: Any = socketserver.ThreadingTCPServer(("127.0.0.1", 0), Refusal)
        self.asked: list[str] = []  # of the public network
        proxy.asked = self.asked
        threading.Thread(target=proxy.serve_forever, args=(0.02,), daemon=True).start()
        self.addCleanup(proxy.server_close)
        self.addCleanup(proxy.shutdown)
        address = f"http://127.0.0.1:{proxy.server_address[1]}"
        self.variables = {"HOME": str(self.home), "PATH": "/usr/local/bin:/usr/bin:/bin", "HTTPS_PROXY": address, "https_proxy": address,
                          "NO_PROXY": "localhost,127.0.0.1", "EZ_INTERNAL_HOSTS": "", "VIRTUAL_ENV": ""}

    def ez(self, *arguments: str, status: int = 0, **variables: str) -> str:
        return str(super().ez(*arguments, status=status, **(self.variables | variables)))

    def write(self, files: dict[str, str]) -> None:
        """Below the checkout, or with ~/ below the home folder."""
        for name, text in files.items():
            path = self.home / name[2:] if name.startswith("~/") else self.repository / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text)

    def shell(self, script: str) -> str:
        done = subprocess.run(["bash", "-ec", script], cwd=self.repository, env=self.variables, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def start_with(self, files: dict[str, str]) -> None:
        """In place of the usual project."""
        git(self.repository, "rm", "-q", "shop.py", "test_shop.py")
        self.commit({".gitignore": "node_modules\n.venv\n.env\n__pycache__\n*.egg-info\ntarget\n", **files})

    def review(self, outcome: str, status: int = 0, **variables: str) -> str:
        """All that the verdict says."""
        printed = self.ez("review", "--no-review", "--json", status=status, **variables)
        verdict = json.JSONDecoder().raw_decode(printed)[0]["verdict"]
        said = "\n".join([verdict["headline"], *(one["text"] for one in verdict["findings"] + verdict["steps"])])
        self.assertEqual(verdict["outcome"], outcome, said)
        return said
