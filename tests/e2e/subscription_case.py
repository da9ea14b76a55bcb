"""A person with a made-up sign-in, the real program on their PATH, and a worker with its subscription type as shipped.
The process enters a private network, so a test file with such a case has no other kind."""
import contextlib
import functools
import json
import os
import subprocess
import time
import unittest
from pathlib import Path
from typing import Any

import browser_tools
from acceptance_case import AcceptanceCase
from harness import SOAK, Server, wait_until
from packages import newest_npm_agents, npm_agents
from subscription_vendors import AUTHORITIES, HOURS, Vendors, enter_network
from talking import LONG

TYPES = {"claude": "claude-code-subscription", "codex": "codex-subscription", "gemini": "gemini-cli-subscription"}
FILES = {"claude": ".claude/.credentials.json", "codex": ".codex/auth.json", "gemini": ".gemini/oauth_creds.json"}
ASKS = {"claude": ["-p"], "codex": ["exec"], "gemini": ["-m", "gemini-3.8-flash", "-p"]}
ARE_NEWEST = os.environ.get("EZ_SOAK") == "newest_agents"  # else the pinned programs run


@functools.cache
def programs() -> Path:
    """Installs everything while there is still a network."""
    if SOAK:
        with contextlib.suppress(unittest.SkipTest):
            browser_tools.shown()
    return newest_npm_agents() if ARE_NEWEST else npm_agents()


def sign_in_text(vendors: Vendors, program: str, seconds: int = HOURS) -> str:
    tokens = vendors.issue(seconds)
    end_ms = vendors.ends[tokens["access_token"]] * 1000
    return json.dumps({
        "claude": {"claudeAiOauth": {"accessToken": tokens["access_token"], "refreshToken": tokens["refresh_token"], "expiresAt": end_ms,
                                     "scopes": tokens["scope"].split(), "subscriptionType": "max"}},
        "codex": {"auth_mode": "chatgpt", "tokens": {**tokens, "account_id": "ada"}, "last_refresh": time.strftime("%FT%TZ", time.gmtime())},
        "gemini": {**tokens, "expiry_date": end_ms}}[program])


class SubscriptionCase(AcceptanceCase):
    program = "claude"
    slots = 8

    def setUp(self) -> None:
        self.folders = [programs()]
        enter_network()
        super().setUp()
        self.vendors = Vendors(self.model)
        self.addCleanup(self.vendors.close)
        self.home = self.box.root / "home"
        self.agent, self.file = TYPES[self.program], self.home / FILES[self.program]
        self.file.parent.mkdir(parents=True)
        self.variables = {"HOME": str(self.home), "PATH": f"{self.scripts}:{programs()}/bin:{programs()}/node_modules/.bin:/usr/bin:/bin",
                          "NODE_EXTRA_CA_CERTS": AUTHORITIES, "GEMINI_CLI_TRUST_WORKSPACE": "true",
                          "CLAUDE_CODE_DISABLE_NONESSENTIAL_TRAFFIC": "1"}
        if self.program == "gemini":
            self.file.with_name("settings.json").write_text(json.dumps({
                "security": {"auth": {"selectedType": "oauth-personal"}}, "privacy": {"usageStatisticsEnabled": False}}))

    def shown_folders(self) -> list[Path]:
        return self.folders

    def serve(self) -> None:
        (self.box.data / "agents.yaml").write_text("version: 1\n")
        self.worker_variables = ["-i", *map("=".join, self.variables.items())]
        self.server = Server(self.box.data, wrapper=["env", *self.worker_variables])
        self.addCleanup(self.server.stop)
        self.server.start()
        self.server.listen = self.server.url.removeprefix("http://")
        self.start_worker()

    def sign_in(self, seconds: int = HOURS) -> None:
        self.file.write_text(sign_in_text(self.vendors, self.program, seconds))

    def in_terminal(self, *words: str) -> subprocess.CompletedProcess:
        """Without words, the person asks their program something."""
        return subprocess.run(words or [self.program, *ASKS[self.program], "Do nothing."], env=self.variables, cwd=self.repository, text=True,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=LONG)

    def assert_signed_in(self) -> None:
        self.assertIn(self.vendors.refresh_token, self.file.read_text())
        asked = self.in_terminal()
        self.assertEqual(asked.returncode, 0, asked.stdout)

    def begin(self, scripts: dict[str, list], workflow: dict[str, Any] | None = None, **keys: Any) -> str:
        """A run with a task for each script."""
        self.model.scripts |= {"nothing": [], **scripts}
        if not hasattr(self, "server"):
            self.serve()
        keys |= {} if keys.keys() & {"workspace", "verify"} else {"verify": "true"}
        name = f"s{next(self.numbers)}"
        self.server.register(json.dumps({"name": name, "repository": str(self.repository), **(workflow or {}), "tasks": [
            {"id": task, "agent": {"type": self.agent}, "prompt": f"Do {task}.", "on_failure": "fail",
             "retry": {"max_attempts": 1}, "timeout": {"heartbeat": "2m"}, **keys} for task in scripts]}))
        self.run_id = self.server.start_run(name)
        return self.run_id

    def assert_succeeds(self) -> None:
        wait_until(lambda: self.server.run(self.run_id)["finished_at"], "the end of the run", LONG, 0.1)
        for task in self.tasks().values():
            self.assert_merged(task)
