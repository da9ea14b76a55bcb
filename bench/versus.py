#!/usr/bin/env python3
"""ez against one agent alone, and against `xargs -P32` without checks, on commits of keon/algorithms and on two products that a model replays.

    scripts/python bench/versus.py CLONE --python VENV/bin/python [migration] [control] [backlog] [recorded] [scale] [fix] [everyday] [small] [large]

The environment has pytest and ruff. ez runs with its defaults and waits for each answer. The rivals have ez's system prompt and tools;
their commands run, and their waits for the model are added up. A replay measures orchestration, not a model. EZ_BINARY names the ez.
Prices are the bill of the strict provider in tests/provider. `fix` and `everyday` install the real Claude Code."""
import argparse
import heapq
import json
import os
import random
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from everyday import everyday, small_fix
from products import STARTERS, product
from public_work import copy_commit, folders_of
from replayed_model import DONE, Edits, ReplayedModel, prices
from usage_watch import UsageWatch

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "tests/e2e"))
from harness import EZ, git, wait_until  # noqa: E402
from recorded_jobs import JOBS, Replay  # noqa: E402
from strict_provider import MODELS, Call, Finish, Json, Move, Provider, Run, Say, messages, seconds_for, tokens_in  # noqa: E402

TYPE_RULES = """--isolated --select I002,F403,ANN001,ANN201,D100 --config 'lint.isort.required-imports=["from __future__ import annotations"]'"""
# Of the migration, every contestant is given the new shared modules, and those whose behaviour changes together with their tests.
GIVEN = "algorithms/common algorithms/search algorithms/bfs/topological.py tests"
CONTEXT_TOKENS, SUMMARY_TOKENS, MAX_RESULT_BYTES = 140_000, 500, 30_000
PATIENCE_S = 3600
# Every fifth percentile of the recorded jobs, and the median once more.
BACKLOG_SIZES = [{10: "small", 50: "median", 90: "large"}.get(rank, f"p{rank}") for rank in (*range(5, 100, 5), 50)]
Figures = dict[str, Any]


