"""What earlier versions stored opens whole: data directories that they wrote (tests/archives, made by tests/archives/make)."""
import subprocess
import tempfile
import unittest
from pathlib import Path

from harness import ROOT, Server, ez, wait_until

ARCHIVES = sorted((ROOT / "tests" / "archives").glob("*.tar.zst"))


class Archives(unittest.TestCase):
    def test_each_opens_and_goes_on(self):
        self.assertTrue(ARCHIVES)
        for archive in ARCHIVES:
            with self.subTest(archive=archive.name), tempfile.TemporaryDirectory() as folder:
                subprocess.run(["tar", "--zstd", "-xf", str(archive), "-C", folder], check=True)
                server = Server(Path(folder) / "data", agents=1).start()
                try:
                    self.opened(server)
                    if archive.name != "semantics-4.tar.zst":
                        self.assertIn("Keep them short.", str(server.call("GET", "/v1/runs/r5/tasks/notes/conversation")))
                        self.assertIn("Run the generator first.", ez("knowledge", "list", data=server.data).stdout)
                    semantics = int(archive.name.split("-")[1].split(".")[0])
                    if semantics >= 8:
                        goals = [server.call("GET", f"/v1/runs/{run}/goal") for run in ("r8", "r9")]
                        self.assertEqual([[one["state"] for one in goal["requirements"]] for goal in goals], [["holds", "holds"], ["holds", "open"]])
                        self.assertEqual([goal["run"]["state"] for goal in goals], ["succeeded", "running"])
                    if semantics >= 7:
                        self.assertEqual(server.run("r6")["state"], "succeeded")
                        self.assertEqual(server.run("r7")["counts"]["merge_queued"], 5)
                finally:
                    server.stop()

    def opened(self, server: Server) -> None:
        runs = {run["id"]: run for run in server.call("GET", "/v1/runs")["items"]}
        # Beside these there may be a run of the schedule, which makes up for the night that it missed.
        self.assertEqual([runs[name]["state"] for name in ("r1", "r2", "r3")], ["succeeded"] * 3)
        self.assertNotIn(runs["r4"]["state"], ("succeeded", "failed", "cancelled"))
        tasks = {task["id"]: task for task in server.call("GET", "/v1/runs/r4/tasks")["items"]}
        self.assertEqual(tasks["change"]["state"], "succeeded")
        self.assertEqual(tasks["same"]["remarks"][0]["kind"], "nothing_changed")
        self.assertEqual(server.call("GET", "/v1/runs/r1/tasks/second")["state"], "succeeded")
        self.assertEqual([item["name"] for item in server.call("GET", "/v1/schedules")["items"]], ["nightly"])
        self.assertEqual([item["name"] for item in server.call("GET", "/v1/triggers")["items"]], ["orders"])
        server.call("POST", "/v1/runs/r4/tasks/ask/approve", {})
        wait_until(lambda: server.call("GET", "/v1/runs/r4/tasks/signal")["state"] == "signal", "the wait that follows")
        again = server.call("POST", "/v1/runs", {"workflow": "done"})["run"]
        wait_until(lambda: server.call("GET", f"/v1/runs/{again}")["state"] == "succeeded", "a new run of an old workflow")


if __name__ == "__main__":
    unittest.main()
