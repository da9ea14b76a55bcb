"""The audit record of the real server: what is in it, what survives, what shows when it is touched."""
import hashlib
import json
import subprocess
import threading
import unittest
from contextlib import suppress
from http.client import HTTPException
from pathlib import Path

from harness import EZ, Problem, Sandbox, Server, ez, make_repository, wait_until

ASKS = "name: asks\ntasks:\n  - {id: ask, approval: {role: maintainer}}\n"


class Audit(unittest.TestCase):
    def setUp(self) -> None:
        self.box = Sandbox()
        self.addCleanup(self.box.close)

    def start(self, settings: str = "", **options) -> Server:
        file = self.box.root / "security.yaml"
        file.write_text(settings)
        server = Server(self.box.data, extra=["--security", str(file)], **options)
        self.addCleanup(server.stop)
        server.start().register(ASKS)
        return server

    def audit(self, *arguments: str, status: int = 0) -> str:
        done = ez("audit", *arguments, data=self.box.data, cwd=self.box.root)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout + (done.stderr if status else "")

    def records(self, *filters: str) -> list[dict]:
        return [json.loads(line) for line in self.audit("search", "--json", *filters).splitlines()]

    def test_acts_and_refusals_are_recorded_once_and_no_token_is(self) -> None:
        server = self.start()
        run = server.start_run("asks")
        server.call("POST", f"/v1/runs/{run}/cancel", {}, {"X-Request-Id": "the-cancel"})
        server.run(run)
        self.assertRaises(Problem, server.call, "GET", "/v1/runs", None, {"Authorization": "Bearer almost-a-token"})
        self.assertEqual([(one["action"], one["decision"]) for one in self.records()],
                         [("policy.apply", "allow"), ("workflow.write", "allow"), ("run.start", "allow"),
                          ("run.control", "allow"), ("request.authenticate", "deny")])
        [cancel] = self.records("--request-id", "the-cancel")
        self.assertEqual([cancel[key] for key in ("principal", "resource", "namespace", "address")],
                         ["token:local", f"/v1/runs/{run}/cancel", "default", "127.0.0.1"])
        self.assertEqual(len(self.records("--action", "run.*", "--from", "1h", "asks")), 2)
        self.assertEqual(self.records("--to", "2020-01-01"), [])
        self.assertRegex(self.audit("tail", "-n", "1"), r"^5 .* deny .* /v1/runs from 127.0.0.1: .*\n$")
        self.assertIn("is no time", self.audit("search", "--from", "yesterday", status=2))
        for token in ("almost-a-token", (self.box.data / "token").read_text().strip()):
            self.assertNotIn(token, self.audit("export"))

    def test_reads_are_recorded_on_demand_and_tail_follows(self) -> None:
        server = self.start("audit: {reads: true}")
        seen = self.box.root / "seen"
        with seen.open("w") as out, subprocess.Popen([EZ, "audit", "tail", "-f", "--data", self.box.data], stdout=out) as tail:
            try:
                wait_until(lambda: "workflow.write" in seen.read_text(), "what was there")
                server.call("GET", "/v1/runs")
                wait_until(lambda: "run.read" in seen.read_text(), "what came")
            finally:
                tail.terminate()
        self.assertEqual(seen.read_text().count("workflow.write"), 1)

    def test_an_export_is_checked_elsewhere_with_the_public_key(self) -> None:
        self.start().start_run("asks")
        verdict = json.loads(self.audit("verify", "--json"))
        (self.box.root / "audit.pub").write_text(verdict["public_key"])
        self.audit("export", "-o", "audit.jsonl")
        check = ("verify", "audit.jsonl", "--key", "audit.pub", "--checkpoint", verdict["checkpoint"])
        self.assertIn("intact", self.audit(*check))
        export = self.box.root / "audit.jsonl"
        lines = export.read_text().splitlines(keepends=True)
        last = "0" * 64  # as docs/formats/audit.md has it
        for line in (line for line in lines if line.startswith('{"seq"')):
            last = hashlib.sha256((last + line[:line.rindex(',"hash"')]).encode()).hexdigest()
        self.assertEqual(last, json.loads(lines[0])["hash"])
        at = next(n for n, line in enumerate(lines) if line.startswith('{"seq":3,'))
        for rest, said in (([lines[at].replace("local", "loyal", 1), *lines[at + 1:]], "record 3 is changed"),
                           (lines[at + 1:], "record 3 is missing"), ([], "the end is cut off")):
            export.write_text("".join(lines[:at] + rest))
            self.assertRegex(self.audit(*check, status=6), f"(?s)audit.jsonl:{at + 1}: {said}.*AUDIT_DAMAGED")

    def test_every_acknowledged_act_is_there_after_kill_9(self) -> None:
        server = self.start()
        acknowledged: list[str] = []

        def start_runs() -> None:
            with suppress(OSError, HTTPException):
                while True:
                    name = f"request-{len(acknowledged)}"
                    server.call("POST", "/v1/runs", {"workflow": "asks"}, {"X-Request-Id": name})
                    acknowledged.append(name)

        for enough in (15, 40):
            client = threading.Thread(target=start_runs)
            client.start()
            wait_until(lambda enough=enough: len(acknowledged) >= enough, "some runs")
            server.kill()
            client.join()
            self.audit("verify")  # without a server
            server.start()
        self.assertLessEqual(set(acknowledged), {one["request_id"] for one in self.records()})
        self.audit("verify")

    def test_a_full_audit_disk_refuses_acts_and_mends_itself(self) -> None:
        if subprocess.run(["unshare", "-Urm", "true"], capture_output=True).returncode != 0:
            self.skipTest("the kernel refuses user namespaces, so no small file system can be mounted")
        disk = self.box.root / "disk"
        disk.mkdir()
        mount = f'mount -t tmpfs -o size=256k none {disk} && exec "$@"'
        server = self.start("audit: {folder: disk/audit}", wrapper=["unshare", "-Urm", "sh", "-c", mount, "sh"])
        ballast = Path(f"/proc/{server.process.pid}/root{disk}/ballast")
        self.assertRaisesRegex(OSError, "No space", ballast.write_bytes, bytes(300_000))
        started = 0
        with self.assertRaisesRegex(Problem, "503 AUDIT_UNAVAILABLE"):
            while started < 500:
                server.start_run("asks")
                started += 1
        self.assertEqual(len(server.call("GET", "/v1/runs?limit=500")["items"]), started)
        ballast.unlink()
        server.start_run("asks")
        self.assertEqual(len(self.records("--action", "run.start")), started + 1)
        self.audit("verify")

    def test_the_report_has_approvals_merges_and_failures(self) -> None:
        server = self.start(agents=1)
        repository = make_repository(self.box.root / "repository")
        server.register(f"{ASKS}  - {{id: work, dependencies: [ask], run: date > new, workspace: write}}\n"
                        f"repository: {repository}\n")
        run = server.start_run("asks")
        server.call("POST", f"/v1/runs/{run}/tasks/ask/approve", {})
        self.assertRaises(Problem, server.call, "POST", f"/v1/runs/{run}/tasks/ask/approve", {})
        self.assertRaises(Problem, server.call, "GET", "/v1/runs", None, {"Origin": "<script>"})
        self.assertEqual(server.wait_for_run(run)["state"], "succeeded")
        wait_until(lambda: server.call("GET", "/v1/audit/report")["merges"], "the run in the history")
        report = json.loads(self.audit("report", "--from", "1h", "--json"))
        self.assertEqual(report["who_could"], [{"principal": "token:local", "roles": ["admin"]}])
        self.assertEqual([one["resource"] for one in report["approvals"]], [f"task/{run}/ask"])
        self.assertEqual([(one["principal"], one["run"], one["merges"]) for one in report["merges"]], [("token:local", run, 1)])
        self.assertEqual([one["count"] for one in report["failed_attempts"]], [1])
        page = self.audit("report")
        self.assertIn("&lt;script&gt;", page)
        self.assertNotIn("<script", page)
        earlier = json.loads(self.audit("report", "--to", "1h", "--json"))
        self.assertEqual(earlier["who_did"] + earlier["merges"], [])

    def test_it_can_be_switched_off(self) -> None:
        self.start("audit: {enabled: false}").start_run("asks")
        self.assertIn("keeps no audit record", self.audit("tail", status=3))
        self.assertFalse((self.box.data / "audit").exists())


if __name__ == "__main__":
    unittest.main()
