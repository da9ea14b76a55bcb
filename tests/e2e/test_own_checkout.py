"""What works in a person's checkout works in ez: their packages, programs and settings, and what their CI prepares."""
import json
import os
import shutil
import unittest

from checkout_case import CheckoutCase
from harness import EZ, git
from real_registries import wheel
from terminal import Terminal
from test_do import KEYS, PROJECT

LABEL = 'exports.label = n => `${n} ${require("words")}`;\n'
TEST = 'require("node:test")("label", () => require("assert").equal(require("./label").label(2), "2 items"));\n'


def web(version):
    manifest = {"name": "web", "scripts": {"test": "node --test"}, "dependencies": {"words": version}}
    lock = {"name": "web", "lockfileVersion": 3, "packages": {"": manifest, "node_modules/words": {"version": version}}}
    return {"package.json": json.dumps(manifest), "package-lock.json": json.dumps(lock), ".npmrc": "fetch-retries=0\nupdate-notifier=false\n"}


def ci(*steps):
    listed = [step if isinstance(step, dict) else {"run": step} for step in steps]
    return {".github/workflows/ci.yml": json.dumps({"on": "push", "jobs": {"test": {"runs-on": "ubuntu-latest", "steps": listed}}})}


class NodeTest(CheckoutCase):
    def setUp(self):
        super().setUp()
        self.start_with({**web("1.0.0"), "label.js": LABEL, "label.test.js": TEST})
        self.write({"node_modules/words/package.json": '{"name": "words", "version": "1.0.0"}',
                    "node_modules/words/index.js": 'module.exports = "items";\n', "label.js": LABEL + "// two\n"})

    def test_matching_packages_are_used_and_never_written(self):
        for cloning in ("overlay", "copy", *(["fuse-overlayfs"] if shutil.which("fuse-overlayfs") else [])):
            self.write({"label.test.js": TEST + f'require("fs").writeFileSync("node_modules/words/index.js", "module.exports = \'items\' // {cloning}");\n'})
            git(self.repository, "commit", "-qm", "Write into a package", "label.test.js")
            self.assertIn("with your installed packages", self.review("checked", EZ_CLONING=cloning))
            self.assertEqual(self.shell("cat node_modules/words/index.js"), 'module.exports = "items";\n')
            self.assertIn("`ez env rm --all` removes them", self.ez("clean"))
            self.ez("env", "rm", "--all")
        self.assertEqual(self.asked, [])

    def test_an_agent_cannot_spoil_the_packages_of_its_check(self):
        git(self.repository, "checkout", ".")
        spoil = "sed -i 's/} /}/' label.js; sed -i 's/items/ items/' node_modules/words/index.js; npm test"
        self.assertIn("VERIFY_FAILED", self.ez("do", f"Spoil by: {spoil}", "--no-review", status=1))
        self.assertRegex(self.ez("do", "Note by: echo // >> label.js", "--no-review"), "Checked: ")
        self.assertEqual((self.shell("cat node_modules/words/index.js"), self.asked), ('module.exports = "items";\n', []))

    def test_packages_that_differ_give_no_more_than_partly_checked(self):
        self.write(web("2.0.0"))
        self.assertRegex(self.review("partly_checked"), "do not match package-lock.json: words is 1.0.0, not 2.0.0")

    def test_they_can_be_denied(self):
        self.ez("env", "deny", "packages")
        self.assertIn("the installation failed", self.review("not_checked", 3))

    def test_a_workspace_link_leads_to_the_checked_tree(self):
        manifest = {"name": "web", "scripts": {"test": "node --test"}, "workspaces": ["words"]}
        self.shell("rm -r node_modules package-lock.json")
        self.write({"package.json": json.dumps(manifest), "words/package.json": '{"name": "words", "version": "1.0.0"}',
                    "words/index.js": 'module.exports = "items";\n'})
        self.shell("npm install --offline")
        self.commit({})
        git(self.repository, "checkout", "-qb", "wrong")
        self.commit({"words/index.js": 'module.exports = "things";\n'})
        git(self.repository, "checkout", "-q", "main")
        self.assertRegex(self.ez("review", "wrong", "--no-review", status=1), "(?s)Failed: .*2 things")


