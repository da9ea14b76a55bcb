"""Finished jobs at the console. The tests are in jobs.test.mjs."""
import json
import os
import subprocess
import unittest
from pathlib import Path

from tools import node_packages
from world import chromium

from harness import Server  # isort: skip  (world puts its folder on the path)
from test_do import DoCase  # isort: skip


class Jobs(DoCase):
    def test_a_job_has_one_status_on_every_page(self) -> None:
        packages = node_packages()  # skips early
        if chromium() is None:
            self.skipTest("Chromium is not installed")
        self.commit({"shop/pay/card.py": "FEE = round(price * 3, 2)\n"})
        server = Server(self.box.data, agents=1, extra=["--agent-types", "exec,mine"]).start()
        self.addCleanup(server.stop)
        self.ez("do", "Raise the fee by: sed -i s/3/rate/ shop/pay/card.py; echo Fees > NEWS.md", "--agent", "mine")
        (self.repository / "shop.py").write_text("TOTAL = 2\n")
        self.ez("review", "--no-review", "-m", "Double the total", status=1)
        told = {"url": server.url, "token": (self.box.data / "token").read_text().strip(), "packages": str(packages), "chromium": chromium()}
        done = subprocess.run(["node", "--test-reporter=spec", str(Path(__file__).with_name("jobs.test.mjs"))], stdin=subprocess.DEVNULL,
                              env={**os.environ, "EZ_CONSOLE": json.dumps(told)}, timeout=300)
        self.assertEqual(done.returncode, 0, "the output above names the tests that failed")
        self.assertIn("rate", (self.repository / "shop/pay/card.py").read_text())


if __name__ == "__main__":
    unittest.main()
