"""A product from its description: `ez goal` against one conversation with the same starter. Both replay a model's play (products/README.md)."""
import json
import os
import re
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import datetime
from pathlib import Path
from typing import Any

import yaml
from replayed_model import prices

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "tests/e2e"))
from harness import EZ, ROOT, git, wait_until  # noqa: E402
from strict_provider import Call, Entry, Finish, Json, Move, Provider, Use, seconds_for  # noqa: E402

PLAYS = Path(__file__).resolve().parent / "products"
STARTERS = {"small": ("react-router", ["billing", "uploads"]), "large": ("django", ["uploads"])}
CHECKS = {"small": ["browser.py", "check_small.py"], "large": ["browser.py", "firm.py", "check_office.py", "check_large.py"]}
ALONE = "Build this product on the base in this repository (read DESIGN.md), with tests of every numbered behaviour.\n\n"
UNPLAYED = "The play has no answer to this."
PATIENCE_S = 3600
Figures = dict[str, Any]
Ez = Callable[..., subprocess.CompletedProcess[str]]


def seat_of(call: Call) -> str:
    """The role of a conversation, and its first test file."""
    file = re.search(r"^(?:Tested|Examples) in (\S+):$", call.first_text, re.M)
    return ("builder" if call.role == "author" else call.role) + (f" {file[1]}" if file else "")


class PlayedModel:
    """Gives each conversation the answers that the same seat gave in the play, whatever it is asked."""

    def __init__(self, play: dict[str, list[list[list[Json]]]]):
        self.waiting = {seat: iter(conversations) for seat, conversations in play.items()}
        self.turns: dict[int, list[list[Json]]] = {}  # by conversation
        self.played: set[int] = set()  # numbers of calls
        self.unplayed = 0

    def __call__(self, call: Call) -> Move:
        if call.conversation not in self.turns:
            self.turns[call.conversation] = next(self.waiting.get(seat_of(call), iter([])), [])
        if left := self.turns[call.conversation][call.turn:]:
            self.played.add(call.number)
            return Use([(block["name"], block["input"]) for block in left[0]])
        self.unplayed += 1
        return Finish(UNPLAYED, {"summary": UNPLAYED})


def lay_starter(size: str, folder: Path) -> None:
    """What ez would begin with, for the conversation alone."""
    name, left_out = STARTERS[size]
    source = ROOT / "starters" / name
    optional = yaml.safe_load((source / ".ez/starter.yaml").read_text())["optional"]
    gone = (".ez/starter.yaml", *(path for part in left_out for path in optional[part]["paths"]))
    for path in git(source, "ls-files").splitlines():
        text = (source / path).read_text()
        for part in left_out:
            text = re.sub(rf"(?ms)^[^\n]*starter:begin {part}.*?starter:end {part}[^\n]*\n", "", text)
        if not path.startswith(gone):
            (folder / path).parent.mkdir(parents=True, exist_ok=True)
            (folder / path).write_text(re.sub(r"(?m)^.*starter:(begin|end).*\n", "", text))
            (folder / path).chmod((source / path).stat().st_mode)
    git(folder, "init", "-qb", "main")
    git(folder, "add", "-A")
    git(folder, "commit", "-qm", "The starter")


def work_of(run: Figures) -> str:
    """The commit that a run has made, also if it waits for a person because it changes tests."""
    held = [task["commit"] for task in run["tasks"] if task["state"] == "conflict" and task["commit"]]
    return str((held or [run["head"] or ""])[0])


