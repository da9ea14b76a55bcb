"""What `ez init` and `ez doctor` say about the product, and usual projects that start without a declaration."""
import json
import shutil
import subprocess
import unittest
from pathlib import Path

import browser_tools
import yaml
from environment_case import EnvironmentCase
from harness import git

NODE = {"package.json": '{"scripts": {"start": "node server.js"}}',
        "server.js": "require('http').createServer((_, answer) => answer.end('the shop')).listen(process.env.PORT)\n"}
ASK = {"id": "ask", "workspace": "read", "run": "curl -fsS $EZ_PRODUCT_URL/ | grep 'the shop'"}


class Init(EnvironmentCase):
    def init(self) -> str:
        (self.repository / "ez.yaml").unlink(missing_ok=True)
        done = self.ez("init")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.file = self.repository / ".ez/environment.yaml"
        return done.stdout

    def test_the_product_that_it_writes_starts(self) -> None:
        self.commit(NODE)
        self.assertIn("starts with `npm start` (package.json).\nWrote that as `product` into .ez/environment.yaml", self.init())
        self.assertEqual(yaml.safe_load(self.file.read_text()), {"product": {"run": "npm start"}})
        self.commit({})
        self.serve()
        self.assertIn("started as .ez/environment.yaml says", self.finished(ASK))

    def test_what_the_file_has_stays(self) -> None:
        own = "# Ours.\nenv: {A: b}\nsetup: |\n  true"
        web = "./serve --title 'a: b' # 'c'"
        self.commit({".ez/environment.yaml": own, "Procfile": f"web: {web}\nrelease: ./migrate\n"})
        self.init()
        written = self.file.read_text()
        self.assertTrue(written.startswith(own))
        self.assertEqual(yaml.safe_load(written), {"env": {"A": "b"}, "setup": "true\n", "product": {"run": web, "seed": "./migrate"}})
        self.commit({"Procfile": "web: ./other\n"})
        self.assertNotIn("product", self.init())
        self.assertEqual(self.file.read_text(), written)

    def test_a_file_that_cannot_be_extended_is_left_alone(self) -> None:
        for own in ("none\n", '{"env": {"A": "b"}}', "setup: [\n"):
            self.commit({**NODE, ".ez/environment.yaml": own})
            self.assertIn(".ez/environment.yaml was not changed", self.init())
            self.assertEqual(self.file.read_text(), own)
        shutil.rmtree(self.file.parent)
        self.file.parent.symlink_to(self.box.root)
        self.assertIn("was not changed: a link", self.init())
        self.assertFalse(self.file.exists())

    def test_a_library_gets_no_file(self) -> None:
        self.commit({**NODE, "package.json": '{"exports": "./server.js", "scripts": {"start": "node server.js"}}'})
        self.assertNotIn("product", self.init())
        self.assertEqual(git(self.repository, "status", "--porcelain"), "?? ez.yaml\n")

    def test_the_written_product_does_not_take_the_place_of_a_setup(self) -> None:
        self.commit({"Gemfile": "", "config.ru": "", "config/application.rb": "class App < Rails::Application; end\n"})
        self.assertIn("rails server", self.init())
        first = (self.repository / "ez.yaml").read_text()
        self.assertIn("#       bundle install", first)
        self.init()
        self.assertEqual((self.repository / "ez.yaml").read_text(), first)


