"""A small project at a forge, with a build step and one test that already fails, and changes to it as shell commands."""
import json
import subprocess
from pathlib import Path
from typing import Any

from forge_case import ForgeCase
from forge_stand_in import Json
from harness import ez, git

CHECK = "python3 -m unittest"


def writes_test(path: str, call: str, value: int) -> str:
    module = call.partition(".")[0]
    return (rf"printf 'import unittest\nimport {module}\n\nclass Case(unittest.TestCase):\n"
            rf"    def test_{module}(self):\n        self.assertEqual({call}, {value})\n' > {path}")


def writes_function(module: str, value: int) -> str:
    return rf"printf 'def {module}():\n    return {value}\n' > {module}.py"


PROJECT = "; ".join([
    "echo __pycache__ > .gitignore; mkdir .ez",
    f"echo 'parts: {{app: {{build: python3 -m compileall -q ., test: {CHECK}}}}}' > .ez/environment.yaml",
    writes_function("total", 3), writes_test("test_total.py", "total.total()", 3),
    writes_function("tax", 0), writes_test("test_tax.py", "tax.tax()", 7)])
ADDS_FEE = writes_function("fee", 2) + "; " + writes_test("test_fee.py", "fee.fee()", 2)
BREAKS_TOTAL = writes_function("total", 4)
SKIPS_TOTAL = """sed -i 's/^    def/    @unittest.skip("later")\\n&/' test_total.py"""
FIXES_TAX = writes_function("tax", 7)
AUTHOR = ("--agent", "author", "--no-review")


def asked(change: str) -> str:
    return f"Change the shop\nDO[{change}]"


class EntranceCase(ForgeCase):
    clone: Path
    remote: str  # to which people push

    def add_project(self, clone: Path, remote: str) -> None:
        self.clone, self.remote = clone, remote
        git(clone, "config", "user.name", "Ada")
        git(clone, "config", "user.email", "ada@example.test")
        self.main = self.commit("main", PROJECT)
        git(clone, "reset", "-q", "--hard", self.main)
        git(clone, "push", "-q", remote, "main")
        git(clone, "update-ref", "refs/remotes/origin/main", "main")

    def commit(self, on: str, change: str) -> str:
        """A person's commit, on no branch."""
        git(self.clone, "checkout", "-q", "--detach", on)
        subprocess.run(["bash", "-ec", change], cwd=self.clone, check=True)
        git(self.clone, "add", "-A")
        git(self.clone, "commit", "-qm", "Change the shop")
        made = git(self.clone, "rev-parse", "HEAD").strip()
        git(self.clone, "checkout", "-q", "main")
        return made

    def push(self, branch: str, change: str) -> str:
        git(self.clone, "fetch", "-q", self.remote, branch)
        made = self.commit("FETCH_HEAD", change)
        git(self.clone, "push", "-q", self.remote, f"{made}:refs/heads/{branch}")
        return made

    def in_clone(self, *arguments: str) -> Any:
        """What the command prints as JSON. Its result may be negative."""
        done = ez(*arguments, "--json", data=self.box.data, cwd=self.clone)
        self.assertIn(done.returncode, (0, 1), done.stdout + done.stderr)
        return json.loads(done.stdout)

    def verdict(self, run: str) -> Json:
        self.run_id = run
        verdict: Json = self.until(lambda: (found := self.server.run(run).get("verdict")) and found["outcome"] != "pending" and found)
        return verdict

    def finished_job(self, change: str, *options: str) -> Json:
        run: Json = self.in_clone("do", asked(change), *AUTHOR, *options)
        self.assertEqual(run["state"], "succeeded", run)
        return run

    def propose(self, change: str, *options: str) -> str:
        """The branch of a job's pull request. `run_id` is then the run that follows it."""
        self.run_id = self.in_clone("pr", self.finished_job(change, *options)["id"])["followed_by"]
        self.reaches("pr-review-1", "signal")
        return str(self.task("pr-open")["output"]["branch"])
