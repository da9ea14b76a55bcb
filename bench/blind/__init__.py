"""The parts of bench/wrong_work.py."""
import sys
from pathlib import Path

sys.path += [str(Path(__file__).resolve().parents[2] / "tests" / folder) for folder in ("e2e", "provider")]
