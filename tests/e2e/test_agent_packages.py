"""Agents of `ez do` add packages, and nothing is checked or installed without need. Packages come from a server on loopback."""
import functools
import http.server
import io
import json
import os
import tarfile
import threading
import unittest
import zipfile
from unittest import mock

from harness import EZ, Server, git, wait_until
from mcp_stdio import connect
from terminal import Terminal
from test_do import KEYS, DoCase

# Installs the project without any package; it requires what needs.list names.
BACKEND = """import os, zipfile
def build_editable(folder, *_, **__):
    os.system("git describe --always")
    needs = "".join(f"Requires-Dist: {line}" for line in open("needs.list"))
    with zipfile.ZipFile(folder + "/shop-1-py3-none-any.whl", "w") as wheel:
        wheel.writestr("news.py", open("NEWS.md").read())
        wheel.writestr("names.py", f"ALL = {os.listdir()}")
        wheel.writestr("shop-1.dist-info/METADATA", "Metadata-Version: 2.1\\nName: shop\\nVersion: 1\\n" + needs)
        wheel.writestr("shop-1.dist-info/WHEEL", "Wheel-Version: 1.0\\nRoot-Is-Purelib: true\\n")
        wheel.writestr("shop-1.dist-info/RECORD", "")
    return "shop-1-py3-none-any.whl"
"""


def write_wheel(path, version):
    with zipfile.ZipFile(path, "w") as wheel:
        wheel.writestr("pad.py", f"VERSION = {version}")
        wheel.writestr(f"pad-{version}.dist-info/METADATA", f"Metadata-Version: 2.1\nName: pad\nVersion: {version}\n")
        wheel.writestr(f"pad-{version}.dist-info/WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true\n")
        wheel.writestr(f"pad-{version}.dist-info/RECORD", "")


