"""A goal that has stopped goes on in a new run, and no turn of a model is paid twice."""
import fcntl
import json
import os
import shutil
import signal
import subprocess
import unittest

from far_worker import FarWorker, need_namespaces
from goal_case import checked, requirement, task, writes_check
from goal_models import SECRET, ModelGoalCase, calls, question, shell
from harness import EZ, Problem, Sandbox, Server, ez, wait_until

ONE_TASK = [checked("A"), task("a", "A")]
# The last turn works only with the file of the first.
IN_TWO_STEPS = [[shell("echo yes > part")], [shell("cp part A")]]


class RetryTest(ModelGoalCase):
    def retry(self, *options):
        self.run_id = json.loads(ez("retry", self.run_id, "--json", *options, data=self.box.data).stdout)["run"]

    def cancel_and_retry(self):
        self.server.call("POST", f"/v1/runs/{self.run_id}/cancel", {})
        self.run_id = self.server.call("POST", f"/v1/runs/{self.run_id}/retry", {})["run"]

    def test_more_budget_continues_the_task_and_keeps_what_is_done(self):
        self.model.output_tokens = {"b": 1000}
        self.play({"plan": [calls(*map(checked, "ABC"), task("a", "A", prompt=None, run="echo yes > A"), task("b", "B", dependencies=["a"]),
                                  task("c", "C", prompt=None, run="cp B C", dependencies=["b"]))],
                   "b": [IN_TWO_STEPS[0], *([shell(f"touch {n}")] for n in range(12)), [shell("cp part B")]]},
                  top={"budget": {"cost_usd": 0.1, "when_exceeded": "fail"}})
        self.assertEqual(self.end("failed")["run"]["goal"]["stop"], "budget")
        self.assertIn(("b", 1), self.model.paid)
        self.assertIn("`ez retry r1 --budget 2.00`", self.ez("budget", "r1", "--add", "2", status=3))
        for wrong in (["--budget", "0"], ["--deadline", "soon"], ["b", "--budget", "2"]):
            self.ez("retry", "r1", *wrong, status=2)
        self.retry("--budget", "0.000001")
        self.end("failed")
        self.assertIn("r3 takes up r2", self.ez("retry", "r1", "--budget", "2", "--deadline", "1h", "--follow"))
        self.run_id = "r3"
        self.assertEqual(self.end()["run"]["budget_microusd"], 2_000_000)
        self.assertEqual(self.states(), dict.fromkeys("ABC", "holds"))
        self.assertEqual(self.goal()["earlier_cost_microusd"], self.server.run("r1")["cost_microusd"])
        self.assertCountEqual(self.model.paid, set(self.model.paid))
        changed = self.server.call("GET", "/v1/runs/r3/changes")["files"]
        self.assertLessEqual(set("ABC"), {one["path"] for one in changed})
        self.assertIn("exec in an earlier run", self.ez("proof", "r3"))
        self.ez("proof", "r3", "--rerun")
        self.assertIn("r3 succeeded", self.ez("retry", "r1", status=3))

    def test_a_cancel_costs_only_the_call_in_flight_whoever_is_at_work(self):
        for name in ("plan", "check-A", "a"):
            self.hold(name, 2 if name == "plan" else 1)
        self.play({"plan": [[question("Which?", default="A")], calls(requirement("A")), calls(task("a", "A"))],
                   "check-A": [[shell(writes_check("grep -qx yes A"))]], "a": IN_TWO_STEPS}, approve=True)
        self.wait_for("plan-1", "question")
        self.cancel_and_retry()
        self.wait_for_turn("plan", 2)
        self.assert_heard("plan", "before anybody answered")
        self.cancel_and_retry()
        self.wait_for("approve-1", "approval")
        self.cancel_and_retry()
        with self.assertRaisesRegex(Problem, "r4 already goes on with r1"):
            self.server.call("POST", "/v1/runs/r1/retry", {})
        self.ez("approve", self.run_id, "approve-1")
        self.wait_for_turn("check-A", 1)
        self.cancel_and_retry()
        self.wait_for_turn("a", 1)
        self.ez("cancel", self.run_id)
        # Only the server has the session then, also after its restart.
        wait_until(lambda: self.server.call("GET", "/v1/status")["tasks"]["leased"] == 0, "the worker's report")
        self.worker.terminate()
        self.worker.wait()
        shutil.rmtree(self.box.root / "one/sessions")
        self.server.stop()
        self.server.start()
        self.start_worker()
        self.retry()
        self.end()
        self.assertEqual([self.model.turns(name) for name in ("plan", "check-A", "a")], [[0, 1, 2, 2, 3], [0, 1, 1], [0, 1, 1, 2]])

    def test_a_session_goes_on_whether_the_cancel_or_the_end_of_its_call_arrives_first(self):
        turns = range(1, 6)
        for turn in turns:
            self.hold("a", turn)
        self.play({"a": [IN_TWO_STEPS[0], *([shell(f"touch {n}")] for n in turns), IN_TWO_STEPS[1]]}, complete=True, plan=ONE_TASK)
        for turn in turns:
            self.wait_for_turn("a", turn)
            self.worker.send_signal(signal.SIGSTOP)
            try:
                self.cancel_and_retry()
            finally:
                self.worker.send_signal(signal.SIGCONT)
        self.end()
        self.assertEqual(self.model.turns("a").count(0), 1, [self.ez("logs", f"r{turn}", "a") for turn in turns])

    def test_a_session_that_only_a_dead_worker_has_goes_on_after_a_waiver(self):
        self.hold("a", 1)
        self.play({"a": IN_TWO_STEPS}, complete=True, plan=[*ONE_TASK, checked("B"), task("b", "B", dependencies=["a"])])
        self.wait_for_turn("a", 1)
        self.worker.kill()
        self.worker.wait()
        self.ez("cancel", "r1")
        self.start_worker()
        self.run_id = json.loads(self.ez("goal", "waive", "r1", "B", "Later.", "--json"))["run"]
        self.end()
        self.assertEqual((self.states(), self.model.paid), ({"A": "holds", "B": "waived"}, [("a", turn) for turn in (0, 1, 1, 2)]))

    def test_finished_work_is_checked_and_merged_without_a_model(self):
        self.play({}, top={"gate": "test -e A || exit 0\n" + self.until("gate")}, complete=True,
                  plan=[checked("A"), task("a", "A", verify="test -e A; echo reached $((1 + 1))\n" + self.until("check"))])
        wait_until(lambda: "reached 2" in ez("logs", "r1", "a", data=self.box.data).stdout, "the check")
        self.cancel_and_retry()
        self.release("check")
        self.wait_for("a", "merging")
        attempt = self.tasks()["a"]["attempt"]
        self.cancel_and_retry()
        self.release("gate")
        self.end()
        self.assertEqual((self.merged("A").strip(), self.model.turns("a"), self.tasks()["a"]["attempt"]), ("yes", [0, 1], attempt))

    def test_a_run_that_has_nothing_left_to_build_has_a_branch_of_its_own(self):
        self.play({}, complete=True, plan=[checked("A"), task("a", "A", prompt=None, run="echo yes > A")],
                  top={"gate": "test -e .ez/requirements.md || exit 0\n" + self.until("gate")})
        self.wait_for("record-1", "merging")
        self.cancel_and_retry()
        self.release("gate")
        self.end()
        self.assertIn("Continued from run r1.", self.merged(".ez/requirements.md"))
        self.assertEqual(self.merged("A").strip(), "yes")


