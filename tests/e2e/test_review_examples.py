"""A reviewer's named examples: in a job, after its fixes and follow-ups, and in `ez review`."""
import hashlib
import json
import unittest

from scripted_agents import answers
from test_probes import EMPTY, ProbeCase
from test_review_command import ReviewCase

REQUEST = "Add reduced(price, coupon). It is never below zero. Refunds stay as they are. The coupon may be None."
SETUP = 'py() { python3 -BSc "from cart import *; got = $1; assert got == $2, got"; }\n'
FLOOR = "@example It is never below zero\npy 'reduced(5, 10)' 0\n"
REFUND = "@example negative prices\npy 'reduced(-5, 10)' -5\n"
NONE = "@example The coupon may be None\npy 'reduced(5, None)' 5\n"
TEXT = "@example a price as text\npy 'reduced(\"5\", 1)' 4\n"
CRASHES = "p if p < 0 else max(0, p - c)"
RIGHT = "p if p < 0 else max(0, p - (c or 0))"
CLAIM = {"number": 1, "file": "cart.py", "line": 2, "claim": "None raises"}


def source(result):
    return f"def reduced(p, c):\n    return {result}\n\n\nLIMIT = 7\nSTEP = 1\n"


def builds(result):
    return f"printf %s '{source(result)}' > cart.py\n"


def tries(*examples, setup=SETUP):
    return f"/ez/probe >&2 <<'END'\n{setup}{''.join(examples)}END\n"


def says(**more):
    return answers({"summary": "It reduces.", **more}) + "\n"


