"""A `migrate` that names its inputs runs once for each schema. Each run of it leaves a new stamp in the database."""
import re
import subprocess
import unittest

from environment_case import EnvironmentCase
from harness import EZ

MIGRATE = "cat db/*.sql | psql -v ON_ERROR_STOP=1"
# PostgreSQL empties an unlogged table unless it was shut down in order.
FIRST = "create role reader; create unlogged table stamps as select gen_random_uuid() id;\n"
TAKE = """psql -Atc "delete from stamps returning 'stamp ' || id || 'reader'::regrole" """


def database(first_line: str = "# ez-inputs: db/*.sql") -> dict:
    return {"services": {"postgres": {"migrate": f"{first_line}\n{MIGRATE}"}}}


class KeptDatabaseTest(EnvironmentCase):
    def setUp(self) -> None:
        super().setUp()
        self.commit({"db/1.sql": FIRST})
        self.serve()
        self.stamps: set[str] = set()

    def migrations(self, environment: dict, tasks: str = "a", **fields: object) -> int:
        """How many new stamps these tasks find. Each deletes its own, which no other may notice."""
        self.logs = self.finished(*({"id": name, "run": TAKE, "workspace": "read", **fields} for name in tasks), environment=environment)
        found = re.findall(r"stamp ([\w-]{36})", self.logs)
        self.assertEqual(len(found), len(tasks), self.logs)
        new = set(found) - self.stamps
        self.stamps |= new
        return len(new)

    def test_each_schema_is_migrated_once(self) -> None:
        self.assertEqual(self.migrations(database(), "abc"), 1, self.logs)
        self.commit({"page.html": "new\n"})
        self.assertEqual(self.migrations(database()), 0)
        self.commit({"db/2.sql": "create table notes ();\n"})
        self.assertEqual(self.migrations(database(), "ab", run=f"psql -c 'table notes' && {TAKE}"), 1)
        self.assertEqual(self.migrations(database(), env={"TENANT": "other"}), 1)
        self.commit({"db/3.sql": "no such statement;\n"})
        self.assertIn("syntax error", self.finished({"id": "a", "run": "true"}, environment=database(), state="failed"))

    def test_a_damaged_one_is_replaced(self) -> None:
        self.migrations(database())
        [control] = self.box.data.glob("environments/database-*/data/global/pg_control")
        control.write_text("damaged")
        self.assertEqual([self.migrations(database()) for _ in range(3)], [1, 1, 0])

    def test_every_workspace_migrates_where_none_can_be_kept(self) -> None:
        fails_halfway = f'# ez-inputs: db/\nif [ "$EZ_KEEPS_DATABASE" ]; then {MIGRATE}; false; fi'
        for first_line in ("", "# ez-inputs: db/ misspelt/", fails_halfway):
            self.assertEqual(self.migrations(database(first_line), "ab"), 2, first_line)
            self.assertEqual("is not kept" in self.logs, bool(first_line))

    def test_a_task_with_a_secret_neither_gives_nor_takes_one(self) -> None:
        subprocess.run([EZ, "secrets", "set", "token", "--data", self.box.data], input=b"seven-walruses", check=True, capture_output=True)
        self.assertEqual([self.migrations(database(), secrets=names) for names in (["token"], [], ["token"])], [1, 1, 1])


if __name__ == "__main__":
    unittest.main()
