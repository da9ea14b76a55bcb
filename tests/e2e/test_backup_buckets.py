"""Backups in a real S3 store, behind a relay that adds Amazon's throttling and its rule for Object Lock."""
import http.client
import signal
import subprocess
import threading
import unittest
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from backups import listed, must, refused
from clusters import started
from harness import EZ, PATIENCE, Sandbox, Server, wait_until
from seaweed import Seaweed


class Relay(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.command == "PUT" and "Content-MD5" not in self.headers:
            return self.send_error(400)
        if self.command == "PUT" and self.server.slowed < self.server.slow_downs:
            self.server.slowed += 1
            return self.send_error(503)
        store = http.client.HTTPConnection("127.0.0.1", self.server.store_port)
        store.request(self.command, self.path, body, dict(self.headers))
        answer = store.getresponse()
        self.send_response(answer.status)
        for name, value in answer.getheaders():
            if name.lower() != "transfer-encoding":
                self.send_header(name, value)
        self.end_headers()
        self.wfile.write(answer.read())
        return store.close()

    do_PUT = do_DELETE = do_GET

    def log_message(self, *_: object) -> None:
        pass


class Buckets(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.store = started(Seaweed, cls.addClassCleanup)
        cls.box = Sandbox()
        cls.addClassCleanup(cls.box.close)
        Server(cls.box.data).start().stop()

    def relayed(self, prefix: str, slow_downs: int) -> str:
        relay = self.relay = ThreadingHTTPServer(("127.0.0.1", 0), Relay)
        relay.store_port, relay.slow_downs, relay.slowed = self.store.ports["s3.port"], slow_downs, 0
        threading.Thread(target=relay.serve_forever, args=(0.05,), daemon=True).start()
        self.addCleanup(relay.server_close)
        self.addCleanup(relay.shutdown)
        return self.store.address(prefix).replace(self.store.endpoint, f"http://127.0.0.1:{relay.server_port}")

    def test_a_bucket_that_throttles_and_demands_checksums(self) -> None:
        place = self.relayed("locked", 4)
        for _ in range(2):
            must("backup", place, "--keep", 1, data=self.box.data)
        self.assertEqual((self.relay.slowed, len(listed(place))), (4, 1))
        must("backup", "verify", place)

    def test_a_signal_ends_the_wait(self) -> None:
        with subprocess.Popen([EZ, "backup", self.relayed("never", 1000), "--data", self.box.data], stderr=subprocess.PIPE, text=True) as backup:
            wait_until(lambda: self.relay.slowed, "the first refusal")
            backup.send_signal(signal.SIGTERM)
            self.assertIn("interrupted", backup.communicate(timeout=PATIENCE)[1])

    def test_a_copy_without_metadata_is_verified_by_its_contents(self) -> None:
        folder = self.box.root / "folder"
        must("backup", folder, data=self.box.data)
        names = sorted(file.relative_to(folder) for file in folder.rglob("*") if file.is_file())
        for name in names:
            self.store.curl(f"/copy/{name}", "-T", str(folder / name)).check_returncode()
        must("backup", "verify", self.store.address("copy"))
        self.assertTrue(self.store.put(f"copy/{names[-1]}", "damaged"))
        self.assertIn("truncated or changed", refused("backup", "verify", self.store.address("copy")))


if __name__ == "__main__":
    unittest.main()