def shell(command: str, folder: Path) -> str:
    done = subprocess.run(["bash", "-s"], input=command, cwd=folder, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    return done.stdout


@dataclass
class Task:
    sentence: str
    repository: Path
    lint: str  # of FILES
    tool: list[str]  # commands that do a part of the work
    edits: Edits
    suite: str
    listing: str

    def copy(self, name: str) -> Path:
        """With its installed packages."""
        subprocess.run(["cp", "-a", self.repository.name, name], cwd=self.repository.parent, check=True)
        return self.repository.parent / name

    def is_done_in(self, folder: Path) -> bool:
        return not shell(self.listing, folder) and subprocess.run(self.suite, shell=True, cwd=folder, capture_output=True).returncode == 0


def make_task(clone: Path, python: Path, folder: Path, is_control: bool) -> Task:
    """The items are the files that the lint lists before the commit and not after it."""
    commit, ruff = "5965663" if is_control else "97d8ef5", python.parent / "ruff"
    lint = f"{ruff} check -q --no-cache --output-format concise {'' if is_control else TYPE_RULES} FILES"
    repository = folder / "base"
    copy_commit(clone, commit if is_control else f"{commit}^", repository)
    if not is_control:
        shell(f"git -C {clone} archive {commit} {GIVEN} | tar -x", repository)
    paths = ["algorithms/*.py", "tests/*.py"] if is_control else ["algorithms/*.py", ":!*__init__.py", ":!algorithms/search"]
    changed = git(clone, "diff", "--name-only", "--diff-filter=M", f"{commit}^", commit, "--", *paths).split()

    def put(version: str, files: list[str]) -> None:
        shell(f"git -C {clone} archive {version} {' '.join(files)} | tar -x" if files else "", repository)

    def listed() -> set[str]:
        return {line.split(":")[0] for line in shell(lint.replace("FILES", " ".join(changed)), repository).splitlines()}

    put(commit, changed)
    after, unfinished = {path: (repository / path).read_text() for path in changed}, listed()
    put(f"{commit}^", changed)
    items = sorted(listed() - unfinished)
    put(commit, sorted(set(changed) - set(items)))
    (repository / "items.txt").write_text("\n".join(items) + "\n")
    git(repository, "add", "-A")
    git(repository, "commit", "-q", "--amend", "-m", "The base of the task")
    tool = [f"{ruff} format -q --no-cache $(cat items.txt); {ruff} check -q --no-cache --fix-only $(cat items.txt)"] * is_control
    shell("".join(tool), repository)
    texts = {path: ((repository / path).read_bytes().decode(), after[path]) for path in sorted(listed() & set(items))}
    git(repository, "checkout", "-q", ".")
    wrong = set(random.Random(1).sample(sorted(texts), len(texts) // 10))
    sentence = "Fix all errors that ruff finds" if is_control else "Add type annotations and docstrings"
    listing = lint.replace("FILES", "$(cat items.txt)") + " | cut -d: -f1 | sort -u"
    return Task(sentence, repository, lint, tool, Edits(texts, wrong), f"{python} -m pytest -q -p no:cacheprovider", listing)


class Rival:
    """An agent without ez. Its clock advances by the time of each answer and command."""

    def __init__(self, folder: Path, opening: Json, provider: Provider):
        self.folder, self.opening, self.provider, self.now = folder, opening, provider, 0.0
        provider.clock = lambda: self.now

    def ask(self, history: list[Json], move: Move) -> list[Json]:
        self.provider.script = lambda _: move
        entry, answer = self.provider.take("messages", {**self.opening, "max_tokens": MODELS[self.opening["model"]].output_tokens,
                                                        "messages": history, "cache_control": {"type": "ephemeral"}})
        if isinstance(answer, Exception):
            raise answer
        self.now += seconds_for(entry.usage)
        return list(messages.whole(answer)["content"])

    def converse(self, commands: Sequence[str | Move]) -> None:
        """A full context is replaced by a summary."""
        history: list[Json] = [{"role": "user", "content": "The task. " * 30}]
        for move in [*(Run(one) if isinstance(one, str) else one for one in commands), DONE]:
            if isinstance(move, Run) and tokens_in(history) > CONTEXT_TOKENS:
                history[1:] = [{"role": "user", "content": self.ask(history, Say(f"{self.now:.2f}".ljust(4 * SUMMARY_TOKENS)))}]
            answer, began = self.ask(history, move), time.monotonic()
            if not isinstance(move, Run):
                return
            results = [{"type": "tool_result", "tool_use_id": use["id"], "content": shell(use["input"]["command"], self.folder)[:MAX_RESULT_BYTES]}
                       for use in answer if use["type"] == "tool_use"]
            self.now += time.monotonic() - began
            history += [{"role": "assistant", "content": answer}, {"role": "user", "content": results}]


def rivals(conversations: Sequence[Sequence[str | Move]], folder: Path, opening: Json, at_once: int = 1) -> Figures:
    with Provider(lambda _: DONE, delays=True) as provider:
        rival, free_at = Rival(folder, opening, provider), [0.0] * at_once
        for commands in conversations:
            rival.now = heapq.heappop(free_at)
            rival.converse(commands)
            heapq.heappush(free_at, rival.now)
        return {"seconds": round(max(free_at)), **prices(provider.bill)}


def one_agent(task: Task, opening: Json) -> Figures:
    folder = task.copy("alone")
    commands = [*task.tool, task.listing, *task.edits.steps(list(task.edits.texts), task.lint), f"{task.suite} | tail -n 10"]
    return {**rivals([commands], folder, opening), "is_done": task.is_done_in(folder)}


def unchecked(task: Task, opening: Json) -> Figures:
    """A conversation for each file, 32 at a time."""
    folder = task.copy("xargs")
    shell("".join(task.tool), folder)
    conversations = [[task.edits.read([path]), task.edits.write(path)] for path in task.edits.texts]
    return {**rivals(conversations, folder, opening, 32), "broken_files": len(shell(task.listing, folder).split())}


class Contestant:
    """ez with a home and a server of its own, which its first command starts unless `agents` is given. `programs` are put on its PATH."""

    def __init__(self, task: Task, programs: Sequence[Path], agents: list[str] | None):
        self.task, self.folder, self.data = task, task.copy("ez"), task.repository.parent / "data"
        self.model = ReplayedModel(task.edits, task.tool)
        self.provider, self.programs = Provider(self.model, delays=True), programs
        self.data.mkdir(mode=0o700)
        self.provider.configure(self.data)
        home = self.data.with_name("home")
        home.mkdir()
        self.variables = {**os.environ, "HOME": str(home), "EZ_DATA": str(self.data), "ANTHROPIC_API_KEY": "replayed",
                          "PATH": ":".join([*(str(program.parent) for program in programs), os.environ["PATH"]])}
        self.processes: list[subprocess.Popen[bytes]] = []
        if agents is not None:
            self.processes.append(self.start("up", "--listen", "127.0.0.1:0", "--agent-types", "exec,claude", *agents))
            wait_until(lambda: (self.data / "server.json").exists() and self.ez("status").returncode == 0, "the server")
        self.usage = UsageWatch(str(EZ), self.data)
        self.began = time.monotonic()

    def start(self, *arguments: str) -> subprocess.Popen[bytes]:
        shown = ",".join(str(folder) for program in self.programs for folder in folders_of(program))
        return subprocess.Popen([str(EZ), *arguments, "--data", str(self.data), "--show", shown, "--log-level", "error"],
                                env=self.variables, stdout=subprocess.DEVNULL)

    def ez(self, *arguments: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([EZ, *arguments], cwd=self.folder, env=self.variables, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=PATIENCE_S)

    def view(self, run: str) -> Figures:
        return dict(json.loads(self.ez("show", run, "--json").stdout))

    def figures(self) -> Figures:
        return {"seconds": round(time.monotonic() - self.began), **prices(self.provider.bill),
                "calls_at_once": self.provider.most_in_flight, **self.usage.figures(self.began)}


@contextmanager
def contestant(task: Task, programs: Sequence[Path], *agents: str, has_server: bool = True) -> Iterator[Contestant]:
    one = Contestant(task, programs, list(agents) if has_server else None)
    try:
        yield one
    finally:
        one.usage.stopped.set()
        if not has_server:
            one.ez("down")
        for process in reversed(one.processes):
            process.terminate()
            process.wait()
        one.provider.close()


def with_ratios(ours: Figures, alone: Figures, **more: Figures) -> Figures:
    return {"ez": ours, "one_agent": alone, **more, "times_faster": round(alone["seconds"] / ours["seconds"], 1),
            "time_ratio": round(ours["seconds"] / alone["seconds"], 2), "price_ratio": round(ours["dollars"] / alone["dollars"], 2),
            "price_ratio_to_middle_model": round(ours["dollars"] / alone["dollars_on_middle_model"], 2)}


def migration(task: Task, python: Path) -> Figures:
    with contestant(task, [python], has_server=False) as one:
        print(one.ez("do", task.sentence, "--each", task.listing, "--verify", task.suite, "--agent", "claude").stdout, file=sys.stderr)
        ours, view = one.figures(), one.view("r1")
    git(one.folder, "checkout", "-q", "ez/r1")
    ours.update(verdict=view["verdict"]["headline"], questions=view["waiting_for_person"], is_done=task.is_done_in(one.folder))
    return {"items": len((one.folder / "items.txt").read_text().split()), "by_hand": len(task.edits.texts),
            **with_ratios(ours, one_agent(task, one.model.opening), xargs=unchecked(task, one.model.opening))}


def install_packages(one: Contestant) -> None:
    """By a first job, of which no result, cost or time counts."""
    script, one.provider.script = one.provider.script, lambda _: Finish("Yes.", outcome="answered")
    one.ez("do", "Is it installed?", "--agent", "claude").check_returncode()
    for result in one.data.glob("environments/results/*"):
        result.unlink(missing_ok=True)
    one.provider.bill.clear()
    one.provider.script, one.began = script, time.monotonic()


def apply_backlog(one: Contestant, paths: list[str]) -> Figures:
    """A job for each file, with the checks that ez finds in the CI, until all are applied. As for the rivals, the packages are installed first."""
    install_packages(one)
    for path in paths:
        one.ez("do", f"{one.task.sentence}. The files: {json.dumps([path])}", "--agent", "claude", "--detach").check_returncode()
    flagged: set[str] = set()

    def statuses() -> dict[str, str]:
        return {job["run"]: job["status"] for job in json.loads(one.ez("jobs", "--json").stdout)["items"]}

    def have_ended() -> bool:
        now = statuses()
        held = {run for run, status in now.items() if status == "needs_you"} - flagged
        for run in held:  # the commit deletes some tests
            flagged.add(run)
            one.ez("approve", run, "change")
        return not held and "working" not in now.values()

    wait_until(have_ended, "the jobs", PATIENCE_S, 1)
    ready_s = round(time.monotonic() - one.began)
    print(one.ez("apply", "--all").stdout, file=sys.stderr)
    figures, logs = one.figures(), "".join(one.ez("logs", f"r{n + 2}", "change").stdout for n in range(len(paths)))
    return {**figures, "ready_s": ready_s, "flagged": len(flagged),
            "applied": sum(git(one.folder, "show", f"HEAD:{path}") == one.task.edits.texts[path][1] for path in paths),
            "checks_alone": logs.count("] verify: "), "joint_checks": logs.count("] running a joint check"),
            "runs_of_affected_tests": logs.count("] checking the affected tests"),
            "apply_reuses_result": one.view(f"r{len(paths) + 2}")["tasks"][0]["evidence"]["runs"][0].get("cached", False)}


def backlog_files(task: Task) -> list[str]:
    return random.Random(2).sample(list(task.edits.texts), len(BACKLOG_SIZES))


def backlog(task: Task, python: Path) -> Figures:
    """Twenty jobs of one file each. One agent edits twelve files a turn, and runs the suite after each such turn."""
    paths, suite = backlog_files(task), f"{task.suite} | tail -n 10"
    with contestant(task, [python], has_server=False) as one:
        ours = apply_backlog(one, paths)
    return with_ratios(ours, rivals([task.edits.steps(paths, suite)], task.copy("alone"), one.model.opening))


def recorded_backlog(task: Task, python: Path) -> Figures:
    """The same edits at the end of jobs of recorded sizes. One agent does them in turn; twenty at once run no suite."""
    paths = backlog_files(task)

    def replays(check: str) -> list[Replay]:
        return [Replay(JOBS[size], Edits(task.edits.texts, set()).write(path) + check) for path, size in zip(paths, BACKLOG_SIZES)]

    ours_by_path, opening = dict(zip(paths, replays("/ez/check"))), {}

    def answer(call: Call) -> Move:
        if call.role == "author":
            opening.update({name: call.body[name] for name in ("model", "tools", "system")})
        return next(replay for path, replay in ours_by_path.items() if json.dumps([path]) in call.first_text)(call)

    def rival(name: str, check: str, at_once: int) -> Figures:
        return rivals([replay.moves["author"] for replay in replays(check)], task.copy(name), opening, at_once)

    with contestant(task, [python], has_server=False) as one:
        one.provider.script = answer
        ours = apply_backlog(one, paths)
    return with_ratios(ours, rival("alone", f"{task.suite} | tail -n 10", 1), twenty_unchecked=rival("unchecked", "", len(paths)))


def scale(task: Task, python: Path) -> Figures:
    """An agent for each of 120 files, 102 at once on three workers, of which one is killed."""
    paths = random.Random(3).sample(list(task.edits.texts), 120)
    item = {"id": "change", "for_each": "${{ " + json.dumps(paths) + " }}", "agent": {"type": "claude"},
            "prompt": task.sentence + ".\nThe files: ${{ [item] }}", "verify": task.lint.replace("FILES", "${{ item }}")}
    workflow = task.repository.parent / "many.yaml"
    workflow.write_text(json.dumps({"name": "many", "inputs": {"repo": {"type": "git"}}, "repository": "${{ inputs.repo }}",
                                    "gate": task.suite, "tasks": [item]}))
    with contestant(task, [python], "--agents", "0") as one:
        one.processes += [one.start("agent", "--name", f"worker-{n}", "--type", "exec,claude", "--capacity", "34") for n in range(3)]
        one.ez("run", str(workflow), "--input", f"repo={one.folder}")
        wait_until(lambda: one.view("r1")["counts"].get("running", 0) >= 100 and len(one.provider.bill) >= 200, "the agents", PATIENCE_S, 1)
        one.processes[-1].kill()
        flagged = set()
        while (view := one.view("r1"))["state"] == "running" and time.monotonic() - one.began < PATIENCE_S:
            # The commit deletes some tests.
            for name in [task["id"] for task in view["tasks"] if task["state"] == "conflict"]:
                flagged.add(name)
                one.ez("approve", "r1", name)
            time.sleep(2)
        ours = {**one.figures(), "flagged": len(flagged)}
    landed = sum(git(one.folder, "show", f"ez/r1:{path}") == task.edits.texts[path][1] for path in paths)
    return {**ours, "state": view["state"], "items": len(paths), "landed": landed, "own_cpu_s_per_item": round(ours["own_cpu_s"] / len(paths), 2)}


def main() -> None:
    contests = {"migration": migration, "control": migration, "backlog": backlog, "recorded": recorded_backlog, "scale": scale}
    with_claude_code = {"fix": small_fix, "everyday": everyday}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("clone", type=Path, help="of https://github.com/keon/algorithms")
    parser.add_argument("contests", nargs="*", default=[*contests, *with_claude_code, *STARTERS])
    parser.add_argument("--python", type=Path, required=True)
    parser.add_argument("--keep", action="store_true", help="leave the temporary folders")
    options = parser.parse_args()
    for name in options.contests:
        folder = Path(tempfile.mkdtemp(prefix="ez-versus-"))
        try:
            if name in with_claude_code:
                print(json.dumps({name: with_ratios(*with_claude_code[name](options.clone.absolute(), options.python.absolute(), folder))}), flush=True)
                continue
            if name in STARTERS:
                print(json.dumps({name: with_ratios(*product(name, folder))}), flush=True)
                continue
            task = make_task(options.clone.absolute(), options.python.absolute(), folder, name == "control")
            print(json.dumps({name: contests[name](task, options.python.absolute())}), flush=True)
        finally:
            if not options.keep:
                shutil.rmtree(folder, ignore_errors=True)


if __name__ == "__main__":
    main()
