"""A goal on a starter as a plan of jobs: the real commands, the built-in agent and the strict provider."""
import json
import os
import re
import subprocess
import unittest

from harness import EZ, Sandbox, Server, git, make_repository, wait_until
from prompt_snapshots import assert_paragraph
from strict_provider import Finish, Provider, Run, Use
from test_goal_test_files import FIXTURE, SUITE, WORDS, A, B, cases, writes

DESCRIPTION = "# Words\r\n\r\n## 1. First\r\n\r\n1. The file R1 says yes.\r\n2. The file R2 says yes,\r\n   and no more.\r\n\r\n## Second\r\n\r\n* The file R3 says yes.\r\n"
CHANGE = "From now on the file R1 says maybe."
OWNERS = "tests/test_owner.py"
# Every run of the suite leaves a line, once the starter is a product.
COUNTER = ("import os\nimport unittest\n\n\nclass Count(unittest.TestCase):\n    def test_count(self):\n        with open(%r, 'w') as pipe:\n"
           "            print('' if os.path.exists('.ez/starter.yaml') else 'suite', file=pipe)\n")
STARTER = {".ez/starter.yaml": "stack: Plain files\ntest_file: python3 -B -m unittest {file}\n", "DESIGN.md": "# Design\n", "tests/__init__.py": "", WORDS: FIXTURE,
           ".ez/environment.yaml": json.dumps({"parts": {"app": {"test": SUITE}}})}
DONE = Finish("Done.")


def job(name, test, **more):
    return "add_job", {"id": name, "title": f"Do {name}", "test": test, **more}


def plan(*edits):
    return [Use(list(edits)), Finish("The plan.")]


def first_plan(*jobs):
    return [Use([("use_starter", {"name": "here"})]), *plan(*jobs)]


def builds(test, **words):
    return [Run(writes({test: cases(**words), **words})), DONE]


def examples(**words):
    """Writes each into the file that the prompt names for it."""
    def write(call):
        files = re.findall(r"Examples in (\S+):\n(.*?)(?=\n\n|\Z)", call.first_text, re.S)
        return Run(writes({path: cases(**{name: word for name, word in words.items() if f"{name}:" in text}) for path, text in files}) + "ls tests")
    return write


def says(**output):
    return Finish("Judged.", output)


def faults(*names):
    return says(faults=[{"requirement": name, "why": "It says something else."} for name in names])


ONE_JOB = first_plan(job("a", A, sections=["First"]))
AGREES = [examples(R1="yes", R2="yes", R3="yes"), says()]
CHANGE_PLAN = plan(("change_requirement", {"id": "R1", "text": "The file R1 says maybe."}), job("maybe", A, takes=["R1"]))


