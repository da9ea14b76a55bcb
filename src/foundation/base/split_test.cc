#include "base/split.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ez {
namespace {

using testing::ElementsAre;

TEST(Split, ASeparatorHasAPartOnEachSide) {
  EXPECT_THAT(split_between(".a..b.", '.'), ElementsAre("", "a", "", "b", ""));
  EXPECT_THAT(split_between<std::string_view>("", '.'), ElementsAre(""));
}

TEST(Split, AnEndBeginsNoPart) {
  EXPECT_THAT(split_ended("\na\n\n", '\n'), ElementsAre("", "a", ""));
  EXPECT_THAT(split_ended(std::string_view("a\0b", 3), '\0'), ElementsAre("a", "b"));
  EXPECT_THAT(split_ended("", '\n'), ElementsAre());
}

TEST(Split, TakesOnePartAtATime) {
  std::string_view text = "a,,b";
  for (const std::string_view part : {"a", "", "b", ""}) EXPECT_EQ(take_until(text, ','), part);
  EXPECT_TRUE(text.empty());
}

TEST(Split, JoinsParts) {
  EXPECT_EQ(join_texts({}, ", "), "");
  EXPECT_EQ(join_texts({"", "a", "", "b"}, ","), "a,,b");
}

}  // namespace
}  // namespace ez
