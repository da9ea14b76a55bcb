"""The binary has what cmake/EzHardening.cmake asks of the compiler and the linker."""
import subprocess
import unittest

from harness import EZ


class HardeningTest(unittest.TestCase):
    def test_the_binary_is_hardened(self):
        elf = subprocess.check_output(["readelf", "--wide", "--segments", "--dynamic", "--dyn-syms", "--notes", EZ], text=True)
        for mark in (r"FLAGS_1.* NOW", r"FLAGS_1.* PIE", "GNU_RELRO", r"GNU_STACK.* RW ", "__stack_chk_fail", r"__\w*printf_chk", "NT_GNU_BUILD_ID"):
            with self.subTest(mark):
                self.assertRegex(elf, mark)
