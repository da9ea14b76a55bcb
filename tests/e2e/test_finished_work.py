"""Checks use a person's build folders, caches and programs, and none of these makes a wrong tree pass."""
import glob
import hashlib
import json
import re
import subprocess
import sys
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from conda import CACHE
from fronts import program
from harness import git, wait_until
from real_registries import PASSWORD, Nginx, installed, python_tools, tarball, wheel, zipped
from test_lent_secrets import KEY, CanaryCase
from test_review_examples import ExamplesCase, says, tries

# Fails if a sandbox can read a canary.
NO_CANARY = "test -z \"$(grep -rasl 'canar[y]-' . ~ /ez/built {})\""


def steps(command):
    return {".ez/environment.yaml": json.dumps({"parts": {"shop": {"test": command}}})}


class FinishedCase(CanaryCase):
    def use(self, folder):
        self.variables["PATH"] = f"{folder}:{self.variables['PATH']}"

    def start(self, command, files):
        self.start_with({".gitignore": "/build\n/target\n.tox\n.venv\n__pycache__\n*.egg-info\nCargo.lock\n", **files,
                         **steps(f"{NO_CANARY.format(self.home)} && {command}")})

    def log(self, run="r1"):
        return self.ez("logs", run, "change")

    def assert_no_stale_output_passes(self, command, wrong):
        """Neither those of a good checkout for a wrong branch, nor those of a wrong checkout for its base."""
        git(self.repository, "checkout", "-qb", "wrong")
        self.commit(wrong)
        self.shell(f"! ({command})")
        self.review("failed", 1)
        git(self.repository, "checkout", "-q", "main")
        self.shell(command)
        self.assertIn("Failed: ", self.ez("review", "wrong", "--no-review", status=1))


