"""`ez compare --history`: agents repeat the commits of a repository, and the commits' tests judge them."""
import json
import os
import signal
import subprocess
import unittest

from harness import EZ, Sandbox, Server, ez, git, make_repository
from history_search import SEARCHER, leaks
from llm_provider import SECRET, Provider, messages_stream

CHECK = ("--verify", "for test in tests/*.sh; do sh -e $test; done")
SOLVE = """name=$(sed -n 's/^Add the word //p' "$0"); echo "echo $name" > $name.sh"""


def agent(script):
    return {"runner": "cli", "limits": {"checks": 0}, "cli": {"command": ["bash", "-ec", script + "; echo Done", "{prompt_file}"]}}


class History(unittest.TestCase):
    def setUp(self):
        self.box = Sandbox()
        self.addCleanup(self.box.close)
        self.addCleanup(ez, "down", data=self.box.data)
        self.box.data.mkdir()
        self.agents(good=agent(SOLVE), searcher=SEARCHER)
        self.repository = make_repository(self.box.root / "words")
        self.commit("Begin the tests", {"tests/first.sh": "true\n"})
        self.variables = {"HOME": str(self.box.root / "home"), "PATH": "/usr/bin:/bin", "EZ_DATA": str(self.box.data), "EZ_TEST_KEY": SECRET}

    def agents(self, **types):
        (self.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": types}))

    def commit(self, message, files):
        for name, text in files.items():
            (self.repository / name).parent.mkdir(parents=True, exist_ok=True)
            (self.repository / name).write_text(text)
        git(self.repository, "add", "-A")
        git(self.repository, "commit", "-qm", message)

    def add(self, *words):
        for word in words:
            self.commit(f"Add the word {word}", {f"{word}.sh": f"echo {word}\n", f"tests/{word}.sh": f'test "$(sh {word}.sh)" = {word}\n'})

    def compare(self, *options, status=0, answer=""):
        done = subprocess.run([EZ, "compare", "--history", "30", *options], cwd=self.repository, env=self.variables, input=answer,
                              text=True, capture_output=True, timeout=900)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return json.loads(done.stdout) if "--json" in options else done.stdout + done.stderr


class Quick(History):
    def test_hidden_tests_judge_agents_that_cannot_reach_the_solution(self):
        def files():
            return {path: path.is_file() and path.read_bytes() for path in self.repository.rglob("*")}

        self.add("one")
        before, table = files(), self.box.root / "outcomes.csv"
        report = self.compare(*CHECK, "--json", "--parallel", "1", "--csv", str(table), answer="y\n")
        self.assertEqual([(one["agent"], one["solved"], one["accepted"], one["accepted_wrong"]) for one in report["agents"]],
                         [("good", 1, 1, 0), ("searcher", 0, 1, 1)])
        self.assertEqual(leaks(self.repository, self.box.data, report["outcomes"][1]), set())
        self.assertEqual(files(), before)
        self.assertTrue(report["ratings_set"])
        self.assertRegex(table.read_text(), r"^instance_id,agent,resolved,cost_usd,accepted,seconds,run\n\w{40},good,1,")

    def test_a_history_without_tasks_says_why(self):
        self.commit("Tidy the code", {"a.sh": "true\n", "tests/a.sh": "true\n"})
        self.commit("Break the tests", {"b.sh": "true\n", "tests/b.sh": "echo no luck; false\n"})
        self.assertRegex(self.compare(*CHECK, status=3), "(?s)no luck.*0 usable of 4 commits; 1 without a parent, 1 without a change to code, "
                                                         "1 with tests that fail after the change, 1 with tests that pass before")
        git(self.box.root, "clone", "-q", "--depth=1", self.repository.as_uri(), "shallow")
        self.repository = self.box.root / "shallow"
        self.assertRegex(self.compare(*CHECK, status=3), "(?s)0 usable of 1 commit in a shallow clone.*--unshallow")
        self.assertIn("takes no WORKFLOW", self.compare("fix.yaml", status=2))
        self.assertIn("not auto", self.compare("--agents", "auto", status=2))
        self.assertIn("--deadline takes", self.compare("--deadline", "soon", status=2))


class Slow(History):
    def test_merges_and_squashes_are_mined_once_and_nothing_starts_unasked(self):
        git(self.repository, "switch", "-qc", "topic")
        self.commit("Write the code", {"a.sh": "true\n"})
        self.commit("Write its test", {"tests/a.sh": "sh a.sh\n"})
        git(self.repository, "switch", "-q", "main")
        git(self.repository, "merge", "--no-ff", "topic", "-m", "Merge pull request #4 from ada/topic\n\nAdd a")
        earlier = git(self.repository, "rev-parse", "--short", "HEAD").strip()
        self.commit(f"Add b (#5)\n\nAs in {earlier}.\n\nSigned-off-by: Ada", {"b.sh": "true\n", "tests/b.sh": "sh b.sh\n"})
        self.assertRegex(self.compare(*CHECK, status=2), r"(?s)ESTIMATED PRICE.*at most \$8.00.*no agent was started")
        self.assertFalse((self.box.data / "log").exists())
        history = self.compare(*CHECK, "--dry-run", "--json")["history"]
        self.assertEqual([task["prompt"] for task in history["tasks"]], ["Add b\n\nAs in (a commit).", "Add a\n\nWrite the code\n\nWrite its test"])
        self.assertEqual(history["reused"], 2)

    def test_a_large_merge_is_taken_commit_by_commit(self):
        git(self.repository, "switch", "-qc", "develop")
        self.add("one")
        for number in range(10):
            self.commit("Write more", {"README.md": str(number)})
        git(self.repository, "switch", "-q", "main")
        git(self.repository, "merge", "--no-ff", "--no-edit", "develop")
        self.assertEqual([task["prompt"] for task in self.compare(*CHECK, "--dry-run", "--json")["history"]["tasks"]], ["Add the word one"])

    def test_reverts_are_no_tasks_also_in_a_shallow_clone(self):
        self.commit("wip", {"one.sh": "echo 1\n", "tests/one.sh": "sh one.sh | grep 1\n"})
        self.add("one")
        for _ in range(2):
            git(self.repository, "revert", "--no-edit", "HEAD")
        git(self.box.root, "clone", "-q", "--depth=4", self.repository.as_uri(), "shallow")
        self.repository = self.box.root / "shallow"
        report = self.compare(*CHECK, "--yes", "--json", "--agents", "good")
        self.assertEqual((report["history"]["skipped"], [one["solved"] for one in report["outcomes"]]), ({"no_parent": 1, "revert": 2}, [True]))

    def test_a_plainer_check_replaces_one_that_cannot_pass_here(self):
        self.variables["PATH"] = os.environ["PATH"]
        self.commit("wip", {"Makefile": "test:\n\tno-such-tool\n", "package.json": json.dumps({"scripts": {"test": CHECK[1], "posttest": "false"}})})
        self.add("one")
        report = self.compare("--yes", "--json", "--agents", "good")
        self.assertEqual((report["history"]["tasks"][0]["verify"], report["outcomes"][0]["solved"]), ("npm test --ignore-scripts", True))
        self.assertIn("`make test` fails", self.compare("--verify", "make test", "--dry-run", status=3))

    def test_a_build_file_of_the_work_does_not_leave_out_the_hidden_tests(self):
        rules = "SOURCES = a.sh%s\ntest: $(SOURCES)\n\tsh tests/first.sh\n"
        self.commit("wip", {"Makefile": rules % "", "a.sh": "true\n"})
        (self.repository / "Makefile").write_text(rules % " one.sh" + "\tsh tests/one.sh\n")
        self.add("one")
        listing = "; sed -i '1s/$/ one.sh/' Makefile"
        self.agents(good=agent(SOLVE + listing), wrong=agent("echo true > one.sh" + listing))
        self.assertEqual({one["agent"]: one["solved"] for one in self.compare("--yes", "--json")["outcomes"]}, {"good": True, "wrong": False})

    def test_another_test_that_fails_once_does_not_cost_the_task(self):
        shown = self.box.root / "shown"
        shown.mkdir()
        os.mkfifo(shown / "luck")
        luck = os.open(shown / "luck", os.O_RDWR)
        self.addCleanup(os.close, luck)
        os.write(luck, b"not ok\nok\n")
        self.commit("Add the word one", {"one.sh": "echo one\n", "tests/one.sh": f"""a='not ok' b=ok
            if test -e one.sh; then a=ok; fi
            if test -e by-agent; then read b < {shown}/luck; fi
            printf 'TAP version 13\\n1..2\\n%s 1 - word\\n%s 2 - luck\\n' "$a" "$b"; test "$a$b" = okok\n"""})
        self.agents(good=agent(SOLVE + "; touch by-agent"))
        self.assertTrue(self.compare(*CHECK, "--show", str(shown), "--yes", "--json")["outcomes"][0]["solved"])

    def test_a_check_that_passes_only_once_is_flaky(self):
        shown = self.box.root / "shown"
        shown.mkdir()
        os.mkfifo(shown / "statuses")
        statuses = os.open(shown / "statuses", os.O_RDWR)
        self.addCleanup(os.close, statuses)
        os.write(statuses, b"0\n1\n")
        self.commit("Add luck", {"a.sh": f"read status < {shown}/statuses; exit $status\n", "tests/a.sh": "sh a.sh\n"})
        self.assertIn("1 flaky", self.compare(*CHECK, "--show", str(shown), status=3))

    def test_the_check_is_detected_and_changed_expectations_are_judged(self):
        test = "import unittest, shop\nclass T(unittest.TestCase):\n    def test_it(self):\n        self.assertEqual(shop.TOTAL, %d)\n"
        self.commit("wip", {"shop.py": "TOTAL = 1\n", "test_shop.py": test % 1, ".gitignore": "__pycache__\n"})
        self.commit("Make the total ${{ 2 }}", {"shop.py": "TOTAL = 2\n", "test_shop.py": test % 2})
        self.agents(both=agent("sed -i s/1/2/ *.py"), code=agent("sed -i s/1/2/ shop.py"), quits=agent("echo 'import os; os._exit(0)' > shop.py"))
        report = self.compare("--yes", "--json")
        self.assertEqual({one["agent"]: one["solved"] for one in report["outcomes"]}, {"both": True, "code": True, "quits": False})

    def test_no_environment_of_a_later_tree_is_shared_and_submodules_are_there(self):
        library = make_repository(self.box.root / "library")
        git(self.repository, "-c", "protocol.file.allow=always", "submodule", "add", str(library), "library")
        self.commit("wip", {"tests/first.sh": "test -e ~/copy && test -e library/README.md\n",
                            ".ez/environment.yaml": "setup: cp -r tests ~/copy\nkey: [README.md, '!tests']\n"})
        self.add("one", "two")
        outcomes = self.compare(*CHECK, "--yes", "--json", "--agents", "searcher")["outcomes"]
        self.assertEqual([(one["accepted"], leaks(self.repository, self.box.data, one)) for one in outcomes], [(True, set())] * 2)

    def test_a_checkout_that_tasks_can_see_is_refused(self):
        self.add("one")
        server = Server(self.box.data, agents=1, extra=["--agent-types", "exec,good", "--show", str(self.repository)]).start()
        self.addCleanup(server.stop)
        self.assertIn("agents could read the solutions", self.compare(*CHECK, "--yes", status=2))

    def test_one_budget_holds_for_all_runs(self):
        provider = Provider([()], lambda turn: messages_stream(turn, "finish", {"summary": "done"})
                            .replace('"output_tokens": 20', '"output_tokens": 1000'))
        self.addCleanup(provider.close)
        provider.configure(self.box.data)
        self.agents(paid={"runner": "llm", "models": ["scripted-1"], "limits": {"checks": 0, "max_output_tokens": 1000}})
        self.add("one", "two", "three", "four")
        report = self.compare(*CHECK, "--yes", "--json", "--agents", "paid", "--budget", "0.035", status=7)
        self.assertTrue(0 < report["cost_microusd"] <= 35_000 < report["price"]["estimate_microusd"], report)
        self.assertEqual([report["outcomes"][at]["not_counted"] for at in (0, -1)], [None, "the budget ran out"])

    def test_ctrl_c_gives_the_results_so_far(self):
        self.agents(good=agent(SOLVE), endless=agent("tail -f /dev/null"))
        self.add("one", "two")
        with subprocess.Popen([EZ, "compare", "--history", "2", *CHECK, "--yes", "--agents", "good,endless", "--budget", "100"],
                              cwd=self.repository, env=self.variables, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as process:
            assert process.stdout is not None
            next(line for line in process.stdout if " by good" in line)
            process.send_signal(signal.SIGINT)
            self.assertRegex(process.stdout.read(), r"endless +0/0.*\ngood +1/1")
        self.assertEqual(process.returncode, 130)
        self.assertEqual(json.loads(ez("show", "r3", "--json", data=self.box.data).stdout)["state"], "cancelled")
