"""The rounds of `ez do --each`: their models, edits that break tests, a reviewer's faults, and the pull request."""
import os
import re
import unittest

from forge_case import ForgeCase
from github_stand_in import GitHub
from harness import ez, git
from prompt_snapshots import assert_paragraph
from strict_provider import Finish, Provider, Run
from test_each import EachCase

STRONG, MIDDLE = "claude-opus-5-6", "claude-sonnet-5-6"
COUNT = 27  # the first agent gets 04, 13 and 22
# Each test imports one module, and only a ValueError names its file.
TESTS = "import runpy, unittest\nclass Values(unittest.TestCase):\n" + "".join(
    f"    def test_{n}(self):\n        self.assertEqual(runpy.run_path('mod%02d.py' % {n})['value'], 1)\n" for n in range(COUNT))
PROBE = "echo 'python3 -Bc \"import mod07 as m; print(m.rate); exit(0 if m.rate == 2 else 42)\"' | /ez/probe"
RENAMER = r"""if grep -q 'Add a note' $0; then echo note > note.txt; else sed -i s/old/new/ $(grep -o 'item[0-9]\.txt' $0); fi; echo Rename the words"""


class Rounds(EachCase):
    def setUp(self):
        super().setUp()
        self.provider = Provider(self.answer)
        self.addCleanup(self.provider.close)
        self.provider.configure(self.box.data)
        self.commit({**{f"mod{n:02}.py": "old = value = 1\nrate = 2\n" for n in range(COUNT)}, "test_values.py": TESTS})
        self.mistakes, self.fix, self.given, self.prompts = {}, "true", [], []

    def answer(self, call):
        if call.role == "reviewer":
            if call.turn == 0 and "a reviewer has reproduced" not in self.prompts[-1]:
                return Run(PROBE)
            found = re.findall(r"Probe (\d+), reproduced", call.last_text) if call.turn else []
            return Finish(output={"summary": "Read.", "probes": [{"number": int(n), "file": "mod07.py", "line": 2, "claim": "The rate is wrong."} for n in found]})
        if call.turn:
            return Run(self.fix) if "ValueError" in call.last_text else Finish("Rename the value")
        self.prompts.append(call.first_text)
        if "a reviewer has reproduced" in call.first_text:
            return Run(self.fix)
        own = re.findall(r"mod\d+\.py", re.search(r"(?:no others|Your items): (.*)", call.first_text)[1])
        self.given += [(call.model, name) for name in own]
        return Run("; ".join([f"sed -i s/old/new/ {' '.join(own)}", *(self.mistakes.pop(name) for name in own if name in self.mistakes)]))

    def rename(self, *more, status=0):
        return self.ez("do", "Rename the value", "--each", "grep -l old mod*.py", "--agent", "claude", *more, status=status, ANTHROPIC_API_KEY="made-up")

    def given_to(self, model):
        return sorted(int(name[3:5]) for used, name in self.given if used == model)

    def test_only_the_files_that_break_tests_return_to_the_first_model(self):
        self.mistakes = {"mod01.py": "echo raise ValueError >> mod01.py", "mod02.py": "echo raise ValueError >> mod02.py",
                         "mod19.py": "echo value = 3 >> mod19.py"}
        said = self.rename("--no-review")
        self.assertIn(f"The other agents use {MIDDLE}, and what they leave returns to {STRONG}.", said)
        self.assertIn("Checked: 27 of 27 items are done", said)
        self.assertNotIn("3 != 1", said)
        self.assertEqual((self.given_to(STRONG), len(self.given_to(MIDDLE))), ([1, 2, 4, 13, 19, 22], 24))
        told = next(text for text in self.prompts if "edit of mod19.py" in text)
        self.assertIn("3 != 1", told)
        assert_paragraph(self, "each/left-out", told)
        self.assertNotIn("uses the whole check", "".join(self.ez("logs", "r1", task) for task in self.agents_run()))
        self.ez("apply")
        self.assertEqual(self.git("log", "-1", "--format=%B"), "Rename the value\n\n")

    def test_the_judgement_runs_only_the_earlier_tests_anew(self):
        self.mistakes = {"mod01.py": "sed -i 's/(self):/(self) -> None:/' test_values.py"}
        self.rename("--no-review")
        log = self.ez("logs", "r1", "review")
        self.assertEqual((re.findall(r"verify on the tree `(\w+)`", log), log.count("verdict reused")), (["protected"], 2), log)

    def test_a_batch_that_cannot_be_split_goes_back_to_its_agent(self):
        self.mistakes, self.fix = {"mod01.py": "echo raise ValueError >> mod01.py; echo A = 1 > settings.py"}, "sed -i /raise/d mod01.py"
        self.assertIn("Checked: 27 of 27 items are done", self.rename("--no-review"))
        self.assertEqual(len(self.given), COUNT)

    def test_an_account_without_the_middle_model_finishes_with_the_first(self):
        self.provider.models = {STRONG: self.provider.models[STRONG]}
        self.assertIn("Checked: 27 of 27 items are done", self.rename("--no-review"))

    def test_a_reproduced_fault_is_fixed(self):
        self.mistakes, self.fix = {"mod07.py": "sed -i s/2/20/ mod07.py"}, "sed -i s/20/2/ mod07.py"
        self.assertIn("27 of 27 items are done", self.rename())
        assert_paragraph(self, "each/fix", self.prompts[-1].replace("\n\n\n", "\n\n"))  # a cache mark splits it
        self.assertIn("The rate is wrong.", self.prompts[-1])
        self.ez("apply")
        self.assertEqual(self.git("show", "HEAD:mod07.py"), "new = value = 1\nrate = 2\n")

    def test_a_fault_that_outlasts_its_fix_needs_a_decision(self):
        self.mistakes, self.fix = {"mod07.py": "sed -i s/2/20/ mod07.py"}, "sed -i s/20/21/ mod07.py"
        self.assertRegex(self.rename(status=1), "(?s)The rate is wrong.*Needs review")
        self.assertIn("rate = 21", self.git("show", "ez/r1:mod07.py"))
        self.assertIn("needs review", self.ez("apply", status=3))