class JobsCase(unittest.TestCase):
    def setUp(self):
        self.box = Sandbox()
        self.addCleanup(self.box.close)
        shown = self.box.root / "shown"
        shown.mkdir()
        os.mkfifo(shown / "runs")
        self.pipe = os.open(shown / "runs", os.O_RDWR | os.O_NONBLOCK)
        self.addCleanup(os.close, self.pipe)
        self.repository = make_repository(self.box.root / "product")
        self.commit({**STARTER, "tests/test_count.py": COUNTER % str(shown / "runs")})
        self.seats, self.turns, self.calls = {}, {}, []
        self.provider = self.enterContext(Provider(self.answer))
        self.box.data.mkdir()
        self.provider.configure(self.box.data)
        self.server = Server(self.box.data, agents=4, wrapper=["env", "ANTHROPIC_API_KEY=none"], extra=["--agent-types", "exec,claude", "--show", str(shown)]).start()
        self.addCleanup(self.server.stop)
        wait_until(lambda: "claude" in str(self.server.call("GET", "/v1/agents")), "the worker")

    def commit(self, files):
        subprocess.run(["bash", "-ec", writes(files)], cwd=self.repository, check=True)
        git(self.repository, "add", "-A")
        git(self.repository, "commit", "-qm", "By a person")

    def answer(self, call):
        """A seat has a list of conversations, each of which repeats its last turn."""
        self.calls.append(call)
        if call.conversation not in self.turns:
            name = re.search(r"Your job: Do (\w+)", call.first_text)
            left = self.seats.get(call.role if call.role != "author" else name[1] if name else "fix")
            self.turns[call.conversation] = left.pop(0) if left else [Use([("finish", {"summary": "Not in the script.", "outcome": "blocked"})])]
        move = self.turns[call.conversation][:call.turn + 1][-1]
        return move(call) if callable(move) else move

    def ez(self, *arguments, status=0, typed="", **seats):
        if seats:
            self.seats, self.calls = seats, []
        done = subprocess.run([EZ, *arguments, "--data", self.box.data], cwd=self.repository, input=typed, text=True, capture_output=True, timeout=600)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def goal(self, text=DESCRIPTION, **more):
        return self.ez("goal", text, "--agent", "claude", "--plain", typed="y\n", **more)

    def suites(self):
        os.write(self.pipe, b"\n")
        return len(os.read(self.pipe, 65536).split())

    def heard(self, role):
        return "\n".join(call.last_text for call in self.calls if call.role == role)

    def new_conversations(self):
        return [call.role for call in self.calls if len(call.body["messages"]) == 1]

    def merged(self, path, run="r1"):
        return git(self.repository, "show", f"ez/{run}:{path}")

    def assert_told(self, role, *names):
        for name in names:
            assert_paragraph(self, f"goal/{name}", self.heard(role))


