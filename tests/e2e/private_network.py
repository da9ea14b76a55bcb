"""Machines as network namespaces around a router, which is this process in a namespace of its own: nothing here reaches the
network or the mounts of the machine that runs the test."""
import ctypes
import os
import shutil
import subprocess
import unittest
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

ROUTER = "10.0.0.1"
NEW_NETWORK, NEW_MOUNTS = 0x40000000, 0x20000


def ip(*lines: str, inside: tuple[str, ...] = ()) -> None:
    subprocess.run([*inside, "ip", "-batch", "-"], input="\n".join(lines), text=True, check=True)


class PrivateNetwork:
    """The process stays in it: a test file that has one has no other kind of test with servers."""

    def __init__(self) -> None:
        if not shutil.which("ip") or ctypes.CDLL(None).unshare(NEW_NETWORK | NEW_MOUNTS) != 0:
            raise unittest.SkipTest("network namespaces need root and iproute2")
        subprocess.run(["mount", "--make-rprivate", "/"], check=True)
        os.environ["no_proxy"] = os.environ["NO_PROXY"] = "*"
        ip("link set lo up", f"address add {ROUTER}/32 dev lo")
        Path("/proc/sys/net/ipv4/ip_forward").write_text("1")
        for device in ("all", "default"):  # the filter would make every cut one of both ways
            Path(f"/proc/sys/net/ipv4/conf/{device}/rp_filter").write_text("0")
        self.holders: dict[str, subprocess.Popen] = {}

    def add_machine(self) -> str:
        n = len(self.holders) + 1
        address = f"10.0.{n}.2"
        holder = subprocess.Popen(["unshare", "--net", "sh", "-c", "echo; exec cat"], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        holder.stdout.readline()
        self.holders[address] = holder
        ip(f"link add name to{n} type veth peer name eth0 netns {holder.pid}", f"address add 10.0.{n}.1/24 dev to{n}", f"link set to{n} up")
        ip("link set lo up", f"address add {address}/24 dev eth0", "link set eth0 up", f"route add default via 10.0.{n}.1",
           inside=self.on(address))
        return address

    def on(self, machine: str) -> tuple[str, ...]:
        """Stands before a command."""
        return "nsenter", f"--net=/proc/{self.holders[machine].pid}/ns/net"

    @contextmanager
    def cut(self, ways: list[tuple[str, str]]) -> Iterator[None]:
        """Packets from the first of each pair to the second vanish."""
        ip(*(f"rule add from {source} to {target} blackhole" for source, target in ways))
        try:
            yield
        finally:
            ip(*(f"rule del from {source} to {target} blackhole" for source, target in ways))

    def close(self) -> None:
        for holder in self.holders.values():
            holder.communicate()
