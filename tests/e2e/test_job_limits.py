"""Long requests and reviews fit, and the verdict says when one does not."""
import json
import unittest

from test_do_follow_up import JobCase
from test_probes import ProbeCase, hands_in
from test_review_command import ReviewCase


def long_text(middle: str, size: int) -> str:
    half = "Keep it.\n" * (size // 18)
    return f"{half}{middle}\n{half}"


class LongRequests(ReviewCase):
    def test_a_reviewer_reads_all_of_the_request_or_the_verdict_says_so(self):
        self.reviewer(command=["sh", "-c", """printf '{"summary": "Seen %s"}' $(grep -c the-middle "$0") > "$EZ_OUTPUT" """, "{prompt_file}"])
        (self.repository / "shop.py").write_text("TOTAL = 2 - 1\n")
        whole = self.review("--reviewer", "critic", "-m", long_text("the-middle", 59_000))
        self.assertRegex(whole["headline"], "^Checked")
        self.assertEqual(whole["review_summary"], "Seen 1")
        cut = self.review("--reviewer", "critic", "-m", long_text("the-middle", 100_000).replace("\n", "\r\n"))
        self.assertRegex(cut["headline"], "^Partly checked")
        self.assertIn("the request is too long to be read whole", json.dumps(cut))


class LongFollowUps(JobCase):
    def test_an_agent_without_a_session_gets_earlier_follow_ups_whole_and_is_told_of_dropped_ones(self):
        self.ez("do", "Begin by: touch a", "--no-review", "--verify", "true")
        for number in range(4):
            self.ez("do", "-c", "Copy by: cp $0 prompt\n" + long_text(f"wish-{number}", 55_000))
        for run, wishes in {"r4": [0, 1, 2], "r5": [1, 2, 3]}.items():
            prompt = self.git("show", f"ez/{run}:prompt")
            self.assertEqual([number for number in range(4) if f"wish-{number}" in prompt], wishes)
            self.assertNotIn("bytes left out", prompt)
        self.assert_told("r5", "follow-up/left-out")


class LongReviews(ProbeCase):
    def test_notes_that_are_left_out_are_counted(self):
        review = self.review(hands_in(notes=[{"text": f"Risk {number}"} for number in range(8)]))
        self.assertEqual([one["text"] for one in review["findings"][4:]], ["Risk 4", "3 more in the reviewer's transcript"])

    def test_a_reviewer_that_runs_out_of_probes_has_reviewed_partly(self):
        review = self.review("for n in $(seq 101); do echo true $n | /ez/probe; done\n" + hands_in())
        self.assertEqual((review["probes"]["tried"], review["state"], review["cut_short"]), (100, "partly", True))


if __name__ == "__main__":
    unittest.main()
