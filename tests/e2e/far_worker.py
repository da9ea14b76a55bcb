"""`ez agent` as on another machine: with a network, mounts and processes of its own, and one wire to the server."""
import contextlib
import select
import shutil
import socket
import socketserver
import subprocess
import threading
import unittest
from pathlib import Path
from typing import Callable

from harness import EZ, Server

UNSHARE = ["unshare", "--user", "--map-root-user", "--net", "--mount", "--pid", "--mount-proc", "--kill-child"]
INSIDE = """
mount -t tmpfs none "$HIDDEN"
ip link set lo up
socat -b 262144 TCP-LISTEN:7878,bind=127.0.0.1,fork,nodelay,backlog=64 "UNIX-CONNECT:$HOME/wire" &
while kill -0 $! && ! grep -q :1EC6 /proc/net/tcp; do :; done  # until it listens: a join is not repeated
eval "$SETUP"
exec "$@"
"""


def need_namespaces() -> None:
    if not shutil.which("socat") or subprocess.run([*UNSHARE, "true"], capture_output=True, check=False).returncode:
        raise unittest.SkipTest("needs socat, and the right to make namespaces")


class FarWorker(socketserver.ThreadingUnixStreamServer):
    """The folder around the server's data directory is empty for it. Its capability is the name of its home."""
    daemon_threads = True
    request_queue_size = 64

    def __init__(self, server: Server, home: Path, setup: str = "") -> None:
        home.mkdir()
        super().__init__(str(home / "wire"), Wire)
        self.ez_server, self.home, self.setup = server, home, setup
        self.received = 0  # bytes about repositories
        # Gets the first line of a request, and whether its answer is there already. True cuts the connection.
        self.cuts: Callable[[bytes, bool], bool] = lambda _line, _answered: False
        threading.Thread(target=self.serve_forever, args=(0.1,), daemon=True).start()
        self.start()

    def start(self) -> None:
        data, name = self.ez_server.data, self.home.name
        with open(self.ez_server.log, "ab") as log:
            self.process = subprocess.Popen(
                [*UNSHARE, "sh", "-ec", INSIDE, "sh", EZ, "agent", "--server", self.ez_server.url.rsplit(":", 1)[0] + ":7878",
                 "--name", name, "--capabilities", name, "--capacity", "2"],
                env={"PATH": "/usr/bin:/bin:/usr/sbin:/sbin", "HOME": str(self.home), "EZ_DATA": str(self.home / "data"),
                     "HIDDEN": str(data.parent), "SETUP": self.setup, "EZ_TOKEN": (data / "token").read_text().strip()},
                stdin=subprocess.DEVNULL, stdout=log, stderr=log, cwd=self.home)

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()

    def close(self) -> None:
        self.kill()
        self.shutdown()
        self.server_close()


class Wire(socketserver.BaseRequestHandler):
    server: FarWorker

    def handle(self) -> None:
        port = int(self.server.ez_server.url.rsplit(":", 1)[1])
        with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", port)) as far:
            far.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            line, last = b"", far
            while True:
                source = select.select([self.request, far], [], [])[0][0]
                data = source.recv(1 << 18)
                if source is not far and last is far:
                    line = data.partition(b"\r\n")[0]
                if not data or (source is not last and self.server.cuts(line, source is far)):
                    return
                if source is far and b"/repository" in line:
                    self.server.received += len(data)
                (self.request if source is far else far).sendall(data)
                last = source
