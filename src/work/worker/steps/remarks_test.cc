#include "worker/steps/remarks.h"

#include <gtest/gtest.h>

namespace ez::agents {
namespace {

std::vector<std::string> paths(const std::vector<ChangedFile>& changes) {
  std::vector<std::string> out;
  for (const ChangedFile& change : changes) out.push_back(change.path);
  return out;
}

using Paths = std::vector<std::string>;

TEST(Remarks, ACheckIsWhatItNamesItsSettingsAndOldTests) {
  const std::vector<ChangedFile> changes{
      {'M', "Makefile"},    {'D', "test.sh"},   {'M', "src/a.c"},           {'A', "tests/new_test.c"},
      {'M', "tests/old.c"}, {'M', "ci/run.sh"}, {'M', "src/money_test.go"}, {'M', "docs/tests.md"}};
  EXPECT_EQ(paths(changes_of_check(changes, "make test && ./ci/run.sh")),
            (Paths{"Makefile", "test.sh", "tests/old.c", "ci/run.sh", "src/money_test.go", "docs/tests.md"}));
  EXPECT_EQ(paths(changes_of_check({{'M', "src/latest.c"}, {'M', "contest/a.c"}}, "make")), Paths{});
  const Remark remark = remark_on_check({{'M', "Makefile"}, {'D', "test.sh"}});
  EXPECT_EQ(remark.text, "changed tests or test settings: Makefile, test.sh (removed)");
  EXPECT_EQ(remark.files, (Paths{"Makefile", "test.sh"}));
}

TEST(Remarks, TwoTasksTookOneNumber) {
  const auto taken = [](const std::string& mine, const std::string& other, char status = 'A') {
    return same_numbers({{status, mine}}, {{'A', other}}).size();
  };
  EXPECT_EQ(taken("db/0025_x.sql", "db/0025_y.sql"), 1U);
  EXPECT_EQ(taken("V7__x.sql", "V7__y.sql"), 1U);
  EXPECT_EQ(taken("db/0025_x.sql", "other/0025_y.sql"), 0U);
  EXPECT_EQ(taken("db/0025_x.sql", "db/0026_y.sql"), 0U);
  EXPECT_EQ(taken("db/0025_x.sql", "db/0025_x.sql"), 0U);  // that is a conflict of its own
  EXPECT_EQ(taken("db/0025_x.sql", "db/0025_y.md"), 0U);
  EXPECT_EQ(taken("db/0025_x.sql", "db/0025_y.sql", 'M'), 0U);
  EXPECT_EQ(taken("3_x.txt", "3_y.txt"), 0U);
  EXPECT_EQ(taken("plain", "plain2"), 0U);
}

}  // namespace
}  // namespace ez::agents
