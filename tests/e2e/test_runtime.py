"""Programs carry GCC's runtime (ADR 350): ez itself, and a small one that cmake/EzRuntime.cmake links."""
import os
import platform
import re
import shutil
import subprocess
import sys
import unittest
from pathlib import Path

from harness import EZ, ROOT, Sandbox
from sdks import output_of

sys.path[:0] = [str(ROOT / "deploy/package"), str(ROOT / "cmake")]
from layout import remove_run_path, run_path  # noqa: E402
from sbom import SHARED_RUNTIME, systems_own  # noqa: E402
from target_system import TargetSystem, target_system  # noqa: E402

PROJECT = f"""
cmake_minimum_required(VERSION 4.4)
project(probe CXX)
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
include("{ROOT}/cmake/EzRuntime.cmake")
add_executable(probe probe.cc)
target_link_libraries(probe re2)
"""
PROBE = """
#include <re2/re2.h>
#include <chrono>
#include <print>
#include <thread>

namespace __gnu_cxx {
const char* zoneinfo_dir_override() { return "zones"; }
}

int main() {
  std::jthread([] { std::println("{} {}", std::chrono::get_tzdb().version, 1.5); }).join();
  try {  // thrown by the system's libstdc++
    RE2::QuoteMeta({"a", size_t{1} << 62});
  } catch (const std::length_error&) {
    std::println("from a library");
  }
  try {  // passes a frame of RE2 that has something to destroy
    int unused;
    RE2::FullMatch("a", "(a)", RE2::Arg(&unused, [](const char*, size_t, void*) -> bool { throw 1; }));
  } catch (int) {
    std::println("through a library");
  }
}
"""
PROBE_OUTPUT = "2099z 1.5\nfrom a library\nthrough a library\n"


def built_probe(folder: Path, *options: object, **variables: object) -> Path:
    """It has to run in that folder."""
    files = {"CMakeLists.txt": PROJECT, "probe.cc": PROBE, "zones/tzdata.zi": "# version 2099z\nZ Etc/UTC 0 - UTC\n", "zones/leapseconds": ""}
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)
    output_of(["cmake", "-G", "Ninja", "-B", "build", *options], folder, **variables)
    output_of(["cmake", "--build", "build"], folder, **variables)
    return folder / "build/probe"


def assert_carries_runtime(case: unittest.TestCase, program: Path | str) -> None:
    case.assertNotIn("libstdc++", output_of(["readelf", "--dynamic", program], ROOT))
    symbols = output_of(["readelf", "--dyn-syms", "--wide", program], ROOT)
    case.assertIn("_Unwind_RaiseException", symbols)
    case.assertEqual(re.findall(r"UND (?!_Unwind_|__gcc_personality)(\w+@GCC_\S+)", symbols), [])
    mangled = re.findall(r"(?m)^ *\d+:(?: +\S+){5} +\d+ ([^@\s]+)", symbols)
    exported = output_of(["c++filt", "--no-params", *mangled], ROOT).splitlines()
    case.assertEqual([name for name in exported if re.match(r"([\w ]+ )?(std|__gnu_cxx|__cxxabiv1)::", name)], [])


