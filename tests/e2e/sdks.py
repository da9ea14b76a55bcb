"""What the tests and the benchmark of the SDKs share. Nothing is built inside the checkout."""
import os
import shutil
import signal
import subprocess
import sys
import unittest
from pathlib import Path

from harness import EZ, PATIENCE, ROOT, Sandbox, Server, git

sys.path.insert(0, str(ROOT / "tests/cli_agents"))
from packages import installed, run  # noqa: E402

NPM_INSTALL = ["npm", "install", "--no-audit", "--no-fund", "--prefer-offline"]
PIP_INSTALL = [sys.executable, "-m", "pip", "install", "--quiet", "--disable-pip-version-check", "--no-compile"]


def environment(**more: object) -> dict[str, str]:
    """Without what would lead a program to a server of whoever runs the tests."""
    own = {name: value for name, value in os.environ.items() if not name.startswith(("EZ_", "OTEL_", "VAULT_", "NEO4J_"))}
    return own | {"EZ_BINARY": EZ} | {name: str(value) for name, value in more.items()}


def output_of(command: list, folder: Path, **variables: object) -> str:
    done = subprocess.run(command, cwd=folder, env=environment(**variables), text=True, timeout=600,
                          stdin=subprocess.DEVNULL, capture_output=True)
    assert done.returncode == 0, f"{command} ended with {done.returncode}:\n{done.stdout[-9000:]}{done.stderr[-3000:]}"
    return done.stdout


def copy_sources(folder: Path) -> None:
    shutil.copytree(ROOT / "sdk", folder / "sdk", ignore=shutil.ignore_patterns("dist", "__pycache__"))
    for name in ("package.json", "LICENSE", ".gitignore", ".pre-commit-hooks.yaml"):
        shutil.copy(ROOT / name, folder)


def git_address(folder: Path) -> str:
    """Of a repository with the SDKs as they are now, committed or not."""
    copy_sources(folder)
    git(folder, "init", "-q", "-b", "main")
    git(folder, "add", "-A")
    git(folder, "commit", "-qm", "the SDKs")
    return folder.as_uri()


def build_typescript(folder: Path) -> Path:
    """Compiles SDK, examples, tests and benchmark in strict mode; the folder with the latter three."""
    def install(tools: Path) -> None:
        shutil.copy(ROOT / "package.json", tools)
        run([*NPM_INSTALL, "--ignore-scripts"], tools, 600)

    if not shutil.which("npm"):
        raise unittest.SkipTest("npm is not installed")
    copy_sources(folder)
    (folder / "node_modules").symlink_to(installed("typescript-sdk", ROOT / "package.json", install) / "node_modules")
    for project in ("sdk/typescript", "sdk/typescript/test"):
        output_of(["node_modules/.bin/tsc", "-p", project], folder)
    return folder / "build/sdk"


def python_tools() -> Path:
    pinned = Path(__file__).with_name("sdk_tools.txt")
    return installed(f"python-sdk-{sys.implementation.cache_tag}", pinned, lambda folder: run([*PIP_INSTALL, "--target", "site", "-r", str(pinned)], folder, 600)) / "site"


class SdkCase(unittest.TestCase):
    def setUp(self) -> None:
        self.box = Sandbox()
        self.addCleanup(self.box.close)

    def start_server(self, agents: int = 0, wrapper: list[str] | None = None, extra: list[str] | None = None) -> Server:
        server = Server(self.box.data, agents, wrapper, extra)
        self.addCleanup(server.stop)
        return server.start()

    def check_examples(self, worker: list, starter: list, folder: Path, **variables: object) -> None:
        server = self.start_server()
        agent = subprocess.Popen(["env", "--default-signal=INT", *worker], cwd=folder, env=environment(EZ_DATA=server.data, **variables))
        self.addCleanup(agent.kill)
        self.assertRegex(output_of(starter, folder, EZ_DATA=server.data, **variables), "succeeded .*HELLO, ADA")
        agent.send_signal(signal.SIGINT)
        self.assertEqual(agent.wait(PATIENCE), 0)
        self.assertEqual(server.call("GET", "/v1/agents")["items"], [])
