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

}  // namespace
}  // namespace ez
