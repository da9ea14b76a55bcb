"""The scripts that decide what is built, tested, linted and measured."""
import os
import re
import runpy
import shutil
import subprocess
import sys
import tempfile
import unittest
import xml.etree.ElementTree as ElementTree
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "tests"), str(ROOT / "tests/e2e")]
import affected  # noqa: E402
import soak_list  # noqa: E402
import suites  # noqa: E402
from harness import git  # noqa: E402


class InARepository(unittest.TestCase):
    def setUp(self) -> None:
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        git(self.root, "init", "-q", "-b", "main")

    def write(self, name: str, text: str) -> None:
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)
        (self.root / name).chmod(0o755)

    def copy(self, *names: str) -> None:
        for name in names:
            self.write(name, (ROOT / name).read_text())

    def commit(self) -> None:
        git(self.root, "add", "-A")
        git(self.root, "commit", "-qm", "A change", "--allow-empty")

    def call(self, *command: str, **variables: str) -> subprocess.CompletedProcess:
        return subprocess.run(command, cwd=self.root, env={"PATH": os.environ["PATH"], **variables}, text=True, capture_output=True)


class NewCode(InARepository):
    def test_moves_includes_and_comments_are_not_new_but_every_other_change_is(self) -> None:
        def source(module: str, body: str) -> str:
            return f'#include "{module}/a.h"\n\nnamespace ez::{module} {{\n{body}\n}}  // namespace ez::{module}\n'

        for name in ("moved", "stays", "edited"):
            self.write(f"old/{name}.cc", source("old", f"int {name}();"))
        self.commit()
        shutil.rmtree(self.root / "old")
        self.write("new/moved.cc", source("new", "int moved();"))
        self.write("old/stays.cc", "// A comment.\n#include <map>\n\n" + source("old", "int stays();"))
        self.write("new/edited.cc", source("new", "long edited();"))
        self.write("new/fresh.h", source("new", "int fresh();"))
        done = self.call(sys.executable, str(ROOT / "scripts/new-code"), "HEAD", "new/moved.cc", "old/stays.cc", "new/edited.cc", "new/fresh.h")
        self.assertEqual(done.stdout.split(), ["new/edited.cc", "new/fresh.h"], done.stderr)


class LintedUnits(InARepository):
    def test_without_a_build_a_file_is_read_alone_and_a_header_with_one_source(self) -> None:
        self.copy("cmake/units_of.py")
        for name, text in {"a.h": "", "a.cc": '#include "a.h"', "b.h": "", "c.cc": '#include "b.h"', "d.cc": '#include "b.h"', "e.cc": ""}.items():
            self.write(f"src/wing/{name}", text)
        said = self.call(sys.executable, "cmake/units_of.py", "-", "src/wing/a.h", "src/wing/b.h", "src/wing/e.cc")
        self.assertEqual(sorted(Path(line).name for line in said.stdout.splitlines()), ["a.cc", "c.cc", "e.cc"], said.stderr)


class Build(InARepository):
    def test_it_goes_on_after_an_upgrade_of_a_precompiled_system_header(self) -> None:
        def build_with(status: int) -> int:
            self.write("system/status.h", f"enum {{ kStatus = {status} }};")
            os.utime(self.root / "system/status.h", (status, status))  # as old as its package
            built = self.call("scripts/build", "quick")
            self.assertEqual(built.returncode, 0, built.stdout + built.stderr)
            return self.call("build/quick/program").returncode

        self.copy("scripts/build", "scripts/prerequisites", "cmake/progress.py")
        self.write("main.cc", "int main() { return kStatus; }")
        self.write("CMakeLists.txt", """cmake_minimum_required(VERSION 3.25)
            project(program CXX)
            include_directories(SYSTEM system)
            add_executable(program main.cc)
            target_precompile_headers(program PRIVATE <status.h>)""")
        self.assertEqual([build_with(3), build_with(4)], [3, 4])
        linked = (self.root / "build/quick/program").stat().st_mtime_ns
        self.assertEqual(self.call("scripts/build", "quick").returncode, 0)
        self.assertEqual((self.root / "build/quick/program").stat().st_mtime_ns, linked)


class SoakList(InARepository):
    def test_a_test_runs_in_ci_in_its_part_or_in_both(self) -> None:
        self.copy("tests/run_python.py", "tests/soak_list.py", "tests/suites.py", "tests/heavy.toml")
        self.write("tests/main.txt", "")
        self.write("tests/soak.txt", "[one]\ntest_a.*.test_long  # why\n+test_a.A.test_both\n[two]\ntest_a.A.test_other\n")
        self.write("tests/some/test_a.py", "import unittest\nclass A(unittest.TestCase):\n" + "".join(
            f"    def test_{name}(self): pass\n" for name in ("both", "long", "other", "short")))
        for part, ran, listed in (("", "both short", "long other"), ("one", "both long", "both long")):
            done = self.call(sys.executable, "tests/run_python.py", "tests/some", "test_*.py", "report.xml", EZ_SOAK=part)
            self.assertEqual(done.returncode, 0, done.stderr)
            report = ElementTree.parse(self.root / "report.xml")
            for tag, names in (("testcase", ran), ("listed", listed)):
                self.assertEqual([node.get("name") for node in report.iter(tag)], [f"test_a.A.test_{name}" for name in names.split()])

    def test_every_part_of_the_list_is_run_by_the_soak(self) -> None:
        parts = re.findall(r"(?ms)^soak_(\w+)\(\) \{ #[^\n]*(.*?)^\}", (ROOT / "scripts/soak").read_text())
        self.assertEqual({entry.part for entry in soak_list.ENTRIES}, {name for name, body in parts if re.search(r"\blisted\b", body)})