class Files(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        self.server.asked.append(self.path)


class PackagesTest(DoCase):
    def setUp(self):
        super().setUp()
        self.served = self.box.root / "served"
        self.served.mkdir()
        with tarfile.open(self.served / "pad.tgz", "w:gz") as archive:
            for name, text in {"package.json": b'{"name": "pad", "version": "1.0.0"}', "index.js": b""}.items():
                entry = tarfile.TarInfo(f"package/{name}")
                entry.size = len(text)
                archive.addfile(entry, io.BytesIO(text))
        # Not 127.0.0.1, which sandboxes reach without their proxy.
        server = http.server.ThreadingHTTPServer(("127.0.0.2", 0), functools.partial(Files, directory=self.served))
        self.asked = server.asked = []
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        self.host = f"127.0.0.2:{server.server_port}"
        self.enterContext(mock.patch.dict(os.environ, EZ_INTERNAL_HOSTS=self.host))
        self.fetch = f"curl -fsO http://{self.host}/pad.tgz"

    def test_a_package_is_locked_and_named_and_the_check_has_its_own_copy_and_no_network(self):
        self.commit({"package.json": "{}", ".npmrc": "audit=false\nupdate-notifier=false\n", ".ez/environment.yaml": f"network: ['{self.host}']\n"})
        said = self.ez("do", f"Pad by: npm install http://{self.host}/pad.tgz; echo 'throw 1' > node_modules/pad/index.js",
                       "--verify", f"if {self.fetch}; then exit 1; fi; test -f package-lock.json && node node_modules/pad")
        self.assertIn("note: change: new dependencies: pad http", said)
        self.assertEqual(git(self.repository, "diff", "--name-only", "HEAD", "ez/r1").split(), ["package-lock.json", "package.json"])

    def test_a_refused_host_is_named_with_the_option_that_allows_it(self):
        sentence = f"Fetch by: {self.fetch} || echo EZ-OUTCOME: blocked"
        self.assertIn(f"`--network {self.host}`", self.ez("do", sentence, status=1))
        self.assertIn(f"`--network {self.host}`", self.ez("do", f"Try by: {self.fetch} || touch a"))
        self.assertEqual(self.asked, [])
        self.ez("do", sentence, "--network", self.host)
        self.ez("do", "--run", "r1", "Go on", "--network", self.host)
        self.asked.clear()
        self.ez("do", "-c", "Once more")
        self.assertIn("/pad.tgz", self.asked)

    def test_a_piped_job_asks_for_a_host(self):
        variables = {**dict.fromkeys(KEYS, ""), "EZ_DATA": str(self.box.data), "HOME": str(self.box.root / "home"), "PATH": "/usr/bin:/bin"}
        terminal = Terminal(["sh", "-c", 'echo "Write by: touch a" | "$0" do - --verify "" --save job.yaml', str(EZ)], env=variables, cwd=self.repository)
        self.addCleanup(terminal.close)
        saved = self.repository / "job.yaml"
        terminal.wait_until(lambda: saved.exists() and "ask_for_hosts" in saved.read_text(), "a job that asks")
        terminal.wait()

    def test_a_person_refuses_or_allows_a_host(self):
        task = {"id": "a", "agent": {"type": "mine"}, "prompt": f"Fetch by: {self.fetch} || echo EZ-OUTCOME: blocked", "verify": "test -f pad.tgz",
                "on_failure": "fail", "agent_network": ["registries"], "conversation": {"ask_for_hosts": True, "questions": 0}}
        workflow = self.box.root / "fetch.yaml"
        workflow.write_text(json.dumps({"name": "fetch", "repository": str(self.repository), "tasks": [task]}))
        self.addCleanup(Server(self.box.data, agents=2).start().stop)
        for run, answer, status, asked in ("r1", "refuse", 1, []), ("r2", "allow", 0, ["/pad.tgz"]):
            self.ez("run", str(workflow))
            wait_until(lambda: f"connect to {self.host}?" in self.ez("questions"), "the question")
            self.assertIn("only the user", connect(self, self.box.data, self.repository).call("reply", fails=True, run=run, text="allow"))
            self.ez("answer", run, "a", answer)
            self.ez("follow", run, status=status)
            self.assertEqual(self.asked, asked)

    def test_the_untouched_tree_is_checked_once(self):
        self.ez("do", "Write by: echo more >> README.md")
        runs = json.loads(self.ez("show", "r1", "--json"))["tasks"][1]["evidence"]["runs"]
        self.assertEqual([run["tree"] for run in runs if not run.get("cached")], ["work"])
        self.commit({"shop.py": "TOTAL = 2\n"})
        self.assertIn("Answered", self.ez("do", "Say why it fails by: echo EZ-OUTCOME: answered"))
        self.assertNotIn("verify", self.ez("logs", "r2", "change"))
        self.assertIn("VERIFY_FAILED", self.ez("do", "Fix it by: true", status=1))

    def test_npm_packages_are_kept_when_the_project_is_built_again(self):
        manifest = {"dependencies": {"pad": f"http://{self.host}/pad.tgz"}, "scripts": {"prepare": "cp source built"}}
        self.commit({"package.json": json.dumps(manifest), "source": "1", ".gitignore": "built\n", ".npmrc": "update-notifier=false\n"})
        self.ez("do", "Edit by: echo 2 > source; sed -i 's/^{/{\"description\": \"x\", /' package.json",
                "--verify", "cmp source built && node node_modules/pad", "--network", self.host)
        self.assertNotIn("preparing an environment", self.ez("logs", "r1", "change"))

    def test_npm_packages_are_kept_when_a_listed_folder_grows_but_not_when_it_shrinks(self):
        manifest = {"dependencies": {"pad": f"http://{self.host}/pad.tgz"}, "scripts": {"prepare": "ls parts > built"}}
        self.commit({"package.json": json.dumps(manifest), "parts/a": "", "parts/c": "", ".gitignore": "built\n", ".npmrc": "update-notifier=false\n"})
        self.ez("do", "Add by: touch parts/b", "--verify", "grep b built", "--network", self.host)
        self.assertNotIn("preparing an environment", self.ez("logs", "r1", "change"))
        self.ez("do", "Remove by: rm parts/a", "--verify", "echo c | cmp - built", "--network", self.host)
        self.assertIn("they may depend on parts/a", self.ez("logs", "r2", "change"))

    def commit_python_project(self, find_links):
        (self.repository / "test_shop.py").unlink()
        environment = {"network": [self.host], "env": {"PIP_NO_INDEX": "1", "PIP_FIND_LINKS": find_links}}
        self.commit({"pyproject.toml": '[build-system]\nrequires = []\nbuild-backend = "backend"\nbackend-path = ["."]\n', "backend.py": BACKEND,
                     "needs.list": "pad\n", "NEWS.md": "A = 1\n", ".ez/environment.yaml": json.dumps(environment)})

    def test_python_checks_use_a_newer_wheel_that_the_change_adds(self):
        write_wheel(self.repository / "pad-1-py3-none-any.whl", 1)
        write_wheel(self.repository / "next", 2)
        self.commit_python_project(".")
        said = self.ez("do", "Add by: cp next pad-2-py3-none-any.whl", "--verify", "python -c 'import pad; assert pad.VERSION == 1'", status=1)
        self.assertIn("AssertionError", said)

    def test_python_packages_are_kept_unless_the_requirements_change(self):
        write_wheel(self.served / "pad-1-py3-none-any.whl", 1)
        self.commit_python_project(f"http://{self.host}/")
        self.ez("do", "Edit by: echo A = 2 > NEWS.md", "--verify", "python -c 'import pad, news; assert news.A == 2'")
        self.ez("do", "Add by: mkdir more; touch more/a.py", "--verify", "python -c 'import pad, names; print(names.ALL)' | grep more")
        self.assertEqual(self.asked.count("/pad-1-py3-none-any.whl"), 1)
        self.assertIn("No module named 'pad'", self.ez("do", "Drop by: : > needs.list", "--verify", "python -c 'import pad'", status=1))


class SetupScriptTest(DoCase):
    """With setuptools from PyPI."""

    def test_python_packages_are_kept_beside_a_linked_project(self):
        self.enterContext(mock.patch.dict(os.environ, EZ_INTERNAL_HOSTS="pypi"))  # a mirror may answer for it
        script = "from setuptools import setup\nsetup(name='my-shop', py_modules=['shop'],\nscripts=['sell'],\ninstall_requires=['mccabe'],\n)\n"
        self.commit({"setup.py": script, "sell": "#!/usr/bin/env python\n", "requirements.txt": "wheel\nsetuptools<80\npip<25\n"})
        self.ez("do", "Drop by: sed -i /scripts/d setup.py; touch more.py",
                "--verify", "ls .venv/lib/*/site-packages/*.egg-link && python -c 'import mccabe' && ! test -e .venv/bin/sell")
        log = self.ez("logs", "r1", "change")
        self.assertIn("their packages are kept", log)
        self.assertNotIn("preparing an environment", log)
        said = self.ez("do", "Drop by: sed -i /mccabe/d setup.py", "--verify", "python -c 'import mccabe'", status=1)
        self.assertIn("No module named 'mccabe'", said)


if __name__ == "__main__":
    unittest.main()