class OtherMachineTest(ModelGoalCase):
    def start_worker(self):
        machine = Sandbox()
        self.addCleanup(machine.close)
        types = shutil.copy(self.box.data / "agents.yaml", machine.root)
        self.worker = FarWorker(self.server, machine.root / "far", f'set -- "$@" --type exec,builtin --agents-file {types}')
        self.addCleanup(self.worker.close)

    def test_another_machine_gets_the_session_and_the_files(self):
        need_namespaces()
        self.hold("a", 1)
        self.play({"a": IN_TWO_STEPS}, complete=True, plan=ONE_TASK)
        self.wait_for_turn("a", 1)
        self.ez("cancel", "r1")
        wait_until(lambda: self.server.call("GET", "/v1/status")["tasks"]["leased"] == 0, "the worker's report")
        self.worker.kill()
        self.start_worker()
        self.ez("retry", "r1", "--follow")
        self.assertEqual(self.model.turns("a"), [0, 1, 1, 2])


class LaptopTest(ModelGoalCase):
    GOAL = ("goal", "Files say yes", "--agent", "builtin", "--yes", "--no-review")

    def setUp(self):
        super().setUp()
        (self.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {self.agent: {"models": ["scripted-1"], **self.type_keys()}}}))
        self.model.configure(self.box.data, self.dialect)
        self.addCleanup(ez, "down", data=self.box.data)

    def type_in(self, *arguments):
        client = subprocess.Popen([EZ, *arguments], cwd=self.repository, env={**os.environ, "EZ_DATA": str(self.box.data), "EZ_TEST_KEY": SECRET},
                                  stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        self.addCleanup(client.wait)
        self.addCleanup(client.kill)
        return client

    def crash(self, client):
        client.kill()
        os.kill(json.loads((self.box.data / "server.json").read_text())["pid"], signal.SIGKILL)
        self.ez("down")
        return client.communicate()[0]

    def test_after_a_crash_each_command_goes_on_with_the_one_goal(self):
        commands = [self.GOAL, ("goal",), ("follow",), ("resume", "r1"), ("retry", "r1")]
        self.model.scripts = {"plan": [calls(*ONE_TASK)], "a": [IN_TWO_STEPS[0], *([shell(f"touch {n}")] for n in range(len(commands))), IN_TWO_STEPS[1]]}
        for turn, command in enumerate(commands, 1):
            self.hold("a", turn)
            client = self.type_in(*command)
            self.wait_for_turn("a", turn)
            if command[0] in ("resume", "retry"):
                self.assertEqual(client.wait(), 0)
            self.assertEqual("r1 was interrupted, and runs again: Files say yes" in self.crash(client), turn > 1, command)
        self.assertEqual((self.model.turns("plan"), self.model.turns("a").count(0)), ([0, 1], 1))

    def test_the_same_goal_typed_again_is_not_built_twice(self):
        self.model.scripts = {"plan": [calls(*ONE_TASK)], "a": IN_TWO_STEPS}
        self.hold("a", 1)
        client = self.type_in(*self.GOAL)
        self.wait_for_turn("a", 1)
        self.crash(client)
        self.hold("a", 2)
        client = self.type_in(*self.GOAL)
        self.wait_for_turn("a", 2)
        self.assertIn("has more left than --budget", self.ez("retry", "r1", "--budget", "1", status=3))
        self.assertIn("r1 goes on, and may spend $30", self.type_in("retry", "r1", "--budget", "30").communicate()[0])
        self.ez("cancel", "r1")
        self.assertIn("r1 is the same goal", client.communicate()[0])
        said = self.type_in(*self.GOAL, "--budget", "3").communicate(timeout=300)[0]
        self.assertRegex(said, r"(?s)r2 takes up r1.*\$3.*The goal is met")
        self.assertEqual((self.model.turns("plan"), self.model.turns("a").count(0)), ([0, 1], 1))

    def test_a_goal_of_ez_up_goes_on_with_the_models_that_the_server_was_given(self):
        models = (self.box.data / "models.yaml").rename(self.box.data / "other.yaml")
        server = Server(self.box.data, 2, ["env", f"EZ_TEST_KEY={SECRET}"], ["--models", str(models)]).start()
        self.model.scripts = {"plan": [calls(*ONE_TASK)], "a": IN_TWO_STEPS}
        self.hold("a", 1)
        client = self.type_in(*self.GOAL)
        self.wait_for_turn("a", 1)
        client.kill()
        server.stop()
        self.assertIn("The goal is met", self.type_in("retry", "r1", "--follow").communicate(timeout=120)[0])
        self.ez("down")
        models.unlink()
        (self.box.root / "one.yaml").write_text("name: one\ntasks: [{id: a, run: 'true'}]\n")
        self.ez("run", str(self.box.root / "one.yaml"), "--follow")

    def test_other_options_or_anew_start_another_goal(self):
        self.model.scripts = {"plan": [calls(*ONE_TASK)]}
        unapproved = [word for word in self.GOAL if word != "--yes"]
        self.type_in(*unapproved).communicate()
        self.assertIn("run r2", self.type_in(*unapproved, "--anew").communicate()[0])
        self.type_in("cancel", "r2").communicate()
        self.assertRegex(self.type_in(*unapproved, "--network", "none").communicate()[0], "(?s)`ez retry r2` would keep its work.*run r3")

    def test_down_waits_for_a_server_that_is_already_stopping(self):
        Server(self.box.data).start().stop()
        with open(self.box.data / "log/LOCK") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            down = self.type_in("down")
            with self.assertRaises(subprocess.TimeoutExpired):
                down.wait(0.5)
        self.assertIn("No server runs", down.communicate()[0])
        self.assertEqual(Server(self.box.data).start().stop(), 0)


if __name__ == "__main__":
    unittest.main()