class Suites(InARepository):
    def test_a_main_test_runs_with_its_group_and_then_not_with_its_file(self) -> None:
        self.copy("tests/run_python.py", "tests/soak_list.py", "tests/suites.py", "tests/heavy.toml")
        self.write("tests/soak.txt", "")
        self.write("tests/main.txt", "[one]\ntest_a.A.test_main\n[two]\ntest_a.A.test_renamed\n")
        self.write("tests/some/test_a.py", "import unittest\nclass A(unittest.TestCase):\n    def test_main(self): pass\n    def test_other(self): pass\n")
        for pattern, without, ran in (("@one", "1", "main"), ("test_a.py", "1", "other"), ("test_a.py", "", "main other")):
            done = self.call(sys.executable, "tests/run_python.py", "tests/some", pattern, "report.xml", EZ_WITHOUT_MAIN=without)
            self.assertEqual(done.returncode, 0, done.stderr)
            self.assertEqual([node.get("name") for node in ElementTree.parse(self.root / "report.xml").iter("testcase")],
                             [f"test_a.A.test_{name}" for name in ran.split()])
        self.assertEqual(self.call(sys.executable, "tests/run_python.py", "tests/some", "@two", "report.xml").returncode, 1)

    def test_heavy_suites_take_turns_unless_a_change_concerns_them(self) -> None:
        even, odd = (suites.resting(["docs/README.md"], commit) for commit in ("a0", "a1"))
        self.assertCountEqual(even + odd, suites.HEAVY)
        for commit in ("a0", "a1"):
            self.assertNotIn("brokers", suites.resting(["src/integrations/queue/kafka/a.cc"], commit))

    def test_ci_looks_at_what_came_after_its_last_pass(self) -> None:
        self.copy("scripts/base-commit")
        commits = []
        for _ in range(3):
            self.commit()
            commits.append(git(self.root, "rev-parse", "HEAD").strip())

        def base(suite: str) -> str:
            return self.call("scripts/base-commit", EZ_SUITE=suite, EZ_TEST_CACHE=str(self.root)).stdout.strip()

        self.assertEqual([base(""), base("ci")], [commits[2], commits[0]])
        self.write("ci-passed", commits[1])
        self.assertEqual(base("ci"), commits[1])


