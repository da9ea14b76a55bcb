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

TEST(Ascii, NamesHaveOnlyTheGivenCharacters) {
  EXPECT_TRUE(is_alphanumeric_or("azAZ09_", "_"));
  EXPECT_TRUE(is_alphanumeric_or("", ""));
  for (const char c : {'/', ':', '@', '[', '`', '{', '\0', '\xC3'})
    EXPECT_FALSE(is_alphanumeric_or(std::string(1, c), "_"));
  EXPECT_TRUE(is_lower_alphanumeric_or("az-09", "-"));
  EXPECT_FALSE(is_lower_alphanumeric_or("aZ", "-"));
  EXPECT_EQ(upper("`az{ä"), "`AZ{ä");
}

}  // namespace
}  // namespace ez
