"""What people see of the merge queue and its batches, and the session of an agent whose change comes back."""
import json
import threading
import unittest

from harness import Sandbox, Server, ez, git, make_repository, wait_until
from people import Client
from talking import Step, Talking

# The agent runs its prompt's first line. Pausing `exec` holds the queue, and lets the agents work.
AGENT = {"runner": "cli", "limits": {"checks": 0}, "cli": {"command": ["bash", "-ec", 'eval "$(head -n 1 "$0")"; echo done', "{prompt_file}"]}}
HIDDEN = {"name": "hidden", "deny": ["run.read"], "principals": ["user:ada"], "when": "has(resource.workflow) && resource.workflow == 'secret'"}


class Queue(unittest.TestCase):
    def setUp(self) -> None:
        self.box = Sandbox()
        self.addCleanup(self.box.close)
        self.box.data.mkdir()
        self.shared = self.box.root / "shared"
        self.shared.mkdir()
        self.repository = make_repository(self.box.root / "repo")
        self.held = f"until [ -e {self.shared}/go ]; do sleep 0.1; done"
        for name, settings in (("agents", {"version": 1, "types": {"mine": AGENT}}), ("telemetry", {"interval": "1s"}),
                               ("security", {"policy": {"rules": [HIDDEN]}})):
            (self.box.data / f"{name}.yaml").write_text(json.dumps(settings))

    def serve(self, slots: int) -> None:
        self.server = Server(self.box.data, agents=slots, extra=["--agent-types", "exec,mine", "--show", str(self.shared)]).start()
        self.addCleanup(self.server.stop)
        wait_until(lambda: len(self.server.call("GET", "/v1/agents")["items"]) == 2, "both workers")
        self.ez("pause", "--agent-type", "exec", "-m", "not yet")

    def ez(self, *arguments: str) -> str:
        done = ez(*arguments, data=self.box.data, cwd=self.repository)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def queue(self, name: str, tasks: str, gate: str, **last: object) -> str:
        """A run whose tasks are all in the queue. Each letter is a task that adds a file; `last` has more keys of the last one."""
        listed = [{"id": task, "agent": {"type": "mine"}, "prompt": f"touch {task}.txt", "verify": "ls", "protect": "none"} for task in tasks]
        listed[-1] |= last
        self.server.register(json.dumps({"name": name, "repository": str(self.repository), "branch": "work", "gate": gate, "tasks": listed}))
        run = self.server.start_run(name)
        wait_until(lambda: all(task["state"].startswith("merge_") for task in self.server.run(run)["tasks"]), "all changes in the queue")
        return run

    def wait_for(self, run: str, statuses: list[str]) -> dict:
        def look() -> dict | None:
            queue = self.server.run(run)["merge_queue"]
            return queue if [change["status"] for change in queue["changes"]] == statuses else None
        return wait_until(look, f"the statuses {statuses}")

    def metric(self, series: str) -> float:
        lines = self.server.call("GET", "/metrics").decode().splitlines()
        return sum(float(line.split()[1]) for line in lines if line.startswith(series))

    def test_a_batch_of_two_runs_while_it_waits_and_in_the_record(self) -> None:
        self.serve(1)
        gate = self.held + "; test -e c.txt"  # no merge in the middle of the batch passes
        self.queue("open", "ab", gate)
        self.queue("secret", "c", gate)
        self.assertRegex(self.ez("why", "r2", "c"), r"(?s)number 3 of 3 .*waiting for the 2 ahead.*not known yet.*agent type exec was paused .*not yet")
        self.ez("resume", "--agent-type", "exec")
        first, second, _ = (change["task"] for change in self.wait_for("r1", ["batch"] * 3)["changes"])
        shown = self.ez("show", "r1")
        self.assertRegex(shown, rf"{second} +merging .*2 of 3: being checked in a batch of 3")
        self.assertIn(f"merge queue: 3 changes (2 of this run); being checked in a batch of 3: {first}, {second}, r2/c;", shown)
        self.assertIn(f"`ez logs r1 {first}`", self.ez("why", "r2", "c"))
        self.server.call("POST", "/v1/accounts", {"name": "ada", "kind": "person", "roles": ["viewer"]})
        ada = Client(self.server, self.server.call("POST", "/v1/keys", {"account": "ada"})["key"])
        for path in ("", "/trace", "/tasks/a/why"):
            seen = json.dumps(ada.call("GET", "/v1/runs/r1" + path))
            self.assertIn(f"{first}, {second} and 1 more", seen)
            self.assertNotRegex(seen, r"\br2\b")
        wait_until(lambda: self.metric("ez_merge_queue_depth") == 3, "the depth in the metrics")

        (self.shared / "go").touch()
        self.assertEqual([self.server.wait_for_run(run)["state"] for run in ("r1", "r2")], ["succeeded"] * 2)
        head, tree = git(self.repository, "rev-parse", "work", "work^{tree}").split()
        self.assertIn(f"passed in a batch of 3 on {head[:12]}; ez logs r1 {first}", self.ez("show", "r1"))
        for command in ("why", "logs"):
            self.assertIn(f"`ez logs r1 {first}`", self.ez(command, "r2", "c"))
        spans = self.server.call("GET", "/v1/runs/r2/trace")["spans"]
        self.assertEqual([span["name"] for span in spans if span["depth"] == 2], ["assignment", "attempt", "waiting merge_queued"])
        self.assertEqual(spans[1]["attributes"]["ez.merge.log"], f"r1/{first}")
        self.assertEqual([self.metric(f'ez_merge_candidates_total{{result="{result}"}}') for result in ("passed", "failed")], [1, 0])
        wait_until(lambda: self.metric("ez_merge_queue_wait_seconds_count") == 3, "the waits in the metrics")

        proof = str(self.box.root / "proof.json")
        self.assertIn(f"{head[:12]}, tree {tree[:12]}, in a batch of 3", self.ez("proof", "r1", "--output", proof))
        for command in (("validate", "r1", "--show", str(self.shared)), ("proof", proof, "--rerun")):
            checks = json.loads(self.ez(*command, "--task", first, "--json"))["checks"]
            self.assertEqual([(check["verdict"], check["commit"]) for check in checks], [("passed", head)])
        self.assertIn("never been checked", self.ez("rollback", "r1", "--dry-run"))

    def test_a_trial_that_has_passed_and_a_pause(self) -> None:
        self.serve(2)
        gate = f"sleep 0.6; test -e c.txt || {self.held}"  # a quicker check gets no trials
        self.queue("one", "ab", gate)
        self.queue("two", "c", gate)
        self.ez("resume", "--agent-type", "exec")
        self.wait_for("r2", ["batch", "batch", "passed"])
        self.assertIn("passed, and waiting for the 2 ahead", self.ez("why", "r2", "c"))
        self.ez("pause", "--workflow", "two", "-m", "frozen")
        aside = self.wait_for("r2", ["batch", "batch", "paused"])["changes"][-1]
        self.assertEqual((aside["position"], aside["expected_wait_ms"], aside["pause"]["comment"]), (None, None, "frozen"))
        self.assertIn("set aside while the workflow two is paused by", self.ez("show", "r2"))

    def test_the_wait_is_known_once_a_worker_can_merge(self) -> None:
        self.server = Server(self.box.data).start()
        self.addCleanup(self.server.stop)
        agent = self.server.call("POST", "/v1/agents", {"name": "hand", "type": "mine", "capacity": 2})["agent"]
        self.server.register(json.dumps({"name": "w", "repository": str(self.repository), "tasks": [
            {"id": task, "agent": {"type": "mine"}, "prompt": "Work."} for task in "ab"]}))
        self.server.start_run("w")
        commit = git(self.repository, "rev-parse", "HEAD").strip()
        results = [{"fence": item["fence"], "run": "r1", "task": item["task"], "attempt": 1, "outcome": "succeeded", "branch": "main", "commit": commit,
                    "check_ms": 60_000}
                   for item in self.server.call("POST", "/v1/work", {"agent": agent, "want": 2, "wait_ms": 10_000})["tasks"]]
        self.server.call("POST", "/v1/work", {"agent": agent, "want": 0, "results": results})
        for task in "ab":
            self.assertRegex(self.ez("why", "r1", task), r"(?s)not known yet.*needs an exec worker, or an `ez agent` of the task's own type mine")
        self.server.call("POST", "/v1/agents", {"name": "merger", "type": "exec", "capacity": 1})
        self.assertIn("the first is waiting for a worker; expected wait: about 60 s", self.ez("show", "r1"))


