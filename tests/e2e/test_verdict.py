"""Terminal, console, MCP, pull request and proof show the same verdict."""
import json
import os
import re
import shutil
import subprocess
import sys
import unittest
from pathlib import Path

from forge_case import ForgeCase, script, work
from github_stand_in import GitHub
from harness import ROOT, git
from mcp_stdio import connect

TESTS = """import unittest


class T(unittest.TestCase):
    def test_green(self):
        self.assertEqual(1, 1)

    def test_red(self):
        self.assertEqual(1, 2)
"""
SUITE = "python3 -B -m unittest"
ONCE = {"on_failure": "fail", "retry": {"max_attempts": 1}}
# The tasks of a run, and its headline.
RUNS = [
    ([work("a", verify="test -s a.txt")], "Checked: `test -s a.txt` failed before and passes now"),
    ([work("a", verify=SUITE, old_failures="accept")], f"Checked: `{SUITE}` passes except for tests that failed before (test_it.T::test_red)"),
    ([script("a", verify="test -s a.txt"), script("b")], "Partly checked: `test -s a.txt` passes, but there is no check for b"),
    ([work("a", "echo 'def broken(:' > a.py", verify="true")], "Not checked: there is no check"),
    ([script("a", verify="test ! -e b.txt"), script("b", dependencies=["a"], **ONCE)], "Failed: a check fails with the work of b"),
    ([work("a", verify="false", **ONCE)], "Failed: a check fails with the work of a"),
    ([work("a", "sed -i '7,$d' test_it.py", verify=SUITE)], "Needs review: the work of a is flagged"),
    ([work("a", "true", verify="test -s test_it.py")], "Nothing was changed"),
]


def lines_of(verdict):
    steps = [f"{step['result'].replace('_', ' ')}: {step['text']}" for step in verdict["steps"]]
    findings = [": ".join(filter(None, (one["severity"], one["task"], one["text"]))) for one in verdict["findings"]]
    return [verdict["headline"], *steps, *findings]


def without_layout(text):
    return "\n".join(line.strip().rstrip(".") for line in text.replace("`", "").splitlines() if line.strip())


@unittest.skipUnless(shutil.which("chromium"), "chromium is not installed")
class EveryClient(ForgeCase):
    def in_console(self, runs):
        sys.path.insert(0, str(ROOT / "tests/console"))
        from tools import node_packages
        world = {"url": self.server.url, "token": (self.box.data / "token").read_text().strip(), "runs": runs,
                 "packages": str(node_packages()), "chromium": shutil.which("chromium")}
        return json.loads(subprocess.check_output(["node", str(Path(__file__).with_name("verdict_browser.mjs"))],
                                                  env={**os.environ, "EZ_CONSOLE": json.dumps(world)}, timeout=300))

    def play(self, tasks):
        self.start(tasks, publish=None)
        return self.until(lambda: ((run := self.server.run(self.run_id))["finished_at"] or run["waiting_for_person"]) and run)

    def test_all_show_what_the_server_has_derived(self):
        self.up(forge := self.stand_in(GitHub))
        (forge.clone / "test_it.py").write_text(TESTS)
        git(forge.clone, "add", "-A")
        git(forge.clone, "commit", "-qm", "Add tests")
        runs = [self.play(tasks) for tasks, _ in RUNS]
        self.assertEqual([run["verdict"]["headline"] for run in runs], [headline for _, headline in RUNS])
        console = self.in_console([run["id"] for run in runs])
        (mcp := connect(self, self.box.data, forge.clone)).initialize()
        for run in runs:
            name, verdict = run["id"], run["verdict"]
            shown = {"terminal": self.ez("show", name), "console": console[name]["text"], "MCP": mcp.call("result", run=name)}
            if run["head"]:
                self.ez("pr", name, "--no-follow-up")
                shown |= {"pull request": forge.requests[-1].body, "proof": self.ez("proof", name)}
                self.assertEqual(json.loads(self.ez("proof", name, "--json"))["predicate"]["verdict"], verdict)
            for client, text in shown.items():
                with self.subTest(client=client, verdict=verdict["headline"]):
                    if client == "pull request":  # findings first, each under its label
                        headline, *steps = lines_of({**verdict, "findings": []})
                        parts = [headline, *(one[key] for one in verdict["findings"] for key in ("label", "text")), *steps]
                        self.assertRegex(" ".join(text.split()), ".*".join(map(re.escape, parts)))
                    else:
                        self.assertIn(without_layout("\n".join(lines_of(verdict))), without_layout(text))
                    if verdict["outcome"] == "not_checked":
                        self.assertNotRegex(text, r"\bpass(ed|es)\b")
            is_green = bool(re.search("[✔+] " + re.escape(verdict["headline"]), shown["terminal"]))
            self.assertEqual([is_green, console[name]["green"]], [verdict["outcome"] == "checked"] * 2)
            if verdict["outcome"] == "not_checked":
                self.assertNotIn(forge.tip(forge.requests[-1].branch), [commit for commit, _, _ in forge.statuses])


if __name__ == "__main__":
    unittest.main()
