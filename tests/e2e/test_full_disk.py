"""The disk of the server, its worker and the repository is full for a while: work waits, and loses nothing."""
import json
import os
import subprocess
import unittest
from pathlib import Path

from harness import EZ, Problem, Sandbox, Server, make_repository, wait_until
from llm_provider import SECRET, Provider, messages_stream

ROOMY = "2g"
# The first time in each workspace, it asks for a full disk and fails for it, without saying why.
NEEDS_ROOM = """if mkdir /tmp/once 2> /dev/null; then
  touch /tmp/still-writing /tmp/fill-the-disk
  for try in {1..10}; do while sleep 0.05 && echo x 2> /dev/null > /tmp/once/$((++n)); do :; done; done
  rm /tmp/still-writing; exit 1
fi"""
FINISH = ("finish", {"summary": "Done.", "outcome": "done"})


class FullDiskTest(unittest.TestCase):
    def setUp(self):
        if subprocess.run(["unshare", "-Urm", "true"], capture_output=True).returncode != 0:
            self.skipTest("the kernel refuses user namespaces, so no small file system can be mounted")
        self.box = Sandbox()
        self.addCleanup(self.box.close)
        self.disk = self.box.root / "disk"
        self.disk.mkdir()
        mount = f"mount -t tmpfs -o size={ROOMY} none {self.disk} && echo && exec cat"
        holder = self.enterContext(subprocess.Popen(["unshare", "-Urm", "sh", "-c", mount], stdin=subprocess.PIPE, stdout=subprocess.PIPE))
        self.assertEqual(holder.stdout.readline(), b"\n")
        self.enter = ["nsenter", "-t", str(holder.pid), "-U", "-m", "--preserve-credentials"]
        self.mounted = Path(f"/proc/{holder.pid}/root{self.disk}")
        (self.disk / "data").symlink_to(self.mounted / "data")
        self.inside("cp", "-r", make_repository(self.box.root / "shop"), self.disk)
        self.fillings = 0

    def inside(self, *command):
        done = subprocess.run([*self.enter, *map(str, command)], capture_output=True, text=True)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def resize(self, size):
        self.inside("mount", "--options-mode", "ignore", "-o", f"remount,size={size}", self.disk)

    def fill(self):
        usage = os.statvfs(self.mounted)
        self.resize((usage.f_blocks - usage.f_bfree) * usage.f_frsize + (8 << 20))
        self.assertRaises(OSError, (self.mounted / "ballast").write_bytes, bytes(64 << 20))
        self.fillings += 1

    def play(self, task, script, full_at=(), **workflow):
        """Runs one task with one attempt. The disk fills before these turns are answered, and when a command asks."""
        def stream(turn, *call):
            if turn in full_at:
                self.fill()
            return messages_stream(turn, *call)
        self.provider = Provider(script, stream)
        self.addCleanup(self.provider.close)
        self.server = Server(self.disk / "data", agents=1, wrapper=[*self.enter, "env", "EZ_TEST_KEY=" + SECRET],
                             extra=["--models", self.provider.configure(self.box.root), "--agent-types", "exec,claude"]).start()
        self.addCleanup(self.server.stop)
        self.server.register(json.dumps({"name": "w", "repository": str(self.disk / "shop"), "budget": {"cost_usd": 20}, "tasks": [
            {"id": "a", "workspace": "write", "retry": {"max_attempts": 1}, **task}], **workflow}))
        self.server.start_run("w")
        freed = 0
        while (event := wait_until(lambda: self.next_event(freed), "the run")) != "over":
            if event == "waits":
                freed += 1
                (self.mounted / "ballast").unlink()
                self.resize(ROOMY)
            else:
                os.unlink(event)
                self.fill()
        run = self.server.run("r1")
        self.assertEqual(run["state"], "succeeded", self.inside(EZ, "logs", "r1", "a", "--data", self.disk / "data"))
        self.assertEqual(self.inside("git", "-C", self.disk / "shop", "show", "ez/r1:made"), "yes\n")
        self.assertEqual(len(self.provider.requests), len(script))
        self.assertEqual(run["cost_microusd"], 300 * len(script))
        return self.server.call("GET", "/v1/runs/r1/tasks/a")

    def next_event(self, freed):
        run = self.server.run("r1")
        if run["finished_at"]:
            return "over"
        if self.fillings > freed:
            waits = [one["cause"] for one in run.get("waiting_for", [])] == ["disk"]
            return "waits" if waits and not self.find("still-writing") else None
        return self.find("fill-the-disk")

    def find(self, name):
        return next((f"{folder}/{name}" for folder, _, files in os.walk(self.mounted) if name in files), None)

    def test_an_agent_goes_on_with_its_files_and_pays_once(self):
        script = [("run_command", {"command": "echo yes >> made"}), FINISH]
        task = self.play({"agent": {"type": "claude", "model": "scripted-1"}, "prompt": "Make it."}, script, full_at=(0, 1))
        self.assertEqual((task["attempt"], self.fillings), (1, 2))

    def test_a_check_that_fails_for_the_disk_is_no_verdict(self):
        task = self.play({"run": "echo yes > made", "verify": "test -e made\n" + NEEDS_ROOM}, [], gate=NEEDS_ROOM.replace("once", "gate"))
        self.assertEqual(task["attempt"], 1)
        self.assertGreaterEqual(self.fillings, 2, "in the attempt and in its merge")

    def test_a_command_that_fails_for_the_disk_uses_no_attempt(self):
        self.play({"run": f"if [ $EZ_ATTEMPT -le 2 ]; then {NEEDS_ROOM}; fi; echo yes > made", "retry": {"max_attempts": 2}}, [])
        self.assertEqual(self.fillings, 2)

    def test_the_server_outlives_a_run_that_its_history_has_no_room_for(self):
        for name in ("log", "audit"):  # as if the disk had filled just after their writes
            self.inside("mkdir", "-pm", "700", self.disk / "data", self.disk / "data" / name)
            self.inside("mount", "-t", "tmpfs", "-o", f"size={ROOMY},mode=700", "none", self.disk / "data" / name)
        server = Server(self.disk / "data", wrapper=self.enter).start()
        self.addCleanup(server.stop)
        server.register("{name: w, tasks: [{id: a, run: 'true'}]}")
        server.start_run("w")
        self.fill()
        server.call("POST", "/v1/runs/r1/cancel", {})
        self.assertRaisesRegex(Problem, "DISK_FULL", server.call, "GET", "/v1/report")
        self.resize(ROOMY)
        server.call("GET", "/v1/report")
        self.assertEqual(server.run("r1")["state"], "cancelled")
        self.assertEqual(server.stop(), 0)


if __name__ == "__main__":
    unittest.main()
