"""The embedded store of secrets and its master key."""
import http.client
import itertools
import shutil
import sqlite3
import subprocess
import unittest
from contextlib import closing

from secret_case import SecretCase


class SecretStoreTest(SecretCase):
    def test_store(self) -> None:
        self.server.start()
        self.assertFalse((self.box.data / "master.key").exists())
        self.check_store("embedded")

    def test_only_a_live_lease_gets_only_what_its_task_names(self) -> None:
        self.ez("secrets", "set", "named", given="for the task")  # without a server
        self.server.start()
        self.ez("secrets", "set", "other", given="for another")
        item = self.lease("named")
        self.assertNotIn("for the task", str(item))
        self.assertEqual(self.fetch(item), {"named": {"value": "for the task"}})
        key = item["secrets_key"]
        self.assert_problem("LEASE_STALE", "POST", "/v1/work/secrets", {"key": key[:-8] + "A" * 8})
        with self.assertRaisesRegex(Exception, "PERMISSION_DENIED"):
            self.server.call("POST", "/v1/work/secrets", {"key": key}, {"Authorization": "Bearer " + key})
        self.ez("cancel", item["run"])
        self.assert_problem("LEASE_STALE", "POST", "/v1/work/secrets", {"key": key})

    def test_master_key_changes_and_a_wrong_one_loses_nothing(self) -> None:
        self.start()
        self.ez("secrets", "set", "token", given="stays the same")
        phrase = {"passphrase_file": self.file("phrase", "some words to remember\r\n")}
        self.start(master_key={**phrase, "previous": {"file": "master.key"}})
        self.ez("secrets", "rekey")
        open_to_all = self.file("open", "k" * 44)
        (self.box.root / "open").chmod(0o644)
        for wrong, error in (({}, "not what sealed"), ({"passphrase_file": self.file("wrong", "other words")}, "this passphrase"),
                             ({"file": "absent"}, "MASTER_KEY_INVALID"), ({"file": open_to_all}, "chmod 600")):
            self.start(master_key=wrong)
            self.ez("secrets", "set", "token", given="must not arrive", fails=error)
        self.start(master_key=phrase)
        self.assertEqual(self.value_of("token"), "stays the same")

    def test_damage_is_named(self) -> None:
        self.start()
        for name in ("one", "two"):
            self.ez("secrets", "set", name, given="value of " + name)
        self.server.stop()
        with closing(sqlite3.connect(self.box.data / "secrets.db")) as database, database:
            database.execute("UPDATE records SET sealed = (SELECT sealed FROM records WHERE path = 'secret/default/one')")
        aside = (self.box.data / "secrets.keys").rename(self.box.root / "keys")
        self.ez("up", "--listen", "127.0.0.1:0", "--agents", "0", fails="has no secrets.keys")
        aside.rename(self.box.data / "secrets.keys")
        (self.box.data / "inventory.json").unlink()  # it tells of the change
        self.start()
        self.ez("secrets", "rekey", fails="secret/default/two")
        self.assertEqual(self.value_of("one"), "value of one")

    def test_mistakes_in_the_configuration_name_their_line(self) -> None:
        for text in ("secrets:\n  store: vaults", "secrets:\n  store: vault", "vault:\n  address: localhost",
                     "master_key:\n  passphrase: in the file", "secrets:\n  dynamic: [{name: db, path: database/creds/ro}]"):
            (self.box.data / "security.yaml").write_text(text)
            self.ez("up", "--listen", "127.0.0.1:0", "--agents", "0", fails="security.yaml:2:")

    def survives(self, path: str, body: dict, call: str, number: int) -> bool:
        """Posts to a server that gets SIGKILL when one of its threads makes that system call for the number-th time."""
        with subprocess.Popen(["strace", "-f", "-o", "/dev/null", f"--trace={call}", f"--inject={call}:signal=KILL:when={number}",
                               "-p", str(self.server.process.pid)], stderr=subprocess.PIPE, text=True) as tracer:
            if "attached" not in tracer.stderr.readline():
                self.skipTest("strace may not attach here")
            try:
                self.server.call("POST", path, body)
                return True
            except (OSError, http.client.HTTPException):
                return False
            finally:
                self.server.kill()

    @unittest.skipUnless(shutil.which("strace"), "strace is not installed")
    def test_kill_at_each_step_of_a_rotation(self) -> None:
        self.start()
        expected = {f"s{number}": {"value": f"value {number} " * 100} for number in range(3)}
        for name, body in expected.items():
            self.server.call("POST", "/v1/secrets/" + name, body)
        item = self.lease(*expected)
        new_master = {"file": self.file("new.key", "n" * 44)}
        self.start(master_key={**new_master, "previous": {"file": "master.key"}})
        kills = 0
        for rekeys, call in itertools.product((True, False), ("fsync", "fdatasync", "pwrite64")):
            for number in itertools.count(1):
                self.assertEqual(self.fetch(item), expected)
                body = {} if rekeys else {"value": f"rotated at {call} {number}"}
                done = self.survives("/v1/secret-store/rekey" if rekeys else "/v1/secrets/s0/rotate", body, call, number)
                self.server.start()
                if not rekeys and (done or self.fetch(item)["s0"] == body):
                    expected["s0"] = body
                if done:
                    break
                kills += 1
        self.assertGreaterEqual(kills, 10)
        self.start(master_key=new_master)
        self.assertEqual(self.fetch(item), expected)


if __name__ == "__main__":
    unittest.main()
