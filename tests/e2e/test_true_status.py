"""Failures are not called "succeeded" or "healthy"."""
import json
import unittest
from pathlib import Path

from harness import Sandbox, Server, ez, git, make_repository, wait_until


class TrueStatus(unittest.TestCase):
    def setUp(self) -> None:
        self.box = Sandbox()
        self.addCleanup(self.box.close)
        self.box.data.mkdir()

    def ez(self, *arguments: str, status: int = 0, cwd: Path | None = None) -> str:
        done = ez(*arguments, data=self.box.data, cwd=cwd)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def serve(self, *extra: str) -> Server:
        server = Server(self.box.data, agents=2, extra=list(extra)).start()
        self.addCleanup(server.stop)
        return server

    def test_a_first_run_whose_tests_do_not_run_fails_and_keeps_its_branch(self) -> None:
        self.serve()
        for number, (name, text, said) in enumerate((("Makefile", "test:\n\tno-such-program\n", "no-such-program"),
                                                     ("test_a.py", "import no_such_package\n", "no_such_package"),
                                                     ("test_a.py", "import unittest\n", "Ran 0 tests")), 1):
            repository = make_repository(self.box.root / f"repo{number}")
            (repository / name).write_text(text)
            git(repository, "add", "-A")
            git(repository, "commit", "-qm", "tests")
            self.ez("init", cwd=repository)
            told = self.ez("run", "ez.yaml", "--follow", status=1, cwd=repository)
            self.assertIn(f"run r{number} (first-steps) failed", told)
            self.assertIn(said, told)
            self.assertIn("The tests:", git(repository, "show", f"ez/r{number}:AGENTS.md"))

    def test_the_gate_of_a_first_workflow_keeps_out_work_that_breaks_the_tests(self) -> None:
        repository = make_repository(self.box.root / "repo")
        (repository / "Makefile").write_text("test:\n\ttest -e README.md\n")
        git(repository, "add", "-A")
        git(repository, "commit", "-qm", "tests")
        self.ez("init", cwd=repository)
        first = repository / "ez.yaml"
        first.write_text(first.read_text().replace("# gate: |\n# ", "gate: |\n"))
        with open(first, "a") as file:
            file.write("  - {id: breaks, dependencies: [test], run: rm README.md, on_failure: fail, retry: {max_attempts: 1}}\n")
        self.assertIn("breaks failed: VERIFY_FAILED", self.ez("run", "ez.yaml", "--follow", status=1, cwd=repository))
        self.assertIn("README.md", git(repository, "ls-tree", "--name-only", "ez/r1"))

    def test_what_an_agent_writes_without_a_commit_is_kept(self) -> None:
        script = "[ $EZ_TASK = read ] || grep -q 'kept as artifacts' $0\n"
        script += "mkdir -p src node_modules; echo new > src/a.js; echo changed > README.md; touch node_modules/x; ln -s src link; test $EZ_TASK != fails"
        (self.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {"writer": {"runner": "cli", "cli": {
            "events": "text", "command": ["bash", "-ec", script + "; echo done", "{prompt_file}"]}}}}))
        server = self.serve("--agent-types", "exec,writer,exec")
        agent = {"agent": {"type": "writer"}, "prompt": "Write.", "on_failure": "continue", "retry": {"max_attempts": 1}}
        server.register(json.dumps({"name": "w", "repository": str(make_repository(self.box.root / "repo")), "tasks": [
            {"id": "none", "workspace": "none", **agent}, {"id": "read", "workspace": "read", **agent}, {"id": "fails", "workspace": "none", **agent},
            {"id": "next", "workspace": "none", "dependencies": ["none"], "run": "cp $EZ_DEPENDENCIES/none/workspace/src/a.js scratch"}]}))
        view = server.wait_for_run(server.start_run("w"))
        kept = {task["id"]: {one["name"] for one in task["artifacts"] if one["name"].startswith("workspace/")} for task in view["tasks"]}
        both = {"workspace/src/a.js", "workspace/README.md"}
        self.assertEqual(kept, {"none": both, "read": both, "fails": both, "next": set()})
        self.assertEqual(view["tasks"][3]["state"], "succeeded")
        self.assertEqual(self.ez("artifacts", "r1", "--get", "read/workspace/README.md", "--out", "-"), "changed\n")
        self.assertRegex(self.ez("show", "r1"), r"note: none: .*nothing was merged.*without node_modules: 2 files\n.*were not kept, such as link")

    def test_options_that_would_end_the_worker_are_refused(self) -> None:
        for option, value, said in (("--agent-types", "exec,claud", "named claud"), ("--capabilities", "x" * 64, "--capabilities")):
            done = ez("up", "--listen", "127.0.0.1:0", option, value, data=self.box.data, timeout=30)
            self.assertNotEqual(done.returncode, 0)
            self.assertIn(said, done.stderr)
            self.assertNotIn("ready", done.stdout)

    def test_a_worker_that_keeps_ending_is_named_with_the_cause(self) -> None:
        (self.box.data / "workspaces").touch()
        (self.box.data / "telemetry.yaml").write_text("interval: 200ms\n")
        server = self.serve()
        server.register("name: w\ntasks: [{id: t, run: 'true'}]")
        run = server.start_run("w")
        wait_until(lambda: "EzWorkerDown" in self.ez("alerts"), "the alert", pause_s=0.3)
        cause = f"IO_FAILED: create {self.box.data}/workspaces"
        for told in (self.ez("health", status=1), self.ez("alerts"), self.ez("why", run, "t")):
            self.assertIn(cause, told)
        wait_until(lambda: cause in self.ez("show", run), "the cause in ez show", pause_s=0.3)
        self.assertIn("ez: " + cause, server.log.read_text())
        (self.box.data / "workspaces").unlink()
        self.assertEqual(server.wait_for_run(run)["state"], "succeeded")
        wait_until(lambda: not server.call("GET", "/v1/health")["needs_person"], "health", pause_s=0.3)


if __name__ == "__main__":
    unittest.main()
