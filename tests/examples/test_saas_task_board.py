"""examples/saas-task-board on the real binary: a goal in an empty folder, with the scripted answers."""
import json
import os
import re
import shutil
import subprocess
import sys
import unittest
from collections import Counter
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "e2e"))
import browser_tools  # noqa: E402
import task_board_faults  # noqa: E402
from harness import ROOT, Sandbox, Server, ez, git, wait_until  # noqa: E402

EXAMPLE = ROOT / "examples/saas-task-board"
CASSETTE = EXAMPLE / "cassette/cassette.jsonl"
PRODUCT = EXAMPLE / "cassette/product"
TYPES = "claude,gpt,deepseek,mistral"
PATIENCE = 900.0  # a machine that is busy with other tests hashes passwords slowly
REPLAYS = int(os.environ.get("EZ_REPLAYS", "50"))

CHANGE = """
name: change
inputs: {repo: {type: git}, patch: {type: string}}
repository: ${{ inputs.repo }}
gate: ez-accept
tasks:
  - id: change
    run: printf %s ${{ inputs.patch }} | git apply
    verify: node --test --test-reporter=tap
    retry: {max_attempts: 1}
    on_failure: continue
"""
REPLAY = """
name: replay
inputs: {repo: {type: git}}
repository: ${{ inputs.repo }}
tasks:
"""


