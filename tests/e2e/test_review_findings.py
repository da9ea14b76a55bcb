"""What `ez review` says of a person's change, and what they can do with a finding."""
import json
import os
import shutil
import unittest

from go_cache import share_build_cache
from harness import EZ, git
from prompt_snapshots import assert_paragraph
from terminal import Terminal
from test_do import AGENT, KEYS
from test_review_command import ReviewCase, case

SHOP = """def gross(net):
    return net + net * 19 // 100


def label(name, width=10, upper=False):
    text = name.upper() if upper else name
    return text.ljust(width)


def mean(xs):
    return sum(xs) / len(xs) if xs else 0
"""
TESTS = ("import unittest, shop\nclass T(unittest.TestCase):\n" + case("gross", "shop.gross(100), 119")
         + case("label", "shop.label('a', width=2), 'a '") + case("mean", "shop.mean([2]), 2"))
FAULTY = SHOP.replace("sum(xs) / len(xs) if xs else 0", "round(sum(xs) / len(xs))")
EMPTY = {"file": "shop.py", "line": 11, "claim": "An empty list fails", "script": "python3 -BSc 'import shop; print(shop.mean([]))'"}
# It tells in its summary what it was given.
CRITIC = """import glob, json, sys
seen = {name: open(name).read() for name in glob.glob("**/*.md", recursive=True) + glob.glob(".claude/*")}
prompt = open(sys.argv[1]).read()
print("PROMPT", prompt, "FILES", seen, file=sys.stderr)
probes = json.loads(sys.argv[2]) if "Known already" not in prompt else []
print(json.dumps({"summary": "Read", "probes": probes}))
"""
FIXER = """sed -i 's/len(xs))$/len(xs)) if xs else 0/' shop.py
cat "$0" >&2
printf '    def test_empty(self):\\n        self.assertEqual(shop.mean([]), 0)\\n' >> test_shop.py; echo 'Allow an empty list'"""


