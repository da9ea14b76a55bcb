"""Plays scheduler, kubelet and kube-proxy for one namespace. A pod is a machine of the private network. Its container is a process in
the files of its image, which are pulled from the registry; the programs are this machine's, and nothing confines them."""
import socket
import socketserver
import subprocess
import threading
import urllib.request
from contextlib import ExitStack, suppress
from pathlib import Path

from kube_cluster import Cluster, Process, Refused
from private_network import ROUTER, PrivateNetwork


def copy(source: socket.socket, target: socket.socket) -> None:
    with suppress(OSError):
        while piece := source.recv(65536):
            target.sendall(piece)
        target.shutdown(socket.SHUT_WR)


class ImageNode:
    def __init__(self, cluster: Cluster, namespace: str, network: PrivateNetwork, crane: Path, stack: ExitStack) -> None:
        self.cluster, self.namespace, self.network, self.crane, self.stack = cluster, namespace, network, crane, stack
        self.pods = f"/api/v1/namespaces/{namespace}/pods"
        self.running: dict[str, tuple[str, Process]] = {}
        cluster.call("POST", "/api/v1/nodes", {"metadata": {"name": "node"}})
        self.stopping = threading.Event()
        thread = threading.Thread(target=self._run, daemon=True)
        thread.start()
        stack.callback(thread.join)
        stack.callback(self.stopping.set)

    def _run(self) -> None:
        while not self.stopping.wait(0.2):
            for pod in self.cluster.call("GET", self.pods)["items"]:
                with suppress(Refused):  # it has changed meanwhile
                    self._tend(pod)
        for _, process in self.running.values():
            process.kill()

    def _tend(self, pod: dict) -> None:
        name, container = pod["metadata"]["name"], pod["spec"]["containers"][0]
        if name not in self.running:
            self.cluster.call("POST", f"{self.pods}/{name}/binding", {"metadata": {"name": name}, "target": {"name": "node"}})
            self.running[name] = self._start(container, self.cluster.folder / name)
        address, process = self.running[name]
        if "deletionTimestamp" in pod["metadata"]:
            process.kill()
            self.cluster.call("DELETE", f"{self.pods}/{name}?gracePeriodSeconds=0")
        elif pod["status"]["phase"] == "Pending":
            probe = container["readinessProbe"]["httpGet"]
            with suppress(OSError), urllib.request.urlopen(f"http://{address}:{probe['port']}{probe['path']}", timeout=5):
                self.cluster.call("PATCH", f"{self.pods}/{name}/status", {"status": {
                    "phase": "Running", "podIP": address, "podIPs": [{"ip": address}], "conditions": [{"type": "Ready", "status": "True"}]}})

    def _start(self, container: dict, folder: Path) -> tuple[str, Process]:
        folder.mkdir()
        files = subprocess.run([self.crane, "export", container["image"], "-"], capture_output=True, check=True).stdout
        subprocess.run(["tar", "-xC", folder], input=files, check=True)
        address = self.network.add_machine()
        process = Process([*self.network.on(address), *container["command"]], folder / "log", cwd=folder / container["workingDir"][1:])
        process.start()
        return address, process

    def expose(self, service: str) -> str:
        """An address that leads to a ready endpoint of that Service."""
        cluster = self.cluster
        path = f"/apis/discovery.k8s.io/v1/namespaces/{self.namespace}/endpointslices?labelSelector=kubernetes.io/service-name={service}"

        class Forward(socketserver.BaseRequestHandler):
            def handle(self) -> None:
                ready = [(endpoint["addresses"][0], part["ports"][0]["port"]) for part in cluster.call("GET", path)["items"]
                         for endpoint in part["endpoints"] or [] if endpoint["conditions"]["ready"]]
                with suppress(OSError, IndexError), socket.create_connection(ready[0]) as pod:
                    threading.Thread(target=copy, args=(self.request, pod), daemon=True).start()
                    copy(pod, self.request)

        server = self.stack.enter_context(socketserver.ThreadingTCPServer((ROUTER, 0), Forward))
        server.daemon_threads = True
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.stack.callback(server.shutdown)
        return f"http://{ROUTER}:{server.server_address[1]}"
