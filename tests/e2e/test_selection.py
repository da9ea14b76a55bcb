"""The choice of agents on the real binary: server, gateway, worker, sandbox, merge. Only the provider is a script."""
import json
import subprocess
import unittest
from typing import Any

from harness import EZ, Problem, Sandbox, Server, ez, git, make_repository, wait_until
from llm_provider import SECRET, Provider, messages_stream

# By type: the price of a million tokens, and the share of tasks that its model is said to solve.
FLEET = {"cheap": (200_000, 60), "strong": (4_000_000, 75)}
CHECK = "grep -q right answer.txt"


class SelectionTest(unittest.TestCase):
    def setUp(self) -> None:
        self.box = Sandbox()
        self.addCleanup(self.box.close)
        self.provider = Provider([()], self.answer)
        self.addCleanup(self.provider.close)
        self.models = self.provider.configure(self.box.root)
        (self.box.root / "prices.json").write_text(json.dumps({"dated": "2026-11-22", "models": [
            {"provider": "one", "model": f"scripted-{name}", "input": price, "output": price, "max_output_tokens": 1000}
            for name, (price, _) in FLEET.items()]}))

    def answer(self, turn: int) -> str:
        """The cheap model gets hard tasks wrong, and never ends endless ones."""
        request = self.provider.requests[turn]
        if len(request["messages"]) > 1:
            return messages_stream(1, "finish", {"summary": "done"})
        weakness = json.dumps(request["messages"]) if request["model"] == "scripted-cheap" else ""
        if "ENDLESS" in weakness:
            return messages_stream(0, "run_command", {"command": "tail -f /dev/null"})
        return messages_stream(0, "write_file", {"path": "answer.txt", "content": "wrong" if "HARD" in weakness else "right"})

    def serve(self, name: str = "first", *options: str) -> None:
        data = self.box.root / name
        data.mkdir()
        (data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {
            kind: {"runner": "llm", "models": [f"scripted-{kind}"], "limits": {"checks": 0, "max_output_tokens": 1000}}
            for kind in FLEET}}))
        (data / "ratings.json").write_text(json.dumps({"models": [
            {"model": f"scripted-{kind}", "solves_percent": solves} for kind, (_, solves) in FLEET.items()]}))
        self.server = Server(data, agents=2, wrapper=["env", "EZ_TEST_KEY=" + SECRET],
                             extra=["--models", self.models, "--agent-types", "exec,cheap,strong", *options]).start()
        self.addCleanup(self.server.stop)
        wait_until(lambda: len(self.server.call("GET", "/v1/agents")["items"]) == 3, "the workers")
        self.repository = make_repository(self.box.root / f"{name}-repository")

    def ez(self, *arguments: str, status: int = 0) -> str:
        done = ez(*arguments, data=self.server.data)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout if status == 0 else done.stdout + done.stderr

    def workflow(self, **keys: Any) -> str:
        path = self.box.root / "fix.json"
        path.write_text(json.dumps({
            "name": "fix", "repository": str(self.repository), "inputs": {"what": {"type": "string", "default": "EASY"}},
            "tasks": [{"id": "fix", "agent": {"type": "auto"}, "prompt": "${{ inputs.what }}", "verify": CHECK, **keys}]}))
        return str(path)

    def starters(self, run: str) -> list[list[tuple[str, str | None]]]:
        choices = self.server.run(run)["tasks"][0]["selection"]["choices"]
        return [sorted((one["agent"].split("/")[0], one["outcome"]) for one in choice["agents"] if one["chosen"]) for choice in choices]

    def ladder_and_race(self) -> None:
        said = self.ez("run", self.workflow(), "-i", "what=HARD", "--budget", "10", "--deadline", "24h", "--follow")
        self.assertIn("Forecast: likely $", said)
        self.assertRegex(said, r"fix attempt \d failed, retries: VERIFY_FAILED")
        self.assertEqual(self.starters("r1"), [[("cheap", "refused")], [("strong", "accepted")]])
        self.assertEqual(git(self.repository, "show", "ez/r1:answer.txt"), "right")
        self.assertRegex(self.ez("why", "r1", "fix"), r"cheap/scripted-cheap +60% +61% +93% +\$0.03 +5m00s +\$4\.\d\d +refused")

        self.ez("run", self.workflow(race=2), "-i", "what=ENDLESS", "--follow")
        self.assertEqual(self.starters("r2"), [[("cheap", None), ("strong", "accepted")]])
        self.assertEqual(git(self.repository, "show", "ez/r2:answer.txt"), "right")
        task = self.server.run("r2")["tasks"][0]
        self.assertEqual((task["agent_type"], task["attempt"]), ("strong", 1))  # its check was known by then

    def test_ladder_and_race_live_and_from_the_recording(self) -> None:
        cassette = self.box.root / "cassette.jsonl"
        cassette.write_text(json.dumps({"ez_cassette": 1, "match": {"patterns": ["[0-9a-f]{7,40}"]}}) + "\n")
        self.serve("first", "--cassette", str(cassette), "--cassette-mode", "record")
        self.ladder_and_race()
        self.assertIn("The agent cheap/scripted-cheap tried this task", json.dumps(self.provider.requests[2]))
        self.assertIn("r1/fix,cheap/scripted-cheap,0,0.000048\n", self.ez("select", "export"))
        wait_until(lambda: self.server.call("GET", "/v1/scores")["items"][1]["accepted"] == 2, "the last verdict")
        self.server.stop()
        self.assertRegex(self.ez("agents", "--scores"), r"strong/scripted-strong .* 2 +2\n")

        calls = len(self.provider.requests)
        self.serve("second", "--cassette", str(cassette), "--cassette-mode", "strict")
        self.ladder_and_race()
        self.assertEqual(len(self.provider.requests), calls)

    def test_an_optimizer_with_a_green_check_and_with_too_little_money(self) -> None:
        self.serve()
        said = self.ez("run", self.workflow(agent={"type": "cheap"}, verify="true"), "--optimizer", "ml-agent-selector", "--follow")
        self.assertEqual(self.starters("r1"), [[("strong", "accepted")]])
        self.assertIn("`check: write`", said)

        self.ez("run", self.workflow(agent={"type": ["cheap"]}), "--budget", "0.01")
        wait_until(lambda: self.server.run("r2")["state"] == "paused", "the request for money")
        self.assertEqual(self.server.run("r2")["cost_microusd"], 0)
        forecast = self.ez("cost", "r2", "--forecast")
        self.assertIn("list price, public rating", forecast)
        self.assertIn("The budget of $0.01 may not suffice", forecast)
        self.ez("budget", "r2", "--add", "1")
        self.assertEqual(self.server.wait_for_run("r2")["state"], "succeeded")

        self.ez("run", self.workflow(agent={"type": ["absent"]}))
        self.assertIn("No worker offers", self.ez("why", "r3", "fix"))
        for name, value in (("optimizer", "best"), ("cost_budget", -1), ("cost_budget", "5"), ("deadline", "soon"), ("agent", "exec")):
            with self.assertRaisesRegex(Problem, f"REQUEST_INVALID: {name}"):
                self.server.call("POST", "/v1/runs", {"workflow": "fix", name: value})

    def test_who_follows_a_run_hears_when_its_deadline_comes_into_danger(self) -> None:
        self.serve()
        said, workflow = self.box.root / "said", self.box.root / "many.json"
        workflow.write_text(json.dumps({"name": "many", "tasks": [
            {"id": "list", "approval": {"message": "Go on?"}, "run": f"echo '{list(range(100))}' > $EZ_OUTPUT"},
            {"id": "fix", "dependencies": ["list"], "for_each": "${{ tasks.list.output }}", "max_parallel": 1, "prompt": "ENDLESS",
             "agent": {"type": ["cheap"]}}]}))
        with open(said, "w") as out:
            following = subprocess.Popen([EZ, "run", workflow, "--deadline", "3h", "--follow", "--data", self.server.data],
                                         stdin=subprocess.DEVNULL, stdout=out, stderr=out)
        self.addCleanup(following.wait)
        self.addCleanup(following.terminate)
        wait_until(lambda: "Go on?" in said.read_text(), "the approval")
        self.assertNotIn("may be missed", said.read_text())
        self.ez("approve", "r1", "list")  # a hundred tasks, where the first forecast counted one
        wait_until(lambda: "may be missed: `ez budget r1 --extend TIME`" in said.read_text(), "the warning")
        self.assertEqual(said.read_text().count("Forecast: likely"), 2)

    def test_the_benchmark_can_go_through_the_selector(self) -> None:
        self.server = Server(self.box.data).start()
        self.addCleanup(self.server.stop)
        self.ez("bench", "flow", "--workflows", "20", "--agents", "4", "--select")
        limits = [one["subscription"]["agents"] for one in self.server.call("GET", "/v1/agents")["items"]]
        self.assertGreaterEqual(min(limits), 80, "the account's limit would be measured instead of the selector")
        wait_until(lambda: sum(one["accepted"] for one in self.server.call("GET", "/v1/scores")["items"]) == 80, "a verdict for each task")

    def test_compare(self) -> None:
        self.serve()
        tasks, table = self.box.root / "tasks.jsonl", self.box.root / "table.csv"
        command = ("compare", self.workflow(), "--agents", "cheap,strong", "--tasks", str(tasks))
        tasks.write_text('{"what": "EASY"}\n{"wat": "HARD"}\n')
        self.assertIn("tasks.jsonl:2", self.ez(*command, status=2))
        tasks.write_text('{"what": "EASY"}\r\n\r\n{"what": "HARD"}\r\n')
        cheap, strong = json.loads(self.ez(*command, "--csv", str(table), "--json"))["agents"]
        self.assertEqual((cheap["solved"], strong["solved"], cheap["tasks"]), (1, 2, 2))
        self.assertAlmostEqual(strong["solved_percent"]["low"], 34.2, delta=0.1)
        self.assertAlmostEqual(strong["cost_usd"]["mean"], 2 * 120 * 4e-6)
        self.assertRegex(self.ez("select", "replay", str(table)), r"policy +100.00%")

    def test_wrong_ratings_keep_the_server_from_starting(self) -> None:
        self.box.data.mkdir()
        (self.box.data / "ratings.json").write_text('{"models": [{"model": "m", "solves_percent": 170}]}')
        done = ez("up", "--listen", "127.0.0.1:0", "--agents", "0", data=self.box.data)
        self.assertIn("ratings.json: models[0].solves_percent", done.stderr)


if __name__ == "__main__":
    unittest.main()