class CmakeTest(FinishedCase):
    BUILD = "cd build && cmake .. && make && ctest"
    RULES = ('cmake_minimum_required(VERSION 3.16)\nproject(shop C)\noption(CHEAP "" OFF)\nenable_testing()\nadd_executable(shop main.c total.c)\n'
             "add_test(total shop)\nif(CHEAP)\nadd_test(cheap false)\nendif()\n")

    def setUp(self):
        super().setUp()
        program("cmake")
        self.start("mkdir build && " + self.BUILD, {"CMakeLists.txt": self.RULES, "total.c": "int total(void) { return 1; }\n",
                                                    "main.c": "int total(void);\nint main(void) { return total() != 1; }\n"})
        self.shell("mkdir build && " + self.BUILD)

    def test_only_what_changed_is_compiled(self):
        self.shell("echo A:STRING=canary-option >> build/CMakeCache.txt; echo canary-output >> build/Testing/Temporary/LastTest.log")
        self.write({"total.c": "int total(void) { return 2 - 1; }\n", "~/.cache/ccache/ccache.conf": "# canary-ccache"})
        self.review("checked")
        self.assertIn("total.c.o", self.log())
        self.assertNotIn("main.c.o", self.log())
        self.assertIn("total.c.o", self.shell(self.BUILD))

    def test_no_stale_object_passes(self):
        self.assert_no_stale_output_passes(self.BUILD, {"total.c": "int total(void) { return 2; }\n"})
        self.shell("sed -i s/1/3/ total.c; touch -d 2020-01-01 total.c")
        self.review("failed", 1)

    def test_a_cached_option_does_not_hide_a_new_default(self):
        self.write({"CMakeLists.txt": self.RULES.replace("OFF", "ON")})
        self.shell(self.BUILD)
        self.review("failed", 1)

    def test_a_header_that_is_configured_again_keeps_its_objects(self):
        self.commit({"CMakeLists.txt": self.RULES + "configure_file(one.in one.h)\n", "one.in": "#define ONE 1\n",
                     "total.c": '#include "build/one.h"\nint total(void) { return ONE; }\n'})
        self.shell(f"({self.BUILD}); echo >> main.c")
        self.review("checked")
        self.assertNotIn("total.c.o", self.log())
        self.write({"one.in": "#define ONE 2\n"})
        self.review("failed", 1)

    def test_a_header_that_is_no_longer_generated_is_missed(self):
        self.commit({"CMakeLists.txt": self.RULES + "execute_process(COMMAND sh ../make.sh)\n", "make.sh": "touch one.h\n",
                     "total.c": '#include "build/one.h"\nint total(void) { return 1; }\n'})
        self.shell(f"({self.BUILD}); echo true > make.sh; {self.BUILD}")
        self.review("failed", 1)

    def test_the_output_of_a_custom_command_serves_until_its_input_changes(self):
        rule = "add_custom_command(OUTPUT one.h COMMAND sh ../make.sh DEPENDS make.sh)\ntarget_sources(shop PRIVATE one.h)\n"
        self.commit({"CMakeLists.txt": self.RULES + rule, "make.sh": "echo > one.h\n", "total.c": '#include "build/one.h"\nint total(void) { return 1; }\n'})
        self.shell(f"({self.BUILD}); echo >> main.c")
        self.review("checked")
        self.assertNotIn("Generating one.h", self.log())
        self.shell(f"echo true > make.sh; {self.BUILD}")
        self.review("failed", 1)
        self.commit({"make.sh": "echo | tee one.h > undeclared.h\n", "total.c": '#include "build/undeclared.h"\nint total(void) { return 1; }\n'})
        self.shell(f"({self.BUILD}); echo >> main.c")
        self.review("checked")

    def test_a_link_to_another_old_file_is_compiled(self):
        self.shell("mv total.c a.c; sed s/1/2/ a.c > b.c; ln -s a.c total.c; touch a.c")
        self.commit({})
        self.shell(f"({self.BUILD}); ln -sf b.c total.c; {self.BUILD}")
        self.review("failed", 1)

    def test_no_object_is_used_where_the_path_of_the_checkout_is_taken(self):
        self.commit(steps("find /ez/built -name '*.o' | grep . && exit 1; mkdir build && " + self.BUILD))
        self.shell("echo >> total.c; mkdir build/cache")
        self.review("checked", CCACHE_DIR=f"{self.repository}/build/cache")

    def test_a_folder_with_a_key_is_not_used(self):
        self.write({"build/config.h": f'#define KEY "{KEY}"\n', "total.c": "int total(void) { return 2 - 1; }\n"})
        self.review("checked")
        self.assertIn("main.c.o", self.log())


class CargoTest(FinishedCase):
    SOURCE = "pub fn total() -> i32 {\n    words::ONE\n}\n"

    def test_nothing_is_fetched_or_compiled_again(self):
        self.use(Path(program("cargo")).parent)
        self.variables["RUSTUP_HOME"] = str(Path.home() / ".rustup")
        registry = Nginx(self, self.box.root / "nginx")
        crate = tarball({"words-1.0.0/Cargo.toml": '[package]\nname = "words"\nversion = "1.0.0"\n', "words-1.0.0/src/lib.rs": "pub const ONE: i32 = 1;\n"})
        registry.put("index/config.json", json.dumps({"dl": f"http://{registry.host}/files", "auth-required": True}).encode())
        registry.put("files/words/1.0.0/download", crate)
        registry.put("index/wo/rd/words", json.dumps({"name": "words", "vers": "1.0.0", "deps": [], "features": {}, "cksum": hashlib.sha256(crate).hexdigest()}).encode())
        self.write({"~/.cargo/config.toml": f'[registries.shop]\nindex = "sparse+http://{registry.host}/index/"\ncredential-provider = "cargo:token"\n',
                    "~/.cargo/credentials.toml": f'[registries.shop]\ntoken = "{registry.login}"\n# canary-cargo\n'})
        self.start("cargo test", {"src/lib.rs": self.SOURCE, "tests/total.rs": "#[test]\nfn total() {\n    assert_eq!(shop::total(), 1);\n}\n",
                                  "Cargo.toml": '[package]\nname = "shop"\nversion = "1.0.0"\nedition = "2021"\n[lib]\ndoctest = false\ntest = false\n'
                                                '[dependencies]\nwords = { version = "1", registry = "shop" }\n'})
        self.write({"src/lib.rs": self.SOURCE + "// two\n"})
        self.shell("cargo test; echo canary-target | tee target/debug/notes ~/.cargo/registry/notes")
        self.review("checked")
        self.assertNotIn("Compiling", self.log())
        self.assert_no_stale_output_passes("cargo test", {"src/lib.rs": self.SOURCE.replace("ONE", "ONE + 1")})
        self.commit({"src/lib.rs": self.SOURCE + 'pub static KEY: Option<&str> = option_env!("DEEPSEEK_API_KEY");\n'})
        self.shell("cargo test")
        self.assert_agent_finds_none("cargo test 2>&1 | grep -o 'Compiling [a-z]*'", ["Compiling shop"])


