"""What a repository tells agents reaches them, or is named as not given: imports, rules, and .mcp.json with a person's trust."""
import json
import os
import sys
import threading
from http.server import HTTPServer
from pathlib import Path
from unittest import mock

from far_worker import FarWorker, need_namespaces
from harness import Problem, Sandbox, ez, git
from talking import Step, Talking

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "mcp"))
import mirror_server  # noqa: E402

MIRROR = {"command": "python3", "args": ["-S", "mirror.py"]}
TOOL = "mcp__schema__look"


class Case(Talking):
    def setUp(self) -> None:
        self.enterContext(mock.patch.dict(os.environ, WORKER_KEY="key-of-the-worker"))
        for mark in ("CLAUDECODE", "CODEX_THREAD_ID", "GEMINI_CLI", "CURSOR_AGENT", "EZ_TASK"):
            os.environ.pop(mark, None)
        super().setUp()

    def servers(self, **entries: object) -> None:
        self.commit({".mcp.json": json.dumps({"mcpServers": entries}), "mirror.py": Path(mirror_server.__file__).read_text()})

    def trust(self) -> None:
        self.ez("mcp", "trust", str(self.repository), "--yes")

    def trusted(self, *more: str) -> list[dict]:
        return json.loads(self.ez("mcp", "trusted", "--json", *more))["items"]

    def play(self, **keys: object) -> tuple[str, str]:
        """What the model got, and what the person is told."""
        self.begin([Step("touch new")], **keys)
        self.wait_for_state("succeeded")
        return self.provider.bill[0].whole, "\n".join(each["text"] for each in self.task()["remarks"] if each["kind"] == "not_given")


class Imports(Case):
    def test_syntax_and_limits(self) -> None:
        (self.box.root / "outside.md").write_text("not-outside")
        (self.repository / "out").symlink_to(self.box.root)
        (self.repository / "linked").symlink_to("docs")
        (self.repository / ".agents").mkdir()
        (self.repository / ".agents/skills").symlink_to("../skills")
        (self.repository / "wide.md").write_text("is-wide", encoding="utf-16")
        self.commit({
            "CLAUDE.md": "\ufeff@docs/a.md\r\nSee **@my\\ notes.md**, @wide.md#top and @linked/c.md. Ask @ada or me@code.md about @scope/pkg.\n"
                         "`x @code.md`\n```\n@code.md\n```\n<!--\n@code.md -->\n\n    @code.md\n\n"
                         "- a lone `\n    - @1.md @absent.md @~/mine.md @../outside.md @out/outside.md @binary.md @omitted.md @large.md `",
            "docs/a.md": "is-first @b.md", "docs/b.md": "is-beside @a.md @../CLAUDE.md", "b.md": "not-top", "docs/c.md": "is-linked",
            "my notes.md": "is-spaced", "code.md": "not-code", "binary.md": "not-\0", "omitted.md": "not-omitted", "large.md": "not-quoted" * 4000,
            **{f"{n}.md": f"is-level{n} @{n + 1}.md" for n in range(1, 6)}, "6.md": "not-deep",
            "GEMINI.md": "@./docs/a.md", "web/CLAUDE.md": "@style.md", "web/style.md": "not-nested",
            "skills/ship/SKILL.md": "---\ndescription: is-skill\n---\nnot-skill", ".roo/rules/a.md": "is-rule",
            ".vscode/mcp.json": '// mine\n{"servers": {}}', ".claude/settings.json": '{"hooks": {}}', ".claude/commands/ship.md": "not-command",
            ".cursorignore": "x", ".mcp.json": "{\n,"})
        self.start()
        request, notes = self.play(instructions={"omit": ["omitted.md", ".cursorignore"]})
        for given in ("is-first", "is-beside", "is-linked", "is-spaced", "is-wide", "is-level5", "is-skill", "is-rule", "- large.md: always",
                      "- web/style.md: with web/CLAUDE.md"):
            self.assertEqual(request.count(given), 1, given)
        self.assertNotRegex(request, "not-|@docs/a.md|@omitted.md|@~")
        self.assertIn("Ask @ada or me@code.md", request)
        for named in ("@absent.md", "@~/mine.md", "@../outside.md", "@out/outside.md", "@binary.md", "@6.md", ".vscode/mcp.json",
                      ".claude/settings.json", ".claude/commands", ".mcp.json: "):
            self.assertIn(named, notes)
        self.assertNotRegex(notes, "@ada|@scope|omitted|cursorignore")


class Program(Case):
    agent = "program"

    def test_gets_the_imports_of_its_own_file_and_the_servers(self) -> None:
        self.commit({"CLAUDE.md": "@rules.md", "rules.md": "is-imported"})
        self.servers(schema=MIRROR)
        self.start()
        self.trust()
        request, notes = self.play()
        self.assertEqual(request.count("is-imported"), 1)
        # The scripted program connects only to the server of ez.
        self.assertRegex(notes, r"^not given to the agent: the tools of the MCP server schema, because it did not connect\..*$")
        self.assertRegex(self.log(), "MCP server schema .*: 1 tools")


