#include "runners/llm/logged_input.h"

#include <gtest/gtest.h>

namespace ez::agents {
namespace {

TEST(LoggedInput, NamesTheFileBeforeItsText) {
  EXPECT_EQ(logged_input(Value::Map{{"content", "a\n"}, {"path", "b"}}), R"({"path":"b","content":"a\n"})");
  EXPECT_EQ(logged_input(Value::Map{}), "{}");
}

}  // namespace
}  // namespace ez::agents
