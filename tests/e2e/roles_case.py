"""A small job on shipped defaults, and what the provider saw of each role."""
import json
import unittest
from pathlib import Path

from harness import EZ
from recorded_jobs import JOBS
from replayed_job import player
from strict_provider import Finish, Run, in_order


class RolesCase(unittest.TestCase):
    agent = "claude"

    def setUp(self) -> None:
        self.player = self.enterContext(player(next(iter(JOBS.values())), self.agent))
        self.provider, self.work = self.player.provider, self.player.work
        self.data, self.home = Path(self.player.variables["EZ_DATA"]), Path(self.player.variables["HOME"])
        self.provider.script = in_order(author=[Run(self.work.change), Finish(), Run("echo '# In cents.' >> shop.py")])

    def ez(self, *words: str) -> str:
        return " ".join(self.player.run(EZ, *words).split())

    def do(self, *words: str) -> str:
        return self.ez("do", self.work.sentence, *self.work.options, *words)

    def configure(self, file: str, **settings: object) -> None:
        path = self.data / file
        path.write_text(json.dumps((json.loads(path.read_text()) if path.exists() else {"version": 1}) | settings))

    def withhold(self, part: str) -> None:
        self.provider.models = {name: model for name, model in self.provider.models.items() if part not in name}

    def assert_used(self, **roles: str) -> None:
        self.assertEqual({(one.role, f"{one.model} {one.effort or ''}".strip()) for one in self.provider.bill if one.purpose == "work"}, set(roles.items()))

    def assert_costs_by_role(self) -> None:
        lines = json.loads(self.ez("cost", "r1", "--json"))["items"]
        for role in ("author", "reviewer"):
            own, billed = [line for line in lines if line["role"] == role], [one for one in self.provider.bill if one.role == role]
            self.assertAlmostEqual(sum(line["cost_microusd"] + line["subscription_microusd"] for line in own) / 1e6, sum(one.dollars for one in billed), 4)
            self.assertEqual(sum(line["cache_read_tokens"] for line in own), sum(one.usage.read for one in billed))

    def assert_follow_up_keeps_the_cache(self) -> None:
        self.ez("do", "--continue", "Name the unit")
        self.assertEqual(len({one.conversation for one in self.provider.bill if one.role == "author" and one.purpose == "work"}), 1)
        self.assertEqual(self.provider.departures, [])
