"""What the tests of prepared environments share: a repository, a server, and a web server of their own."""
import http.server
import json
import os
import subprocess
import threading
import unittest

from harness import PATIENCE, Sandbox, Server, ez, git, make_repository


class EnvironmentCase(unittest.TestCase):
    def setUp(self) -> None:
        self.box = Sandbox()
        self.addCleanup(self.box.close)
        self.repository = make_repository(self.box.root / "repo")
        self.variables = {"HTTPS_PROXY": "", "https_proxy": "", "DOCKER_CONFIG": str(self.box.root)}

    def serve(self, *options: str, agents: int = 2) -> None:
        wrapper = ["env", *(f"{name}={value}" for name, value in self.variables.items())]
        self.server = Server(self.box.data, agents, wrapper, list(options)).start()
        self.addCleanup(self.server.stop)

    def web(self, pages: dict[str, bytes]) -> str:
        """HOST:PORT of a server with these pages."""
        class Pages(http.server.BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                self.send_response(200 if self.path in pages else 404)
                self.end_headers()
                self.wfile.write(pages.get(self.path, b""))

            def log_message(self, *_: object) -> None:
                pass

        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Pages)
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return f"127.0.0.1:{server.server_port}"

    def commit(self, files: dict[str, str]) -> None:
        for name, text in files.items():
            path = self.repository / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text)
        git(self.repository, "add", "-A")
        git(self.repository, "commit", "-qm", "more")

    def agent_type(self, script: str, **cli: object) -> None:
        """The type `mine`: a command-line agent that is this script."""
        self.box.data.mkdir(exist_ok=True)
        cli = {"command": ["sh", "-ec", script, "{prompt}"], **cli}
        (self.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {"mine": {"runner": "cli", "cli": cli}}}))

    def workflow(self, *tasks: dict, **top: object) -> str:
        return json.dumps({"name": "w", "repository": str(self.repository), "tasks": tasks,
                           "defaults": {"on_failure": "fail", "retry": {"max_attempts": 1}}, **top})

    def finished(self, *tasks: dict, state: str = "succeeded", patience: float = 3 * PATIENCE, **top: object) -> str:
        """The logs of a run of these tasks, which has ended so."""
        run = self.server.start_run(self.server.register(self.workflow(*tasks, **top))["name"])
        self.view = self.server.wait_for_run(run, patience)
        logs = "".join(self.ez("logs", run, task["id"]).stdout for task in self.view["tasks"])
        self.assertEqual(self.view["state"], state, logs)
        return logs

    def ez(self, *arguments: str) -> subprocess.CompletedProcess:
        return ez(*arguments, data=self.box.data, cwd=self.repository, env=self.variables)

    def tried(self, environment: dict, command: str, works: bool = True) -> str:
        """What `ez env try` prints."""
        file = self.box.root / "w.json"
        file.write_text(self.workflow({"id": "a", "run": "true", "environment": environment}))
        done = self.ez("env", "try", "--workflow", str(file), "--task", "a", "--run", command)
        self.assertEqual(done.returncode == 0, works, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def listed(self) -> list[dict]:
        return json.loads(self.ez("env", "list", "--json").stdout)["environments"]

    def assert_nothing_prepared(self) -> None:
        self.assertEqual([entry for entry in os.scandir(self.box.data / "environments") if entry.is_dir()], [])
