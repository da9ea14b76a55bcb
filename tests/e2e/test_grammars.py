"""How the build fetches tree-sitter (cmake/grammars.py), on a machine without npm, from a registry on loopback."""
import base64
import functools
import hashlib
import http.server
import json
import subprocess
import sys
import tarfile
import tempfile
import threading
import unittest
from pathlib import Path

SCRIPT = Path(__file__).resolve().parents[2] / "cmake/grammars.py"


class Grammars(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.archive = self.folder / "parser/-/parser-1.0.0.tgz"
        self.archive.parent.mkdir(parents=True)
        with tarfile.open(self.archive, "w:gz") as files:
            for name in ("package/src/lib.c", "package/install.js"):
                files.addfile(tarfile.TarInfo(name))
        integrity = "sha512-" + base64.b64encode(hashlib.sha512(self.archive.read_bytes()).digest()).decode()
        pin = {"package": "parser", "version": "1.0.0", "integrity": integrity, "sources": {"runtime": "src"}}
        (self.folder / "grammars.json").write_text(json.dumps([pin]))
        handler = functools.partial(http.server.SimpleHTTPRequestHandler, directory=self.folder)
        registry = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), handler))
        threading.Thread(target=registry.serve_forever, args=[0.01]).start()
        self.addCleanup(registry.shutdown)
        (self.folder / ".npmrc").write_text(f"registry=http://127.0.0.1:{registry.server_port}/\n")

    def fetch(self) -> subprocess.CompletedProcess[str]:
        return subprocess.run([sys.executable, "-B", SCRIPT, "out.cc", "grammars.json"], cwd=self.folder, text=True,
                              capture_output=True, env={"HOME": str(self.folder), "PATH": str(self.folder)})

    def cached(self) -> list[str]:
        return [file.name for file in (self.folder / ".cache").rglob("*") if file.is_file()]

    def test_sources_are_fetched_once(self) -> None:
        self.assertEqual(self.fetch().returncode, 0)
        self.archive.unlink()
        self.assertEqual((self.fetch().returncode, self.cached()), (0, ["lib.c"]))

    def test_other_bytes_are_refused(self) -> None:
        self.archive.write_bytes(self.archive.read_bytes() + b"\0")
        self.assertIn("does not have the hash", self.fetch().stderr)
        self.assertEqual(self.cached(), [])

    def test_a_failed_download_says_what_to_do(self) -> None:
        self.archive.unlink()
        self.assertRegex(self.fetch().stderr, r"cannot fetch parser@1\.0\.0 .*\n.*Set npm_config_registry")


if __name__ == "__main__":
    unittest.main()
