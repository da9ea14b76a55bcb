"""Plays scheduler and kubelet for the pods of one namespace. A container is a process with a free port for its probes; a volume is a
folder. A hollow pod only registers at the server. The image `broken` ends at once. With the image `confined` the process gets the
user and the /proc that its pod asks for."""
import base64
import os
import re
import signal
import threading
import time
import urllib.request
from dataclasses import dataclass
from pathlib import Path

from harness import EZ, Server
from kube_cluster import Namespace, Process, Refused, free_port

PROBE_PORT = 8081


@dataclass
class Container:
    port: int = 0
    process: Process | None = None
    terminated_at: float = 0


def confinement(pod: dict) -> list[str]:
    """Of what a runtime does, the part that needs no profiles: it covers /proc/sys, and takes the capabilities away."""
    masked = pod["containers"][0]["securityContext"].get("procMount") != "Unmasked"
    mask = ["unshare", "--map-root-user", "--mount", "sh", "-ec", 'mount --bind -o ro /proc/sys /proc/sys; exec "$@"', "sh"]
    user = pod["securityContext"]
    return [*(mask if masked else []), "unshare", f"--map-user={user['runAsUser']}", f"--map-group={user['runAsGroup']}", "setpriv", "--no-new-privs"]


class Kubelet:
    def __init__(self, space: Namespace, hollow_at: Server | None = None) -> None:
        self.space, self.hollow_at = space, hollow_at
        self.containers: dict[str, Container] = {}
        self.stopping = threading.Event()
        self.thread = threading.Thread(target=self._run, daemon=True)
        self.thread.start()

    def stop(self) -> None:
        self.stopping.set()
        self.thread.join()

    def _run(self) -> None:
        while not self.stopping.wait(0.2):
            for pod in self.space.all("pods"):
                try:
                    self._tend(pod)
                except Refused:
                    continue  # it has changed meanwhile
        for container in self.containers.values():
            if container.process:
                container.process.kill()

    def _tend(self, pod: dict) -> None:
        name, spec = pod["metadata"]["name"], pod["spec"]["containers"][0]
        folder = self.space.cluster.folder / "pods" / pod["metadata"]["uid"]
        for volume in pod["spec"]["volumes"]:
            (folder / volume["name"]).mkdir(parents=True, exist_ok=True)
            for item in volume.get("downwardAPI", {}).get("items", []):
                (folder / "new").write_text(pod["metadata"]["labels"].get(item["fieldRef"]["fieldPath"].split("'")[1], ""))
                (folder / "new").rename(folder / volume["name"] / item["path"])
        if name not in self.containers:
            if not self.space.call("POST", f"pods/{name}/binding", {"metadata": {"name": name}, "target": {"name": "node"}}):
                return
            self.containers[name] = self._start(pod, folder)
        container = self.containers[name]
        process = container.process
        if "deletionTimestamp" in pod["metadata"]:
            if not process or not process.running():
                self.space.call("DELETE", f"pods/{name}?gracePeriodSeconds=0")
            elif not container.terminated_at:
                container.terminated_at = time.monotonic()
                process.signal(signal.SIGTERM)
            elif time.monotonic() - container.terminated_at > pod["metadata"]["deletionGracePeriodSeconds"]:
                process.kill()
        elif spec["image"] == "broken" or (process and not process.running()):
            end = {"exitCode": 1, "reason": "Error", "message": process.tail() if process else "no such\x7f program"}
            self._report(pod, "Failed", containerStatuses=[{"name": spec["name"], "state": {"terminated": end}}])
        elif pod["status"]["phase"] == "Pending" and (not process or self._passes_probes(container, spec)):
            self._report(pod, "Running")

    def _report(self, pod: dict, phase: str, **more: list) -> None:
        if pod["status"]["phase"] != phase:
            self.space.call("PATCH", f"pods/{pod['metadata']['name']}/status",
                            {"status": {"phase": phase, "conditions": [{"type": "Ready", "status": str(phase == "Running")}], **more}})

    @staticmethod
    def _passes_probes(container: Container, spec: dict) -> bool:
        try:
            for probe in (spec[kind]["httpGet"] for kind in ("livenessProbe", "readinessProbe") if kind in spec):
                assert probe["port"] == PROBE_PORT
                urllib.request.urlopen(f"http://127.0.0.1:{container.port}{probe['path']}", timeout=5).close()
        except OSError:
            return False
        return True

    def _start(self, pod: dict, folder: Path) -> Container:
        name, spec = pod["metadata"]["name"], pod["spec"]["containers"][0]
        container = Container()
        if spec["image"] == "broken":
            return container
        if self.hollow_at:
            self.hollow_at.call("POST", "/v1/agents", {"name": f"{self.space.name}.{name}", "type": "hollow"})
            return container
        fields = {"metadata.name": name, "metadata.namespace": self.space.name, "status.podIP": "127.0.0.1"}
        mounts = {mount["mountPath"]: str(folder / mount["name"]) for mount in spec["volumeMounts"] if mount["mountPath"] != "/tmp"}
        env = {"PATH": f"{Path(EZ).parent}:{os.environ['PATH']}"}

        def expanded(text: str) -> str:
            text = re.sub("|".join(mounts), lambda found: mounts[found[0]], text)
            return re.sub(r"\$\((\w+)\)", lambda found: env[found[1]], text)

        for variable in spec["env"]:
            source = variable.get("valueFrom", {})
            if secret := source.get("secretKeyRef"):
                env[variable["name"]] = base64.b64decode(self.space.get("secrets/" + secret["name"])["data"][secret["key"]]).decode()
            else:
                env[variable["name"]] = fields[source["fieldRef"]["fieldPath"]] if source else expanded(variable["value"])
        container.port = free_port()
        command = [expanded(word).replace(f":{PROBE_PORT}", f":{container.port}") for word in spec["command"] + spec["args"]]
        container.process = Process([*(confinement(pod["spec"]) if spec["image"] == "confined" else []), *command], folder / "log", env)
        container.process.start()
        return container
