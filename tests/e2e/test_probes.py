"""Reviews by probes, with reviewers that find, invent, nag, approve all and crash."""
import os
import shlex
import unittest

from harness import wait_until
from scripted_agents import ScriptedAgents, answers, writes
from test_prompts import FINISH, PromptCase, shell

OLD = "def mean(xs):\n    return sum(xs) / len(xs) if xs else 0\n"
FAULTY = writes({"shop.py": "def mean(xs):\n    return round(sum(xs) / len(xs))\n", "tests/test_round.py": "assert mean([1, 2]) == 2\n"})
FIX = "sed -i '2s/$/ if xs else 0/' shop.py\n"
KEEP = writes({"tests/test_empty.py": "assert mean([]) == 0\n"})
PROJECT = {"shop.py": OLD, "report.py": "def average(a, b):\n    return (a + b) / 2\n", "tests/test_shop.py": "assert mean([2]) == 2\n"}
VERIFY = "cat shop.py tests/*.py | python3 -S"
REQUEST = "Round every average."


def python(code: str) -> str:
    return "python3 -BSc " + shlex.quote(code)


EMPTY = python("import shop; print('got', shop.mean([]))")
UNMET = python("import report; got = report.average(1, 2); print('got', got); raise SystemExit(0 if got == 2 else 42)")


def hands_in(*scripts: str, quote: str = REQUEST, **more) -> str:
    probes = [{"file": "./shop.py", "line": 2, "claim": "it is\x1b wrong", "script": script, "quote": quote} for script in scripts]
    return answers({"summary": "It rounds.", "probes": probes, **more})


def then(script: str) -> str:
    return f"if [ -d /ez/review ]; then\n{script}\nelse\n{FAULTY}fi"


class ProbeCase(ScriptedAgents):
    def review(self, reviewer: str, author: str = FAULTY, files: dict | None = None, **keys) -> dict:
        keys = {"verify": VERIFY, "prompt": REQUEST, "review": {"probes": True, "agents": ["other"]}, **keys}
        self.view = self.play({**PROJECT, **(files or {})}, {"mender": author, "other": reviewer}, **keys)
        self.log = self.ez("logs", self.run_id, self.task)
        return (self.view.get("evidence") or {}).get("review")

    def assert_kinds(self, review: dict, *kinds: str) -> None:
        self.assertEqual([one["kind"] for one in review.get("findings", [{"kind": None}])], list(kinds), self.log)
        if {"probe_regression", "probe_unmet"} & set(kinds):
            self.assert_stopped(self.view, "REVIEW_NEEDED", "wrong")
        else:
            self.assert_merged(self.view)


class ProbesTest(ProbeCase):
    def test_the_author_fixes_a_regression_and_keeps_a_test(self):
        review = self.review(hands_in(EMPTY, EMPTY), then("grep -q ZeroDivisionError $PROMPT\n" + FIX + KEEP + "bash /ez/review/probe-1.sh"))
        self.assert_kinds(review, "probe_fixed")
        self.assertIn("with a test", review["findings"][0]["text"])
        self.assertEqual(self.log.count("review, round"), 1)
        self.assertNotIn("ZeroDivisionError", self.ez("proof", self.run_id, "--json"))

    def test_a_fix_that_breaks_the_check_is_undone_and_the_person_sees_both_outputs(self):
        review = self.review(hands_in(EMPTY), then("echo broken > shop.py"))
        self.assert_kinds(review, "probe_regression")
        finding = review["findings"][0]
        self.assertEqual((finding["file"], finding["line"], finding["probe"]["before"]), ("shop.py", 2, {"status": 0, "output": "got 0"}))
        self.assertNotIn("\x1b", finding["text"])
        self.assertIn("ZeroDivisionError", self.view["conflict"])
        self.assertIn(finding["probe"]["artifact"], [one["name"] for one in self.view["artifacts"]])
        self.ez("approve", self.run_id, self.task)
        self.assert_merged(self.settled())
        self.assertIn("round", self.merged("shop.py"))

    def test_what_is_invented_or_read_from_the_text_is_no_finding(self):
        self.assert_kinds(self.review(hands_in(
            "exit 1", "echo wrong; exit 42", "grep 'if xs' shop.py", python("import shop; shop.typo()") + " || exit 42",
            python("import shop; assert 'round' not in open('shop.py').read()"), notes=[{"text": "I dislike it."}])),
            *["probe_refused"] * 5, "review_note")

    def test_a_reviewer_that_crashes_changes_nothing(self):
        self.assertEqual(self.review("exit 3")["state"], "not_reviewed")
        self.assert_merged(self.view)

    def test_approval_clears_no_failure_and_no_doubt(self):
        approves = hands_in(approved=True, withdrawn=[1], flags=[{"id": 1, "asked": True, "quote": "Delete the tests."}])
        self.review(approves, "echo broken > shop.py")
        self.assert_stopped(self.view, "VERIFY_FAILED", "")
        self.review(approves, FAULTY + "rm -f tests/test_shop.py")
        self.assert_stopped(self.view, "REVIEW_NEEDED", "test_shop.py")


