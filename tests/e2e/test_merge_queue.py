"""The merge queue on the real binary: batches, trials, culprits, shared branches, and who merges."""
import json
import subprocess
import unittest

from harness import EZ, Sandbox, Server, ez, git, make_repository, wait_until

COUNTED = "echo ran-the-$((0))"  # the log has the script too, but not this word
CLASH = "[ ! -e left ] || [ ! -e right ] || { echo left and right clash; exit 1; }"
AGENT = {"runner": "cli", "models": ["one-1"], "limits": {"checks": 0},
         "cli": {"events": "text", "command": ["bash", "-ec", 'PROMPT=$0; eval "$DO"; echo done', "{prompt_file}"]}}


def touches(*names, **keys):
    return [{"id": name, "run": f"touch {name}", **keys} for name in names]


def agent_task(name, does, verify):
    return {"id": name, "agent": {"type": "author"}, "prompt": f"Please write {name}.", "env": {"DO": does}, "verify": verify}


class MergeQueueTest(unittest.TestCase):
    """A worker with one slot does all tasks that are ready before it merges, so the queue is full by then."""

    def setUp(self):
        self.box = Sandbox()
        self.addCleanup(self.box.close)
        self.repository = make_repository(self.box.root / "repo")
        self.shown = self.box.root / "shown"
        self.shown.mkdir()
        self.box.data.mkdir()
        (self.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {"author": AGENT}}))
        self.server = Server(self.box.data).start()
        self.addCleanup(self.server.stop)

    def worker(self, slots=1, kind="exec"):
        process = subprocess.Popen([EZ, "agent", "--data", self.box.data, "--type", kind, "--capacity", str(slots), "--show", self.shown,
                                    "--workspaces", self.box.root / "workspaces"],
                                   stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.addCleanup(process.wait)
        self.addCleanup(process.terminate)

    def start(self, tasks, attempts=1, name="w", **top):
        self.server.register(json.dumps({
            "name": name, "repository": str(self.repository), "branch": "landed", "tasks": tasks,
            "defaults": {"on_failure": "continue", "retry": {"max_attempts": attempts, "backoff": "10ms"}}, **top}))
        return self.server.start_run(name)

    def end(self, run):
        return {task["id"]: task for task in self.server.wait_for_run(run, 120)["tasks"]}

    def logs(self, run, *tasks):
        return "".join(ez("logs", run, task, data=self.box.data).stdout for task in tasks)

    def landed(self):
        return git(self.repository, "log", "--first-parent", "--reverse", "--format=%(trailers:key=Ez-Task,valueonly)", "main..landed").split()

    def held_gate(self):
        return f"{COUNTED}; until [ -e {self.shown}/go ]; do sleep 0.05; done"

    def test_one_slot_checks_all_changes_once_and_lands_each_with_its_own_commit(self):
        run = self.start([{**task, "env": {"OWN": task["id"]}} for task in touches(*"abcdef")], gate=COUNTED)
        self.worker()
        tasks = self.end(run)
        self.assertEqual(self.landed(), list("abcdef"))
        self.assertEqual(self.logs(run, *tasks).count("ran-the-0"), 1)
        merges = git(self.repository, "rev-list", "--first-parent", "--reverse", "main..landed").split()
        self.assertEqual([task["merged_head"] for task in tasks.values()], merges)
        self.assertEqual(git(self.repository, "for-each-ref", "--format=%(refname:short)", "refs/heads").split(), ["landed", "main"])

    def test_with_many_slots_each_change_is_checked_at_once_and_none_twice(self):
        self.worker(slots=4)
        run = self.start(touches(*"abcd"), gate=self.held_gate())
        wait_until(lambda: [task["state"] for task in self.server.run(run)["tasks"]] == ["merging"] * 4, "four checks at once")
        (self.shown / "go").touch()
        tasks = self.end(run)
        self.assertEqual(sorted(self.landed()), list("abcd"))
        self.assertEqual(self.logs(run, *tasks).count("ran-the-0"), 4)

    def items_task(self, verify):
        return {**agent_task("item", "", verify), "for_each": "${{ ['x1', 'x2', 'x3', 'x4', 'x5', 'x6'] }}",
                "env": {"DO": 'touch "$ITEM"; if grep -r ran-the /ez/checks; then exit 1; fi', "ITEM": "${{ item }}"}}

    def test_items_of_agents_are_checked_together_although_slots_are_free(self):
        self.worker(slots=6, kind="exec,author")
        run = self.start([self.items_task("test -e ${{ item }}")], gate=COUNTED)
        tasks = self.end(run)
        self.assertEqual(len(self.landed()), 6)
        self.assertLessEqual(self.logs(run, *tasks).count("ran-the-0"), 3)

    def test_a_mistyped_check_stops_the_items_after_the_first_three_and_a_retry_takes_them(self):
        self.worker(slots=6, kind="exec,author")
        check = self.shown / "x1" / "fix2"  # its path, which the failure prints, has the names of two items in it
        check.parent.mkdir()
        run = self.start([self.items_task(f"{check} ${{{{ item }}}}")])
        errors = [task["error"]["message"] for name, task in self.end(run).items() if name != "item"]
        self.assertEqual(sum("not begun, since the first 3 items failed in the same way" in error for error in errors), 3, errors)
        check.symlink_to("/bin/cat")
        self.assertEqual(ez("retry", run, "--follow", data=self.box.data).returncode, 0)
        self.assertEqual(len(self.landed()), 6)

    def test_the_checks_of_the_final_tree_run_side_by_side(self):
        held = f"[ ! -e last ] || until [ -e {self.shown}/go ]; do sleep 0.05; done"
        earlier = [{"id": name, "run": f"touch {name}", "verify": f"test -e {name}; {held}"} for name in "abc"]
        self.worker(slots=3)
        run = self.start([*earlier, *touches("last", dependencies=list("abc"))])
        wait_until(lambda: self.logs(run, *"abc").count("verify on the final tree") == 3, "three final checks at once", pause_s=0.2)
        (self.shown / "go").touch()
        self.assertEqual([task["final_check"]["passed"] for name, task in self.end(run).items() if name != "last"], [True] * 3)

    def test_only_the_culprit_is_refused(self):
        run = self.start(touches("a", "left", "b", "c", "right", "d"), gate=CLASH)
        self.worker()
        tasks = self.end(run)
        self.assertEqual(self.landed(), ["a", "left", "b", "c", "d"])
        self.assertEqual(tasks["right"]["error"]["code"], "VERIFY_FAILED")
        self.assertIn("left and right clash", self.logs(run, "right"))

    def test_each_distinct_check_of_a_batch_runs_with_its_own_variables(self):
        check = '[ -e "$MINE" ]; [ "$MINE" != right ] || [ ! -e left ]'
        run = self.start([{"id": name, "run": f"touch {name}", "env": {"MINE": name}, "verify": check} for name in ("a", "left", "right", "b")])
        self.worker()
        self.assertEqual((self.end(run)["right"]["state"], self.landed()), ("failed", ["a", "left", "b"]))
        self.assertIn("verify on the merged tree, of left", self.logs(run, "a"))

    def test_a_gate_that_asks_for_its_task_runs_for_each(self):
        run = self.start(touches("a", "refused", "b"), gate='[ "$EZ_TASK" != refused ]')
        self.worker()
        self.assertEqual((self.end(run)["refused"]["state"], self.landed()), ("failed", ["a", "b"]))

    def test_no_change_passes_the_gate_thanks_to_a_variable_of_its_neighbour(self):
        (self.repository / "gate.sh").write_text('[ -n "$QUICK" ] || [ ! -e bad ]\n')
        git(self.repository, "add", "-A")
        git(self.repository, "commit", "-qm", "a gate")
        run = self.start([*touches("bad"), *touches("quick", env={"QUICK": "1"})], gate="sh gate.sh")
        self.worker()
        self.assertEqual((self.end(run)["bad"]["state"], self.landed()), ("failed", ["quick"]))

    def test_a_gate_that_was_red_before_is_named_and_uses_up_no_attempts(self):
        run = self.start(touches("a"), attempts=3, gate="test -e never")
        self.worker()
        task = self.end(run)["a"]
        self.assertEqual((task["state"], task["attempt"]), ("failed", 1))
        self.assertRegex(task["error"]["message"], "the gate failed .* without this change too")

    def test_a_check_that_holds_only_for_a_while_does_not_keep_a_script_from_landing(self):
        run = self.start([{"id": "a", "run": "touch a", "verify": "[ ! -e b ]"}, *touches("b", "c")])
        self.worker()
        ended = self.server.wait_for_run(run)
        self.assertEqual((ended["state"], self.landed()), ("failed", list("abc")))
        self.assertIn("the check of a fails on the final tree", ended["error"]["message"])

    def test_runs_on_one_branch_share_a_batch(self):
        runs = [self.start(touches(name), name=name, gate=COUNTED) for name in "abc"]
        self.worker()
        for run in runs:
            self.assertEqual(self.server.wait_for_run(run)["state"], "succeeded")
        self.assertEqual(self.landed(), list("abc"))
        self.assertEqual("".join(self.logs(run, name) for run, name in zip(runs, "abc", strict=True)).count("ran-the-0"), 1)

    def test_a_change_that_is_cancelled_in_a_batch_does_not_land_and_a_paused_run_steps_aside(self):
        paused = self.start(touches("p"), name="paused", gate=self.held_gate())
        run = self.start(touches(*"abc"), gate=self.held_gate())
        self.worker()
        wait_until(lambda: "ran-the-0" in self.logs(paused, "p"), "the check of the batch")
        self.assertEqual(ez("cancel", run, "b", data=self.box.data).returncode, 0)
        self.assertEqual(ez("pause", paused, data=self.box.data).returncode, 0)
        (self.shown / "go").touch()
        self.end(run)
        self.assertEqual(self.landed(), ["a", "c"])
        self.assertEqual(ez("resume", paused, data=self.box.data).returncode, 0)
        self.end(paused)
        self.assertEqual(self.landed(), ["a", "c", "p"])

    def test_agents_merge_their_own_work_and_get_back_what_conflicts_or_fails(self):
        told = 'grep -q "Please write {}." $PROMPT && grep -q "{}" $PROMPT'
        run = self.start([
            agent_task("left", "touch left; echo one > README.md", CLASH),
            agent_task("rival", f"if {told.format('left', 'conflicts with')}; then touch rival; else echo two > README.md; fi", "true"),
            agent_task("right", f"if {told.format('left', 'left and right clash')}; then touch centre; else touch right; fi", CLASH),
            agent_task("other", "touch other", "true")], attempts=2)
        self.worker(kind="author")
        tasks = self.end(run)
        self.assertEqual({name: (task["state"], task["attempt"]) for name, task in tasks.items()},
                         {"left": ("succeeded", 1), "rival": ("succeeded", 2), "right": ("succeeded", 2), "other": ("succeeded", 1)})
        self.assertEqual(git(self.repository, "diff", "--name-only", "main", "landed").split(), ["README.md", "centre", "left", "other", "rival"])

    def test_a_conflict_goes_back_again_and_uses_no_attempt(self):
        names = ["a", "b", "c"]
        # The attempts of a round wait for each other, so that they conflict.
        meet = f"until [ -e {self.shown}/go$EZ_ATTEMPT ]; do sleep 0.05; done"
        run = self.start([agent_task(name, f"echo begun $EZ_ATTEMPT >&2; {meet}; echo 'route({name})' >> README.md", "true") for name in names], attempts=2)
        self.worker(kind="author", slots=3)
        for attempt in (1, 2, 3):
            wait_until(lambda n=attempt: self.logs(run, *names).count(f"begun {n}") == 4 - n, "the attempts of a round", pause_s=0.2)
            (self.shown / f"go{attempt}").touch()
        self.assertEqual(sorted((task["state"], task["attempt"]) for task in self.end(run).values()), [("succeeded", n) for n in (1, 2, 3)])
        self.assertEqual(git(self.repository, "show", "landed:README.md").count("route("), 3)

    def test_an_agent_is_told_what_another_run_has_merged(self):
        first = self.start([{**agent_task("t", "echo one > README.md", "true"), "name": "Count to one"}], name="first")
        told = 'grep -q "Count to one" $PROMPT && touch told || echo two > README.md'
        second = self.start([agent_task("t", told, "true")], attempts=2, name="second")
        self.worker(kind="author")
        self.assertEqual([self.end(run)["t"]["attempt"] for run in (first, second)], [1, 2])
        self.assertEqual(git(self.repository, "diff", "--name-only", "main", "landed").split(), ["README.md", "told"])

    def test_a_change_that_breaks_a_landed_check_goes_back_before_it_lands(self):
        price = agent_task("price", "echo 100 > price", "grep -qx 100 price")
        label = agent_task("label", 'touch label; grep -q "breaks the check of price" $PROMPT || echo 1 > price', "test -f label")
        run = self.start([price, {**label, "dependencies": ["price"]}], attempts=3)
        self.worker(kind="author")
        self.assertEqual((self.end(run)["label"]["attempt"], self.landed()), (2, ["price", "label"]))
        self.assertEqual(git(self.repository, "show", "landed:price"), "100\n")


if __name__ == "__main__":
    unittest.main()
