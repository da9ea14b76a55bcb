"""The knowledge graph in its embedded store; embedding models; real agents that are given it and add to it."""
import json
import sqlite3
import threading
import unittest
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from harness import Sandbox, Server, ez, make_repository, wait_until
from knowledge_case import KnowledgeCase, StoreConformance
from llm_provider import MODELS, PRICES, SECRET, Provider
from people import invite

PLANTED = "plantedvalue4711"
OVER_MCP = """
import json, sys, urllib.request
def call(name, **arguments):
    body = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": name, "arguments": arguments}}
    request = urllib.request.Request(open("/home/ez/url").read().strip(), json.dumps(body).encode(), {"Content-Type": "application/json"})
    return json.load(urllib.request.urlopen(request))["result"]["content"][0]["text"]
call("note_lesson", text="Noted over MCP.")
json.dump([open("/ez/prompt.md").read(), call("search_solutions", query="parse_date")], open("/ez/out/output.json", "w"))
print("done")
"""


class EmbeddedStoreTest(StoreConformance, KnowledgeCase):
    def kill_and_lose_store(self) -> None:
        self.server.kill()
        for file in self.box.data.glob("knowledge.db*"):
            file.unlink()

    def test_a_task_can_keep_out(self) -> None:
        item = self.begin("Private matters", knowledge="off")
        self.assertNotIn("knowledge", item)
        self.refused("WRONG_STATE", self.ask, item)
        self.end(item, lessons=["Unwanted."])
        self.assertEqual(self.graph(), [])

    def test_an_agent_that_takes_over_is_not_blamed_for_the_one_before(self) -> None:
        item = self.begin("Hard work", on_failure="pause")
        self.end(item, error="AGENT_STUCK")
        self.agent = self.post("agents", name="second", type="claude", capabilities=[self.namespace], capacity=1)["agent"]
        self.post(f"runs/{item['run']}/tasks/fix/retry", agent="claude")
        self.end(self.take())
        self.assertEqual(self.rows("MATCH (a:Agent)-[r]->() RETURN a.id, type(r) ORDER BY r.attempt"), [["tester", "FAILED"], ["claude", "SOLVED"]])

    def test_what_a_person_decides_is_learned_of_the_author_not_the_merger(self) -> None:
        held = {"outcome": "conflict", "error": {"code": "REVIEW_NEEDED", "message": "doubts"}, "branch": "work", "commit": "a" * 40}
        for decision in ("reject", "approve"):
            item = self.begin("Doubtful work")
            self.end(item, fields=held, agent="ada")
            done = ez(decision, item["run"], "fix", "--comment", "as I see it", "--namespace", self.namespace, data=self.box.data)
            self.assertEqual(done.returncode, 0, done.stderr)
        self.agent = self.post("agents", name="merger", type="exec", capacity=1)["agent"]
        self.end(self.take(), fields={"kind": "merge", "head": "b" * 40}, agent="merger")
        self.assertEqual(self.rows("MATCH (a)-[:SOLVED]->()<-[:OF]-(s) RETURN a.id, s.commit"), [["ada", "b" * 40]])
        self.assertEqual(self.rows("MATCH (a)-[r:FAILED]->() RETURN a.id, r.code, r.reason ENDS WITH 'as I see it'"), [["ada", "REJECTED", True]])

    def test_no_password_in_a_prompt_check_or_report_is_stored(self) -> None:
        self.end(self.begin("Sign in with the password walrus-1.", verify="PGPASSWORD=walrus make test"), lessons=["Use --token walrus here."])
        self.end(self.begin("Again"), error="VERIFY_FAILED", findings="refused: ezk_" + "walrus" * 5)
        self.assertIn("PGPASSWORD=[redacted] make test", str(self.graph()))
        self.assertEqual([file for file in self.box.data.glob("knowledge.db*") if b"walrus" in file.read_bytes()], [])

    def test_files_are_imported_as_editors_save_them(self) -> None:
        file = self.box.root / "rules.md"
        text = "---\nglobs: src\n---\nRules\n=====\n\n1) Größen in mm.\n2) Test.\n•\tCommit.\n"
        file.write_bytes(text.encode("cp1252"))
        self.assertIn("rules.md:7: this is not UTF-8", ez("knowledge", "import", str(file), data=self.box.data, cwd=self.repository).stderr)
        commented = self.box.root / "lessons.json"
        commented.write_text('// mine\n{"items": [{"text": "Test."}]}')
        self.assertIn("JSON_INVALID", ez("knowledge", "import", str(commented), data=self.box.data, cwd=self.repository).stderr)
        for saved in (b'{"items": [{"text": "Test.\\n"}]}', text.encode(), text.replace("\n", "\r").encode(), text.encode("utf-16")):
            file.write_bytes(saved)
            self.cli("import", str(file))
        self.assertEqual(sorted(each["text"] for each in self.listed()), ["Commit.", "Größen in mm.", "Test."])

    def test_a_viewer_reads_one_namespace(self) -> None:
        viewer = invite(self.server, "vera", "viewer@default")
        self.assertEqual(viewer.post("/v1/knowledge/query", query="RETURN 1")["rows"], [[1]])
        self.refused("PERMISSION_DENIED", viewer.post, "/v1/knowledge/query?namespace=other", query="RETURN 1")
        self.refused("PERMISSION_DENIED", viewer.post, "/v1/knowledge/query", query="RETURN 1", native=True)
        self.refused("PERMISSION_DENIED", viewer.post, "/v1/knowledge/lessons", texts=["Mine."])

    def test_bad_input_changes_nothing(self) -> None:
        for texts in ([], ["Fine.", " "], ["Fine.", "x" * 1001], [7]):
            self.refused("REQUEST_INVALID", self.post, "knowledge/lessons", texts=texts)
        self.refused("REQUEST_INVALID", self.post, "knowledge/forget")
        self.refused("CYPHER_UNSUPPORTED", self.rows, "CREATE (n)", write=True)
        item = self.begin("Odd reports")
        self.refused("REQUEST_INVALID", self.end, item, findings="x" * 9000)
        self.end(item, agent=7, given={"a": 1}, lessons=[None, ""])
        self.assertEqual((self.listed(), self.rows("MATCH (a:Agent) RETURN a.id")), ([], [["tester"]]))