class Trust(Case):
    def assert_left_out(self, why: str) -> None:
        request, notes = self.play()
        self.assertNotIn(TOOL, request)
        self.assertIn(why, notes)

    def test_is_bound_to_content_and_revocable(self) -> None:
        self.servers(schema=MIRROR)
        self.start()
        self.assert_left_out("nobody has trusted")
        self.assertIn(f"ez mcp trust {self.repository}", self.ez("show", self.run_id))
        self.trust()
        self.assertEqual([(each["servers"], each["trusted_by"]) for each in self.trusted()], [(["schema"], "token:local")])
        self.assertEqual(self.trusted("--namespace", "other"), [])
        self.servers(ez={"command": "/usr/bin/ez", "args": ["mcp", "serve"]}, schema={"type": "stdio", **MIRROR})
        request, notes = self.play()
        self.assertEqual((TOOL in request, notes), (True, ""))

        self.begin([Step("sed -i s/-S/-B/ .mcp.json")])
        self.server.wait_for_run(self.run_id)
        git(self.repository, "merge", "-q", "ez/" + self.run_id)
        self.assert_left_out("differ from those that were trusted")
        self.trust()
        self.ez("mcp", "untrust", f"{self.repository}/")
        self.assert_left_out("nobody has trusted")
        self.assertRegex(self.ez("audit", "search", "--action", "mcp.untrust"), "token:local.*mcp.untrust")

    def test_variables_and_servers_that_do_not_work(self) -> None:
        web = self.enterContext(HTTPServer(("127.0.0.1", 0), mirror_server.Handler))
        threading.Thread(target=web.serve_forever, args=(0.05,)).start()
        self.addCleanup(web.shutdown)
        url = f"http://127.0.0.1:{web.server_port}/mcp"
        self.servers(schema={**MIRROR, "env": {"GIVEN": "${MODE} ${WORKER_KEY:-nothing} ${CLAUDE_PROJECT_DIR}"}},
                     web={"url": url, "headers": {"Given": "${WIKI_TOKEN} ${WORKER_KEY:-nothing}"}},
                     keyed={"url": url, "headers": {"Given": "${EZ_TEST_KEY}"}}, old={"type": "sse", "url": url}, absent={"command": "no-such-program"},
                     wrapped={**MIRROR, "env": {"CALLED": "ez"}}, off={**MIRROR, "disabled": True}, own={"command": "false"}, wrong=3)
        self.start()
        self.server.call("POST", "/v1/secrets/wiki-token", {"value": "token-of-the-task"})
        self.trust()
        request, notes = self.play(env={"MODE": "${HOME}"}, secrets=["wiki-token"], mcp={"own": {"command": ["python3", "-S", "mirror.py", "by-task"]}})
        for given in ("${HOME} nothing /workspace", "TOKEN-OF-THE-TASK NOTHING", "by-task"):
            self.assertIn("given " + given, request)
        self.assertNotRegex(request, "mcp__(keyed|old|wrapped|off)")
        self.assertEqual(len(notes.splitlines()), 4, notes)
        for named in ("keyed: the task has no variable EZ_TEST_KEY", "transport sse", "no-such-program", "wrong: "):
            self.assertIn(named, notes)

    def test_only_a_person_gives_it(self) -> None:
        self.servers(schema=MIRROR)
        self.server.start()
        self.ez("account", "add", "ci", "--service", "--role", "admin")
        key = self.ez("key", "create", "ci").strip()
        for flags, env, why in (([], {}, "no terminal"), (["--yes"], {"CLAUDECODE": "1"}, "only a person"), (["--yes"], {"EZ_TOKEN": key}, "only a person")):
            self.assertIn(why, ez("mcp", "trust", *flags, data=self.box.data, cwd=self.repository, env=env).stderr)
        body = {"repository": str(self.repository), "content": (self.repository / ".mcp.json").read_text()}
        for change, headers, status in (({"content": "[]"}, {}, 400), ({"content": "{}"}, {}, 400), ({"repository": "here"}, {}, 400),
                                        ({}, {"X-Ez-Mcp-Client": "editor"}, 403)):
            with self.assertRaises(Problem) as refused:
                self.server.call("POST", "/v1/mcp-trust", body | change, headers)
            self.assertEqual(refused.exception.status, status)
        self.assertEqual(self.trusted(), [])

    def test_soak_a_backup_has_it_and_a_damaged_store_trusts_nothing(self) -> None:
        self.servers(schema=MIRROR)
        self.server.start()
        self.trust()
        [record] = self.trusted()
        backups, restored = str(self.box.root / "backups"), str(self.box.root / "restored")
        self.ez("backup", backups)
        self.ez("restore", backups, "--without-keys", "--data", restored)
        self.assertEqual(self.trusted("--data", restored), [record])
        self.server.stop()
        (self.box.data / "mcp-trust.json").write_text("{")
        self.start()
        self.assert_left_out("nobody has trusted")
        self.assertIn("is damaged", ez("mcp", "trusted", data=self.box.data).stderr)

    def test_soak_a_worker_elsewhere_and_another_repository(self) -> None:
        need_namespaces()
        self.servers(schema=MIRROR)
        self.server.start()
        far = Sandbox()
        self.addCleanup(far.close)
        types = far.root / "agents.yaml"
        types.write_text((self.box.data / "agents.yaml").read_text())
        self.addCleanup(FarWorker(self.server, far.root / "far", f'set -- "$@" --type exec,builtin --agents-file {types}').close)
        self.trust()
        self.assertIn(TOOL, self.play()[0])
        self.assertNotIn(TOOL, self.play(instructions={"omit": [".mcp.json"]})[0])
        git(self.box.root, "clone", "-q", "repo", "other")
        self.repository = f"file://{self.box.root}/other"
        self.assert_left_out("nobody has trusted")
        self.trust()
        self.assertIn(TOOL, self.play()[0])
