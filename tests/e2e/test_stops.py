"""Whatever stops a job or a review, nothing finished is lost, nothing unfinished is checked, and the bill stays within the budget."""
import os
import sys
import unittest

from harness import ROOT, git
from prompt_snapshots import assert_paragraph
from stopped_items import StoppedItems, stops_of_items
from stopped_work import CLAIM, STOPS, StoppedWork, chosen_stops, play_all
from strict_provider import Fault, Finish, Run, in_order

sys.path.append(str(ROOT / "tests/cli_agents"))
from packages import npm_agents  # noqa: E402

WITH_KEY = {"ANTHROPIC_API_KEY": "made-up", "PATH": os.environ["PATH"]}


class BuiltIn(unittest.TestCase):
    def play(self, stops: list) -> None:
        play_all(self, stops, "claude", WITH_KEY)

    def test_every_kind_of_stop(self):
        self.play(chosen_stops(STOPS))

    def test_a_job_with_many_items_keeps_its_edits(self):
        play_all(self, stops_of_items(os.environ.get("EZ_STOPS", "")), "claude", WITH_KEY, StoppedItems)

    def test_a_reproduced_probe_outlasts_its_reviewer(self):
        self.play([("review", "budget", 2), ("job", "cancel", 5)])


def with_programs(key: str = "ANTHROPIC_API_KEY") -> dict[str, str]:
    return {key: "made-up", "PATH": f"{npm_agents()}/bin:{npm_agents()}/node_modules/.bin:/usr/bin:/bin"}


class OwnScript(unittest.TestCase):
    def begin(self, kind: str, agent: str = "claude", variables: dict[str, str] = WITH_KEY) -> None:
        self.work = work = StoppedWork(self, kind, "budget", 0, agent, variables)
        self.addCleanup(work.box.close)
        self.addCleanup(work.provider.close)
        work.budget = 20
        self.do, self.ez, self.provider = work.begin(), work.ez, work.provider
        self.addCleanup(self.ez, "down")

    def within(self, dollars: float) -> str:
        self.do[self.do.index("--budget") + 1] = str(dollars)
        return self.ez(*self.do)

    def record_texts(self) -> list[str]:
        texts = []
        self.provider.script = lambda call: texts.append(call.text) or in_order()(call)
        return texts


class Reviews(OwnScript):
    def reads(self, turns: int) -> None:
        """Each turn adds 3,000 tokens to the conversation, and thinks for as many."""
        steps = in_order(reviewer=[Run(f"seq {n}0000 9999999 | head -c 12000", thinking=3000) for n in range(1, turns + 1)])
        self.provider.script = lambda call: Finish(output={"summary": "A part."}) if "nearly used up" in call.last_text else steps(call)

    def test_most_of_the_budget_can_be_used(self):
        self.begin("review")
        self.reads(int(os.environ.get("EZ_REVIEW_TURNS", 34)))
        said = self.within(3)
        print(f"{len(self.provider.bill)} calls for ${self.provider.dollars:.2f}")
        self.assertIn("\nChecked: ", said)
        self.assertGreater(self.provider.dollars, 1.8)

    def test_an_early_answer_is_partly_checked_and_the_same_command_goes_on(self):
        self.begin("review")
        self.reads(40)
        self.assertRegex(self.within(0.5), "(?s)Partly checked.*had to stop early")
        texts = self.record_texts()
        self.assertIn("\nChecked: ", self.within(3))
        for name in ("team/prober-hand-in", "team/prober-go-on"):
            assert_paragraph(self, name, texts[0])
        self.assertEqual(self.provider.departures, [])