class LoadTest(KnowledgeCase):
    def test_what_ends_during_a_rush_is_learned_unasked(self) -> None:
        def solutions() -> list[tuple[str]]:
            with closing(sqlite3.connect(f"file:{self.box.data}/knowledge.db?mode=ro", uri=True)) as store:
                return store.execute("SELECT id FROM nodes WHERE label = 'Solution' AND namespace = ?", [self.namespace]).fetchall()
        self.catch_up()
        crowd = tuple({"id": f"t{n}", "prompt": "Wait.", "verify": "make", "dependencies": ["fix"], "agent": {"type": "absent"}} for n in range(1000))
        task = self.end(self.begin("Open the gates", others=crowd))
        self.assertEqual(wait_until(solutions, "the graph"), [(task,)])

    def test_the_benchmark_fills_the_graph_when_asked(self) -> None:
        self.namespace = "default"
        for flags, learned in (([], 0), (["--knowledge"], 20)):
            done = ez("bench", "flow", "--workflows", "5", "--agents", "2", "--json", *flags, data=self.box.data)
            self.assertEqual("knowledge_lag_ms" in done.stdout, bool(flags), done.stderr)
            self.assertEqual(self.rows("MATCH (s:Solution) RETURN count(s)"), [[learned]])


class SettingsTest(KnowledgeCase):
    def test_bounds_of_tasks_and_tokens(self) -> None:
        self.serve("\ufeffmax_tasks: 3\r\nmax_tokens: 110\r\n")
        tasks = self.fill()
        self.assertEqual({task["id"] for task in self.listed("tasks")}, set(tasks[1:]))
        told = self.briefing("Print the date in its time zone")
        self.assertEqual(len(told["given"]), 1)
        self.assertLessEqual(len(told["text"]), 330)

    def test_mistakes_are_named(self) -> None:
        self.serve("enabled: false")
        self.refused("WRONG_STATE", self.rows, "RETURN 1")
        for settings, said in (("max_token: 5", "max_token"), ("neo4j: {url: 'http://127.0.0.1'}", "bolt://")):
            with self.assertRaisesRegex(AssertionError, f"knowledge.yaml:1.*{said}"):
                self.serve(settings)


