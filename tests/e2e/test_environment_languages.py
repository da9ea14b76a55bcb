"""Small projects with public packages: a setup, then an agent and its check without a network.

They need the registries, so they are left for `make soak`.
"""
import os
import shutil
import subprocess
import unittest

from environment_case import EnvironmentCase

POM = """<project><modelVersion>4.0.0</modelVersion>
<groupId>shop</groupId><artifactId>app</artifactId><version>1</version>
<properties><maven.compiler.source>8</maven.compiler.source><maven.compiler.target>8</maven.compiler.target></properties>
<dependencies><dependency>
<groupId>junit</groupId><artifactId>junit</artifactId><version>4.13.2</version>
</dependency></dependencies></project>
"""


class LanguagesTest(EnvironmentCase):
    def mended(self, files: dict[str, str], check: str, lock: str = "true", *options: str, setups: int = 1,
               **task: str) -> str:
        """The first file says 41, where the check wants 42. Where it is the check itself, it cannot be protected."""
        self.variables = {"EZ_INTERNAL_HOSTS": "npm,pypi,crates,maven,debian"}  # a mirror may answer for them
        self.commit(files)
        subprocess.run(lock, shell=True, cwd=self.repository, check=True, capture_output=True)
        self.commit({".gitignore": "deps/\napp\nbuild/\n"})
        offline = 'test -z "$HTTPS_PROXY"; test "$(grep -c : /proc/net/dev)" = 1'
        self.agent_type(f"{offline}; if {check}; then exit 1; fi; sed -i s/41/42/ {next(iter(files))}")
        self.serve("--agent-types", "exec,mine", *options)
        logs = self.finished({"id": "a", "agent": {"type": "mine"}, "prompt": "Mend it", "verify": f"{offline}; {check}",
                              **task}, patience=900)
        self.assertIn(logs.count("the environment is ready"), range(1, setups + 1), logs)
        self.assertIn("1 changed files committed", logs)
        return logs

    def test_javascript(self) -> None:
        self.mended({"test.js": "require('assert').equal(require('ms')('42ms'), 41)\n",
                     "package.json": '{"dependencies": {"ms": "2.1.3"}}'},
                    "node test.js", "npm install --package-lock-only --no-audit", protect="none")

    def test_python(self) -> None:
        self.mended({"check.py": "import six\nassert six.byte2int(b'*') == 41\n", "requirements.txt": "six==1.17.0\n"},
                    "python check.py", protect="none")

    def test_rust(self) -> None:
        tools = subprocess.check_output(["rustc", "--print", "sysroot"], text=True).strip()
        logs = self.mended({"src/main.rs": 'fn main() { assert_eq!(itoa::Buffer::new().format(42), "41"); }\n',
                            "Cargo.toml": '[package]\nname = "app"\nversion = "1.0.0"\n[dependencies]\nitoa = "1"\n'},
                           "cargo run", "cargo generate-lockfile", "--show", tools, setups=2)
        self.assertEqual(logs.count("Compiling itoa"), logs.count("the environment is ready"), logs)

    def test_a_protected_check_of_go_begins_with_a_filled_build_cache(self) -> None:
        self.mended({"app.go": "package app\n\nconst Sum = 41\n", "go.mod": "module app\n\ngo 1.20\n",
                     "app_test.go": 'package app\n\nimport "testing"\n\nfunc TestSum(t *testing.T) {\n\tif Sum != 42 {\n\t\tt.Fail()\n\t}\n}\n'},
                    "test -d ~/.cache/go-build && go test ./...")

    def test_java(self) -> None:
        test = "public class AppTest { @org.junit.Test public void sum() { org.junit.Assert.assertEquals(42, 41); } }\n"
        self.mended({"src/test/java/AppTest.java": test, "pom.xml": POM}, "mvn -B -q test", protect="none")

    @unittest.skipUnless(shutil.which("gradle"), "Gradle is not installed")
    def test_gradle(self) -> None:
        test = "public class AppTest { @org.junit.Test public void sum() { org.junit.Assert.assertEquals(42, 41); } }\n"
        build = "plugins { id 'java' }\nrepositories { mavenCentral() }\ndependencies { testImplementation 'junit:junit:4.13.2' }\n"
        tools = os.path.dirname(os.path.dirname(os.path.realpath(shutil.which("gradle"))))
        self.mended({"src/test/java/AppTest.java": test, "build.gradle": build}, "gradle --offline --no-daemon test", "true",
                    "--show", tools, protect="none")

    def test_cpp(self) -> None:
        address = subprocess.check_output(["apt-get", "download", "--print-uris", "picojson-dev"], text=True).split("'")[1]
        environment = f"setup: curl -fsSL {address} -o /tmp/a.deb; dpkg -x /tmp/a.deb deps; make\nnetwork: [debian]\n"
        self.mended({"main.cc": "#include <picojson.h>\n"
                                'int main() { picojson::value v; picojson::parse(v, "42"); return v.get<double>() != 41; }\n',
                     "Makefile": "app: main.cc\n\tg++ -Ideps/usr/include main.cc -o app\n",
                     ".ez/environment.yaml": environment}, "make && ./app", setups=2)


if __name__ == "__main__":
    unittest.main()