class GoTest(FinishedCase):
    def test_nothing_is_compiled_again_and_no_test_result_is_reused(self):
        self.use(Path(program("go")).parent)
        cache = CACHE / "go-build"
        self.variables["GOCACHE"] = str(cache)
        files = self.box.root / "proxy/shop.test/words/@v"
        files.mkdir(parents=True)
        (files / "v1.0.0.zip").write_bytes(zipped({"shop.test/words@v1.0.0/words.go": "package words\nconst One = 1\n"}))
        (files / "v1.0.0.info").write_text('{"Version": "v1.0.0"}')
        (files / "v1.0.0.mod").write_text("module shop.test/words\n")
        self.start('test ! -e "$GOCACHE/notes" && go test -x ./...', {
            "go.mod": "module shop\n\ngo 1.19\n\nrequire shop.test/words v1.0.0\n", "total.sh": "true\n",
            "shop.go": 'package shop\n\nimport "shop.test/words"\n\nconst Total = words.One\n',
            "shop_test.go": 'package shop\n\nimport (\n\t"os/exec"\n\t"testing"\n)\n\nfunc TestTotal(t *testing.T) {\n'
                            '\tif exec.Command("/bin/sh", "total.sh").Run() != nil {\n\t\tt.Fail()\n\t}\n}\n'})
        self.shell(f"export GOPROXY=file://{self.box.root}/proxy GONOSUMDB=shop.test; go mod tidy -modcacherw; go mod download")
        self.commit({})
        self.shell("echo '// two' >> shop.go; go test ./...; go test -json ./...")
        self.write({"~/go/pkg/mod/cache/vcs/0/config": "canary-remote", f"{cache}/notes": "canary-cache"})
        self.review("checked")
        self.assertIn("/link ", self.log())
        self.assertNotIn("/compile ", self.log())
        self.write({"total.sh": "false\n"})
        self.assertIn("(cached)", self.shell("go test ./..."))
        self.review("failed", 1)
        self.assertEqual(self.asked, [])


class MavenTest(FinishedCase):
    def test_the_local_repository_serves_without_the_installed_project(self):
        source = "public class Shop { static int total() { return 1; } }\n"
        self.start("mvn -B verify", {
            "src/main/java/Shop.java": source,
            "src/test/java/ShopTest.java": "public class ShopTest { @org.junit.Test public void total() { org.junit.Assert.assertEquals(1, Shop.total()); } }\n",
            "pom.xml": "<project><modelVersion>4.0.0</modelVersion><groupId>test.shop</groupId><artifactId>shop</artifactId><version>1</version><properties>"
                       "<maven.compiler.source>8</maven.compiler.source><maven.compiler.target>8</maven.compiler.target></properties><dependencies><dependency>"
                       "<groupId>junit</groupId><artifactId>junit</artifactId><version>4.13.2</version></dependency></dependencies></project>"})
        self.write({"src/main/java/Shop.java": source + "// two\n"})
        self.shell("sed -i 's/<version>1</<version>2</' pom.xml")
        built = subprocess.run([program("mvn"), "-B", "-q", f"-Dmaven.repo.local={CACHE}/maven-shop", "verify"], cwd=self.repository, check=False, capture_output=True, text=True)
        self.assertEqual(built.returncode, 0, built.stdout + built.stderr)
        self.shell(f"mkdir ~/.m2; cp -r {CACHE}/maven-shop ~/.m2/repository")
        self.write({"~/.m2/repository/test/shop/shop/maven-metadata-local.xml": "<metadata><version>1</version></metadata>",
                    "~/.m2/repository/test/shop/shop/1/shop-1.jar": "canary-installed", "~/.m2/settings-security.xml": "canary-master"})
        self.review("checked")
        self.assertEqual((self.log().count("BUILD SUCCESS"), self.asked), (1, []))
        self.write({"src/main/java/Shop.java": source.replace("1", "2")})
        self.review("failed", 1)
        self.assertEqual(self.asked, [])  # the base differs only in the project's version


