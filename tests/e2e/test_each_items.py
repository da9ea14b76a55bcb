"""The items of `ez do --each`: real tools as lists, the evidence that an item is done, and agents that stop early."""
import json
import os
import shutil
import sys
import unittest
from pathlib import Path

from conda import conda_prefix
from harness import ROOT, wait_until
from llm_provider import SECRET, Provider
from test_each import EachCase

sys.path.insert(0, str(ROOT / "tests/servers"))
from processes import installed  # noqa: E402

START = """
import json, os, re, signal, subprocess, sys
from pathlib import Path
prompt = Path(sys.argv[1]).read_text()
is_first = "You go first" in prompt
items = json.loads(re.search(r"(?:no others|Your items): (.*)", prompt)[1])
paths = [Path(item.splitlines()[0]) for item in items]
def fix(*files):
    for path in files:
        path.write_text(re.sub(r".*old.*\\n", "", path.read_text()))
print("Remove the old lines", flush=True)
"""
GREP = "git grep -n old -- src"
PYTHON = "import os as old\nnew = 1\n"


class ItemCase(EachCase):
    def agent(self, script):
        agent = {"runner": "cli", "cli": {"command": ["python3", "-c", START + script, "{prompt_file}"]}}
        (self.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {"mine": agent}}))

    def sources(self, text=PYTHON, ending="py", count=5, **more):
        """The first agent gets 0, 2 and 4 of five."""
        (self.repository / "src").mkdir(exist_ok=True)
        self.commit({**{f"src/m{n}.{ending}": text.replace("NN", str(n)) for n in range(count)}, **more})

    def sweep(self, command=GREP, *more, status=0, **variables):
        return self.ez("do", "Remove the old lines", "--each", command, "--no-review", "--verify", "python3 -m unittest", *more, status=status, **variables)

    def assert_serves(self, command, message, folder="/usr/bin", count=5, **variables):
        self.agent(f"assert all({message!r} in item for item in items), items\nfix(*paths)")
        self.assertIn(f"Checked: {count} of {count} items are done", self.sweep(command, PATH=f"/usr/bin:/bin:{folder}", **variables))
        self.assertEqual(self.agents_run(), ["first", "batch-1.0"])
        self.assertIn(f" {count} files changed", self.git("diff", "--shortstat", "HEAD", "ez/r1"))


def python_tools():
    packages = ["ruff==0.17.9", "mypy==2.5.0"]
    script = '"$1" -m venv "$0" && shift && "$0/bin/pip" install -q "$@"'
    name = "-".join(["lists", sys.implementation.cache_tag, *packages]).replace("==", "-")
    return installed(name, lambda folder: ["sh", "-c", script, folder, sys.executable, *packages]) / "bin"


def node_tools():
    packages = ["typescript@7.1.2", "eslint@10.17.0"]
    return installed("-".join(["lists", *packages]), lambda folder: ["npm", "install", "-g", "--ignore-scripts", "--prefix", folder, *packages]) / "bin"


class Tools(ItemCase):
    def test_git_grep(self):
        self.sources(**{"src/grün und blau.py": PYTHON})
        self.assert_serves(GREP, "1:import os", count=6)

    def test_rg(self):
        self.sources()
        self.assert_serves("rg 'as old'", "import os", conda_prefix("ripgrep=14") / "bin")

    def test_ruff(self):
        self.sources()
        self.assert_serves("ruff check src", "F401", python_tools())

    def test_a_checker_that_is_clean_starts_no_agent(self):
        self.sources("new = 1\n")
        self.agent("os.abort()")
        said = self.sweep("ruff check src", PATH=f"/usr/bin:/bin:{python_tools()}")
        self.assertRegex(said, "the list is empty")
        self.assertIn("name no tracked file: All checks passed!", said)
        self.assertEqual(self.agents_run(), [])

    def test_the_work_of_a_fixer_lands_without_batches(self):
        self.sources(count=40)
        self.agent("os.system('ruff check --fix src')")
        self.assertIn("Checked: 40 of 40 items are done", self.sweep("ruff check src", PATH=f"/usr/bin:/bin:{python_tools()}"))
        self.assertEqual((self.agents_run(), len(self.changed("r1"))), (["first"], 40))


class HeavyTools(ItemCase):
    def folder_of(self, program):
        return Path(shutil.which(program) or self.skipTest(f"{program} is not installed")).parent

    def test_mypy(self):
        self.sources("old: int = ''\ndef untyped():\n    noted: int = 1\n")
        self.assert_serves("mypy src", "[assignment]", python_tools())

    def test_tsc(self):
        self.sources("export const old: number = '';\nexport {};\n", "ts", **{"tsconfig.json": '{"compilerOptions": {"lib": ["es5"]}}'})
        self.assert_serves("tsc --noEmit", "TS2322", node_tools())

    def test_eslint(self):
        self.sources("var old = 1;\nexport {};\n", "js", **{"eslint.config.mjs": "export default [{rules: {'no-var': 'error'}}];\n"})
        self.assert_serves("eslint .", "no-var", node_tools())

    def test_go_vet(self):
        self.sources("package src\n\nfunc FNN(old int) { old = old }\n", "go", **{"go.mod": "module shop\n\ngo 1.19\n"})
        self.assert_serves("go vet ./...", "self-assignment", self.folder_of("go"))

    def test_clippy(self):
        self.sources("pub fn old() -> u8 { return 1; }\npub fn new() {}\n", "rs", **{
            "Cargo.toml": '[package]\nname = "shop"\nversion = "0.1.0"\nedition = "2021"\n', ".gitignore": "target\nCargo.lock\n__pycache__\n",
            "src/lib.rs": "#![deny(clippy::needless_return)]\n" + "".join(f"pub mod m{n};\n" for n in range(5))})
        self.assert_serves("cargo clippy", "unneeded `return`", self.folder_of("cargo-clippy"),
                           RUSTUP_HOME=os.environ.get("RUSTUP_HOME", str(Path.home() / ".rustup")))