class Doctor(EnvironmentCase):
    def finding(self, *options: str) -> dict:
        self.variables["EZ_TOOLS"] = "system"
        done = self.ez("doctor", "--json", *options)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return next(one for one in json.loads(done.stdout)["findings"] if one["subject"] == "acceptance")

    def test_it_says_what_a_task_would_miss(self) -> None:
        shown = browser_tools.shown()
        if shutil.which("playwright-mcp", path="/usr/local/bin:/usr/bin"):
            self.skipTest("Playwright's MCP server is installed for everybody here")
        missing = self.finding()
        self.assertEqual((missing["verdict"], missing["text"]), ("notice", "scenarios cannot be tried in a browser"))
        self.assertIn("npm install -g @playwright/mcp axe-core", missing["advice"])
        self.assertIn("All fine", self.ez("doctor").stdout)
        self.assertEqual(self.finding("--show", shown)["verdict"], "ok")
        packages, program = shown.split(",")
        without_axe = self.finding("--show", ",".join([program, *map(str, Path(packages).glob("*playwright*"))]))
        self.assertEqual((without_axe["verdict"], without_axe["text"]), ("notice", "scenarios can be tried"))
        self.assertIn("npm install -g axe-core", without_axe["advice"])


class UsualProjects(EnvironmentCase):
    """With public packages, so they are left for `make soak`."""

    def starts(self, files: dict[str, str], by: str, lock: str = "true") -> None:
        self.variables = {"EZ_INTERNAL_HOSTS": "npm,pypi,crates,go"}  # a mirror may answer for them
        self.commit({".gitignore": "node_modules/\ntarget/\n", **files})
        subprocess.run(lock, shell=True, cwd=self.repository, check=True, capture_output=True)
        self.commit({"locked": ""})
        self.serve()
        self.assertIn(f"started as {by} says", self.finished(ASK, patience=900))

    def test_vite(self) -> None:
        package = {"scripts": {"build": "vite build", "preview": "vite preview"}, "devDependencies": {"vite": "5.4.11"}}
        self.starts({"package.json": json.dumps(package), "index.html": "<h1>the shop</h1>"}, "package.json")

    def test_django_has_its_tables(self) -> None:
        self.starts({"requirements.txt": "django==6.1.4\n", "manage.py": """
import os, sys
from django.core.management import execute_from_command_line
os.environ["DJANGO_SETTINGS_MODULE"] = "settings"
execute_from_command_line(sys.argv)
""", "settings.py": """
DEBUG, SECRET_KEY, ROOT_URLCONF = True, "tests", "urls"
INSTALLED_APPS = ["django.contrib.contenttypes"]
DATABASES = {"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": "db.sqlite3"}}
""", "urls.py": """
from django.contrib.contenttypes.models import ContentType
from django.http import HttpResponse
from django.urls import path
urlpatterns = [path("", lambda _: HttpResponse(f"the shop {ContentType.objects.count()}"))]
"""}, "manage.py")

    def test_flask(self) -> None:
        self.starts({"requirements.txt": "flask==3.1.3\n", "shop/__init__.py": """
from flask import Flask
def create_app():
    app = Flask(__name__)
    app.get("/")(lambda: "the shop")
    return app
"""}, "shop/__init__.py")

    def test_fastapi_in_a_folder(self) -> None:
        self.starts({"api/requirements.txt": "fastapi==0.171.0\nuvicorn==0.59.1\n",
                     "api/main.py": "from fastapi import FastAPI\napp = FastAPI()\napp.get('/')(lambda: 'the shop')\n"}, "api/main.py")

    def test_go_on_a_port_of_its_own(self) -> None:
        self.starts({"go.mod": "module shop\n\ngo 1.20\n", "cmd/shop/main.go": """package main
import "net/http"
func main() {
    http.HandleFunc("/", func(w http.ResponseWriter, _ *http.Request) { w.Write([]byte("the shop")) })
    http.ListenAndServe("localhost:4100", nil)
}
"""}, "cmd/shop/main.go")

    def test_rust(self) -> None:
        self.starts({"Cargo.toml": '[package]\nname = "shop"\nversion = "1.0.0"\nedition = "2021"\n[dependencies]\ntiny_http = "0.12"\n',
                     "src/main.rs": """fn main() {
    for request in tiny_http::Server::http("localhost:4100").unwrap().incoming_requests() {
        request.respond(tiny_http::Response::from_string("the shop")).ok();
    }
}
"""}, "Cargo.toml", "cargo generate-lockfile")


if __name__ == "__main__":
    unittest.main()
