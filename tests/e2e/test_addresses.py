"""Repositories by address: mirrors, credentials, what is refused, and runs on several repositories or a folder."""
import getpass
import json
import os
import shutil
import socketserver
import ssl
import subprocess
import threading
import time
import unittest
from pathlib import Path

from harness import Problem, ez, git, wait_until
from repository_case import LARGE, RepositoryCase, add_large, add_module, branches, commit, large_path, pointer

TOKEN = "token-of-the-forge"
SSHD = "/usr/sbin/sshd"


class AddressTest(RepositoryCase):
    def test_one_mirror_gets_only_what_is_new_and_the_work_comes_back(self) -> None:
        self.serve()
        first = self.play(self.url, {"run": "echo new > made", "verify": "test -f made"})
        self.assertEqual((first["repository"], branches(self.app)), (self.url, ["main"]))
        self.assertEqual([one["path"] for one in self.server.call("GET", "/v1/runs/r1/changes")["files"]], ["made"])
        self.ez("fetch", "r1", cwd=self.app)
        self.assertEqual(self.changed(self.app, "ez/r1"), ["made"])
        self.assertIn("--into", ez("fetch", "r1", "--into", "main", data=self.data, cwd=self.app).stderr)
        self.ez("test", "r1")
        self.ez("rollback", "r1", "--dry-run")
        self.assertIn("ez/r1", self.ez("clean", self.url, "--dry-run", "--json"))
        self.play(self.url + ".git", "test ! -f made; git diff --exit-code origin/main")
        self.assertEqual(self.host.packs, 1)
        commit(self.app, {"later": ""})
        self.play(self.url, "test -f later")
        self.assertEqual(list(self.data.glob("mirrors/*.git")), [Path(self.ez("fetch", "r3", "--where"))])

    def test_branches_tags_and_commits_also_when_renamed_or_forced(self) -> None:
        self.serve()
        old = commit(self.app, {"v": "1"})
        git(self.app, "tag", "-am", "one", "v1")
        commit(self.app, {"v": "2"})
        git(self.app, "branch", "next")
        commit(self.app, {"v": "3"})
        for ref, version in ((old, 1), ("v1", 1), ("next", 2), ("", 3)):
            self.play(f"{self.url}#{ref}", f"grep {version} v")
        self.play(self.url, "grep 1 v; git describe | grep -x v1", base="v1")
        self.play(self.url, "grep 2 v", branch="next")
        git(self.app, "reset", "-q", "--hard", old)
        git(self.app, "branch", "-m", "main/renamed")
        commit(self.app, {"v": "4"})
        self.play(self.url, "grep 4 v")
        self.refused("REPOSITORY_INVALID", "no branch or tag main", self.url + "#main")

    def test_what_cannot_work_is_refused_before_a_run_exists(self) -> None:
        self.serve()
        git(self.near, "init", "-q", "empty")
        self.refused("REPOSITORY_INVALID", "no commit", self.host.url + "/empty")
        self.refused("REMOTE_REFUSED", "not found", self.host.url + "/absent")
        self.refused("WORKFLOW_INVALID", "credentials", self.url.replace("//", "//me:word@"))
        self.refused("WORKFLOW_INVALID", "name of a repository", {"../up": self.url})
        self.refused("REPOSITORY_INVALID", "same repository", {"a": self.url, "b": self.url + ".git"})
        for status, code in ((503, "REMOTE_UNREACHABLE"), (429, "REMOTE_UNREACHABLE"), (302, "REMOTE_REFUSED")):
            self.host.status, self.host.requests = status, []
            self.refused(code, str(status), self.url)
            self.assertEqual(len(self.host.requests), 1)
        self.assertEqual(list(self.data.glob("mirrors/*.git")), [])
        self.host.status = 0
        self.refused("REPOSITORY_INVALID", "no folder", self.url + "#:README.md")
        add_module(self.app, str(self.host.make("private")[0]), "lib")
        self.refused("REPOSITORY_INVALID", "folder of the server", self.url)

    def test_a_named_branch_that_diverged_is_refused(self) -> None:
        self.serve()
        self.play(self.url, "touch ours", branch="main")
        self.play(self.url, "test -f ours", branch="main")
        commit(self.app, {"theirs": ""})
        self.refused("REPOSITORY_INVALID", "diverged", self.url, branch="main")

    def test_a_mirror_cannot_be_named_by_its_path(self) -> None:
        self.serve()
        self.play(self.url, "true")
        link = self.near / "link"
        link.symlink_to(self.ez("fetch", "r1", "--where"))
        self.refused("REPOSITORY_INVALID", "server's own", f"file://{link}", namespace="other")
        view = self.play(link, "true", base="origin/main", namespace="other", state="failed")
        self.assertIn("server's own", view["tasks"][0]["error"]["message"])

    def test_https_trusts_the_authority_that_is_named(self) -> None:
        key, certificate = self.near / "key.pem", self.near / "host.pem"
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=host", "-keyout", key,
                        "-out", certificate, "-addext", "subjectAltName=IP:127.0.0.1"], check=True, capture_output=True)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(certificate, key)
        self.host.socket = context.wrap_socket(self.host.socket, server_side=True)
        url = self.url.replace("http", "https")
        self.serve(git={"remotes": [{"address": url, "namespaces": "default", "ca_file": str(certificate)}]})
        self.refused("REMOTE_UNREACHABLE", "certificate", url, namespace="other")
        self.play(url, "test -f README.md")

    def test_limits_and_the_outbound_guard_hold(self) -> None:
        named = self.url.replace("127.0.0.1", "localhost")
        self.serve(limits={"repositories": [self.url, named]}, outbound={"allow_internal": False, "allow": "localhost"})
        self.refused("ADDRESS_REFUSED", "outbound.allow", self.url)
        for other in (named + "-two", f"file://{self.app}", {"a": named, "b": self.app}):
            self.refused("REPOSITORY_INVALID", "limits.repositories", other)
        self.assertEqual(self.host.requests, [])
        self.play(named, "test -f README.md")

    def test_tokens_come_from_a_variable_a_secret_or_a_helper_and_stay_unseen(self) -> None:
        self.host.token = TOKEN
        self.serve(f"FORGE={TOKEN}", git={"remotes": [{"address": self.host.url, "namespaces": "default", "token_env": "FORGE"},
                                                      {"address": self.url, "namespaces": "team", "secret": "forge"}]})
        run = self.play(self.url, "env; git config --list; cat /proc/*/environ || true")["id"]
        self.assertNotIn(TOKEN, self.ez("logs", run))
        self.refused("SECRET_NOT_FOUND", "forge", self.url, namespace="team")
        self.server.call("POST", "/v1/secrets/forge?namespace=team", {"value": TOKEN + "\n"})
        self.play(self.url, "true", namespace="team")
        self.refused("REMOTE_REFUSED", "security.yaml", f"{self.url}#{git(self.app, 'rev-parse', 'HEAD').strip()}", namespace="other")
        (self.near / ".gitconfig").write_text("[credential]\nhelper = store\n")
        (self.near / ".git-credentials").write_text(self.host.url.replace("//", f"//me:{TOKEN}@") + "\n")
        self.play(self.url, "true", namespace="other")
        self.server.call("POST", "/v1/accounts", {"name": "colleague", "roles": ["maintainer@other"]})
        self.refused("REMOTE_REFUSED", "security.yaml", self.url, namespace="other")
        self.server.call("DELETE", "/v1/accounts/colleague")
        self.server.stop()
        self.assertEqual(subprocess.run(["grep", "-rlF", TOKEN, self.data, self.server.log], check=False).returncode, 1)
        self.serve(git={"own_credentials": False})
        self.refused("REMOTE_REFUSED", "security.yaml", self.url)

    @unittest.skipUnless(os.path.exists(SSHD), "needs openssh-server")
    def test_ssh_with_a_key_from_a_secret(self) -> None:
        near = self.near
        for name in ("host", "user"):
            subprocess.run(["ssh-keygen", "-qt", "ed25519", "-N", "", "-f", near / name], check=True)
        if os.geteuid() == 0:
            os.makedirs("/run/sshd", exist_ok=True)

        class Session(socketserver.BaseRequestHandler):
            def handle(self) -> None:
                subprocess.run([SSHD, "-iq", "-f", os.devnull, "-h", near / "host", "-oStrictModes=no",
                                "-oPasswordAuthentication=no", f"-oAuthorizedKeysFile={near}/user.pub"],
                               stdin=self.request, stdout=self.request, check=False)

        sshd = self.enterContext(socketserver.ThreadingTCPServer(("127.0.0.1", 0), Session))
        threading.Thread(target=sshd.serve_forever, daemon=True).start()
        self.addCleanup(sshd.shutdown)
        port, known = sshd.server_address[1], near / "known hosts"
        url = f"ssh://{getpass.getuser()}@127.0.0.1:{port}{self.app}"
        self.serve(git={"own_credentials": False, "remotes": [{"address": url, "secret": "key", "known_hosts_file": str(known)}]})
        self.server.call("POST", "/v1/secrets/key", {"value": (near / "user").read_text()})
        self.refused("REMOTE_REFUSED", "Host key", url)
        known.write_text(f"[127.0.0.1]:{port} " + (near / "host.pub").read_text())
        self.play(url, "test -f README.md")

    @unittest.skipUnless(shutil.which("git-lfs"), "needs git-lfs")
    def test_large_files_and_nested_submodules(self) -> None:
        add_large(self.host.make("inner")[0], "deep.bin", "deep")
        add_module(self.host.make("lib")[0], "../inner", "inner")
        add_module(self.app, "../lib", "web/lib")
        add_large(self.app, "web/logo.bin")
        self.host.token = TOKEN
        self.serve(f"FORGE={TOKEN}", git={"remotes": [{"address": self.host.url, "token_env": "FORGE"}]})
        look = f"grep -x deep lib/inner/deep.bin; test $(wc -c < logo.bin) = {len(LARGE)}"
        self.play(self.url, "cd web; " + look)
        self.play(self.url + "#:web", look + "; printf fresh > new.bin")
        self.assertEqual(large_path(Path(self.ez("fetch", "r1", "--where")), "fresh").read_text(), "fresh")
        for name in ("README.md", "inner/deep.bin"):
            failed = self.play(self.url, f"echo x > web/lib/{name}", state="failed")
            self.assertEqual(failed["tasks"][0]["error"]["code"], "SUBMODULE_CHANGED")

    def test_large_files_are_taken_from_the_workspace_alone_and_as_pointers(self) -> None:
        add_large(self.app, "web/logo.bin")
        commit(self.app, {"absent.bin": pointer("absent")})
        (self.near / "logo.bin").write_text("outside")
        self.serve()
        self.play(self.app, f"rm -r web; ln -s {self.near} web; printf fresh > absent.bin")
        self.assertFalse(large_path(self.app / ".git", "outside").exists())
        self.assertEqual(git(self.app, "show", "ez/r1:absent.bin"), pointer("fresh"))

    def age_mirrors(self, days: int, **settings: object) -> None:
        self.server.stop()
        for mirror in self.data.glob("mirrors/*.git"):
            os.utime(mirror, (time.time() - days * 86400,) * 2)
        self.serve(git=settings)

    def mirrors_become(self, *names: str) -> None:
        wait_until(lambda: "removed" in self.server.log.read_text() and list(names) == sorted(
            one.name.split("-")[0] for one in self.data.glob("mirrors/*.git")), "the sweep")

    def test_unused_mirrors_go_unless_they_are_needed(self) -> None:
        self.serve()
        self.play(self.url, "true")
        self.play(self.host.make("work")[1], "touch made")
        self.play({"a": self.host.make("lent")[1], "b": self.host.make("path")[0]}, "touch b/made")
        live = self.start(self.host.make("live")[1], {"wait": {"signal": "go"}}, {"run": "true", "dependencies": ["t0"]})
        self.age_mirrors(31)
        self.mirrors_become("joint", "lent", "live", "work")
        self.ez("signal", live, "go")
        self.finish(live)
        self.ez("fetch", "r2", cwd=self.near / "work")
        self.play(self.url, "test -f README.md")

    def test_mirrors_over_their_limit_make_room_or_refuse_runs(self) -> None:
        self.serve()
        self.play(self.url, "head -c 2000000 /dev/urandom > made")
        other = self.host.make("other")[1]
        self.play(other, "true")
        self.age_mirrors(1, mirror_megabytes=1)
        self.mirrors_become("app")
        self.refused("DISK_FULL", "mirror_megabytes", other)
        self.ez("clean", self.url, "--unmerged")
        self.age_mirrors(1, mirror_megabytes=1)
        self.mirrors_become()
        self.play(other, "true")

    def test_shallow_and_partial_sources(self) -> None:
        commit(self.app, {"README.md": "second"})
        git(self.app, "config", "uploadpack.allowFilter", "true")
        for name, option in (("shallow", "--depth=1"), ("partial", "--filter=blob:none")):
            git(self.near, "clone", "-q", option, f"file://{self.app}", name)
        shutil.rmtree(self.app)
        self.serve(git={"remotes": [{"address": self.host.url + "/partial", "depth": 1}]})
        for name in ("shallow", "partial"):
            self.play(f"{self.host.url}/{name}", "test $(git rev-list --count HEAD) = 1; touch made")
        self.play({"one": self.host.url + "/shallow", "two": self.near / "partial"}, "touch one/a two/b")
        self.ez("fetch", "r3", "one", cwd=self.near / "shallow")
        self.assertEqual([self.changed(self.near / name, "ez/r3") for name in ("shallow", "partial")], [["a"], ["b"]])
        self.refused("REPOSITORY_INVALID", "depth", f"file://{self.near}/partial")

    def test_a_child_run_fetches_at_its_first_task(self) -> None:
        self.serve()
        self.define(self.url, "touch a", "touch b")
        self.server.register(json.dumps({"name": "parent", "tasks": [{"id": "child", "workflow": {"name": "work"}}]}))
        self.finish(self.server.start_run("parent"))
        self.ez("fetch", "r2", cwd=self.app)
        self.assertEqual((self.changed(self.app, "ez/r2"), self.host.packs), (["a", "b"], 1))

    def test_a_server_killed_in_a_fetch_fetches_again(self) -> None:
        self.serve(agents=0)
        self.host.before_pack = self.server.kill
        self.assertRaises(OSError, self.start, self.url, "true")
        self.host.before_pack = lambda: None
        self.server.process.wait()
        self.serve()
        self.assertEqual(self.play(self.url, "touch made")["id"], "r1")

    def test_a_lost_mirror_does_not_drop_merged_work_quietly(self) -> None:
        self.serve()
        run = self.start(self.url, "touch a", {"wait": {"signal": "go"}, "dependencies": ["t0"]}, {"run": "true", "dependencies": ["t1"]})
        wait_until(lambda: self.server.run(run)["tasks"][0]["state"] == "succeeded", "the merge")
        shutil.rmtree(self.data / "mirrors")
        self.ez("signal", run, "go")
        self.assertIn("has merged", self.finish(run, "failed")["tasks"][2]["error"]["message"])


