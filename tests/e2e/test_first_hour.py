"""What somebody meets in the first hour: every hint that `ez` prints has to lead on."""
import json
import re
import subprocess
import unittest
import urllib.request

from harness import EZ, Sandbox, Server, ez, git, make_repository, wait_until

FAILS = """name: fails
tasks:
  - id: build
    retry: {max_attempts: 1}
    on_failure: fail
    run: |
      echo "THE REASON"
      exit 3
"""


class FirstHour(unittest.TestCase):
    def setUp(self):
        self.box = Sandbox()
        self.addCleanup(self.box.close)
        self.addCleanup(lambda: ez("down", data=self.box.data))

    def ez(self, *arguments, status=0, **more):
        done = ez(*arguments, data=self.box.data, **more)
        self.assertEqual(done.returncode, status, f"ez {' '.join(arguments)}\n{done.stdout}\n{done.stderr}")
        return done.stdout + done.stderr

    def write(self, name: str, text: str) -> str:
        path = self.box.root / name
        path.write_text(text, encoding="utf-8")
        return str(path)

    def server(self, agents: int = 2, extra=None) -> Server:
        server = Server(self.box.data, agents=agents, extra=extra).start()
        self.addCleanup(server.stop)
        return server

    def test_without_a_server_everything_can_be_read(self):
        told = self.ez("run", self.write("fails.yaml", FAILS), "--follow", status=1)
        self.assertIn("THE REASON", told)
        self.assertFalse((self.box.data / "server.json").exists())
        before = sorted(path.name for path in (self.box.data / "log").iterdir())
        self.assertIn("THE REASON", self.ez("logs", "r1", "build"))
        self.assertIn("THE REASON", self.ez("logs", "r1"))
        self.assertIn("COMMAND_FAILED", self.ez("show", "r1"))
        self.assertIn("fails", self.ez("ps", "--all"))
        self.assertIn("no artifacts", self.ez("artifacts", "r1"))
        self.assertIn("status 3", self.ez("why", "r1", "build"))
        self.assertIn("build", self.ez("graph", "r1"))
        self.assertIn("$0.00", self.ez("cost", "r1"))
        self.assertIn("RUN_NOT_FOUND", self.ez("show", "r9", status=3))
        self.assertFalse((self.box.data / "server.json").exists(), "a command that reads started a server")
        self.assertEqual(sorted(path.name for path in (self.box.data / "log").iterdir()), before)

    def test_after_a_crash_the_state_is_read_as_it_was_left(self):
        server = self.server()
        self.ez("run", self.write("w.yaml", "name: w\ntasks:\n  - {id: a, run: echo said}\n"), "--follow")
        self.ez("run", self.write("asks.yaml", "name: asks\ntasks:\n  - {id: a, approval: {message: Go on?}}\n"))
        server.kill()
        self.assertIn("said", self.ez("logs", "r1", "a"))
        told = self.ez("ps")
        self.assertRegex(told, r"r2 +asks +running")
        self.assertIn("No server runs, so nothing moves", told)
        # What changes a run starts a server by itself, and ends it when nothing is left to do.
        self.assertIn("approved", self.ez("approve", "r2", "a"))
        wait_until(lambda: "succeeded" in self.ez("show", "r2"), "the end of r2")

    def test_nobody_to_ask(self):
        told = self.ez("run", self.write("asks.yaml", FAILS.replace("on_failure: fail", "on_failure: pause")),
                       "--follow", status=1, timeout=60)
        self.assertIn("THE REASON", told)
        self.assertIn("nobody can be asked here", told)
        self.assertFalse((self.box.data / "server.json").exists(), "the server that it started still runs")
        self.assertIn("paused", self.ez("show", "r1"))
        self.assertIn("r1 is now cancelled", self.ez("cancel", "r1"))
        self.assertFalse((self.box.data / "server.json").exists())

    def test_a_task_that_nobody_can_do_says_so(self):
        server = self.server(extra=["--agent-types", "exec"])
        file = self.write("model.yaml", "name: model\ntasks:\n  - {id: write, agent: {type: claude}, prompt: Write.}\n")
        follower = subprocess.Popen([EZ, "run", file, "--follow", "--data", str(self.box.data)], text=True,
                                    stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.addCleanup(follower.stdout.close)
        said = ""
        while "ANTHROPIC_API_KEY" not in said:
            line = follower.stdout.readline()
            self.assertTrue(line, said)
            said += line
        self.assertIn("No agent of the type claude is registered", said)
        for command in (("show", "r1"), ("ps",)):
            self.assertIn("ANTHROPIC_API_KEY", self.ez(*command))
        server.call("POST", "/v1/runs/r1/cancel", {})
        self.assertEqual(follower.wait(timeout=60), 1)

    def test_init_and_run_make_a_checked_change(self):
        repository = make_repository(self.box.root / "repo")
        (repository / "src").mkdir()
        (repository / "src/test_a.py").write_text("import unittest\n\n\nclass A(unittest.TestCase):\n"
                                                  "    def test_a(self):\n        self.assertEqual(1, 1)\n")
        git(repository, "add", "-A")
        git(repository, "commit", "-qm", "a test")
        (repository / "numbers.txt").write_text("changed\n")
        told = self.ez("init", cwd=repository)
        self.assertIn("Python", told)
        self.assertIn("there already", self.ez("init", cwd=repository, status=2))
        command = re.search(r"(?m)^  ez (run .*)$", told).group(1).split()
        told = self.ez(*command, cwd=repository)
        self.assertIn("1 changed file is not part of this run", told)
        self.assertIn("numbers.txt", told)
        view = json.loads(self.ez("show", "r1", "--json"))
        self.assertEqual({task["id"]: task["state"] for task in view["tasks"]},
                         {"test": "succeeded", "guide": "succeeded"}, told)
        guide = git(repository, "show", f"{view['branch']}:AGENTS.md")
        self.assertIn("| src | 1 |", guide)
        self.assertIn("unittest discover -s src", guide)
        self.ez(*re.search(r"(?m)^  ez (apply .*?)  ", told).group(1).split(), cwd=repository)
        self.assertTrue((repository / "AGENTS.md").exists())

    def test_changes_are_taken_along_when_that_is_asked_for(self):
        repository = make_repository(self.box.root / "repo")
        (repository / "numbers.txt").write_text("changed\n")
        (repository / "new.txt").write_text("new\n")
        file = self.write("see.yaml", "name: see\ninputs: {repo: {type: git}}\nrepository: ${{ inputs.repo }}\ntasks:\n"
                          "  - {id: look, workspace: read, run: cat numbers.txt new.txt}\n")
        before = git(repository, "status", "--porcelain") + git(repository, "log", "--all", "--format=%H")
        told = self.ez("run", file, "--input", f"repo={repository}", "--with-changes", "--follow")
        self.assertNotIn("not part of this run", told)
        self.assertIn("changed\nnew\n", self.ez("logs", "r1", "look"))
        self.assertIn(git(repository, "status", "--porcelain"), before)

    def test_examples_need_no_source_tree(self):
        self.assertIn("repository-checkup", self.ez("examples"))
        self.assertIn("tasks:", self.ez("examples", "hello"))
        self.assertIn("Hello", self.ez("run", "@hello", "--input", "name=Ada", "--follow") + self.ez("logs", "r1"))
        folder = self.box.root / "mine"
        self.ez("examples", "parallel-fix", "--output", str(folder))
        self.assertIn("valid", self.ez("workflow", "validate", str(folder / "workflow.yaml")))

    def test_the_keys_of_a_workflow_explain_themselves(self):
        schema = json.loads(self.ez("workflow", "fields", "--json"))
        of_file, of_task = self.ez("workflow", "fields").split("Keys of a task\n")
        for text, keys in ((of_file, schema["properties"]), (of_task, schema["$defs"]["task"]["properties"])):
            self.assertEqual(re.findall(r"^([a-z_]+)  +\S", text, re.MULTILINE), sorted(keys))
        self.assertRegex(self.ez("workflow", "fields", "tasks.retry"), r"(?m)^max_attempts +3 ")
        self.assertIn("One of: pause fail\nDefault: pause", self.ez("workflow", "fields", "budget.when_exceeded"))
        self.assertIn("Did you mean backoff?", self.ez("workflow", "fields", "retry.bakoff", status=2))
        self.assertIn("no key name.x", self.ez("workflow", "fields", "name.x", status=2))

    def test_a_long_log_shows_its_end(self):
        self.server()
        file = self.write("long.yaml", "name: long\ntasks:\n  - id: a\n    run: |\n      seq 1 1400000\n      echo END\n")
        self.ez("run", file, "--follow")
        told = self.ez("logs", "r1", "a")
        self.assertTrue(told.endswith("1400000\nEND\n"), told[-100:])
        self.assertTrue(told.startswith("1\n2\n"), told[:100])

    def test_a_new_machine_is_fine_and_the_address_shows_a_page(self):
        told = self.ez("doctor")
        self.assertNotIn("bad", told)
        self.assertIn("All fine", told)
        server = self.server(agents=0)
        with urllib.request.urlopen(server.url + "/", timeout=10) as answer:
            self.assertIn("text/html", answer.headers["Content-Type"])
            self.assertIn("Ez Aigent", answer.read().decode())

    def test_messages_come_from_files_as_people_save_them(self):
        self.server(agents=0)
        done = subprocess.run([EZ, "queue", "publish", "jobs", "--data", str(self.box.data)], timeout=60, check=True,
                              input="\ufeff{\"a\": 1}\r\n\r\n  \r\n{\"a\": 2}\r\n".encode(), capture_output=True)
        self.assertIn(b"2 messages", done.stdout)
        peeked = self.ez("queue", "peek", "jobs", "--json").splitlines()
        self.assertEqual([json.loads(line)["payload"] for line in peeked], ['{"a": 1}', '{"a": 2}'])
        token = (self.box.data / "token").read_text(encoding="utf-8").strip()
        saved = self.box.root / "token.txt"
        saved.write_text("\ufeff" + token + " \r\n", encoding="utf-8")
        saved.chmod(0o600)
        self.ez("ps", "--token-file", str(saved))
        self.ez("ps", env={"EZ_TOKEN": token + "\r\n"})


if __name__ == "__main__":
    unittest.main()
