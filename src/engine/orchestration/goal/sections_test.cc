#include "orchestration/goal/sections.h"

#include <gmock/gmock.h>

namespace ez::orchestration::goals {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

TEST(Sections, EachItemAndParagraphIsABehaviourAndNoWordIsLost) {
  const std::string text =
      "## 2. Votes\n\nMembers vote.\n\n1. Once,\n   and no more:\n   - not twice\n\n2) Freely\n\nTies "
      "stay.\n\n---\n### Top\n* Sorted\n## Links\n- Other\n";
  std::string from_windows = "\xEF\xBB\xBF";
  for (const char c : text) from_windows += c == '\n' ? " \r\n" : std::string(1, c);
  for (const std::string& saved : {text, from_windows}) {
    for (const char* heading : {"2. Votes", "votes", "## 2. Votes"})
      EXPECT_THAT(
          *behaviours_under(saved, heading),
          ElementsAre("Members vote.\nOnce,\nand no more:\n- not twice", "Freely", "Ties stay.", "Sorted"));
  }
}

TEST(Sections, AHeadingHasToBeThereOnceWithText) {
  const std::string text = "# A\nx\n# A\ny\n# B\n# C\n```\n# D\n```\n";
  EXPECT_THAT(behaviours_under(text, "A").error().message(), HasSubstr("more than one"));
  EXPECT_THAT(behaviours_under(text, "B").error().message(), HasSubstr("no text"));
  EXPECT_THAT(behaviours_under(text, "D").error().message(), HasSubstr("no heading"));
}

}  // namespace
}  // namespace ez::orchestration::goals
