"""`ez do`, `ez review` and `ez apply` judge one change in one way. compare/judgement_test.cc has the variants."""
import collections
import json
import os
import random
import unittest

import test_review_command
from harness import git, make_repository

TEST = "python3 -m unittest"


def suite(*lines, head="import shop"):
    return f"import unittest\n{head}\nclass T(unittest.TestCase):\n" + "".join(f"    def test_{i}(self):\n        {line}\n" for i, line in enumerate(lines))


def ci(*commands, **job):
    steps = [{"run": command} for command in commands]
    return {".github/workflows/ci.yml": json.dumps({"on": ["push"], "jobs": {"test": {"runs-on": "ubuntu-latest", "steps": steps, **job}}})}


class JudgementCase(test_review_command.ReviewCase):
    def verdict(self, run):
        return json.loads(self.ez("show", run, "--json"))["verdict"]


class WholeChangeTest(JudgementCase):
    def test_a_branch_is_judged_from_its_fork_point_to_the_working_tree(self):
        git(self.repository, "checkout", "-qb", "develop")
        self.commit({"other.py": "A = 1\n"})
        git(self.repository, "checkout", "-qb", "feature")
        self.commit({"shop.py": "TOTAL = 2\n"})
        git(self.repository, "worktree", "add", "-q", "--detach", "trees/x")
        (self.repository / "notes.txt").write_text("Ask about it\n")
        view = self.review(status=1)
        self.assertEqual((view["verdict"]["outcome"], sorted(one["path"] for one in view["files"])), ("failed", ["notes.txt", "shop.py"]))

    def test_edits_in_a_submodule_are_judged(self):
        rates = make_repository(self.box.root / "rates")
        git(self.repository, "-c", "protocol.file.allow=always", "submodule", "add", "-q", str(rates), "rates")
        self.commit({"test_rates.py": suite("self.assertFalse(os.path.exists('rates/new'))", head="import os")})
        (self.repository / "rates/new").touch()
        view = self.review(status=1)
        self.assertEqual((view["verdict"]["outcome"], [one["path"] for one in view["files"]]), ("failed", ["rates"]))
        self.assertEqual(git(self.repository / "rates", "status", "--porcelain"), "?? new\n")

    def test_an_added_test_that_no_command_finds(self):
        self.commit({"more/test_shop.py": suite("self.assertEqual(shop.TOTAL, 9)")})
        self.assertRegex(self.review()["headline"], "Partly checked.* more/test_shop.py::.*test_0 did not run")

    def test_a_change_that_brings_its_variable_is_flagged_and_then_merged(self):
        self.commit(ci(TEST))
        git(self.repository, "checkout", "-qb", "wanted")
        self.commit({"shop.py": "import os\nTOTAL = int(os.environ['SHOP_TOTAL'])\n", **ci(TEST, env={"SHOP_TOTAL": "1"})})
        wanted = git(self.repository, "rev-parse", "HEAD").strip()
        git(self.repository, "checkout", "-q", "main")
        self.assertIn("that the change itself sets", self.ez("do", f"Set it by: git archive {wanted} | tar x", status=1))
        self.ez("approve", "r1", "change")
        self.assertIn("Checked", self.ez("follow", "r1"))
        self.commit({"notes.md": "More\n"})
        self.ez("apply", "r1")

    def test_apply_does_not_excuse_the_test_that_the_work_had_fixed(self):
        self.commit({"test_tax.py": suite("self.assertTrue(tax.A and rate.B)", head="import tax, rate"), "tax.py": "A = 0\n", "rate.py": "B = 1\n"})
        self.ez("do", "Fix it by: echo A = 1 > tax.py")
        self.commit({"rate.py": "B = 0\n"})
        self.assertIn("Nothing was applied", self.ez("apply", "r1", status=1))


