"""When the build embeds a folder again (cmake/EzEmbed.cmake). A needless time replaces ez under running tests."""
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from harness import ROOT

PROJECT = f"""cmake_minimum_required(VERSION 3.25)
project(shop NONE)
include("{ROOT}/cmake/EzEmbed.cmake")
add_custom_target(ez_shop ALL)
ez_embed(shop pages pages)
"""


class EmbeddedFiles(unittest.TestCase):
    def test_only_an_edit_embeds_them_again(self):
        root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (root / "CMakeLists.txt").write_text(PROJECT)
        (root / "pages").mkdir()
        pages = [root / "pages" / name for name in ("home.tsx", "two words.tsx", "orders.$id.tsx")]
        for page in pages:
            page.write_text("first")
        subprocess.check_output(["cmake", "-GNinja", "-Bbuild", f"-DEZ_ROOTS={root}/build", f"-DPython3_EXECUTABLE={sys.executable}"], cwd=root)
        made = root / "build/shop.gen/shop/pages.cc"

        def build():
            return subprocess.check_output(["ninja", "-C", root / "build"], text=True)

        self.assertIn("Generating", build())
        self.assertNotIn("Generating", build())
        for edits, page in enumerate(pages, 1):
            page.write_text("second")
            os.utime(page, (0, made.stat().st_mtime + 60))
            build()
            self.assertEqual(made.read_text().count("second"), edits, page.name)
            os.utime(page, (1, 1))