class NewProductTest(JobsCase):
    def test_a_small_product_is_one_conversation_one_check_and_a_judge(self):
        shown = self.goal(lead=[ONE_JOB], a=[builds(A, R1="yes", R2="yes")], judge=[AGREES])
        self.assertRegex(shown, r"(?s)R1: The file R1 says yes\.\n.*R2: The file R2 says yes,\n +and no more\..*meanwhile: ez preview r1.*The goal is met.*pass for 2 of 2")
        self.assertEqual(self.new_conversations(), ["lead", "judge"])
        self.assertEqual(self.suites(), 2)  # the starter's commit, and the work
        self.assertNotIn("test_a.py", self.calls[-1].last_text)
        self.assertEqual(self.merged(".ez/requirements.md").count("Independent example: passes"), 2)
        self.assert_told("author", "job-fork", "job")
        self.assert_told("judge", "judge", "judge-pages")

    def test_a_misreading_that_the_authors_test_shares_goes_back_to_that_author_and_stays_as_a_test(self):
        shown = self.goal(lead=[first_plan(job("a", A, sections=["1. First"]), job("b", B, sections=["Second"]))],
                          a=[builds(A, R1="yes", R2="yes")], b=[builds(B, R3="YES")], fix=[builds(B, R3="yes")],
                          judge=[[*AGREES, faults("R3")], [says(asked=[{"file": B, "quote": "The file R3 says yes."}])]])
        self.assertRegex(shown, rf"(?s)An example of R3 failed.*Behaviour changed in 1 of the tests in {B}.*pass for 3 of 3")
        self.assertEqual((self.merged("R3"), self.merged("tests/test_examples3.py")), ("yes", cases(R3="yes")))
        self.assertEqual(self.new_conversations(), ["lead", "judge"])
        fix = json.dumps([call for call in self.calls if call.role == "author"][-1].body)
        self.assertEqual(re.findall(r"Your job: Do (\w+)", fix), ["b"])
        self.assertEqual([entry.departure for entry in self.provider.bill if entry.departure], [])  # every fork can read the cache
        self.assertRegex(self.ez("logs", "r1", "a") + self.ez("logs", "r1", "b"), "landing (a, b|b, a)")
        self.assert_told("author", "job-beside", "job-fix")
        self.assert_told("judge", "judge-failing", "judge-again", "judge-edits")

    def test_a_job_that_begins_after_a_retry_still_continues_the_planners_conversation(self):
        def cancels(_call):
            self.ez("cancel", "r1")
            return DONE
        self.goal(status=1, lead=[first_plan(job("a", A, sections=["First"]), job("b", B, sections=["Second"], dependencies=["a"]))], a=[[cancels]])
        self.turns = {number: builds(A, R1="yes", R2="yes")[:1] + builds(A, R1="yes", R2="yes") for number in self.turns}
        self.ez("retry", "r1", "--follow", a=[builds(A, R1="yes", R2="yes")], b=[builds(B, R3="yes")], judge=[AGREES])
        self.assertEqual(self.new_conversations(), ["judge"])

    def test_examples_that_pass_after_the_fix_cost_no_call(self):
        slip = [Run(writes({A: cases(R1="yes", R2="yes").replace("word('R2')", "word('R2').lower()"), "R1": "yes", "R2": "YES"})), DONE]
        self.goal(lead=[ONE_JOB], a=[slip], judge=[[AGREES[0], faults("R2")]], fix=[[Run("echo yes > R2; rm tests/test_examples1.py"), DONE]])
        self.assertEqual(self.calls[-1].role, "author")
        self.assertEqual(self.merged("tests/test_examples1.py"), cases(R1="yes", R2="yes"))

    def test_no_failing_example_is_lost_and_none_is_emptied(self):
        path = "tests/test_examples1.py"
        self.goal(lead=[ONE_JOB], a=[builds(A, R1="yes", R2="yes")],
                  judge=[[Run(writes({path: cases(R1="yes", R2="yes", More="yes")})), says(),
                          Run(f"sed -i s/test_more/test_r2_more/ {path}"), faults("R2")], [says()]],
                  fix=[[Run(f"echo yes > More; echo '# R2' > {path}"), DONE, Run(writes({path: cases(R2="yes")})), DONE]])
        self.assertIn("has to keep a test of R2", self.heard("author"))
        self.assertRegex(self.heard("judge"), r"(?s)names none of your requirements.*Edits of earlier tests.*- +def test_r2_more")

    def test_a_judge_that_opens_no_page_leaves_the_goal_partly_checked(self):
        self.commit({".ez/environment.yaml": json.dumps({"parts": {"app": {"test": SUITE}}, "product": {"run": "python3 -m http.server -b 127.0.0.1 -d /none $PORT"}})})
        shown = self.goal(lead=[ONE_JOB], a=[builds(A, R1="yes", R2="yes")], judge=[AGREES])
        self.assertRegex(shown, "(?s)its judge opened no page.*Partly checked")

    def test_only_the_judge_withdraws_an_example(self):
        objects = [Run(writes({"tests/test_examples1.py": cases(R1="yes", R2="yes")})), Finish("Nobody asked for capitals.")]
        shown = self.goal(status=1, lead=[ONE_JOB], a=[builds(A, R1="yes", R2="yes")], fix=[objects, objects],
                          judge=[[examples(R1="yes", R2="YES"), faults("R2")], [faults("R2")], [faults("R2")]])
        self.assertRegex(shown, "The goal is not met.*not R2")
        self.assertIn("Nobody asked for capitals.", self.heard("judge"))
        shown = self.ez("retry", "r1", "--follow", lead=[plan(job("again", A, takes=["R2"]))], again=[[DONE]], judge=[AGREES])
        self.assertRegex(shown, "(?s)The goal is met.*corrected its example of R2")

    def test_met_needs_a_test_and_an_example_of_each_requirement(self):
        shown = self.goal(status=1, lead=[ONE_JOB], a=[builds(A, R1="yes") + builds(A, R1="yes", R2="yes")], judge=[[examples(R1="yes"), says()]])
        self.assertIn("no tests of R2", self.heard("author"))
        self.assertIn("The goal is not met: no judge has given an example of R2", shown)
        shown = self.ez("retry", "r1", "--follow", judge=[[says(impossible=[{"requirement": "R2", "why": "It is a matter of taste."}])]])
        self.assertRegex(shown, "(?s)a matter of taste.*Partly checked.*no independent example can show R2")

    def test_an_example_without_an_assertion_counts_for_nothing(self):
        def idle(call):
            path = re.search(r"Examples in (\S+):", call.first_text)[1]
            return Run(writes({path: cases(R1="yes") + "\n    def test_r2_allows_it(self):\n        print(open('R2').read())\n"}) + "ls tests")
        shown = self.goal(status=1, lead=[ONE_JOB], a=[builds(A, R1="yes", R2="yes")], judge=[[idle, says()]])
        self.assertRegex(self.heard("judge"), "the examples of R2 in .* have no assertion")
        self.assertIn("The goal is not met: no judge has given an example of R2", shown)

    def test_an_example_that_passes_without_the_work_counts_only_if_its_requirement_held_before(self):
        def trivial(call):
            path = re.search(r"Examples in (\S+):", call.first_text)[1]
            return Run(writes({path: cases(R1="yes") + "\n    def test_r2_allows_it(self):\n        self.assertTrue(open(__file__).read())\n"}) + "ls tests")
        shown = self.goal(status=1, lead=[ONE_JOB], a=[builds(A, R1="yes", R2="yes")], judge=[[trivial, says()]])
        self.assertRegex(self.heard("judge"), "the examples of R2 in .* also pass without the work")
        self.assertIn("The goal is not met: no judge has given an example of R2", shown)
        shown = self.ez("retry", "r1", "--follow", judge=[[says(kept=[{"requirement": "R2", "why": "Files could always be read."}])]])
        self.assertRegex(shown, "(?s)The goal is met.*R2 held before the work, as its judge says: Files could")

    def test_only_the_first_ending_has_the_commands_that_make_secrets(self):
        self.commit({".ez/environment.yaml": json.dumps({"parts": {"app": {"test": SUITE}}, "product": {"run": "python3 -m http.server $PORT"}})})
        readme = Run(writes({"README.md": "## Put it online\n```sh\nmake secrets\n```\n## Update it\n```sh\ngit pull\n```\n"}))
        shown = self.goal(lead=[ONE_JOB], a=[[readme, *builds(A, R1="yes", R2="yes")]], judge=[AGREES])
        self.assertRegex(shown, "To put it online.*\n +make secrets\n$")
        self.ez("goal", "change", "r1", CHANGE, "--yes", lead=[CHANGE_PLAN], maybe=[builds(A, R1="maybe", R2="yes")],
                judge=[[examples(R1="maybe"), says(asked=[{"file": A, "quote": CHANGE}])]])
        shown = self.ez("follow", "r2")
        self.assertRegex(shown, "To update it.*\n +git pull\n")
        self.assertNotIn("make secrets", shown)


