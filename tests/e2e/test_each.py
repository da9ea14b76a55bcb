"""`ez do --each`, and many items in one job. checks/items has the variants of lists, batches and escapes."""
import json
import re
import unittest

from harness import EZ
from llm_provider import REVIEWER, SECRET, Provider
from mcp_stdio import connect
from prompt_snapshots import assert_paragraph
from terminal import Terminal
from test_apply import ApplyCase
from test_do_follow_up import AGENT

LEFT = "grep -l old mod*.py | xargs -r grep -L noqa | grep -vxFf skipped"
# What it does with an item is in that item's file. As a reviewer it finds nothing.
WORKER = f"""
import json, os, re, sys
from pathlib import Path
prompt = Path(sys.argv[1]).read_text()
if {REVIEWER!r} in prompt:
    Path("/ez/out/output.json").write_text(json.dumps({{"summary": "No fault."}}))
    sys.exit()
is_first = "You go first" in prompt
Path("/ez/artifacts/prompt").write_text(prompt)
if is_first:
    Path("/ez/out/guide.md").write_text("Say new." * (1000 if "at length" in prompt else 1))
items = json.loads(re.search(r"(?:no others|Your items): (.*)", prompt)[1])
for path in sorted(Path().glob("mod*.py")) if "with a tool" in prompt else map(Path, items):
    text = path.read_text()
    if "hopeless" in text and os.environ["EZ_RUN"] == "r1":
        path.write_text(text.replace("= 1", "= 2"))
    elif "breaks" in text:
        path.write_text("raise ValueError")
    elif "deleted" in text:
        path.unlink()
    elif "hidden" in text:
        Path("skipped").write_text(path.name + "\\n")
    else:
        path.write_text(text + "# noqa\\n" if "silenced" in text else text.replace("old", "new"))
print("Rename the values")
"""
TESTS = """import glob, runpy, unittest
class Modules(unittest.TestCase):
    def test_all_load(self):
        for path in glob.glob("mod*.py"):
            runpy.run_path(path)
    def test_that_was_red(self):
        self.fail()
"""


class EachCase(ApplyCase):
    def setUp(self):
        super().setUp()
        agent = {"runner": "cli", "cli": {"command": ["python3", "-c", WORKER, "{prompt_file}"]}}
        (self.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {"mine": agent}}))

    def modules(self, count, **kinds):
        """The first agent gets 02, 06 and 10 of twelve."""
        files = {f"mod{n:02}.py": "old = 1\n" for n in range(count)}
        files.update({f"mod{n:02}.py": f"old = 1  # {kind}\n" for kind, n in kinds.items()})
        self.commit({**files, "skipped": "none\n", "test_modules.py": TESTS})

    def each(self, *more, sentence="Rename the value", command=LEFT, status=0):
        return self.ez("do", sentence, "--each", command, *more, status=status)

    def view(self, run="r1"):
        return json.loads(self.ez("show", run, "--json"))

    def agents_run(self, run="r1"):
        return [task["id"] for task in self.view(run)["tasks"] if task["attempt"] and re.match("first|batch", task["id"])]

    def prompt_of(self, task):
        self.ez("artifacts", "r1", "--get", task + "/prompt", "--out", str(self.box.root / task))
        return (self.box.root / task).read_text()


