#include "runners/conversation/layout.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ez::agents {
namespace {

TEST(RepositoryLayout, ShowsUpperFoldersAndJoinsChains) {
  EXPECT_EQ(repository_layout({}), "");
  EXPECT_EQ(repository_layout(
                {".github/ci.yml", "README", "docs/a.md", "src/org/shop/A.java", "src/org/shop/B.java"}),
            "./: docs/ src/ README .github/\nsrc/org/shop/: A.java B.java\ndocs/: a.md");
  EXPECT_THAT(repository_layout({"a\n## Orders"}), testing::Not(testing::HasSubstr("\n")));
}

TEST(RepositoryLayout, IsBounded) {
  std::vector<std::string> paths;
  for (int i = 0; i < 5'000; ++i) paths.push_back("part" + std::to_string(i % 200) + "/" + std::to_string(i));
  const std::string layout = repository_layout({paths.begin(), paths.end()});
  EXPECT_LE(layout.size(), kMaxLayoutBytes);
  EXPECT_THAT(layout, testing::HasSubstr(" more)\npart0/: 0 "));
}

}  // namespace
}  // namespace ez::agents
