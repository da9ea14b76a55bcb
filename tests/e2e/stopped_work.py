"""A job or a review that is stopped at one of its calls, and continued by the command that ez names.

The model decides by its conversation alone. So an edit that ez loses is missing in the end, and a conversation that ez loses repeats its steps."""
import collections
import contextlib
import json
import os
import random
import re
import shlex
import signal
import subprocess
import unittest
from concurrent.futures import ThreadPoolExecutor

from harness import EZ, SOAK, Sandbox, git, make_repository, wait_until
from strict_provider import Call, Fault, Finish, Provider, Run, Say

SEED = int(os.environ.get("EZ_STOP_SEED", 1))
PATIENCE_S = 400
CALLS = {"job": 9, "review": 4}
FAULTS = {"rate limit": Fault.RATE_LIMIT, "cut answer": Fault.CUT, "full context": Fault.CONTEXT_FULL, "reset": Fault.RESET_IN_ANSWER}
STOPS = ["budget", "deadline", "cancel", "kill", *FAULTS]
CALL_DOLLARS, AMPLE_DOLLARS = 0.1, 20

SHOP = 'total() { echo $(( ${1:-0} + ${2:-0} )); }\n'
VERIFY = '. ./shop.sh; test "$(total 1 2)" = 3'
BREAK, FIX = "sed -i 's/2:-0/2:-1/' shop.sh", "sed -i 's/2:-1/2:-00/' shop.sh"
PROBE = "echo '. ./shop.sh; got=$(total 1); echo expected 1, got $got; [ $got = 1 ] || exit 42' | /ez/probe"
CLAIM = "One price alone gets a surcharge."
MARK = re.compile(r"did-\w+|Probe \d+, reproduced|expected 1, got 2")


