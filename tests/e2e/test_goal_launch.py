"""The requirements that ez proposes for the launch of a web product."""
import subprocess

from goal_case import LOGS_PROMPT, SHOWS_PROMPT, GoalCase, checked, plans, task
from harness import EZ, Problem
from prompt_snapshots import assert_paragraph
from test_goal_test_files import FilesCase, hands_in, writes

PRODUCT = [{"edit": "set_design", "stack": "Python", "text": "One page.", "environment": "product: {run: python3 app.py}"},
           task("base", skeleton=True), checked("A"), task("a", "A")]
STORE = """import pathlib


def migrate(db):
    db.execute('create table if not exists applied (name)')
    for path in sorted(pathlib.Path('migrations').iterdir()):
        if not db.execute('select 1 from applied where name = ?', [path.name]).fetchone():
            db.executescript(f"{path.read_text()}; insert into applied values ('{path.name}')")
"""
UPGRADE = """import pathlib, sqlite3, subprocess, unittest

import store


class Upgrade(unittest.TestCase):
    def test_launch_migrations(self):
        for dump in pathlib.Path('tests/releases').glob('*.sql'):
            subprocess.run(['sha256sum', '-c', dump.with_suffix('.sha256')], check=True)
            db = sqlite3.connect(':memory:')
            db.executescript(dump.read_text())
            store.migrate(db)
            self.assertEqual(db.execute(f'select name from {dump.stem}').fetchall(), [('kept',)])
"""


def launch(*items, test="tests/test_upgrade.py", **more):
    return {"edit": "plan_launch", "take": [{"item": item, "test": test} for item in items], **more}


def records(table):
    return f"""mkdir -p tests/releases; sha256sum migrations/* > tests/releases/{table}.sha256
python3 -B -c "import sqlite3, store; db = sqlite3.connect(':memory:'); store.migrate(db)
db.execute('insert into {table} values (?)', ['kept']); print(*db.iterdump())" > tests/releases/{table}.sql
""" + hands_in({"tests/test_upgrade.py": UPGRADE})


class ApprovalTest(GoalCase):
    def test_each_item_is_decided_and_struck_out_without_the_planner(self):
        taken = [launch("health", "readme", "phone"), task("ship", "launch-health", "launch-readme", "launch-phone"),
                 launch("container", test="tests/test_image.py"), task("image", "launch-container")]
        whole = SHOWS_PROMPT + plans(*PRODUCT, *taken, launch(leave_out=["reset", "payments", "settings", "migrations"], reason="It stores nothing."))
        self.agents(plan_1=plans(*PRODUCT, *taken), plan_2=whole, plan_3=whole, base=LOGS_PROMPT + "exit 1", plan_4=self.until("never"))
        self.start(approve=True)
        self.addCleanup(self.ez, "cancel", self.run_id)
        self.wait_for("approve-1", "approval")
        self.assertIn("plan_launch: reset, payments, settings, migrations", self.tasks()["plan-1"]["error"]["message"])
        assert_paragraph(self, "goal/launch-planner", self.ez("logs", self.run_id, "plan-2").replace("\n~\n", "\n\n"))
        for shown in ("proposed by ez", "It stores nothing.", "does not build the image"):
            self.assertIn(shown, " ".join(self.ez("goal", "show", self.run_id).split()))
        self.ez("goal", "strike", self.run_id, "launch-phone")
        self.server.call("POST", f"/v1/runs/{self.run_id}/tasks/approve-1/reject", {"comment": "Shorter."})
        self.wait_for("approve-2", "approval")
        self.assertIn("struck out: launch-phone", self.ez("logs", self.run_id, "plan-3"))

        for wrong in ("A", "launch-reset"):
            self.assertIn(f"no requirement {wrong} that ez", self.ez("goal", "strike", self.run_id, f"launch-health,{wrong}", status=1))
        self.ez("goal", "strike", self.run_id, "launch-phone,launch-container,launch-phone")
        self.ez("approve", self.run_id, "approve-2")
        self.wait_for("base", "failed")
        self.assertEqual({one["id"]: one["proposed_by"] for one in self.goal()["requirements"] if one["state"] != "dropped"},
                         {"A": None, "launch-health": "ez", "launch-readme": "ez"})
        self.assertEqual(self.tasks()["image"]["state"], "cancelled")
        assert_paragraph(self, "goal/launch-skeleton", self.ez("logs", self.run_id, "base"))
        self.assertIn("no plan waits", self.ez("goal", "strike", self.run_id, "launch-health", status=1))
        for edit, why in ((launch(), "needs `take`"), (launch(leave_out=["reset"]), "`reason`"), (launch("reset", "health"), "already"),
                          (launch("reset", leave_out=["all"], reason="No."), "both")):
            with self.assertRaisesRegex(Problem, why):
                self.server.call("POST", f"/v1/runs/{self.run_id}/goal/edits", {"edits": [edit]})


class ReleaseTest(FilesCase):
    def test_a_change_has_to_keep_the_data_and_the_migrations_of_the_version_before(self):
        self.commit({"store.py": STORE, "migrations/1": "create table notes (name)"})
        self.agents(plan_1=plans(checked("A"), launch("migrations"), task("a", "A", "launch-migrations")), tests_1=records("notes"),
                    a=writes({"A": "yes", "migrations/2": "create table tags (name)"}))
        self.start()
        self.end()

        retry = {"edit": "retry_task", "id": "b"}
        self.agents(plan_1=LOGS_PROMPT + plans(checked("B"), task("b", "B")), tests_1=records("tags"),
                    plan_2=plans(checked("B"), launch("migrations", "phone"), task("b", "B", "launch-migrations", "launch-phone")),
                    b=writes({"B": "yes", "migrations/3": "drop table tags; create table tags (name, colour)"}), plan_3=plans(retry),
                    b_2="rm migrations/3\n" + writes({"migrations/2": "create table tags (name, colour)"}), plan_4=plans(retry | {"id": "b-2"}),
                    b_2_2=writes({"migrations/2": "create table tags (name)", "migrations/3": "alter table tags add colour"}))
        asked = subprocess.run([EZ, "goal", "change", self.run_id, "Tags have colours.", "--data", self.box.data],
                               input="strike launch-phone\ny\n", capture_output=True, text=True, timeout=300, check=True)
        self.assertIn("Struck out: launch-phone", asked.stdout)
        self.run_id = self.server.call("GET", "/v1/runs?limit=1")["items"][0]["id"]
        self.end()
        self.assertIn("take `migrations` again", self.error("plan-1"))
        assert_paragraph(self, "goal/launch-again", self.ez("logs", self.run_id, "plan-1"))
        self.assertIn("[] != [('kept',)]", self.ez("logs", self.run_id, "b"))
        self.assertIn("migrations/2: FAILED", self.ez("logs", self.run_id, "b-2"))
        self.assertIn("kept", self.merged("tests/releases/tags.sql"))
        self.assert_each_commit_is_green()
