#include "base/value_members.h"

#include <gtest/gtest.h>

namespace ez {
namespace {

TEST(ValueMembers, TextsSkipOtherKindsAndAreBounded) {
  const Value map = Value::Map{{"list", Value::List{"a", 1, "b", "c"}}, {"text", "a"}};
  EXPECT_EQ(texts_at(map, "list", 2), (std::vector<std::string>{"a", "b"}));
  EXPECT_EQ(texts_at(map, "list").size(), 3U);
  EXPECT_TRUE(texts_at(map, "text").empty());
  EXPECT_TRUE(texts_at(map, "absent").empty());
}

}  // namespace
}  // namespace ez