class GoingOn(OwnScript):
    def setUp(self):
        self.begin("job")

    def stop_reviews(self, *more: str) -> None:
        usual = in_order(author=[Run("echo A=1 > $EZ_TASK.sh")])
        self.provider.script = lambda call: Fault.CUT if call.role == "reviewer" else usual(call)
        self.assertRegex(self.ez(*self.do[:2], *more, *self.do[2:]), r"(?s)Partly checked.*`ez retry r1`")
        self.provider.script = usual

    def retry(self, *more: str) -> dict:
        said = self.ez("retry", "r1", "--follow", *more)
        self.assertEqual((run := self.work.newest())["verdict"]["outcome"], "checked", said)
        return run

    def test_a_finished_author_is_not_called_again(self):
        self.stop_reviews()
        last = self.provider.entries[-1]
        self.retry()
        self.assertEqual([one.role for one in self.provider.entries[last.number:]], ["reviewer"])

    def test_one_retry_reviews_the_work_of_several_agents(self):
        self.stop_reviews("Add another")
        self.assertRegex(git(self.work.repository, "ls-tree", self.retry()["head"]), r"(?s)change\.sh.*change2\.sh")

    def test_applied_work_is_reviewed_anew(self):
        git(self.work.repository, "config", "user.name", "Ada")
        git(self.work.repository, "config", "user.email", "ada@example.org")
        self.stop_reviews()
        self.ez("apply", "r1")
        self.assertRegex(self.ez("retry", "r1"), r"(?s)is applied.*`ez review \w+\.\.\w+`")

    def test_a_message_outlasts_a_cancel(self):
        def cancelled(call):
            if call.turn == 0:
                return Run("echo A=1 > first.sh")
            self.ez("tell", "r1", "change", "Also round the total.")
            return self.work.interrupt("cancel")
        self.provider.script = cancelled
        self.ez(*self.do)
        told = set()
        self.provider.script = lambda call: told.add((call.role, "Also round the total." in call.text)) or in_order()(call)
        self.retry()
        self.assertEqual(told, {("author", True), ("reviewer", True)})

    def test_the_first_agent_of_many_items_keeps_its_edits(self):
        edit = Run("sed -i s/1:-0/1:-00/ shop.sh; echo Double it. > /ez/out/guide.md")
        self.provider.script = lambda call: edit if call.turn == 0 else self.work.interrupt("cancel")
        self.ez(*self.do, "--each", "grep -l '1:-0}' *.sh", "--yes")
        self.provider.script = in_order()
        self.assertIn("1:-00", git(self.work.repository, "show", self.retry()["head"] + ":shop.sh"))

    def test_an_author_hands_in_before_the_budget_ends(self):
        self.provider.script = lambda call: (Finish("The docs are left.", outcome="blocked") if "nearly used up" in call.last_text
                                             else Run(f"echo A={call.turn} > a.sh", thinking=1500))
        self.assertRegex(self.within(1), r"(?s)BUDGET_EXCEEDED.*The docs are left.*ez retry r1 --budget")
        self.assertTrue(0.6 < self.provider.dollars <= 1, self.provider.dollars)
        texts = self.record_texts()
        self.retry()
        for name in ("agent/hand-in", "agent/limit-lifted"):
            assert_paragraph(self, name, texts[0])
        self.assertEqual(self.provider.departures, [])


class Programs(OwnScript):
    def play(self, agent: str, key: str) -> None:
        play_all(self, chosen_stops(STOPS, all_calls=False), agent, with_programs(key))

    def test_a_reviewer_hands_in_at_a_persons_limit_of_turns(self):
        self.begin("review", "claude-code", with_programs())
        (self.work.box.data / "agents.yaml").write_text("{version: 1, types: {claude-code: {limits: {max_turns: 2}}}}")
        self.work.hands_in = True
        said = self.within(20)
        self.assertIn(CLAIM, said)
        self.assertIn("the limit of turns", said)

    def test_a_cycle_of_calls_with_changing_results_is_stopped(self):
        self.begin("review", "claude-code", with_programs())
        self.provider.script = lambda call: Run(f"date +%N{call.turn % 2}")
        self.assertRegex(self.within(20), "(?s)Partly checked.*only repeated earlier calls")

    def test_claude_code(self):
        self.play("claude-code", "ANTHROPIC_API_KEY")

    def test_codex(self):
        self.play("codex", "OPENAI_API_KEY")


if __name__ == "__main__":
    unittest.main()
