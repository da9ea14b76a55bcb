"""`ez backup` and `ez restore` on one server: every store, keys, damage, pruning, the schedule and permissions."""
import json
import os
import shutil
import unittest
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path

from backups import Stored, back_up, listed, make_key, must, refused
from harness import Problem, Sandbox, Server, git, make_repository, wait_until
from people import PASSWORD, invite

UP = ("up", "--listen", "127.0.0.1:0", "--agents", "0")
COMMENTS = "/v1/runs/r1/comments"


def flipped(content: bytes) -> bytes:
    middle = len(content) // 2
    return content[:middle] + bytes([content[middle] ^ 1]) + content[middle + 1:]


def edit(file: Path, change: Callable[[bytes], bytes]) -> None:
    file.write_bytes(change(file.read_bytes()))


class BackupCase(unittest.TestCase):
    def setUp(self) -> None:
        box = Sandbox()
        self.addCleanup(box.close)
        self.root, self.data, self.folder = box.root, box.data, box.root / "backups"

    def serve(self, *options: object) -> Server:
        server = Server(self.data, extra=list(map(str, options)))
        self.addCleanup(server.stop)
        return server.start()


class EveryStore(BackupCase):
    """`sealed` is encrypted and of the running server; `plain` is not, and was taken after it was killed."""

    @classmethod
    def setUpClass(cls) -> None:
        box = Sandbox()
        cls.addClassCleanup(box.close)
        server = Server(box.data, agents=1)
        cls.addClassCleanup(server.stop)
        server.start().call("POST", "/v1/secrets/deploy", {"value": "the deploy token"})
        must("account", "add", "ci", "--service", "--role", "viewer", data=server.data)
        server.call("POST", "/v1/queues/jobs/messages", {"messages": [{"payload": "a job"}]})
        server.call("POST", "/v1/knowledge/lessons", {"texts": ["Verify the backups."]})
        server.register(json.dumps({"name": "w", "repository": f"file://{make_repository(box.root / 'app')}", "tasks": [
            {"id": "t", "workspace": "write", "run": "echo printed | tee made; head -c 1200000 /dev/urandom > $EZ_ARTIFACTS/noise"}]}))
        assert server.wait_for_run(server.start_run("w"))["state"] == "succeeded"
        server.call("POST", COMMENTS, {"task": "t", "path": "made", "line": 1, "text": "Why this?"})
        cls.local = make_repository(box.root / "local")
        server.register(json.dumps({"name": "here", "repository": str(cls.local), "tasks": [{"id": "ask", "approval": {}}]}))
        server.start_run("here")
        (server.data / "forge-tokens").mkdir()
        (server.data / "forge-tokens/hub").write_text("the token of the forge\n")
        cls.source, cls.sealed, cls.plain, cls.key = server.data, box.root / "sealed", box.root / "plain", make_key(box.root / "key")
        cls.first, cls.second = (back_up(server.data, cls.sealed, "--key", cls.key) for _ in range(2))
        server.kill()
        cls.said = must("backup", cls.plain, data=server.data)

    def check_every_store(self) -> None:
        server = self.serve()
        for words, text in [("doctor", "records open with the master key"), ("secrets list", "deploy"), ("account list", "ci"), ("queue peek jobs", "a job"), ("logs r1 t", "printed"),
                            ("knowledge list", "Verify the backups."), ("audit export", "backup.restore"), ("approvals", "r2")]:
            self.assertIn(text, must(*words.split(), data=self.data))
        self.assertEqual(server.call("GET", COMMENTS)["items"][0]["text"], "Why this?")
        for name in ("token", "forge-tokens/hub"):
            self.assertEqual((self.data / name).read_text(), (self.source / name).read_text())
            self.assertEqual((self.data / name).stat().st_mode & 0o777, 0o600)
        self.assertEqual(server.start_run("here"), "r3")

    def test_an_encrypted_backup_has_everything(self) -> None:
        self.assertLess(self.second["added_bytes"], self.first["added_bytes"] / 10)
        self.assertIn(str(self.local), str(self.first["notes"]))
        self.assertIn("is encrypted", refused("restore", self.sealed, data=self.data))
        self.assertIn("another key", refused("restore", self.sealed, "--key", make_key(self.root / "other"), data=self.data))
        (self.root / "key").write_bytes(b"\xef\xbb\xbf" + self.key.read_bytes().replace(b"\n", b"\r\n"))
        git(self.local, "branch", "ez/r2")
        self.assertIn("ez/r2 is not as the run left it", must("restore", self.sealed, "--key", self.root / "key", data=self.data))
        self.assertIn("is not empty", refused("restore", self.sealed, "--key", self.key, data=self.data))
        self.check_every_store()

    def test_an_unencrypted_backup_has_no_key_and_says_so(self) -> None:
        stored = Stored(self.plain)
        everything = stored.file.read_bytes() + b"".join(stored.get(file.name) for file in self.plain.glob("chunks/*/*/*"))
        self.assertIn(b"Verify the backups.", everything)
        for name in ("token", "master.key", "audit.key", "gateway.secret", "forge-tokens/hub"):
            self.assertFalse((self.source / name).read_bytes().strip() in everything, name)
            self.assertIn(name, self.said)
        self.assertRegex(must("backup", "verify", self.plain), "(?s)lacks .*master.key.*as they were signed")
        self.assertIn("--keys-from", refused("restore", self.plain, data=self.data))
        must("backup", "keys", self.root / "keys", data=self.source)
        must("restore", self.plain, "--keys-from", self.root / "keys", data=self.data)
        self.check_every_store()
        edit(self.root / "keys/audit.key", flipped)
        self.assertIn("not the key", refused("backup", "verify", self.plain, "--keys-from", self.root / "keys"))

    def test_without_keys_the_runs_are_restored(self) -> None:
        self.assertIn("secrets have to be set again", must("restore", self.plain, "--without-keys", data=self.data))
        self.assertEqual(self.serve().run("r1")["state"], "succeeded")

    def copy(self, original: Path) -> Stored:
        shutil.rmtree(self.folder, ignore_errors=True)
        return Stored(shutil.copytree(original, self.folder))

    def named(self, damages: dict[str, tuple[Callable[[Stored], object], str]], original: Path, *options: object) -> None:
        for what, (damage, pattern) in damages.items():
            with self.subTest(what):
                damage(self.copy(original))
                self.assertRegex(refused("backup", "verify", self.folder, "--scratch", self.root, *options), pattern)
                self.assertEqual(list(self.root.iterdir()), [self.folder])

    def test_damage_to_the_stored_files_is_named(self) -> None:
        one, two, _ = max((item.chunks for item in Stored(self.plain).items("blobs")), key=len)
        self.named({
            "a chunk is missing": (lambda s: s.path(one).unlink(), f"blobs/.*{one} is missing"),
            "a chunk is empty": (lambda s: s.path(one).write_bytes(b""), f"{one} is truncated"),
            "a chunk is cut": (lambda s: os.truncate(s.path(one), 999), f"{one} is truncated"),
            "a chunk has a flipped bit": (lambda s: edit(s.path(one), flipped), f"{one} .*changed"),
            "a chunk has grown": (lambda s: edit(s.path(one), lambda b: b + b"\n"), f"{one} .*changed"),
            "a chunk is another": (lambda s: shutil.copy(s.path(two), s.path(one)), f"{one} has the contents of another"),
            "a chunk is a folder": (lambda s: (s.path(one).unlink(), s.path(one).mkdir()), f"{one} cannot be read"),
            "a page is missing": (lambda s: s.path(s.manifest["parts"]["queue"][0]).unlink(), "queue +its index: .*missing"),
            "all chunks are missing": (lambda s: shutil.rmtree(s.folder / "chunks"), "log +its index: .*missing"),
            "the manifest is missing": (lambda s: s.file.unlink(), "no complete backup"),
            "the manifest is cut": (lambda s: os.truncate(s.file, 300), "manifest .*truncated"),
            "the manifest has a flipped bit": (lambda s: edit(s.file, flipped), "manifest .*changed"),
            "the manifest is renamed": (lambda s: s.file.rename(s.file.with_name("3" + s.file.name[1:])), "belongs to another backup"),
            "the manifest is too new": (lambda s: s.save(format=99), "a newer ez"),
            "the manifest lacks a part": (lambda s: s.save(parts={**s.manifest["parts"], "attempt logs": []}), "but its index has"),
            "a name leads outside": (lambda s: s.replace("audit", [replace(s.items("audit")[-1], name="../head")]), "leads out"),
        }, self.plain)
        self.named({
            "an encrypted page has a flipped bit": (lambda s: edit(s.path(s.manifest["parts"]["log"][0]), flipped), "log +its index: .*changed"),
            "a signed manifest is edited": (lambda s: s.save(reason="scheduled"), "signature"),
        }, self.sealed, "--key", self.key)

    def test_stores_that_were_damaged_before_the_backup_are_named(self) -> None:
        def without(part: str, name: str) -> Callable[[Stored], None]:
            return lambda s: s.replace(part, [item for item in s.items(part) if name not in item.name])

        def changed(part: str, name: str, change: Callable[[bytes], bytes] = flipped) -> Callable[[Stored], None]:
            def damage(stored: Stored) -> None:
                items = stored.items(part)
                item = max((item for item in items if name in item.name), key=lambda item: item.size)
                item.chunks[:1], item.small = [stored.put(change(item.small or stored.get(item.chunks[0])))], b""
                stored.replace(part, items)
            return damage

        self.named({
            "the log": (changed("log", ".seg"), "bad +log .*LOG_DAMAGED"),
            "no queue": (without("queue", ""), "bad +queue"),
            "a blob": (changed("blobs", ""), "bad +blobs .*BLOB_DAMAGED"),
            "no git objects": (without("mirrors", "/objects/"), "bad +mirrors"),
            "the accounts": (changed("databases", "identity.db", lambda b: b[:4096].ljust(len(b), b"x")), "bad +identity"),
            "no secrets": (without("databases", "secrets.db"), "bad +secrets"),
            "the audit log": (changed("audit", ".jsonl"), "bad +audit .*AUDIT_DAMAGED"),
        }, self.plain)

    def test_a_damaged_backup_starts_no_server_and_a_full_backup_repairs_it(self) -> None:
        stored = self.copy(self.plain)
        edit(stored.path(max(stored.items("blobs"), key=lambda item: item.size).chunks[0]), flipped)
        restore = ("restore", self.folder, "--keys-from", self.source)
        self.assertIn("not restored", refused(*restore, data=self.data))
        self.assertIn("has not finished", refused(*UP, data=self.data))
        self.assertIn("ez recover", refused(*restore, "--partial", data=self.data))
        must("recover", "--yes", data=self.data)
        self.assertEqual(self.serve().run("r1")["state"], "succeeded")
        back_up(self.source, self.folder, "--full")
        must("backup", "verify", self.folder, "--id", stored.file.name)

    def test_pruning_keeps_other_servers_and_running_backups(self) -> None:
        other = self.copy(self.plain).file.name
        self.serve()
        back_up(self.data, self.folder)
        outdated = Stored(self.folder)
        (marker := self.folder / "busy/writing-elsewhere").touch()
        for file in (outdated.file, outdated.path(outdated.manifest["parts"]["log"][0])):
            shutil.copy(file, f"{file}.new-aB3dEf")
        self.assertIn("not removed", must("backup", self.folder, "--keep", 1, data=self.data))
        self.assertEqual(len(list(self.folder.rglob("*.new-*"))), 2)
        os.utime(marker, (0, 0))
        newest = back_up(self.data, self.folder, "--keep", 1)["id"]
        self.assertEqual([one["id"] for one in listed(self.folder)], [other, newest])
        self.assertEqual(list(self.folder.rglob("*.new-*")), [])
        self.assertFalse(outdated.path(outdated.manifest["parts"]["audit"][-1]).exists())
        self.assertIn("2 different servers", refused("restore", self.folder, data=self.root / "new"))
        for backup in (other, newest):
            must("backup", "verify", self.folder, "--id", backup)


