"""Packages as projects declare them, and secrets of a setup. All packages are files of the repository."""
import json
import subprocess
import time
import unittest
import zipfile

from environment_case import EnvironmentCase
from harness import ez

TOKEN = "token-of-the-private-registry"


def package(**more: object) -> str:
    return json.dumps({"name": "web", "version": "1.0.0", "dependencies": {"pad": "file:pad"}, **more})


def node_project(folder: str, **more: object) -> dict[str, str]:
    return {f"{folder}package.json": package(**more), f"{folder}pad/package.json": '{"name": "pad", "version": "1.0.0"}',
            f"{folder}pad/index.js": "", f"{folder}.npmrc": "offline=true\nupdate-notifier=false\n"}


def reads(command: str, **more: object) -> dict:
    return {"id": "a", "workspace": "read", "run": command, **more}


class DependenciesTest(EnvironmentCase):
    def test_folders_are_installed_and_what_is_passed_over_is_named(self) -> None:
        hooks = "git config --local core.hooksPath .hooks && touch $(git rev-parse --git-common-dir)/hooks/pre-commit"
        self.commit({**node_project("apps/my web/", scripts={"prepare": hooks}), "broken/package-lock.json": "{",
                     "examples/one/yarn.lock": "", "Pipfile.lock": "{}"})
        self.serve()
        logs = self.finished(reads("cd 'apps/my web'; node -e 'require(\"pad\")'; ! git config user.name Eve"))
        self.assertIn("could not be installed: broken/package-lock.json", logs)
        self.assertIn("examples/one/yarn.lock is not installed", logs)
        self.assertIn("Pipfile.lock is not installed", logs)
        self.assertNotIn(".hooks", (self.repository / ".git/config").read_text())
        self.assertFalse((self.repository / ".git/hooks/pre-commit").exists())

    def test_requirements_for_tests_are_installed_once(self) -> None:
        with zipfile.ZipFile(self.repository / "runner-1.0-py3-none-any.whl", "w") as wheel:
            wheel.writestr("runner.py", "")
            wheel.writestr("runner-1.0.dist-info/METADATA", "Metadata-Version: 2.1\nName: runner\nVersion: 1.0\n")
            wheel.writestr("runner-1.0.dist-info/WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n")
            wheel.writestr("runner-1.0.dist-info/RECORD", "")
        self.commit({"requirements/test.txt": "--no-index\n./runner-1.0-py3-none-any.whl\n", "shop.py": "A = 1\n"})
        self.serve()
        logs = self.finished({"id": "a", "workspace": "write", "run": "echo A = 2 > shop.py", "verify": "python -m runner"})
        self.assertEqual(logs.count("the environment is ready"), 1, logs)
        self.assertNotIn("is not installed", logs)

    def test_asking_git_for_a_version_reads_no_sources(self) -> None:
        self.commit({"shop.py": "A = 1\n"})
        self.serve()
        logs = self.finished(reads("true"), environment={"setup": "git describe --always --dirty; git status --porcelain"})
        self.assertNotRegex(logs, "the setup read .*shop.py")

    def test_a_secret_of_the_setup_stays_nowhere(self) -> None:
        self.commit({".gitignore": "deps/\n", ".npmrc": "\n"})
        self.serve()
        self.server.call("POST", "/v1/secrets/npm-token", {"value": TOKEN})
        setup = ('echo "$NPM_TOKEN"; cat .npmrc; mkdir deps; printf %s "$NPM_TOKEN" | wc -c > deps/length\n'
                 'echo "token=$NPM_TOKEN" | tee .npmrc ~/.npmrc > deps/copy; ln -s "$NPM_TOKEN" deps/link')
        logs = self.finished(reads(f'test -z "$NPM_TOKEN"; test $(cat deps/length) = {len(TOKEN)}; cat ~/.npmrc'),
                             environment={"setup": setup, "secrets": ["npm-token"]})
        self.assertIn("token=[redacted]", logs)
        self.assertNotIn(TOKEN, logs)
        self.assertEqual(subprocess.run(["grep", "-rlF", TOKEN, self.box.data], capture_output=True, text=True).stdout, "")
        self.assertEqual(list((self.box.data / "environments").rglob("link")), [])

    def test_a_missing_secret_and_one_that_the_repository_names_are_refused(self) -> None:
        self.commit({".ez/environment.yaml": "setup: 'true'\nsecrets: [npm-token]\n"})
        self.serve()
        self.finished(reads("true"), state="failed")
        self.assertIn("a repository cannot ask for secrets", json.dumps(self.view))
        self.finished(reads("true"), environment={"setup": "true", "secrets": ["npm-token"]}, state="failed")
        self.assertIn("SECRET_NOT_FOUND", json.dumps(self.view))

    def test_a_service_without_ready_is_stopped_at_once(self) -> None:
        self.serve()
        began = time.monotonic()
        self.finished(reads("true"), environment={"services": {"idle": {"run": "sleep 1000"}}})
        self.assertLess(time.monotonic() - began, 50)

    def test_following_says_what_is_installed(self) -> None:
        file = self.box.root / "w.json"
        file.write_text(self.workflow(reads("true"), environment={"setup": "echo fetching left-pad; sleep 9"}))
        said = ez("run", str(file), "--follow", data=self.box.data).stdout
        self.assertRegex(said, r"(?s)a: installing: echo fetching.*a: installing … fetching left-pad")


if __name__ == "__main__":
    unittest.main()
