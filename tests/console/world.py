"""A server with work on it, for looking at the console: runs that wait, run, failed and succeeded, in a real repository.

`World` is used by the tests and by screenshots.py.
"""
import hashlib
import json
import shutil
import sys
from pathlib import Path
from urllib.request import Request, urlopen

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests/e2e"))
import planner_cassette  # noqa: E402
from harness import Sandbox, Server, git, make_repository, wait_until  # noqa: E402
from pictures import png, report_acceptance  # noqa: E402

HOSTILE = "<img src=x onerror=\"document.title='owned'\"><script>document.title='owned'</script>"

SHIP = """
name: ship
description: Builds, checks and releases the service.
inputs:
  repo: {type: git, description: The repository to change}
  version: {type: string, default: 2.4.0, description: What is released}
  languages: {type: list, default: [en, de, fr], description: Of the documentation}
repository: ${{ inputs.repo }}
labels: {team: storage}
budget: {cost_usd: 5}
tasks:
  - id: schema
    name: Add the column
    run: printf 'create table boards (\\n  id integer primary key,\\n  name text not null,\\n  archived boolean default false\\n);\\n' > schema.sql
    verify: grep -c archived schema.sql
  - id: api
    name: Filter archived boards
    dependencies: [docs]  # a live run shows this check only if it ran last, and in no batch
    run: |
      for n in 1 2 3; do echo "reading boards.py, pass $n"; done
      sed -i 's/return boards/# Archived boards are kept, not shown.\\n    return [board for board in boards if not board.archived]/' boards.py
    verify: python3 -m py_compile boards.py && echo "1 file compiled" && rm -rf __pycache__
  - id: docs
    name: Describe it
    dependencies: [schema]
    for_each: ${{ inputs.languages }}
    run: mkdir -p docs && echo Archived boards are hidden. > docs/boards-${{ item }}.md
  - id: notes
    dependencies: [api, docs]
    run: |
      echo Release ${{ inputs.version }} > "$EZ_ARTIFACTS/notes.md"
      echo '{"lines": 1}' > "$EZ_OUTPUT"
  - id: release
    name: Release it
    dependencies: [notes]
    approval: {message: "Release ${{ inputs.version }}? The notes have ${{ tasks.notes.output.lines }} line."}
  - id: publish
    dependencies: [release]
    run: echo "published"
"""

BROKEN = """
name: nightly-checks
description: Fails twice, then asks.
tasks:
  - id: fetch
    run: echo fetched
  - id: check
    name: Compare the totals
    dependencies: [fetch]
    run: printf 'comparing \\033[32mtotals\\033[0m\\n\\033[31mexpected 12, got 11\\033[0m\\n'; exit 3
    retry: {max_attempts: 2, backoff: 10ms}
  - id: report
    dependencies: [check]
    run: echo done
"""

FAILS = """
name: import-orders
tasks:
  - id: read
    run: "echo 'no such table: orders' >&2; exit 1"
    retry: {max_attempts: 1}
    on_failure: fail
"""

CLASH = """
name: reformat
inputs: {repo: {type: git}}
repository: ${{ inputs.repo }}
tasks:
  - id: words
    run: "sed -i 's/^10$/ten/' numbers.txt"
  - id: capitals
    dependencies: [words]
    agent: {type: robot}
    prompt: Write ten in capitals.
"""

LETTERS = """
name: letters
inputs: {repo: {type: git}}
repository: ${{ inputs.repo }}
tasks:
  - id: write
    agent: {type: robot}
    prompt: Write a letter.
  - id: send
    dependencies: [write]
    approval: {message: Send it?}
"""

QUESTION = """
name: storage
tasks:
  - {id: store, agent: {type: asker}, prompt: Store the boards.}
"""

TALK = """
name: explain
tasks:
  - {id: look, agent: {type: reader}, prompt: Say why archived boards are shown.}
"""

TRANSCRIPT = [
    {"type": "start", "prompt": "Say why archived boards are shown.\n## The place\nA worktree of boards."},
    {"type": "reply", "content": [{"type": "text", "text": "I read the module first."}]},
    {"type": "tool", "name": "read", "input": {"path": "boards.py"}, "text": "def visible(boards):\n    return boards"},
    {"type": "tool", "name": "shell", "input": {"command": "make test"}, "text": "make: no rule for test", "is_error": True},
    {"type": "said", "kind": "tell", "text": "There are no tests yet."},
    {"type": "reply", "content": [{"type": "text", "text": "`visible` returns every board: nothing looks at `archived`."}]},
]