class LaterChangeTest(JobsCase):
    def setUp(self):
        super().setUp()
        self.goal(lead=[ONE_JOB], a=[builds(A, R1="yes", R2="yes")], judge=[AGREES])
        self.suites()

    def test_it_takes_two_conversations_and_one_suite(self):
        reports = Run("echo A fixture is slow. > /ez/out/findings.txt")
        self.ez("goal", "change", "r1", CHANGE, "--yes", lead=[CHANGE_PLAN], maybe=[[reports, *builds(A, R1="maybe", R2="yes")]],
                judge=[[examples(R1="maybe"), says(asked=[{"file": A, "quote": "Tests may change at will."}]), says(asked=[{"file": A, "quote": CHANGE}])]])
        self.assertIn(f'{A}, as asked: "{CHANGE}"', self.ez("follow", "r2"))
        self.assertEqual((self.new_conversations(), self.suites()), (["lead", "judge"], 1))
        self.assertIn("> The file R1 says maybe.", self.merged(".ez/requirements.md", "r2"))
        for text in (self.heard("judge"), self.ez("follow", "r2")):
            self.assertIn("Job maybe reports: A fixture is slow.", text)
        self.assert_told("lead", "lead")
        self.assert_told("author", "job-change")

    def test_after_a_squash_a_weakened_test_is_restored(self):
        git(self.repository, "merge", "-q", "--squash", "ez/r1")
        git(self.repository, "commit", "-qm", "The product")
        self.goal(CHANGE, lead=[CHANGE_PLAN], maybe=[builds(A, R1="maybe", R2="no")], fix=[builds(A, R1="maybe", R2="yes")],
                  judge=[[examples(R1="maybe"), says(weakened=[{"file": A, "why": "R2 is still wanted."}])], [says(asked=[{"file": A, "quote": CHANGE}])]])
        self.assertEqual([self.merged(name, "r2") for name in ("R1", "R2")], ["maybe", "yes"])
        self.assertEqual(self.new_conversations(), ["lead", "judge"])
        self.assert_told("author", "job-restore")

    def test_an_objection_stands_in_the_record_until_the_owner_waives(self):
        objects = says(weakened=[{"file": A, "why": "R2 is still wanted."}])
        self.ez("goal", "change", "r1", CHANGE, "--yes", lead=[CHANGE_PLAN], maybe=[builds(A, R1="maybe", R2="no")], fix=[[DONE], [DONE]],
                judge=[[examples(R1="maybe"), objects], [objects], [objects]])
        self.assertIn("the judge objects", self.ez("follow", "r2", status=1))
        self.assertNotIn("example: passes", self.merged(".ez/requirements.md", "r2"))
        self.ez("goal", "waive", "r2", "R2", "Let it go.")
        self.assertIn("overrules the judge's objection", self.ez("follow", "r3"))

    def test_a_change_needs_a_requirement_and_is_not_held_up_by_an_old_failure(self):
        git(self.repository, "merge", "-q", "ez/r1")
        self.commit({OWNERS: cases(Mine="never")})
        shown = self.goal("The file R3 says yes.", judge=[AGREES], b=[builds(B, R3="yes")],
                          lead=[plan(job("idle", B)) + plan(("drop_task", {"id": "idle", "reason": "Empty."}), job("b", B, requirements=["The file R3 says yes."]))])
        self.assertIn("give add_job `requirements`", self.heard("lead"))
        self.assertIn("test_mine_says_it", shown)

    def test_a_job_can_take_a_suite_that_fails(self):
        git(self.repository, "merge", "-q", "ez/r1")
        self.commit({OWNERS: cases(Mine="yes")})
        self.goal("Make my test pass.", lead=[plan(job("b", B, takes=["suite"]))], b=[[DONE, Run("echo yes > Mine"), DONE]])
        self.assertEqual(self.merged("Mine", "r2"), "yes\n")

    def test_no_job_edits_the_owners_tests_or_skips_one(self):
        git(self.repository, "merge", "-q", "ez/r1")
        own = "\n    def test_mine(self):\n        self.assertEqual(word('R1'), %r)\n"
        changed = {"R1": "maybe", A: cases(R1="maybe", R2="yes")}
        for ours, theirs, words in (
                ({"note": ""}, {A: changed[A].replace("    def test_r2", "    @unittest.skip('later')\n    def test_r2")}, "skip"),
                ({OWNERS: cases(Mine="")}, {OWNERS: cases(Mine="x"), "Mine": "x"}, f"protected files: {OWNERS}"),
                ({A: cases(R1="yes", R2="yes") + own % "yes"}, {A: changed[A] + own % "maybe"}, f"protected files: {A}")):
            self.commit(ours)
            self.ez("goal", CHANGE, "--anew", "--agent", "claude", "--plain", typed="y\n", status=1, maybe=[[Run(writes(changed | theirs)), DONE]],
                    lead=[CHANGE_PLAN, plan(("set_aside", {"id": "R1", "reason": "A test stands in the way."}))])
            self.assertIn(words, self.heard("author"))

    def test_a_job_has_to_pass_a_check_that_the_owner_adds(self):
        git(self.repository, "merge", "-q", "ez/r1")
        self.commit({".ez/requirements.md": self.merged(".ez/requirements.md") + "\n## M1\n\nThere is a motto.\n\n```sh\ngrep -q hello motto\n```\n"})
        self.goal("The file R3 says yes.", lead=[plan(job("b", B, takes=["M1"], requirements=["The file R3 says yes."]))], judge=[AGREES],
                  b=[[*builds(B, R3="yes"), Run("echo hello > motto"), DONE]])
        self.assertEqual(self.merged("motto", "r2"), "hello\n")
        self.assert_told("author", "job-protected")


if __name__ == "__main__":
    unittest.main()
