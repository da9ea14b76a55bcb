"""examples/release/kubernetes.yaml with the real kubectl, crane, registry, API server and controller manager, and Chromium as the
smoke test. image_node.py plays the node."""
import base64
import json
import os
import shutil
import subprocess
import unittest
from contextlib import ExitStack
from pathlib import Path
from unittest import mock

from conda import conda_prefix
from harness import wait_until
from image_node import ImageNode
from kube_cluster import Cluster, Process, programs
from private_network import ROUTER
from release_case import ReleaseCase
from processes import answers

REGISTRY = f"{ROUTER}:5000"
LOGIN, BCRYPT = b"release:registry-password", "$2b$04$aaaaaaaaaaaaaaaaaaaaaetD6OwuNFgCcrFRT3JwpSjWbOxe.oryi"


class OnKubernetes(ReleaseCase):
    workflow = "kubernetes.yaml"

    def setUp(self) -> None:
        if not shutil.which("docker-registry"):
            self.skipTest("docker-registry is not installed")
        self.crane = conda_prefix("crane=0.21.6") / "bin/crane"
        self.begin(self.crane, programs() / "kubectl")
        stack = self.enterContext(ExitStack())
        folder = self.box.root / "cluster"
        folder.mkdir()
        self.start_registry(folder, stack)
        self.cluster = Cluster(folder, stack)
        controllers = Process([self.cluster.bin / "kube-controller-manager", f"--kubeconfig={self.cluster.admin}", "--leader-elect=false",
                               "--secure-port=0", "--controllers=deployment,replicaset,endpointslice,garbagecollector"], folder / "controllers.log")
        controllers.start()
        stack.callback(controllers.kill)
        self.cluster.call("POST", "/api/v1/namespaces",
                          {"metadata": {"name": "shop", "labels": {"pod-security.kubernetes.io/enforce": "restricted"}}})
        self.kubectl("apply", f"-f{self.example}/kubernetes/once.yaml")
        self.kubeconfig = json.dumps({
            "current-context": "shop", "contexts": [{"name": "shop", "context": {"cluster": "shop", "user": "release", "namespace": "shop"}}],
            "clusters": [{"name": "shop", "cluster": {"server": f"https://127.0.0.1:{self.cluster.port}",
                                                      "certificate-authority-data": base64.b64encode((folder / "ca.pem").read_bytes()).decode()}}],
            "users": [{"name": "release", "user": {"token": self.kubectl("create", "token", "release").strip()}}]})
        self.set_secret("kubeconfig", self.kubeconfig)
        self.url = ImageNode(self.cluster, "shop", self.network, self.crane, stack).expose("shop")
        self.inputs = {"image": f"{REGISTRY}/shop", "base_image": f"{REGISTRY}/base"}

    def start_registry(self, folder: Path, stack: ExitStack) -> None:
        (folder / "passwords").write_text(f"release:{BCRYPT}\n")
        (folder / "registry.yaml").write_text(json.dumps({
            "version": "0.1", "storage": {"inmemory": {}}, "http": {"addr": REGISTRY},
            "auth": {"htpasswd": {"realm": "tests", "path": str(folder / "passwords")}}}))
        registry = Process(["docker-registry", "serve", folder / "registry.yaml"], folder / "registry.log")
        registry.start()
        stack.callback(registry.kill)
        wait_until(lambda: registry.check() or answers(5000, ROUTER), "the registry")
        (folder / "config.json").write_text(json.dumps({"auths": {REGISTRY: {"auth": base64.b64encode(LOGIN).decode()}}}))
        self.set_secret("registry-auth", (folder / "config.json").read_text())
        stack.enter_context(mock.patch.dict(os.environ, DOCKER_CONFIG=str(folder)))  # for the node; the server is running already
        subprocess.run(["tar", "-cf", "base.tar", "registry.yaml"], cwd=folder, check=True)
        subprocess.run([self.crane, "append", "-fbase.tar", f"-t{REGISTRY}/base"], cwd=folder, check=True, capture_output=True)

    def kubectl(self, *arguments: str) -> str:
        return self.cluster.kubectl("--namespace=shop", *arguments)

    def deployed(self) -> str:
        return self.kubectl("get", "deployments", "-ojsonpath={..image}")

    def activate(self, image: str) -> None:
        """As one more attempt of the task `restore` does."""
        (self.box.root / "kubeconfig").write_text(self.kubeconfig)
        subprocess.run([self.example / "kubernetes/activate", image], check=True, capture_output=True, timeout=120,
                       env={"PATH": str(self.cluster.bin), "HOME": self.box.root, "KUBECONFIG": self.box.root / "kubeconfig"})

    def test_a_failed_smoke_test_leaves_the_old_version_serving(self) -> None:
        self.check_a_failed_smoke_test_leaves_the_old_version()
        image = self.server.run("r1")["outputs"]["image"]
        self.assertRegex(image, "/shop@sha256:")
        self.activate(image)
        self.assertEqual((self.deployed(), self.serving()), (image, "one"))

    def test_when_the_first_release_fails_nothing_serves(self) -> None:
        self.activate("")
        self.check_a_failed_first_release_leaves_nothing()

    def test_when_a_version_does_not_start_it_is_taken_back(self) -> None:
        script = self.example / "kubernetes/activate"
        script.write_text(script.read_text().replace("--timeout 5m", "--timeout 20s"))
        self.assertIn("timed out", self.check_a_version_that_does_not_start_is_taken_back())
        self.assertEqual(self.deployed(), self.server.run("r1")["outputs"]["image"])


if __name__ == "__main__":
    unittest.main()
