"""As stopped_work.py, for `ez do --each`. The model edits what it finds undone, so an edit that ez loses is paid for twice."""
import random
import re
import shlex

from harness import SOAK, git, wait_until
from stopped_work import AMPLE_DOLLARS, CALL_DOLLARS, SEED, STOPS, StoppedWork
from strict_provider import Call, Finish, Run

FILES, BATCHES = 27, 3  # three files are the first agent's
LIST = "grep -l old item*.sh"
EDIT_WITH_RESULT = re.compile(r"^edited (item\d+\.sh)", re.M)


class StoppedItems(StoppedWork):
    def answer(self, call: Call):
        self.reported.update(EDIT_WITH_RESULT.findall(call.last_text))
        return super().answer(call)

    def begin(self) -> list[str]:
        super().begin()
        self.reported = set()  # the files whose edit has run, as the model was told
        for number in range(FILES):
            (self.repository / f"item{number:02}.sh").write_text("old=1\n")
        git(self.repository, "config", "user.name", "Ada")
        git(self.repository, "config", "user.email", "ada@example.org")
        git(self.repository, "add", "-A")
        git(self.repository, "commit", "-qm", "Add items")
        return ["do", "Rename the value", "--each", LIST, "--agent", self.agent, "--network", "none", "--no-review",
                "--verify", "cat item*.sh | sh", "--budget", str(self.budget), "--plain"]

    def move(self, call: Call):
        own = re.findall(r"item\d+\.sh", re.search(r"(?:no others|Your items): (.*)", call.first_text)[1])
        look = f"echo left: $(grep -l old {' '.join(own)})"
        if not (seen := re.search(r"^left:(.*)", call.last_text, re.M)):
            return Run(look)
        if not (left := seen[1].split()):
            return Finish("Rename the value")
        if self.hands_in and "nearly used up, so answer now" in call.last_text:
            return Finish("Some items are left.", outcome="blocked")
        thinking = int(CALL_DOLLARS / self.provider.models[call.model].output * 1e6)
        self.steps[left[0]] += 1
        return Run(f"sed -i s/old/new/ {left[0]} && echo edited {left[0]}; {look}", thinking=max(0, min(thinking, call.output_limit - 200)))

    def done_in(self, run: dict) -> int:
        return git(self.repository, "diff", "HEAD", run["head"] or "HEAD").count("+new=1")

    def apply_as_it_is(self) -> None:
        self.test.assertIn("ez apply r", self.said)
        wait_until(lambda: self.provider.in_flight == 0, "the last call")
        calls = len(self.provider.entries)
        self.said += f"\n$ ez apply\n{self.ez('apply')}"
        landed = {file.name for file in self.repository.glob("item*.sh") if git(self.repository, "show", f"HEAD:{file.name}") == "new=1\n"}
        self.test.assertTrue(self.reported)
        self.test.assertEqual(self.reported - landed, set(), "finished edits were not applied")
        # A cancel or a deadline may come between an agent's last answer and its command. A budget lets that command run.
        cut_off = 0.1 * self.steps.total() if self.stop == "budget" else BATCHES - 1  # one agent is held in its call
        self.test.assertLessEqual(self.steps.total() - len(landed), cut_off, "paid edits were not applied")
        self.test.assertEqual(len(self.provider.entries), calls)
        self.test.assertIn(f"Partly checked: {len(landed)} of {FILES} items", self.newest()["verdict"]["headline"])

    def go_through(self) -> None:
        self.said = self.ez(*self.begin())
        for later in reversed(range(2 if self.stop == "deadline" else 1)):
            self.rounds += 1
            if self.kind == "applied" and not later:
                return self.apply_as_it_is()
            if (run := self.newest())["verdict"]["outcome"] == "checked":
                break
            if self.stop == "budget":
                self.test.assertEqual(run["state"], "paused")
                self.test.assertLessEqual(self.provider.dollars, self.budget)
                self.test.assertGreaterEqual(self.done_in(run), 0.9 * self.steps.total(), "paid edits have not landed")
                self.test.assertIn("ez budget r1 --add USD   lets it go on", self.said)
                self.ez("budget", "r1", "--add", str(AMPLE_DOLLARS))
            command = ["follow", "r1", "--plain"] if self.stop == "budget" else self.command_in(self.said, run)
            self.said += f"\n$ ez {shlex.join(command)}\n{self.ez(*command)}"
        run = self.newest()
        self.test.assertEqual((run["verdict"]["outcome"], self.done_in(run)), ("checked", FILES))
        self.test.assertTrue(self.is_stopped or self.stop == "budget", "it was never stopped")
        self.test.assertGreaterEqual(FILES, (1 if self.stop == "budget" else 0.9) * self.steps.total(), self.steps)
        self.test.assertEqual(self.provider.invalid, [])


def stops_of_items(pattern: str) -> list[tuple[str, str, int]]:
    """At a drawn call of the batches, unless the pattern chooses. The kind `applied` takes the work as it is."""
    kinds = [("items", stop) for stop in (STOPS if SOAK or pattern else ["budget", "cancel", "kill"])]
    kinds += [("applied", stop) for stop in (["cancel", "budget", "deadline"] if SOAK or pattern else ["cancel"])]
    if pattern:
        return [(kind, stop, at) for kind, stop in kinds for at in range(FILES) if re.fullmatch(pattern, f"{kind} {stop} {at}")]
    dice = random.Random(SEED)
    return [(kind, stop, dice.randrange(FILES // 2, FILES - 2)) for kind, stop in kinds]
