"""The example of a product as `make demo` builds it, on the real binary: a goal in an empty folder, with the scripted answers."""
import json
import re
import shutil
import subprocess
import sys
import unittest
from collections import Counter
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "e2e"))
from harness import ROOT, Sandbox, Server, ez, git, wait_until  # noqa: E402

EXAMPLE = ROOT / "examples/saas-task-board"
CASSETTE = EXAMPLE / "cassette/cassette.jsonl"
PRODUCT = EXAMPLE / "cassette/product"
TYPES = "claude,gpt,deepseek,mistral"
PATIENCE = 900.0  # a machine that is busy with other tests hashes passwords slowly


def why_not() -> str:
    """Why it cannot run here; empty when it can. The sandbox shows a task /usr and nothing else of the machine."""
    node = shutil.which("node", path="/usr/bin:/bin")
    if node is None:
        return "there is no Node.js in /usr/bin (Debian: nodejs)"
    version = subprocess.run([node, "--version"], text=True, capture_output=True, check=True).stdout.strip()
    return "" if int(version.lstrip("v").split(".")[0]) >= 18 else f"Node.js {version} is older than 18"


@unittest.skipIf(why_not(), why_not())
class SaasExample(unittest.TestCase):
    def setUp(self):
        self.box = Sandbox()
        self.addCleanup(self.box.close)
        self.repository = self.box.root / "repo"
        self.repository.mkdir()
        # Keys that would be refused: nothing may ask a provider.
        keys = ["CLAUDE_API_KEY", "OPENAI_API_KEY", "DEEPSEEK_API_KEY", "MISTRAL_API_KEY"]
        self.server = Server(self.box.data, agents=2, wrapper=["env", *(f"{key}=no-key" for key in keys)],
                             extra=["--agent-types", f"exec,{TYPES}", "--cassette", str(CASSETTE), "--cassette-mode", "strict"]).start()
        self.addCleanup(self.server.stop)
        wait_until(lambda: {one["type"] for one in self.server.call("GET", "/v1/agents")["items"]} >= set(TYPES.split(",")), "workers", PATIENCE)

    def ez(self, *arguments: str) -> str:
        done = ez(*arguments, data=self.box.data, cwd=self.repository, timeout=PATIENCE)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def test_the_goal_builds_the_product(self):
        self.ez("goal", f"@{EXAMPLE}/start/PRODUCT.md", "--agent", "claude", "--types", TYPES, "--budget", "25", "--yes")
        self.look_at_the_plan()
        self.look_at_the_calls()
        self.look_at_the_product()

    def test_the_workflow_file_builds_it_too(self):
        shutil.copy(EXAMPLE / "start/PRODUCT.md", self.repository)
        for command in (("init", "-q", "-b", "main"), ("add", "-A"), ("commit", "-qm", "What is wanted")):
            git(self.repository, *command)
        self.ez("run", str(EXAMPLE / "workflow.yaml"), "--input", f"repo={self.repository}", "--follow")
        self.look_at_the_plan()
        self.look_at_the_calls()
        self.look_at_the_product()

    def look_at_the_plan(self):
        goal = self.server.call("GET", "/v1/runs/r1/goal")
        tasks = {task["id"]: task for task in goal["tasks"]}
        self.assertEqual([(one["state"], one["verdict"]["commit"]) for one in goal["requirements"]], [("holds", goal["run"]["head"])] * 8)
        for one in goal["requirements"]:
            self.assertNotIn(one["seen_to_fail"]["written_by"], [None, *(tasks[name]["agent"] for name in one["tasks"])])
        self.assertEqual([change["by"] for change in goal["history"]], ["plan-1", "plan-2", "plan-3"])
        self.assertEqual({name: task["replaced_by"] for name, task in tasks.items() if task["state"] != "succeeded"},
                         {"guards": ["passwords", "throttle"]})
        self.assertIn("after 60 s one try is out of the window", self.ez("logs", "r1", "guards", "--attempt", "1"))
        board = self.ez("logs", "r1", "board")
        self.assertEqual(board.count("the check's result goes back to the model"), 1, board)
        self.assertIn("a request can change the id", board)

    def look_at_the_calls(self):
        """Each task took all of its answers and no tool failed, so the script says what happens."""
        written = Counter(json.loads(line)["request"]["body"]["task"] for line in CASSETTE.read_text().splitlines()[1:])
        costs = self.server.call("GET", "/v1/runs/r1/costs")
        items = [item for item in costs["items"] if item["calls"] > 0]
        taken = Counter()
        for item in items:
            taken[item["task"]] += item["calls"]
        self.assertLessEqual(taken.pop("guards"), written.pop("guards"))
        self.assertEqual(taken, written)
        self.assertEqual((costs["cost_microusd"], self.ez("cost", "r1").count("(replayed)")), (0, len(items)))
        for artifact in self.server.call("GET", "/v1/runs/r1/artifacts")["items"]:
            if artifact["name"] == "transcript.jsonl" and artifact["task"] not in ("guards", "board"):
                self.assertNotIn('"is_error":true', self.server.call("GET", "/v1/artifacts/" + artifact["sha256"]).decode(), artifact["task"])

    def look_at_the_product(self):
        git(self.repository, "merge", "-q", self.server.run("r1")["branch"])
        for path in (path for path in PRODUCT.rglob("*") if path.is_file()):
            self.assertEqual((self.repository / path.relative_to(PRODUCT)).read_bytes(), path.read_bytes(), path)
        self.assertEqual((self.repository / ".ez/requirements.md").read_text().count("- State: holds"), 8)
        used = subprocess.run([sys.executable, "-B", str(EXAMPLE / "use.py"), str(self.repository)], text=True, capture_output=True,
                              timeout=PATIENCE)
        self.assertEqual(used.returncode, 0, used.stdout + used.stderr)
        self.assertIn("Grace can neither change nor delete a task of Ada's", used.stdout)


class Cassette(unittest.TestCase):
    def test_the_cassette_says_who_wrote_it_and_holds_no_key(self):
        text = CASSETTE.read_text()
        header = json.loads(text.splitlines()[0])
        self.assertRegex(header["note"], "model-written script, not a recording of the vendors' models")
        self.assertIsNone(re.search(r"\bsk-|ezl_|/tmp/ez-|Bearer", text))

    def test_it_is_what_its_script_gives(self):
        done = subprocess.run([sys.executable, "-B", str(EXAMPLE / "cassette/build.py"), "--check"], text=True, capture_output=True)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)


if __name__ == "__main__":
    unittest.main()
