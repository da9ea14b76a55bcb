"""No check runs twice on the same tree. Each real run writes a line into a pipe, which is what these tests count."""
import json
import os
import unittest

from harness import make_repository
from repository_case import commit
from scripted_agents import ScriptedAgents, writes

PROJECT = {"word": "bad\n", "tests/test_word.sh": "test -s word\n", ".gitignore": "built/\n"}
SUITE = 'for t in tests/*.sh; do sh "$t"; done'
FIX = "echo good > word\n" + writes({"tests/test_good.sh": "grep -q good word\n"})
# Says what an earlier check has left, and leaves the word of its own tree.
BUILDS = "mkdir -p built; touch built/word; echo found $(cat built/word) >> RUNS; cp word built"


class VerdictCacheTest(ScriptedAgents):
    def setUp(self):
        self.name = f"w{next(self.numbers)}"
        self.pipe_path = self.scripts / f"{self.name}.runs"
        os.mkfifo(self.pipe_path)
        self.pipe = os.open(self.pipe_path, os.O_RDWR | os.O_NONBLOCK)
        self.addCleanup(os.close, self.pipe)
        self.repository = make_repository(self.box.root / self.name)
        commit(self.repository, PROJECT)

    def counted(self, verify):
        return (verify if "RUNS" in verify else "echo ran >> RUNS; " + verify).replace("RUNS", str(self.pipe_path))

    def runs(self):
        os.write(self.pipe, b"\n")
        return os.read(self.pipe, 65536).decode().splitlines()[:-1]

    def perform(self, verify, *tasks, **top):
        """The tasks are named a, b, c. One with an `author` or a `mender` is that agent's, with that script."""
        listed = []
        for name, keys in zip("abc", tasks):
            task = {"id": name, "verify": self.counted(verify), **keys}
            for agent in {"author", "mender"} & set(task):
                (self.scripts / f"{name}.{agent}").write_text(task.pop(agent))
                task.update(agent={"type": agent}, prompt="Do the work.")
            listed.append(task)
        self.server.register(json.dumps({"name": self.name, "repository": str(self.repository), "tasks": listed,
                                         "defaults": {"on_failure": "continue", "retry": {"max_attempts": 1}}, **top}))
        self.run_id = self.server.start_run(self.name)
        self.server.wait_for_run(self.run_id, 180)
        return self.server.run(self.run_id)["tasks"]

    def test_a_fix_with_a_new_test_is_checked_three_times_also_with_a_gate(self):
        for top in ({}, {"gate": self.counted(SUITE)}):
            commit(self.repository, {"other": str(top)})
            [task] = self.perform(SUITE, {"author": FIX}, **top)
            self.assertEqual((task["state"], task["evidence"]["red_before"], len(self.runs())), ("succeeded", True, 3))
            self.assertIn(f"verdict reused: the check passed on the same tree for {self.run_id}/a", self.ez("logs", self.run_id, "a"))
        self.ez("test", self.run_id, "--show", str(self.scripts))
        self.assertEqual(len(self.runs()), 1)

    def test_a_failure_of_another_test_than_the_new_one_is_repeated(self):
        self.perform("grep -q good word || { echo FAILED test_word; exit 1; }", {"author": FIX})
        self.assertEqual(len(self.runs()), 5)

    def test_tasks_share_the_verdicts_of_the_untouched_tree_unless_the_check_reads_its_task(self):
        commit(self.repository, {"look.sh": "true\n"})
        verify = "[ -e new ] || echo untouched >> RUNS; sh look.sh"
        self.perform(verify, {"author": "echo 1 > new"}, {"author": "echo 1 > new"})
        self.assertEqual(len(self.runs()), 3)  # once, and twice against flakiness
        commit(self.repository, {"look.sh": 'test -n "$EZ_TASK"\n'})
        tasks = self.perform(verify, {"author": "echo 1 > new"}, {"author": "echo 1 > new"})
        self.assertFalse([run for task in tasks for run in task["evidence"]["runs"] if run["tree"] == "before" and run.get("cached")])

    def test_an_agent_that_changes_nothing_is_not_checked_again_but_a_retry_is(self):
        for keys in ({}, {"protect": "none"}):
            [task] = self.perform("false", {"mender": "true", "retry": {"max_attempts": 2, "backoff": "1ms"}, **keys})
            self.assertEqual((task["error"]["code"], task["attempt"], len(self.runs())), ("VERIFY_FAILED", 2, 2))
            self.assertIn("nothing has changed since the last check", self.ez("logs", self.run_id, "a"))

    def test_an_unprotected_agent_may_fix_its_check_with_ignored_files(self):
        self.perform("test -d built", {"mender": "if [ -e ~/asked ]; then mkdir built; fi; touch ~/asked", "protect": "none"})
        self.assertNotIn("verdict reused: nothing", self.ez("logs", self.run_id, "a"))

    def test_a_script_that_leaves_only_its_commit_is_checked_once(self):
        for keys in ({}, {"environment": {"setup": "mkdir built"}}):
            [task] = self.perform(SUITE, {"run": FIX, **keys})
            cloned = "prepared files are here by" in self.ez("logs", self.run_id, "a")  # this machine has no overlay
            self.assertEqual((task["state"], len(self.runs())), ("succeeded", 2 if cloned else 1))

    def test_what_no_commit_holds_does_not_vouch_for_the_merge(self):
        commit(self.repository, {"look.sh": 'test -s "$EZ_OUTPUT"\n'})
        for left, verify in (("mkdir empty", "test -d empty"),
                             ("touch ~/x", "test -e ~/x"), ("touch /tmp/x", "test -e /tmp/x"),
                             ("chmod 600 word", "test $(stat -c %a word) = 600"), ("echo 1 > $EZ_OUTPUT", "sh look.sh"),
                             ("true", "git status --short | grep -q word")):
            with self.subTest(left):
                [task] = self.perform(verify, {"run": "echo good > word; " + left})
                self.assertEqual((task["error"]["code"], task["merged_head"]), ("VERIFY_FAILED", None))
                self.assertEqual(len(self.runs()), 3)  # the attempt, the merge, and its repetition

    def test_a_check_with_a_network_or_one_that_runs_git_is_not_cached(self):
        commit(self.repository, {"look.sh": "git log -1 > /dev/null\n"})
        for verify, keys in (("true", {"sandbox": {"network": True}}), ("sh look.sh", {})):
            [task] = self.perform(verify, {"run": FIX, **keys})
            self.assertEqual((task["state"], len(self.runs())), ("succeeded", 2))

    def test_build_outputs_of_a_landed_tree_serve_later_checks(self):
        self.perform(BUILDS, {"run": "echo landed > word"}, {"run": "echo next > word", "dependencies": ["a"]}, gate="true")
        self.assertEqual(self.runs(), ["found", "found landed", "found"])  # the last merge has a clean checkout

    def test_build_outputs_of_a_workspace_or_a_refused_candidate_reach_no_other_tree(self):
        self.perform(BUILDS, {"run": "echo good > word; mkdir built; echo planted > built/word"})
        self.assertEqual(self.runs(), ["found planted", "found"])
        self.perform(BUILDS, {"run": "echo refused > word; touch ~/x"},
                     {"run": "echo next > word", "dependencies": ["a"]}, gate="! grep -q refused word")
        self.assertEqual(self.runs()[-1], "found")
        self.assertEqual(self.merged("word"), "next\n")


if __name__ == "__main__":
    unittest.main()
