#!/usr/bin/env python3
"""Draws the README's pictures: the finding of `make demo`, and a replay of the large product of bench/products."""
import json
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from tools import ROOT, node_packages, run
from world import chromium

sys.path.insert(0, str(ROOT / "bench"))
from harness import EZ, Server, wait_until  # noqa: E402
from products import PATIENCE_S, PLAYS, PlayedModel, served  # noqa: E402
from strict_provider import Provider  # noqa: E402
from terminal import Terminal  # noqa: E402

ROWS, COLUMNS = 26, 110


def replay_product(out: Path) -> None:
    """Leaves the terminal's output up to a moment at which five agents work, and the product's home page."""
    folder = out / "fieldbook"
    folder.mkdir()
    model = PlayedModel(json.loads((PLAYS / "large-ez.json").read_text()))
    with Provider(model, delays=True) as provider, served(provider, folder):
        terminal = Terminal([EZ, "goal", f"@{PLAYS}/large.md", "--yes", "--agent", "claude"], ROWS, COLUMNS,
                            {"EZ_DATA": f"{folder}-data", "ANTHROPIC_API_KEY": "replayed"}, folder)
        try:
            wait_until(lambda: all(map(terminal.screen.count, ("Write apps/reports", "Type to steer"))), "the agents", PATIENCE_S)
            (out / "terminal.json").write_text(json.dumps({"rows": ROWS, "cols": COLUMNS, "output": terminal.raw.decode()}))
            wait_until(lambda: "pages/r1/1.png" in terminal.screen, "the product", PATIENCE_S)
        finally:
            terminal.close()
    shutil.copy(folder / ".git/ez/pages/r1/1.png", out / "home.png")


def draw(inputs: Path) -> None:
    run(["npm", "install", "--prefix", ".", "--ignore-scripts", "@xterm/xterm@6.0.0"], inputs, 300)
    server = Server(ROOT / "build/demo/invoices-data").start()
    try:
        told = {"url": server.url, "token": (server.data / "token").read_text().strip(), "packages": str(node_packages()), "chromium": chromium()}
        subprocess.run(["node", Path(__file__).with_name("pictures.mjs"), inputs, ROOT / "docs/pictures"],
                       env={**os.environ, "EZ_CONSOLE": json.dumps(told)}, timeout=300, check=True)
    finally:
        server.stop()


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as scratch:
        replay_product(Path(scratch))
        draw(Path(scratch))
