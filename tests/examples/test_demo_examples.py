"""The examples of `make demo` on the real binary, with their scripted replies."""
import json
import os
import re
import shutil
import subprocess
import sys
import textwrap
import unittest
from collections import Counter
from pathlib import Path

sys.path[:0] = [str(Path(__file__).resolve().parents[1] / folder) for folder in ("e2e", "servers")]
import browser_tools  # noqa: E402
from harness import ROOT, Sandbox, Server, ez, git, wait_until  # noqa: E402
from postgres import Postgres  # noqa: E402

PATIENCE = 1500.0  # a goal takes five minutes of CPU, and shares two cores with four other tests
RECORD = "Record the requirements"
needs_postgres = unittest.skipUnless(list(Path("/usr/lib/postgresql").glob("*/bin/postgres")), "PostgreSQL is not installed")


@unittest.skipUnless(shutil.which("npm"), "npm is not installed")
class ExampleCase(unittest.TestCase):
    def setUp(self) -> None:
        self.box = Sandbox()
        self.addCleanup(self.box.close)
        self.repository = self.box.root / "repo"
        self.server = None
        self.addCleanup(self.stop)

    def stop(self) -> None:
        if self.server:
            self.server.stop()

    def serve(self, types: str, *options: str) -> None:
        # A mirror may answer for the registry.
        self.server = Server(self.box.data, agents=2, wrapper=["env", "EZ_INTERNAL_HOSTS=npm,pypi"], extra=["--agent-types", f"exec,{types}", *options]).start()
        wait_until(lambda: {one["type"] for one in self.server.call("GET", "/v1/agents")["items"]} >= set(types.split(",")), "workers", PATIENCE)

    def ez(self, *arguments: str) -> str:
        done = ez(*arguments, data=self.box.data, cwd=self.repository, timeout=PATIENCE)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout


class ReviewedChange(ExampleCase):
    example = ROOT / "examples/reviewed-change"

    def test_the_reviewer_finds_what_the_tests_miss(self) -> None:
        shutil.copytree(self.example / "project", self.repository)
        for command in (("init", "-q", "-b", "main"), ("add", "-A"), ("commit", "-qm", "Add invoices")):
            git(self.repository, *command)
        self.box.data.mkdir()
        shutil.copy(self.example / "agents.yaml", self.box.data)
        self.serve("author,reviewer")
        said = self.ez("do", "Totals are rounded twice; fix that", "--agent", "author", "--reviewer", "reviewer")
        shown = (ROOT / "README.md").read_text().partition("--agent author --reviewer reviewer\n    …\n")[2].partition("\n\n")[0]
        self.assertRegex(said, re.sub(r"[0-9a-f]{12}", "[0-9a-f]+", re.escape(textwrap.dedent(shown))) + "\n\n  ez review")
        self.assertIn("NaN", self.ez("review", "r1", "--plain"))
        self.assertIn("net += line.cents * (line.quantity ?? 1);", git(self.repository, "show", "ez/r1:invoice.js"))


@needs_postgres
class Studio(ExampleCase):
    example = ROOT / "examples/studio"

    def test_a_product_is_built_on_the_django_starter(self) -> None:
        self.repository.mkdir()
        cassette = self.box.root / "studio.jsonl"
        cassette.write_bytes(subprocess.check_output([sys.executable, "-B", self.example / "replies.py"]))
        self.serve("claude", "--cassette", str(cassette), "--cassette-mode", "strict", "--show", browser_tools.shown())
        said = self.ez("goal", f"@{self.example}/PRODUCT.md", "--agent", "claude", "--yes")
        self.assertRegex(said, r"(?s)Checked: 4 of 4 requirements hold.*docker compose up")
        self.assertEqual([Path(path).read_bytes()[1:4] for path in re.findall(r"/\S+/pages/r1/\S+", said)], [b"PNG"] * 2)
        files = git(self.repository, "ls-tree", "-r", "--name-only", "ez/r1")
        self.assertIn("apps/bookings/migrations/0001_initial.py", files)
        self.assertNotIn("billing", files)
        self.assertEqual(len(list(self.box.data.glob("environments/*/inputs"))), 1, "the packages are installed once")


