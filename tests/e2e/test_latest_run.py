"""Commands after `ez do` that name no run."""
import json
import unittest
import urllib.request

from harness import ez, make_repository
from test_do import DoCase


class LatestRun(DoCase):
    def test_readers_take_the_run_of_the_repository_here(self):
        self.ez("do", "Write a by: echo a > a.md")
        shop, self.repository = self.repository, make_repository(self.box.root / "other")
        self.assertIn("there is no recent run on", self.ez("show", status=3))
        self.ez("do", "Write b by: echo b > b.md", "--verify", "test -f b.md")
        (shop / "below").mkdir()
        (self.box.root / "link").symlink_to(shop)
        for folder, run in ((self.repository, "r2"), (self.box.root / "link/below", "r1"), (self.box.root, "r2")):
            self.assertEqual(json.loads(ez("show", "--json", data=self.box.data, cwd=folder).stdout)["id"], run)
        self.repository = shop
        for command in ("logs", "follow", "artifacts", "graph", "budget", "trace", "proof", "query", "why change"):
            self.assertIn("Latest run: r1\n", self.ez(*command.split()))
        self.ez("goal", "show", status=3)
        for command in ("cancel", "rollback", "retry", "pr", "budget --add 1"):
            self.assertIn("RUN is required", self.ez(*command.split(), status=2))

    def test_open_starts_a_server_that_stays(self):
        address = self.ez("open", "--print").split()[0]
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(address, timeout=30) as page:
            self.assertIn(b"Ez Aigent", page.read())


if __name__ == "__main__":
    unittest.main()