def owners_score(size: str, ez: Ez, folder: Path, commit: str) -> str:
    """The owner's checks, as one task of a workflow on that commit."""
    script = "".join(f"cat > /tmp/{name} <<'END_OF_FILE'\n{(PLAYS / name).read_text()}END_OF_FILE\n" for name in CHECKS[size])
    task = {"id": "owner", "workspace": "read", "timeout": {"start_to_close": "30m"},
            "run": script.replace("${{", "${{ '${{' }}") + f'python3 /tmp/check_{size}.py "$EZ_PRODUCT_URL" || true'}
    workflow = folder.parent / f"{folder.name}-owner.yaml"
    workflow.write_text(json.dumps({"name": "owner", "inputs": {"repo": {"type": "git"}}, "repository": "${{ inputs.repo }}", "base": commit,
                                    "environment": {"from": "repository"}, "tasks": [task]}))
    done = ez("run", str(workflow), "--input", f"repo={folder}", "--follow", "--json")
    said = [line for line in ez("logs", json.loads(done.stdout)["id"], "owner").stdout.splitlines() if not line.startswith("[ez]")]
    print(*(line for line in said if line.startswith("FAIL")), sep="\n", file=sys.stderr)
    return said[-1]


def browser_tools() -> str:
    return subprocess.run([ROOT / "scripts/browser-tools"], capture_output=True, text=True, check=True).stdout.strip()


@contextmanager
def served(provider: Provider, folder: Path) -> Iterator[Ez]:
    data = folder.parent / f"{folder.name}-data"
    data.mkdir(mode=0o700)
    provider.configure(data)
    variables = {"EZ_INTERNAL_HOSTS": "npm,pypi", **os.environ, "EZ_DATA": str(data), "ANTHROPIC_API_KEY": "replayed"}

    def ez(*arguments: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([EZ, *arguments], cwd=folder, env=variables, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=PATIENCE_S)

    with subprocess.Popen([str(EZ), "up", "--listen", "127.0.0.1:0", "--show", browser_tools(), "--log-level", "error"], env=variables,
                          stdout=subprocess.DEVNULL) as server:
        try:
            wait_until(lambda: (data / "server.json").exists() and "claude" in ez("agents").stdout, "the server")
            yield ez
        finally:
            server.terminate()


def to_preview(run: Figures, bill: list[Entry], began: float, began_at: float) -> Figures:
    """The preview is offered when the first judge begins. `began` is of the monotonic clock."""
    starts = [datetime.fromisoformat(task["started_at"]).timestamp() - began_at for task in run["tasks"] if task["id"] == "judge-1"]
    return {"preview": {"seconds": round(starts[0]), **prices([entry for entry in bill if entry.at - began < starts[0]])}} if starts else {}


def replay(size: str, contestant: str, folder: Path) -> Figures:
    folder.mkdir()
    description = (PLAYS / f"{size}.md").read_text()
    model = PlayedModel(json.loads((PLAYS / f"{size}-{contestant}.json").read_text()))
    if contestant == "alone":
        lay_starter(size, folder)
    with Provider(model, delays=True) as provider, served(provider, folder) as ez:
        began, began_at = time.monotonic(), time.time()
        words = ["goal", description, "--yes"] if contestant == "ez" else ["do", ALONE + description, "--no-review"]
        print(ez(*words, "--agent", "claude", "--plain").stdout, file=sys.stderr)
        # The conversation alone is done with its last answer; ez's own check of it is not counted.
        bill = [entry for entry in provider.bill if contestant == "ez" or entry.number in model.played]
        seconds = (time.monotonic() if contestant == "ez" else bill[-1].at + seconds_for(bill[-1].usage)) - began
        run = json.loads(ez("show", "r1", "--json").stdout)
        by_role = {role: prices([entry for entry in bill if entry.role == role]) for role in sorted({entry.role for entry in bill})}
        return {"seconds": round(seconds), **prices(bill), **to_preview(run, bill, began, began_at),
                "state": run["state"], "calls_not_in_the_play": model.unplayed, "by_role": by_role,
                "owners_checks": owners_score(size, ez, folder, work_of(run))}


def product(size: str, folder: Path) -> tuple[Figures, Figures]:
    return replay(size, "ez", folder / "ez"), replay(size, "alone", folder / "alone")