class Runtime(unittest.TestCase):
    def setUp(self) -> None:
        box = Sandbox()
        self.addCleanup(box.close)
        self.folder = box.root

    def on_the_systems_runtime(self, *command: object) -> str:
        """The loader of a build machine can prefer the libraries of its compiler."""
        libraries = self.folder / "libraries"
        libraries.mkdir(exist_ok=True)
        for name in SHARED_RUNTIME:
            if os.path.exists(file := systems_own(name, TargetSystem())):
                shutil.copy(file, libraries / name)
        return output_of(list(command), self.folder, LD_LIBRARY_PATH=libraries)

    def test_ez_carries_it_and_keeps_it_to_itself(self) -> None:
        assert_carries_runtime(self, EZ)
        self.assertEqual(self.on_the_systems_runtime(EZ, "--version"), output_of([EZ, "--version"], self.folder))

    def test_time_zones_and_exceptions_of_libraries(self) -> None:
        probe = built_probe(self.folder)
        assert_carries_runtime(self, probe)
        self.assertEqual(self.on_the_systems_runtime(probe), PROBE_OUTPUT)

    def test_clang_finds_the_library_and_the_sanitizers_work(self) -> None:
        clang = output_of([ROOT / "scripts/prerequisites", "--find", "clang-22"], ROOT).strip()
        probe = built_probe(self.folder, f"-DCMAKE_CXX_COMPILER={clang}", "-DCMAKE_CXX_FLAGS=--no-default-config -fsanitize=address,undefined")
        self.assertEqual(self.on_the_systems_runtime(probe), PROBE_OUTPUT)

    def test_a_run_path_is_removed_unless_the_program_needs_it(self) -> None:
        own = self.folder / "own-libraries"
        own.mkdir()
        output_of(["bash", "-ec", f"""
            cc -x c -shared -o {own}/libzero.so - <<< 'int zero(void) {{ return 0; }}'
            cc -x c -o alone - -Wl,-rpath,{own} <<< 'int main(void) {{ return 0; }}'
            cc -x c -o needy - -Wl,-rpath,{own} -L{own} -lzero <<< 'int zero(void); int main(void) {{ return zero(); }}'"""], self.folder)
        for name in ("alone", "needy"):
            remove_run_path(self.folder / name, TargetSystem())
            output_of([self.folder / name], self.folder)
        self.assertNotIn(bytes(own), (self.folder / "alone").read_bytes())
        self.assertIn(str(own), run_path(self.folder / "needy"))


class Toolchain(unittest.TestCase):
    def setUp(self) -> None:
        box = Sandbox()
        self.addCleanup(box.close)
        self.folder = box.root

    def test_it_says_what_keeps_it_from_installing(self) -> None:
        programs = self.folder / "bin"
        programs.mkdir()
        for name in ("bash", "uname", "realpath", "ls"):
            (programs / name).symlink_to(shutil.which(name))
        for folder, reason in ("new", "needs micromamba"), ("bin", "is not empty"), ("a b", "only letters"), ("--help", "usage"):
            done = subprocess.run([ROOT / "scripts/toolchain", folder], cwd=self.folder, env={"PATH": str(programs)}, capture_output=True, text=True)
            self.assertEqual((done.returncode, done.stdout, done.stderr.count("\n")), (1, "", 1))
            self.assertIn(reason, done.stderr)
        self.assertFalse((self.folder / "new").exists())

    @unittest.skipUnless(os.environ.get("EZ_SYSTEMS") and shutil.which("micromamba"), "EZ_SYSTEMS=bookworm runs it, with micromamba")
    def test_what_it_installs_builds_against_the_systems_libraries(self) -> None:
        line = output_of([ROOT / "scripts/toolchain", "toolchain"], self.folder)
        self.assertEqual(output_of([ROOT / "scripts/toolchain", "toolchain"], self.folder), line)
        path = output_of(["bash", "-ec", f"{line}echo $PATH"], self.folder, PATH=os.defpath).strip()
        versions = output_of(["bash", "-ec", "c++ -dumpversion; cmake --version; python3 --version; node --version; npm --version; mvn --version"],
                             self.folder, PATH=path)
        self.assertRegex(versions, r"(?s)^16\..*version 4\.4\..*Python 3\.15\..*\nv26\..*Maven 3\.10\..*Java version: 25")
        probe = built_probe(self.folder, PATH=path)
        assert_carries_runtime(self, probe)
        remove_run_path(probe, TargetSystem())
        shutil.rmtree(self.folder / "toolchain")
        self.assertEqual(output_of([probe], self.folder), PROBE_OUTPUT)


@unittest.skipUnless(os.environ.get("EZ_CROSS_PACKAGES") and platform.machine() == "x86_64",
                     "after make package ARCH=arm64, EZ_CROSS_PACKAGES=build/packages-arm64 runs it")
class Emulated(unittest.TestCase):
    def test_time_zones_and_exceptions_of_libraries(self) -> None:
        box = Sandbox()
        self.addCleanup(box.close)
        probe = built_probe(box.root, "--toolchain", ROOT / "cmake/arm64.cmake")
        assert_carries_runtime(self, probe)
        self.assertEqual(output_of([*target_system(str(ROOT / "build/sysroot-arm64")).run, probe], box.root), PROBE_OUTPUT)


if __name__ == "__main__":
    unittest.main()
