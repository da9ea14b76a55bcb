"""`ez select replay` on real outcomes, against the reference program that lies beside them (EZ_OUTCOMES, or ../shared/data)."""
import csv
import json
import os
import runpy
import unittest
from pathlib import Path
from typing import Any

from harness import ROOT, Sandbox, ez

DATA = Path(os.environ.get("EZ_OUTCOMES", ROOT.parent / "shared/data"))
TABLE = DATA / "swe-bench-verified/outcomes.csv"
ORDERS = 20


def replay(table: Path, *options: str) -> list[dict[str, Any]]:
    done = ez("select", "replay", str(table), "--json", *options)
    assert done.returncode == 0, done.stdout + done.stderr
    return json.loads(done.stdout)["policies"]


class ReplayTest(unittest.TestCase):
    def setUp(self) -> None:
        self.box = Sandbox()
        self.addCleanup(self.box.close)

    @unittest.skipUnless(TABLE.exists(), "no table of real outcomes here")
    def test_it_reaches_the_value_of_the_reference(self) -> None:
        reference = runpy.run_path(str(DATA / "simulate.py"))
        _, names, data = reference["load"](TABLE)
        fleet = sorted(reference["FLEET"].items())
        ratings = self.box.root / "ratings.csv"
        with ratings.open("w", newline="") as file:
            csv.writer(file).writerows([("agent", "solves", "input_price_usd"), *((name, *known) for name, known in fleet)])
        for word, check in reference["CHECKS"].items():
            for worth, limits in ((2, {}), (5, {}), (20, {}), (5, {"budget": 0.1, "limit": 50})):
                runs = []
                for seed in range(1, ORDERS + 1):
                    agents = [reference["Agent"](names.index(name), *known) for name, known in fleet]
                    runs.append(reference["run"](data, seed, check, reference["Selector"](agents, worth, 1.0, *check), **limits))
                right, wrong, cost = (sum(column) / ORDERS for column in zip(*runs, strict=True))
                policy = replay(TABLE, "--ratings", str(ratings), "--check", word.split()[0], "--worth", str(worth),
                                "--orders", str(ORDERS), *(["--budget", "5", "--tasks", "50"] if limits else []))[0]
                # Under this budget it is up to 0.03 below the reference over 600 orders, and 20 orders of 50 tasks are noisy.
                margin = 0.1 if limits else 0.004 * worth
                with self.subTest(check=word, worth=worth, limits=limits):
                    self.assertGreater(policy["value_usd"], worth * (right - wrong) - cost - margin)

    @unittest.skipUnless(TABLE.exists(), "no table of real outcomes here")
    def test_from_its_own_history_it_stops_in_time(self) -> None:
        fleet = ",".join(runpy.run_path(str(DATA / "simulate.py"))["FLEET"])
        # Costs of the reference, and its values over 200 orders. Over 20, the luck of the check moves a value by more than 0.02.
        for check, value, cost in (("perfect", 3.656, 0.474), ("red", 3.018, 0.348), ("green", 2.016, 0.554)):
            policy = replay(TABLE, "--agents", fleet, "--check", check, "--orders", "200")[0]
            with self.subTest(check=check):
                self.assertGreater(policy["value_usd"], value - 0.02)
                self.assertLess(policy["cost_usd"], cost)

    @unittest.skipUnless(TABLE.exists(), "no table of real outcomes here")
    def test_without_ratings_it_beats_every_single_agent(self) -> None:
        policy, *agents = replay(TABLE, "--worth", "2", "--orders", str(ORDERS))
        best = max(agents, key=lambda agent: agent["right_percent"])
        self.assertGreater(policy["right_percent"], best["right_percent"])
        self.assertLess(policy["cost_usd"], best["cost_usd"])

    @unittest.skipUnless(TABLE.exists(), "no table of real outcomes here")
    def test_with_the_authors_own_tests_it_is_near_the_best_single_agent(self) -> None:
        fleet = ",".join(runpy.run_path(str(DATA / "simulate.py"))["FLEET"])
        policy, *agents = replay(TABLE, "--agents", fleet, "--check", "author")
        self.assertGreater(policy["value_usd"], max(agent["value_usd"] for agent in agents) - 0.1)

    def test_a_table_with_gaps_and_wrong_options(self) -> None:
        table = self.box.root / "table.csv"
        table.write_text("instance_id,agent,resolved,cost_usd\ns,one,0,0.1\ns,other,1,1\nt,one,1,0.1\n")
        self.assertEqual([(p["name"], p["right_percent"]) for p in replay(table)], [("policy", 100), ("one", 50), ("other", 100)])
        saved = self.box.root / "saved.csv"
        saved.write_text("instance_id\tagent\tresolved\tcost_usd\r\ns\tone\t0,0\t0,1\r\ns\tother\t1.0\t1\r\nt\tone\t1\t0,100\r\n", "utf-16")
        self.assertEqual(replay(saved), replay(table))
        saved.write_text('instance_id,agent,resolved,cost_usd\ns,one,1,"1,250"\n')
        self.assertIn("cost_usd must be a number", ez("select", "replay", str(saved)).stderr)
        for option, value, said in (("--check", "blue", "perfect, red, green or author"), ("--worth", "0", "above zero"),
                                    ("--agents", "o", "several agents"), ("--agents", "x", "It has one, other"),
                                    ("--tasks", "3", "from 1 to 2"), ("--ratings", str(table), "no column solves")):
            done = ez("select", "replay", str(table), option, value)
            self.assertEqual(done.returncode, 2, option)
            self.assertIn(said, done.stderr)


if __name__ == "__main__":
    unittest.main()