class PullRequest(ForgeCase):
    more_types = {"renamer": ["bash", "-ec", RENAMER, "{prompt_file}"]}

    def rename(self, *more):
        forge = self.stand_in(GitHub)
        for number in range(5):
            (forge.clone / f"item{number}.txt").write_text("old\n")
        git(forge.clone, "add", "-A")
        git(forge.clone, "commit", "-qm", "Add items")
        git(forge.clone, "push", "-q", os.fspath(forge.bare), "HEAD")
        git(forge.clone, "update-ref", "refs/remotes/origin/main", "HEAD")
        self.up(forge)
        done = ez("do", "Rename the word", "--each", "grep -l old item*", "--verify", "test -s item0.txt", "--agent", "renamer", "--no-review", *more,
                  data=self.box.data, cwd=forge.clone)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return forge

    def assert_revision_lands(self):
        self.reaches("pr-review-1", "signal")
        [request] = self.forge.requests
        known = len(self.answers(request))
        self.forge.say(request, "ada", "/ez fix Add a note")
        self.assertIn("changed in", self.until(lambda: self.answers(request)[known:])[0])
        self.assertEqual(self.published(request, "note.txt") + self.published(request, "item1.txt"), ["note", "new"])
        self.assertEqual(set(self.until(lambda: self.forge.statuses_of(self.forge.tip(request.branch))).values()), {True})
        request.state = "merged"
        self.succeeds()
        self.assertRegex(self.server.run(self.run_id)["verdict"]["headline"], "^Checked: 5 of 5 items are done")

    def test_a_pull_request_that_is_opened_later_takes_revisions(self):
        self.rename()
        self.ez("pr", "r1")
        self.run_id = "r2"
        self.assert_revision_lands()

    def test_all_items_are_one_pull_request(self):
        forge = self.rename("--pr")
        [request] = forge.requests
        self.assertEqual(request.title, "Rename the word")
        self.assertIn("5 of 5 items are done", request.body)
        self.assertEqual(git(forge.bare, "diff", "HEAD", request.branch).count("+new"), 5)
        self.assertNotIn("pr-check-1", [task["id"] for task in self.server.call("GET", "/v1/runs/r1")["tasks"]])


if __name__ == "__main__":
    unittest.main()