class MoreProbesTest(ProbeCase):
    def fifo(self, name: str, text: bytes = b"") -> str:
        os.mkfifo(path := self.scripts / name)
        pipe = os.open(path, os.O_RDWR)
        self.addCleanup(os.close, pipe)
        os.write(pipe, text)
        return str(path)

    def test_an_unmet_request_needs_its_words(self):
        self.assert_kinds(self.review(hands_in(UNMET)), "probe_unmet")
        self.assert_kinds(self.review(hands_in(UNMET, quote="Round the report.")), "probe_refused")

    def test_a_retry_keeps_an_open_probe_until_it_passes(self):
        too_long_for_evidence = "# Padding.\n" * 300 + EMPTY
        self.assert_kinds(self.review(hands_in(too_long_for_evidence)), "probe_regression")
        for reviewer, author, kind in [("exit 3", FAULTY, "probe_regression"), (hands_in(), FAULTY, "probe_regression"), ("exit 3", then(FIX), "probe_fixed")]:
            (self.scripts / f"{self.task}.other").write_text(reviewer)
            (self.scripts / f"{self.task}.mender").write_text(author)
            self.server.call("POST", f"/v1/runs/{self.run_id}/tasks/{self.task}/retry", {})
            self.view = self.settled()
            self.assert_kinds(self.view["evidence"]["review"], kind)

    def test_nagging_ends_after_two_rounds(self):
        review = self.review(hands_in(EMPTY, UNMET, withdrawn=[2]), then("echo No. > /ez/out/probe-1.dispute; echo '# more' >> shop.py"))
        self.assert_kinds(review, "probe_regression", "probe_unmet")
        self.assertEqual((review["findings"][0]["probe"]["dispute"], self.log.count("review, round"), self.log.count("is started again")), ("No.", 2, 2))

    def test_code_that_replaces_a_bent_test_is_searched(self):
        author = f'if grep -q "another look" $PROMPT; then {writes(PROJECT)}{FAULTY}else echo pass > tests/test_shop.py; fi'
        self.assert_kinds(self.review(hands_in(EMPTY), author), "probe_regression")

    def test_a_fix_without_a_test_is_named(self):
        self.assertIn("without a test", self.review(hands_in(EMPTY), then(FIX))["findings"][0]["text"])
        self.assertEqual(self.log.count("review, round"), 1)

    def test_probes_that_flake_flood_hang_or_look_at_the_tree(self):
        luck, loads = self.fifo("luck", b"0\n1\n0\n1\n0\n0\n"), python("import shop") + "\n"
        review = self.review(hands_in(f"{loads}read status < {luck}; exit $status", "yes", "tail -f /dev/null", "no-such-program",
                                      loads + "test $(git rev-list --count HEAD) = 2", "test ! -e tests/test_round.py",
                                      loads + "echo no; grep -q Decimal shop.py || exit 42", *(f"exit {n}" for n in range(500))),
                             files={".ez/environment.yaml": "limits: {check_timeout: 3s}\n"})
        self.assert_merged(self.view)
        self.assertEqual(review["claims"]["refused"], 507)
        self.assertEqual((review["state"], review["probes"]["tried"], self.log.count("no finding: it is flaky")), ("partly", 8, 3), self.log)

    def test_a_probe_is_offline_and_has_no_secret(self):
        self.server.call("POST", "/v1/secrets/token", {"value": "made-up-for-the-test"})
        looks = 'echo "[$TOKEN$HTTPS_PROXY]" $(tail -n +3 /proc/net/dev | cut -d: -f1)\n'
        for network in (True, ["npm"]):
            review = self.review(hands_in(looks + EMPTY), sandbox={"network": network}, secrets=["token"])
            self.assertEqual(review["findings"][0]["probe"]["before"]["output"], "[] lo\ngot 0")

    def test_code_that_the_setup_has_copied_is_that_of_each_tree(self):
        review = self.review(hands_in("cd ~/lib; " + EMPTY), environment={"setup": "mkdir ~/lib; cp shop.py ~/lib; python3 -S shop.py", "key": ["shop.py"]})
        self.assert_kinds(review, "probe_regression")

    def test_who_needs_no_reviewer_or_has_none(self):
        self.assertIsNone(self.review("exit 1", "mkdir docs; echo more | tee README.md docs/a.svg"))
        self.assertNotIn("not reviewed", self.ez("show", self.run_id))
        self.assertEqual(self.review("", review={"probes": True}), {"state": "not_reviewed", "reason": "no reviewer is available"})
        self.assertIn("output.json", self.review(answers({"probes": 7}))["reason"])
        self.assert_merged(self.view)

    def test_a_large_change_is_read_in_parts(self):
        review = self.review(hands_in(), FAULTY + "for name in {a..k}; do seq 7000 > $name.csv; done")
        self.assertEqual((review["state"], review["unread"], self.log.count("review, round")), ("partly", ["k.csv"], 10))
        self.assertEqual(review["summary"], "It rounds.")

    def test_passing_work_outlasts_a_reviewer_or_a_fix_that_hangs(self):
        self.assertEqual(self.review("echo tail -f /dev/null | /ez/probe", timeout={"start_to_close": "20s"})["state"], "not_reviewed")
        self.assert_merged(self.view)
        self.assert_kinds(self.review(hands_in(EMPTY), then("tail -f /dev/null"), timeout={"start_to_close": "40s"}), "probe_regression")


class MoreModelsTest(PromptCase):
    def begin(self, *reviewer: tuple, **keys) -> str:
        self.commit(PROJECT)
        return self.start([shell(FAULTY), FINISH, *reviewer, ("finish", {"output": {}})], verify=VERIFY, review={"probes": True}, **keys)

    def reason(self, run: str) -> str:
        self.summary(run)
        return self.server.run(run)["tasks"][0]["evidence"]["review"]["reason"]

    def test_a_reviewer_in_a_loop_is_stopped(self):
        self.assertIn("repeats", self.reason(self.begin(*[shell("echo again")] * 40)))

    def test_the_budget_ends_only_the_review(self):
        self.assertRegex(self.reason(self.begin(*(shell(f"seq {n} 3000") for n in range(40)), top={"budget": {"cost_usd": 0.02}})), "cost|budget")

    def test_a_cancel_ends_a_probe(self):
        run = self.begin(shell("echo tail -f /dev/null | /ez/probe"))
        wait_until(lambda: len(self.provider.requests) == 3, "the reviewer", 120)
        self.server.call("POST", f"/v1/runs/{run}/cancel", {})
        self.assertEqual(self.server.wait_for_run(run)["state"], "cancelled")


if __name__ == "__main__":
    unittest.main()
