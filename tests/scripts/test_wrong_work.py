"""How bench/wrong_work.py draws, talks to its players and counts."""
import random
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "bench"))
from blind.mailbox import Mailbox  # noqa: E402
from blind.score import totals, vanished  # noqa: E402
from blind.sources import Recording, balanced  # noqa: E402


def row(first, final, outcome="checked", **fault):
    return {"case": "01", "first_right": first, "final_right": final, "outcome": outcome, "reviewed": True, "sent_back": True, "reader_stops": False,
            "fault": fault, "claims": 1, "vanished_claims": [], "vanished_notes": [], "examples": {}, "dollars": {"reviewer": 0.25}}


class Scoring(unittest.TestCase):
    def test_hidden_tests_decide_and_a_stop_for_another_reason_is_no_catch(self):
        counted = totals([row(False, True, kind="stated", reached_author=True, reader_found=False),
                          row(False, False, "needs_review", kind="stated", reached_author=False, reader_found=False),
                          row(False, False, kind="open", reached_author=True, reader_found=True), row(False, False),
                          row(True, False), row(True, True), {"case": "07", "error": "no branch"}])
        self.assertEqual(counted["wrong"], {"patches": 4, "sent_back": 4, "reader_stops": 0, "waiting": 1, "fixed": 1})
        self.assertEqual(counted["right"], {"patches": 2, "sent_back": 2, "reader_stops": 0, "waiting": 0, "broken": 1})
        self.assertEqual(counted["stated"], {"faults": 2, "reached_author": 1, "reader_found": 0})
        self.assertEqual(counted["faults"], {"stated": 2, "open": 1, "not classified": 1})
        self.assertEqual((counted["no_result"], counted["dollars_of_played_calls"]), ({"07": "no branch"}, {"reviewer": 1.5}))

    def test_a_claim_vanishes_unless_the_verdict_or_the_author_has_it(self):
        long = "It is slow. " * 40
        verdict = {"findings": [{"text": f"fixed: {long[:300]}…"}]}
        self.assertEqual(vanished([long, "It rounds\ntwice.", "It crashes."], verdict, ["> It rounds\n> twice."]), ["It crashes."])

    def test_a_draw_is_half_wrong_and_repeats_no_feature(self):
        pool = [Recording("", (str(feature),), passed, "") for feature in range(9) for passed in (True, feature > 2)]
        drawn = balanced(pool, 8, random.Random(1))
        self.assertEqual(sorted(one.passed for one in drawn), [False] * 3 + [True] * 3)
        self.assertEqual(len({one.features for one in drawn}), 6)


class Players(unittest.TestCase):
    def setUp(self):
        self.mailbox = Mailbox(Path(self.enterContext(tempfile.TemporaryDirectory())), "author")
        for name in ("01", "02"):
            self.mailbox.post(name, "a line\n" * 5000, {"run_command": {}, "finish": {"required": ["summary"]}}, "Be exact.")

    def test_everything_is_shown_once_and_in_pieces(self):
        pieces = [self.mailbox.next_piece() for _ in range(6)]
        self.assertLess(max(map(len, pieces)), 28_000)
        self.assertEqual(["".join(pieces).count(text) for text in ("a line\n", "Be exact.")], [10_000, 1])

    def test_an_answer_is_final_and_a_malformed_one_spoils_no_other(self):
        self.assertEqual(self.mailbox.take("@@@ 01 sh\nls\n@@@ 02 finish\n{}"), (["01"], ["02: finish needs `summary`"]))
        self.assertEqual(self.mailbox.take("@@@ 01 sh\npwd\n")[0], [])
        self.assertEqual((self.mailbox.answer_to("01"), self.mailbox.waiting()), ([("run_command", {"command": "ls\n"})], ["02"]))
