"""An agent without the source explores a goal's product, which serves the files of site/."""
import json
import struct
import unittest

from acceptance_case import AcceptanceCase
from exploration_case import FINDS_NOTHING, explores
from goal_case import SHOWS_PROMPT, GoalCase, plans, requirement, task
from goal_models import shell
from prompt_snapshots import assert_paragraph
from scripted_agents import writes

SERVER = """import http.server, os
class Files(http.server.SimpleHTTPRequestHandler):
    def list_directory(self, path):
        self.send_error(404)
os.chdir("site")
http.server.ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Files).serve_forever()
"""
WORDS = "Files that say yes"
B_FAILS = {"journey": "B after A", "quote": WORDS, "expected": "The file B says yes too."}
PLAN = [requirement("A", test="tests/test_a.py", how="Hidden hint."), task("a", "A")]


def says_yes(name):
    return f"assert.equal(await (await fetch('/{name}')).text(), 'yes\\n');"


def source_of_test(name, file):
    return (f"import pathlib\nimport unittest\n\n\nclass Test(unittest.TestCase):\n    def test_{name}_says_yes(self):\n"
            f"        self.assertEqual([one.read_text() for one in pathlib.Path('site').glob('{file}')], ['yes\\n'])\n")


def writes_test(path, name, file):
    return writes({path: source_of_test(name, file), "/ez/out/tests.json": json.dumps({"command": "python3 -m unittest {file}"})}) + "\n"


FILES = {".ez/environment.yaml": "product: {run: python3 server.py}\nenv: {PLAN: pro}\n", "server.py": SERVER, "site/O": "yes\n", ".gitignore": "__pycache__\n",
         "tests/test_o.py": source_of_test("o", "O"), "Makefile": "test:\n\tpython3 -m unittest discover -s tests\n", "DESIGN.md": "Hidden design.\n"}


class ExplorationCase(GoalCase):
    commit = AcceptanceCase.commit

    def setUp(self):
        super().setUp()
        self.commit(FILES)
        self.agents(plan_1=plans(*PLAN), tests_1=writes_test("tests/test_a.py", "a", "A"), a="echo yes > site/A",
                    explore_1=explores({"B after A": says_yes("B")}, [B_FAILS]), tests_2=writes_test("tests/test_journeys1.py", "found_1", "B"))

    def steps(self, role):
        return [one["id"] for one in self.goal()["tasks"] if one["role"] == role]

    def log(self, name):
        return self.ez("logs", self.run_id, name).replace("\n~\n", "\n\n")

    def go_on(self, route, **body):
        self.run_id = self.server.call("POST", f"/v1/runs/{self.run_id}/{route}", body)["run"]


