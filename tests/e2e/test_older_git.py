"""The system's git is too old: a script in its place tells that version, and refuses `merge-tree --write-tree`."""
import shutil
import subprocess
import unittest

import test_do
from harness import EZ, PATIENCE

OLDER = """#!/bin/sh
case " $* " in
  " --version ") echo git version 2.34.1 ;;
  *" --write-tree "*) exit 129 ;;
  *) exec {real} "$@"
esac
"""


class OlderGit(test_do.DoCase):
    def ez_with(self, path: str, *words: str) -> subprocess.CompletedProcess:
        older = self.box.root / "older"
        older.write_text(OLDER.format(real=shutil.copy("/usr/bin/git", self.box.root)))
        older.chmod(0o755)
        return subprocess.run(["bwrap", "--die-with-parent", "--dev-bind", "/", "/", "--ro-bind", older, "/usr/bin/git", EZ, *words],
                              env={"PATH": path, "EZ_DATA": str(self.box.data), "HOME": str(self.box.root / "home")}, cwd=self.repository,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=3 * PATIENCE)

    def test_it_is_refused_before_a_run_starts(self) -> None:
        for words in (("do", "One by: touch a"), ("review", "HEAD"), ("doctor",)):
            self.assertIn("needs git 2.38 or newer, but /usr/bin/git is git version 2.34.1", self.ez_with("/usr/bin", *words).stdout)
        self.ez("show", "r1", status=3)

    def test_a_newer_one_on_the_path_is_used(self) -> None:
        done = self.ez_with(f"/usr/bin:{self.box.root}", "do", "One by: touch a", "--verify", "test -e a", "--apply")
        self.assertEqual((done.returncode, (self.repository / "a").exists()), (0, True), done.stdout)


if __name__ == "__main__":
    unittest.main()