class SeveralTest(RepositoryCase):
    def setUp(self) -> None:
        super().setUp()
        self.api, _ = self.host.make("api")
        self.both = {"app": self.url, "api": self.api}
        self.serve()

    def test_each_repository_gets_commits_of_its_own(self) -> None:
        self.play(self.both, {"run": "touch app/a api/b", "verify": "test -f app/a -a -f api/b"},
                  {"run": "cp app/README.md api/c", "repositories": ["api"]})
        self.ez("fetch", "r1", "app", cwd=self.app)
        for repository, files in ((self.app, ["a"]), (self.api, ["b", "c"])):
            self.assertEqual(self.changed(repository, "ez/r1"), files)
            self.assertEqual(int(git(repository, "rev-list", "--count", "main..ez/r1")), len(files))
            git(repository, "fsck", "--strict")
        self.assertIn("app api", ez("fetch", "r1", data=self.data, cwd=self.app).stderr)
        self.ez("test", "r1")

    def test_a_check_that_fails_on_the_merged_tree_merges_in_none(self) -> None:
        is_no_merge = "! git rev-parse -q --verify HEAD^2"
        view = self.play(self.both, {"run": "touch app/a api/b", "verify": is_no_merge}, state="failed")
        self.assertIn("merged tree", view["tasks"][0]["error"]["message"])
        self.assertEqual((branches(self.api), branches(next(self.data.glob("mirrors/app-*")))), (["main"], []))

    def test_a_task_stays_in_its_repositories(self) -> None:
        for task in ({"run": "touch app/a api/stray", "repositories": ["app"]}, "touch api/a stray"):
            error = self.play(self.both, task, state="failed")["tasks"][0]["error"]
            self.assertEqual(error["code"], "CHANGE_OUTSIDE")
            self.assertIn("stray", error["message"])
        self.assertEqual(branches(self.api), ["main"])
        self.assertRaisesRegex(Problem, "no repository `ap`", self.define, self.both, {"run": "true", "repositories": ["ap"]})

    def test_a_branch_with_other_work_is_not_overwritten(self) -> None:
        git(self.api, "switch", "-qc", "ez/r1")
        theirs = commit(self.api, {"theirs": ""})
        git(self.api, "switch", "-q", "main")
        view = self.play(self.both, "touch api/ours")
        [aside] = set(branches(self.api)) - {"main", "ez/r1"}
        self.assertEqual((git(self.api, "rev-parse", "ez/r1").strip(), self.changed(self.api, aside)), (theirs, ["ours"]))
        self.assertIn(aside, json.dumps(view))

    def test_a_run_that_is_taken_up_keeps_what_was_merged(self) -> None:
        self.play(self.both, "touch api/a", {"run": "test $EZ_RUN = r2; touch api/b", "dependencies": ["t0"]}, state="failed")
        self.finish(self.server.call("POST", "/v1/runs/r1/retry", {})["run"])
        self.assertEqual(self.changed(self.api, "ez/r2"), ["a", "b"])

    def test_a_folder_is_the_whole_workspace(self) -> None:
        commit(self.app, {"services/pay/main.c": "", "services/other": "", ".gitignore": "*.o\n/services/*/out\n/new.c\n"})
        self.play(self.url + "#main:services/pay", 'test "$(ls)" = main.c; touch main.o out; echo 1 > new.c')
        self.ez("fetch", "r1", cwd=self.app)
        self.assertEqual(self.changed(self.app, "ez/r1"), ["services/pay/new.c"])


if __name__ == "__main__":
    unittest.main()