class PythonTest(CheckoutCase):
    def setUp(self):
        super().setUp()
        self.start_with({"src/shop/__init__.py": "import words\nTOTAL = words.ONE\n", "test_shop.py": PROJECT["test_shop.py"],
                         "pyproject.toml": '[project]\nname = "shop"\nversion = "1"\ndependencies = ["words"]\n'})
        self.shell("python3 -m venv --without-pip .venv")
        site = next(self.repository.glob(".venv/lib/*/site-packages"))
        for name in ("words", "spare"):
            (self.home / "wheel.zip").write_bytes(wheel(name, "1.0", "ONE = 1\n"))
            self.shell(f"python3 -m zipfile -e ~/wheel.zip {site}")
        self.write({f"{site}/__editable__.shop-1.pth": f"{self.repository}/src\n", f"{site}/shop-1.dist-info/METADATA": "Name: shop\nVersion: 1\n",
                    f"{site}/shop-1.dist-info/direct_url.json": json.dumps({"url": self.repository.as_uri(), "dir_info": {"editable": True}})})
        self.shell(".venv/bin/python -m unittest")

    def test_an_editable_installation_leads_to_the_checked_tree(self):
        git(self.repository, "checkout", "-qb", "wrong")
        self.commit({"src/shop/__init__.py": "import words\nTOTAL = words.ONE + 1\n"})
        git(self.repository, "checkout", "-q", "main")
        self.assertRegex(self.ez("review", "wrong", "--no-review", status=1), "(?s)Failed: .*2 != 1")
        self.write({"src/shop/__init__.py": "from words import ONE as TOTAL\n"})
        self.assertIn("with your installed packages", self.review("checked"))
        self.assertEqual(self.asked, [])

    def test_a_package_that_only_this_checkout_has_does_not_pass(self):
        self.write({"src/shop/__init__.py": "from spare import ONE as TOTAL\n"})
        self.review("failed", 1)
        self.write({"src/shop/__init__.py": "lazy from spare import ONE\nTOTAL = ONE\n"})
        self.assertRegex(self.review("failed", 1), "ModuleNotFoundError|ImportError")

    def test_a_package_that_is_no_longer_declared_does_not_pass(self):
        self.commit({"src/shop/__init__.py": "TOTAL = __import__('words').ONE\n"})
        self.write({"pyproject.toml": '[project]\nname = "shop"\nversion = "1"\n'})
        self.review("failed", 1)


class SettingsTest(CheckoutCase):
    SECRET = "a-value-of-this-test"

    def setUp(self):
        super().setUp()
        self.commit({".gitignore": ".env\n__pycache__\n",
                     "shop.py": "SET = dict(line.split('=') for line in open('.env').read().split())\nTOTAL = int(len(SET['MAIL']) == 20)\n"})
        self.write({".env": f"MAIL={self.SECRET}\nANTHROPIC_API_KEY=of-a-provider\n"})

    def test_it_is_asked_for_once_and_its_values_stay_out_of_sight(self):
        self.commit({"notes.py": ""})
        terminal = Terminal([EZ, "review", "--no-review", "--plain"], rows=100, columns=150, cwd=self.repository,
                            env={"EZ_DATA": str(self.box.data), **self.variables, **dict.fromkeys(KEYS, "")})
        self.addCleanup(terminal.close)
        terminal.wait_for("Press Enter to use it")  # the second review does not ask again
        terminal.press("\n")
        terminal.wait_for("Allow that?")
        terminal.press("y\n")
        self.assertEqual(terminal.wait(), 0, terminal.screen)
        self.assertRegex(terminal.screen, "(?s)lend .env to the checks.*Checked: ")

        self.write({"notes.py": "", "test_more.py": "import unittest, shop\nclass T(unittest.TestCase):\n    def test_it(self):\n        self.fail(shop.SET)\n"})
        self.assertRegex(self.review("failed", 1), r"'MAIL': '\[redacted\]', 'ANTHROPIC_API_KEY': 'not-lent-by-ez'")
        (self.repository / "test_more.py").unlink()
        self.ez("do", "Copy it by: rev .env | rev > copy.md", "--no-review")
        self.assertEqual(git(self.repository, "show", "ez/r4:copy.md"), "MAIL=not-lent-by-ez\nANTHROPIC_API_KEY=not-lent-by-ez\n")
        self.assertEqual(git(self.repository, "diff", "--name-only", "HEAD", "ez/r4"), "copy.md\n")
        self.assertEqual(self.shell(f"grep -rlF {self.SECRET} {self.box.data} || true"), "")

    def test_a_job_names_the_cure_and_a_refusal_holds(self):
        self.assertIn("`ez env allow .env`", self.ez("do", "Note by: touch a.md", status=1))
        self.ez("env", "deny", ".env")
        self.commit({"notes.py": ""})
        self.assertNotIn("allow .env", self.review("not_checked", 3))
        self.assertIn("nothing that can be allowed", self.ez("env", "allow", "all of it", status=2))


