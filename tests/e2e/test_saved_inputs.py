"""Lists, scripts and last words as people and agents give them: read as they are meant, or refused with the cause."""
import json
import unittest

from harness import Sandbox, Server, ez

LISTS = "name: lists\ninputs: {items: {type: list}}\ntasks:\n  - {id: t, wait: {signal: go}}\n"
FILES = [{"file": "cart.py"}, {"file": "login.py"}]
PRETTY = json.dumps(FILES, indent=2)
ASKS = """version: 1
types:
  asks: {runner: cli, cli: {command: [sh, -c, "grep -q Nobody $0 && echo Took SQLite. || echo 'Should I use SQLite?'", "{prompt_file}"]}}
"""


class SavedInputsTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.box = Sandbox()
        cls.addClassCleanup(cls.box.close)
        cls.box.data.mkdir()
        (cls.box.data / "agents.yaml").write_text(ASKS)
        (cls.box.root / "lists.yaml").write_text(LISTS)
        cls.server = Server(cls.box.data, agents=1, extra=["--agent-types", "exec,asks"]).start()
        cls.addClassCleanup(cls.server.stop)

    def ez(self, *arguments: str):
        return ez(*arguments, data=self.box.data, cwd=self.box.root)

    def items(self, given: str | bytes, in_file: bool = True) -> tuple[list | None, str]:
        """The items of the run, or None when none was started; and what was said."""
        if in_file:
            (self.box.root / "items").write_bytes(given if isinstance(given, bytes) else given.encode())
        done = self.ez("run", "lists.yaml", "--input", "items=" + ("@items" if in_file else given))
        return self.server.run(done.stdout.split()[1])["inputs"]["items"] if done.returncode == 0 else None, done.stderr

    def test_json_is_found_below_comments_and_in_a_fence(self):
        for text in (f"// today\n{PRETTY}", f"# today\r\n{PRETTY}", f"/* a\n b */\n{PRETTY}", f"```json\n{PRETTY}\n```\n",
                     f"Here it is:\n\n```\n{PRETTY}\n```\nAnything else?"):
            self.assertEqual(self.items(text), (FILES, ""), text)

    def test_lines_of_a_document_are_no_items(self):
        for text in (f"Files\n{PRETTY}", f"Files\n{json.dumps(FILES)}", f"const files = {json.dumps(FILES)};", json.dumps({"items": FILES}),
                     json.dumps({"items": FILES}, indent=1), '"a",\n"b"', "files:\n- a\n- b", "- file: a\n  line: 1",
                     "caf\xe9\n".encode("cp1252"), PRETTY.encode("utf-16-le")):
            items, said = self.items(text)
            self.assertIsNone(items, text)
            self.assertRegex(said, r"line \d")

    def test_lines_are_items(self):
        for text in ("a\rb\r", "```\na\nb\n```"):
            self.assertEqual(self.items(text), (["a", "b"], ""), text)
        for text in ("# today\na\nb", "- a\n- b"):
            items, said = self.items(text)
            self.assertEqual((items, "left out" in said), (["a", "b"], True), text)
        self.assertIn("no items", self.items("")[1])
        plain = ["#12", "test_a[1]", "app/[id]", '{"a": 1}', "-v", "3.10"]
        self.assertEqual(self.items("\n".join(plain)), (plain, ""))

    def test_numbers_that_read_differently(self):
        commits = ["72225e2", "123e4567", "0123456", "1234567890123456789012345"]
        self.assertEqual(self.items(f"[{', '.join(commits)}, 1234567]", in_file=False), ([*commits, 1234567], ""))
        items, said = self.items("[3.9, 3.10]", in_file=False)
        self.assertEqual(items, [3.9, 3.1])
        self.assertIn("3.10 is the number 3.1", said)

    def test_line_ends_of_scripts(self):
        script = "# it's a test\nif true; then\n  echo 'one\ntwo'\nfi\n"
        tasks = [{"id": "windows", "run": script.replace("\n", "\r\n")}, {"id": "mac", "run": script.replace("\n", "\r")},
                 {"id": "data", "run": "printf 'a\r\n' | wc -c"}]
        (self.box.root / "ends.json").write_text(json.dumps({"name": "ends", "tasks": tasks}), encoding="utf-16")
        done = self.ez("run", "ends.json", "--follow")
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertRegex(done.stderr, r"^[^\n]*task `data` has a carriage return[^\n]*\n[^\n]*\n$")
        self.assertEqual([self.ez("logs", done.stdout.split()[1], task["id"]).stdout for task in tasks], ["one\ntwo\n", "one\ntwo\n", "3\n"])

    def test_a_question_that_nobody_answered_is_shown(self):
        self.server.register("name: asks\ntasks:\n  - {id: t, agent: {type: asks}, prompt: Add a database}\n")
        run = self.server.start_run("asks")
        self.assertEqual(self.server.wait_for_run(run)["state"], "succeeded")
        self.assertIn("told to decide by itself: Should I use SQLite?", self.ez("show", run).stdout)


if __name__ == "__main__":
    unittest.main()