@needs_postgres
class TeamNotes(ExampleCase):
    example = ROOT / "examples/team-notes"

    def test_a_web_service_is_built_and_changed_twice(self) -> None:
        self.repository.mkdir()
        self.replay("build")
        self.ez("goal", f"@{self.example}/PRODUCT.md", "--agent", "claude", "--types", "claude,gpt", "--yes")
        self.assert_met("r1", features=4, journeys=2)
        self.replay("delete")
        self.ez("goal", "change", "r1", "The owner can delete a note.", "--yes")
        self.ez("follow", "r2")
        self.assert_met("r2", features=5, journeys=1)
        self.replay("tags")
        self.ez("goal", "change", "r2", "The #words of a note are its tags, also in existing notes.", "--yes")
        self.ez("follow", "r3")
        self.assert_met("r3", features=6, journeys=1)
        self.assertIn("earlier notes lack their tags", self.ez("logs", "r3", "tags"))
        self.stop()

        clone = self.box.root / "clone"
        git(self.box.root, "clone", "-q", "-b", "ez/r3", str(self.repository), str(clone))
        said = self.run_ci(clone)
        self.assertRegex(said["npm test"], r"pass 12\n")
        self.assertIn("the data of 3.json survives", said["npm test"])
        self.assertRegex(said["node tests/access/run.mjs"], r"^8 routes, \d\d+ attempts, 0 routes at fault")
        self.assertEqual(git(clone, "status", "--porcelain"), "")
        for part in ("Express", "DELETE /api/notes/:note", "#words"):
            self.assertIn(part, (clone / "DESIGN.md").read_text())
        subjects = git(clone, "log", "--reverse", "--format=%s").splitlines()
        subjects[2:4] = sorted(subjects[2:4])  # built side by side
        self.assertEqual(subjects, ["First commit", "Set up Express, PostgreSQL, lint and CI", "Add notes and their page", "Add sign-up, sign-in and members",
                                    RECORD, "Let the owner delete notes", RECORD, "Tag notes by their #words", RECORD])

    def replay(self, name: str) -> None:
        self.stop()
        self.cassette = self.box.root / f"{name}.jsonl"
        self.cassette.write_bytes(subprocess.check_output([sys.executable, "-B", self.example / "replies.py", name]))
        self.serve("claude,gpt", "--cassette", str(self.cassette), "--cassette-mode", "strict", "--show", browser_tools.shown())

    def assert_met(self, run: str, features: int, journeys: int) -> None:
        written = Counter(json.loads(line)["request"]["body"]["task"] for line in self.cassette.read_text().splitlines()[1:])
        taken = Counter()
        for item in self.server.call("GET", f"/v1/runs/{run}/costs")["items"]:
            taken[item["task"]] += item["calls"]
        goal = self.server.call("GET", f"/v1/runs/{run}/goal")
        names = ["access", "launch-health", "launch-settings", "launch-migrations", *(f"R{number + 1}" for number in range(features))]
        with self.subTest(run):
            self.assertEqual((taken, goal["verdict"]["outcome"]), (written, "checked"))
            self.assertEqual({one["id"]: one["state"] for one in goal["requirements"]}, dict.fromkeys(names, "holds"))
            self.assertEqual([journey["result"] for one in goal["exploration"]["rounds"] for journey in one["journeys"]], ["holds"] * journeys)

    def run_ci(self, clone: Path) -> dict[str, str]:
        """The output of each command of the product's CI."""
        database = Postgres().start()
        self.addCleanup(database.stop)
        variables = {name: value for name, value in os.environ.items() if not name.startswith("EZ_")}
        variables |= {"DATABASE_URL": database.address, "npm_config_audit": "false", "npm_config_prefer_offline": "true"}
        said = {}
        for command in re.findall(r"- run: (.*)", (clone / ".github/workflows/ci.yml").read_text()):
            done = subprocess.run(command, shell=True, cwd=clone, env=variables, text=True, capture_output=True, timeout=PATIENCE)
            self.assertEqual(done.returncode, 0, f"{command}\n{done.stdout}{done.stderr}")
            said[command] = done.stdout
        return said


if __name__ == "__main__":
    unittest.main()
