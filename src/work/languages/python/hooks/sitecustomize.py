"""Loads ez's test hooks, and then the sitecustomize that this file hides. Any version of Python may read it."""
import os
import sys

here = os.path.dirname(__file__)
try:
    if sys.version_info[:2] > (3, 6):
        __import__("_ez_tests")
finally:
    sys.path[:] = [path for path in sys.path if path != here]
    own = sys.modules.pop(__name__)
    try:
        __import__(__name__)
    except ImportError:
        sys.modules[__name__] = own
