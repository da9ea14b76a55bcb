"""`ez new` on the real binary: from a description to a file, with cassettes written by hand and with a provider on a socket."""
import json
import os
import signal
import subprocess
import threading
import unittest
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import planner_cassette
from harness import EZ, Problem, Sandbox, Server, ez, git, make_repository, wait_until
from planner_cassette import CALLS, GOOD, NOT_VALID, ONLY_WORDS, SUMMARY
from prompt_snapshots import assert_paragraph, assert_snapshot, text_of
from terminal import Terminal

KEYS = ("CLAUDE_API_KEY", "ANTHROPIC_API_KEY", "OPENAI_API_KEY", "DEEPSEEK_API_KEY", "MISTRAL_API_KEY", "GEMINI_API_KEY",
        "GOOGLE_API_KEY", "KIMI_API_KEY", "MOONSHOT_API_KEY", "OPENROUTER_API_KEY")
MODELS = """
providers:
  anthropic: {base_url: "%s/v1", keys: [{env: EZ_TEST_KEY}]}
prices: prices.json
"""
PRICES = {"dated": "2026-11-22", "models": [
    {"provider": "anthropic", "model": planner_cassette.MODEL, "input": 4_000_000, "output": 20_000_000,
     "max_output_tokens": 128_000}]}