class CiTest(CheckoutCase):
    def test_a_step_that_cannot_run_is_said_once_and_can_be_left_to_ci(self):
        self.commit({".ez/environment.yaml": "parts: {shop: {test: python3 -m unittest, lint: shoplint .}}\n"})
        self.write({"shop.py": "TOTAL = 1  # one\n"})
        self.assertEqual(self.review("partly_checked").count("Install it, or `ez env skip 'shoplint .'` leaves the step to CI"), 1)
        self.assertIn("no step has", self.ez("env", "skip", "shopl", status=2))
        self.ez("env", "skip", "shoplint")
        self.assertIn("left to CI", self.review("checked"))
        self.ez("env", "skip", "shoplint", "--undo")
        self.write({"~/bin/shoplint": "#!/bin/sh\n! grep -Hn '# one' *.py\n"})
        (self.home / "bin/shoplint").chmod(0o755)
        self.review("failed", 1, PATH=f"{self.home}/bin:/usr/bin:/bin")

    def test_leaving_another_job_to_ci_keeps_the_same_command_here(self):
        steps = [{"run": "python3 -m unittest"}]
        jobs = {"plain": {"steps": steps}, "slow": {"env": {"SHOP_MODE": "slow"}, "steps": steps}}
        self.commit({".github/workflows/ci.yml": json.dumps({"on": "push", "jobs": jobs})})
        self.write({"shop.py": "TOTAL = 1  # one\n"})
        self.assertIn("`ez env skip 'CI job slow: python3 -m unittest'` leaves", self.review("partly_checked"))
        self.assertNotIn("warning", self.ez("env", "skip", "CI job slow: python3 -m unittest"))
        self.assertIn("left to CI", self.review("checked"))
        self.write({"shop.py": "TOTAL = 2\n"})
        self.review("failed", 1)
        self.assertIn("no tests run here now", self.ez("env", "skip", "unittest"))

    def test_preparing_lines_run_and_leave_nothing_in_the_work(self):
        self.commit({"shop.py": "import os\nTOTAL = int(open('made').read()) * (len(os.environ['KEY']) > 1)\n",
                     **ci('echo "KEY=$(date +%s)" >> $GITHUB_ENV', "echo 1 > made\necho TOTAL = 1 > shop.py", "python3 -m unittest")})
        self.assertIn("Checked: ", self.ez("do", "Note by: python3 -m unittest; echo '# one' >> shop.py", "--no-review"))
        self.assertEqual(git(self.repository, "diff", "--numstat", "HEAD", "ez/r1"), "1\t0\tshop.py\n")
        self.write({"shop.py": "TOTAL = 2\n"})
        self.review("failed", 1)

    def test_an_accepted_description_holds_for_a_base_without_it(self):
        self.commit({"shop.py": "from rates import TOTAL\n", ".gitignore": "rates.py\n__pycache__\n"})
        git(self.repository, "checkout", "-qb", "feature")
        self.commit({".ez/environment.yaml": "setup: echo TOTAL = 1 > rates.py\n", "notes.py": ""})
        self.assertIn("`ez env allow .ez/environment.yaml`", self.review("not_checked", 3))
        self.ez("env", "allow", ".ez/environment.yaml")
        self.assertIn("passes", self.review("checked"))

    def test_a_ci_file_that_does_not_parse_is_named(self):
        self.commit({".github/workflows/ci.yml": "on: [push\njobs: {}\n"})
        self.write({"shop.py": "TOTAL = 1  # one\n"})
        self.assertRegex(self.review("partly_checked"), r"ci\.yml`; it is no YAML")


class InstalledToolsTest(CheckoutCase):
    """From the public registries."""

    def setUp(self):
        super().setUp()
        self.variables |= {name: os.environ.get(name, "") for name in ("HTTPS_PROXY", "https_proxy")} | {"EZ_INTERNAL_HOSTS": "npm,pypi,conda"}

    def test_the_python_and_the_linter_that_ci_names(self):
        self.commit({"shop.py": "import sys\nTOTAL = int(sys.version_info[:2] == (3, 14))\n", "start.sh": "echo one\n",
                     "pyproject.toml": '[project]\nname = "shop"\nversion = "1"\nrequires-python = ">=3.14"\n[tool.setuptools]\npy-modules = ["shop"]\n',
                     **ci({"uses": "actions/setup-python@v5", "with": {"python-version": "3.14"}}, "shfmt -d .", "python3 -m unittest")})
        self.write({"start.sh": "  echo   one\n"})
        self.assertRegex(self.review("failed", 1), r"(?s)shfmt -d \.` \(format\) fails.*1 test passes")

    def test_a_package_manager_that_the_machine_lacks(self):
        self.start_with({"package.json": json.dumps({"scripts": {"test": "node --test"}}), "yarn.lock": "# yarn lockfile v1\n",
                         "label.js": "exports.label = n => `${n} items`;\n", "label.test.js": TEST})
        self.write({"label.js": "exports.label = n => n + ' items';\n"})
        self.assertIn("`yarn test` passes", self.review("checked"))


if __name__ == "__main__":
    unittest.main()