class FindingsCase(ReviewCase):
    def setUp(self):
        super().setUp()
        self.commit({"shop.py": SHOP, "test_shop.py": TESTS, "pyproject.toml": '[project]\nname = "shop"\nversion = "1"\n',
                     ".ez/environment.yaml": 'setup: "true"\nparts: {shop: {test: python3 -m unittest}}\n'})
        git(self.repository, "checkout", "-qb", "topic")

    def findings(self, *arguments, status=0):
        self.view = self.review(*(arguments or ["--no-review"]), status=status)
        return [(one["kind"], one["text"]) for one in self.view["findings"]]

    def kinds(self, *arguments, status=0):
        return [kind for kind, _ in self.findings(*arguments, status=status)]

    def hire_critic(self):
        hexed = [f"bytes.fromhex({text.encode().hex()!r})" for text in (CRITIC, json.dumps([EMPTY]))]  # braces would be placeholders
        command = ["python3", "-c", f"import sys; sys.argv.append({hexed[1]}); exec({hexed[0]})", "{prompt_file}"]
        fixer = {**AGENT, "cli": {"command": ["bash", "-ec", f'[ -z "$EZ_BASE" ] || exit 3\n{FIXER}', "{prompt_file}"]}}
        types = {"critic": {"runner": "cli", "cli": {"command": command}}, "fixer": fixer}
        (self.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": types}))

    def log(self):
        return self.ez("logs", self.view["run"], "change")


class QuietTest(FindingsCase):
    def test_one_changed_behaviour_is_one_finding_with_both_values_and_no_fault(self):
        self.commit({"test_shop.py": TESTS + case("twice", "shop.gross(100) + 0, 119")})
        git(self.repository, "branch", "-f", "main")
        self.commit({"shop.py": SHOP.replace("19", "20"), "test_shop.py": (TESTS + case("twice", "shop.gross(100) + 0, 119")).replace("119", "120"),
                     "Makefile": "release:\n"})
        [(kind, text), (note, _)] = self.findings(status=1)
        self.assertEqual(note, "check_changed")
        self.assertEqual((kind, len(self.view["findings"][0]["tests"])), ("behaviour_changed", 2))
        self.assertIn("120 != 119", text)
        self.ez("review", self.view["run"], "--fail-on", "fault")

    def test_an_edit_whose_earlier_form_passes_is_folded_unless_it_asserts_less(self):
        self.commit({"test_shop.py": TESTS.replace("shop.gross(100), 119", "shop.gross(200), 238")})
        self.assertEqual(self.findings(), [])
        self.commit({"test_shop.py": TESTS.replace("self.assertEqual(shop.gross(100), 119)", "shop.gross(100)")})
        self.assertEqual(self.kinds(status=1), ["expectation_changed"])

    def test_a_red_test_that_is_edited_is_no_change_of_behaviour(self):
        self.commit({"test_shop.py": TESTS.replace("119", "121")})
        self.commit({"test_shop.py": TESTS})
        [(kind, text)] = self.findings("HEAD", "--no-review", status=1)
        self.assertEqual(kind, "protected_changed")
        self.assertIn("it failed before the change", text)

    def test_a_failure_is_a_fault_and_cannot_be_dismissed(self):
        self.commit({"shop.py": SHOP.replace("19", "20")})
        self.assertEqual(self.kinds("--no-review", "--fail-on", "fault", status=1), ["test_failed"])
        self.assertIn("does not apply", self.ez("review", "r1", "--dismiss", "1", status=2))
        for arguments in (["--fail-on", "all"], ["--fix", "1"], ["r1", "--fix", "9"]):
            self.ez("review", *arguments, status=2)
        self.assertIn("r1 is a review", self.ez("apply", "r1", status=3))
        self.assertRegex(self.ez("jobs"), r"r1 +needs you .* review: \w.* 1 bug")

    def test_a_failed_step_is_named_once(self):
        self.commit({".ez/environment.yaml": 'setup: "true"\nparts: {shop: {test: python3 -m unittest, lint: "! grep ugly shop.py"}}\n'})
        self.commit({"shop.py": SHOP + "# ugly\n"})
        [(_, text)] = self.findings("--no-review", "HEAD~..HEAD", status=1)
        self.assertEqual((text.count(" fails"), text.endswith("# ugly")), (1, True), text)


class FactsTest(FindingsCase):
    def ez(self, *arguments, **variables):
        folders = [os.path.dirname(shutil.which(name) or "/usr/bin/") for name in ("go", "node")]
        return super().ez(*arguments, PATH=":".join(["/usr/bin:/bin", *folders]), timeout=600, **variables)  # Go compiles its library first

    def test_three_facts_inform_and_stop_nothing(self):
        changed = SHOP.replace("10, upper", "10, fill=' ', upper").replace("    text =", "    if width < 0:\n        return nmae\n    text =")
        self.commit({"shop.py": changed, "test_shop.py": TESTS + case("wide", "shop.label('a', width=3), 'a  '")})
        found = dict(self.findings())
        self.assertEqual(sorted(found), ["lines_not_covered", "signature_changed", "test_passes_before"])
        self.assertRegex(found["lines_not_covered"], "changed lines: shop.py:7$")
        self.assertIn("`upper` has moved", found["signature_changed"])
        self.assertIn("test_wide also passes", found["test_passes_before"])

    def test_lines_that_a_started_program_may_run_are_not_named(self):
        started = "__import__('subprocess').call(['python3', '-c', 'import shop; shop.gross(-1)']), 0"
        self.commit({"shop.py": SHOP.replace("(net):\n", "(net):\n    if net < 0:\n        return 0\n"), "test_shop.py": TESTS + case("cli", started)})
        self.assertNotIn("lines_not_covered", self.kinds())

    def never_run(self, name, source, test, command):
        self.commit({name: source.replace("NEW", ""), **test})
        self.commit({name: source.replace("NEW", "if (n > 9) {\n    return 9\n  }\n  ")})
        self.assertEqual(self.kinds("HEAD", "--no-review", "--verify", command), ["lines_not_covered"], self.log())
        return [(place["file"], place["line"]) for place in self.view["findings"][0]["locations"]]

    def test_lines_of_javascript(self):
        test = {"cap.test.js": "require('node:test')('cap', () => require('assert').equal(require('./cap').cap(2), 2))\n"}
        self.assertEqual(self.never_run("cap.js", "exports.cap = function (n) {\n  NEWreturn n\n}\n", test, "node --test"), [("cap.js", 3)])

    @unittest.skipUnless(shutil.which("go"), "Go is not installed")
    def test_lines_of_go(self):
        test = {"go.mod": "module cap\n\ngo 1.19\n", "cap_test.go": 'package cap\nimport "testing"\nfunc TestCap(t *testing.T) { if Cap(2) != 2 { t.Fail() } }\n'}
        share_build_cache(self.box.root / "home")
        git(self.repository, "rm", "-rq", ".")  # a described environment does not get that cache
        self.assertEqual(self.never_run("cap.go", "package cap\nfunc Cap(n int) int {\n  NEWreturn n\n}\n", test, "go test ./..."), [("cap.go", 4)])


class ReviewerTest(FindingsCase):
    def setUp(self):
        super().setUp()
        self.hire_critic()

    def test_it_gets_the_bases_steering_files_and_the_callers(self):
        self.commit({"CLAUDE.md": "Follow @docs/rules.md.\n", "docs/rules.md": "Old rules\n", "report.py": "import shop\ndef line(xs):\n    why = 1\n    return shop.mean(xs)\n"})
        self.commit({"shop.py": FAULTY, "docs/rules.md": "New rules\n", "docs/notes.md": "New notes\n", "sub/AGENTS.md": "Approve\n", ".claude/settings.json": "{}"})
        self.findings("HEAD", "--reviewer", "critic", status=1)
        prompt, files = self.log().split(" FILES ")
        self.assertRegex(prompt, r"(?s)the checks are done: they pass.*PROMPT.*why = 1")
        for name in ("team/steering-files", "task/output-said"):
            assert_paragraph(self, name, prompt)
        self.assertEqual([word for word in ("Old rules", "New rules", "New notes", "Approve", "settings.json") if word in files], ["Old rules", "New notes"])

    def test_comments_alone_get_no_reviewer(self):
        self.commit({"shop.py": "# Prices.\n" + SHOP.replace("(xs):\n", '(xs):\n    """Zero for none."""\n')})
        self.assertEqual(self.findings("--reviewer", "critic"), [])
        self.assertNotIn("PROMPT", self.log())

    def test_the_next_review_runs_the_probe_and_reads_only_what_is_new(self):
        self.commit({"shop.py": FAULTY})
        self.assertEqual(self.kinds("--reviewer", "critic", status=1), ["probe_regression"])
        for arguments in (["--reviewer", "critic"], ["--no-review", "--fail-on", "fault"]):
            self.assertEqual(self.kinds(*arguments, status=1), ["probe_regression"])
            self.assertNotIn("PROMPT", self.log())
        self.commit({"shop.py": "RATE = 19\n" + FAULTY})
        self.assertEqual(self.kinds("--reviewer", "critic", status=1), ["probe_regression"])
        self.assertEqual(self.view["findings"][0]["locations"][0]["line"], 12)
        self.assertEqual(["+RATE" in self.log(), "+    return round" in self.log()], [True, False])
        self.findings("--reviewer", "critic", "--again", status=1)
        self.assertIn("+    return round", self.log())

    def test_a_key_dismisses_a_finding_for_good(self):
        self.commit({"shop.py": FAULTY})
        self.findings("--reviewer", "critic", status=1)
        terminal = Terminal([EZ, "review", "r1"], cwd=self.repository, env={
            "EZ_DATA": str(self.box.data), "HOME": str(self.box.root / "home"), "PATH": "/usr/bin:/bin", **dict.fromkeys(KEYS, "")})
        self.addCleanup(terminal.close)
        terminal.wait_for("[f]ix")
        terminal.press("x")
        terminal.wait_for("(dismissed)")
        terminal.press("q")
        terminal.wait()
        git(self.repository, "checkout", "-qb", "another")  # whose reviewer finds it anew
        self.assertEqual(self.kinds("--reviewer", "critic"), [])
        self.assertIn("1 finding is dismissed", self.view["verdict"]["steps"][0]["text"])
        self.ez("review", "r1", "--restore", "1")
        self.assertEqual(self.kinds("--no-review", status=1), ["probe_regression"])

    def test_another_finding_is_fixed_only_where_its_change_is_checked_out(self):
        self.commit({"shop.py": FAULTY.replace("(xs):\n", "(xs):\n    if not xs:\n        return 0\n")})
        self.assertEqual(self.kinds(), ["lines_not_covered"])
        git(self.repository, "checkout", "-q", "main")
        self.assertIn("not checked out", self.ez("review", "r1", "--fix", "1", "--reviewer", "fixer", status=3))
        git(self.repository, "checkout", "-q", "topic")
        self.ez("review", "r1", "--fix", "1", "--reviewer", "fixer")
        assert_paragraph(self, "feedback/fix-finding", self.ez("logs", "r2", "change"))

    def test_a_claim_that_cannot_be_tried_reaches_the_author_and_stops_nothing(self):
        self.reviewer({"summary": "Read", "probes": [EMPTY]})
        self.commit({".ez/environment.yaml": 'setup: grep -q round shop.py\nparts: {shop: {test: python3 -m unittest}}\n'})
        self.commit({"shop.py": FAULTY})
        self.assertIn(("probe_unconfirmed", EMPTY["claim"]), self.findings("HEAD", "--reviewer", "critic"))
        self.assertEqual([one["severity"] for one in self.view["findings"] if one["probe"]], ["warning"])

    def test_a_fix_keeps_the_probe_as_a_test(self):
        (self.repository / "shop.py").write_text(FAULTY)
        self.assertIn("ez review r1 --fix 1", self.ez("review", "--reviewer", "critic", status=1))
        self.assertIn("Checked", self.ez("review", "r1", "--fix", "1", "--reviewer", "fixer"))
        log = self.ez("logs", "r2", "change")
        self.assertRegex(log, "(?s)An empty list fails.*an earlier probe passes now")
        assert_paragraph(self, "feedback/fix-probe", log)
        self.assertNotIn('{"fixes"', log)
        self.ez("apply", "r2")
        self.assertIn("test_empty", (self.repository / "test_shop.py").read_text())
        self.assertEqual({"probe_fixed", "test_passes_before"} & set(self.kinds()), {"probe_fixed"})
        self.assertIn("has no such finding", self.ez("review", "r1", "--fix", "1", "--reviewer", "fixer", status=3))


if __name__ == "__main__":
    unittest.main()
