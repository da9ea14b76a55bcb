"""Up to six everyday jobs through the real Claude Code, alone and as `ez do` runs it, for versus.py.

Both replay the edits of the same commits. The reviewer, which only ez has, replays the turns and tokens of a median review without a finding,
as played for docs/PERFORMANCE.md. So this counts no fixing of findings."""
import json
import os
import subprocess
import time
from pathlib import Path
from typing import Any

from public_work import copy_commit, folders_of
from replayed_model import Account, Block, Edits, Provider, call, text_of

JOBS, MOST_LINES = 6, 80
MODEL = "claude-sonnet-5-5"
REVIEWER_TOKENS = (150,)  # of the scripts that it tries
REVIEW_SUMMARY = "The change does what its request says. I compared many cases before and after it, and they differ only as asked. " * 3
PATIENCE_S = 900


def output_of(folder: Path, *words: str) -> str:
    return subprocess.run(words, cwd=folder, capture_output=True, text=True, check=True).stdout


class ClaudeProvider(Provider):
    def answer(self, request: Block) -> list[Block]:
        prompt = text_of(request["messages"][0]["content"])
        turn = sum(message["role"] == "assistant" for message in request["messages"])
        commands, last = self.first, "Make the change as asked\n\nThe tests pass."
        if "Review a change that" in prompt:
            probes = [f"/ez/probe <<'END'\npython3 -c 'import algorithms'\n# {'case ' * (size * 4 // 5)}\nEND" for size in REVIEWER_TOKENS]
            commands, last = probes, json.dumps({"summary": REVIEW_SUMMARY})
        if request.get("tools") and turn < len(commands):
            return call("Bash", command=commands[turn])
        return [{"type": "text", "text": last}]


def passes_at(clone: Path, commit: str, suite: str, place: Path) -> bool:
    copy_commit(clone, commit, place)
    return subprocess.run(suite, shell=True, cwd=place, capture_output=True, check=False).returncode == 0


def commits_with_tests(clone: Path, suite: str, folder: Path) -> list[tuple[str, list[str]]]:
    """The newest small ones that change one source file, only add to one test file, and pass."""
    found = []
    for commit in output_of(clone, "git", "rev-list", "--first-parent", "--min-parents=1", "HEAD").split():
        rows = [line.split("\t") for line in output_of(clone, "git", "diff", "--numstat", "--diff-filter=M", f"{commit}^", commit).splitlines()]
        is_pair = [path.split("/")[0] for _, _, path in rows] == ["algorithms", "tests"] and rows[1][1] == "0"
        is_whole = len(output_of(clone, "git", "diff", "--name-only", f"{commit}^", commit).split()) == len(rows)
        if is_pair and is_whole and sum(int(row[0]) for row in rows) <= MOST_LINES and passes_at(clone, commit, suite, folder / commit):
            found.append((commit, [path for _, _, path in rows]))
        if len(found) == JOBS:
            break
    return found


def everyday(clone: Path, python: Path, folder: Path, ez: Path) -> dict[str, Any]:
    """In one repository and one after the other, so that a job may find the last one's prompts in the cache."""
    provider, data = ClaudeProvider(Edits({}, set()), []), folder / "data"
    data.mkdir(mode=0o700)
    provider.configure(data)
    variables = {**os.environ, "PATH": f"{python.parent}:{os.environ['PATH']}", "HOME": str(folder), "EZ_DATA": str(data), "ANTHROPIC_API_KEY": "replayed"}
    alone = {"ANTHROPIC_BASE_URL": f"http://127.0.0.1:{provider.server.server_port}", "CLAUDE_CODE_DISABLE_NONESSENTIAL_TRAFFIC": "1", "IS_SANDBOX": "1"}
    suite = f"{python} -m pytest -q -p no:cacheprovider"
    commits = commits_with_tests(clone, suite, folder)
    figures: dict[str, Any] = {}
    for name in ("alone", "ez"):
        provider.account, seconds, said = Account(), 0.0, []
        for number, (commit, paths) in enumerate(commits):
            place = folder / name / str(number)
            copy_commit(clone, f"{commit}^", place)
            edits = Edits({path: ((place / path).read_text(), output_of(clone, "git", "show", f"{commit}:{path}")) for path in paths}, set())
            provider.first = [edits.read(paths), "".join(map(edits.write, paths)), f"{suite} | tail -n 10"]
            sentence = output_of(clone, "git", "log", "-1", "--format=%s", commit).strip()
            words = ([str(ez), "do", sentence, "--agent", f"claude-code/{MODEL}", "--verify", suite, "--json", "--show", ",".join(map(str, folders_of(python)))]
                     if name == "ez" else ["claude", "-p", "--permission-mode", "bypassPermissions", "--model", MODEL, "--", sentence])
            began = time.monotonic()
            done = subprocess.run(words, cwd=place, env=variables | ({} if name == "ez" else alone), stdin=subprocess.DEVNULL, capture_output=True,
                                  text=True, timeout=PATIENCE_S, check=False)
            seconds += time.monotonic() - began
            said.append(json.loads(done.stdout)["verdict"]["headline"] if name == "ez" and done.stdout else done.returncode)
        figures[name] = {"seconds": round(seconds), "dollars": round(provider.account.dollars, 3), "calls": provider.account.calls, "ended": said}
    subprocess.run([ez, "down"], env=variables, capture_output=True, check=False)
    return {**figures, **{f"{key}_ratio": round(figures["ez"][key] / figures["alone"][key], 2) for key in ("seconds", "dollars")}}
