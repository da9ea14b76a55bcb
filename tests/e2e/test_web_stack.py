"""A product's own Playwright suite, on the system's Chromium, with PostgreSQL, Mailpit and localstripe."""
import os
import shutil
import unittest
from pathlib import Path

from conda import conda_prefix
from environment_case import EnvironmentCase
from prompt_snapshots import assert_paragraph

OLD_FAILURE = """const { test, expect } = require('@playwright/test');
test.describe('sums', () => test('are wrong', () => expect(1 + 1).toBe(3)));
test('the word stays', () => expect(require('../word')).toBe('yes'));
test.skip('later', () => {});
"""


@unittest.skipUnless(shutil.which("chromium"), "chromium is not installed")
class WebStackTest(EnvironmentCase):
    def setUp(self) -> None:
        super().setUp()
        self.variables = {"PATH": f"{os.environ['PATH']}:{conda_prefix('mailpit=1.30.1')}/bin"}
        shutil.copytree(Path(__file__).with_name("web_stack"), self.repository, dirs_exist_ok=True)

    def test_an_agent_is_told_of_the_services_and_its_check_uses_them(self) -> None:
        self.commit({".ez/environment.yaml": "services: {postgres: {}, mail: {}, stripe: {}}\n"})
        self.assertIn("test: npm test", self.ez("env", "show").stdout)
        self.agent_type('echo "$0"; npm test -- -g shows; echo Done. | tee notes.md', events="text")
        self.serve("--agent-types", "exec,mine")
        logs = self.finished({"id": "a", "agent": {"type": "mine"}, "prompt": "Take notes.", "verify": "npm test"}, patience=600)
        for name in ("services/mail", "services/stripe"):
            assert_paragraph(self, name, logs)
        self.assertEqual(self.view["verdict"]["headline"], "Checked: `npm test` passes")

    def test_a_new_failure_is_told_from_an_old_one(self) -> None:
        (self.repository / "tests/stack.spec.js").write_text(OLD_FAILURE)
        self.commit({"playwright.config.js": "module.exports = {};\n", "word.js": "module.exports = 'yes';\n"})
        self.agent_type('case $0 in *Break*) sed -i s/yes/no/ word.js;; *) echo more > notes.md;; esac; echo Done.', events="text")
        self.serve("--agent-types", "exec,mine")
        task = {"id": "a", "agent": {"type": "mine"}, "verify": "npm test"}
        self.finished(task | {"prompt": "Take notes."}, gate="npm test", patience=600)
        self.assertIn("sums > are wrong", str(self.view["verdict"]))
        self.finished(task | {"prompt": "Break it."}, gate="npm test", state="failed", patience=600)
        self.assertIn("tests/stack.spec.js::the word stays", str(self.view))
