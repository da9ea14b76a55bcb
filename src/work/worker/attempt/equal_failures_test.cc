#include "worker/attempt/equal_failures.h"

#include <gtest/gtest.h>

namespace ez::agents {
namespace {

ItemOutput printed(const char* item, const char* text) { return {Value(std::string(item)), text}; }

// Three have begun, and their check printed that before any work.
void begin_three(ItemGroup& group, const ItemOutput& first, const ItemOutput& second) {
  for (const ItemOutput& output : {first, second, ItemOutput()})
    ASSERT_TRUE(group.enter([&] { return output; }, Cancellation()).ok());
}

void begin_three_with_a_mistyped_check(ItemGroup& group) {
  begin_three(group, printed("x1", "no module"), printed("x2", "no module"));
}

Status enter_next(ItemGroup& group) {
  return group.enter([] { return ItemOutput(); }, Cancellation());
}

bool stop_the_rest(const std::vector<ItemOutput>& failures) {
  ItemGroup group;
  bool is_stopped = false;
  for (const ItemOutput& failure : failures) is_stopped = group.leave(failure, "");
  return is_stopped;
}

TEST(EqualFailures, ThreeStopTheRest) {
  ItemGroup group;
  begin_three_with_a_mistyped_check(group);
  for (const bool is_stopped : {false, false, true})
    EXPECT_EQ(group.leave(printed("x1", "no module"), "No module named x"), is_stopped);
  EXPECT_EQ(enter_next(group).error().message(),
            "not begun, since the first 3 items failed in the same way: No module named x");
}

TEST(EqualFailures, ASuccessOrAnotherFailureLetsAllGo) {
  const ItemOutput same = printed("x1", "no module");
  for (const std::optional<ItemOutput>& second :
       {std::optional<ItemOutput>(), {printed("x2", "other")}, {printed("x2", "")}}) {
    ItemGroup group;
    begin_three_with_a_mistyped_check(group);
    EXPECT_FALSE(group.leave(same, ""));
    EXPECT_FALSE(group.leave(second, ""));
    EXPECT_TRUE(enter_next(group).ok());
    EXPECT_FALSE(group.leave(same, "") || group.leave(same, ""));
  }
}

TEST(EqualFailures, AnItemThatOccursByChanceMakesNoDifference) {
  EXPECT_TRUE(
      stop_the_rest({printed("1", "status 127"), printed("2", "status 127"), printed("3", "status 127")}));
  EXPECT_TRUE(stop_the_rest({printed("1", "status 1: no test_1.py"), printed("2", "status 1: no test_2.py"),
                             printed("10", "status 1: no test_10.py")}));
}

TEST(EqualFailures, BatchesAreEqualButForTheirItems) {
  const auto batch = [](const std::string& first, const std::string& second) {
    return ItemOutput{Value(Value::List{Value(first), Value(second)}),
                      "status 1: no " + first + ", " + second};
  };
  EXPECT_TRUE(stop_the_rest({batch("1", "10"), batch("2", "20"), batch("3", "30")}));
}

TEST(EqualFailures, AnyOtherDifferenceCounts) {
  const ItemOutput first = printed("1", "1: got 4"), second = printed("2", "2: got 4");
  EXPECT_TRUE(stop_the_rest({first, second, printed("3", "3: got 4")}));
  for (const char* text : {"3: got 5", "3: got 43", "3: got", "2: got 4"})
    EXPECT_FALSE(stop_the_rest({first, second, printed("3", text)})) << text;
}

TEST(EqualFailures, NobodyWaitsWhereTheCheckTellsItemsApart) {
  ItemGroup group;
  begin_three(group, printed("x1", "line 1"), printed("x2", "line 2"));
  EXPECT_TRUE(enter_next(group).ok());
}

TEST(EqualFailures, NobodyWaitsWhereTheCheckListsAllItems) {
  ItemGroup group;
  begin_three(group, printed("x1", "left: x1 x2 x3"), printed("x2", "left: x1 x2 x3"));
  EXPECT_TRUE(enter_next(group).ok());
}

}  // namespace
}  // namespace ez::agents
