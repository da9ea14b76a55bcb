#include "base/ascii.h"

#include <gtest/gtest.h>

namespace ez {
namespace {

TEST(Ascii, OnlyItsOwnLettersHaveACase) {
  EXPECT_EQ(lower("@AZ[ Ä"), "@az[ Ä");
  EXPECT_TRUE(contains_ignoring_case("Nightly-Build", "LY-b"));
  EXPECT_TRUE(contains_ignoring_case("", ""));
  EXPECT_FALSE(contains_ignoring_case("Ä", "ä"));
}

TEST(Ascii, BlanksGoAtBothEndsOnly) {
  EXPECT_EQ(strip(" \ta b\r\n"), "a b");
  EXPECT_EQ(strip(" \n"), "");
  EXPECT_EQ(strip(" a\n", " "), "a\n");
}

}  // namespace
}  // namespace ez
