#!/usr/bin/env python3
"""What the second sandbox adds to a command, and the read-only proxy to an installation. EZ_BINARY names the ez.

`--installs` adds packages from the public registries, with empty caches: through the read-only proxy, and through a plain tunnel, in turn."""
import argparse
import json
import os
import re
import statistics
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "tests/e2e"))
from harness import Sandbox, Server, ez  # noqa: E402
from real_registries import npm_tools, python_tools  # noqa: E402

TIMED = 'began=$(date +%s%N)\n{}\necho "took $(($(date +%s%N) - began)) ns"'
COMMANDS = 200
POM = ("<project><modelVersion>4.0.0</modelVersion><groupId>a</groupId><artifactId>a</artifactId><version>1</version><dependencies><dependency>"
       "<groupId>junit</groupId><artifactId>junit</artifactId><version>4.13.2</version></dependency></dependencies></project>")
NPM, PYPI = ["npm", "registry.npmjs.org"], ["pypi", "pypi.org", "files.pythonhosted.org"]
# The ecosystem and its hosts, what is prepared, and what is timed. A host that is named gets a tunnel.
INSTALLS = {
    "npm": (NPM, "echo {} > package.json", "npm install --no-audit express && test -d node_modules/express"),
    "pnpm": (NPM, "echo {} > package.json", "pnpm add express && test -d node_modules/express"),
    "pip": (PYPI, "python3 -m venv v", "v/bin/pip install flask requests"),
    "uv": (PYPI, "uv init --bare", "uv add flask requests"),
    "go": (["go", "proxy.golang.org", "sum.golang.org"], "go mod init a.test/a", "go get github.com/google/uuid@v1.6.0"),
    "cargo": (["crates", "index.crates.io", "static.crates.io"], "cargo init --name a", "cargo add regex && cargo fetch"),
    "maven": (["maven", "repo.maven.apache.org"], f"echo '{POM}' > pom.xml", "mvn -q -B test"),
}


def seconds_of(server: Server, task: dict) -> float:
    server.register(json.dumps({"name": "timed", "tasks": [{"id": "a", "retry": {"max_attempts": 1}, "on_failure": "fail", **task}]}))
    run = server.start_run("timed")
    server.wait_for_run(run, 900)
    log = ez("logs", run, "a", data=server.data).stdout
    if not (took := re.search(r"took (\d+) ns", log)):
        sys.exit(log[-3000:])
    return int(took[1]) / 1e9


def command_ms(server: Server, rounds: int) -> dict[str, float]:
    times = {agent: statistics.median(seconds_of(server, {"agent": {"type": agent}, "prompt": "Go."}) for _ in range(rounds)) * 1000 / COMMANDS
             for agent in ("together", "apart")}
    return {"command_ms": round(times["together"], 2), "second_sandbox_adds_ms": round(times["apart"] - times["together"], 2)}


def install_ratio(server: Server, tool: str, rounds: int) -> dict[str, float]:
    network, prepared, timed = INSTALLS[tool]
    script = f"mkdir -p /tmp/a; cd /tmp/a; {prepared}\n" + TIMED.format(timed + " || exit 1")
    pairs = [[seconds_of(server, {"run": script, "sandbox": {"network": hosts}}) for hosts in (network, network[:1])] for _ in range(rounds)]
    tunnel, read_only = map(statistics.median, zip(*pairs, strict=True))
    return {f"{tool}_tunnel_s": round(tunnel, 2), f"{tool}_ratio": round(read_only / tunnel, 2)}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--installs", nargs="*", choices=INSTALLS, help="without a name, all")
    options = parser.parse_args()
    tools = [] if options.installs is None else options.installs or list(INSTALLS)
    box = Sandbox()
    box.data.mkdir()
    programs = box.root / "programs"
    programs.mkdir()
    (programs / "claude").write_text("#!/bin/bash\n" + TIMED.format(f"for ((n = 0; n < {COMMANDS}; n++)); do /bin/true; done"))
    (programs / "claude").chmod(0o755)
    cli = {"command": ["claude", "{prompt_file}"]}
    types = {"together": {"runner": "cli", "cli": cli},
             "apart": {"runner": "cli", "cli": {**cli, "sign_in": [".claude/.credentials.json", "$CLAUDE_CODE_OAUTH_TOKEN"]}}}
    (box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": types}))
    path = [programs, os.environ["PATH"], *([npm_tools(), python_tools()] if tools else [])]
    server = Server(box.data, agents=1, extra=["--agent-types", "exec,together,apart"], wrapper=[
        "env", "PATH=" + ":".join(map(str, path)), "CLAUDE_CODE_OAUTH_TOKEN=made-up-for-a-measurement",
        "EZ_INTERNAL_HOSTS=npm,pypi,go,crates,maven"])  # a mirror may answer for them
    try:
        server.start()
        figures = command_ms(server, options.rounds)
        for tool in tools:
            figures |= install_ratio(server, tool, options.rounds)
    finally:
        server.stop()
        box.close()
    print(json.dumps(figures))


if __name__ == "__main__":
    main()
