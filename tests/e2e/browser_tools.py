"""Playwright's MCP server and axe-core as tests/browser pins them, installed once into the test cache."""
import functools
import importlib.util
import shutil
import unittest
from pathlib import Path

TESTS = Path(__file__).resolve().parents[1]


@functools.cache
def shown() -> str:
    """The value of `ez up --show` for a worker that does acceptance. Skips the test where that cannot be had."""
    if not any(map(shutil.which, ("chromium", "chromium-browser", "google-chrome"))):
        raise unittest.SkipTest("chromium is not installed")
    spec = importlib.util.spec_from_file_location("npm_packages", TESTS / "mcp" / "packages.py")
    packages = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(packages)
    folder, why = packages.install(TESTS / "browser")
    if folder is None:
        raise unittest.SkipTest(why)
    return f"{folder}/node_modules,{folder}/node_modules/.bin/playwright-mcp"
