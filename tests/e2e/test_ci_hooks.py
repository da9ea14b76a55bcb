"""The hook under the real pre-commit, and the step of the GitHub Action as action.yml declares it."""
import json
import os
import re
import subprocess
import sys
import unittest

from forge_case import ForgeCase, work
from github_stand_in import GitHub
from harness import EZ, PATIENCE, ROOT, Server, git, make_repository
from sdks import SdkCase, environment, git_address, output_of, python_tools

CHECK = """name: check
inputs: {repo: {type: git}}
repository: ${{ inputs.repo }}
tasks: [{id: look, workspace: read, run: grep -q good README.md, retry: {max_attempts: 1}, on_failure: fail}]
"""
EXITS = """name: exits
inputs: {status: {type: int}}
tasks: [{id: end, run: "exit ${{ inputs.status }}", retry: {max_attempts: 1}, on_failure: fail}]
"""


class PreCommit(SdkCase):
    def test_the_run_decides_about_the_commit(self) -> None:
        root = self.box.root
        (root / "bin").mkdir()
        (root / "bin/ez").symlink_to(EZ)
        variables = {"PYTHONPATH": python_tools(), "PRE_COMMIT_HOME": root / "cache", "EZ_DATA": self.box.data,
                     "PATH": f"{root}/bin:{os.environ['PATH']}"}
        repository = make_repository(root / "repo")
        hooks = {"repo": git_address(root / "origin"), "rev": git(root / "origin", "rev-parse", "HEAD").strip(),
                 "hooks": [{"id": "ez-run", "args": ["check.yaml", "--input", "repo=."]}]}
        (repository / ".pre-commit-config.yaml").write_text(json.dumps({"repos": [hooks]}))
        (repository / "check.yaml").write_text(CHECK)
        git(repository, "add", "-A")
        output_of([sys.executable, "-m", "pre_commit", "install"], repository, **variables)
        commit = ["git", "-c", "user.name=Test", "-c", "user.email=test@localhost", "commit", "-am", "change"]
        with self.assertRaisesRegex(AssertionError, "COMMAND_FAILED"):
            output_of(commit, repository, **variables)
        (repository / "README.md").write_text("good\n")
        output_of(commit, repository, **variables)
        self.assertEqual(git(repository, "show", "HEAD:README.md"), "good\n")
        self.assertEqual(git(repository, "status", "--porcelain"), "")


class Action(SdkCase):
    def step(self, server: Server, **given: str) -> subprocess.Popen:
        action = (ROOT / "sdk/action/action.yml").read_text()
        inputs = dict(re.findall(r'([\w-]+): \{.*default: "(.*)"', action))
        inputs |= {"server": server.url, "token": (server.data / "token").read_text(), "workflow": "exits.yaml", **given}
        variables = {name: inputs[source] for name, source in re.findall(r"(\w+): \$\{\{ inputs\.(\S+) }}", action)}
        (self.box.root / "exits.yaml").write_text(EXITS)
        step = subprocess.Popen(["bash", "-ec", re.search(r" run: (.+)", action)[1]], cwd=self.box.root, text=True, stdout=subprocess.PIPE,
                                env=environment(GITHUB_ACTION_PATH=ROOT / "sdk/action", GITHUB_OUTPUT="outputs", **variables))
        self.enterContext(step)
        self.addCleanup(step.kill)
        return step

    def test_a_pipelines_key_starts_a_file_once_it_is_registered(self) -> None:
        server = self.start_server()
        server.call("POST", "/v1/accounts", {"name": "ci", "kind": "service", "roles": ["operator@web"]})
        key = server.call("POST", "/v1/keys", {"account": "ci", "scopes": ["run.*"]})["key"]
        given = {"token": key, "namespace": "web", "inputs": '{"status": 0}', "wait": "false"}
        self.assertIn("lacks workflow.write", self.step(server, **given).communicate(timeout=PATIENCE)[0])
        server.call("POST", "/v1/workflows", {"source": EXITS, "namespace": "web"})
        self.assertEqual(self.step(server, **given).wait(PATIENCE), 0)
        self.assertEqual(server.run("r1")["started_by"], "service:ci")

    def test_the_step_ends_as_the_run_does(self) -> None:
        server = self.start_server(agents=1)
        self.assertEqual(self.step(server, inputs='{"status": 0}').wait(PATIENCE), 0)
        self.assertEqual((self.box.root / "outputs").read_text(), "run=r1\nstate=succeeded\nbranch=\noutputs={}\n")
        for inputs, said in (('{"status": 3}', "r2 failed"), ("{}", "INPUT_INVALID"), ("status=0", "inputs: no JSON")):
            step = self.step(server, workflow="exits", inputs=inputs)
            self.assertIn("::error::" + said, step.communicate(timeout=PATIENCE)[0])
            self.assertEqual(step.returncode, 1)

    def test_a_cancelled_job_cancels_its_run(self) -> None:
        server = self.start_server()
        self.assertEqual(self.step(server, inputs='{"status": 0}', wait="false").wait(PATIENCE), 0)
        step = self.step(server, inputs='{"status": 0}')
        self.assertEqual(step.stdout.readline(), "following r2\n")
        step.terminate()
        self.assertEqual(step.wait(PATIENCE), 1)
        self.assertEqual([server.run(run)["state"] for run in ("r1", "r2")], ["running", "cancelled"])


class ActionWithPullRequest(ForgeCase):
    step = Action.step

    def test_the_review_outlives_the_job(self) -> None:
        self.up(self.stand_in(GitHub))
        self.register([work("one")])
        self.assertEqual(self.step(self.server, workflow="change").wait(PATIENCE), 0)
        self.assertRegex((self.box.root / "outputs").read_text(), rf"(?s)state=running\n.*pull-request=http\S+/{self.forge.requests[0].number}\n")
        self.register([work("one", dependencies=["go"]), {"id": "go", "wait": {"signal": "go"}}])
        step = self.step(self.server, workflow="change", wait="merge")
        self.assertEqual(step.stdout.readline(), "following r2\n")
        self.ez("signal", "r2", "go")
        self.assertIn("pr-review-1: signal\n", step.stdout)
        step.terminate()
        self.assertEqual(step.wait(PATIENCE), 1)
        self.assertEqual([self.server.run(run)["state"] for run in ("r1", "r2")], ["running", "running"])


if __name__ == "__main__":
    unittest.main()