class FewRunsTest(JudgementCase):
    def test_a_fix_costs_one_whole_suite_and_three_runs(self):
        self.commit({"test_many.py": suite(*["self.assertEqual(shop.TOTAL, 1)"] * 60)})
        self.ez("do", r"Add tax by: echo TAX = 2 >> shop.py; printf '    def test_tax(self):\n        assert shop.TAX == 2\n' >> test_shop.py")
        task = json.loads(self.ez("show", "r1", "--json"))["tasks"][1]
        ran = [(one["tree"], "selected" in one) for one in task["evidence"]["runs"] if not one.get("cached")]
        self.assertEqual(ran, [("work", False), ("protected", True), ("new_tests", True)])
        self.assertNotIn("hunks", task["evidence"])
        self.assertTrue(task["merge_check"]["cached"])

    def test_an_answer_does_not_wait_for_the_baseline(self):
        said = self.ez("do", "Tell me by: echo EZ-OUTCOME: answered; exit", "--verify", "tail -f /dev/null", EZ_BASELINE_START="1ms")
        self.assertIn("Answered", said)

    def beside(self, check, work, status):
        """The untouched tree's check ends only once the agent has begun."""
        shown = self.box.root / "shown"
        shown.mkdir()
        os.mkfifo(shown / "begun")
        return self.ez("do", f"Work by: echo > {shown}/begun; {work}", "--show", str(shown), "--verify",
                       f"test -e done.md || read -r < {shown}/begun; {check}", status=status, EZ_BASELINE_START="1ms")

    def test_the_agent_is_stopped_when_the_baseline_proves_broken(self):
        self.assertRegex(self.beside("no-such-program", "tail -f /dev/null", 1), "the agent was stopped.*no-such-program")

    def test_work_waits_for_the_baseline_and_takes_its_verdict(self):
        self.assertIn("Checked", self.ez("do", "Note it by: touch a.md", "--verify", f"{TEST}; timeout 1 tail -f /dev/null || true", EZ_BASELINE_START="1ms"))
        tasks = json.loads(self.ez("show", "r1", "--json"))["tasks"]
        self.assertEqual([one["tree"] for one in tasks[1]["evidence"]["runs"] if not one.get("cached")], ["work"])


class AgreementTest(JudgementCase):
    def generate(self, seed):
        """A project, a change of it, and the outcome that the change deserves."""
        draw = random.Random(seed)
        names = ["a", "b", "c"][:draw.randint(1, 3)]
        working = draw.choice(names)
        files, parts, stuck = {}, {}, []
        for name in names:
            parts[name] = {"folder": name, "test": TEST, "lint": "! grep -Hn DEBUG *.py"}
            files |= {f"{name}/shop.py": "TOTAL = 1\n", f"{name}/test_shop.py": suite("self.assertEqual(shop.TOTAL, 1)")}
            if draw.random() < 0.4:
                files[f"{name}/test_old.py"] = suite("self.assertEqual(1, 2)", head="")
            if name != working and draw.random() < 0.4:
                parts[name]["test"] = draw.choice(["no-such-runner", "python3 -c 'import no_such_package'", "exit 3"])
                stuck.append(name)
        touched, edit = draw.choice(names), draw.choice(["TAX = 2", "TAX = 2", "TAX = 2", "TOTAL = 2", "DEBUG = 1", "TOTAL = ("])
        fails = edit == "DEBUG = 1" or (edit.startswith("TOTAL") and touched not in stuck)
        files[".ez/environment.yaml"] = json.dumps({"setup": "true", "parts": parts})
        return files, f"{touched}/shop.py", edit, "failed" if fails else "partly_checked" if stuck else "checked"

    def outcomes(self, files, path, edit, outcome):
        status = int(outcome == "failed")
        self.commit(files)
        git(self.repository, "checkout", "-qb", "by-hand")
        self.commit({path: f"TOTAL = 1\n{edit}\n"})
        reviewed = self.review("--no-review", status=3 if outcome == "partly_checked" else status)["verdict"]["outcome"]
        git(self.repository, "checkout", "-q", "main")
        self.ez("do", f"Edit it by: printf 'TOTAL = 1\\n{edit}\\n' > {path}", "--no-review", status=status)
        # Work that has failed cannot be applied, so here the edit takes effect only with the person's next commit.
        switch = path.replace("shop.py", "switch.txt")
        self.commit({switch: "TOTAL = 1\n"})
        self.ez("do", f"Link it by: ln -sf switch.txt {path}", "--no-review")
        self.commit({switch: f"TOTAL = 1\n{edit}\n"})
        self.ez("apply", "r3", status=status)
        return reviewed, self.verdict("r2")["outcome"]

    def test_the_three_commands_agree_on_generated_changes(self):
        seen = collections.Counter()
        first = int(os.environ.get("EZ_SIM_FIRST", 5))  # it and the next two have one outcome each
        for seed in range(first, first + int(os.environ.get("EZ_AGREEING_CHANGES", 3))):
            files, path, edit, outcome = self.generate(seed)
            with self.subTest(seed=seed):
                self.assertEqual(self.outcomes(files, path, edit, outcome), (outcome, outcome))
            seen[outcome] += 1
            self.doCleanups()
            self.setUp()
        print(dict(seen))


if __name__ == "__main__":
    unittest.main()
