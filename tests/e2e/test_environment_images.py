"""Images and devcontainer.json on the real binary, with a small image of BusyBox."""
import hashlib
import io
import json
import shutil
import tarfile
import unittest
from pathlib import Path

from environment_case import EnvironmentCase

PROGRAMS = "sh cat echo grep id mkdir touch sleep tr head".split()


def tar(entries: dict[str, bytes | str]) -> bytes:
    """Bytes are a file, a text is a link."""
    out = io.BytesIO()
    with tarfile.open(fileobj=out, mode="w") as archive:
        for name, content in entries.items():
            entry = tarfile.TarInfo(name)
            entry.mode = 0o755
            if isinstance(content, str):
                entry.type, entry.linkname = tarfile.SYMTYPE, content
                archive.addfile(entry)
            else:
                entry.size = len(content)
                archive.addfile(entry, io.BytesIO(content))
    return out.getvalue()


def digest(blob: bytes) -> str:
    return "sha256:" + hashlib.sha256(blob).hexdigest()


def described(kind: str, blob: bytes) -> dict:
    return {"mediaType": "application/vnd.oci.image." + kind, "digest": digest(blob), "size": len(blob)}


class Image:
    def __init__(self, more: dict[str, bytes | str]) -> None:
        base = {"usr/bin/busybox": Path(shutil.which("busybox")).read_bytes(), "bin": "/usr/bin"}
        self.layers = [tar(base | {f"usr/bin/{name}": "busybox" for name in PROGRAMS}), tar(more)]
        self.config = json.dumps({"config": {"Env": ["PATH=/bin", "OF_IMAGE=yes"]},
                                  "rootfs": {"diff_ids": list(map(digest, self.layers))}}).encode()
        self.manifest = json.dumps({"schemaVersion": 2, "config": described("config.v1+json", self.config),
                                    "layers": [described("layer.v1.tar", one) for one in self.layers]}).encode()
        self.blobs = {digest(blob): blob for blob in (*self.layers, self.config, self.manifest)}

    def saved(self, path: Path) -> str:
        manifest = json.dumps([{"Config": "config", "Layers": ["0", "1"]}]).encode()
        path.write_bytes(tar({"manifest.json": manifest, "config": self.config, "0": self.layers[0], "1": self.layers[1]}))
        return str(path)

    def layout(self, folder: Path) -> str:
        (folder / "blobs/sha256").mkdir(parents=True)
        for name, blob in self.blobs.items():
            (folder / "blobs" / name.replace(":", "/")).write_bytes(blob)
        (folder / "index.json").write_text(json.dumps({"manifests": [described("manifest.v1+json", self.manifest)]}))
        return str(folder)

    def pages(self) -> dict[str, bytes]:
        return {"/v2/base/manifests/1": self.manifest} | {f"/v2/base/blobs/{at}": one for at, one in self.blobs.items()}


class ImagesTest(EnvironmentCase):
    def test_setup_agents_and_checks_run_in_the_image_and_each_changes_its_own(self) -> None:
        Image({"opt/version": b"one\n"}).saved(self.repository / "base.tar")
        self.agent_type("cat /opt/version /opt/made > seen; echo changed > /opt/made")
        self.serve("--agent-types", "exec,mine")
        logs = self.finished(
            {"id": "a", "agent": {"type": "mine"}, "prompt": "Look", "verify": "grep one seen && test ! -e /usr/bin/git"},
            {"id": "b", "dependencies": ["a"], "run": "echo $(cat /opt/made) for $(id -u) $OF_IMAGE"},
            environment={"image": "./base.tar", "setup_as": "root", "setup": "echo by $(id -u) > /opt/made"})
        self.assertIn("by 0 for 1000 yes", logs)
        self.assertEqual(logs.count("layer 2 of 2"), 1)

    def test_a_layout_and_a_file_that_changes_also_by_copies(self) -> None:
        self.variables["EZ_CLONING"] = "copy"
        self.tried({"image": Image({"v": b"one"}).layout(self.box.root / "layout")}, "grep one /v")
        for version in ("two", "three"):
            self.tried({"image": Image({"v": version.encode()}).saved(self.box.root / "a.tar")}, f"grep {version} /v")

    def test_a_registry_is_asked_once_and_again_by_rebuild(self) -> None:
        pages = Image({"v": b"one"}).pages()
        host = self.web(pages)
        environment = {"image": f"{host}/base:1"}
        self.assertIn(f"EZ_INTERNAL_HOSTS={host}", self.tried(environment, "true", works=False))
        self.variables["EZ_INTERNAL_HOSTS"] = host
        self.tried(environment, "grep one /v")
        pages.update(Image({"v": b"two"}).pages())
        self.tried(environment, "grep one /v")
        self.commit({".ez/environment.yaml": json.dumps(environment)})
        self.assertEqual(self.ez("env", "rebuild").returncode, 0)
        self.tried(environment, "grep two /v")

    def test_an_image_that_leads_out_is_refused(self) -> None:
        for entries in ({"../../../../out": b"x"}, {"up": "../../../..", "up/out": b"x"}, {"etc": str(self.box.root)}):
            with self.subTest(entries):
                said = self.tried({"image": Image(entries).saved(self.box.root / "a.tar")}, "true", works=False)
                self.assertIn("ENVIRONMENT_FAILED", said)
                self.assert_nothing_prepared()
        self.assertEqual({path.name for path in self.box.root.iterdir()}, {"a.tar", "data", "repo", "w.json"})

    def test_no_mount_point_is_made_through_a_link_of_the_image(self) -> None:
        outside = self.box.root / "outside"
        outside.mkdir()
        links = {"home": f"/oldroot{outside}", "ez": f"/oldroot{outside}", "etc/passwd": f"/oldroot{outside}/passwd"}
        self.tried({"image": Image(links).saved(self.box.root / "a.tar"), "setup": "touch ~/made"}, "cat ~/made")
        self.assertEqual(list(outside.iterdir()), [])

    def test_a_task_cannot_choose_the_image_of_later_ones(self) -> None:
        image = Image({"v": b"one"}).saved(self.box.root / "a.tar")
        self.serve()
        logs = self.finished({"id": "a", "run": f"mkdir .ez; echo 'image: {image}' > .ez/environment.yaml"},
                             {"id": "b", "dependencies": ["a"], "run": "test ! -e /v"})
        self.assertIn("a task of this run has named it", logs)

    def test_devcontainer(self) -> None:
        file = {"image": Image({"v": b"one"}).saved(self.box.root / "a.tar"), "workspaceFolder": "/workspaces/shop",
                "remoteEnv": {"MINE": "${containerEnv:OF_IMAGE}!"}, "forwardPorts": [3000],
                "postCreateCommand": "echo created > ~/a", "postStartCommand": "echo started >> ~/a"}
        self.commit({".devcontainer.json": "\ufeff// ours\r\n" + json.dumps(file), "built.json": '{"build": {"context": "."}}'})
        said = self.tried({"devcontainer": ".devcontainer.json"}, "cat /workspaces/shop/README.md; echo $(cat ~/a) $MINE $PWD")
        self.assertIn("created started yes! /workspaces/shop", said)
        self.assertIn("`forwardPorts` has no effect", said)
        self.assertIn("`build` cannot be honoured", self.tried({"devcontainer": "built.json"}, "true", works=False))
        self.assertIn("has no absent.json", self.tried({"devcontainer": "absent.json"}, "true", works=False))


if __name__ == "__main__":
    unittest.main()
