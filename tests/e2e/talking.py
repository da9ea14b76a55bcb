"""A server, a worker beside it, and a strict provider that plays a plan and bills each token; and what every agent with a session has to go through.

The provider has no memory of its own: it gives the first step whose result is not in the conversation. So an agent that has lost its session
pays for steps again, and the bill shows it."""
import base64
import itertools
import json
import os
import random
import re
import shutil
import subprocess
import sys
import threading
import unittest
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from harness import EZ, PATIENCE, Sandbox, Server, ez, git, make_repository, paths_in, wait_until
from pictures import png

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "cli_agents"))
from provider import SECRET, SHELLS, Provider, arguments_of  # noqa: E402

QUESTION = {"question": "Which database?", "choices": ["SQLite", "PostgreSQL"]}
LONG = 5 * PATIENCE
OUTPUT_TOKENS = 12  # of each answer


@dataclass
class Step:
    command: str = ""
    question: dict | None = None
    words: str = "The work is done."  # of a step without command and question
    until: str = ""                   # it is given until the conversation matches this; otherwise until its command has run
    gate: threading.Event | None = None


@dataclass
class Paid:
    step: int
    request: str
    tokens: int
    whole: str  # the request with its system prompt and tools


class Planned(Provider):
    def __init__(self) -> None:
        super().__init__([])
        self.server.handle_error = lambda *_: None  # its clients are killed
        self.plan: list[Step] = []
        self.bill: list[Paid] = []
        self.side_tokens: list[int] = []  # of calls that are no step: titles, summaries, reviews
        self.opens_images = False  # as the prompt asks of a model that does not see them
        self.opened: set[str] = set()
        self.call = threading.local()

    def serve(self, handler: Any, path: str, body: dict) -> None:
        self.call.whole = json.dumps(body)
        self.call.input_tokens = len(self.call.whole) // 4
        super().serve(handler, path, body)

    def metered(self, answer: dict) -> dict:
        tokens = self.call.input_tokens
        figures = {"input_tokens": tokens, "prompt_tokens": tokens, "total_tokens": tokens + OUTPUT_TOKENS,
                   "cache_read_input_tokens": 0, "cached_tokens": 0}
        return {name: self.metered(value) if isinstance(value, dict) else figures.get(name, value) for name, value in answer.items()}

    def tokens(self) -> int:
        return sum(paid.tokens for paid in self.bill) + sum(self.side_tokens)

    def review(self, offered: dict[str, dict], results: int, text: str) -> tuple[str, list]:
        self.side_tokens.append(self.call.input_tokens + OUTPUT_TOKENS)
        return super().review(offered, results, text)

    def reply(self, offered: dict[str, dict], results: int, text: str) -> tuple[str, list]:
        shell = next((name for name in SHELLS if name in offered), None)
        tokens = self.call.input_tokens + OUTPUT_TOKENS
        if shell is None:
            self.side_tokens.append(tokens)
            return "A title", []
        for name in re.findall(r"\(open (\S+\.png) if", text) if self.opens_images else []:
            if name not in self.opened:
                self.opened.add(name)
                self.side_tokens.append(tokens)
                return "I look.", [("read_file", {"file_path": name})]
        number = next((n for n, step in enumerate(self.plan) if not re.search(step.until or f"step-{n}-ran", text)), len(self.plan))
        step = [*self.plan, Step()][number]
        self.bill.append(Paid(number, text, tokens, self.call.whole))
        if step.gate:
            step.gate.wait(LONG)
        if step.question:
            return "I ask.", [(next(name for name in offered if name.endswith("ask_person")), step.question)]
        if not step.command:
            return step.words, []
        return "I go on.", [(shell, arguments_of(offered[shell], f"{step.command}; printf 'step-%s-ran' {number}", ""))]


