"""The command line follows no link out of a repository, and has git run nothing that came with it or from an agent."""
import json
import os
import unittest

from harness import git
from test_do import DoCase


class UntrustedRepositoryTest(DoCase):
    def link(self, name, target):
        path = self.repository / name
        path.parent.mkdir(exist_ok=True)
        path.unlink(missing_ok=True)
        path.symlink_to(target)

    def test_no_link_is_followed_out_of_the_tree(self):
        private = self.box.root / "private"
        (private / "keys").mkdir(parents=True)
        secret = private / "requirements.md"
        secret.write_text('{"scripts": {"test": "node made-up-token"}}')
        self.commit({"w.yaml": "name: w\nfiles: out/keys\ntasks: [{id: a, run: 'true'}]\n", "web.txt": secret.read_text()})
        goal = ("goal", "Build a shop")
        for name, target, command in ((".ez", private, goal), (".ez/requirements.md", secret, goal), (".ez/requirements.md", "../.git/config", goal),
                                      ("specs/more.md", secret, ("goal", "@specs")), (".mcp.json", secret, ("mcp", "trust")),
                                      ("w.test.yaml", secret, ("test", ".")), ("w.test.yaml", secret, ("test", "w.yaml")),
                                      ("out", private, ("run", "w.yaml", "--follow"))):
            self.link(name, target)
            with self.subTest(name=name, command=command):
                self.assertIn("follows no link out", self.ez(*command, status=2))
            (self.repository / name).unlink()
        for target, is_read in ((secret, False), ("web.txt", True)):
            self.link("package.json", target)
            self.assertEqual("package.json" in self.ez("init", "--output", f"{is_read}.yaml"), is_read)

    def test_a_filter_that_came_with_the_repository_does_not_run(self):
        self.commit({".gitattributes": "*.py filter=a=b\n"})
        git(self.repository, "config", "filter.a=b.clean", f"touch {self.box.root}/ran; cat")
        git(self.repository, "config", "filter.a=b.required", "true")
        os.utime(self.repository / "shop.py", (1, 1))
        (self.repository / "new.txt").touch()
        self.assertIn("--with-changes", self.ez("do", "One by: touch a", "--verify", "test -e a"))
        self.assertFalse((self.box.root / "ran").exists())

    def test_work_that_git_would_run_is_not_applied(self):
        ran = self.box.root / "ran"
        self.commit({".hooks/pre-commit": f'#!/bin/sh\n# Guards shop.py\n. "$(dirname "$0")/../tools/my lint.sh"\ntouch {ran}\n',
                     "tools/my lint.sh": "if false; then python3 -m tools.style '*.py'; npm run lint; pre-commit run; run-parts checks; fi\n",
                     "tools/message": "#!/bin/sh\n", "checks/README": "", ".hooks/pre-push": "sh push.sh\n",
                     "package.json": json.dumps({"main": "index.js", "scripts": {"lint": "node lint.js"}}),
                     ".ez/environment.yaml": "setup: 'true'\n"})
        self.link(".hooks/commit-msg", "../tools/message")
        for name in (".hooks/pre-commit", ".hooks/pre-push", "tools/message"):
            (self.repository / name).chmod(0o755)
        self.commit({})
        for key, value in (("core.hooksPath", ".hooks"), ("ez.trustHooks", "true"), ("filter.x.smudge", "sh ./smudge.sh"), ("include.path", "../shared.config"),
                           ("merge.x.driver", f"{self.repository}/tools/merge %A")):
            git(self.repository, "config", key, value)
        head = git(self.repository, "rev-parse", "HEAD")
        for names in ((".hooks/post-merge", "tools/my lint.sh", "tools/style.py", "tools/message", "checks/new"),
                      ("smudge.sh", "shared.config", "tools/merge", "lint.js", ".pre-commit-config.yaml")):
            said = self.change(names, status=2)
            self.assertEqual([name for name in names if name not in said.partition("Read it first")[2]], [], said)
        self.assertEqual((git(self.repository, "rev-parse", "HEAD"), ran.exists()), (head, False))
        self.change(("shop.py", "index.js", "tools/other.py", "push.sh"))
        self.assertTrue(ran.exists())

    def change(self, names, status=0):
        script = "".join(f"echo '# new' >> '{name}'; " for name in names)
        return self.ez("do", f"Change by: {script}touch a", "--verify", "test -e a", "--squash", status=status)


if __name__ == "__main__":
    unittest.main()
