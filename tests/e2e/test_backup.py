"""A copy of a data directory: `ez doctor` verifies it, a start refuses to lose anything, `ez recover` accepts a loss, and it works at any path."""
import json
import subprocess
import unittest
import zlib
from pathlib import Path

from harness import ROOT, Sandbox, Server, ez, git, make_repository, paths_in, wait_until

UP = ("up", "--listen", "127.0.0.1:0", "--agents", "0")


def copy(source: Path, target: Path) -> Path:
    subprocess.run(["cp", "-a", "--sparse=always", source, target], check=True)
    return target


def remove(path: Path) -> None:
    subprocess.run(["rm", "-rf", path], check=True)


def halve(file: Path) -> None:
    whole = file.read_bytes()
    file.unlink()
    file.write_bytes(whole[:len(whole) // 2])


def contents(folder: Path) -> dict[str, int]:
    return {str(file): zlib.crc32(file.read_bytes()) for file in folder.rglob("*") if file.is_file()}


def must(*words: str, data: Path) -> str:
    done = ez(*words, data=data)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def await_approval(server: Server, run: str) -> None:
    wait_until(lambda: server.run(run)["waiting_for_person"], "the approval")


class Backups(unittest.TestCase):
    """`earlier` and `whole` are two backups of one server. The second has a live run on two repositories."""

    @classmethod
    def setUpClass(cls) -> None:
        cls.box = Sandbox()
        cls.addClassCleanup(cls.box.close)
        app, api = (f"file://{make_repository(cls.box.root / name)}" for name in ("app", "api"))
        server = Server(cls.box.data, agents=1)
        cls.addClassCleanup(server.stop)
        for name in ("earlier", "whole"):
            server.start()
            server.call("POST", "/v1/secrets/" + name, {"value": "of " + name})
            must("account", "add", name, "--service", "--role", "viewer", data=server.data)
            server.call("POST", "/v1/queues/jobs/messages", {"messages": [{"payload": name}]})
            server.call("POST", "/v1/knowledge/lessons", {"texts": [f"Keep the {name} backup."]})
            server.register(json.dumps({"name": name, "repository": app, "tasks": [
                {"id": "t", "workspace": "write", "run": f"echo {name} | tee made $EZ_ARTIFACTS/report"}]}))
            assert server.wait_for_run(server.start_run(name))["state"] == "succeeded"
            if name == "whole":
                server.register(json.dumps({"name": "both", "repositories": {"app": app, "api": api}, "defaults": {"on_failure": "fail"}, "tasks": [
                    {"id": "one", "workspace": "write", "run": "echo 1 > app/one"},
                    {"id": "ask", "dependencies": ["one"], "approval": {}},
                    {"id": "two", "dependencies": ["ask"], "workspace": "write", "run": "git show HEAD:api/README.md && cp app/one api/two"}]}))
                await_approval(server, server.start_run("both"))
                must("schedule", "set", "nightly", "--workflow", "both", "--every", "3650h", data=server.data)
                server.call("POST", "/v1/triggers/orders", {"topic": "orders", "workflow": "both"})
                server.call("POST", "/v1/namespaces/default", {"weight": 3})
            server.stop()
            copy(server.data, cls.box.root / name)
        remove(server.data)

    def setUp(self) -> None:
        self.data = copy(self.box.root / "whole", self.box.root / "a #copy?")
        self.addCleanup(remove, self.data)

    def put_back(self, *names: str, backup: str = "earlier") -> None:
        for name in names:
            remove(self.data / name)
            copy(self.box.root / backup / name, self.data / name)

    def serve(self, data: Path, agents: int = 0) -> Server:
        server = Server(data, agents=agents)
        self.addCleanup(server.stop)
        return server.start()

    def bad(self, data: Path | None = None) -> set[str]:
        done = ez("doctor", "--json", data=data or self.data)
        found = {one["subject"] for one in json.loads(done.stdout)["findings"] if one["verdict"] == "bad"}
        self.assertEqual(done.returncode, 6 if found else 0)
        return found

    def finish_live_run(self, server: Server, run: str) -> None:
        await_approval(server, run)
        server.call("POST", f"/v1/runs/{run}/tasks/ask/approve", {})
        view = server.wait_for_run(run)
        self.assertEqual(view["state"], "succeeded", view)

    def test_sound_directories_are_fine_and_stay_untouched(self) -> None:
        server = self.serve(self.data)
        server.call("POST", "/v1/secrets/later", {"value": "only in the write-ahead log"})
        self.assertEqual(self.bad(), set())
        self.assertIn("DATA_DIR_LOCKED", ez("recover", "--yes", data=self.data).stderr)
        server.kill()
        subprocess.run(["tar", "--zstd", "-xf", ROOT / "tests/archives/semantics-4.tar.zst", "-C", self.box.root], check=True)
        for data in (self.data, self.box.root / "whole", self.box.data):
            before = contents(data)
            self.assertEqual(self.bad(data), set(), data)
            self.assertEqual(contents(data), before)

    def test_a_start_that_would_lose_something_is_refused(self) -> None:
        lost = ("log", "queue", "blobs", "blobs.db", "identity.db", "secrets.db", "secrets.keys", "master.key", "audit", "audit.key")
        harms = [(name, lambda name: remove(self.data / name)) for name in lost]
        harms += [(name, self.put_back) for name in ("log", "queue", "blobs.db", "identity.db", "secrets.db", "audit")]
        harms += [(name, lambda name: halve(self.data / name)) for name in ("secrets.db", "master.key", "inventory.json")]
        for name, harm in harms:
            harm(name)
            before = sorted(self.data.iterdir())
            self.assertRegex(ez(*UP, data=self.data, timeout=30).stderr, f"(?s)DATA_MISMATCH.*{name}.*ez recover")
            self.assertEqual(sorted(self.data.iterdir()), before)
            self.put_back(name, backup="whole")

    def test_a_newer_store_is_refused_too(self) -> None:
        self.put_back("")
        for name in ("queue", "history.db", "logs"):
            self.put_back(name, backup="whole")
            self.assertIn("DATA_MISMATCH", ez(*UP, data=self.data, timeout=30).stderr, name)
            self.put_back(name)

    def test_what_is_rebuilt_does_not_stop_a_start(self) -> None:
        for name in ("history.db", "telemetry.db", "logs"):
            remove(self.data / name)
        self.assertEqual(self.bad(), set())
        for name in ("knowledge.db", "mirrors"):
            remove(self.data / name)
        self.assertEqual(self.bad(), {"knowledge", "mirrors"})
        self.assertEqual(self.serve(self.data).run("r2")["workflow"], "whole")

    def test_damage_inside_of_stores_is_found_and_can_be_accepted(self) -> None:
        halve(next(self.data.glob("blobs/??/*")))
        halve(next(self.data.glob("mirrors/app-*/objects/??/*")))
        for file in (next(self.data.glob("audit/*.jsonl")), next(self.data.glob("queue/*.seg")), self.data / "telemetry.db", self.data / "identity.db"):
            halve(file)
        remove(self.data / "master.key")
        self.assertEqual(self.bad(), {"blobs", "mirrors", "audit", "queue", "telemetry", "identity", "master key"})
        must("recover", "--yes", data=self.data)
        self.assertEqual(self.bad(), set())
        self.assertTrue(list(self.data.glob("set-aside/*/secrets.db")))
        server = self.serve(self.data)
        server.call("POST", "/v1/secrets/whole", {"value": "set again"})
        self.assertEqual(server.run("r2")["state"], "succeeded")

    def test_older_blobs_and_mirrors_lack_what_runs_name(self) -> None:
        self.put_back("blobs", "mirrors")
        self.assertEqual(self.bad(), {"blobs", "mirrors"})

    def test_an_older_log_without_an_inventory_is_refused_until_its_loss_is_accepted(self) -> None:
        self.put_back("log")
        remove(self.data / "inventory.json")
        self.assertIn("history.db has seen", ez(*UP, data=self.data, timeout=30).stderr)
        before = contents(self.data)
        self.assertEqual(ez("recover", data=self.data).returncode, 1)
        self.assertEqual(contents(self.data), before)
        must("recover", "--yes", data=self.data)
        server = self.serve(self.data, agents=1)
        server.register("name: new\ntasks: [{id: t, run: echo new}]")
        server.wait_for_run(server.start_run("new"))
        server.stop()
        self.assertEqual([run["workflow"] for run in json.loads(must("ps", "--all", "--json", data=self.data))["items"]], ["new", "earlier"])
        self.assertEqual(must("logs", "r2", "t", data=self.data), "new\n")
        self.assertEqual(self.bad(), set())

    def test_it_names_its_path_nowhere_and_paths_of_an_older_ez_are_repaired(self) -> None:
        self.assertEqual(subprocess.run(["grep", "-rlF", "--exclude=telemetry.db", self.box.data, self.data], capture_output=True, text=True).stdout, "")
        alternates = next(self.data.glob("mirrors/joint-*/objects/info/alternates"))
        alternates.write_text(alternates.read_text().replace("../..", f"{self.box.data}/mirrors"))
        self.assertEqual(self.bad(), set())
        self.finish_live_run(self.serve(self.data, agents=1), "r3")

    def test_a_copy_of_a_server_at_work_leaves_the_original_alone(self) -> None:
        server = self.serve(self.data, agents=1)
        server.register(json.dumps({"name": "waits", "repository": f"file://{self.box.root}/app", "tasks": [
            {"id": "t", "workspace": "write", "run": "touch begun; until [ -e never ]; do sleep 1; done"}]}))
        server.start_run("waits")
        wait_until(lambda: paths_in(self.data, "workspaces/**/begun"), "the attempt")
        other = self.box.root / "other"
        subprocess.run(["cp", "-a", self.data, other], capture_output=True)  # files may vanish meanwhile
        self.assertIn("server.json is of a server that is gone", ez("doctor", data=other).stdout)
        mirror = next(self.data.glob("mirrors/app-*"))
        records, branches = list(mirror.glob("worktrees/*")), git(mirror, "for-each-ref")
        must("recover", "--yes", data=other)
        self.serve(other, agents=1)
        wait_until(lambda: not (other / records[0].relative_to(self.data)).exists(), "the copy's own record to go")
        self.assertEqual((list(mirror.glob("worktrees/*")), git(mirror, "for-each-ref")), (records, branches))

    def test_an_export_brings_settings_and_an_import_waits_for_the_mirrors(self) -> None:
        file = str(self.box.root / "all.ezx")
        must("export", "--all", "-o", file, data=self.data)
        server = self.serve(self.box.root / "new", agents=1)
        refused = ez("import", file, data=server.data)
        self.assertEqual(refused.returncode, 1)
        self.assertRegex(refused.stderr, "r3: IMPORT_CONFLICT.*mirrors/")
        copy(f"{self.data}/mirrors/.", server.data / "mirrors")
        self.finish_live_run(server, json.loads(must("import", file, "--json", data=server.data))["runs"][2]["run"])
        self.assertEqual(server.call("GET", "/v1/schedules/nightly")["state"], "active")
        self.assertEqual(server.call("GET", "/v1/triggers/orders")["topic"], "orders")
        self.assertEqual(server.call("GET", "/v1/namespaces/default")["weight"], 3)
        must("export", "--all", "--force", "-o", file, data=server.data)
        must("import", file, "--namespace", "twin", data=server.data)
        self.assertEqual(server.call("GET", "/v1/schedules/nightly?namespace=twin")["state"], "paused")
        self.assertTrue(server.call("GET", "/v1/triggers/orders?namespace=twin")["paused"])


if __name__ == "__main__":
    unittest.main()
