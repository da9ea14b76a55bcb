"""Debian's PostgreSQL, with passwords."""
import os
import shutil
import signal
import subprocess
from pathlib import Path

from processes import Process, Server, Unavailable, free_port

USER, PASSWORD = "owner", "owner-of-the-test"


class Postgres(Server):
    def __init__(self, durable: bool = False, host: str = "127.0.0.1", language: str = "") -> None:
        found = sorted(Path("/usr/lib/postgresql").glob("*/bin/initdb"))
        if not found:
            raise Unavailable("postgresql is not installed")
        super().__init__()
        self.programs = found[-1].parent
        self.port = free_port()
        (self.folder / "password").write_text(PASSWORD)
        as_user = []
        if os.geteuid() == 0:  # which PostgreSQL refuses
            shutil.chown(self.folder, "postgres")
            as_user = ["setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups", "--pdeathsig=KILL"]
        self.as_user = as_user
        locale = ["--locale=C.UTF-8", "--locale-provider=icu", f"--icu-locale={language}"] if language else ["--no-locale"]
        subprocess.run([*as_user, self.programs / "initdb", "-D", "data", "-U", USER, "--pwfile=password", "-A", "scram-sha-256",
                        "--no-sync", *locale], cwd=self.folder, check=True, capture_output=True)
        command = [*as_user, str(self.programs / "postgres"), "-D", "data", *([] if durable else ["-F"]),
                   "-h", ",".join({"127.0.0.1", host}), "-p", str(self.port), "-k", ""]
        with open(self.folder / "data/pg_hba.conf", "a") as rules:
            rules.write("host all all samenet scram-sha-256\n")
        self.address = f"postgres://{USER}:{PASSWORD}@{host}:{self.port}/postgres"
        self.nodes = [Process(command, self.folder / "log", cwd=self.folder)]

    def psql(self) -> list[str]:
        """Takes a statement behind it, and $PGUSER and $PGPASSWORD."""
        return [str(self.programs / "psql"), "-h", "127.0.0.1", "-p", str(self.port), "-d", "postgres", "-wXAtc"]

    def query(self, statement: str, username: str = USER, password: str = PASSWORD) -> str | None:
        """None when it is refused."""
        done = subprocess.run([*self.psql(), statement], env={"PGUSER": username, "PGPASSWORD": password}, text=True, capture_output=True)
        return done.stdout.strip() if done.returncode == 0 else None

    def ready(self, node: int) -> bool:
        return self.query("select 1") == "1"

    def make_standby(self) -> None:
        """A copy that gets no further commit."""
        subprocess.run([*self.as_user, self.programs / "pg_basebackup", "-d", self.address, "-D", "standby", "-c", "fast", "--no-sync"],
                       cwd=self.folder, check=True, capture_output=True)

    def fail_over(self) -> None:
        """The standby takes the address."""
        self.crash()
        shutil.rmtree(self.folder / "data")
        (self.folder / "standby").rename(self.folder / "data")
        self.restart()

    def crash(self) -> None:
        self.nodes[0].signal(signal.SIGQUIT)  # ends all its processes without a checkpoint
        self.nodes[0].reap()

    def stop(self) -> None:
        self.nodes[0].signal(signal.SIGINT)  # does not wait for clients
        super().stop()
