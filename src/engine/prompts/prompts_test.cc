#include "prompts/prompts.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ez::prompts {
namespace {

TEST(Prompts, InsertedTextIsNotExpanded) {
  const std::string sent =
      text("feedback/refused", {{"reason", "{{advice}} \\\n {{"}, {"advice", "{{reason}}"}});
  EXPECT_THAT(sent, testing::HasSubstr("{{advice}} \\\n {{"));
  EXPECT_THAT(sent, testing::EndsWith("{{reason}}"));
}

}  // namespace
}  // namespace ez::prompts