RULES = """
groups:
  - name: ours
    rules:
      - {alert: LettersDied, expr: ez_queue_dead_letters > 0, annotations: {summary: Orders were given up.}}
"""

LONG = """
name: migrate-tenants
description: One tenant after the other.
tasks:
  - id: plan
    run: echo '["a","b","c"]' > "$EZ_OUTPUT"
  - id: move
    dependencies: [plan]
    wait: {signal: moved}
  - id: verify
    dependencies: [move]
    run: echo ok
"""

# 100 MB
LOUD = """
name: loud
tasks:
  - id: print
    sandbox: {output_mb: 128}
    run: awk 'BEGIN { dots = sprintf("%86s", "."); for (n = 1; n <= 1000000; n++) printf "line %07d %s\\n", n, dots }'
"""


def hostile(text: str = HOSTILE) -> str:
    """A workflow whose every text wants to be markup."""
    return f"""
name: hostile
description: {json.dumps(text)}
inputs:
  repo: {{type: git, description: {json.dumps(text)}}}
repository: ${{{{ inputs.repo }}}}
tasks:
  - id: write
    name: {json.dumps(text)}
    env: {{TEXT: {json.dumps(text)}}}
    run: |
      echo "$TEXT"; printf 'a\\033]0;owned\\007b\\033[31mred\\033[0m \\342\\200\\256turned\\n'
      echo "$TEXT" > "$(printf 'a <b>bold\\tname.txt')"
      printf '%s' "$TEXT" | python3 -c 'import json, sys; print(json.dumps({{"said": sys.stdin.read()}}))' > "$EZ_OUTPUT"
      echo x > "$EZ_ARTIFACTS/<svg onload=alert(1)>.html"
    verify: 'echo "$TEXT"'
  - id: ask
    dependencies: [write]
    approval: {{message: {json.dumps(text)}}}
"""


BOARDS = '''"""The boards of a team."""


def visible(boards):
    """Those that are shown on the first page."""
    return boards


def count(boards):
    return len(visible(boards))
'''