class InstalledArtifactsTest(FinishedCase):
    def test_a_removed_module_is_hidden_and_a_sibling_library_is_an_input(self):
        def pom(name, more=""):
            return f"<project><groupId>shop</groupId><artifactId>{name}</artifactId>{more}</project>"

        def install(name, text):
            self.write({f"~/.m2/repository/shop/{name}/maven-metadata-local.xml": "<version>1</version>", f"~/.m2/repository/shop/{name}/1/a.jar": text})

        self.use(Path(program("mvn")).parent)
        needs = "<dependencies><dependency><groupId>shop</groupId><artifactId>words</artifactId></dependency></dependencies>"
        self.start("grep good ~/.m2/repository/shop/words/1/a.jar", {"pom.xml": pom("all", needs + "<module>core</module>"), "core/pom.xml": pom("core")})
        install("core", "canary-installed")
        install("words", "good")
        self.write({"pom.xml": pom("all", needs)})
        self.shell("rm -r core; mkdir -p target/surefire-reports; touch -d tomorrow target/surefire-reports/a.txt")
        self.review("checked")
        install("words", "good again")
        self.review("checked")
        self.assertIn("it differs in the environment", self.log("r2"))


class PythonToolsTest(FinishedCase):
    TEST = "import unittest, shop\nclass T(unittest.TestCase):\n    def test_total(self):\n        self.assertEqual(shop.TOTAL, 1)\n"

    def tox_tools(self):
        return installed(f"tox-4-flit-{sys.implementation.cache_tag}", [sys.executable, "-m", "venv", "."], ["bin/pip", "install", "tox>=4,<5"],
                         ["bin/pip", "download", "-d", "wheels", "flit_core<4"])

    def test_tox_tests_the_checked_tree_in_its_own_environment(self):
        tools = self.tox_tools()
        self.use(tools / "bin")
        self.start("tox -e py", {"src/shop.py": "TOTAL = 1\n", "test_shop.py": self.TEST, "tox.ini": "[testenv]\ncommands = python -m unittest\n",
                                 "pyproject.toml": '[build-system]\nrequires = ["flit_core"]\nbuild-backend = "flit_core.buildapi"\n'
                                                   '[project]\nname = "shop"\nversion = "1"\ndescription = "A shop"\n'})
        self.shell(f"PIP_NO_INDEX=1 PIP_FIND_LINKS={tools}/wheels tox -e py; echo canary-tox | tee -a .tox/py/log/a.log .tox/py/bin/activate")
        self.write({"src/shop.py": "TOTAL = 2\n"})
        self.assertIn("test_total fails", self.review("failed", 1))
        self.assertEqual(self.asked, [])

    def test_the_tox_line_of_ci_runs_in_the_environments_that_the_person_has(self):
        self.use(self.tox_tools() / "bin")
        settings = "[tox]\nenvlist = unit-{a,b,c}\n[testenv]\nskip_install = true\ncommands = python -m unittest\n"
        self.start_with({".gitignore": ".tox\n__pycache__\n", "shop.py": "TOTAL = 1\n", "test_shop.py": self.TEST, "tox.ini": settings,
                         ".github/workflows/ci.yml": "{on: push, jobs: {a: {steps: [{run: tox}]}}}"})
        self.shell("tox -e unit-a,unit-c")
        self.write({"shop.py": "TOTAL = 1  # one\n"})
        self.assertRegex(self.review("partly_checked"), "unit-a .* and .*unit-c .* pass, but `tox -e unit-b` did not run")
        self.shell("tox -e unit-b")
        self.assertIn("`tox` passes", self.review("checked"))
        self.write({"tox.ini": settings + "deps = six\n"})
        self.assertIn("(a guess)", self.review("partly_checked"))

    def test_uv_finds_a_package_in_its_cache(self):
        self.use(python_tools())
        registry = Nginx(self, self.box.root / "nginx")
        registry.put("words-1.0-py3-none-any.whl", wheel("words", "1.0", "ONE = 1\n"))
        command = f"uv run --no-project --with http://{registry.host}/words-1.0-py3-none-any.whl python -m unittest"
        self.start(command, {"shop.py": "from words import ONE as TOTAL\n", "test_shop.py": self.TEST})
        self.write({"~/.netrc": f"machine 127.0.0.1 login ada password {PASSWORD}\n", "~/.cache/uv/git-v0/db/config": "canary-uv"})
        self.shell(f"uv venv; {command}; echo '# two' >> shop.py")
        self.review("checked")


