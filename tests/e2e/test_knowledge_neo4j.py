"""The knowledge graph in a real Neo4j. In `make soak` it is also killed, and its disk filled."""
import sys
import unittest

from harness import ROOT, SOAK, Problem, wait_until
from knowledge_case import SIMILAR, KnowledgeCase, StoreConformance

sys.path.insert(0, str(ROOT / "tests/servers"))
from neo4j import PASSWORD, Neo4j  # noqa: E402
from processes import Unavailable  # noqa: E402


class Neo4jStoreTest(StoreConformance, KnowledgeCase):
    @classmethod
    def setUpClass(cls) -> None:
        try:
            cls.neo4j = Neo4j(disk_mb=96 if SOAK else 0).start()
        except Unavailable as why:
            raise unittest.SkipTest(str(why)) from None
        cls.addClassCleanup(cls.neo4j.stop)
        cls.settings = cls.settings_for("neo4j+s", PASSWORD, "ca.pem")
        super().setUpClass()

    @classmethod
    def settings_for(cls, scheme: str, password: str, authority: str = "") -> str:
        file = cls.neo4j.folder / f"password-{len(password)}"
        file.write_text(password + "\n")
        trust = f", ca_file: {cls.neo4j.certificates.path(authority)}" if authority else ""
        return f"neo4j: {{url: '{scheme}://127.0.0.1:{cls.neo4j.port}', password_file: {file}{trust}}}"

    def setUp(self) -> None:
        super().setUp()
        wait_until(self.answers, "the graph in Neo4j", 300)

    def answers(self) -> bool:
        try:
            return self.rows("RETURN 1") == [[1]]
        except Problem:
            return False

    def kill_and_lose_store(self) -> None:
        self.rows("MATCH (n) DETACH DELETE n", write=True)
        self.server.kill()

    def solved(self) -> set[str]:
        wait_until(self.answers, "the graph in Neo4j", 300)
        return {row[0] for row in self.rows("MATCH ()-[:SOLVED]->(t)<-[:OF]-() RETURN t.id")}

    def test_native_queries_have_all_of_cypher(self) -> None:
        given = {"taskId": self.fill()[3]}
        self.assertEqual(self.rows(SIMILAR, parameters=given, native=True), self.rows(SIMILAR, parameters=given))
        self.assertIn(["ez_task"], self.rows("SHOW CONSTRAINTS YIELD name", native=True))
        self.assertEqual(self.rows("RETURN date('1970-01-03'), 'similarity(a, b)'", native=True), [[{"days": 2}, "similarity(a, b)"]])
        self.refused("CYPHER_INVALID", self.rows, "CREATE (:Note)", native=True)
        self.rows("UNWIND range(1, 9) AS n CREATE (:Note) RETURN n", write=True, limit=1)
        self.assertEqual(self.rows("MATCH (n:Note) DELETE n RETURN count(n)", write=True), [[9]])

    def test_a_message_of_many_chunks(self) -> None:
        texts = [f"{number} {'x' * 300}" for number in range(300)]
        self.post("knowledge/lessons", texts=texts)
        self.assertCountEqual([lesson["text"] for lesson in self.listed()], texts)

    def test_a_wrong_password_or_authority_stops_no_run(self) -> None:
        self.addCleanup(self.serve, self.settings)
        self.serve(self.settings_for("bolt+s", PASSWORD, "other-ca.pem"))
        self.assertRegex(self.refused("KNOWLEDGE_UNAVAILABLE", self.graph), r"no connection to bolt\+s://.*certificate")
        self.serve(self.settings_for("bolt", "not-the-password"))
        self.assertIn("password is wrong", self.refused("KNOWLEDGE_UNAVAILABLE", self.graph))
        task = self.end(self.begin("Done while the store is closed"))
        self.server.kill()
        self.serve(self.settings_for("bolt", PASSWORD))
        self.assertEqual(self.solved(), {task})
        self.assertNotIn("not-the-password", self.server.log.read_text())

    def test_with_a_replaced_password_file_it_connects_without_a_restart(self) -> None:
        self.addCleanup(self.serve, self.settings)
        self.serve(self.settings_for("bolt", "old"))
        self.assertIn("password is wrong", self.refused("KNOWLEDGE_UNAVAILABLE", self.graph))
        task = self.end(self.begin("Done with the old password"))
        (self.neo4j.folder / "password-3").write_text(PASSWORD + "\r\n")
        self.assertEqual(self.solved(), {task})

    def test_with_a_restart_while_writing_nothing_is_lost(self) -> None:
        self.cli("add", "Kept through a restart.")
        tasks = {self.end(self.begin(f"Before {number}")) for number in range(10)}
        self.neo4j.kill()
        tasks |= {self.end(self.begin(f"During {number}")) for number in range(5)}
        self.refused("KNOWLEDGE_UNAVAILABLE", self.graph)
        self.neo4j.restart()
        self.assertEqual((self.solved(), len(self.listed())), (tasks, 1))

    @unittest.skipUnless(SOAK, "only in `make soak` is Neo4j on a small disk")
    def test_with_a_full_disk_nothing_is_lost(self) -> None:
        self.neo4j.fill()
        task = self.end(self.begin("A long text " * 2000))
        self.refused("KNOWLEDGE_UNAVAILABLE", self.graph)
        self.neo4j.kill()
        self.neo4j.empty()
        self.neo4j.restart()
        self.assertEqual(self.solved(), {task})


if __name__ == "__main__":
    unittest.main()