class Soak(InARepository):
    def test_the_oldest_parts_run_as_far_as_they_fit_and_the_tree_records_them(self) -> None:
        self.copy("scripts/soak")
        self.write(".gitignore", "build\n")
        for name in ("setup", "build", "test"):
            self.write(f"scripts/{name}", '#!/bin/sh\necho "ran $EZ_SOAK."\n')
        passes = {part.partition(":")[0]: "2026-01-01 abc 9999 s" for part in self.call("scripts/soak", "--list").stdout.splitlines()}
        passes |= {"kills": "2026-03-01 abc 5 s", "api": "2026-02-01 abc 5 s"}
        del passes["neo4j"]
        self.write("tests/soak-passed.txt", "".join(f"{part} {line}\n" for part, line in passes.items()))
        self.commit()
        self.assertEqual(re.findall(r"ran (\w+)\.", self.call("scripts/soak", "--oldest", JOBS="1").stdout), ["neo4j", "api", "kills"])
        recorded = (self.root / "tests/soak-passed.txt").read_text()
        self.assertEqual(re.findall(rf"(\w+) \S+ {git(self.root, 'rev-parse', 'HEAD')[:12]}", recorded), ["api", "kills", "neo4j"])
        self.assertEqual(len(recorded.splitlines()), len(passes) + 1)

    def test_it_resumes_for_one_commit_and_size_and_says_why_a_part_was_skipped(self) -> None:
        self.copy("scripts/soak")
        self.write(".gitignore", "build\n")
        self.write("tests/soak-passed.txt", "")
        for name in ("setup", "build"):
            self.write(f"scripts/{name}", "#!/bin/sh\n")
        self.write("scripts/test", '#!/bin/sh\necho "ran $EZ_SOAK $EZ_KILLS"\n'
                                   'case $EZ_SOAK in neo4j) echo "skipped: no Java"; exit 77;; api) exit 1;; esac\n')
        self.commit()
        first = self.call("scripts/soak", "kills", "neo4j", "api", "own-repositories", SMALL="1")
        self.assertEqual(first.returncode, 1)
        for line in ("ran kills 12", "neo4j skipped: no Java", "api FAILED", "own_repositories skipped: it needs EZ_CLONES",
                     "1 parts passed, 1 failed, 2 skipped"):
            self.assertIn(line, first.stdout)
        resumed = self.call("scripts/soak", SMALL="1").stdout
        self.assertRegex(resumed, r"kills passed .*\(remembered\)")
        self.assertEqual([f"ran {part} " in resumed for part in ("kills", "neo4j", "api")], [False, True, True])
        self.assertIn("ran kills 100", self.call("scripts/soak").stdout)
        self.commit()
        self.assertIn("ran kills 12", self.call("scripts/soak", SMALL="1").stdout)
        status = self.call("scripts/soak", "--status").stdout
        self.assertRegex(status, rf"(?m)^kills +\S+ {git(self.root, 'rev-parse', 'HEAD')[:12]} \d+ s small")
        self.assertRegex(status, r"(?m)^api +has not passed")

    def test_parts_run_side_by_side_and_can_be_interrupted(self) -> None:
        self.copy("scripts/soak")
        for name in ("setup", "build"):
            self.write(f"scripts/{name}", "#!/bin/sh\n")
        os.mkfifo(self.root / "meeting")
        self.write("scripts/test", '#!/bin/sh\nsh -c \'kill -INT $$\' && exit 1\n'
                                   'case $EZ_SOAK in api) timeout 60 cat meeting;; *) echo met | timeout 60 tee meeting;; esac\n')
        self.assertIn("2 parts passed", self.call("scripts/soak", "kills", "api").stdout)

    def test_the_crash_of_a_fuzzer_is_a_failure_though_it_has_the_status_of_a_skip(self) -> None:
        self.copy("scripts/soak", "scripts/fuzz")
        for name in ("scripts/setup", "scripts/build", "tests/fuzz/a_fuzz.cc"):
            self.write(name, "#!/bin/sh\n")
        for status, counts in ((0, "1 parts passed, 0 failed, 0 skipped"), (77, "0 parts passed, 1 failed, 0 skipped")):
            self.write("build/fuzz/tests/fuzz/a_fuzz", f"#!/bin/sh\nexit {status}\n")
            self.assertIn(counts, self.call("scripts/soak", "fuzz").stdout)


class Delays(InARepository):
    def test_a_seed_chooses_the_delays_and_other_programs_have_none(self) -> None:
        def delays(seed: str, name: str) -> list[str]:
            done = self.call(str(ROOT / "scripts/delayed"), seed, "strace", "-e", "clock_nanosleep", f"./{name}", *["."] * 4)
            self.assertEqual(done.returncode, 0, done.stderr)
            return re.findall(r"tv_nsec=(\d+)", done.stderr)

        for name in ("ez", "other"):
            (self.root / name).symlink_to(shutil.which("sync"))
        first = delays("1", "ez")
        self.assertTrue(first)
        self.assertEqual(delays("1", "ez"), first)
        self.assertNotEqual(delays("2", "ez"), first)
        self.assertEqual(delays("1", "other"), [])


class Affected(InARepository):
    def test_changes_are_unpushed_uncommitted_or_untracked(self) -> None:
        self.copy("scripts/base-commit")
        for name in ("same", "edited"):
            self.write(name, "")
        self.commit()
        git(self.root, "update-ref", "refs/remotes/origin/main", "HEAD")
        self.write("committed", "")
        self.commit()
        self.write("edited", "more")
        self.write("new é", "")
        self.assertEqual(affected.changed_files(self.root), ["committed", "edited", "new é"])

    def test_a_file_chooses_its_programs_and_an_unknown_one_those_of_make_test(self) -> None:
        for path, names in (("src/work/checks/run/a_test.cc", "checks_tests"), ("docs/adr/build.md", ""),
                            ("cmake/EzCost.cmake", "units main.* simulation tidy_* workflow_tests"),
                            ("src/server/healing/a.cc", "healing_tests e2e_tests.healing"), ("tests/e2e/test_top.py", "e2e_tests.top script_tests")):
            self.assertEqual(affected.programs_of_file(path), set(names.split()), path)
        self.assertIn("e2e_tests.new", affected.programs_of_file("tests/e2e/planner_cassette.py"))


class Bench(unittest.TestCase):
    def test_figures_that_are_missing_or_implausible_are_faults(self) -> None:
        faults_of = runpy.run_path(str(ROOT / "scripts/bench"))["faults_of"]
        least = {"calls_per_s": 500, "# requests/s": 200}
        self.assertEqual(faults_of('{"calls_per_s":1.06e+04}\n 900 requests/s', least), [])
        for output in ('{"calls_per_s": 127}\n 900 requests/s', '{"calls_per_s": 600}', '{"calls_per_s": 600}\n 900 requests/s, p50 nan'):
            self.assertEqual(len(faults_of(output, least)), 1, output)


if __name__ == "__main__":
    unittest.main()