class Items(EachCase):
    def test_a_guide_that_is_cut_is_named(self):
        self.modules(5)
        self.assertIn("batches get at most 6144 bytes", self.each(sentence="Rename it, and explain at length"))

    def test_what_is_left_is_named_and_the_rest_is_applied_and_a_retry_finishes(self):
        self.modules(12, hopeless=4)
        said = self.each()
        self.assertRegex(said, r"(?s)first agent's change.*\+new = 1.*Say new.*Items left: 9\..*The budget is \$20")
        self.assertRegex(said, r"(?s)Partly checked: 11 of 12 items are done; .*left: mod04.py \(still listed after an agent's work\)\n")
        self.assertIn("ez retry r1", said)
        self.assertEqual(self.agents_run(), ["first", "batch-1.0", "batch-1.1", "batch-2.0"])
        self.assertEqual(self.git("show", "ez/r1:mod04.py"), "old = 2  # hopeless\n")
        for task, names in {"first": ["each/list", "each/first"], "batch-1.1": ["each/batch"], "batch-1.0": ["each/still-listed"]}.items():
            for name in names:
                assert_paragraph(self, name, self.prompt_of(task))
        self.assertEqual(self.statuses(), {"r1": "ready"})
        assert_paragraph(self, "each/more-items", self.git("log", "--format=%s", "ez/r1"))
        self.ez("apply")
        self.assertEqual(self.git("log", "-1", "--format=%B"), "Rename the values\n\n")
        self.assertEqual(self.git("grep", "-l", "old", "--", "mod*"), "mod04.py\n")
        self.assertIn("Checked: 12 of 12 items are done", self.ez("retry", "r1", "--follow"))
        self.ez("apply")
        self.assertEqual(self.git("show", "--format=", "--name-only"), "mod04.py\n")

    def test_items_that_escape_are_one_question(self):
        self.modules(12, deleted=0, silenced=1, hidden=3)
        said = self.each(status=1)
        self.assertRegex(said, "(?s)deleted or emptied: mod00.py.*silences a checker: mod01.py.*changes to skipped: mod03.py.*Needs review")
        self.assertIn("needs review", self.ez("apply", status=3))
        self.ez("approve", "r1", "decide")
        self.assertIn("accepted in review", self.ez("follow", "r1"))
        self.ez("apply")

    def test_a_list_that_is_empty_or_fails_costs_nothing(self):
        self.modules(2)
        self.assertIn("the list is empty", self.each(command="true"))
        self.assertRegex(self.each(command="no-such-linter | sort", status=1), "status 127: .*no-such-linter")
        self.assertIn("more than 5000 items", self.each(command="seq 5001", status=1))
        self.assertEqual([self.agents_run(run) for run in ("r1", "r2", "r3")], [[], [], []])
        self.assertIn("one sentence", self.ez("do", "Do one", "Do two", "--each", "ls", status=2))

    def test_a_person_sees_the_first_work_before_the_others_begin(self):
        self.modules(6)
        terminal = Terminal([EZ, "do", "Rename the value", "--each", LEFT, "--no-review"], env=self.variables, cwd=self.repository)
        self.addCleanup(terminal.close)
        terminal.wait_for("Approve?")
        self.assertRegex(terminal.screen, r"(?s)\+new = 1.*Items left: 3")
        self.assertEqual(self.agents_run(), ["first"])
        terminal.press("y\r")
        terminal.wait_for("6 of 6 items are done;")

    def test_a_calling_agent_starts_a_job_that_the_first_agent_finishes_with_a_tool(self):
        self.modules(12)
        client = connect(self, self.box.data, self.repository)
        self.assertIn("Run r1 started", client.call("start", prompt="Rename the value with a tool", each=LEFT))
        self.assertIn("12 of 12 items are done", self.ez("follow", "r1"))
        self.assertEqual(self.agents_run(), ["first"])

    def test_a_batch_that_breaks_the_suite_holds_back_no_other(self):
        self.modules(12, breaks=4)
        self.assertRegex(self.each(), r"(?s)Partly checked: 11 of 12 items are done.*left: mod04.py \(the check fails with the work\)\n")

    def test_a_follow_up_goes_to_the_first_agent_and_all_is_judged_again(self):
        self.modules(12, hopeless=4)
        self.each()
        self.assertIn("Checked: 12 of 12 items are done", self.ez("do", "-c", "Try the last one again"))
        self.assertEqual(len(self.changed("r2")), 12)


