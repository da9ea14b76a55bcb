"""Encryption at rest on the real binary: what the disk shows, rotation with kill -9, and keys that are wrong or gone."""
import contextlib
import hashlib
import http.client
import json
import os
import sqlite3
import threading
import unittest

from harness import PATIENCE, Problem, Server, contents_in, ez, wait_until
from secure_server import SecureCase

PLANTED = "planted-" + os.urandom(16).hex()
KEEP = json.dumps({"name": "keep", "inputs": {"word": {"type": "string"}}, "tasks": [{"id": "wait", "run": "true"}]})


class EncryptionTest(SecureCase):
    def setUp(self) -> None:
        super().setUp()
        for name in ("master", "next"):
            (self.box.root / name).write_text(os.urandom(32).hex())
            (self.box.root / name).chmod(0o600)
        self.server = Server(self.box.data)
        self.addCleanup(self.server.stop)

    def configure(self, master: str = "{file: ../master}", at_rest: str = "true") -> None:
        (self.box.data / "security.yaml").write_text(f"encryption: {{at_rest: {at_rest}}}\nmaster_key: {master}\n")

    def put(self, content: bytes) -> str:
        path = "/v1/artifacts/" + hashlib.sha256(content).hexdigest()
        self.server.call("PUT", path, raw=content)
        return path

    def plant(self, word: str) -> tuple[str, list[str], str]:
        """Puts the word into a finished run, a live one, a message and a blob."""
        self.server.register(KEEP)
        runs = [self.server.start_run("keep", {"word": word}) for _ in range(2)]
        self.ez("cancel", runs[0])
        self.ez("queue", "publish", "words", word)
        wait_until(lambda: int(runs[0][1:]) in self.history(), "the run in history")
        return word, runs, self.put(word.encode())

    def history(self) -> dict[int, int]:
        with contextlib.closing(sqlite3.connect(f"file:{self.box.data}/history.db?mode=ro", uri=True)) as database:
            return dict(database.execute("SELECT id, encoding FROM runs"))

    def check(self, word: str, runs: list[str], blob: str) -> None:
        for run in runs:
            self.assertEqual(self.server.run(run)["inputs"], {"word": word})
        self.assertEqual(self.server.call("GET", blob), word.encode())
        self.assertIn(word, self.ez("queue", "take", "words"))

    def on_disk(self, word: str) -> set[str]:
        return {file.relative_to(self.box.data).parts[0] for file, content in contents_in(self.box.data).items()
                if word.encode() in content}

    def test_the_disk_shows_nothing_from_then_on_and_everything_stays_readable(self) -> None:
        self.server.start()
        before = self.plant("written-before")
        self.refused("at_rest", "encryption", "rotate", data=self.box.data)
        self.server.stop()
        self.assertLessEqual({"log", "queue", "blobs"}, self.on_disk("written-before"))
        self.configure()
        self.server.start()
        first = self.plant(PLANTED + "-1")
        self.assertRegex(self.ez("encryption", "rotate"), r"2 .* writes and reads")
        second = self.plant(PLANTED + "-2")
        self.server.stop()
        self.assertEqual(self.on_disk(PLANTED), set())
        self.assertGreaterEqual(self.history()[int(second[1][0][1:])], 2)
        self.assertIn(PLANTED, self.ez("show", second[1][0], "--json"))
        self.assertNotRegex(ez("doctor", data=self.box.data).stdout, "DECRYPTION_FAILED|HISTORY_FAILED|DAMAGED")
        self.server.start()
        for planted in (before, first, second):
            self.check(*planted)

    def test_blobs_of_every_size_come_back_and_a_changed_one_does_not(self) -> None:
        self.configure()
        self.server.start()
        for content in (b"x", os.urandom(65_535), os.urandom(65_536), os.urandom(150_000).hex().encode(), os.urandom(200_000)):
            path = self.put(content)
            self.assertEqual(self.server.call("GET", path), content)
        file = self.box.data / "blobs" / path[-64:-62] / path[-62:]
        stored = bytearray(file.read_bytes())
        stored[100] ^= 1
        file.write_bytes(stored)
        self.assertRaises((Problem, http.client.HTTPException, OSError), self.server.call, "GET", path)
        self.assertEqual(self.server.call("GET", self.put(content)), content)

    def test_killed_in_the_middle_of_rotations_it_still_opens(self) -> None:
        self.configure()
        self.server.start().register(KEEP)
        rotated, runs = threading.Event(), []

        def rotate() -> None:
            with contextlib.suppress(OSError, http.client.HTTPException):
                while self.server.call("POST", "/v1/encryption/rotate", {}):
                    rotated.set()

        for _ in range(5):
            rotated.clear()
            thread = threading.Thread(target=rotate)
            thread.start()
            self.assertTrue(rotated.wait(PATIENCE))
            runs += [self.server.start_run("keep", {"word": PLANTED}) for _ in range(5)]
            self.server.kill()
            thread.join()
            self.server.start()
        self.assertEqual({self.server.run(run)["inputs"]["word"] for run in runs}, {PLANTED})

    def test_a_wrong_or_missing_key_loses_nothing_and_the_master_key_can_change(self) -> None:
        def refused(words: str) -> None:
            self.refused(words, "up", "--listen", "127.0.0.1:0", "--agents", "0", data=self.box.data)

        self.configure()
        self.server.start()
        planted = self.plant(PLANTED)
        self.server.kill()
        self.configure("{file: ../next}")
        refused("the master key does not open")
        self.configure(at_rest="false")
        refused("cannot be switched off")
        backup = (self.box.data / "data.keys").rename(self.box.root / "backup")
        refused("has no data.keys")
        self.configure()
        refused("has no data.keys")
        backup.replace(self.box.data / "data.keys")
        self.configure("{file: ../next, previous: {file: ../master}}")
        self.server.start()
        self.ez("encryption", "rotate")
        self.server.stop()
        self.configure("{file: ../next}")
        self.server.start()
        self.check(*planted)


if __name__ == "__main__":
    unittest.main()
