"""Debian's sshd, usually on loopback. It lets in the user of the tests, with a key that is made for it."""
import os
import subprocess

from processes import Process, Server, answers, free_port, program


class Sshd(Server):
    def __init__(self, host: str = "127.0.0.1", before: tuple[str, ...] = ()) -> None:
        """`before` stands before its command."""
        sshd = program("sshd", "/usr/sbin/sshd")
        super().__init__()
        self.host, self.port = host, free_port()
        for key in ("host", "user"):
            subprocess.run([program("ssh-keygen"), "-q", "-t", "ed25519", "-N", "", "-f", self.folder / key], check=True)
        (self.folder / "known").write_text(f"[{host}]:{self.port} " + (self.folder / "host.pub").read_text())
        (self.folder / "config").write_text(
            f"ListenAddress {host}:{self.port}\nHostKey {self.folder}/host\nAuthorizedKeysFile {self.folder}/user.pub\n"
            f"AuthenticationMethods publickey\nStrictModes no\nPidFile none\nPermitUserRC no\nSetEnv HOME={self.folder}\n"
            "KexAlgorithms curve25519-sha256\n")
        if os.geteuid() == 0:
            os.makedirs("/run/sshd", exist_ok=True)  # as its service does
        self.nodes = [Process([*before, sshd, "-D", "-e", "-f", str(self.folder / "config")], self.folder / "log")]

    def ready(self, node: int) -> bool:
        return answers(self.port, self.host)

    def options(self, key: str = "user") -> list[str]:
        """For ssh, which then reads nothing of the user's own."""
        return ["-F/dev/null", f"-p{self.port}", f"-i{self.folder / key}", "-oIdentitiesOnly=yes", "-oIdentityAgent=none",
                f"-oUserKnownHostsFile={self.folder}/known"]
