#include "config/toml.h"

#include <gtest/gtest.h>

#include "base/json.h"

namespace ez::config {
namespace {

TEST(Toml, BecomesAValue) {
  const auto value =
      parse_toml("\xEF\xBB\xBF# c\r\na.b = [1, 2.5, {c = 'd'}]\r\n[[e]]\r\nf = true\r\ng = 2020-01-02");
  EXPECT_EQ(to_json(*value), R"({"a":{"b":[1,2.5,{"c":"d"}]},"e":[{"f":true,"g":"2020-01-02"}]})");
  EXPECT_EQ(to_json(*parse_toml("")), "{}");
}

TEST(Toml, AnErrorNamesThePlaceAndNotTheText) {
  EXPECT_EQ(parse_toml("a = 1\nkey = secret").error().message(), "invalid TOML at line 2, column 7");
  for (const char* text : {"a = 1\na = 2", "[a]\n[a]", "[\n", "[[#", "a = [}", "a = 2020-01-02T:", "\xff"}) {
    EXPECT_FALSE(parse_toml(text).ok()) << text;
  }
}

TEST(Toml, IsBounded) {
  std::string key = "a";
  for (int i = 0; i < 100'000; ++i) key += ".a";
  EXPECT_FALSE(parse_toml(key + " = 1").ok());
  EXPECT_FALSE(parse_toml("[" + key + "]").ok());
  EXPECT_TRUE(parse_toml("a = '" + key + "'").ok());
  EXPECT_FALSE(parse_toml("a = " + std::string(100'000, '[')).ok());
  EXPECT_FALSE(parse_toml(std::string(5 << 20, '\n')).ok());
}

}  // namespace
}  // namespace ez::config
