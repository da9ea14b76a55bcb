"""A made-up canary in each source of lent material: no sandbox can read one, and what it needs still works."""
import functools
import http.server
import json
import re
import threading
import unittest

from checkout_case import CheckoutCase
from harness import EZ, Server, git
from real_registries import tarball, wheel
from test_own_checkout import LABEL, TEST, web

# Secrets that ez knows. Every other canary is unknown to it.
KEY, FILE_KEY, LOGIN, SIGN_IN = "canary-provider-key", "canary-key-of-a-file", "canary-registry-login", "canary-refresh-token-of-a-sign-in"


class QuietFiles(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


class CanaryCase(CheckoutCase):
    def setUp(self):
        super().setUp()
        self.registry = self.variables["HTTPS_PROXY"]  # a server of this test, which refuses everything
        self.variables |= {"DEEPSEEK_API_KEY": KEY, "DEPLOY": "canary-of/the-shell", "CARGO_HOME": "", "GOPATH": "", "GOMODCACHE": "", "CODEX_HOME": ""}
        (self.box.data / "models.yaml").write_text(json.dumps({"providers": {
            "deepseek": {"base_url": self.registry}, "mistral": {"base_url": self.registry, "keys": [{"file": f"{self.home}/key"}]}}}))
        self.write({"~/key": FILE_KEY, "~/.codex/auth.json": json.dumps({"tokens": {"refresh_token": SIGN_IN}}),
                    "~/.npmrc": f"@shop:registry={self.registry}/npm/\n{self.registry[5:]}/:_authToken={LOGIN}\n"})

    def assert_agent_finds_none(self, script, expected, **variables):
        """The script has to print `expected`. The agent writes backwards, which no mask would notice."""
        search = f"{{ env; grep -ras 'canar[y]-' . ~ {self.home} || true; }} | grep -a 'canar[y]-' || true"
        said = self.ez("do", f"Look by: {{ {script}; {search}; }} | rev > /tmp/seen; cp /tmp/seen seen.md", "--agent", "mine", "--no-review", **variables)
        run = re.search(r"ez apply (r\d+)", said)[1]
        self.assertEqual([line[::-1] for line in git(self.repository, "show", f"ez/{run}:seen.md").splitlines()], expected)

    def make_venv(self, venv):
        self.shell(f"python3 -m venv --without-pip {venv}; echo export A=canary-activate | tee -a {venv}/bin/activate*")
        site = next(venv.glob("lib/*/site-packages"))
        (self.home / "wheel.zip").write_bytes(wheel("words", "1.0", "ONE = 1\n"))
        self.write({f"{venv}/pip.conf": "# canary-pip", f"{venv}/notes/a": "canary-notes", f"{venv}/bin/postactivate": "A=canary-hook",
                    f"{venv}/etc/words.json": "data\n", f"{venv}/bin/shoplint": f"#!{venv}/bin/python\nimport words, mine\nprint('{KEY}', words.ONE)\n",
                    f"{site}/sitecustomize.py": "A = 'canary-site'", f"{site}/keys.pth": f"import os; os.environ['A'] = '{FILE_KEY}'\n",
                    f"{site}/mine.py": f"A = '{SIGN_IN}'", f"{site}/words-1.0.dist-info/direct_url.json": json.dumps({"url": f"https://{LOGIN}@shop.test/"})})
        self.shell(f"python3 -m zipfile -e ~/wheel.zip {site}; echo ../../../etc/words.json,, >> {site}/words-1.0.dist-info/RECORD;"
                   f"python3 -m compileall -q {site}; chmod +x {venv}/bin/{{shoplint,postactivate}}")


class FilesTest(CanaryCase):
    def test_a_virtual_environment(self):
        self.commit({".gitignore": ".venv\n__pycache__\n_version.py\n", "requirements.txt": "words\n", "shop.py": "from words import ONE as TOTAL\n"})
        self.make_venv(self.repository / ".venv")
        self.write({"_version.py": f"# {KEY}\n"})
        for number, cloning in enumerate(("overlay", "overlay", "copy")):
            self.write({f".venv/added-later-{number}": "canary-later"})
            self.assert_agent_finds_none(". .venv/bin/activate; shoplint; cat _version.py $VIRTUAL_ENV/etc/*; deactivate",
                                         ["not-lent-by-ez 1", "# not-lent-by-ez", "data"], EZ_CLONING=cloning)
        self.assertEqual(self.shell("cat .venv/notes/a; tail -1 .venv/bin/activate"), "canary-notesexport A=canary-activate\n")
        self.assertEqual(self.shell(f"grep -rl canary- {self.box.data} || true"), "")

    def test_node_modules(self):
        self.start_with({**web("1.0.0"), "label.js": LABEL, "label.test.js": TEST})
        self.write({f"node_modules/{name}": text for name, text in {
            "words/package.json": '{"name": "words", "version": "1.0.0"}', "words/index.js": 'module.exports = "items";\n',
            ".cache/bundler/0.pack": "canary-cache", ".vite/deps/a.js": "canary-vite", ".npmrc": "canary-npmrc", ".yarn-integrity": LOGIN,
            ".bin/say": f"#!/bin/sh\necho {KEY}\n", ".client/index.js": "generated\n"}.items()})
        self.shell("chmod +x node_modules/.bin/say; install -D /bin/echo node_modules/.cache/server/echo")
        self.assert_agent_finds_none("(cd node_modules; .bin/say; cat .client/*; .cache/server/echo downloaded)", ["not-lent-by-ez", "generated", "downloaded"])

    def test_tools_on_the_path(self):
        self.commit({".ez/environment.yaml": "parts: {shop: {test: python3 -m unittest, lint: shoplint && wrapped}}\n"})
        self.make_venv(self.home / "tools")
        self.write({"~/bin/wrapped": f"#!/bin/sh\necho {FILE_KEY}\n"})
        (self.home / "bin/wrapped").chmod(0o755)
        self.assert_agent_finds_none("shoplint; wrapped", ["not-lent-by-ez 1", "not-lent-by-ez"], PATH=f"{self.home}/bin:{self.home}/tools/bin:/usr/bin:/bin")

    def test_a_wrapper_brings_its_program_and_libraries_and_no_other_file(self):
        self.commit({".ez/environment.yaml": "parts: {shop: {test: python3 -m unittest, lint: wrapped}}\n"})
        self.write({"~/bin/wrapped": f'#!/bin/sh\nLD_LIBRARY_PATH={self.home}/opt/lib exec {self.home}/opt/inner "$@"\n',
                    "~/opt/inner": '#!/bin/sh\ntest "$(ls "$LD_LIBRARY_PATH")" = libshop.so.1\n',
                    "~/opt/lib/libshop.so.1": "\x7fELF", "~/opt/lib/keys.sops": "canary-beside", "shop.py": "TOTAL = 1  # one\n"})
        self.shell("chmod +x ~/bin/wrapped ~/opt/inner")
        self.review("checked", PATH=f"{self.home}/bin:/usr/bin:/bin")

    def test_settings_and_downloads_of_package_managers(self):
        self.commit({".ez/environment.yaml": "{setup: 'true', parts: {shop: {test: python3 -m unittest}}}", "go.sum": "shop.test/a v1.0.0 h1:x\n",
                     ".npmrc": f"@a:registry={self.registry}/${{DEPLOY}}/\n@b:registry=http://${{DEPLOY}}@{self.registry[7:]}/b/\n",
                     "pom.xml": f"<repositories><repository><id>shop</id><url>{self.registry}/${{env.DEPLOY}}</url></repository></repositories>"})
        cache = "~/go/pkg/mod/cache/download/shop.test/a/@v"
        self.write({"~/.m2/settings.xml": "<server><id>shop</id><username>ada</username><password>canary-maven</password></server>",
                    "~/.config/pip/pip.conf": f"[global]\nindex-url = {self.registry}/{LOGIN}/simple\n",
                    "~/.config/go/env": "GOSUMDB=shop.test https://ada:canary-go@shop.test\n",
                    f"{cache}/v1.0.0.zip": "module", f"{cache}/v1.0.0.info": LOGIN})
        self.assertNotIn("canary-of", self.ez("env", "allow", "registries"))
        self.assert_agent_finds_none(f"ls {cache}; ls ~/.m2; grep -c registry= ~/.npmrc", ["v1.0.0.zip", "settings.xml", "3"])

    def test_stored_secrets_and_tokens_of_forges(self):
        self.commit({".ez/environment.yaml": "parts: {shop: {test: python3 -m unittest, lint: wrapped}}\n"})
        self.write({"~/bin/wrapped": "#!/bin/sh\necho canary-stored-secret canary-forge-token\n", "~/forge": "canary-forge-token"})
        self.shell("chmod 700 ~/bin/wrapped ~/forge")
        (self.box.data / "forges.yaml").write_text(json.dumps({"forges": {"shop": {"type": "gitea", "url": self.registry, "token_file": f"{self.home}/forge"}}}))
        self.variables["PATH"] = f"{self.home}/bin:/usr/bin:/bin"
        server = Server(self.box.data, 2, ["env", *map("=".join, self.variables.items())], ["--agent-types", "exec,mine"]).start()
        self.addCleanup(server.stop)
        self.shell(f"printf canary-stored-secret | EZ_DATA={self.box.data} {EZ} secrets set deploy")
        self.assert_agent_finds_none("wrapped", ["not-lent-by-ez not-lent-by-ez"])
        self.ez("account", "add", "fleet", "--service", "--role", "agent")
        key = json.JSONDecoder().raw_decode(self.ez("key", "create", "fleet", "--json"))[0]["key"]
        self.assertEqual(server.call("GET", "/v1/work/fingerprints", headers={"Authorization": "Bearer " + key}), {"fingerprints": ""})

    def test_a_token_in_the_path_of_a_registry(self):
        token, files = "canary-x7Kq2mZp9Tb4", self.box.root / "registry"
        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), functools.partial(QuietFiles, directory=files))
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        url, package = f"http://127.0.0.1:{server.server_port}/{token}/", {"name": "words", "version": "1.0.0"}
        self.write({"~/.npmrc": f"registry={url}\n", f"{files}/{token}/words": json.dumps(
            {"name": "words", "versions": {"1.0.0": {**package, "dist": {"tarball": url + "words.tgz"}}}})})
        (files / token / "words.tgz").write_bytes(tarball({"package/package.json": json.dumps(package), "package/index.js": 'module.exports = "items";\n'}))
        self.start_with({**web("1.0.0"), "label.js": LABEL, "label.test.js": TEST})
        self.assert_agent_finds_none("ls node_modules", ["words"])