class ExplorationTest(ExplorationCase):
    def test_only_a_reproduced_failure_becomes_a_task_and_a_test(self):
        files = "(await import('node:fs'))"
        journeys = {"no files": f"{says_yes('A')}\nfor (const path of ['/workspace', '/git']) assert.ok(!{files}.existsSync(path));\n"
                                f"{files}.writeFileSync('/tmp/left', '');",
                    "B after A": says_yes("A") + "\n" + says_yes("B"), "misspelt": "await fetsh('/A');", "without the product": "assert.equal(1, 2);",
                    "only in company": f"{says_yes('A')}\nassert.ok(!{files}.existsSync('/tmp/left'));", "invented": says_yes("C")}
        claims = [{**B_FAILS, "journey": name, "quote": "There is a file C" if name == "invented" else WORDS} for name in journeys]
        self.agents(explore_1=SHOWS_PROMPT + 'test -z "$(ls -A /workspace)"\ntest ! -e /git\n' + explores(journeys, claims),
                    fix_found_1=SHOWS_PROMPT + "echo yes > site/B")
        self.start()
        found = self.end()["exploration"]
        self.assertEqual([one["result"] for one in found["rounds"][0]["journeys"]], ["holds", "reproduced", "broken", "broken", "not_reproduced", "fails"])
        self.assertEqual([(one["requirement"], one["state"]) for one in found["failures"]], [("found-1", "fixed")])
        self.assertEqual((self.states(), self.steps("plan"), len(found["rounds"])), ({"A": "holds", "found-1": "holds"}, ["plan-1"], 1))
        self.assertIn("test_found_1", self.merged("tests/test_journeys1.py"))
        self.assertIn("1 held, 1 showed a fault, 4 proved nothing", self.ez("follow", self.run_id))
        told = self.log("explore-1")
        self.assertNotRegex(told, "Hidden|test_a|server.py")
        for name in ("explorer", "explorer-no-browser", "fix-findings"):
            assert_paragraph(self, "goal/" + name, told)
        assert_paragraph(self, "goal/journeys", self.log("fix-found-1"))

    def test_journeys_have_the_settings_and_may_print_half_a_character(self):
        self.agents(explore_1=explores({"half": r"console.log('\ud83d');", "settings": says_yes("A") + "\nassert.equal(process.env.PLAN, 'pro');"}))
        self.start()
        self.assertEqual([one["result"] for one in self.end()["exploration"]["rounds"][0]["journeys"]], ["looked", "holds"])

    def test_the_planner_has_to_answer_a_gap(self):
        self.agents(explore_1=explores({"A": says_yes("A")}, gaps=[{"quote": WORDS, "missing": "There is only one file."}]), plan_2=SHOWS_PROMPT + plans(),
                    plan_3=plans({"edit": "answer_gap", "id": "gap-1", "reason": "O is the second."}))
        self.start()
        self.assertEqual(self.end()["exploration"]["gaps"][0]["answer"], "O is the second.")
        self.assertIn("there is no answer to gap-1", self.tasks()["plan-2"]["error"]["message"])
        self.assertIn(f'No requirement covers "{WORDS}": O is the second.', self.ez("follow", self.run_id))
        assert_paragraph(self, "goal/gaps", self.log("plan-2"))

    def test_an_exploration_that_tried_nothing_is_no_pass(self):
        self.agents(explore_1=explores({"misspelt": "await fetsh('/A');"}))
        self.start()
        goal = self.end()
        self.assertEqual((goal["exploration"]["rounds"][0]["result"], goal["verdict"]["outcome"]), ("not_run", "partly_checked"))
        self.assertIn("The exploration could not run: no journey has asserted anything", self.ez("follow", self.run_id))


