"""ez checks and previews products of the starters, present and released, and suites that run in several processes as theirs do."""
import json
import unittest
import urllib.request
from pathlib import Path

from environment_case import EnvironmentCase
from harness import ez
from preview_case import Viewer
from starter_product import LAST_RELEASE, copy_released_starter, copy_starter
from starter_visitor import Visitor

PARALLEL = {
    "requirements.txt": "pytest==8.4.2\npytest-xdist==3.8.0\n", ".gitignore": ".venv\n__pycache__\n", "shop.py": "TOTAL = 1\nTAX = 0\n",
    ".ez/environment.yaml": "services: {postgres: {user: app}}\nparts: {app: {test: pytest}}\n", "pytest.ini": "[pytest]\naddopts = -n 2\n",
    "conftest.py": "import subprocess, pytest\n@pytest.fixture(scope='session', autouse=True)\ndef database(worker_id):\n"
                   "    subprocess.run(f'dropdb --if-exists {worker_id} && createdb {worker_id}', shell=True, check=True)\n",
    "test_shop.py": "import shop\ndef test_total():\n    assert shop.TOTAL == 1\ndef test_old():\n    assert False\n"}
CHANGES = {"django": ("config/product.py", ".venv/bin/pytest"), "react-router": ("app/product.ts", "vitest run")}


class JobCase(EnvironmentCase):
    def setUp(self):
        super().setUp()
        self.agent_type('eval "$(echo "$0" | sed -n "1s/.* by: //p")"; echo Done.', events="text")
        self.serve("--agent-types", "exec,mine")

    def long(self, *arguments: str, status: int = 0) -> str:
        done = ez(*arguments, data=self.box.data, cwd=self.repository, env=self.variables, timeout=1200)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout

    def do(self, command: str, status: int = 0) -> str:
        return self.long("do", f"Change it by: {command}", "--agent", "mine", "--no-review", status=status)


class ParallelSuite(JobCase):
    def test_each_test_counts_though_workers_with_databases_of_their_own_run_it(self):
        self.commit(PARALLEL)
        self.do("sed -i s/0/7/ shop.py; echo 'def test_tax(): assert shop.TAX == 7' >> test_shop.py")
        tests = json.loads(self.long("show", "r1", "--json"))["tasks"][-1]["evidence"]["tests"]
        self.assertEqual((tests["red_before"], tests["old_failures"]), (["test_shop.py::test_tax"], ["test_shop.py::test_old"]))
        self.assertIn("test_shop.py::test_total", self.do("sed -i s/1/2/ shop.py", status=1))


class ThroughPreview(urllib.request.HTTPHandler):
    handler_order = 100

    def __init__(self, viewer: Viewer) -> None:
        super().__init__()
        self.viewer = viewer

    def http_open(self, request):
        request.add_unredirected_header("Cookie", f"{self.viewer.cookie}; {request.get_header('Cookie', '')}")
        return self.do_open(lambda *_, **__: self.viewer.connect(), request)


class Starters:
    def change_and_preview(self, name: str):
        self.copy(name, self.repository)
        (self.repository / ".ez/starter.yaml").unlink()
        self.commit({})
        file, suite = CHANGES[name]
        self.assertRegex(self.do(f"sed -i s/Acme/Kiln/ {file}"), f"Checked: .*{suite}")
        viewer = Viewer(self.long("preview", "r1").strip()).enter()
        person = Visitor(f"http://{viewer.address.netloc}")
        person.opener.add_handler(ThroughPreview(viewer))
        self.assertIn("Kiln", person.open("/").text)
        home = self.sign_in(person)
        self.assertEqual((home.status, home.path[:3]), (200, "/t/"), home.text)

    def test_django(self):
        self.change_and_preview("django")

    def test_react_router(self):
        self.change_and_preview("react-router")


class PresentStarters(Starters, JobCase):
    copy = staticmethod(copy_starter)

    def sign_in(self, person: Visitor):
        return person.press(person.open("/"), "Try it with sample data")

    def change_and_preview(self, name: str):
        super().change_and_preview(name)
        [preview] = json.loads(self.long("preview", "list", "--json"))["items"]
        self.assertIn("prepared earlier", self.long("logs", preview["preview_run"], "product"))
        self.assertIn("the migrated database", str(self.listed()))


class LastReleasedStarters(PresentStarters):
    def copy(self, name: str, target: Path) -> None:
        copy_released_starter(name, target, LAST_RELEASE)


class FirstReleasedStarters(Starters, JobCase):
    copy = staticmethod(copy_released_starter)

    def sign_in(self, person: Visitor):
        page = person.submit(person.open("/accounts/signup/"), Email="ann@example.org", Password="seven quiet walruses")
        return person.submit(page, Name="Pottery")


if __name__ == "__main__":
    unittest.main()
