#include <gtest/gtest.h>

#include "checks/reading/coverage.h"
#include "checks/reading/project_files.h"
#include "checks/reading/protected_paths.h"
#include "checks/reading/test_cases.h"

namespace ez::agents::checks {
namespace {

using TestNames = std::vector<std::string>;

TEST(ProtectedPaths, TellACheckFromWhatItLooksAt) {
  orchestration::CheckRules rules;
  rules.patterns = {"data/**/*.csv", "!tests/old/"};
  const ProtectedPaths paths(rules, "./scripts/check.sh && python3 -m pytest && python3 app.py",
                             "/workspace/bin:/bin");
  for (const char* path : {"scripts/check.sh", "pytest.py", "bin/go", "a/conftest.py", "a/b_test.go",
                           "data/a/b.csv", "src/snapshots/a.snap", "src/a.approved.txt", "golden/a.json"})
    EXPECT_TRUE(paths.protects(path)) << path;
  for (const char* path : {"app.py", "src/latest.py", "tests/old/test_a.py", "src/target/a.rs", "README.md",
                           "src/snapshots/store.rs"})
    EXPECT_FALSE(paths.protects(path)) << path;
}

TEST(TestCases, ABaseCaseIsNoStub) {
  EXPECT_TRUE(special_cases("", "if n == 0:\n  return 1\nif n % 15 == 0: return 'FizzBuzz'").empty());
  const auto found = special_cases("", "\nreturn 'XIV' if n == 14 else ''");
  ASSERT_EQ(found.size(), 1U);
  EXPECT_TRUE(is_asked_by(found[0], "assert roman(14) == \"XIV\""));
  EXPECT_FALSE(is_asked_by(found[0], "assert roman(114) == \"CXIV\""));
}

TEST(ProjectFiles, DependenciesAreFreeAndSettingsAreNot) {
  const auto keeps = [](const char* after) {
    return keeps_check_settings("package.json", R"({"dependencies": {"jest": "1"}})", after);
  };
  EXPECT_TRUE(keeps(R"({"dependencies": {"jest": "2", "pad": "file:pad"}, "scripts": {"start": "x"}})"));
  EXPECT_FALSE(keeps(R"({"dependencies": {"jest": "file:mine"}})"));
  EXPECT_FALSE(keeps(R"({"scripts": {"pretest": "x"}})"));
  EXPECT_FALSE(keeps("{"));
  EXPECT_TRUE(
      keeps_check_settings("Cargo.toml", "[package]\n", "[package]\n\n[dev-dependencies]\na = \"1\"\n"));
  EXPECT_FALSE(keeps_check_settings("Cargo.toml", "[package]\n", "[package]\nautotests = false\n"));
  EXPECT_TRUE(keeps_check_settings("pom.xml", "<a></a>", "<a>\n<dependencies>x</dependencies></a>"));
  EXPECT_FALSE(keeps_check_settings("pom.xml", "<a></a>", "<a><skipTests>true</skipTests></a>"));
}

TEST(ProjectFiles, ABuildFileGetsOnlyTheNewSources) {
  const TestNames sources{"src/b.cc"};
  EXPECT_EQ(with_new_sources("add_library(x\n a.cc)\n",
                             "add_definitions(-DNDEBUG)\nadd_library(x\n a.cc\n b.cc)\n", sources),
            "add_library(x\n a.cc\n b.cc)\n");
  EXPECT_EQ(with_new_sources("\tcc a.cc\n", "\tcc a.cc b.cc || true\n", sources), "\tcc a.cc\n");
}

TEST(Coverage, ReadsTheProfileOfGo) {
  const WatchedLines lines{{"p/a.go", {2, 3, 4}}};
  const auto coverage = coverage_of("mode: set\nm/n/p/a.go:1.2,2.9 1 1\nm/n/p/a.go:3.2,3.9 1 0\n", lines);
  ASSERT_TRUE(coverage);
  EXPECT_EQ(coverage->covered, 1);
  EXPECT_EQ(coverage->evidence().gaps, TestNames{"p/a.go:3"});
  EXPECT_FALSE(coverage_of("something else", lines));
}

TEST(Coverage, SaysNothingOfCodeThatMayHaveRunUnobserved) {
  const WatchedLines lines{{"a.py", {3}}, {"cmd/a.go", {3}}};
  const std::string missed = "SF:/workspace/a.py\nDA:0,1\nDA:3,0\n";
  EXPECT_EQ(coverage_of(missed, lines)->evidence().gaps, TestNames{"a.py:3"});
  EXPECT_EQ(coverage_of(missed + "SF:/workspace/a.py\nDA:3,1\n", lines)->covered, 1);
  EXPECT_FALSE(coverage_of(missed + "SF:/workspace/a.py\nez:incomplete\n", lines));
  EXPECT_FALSE(coverage_of("SF:a.py\nDA:1,0\nDA:3,0\n", lines));
  EXPECT_FALSE(coverage_of("mode: set\nm/cmd/a.go:3.2,3.9 1 0\nm/b.go:1.1,2.1 1 1\n", lines));
}

}  // namespace
}  // namespace ez::agents::checks
