"""A run does not succeed while the check of a merged task is red on its final tree."""
import json
import unittest

from harness import git, make_repository, wait_until
from prompt_snapshots import assert_paragraph
from scripted_agents import ScriptedAgents

PRICE = {"script": "echo 100 > price", "verify": "grep -qx 100 price"}
BREAKS = {"script": "echo 1 > price; touch label", "verify": "test -f label"}
REPAIRS = 'if grep -q "grep -qx 100 price" "$PROMPT"; then echo 100 > price; else echo 1 > price; touch label; fi'
# A runner that always ends with 0: each file in t/ is a test, unless skip/ has its name.
TAP = 'n=0; for f in $(ls t); do [ -e skip/$f ] || { n=$((n+1)); echo "$(cat t/$f) $n - $f"; }; done; echo 1..$n'
SUITE = {"run": "mkdir t; echo ok > t/a; echo ok > t/b; echo built > .gitignore"}
ONCE = {"on_failure": "fail", "retry": {"max_attempts": 1}}


class FinalCheckTest(ScriptedAgents):
    def start(self, tasks, **top):
        """The tasks, one after the other. One with a `script` is an agent's."""
        self.name = f"w{next(self.numbers)}"
        self.repository = make_repository(self.box.root / self.name)
        listed = []
        for name, keys in tasks.items():
            task = {"id": name, "dependencies": [listed[-1]["id"]] if listed else [], **keys}
            if "script" in task:
                (self.scripts / f"{name}.author").write_text(task.pop("script"))
                task.update(agent={"type": "author"}, prompt="Do the work.")
            listed.append(task)
        self.server.register(json.dumps({"name": self.name, "repository": str(self.repository), "tasks": listed,
                                         "defaults": {"retry": {"max_attempts": 2, "backoff": "10ms"}}, **top}))
        self.run_id = self.server.start_run(self.name)

    def tasks(self):
        return {task["id"]: task for task in self.server.run(self.run_id)["tasks"]}

    def end(self):
        return self.server.wait_for_run(self.run_id, 120)

    def paused(self, name):
        wait_until(lambda: self.tasks()[name]["state"] in ("paused", "conflict", "failed"), f"that {name} waits", 120)
        return self.tasks()[name]

    def test_the_merge_that_broke_a_check_is_found_and_repaired_before_the_tree_is_used(self):
        other = {name: {"run": f"touch {name}"} for name in ("a", "b", "c")}
        self.start({"price": PRICE, "a": other["a"], "label": {**BREAKS, "script": "cat $PROMPT > told; " + REPAIRS}, "b": other["b"], "c": other["c"],
                    "deploy": {"workspace": "read", "run": "grep -qx 100 price", "on_failure": "fail"}})
        run = self.end()
        tasks = self.tasks()
        self.assertEqual((run["state"], self.merged("price")), ("succeeded", "100\n"))
        self.assertEqual({name: task["attempt"] for name, task in tasks.items()},
                         {"price": 1, "a": 1, "label": 2, "b": 1, "c": 1, "deploy": 1})
        self.assertEqual(tasks["price"]["final_check"], {"commit": run["head"], "passed": True, "clean": True})
        self.assertIn("repaired", [remark["kind"] for remark in tasks["label"]["remarks"]])
        assert_paragraph(self, "feedback/repair", self.merged("told"))
        self.assertIn("the merge of label broke the check", self.ez("logs", self.run_id, "price"))
        self.assertIn(f"passed on {run['head'][:12]}", self.ez("proof", self.run_id))

    def test_one_repair_gets_all_checks_that_a_merge_broke_and_an_early_reader_is_warned(self):
        made = {name: {"script": f"touch {name}", "verify": f"test -f {name}"} for name in "pqr"}
        repairs = 'if [ -f label ]; then touch $(grep -o "^test -f [pqr]$" "$PROMPT" | cut -c9); else rm p q r; touch label; fi'
        self.start({**made, "label": {**BREAKS, "script": repairs}, "look": {"workspace": "read", "run": "true"}, "last": {"run": "true"}})
        self.assertEqual((self.end()["state"], self.tasks()["label"]["attempt"]), ("succeeded", 2))
        self.assertIn("look: warning: it may have used the tree before the repair of the checks of p, q, r", self.ez("show", self.run_id))

    def test_a_task_that_is_done_again_without_a_change_keeps_its_check_in_force(self):
        self.start({"price": PRICE, "ask": {"approval": {}}, "label": {"run": BREAKS["script"]}})
        wait_until(lambda: self.tasks()["ask"]["state"] == "approval", "the approval")
        self.ez("retry", self.run_id, "price", "--keep")
        wait_until(lambda: self.tasks()["price"]["attempt"] == 2 and self.tasks()["price"]["state"] == "succeeded", "its end")
        self.ez("approve", self.run_id, "ask")
        self.assertIn("the check of price fails", self.paused("label")["message"])
        self.ez("cancel", self.run_id)

    def test_a_person_may_decide_that_the_check_is_outdated(self):
        self.start({"price": PRICE, "label": BREAKS})
        task = self.paused("label")
        self.assertIn("the check of price fails on the final tree", task["message"])
        self.assertEqual(self.server.run(self.run_id)["final_check"]["state"], "repairing")
        self.ez("approve", self.run_id, "label")
        self.assertEqual(self.end()["state"], "succeeded")
        self.assertRegex(self.ez("show", self.run_id), "price: warning: its check is red .* agreed that it is outdated")
        self.assertRegex(self.ez("proof", self.run_id), "warning: failed on .*; waived by")

    def test_no_policy_and_no_new_run_lets_a_red_tree_succeed(self):
        self.start({"price": PRICE, "label": {**BREAKS, "on_failure": "continue"}, "last": {"run": "touch last"}})
        run = self.end()
        self.assertEqual((run["state"], run["error"]["code"]), ("failed", "VERIFY_FAILED"))
        self.run_id = json.loads(self.ez("retry", self.run_id, "--json"))["run"]
        # It takes all tasks over. None of its merges broke the check, so the check's own task repairs it.
        self.assertEqual((self.end()["state"], self.merged("price"), self.merged("last")), ("succeeded", "100\n", ""))

    def test_a_repair_cannot_rewrite_the_test_that_it_broke(self):
        test = "mkdir -p tests; echo 'grep -qx {} price' > tests/test_price.sh"
        self.start({"price": {"script": f"echo 100 > price; {test.format(100)}", "verify": "sh tests/test_price.sh"},
                    "label": {**BREAKS, "script": f"if [ -f label ]; then {test.format(1)}; fi; {BREAKS['script']}"}})
        self.assertEqual(self.paused("label")["error"]["code"], "REVIEW_NEEDED")
        self.assertIn("100", self.merged("tests/test_price.sh"))
        self.ez("cancel", self.run_id)

    def test_the_failed_check_of_a_script_holds_a_deployment_until_a_person_decides(self):
        tasks = {name: {"run": keys["script"], "verify": keys["verify"]} for name, keys in (("price", PRICE), ("label", BREAKS))}
        self.start(tasks | {"deploy": {"run": "true", "workspace": "read"}})
        self.assertEqual(self.paused("label")["attempt"], 1)  # a script is not run again
        self.assertEqual(self.server.call("GET", f"/v1/runs/{self.run_id}/tasks/deploy")["attempt"], 0)
        self.ez("approve", self.run_id, "label")
        self.assertIn("price: warning: its check is red on the final tree", self.ez("follow", self.run_id))

    def test_a_superseded_check_is_not_run_and_the_gate_guards_each_merge(self):
        self.start({"price": PRICE, "label": {**BREAKS, "supersedes": ["price"]},
                    "empty": {"run": ": > price", "on_failure": "continue"}}, gate="test -s price")
        self.assertEqual(self.end()["state"], "succeeded")
        tasks = self.tasks()
        self.assertEqual((tasks["empty"]["error"]["code"], self.merged("price")), ("VERIFY_FAILED", "1\n"))
        self.assertEqual(tasks["price"]["final_check"], {"superseded_by": "label"})
        self.assertIn("label supersedes it", self.ez("test", self.run_id))

    def test_equal_checks_run_once_and_not_at_all_after_the_last_merge_ran_them(self):
        same = {name: {"run": f"touch {name}", "verify": "true"} for name in ("a", "b", "c")}
        for last, runs in (({}, 0), ({"d": {"run": "touch d"}}, 1)):
            self.start({**same, **last})
            head = self.end()["head"]
            self.assertEqual(head, git(self.repository, "rev-parse", f"ez/{self.run_id}").strip())
            logs = "".join(self.ez("logs", self.run_id, name) for name in same)
            self.assertEqual(logs.count("verify on the final tree"), runs)
            self.assertEqual([self.tasks()[name]["final_check"] for name in same], [{"commit": head, "passed": True, "clean": True}] * 3)

    def test_a_test_that_turns_red_counts_whatever_the_status_and_an_old_one_is_recorded(self):
        red = {"run": SUITE["run"] + "; echo not ok > t/old"}
        for kind in ("run", "script"):
            self.start({"suite": red, "good": {kind: "touch x", "verify": TAP}, "bad": {kind: "echo not ok > t/a", "verify": TAP, **ONCE}})
            self.assertEqual(self.end()["state"], "failed")
            self.assertEqual(self.tasks()["good"]["merge_check"]["tests"], {"passed": 2, "failed": 1, "skipped": 0, "partial": False})
            self.assertIn("although its status is 0", self.tasks()["bad"]["error"]["message"])

    def test_scripts_that_expect_a_failure_or_run_no_test_succeed_with_these_facts(self):
        self.start({"red": {"run": "touch a", "verify": "! { echo 1..1; echo not ok; false; }", **ONCE},
                    "none": {"script": "touch b", "verify": "echo 1..0", **ONCE}})
        self.assertEqual(self.end()["state"], "succeeded")
        counts = [task["final_check"]["tests"] for task in self.tasks().values()]
        self.assertEqual([(one["passed"], one["failed"]) for one in counts], [(0, 1), (0, 0)])

    def test_stale_outputs_do_not_vouch_for_the_final_tree(self):
        verify = "test -e built || cp t/a built; grep -qx ok built"
        self.start({"suite": {**SUITE, "verify": verify}, "bad": {"run": "echo no > t/a", "verify": verify, **ONCE},
                    "idle": {"run": "true"}}, gate="true")
        self.assertEqual(self.end()["state"], "failed")

    def test_the_check_of_a_script_may_use_what_it_built(self):
        builds = {name: {"run": f"touch {name}; mkdir built; echo {name} > built/x; ln -s x built/y", "verify": f"grep {name} built/y",
                         "dependencies": ["suite"], **ONCE} for name in "pq"}
        self.start({"suite": SUITE, **builds})
        run = self.end()
        self.assertEqual([self.tasks()[name]["final_check"] for name in builds], [{"commit": run["head"], "passed": True, "clean": False}] * 2)

    def test_a_test_that_vanishes_only_in_the_merge_fails_it(self):
        both = {"verify": TAP, "dependencies": ["suite"], **ONCE}
        self.start({"suite": SUITE, "adds": {"script": "echo ok > t/c", **both}, "hides": {"script": "mkdir skip; touch skip/c", **both}})
        self.assertEqual(self.end()["state"], "failed")
        self.assertIn("before the merge no longer run: c", json.dumps(self.tasks()))

    def test_a_test_that_an_agent_removes_unseen_is_recorded_and_a_script_may_remove_one(self):
        self.start({"suite": SUITE, "adds": {"script": "echo ok > t/c", "verify": TAP}, "script": {"run": "rm t/b"},
                    "hides": {"script": "mkdir skip; touch skip/c", "verify": "test -d skip"}})
        self.assertEqual(self.end()["state"], "succeeded")
        self.assertEqual(self.tasks()["adds"]["final_check"]["lost_tests"], ["c"])


if __name__ == "__main__":
    unittest.main()
