"""Images for tests, and a worker that reports the results of acceptance with them."""
import hashlib
import struct
import zlib
from typing import Any
from urllib.request import Request, urlopen

from harness import Server

GIF = b"GIF89a" + struct.pack("<HH", 1, 1) + bytes.fromhex("800000 000000ffffff 2c0000000001000100 00 0202440100 3b")


def png(shade: int, width: int = 64, height: int = 40, comment: bytes = b"") -> bytes:
    """A grey area."""
    def chunk(kind: bytes, data: bytes) -> bytes:
        return struct.pack(">I", len(data)) + kind + data + struct.pack(">I", zlib.crc32(kind + data))

    return b"".join([b"\x89PNG\r\n\x1a\n", chunk(b"IHDR", struct.pack(">IIBBBBB", width, height, 8, 0, 0, 0, 0)),
                     chunk(b"tEXt", b"Comment\0" + comment), chunk(b"IDAT", zlib.compress((b"\0" + bytes([shade]) * width) * height)), chunk(b"IEND", b"")])


def sha256(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()


def store(server: Server, data: bytes) -> str:
    headers = {"Authorization": "Bearer " + (server.data / "token").read_text().strip(), "Content-Type": "application/octet-stream"}
    urlopen(Request(f"{server.url}/v1/artifacts/{sha256(data)}", data, headers, method="PUT"), timeout=60).close()
    return sha256(data)


def accepted(server: Server, *scenarios: dict[str, Any]) -> dict[str, Any]:
    """The members of a result for these scenarios, whose `before` and `after` are bytes."""
    artifacts, listed = [], []
    for scenario in scenarios:
        name = sha256(scenario["scenario"].encode())[:8]
        listed.append({"verdict": "holds", "script": f".ez/acceptance/{name}.js", "agent_type": "tester", "held_before": False, **scenario})
        for side in ("before", "after"):
            if isinstance(scenario.get(side), bytes):
                listed[-1][side] = store(server, scenario[side])
                artifacts.append({"name": f"acceptance/{name}.{side}.png", "sha256": listed[-1][side], "size": len(scenario[side])})
    return {"artifacts": artifacts, "evidence": {"acceptance": listed}}


def report_acceptance(server: Server, *scenarios: dict[str, Any]) -> None:
    """Does the next task of the agent type `tester`, which changes no file."""
    agent = server.call("POST", "/v1/agents", {"name": "tester", "type": "tester"})["agent"]
    [item] = server.call("POST", "/v1/work", {"agent": agent, "want": 1, "wait_ms": 30_000})["tasks"]
    result = {"outcome": "succeeded", **{name: item[name] for name in ("run", "task", "attempt", "fence", "kind")}, **accepted(server, *scenarios)}
    server.call("POST", "/v1/work", {"agent": agent, "want": 0, "results": [result]})
