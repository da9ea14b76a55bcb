"""The tokens of `ez forge add` through an upgrade, a downgrade, a new master key and a restore."""
import json
import os
import shutil
import sqlite3
import unittest
from contextlib import closing

from backups import make_key
from forge_case import ForgeCase, files_with
from github_stand_in import GitHub
from harness import Server


class StoredTokens(ForgeCase):
    def setUp(self) -> None:
        """The directory is as versions with plain tokens leave it."""
        super().setUp()
        self.forge, self.data = self.stand_in(GitHub), self.box.data
        self.server = Server(self.data)
        self.addCleanup(self.server.stop)
        self.server.start().stop()
        recorded = json.loads((self.data / "format.json").read_text())
        del recorded["formats"]["forge-tokens"]
        (self.data / "format.json").write_text(json.dumps(recorded))
        self.file = self.data / "forge-tokens/hub"
        self.file.parent.mkdir()
        self.file.write_text(self.forge.token + "\n")
        (self.data / "forges.yaml").write_text(f"forges:\n  hub: {{type: github, url: '{self.forge.url}', token_file: forge-tokens/hub}}\n")

    def restart(self, **security: object) -> None:
        self.server.stop()
        (self.data / "security.yaml").write_text(json.dumps(security))
        self.server.start()

    def assert_works_sealed(self) -> None:
        self.assertIn("ez acts as bot", self.ez("forge", "check"))
        self.assertEqual(files_with(self.forge.token, self.data), [])

    def test_upgrade_downgrade_and_removal(self) -> None:
        self.server.start()
        self.assert_works_sealed()
        self.assertNotIn("hub", self.ez("secrets", "list"))
        self.forge.token = "the-second-token"
        self.server.call("POST", "/v1/forges", {"url": self.forge.url, "token": self.forge.token})
        self.assert_works_sealed()
        self.server.kill()
        self.ez("downgrade", "--yes")
        self.assertEqual(self.file.read_text(), "the-second-token\n")
        self.server.start()
        self.assert_works_sealed()
        self.forge.token = "written-by-hand"
        self.file.write_text(self.forge.token)
        self.assertIn("ez acts as bot", self.ez("forge", "check"))
        self.ez("forge", "remove", "hub")
        self.server.stop()
        with closing(sqlite3.connect(self.data / "secrets.db")) as database:
            self.assertEqual(database.execute("SELECT path FROM records").fetchall(), [])

    def test_master_keys_and_a_restore(self) -> None:
        first, second = (self.box.root / name for name in ("first.key", "second.key"))
        self.restart(master_key={"file": str(first)})
        self.assertIn("ez acts as bot", self.ez("forge", "check"))
        self.until(lambda: "not encrypted yet" in self.server.log.read_text())
        for key in (first, second):
            key.touch(0o600)
            key.write_text(os.urandom(32).hex())
        self.restart(master_key={"file": str(first)})
        self.restart(master_key={"file": str(second)})
        self.assertIn("the stored token of hub cannot be read", self.ez("forge", "check", status=1))
        self.restart(master_key={"file": str(second), "previous": {"file": str(first)}})
        self.ez("secrets", "rekey")
        self.restart(master_key={"file": str(second)})
        backup = (str(self.box.root / "backups"), "--key", str(make_key(self.box.root / "backup.key")))
        self.ez("backup", *backup)
        self.server.stop()
        shutil.rmtree(self.data)
        self.ez("restore", *backup)
        self.server.start()
        self.assert_works_sealed()


if __name__ == "__main__":
    unittest.main()