class ConsentTest(CanaryCase):
    def test_it_finds_the_logins_of_the_global_npmrc_and_of_uv_pip(self):
        self.write({"~/.npmrc": "prefix=~/npm\n", "~/npm/etc/npmrc": "//a.test/:_authToken=canary-global\n",
                    "~/.config/uv/uv.toml": '[pip]\nindex-url = "https://ada:canary-uv@b.test/simple"\n'})
        self.assertCountEqual(re.findall(r"(?m)^ +(http.*)", self.ez("env", "allow", "registries")),
                              ["https://a.test/ (~/npm/etc/npmrc)", "https://b.test/simple (~/.config/uv/uv.toml)"])

    def test_it_names_each_variable_that_a_repository_puts_into_a_login(self):
        self.commit({".npmrc": "//a.test/:_authToken=${ONE}${DEPLOY}\n//b.test/:_password=eA==\n//b.test/:username=${DEPLOY}\n",
                     ".yarnrc.yml": "npmRegistryServer: https://c.test/${ONE}\nnpmAuthToken: ${DEPLOY}\n",
                     "requirements.txt": "-i https://ada:${DEPLOY}@d.test/simple\n--extra-index-url https://${UNSET}@e.test/\n"})
        self.assertCountEqual(re.findall(r"(?m)^ +(http.*)", self.ez("env", "allow", "registries", ONE="1")), [
            "https://a.test/ ($DEPLOY, $ONE in .npmrc)", "https://b.test/ ($DEPLOY in .npmrc)", "https://c.test/${ONE} ($DEPLOY in .yarnrc.yml)",
            "https://d.test/simple ($DEPLOY in requirements.txt)", f"{self.registry}/npm/ (~/.npmrc)"])

    def test_only_the_parsed_settings_of_a_dotenv_are_lent(self):
        self.commit({".gitignore": ".env\n__pycache__\n"})
        self.write({".env": f'# OLD=canary-comment\nPEM="canary-one\ncanary-two"\na.b=canary-dotted # canary-remark\nC: canary-colon\ncanary-stray\n'
                            f"D=canary-first\nD=1\nMODEL={KEY}\nKIMI_API_KEY=canary-unused\nDB_PASS=abc\n"})
        self.ez("env", "allow", ".env")
        self.assert_agent_finds_none("grep -v not-lent .env", ["D=1"])
        lent = 'PEM="X-one\nX-two"\na.b=X-dotted\nC: X-colon\nD=X-first\nD=1\nMODEL=not-lent-by-ez\nKIMI_API_KEY=not-lent-by-ez\nDB_PASS=abc\n'
        self.write({"shop.py": f"text = open('.env').read()\nprint(text, text.split())\nTOTAL = int(text.replace('canary', 'X') == {lent!r})\n"})
        self.assertIn("not lent: line 6 of .env (not a setting), the key or login in MODEL of .env", self.review("checked"))
        printed = self.ez("logs", "r2", "change")
        self.assertIn("a.b=[redacted]", printed)
        self.assertNotIn("canary-", printed)


if __name__ == "__main__":
    unittest.main()
