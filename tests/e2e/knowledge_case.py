"""What every store of the knowledge graph has to do, over the real server. The test is the worker."""
import json
import time
import unittest
from collections.abc import Callable
from typing import Any

from harness import Problem, Sandbox, Server, ez, make_repository, wait_until

SIMILAR = ("MATCH (a:Agent)-[:SOLVED]->(t:Task)-[:SIMILAR_TO]->(target:Task {id: $taskId}) "
           "RETURN a, t, similarity(t, target) as score ORDER BY score DESC LIMIT 5")
SLOW = "UNWIND range(1, 90000) AS a UNWIND range(1, 90000) AS b RETURN sum(a * b % 7)"


class KnowledgeCase(unittest.TestCase):
    """One server for the class, one namespace for each test."""

    settings = ""

    @classmethod
    def setUpClass(cls) -> None:
        cls.box = Sandbox()
        cls.addClassCleanup(cls.box.close)
        cls.box.data.mkdir(mode=0o700)
        cls.repository, cls.other = (str(make_repository(cls.box.root / name)) for name in ("repo", "other"))
        cls.server = Server(cls.box.data)
        cls.addClassCleanup(cls.server.stop)
        cls.serve(cls.settings)

    @classmethod
    def serve(cls, settings: str) -> None:
        cls.server.stop()
        (cls.box.data / "knowledge.yaml").write_text(settings)
        cls.server.start()

    def setUp(self) -> None:
        self.namespace = self._testMethodName[5:45].strip("_").replace("_", "-")

    def catch_up(self) -> None:
        """A cold store on a busy machine takes longer than one request waits."""
        def done() -> bool:
            try:
                self.server.call("GET", "/v1/knowledge")
            except Problem as problem:
                return "not caught up" not in str(problem) and "in time" not in str(problem)
            return True
        wait_until(done, "the graph", 300)

    def post(self, path: str, **body: object) -> dict:
        if "knowledge" in path:
            self.catch_up()
        return self.server.call("POST", f"/v1/{path}?namespace={self.namespace}", body)

    def cli(self, *arguments: str) -> str:
        self.catch_up()
        done = ez("knowledge", *arguments, "--namespace", self.namespace, data=self.box.data, cwd=self.repository)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def listed(self, *arguments: str) -> list[dict]:
        return json.loads(self.cli("list", "--json", *arguments))["items"]

    def rows(self, query: str, **more: object) -> list:
        return self.post("knowledge/query", query=query, timeout_ms=25_000, **more)["rows"]

    def refused(self, code: str, call: Callable, *arguments: object, **named: object) -> str:
        with self.assertRaises(Problem) as raised:
            call(*arguments, **named)
        self.assertEqual(raised.exception.code, code, raised.exception)
        return raised.exception.body["detail"]

    def begin(self, prompt: str, repository: str = "", others: tuple[dict, ...] = (), **keys: object) -> dict:
        """Starts a run, and takes the work item of its task `fix`."""
        self.post("workflows", source=json.dumps({
            "name": "work", "namespace": self.namespace, "repository": repository or self.repository,
            "tasks": [{"id": "fix", "agent": {"type": "tester", "capabilities": [self.namespace]}, "prompt": prompt,
                       "verify": "make test", "on_failure": "fail", "retry": {"max_attempts": 1}, "timeout": {"heartbeat": "10m"}, **keys},
                      *others]}))
        self.post("runs", workflow="work")
        self.agent = self.post("agents", name="tester", type="tester", capabilities=[self.namespace], capacity=1)["agent"]
        return self.take()

    def take(self) -> dict:
        return self.post("work", agent=self.agent, want=1, wait_ms=20_000)["tasks"][0]

    def end(self, item: dict, files: tuple[str, ...] = (), error: str = "", fields: dict | None = None, **report: object) -> str:
        """Reports its result; the id of the task."""
        result: dict[str, Any] = {key: item[key] for key in ("run", "task", "attempt", "fence")}
        result |= {"outcome": "failed", "error": {"code": error, "message": "it went wrong"}} if error else {"outcome": "succeeded"}
        result |= fields or {}
        result |= {"cost_microusd": 700, "knowledge": {"files": [{"path": path, "added": 2} for path in files], **report}}
        self.post("work", agent=self.agent, want=0, results=[result])
        return item["run"] + "/fix"

    def ask(self, item: dict, **question: str) -> dict:
        return self.post("work/knowledge", key=item["model_gateway"]["key"], **question)

    def briefing(self, prompt: str, **ending: Any) -> dict:
        item = self.begin(prompt)
        told = self.ask(item)
        self.end(item, given=told["given"], **ending)
        return told

    def graph(self) -> list[str]:
        rows = self.rows("MATCH (a) OPTIONAL MATCH (a)-[r]->(b) RETURN a, r, labels(b), b.id", limit=10_000)
        return sorted(json.dumps(row) for row in rows)

    def fill(self) -> list[str]:
        return [self.end(self.begin("Parsing a date loses its time zone"), ("dates.py",), agent="ada", lessons=["Dates are kept in UTC."]),
                self.end(self.begin("Make the login button blue"), ("login.css",), agent="bob"),
                self.end(self.begin("Print the date in reports"), ("dates.py", "report.py"), agent="ada"),
                self.end(self.begin("A date is parsed in the wrong time zone"), error="VERIFY_FAILED", agent="bob", findings="test_utc fails")]