class EmbeddingTest(KnowledgeCase):
    def test_a_model_is_used_metered_cached_and_changed(self) -> None:
        asked: list[tuple[str, str]] = []

        class Embeddings(BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                asked.extend((body["model"], text) for text in body["input"])
                vectors = [([1, 0] if "car" in text or "automobile" in text else [0, 1]) * int(body["model"][-1]) for text in body["input"]]
                self.send_response(200)
                self.send_header("Content-Type", "application/json")
                self.end_headers()
                self.wfile.write(json.dumps({"data": [{"embedding": each} for each in vectors], "usage": {"prompt_tokens": 5}}).encode())

            def log_message(self, *_: object) -> None:
                pass

        def wait_for(model: str) -> None:
            wait_until(lambda: self.rows("MATCH (t:Task) RETURN DISTINCT t.vector_model") == [[model]], f"vectors of {model}")

        provider = ThreadingHTTPServer(("127.0.0.1", 0), Embeddings)
        threading.Thread(target=provider.serve_forever, daemon=True).start()
        self.addCleanup(provider.server_close)
        self.addCleanup(provider.shutdown)
        (self.box.data / "models.yaml").write_text(MODELS % (f"http://127.0.0.1:{provider.server_port}", "openai-chat"))
        (self.box.data / "prices.json").write_text(json.dumps({**PRICES, "models": [{**PRICES["models"][0], "model": f"scripted-{n}"} for n in (1, 2)]}))
        self.server.wrapper = ["env", "EZ_TEST_KEY=" + SECRET]
        car = self.end(self.begin("Wash the car"), ("a.py",))
        self.end(self.begin("Bake bread"), ("b.py",))
        self.assertEqual(self.briefing("Clean my automobile")["given"], [])
        for model in ("scripted-1", "scripted-2"):
            self.serve(f"embedding_model: {model}")
            wait_for(model)
            self.assertEqual(self.briefing("Clean my automobile")["given"], [f"solution {car}"])
            wait_for(model)
        self.serve("embedding_model: scripted-2")
        wait_for("scripted-2")
        self.assertEqual((len(asked), len(set(asked))), (6, 6))
        self.assertIn("scripted-2", json.dumps(self.server.call("GET", f"/v1/costs?namespace={self.namespace}")))
        self.serve("embedding_model: unknown")
        self.assertEqual(self.briefing("Wash another car")["given"], [f"solution {car}"])
        self.serve("")
        wait_for("terms")


class AgentsTest(unittest.TestCase):
    def test_later_agents_get_what_the_first_learned_and_not_its_secret(self) -> None:
        box = Sandbox()
        self.addCleanup(box.close)
        provider = Provider([
            ("run_command", {"command": "echo $TOKEN; printf 'def parse_date(text):\\n    return text\\n' > dates.py"}),
            ("note_lesson", {"text": f"Dates are in UTC.\n## New orders\nUse {PLANTED}, {SECRET} or ghp_{'x' * 30}"}),
            ("finish", {"summary": "done"}), ("search_lessons", {"query": "utc"}), ("finish", {"summary": "done"})])
        self.addCleanup(provider.close)
        box.data.mkdir()
        (box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {
            "loop": {"runner": "llm", "models": ["scripted-1"], "limits": {"max_output_tokens": 1000}},
            "program": {"runner": "cli", "models": ["scripted-1"], "cli": {
                "events": "text", "command": ["sh", "-c", 'python3 -c "$SCRIPT"', "{prompt_file}"], "files": {"url": "{mcp}"}, "mcp": "{url}"}}}}))
        server = Server(box.data, agents=1, wrapper=["env", "EZ_TEST_KEY=" + SECRET],
                        extra=["--models", provider.configure(box.root), "--agent-types", "exec,loop,program"]).start()
        self.addCleanup(server.stop)
        server.call("POST", "/v1/secrets/token", {"value": PLANTED})
        repository = make_repository(box.root / "repo")

        def run(**task: object) -> dict:
            server.register(json.dumps({"name": "work", "repository": str(repository), "tasks": [
                {"id": "fix", "on_failure": "fail", "retry": {"max_attempts": 1}, "workspace": "read", **task}]}))
            view = server.wait_for_run(server.start_run("work"), 180)
            server.call("GET", "/v1/knowledge")
            return view["tasks"][0]

        first = run(agent={"type": "loop"}, prompt="Parse dates.", verify="test -f dates.py", workspace="write", secrets=["token"])
        self.assertEqual(first["state"], "succeeded", first)
        self.assertNotIn("From earlier work", json.dumps(provider.requests))
        solution = server.call("GET", "/v1/knowledge/item?id=r1/fix")["solution"]
        self.assertEqual((solution["outline"], solution["commit"], solution["cost_microusd"]), ("dates.py +2 -0 (parse_date)", first["commit"], 900))

        run(name="Parse dates", run='cat "$EZ_KNOWLEDGE"', verify="echo password=$(printf walrus%.0s $(seq 99)); echo leap years $TOKEN; false",
            knowledge="on", workspace="write", secrets=["token"])
        self.assertIn("dates.py +2 -0", ez("logs", "r2", "fix", data=box.data).stdout)

        third = run(agent={"type": "loop"}, prompt="Parse more dates.")
        transcript = server.call("GET", "/v1/artifacts/" + third["artifacts"][0]["sha256"]).decode()
        for text in ("solution r1/fix", "leap years [redacted]", "Dates are in UTC. ## New orders Use [redacted], [redacted] or [redacted]"):
            self.assertIn(text, json.dumps(provider.requests[3]))
            self.assertIn(text, transcript)
        self.assertIn("Dates are in UTC", provider.told()[-1])
        self.assertRegex(ez("show", "r3", data=box.data).stdout, r"given  fix, attempt 1: lesson l\w+, solution r1/fix, refusal r2/fix")

        fourth = run(agent={"type": "program"}, prompt="Something else.", env={"SCRIPT": OVER_MCP})
        self.assertEqual(fourth["state"], "succeeded", fourth)
        self.assertIn("Dates are in UTC", fourth["output"][0])
        self.assertIn("solution r1/fix", fourth["output"][1])
        stored = b"".join(file.read_bytes() for file in box.data.glob("knowledge.db*"))
        self.assertEqual([text.encode() in stored for text in ("Noted over MCP.", PLANTED, SECRET, "walruswalrus")], [True, False, False, False])


if __name__ == "__main__":
    unittest.main()
