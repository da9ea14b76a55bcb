"""Debian's etcd, one node or several."""
import json
import ssl
import urllib.request
from collections.abc import Sequence

from certificates import Certificates
from processes import Process, Server, free_port, program


class Etcd(Server):
    def __init__(self, nodes: int = 1, tls: bool = False, extra: Sequence[str] = (), hosts: Sequence[str] = ()) -> None:
        etcd = program("etcd")
        super().__init__()
        self.ports = [free_port() for _ in range(nodes)]
        hosts = hosts or ["127.0.0.1"] * nodes
        self.members = [f"{hosts[n]}:{port}" for n, port in enumerate(self.ports)]
        self.urls = [f"{'https' if tls else 'http'}://{member}" for member in self.members]
        self.address = "etcd://" + ",".join(self.members)
        self.trust = None
        if tls:
            Certificates(self.folder)
            self.trust = ssl.create_default_context(cafile=self.folder / "ca.pem")
            extra = [*extra, "--cert-file=server.pem", "--key-file=server.key"]
        peers = [f"http://{host}:{free_port()}" for host in hosts]
        everybody = ",".join(f"n{n}={peer}" for n, peer in enumerate(peers))
        self.nodes = [
            Process([etcd, f"--name=n{n}", f"--data-dir=n{n}", f"--listen-client-urls={url}", f"--advertise-client-urls={url}",
                     f"--listen-peer-urls={peers[n]}", f"--initial-advertise-peer-urls={peers[n]}",
                     f"--initial-cluster={everybody}", "--logger=zap", "--log-level=warn", *extra],
                    self.folder / f"n{n}.log", cwd=self.folder)
            for n, url in enumerate(self.urls)]

    def call(self, path: str, body: dict | None = None, node: int = 0) -> dict:
        """Its JSON gateway."""
        data = None if body is None else json.dumps(body).encode()
        with urllib.request.urlopen(self.urls[node] + path, data, timeout=30, context=self.trust) as answer:
            return json.load(answer)

    def ready(self, node: int) -> bool:
        try:
            return self.call("/health", node=node)["health"] == "true"
        except OSError:
            return False

    def stop(self) -> None:
        for node in self.nodes:
            node.kill()  # asked politely, the last ones wait for a majority
        super().stop()
