"""Signing in at the console, in Chromium with a virtual authenticator: browser.test.mjs."""
import unittest

from providers import ProviderTest, in_chromium
from people import run_to_approve


class Browser(ProviderTest):
    def test_people_at_the_console(self) -> None:
        in_chromium(self, "browser.test.mjs", runs=[run_to_approve(self.server) for _ in range(2)])


if __name__ == "__main__":
    unittest.main()
