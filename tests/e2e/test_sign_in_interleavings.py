"""Seeded orders of tasks, tokens that end, the person's terminal and kill -9, after each of which the person is still signed in.

Server, worker, sandboxes, files and kills are real, and the vendors are stand-ins. The agent's program is sign_in_program.py, or the real one for a
tenth as many seeds. A seed fixes the actions and how many requests pass between them, not the scheduling of processes.
EZ_SIGN_IN_SEEDS is the number of seeds for each vendor, and EZ_SIGN_IN_FIRST the first."""
import collections
import fcntl
import os
import random
import shutil
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from goal_models import shell
from subscription_case import SubscriptionCase
from subscription_vendors import HOURS

SEEDS, FIRST = int(os.environ.get("EZ_SIGN_IN_SEEDS", 10)), int(os.environ.get("EZ_SIGN_IN_FIRST", 0))
ACTIONS = ["tasks", "end", "end", "terminal", "terminal", "worker", "server", "both"]


class ClaudeCode(SubscriptionCase):
    def test_with_an_imitation(self):
        shutil.copy(Path(__file__).with_name("sign_in_program.py"), self.scripts / self.program)
        self.play_seeds(SEEDS, quiet_s=0.1)

    def test_with_the_real_program(self):
        self.play_seeds(max(1, SEEDS // 10), quiet_s=2)

    def play_seeds(self, count, quiet_s):
        self.counts, self.turn = collections.Counter(), threading.Lock()
        self.sign_in()
        self.serve()
        for seed in range(FIRST, FIRST + count):
            with self.subTest(EZ_SIGN_IN_FIRST=seed):
                self.play_seed(random.Random(f"{self.program} {seed}"), quiet_s)
        print(f"{count} seeds: {dict(self.counts)}, {self.vendors.renewals} renewals, {self.vendors.refused_renewals} refused")

    def kill_and_count(self, whom, name):
        with self.turn:
            self.kill(whom)
            self.counts[name] += 1

    def start_tasks(self, chance):
        names = [chance.choice(["t", "t", "t", "dies"]) + str(n) for n in range(chance.choice([1, 1, 1, 2, 2, 8]))]
        self.counts["tasks"] += len(names)
        with self.turn:
            return self.begin({name: [[shell("true")]] for name in names}, workspace="none", retry={"max_attempts": 9, "backoff": "1ms"})

    def play_seed(self, chance, quiet_s):
        vendors, refused = self.vendors, self.vendors.refused_renewals
        self.sign_in(chance.choice([-100, -100, 200, HOURS]))
        vendors.in_renewal = [lambda: self.kill_and_count("worker", "kills in a renewal")] * chance.randrange(2)
        actions = chance.sample(ACTIONS, chance.randint(2, 5))
        runs = [self.start_tasks(chance)]
        with ThreadPoolExecutor(1) as terminal:
            for action in actions:
                with vendors.changed:
                    due = vendors.calls + chance.randrange(4)
                    vendors.changed.wait_for(lambda due=due: vendors.calls >= due, quiet_s)
                if action == "tasks":
                    runs.append(self.start_tasks(chance))
                elif action == "end":
                    vendors.end_tokens()
                elif action == "terminal":
                    terminal.submit(self.in_terminal)
                else:
                    self.kill_and_count(action, "other kills")
        for run in runs:
            self.run_id = run
            self.assert_succeeds()
        vendors.in_renewal = []
        folder = os.open(self.file.parent, os.O_RDONLY)
        fcntl.flock(folder, fcntl.LOCK_EX)  # a renewal may have outlived its worker
        os.close(folder)
        self.assert_signed_in()
        if self.program == "claude" or "terminal" not in actions:  # two Codex programs do not take turns
            self.assertEqual(vendors.refused_renewals, refused)


class Codex(ClaudeCode):
    program = "codex"


if __name__ == "__main__":
    unittest.main()
