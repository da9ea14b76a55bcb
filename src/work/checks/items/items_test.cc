#include <gtest/gtest.h>

#include <random>

#include "checks/items/escapes.h"
#include "checks/trials/like_flags.h"

namespace ez::agents::checks {
namespace {

TEST(ItemLists, ReadTheSameHoweverACommandWritesThem) {
  using namespace std::string_literals;
  for (const std::string& out :
       {"a b\nc\n"s, "a b\r\nc"s, "\xEF\xBB\xBF a b\n\nc\na b\n"s, "a b\0c\0"s, "\x1b[35ma b\x1b[0m\nc\n"s}) {
    const Result<ItemList> list = read_item_list({0, out, ""}, false);
    ASSERT_TRUE(list.ok()) << out;
    EXPECT_EQ(list->items, (Items{"a b", "c"})) << out;
  }
  EXPECT_EQ(read_item_list({0, "a\na\na\n", ""}, false)->repeated, 2U);
}

TEST(ItemLists, AFailureIsNoEmptyList) {
  EXPECT_TRUE(read_item_list({1, "a\n", ""}, false).ok()) << "a linter";
  EXPECT_TRUE(read_item_list({1, "", ""}, true).ok()) << "grep, when all is done";
  EXPECT_TRUE(read_item_list({0, "", "a warning"}, false).ok());
  EXPECT_FALSE(read_item_list({1, "", ""}, false).ok());
  EXPECT_FALSE(read_item_list({1, "a\n", "Traceback"}, true).ok());
  EXPECT_FALSE(read_item_list({2, "", ""}, true).ok());
  EXPECT_FALSE(read_item_list({0, "a\n\xff\n", ""}, true).ok());
  EXPECT_FALSE(read_item_list({0, std::string(kMaxItemBytes + 1, 'a'), ""}, true).ok());
}

TEST(ItemLists, BatchesHaveEachItemOnceAndKeepFilesWhole) {
  std::mt19937 random(1);
  for (int round = 0; round < 200; ++round) {
    Items items;
    const std::size_t files = random() % 700;
    for (std::size_t i = 0; i < 2 * files; ++i)
      items.push_back("./f" + std::to_string(i % files) + ":" + std::to_string(i));
    Items found;
    std::map<std::string, std::size_t> batch_of;
    const auto batches = batches_of(items, 8, [&](const std::string&) { return 1 + random() % 9'000; });
    for (std::size_t i = 0; i < batches.size(); ++i) {
      EXPECT_LE(batches[i].size(), 2U * 40);
      for (const std::string& item : batches[i])
        EXPECT_EQ(batch_of.emplace(path_of_item(item), i).first->second, i);
      found.insert(found.end(), batches[i].begin(), batches[i].end());
    }
    std::ranges::sort(found);
    std::ranges::sort(items);
    EXPECT_EQ(found, items);
  }
}

TEST(Escapes, AConvertedFileIsNotDeletedAndOnlyItemsCount) {
  const auto file = [](std::string path, char status, std::string patch = "") {
    return FileChange{std::move(path), "", status, false, 0, 0, std::move(patch)};
  };
  const Changes changes{{file("a.js", 'D'), file("a.ts", 'A'), file("b.js", 'D'), file("other.js", 'D'),
                         file("c.js", 'M', "@@ -1 +0,0 @@\n-old\n"),
                         file("d.js", 'M', "@@ -1 +1 @@\n-f()\n+f() // eslint-disable-line\n")}};
  EXPECT_EQ(finding_texts(escapes_in(changes, {"a.js", "./b.js", "c.js:1: old", "d.js"})),
            (Items{"items were deleted or emptied: b.js, c.js",
                   "items got a comment that silences a checker: d.js"}));
}

TEST(LikeFlags, AChangedValueOrOrderStandsAlone) {
  std::vector<Finding> flags;
  const auto add = [&](const std::string& before, const std::string& after) {
    flags.push_back(flag_at("expectation_changed", after));
    flags.back().tests = {"test_" + std::to_string(flags.size())};
    flags.back().lines = "-self.assertEqual(" + before + ")\n+assert " + after + "\n";
  };
  for (int i = 0; i < 60; ++i) add("f(x), " + std::to_string(i), "f(x) == " + std::to_string(i));
  for (const char* other : {"f(x) == 8", "f(x) == f(x)", "f(x) == 7 or True", "x(f) == 7", "f(x) != 7"})
    add("f(x), 7", other);
  const std::vector<Finding> grouped = group_like_flags(flags);
  ASSERT_EQ(grouped.size(), 6U);
  EXPECT_EQ(grouped[0].parts.size(), 60U);
  EXPECT_EQ(grouped[0].text, "60 tests are changed in the same way, such as test_1");
}

}  // namespace
}  // namespace ez::agents::checks
