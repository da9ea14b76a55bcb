"""Applies that the server carries out for the console, and those of a server that cannot reach the checkout."""
import json
import unittest

from harness import Problem, Server, wait_until
from test_apply import ApplyCase


class ApplyRoutes(ApplyCase):
    def setUp(self):
        super().setUp()
        self.serve()

    def serve(self, agents=2):
        self.server = Server(self.box.data, agents=agents, extra=["--agent-types", "exec,mine"] if agents else []).start()
        self.addCleanup(self.server.stop)

    def apply(self, run, **body):
        return self.server.call("POST", f"/v1/runs/{run}/apply", {"branch": "main", **body})["apply"]

    def reached(self, run, phase):
        def state():
            path = self.box.data / "applies" / run
            found = json.loads(path.read_text())["state"] if path.exists() else {}
            return found.get("phase") == phase and found
        return wait_until(state, f"{run} to be {phase}")

    def test_applies_queue_survive_a_killed_server_and_leave_out_what_is_discarded(self):
        for name in "abc":
            self.ez("do", f"Add it by: touch {name}")
        self.commit({"mine": ""})
        self.server.stop()
        self.serve(agents=0)
        self.assertIn("being checked", self.apply("r1")["text"])
        for run in ("r2", "r3"):
            self.assertIn("waits for other jobs", self.apply(run)["text"])
        self.server.call("POST", "/v1/runs/r3/discard", {})
        self.server.kill()
        self.serve()
        for run in ("r1", "r2"):
            self.assertEqual(self.reached(run, "applied")["text"], "Applied to main; 1 test passes together.")
        self.assertIn("discarded", self.reached("r3", "refused")["text"])
        self.assertEqual(self.git("diff", "--name-only", "HEAD~2").split(), ["a", "b"])
        last, first = (line.split()[-1] for line in self.git("log", "-2", "--format=%s").splitlines())
        self.assertIn(f"unchecked without it: {last}", self.server.call("POST", f"/v1/runs/{first}/undo", {})["text"])
        self.assertEqual((self.statuses()[first], (self.box.data / "applies" / first).exists()), ("ready", False))

    def test_all_takes_the_jobs_of_the_branch_and_dropped_lines_need_consent(self):
        self.ez("do", "One by: echo 'TOTAL = 1 * 1' > shop.py")
        self.git("switch", "-qc", "other")
        self.ez("do", "Two by: touch b")
        self.git("switch", "-q", "main")
        self.commit({"shop.py": "TOTAL = 1 + 0\n", "careless": ""})
        answer = self.server.call("POST", "/v1/applies", {"repository": str(self.repository), "branch": "main"})
        self.assertEqual([(item["job"], item["apply"]["phase"]) for item in answer["items"]], [("r1", "resolving")])
        self.assertIn("r2 (other)", answer["notes"][0])
        self.assertEqual(self.reached("r3", "needs_consent")["dropped"], ["shop.py:1: TOTAL = 1 + 0\n    now: TOTAL = 1 * 1"])
        self.assertRaisesRegex(Problem, "drops lines", self.apply, "r1")
        self.assertEqual(self.apply("r1", drop_lines=True)["commit"] + "\n", self.git("rev-parse", "HEAD"))

    def test_all_takes_only_the_jobs_that_the_person_has_seen(self):
        for name in "ab":
            self.ez("do", f"Add it by: touch {name}")
        self.server.call("POST", "/v1/applies", {"repository": str(self.repository), "branch": "main", "only": ["r1"]})
        self.reached("r1", "applied")
        self.assertEqual(self.statuses(), {"r1": "applied", "r2": "ready"})

    def test_the_server_prepares_for_its_owner_and_any_other_terminal_for_itself(self):
        self.ez("do", "One by: touch a")
        self.commit({"mine": ""})
        order = {"format": 1, "takes_all": True, "has_turn": True,
                 "landing": {"applying": {"repository": str(self.repository), "ref": "refs/heads/main"}}}
        self.assertEqual(self.server.call("POST", "/v1/applies/steps", order)["start"]["labels"], {"applies": "r1"})
        self.assertRaisesRegex(Problem, "REQUEST_INVALID", self.server.call, "POST", "/v1/applies/steps", {**order, "next": 4})
        self.ez("account", "add", "ada", "--service", "--role", "admin")
        key = self.ez("key", "create", "ada").split()[0]
        for path, body in (("applies/steps", order), ("runs/r1/undo", {}), ("applies", {"repository": str(self.repository), "branch": "main"})):
            self.assertRaisesRegex(Problem, "PERMISSION_DENIED", self.server.call, "POST", "/v1/" + path, body, {"Authorization": "Bearer " + key})
        self.assertIn("limits.repositories", self.ez("apply", "r1", EZ_TOKEN=key, status=2))
        self.server.stop()
        (self.box.data / "security.yaml").write_text(f"limits: {{repositories: [{self.repository}]}}")
        self.serve()
        self.assertIn("1 test passes together", self.ez("apply", "r1", EZ_TOKEN=key))


if __name__ == "__main__":
    unittest.main()
