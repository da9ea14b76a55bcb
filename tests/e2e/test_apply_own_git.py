"""`ez apply` with a person's real tools: git-crypt, pre-commit, a key with a passphrase, and Ctrl-C."""
import json
import signal
import subprocess
import unittest

from github_stand_in import GitHub
from harness import EZ, wait_until
from terminal import Terminal
from test_apply import ApplyCase


class OwnGit(ApplyCase):
    def tool(self, *words):
        done = subprocess.run(words, cwd=self.repository, env=self.variables, capture_output=True, text=True)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def terminal(self, *words):
        terminal = Terminal(list(words), env=self.variables, cwd=self.repository, columns=200)
        self.addCleanup(terminal.close)
        return terminal

    def use_pre_commit(self, entry):
        hook = {"id": "mine", "name": "mine", "language": "system", "entry": entry}
        self.commit({".pre-commit-config.yaml": json.dumps({"repos": [{"repo": "local", "hooks": [hook]}]})})
        self.tool("pre-commit", "install")

    def use_git_crypt(self):
        self.tool("git-crypt", "init")
        self.commit({".gitattributes": "secrets/** filter=git-crypt diff=git-crypt\n", "secrets/old": "made up\n"})

    def use_forge(self):
        forge = GitHub(self.box.root / "forge")
        self.addCleanup(forge.close)
        (self.box.data / "forge-token").write_text(forge.token)
        (self.box.data / "forges.yaml").write_text(json.dumps({"forges": {"main": {"type": forge.kind, "url": forge.url, "token_file": "forge-token"}}}))
        self.git("remote", "add", "origin", forge.address)
        self.git("push", "-qf", str(forge.bare), "HEAD")
        self.git("update-ref", "refs/remotes/origin/main", "HEAD")
        return forge

    def test_git_crypt_encrypts_what_an_agent_has_written(self):
        self.use_git_crypt()
        before = self.state()
        self.ez("do", "One by: echo made up too > secrets/new; mv secrets/old secrets/moved", "--apply")
        self.assertEqual(self.tool("git-crypt", "status", "-e").split(), ["encrypted:", "secrets/moved", "encrypted:", "secrets/new"])
        self.assertEqual((self.tool("cat", "secrets/new", "secrets/moved"), self.git("status", "--short")), ("made up too\nmade up\n", ""))
        self.ez("undo")
        self.assertEqual(self.state(), before)

    def test_a_filtered_file_is_not_pushed_in_plain_form(self):
        self.use_git_crypt()
        forge = self.use_forge()
        self.assertIn("secrets/new would be in plain form", self.ez("do", "One by: echo made up > secrets/new", "--pr", status=1))
        self.assertEqual(self.tool("git", "-C", str(forge.bare), "for-each-ref", "--format=%(refname)"), "refs/heads/main\n")

    def test_unpushed_commits_are_published_only_with_consent(self):
        forge = self.use_forge()
        self.commit({"diary": "private\n"})
        self.assertRegex(self.ez("do", "One by: touch a", "--pr", status=2), "origin does not have: .*Change the project")
        terminal = self.terminal(EZ, "do", "One by: touch a", "--pr")
        terminal.wait_for("Go on? [y/N]")
        self.assertEqual(forge.requests, [])
        terminal.press("y\r")
        wait_until(lambda: terminal.pump() or forge.requests, "the pull request", 120)

    def test_pre_commit_judges_the_work_in_a_sandbox(self):
        # The jobs' own checks run it too, on other branches.
        self.use_pre_commit("""sh -c 'git branch --show-current | grep -qx main || exit 0; test -z "$DEPLOY_TOKEN" && ! grep -H draft "$@"' -""")
        self.ez("do", "One by: echo draft > a")
        self.ez("do", "Two by: echo done > b")
        self.assertRegex(self.ez("apply", "r1", status=3), "(?s)git commit: .*a:draft")
        self.assertIn("Applied to main", self.ez("apply", "r2", DEPLOY_TOKEN="made up"))

    def test_ctrl_c_in_a_hook_leaves_the_persons_edits(self):
        self.use_pre_commit("sh -c 'test ! -e .env || { touch ../begun; exec tail -f /dev/null; }' -")
        self.ez("do", "One by: echo TAX = 1 >> shop.py; touch a")
        (self.repository / ".env").touch()
        (self.repository / "shop.py").write_text("# draft\nTOTAL = 1\n")
        with (self.repository / "test_shop.py").open("a") as file:
            file.write("# mine\n")
        self.git("config", "ez.trustHooks", "true")
        before = self.state()
        terminal = self.terminal(EZ, "apply")
        wait_until((self.repository.parent / "begun").exists, "the hook")
        terminal.press("\x03")
        terminal.wait_for("Interrupted. Your branch and files are as they were.")
        self.assertEqual(terminal.process.wait(60), -signal.SIGINT)
        self.assertEqual((self.state(), self.statuses()), (before, {"r1": "ready"}))

    def test_git_asks_for_a_passphrase_and_keeps_the_umask(self):
        key = str(self.box.root / "key")
        self.tool("ssh-keygen", "-q", "-t", "ed25519", "-N", "sesame", "-f", key)
        self.ez("do", "One by: mkdir d; touch d/a")
        for name, value in (("gpg.format", "ssh"), ("user.signingkey", key), ("commit.gpgsign", "true")):
            self.git("config", name, value)
        self.variables |= {"SSH_AUTH_SOCK": "", "SSH_ASKPASS_REQUIRE": "never"}
        terminal = self.terminal("sh", "-c", 'umask 077; exec "$0" apply', EZ)
        terminal.wait_for("Enter passphrase")
        terminal.press("sesame\r")
        terminal.wait_for("Applied to main")
        self.assertIn("gpgsig", self.git("cat-file", "commit", "HEAD"))
        self.assertEqual(self.tool("stat", "-c", "%a", "d", "d/a"), "700\n600\n")


if __name__ == "__main__":
    unittest.main()