class Provider:
    """Answers with prepared turns in the Messages dialect, and keeps what it was asked."""

    def __init__(self, turns: list):
        self.asked: list[dict] = []
        provider = self

        class Handler(BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def do_POST(self):
                provider.asked.append(json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
                body = json.dumps(planner_cassette.answer(turns[len(provider.asked) - 1])).encode()
                self.send_response(200)
                self.send_header("Content-Type", "application/json")
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

            def log_message(self, *_):
                pass

        self.server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server.server_address[1]}"
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    def close(self):
        self.server.shutdown()
        self.server.server_close()


class NewTest(unittest.TestCase):
    def setUp(self):
        self.box = Sandbox()
        self.addCleanup(self.box.close)
        self.here = self.box.root / "here"
        self.here.mkdir()
        self.temporary = self.box.root / "temporary"
        self.temporary.mkdir()
        self.variables = {"HOME": str(self.box.root), "TMPDIR": str(self.temporary)}  # nobody is signed in to an agent there
        for name in (*KEYS, "CLAUDE_CODE_OAUTH_TOKEN"):
            self.addCleanup(lambda name=name, value=os.environ.get(name): value and os.environ.__setitem__(name, value))
            os.environ.pop(name, None)

    def new(self, *arguments: str, turns: list | None = None, env: dict | None = None):
        if turns is not None:
            cassette = planner_cassette.write(self.box.root / "plan.jsonl", turns)
            arguments = (*arguments, "--cassette", str(cassette), "--cassette-mode", "strict")
        return ez("new", *arguments, data=self.box.data, cwd=self.here, env=self.variables | (env or {}))

    def configure(self, provider: Provider):
        self.box.data.mkdir()
        (self.box.data / "models.yaml").write_text(MODELS % provider.url)
        (self.box.data / "prices.json").write_text(json.dumps(PRICES))

    def test_wrong_twice_then_good(self):
        done = self.new("a shop", turns=ONLY_WORDS + NOT_VALID + GOOD)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn("its plan was not taken", done.stderr)
        self.assertIn("dependancies", done.stderr)
        self.assertIn("- edit: add_task\n      id: ground\n", (self.here / "a-shop.yaml").read_text())
        for part in ("ground", "R1: The shop has a page.", "About $", "may spend at most $20.00", "It sells things.", "Planning cost $0.00",
                     "3 answers", "Written to a-shop.yaml"):
            self.assertIn(part, done.stdout)
        self.assertEqual(ez("workflow", "validate", "a-shop.yaml", cwd=self.here).returncode, 0)
        # The same again: no file is ever written over.
        again = self.new("a shop", "--json", turns=GOOD)
        self.assertEqual(json.loads(again.stdout)["file"], "a-shop-2.yaml")
        self.assertEqual(sorted(path.name for path in self.here.iterdir()), ["a-shop-2.yaml", "a-shop.yaml"])

    def test_a_model_that_keeps_failing(self):
        done = self.new("a shop", "--tries", "2", turns=ONLY_WORDS + NOT_VALID + GOOD)
        self.assertEqual(done.returncode, 1)
        self.assertIn("PLAN_INVALID", done.stderr)
        self.assertIn("in 2 answers", done.stderr)
        self.assertEqual(list(self.here.iterdir()), [])
        # A strict cassette whose answers are used up says so.
        missed = self.new("a shop", "--json", turns=ONLY_WORDS)
        self.assertEqual(json.loads(missed.stdout)["code"], "CASSETTE_MISS")

    def test_without_a_key(self):
        done = self.new("a shop")
        self.assertEqual(done.returncode, 3)
        self.assertIn("MODEL_NOT_FOUND", done.stderr)
        for name in KEYS:
            self.assertIn(name, done.stderr)
        other = self.new("a shop", "--agent", "gpt", env={"CLAUDE_API_KEY": "sk-none"})
        self.assertEqual(other.returncode, 3)
        self.assertIn("agent type gpt", other.stderr)

    def test_what_cannot_be_done_costs_nothing(self):
        (self.here / "mine.yaml").write_text("mine")
        provider = Provider(GOOD)
        self.addCleanup(provider.close)
        self.configure(provider)
        key = {"EZ_TEST_KEY": "sk-test-0123456789"}
        for arguments, code in ((("a shop", "--output", "mine.yaml"), "is there already"),
                                ((" ",), "the description is empty"),
                                (("a shop", "--template", "spaceship"), "There are: saas."),
                                (("a shop", "--run"), "--yes"),
                                (("a shop", "--run", "--json", "--yes"), "--json"),
                                (("a shop", "--max-cost", "no"), "--max-cost"),
                                (("a shop", "--tries", "0"), "tries"),
                                (("a shop", "--run", "--yes"), "in no git repository"),
                                (("a shop", "--input", "repo=nowhere"), "REPOSITORY_INVALID"),
                                (("a shop", "--input", f"repo=file://{self.here}/nowhere"), "cannot be read"),
                                (("a shop", "--run", "--yes", "-i", "no name=1", "-i", f"repo={make_repository(self.box.root / 'repo')}"), "no name"),
                                (("@nowhere.md",), "nowhere.md")):
            with self.subTest(arguments=arguments):
                done = self.new(*arguments, env=key)
                self.assertNotEqual(done.returncode, 0)
                self.assertIn(code, done.stdout + done.stderr)
        self.assertEqual((self.here / "mine.yaml").read_text(), "mine")
        poor = self.new("a shop", "--max-cost", "0.0001", env=key)
        self.assertEqual(poor.returncode, 7)
        self.assertIn("BUDGET_EXCEEDED", poor.stderr)
        self.assertEqual(provider.asked, [])

    def test_a_provider_is_asked_through_the_gateway(self):
        look = ("add_task", {"id": "look", "prompt": "Make it pretty.", "verify": "test -s style.css"})
        provider = Provider([*NOT_VALID, [*CALLS, look], SUMMARY])
        self.addCleanup(provider.close)
        self.configure(provider)
        (self.here / "idea.md").write_text("A shop for chairs.\n")
        done = self.new("@idea.md", "--template", "saas", "--types", "claude", "--output", "plan.yaml", "--json",
                        env={"EZ_TEST_KEY": "sk-test-0123456789"})
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        report = json.loads(done.stdout)
        self.assertEqual((report["file"], report["answers"], report["planner"]), ("plan.yaml", 2, "claude-opus-5-6"))
        # Four turns of 3,000 tokens in at $4 and 1,000 out at $20 a million.
        self.assertEqual(report["planning_cost_microusd"], 4 * (3000 * 4 + 1000 * 20))
        self.assertEqual([task["task"] for task in report["estimate"]["tasks"]], ["ground", "page", "look"])
        self.assertGreater(report["estimate"]["cost_microusd"], 0)
        assert_snapshot(self, "new", [text_of(request["messages"][-1]["content"]) for request in provider.asked])
        self.assertIn("add_requirement", [tool["name"] for tool in provider.asked[0]["tools"]])
        back = provider.asked[1]["messages"][-1]["content"][0]
        self.assertEqual((back["type"], back["is_error"]), ("tool_result", True))

    def test_it_runs_what_it_planned(self):
        repository = make_repository(self.box.root / "repo")
        done = self.new("a shop", "--run", "--yes", "--input", f"repo={repository}", "--input", "port=80", turns=GOOD)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertIn("succeeded", done.stdout)
        self.assertEqual(git(repository, "show", "ez/r1:page.txt"), "page\n")
        # The next plan keeps the requirements that hold, and the project's tests.
        git(repository, "merge", "-q", "ez/r1")
        (repository / "test_shop.py").write_text("import unittest\n")
        git(repository, "add", "-A")
        git(repository, "commit", "-qm", "tests")
        done = self.new("a door", "--input", f"repo={repository}", turns=[CALLS[:1], json.loads(json.dumps(CALLS).replace("R1", "R2")), SUMMARY])
        self.assertIn("the id R1 is taken", done.stderr)
        self.assertRegex((self.here / "a-door.yaml").read_text(), '(?s)"R1".*has_held: true.*"R2".*suite: "python3 -m unittest')

    def test_in_an_empty_folder_it_makes_the_repository(self):
        done = self.new("a shop", "--run", "--yes", turns=[[("add_task", {"id": "page", "run": "x", "verify": "test -s x || true"})], *GOOD])
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertIn("page: its `verify` cannot fail", done.stderr)
        self.assertEqual(git(self.here, "show", "ez/r1:page.txt"), "page\n")

    def test_recordings_of_the_planner_that_wrote_whole_files_replay(self):
        def proposal(file):
            return [("propose_workflow", {"file": file, "summary": SUMMARY, "sizes": [{"task": "a", "size": "small"}]})]

        file = "name: shop\ninputs: {repo: {type: git}}\nrepository: ${{ inputs.repo }}\ntasks: [{id: a, agent: {type: claude}, prompt: Look}]\n"
        question = "# Description\n\na shop\n\n# Agent types\n\n- exec: runs the shell script of `run`\n"
        messages = [{"role": "user", "content": [{"type": "text", "text": question}]}]
        cassette = self.box.root / "earlier.jsonl"
        cassette.write_text('{"ez_cassette": 1}\n' + "".join(
            planner_cassette.entry({"model": planner_cassette.MODEL, "messages": messages * count}, turn)
            for count, turn in ((1, [("list_files", {})]), (3, proposal("tasks: [")), (5, proposal(file)))))
        replay = ("--cassette", str(cassette), "--cassette-mode", "strict")
        done = self.new("a shop", *replay)
        self.assertRegex(done.stdout, r"a +claude +small", done.stderr)
        self.assertEqual((self.here / "shop.yaml").read_text(), file)
        for other in (("a farm",), ("a shop", "--template", "saas")):
            self.assertIn("CASSETTE_MISS", self.new(*other, *replay).stderr)
        by_order = self.new("a shop", turns=[proposal(file + "branch: main\n"), proposal(file)])
        self.assertIn("only a person may add", by_order.stderr)
        self.assertEqual((self.here / "shop-2.yaml").read_text(), file)

    def test_the_model_reads_the_last_commit(self):
        self.here = make_repository(self.here / "repo")
        (self.here / "AGENTS.md").write_text("Prices are integers.\n")
        git(self.here, "add", "-A")
        git(self.here, "commit", "-qm", "rules")
        (self.here / ".env").write_text("PASSWORD=uncommitted\n")
        calls = [("search", {"pattern": "^17$|PASSWORD"}), ("read_file", {"path": ".env"}), ("write_file", {"path": "a", "content": ""})]
        provider = Provider([calls, *GOOD, *GOOD])
        self.addCleanup(provider.close)
        self.configure(provider)
        for more in ((), ("--input", f"repo=file://{self.here}#main")):
            done = self.new("a shop", "--json", "--tries", "1", *more, env={"EZ_TEST_KEY": "sk-test-0123456789"})
            self.assertEqual(json.loads(done.stdout).get("answers"), 1, done.stdout)
        first, second, _, by_address, _ = provider.asked
        self.assertEqual([tool["name"] for tool in first["tools"][-4:]], ["set_design", "list_files", "read_file", "search"])
        for part in ("numbers.txt", "# A repository", "Prices are integers."):
            self.assertIn(part, json.dumps(first["messages"]))
        self.assertEqual(by_address["messages"], first["messages"])
        results = second["messages"][-1]["content"]
        self.assertEqual([result.get("is_error", False) for result in results], [False, True, True])
        self.assertIn("numbers.txt:18: 17", json.dumps(results[0]))
        self.assertNotIn("uncommitted", json.dumps(provider.asked))
        self.assertEqual(list(self.temporary.iterdir()), [])

    def sign_in_to_agent(self, script: str) -> None:
        """An agent on a subscription: it has a sign-in, and no key is set."""
        self.box.data.mkdir()
        (self.box.root / ".own-sign-in").write_text("signed in")
        (self.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {"own": {"runner": "cli", "cli": {
            "events": "text", "sign_in": [".own-sign-in"], "command": ["bash", "-ec", script + "\necho done", "{prompt_file}"]}}}}))

    def test_a_command_line_agent_plans_without_a_key(self):
        self.here = make_repository(self.here / "repo")
        long = ("add_task", {"id": "long", "prompt": "long " * 4000, "verify": "test -s long"})
        good = json.dumps({"summary": SUMMARY, "edits": [{"edit": name, **members} for name, members in (*CALLS, long)]})
        (self.here / "good.json").write_text(good)
        (self.here / "bad.json").write_text(good.replace("test -s long", "exit 0"))
        git(self.here, "add", "-A")
        git(self.here, "commit", "-qm", "answers")
        self.sign_in_to_agent("""grep -q 'a shop of [$][{][{] chairs' $0; echo changed > README.md; test -s /ez/plan-edits.json
            if grep -q 'long: .* cannot fail' $0; then answer=good
            elif grep -q 'An earlier plan .* no requirement' $0; then answer=bad
            else echo Nothing.; exit; fi
            python3 -c 'import json, sys; plan = json.load(sys.stdin); plan["edits"][-1]["prompt"] += sys.argv[1]; print(json.dumps(plan))' \
              "$(grep 'An earlier plan' $0)" < $answer.json > $EZ_OUTPUT""")
        done = self.new("a shop of ${{ chairs", "--json")
        report = json.loads(done.stdout)
        self.assertEqual((report.get("planner"), report.get("answers")), ("own", 3), done.stdout)
        self.assertIn("long " * 4000, (self.here / report["file"]).read_text())
        assert_paragraph(self, "new/again", (self.here / report["file"]).read_text())
        self.assertEqual(git(self.here, "status", "--porcelain"), "?? a-shop-of-chairs.yaml\n")
        self.assertEqual([*self.temporary.iterdir(), *self.box.data.iterdir()], [self.box.data / "agents.yaml"])

    def test_an_interrupted_agent_leaves_nothing(self):
        self.sign_in_to_agent("sleep 600")
        planning = subprocess.Popen([EZ, "new", "a shop", "--data", str(self.box.data)], cwd=self.here, env=os.environ | self.variables,
                                    stdin=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.addCleanup(planning.kill)
        wait_until(lambda: any("input.json" in names for _, _, names in os.walk(self.temporary)), "the planner's task")
        planning.send_signal(signal.SIGTERM)
        self.assertEqual(planning.wait(120), 130)
        self.assertEqual([*self.temporary.iterdir(), *self.here.iterdir()], [])

    def test_it_asks_before_it_runs(self):
        repository = make_repository(self.box.root / "repo")
        cassette = planner_cassette.write(self.box.root / "plan.jsonl", GOOD + GOOD)
        for answer, runs in (("n", False), ("y", True)):
            with self.subTest(answer=answer):
                terminal = Terminal([EZ, "new", "a shop", "--input", f"repo={repository}", "--cassette", str(cassette),
                                     "--cassette-mode", "strict", "--output", str(self.here / f"{answer}.yaml")],
                                    rows=60, columns=120, env={"EZ_DATA": str(self.box.data)})
                self.addCleanup(terminal.close)
                terminal.wait_for("now? [y/N]")
                self.assertFalse((self.box.data / "server.json").exists())
                terminal.press(answer + "\n")
                self.assertEqual(terminal.wait(), 0)
                branches = git(repository, "branch", "--list", "ez/*")
                self.assertEqual("ez/r1" in branches, runs)
        self.assertTrue((self.here / "n.yaml").exists())

    def test_a_server_plans_and_books_what_that_costs(self) -> None:
        provider = Provider(NOT_VALID + GOOD)
        self.addCleanup(provider.close)
        (self.here / "models.yaml").write_text(MODELS % provider.url)
        (self.here / "prices.json").write_text(json.dumps(PRICES))
        server = Server(self.box.data, wrapper=["env", "EZ_TEST_KEY=key-of-the-test"],
                        extra=["--models", str(self.here / "models.yaml")]).start()
        self.addCleanup(server.stop)
        for bad in ({"description": " "}, {"description": "a shop", "template": "none"}, {"description": "a shop", "agent": "gpt"}):
            with self.assertRaises(Problem):
                server.call("POST", "/v1/plans", bad)
        self.assertEqual(provider.asked, [])
        plan = server.call("POST", "/v1/plans", {"description": "a shop"})
        self.assertEqual((plan["name"], plan["answers"], plan["planning_cost_microusd"]), ("a-shop", 2, 128_000))
        self.assertTrue(server.call("POST", "/v1/workflows/validate", {"source": plan["source"]})["valid"])
        self.assertEqual(server.call("GET", "/v1/workflows")["items"], [])
        wait_until(lambda: "128000" in json.dumps(server.call("GET", "/v1/costs")), "the cost in the namespace's books")


if __name__ == "__main__":
    unittest.main()