class ReviewerTest(FinishedCase):
    hire = ExamplesCase.hire

    def test_its_examples_get_no_cache_of_a_compiler(self):
        entry = self.home / ".cache/ccache/0/entry"
        self.commit({"shop.c": "", **steps(f"test -e {entry} && python3 -m unittest")})
        self.write({"shop.c": "int a(void) { return 1; }\n", str(entry): "canary-object"})
        self.hire(critic=tries(f"@example the cache\ncat {entry} || echo absent-$((6 * 7)); false\n", setup="") + says())
        self.assertIn(" passes", self.ez("review", "--reviewer", "critic", "--fail-on", "fault"))
        self.assertIn("absent-42", self.log())


class OwnChangeTest(FinishedCase):
    def setUp(self):
        super().setUp()
        self.commit({".gitignore": "__pycache__\nrates.py\ndist\n.token\n"})

    def test_a_program_that_no_step_names_is_only_for_the_own_change(self):
        self.write({"~/bin/total": f"#!/bin/sh\necho {KEY}\n"})
        (self.home / "bin/total").chmod(0o755)
        self.use(self.home / "bin")
        self.assert_agent_finds_none("command -v total || echo none", ["none"])
        self.write({"shop.py": "import os\nTOTAL = int(os.popen('total').read() == 'not-lent-by-ez\\n')\n"})
        self.review("checked")
        git(self.repository, "commit", "-qam", "Ask a program\n\nEz-Run: r1")
        self.review("failed", 1)

    def test_ignored_files_and_variables_are_lent_after_one_consent(self):
        self.commit({"shop.py": "import os, rates\nassert rates.KEY == 'not-lent-by-ez' and not os.path.exists('.token')\n"
                                "assert 'canary-' not in str(os.environ), 'DEEPSEEK_API_KEY'\nTOTAL = rates.ONE * int(os.environ['SHOP_FACTOR'])\n"})
        self.variables["SHOP_FACTOR"] = "1"
        self.write({"rates.py": f"ONE = 1\nKEY = '{KEY}'\n", ".token": "canary-hidden", "notes.py": ""})
        self.assertRegex(self.review("not_checked", 3), r"without your \$SHOP_FACTOR.* rates.py; `ez env allow extras`")
        self.ez("env", "allow", "extras")
        self.assertIn("which a fresh clone lacks", self.review("partly_checked"))
        self.review("not_checked", 3, SHOP_FACTOR="none")
        self.shell("git add notes.py; git commit -qm Notes -m 'Ez-Run: r1'")
        self.assertNotIn("extras", self.review("not_checked", 3))

    def test_passwords_of_lent_files_are_masked_and_other_authors_get_none(self):
        self.ez("env", "allow", "extras")
        self.commit({"shop.py": "import rates\nprint('lent:', rates.DB, open('dist/a.yml').read())\nTOTAL = 1\n"})
        self.write({"rates.py": "DB = {'PASSWORD': 'canary-one', 'url': 'pg://a:canary-two@b'}\n", "dist/a.yml": "db:\n  secret: canary-three\n", "notes.py": ""})
        self.shell("git checkout -qb notes; git add notes.py; git -c user.email=ada@work.example commit -qm Notes")
        self.review("partly_checked")
        self.assertIn("lent: {", self.log())
        self.assertNotIn("canary-", self.log())
        self.shell("git commit -q --amend --no-edit --author 'Bob <bob@example.org>'")
        self.review("not_checked", 3)

    def test_a_branch_that_looks_like_a_snapshot_gets_no_programs(self):
        self.write({"~/bin/total": "#!/bin/sh\n", "shop.py": "import os\nTOTAL = 1 + os.system('total')\n"})
        (self.home / "bin/total").chmod(0o755)
        self.use(self.home / "bin")
        snapshot = re.search(r"checkout of (\w+)", self.review("checked"))[1]
        self.shell(f"git checkout shop.py; git branch other {snapshot}")
        self.assertIn("Failed: ", self.ez("review", "other", "--no-review", status=1))

    def test_a_coverage_report_may_name_the_path_of_the_checkout(self):
        report = f'test "$(pwd -P)" = {self.repository} && printf "SF:%s/tax.py\\nDA:1,1\\nDA:2,0\\n" "$(pwd -P)" > lcov.info'
        self.commit({"shop.c": "", **steps(report + " && python3 -m unittest")})
        self.write({"tax.py": "def tax():\n    return 2\n", "~/.cache/ccache/0/stats": ""})
        self.review("checked")
        self.assertEqual(json.loads(self.ez("show", "r1", "--json"))["tasks"][-1]["evidence"]["coverage"]["gaps"], ["tax.py:2"])

    def test_a_new_source_that_git_ignores_is_a_fault(self):
        self.ez("env", "allow", "extras")
        self.write({"rates.py": "ONE = 1\n", "shop.py": "from rates import ONE as TOTAL\n"})
        self.shell("python3 -m unittest")
        self.review("failed", 1)

    def test_a_stale_dist_hides_no_fault(self):
        self.ez("env", "allow", "extras")
        command = "test -d dist || { mkdir dist; cp *.py dist; }; cd dist; python3 -m unittest"
        self.commit(steps(command))
        self.shell(f"({command}); echo TOTAL = 2 > shop.py; {command}")
        self.review("failed", 1)

    def test_an_exported_variable_skips_no_test(self):
        self.ez("env", "allow", "extras")
        self.commit({"test_shop.py": "import os, unittest, shop\n@unittest.skipIf(os.getenv('QUICK'), '')\nclass T(unittest.TestCase):\n"
                                     "    def test_total(self):\n        self.assertEqual(shop.TOTAL, 1)\n    def test_old(self):\n        self.fail()\n"})
        self.write({"shop.py": "TOTAL = 2\n"})
        self.review("failed", 1, QUICK="1")

    def test_a_file_that_is_edited_during_the_run_stays_as_it_was(self):
        # A sandbox sees the checkout's branches, and ccache puts its tree at the checkout's path.
        wait = f'test "$(pwd -P)" = {self.repository} && touch /tmp/started && until git rev-parse -q --verify edited; do sleep 0.1; done'
        self.commit({"shop.c": "", **steps(wait + " && python3 -m unittest")})
        self.write({"shop.py": "TOTAL = 2\n", "~/.cache/ccache/0/stats": ""})
        with ThreadPoolExecutor() as pool:
            verdict = pool.submit(self.review, "failed", 1)
            wait_until(lambda: verdict.done() or glob.glob(f"{self.box.data}/workspaces/*/tmp/started"), "the check", 100)
            self.shell("git checkout shop.py; git branch edited")
            self.assertIn("2 != 1", verdict.result())


if __name__ == "__main__":
    unittest.main()
