"""The product of a repository runs beside the scripts that ask for it, and one that does not start is explained."""
import itertools
import json
import os
import shutil
import unittest

from harness import Sandbox, Server, ez, git, make_repository

LOOPBACK = "127.0.0.1" if os.environ.get("EZ_SANDBOX") == "landlock" else "::1"  # that sandbox has no IPv6
SERVER = """
const port = process.argv[2] ?? process.env.PORT;
require('http').createServer((request, answer) => {
  console.log('asked for', request.url);
  answer.statusCode = request.url === '/late' ? 503 : 200;
  answer.end(require('fs').existsSync('/tmp/seeded') ? 'seeded' : 'plain');
}).listen(port, process.argv[3]);
"""


@unittest.skipUnless(shutil.which("node"), "node is not installed")
class ProductTest(unittest.TestCase):
    numbers = itertools.count()

    @classmethod
    def setUpClass(cls):
        cls.box = Sandbox()
        cls.addClassCleanup(cls.box.close)
        cls.server = Server(cls.box.data, agents=4).start()
        cls.addClassCleanup(cls.server.stop)

    def run_tasks(self, tasks, files=None):
        name = f"p{next(self.numbers)}"
        repository = make_repository(self.box.root / name)
        for path, text in {"server.js": SERVER, **(files or {})}.items():
            (repository / path).parent.mkdir(exist_ok=True)
            (repository / path).write_bytes(text.encode())
        git(repository, "add", "-A")
        git(repository, "commit", "-qm", "product")
        usual = {"workspace": "read", "run": 'curl -fsS "$EZ_PRODUCT_URL/"', "retry": {"max_attempts": 1}, "on_failure": "continue"}
        self.server.register(json.dumps({"name": name, "repository": str(repository),
                                         "tasks": [{"id": key, **usual, **task} for key, task in tasks.items()]}))
        self.run_id = self.server.start_run(name)
        return {task["id"]: task for task in self.server.wait_for_run(self.run_id, 120)["tasks"]}

    def log(self, task):
        return ez("logs", self.run_id, task, data=self.box.data).stdout

    def test_it_is_found_however_it_is_declared_and_wherever_it_listens(self):
        def own(**product):
            return {"environment": {"product": product}}
        tasks = self.run_tasks({
            "file": {},
            "own-port": own(run="node server.js 4567"),
            "six": own(run=f"node server.js $PORT {LOOPBACK}", port=3000),
            "not-asked": {"run": "! curl -s localhost:8080"},
            "live": {"env": {"EZ_PRODUCT_URL": "https://shop.example"}, "run": 'echo "$EZ_PRODUCT_URL"; ! curl -s localhost:8080'},
            "failing": {"run": 'curl -fsS "$EZ_PRODUCT_URL/late"'},
        }, {".ez/environment.yaml": "\ufeffproduct:\r\n  run: node server.js\r\n  ready: /health\r\n  seed: |\r\n    touch /tmp/seeded\r\n"})
        self.assertEqual([name for name, task in tasks.items() if task["state"] != "succeeded"], ["failing"], tasks)
        self.assertIn("seeded", self.log("file"))
        self.assertIn("answers on port 4567", self.log("own-port"))
        self.assertIn("plain", self.log("six"))
        self.assertIn("https://shop.example", self.log("live"))
        self.assertIn("asked for /late", self.log("failing"))

    def test_the_message_says_why_it_did_not_start(self):
        cases = {
            "crash": ({"run": "echo no database; exit 3"}, "ended with status 3", "no database"),
            "silent": ({"run": "echo thinking; tail -f /dev/null", "timeout": "1s"}, "did not listen on any port", "thinking"),
            "other": ({"run": "node server.js 4000", "port": 3000, "timeout": "4s"}, "listens on port 4000, not on 3000", "printed nothing"),
            "late": ({"run": "node server.js", "ready": "/late", "timeout": "4s"}, "it answers 503", "asked for /late"),
            "flood": ({"run": "yes chatter"}, "flooded its log with more than 16 MB", "chatter"),
            "seed": ({"run": "node server.js", "seed": "echo no table; exit 2"}, "seed ended with status 2", "no table"),
        }
        tasks = self.run_tasks({"none": {}, **{name: {"environment": {"product": case[0]}} for name, case in cases.items()}})
        for name, (_, *words) in {**cases, "none": (None, "nothing says how the product starts")}.items():
            with self.subTest(name):
                self.assertEqual(tasks[name]["error"]["code"], "PRODUCT_FAILED")
                for word in words:
                    self.assertIn(word, tasks[name]["error"]["message"])


if __name__ == "__main__":
    unittest.main()
