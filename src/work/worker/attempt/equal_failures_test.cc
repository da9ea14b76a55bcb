#include "worker/attempt/equal_failures.h"

#include <gtest/gtest.h>

namespace ez::agents {
namespace {

// Three have begun, and their check printed that before any work.
void begin_three(ItemGroup& group, const std::string& first, const std::string& second) {
  for (const std::string& printed : {first, second, std::string()})
    ASSERT_TRUE(group.enter([&] { return printed; }, Cancellation()).ok());
}

Status enter_next(ItemGroup& group) {
  return group.enter([] { return std::string(); }, Cancellation());
}

TEST(EqualFailures, ThreeStopTheRest) {
  ItemGroup group;
  begin_three(group, "no module", "no module");
  for (const bool is_stopped : {false, false, true})
    EXPECT_EQ(group.leave("no module", "No module named x"), is_stopped);
  EXPECT_EQ(enter_next(group).error().message(),
            "not begun, since the first 3 items failed in the same way: No module named x");
}

TEST(EqualFailures, ASuccessOrAnotherFailureLetsAllGo) {
  for (const std::optional<std::string>& second : {std::optional<std::string>(), {"other"}, {""}}) {
    ItemGroup group;
    begin_three(group, "no module", "no module");
    EXPECT_FALSE(group.leave("no module", ""));
    EXPECT_FALSE(group.leave(second, ""));
    EXPECT_TRUE(enter_next(group).ok());
    EXPECT_FALSE(group.leave("no module", "") || group.leave("no module", ""));
  }
}

TEST(EqualFailures, NobodyWaitsWhereTheCheckTellsItemsApart) {
  ItemGroup group;
  begin_three(group, "line 1", "line 2");
  EXPECT_TRUE(enter_next(group).ok());
}

}  // namespace
}  // namespace ez::agents
