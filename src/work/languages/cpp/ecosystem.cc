// C and C++ with CMake.
#include "languages/ecosystem.h"

namespace ez::languages::cpp {
namespace {

std::optional<Project> detect_cmake(const FileTree& folder) {
  if (!folder.has("CMakeLists.txt")) return std::nullopt;
  Project out = tested_by("C or C++", "CMakeLists.txt", "cmake",
                          {"cmake -S . -B \"$HOME/build\"", "cmake --build \"$HOME/build\" -j 2",
                           "ctest --test-dir \"$HOME/build\" --output-on-failure --no-tests=error"});
  out.verify = out.test[0] + " && " + out.test[1] + " && " + out.test[2];
  out.network = false;
  if (!folder.says("CMakeLists.txt", R"((?i)^\s*(enable_testing|add_test|include\s*\(\s*CTest)\b)"))
    out.evidence = Evidence::kSources;
  return out;
}

}  // namespace

std::vector<Ecosystem> ecosystems() {
  Ecosystem out;
  out.commands = command_rules();
  out.detect = detect_cmake;
  out.without_installer = "conanfile.txt vcpkg.json";
  out.generated_files = "CMakeFiles/ CMakeCache.txt CTestTestfile.cmake *.o";
  out.test_settings = "CMakePresets.json CTestConfig.cmake CTestCustom.cmake";
  out.linter_settings = ".clang-tidy .clang-format";
  out.build_files = "CMakeLists.txt *.cmake meson.build";
  out.test_commands = "ctest";
  out.found_no_tests = "^No tests were found";
  out.build_failures = "undefined reference to";
  out.programs = "cmake ctest ninja meson";
  out.installations = {{"share/cmake-*", "bin share"}};
  out.libraries = {{"cmake", "share/cmake-*"}};
  out.build_caches = {{".cache/ccache", ""}};
  return {out};
}

}  // namespace ez::languages::cpp
