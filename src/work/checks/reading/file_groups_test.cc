#include "checks/reading/file_groups.h"

#include <gtest/gtest.h>

namespace ez::agents::checks {
namespace {

TEST(FileGroups, NothingThatRunsIsFoldedAsDocs) {
  const std::pair<std::string_view, std::string_view> kCases[] = {
      {"src/a.py", "source"},       {"docs/conf.py", "source"},     {"words.txt", "source"},
      {"tests/test_a.py", "tests"}, {"CMakeLists.txt", "settings"}, {".github/workflows/ci.yaml", "settings"},
      {"README.md", "docs"},        {"docs/logo.svg", "docs"},      {"web/package-lock.json", "lock"},
      {"flake.lock", "lock"},       {"api/a.pb.go", "generated"}};
  for (const auto& [path, group] : kCases) EXPECT_EQ(group_name(group_of(path)), group) << path;
}

TEST(FileGroups, TheLastAttributeDecidesWhatIsGenerated) {
  const std::string_view attributes =
      "*.ts linguist-generated=true\r\nown.ts\t-linguist-generated\n# *.py linguist-generated\n";
  EXPECT_EQ(group_of("sdk/api.ts", attributes), FileGroup::kGenerated);
  EXPECT_EQ(group_of("sdk/own.ts", attributes), FileGroup::kSource);
  EXPECT_EQ(group_of("a.py", attributes), FileGroup::kSource);
}

}  // namespace
}  // namespace ez::agents::checks