class SharedPrompts(EachCase):
    def test_what_items_share_ends_at_a_cache_mark(self):
        provider = Provider([("finish", {"summary": "Nothing to do.", "outcome": "answered"})])
        self.addCleanup(provider.close)
        provider.configure(self.box.data)
        (self.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {"mine": {"runner": "llm", "models": ["scripted-1"]}}}))
        guide = "Keep every price. " * 20
        task = {"id": "item", "for_each": "${{ ['a', 'b'] }}", "agent": {"type": "mine"}, "prompt": guide + "${{ run.id }}\nChange ${{ item }}."}
        (self.box.root / "w.yaml").write_text(json.dumps({"name": "w", "tasks": [task]}))
        self.ez("run", str(self.box.root / "w.yaml"), "--follow", EZ_TEST_KEY=SECRET)
        self.assertEqual([request["messages"][0]["content"][0] for request in provider.requests],
                         [{"type": "text", "text": guide + "r1", "cache_control": {"type": "ephemeral"}}] * 2)


class Reviews(EachCase):
    def test_reformatted_files_are_folded_and_unusual_ones_come_first(self):
        self.modules(24)
        self.git("checkout", "-qb", "change")
        self.commit({**{f"mod{n:02}.py": "new = 1\n" for n in range(1, 24)}, "mod00.py": "old=1\n", "new.py": "new = 1\n"})
        files = json.loads(self.ez("review", "main..change", "--no-review", "--json"))["files"]
        self.assertEqual([(one["path"], one["group"], one["folded"]) for one in (files[0], files[-1])],
                         [("new.py", "source", False), ("mod00.py", "reformatted", True)])


class TestsAsTheJob(EachCase):
    def test_a_linter_that_objects_to_the_earlier_test_file_flags_nothing(self):
        (self.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {"mine": AGENT}}))
        self.commit({"test_shop.py": "import os\n" + (self.repository / "test_shop.py").read_text()})
        lint = "python3 -m unittest && ! grep '^import os' test_shop.py"
        self.assertIn("Checked", self.ez("do", "Tidy by: sed -i 1d test_shop.py", "--verify", lint))

    def test_earlier_tests_run_although_a_linter_comes_before_them(self):
        (self.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {"mine": AGENT}}))
        check = "! grep 'self):' test_shop.py && python3 -m unittest"
        types = "Add types by: sed -i 's/self):/self) -> None:/' test_shop.py"
        self.assertIn("Checked", self.ez("do", types, "--verify", check))
        self.assertIn("Needs review", self.ez("do", types + "; sed -i s/1/2/ shop.py test_shop.py", "--verify", check, status=1))

    def test_a_weaker_assertion_needs_a_decision_and_another_spelling_does_not(self):
        (self.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {"mine": AGENT}}))
        self.commit({"test_most.py": "import shop, unittest\nclass T(unittest.TestCase):\n    def test_most(self):\n        self.assertLessEqual(shop.TOTAL, 5)\n"})
        self.assertIn("Checked", self.ez("do", "Tidy by: sed -i 's/self.assertLessEqual.*/assert shop.TOTAL <= 5/' test_most.py"))
        said = self.ez("do", "Tidy by: sed -i s/assertLessEqual/assertTrue/ test_most.py", status=1)
        self.assertRegex(said, "(?s)test_most.* has lost or changed an assertion.*Needs review|Needs review.*test_most.* has lost or changed an assertion")


class Sentences(ApplyCase):
    def test_the_others_are_applied_when_one_is_given_up(self):
        said = self.ez("do", "One by: touch a", "Two by: echo EZ-OUTCOME: blocked; exit", status=1)
        self.assertIn("ez reject r1 change2", said)
        self.ez("reject", "r1", "change2")
        self.assertRegex(self.ez("follow", "r1", status=1), '(?s)Partly checked.*"Two by: .*" is left.*ez apply r1')
        self.assertEqual(self.statuses(), {"r1": "ready"})
        self.ez("apply")
        self.assertEqual(self.git("show", "--format=", "--name-only"), "a\n")

    def test_one_agent_may_propose_to_share_its_work(self):
        self.ez("do", "One by: cp $0 prompt")
        self.assert_told("r1", "each/propose")


if __name__ == "__main__":
    unittest.main()