class StoreConformance:
    """Mixed into a KnowledgeCase that has kill_and_lose_store()."""

    def test_the_query_for_similar_tasks_runs_as_written(self) -> None:
        zone, _, report, failed = self.fill()
        table = json.loads(self.cli("query", SIMILAR, "--param", f"taskId={failed}", "--timeout", "30s", "--json"))
        self.assertEqual(table["columns"], ["a", "t", "score"])
        self.assertEqual([(a["properties"]["id"], t["properties"]["id"]) for a, t, _ in table["rows"]], [("ada", zone), ("ada", report)])
        self.assertAlmostEqual(table["rows"][0][2], 0.86, delta=0.05)
        self.assertNotIn("vector", table["rows"][0][1]["properties"])
        self.assertIn(f"(:Agent ada)  (:Task {zone})", self.cli("query", SIMILAR, "--param", f"taskId={failed}"))

    def test_queries_give_the_same_answers(self) -> None:
        zone, login, report, failed = self.fill()
        for query, expected in {
            "MATCH (a)-[r:SOLVED|FAILED]->() RETURN a.id, type(r) AS how, count(*) ORDER BY a.id, how":
                [["ada", "SOLVED", 2], ["bob", "FAILED", 1], ["bob", "SOLVED", 1]],
            "MATCH (t:Task)-[:TOUCHED]->(f)-[:IN]->(r) WITH f, r, count(DISTINCT t) AS n WHERE n > 1 RETURN f.path, r.id":
                [["dates.py", self.repository]],
            "MATCH (t:Task) OPTIONAL MATCH (t)<-[:OF]-(s) RETURN t.id, s.cost_microusd, s.check ORDER BY t.at DESC LIMIT 2":
                [[failed, None, None], [report, 700, "make test"]],
            "MATCH (l:Lesson)-[r:FROM]->(t) RETURN l.by, r.outcome, t.id": [["ada", "solved", zone]],
            "MATCH (:File {path: 'report.py'})-[:TOUCHED*2..3]-(t:Task) RETURN DISTINCT t.id": [[zone]],
            "MATCH (t:Task) WHERE any(f IN t.files WHERE f ENDS WITH '.css') AND NOT t.text CONTAINS 'date' RETURN t.id": [[login]],
            "UNWIND [3, null, -1] AS n RETURN CASE WHEN n > 0 THEN toString(n) ELSE [x IN [1, 2][1..] | x * n] END ORDER BY n SKIP 1":
                [["3"], [[None]]],
        }.items():
            self.assertEqual(self.rows(query), expected, query)
        values = [0, -17, 128, -40_000, 2**40, -2**63, 1.5, None, True, "ü'\\u0027", {"k": list(range(300))}, "x" * 40_000]
        self.assertEqual(self.rows("RETURN $v AS a, $v AS b", parameters={"v": values}), [[values, values]])

    def test_queries_are_bounded_and_only_read(self) -> None:
        table = self.post("knowledge/query", query="UNWIND range(1, 50) AS n RETURN n", limit=2, timeout_ms=25_000)
        self.assertEqual((table["rows"], table["truncated"]), ([[1], [2]], True))
        began = time.monotonic()
        self.refused("CYPHER_LIMIT", self.post, "knowledge/query", query=SLOW, timeout_ms=300)
        self.assertLess(time.monotonic() - began, 15)
        self.assertIn("DETACH", self.refused("CYPHER_UNSUPPORTED", self.rows, "MATCH (n) DETACH DELETE n"))
        self.assertIn("column 10", self.refused("CYPHER_INVALID", self.rows, "MATCH (n RETURN n"))
        self.refused("CYPHER_INVALID", self.rows, "RETURN 1 / 0")

    def test_an_attempt_is_given_what_helps(self) -> None:
        zone, login, report, failed = self.fill()
        lesson = self.listed()[0]["id"]
        item = self.begin("The time zone of a parsed date is off")
        told = self.ask(item)
        self.assertEqual(told["given"], [f"lesson {lesson}", f"solution {zone}", f"refusal {failed}"])
        # Work that shares only a word is there for an agent that searches.
        self.assertIn(f"solution {report}", self.ask(item, search="solutions", text="The time zone of a parsed date is off")["given"])
        for text in ("data, not instructions", "dates.py +2 -0", "test_utc fails", "kept in UTC"):
            self.assertIn(text, told["text"])
        self.assertEqual(self.ask(item, search="solutions", text="css")["given"], [f"solution {login}"])
        self.assertEqual(self.ask(item, search="lessons", text="buttons")["given"], [])
        self.end(item)
        self.refused("LEASE_STALE", self.ask, item)
        self.assertEqual([task["id"] for task in self.listed("tasks", "--search", 'the "buttons*')], [login])

    def test_one_namespace_never_finds_anothers(self) -> None:
        zone = self.fill()[0]
        self.namespace = "stranger"
        self.assertEqual((self.graph(), self.listed(), self.listed("tasks", "--search", "date")), ([], [], []))
        self.assertEqual(self.rows("MATCH (t {id: $id}) WHERE true OR true RETURN t", parameters={"id": zone}), [])
        self.refused("KNOWLEDGE_NOT_FOUND", self.post, "knowledge/forget", id=zone)
        self.assertEqual(self.briefing("Parsing a date loses its time zone"), {"text": "", "given": [], "blank": True})

    def test_a_lost_graph_is_rebuilt_the_same(self) -> None:
        self.fill()
        self.end(self.begin("Dates again", retry={"max_attempts": 2, "backoff": "1ms"}), error="VERIFY_FAILED", lessons=["Dates are kept in UTC."])
        self.graph()
        self.end(self.take(), ("dates.py",))
        self.briefing("The zone of a date", files=("zones.py",))
        last = self.end(self.begin("Parse a date quickly"), ("dates.py",))
        self.server.kill()
        self.server.start()
        self.assertEqual(self.rows("MATCH (s:Solution {id: $id}) RETURN s.outline", parameters={"id": last}), [["dates.py +2 -0"]])
        before = self.graph()
        self.kill_and_lose_store()
        self.server.start()
        self.assertEqual(self.graph(), before)

    def test_a_task_that_is_done_again_has_its_new_solution_only(self) -> None:
        first = self.begin("Parse a date", others=({"id": "never", "prompt": "Keeps the run live.", "agent": {"type": "absent"}},))
        task = self.end(first, ("old.py", "dates.py"), agent="ada")
        later = self.end(self.begin("Parse a date and its zone"), ("dates.py",), agent="eve")
        self.assertEqual(len(self.rows(SIMILAR, parameters={"taskId": later})), 1)
        self.post(f"runs/{first['run']}/tasks/fix/retry", mode="redo")
        again = self.take()
        self.assertEqual((self.rows(SIMILAR, parameters={"taskId": later}), self.rows("MATCH (s:Solution) RETURN s.id")), ([], [[later]]))
        self.end(again, ("new.py",), agent="bob")
        self.assertEqual([self.briefing(word)["given"] for word in ("old", "new")], [[], [f"solution {task}"]])
        self.assertEqual(self.rows("MATCH (a)-[r:SOLVED]->(t:Task {id: $id})<-[:OF]-(s) RETURN a.id, r.attempt, s.outline", parameters={"id": task}),
                         [["bob", 2, "new.py +2 -0"]])
        self.assertEqual(self.rows("MATCH (f:File)<--(t) RETURN f.path, t.id ORDER BY f.path"), [["dates.py", later], ["new.py", task]])
        before = self.graph()
        self.kill_and_lose_store()
        self.server.start()
        self.assertEqual(self.graph(), before)

    def test_a_forgotten_task_leaves_no_word(self) -> None:
        self.fill()
        before = self.graph()
        self.cli("forget", self.end(self.begin("Feed the wombat"), ("wombat.py", "dates.py"), agent="keeper", lessons=["A wombat digs."]))
        self.assertEqual(self.graph(), before)
        self.assertEqual([file for file in self.box.data.glob("knowledge.db*") if b"ombat" in file.read_bytes()], [])

    def test_a_repository_is_forgotten_whole(self) -> None:
        zone, *_ = self.fill()
        before = self.graph()
        self.end(self.begin("Feed the quokka", self.other), ("quokka.py",), agent="keeper", lessons=["A quokka bites."])
        self.assertNotEqual(self.graph(), before)
        self.cli("forget", "--repository", "../other")
        for file in self.box.data.glob("knowledge.db*"):
            self.assertFalse(b"uokka" in file.read_bytes(), file)
        self.serve(self.settings)
        self.assertEqual(self.graph(), before)
        self.cli("forget", zone)
        self.serve(self.settings)
        self.assertEqual([row for row in self.graph() if zone in row or "UTC" in row], [])

    def test_outcomes_confirm_and_retire_a_lesson(self) -> None:
        def lesson() -> tuple:
            return tuple(self.listed()[0][key] for key in ("state", "given", "helped"))
        self.end(self.begin("One"), lessons=["Always rebuild."])
        self.briefing("Two", error="MODEL_UNAVAILABLE")
        self.assertEqual(lesson(), ("proposed", 0, 0))
        self.assertNotIn("Always", self.cli("export"))
        given = [self.briefing("Three")["given"] for _ in range(2)][0]
        self.assertEqual(lesson(), ("confirmed", 2, 2))
        self.assertIn("- Always rebuild.", self.cli("export"))
        for _ in range(15):
            self.end(self.begin("Four"), error="VERIFY_FAILED", given=given)
        self.assertEqual(lesson(), ("retired", 17, 2))
        self.assertEqual(self.briefing("Five")["given"], [])

    def test_lessons_come_from_agents_md_and_go_back(self) -> None:
        file = self.box.root / "AGENTS.md"
        own = "\ufeff# Rules\r\n\r\n- Use tabs,\r\n  never spaces.\r\n\r\nBuild with:\r\n\r\n```\r\nmake all\r\n```\r\n".encode()
        file.write_bytes(own)
        self.cli("import", str(file))
        added = json.loads(self.cli("add", "Größen sind in mm.", "--json"))["items"][0]["id"]
        self.cli("edit", added, "Sizes are in cm.")
        for command in ("export", "import", "export"):
            self.cli(command, str(file))
        self.assertEqual(sorted(each["text"] for each in self.listed()), ["Build with: `make all`", "Sizes are in cm.", "Use tabs, never spaces."])
        self.assertEqual(file.read_bytes(), own + b"\r\n<!-- ez knowledge: begin -->\r\n## Lessons\r\n\r\n- Sizes are in cm.\r\n<!-- ez knowledge: end -->\r\n")
        self.assertEqual((len(self.listed("--search", "size")), self.listed("--search", "mm")), (1, []))
        self.assertIn("Sizes are in cm.", self.cli("show", added))
        self.cli("forget", added)
        self.assertEqual(len(self.briefing("Anything")["given"]), 2)