class StoppedWork:
    def __init__(self, test: unittest.TestCase, kind: str, stop: str, at: int, agent: str, variables: dict[str, str]):
        self.test, self.kind, self.stop, self.at, self.agent = test, kind, stop, at, agent
        self.dice = random.Random(f"{SEED} {kind} {stop} {at}")
        self.hands_in = self.dice.random() < 0.5  # otherwise it works on until it is refused
        self.box, self.provider = Sandbox(), Provider(self.answer, self.summarise)
        self.variables = {"HOME": str(self.box.root), "EZ_DATA": str(self.box.data), "EZ_PERSONAL_SETUP": "off", **variables}
        self.is_signed_in = agent.endswith("-subscription")
        self.steps = collections.Counter()
        self.calls, self.rounds, self.said = 0, 0, ""
        self.has_reproduced = self.is_written = self.is_reviewed = self.is_stopped = False
        self.budget = round(CALL_DOLLARS * (at + self.dice.uniform(0.3, 1)), 2) if stop == "budget" else AMPLE_DOLLARS

    def ez(self, *words: str) -> str:
        return subprocess.run([EZ, *words], cwd=self.repository, env=self.variables, text=True, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.DEVNULL if "--json" in words else subprocess.STDOUT, timeout=PATIENCE_S).stdout

    def newest(self) -> dict:
        return json.loads(self.ez("show", "--json"))

    def summarise(self, call: Call) -> Say:
        return Say("So far: " + "; ".join(MARK.findall(call.text)))

    def answer(self, call: Call):
        self.has_reproduced |= "expected 1, got 2" in call.text
        if self.stop == "deadline" and self.rounds == 0:  # only a retry takes a deadline
            return self.interrupt("cancel")
        if self.calls == self.at and not self.is_stopped and self.stop != "budget":
            self.is_stopped = True
            return FAULTS.get(self.stop) or self.interrupt(self.stop)
        self.calls += 1
        return self.move(call)

    def interrupt(self, how: str) -> Fault:
        if how == "kill":
            os.kill(json.loads((self.box.data / "server.json").read_text())["pid"], signal.SIGKILL)
        elif how == "cancel":
            self.ez("cancel", self.newest()["id"])
        else:
            wait_until(lambda: self.rounds > 1, "the deadline", PATIENCE_S)
        return Fault.RESET_IN_ANSWER

    def move(self, call: Call):
        thinking = int(CALL_DOLLARS / self.provider.models[call.model].output * 1e6)
        is_hurried = self.hands_in and call.text.rfind("nearly used up, so answer now") > call.text.rfind("has been lifted")
        if call.role == "reviewer":
            version = "fixed" if "2:-00" in call.first_text else "broken"
            steps = {f"read_{version}": "true", f"probe_{version}": PROBE, f"search_{version}": "true"}
        else:
            steps = {"notes": "echo Notes > notes.txt", "change": BREAK, **({"fix": FIX} if "expected 1, got 2" in call.text else {})}
        left = [name for name in steps if f"did-{name}" not in call.text]
        if call.role != "reviewer":
            self.is_written = not left
        if left and not is_hurried:
            self.steps[left[0]] += 1
            return Run(f"{steps[left[0]]} && printf 'did-%s\\n' {left[0]}", thinking=thinking)
        if call.role != "reviewer":
            return Finish("Some steps are left.", outcome="blocked") if left else Finish("Change the default", thinking=thinking)
        self.is_reviewed |= not left
        probes = [{"number": int(number), "file": "shop.sh", "line": 1, "claim": CLAIM} for number in re.findall(r"Probe (\d+), reproduced", call.text)[:1]]
        return Finish(output={"summary": "It changes a default.", "probes": probes}, thinking=0 if left else thinking)

    def begin(self) -> list[str]:
        self.box.data.mkdir(mode=0o700)
        self.provider.configure(self.box.data)
        self.repository = make_repository(self.box.root / "shop")
        (self.repository / "shop.sh").write_text(SHOP)
        git(self.repository, "add", "-A")
        git(self.repository, "commit", "-qm", "Add totals")
        options = ["--reviewer", self.agent, "--verify", VERIFY, "--budget", str(self.budget), "--plain"]
        if self.kind == "job":
            return ["do", "Change the default", "--agent", self.agent, "--network", "none", *options]
        subprocess.run(BREAK, shell=True, cwd=self.repository, check=True)
        return ["review", *options]

    def is_finished(self, run: dict) -> bool:
        """Also asserts that the verdict claims no more than was done, and hides nothing that was found."""
        verdict, test = run["verdict"], self.test
        findings = {one["kind"]: one["text"] for one in verdict["findings"]}
        if verdict["outcome"] == "checked":
            test.assertTrue(self.is_written and self.is_reviewed, "unfinished work is called checked")
            test.assertIn("2:-00", git(self.repository, "show", f"{run['head']}:shop.sh"))
            test.assertEqual(git(self.repository, "show", f"{run['head']}:notes.txt"), "Notes\n")
            return True
        if self.has_reproduced and run["state"] == "succeeded" and not self.steps["fix"]:
            test.assertIn("probe_regression", findings)
        if self.kind == "job" or run["state"] != "succeeded" or "review_stopped" in findings:
            return False
        test.assertTrue(self.is_reviewed)
        test.assertEqual([one["text"] for one in verdict["findings"] if one["kind"].startswith("probe_")], [CLAIM])
        return True

    def command_in(self, printed: str, run: dict) -> list[str]:
        if named := re.search(r"`ez (do --continue [^`]*)`", printed):
            return shlex.split(named[1].replace("USD", str(AMPLE_DOLLARS)))
        self.test.assertTrue(f"ez retry {run['id']}" in printed, "no command to go on is named")
        deadline = f"{8 + 2 * self.at}s" if self.rounds == 1 else "1h"
        more = {"budget": ["--budget", str(AMPLE_DOLLARS)], "deadline": ["--deadline", deadline]}.get(self.stop, [])
        return ["retry", run["id"], "--follow", "--plain", *more]

    def go_through(self) -> None:
        command = self.begin()
        for _ in range(3 if self.stop == "deadline" else 2):
            printed = self.ez(*command)
            self.said += f"\n$ ez {shlex.join(command)}\n{printed}"
            self.rounds += 1
            if self.rounds == 1:
                wait_until(lambda: self.provider.in_flight == 0, "the bill of the last call")
                self.test.assertLessEqual(self.provider.dollars, self.budget)
            if self.is_finished(run := self.newest()):
                break
            command = self.command_in(printed, run)
        else:
            self.test.fail("one command did not finish the work")
        self.test.assertTrue(self.is_stopped or self.stop == "budget", "it was never stopped")
        # An answer may be cut off by the budget, or be under way when its agent is stopped.
        self.test.assertLessEqual(self.steps.total() - len(self.steps), int(self.stop in ("budget", "deadline")), self.steps)
        self.test.assertEqual(self.provider.invalid, [])

    def play(self) -> str:
        """What went wrong; empty if nothing did."""
        with contextlib.closing(self.box), self.provider:
            try:
                self.go_through()
                return ""
            except (AssertionError, subprocess.SubprocessError) as error:
                calls = " ".join(f"{one.role[:1]}{one.conversation}:{one.outcome}" for one in self.provider.entries)
                return f"EZ_STOP_SEED={SEED} EZ_STOPS='{self.kind} {self.stop} {self.at}' with {self.agent}: {error}\n{calls}\n{self.said}"
            finally:
                self.ez("down")


def chosen_stops(stops: list[str], all_calls: bool = SOAK) -> list[tuple[str, str, int]]:
    """Each stop at every call, or at a drawn one. The pattern EZ_STOPS chooses instead."""
    calls = [(kind, at) for kind, count in CALLS.items() for at in range(count)]
    if pattern := os.environ.get("EZ_STOPS"):
        return [(kind, stop, at) for stop in stops for kind, at in calls if re.fullmatch(pattern, f"{kind} {stop} {at}")]
    dice = random.Random(SEED)
    return [(kind, stop, at) for stop in stops for kind, at in (calls if all_calls else [dice.choice(calls)])]


def play_all(test: unittest.TestCase, stops: list[tuple[str, str, int]], agent: str, variables: dict[str, str], work=StoppedWork) -> None:
    with ThreadPoolExecutor(3) as pool:
        failures = list(filter(None, pool.map(lambda one: work(test, *one, agent, variables).play(), stops)))
    test.assertFalse(bool(failures), f"{len(failures)} of {len(stops)} stops:\n\n" + "\n\n".join(failures))