class Talking(unittest.TestCase):
    agent = "builtin"
    dialect = "anthropic-messages"
    keys: Mapping[str, Any] = {}  # of its type
    numbers = itertools.count()

    def shown(self) -> list[Path]:
        return []

    def setUp(self) -> None:
        self.box = Sandbox()
        self.addCleanup(self.box.close)
        self.provider = Planned()
        self.addCleanup(self.provider.close)
        self.box.data.mkdir()
        self.shared = self.box.root / "shared"
        self.shared.mkdir()
        program = shutil.copy(Path(__file__).with_name("session_program.py"), self.shared)
        types = {self.agent: self.keys} | {
            "builtin": {"runner": "llm", "limits": {"checks": 0}},
            "program": {"runner": "cli", "limits": {"checks": 0}, "cli": {
                "command": ["python3", "-S", program, "{resume}", "{prompt}"], "resume": ["--again"], "session": [".mini"], "reads": ["/CLAUDE.md"],
                "env": {"GATEWAY": "{gateway}", "KEY": "{key}", "MCP": "{mcp}"}, "mcp": "{url}", "events": "claude-code"}}}
        (self.box.data / "agents.yaml").write_text(json.dumps(
            {"version": 1, "types": {name: {**keys, "models": ["scripted-1"]} for name, keys in types.items()}}))
        self.show = ["--show", ",".join(map(str, [self.shared, *self.shown()]))]
        self.server = Server(self.box.data, wrapper=["env", "EZ_TEST_KEY=" + SECRET], extra=[
            "--models", self.provider.configure(self.box.root, self.dialect), "--agent-types", "exec," + self.agent, *self.show])
        self.addCleanup(self.server.stop)
        self.repository = make_repository(self.box.root / "repo")

    def start(self) -> None:
        self.server.start()
        self.server.listen = self.server.url.removeprefix("http://")
        self.start_worker()

    def start_worker(self, name: str = "one") -> None:
        with open(self.box.root / "worker.log", "ab") as log:
            self.worker = subprocess.Popen(
                [EZ, "agent", "--data", self.box.data, "--server", self.server.url, "--token-file", self.box.data / "token", "--name", name,
                 "--capacity", "1", "--type", "exec," + self.agent, "--agents-file", self.box.data / "agents.yaml",
                 "--workspaces", self.box.root / name, *self.show], stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self.addCleanup(self.worker.wait)
        self.addCleanup(self.worker.kill)

    def kill(self, whom: str) -> None:
        """kill -9 of "server", "worker" or "both", which are started again."""
        if whom != "server":
            self.worker.kill()
            self.worker.wait()
        if whom != "worker":
            self.server.kill()
            self.server.start()
        if whom != "server":
            self.start_worker()

    def begin(self, plan: list[Step], **keys: Any) -> None:
        self.provider.plan, self.provider.bill, self.provider.side_tokens = plan, [], []
        name = f"w{next(self.numbers)}"
        self.server.register(json.dumps({"name": name, "repository": str(self.repository), "tasks": [{
            "id": "t", "agent": {"type": self.agent}, "prompt": "Do the work.", "verify": "true", "on_failure": "fail",
            "retry": {"max_attempts": 2, "backoff": "1ms"}, **keys}]}))
        self.run_id = self.server.start_run(name)

    def task(self, below: str = "") -> Any:
        return self.server.call("GET", f"/v1/runs/{self.run_id}/tasks/t{below}")

    def ez(self, *arguments: str) -> str:
        done = ez(*arguments, data=self.box.data)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def log(self) -> str:
        return "".join(ez("logs", self.run_id, "t", "--attempt", str(n + 1), data=self.box.data).stdout for n in range(self.task()["attempt"]))

    def wait(self, condition: Callable[[], Any], what: str) -> None:
        def look() -> bool:
            over = self.task()["state"] in ("succeeded", "failed")
            holds = condition()
            if over and not holds:
                self.fail(f"the task ended before {what}: {self.steps()} {self.provider.refused}\n{self.log()}")
            return holds
        wait_until(look, what, LONG, pause_s=0.1)

    def wait_for_state(self, state: str) -> None:
        self.wait(lambda: self.task()["state"] == state, f"the state {state}")

    def wait_for_step(self, step: int) -> None:
        self.wait(lambda: step in self.steps(), f"step {step}")

    def steps(self) -> list[int]:
        return [paid.step for paid in self.provider.bill]

    def assert_done(self, attempt: int, steps: list[int]) -> None:
        self.wait_for_state("succeeded")
        self.assertEqual((self.task()["attempt"], self.steps(), self.provider.refused), (attempt, steps, []), self.log())

    def assert_billed_as_counted(self) -> None:
        costs = self.server.call("GET", f"/v1/runs/{self.run_id}/costs")
        self.assertEqual(costs["input_tokens"] + costs["output_tokens"], self.provider.tokens(), costs)

    def merged(self, path: str) -> str:
        return git(self.repository, "show", f"ez/{self.run_id}:{path}")

    def said(self) -> list[tuple[str, str]]:
        """(kind, text) of what the transcript has from people."""
        [sha256] = [each["sha256"] for each in self.task()["artifacts"] if each["name"] == "transcript.jsonl"]
        lines = map(json.loads, self.server.call("GET", "/v1/artifacts/" + sha256).splitlines())
        person = self.server.run(self.run_id)["started_by"]
        return [(line["kind"], line["text"]) for line in lines if line["type"] == "said" and line["by"] == person]

    def commit(self, files: dict[str, str]) -> None:
        for name, text in files.items():
            (self.repository / name).parent.mkdir(parents=True, exist_ok=True)
            (self.repository / name).write_text(text)
        git(self.repository, "add", "-A")
        git(self.repository, "commit", "-qm", "more")

    def run_job(self, *arguments: str) -> None:
        done = ez("do", *arguments, data=self.box.data, cwd=self.repository, timeout=LONG)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def play_follow_up(self) -> None:
        self.start()
        wait_until(lambda: self.agent in str(self.server.call("GET", "/v1/agents")), "the worker")
        shots = [self.box.root / f"Screenshot {number} at 9.41.png" for number in (1, 2)]
        for shade, shot in enumerate(shots):
            shot.write_bytes(png(shade))
        self.provider.plan = [Step("touch one"), Step(until="rename-it"), Step("mv one two")]
        self.run_job(f"Make it look like @{shots[0]}, please", "--agent", self.agent)
        self.run_job("--continue", "Good, but rename-it", str(shots[1]))
        self.assertEqual([paid.step for paid in self.provider.bill], [0, 1, 2, 3])
        self.assertEqual(git(self.repository, "diff", "--name-only", "HEAD", "ez/r2"), "two\n")
        for shot, paid in zip(shots, self.provider.bill[::2], strict=True):
            self.assertIn(base64.b64encode(shot.read_bytes()).decode(), paid.whole, paid.request)

    def play_question_and_message(self) -> None:
        """It asks, is answered after a restart of the server, goes on at another worker, and is told something there."""
        self.commit({"AGENTS.md": "rule-of-agents\n", "CLAUDE.md": "rule-of-claude\n", "GEMINI.md": "rule-of-gemini\n"})
        self.start()
        gate = threading.Event()
        self.begin([Step("echo one > a.txt; echo 7 > /ez/out/output.json"), Step(question=QUESTION, until="answers: PostgreSQL"),
                    Step("echo two >> a.txt", gate=gate)], retry={"max_attempts": 1})
        self.wait_for_state("question")
        self.assertEqual({agent["running"] for agent in self.server.call("GET", "/v1/agents")["items"]}, {0})
        self.worker.kill()
        self.kill("server")
        self.start_worker("two")
        self.assertIn("2) PostgreSQL", self.ez("questions"))
        self.assertIn("Which database?", self.ez("why", self.run_id, "t"))
        self.ez("answer", self.run_id, "t", "2")
        self.wait_for_step(2)
        self.ez("tell", self.run_id, "t", "use the existing client")
        gate.set()
        self.assert_done(2, [0, 1, 2, 3])
        self.assert_billed_as_counted()
        self.assertIn("says: use the existing client", self.provider.bill[3].request)
        self.assertEqual((self.merged("a.txt"), self.task()["output"]), ("one\ntwo\n", 7))
        self.assertEqual(self.said(), [("answer", "PostgreSQL"), ("tell", "use the existing client")])
        first = next(json.dumps(body) for _, _, body in self.provider.seen if body.get("tools"))
        self.assertEqual([first.count(f"rule-of-{name}") for name in ("agents", "gemini")], [1, 1])
        self.assertEqual(first.count("rule-of-claude"), 0 if self.agent == "program" else 1)

    def play_upgrade(self) -> None:
        """Its command works on between two servers. EZ_PREVIOUS: the binary of the first."""
        self.server.binary = os.environ.get("EZ_PREVIOUS", EZ)
        self.server.extra = self.server.extra[:2]
        self.start()
        self.begin([Step(f"touch began; until test -e {self.shared}/go; do sleep 0.1; done; touch ended"), Step("echo two > a.txt")])
        self.wait(lambda: paths_in(self.box.root, "one/*/*/began"), "the command")
        self.server.stop()
        (self.shared / "go").touch()
        wait_until(lambda: paths_in(self.box.root, "one/*/*/ended"), "work without a server")
        self.server.binary = EZ
        self.server.start()
        self.assert_done(1, [0, 1, 2])
        self.assert_billed_as_counted()
        self.assertRegex(self.log(), r"(?s)touch began.*echo two")

    def play_kills_in_a_row(self) -> None:
        """The worker dies twice, each time as soon as a request has left: before a program has written that turn down."""
        self.start()
        gates = {2: threading.Event(), 4: threading.Event()}
        self.begin([Step(f"echo {n} >> a.txt", gate=gates.get(n)) for n in range(5)], timeout={"heartbeat": "2m"})
        for step, gate in gates.items():
            wait_until(lambda step=step: step in self.steps(), f"step {step}", LONG, pause_s=0.005)
            self.kill("worker")
            gate.set()
        self.assert_done(1, [0, 1, 2, 2, 3, 4, 4, 5])
        self.assertEqual(self.merged("a.txt").split(), list("01234"))

    def play_kills(self, kills: int) -> None:
        """Each kill comes at a random moment of a run, and costs at most the tokens of the request that was under way."""
        seed = int(os.environ.get("EZ_SEED", random.randrange(1 << 32)))
        chance = random.Random(seed)
        self.start()
        twice = total = 0
        for done in range(0, kills, 3):
            victims = chance.sample(["server", "worker", "both"], min(3, kills - done))
            self.begin([Step(f"echo {n} > {n}.txt; sleep 0.2") for n in range(8)], verify="cat {0..7}.txt", timeout={"heartbeat": "2m"})
            marks = []
            for whom, step in zip(victims, sorted(chance.choices(range(9), k=len(victims))), strict=True):
                self.wait_for_step(step)
                threading.Event().wait(chance.random() * 0.4)
                self.kill(whom)
                marks.append(len(self.provider.bill))
            self.wait_for_state("succeeded")
            steps = self.steps()
            story = f"EZ_SEED={seed} {victims} {steps}\n{self.log()}"
            self.assertEqual((self.task()["attempt"], self.provider.refused), (1, []), story)
            self.assertEqual([self.merged(f"{n}.txt") for n in range(8)], [f"{n}\n" for n in range(8)], story)
            self.assertLessEqual(len(steps) - 9, len(victims), story)
            self.assertEqual(steps, sorted(steps), story)
            # The newest request at a kill, or the one that was on its way to the provider.
            under_way = sum(max(paid.tokens for paid in self.provider.bill[mark - 1:mark + 1]) for mark in marks)
            needed = sum({paid.step: paid.tokens for paid in self.provider.bill}.values())
            self.assertLessEqual(self.provider.tokens() - needed, under_way, story)
            twice += self.provider.tokens() - needed
            total += self.provider.tokens()
        print(f"{self.agent}: {kills} kills, {twice} of {total} tokens paid twice", file=sys.stderr)
