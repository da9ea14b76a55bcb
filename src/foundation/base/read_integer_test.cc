#include "base/read_integer.h"

#include <gtest/gtest.h>

namespace ez {
namespace {

TEST(ReadInteger, WholeTextOrItsStart) {
  int number = 0;
  EXPECT_TRUE(read_integer("-12", number));
  EXPECT_EQ(number, -12);
  for (const char* text : {"", "+1", " 1", "1x", "99999999999"}) EXPECT_FALSE(read_integer(text, number));
  EXPECT_EQ(leading_integer<int>("12x"), 12);
  for (const char* text : {"", "x", "-1", "99999999999"}) EXPECT_EQ(leading_integer<unsigned>(text), 0U);
}

}  // namespace
}  // namespace ez
