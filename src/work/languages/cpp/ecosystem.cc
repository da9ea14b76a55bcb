// C and C++ with CMake.
#include "languages/ecosystem.h"
#include "base/re2_text.h"
#include "languages/text.h"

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

class CtestLines final : public ResultLines {
 public:
  using ResultLines::ResultLines;
  void read(std::string_view line) override {
    static const RE2 kTest(
        R"( *\d+/\d+ Test +#\d+: (.+?) \.*(?: +|\*\*\*)(Passed|Failed|Skipped|Not Run|Timeout|)"
        R"(Exception|Subprocess|Child)(.*) sec)");
    std::string name, word, rest;
    if (!line.ends_with(" sec") || !RE2::FullMatch(re2_text(line), kTest, &name, &word, &rest)) return;
    out_.reported = true;
    out_.results.partial = true;  // each is a program, which may have many cases
    if (word == "Passed") return out_.add("", name, TestOutcome::kPassed);
    out_.add("", name,
             word == "Skipped" || contains(rest, "Disabled") ? TestOutcome::kSkipped : TestOutcome::kFailed);
  }
};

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
  out.result_lines = {make_lines<CtestLines>};
  out.found_no_tests = "^No tests were found";
  out.build_failures = "undefined reference to";
  // Cargo, cgo and the installers of Python and Node.js start the compilers too.
  out.programs =
      "cmake ctest ninja meson make cc c++ gcc g++ clang clang++ as ld ar ld.lld mold ccache pkg-config gcov "
      "clang-format clang-tidy";
  constexpr std::string_view kPrefix = "bin lib lib64 libexec include share";
  out.installations = {{"share/cmake-*", "bin share"},
                       {"libexec/gcc", kPrefix},
                       {"lib/gcc", kPrefix},
                       {"lib/clang", kPrefix},
                       {"conda-meta/history", "bin lib libexec include share ssl/cacert.pem ssl/cert.pem"}};
  constexpr std::string_view kOfGcc = "lib/gcc libexec/gcc include/c++ lib64/libstdc++* lib64/libgcc_s*";
  out.libraries = {{"cmake", "share/cmake-*"},
                   {"gcc", kOfGcc},
                   {"g++", kOfGcc},
                   {"c++", kOfGcc},
                   {"clang", "lib/clang include/c++"}};
  out.build_caches = {{".cache/ccache", ""}};
  return {out};
}

}  // namespace ez::languages::cpp
