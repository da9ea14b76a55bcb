"""SeaweedFS as an S3 store with one bucket, a key that may do everything and one that may only read."""
import json
import subprocess
import sys
from pathlib import Path

from conda import conda_prefix

sys.path.append(str(Path(__file__).resolve().parents[1] / "servers"))
from processes import Process, Server, answers, free_port  # noqa: E402

SECRET = "secret-of-the-test"
RIGHTS = {"writer": ["Admin", "Read", "Write", "List"], "reader": ["Read", "List"]}


class Seaweed(Server):
    def __init__(self, host: str = "127.0.0.1") -> None:
        weed = conda_prefix("seaweedfs=4.18") / "bin/weed"
        super().__init__()
        self.ports = {f"{part}.{kind}": free_port() for part in ("master", "volume", "filer", "s3") for kind in ("port", "port.grpc")}
        self.endpoint = f"http://{host}:{self.ports['s3.port']}"
        (self.folder / "s3.json").write_text(json.dumps({"identities": [
            {"name": name, "credentials": [{"accessKey": name, "secretKey": SECRET}], "actions": rights} for name, rights in RIGHTS.items()]}))
        command = [str(weed), "-logtostderr=true", "server", "-master.telemetry=false", f"-dir={self.folder}", "-ip=127.0.0.1",
                   "-ip.bind=127.0.0.1", "-volume.max=40", "-volume.minFreeSpace=100MiB", "-master.volumeSizeLimitMB=256",
                   "-master.raftHashicorp", "-filer.localSocket=filer.sock", "-s3", f"-s3.ip.bind={host}", "-s3.localSocket=s3.sock",
                   "-s3.port.iceberg=0", "-s3.config=s3.json", *(f"-{name}={port}" for name, port in self.ports.items())]
        self.nodes = [Process(command, self.folder / "log", {"HOME": str(self.folder)}, self.folder)]

    def address(self, prefix: str, key: str = "writer", secret: str = SECRET, bucket: str = "bucket") -> str:
        return f"s3://{key}:{secret}@{bucket}/{prefix}?endpoint={self.endpoint}"

    def curl(self, path: str, *options: str) -> subprocess.CompletedProcess:
        """A client that is not ez."""
        return subprocess.run(["curl", "-sf", "-m", "30", "--noproxy", "*", "--aws-sigv4", "aws:amz:us-east-1:s3", "-u", f"writer:{SECRET}",
                               "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD", *options, f"{self.endpoint}/bucket{path}"],
                              capture_output=True, text=True)

    def put(self, name: str, text: str) -> bool:
        return self.curl(f"/{name}", "-X", "PUT", "-H", "Content-Type: text/plain", "-d", text).returncode == 0

    def ready(self, node: int) -> bool:
        if not answers(self.ports["s3.port"]):
            return False
        self.curl("", "-X", "PUT")
        return self.put("ready", "yes")

    def stop(self) -> None:
        self.nodes[0].kill()  # asked politely it takes 15 s
        for port in self.ports.values():
            for socket in Path("/tmp").glob(f"seaweedfs-*-{port}.sock"):
                socket.unlink()
        super().stop()
