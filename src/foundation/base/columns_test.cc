#include "base/columns.h"

#include <gtest/gtest.h>

namespace ez {
namespace {

TEST(Columns, WideCharactersTakeTwoAndCombiningMarksNone) {
  EXPECT_EQ(columns_of(""), 0U);
  EXPECT_EQ(columns_of("a {} b"), 6U);
  EXPECT_EQ(columns_of("日本語"), 6U);
  EXPECT_EQ(columns_of("ที่นี่"), 2U);
  EXPECT_EQ(columns_of("น้ำ ທຳ"), 5U);
  EXPECT_EQ(columns_of("✔ done…"), 7U);
  EXPECT_EQ(columns_of("👍🏽"), 2U);
  EXPECT_EQ(columns_of("\xff\xfe"), 2U);
  EXPECT_EQ(columns_of(std::string(200'000, 'a') + "語"), 200'002U);
}

TEST(Columns, PaddingAlignsEveryScript) {
  EXPECT_EQ(padded("日本", 6), "日本  ");
  EXPECT_EQ(padded("ที่นี่", 6), "ที่นี่    ");
  EXPECT_EQ(padded("ทำ", 4), "ทำ  ");
  EXPECT_EQ(padded("longer", 3), "longer");
  EXPECT_EQ(padded("", 0), "");
}

TEST(Columns, ACutKeepsCharactersWhole) {
  EXPECT_EQ(fitted("日本語", 6), "日本語");
  EXPECT_EQ(fitted("日本語", 5), "日本…");
  EXPECT_EQ(fitted("日本語", 4), "日…");
  EXPECT_EQ(fitted("ที่นี่มี", 2), "ที่…");
  EXPECT_EQ(fitted("ทำทำ", 3), "ทำ…");
  EXPECT_EQ(fitted("ab", 1), "…");
  EXPECT_EQ(fitted("ab", 0), "");
  EXPECT_EQ(first_columns("語", 1), "");
  EXPECT_EQ(first_columns("ab", SIZE_MAX), "ab");
}

}  // namespace
}  // namespace ez
