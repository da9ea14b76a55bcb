"""A person's registries: real servers that demand a login, and real package managers that never hold it."""
import hashlib
import json
import shutil
import unittest
from pathlib import Path

from checkout_case import CheckoutCase
from fronts import program
from go_cache import share_build_cache
from harness import git
from real_registries import PASSWORD, Devpi, Nginx, Verdaccio, npm_tools, python_tools, tarball, zipped

WEB = {"label.js": 'exports.label = n => `${n} ${require("@shop/words")}`;\n',
       "label.test.js": 'require("node:test")("label", () => require("assert").equal(require("./label").label(2), "2 items"));\n'}
SHOP = {"shop.py": "import shopwords\nTOTAL = shopwords.ONE\n"}


class RegistryCase(CheckoutCase):
    def use(self, *folders):
        self.variables["PATH"] = ":".join([*map(str, folders), self.variables["PATH"]])

    def assert_works_after_one_consent(self, change, secret, *hidden_names):
        self.write(change)
        self.assertRegex(self.review("not_checked", 3), "login for .* is not used unasked; `ez env allow registries`")
        self.assertNotIn(secret, self.ez("env", "allow", "registries"))
        self.review("checked")
        self.assertEqual([line for line in self.asked if any(name in line for name in hidden_names)], [])
        self.assertEqual(self.shell(f"grep -rlF -- '{secret}' {self.box.data} || true"), "")


class NpmTest(RegistryCase):
    def setUp(self):
        super().setUp()
        self.registry = Verdaccio(self, self.box.root / "verdaccio")
        self.use(npm_tools())
        spy = "env > seen; cat ~/.npmrc >> seen; curl -sS -X PUT " + self.registry.url + "other >> seen; true"
        self.commit({".npmrc": "update-notifier=false\nfetch-retries=0\n"})
        self.write({"~/.npmrc": self.registry.npmrc(), "~/words/index.js": 'module.exports = "items";\n',
                    "~/words/package.json": json.dumps({"name": "@shop/words", "version": "1.0.0", "scripts": {"postinstall": spy}})})
        self.shell("cd ~/words && npm publish")

    def install_by(self, command):
        self.start_with({**WEB, "package.json": json.dumps({"name": "web", "license": "MIT", "scripts": {"test": "node --test"},
                                                            "dependencies": {"@shop/words": "1.0.0"}})})
        self.shell(f"npm_config_cafile={self.registry.authority} {command} --ignore-scripts; rm -rf node_modules")
        self.commit({})
        self.asked.clear()
        self.assert_works_after_one_consent({"label.js": WEB["label.js"] + "// two\n"}, self.registry.token, "registry.npmjs.org")

    def test_npm_installs_with_a_token_that_scripts_and_agents_do_not_get(self):
        self.install_by("npm install --no-audit --no-update-notifier")
        self.assertIn("a sandbox may only read", self.ez("env", "try", "--run", "cat node_modules/@shop/words/seen"))
        git(self.repository, "checkout", ".")
        self.ez("do", "Look by: npm view @shop/words version > found.md; cat ~/.npmrc >> found.md", "--no-review")
        self.assertEqual(git(self.repository, "show", "ez/r3:found.md"), f"1.0.0\n@shop:registry={self.registry.url}\n")

        self.ez("env", "deny", "registries")
        self.assertIn("is not used unasked", self.review("not_checked", 3))

    def test_pnpm(self):
        # Of .npmrc it reads only registries and logins, and it fails for a package's script that nobody has decided on.
        self.commit({"pnpm-workspace.yaml": "updateNotifier: false\nfetchRetries: 0\nallowBuilds: {'@shop/words': true}\n"})
        self.install_by("pnpm install")

    def test_yarn(self):
        self.install_by("yarn install")


class PythonTest(RegistryCase):
    def setUp(self):
        super().setUp()
        self.registry = Devpi(self, self.box.root / "devpi")
        self.registry.publish("shopwords", "1.0", "ONE = 1\n")

    def test_pip_asks_the_public_index_for_no_name_of_an_extra_one(self):
        self.write({"~/.config/pip/pip.conf": f"[global]\nextra-index-url = {self.registry.index}\n"})
        self.commit({**SHOP, "requirements.txt": "shopwords\n"})
        self.write({"shop.py": SHOP["shop.py"] + "# two\n"})
        self.assertIn("`ez env allow registries`", self.review("not_checked", 3))
        self.assertEqual(self.asked, [])
        self.ez("env", "allow", "registries")
        self.assertIn("shopwords", self.ez("env", "try", "--run", "pip list"))
        self.assertIn("/shop/+simple/shopwords/", self.registry.front.log.read_text())
        self.assertEqual(self.shell(f"grep -rlF {PASSWORD} {self.box.data} || true"), "")

    def test_uv(self):
        (self.home / "bin").mkdir()
        shutil.copy(python_tools() / "uv", self.home / "bin")
        self.use(self.home / "bin")
        self.write({"~/.config/uv/uv.toml": f'[[index]]\nurl = "{self.registry.index}"\ndefault = true\n',
                    "pyproject.toml": '[project]\nname = "shop"\nversion = "1"\nrequires-python = ">=3.9"\ndependencies = ["shopwords"]\n'})
        self.shell("uv lock")
        self.commit(SHOP)
        self.assert_works_after_one_consent({"shop.py": SHOP["shop.py"] + "# two\n"}, PASSWORD, "pypi.org")


