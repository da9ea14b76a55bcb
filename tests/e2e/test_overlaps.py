"""Two attempts on the same lines, on the real binary: seen, told, ordered, and what resolver and person are given."""
import json
import os
import unittest
from typing import Any

from harness import Problem, git, make_repository, wait_until
from prompt_snapshots import assert_paragraph
from scripted_agents import ScriptedAgents

EDITS = {"red": "sed -i s/black/red/ style", "wide": "sed -i s/narrow/wide/ style"}


class OverlapTest(ScriptedAgents):
    def begin(self, attempts: int = 3, **top: Any) -> None:
        """Each first attempt edits the one line, and then works on until it is let go."""
        keys = {"retry": {"max_attempts": attempts}}
        self.name = f"w{next(self.numbers)}"
        self.repository = make_repository(self.box.root / self.name)
        (self.repository / "style").write_text("box(black, narrow)\n")
        (self.repository / ".gitattributes").write_text("style -merge\n")  # or rules would settle the conflict
        git(self.repository, "add", "-A")
        git(self.repository, "commit", "-qm", "a style")
        self.gates = {}
        for task, edit in EDITS.items():
            gate = self.scripts / f"{self.name}.{task}"
            os.mkfifo(gate)
            self.gates[task] = os.open(gate, os.O_RDWR)
            self.addCleanup(os.close, self.gates[task])
            (self.scripts / f"{task}.author").write_text(f"cat $PROMPT; {edit}; [ $EZ_ATTEMPT != 1 ] || read go < {gate}")
        tasks = [{"id": task, "agent": {"type": "author"}, "prompt": f"Make the box {task}.", "verify": f"grep {task} style", **keys}
                 for task in EDITS]
        self.server.register(json.dumps({"name": self.name, "repository": str(self.repository), "tasks": tasks, **top}))
        self.run_id = self.server.start_run(self.name)

    def in_state(self, state: str) -> dict[str, Any]:
        return wait_until(lambda: next((one for one in self.server.run(self.run_id)["tasks"] if one["state"] == state), None), state, 120)

    def let_go(self, task: str) -> None:
        os.write(self.gates[task], b"go\n" * 3)

    def get(self, path: str) -> list[dict[str, Any]]:
        return self.server.call("GET", f"/v1/runs/{self.run_id}/{path}")["items"]

    def test_they_are_seen_and_told_and_resolver_and_person_get_both_sides(self) -> None:
        (self.scripts / "wide.other").write_text("cat $PROMPT; grep -q 'box red' /ez/merge/intents.txt && echo has the file")
        self.begin(1, defaults={"overlap": "tell"}, resolver={"agent": {"type": "other"}, "tries": 1})
        seen = wait_until(lambda: self.get("overlaps"), "the overlap", 120)
        self.assertEqual({one["task"]: (one["other_task"], one["same_lines"]) for one in seen},
                         {"red": ("wide", ["style"]), "wide": ("red", ["style"])})
        wait_until(lambda: self.get("tasks/wide/conversation"), "the warning", 120)
        self.let_go("red")
        self.in_state("succeeded")
        self.let_go("wide")
        conflict = self.in_state("conflict")["conflict"]
        log = self.ez("logs", self.run_id, "wide")
        assert_paragraph(self, "feedback/overlap", log)
        for part in (f"overlap: red of {self.run_id} changes the same lines of style", "> Make the box red.", "has the file"):
            self.assertIn(part, log)
        for part in ("Make the box red.", "Make the box wide.", "+box(red, narrow)", "+box(black, wide)", "merged word by word"):
            self.assertIn(part, conflict)
        stored = {one["name"]: one["sha256"] for one in self.get("artifacts")}
        self.assertEqual(self.server.call("GET", "/v1/artifacts/" + stored["conflict/proposal/style"]), b"box(red, wide)\n")
        self.assertEqual(self.get("overlaps"), [])

    def test_unless_it_is_asked_for_nobody_is_told_and_no_program_runs_twice(self) -> None:
        self.begin(1)
        for task in EDITS:
            wait_until(lambda: "changes the same lines of style" in self.ez("logs", self.run_id, task), "the note in the log", 120)
        for task in EDITS:
            self.let_go(task)
        self.in_state("conflict")
        for task in EDITS:
            self.assertEqual(self.get(f"tasks/{task}/conversation"), [])

    def test_the_younger_begins_again_on_the_work_of_the_older(self) -> None:
        self.begin(defaults={"overlap": "order"})
        younger = self.in_state("backoff")["id"]
        self.assertIn("changes the same lines of style", self.ez("why", self.run_id, younger))
        self.let_go(self.in_state("running")["id"])
        self.assertEqual(self.server.wait_for_run(self.run_id, 120)["state"], "succeeded")
        self.assertEqual(self.merged("style"), "box(red, wide)\n")

    def test_wrong_reports_are_refused(self) -> None:
        for files in ([7], [{"path": "a", "lines": [{"from": 3, "to": 2}]}], [{"path": "a"}] * 201):
            with self.assertRaisesRegex(Problem, "400.*files"):
                self.server.call("POST", "/v1/work/changes", {"fence": 1, "files": files})
        for call in ("changes", "intents", "voters"):
            with self.assertRaisesRegex(Problem, "LEASE_STALE"):
                self.server.call("POST", f"/v1/work/{call}", {"fence": 10**9})


if __name__ == "__main__":
    unittest.main()
