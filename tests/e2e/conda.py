"""Programs of conda-forge for tests, installed once into the tests' cache."""
import fcntl
import hashlib
import os
import re
import shutil
import subprocess
import unittest
from pathlib import Path

CACHE = Path(os.environ.get("EZ_TEST_CACHE", Path.home() / ".cache" / "ez-tests"))


def conda_prefix(*specs: str) -> Path:
    """The folder whose bin/ has these packages ("name=version"). Skips the test when they cannot be had."""
    name = re.split(r"[=<> ]", specs[0])[0]
    prefix = CACHE / f"{name}-{hashlib.sha256(' '.join(specs).encode()).hexdigest()[:16]}"
    CACHE.mkdir(parents=True, exist_ok=True)
    with open(f"{prefix}.lock", "a") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if (prefix / "installed").exists():
            return prefix
        if not shutil.which("micromamba"):
            raise unittest.SkipTest(f"{name} comes from conda-forge, and micromamba is not installed")
        shutil.rmtree(prefix, ignore_errors=True)
        done = subprocess.run(["micromamba", "create", "-q", "-y", "-p", prefix, "-c", "conda-forge", *specs],
                              capture_output=True, text=True, timeout=900)
        if done.returncode != 0:
            raise unittest.SkipTest(f"{name} cannot be installed: {done.stderr.strip()[-500:]}")
        (prefix / "installed").touch()
    return prefix
