#!/usr/bin/env python3
"""Draws the README's pictures from the runs that `make demo` has left."""
import json
import os
import shutil
import subprocess
from pathlib import Path

from tools import node_packages
from world import chromium

from harness import ROOT, Server  # isort: skip  (world puts its folder on the path)


def main() -> None:
    demo, out = ROOT / "build/demo", ROOT / "docs/pictures"
    out.mkdir(exist_ok=True)
    shutil.copy(demo / "studio/.git/ez/pages/r1/1.png", out / "product.png")
    server = Server(demo / "invoices-data").start()
    try:
        told = {"url": server.url, "token": (server.data / "token").read_text().strip(), "packages": str(node_packages()), "chromium": chromium()}
        subprocess.run(["node", Path(__file__).with_name("pictures.mjs"), out], env={**os.environ, "EZ_CONSOLE": json.dumps(told)}, timeout=120, check=True)
    finally:
        server.stop()


if __name__ == "__main__":
    main()
