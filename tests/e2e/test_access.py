"""The access test that ez puts into products, run without ez on access/server.mjs and its planted faults."""
import json
import os
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

PRODUCT = Path(__file__).resolve().parent / "access"
DRIVER = PRODUCT.parents[2] / "src/engine/orchestration/goal/access"

# By fault, the route that has to be named, without the tenant's part of its path.
READS = {
    "public-page": "GET /", "user-GET-users": "GET /staff/users", "all-notes": "GET /notes", "any-note": "GET /notes/:note",
    "member-GET-billing": "GET /billing", "all-members": "GET /members", "query-label": "GET /labels", "read-project": "GET /projects/:project",
    "child": "GET /projects/:project/tasks/:task", "search": "GET /search", "export": "GET /export", "new-route": "GET /dump",
    "key": "GET /feed/:task"}
WRITES = {
    "any-author": "DELETE /posts/:post", "promotion": "PATCH /members/:member", "used-token": "POST /invitations/:token",
    "body-project": "POST /projects", "late-project": "PATCH /projects/:project", "write-label": "PATCH /labels/:label",
    "member-DELETE-label": "DELETE /labels/:label", "body-id": "POST /projects/:project/tasks", "bulk": "POST /finish",
    "no-signature": "POST /webhook", "own-role": "PATCH /me"}
OTHERS = {
    "count": "GET /count", "removed": "GET /members", "role-elsewhere": "GET /billing", "unsigned-session": "GET /me",
    "any-signature": "POST /webhook", "list-project": "GET /projects", "delete-project": "DELETE /projects/:project",
    "public-GET-count": "GET /count", "member-POST-invitations": "POST /invitations"}


@unittest.skipUnless(shutil.which("node"), "needs Node.js")
class AccessCase(unittest.TestCase):
    def faulty(self, *faults: str, added: dict | None = None, **variables: str) -> set[str]:
        with tempfile.TemporaryDirectory() as root:
            folder = shutil.copytree(DRIVER, Path(root, "tests/access"))
            shutil.copy(PRODUCT / "fixture.mjs", folder)
            shutil.copy(PRODUCT / "server.mjs", root)
            options = {"cwd": root, "env": {**os.environ, "FAULTS": " ".join(faults), **variables}, "text": True, "timeout": 300}
            (folder / "rules.json").write_text(subprocess.check_output(["node", "server.mjs", "--rules"], **options))
            (folder / "added").mkdir()
            (folder / "added/task.json").write_text(json.dumps(added or {}))
            done = subprocess.run(["node", "tests/access/run.mjs"], capture_output=True, check=False, **options)
        self.printed = done.stdout + done.stderr
        found = set(re.findall(r"^FAIL (\S+ \S+)", done.stdout.replace("/orgs/:org", ""), re.M))
        self.assertEqual(done.returncode, int(bool(found)), self.printed)
        return found


class Driver(AccessCase):
    def test_a_sound_product_passes(self) -> None:
        for style in ("api", "pages"):
            self.assertEqual(self.faulty(STYLE=style), set(), self.printed)
            self.assertIn("37 routes", self.printed)

    def test_a_secret_may_lead_to_the_sign_in_page_unless_a_wrong_one_does_too(self) -> None:
        self.assertEqual(self.faulty("ends-at-sign-in", STYLE="pages"), set(), self.printed)
        self.assertEqual(self.faulty("ends-at-sign-in", "any-signature", STYLE="pages"), {"POST /webhook"}, self.printed)

    def test_leaks_are_named_by_their_routes(self) -> None:
        self.assertEqual(self.faulty(*READS), set(READS.values()), self.printed)

    def test_writes_are_named_by_their_routes(self) -> None:
        self.assertEqual(self.faulty(*WRITES, STYLE="pages"), set(WRITES.values()), self.printed)

    def test_a_route_that_refuses_everybody_or_is_not_listed_fails(self) -> None:
        self.assertEqual(self.faulty("broken-DELETE-post", "unlisted", NO_TENANTS="1"), {"DELETE /posts/:post", "GET /notes"}, self.printed)
        self.assertIn("the allowed call fails too", self.printed)

    def test_a_builders_entry_neither_loosens_a_rule_nor_excuses_a_leak(self) -> None:
        added = {"DELETE /posts/:post": {"who": "public"}, "GET /dump": {"who": "public", "shows": ["note"]}}
        self.assertEqual(self.faulty("any-author", "new-route", added=added, NO_TENANTS="1"), set(added), self.printed)
        self.assertNotIn("no entry", self.printed)


class EachFault(AccessCase):
    def find_each(self, style: str) -> None:
        for fault, route in (READS | WRITES | OTHERS).items():
            with self.subTest(fault):
                self.assertIn(route, self.faulty(fault, STYLE=style), self.printed)

    def test_in_an_api(self) -> None:
        self.find_each("api")

    def test_in_pages(self) -> None:
        self.find_each("pages")

    def test_none_in_a_large_product(self) -> None:
        self.assertEqual(self.faulty(MORE_KINDS="5"), set(), self.printed)
