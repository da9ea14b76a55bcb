"""A recorded job in a fresh home, through `ez do` on shipped defaults or through the real program alone. For tests and benchmarks."""
import json
import os
import subprocess
import time
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager
from dataclasses import dataclass
from pathlib import Path

from goal_models import ScriptedModel
from harness import EZ, Sandbox, git, make_repository
from packages import npm_agents
from recorded_jobs import Job, Replay
from strict_provider import Json, Provider
from subscription_case import FILES, TYPES, sign_in_text
from subscription_vendors import AUTHORITIES, Vendors, enter_network

PROGRAMS = {"claude-code": "claude", "codex": "codex", TYPES["claude"]: "claude", TYPES["codex"]: "codex"}
TIMEOUT_S = 3600
SHOP_TEST = "import unittest\n\nfrom shop import total\n\n\nclass Total(unittest.TestCase):\n    def test_order(self):\n        self.assertLess(total([1]), total([2]))\n"


@dataclass
class Work:
    repository: Path
    sentence: str
    change: str  # the command that makes it
    options: tuple[str, ...] = ()


def shop(folder: Path) -> Work:
    make_repository(folder)
    for name, text in {".gitignore": "__pycache__\n", "shop.py": "def total(prices):\n    return sum(prices) + 1\n", "test_shop.py": SHOP_TEST}.items():
        (folder / name).write_text(text)
    git(folder, "add", "-A")
    git(folder, "commit", "-qm", "Add totals")
    change = r"sed -i 's/ + 1//' shop.py; printf '\n    def test_sum(self):\n        self.assertEqual(total([1, 2]), 3)\n' >> test_shop.py"
    return Work(folder, "Totals are one too high; fix that", change, ("--verify", "python3 -m unittest"))


def public_commit(clone: Path, commit: str, folder: Path) -> Work:
    """The author makes that commit's change and runs pytest. ez learns its checks from the repository."""
    git(clone, "init", "-qb", "main", str(folder))
    git(folder, "fetch", "-q", str(clone), "HEAD")
    git(folder, "reset", "-q", "--hard", f"{commit}^")
    change = f"git apply <<'END_OF_PATCH'\n{git(clone, 'diff', f'{commit}^', commit)}END_OF_PATCH\npython3 -m pytest -q | tail -n 10"
    return Work(folder, git(clone, "log", "-1", "--format=%s", commit).strip(), change)


@dataclass
class Player:
    agent: str
    work: Work
    replay: Replay
    provider: Provider
    variables: dict[str, str]
    seconds: float = 0  # of the last command

    def run(self, *words: str, **variables: str) -> str:
        began = time.monotonic()
        done = subprocess.run(words, cwd=self.work.repository, env=self.variables | variables, stdin=subprocess.DEVNULL, capture_output=True,
                              text=True, timeout=TIMEOUT_S)
        self.seconds = time.monotonic() - began
        assert done.returncode == 0, f"status {done.returncode}: {self.provider.invalid}\n{done.stdout[-2000:]}{done.stderr[-2000:]}"
        return done.stdout

    def require_steps_of(self, *roles: str) -> None:
        for role in roles:
            assert not self.replay.missing(role), f"these steps of the {role} did not run: {self.replay.missing(role)}"

    def with_ez(self) -> Json:
        self.run(EZ, "do", self.work.sentence, "--agent", self.agent, "--plain", *self.work.options)
        self.require_steps_of("author", "reviewer")
        return dict(json.loads(subprocess.check_output([EZ, "show", "r1", "--json"], env=self.variables)))

    def alone(self, model: str) -> None:
        """Claude Code defers tools, as it does on its vendor's own address."""
        has_key = self.agent not in TYPES.values()
        if PROGRAMS[self.agent] == "claude":
            self.run("claude", "-p", "--permission-mode", "bypassPermissions", "--model", model, "--", self.work.sentence,
                     IS_SANDBOX="1", DISABLE_AUTOUPDATER="1", CLAUDE_CODE_DISABLE_NONESSENTIAL_TRAFFIC="1",
                     **({"ANTHROPIC_BASE_URL": self.provider.url, "ENABLE_TOOL_SEARCH": "true"} if has_key else {}))
        else:
            settings = ["check_for_update_on_startup=false", "features.plugins=false", "analytics.enabled=false", "web_search=disabled"]
            if has_key:
                settings += ["model_provider=own", f"model_providers.own={{name='own',base_url='{self.provider.url}/v1',env_key='OPENAI_API_KEY'}}"]
            self.run("codex", "exec", "--sandbox", "danger-full-access", "--model", model, *(f"--config={one}" for one in settings), "--", self.work.sentence)
        self.require_steps_of("author")


@contextmanager
def player(job: Job, agent: str, commit: tuple[Path, str] | None = None, programs: Path | None = None) -> Iterator[Player]:
    """`agent` is a type of ez, and `commit` a clone with a commit of it. With a subscription type, the process enters a private network for good."""
    path = "{0}/bin:{0}/node_modules/.bin:".format(programs or npm_agents()) if agent in PROGRAMS else ""
    if is_signed_in := agent in TYPES.values():
        enter_network()
    with ExitStack() as cleanup:
        box = cleanup.enter_context(closing(Sandbox()))
        work = public_commit(*commit, box.root / "project") if commit else shop(box.root / "project")
        replay, home = Replay(job, work.change), box.root / "home"
        provider = cleanup.enter_context(Provider(replay, aside=replay))
        home.mkdir()
        box.data.mkdir(mode=0o700)
        variables = {"HOME": str(home), "EZ_DATA": str(box.data), "PATH": f"{path}/usr/bin:/bin"}
        if commit:  # a mirror may answer for PyPI
            variables |= {"EZ_INTERNAL_HOSTS": "pypi", **{name: value for name, value in os.environ.items() if name.startswith(("PIP_", "SSL_"))}}
        if is_signed_in:
            vendors = cleanup.enter_context(closing(Vendors(cleanup.enter_context(closing(ScriptedModel("127.0.0.1"))))))
            vendors.provider, file = provider, home / FILES[PROGRAMS[agent]]
            file.parent.mkdir()
            file.write_text(sign_in_text(vendors, PROGRAMS[agent]))
            variables["NODE_EXTRA_CA_CERTS"] = AUTHORITIES
        else:
            provider.configure(box.data)
            variables["ANTHROPIC_API_KEY" if agent.startswith("claude") else "OPENAI_API_KEY"] = "made-up-key"
        cleanup.callback(subprocess.run, [EZ, "down"], env=variables, capture_output=True)
        yield Player(agent, work, replay, provider, variables)
