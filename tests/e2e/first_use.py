"""A new user installs a package without root, and runs `ez do` and `ez review` with a scripted model."""
import json
import os
import shutil
from pathlib import Path

from conda import conda_prefix
from harness import EZ, ROOT, git, make_repository
from llm_provider import SECRET, Provider
from sdks import output_of

# Each installs ~/.local/bin/ez from the folder $PACKAGES.
INSTALL = {
    "npm": 'npm install -g --prefix ~/.local --offline --no-audit --no-fund --no-update-notifier "$PACKAGES"/ez-aigent-cli-*.tgz',
    "uv": 'uv tool install --offline "$PACKAGES"/*.whl',
    "tar": 'mkdir ~/.local && tar -xzf "$PACKAGES"/ez-aigent-*.tar.gz -C ~/.local --strip-components=1',
}
TEST = "import unittest, {0}\n\n\nclass T(unittest.TestCase):\n    def test_{0}(self):\n        self.assertEqual({0}.twice(3), 6)\n"
CODE = "def twice(number):\n    return 2 * number\n"
SCRIPT = [("run_command", {"command": f"printf '{CODE}' > doubling.py; printf '{TEST.format('doubling')}' > test_doubling.py"}),
          ("finish", {"summary": "Add twice()"})]
# $GIVEN is the folder of prepare().
BEGIN = f"""
export HOME=$(mktemp -d) && cd
export PATH=~/.local/bin:$PATH EZ_DATA=~/data EZ_TEST_KEY={SECRET}
cp -r "$GIVEN"/. . && chmod 700 data && cd project
git config user.name Ada && git config user.email ada@example.org
"""
VERIFY = "--verify 'python3 -m unittest'"  # a project's own command may name its test files
DO = f"ez do 'Add twice()' --agent model --plain {VERIFY}"
JOBS = f"""
{DO} --squash
ez review HEAD --reviewer model {VERIFY}
sed -i s/2/3/ doubling.py
ez review --no-review {VERIFY} || echo "status $?"
"""
JOBS_OUTPUT = r"(?s)✔ Checked: .*\nChecked: .*test_doubling.*\nstatus 1\n$"
# The same for a system without Python, and with `ez apply`.
PLAIN_VERIFY = "--verify 'grep -q 2 shop.py && ! grep -s 3 doubling.py'"
PLAIN_JOBS = f"""
ez do 'Add twice()' --agent model --plain {PLAIN_VERIFY}
test ! -e doubling.py
ez apply r1
git log -1 --format='%an committed' --name-only
ez review HEAD --reviewer model {PLAIN_VERIFY}
sed -i s/2/3/ doubling.py
ez review --no-review {PLAIN_VERIFY} || echo "status $?"
"""
PLAIN_JOBS_OUTPUT = r"(?s)✔ Checked: .*\nAda committed\n\ndoubling.py\n.*\nChecked: .*\nstatus 1\n$"


def installers() -> Path:
    return conda_prefix("uv", "nodejs")


def registry_variables() -> dict[str, str]:
    """How this machine reaches package registries."""
    return {name: value for name, value in os.environ.items() if name.upper() in ("HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY", "EZ_INTERNAL_HOSTS")}


def packages_in(folder: Path, kinds: tuple[str, ...]) -> Path:
    """Those of the folder EZ_PACKAGES, or else new ones of these kinds."""
    if given := os.environ.get("EZ_PACKAGES"):
        return shutil.copytree(ROOT / given, folder / "packages")
    output_of(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", "key"], folder)
    output_of([ROOT / "scripts/package", "--ez", EZ, "--out", "packages", "--level=1", *(f"--only={kind}" for kind in kinds)],
              folder, EZ_SIGNING_KEY="key")
    return folder / "packages"


def prepare(folder: Path) -> Provider:
    """Writes `project` and `data`. EZ_REPOSITORY is the address or path of a Python project that unittest can test; the default is a tiny one."""
    shutil.rmtree(folder, ignore_errors=True)
    (folder / "data").mkdir(parents=True)
    if address := os.environ.get("EZ_REPOSITORY"):
        git(folder, "clone", "--quiet", "--no-local", address, "project")
    else:
        project = make_repository(folder / "project")
        for name, text in {"shop.py": CODE, "test_shop.py": TEST.format("shop"), ".gitignore": "__pycache__\n"}.items():
            (project / name).write_text(text)
        git(project, "add", "-A")
        git(project, "commit", "-qm", "Add a shop")
    model = {"runner": "llm", "models": ["scripted-1"], "limits": {"max_output_tokens": 1000}}
    (folder / "data/agents.yaml").write_text(json.dumps({"version": 1, "types": {"model": model}}))
    provider = Provider(SCRIPT)
    provider.configure(folder / "data")
    return provider