@unittest.skipUnless(list(Path("/usr/lib/postgresql").glob("*/bin/postgres")), "PostgreSQL is not installed")
class SaasExample(unittest.TestCase):
    def setUp(self) -> None:
        self.shown = browser_tools.shown()
        self.box = Sandbox()
        self.addCleanup(self.box.close)
        self.repository = self.box.root / "repo"
        self.repository.mkdir()

    def serve(self, cassette: Path) -> None:
        # Keys that would be refused: nothing may ask a provider. A mirror may answer for the registry.
        keys = ["CLAUDE_API_KEY", "OPENAI_API_KEY", "DEEPSEEK_API_KEY", "MISTRAL_API_KEY"]
        self.server = Server(self.box.data, agents=2, wrapper=["env", "EZ_INTERNAL_HOSTS=npm", *(f"{key}=no-key" for key in keys)],
                             extra=["--agent-types", f"exec,{TYPES}", "--show", self.shown,
                                    "--cassette", str(cassette), "--cassette-mode", "strict"]).start()
        self.addCleanup(self.server.stop)
        wait_until(lambda: {one["type"] for one in self.server.call("GET", "/v1/agents")["items"]} >= set(TYPES.split(",")), "workers", PATIENCE)

    def ez(self, *arguments: str) -> str:
        done = ez(*arguments, data=self.box.data, cwd=self.repository, timeout=PATIENCE)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def build(self, cassette: Path = CASSETTE) -> None:
        self.serve(cassette)
        self.ez("goal", f"@{EXAMPLE}/start/PRODUCT.md", "--agent", "claude", "--types", TYPES, "--budget", "25", "--yes")
        git(self.repository, "merge", "-q", "ez/r1")

    def build_long_form(self) -> None:
        cassette = self.box.root / "long.jsonl"
        subprocess.run([sys.executable, "-B", str(EXAMPLE / "cassette/build.py"), "--long", str(cassette)], capture_output=True, check=True)
        self.build(cassette)

    def test_the_goal_builds_the_product(self) -> None:
        self.build()
        self.look_at_the_plan()
        self.look_at_the_calls()
        self.look_at_the_product()
        self.look_at_the_preview()

    def test_the_workflow_file_builds_it_too(self) -> None:
        self.serve(CASSETTE)
        shutil.copy(EXAMPLE / "start/PRODUCT.md", self.repository)
        for command in (("init", "-q", "-b", "main"), ("add", "-A"), ("commit", "-qm", "What is wanted")):
            git(self.repository, *command)
        self.ez("run", str(EXAMPLE / "workflow.yaml"), "--input", f"repo={self.repository}", "--follow")
        git(self.repository, "merge", "-q", self.server.run("r1")["branch"])
        self.look_at_the_plan()
        self.look_at_the_calls()
        self.look_at_the_product()

    def test_recorded_scripts_stop_each_fault_that_the_unit_tests_pass(self) -> None:
        self.build_long_form()
        self.server.register(CHANGE)
        (self.repository / "public/style.css").write_text((PRODUCT / "public/style.css").read_text() + "h1 { font-weight: 800; }\n")
        self.assertEqual(self.propose()[1], True, "a harmless change is merged")
        for name, fault in task_board_faults.FAULTS.items():
            with self.subTest(name):
                fault.plant(self.repository)
                log, merged = self.propose()
                self.assertRegex(log, r"# pass [1-9]\d+\n# fail 0\n# cancelled 0\n")
                self.assertFalse(merged, log)
                self.assertRegex(log.partition("# fail 0")[2], fault.report)

    def test_recorded_scripts_pass_every_time_without_a_fault(self) -> None:
        self.build_long_form()
        self.server.register(REPLAY + "".join(
            f"  - {{id: replay-{number}, workspace: read, run: ez-accept, retry: {{max_attempts: 1}}, on_failure: continue}}\n" for number in range(REPLAYS)))
        run = self.server.start_run("replay", {"repo": str(self.repository)})
        self.server.wait_for_run(run, PATIENCE + 60 * REPLAYS)
        logs = [self.ez("logs", run, f"replay-{number}") for number in range(REPLAYS)]
        self.assertEqual([log for log in logs if len(re.findall(r"^holds: ", log, re.MULTILINE)) != 3], [])
        self.assertEqual(self.server.run(run)["state"], "succeeded")

    def propose(self) -> tuple[str, bool]:
        """Hands the uncommitted changes to a task. Gives its log, and whether they reached the run's branch."""
        patch = git(self.repository, "diff")
        git(self.repository, "checkout", "-q", ".")
        run = self.server.start_run("change", {"repo": str(self.repository), "patch": patch})
        branch = self.server.wait_for_run(run, PATIENCE)["branch"]
        exists = git(self.repository, "branch", "--list", branch) != ""  # only from its first merge on
        return self.ez("logs", run, "change"), exists and git(self.repository, "diff", "HEAD", branch) != ""

    def look_at_the_plan(self) -> None:
        goal = self.server.call("GET", "/v1/runs/r1/goal")
        tasks = {task["id"]: task for task in goal["tasks"]}
        self.assertEqual([(one["state"], one["verdict"]["commit"]) for one in goal["requirements"]], [("holds", goal["run"]["head"])] * 6)
        for one in goal["requirements"][:5]:
            self.assertNotIn(one["seen_to_fail"]["written_by"], [None, *(tasks[name]["agent"] for name in one["tasks"])])
        self.assertEqual([change["by"] for change in goal["history"]], ["plan-1", "plan-2", "plan-3"])
        self.assertEqual({name: task["replaced_by"] for name, task in tasks.items() if task["state"] != "succeeded"},
                         {"guards": ["passwords", "throttle"]})
        self.assertIn("after 60 s one try is out of the window", self.ez("logs", "r1", "guards", "--attempt", "1"))
        board = self.ez("logs", "r1", "board")
        self.assertEqual(board.count("the check's result goes back to the model"), 1, board)
        self.assertIn("a request can name the id of another task", board)
        page = self.ez("logs", "r1", "page")
        self.assertEqual(page.count("the check's result goes back to the model"), 1, page)
        self.assertEqual(re.findall(r"(\w+) failed: #", page), ["mcp__product__browser_verify_element_visible"], page)
        self.assertIn("POST /api/signup answered 404", page)

    def look_at_the_calls(self) -> None:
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
            if artifact["name"] == "transcript.jsonl" and artifact["task"] not in ("guards", "board", "page"):
                self.assertNotIn('"is_error":true', self.server.call("GET", "/v1/artifacts/" + artifact["sha256"]).decode(), artifact["task"])

    def look_at_the_product(self) -> None:
        for path in (path for path in PRODUCT.rglob("*") if path.is_file()):
            self.assertEqual((self.repository / path.relative_to(PRODUCT)).read_bytes(), path.read_bytes(), path)
        self.assertEqual((self.repository / ".ez/requirements.md").read_text().count("- State: holds"), 6)
        self.assertEqual(len(list((self.repository / ".ez/acceptance").glob("*.js"))), 1)

    def look_at_the_preview(self) -> None:
        preview = json.loads(self.ez("preview", "r1", "--json"))
        cookies = str(self.box.root / "cookies")

        def visit(*arguments: str) -> str:
            return subprocess.run(["curl", "-fsSL", "--noproxy", "*", "-b", cookies, "-c", cookies, *arguments],
                                  text=True, capture_output=True, check=True, timeout=PATIENCE).stdout

        self.assertIn("<title>Task board</title>", visit(preview["ticket_url"]))
        visit("--json", json.dumps({"email": "grace@example.com", "password": "try the board"}), "-H", "Origin: " + preview["url"].rstrip("/"),
              preview["url"] + "api/sign-in")
        self.assertEqual([task["title"] for task in json.loads(visit(preview["url"] + "api/tasks"))["tasks"]],
                         ["Name the language", "Link the subroutines", "Find the moth"])


class Cassette(unittest.TestCase):
    def test_the_cassette_says_who_wrote_it_and_holds_no_key(self):
        text = CASSETTE.read_text()
        header = json.loads(text.splitlines()[0])
        self.assertRegex(header["note"], "model-written script, not a recording of the vendors' models")
        self.assertIsNone(re.search(r"\bsk-|ezl_|/tmp/ez-|Bearer", text))

    def test_the_lock_file_names_no_host(self) -> None:
        self.assertNotIn("://", (PRODUCT / "package-lock.json").read_text())

    def test_it_is_what_its_script_gives(self):
        done = subprocess.run([sys.executable, "-B", str(EXAMPLE / "cassette/build.py"), "--check"], text=True, capture_output=True)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)


if __name__ == "__main__":
    unittest.main()