class LongExplorationTest(ExplorationCase):
    def test_a_test_that_misses_the_fault_does_not_meet_the_goal(self):
        self.agents(tests_2=writes_test("tests/test_journeys1.py", "found_1", "X"), fix_found_1="echo yes > site/X",
                    tests_3=writes_test("tests/test_journeys1.py", "found_1", "Y"), fix_found_1_2="echo yes > site/Y",
                    tests_4=writes_test("tests/test_journeys1.py", "found_1", "B"), fix_found_1_3="echo yes > site/B")
        self.start()
        self.assertEqual(self.end("failed")["run"]["goal"]["shortfall"], "the journey of found-1 failed when it was last replayed")
        self.assertEqual(self.steps("work"), ["a", "fix-found-1", "fix-found-1-2"])
        self.go_on("retry")
        self.assertEqual(self.end()["exploration"]["failures"][0]["state"], "fixed")

    def test_an_arbiter_drops_a_mistaken_finding(self):
        ruling = writes({"/ez/out/ruling.json": json.dumps({"decision": "unfounded", "reason": "Nobody asked for B."})})
        self.agents(fix_found_1="echo 'found-1: B is not asked for.' > /ez/out/dispute.txt", dispute_1=SHOWS_PROMPT + ruling, tests_3="rm -f tests/test_journeys1.py")
        self.start()
        self.assertEqual(self.end()["exploration"]["failures"][0]["state"], "overruled")
        self.assertEqual((self.states(), self.steps("plan")), ({"A": "holds", "found-1": "dropped"}, ["plan-1"]))
        assert_paragraph(self, "goal/unfounded", self.log("dispute-1"))

    def test_milestones_a_stop_and_a_change(self):
        self.agents(plan_1=plans(*({"edit": "add_milestone", "id": name, "title": name} for name in ("m1", "m2")), {**PLAN[0], "milestone": "m1"}, PLAN[1],
                                 requirement("B", milestone="m2", check="grep -qx yes site/B")),
                    plan_2=plans(task("b", "B")), b="echo yes > site/B", explore_1=SHOWS_PROMPT + self.until("first") + FINDS_NOTHING,
                    explore_2=self.until("second") + FINDS_NOTHING)
        self.start()
        self.wait_for("b", "succeeded")
        self.release("first")
        self.wait_for("explore-2", "running")
        self.assertIn("## Still to come\n\n- B:", self.log("explore-1"))
        self.ez("cancel", self.run_id)
        self.assertIn("the product is not explored yet", self.end("cancelled")["run"]["goal"]["shortfall"])
        self.release("second")
        self.go_on("retry")
        self.assertEqual([(one["milestones"], one["result"]) for one in self.end()["exploration"]["rounds"]], [(["m1"], "explored"), (["m2"], "explored")])
        self.assertEqual(self.steps("plan"), ["plan-1", "plan-2"])
        for name, more in (("C", [{"edit": "drop_requirement", "id": "B", "reason": "As asked."}]), ("D", [])):
            self.agents(plan_1=plans(*more, requirement(name, check=f"grep -qx yes site/{name}"), task("c", name)), c=f"echo yes > site/{name}")
            self.go_on("goal/changes", text=f"Have {name}, and no B.", yes=True)
            self.assertEqual(len(self.end()["exploration"]["rounds"]), 1)
        self.assertRegex(self.log("explore-1"), r"(?s)Have C, and no B.*Have D, and no B.*## Not wanted\n\n- The file B says yes")


class BrowserExplorationTest(AcceptanceCase):
    def test_journeys_with_pictures_in_one_call(self):
        self.commit({**FILES, "site/index.html": '<h1 style="width: 900px">Files</h1><a href="/more.html">More</a>', "site/more.html": "<p>One</p><p>Two</p>"})
        journeys = {"on a phone": "await phone(page);\nawait home();\nawait picture(page);\nawait expect(page.getByRole('link')).toBeVisible();",
                    "ambiguous": "await page.goto('/more.html');\nawait expect(page.locator('p')).toBeVisible();",
                    "B after A": "const other = await newPage();\nexpect((await other.request.get('/B')).status()).toBe(200);"}
        tries = {"helpers": "const home = () => page.goto('/');", "journeys": [{"name": name, "script": script} for name, script in journeys.items()]}
        done = [("finish", {"summary": "Done."})]
        self.play({"tests": [[shell(writes_test("tests/test_a.py", "a", "A"))], done], "a": [[shell("echo yes > site/A")], done],
                   "explore": [[("run_journeys", tries)], *([("finish", {"output": {"failures": [{**B_FAILS, "journey": name}], "gaps": []}})]
                                                           for name in ("ambiguous", "B after A"))],
                   "journey-tests": [[shell(writes_test("tests/test_journeys1.py", "found_1", "B"))], done],
                   "journey-fix": [[shell("echo yes > site/B; echo '<p style=height:2000px>B' >> site/index.html")], done]},
                  plan=PLAN, complete=True)
        self.assertEqual([one["state"] for one in self.end()["exploration"]["failures"]], ["fixed"])
        self.assert_heard("explore", "paragraph: Two", "holds: on a phone", "at 375 px, which scrolls sideways", "image/png", "ambiguous is broken")
        self.assertRegex(self.ez("follow", self.run_id), r"Pictures of its pages:\n.*/1\.png\n")
        picture = (self.repository / ".git/ez/pages" / self.run_id / "1.png").read_bytes()
        self.assertEqual(struct.unpack(">II", picture[16:24]), (375, 2 * 667), "only the fixed page is that long")


if __name__ == "__main__":
    unittest.main()