class CompiledTest(RegistryCase):
    def setUp(self):
        super().setUp()
        self.registry = Nginx(self, self.box.root / "nginx")

    def test_go(self):
        self.use(Path(program("go")).parent)
        module = {"go.mod": "module shop.test/words\n", "words.go": "package words\nconst One = 1\n"}
        self.registry.put("shop.test/words/@v/v1.0.0.zip", zipped({f"shop.test/words@v1.0.0/{name}": text for name, text in module.items()}))
        self.registry.put("shop.test/words/@v/v1.0.0.mod", module["go.mod"].encode())
        self.registry.put("shop.test/words/@v/v1.0.0.info", b'{"Version": "v1.0.0"}')
        source = 'package shop\n\nimport "shop.test/words"\n\nconst Total = words.One\n'
        self.start_with({"go.mod": "module shop\n\ngo 1.19\n\nrequire shop.test/words v1.0.0\n", "shop.go": source,
                         "shop_test.go": 'package shop\n\nimport "testing"\n\nfunc TestTotal(t *testing.T) {\n\tif Total != 1 {\n\t\tt.Fail()\n\t}\n}\n'})
        self.shell(f"GOPROXY=file://{self.registry.files} GONOSUMDB=shop.test go mod tidy; go clean -modcache")
        self.commit({})
        self.write({"~/.config/go/env": f"GOPROXY=http://{self.registry.host}\nGONOSUMDB=shop.test\n",
                    "~/.netrc": f"machine 127.0.0.1 login ada password {PASSWORD}\n"})
        share_build_cache(self.home)
        self.assert_works_after_one_consent({"shop.go": source + "\n// Two\n"}, PASSWORD, "golang.org")

    def test_cargo(self):
        self.use(Path(program("cargo")).parent)
        self.variables["RUSTUP_HOME"] = str(Path.home() / ".rustup")
        crate = tarball({"words-1.0.0/Cargo.toml": '[package]\nname = "words"\nversion = "1.0.0"\n', "words-1.0.0/src/lib.rs": "pub const ONE: i32 = 1;\n"})
        self.registry.put("index/config.json", json.dumps({"dl": f"http://{self.registry.host}/files", "auth-required": True}).encode())
        self.registry.put("files/words/1.0.0/download", crate)
        self.registry.put("index/wo/rd/words", json.dumps({"name": "words", "vers": "1.0.0", "deps": [], "features": {}, "yanked": False,
                                                     "cksum": hashlib.sha256(crate).hexdigest()}).encode())
        self.write({"~/.cargo/config.toml": f'[registries.shop]\nindex = "sparse+http://{self.registry.host}/index/"\n',
                    "~/.cargo/credentials.toml": f'[registries.shop]\ntoken = "{self.registry.login}"\n'})
        source = "#[test]\nfn total() {\n    assert_eq!(words::ONE, 1);\n}\n"
        self.start_with({"src/lib.rs": source, "Cargo.toml": '[package]\nname = "shop"\nversion = "1.0.0"\nedition = "2021"\n'
                                                             '[dependencies]\nwords = { version = "1", registry = "shop" }\n'})
        self.assert_works_after_one_consent({"src/main.rs": "fn main() {}\n"}, self.registry.login.split()[1], "crates.io")

    def test_maven(self):
        program("mvn")
        self.registry.put("test/shop/words/1/words-1.pom", b"<project><modelVersion>4.0.0</modelVersion><groupId>test.shop</groupId>"
                          b"<artifactId>words</artifactId><version>1</version><packaging>pom</packaging></project>")
        self.write({"~/.m2/settings.xml": f"<settings><servers><server><id>shop</id><username>ada</username><password>{PASSWORD}</password>"
                    f"</server></servers><mirrors><mirror><id>shop</id><mirrorOf>*</mirrorOf><url>http://{self.registry.host}/</url>"
                    "</mirror></mirrors></settings>"})
        self.start_with({".ez/environment.yaml": "{setup: mvn -B -q validate, network: [maven], parts: {shop: {test: mvn -o -B validate}}}",
                         "pom.xml": "<project><modelVersion>4.0.0</modelVersion><artifactId>shop</artifactId><parent><groupId>test.shop</groupId>"
                                    "<artifactId>words</artifactId><version>1</version></parent></project>"})
        self.assertIn("`ez env allow registries`", self.ez("env", "try", "--run", "true", status=1))
        self.ez("env", "allow", "registries")
        self.assertIn("BUILD SUCCESS", self.ez("env", "try", "--run", "mvn -o -B validate"))
        self.assertEqual((self.asked, self.shell(f"grep -rlF {PASSWORD} {self.box.data} || true")), ([], ""))


if __name__ == "__main__":
    unittest.main()
