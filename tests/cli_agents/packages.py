"""The real command-line agents, installed once into a cache folder outside of the sources ($EZ_TEST_CACHE, or
~/.cache/ez-tests): those from npm by package-lock.json, aider from PyPI by aider.txt. Where one cannot be had here, SkipTest
says why.

What a folder holds is shown to the sandbox as it is (`--show`): `bin` has a link to the machine's Node, `node_modules/.bin` the agents.
"""
import fcntl
import hashlib
import os
import shutil
import subprocess
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
AIDER_PYTHON = "3.12"
UNREACHABLE = ("ENOTFOUND", "ECONNREFUSED", "ECONNRESET", "ETIMEDOUT", "EAI_AGAIN", "ENETUNREACH", "EHOSTUNREACH", "E503", "E502",
               "ConnectionError", "NewConnectionError", "Temporary failure", "Max retries")


def run(command: list, folder: Path, timeout: int):
    try:
        done = subprocess.run(command, cwd=folder, text=True, stdin=subprocess.DEVNULL, capture_output=True, timeout=timeout)
    except subprocess.TimeoutExpired:
        raise unittest.SkipTest(f"{' '.join(command[:3])} took more than {timeout} s") from None
    if done.returncode == 0:
        return
    if any(sign in done.stderr for sign in UNREACHABLE):
        raise unittest.SkipTest(f"{command[0]}: the registry is out of reach")
    raise AssertionError(" ".join(command) + " failed: " + (done.stderr or done.stdout)[-2000:])


def installed(name: str, pinned: Path, install) -> Path:
    """The folder of that version of `pinned`; `install` fills it, once."""
    version = hashlib.sha256(pinned.read_bytes()).hexdigest()[:16]
    folder = Path(os.environ.get("EZ_TEST_CACHE", Path.home() / ".cache/ez-tests")) / f"{name}-{version}"
    folder.mkdir(parents=True, exist_ok=True)
    with open(folder / ".lock", "w", encoding="utf-8") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)  # several test programs may start at once
        if not (folder / ".complete").exists():
            install(folder)
            (folder / ".complete").touch()
    return folder


def npm_folder(name: str, source: Path, finish) -> Path:
    """A folder with the packages of `source`; `finish` does what else is needed. `bin/node` serves tests that have a PATH of their own."""
    if shutil.which("npm") is None:
        raise unittest.SkipTest("npm is not installed")
    node = subprocess.check_output(["node", "-p", "process.execPath"], text=True).strip()  # and not a version manager's shim

    def install(folder: Path):
        for file in ("package.json", "package-lock.json"):
            shutil.copy(source / file, folder)
        # Not `npm ci`: that refuses a lock without the optional packages of machines that some registries do not have.
        run(["npm", "install", "--ignore-scripts", "--no-audit", "--no-fund"], folder, 600)
        (folder / "bin").mkdir(exist_ok=True)
        link(folder / "bin/node", node)
        finish(folder)
    return installed(f"{name}-{hashlib.sha256(node.encode()).hexdigest()[:8]}", source / "package-lock.json", install)


def link(path: Path, target: str):
    path.unlink(missing_ok=True)
    path.symlink_to(target)


def place_claude_code(folder: Path):
    """The one script that is needed: it puts the program for this machine in its place."""
    run(["node", "install.cjs"], folder / "node_modules/@anthropic-ai/claude-code", 120)


def npm_agents() -> Path:
    return npm_folder("cli-agents", HERE, place_claude_code)


def claude_code_with_table() -> Path:
    return npm_folder("claude-code-table", HERE / "model_table", place_claude_code)


def newest_npm_agents() -> Path:
    """The same three as the registry has them now."""
    folder = npm_folder("newest-cli-agents", HERE, lambda _: None)
    run(["npm", "install", "--ignore-scripts", "--no-audit", "--no-fund",
         "@anthropic-ai/claude-code@latest", "@openai/codex@latest", "@google/gemini-cli@latest"], folder, 600)
    place_claude_code(folder)
    return folder


def more_npm_agents() -> Path:
    """Copilot CLI, Kimi Code, opencode and Qwen Code."""
    def finish(folder: Path):
        link(folder / "bin/opencode", "../node_modules/opencode-linux-x64-baseline/bin/opencode")
    return npm_folder("more-cli-agents", HERE / "more", finish)


def acp_adapters() -> Path:
    return npm_folder("acp-adapters", HERE / "acp_adapters", lambda _: None)


def acp_schema() -> Path:
    return npm_folder("acp-schema", HERE / "acp_schema", lambda _: None)


def aider() -> Path:
    """With a Python of its own, from conda-forge: aider refuses 3.13 and later."""
    if shutil.which("micromamba") is None:
        raise unittest.SkipTest("aider's Python comes from conda-forge, and micromamba is not installed")

    def install(folder: Path):
        python = folder / "python/bin/python"
        shutil.rmtree(folder / "python", ignore_errors=True)
        run(["micromamba", "create", "-qy", "-p", str(folder / "python"), "-c", "conda-forge", f"python={AIDER_PYTHON}", "pip"], folder, 900)
        run([str(python), "-m", "pip", "install", "--quiet", "--disable-pip-version-check", "--no-deps", "-r", str(HERE / "aider.txt")], folder, 900)
        (folder / "bin").mkdir(exist_ok=True)
        program = folder / "bin/aider"
        program.write_text(f"#!/bin/sh\nexec {python} -B -m aider \"$@\"\n")
        program.chmod(0o755)
    return installed(f"aider-python{AIDER_PYTHON}", HERE / "aider.txt", install)
