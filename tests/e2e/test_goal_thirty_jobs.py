"""A goal of thirty jobs of recorded size: the real Claude Code on the strict provider and shipped defaults, across a spent budget and kill -9."""
import json
import os
import re
import subprocess
import threading
import unittest
from collections import defaultdict
from contextlib import closing

from harness import EZ, OtherProcess, Sandbox, git, make_repository, wait_until
from recorded_case import ROUNDING_USD
from recorded_jobs import JOBS, Replay
from strict_provider import Call, Entry, Finish, Move, Provider, Run, Say, Use
from test_goal_jobs import STARTER, examples, faults, first_plan, job, says
from test_goal_test_files import cases, writes
from test_stops import with_programs

AREAS = 3 if os.environ.get("SMALL") else 30
AREA_REQUIREMENTS = 6
FIRST_BUDGET_USD, SECOND_BUDGET_USD = 20 * AREAS / 30, 4 * AREAS  # at full size the first is the default
EXAMPLE_TOKENS = 150
PATIENCE_S = 3600
# The other recordings were chosen for being extreme.
PERCENTILES = [JOBS[{10: "small", 50: "median", 90: "large"}.get(rank, f"p{rank}")] for rank in range(5, 100, 5)]
RECORDED = {f"area{n + 1}": PERCENTILES[(2 * n + 1) * len(PERCENTILES) // (2 * AREAS)] for n in range(AREAS)}
WANTED = {area: {f"R{n * AREA_REQUIREMENTS + at + 1}": "yes" for at in range(AREA_REQUIREMENTS)} for n, area in enumerate(RECORDED)}
ALL_WANTED = {name: word for words in WANTED.values() for name, word in words.items()}
DESCRIPTION = "# Words\n" + "".join(f"\n## The {area} files\n\n" + "".join(f"* The file {name} says yes.\n" for name in words) for area, words in WANTED.items())
SLIP_AREA, SLIP = "area1", "R2"


def building(area: str) -> list[Move]:
    """One author has a slip that its own test lets through."""
    tests = cases(**WANTED[area]).replace(f"word({SLIP!r})", f"word({SLIP!r}).lower()")
    files = {f"tests/test_{area}.py": tests, **WANTED[area], **({SLIP: "YES"} if area == SLIP_AREA else {})}
    return Replay(RECORDED[area], writes(files)).moves["author"]


def reading(name: str) -> list[Move]:
    """No lead or judge is recorded, so they read as much as the reviewer of that job."""
    return Replay(JOBS[name], "").moves["reviewer"][:-1]


def leading() -> list[Move]:
    moves = first_plan(*(job(area, f"tests/test_{area}.py", sections=[f"The {area} files"]) for area in RECORDED))
    starter, *rest = (Use([(f"mcp__ez__{name}", given) for name, given in move.calls]) if isinstance(move, Use) else move for move in moves)
    return [starter, *reading("median"), *rest]


def judging(call: Call) -> list[Move]:
    command = examples(**ALL_WANTED)(call).command
    verdict = faults(SLIP) if f"test_{SLIP.lower()}_" in command else says()
    hands_in = writes({"/ez/out/output.json": json.dumps(verdict.output)})
    return [*reading("large"), Run(hands_in + command, tokens=EXAMPLE_TOKENS * command.count("def test_")), Say("Judged.")]


class Team:
    """The provider's script. A seat is the lead, an area, the fix or a judge, whichever conversation it has."""

    def __init__(self) -> None:
        self.moves = {"lead": leading(), **{area: building(area) for area in RECORDED}, "fix": Replay(JOBS["small"], f"echo yes > {SLIP}").moves["author"]}
        self.seats: dict[int, str] = {}  # by conversation
        self.first_calls: dict[str, Call] = {}
        self.ran: dict[str, set[int]] = defaultdict(set)  # by seat, the steps whose output came back
        self.hold_from = float("inf")  # the first call of an area from this number on waits for `released`
        self.holds, self.released = threading.Event(), threading.Event()

    def seat(self, call: Call) -> str:
        if call.role == "author":
            return (re.findall(r"Your job: Do (\w+)", call.first_text) or ["fix"])[0]
        return " ".join([call.role, *re.findall(r"Examples in (\S+):", call.first_text)[:1]])

    def __call__(self, call: Call) -> Move:
        seat = self.seats[call.conversation] = self.seat(call)
        self.ran[seat].update(map(int, re.findall(r"\[ran (\d+)]", call.last_text)))
        if call.purpose != "work":
            return Say("The work goes on.")
        self.first_calls.setdefault(seat, call)
        if seat not in self.moves:
            self.moves[seat] = judging(call) if call.role == "judge" else [Finish("Not in the script.", outcome="blocked")]
        if seat in RECORDED and call.number >= self.hold_from and not self.holds.is_set():
            self.holds.set()
            self.released.wait()
        return self.moves[seat][:call.turn + 1][-1]


def paid(entries: list[Entry]) -> float:
    return sum(entry.dollars for entry in entries)


class ThirtyJobs(unittest.TestCase):
    def setUp(self):
        self.box = self.enterContext(closing(Sandbox()))
        self.repository = make_repository(self.box.root / "product")
        subprocess.run(["bash", "-ec", writes(STARTER)], cwd=self.repository, check=True)
        git(self.repository, "add", "-A")
        git(self.repository, "commit", "-qm", "A starter")
        self.team = Team()
        self.provider = self.enterContext(Provider(self.team, aside=self.team))
        for folder in (self.box.data, self.box.root / "home"):
            folder.mkdir(mode=0o700)
        self.provider.configure(self.box.data)
        self.place = {"cwd": self.repository, "env": {"HOME": str(self.box.root / "home"), "EZ_DATA": str(self.box.data), **with_programs()}}
        self.addCleanup(subprocess.run, [EZ, "down"], capture_output=True, **self.place)
        self.addCleanup(self.team.released.set)

    def ez(self, *words: str, status: int = 0, typed: str = "") -> str:
        done = subprocess.run([EZ, *words], input=typed, text=True, capture_output=True, timeout=PATIENCE_S, **self.place)
        self.assertEqual(done.returncode, status, done.stdout[-4000:] + done.stderr[-4000:])
        return done.stdout if "--json" in words else done.stdout + done.stderr

    def view(self, run: str) -> dict:
        return json.loads(self.ez("show", run, "--json"))

    def calls_of(self, seat: str) -> list[Entry]:
        return [entry for entry in self.provider.bill if entry.purpose == "work" and self.team.seats[entry.conversation] == seat]

    def retry_until_killed(self) -> None:
        """The server dies when the jobs have made half of the calls that were left."""
        left = sum(len(self.team.moves[area]) - len(self.calls_of(area)) for area in RECORDED)
        self.team.hold_from = len(self.provider.entries) + left // 2
        log = self.box.root / "retry.log"
        with log.open("w") as out, subprocess.Popen([EZ, "retry", "r1", "--budget", str(SECOND_BUDGET_USD), "--follow", "--plain"],
                                                    stdin=subprocess.DEVNULL, stdout=out, stderr=out, **self.place) as client:
            try:
                wait_until(lambda: self.team.holds.is_set() or client.poll() is not None, "a job's call", PATIENCE_S)
                self.assertIsNone(client.poll(), log.read_text()[-4000:])
                self.finished_before_kill = [task["id"] for task in self.view("r2")["tasks"] if task["state"] == "succeeded" and task["id"] in RECORDED]
                with OtherProcess(json.loads((self.box.data / "server.json").read_text())["pid"]) as server:
                    server.kill()
                    self.assertTrue(server.ends_within(PATIENCE_S))
            finally:
                client.kill()
        self.team.released.set()

    def test_it_is_met_across_a_spent_budget_and_a_killed_server(self):
        shown = self.ez("goal", DESCRIPTION, "--agent", "claude-code", "--budget", str(FIRST_BUDGET_USD), "--plain", typed="y\n", status=1)
        self.assertIn("The goal is not met: the budget is spent", shown[-4000:])
        first_calls = len(self.provider.entries)
        self.retry_until_killed()
        killed_at = len(self.provider.entries)
        ending = self.ez("retry", "r2", "--follow", "--plain")
        self.assertRegex(ending, rf"(?s)The goal is met.*pass for {len(ALL_WANTED)} of {len(ALL_WANTED)}")
        self.assertEqual({name: git(self.repository, "show", f"ez/r2:{name}").strip() for name in ALL_WANTED}, ALL_WANTED)
        self.assertEqual(self.provider.invalid, [])
        self.check_price(shown)
        self.check_budget("r1", FIRST_BUDGET_USD, self.provider.entries[:first_calls])
        self.check_budget("r2", SECOND_BUDGET_USD, self.provider.entries[first_calls:])
        self.check_forks()
        self.check_work(first_calls, killed_at)

    def check_price(self, shown: str) -> None:
        """The lead has been paid when the approval tells the price of the rest."""
        by_role = defaultdict(list)
        for entry in self.provider.bill:
            by_role["fix" if self.team.seats[entry.conversation] == "fix" else entry.role].append(entry)
        for role, entries in by_role.items():
            print(f"{role}: ${paid(entries):.2f} for {len(entries)} calls of {', '.join(sorted({entry.model for entry in entries}))}")
        with self.subTest("the approval told the price within a factor of two"):
            told = re.search(r"\d+ agent tasks, about \$([\d.]+).*", shown.partition("To go:")[0])
            self.assertIsNotNone(told, shown)
            real = self.provider.dollars - paid(by_role["lead"])
            print(f"told: {told[0]}\nreal: ${real:.2f} after the approval, ${self.provider.dollars:.2f} in all", flush=True)
            self.assertLessEqual(max(real / float(told[1]), float(told[1]) / real), 2)

    def check_budget(self, name: str, budget: float, entries: list[Entry]) -> None:
        run = self.view(name)
        cost, unconfirmed, rounding = run["cost_microusd"] / 1e6, run.get("unconfirmed_microusd", 0) / 1e6, ROUNDING_USD * len(entries)
        print(f"{name}: billed ${paid(entries):.2f} of ${budget:.2f}; ez has ${cost:.2f}, of which ${unconfirmed:.2f} are unconfirmed", flush=True)
        with self.subTest("a run keeps its budget, and knows its bill", run=name):
            self.assertLessEqual(max(paid(entries), cost), budget)
            self.assertTrue(cost - unconfirmed - rounding <= paid(entries) <= cost + rounding)

    def check_forks(self) -> None:
        origins = dict.fromkeys(RECORDED, "lead") | {"fix": SLIP_AREA}
        with self.subTest("the failing example goes back to its author"):
            self.assertEqual(re.findall(r"Your job: Do (\w+)", self.team.first_calls["fix"].text), [SLIP_AREA])
        with self.subTest("a job's first request extends the last one of its origin"):
            self.assertEqual([seat for seat in origins if "The plan." not in self.team.first_calls[seat].text], [])
            self.assertEqual({seat: place for seat in origins if (place := self.calls_of(seat)[0].departure)}, {})
        with self.subTest("an area reads the lead's conversation from the cache"):
            lead = self.calls_of("lead")[-1].usage
            self.assertEqual({area: usage for area in RECORDED if (usage := self.calls_of(area)[0].usage).read < lead.read + lead.written}, {})
        with self.subTest("each request extends the one before"):
            self.assertEqual(self.provider.departures, [])

    def check_work(self, first_calls: int, killed_at: int) -> None:
        """The kill may cost a running job one answer, or the output of one step."""
        lost: list[Entry] = []
        for seat, moves in self.team.moves.items():
            calls = self.calls_of(seat)
            before = [entry for entry in calls if first_calls < entry.number <= killed_at]
            cut = before[-1:] if seat not in self.finished_before_kill else []
            again = [entry for entry in cut if any(later.turn == entry.turn and later.number > killed_at for later in calls)]
            lost += [entry for at, entry in enumerate(calls) if any(later.turn == entry.turn for later in calls[at + 1:])]
            with self.subTest("each move is paid once, and each step runs", seat=seat):
                self.assertEqual([entry.turn for entry in calls if entry not in again], list(range(len(moves))))
                steps = set(range(sum(isinstance(move, Run) and "[ran" in move.command for move in moves)))
                self.assertLessEqual(steps - self.team.ran[seat], {entry.turn for entry in cut})
        print(f"{len(self.finished_before_kill)} jobs had landed before the kill; {len(lost)} answers were paid twice, for ${paid(lost):.2f}", flush=True)


if __name__ == "__main__":
    unittest.main()