class World:
    def __init__(self, agents: int = 4) -> None:
        self.sandbox = Sandbox()
        root = self.sandbox.root
        plans = planner_cassette.write(root / "plans.jsonl", planner_cassette.GOOD * 3)
        (root / "rules.yaml").write_text(RULES)
        (root / "telemetry.yaml").write_text("interval: 1s\nalerts: {rules: [rules.yaml]}\n")
        self.server = Server(self.sandbox.data, agents=agents, extra=[
            "--cassette", str(plans), "--cassette-mode", "strict", "--telemetry", str(root / "telemetry.yaml")])
        self.repository = make_repository(self.sandbox.root / "boards")
        (self.repository / "boards.py").write_text(BOARDS)
        git(self.repository, "add", "-A")
        git(self.repository, "commit", "-qm", "boards")

    def __enter__(self) -> "World":
        self.server.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.server.stop()
        self.sandbox.close()

    @property
    def token(self) -> str:
        return (self.server.data / "token").read_text().strip()

    def run(self, source: str, inputs: dict | None = None, repository: bool = False) -> str:
        name = self.server.register(source)["name"]
        given = {**(inputs or {}), **({"repo": str(self.repository)} if repository else {})}
        return self.server.start_run(name, given)

    def take(self, kind: str) -> tuple[str, dict]:
        agent = self.server.call("POST", "/v1/agents", {"name": kind, "type": kind})["agent"]
        return agent, self.server.call("POST", "/v1/work", {"agent": agent, "want": 1, "wait_ms": 30_000})["tasks"][0]

    def report(self, agent: str, item: dict, **result: object) -> None:
        result |= {name: item[name] for name in ("run", "task", "attempt", "fence", "kind")}
        self.server.call("POST", "/v1/work", {"agent": agent, "want": 0, "results": [result]})

    def work_as_robot(self, file: str, text: str, message: str = "") -> None:
        """Does the next task for the agent type `robot`: one commit on top of main, wherever the run is."""
        agent, item = self.take("robot")
        branch = f"ez/{item['run']}.tasks/{item['task']}.{item['attempt']}"  # the run's own branch is ez/RUN
        if not git(self.repository, "branch", "--list", item["workspace"]["run_branch"]):
            git(self.repository, "branch", item["workspace"]["run_branch"], "main")
        folder = self.sandbox.root / branch.replace("/", "-")
        git(self.repository, "worktree", "add", "-q", "-b", branch, str(folder), "main")
        (folder / file).write_text(text)
        git(folder, "add", "-A")
        git(folder, "commit", "-qm", message or item["prompt"])
        commit = git(folder, "rev-parse", "HEAD").strip()
        git(self.repository, "worktree", "remove", str(folder))
        self.report(agent, item, outcome="succeeded", branch=branch, commit=commit, changed_files=1, cost_microusd=1_250_000)

    def talk(self) -> str:
        """A finished run whose task `look` has a conversation."""
        run = self.run(TALK)
        lines = "".join(json.dumps(line) + "\n" for line in TRANSCRIPT).encode()
        sha256 = hashlib.sha256(lines).hexdigest()
        lease = self.take("reader")
        headers = {"Authorization": f"Bearer {self.token}", "Content-Type": "application/octet-stream"}
        urlopen(Request(f"{self.server.url}/v1/artifacts/{sha256}", lines, headers, method="PUT"), timeout=60).close()
        self.report(*lease, outcome="succeeded", artifacts=[{"name": "transcript.jsonl", "sha256": sha256, "size": len(lines)}])
        return run

    def accepted(self) -> str:
        """A finished run whose task `try` has scenarios with screenshots, and some that are not what they should be."""
        run = self.run(json.dumps({"name": "sign-up", "repository": str(self.repository), "tasks": [
            {"id": "form", "run": "echo '<form action=/sign-up></form>' > index.html", "verify": "grep -q form index.html"},
            {"id": "try", "agent": {"type": "tester"}, "prompt": "Try it.", "workspace": "read"}]}))
        report_acceptance(
            self.server, {"scenario": "A visitor signs up and sees an empty board.", "before": png(230, 1280, 720), "after": png(160, 1024, 2000)},
            {"scenario": "The start page loads.", "before": png(200, 640, 400), "after": png(200, 640, 400), "held_before": True},
            {"scenario": HOSTILE, "verdict": "fails", "after": b"<svg xmlns='http://www.w3.org/2000/svg'/>", "observations": [f"console: {HOSTILE}", 7]},
            {"scenario": "A board is shared.", "verdict": {"odd": 1}, "after": "../runs", "observations": "none"})
        self.server.wait_for_run(run)
        return run

    def hostile_commit(self) -> str:
        """A run whose task `capitals` does not merge; its commit's message and the line that conflicts want to be markup."""
        run = self.run(CLASH.replace("reformat", "hostile-commit"), repository=True)
        message = f"{HOSTILE}\x1b]0;owned\x07 \u202eturned\n\n{HOSTILE}"
        self.work_as_robot("numbers.txt", "".join(f"{n}\n" for n in range(20)).replace("10", HOSTILE), message)
        self.waiting(run)
        return run

    def waiting(self, run: str) -> dict:
        """The run, once a person is asked."""
        def asks() -> dict | None:
            view = self.server.run(run)
            return view if view["waiting_for_person"] else None
        return wait_until(asks, f"a question of {run}")

    def fill(self) -> dict[str, str]:
        """Runs in every state that a person meets, by name."""
        runs = {"ship": self.run(SHIP, repository=True), "fails": self.run(FAILS), "broken": self.run(BROKEN), "long": self.run(LONG)}
        self.server.wait_for_run(runs["fails"])
        self.waiting(runs["ship"])
        self.waiting(runs["broken"])
        runs["clash"] = self.run(CLASH, repository=True)
        self.work_as_robot("numbers.txt", "".join(f"{n}\n" for n in range(20)).replace("10", "TEN"))
        self.waiting(runs["clash"])
        runs["done"] = self.run(SHIP, {"version": "2.3.9"}, repository=True)
        self.waiting(runs["done"])
        runs["asked"] = self.run(LETTERS, repository=True)
        self.work_as_robot("hello.txt", "Hello\n")
        self.waiting(runs["asked"])
        self.server.call("POST", f"/v1/runs/{runs['done']}/tasks/release/approve", {"comment": "go"})
        self.server.wait_for_run(runs["done"])
        runs["talk"] = self.talk()
        runs["question"] = self.run(QUESTION)
        self.report(*self.take("asker"), outcome="failed", question={
            "text": "Which database shall hold the boards?", "choices": ["PostgreSQL", "SQLite"], "default": "SQLite"})
        return runs


def chromium() -> str | None:
    return shutil.which("chromium") or shutil.which("chromium-browser") or shutil.which("google-chrome")