class ExamplesCase(ReviewCase):
    def hire(self, **scripts):
        types = {name: {"runner": "cli", "cli": {"command": [  # braces would be placeholders
            "bash", "-c", "cat $0 >&2; eval $'" + "".join(f"\\x{byte:02x}" for byte in script.encode()) + "'", "{prompt_file}"]}}
            for name, script in scripts.items()}
        (self.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": types}))

    def job(self, author, critic, status=0):
        self.hire(author=author, critic=critic)
        self.said = self.ez("do", REQUEST, "--agent", "author", "--reviewer", "critic", "--verify", "test -e shop.py", status=status)
        return self.read("r1")

    def read(self, run):
        self.log = self.ez("logs", run, "change")
        view = json.loads(self.ez("show", run, "--json"))
        self.verdict, self.evidence = view["verdict"], next(one for one in view["tasks"] if one["id"] == "change")["evidence"]["review"]
        claims = self.evidence["claims"]
        self.assertEqual(sum(claims.values()) - claims["told"], self.evidence["probes"]["handed_in"])
        return [(one["kind"], one["text"]) for one in self.evidence["findings"]]

    def assert_examples(self, held, failed=0, withdrawn=0):
        self.assertEqual(self.verdict["steps"][-1].get("examples"), {"held": held, "failed": failed, "withdrawn": withdrawn}, self.log)


class ExamplesTest(ExamplesCase):
    def test_a_crash_is_fixed_and_so_is_what_the_fix_breaks(self):
        author = (f"if [ -e /ez/review/probe-3.sh ]; then {builds(RIGHT)}elif [ -d /ez/review ]; then {builds('max(0, p - (c or 0))')}"
                  f"else {builds(CRASHES)}fi")
        same_cause = "@example no coupon on a free item\npy 'reduced(0, None)' 0\n"
        found = self.job(author, tries(NONE, FLOOR, REFUND, same_cause) + says(probes=[CLAIM], open_points=[{"question": "Cents?", "chosen": "kept"}]))
        self.assertEqual(found, [("probe_fixed", "fixed, without a test: None raises"),
                                 ("probe_fixed", "fixed, without a test: an example no longer holds: negative prices"),
                                 ("review_note", "other examples that failed and now hold: no coupon on a free item"),
                                 ("open_point", "Cents? Chosen: kept")], self.log)
        self.assert_examples(4)
        self.assertEqual(self.log.count("review, round"), 1)
        for screen in (self.said, self.ez("review", "r1")):
            for words in ("4 examples hold", "None raises", "Cents? Chosen: kept"):
                self.assertIn(words, screen)
        self.assertNotIn("Cents", self.ez("proof", "r1", "--json"))

    def test_follow_ups_run_the_examples_and_may_outdate_one(self):
        author = f"case $EZ_RUN in r1) {builds(RIGHT)};; r2) echo Notes > NOTES.md;; r3) {builds('max(0, p - (c or 0))')};; *) {builds('p')};; esac"
        self.job(author, f"case $EZ_RUN in r1) {tries(NONE, FLOOR, REFUND)}{says()};; r3) {says(withdrawn=[3])};; *) {says()};; esac")
        self.commit({"other.py": "OTHER = 1\n"})
        self.ez("do", "-c", "Add notes")
        self.assertEqual(self.read("r2"), [])
        self.assert_examples(3)
        self.assertNotIn("review, round", self.log)
        self.ez("do", "-c", "Refunds become zero")
        self.assertEqual(self.read("r3"), [("examples_outdated", "the reviewer gave up examples that held before: negative prices")])
        self.assert_examples(2, withdrawn=1)
        self.assertIn("Example 3: negative prices", self.log)
        self.assertNotIn("+STEP", self.log)
        self.ez("do", "-c", "Tidy up", status=1)
        self.assertEqual(self.read("r4"), [("probe_unmet", "an example no longer holds: It is never below zero")])


class MoreExamplesTest(ExamplesCase):
    def test_every_claim_has_a_fate_and_only_a_confirmed_one_would_stop(self):
        grep = "@example Refunds stay as they are\ngrep -q refund cart.py\n"
        critic = (tries(TEXT, REFUND, grep, FLOOR.replace("reduced", "typo"), NONE.replace("' 5", "' 6")) + tries(FLOOR)
                  + says(probes=[{**CLAIM, "number": 2}], withdrawn=[5], open_points=[{"question": f"{n}?", "chosen": "no"} for n in range(4)]))
        found = self.job(builds(RIGHT) + "echo Numbers only. > /ez/out/probe-1.dispute", critic)
        self.assertRegex(" ".join(text for kind, text in found if kind == "probe_refused"),
                         "as text.*not a regression.*Refunds.*cannot be loaded.*None raises.*it passes")
        self.assertEqual([kind for kind, _ in found].count("open_point"), 3)
        self.assertEqual((self.evidence["claims"]["told"], self.evidence["findings"][0]["probe"]["dispute"]), (2, "Numbers only."))
        self.assert_examples(2, 2, 2)
        self.assertEqual(self.verdict["outcome"], "checked")
        self.assertIn("2 examples fail", self.verdict["headline"])
        self.ez("do", "-c", "Is that all?")
        self.assertEqual([kind for kind, _ in self.read("r2")][:5], ["probe_refused"] * 2 + ["open_point"] * 3)
        self.assertNotIn("review, round", self.log)

    def test_a_failed_fix_is_told_again_and_is_not_checked_even_without_a_quote(self):
        self.job(builds(RIGHT) + "echo 'A = 1' >> more.py", tries(TEXT) + says())
        self.assertEqual((self.verdict["outcome"], self.log.count("is started again")), ("partly_checked", 2))

    def test_a_shared_name_loses_no_example(self):
        def floor(call):
            return FLOOR.replace("reduced(5, 10)", call)
        found = self.job(builds(CRASHES), tries(floor("typo()"), floor("reduced(0, None)"), FLOOR) + tries(floor("reduced(1, 2)"))
                         + says(withdrawn=[1]), status=1)
        self.assertEqual(found, [("probe_unmet", "an example fails: It is never below zero")])
        self.assertIn("unless you withdraw them: 1 2", self.log)
        self.assert_examples(2, 1, 1)

    def test_a_refused_example_that_has_held_counts_when_it_fails_again(self):
        author = f"if grep -q int cart.py; then {builds(RIGHT)}elif [ -d /ez/review ]; then {builds('int(p) - c')}else {builds(CRASHES)}fi"
        self.assertIn(("probe_unmet", "an example no longer holds: a price as text"), self.job(author, tries(TEXT, NONE) + says(), status=1))

    def test_a_fix_is_read_with_the_next_new_code(self):
        author = (f"case $EZ_RUN in r1) if [ -d /ez/review ]; then {builds(RIGHT)}else {builds(CRASHES)}fi;; "
                  "r2) echo Notes > NOTES.md;; *) echo 'A = 1' > more.py;; esac")
        self.job(author, tries(NONE) + says())
        self.ez("do", "-c", "Add notes")
        self.assertNotIn("review, round", self.ez("logs", "r2", "change"))
        self.ez("do", "-c", "Add more")
        self.read("r3")
        self.assertIn(f"-    return {CRASHES}", self.log)
        self.assertNotIn("+STEP", self.log)

    def test_a_stored_dismissal_of_a_line_holds_for_its_fault(self):
        self.commit({"cart.py": source(RIGHT)})
        (self.repository / "cart.py").write_text(source("max(0, p - c)"))
        folder = self.repository / ".git/ez/dismissed"
        folder.mkdir(parents=True)
        (folder / hashlib.sha256(b"probe\n\ncart.py\nreturn max(0, p - c)").hexdigest()[:16]).write_text("None raises\n")
        self.hire(critic=tries(REFUND, NONE) + says(probes=[{**CLAIM, "claim": "Refunds vanish"}, {**CLAIM, "number": 2}]))
        self.ez("review", "--reviewer", "critic", "--verify", "true", status=1)
        self.assertEqual(self.read("r1"), [("probe_regression", "Refunds vanish")])

    def test_a_disputed_crash_waits_for_the_person(self):
        found = self.job(builds(CRASHES) + "echo No. > /ez/out/probe-1.dispute", tries(NONE) + says(), status=1)
        self.assertEqual(found, [("probe_unmet", "an example fails: The coupon may be None")])

    def test_more_failures_than_findings_all_reach_the_author(self):
        many = [NONE.replace("5", str(n)) for n in range(10)]
        found = self.job(f"if [ -e /ez/review/probe-10.sh ]; then {builds(RIGHT)}else {builds(CRASHES)}fi", tries(*many) + says(probes=[CLAIM]))
        self.assertEqual((len(found), self.evidence["probes"]["fixed"], self.evidence["claims"]["fixed"]), (2, 1, 10))
        self.assert_examples(10)

    def test_a_dismissal_hides_no_other_fault_of_its_line(self):
        self.commit({"cart.py": source(RIGHT)})
        (self.repository / "cart.py").write_text(source("max(0, p - c)"))
        self.hire(critic=f"if [ $EZ_RUN = r1 ]; then {tries(NONE, FLOOR)}{says(probes=[CLAIM])}"
                         f"else {tries(REFUND, NONE)}{says(probes=[{**CLAIM, 'claim': 'Refunds vanish'}, {**CLAIM, 'number': 2}])}fi")
        review = ("review", "--reviewer", "critic", "--verify", "true")
        self.ez(*review, status=1)
        self.ez("review", "r1", "--dismiss", "1")
        self.ez(*review)
        self.assertEqual(self.read("r2"), [])
        self.assert_examples(1)
        self.ez(*review, "--again", status=1)
        self.assertEqual(self.read("r3"), [("probe_regression", "Refunds vanish")])


class MoreShellsTest(ProbeCase):
    def test_one_example_cannot_end_or_fail_the_others(self):
        bodies = ["tail -f /dev/null", "yes", "echo 'open", "false; true", "set -x; cd /; exit 0", "touch left", "test ! -e left", EMPTY]
        reviewer = (tries(*(f"@example case {n}\n{body}\n" for n, body in enumerate(bodies)), setup="")
                    + tries("@example after a bad setup\ntrue\n", setup="no-such-program\n") + tries("@example empty\n") + says(withdrawn=[1, 2, 3, 4, 9]))
        review = self.review(reviewer, files={".ez/environment.yaml": "limits: {check_timeout: 3s}\n"})
        self.assertEqual(review["examples"], {"held": 3, "failed": 1, "withdrawn": 5}, self.log)
        self.assertEqual([one["kind"] for one in review["findings"]], ["probe_regression"])
        self.assertRegex(self.log, "(?s)no-such-program: command not found.*needs a name, and commands")


if __name__ == "__main__":
    unittest.main()
