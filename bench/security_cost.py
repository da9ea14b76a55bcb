#!/usr/bin/env python3
"""What security costs `ez bench flow`. One JSON line for each server, with the median of rounds that take turns:

  plain     the token file, no rules, no audit
  secured   an API key, 100 roles and 1,000 rules, the audit
  tls       the same over TLS
"""
import argparse
import json
import os
import statistics
import subprocess
import tempfile
from pathlib import Path

EZ = os.environ.get("EZ_BINARY", str(Path(__file__).resolve().parents[1] / "build/release/bin/ez"))
ACTIONS = ("run.start", "run.read", "run.control", "workflow.write", "approval.decide", "budget.raise", "secret.write")


def policy() -> dict:
    rules = [{"allow" if n % 4 else "deny": ACTIONS[n % len(ACTIONS)], "roles": f"role-{n % 100}",
              "namespaces": f"team-{n % 20}" if n % 20 else "default", "when": "!context.address.startsWith('127.')"}
             for n in range(1000)]
    return {"roles": {f"role-{n}": {"inherits": ["maintainer", "agent"]} for n in range(100)}, "rules": rules}


def ez(environment: dict[str, str], *arguments: str) -> dict:
    return json.loads(subprocess.run([EZ, *arguments, "--json"], env=environment, stdout=subprocess.PIPE, check=True).stdout)


def measure(kind: str, workflows: int) -> dict:
    with tempfile.TemporaryDirectory(prefix="ez-bench-") as folder:
        settings = Path(folder, "security.yaml")
        settings.write_text(json.dumps({"audit": {"enabled": False}} if kind == "plain" else {"policy": policy()}))
        environment = {"PATH": os.environ["PATH"], "HOME": folder, "EZ_DATA": folder + "/data"}
        command = [EZ, "up", "--listen", "127.0.0.1:0", "--agents", "0", "--log-level", "error", "--security", str(settings),
                   *(["--tls", "auto"] if kind == "tls" else [])]
        with subprocess.Popen(command, env=environment, stdout=subprocess.PIPE, text=True) as server:
            try:
                if not any("ready" in line for line in server.stdout):
                    raise SystemExit("the server did not start")
                if kind != "plain":
                    ez(environment, "account", "add", "bench", "--service", "--role", "role-0")
                    environment["EZ_TOKEN"] = ez(environment, "key", "create", "bench")["key"]
                return ez(environment, "bench", "flow", "--workflows", str(workflows))
            finally:
                server.terminate()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--workflows", type=int, default=20_000)
    parser.add_argument("--rounds", type=int, default=5)
    options = parser.parse_args()
    rates: dict[str, list[int]] = {"plain": [], "secured": [], "tls": []}
    for _ in range(options.rounds):
        for kind, seen in rates.items():
            seen.append(round(measure(kind, options.workflows)["tasks_per_s"]))
    for kind, seen in rates.items():
        rate = statistics.median(seen)
        loss = round(100 * (1 - rate / statistics.median(rates["plain"])), 1)
        print(json.dumps({"server": kind, "tasks_per_s": rate, "loss_percent": loss, "rounds": seen}))


if __name__ == "__main__":
    main()