class HandedBack(Talking):
    def test_it_goes_on_in_its_session_with_what_still_applies(self) -> None:
        self.start()
        git(self.repository, "branch", "work")
        gate = threading.Event()
        self.addCleanup(gate.set)
        self.provider.plan = [Step("sed -i 's/^2$/mine/; s/^17$/far/' numbers.txt; rm README.md; echo new > new.txt", gate=gate),
                              Step(until="conflicting parts of README.md, numbers.txt"), Step("sed -i 's/^theirs$/& and mine/' numbers.txt")]
        self.server.register(json.dumps({"name": "w", "repository": str(self.repository), "branch": "work", "tasks": [
            {"id": "t", "agent": {"type": self.agent}, "prompt": "Do the work.", "verify": "true", "retry": {"max_attempts": 2, "backoff": "1ms"}}]}))
        self.run_id = self.server.start_run("w")
        self.wait_for_step(0)
        git(self.repository, "checkout", "-q", "work")
        self.commit({"numbers.txt": (self.repository / "numbers.txt").read_text().replace("\n2\n", "\ntheirs\n"), "README.md": "Changed.\n"})
        git(self.repository, "checkout", "-q", "main")
        gate.set()
        self.assert_done(2, [0, 1, 2, 3])
        self.assertIn("conflicts with work that was merged meanwhile", self.provider.bill[2].request)
        lines = git(self.repository, "show", "work:numbers.txt").splitlines()
        self.assertEqual((len(lines), lines[2], lines[17]), (20, "theirs and mine", "far"))
        self.assertEqual(git(self.repository, "show", "work:new.txt", "work:README.md"), "new\nChanged.\n")
        self.assertEqual([each["name"] for each in self.task()["artifacts"]], ["transcript.jsonl"])


if __name__ == "__main__":
    unittest.main()
