"""Which agent plays which recorded job, and what has to hold afterwards."""
import itertools
import unittest
from collections.abc import Callable
from pathlib import Path

import harness  # noqa: F401 (it sets the path)
from recorded_jobs import JOBS
from replayed_job import player

# The three equal recordings among the longest jobs go to different agents.
AGENTS = dict(zip(JOBS, itertools.cycle(["claude", "claude-code", "codex", "claude-code", "claude", "codex", "gpt",
                                         "claude-code-subscription", "codex-subscription"])))
PUBLIC_COMMITS = {"small": "e194a4c", "median": "8115abd", "large": "8fed83a"}  # of keon/algorithms
SIGNED_IN = [name for name in JOBS if AGENTS[name].endswith("-subscription")]
WITH_KEYS = [name for name in JOBS if name not in (*PUBLIC_COMMITS, *SIGNED_IN)]
ROUNDING_USD = 5e-6  # of a call


class RecordedCase(unittest.TestCase):
    clone: Path | None = None

    def play(self, name: str, agent: str) -> None:
        with player(JOBS[name], agent, (self.clone, PUBLIC_COMMITS[name]) if self.clone else None) as one:
            run, provider = one.with_ez(), one.provider
        print(f"{len(provider.bill)} calls, ${provider.dollars:.2f}: {run['verdict']['headline']}", flush=True)
        with self.subTest("every call is answered whole"):
            self.assertEqual([(entry.number, entry.outcome, entry.error) for entry in provider.entries if entry.outcome != "answered"], [])
        with self.subTest("author and reviewer make each move once, and answer"):
            self.assertEqual([(entry.role, entry.turn) for entry in provider.bill if entry.purpose == "work"],
                             [(role, turn) for role, moves in one.replay.moves.items() for turn in range(len(moves))])
        with self.subTest("the job has its recorded size"):
            sizes = [entry.usage.input for entry in provider.bill if entry.role == "author"]
            self.assertGreater(sum(max(0, after - before) for before, after in itertools.pairwise(sizes)), 0.9 * sum(JOBS[name].growth))
        with self.subTest("the verdict"):
            self.assertEqual(run["verdict"]["outcome"], "checked", run["verdict"])
        with self.subTest("ez's cost is the bill"):
            cost = run["subscription_microusd" if agent.endswith("-subscription") else "cost_microusd"]
            self.assertAlmostEqual(cost / 1e6, provider.dollars, delta=ROUNDING_USD * len(provider.bill))
        with self.subTest("each request extends the one before"):
            self.assertEqual(provider.departures, [])


def plays(*names: str) -> Callable[[type[RecordedCase]], type[RecordedCase]]:
    """Gives a class one test for each job."""
    def add(case: type[RecordedCase]) -> type[RecordedCase]:
        for name in names:
            setattr(case, f"test_{name}_by_{AGENTS[name]}".replace("-", "_"), lambda self, name=name: self.play(name, AGENTS[name]))
        return case
    return add