class Evidence(ItemCase):
    def test_the_check_of_an_agent_reads_the_list_as_ez_does(self):
        self.sources()
        self.agent("fix(*paths[1:]); os.system('/ez/check > /tmp/said'); fix(paths[0]); os.system('/ez/check >> /tmp/said && cp /tmp/said /ez/artifacts/prompt')")
        self.sweep("grep --color=always -n old src/*.py")
        self.assertRegex(self.prompt_of("batch-1.0"), "^Still listed:\nsrc/m1.py\n1:import os as old\nFAILED.*\nNone of your items is listed")

    def test_a_broken_file_that_hides_the_others_is_flagged(self):
        self.sources()
        self.agent("if is_first: fix(*paths); paths[0].write_text('broken')")
        self.assertIn("only with the changes to src/m0.py: src/m1.py, src/m3.py", self.sweep("git grep -n broken || " + GREP, status=1))

    def test_so_is_one_that_silences_the_command_altogether(self):
        self.sources()
        self.agent("fix(*paths)\nPath('src/m2.py').write_text('def (:')")
        said = self.sweep(f"git grep -qF '(:' -- src || {GREP}", status=1)
        self.assertIn("off the list only with the changes to src/m2.py: src/m1.py, src/m3.py", said)

    def test_escapes_are_sought_in_the_whole_change(self):
        self.sources(count=1)
        self.agent("os.system('mv src/m0.py . && echo \"# ruff: noqa\" >> shop.py')")
        self.assertRegex(self.sweep(status=1), "(?s)moved without a change: src/m0.py.*silences a checker: shop.py")

    def test_files_that_are_ignored_or_left_the_list_unchanged_are_named(self):
        self.sources(count=1, **{".gitignore": "*.out\n__pycache__\n"})
        self.agent("Path('shop.py').write_text('TOTAL = 1  # shared')")
        said = self.sweep("touch a.out; git grep -q shared || ls a.out src/*.py")
        self.assertRegex(said, "(?s)Partly checked: .*but not all of them were changed.*nobody changed their files: src/m0.py")
        self.assertIn("name no tracked file: a.out", said)

    def test_the_first_agent_may_do_other_items_than_its_own(self):
        self.sources()
        self.agent("fix(*([Path('src/m1.py')] if is_first else paths))\nif is_first: print('EZ-OUTCOME: blocked')")
        self.assertIn("Checked: 5 of 5 items are done", self.sweep())


class Stops(ItemCase):
    def test_what_crashed_agents_have_done_lands(self):
        self.sources(count=3)
        self.agent("Path('/ez/artifacts/prompt').write_text(prompt); fix(paths[0]); os.abort()")
        self.assertRegex(self.sweep(), "(?s)Checked: 3 of 3 items are done.*an agent stopped early")
        self.assertIn("-import os as old", self.prompt_of("batch-1.0"))
        self.assertEqual(max(task["attempt"] for task in self.view()["tasks"]), 1)

    def test_what_is_done_at_the_limit_of_time_lands(self):
        self.sources(count=1)
        self.agent("fix(*paths)\nif os.environ['EZ_RUN'] == 'r2': signal.pause()")
        saved = self.box.root / "job.yaml"
        self.sweep(GREP, "--save", str(saved))
        saved.write_text(saved.read_text().replace("2h", "5s"))
        self.assertRegex(self.ez("run", str(saved), "--follow"), "(?s)Checked: 1 of 1 items.*an agent stopped early")

    def test_what_is_done_at_the_limit_of_turns_lands(self):
        self.sources()
        provider = Provider([("run_command", {"command": "sed -i /old/d src/*.py"})] * 9)
        self.addCleanup(provider.close)
        provider.configure(self.box.data)
        agent = {"runner": "llm", "models": ["scripted-1"], "limits": {"max_turns": 2}}
        (self.box.data / "agents.yaml").write_text(json.dumps({"version": 1, "types": {"mine": agent}}))
        self.assertRegex(self.sweep(EZ_TEST_KEY=SECRET), "(?s)Checked: 5 of 5 items are done.*an agent stopped early")
        self.assertEqual(self.agents_run(), ["first"])

    def test_a_retry_has_the_edits_of_cancelled_batches(self):
        self.sources(count=12)
        # Each run edits other items, so an edit that is lost stays undone.
        self.agent("""
run = os.environ["EZ_RUN"]
fix(*(paths if is_first else {"r1": paths[:2], "r2": paths[2:3], "r3": paths[3:]}[run]))
if not is_first and run != "r3":
    print("waiting in " + run, flush=True)
    signal.pause()
""")
        self.sweep(GREP, "--detach", "--yes")
        for run in ("r1", "r2"):
            wait_until(lambda run=run: len(self.agents_run(run)) > 1 and self.ez("logs", run).count("waiting in " + run) == 2, "both batches wait")
            self.ez("cancel", run)
            self.ez("retry", run)
        self.assertIn("Checked: 12 of 12 items are done", self.ez("follow", "r3"))
        self.ez("apply")
        self.assertRegex(self.git("show", "--shortstat", "--format=%B"), r"^Remove the old lines\s+12 files changed")


if __name__ == "__main__":
    unittest.main()
