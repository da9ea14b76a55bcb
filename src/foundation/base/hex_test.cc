#include "base/hex.h"

#include <gtest/gtest.h>

namespace ez {
namespace {

TEST(Hex, DigitsAndPercentEncoding) {
  EXPECT_EQ(to_hex({"\0\x1f\xff", 3}), "001fff");
  EXPECT_EQ(hex_digit_value('F'), 15);
  EXPECT_EQ(hex_digit_value('g'), -1);
  EXPECT_EQ(percent_encoded("aZ9-._~ /ä"), "aZ9-._~%20%2F%C3%A4");
  EXPECT_EQ(percent_encoded({"/\0", 2}, "/"), "/%00");
}

}  // namespace
}  // namespace ez