class Operation(BackupCase):
    def test_a_failing_schedule_shows_until_it_works(self) -> None:
        self.folder.write_text("a file in the way")
        server = self.serve("--backup", self.folder, "--backup-every", "1s")
        wait_until(lambda: b"ez_backup_overdue 1" in server.call("GET", "/metrics") and "no backup was" in str(server.call("GET", "/v1/health")), "the alarm")
        self.assertIn(b"ez_backup_failing 1", server.call("GET", "/metrics"))
        self.assertIn(str(self.folder), refused("health", data=self.data))
        self.folder.unlink()
        wait_until(lambda: b"ez_backup_failing 0" in server.call("GET", "/metrics"), "a backup")
        self.assertIn("scheduled", must("backup", "list", data=self.data))

    def test_an_upgrade_waits_for_its_backup(self) -> None:
        self.serve().stop()
        edit(self.data / "format.json", lambda text: json.dumps({**json.loads(text), "version": "0.0.1"}).encode())
        self.folder.write_text("a file in the way")
        self.assertIn("before the upgrade", refused(*UP, "--backup", self.folder, data=self.data))
        self.folder.unlink()
        self.serve("--backup", self.folder).stop()
        self.assertEqual([(one["reason"], one["version"]) for one in listed(self.folder)], [("before-upgrade", "0.0.1")])
        self.assertIn(str(self.folder), must("upgrade", "--backup", self.folder, data=self.data))

    def test_a_key_that_was_revoked_after_the_backup_stays_out(self) -> None:
        def new_key() -> tuple[str, dict[str, str]]:
            key = server.call("POST", "/v1/keys", {"account": "ci"})["key"]
            return key[:16], {"Authorization": "Bearer " + key}

        server, where = self.serve(), (self.folder, "--key", make_key(self.root / "key"))
        must("account", "add", "ci", "--service", "--role", "admin", data=self.data)
        revoked, caller = new_key()
        person = invite(server, "ada", "viewer")
        invitation = server.call("POST", "/v1/accounts", {"name": "bob", "roles": ["viewer"]})["invitation"]
        back_up(self.data, *where)
        must("key", "revoke", revoked, data=self.data)
        server.stop()
        self.data = self.root / "restored"
        must("restore", *where, data=self.data)
        server = self.serve()
        self.assertRaisesRegex(Problem, "^401", server.call, "GET", "/v1/runs", None, caller)
        self.assertRaisesRegex(Problem, "^401", server.call, "GET", "/v1/runs", None, person.headers)
        self.assertRaisesRegex(Problem, "SIGN_IN_FAILED", server.call, "POST", "/v1/signin/invitation", {"invitation": invitation, "password": PASSWORD})
        self.assertIn(revoked, must("key", "list", data=self.data))
        _, caller = new_key()
        server.stop()
        self.assertEqual(self.serve().call("GET", "/v1/runs", None, caller)["items"], [])

    def test_only_administrators_back_up_and_only_the_token_says_where(self) -> None:
        server = self.serve("--backup", self.folder, "--backup-every", "off")
        for role, body in (("operator", {}), ("admin", {"location": str(self.root / "mine")})):
            must("account", "add", role, "--service", "--role", role, data=self.data)
            caller = {"Authorization": "Bearer " + server.call("POST", "/v1/keys", {"account": role})["key"]}
            self.assertRaisesRegex(Problem, "^403", server.call, "POST", "/v1/backups", body, caller)
        job = server.call("POST", "/v1/backups", {}, caller)["id"]
        wait_until(lambda: server.call("GET", "/v1/backups")["items"], "the backup")
        self.assertRegex(must("audit", "export", data=self.data), f'(?s)"service:admin","action":"backup.start","resource":"backup/{job}.*backup.finish')
        for body in ({"location": "relative"}, {"key": "short"}, {"keep": 0}, {"ful": True}):
            self.assertRaisesRegex(Problem, "^4", server.call, "POST", "/v1/backups", body)
        self.assertIn("inside of", refused("backup", self.data / "backups", data=self.data))

    def test_hints_lead_to_the_location_and_can_be_pasted(self) -> None:
        folder, key = self.root / "my backups", make_key(self.root / "key")
        self.serve("--backup-key", key)
        self.assertNotIn("Not included", must("backup", folder, data=self.data))
        manifest = Stored(folder).file
        for place, hint in [(manifest.parent, f"above it: '{folder}'"), (manifest, f"'{folder}' --id {manifest.name}"), (f"file://{folder}", f"path: '{folder}'")]:
            for command in ("backup", "backup list", "restore"):
                self.assertIn(hint, " ".join(refused(*command.split(), place, data=self.data).split()))
        self.assertIn(f"--data '{self.root}/new data'", must("restore", folder, "--key", key, data=self.root / "new data"))

    def test_keys_are_copied_again_and_the_former_ones_stay(self) -> None:
        server, keys = self.serve(), self.root / "keys"
        must("backup", "keys", keys, data=self.data)
        server.call("POST", "/v1/secrets/deploy", {"value": "the deploy token"})
        self.assertIn("master.key", must("backup", "keys", keys, data=self.data))
        former = (self.data / "token").read_text()
        (self.data / "token").write_text("n" * 43)
        must("backup", "keys", keys, data=self.data)
        self.assertEqual([file.read_text() for file in (keys / "token", *keys.glob("replaced/*/token"))], ["n" * 43, former])
        self.data = self.root / "other"
        self.serve()
        self.assertIn("not a copy of this server's keys", refused("backup", "keys", keys, data=self.data))

    def test_bad_arguments_change_nothing(self) -> None:
        for words, text in [(("backup",), "name the LOCATION"), (("backup", self.folder), "no log of ez"), (("backup", "restore"), "no command"),
                            (("backup", self.folder, "--key", ""), "--key is empty"), (("backup", "list", "ftp://127.0.0.1/a"), "s3://"),
                            (("restore", self.folder), "no complete backup"), ((*UP, "--backup-every", "1h"), "need --backup"),
                            ((*UP, "--backup", self.folder, "--backup-every", "daily"), "a duration"), ((*UP, "--backup", self.data / "b"), "inside of")]:
            self.assertIn(text, refused(*words, data=self.data))
        self.assertEqual(list(self.root.iterdir()), [])
