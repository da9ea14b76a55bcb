#include <gtest/gtest.h>

#include <algorithm>
#include <random>

#include "checks/items/escapes.h"
#include "checks/items/item_progress.h"
#include "checks/items/list_reader.h"
#include "checks/trials/like_flags.h"

namespace ez::agents::checks {
namespace {

Result<ItemList> list_of_output(const ListOutput& output, std::optional<ListForm> form = {},
                                std::string_view command = "") {
  const Items files{"a.py",     "b c.py",       "gr\xC3\xBCn.py", "error",
                    "web/a.py", "web/src/d.ts", "app/(shop)/e.ts"};
  return read_item_list(
      output, {ListedPaths(files, command), [](const std::string& path) { return path == "a.pyc"; }}, form);
}

TEST(ItemLists, ReadTheSameHoweverACommandWritesThem) {
  using namespace std::string_literals;
  for (const std::string& out :
       {"a b\nc\n"s, "a b\r\nc"s, "\xEF\xBB\xBF a b\n\nc\na b\n"s, "a b\0c\0"s, "\x1b[35ma b\x1b[0m\nc\n"s}) {
    const Result<ItemList> list = list_of_output({0, out, ""});
    ASSERT_TRUE(list.ok()) << out;
    EXPECT_EQ(list->items, (Items{"a b", "c"})) << out;
  }
  EXPECT_EQ(list_of_output({0, "a\na\na\n", ""})->repeated, 2U);
}

TEST(ItemLists, AnItemIsATrackedFileWithItsMessages) {
  const std::pair<ListOutput, Items> cases[] = {
      {{0, "./b c.py\n\"gr\\303\\274n.py\"\na.pyc\n", ""}, {"b c.py", "gr\xC3\xBCn.py"}},
      {{0, "a.py web/a.py\n", ""}, {"a.py", "web/a.py"}},
      {{0, "a.py\nweb\n", ""}, {"a.py", "web"}},
      {{2, "app/(shop)/e.ts(1,2): no a.py\n  a.py:3 has it\n", ""},
       {"app/(shop)/e.ts\n(1,2): no a.py\na.py:3 has it"}},
      {{2, "src/d.ts(1,2): bad\n", "make: *** Error 2"}, {"web/src/d.ts\n(1,2): bad"}},
      {{1, "> lint b c.py\n\n/workspace/a.py\n  1:2  bad\n\n1 problem\n", ""}, {"a.py\n1:2  bad"}},
      {{1, "a.py:1: bad\nweb/a.py:2: note: here\nerror: 1 found\n", ""},
       {"a.py\n1: bad\nweb/a.py:2: note: here"}},
      {{101, "", "error: bad\n --> a.py:1:2\n  |\nnote: set here\n --> web/a.py:1:1\n"},
       {"a.py\n1:2: error: bad"}},
      {{1, "", "# shop\nvet: ./a.py:1:2: bad\n"}, {"a.py\n1:2: bad"}},
      {{1, "Checking\n", "[warn] a.py\n[warn] 1 file\n"}, {"a.py\n[warn] a.py"}}};
  for (const auto& [output, items] : cases) {
    const Result<ItemList> list = list_of_output(output);
    ASSERT_TRUE(list.ok()) << output.out << output.errors;
    EXPECT_EQ(list->items, items);
  }
  EXPECT_EQ(list_of_output({0, "a.py\n", ""}, {}, "cd web && lint")->items, Items{"web/a.py"});
  EXPECT_EQ(list_of_output({0, "a.py\na.pyc\n", ""})->unused, Items{"a.pyc"});
  EXPECT_EQ(list_of_output({0, "a.py:1: note: untyped\nSuccess in a.py\n", ""}, ListForm::kFiles)->items,
            Items());
}

TEST(ItemLists, TheSummaryOfACleanCheckerIsNoItem) {
  for (const char* out :
       {"Alles in Ordnung!\n", "\n> lint\n> eslint .\n\n", "Checking files\nAll 3 are fine.\n",
        "a.py:1: note: untyped\nSuccess: no issues\n", "-----\nRated at 10/10\n"})
    EXPECT_EQ(list_of_output({0, out, "", true})->items, Items()) << out;
  EXPECT_EQ(list_of_output({0, "0 issues.\n", "", true})->unused, Items{"0 issues."});
  for (const ListOutput& output : {ListOutput{0, "users\n", "", true},
                                   {0, "add a key\n", "", false},
                                   {1, "add a key\n", "", true},
                                   {0, "reformat a.py\n", "", true},
                                   {0, "add a\nadd b\nadd c\nadd d\n", "", true}})
    EXPECT_FALSE(list_of_output(output)->items.empty()) << output.out;
}

TEST(ItemLists, MessagesThatAreLeftOutAreCounted) {
  std::string out;
  for (int i = 0; i < 900; ++i) out += "a.py:1: caf\xE9\n";
  const std::string item = list_of_output({1, out, ""})->items.at(0);
  EXPECT_LT(item.size(), 1'600U);
  EXPECT_EQ(message_lines_of(item), 900);
}

TEST(ItemLists, AFailureIsNoEmptyList) {
  EXPECT_TRUE(list_of_output({1, "a\n", ""}).ok()) << "a linter";
  EXPECT_TRUE(list_of_output({0, "", "a warning"}).ok());
  EXPECT_FALSE(list_of_output({1, "", ""}).ok());
  EXPECT_FALSE(list_of_output({0, "a\n\xff\n", ""}).ok());
  EXPECT_FALSE(list_of_output({0, std::string(kMaxItemBytes + 1, 'a'), ""}).ok());
  EXPECT_FALSE(list_of_output({1, "no inputs were found\n", ""}, ListForm::kFiles).ok());
  for (const ListForm form : {ListForm::kLines, ListForm::kFiles, ListForm::kMentions}) {
    EXPECT_TRUE(list_of_output({1, "", ""}, form).ok()) << "grep, when all is done";
    for (const ListOutput& output : {ListOutput{1, "a.py\n", "Traceback\n  File \"a.py\", line 1"},
                                     {2, "", ""},
                                     {137, "a.py:1: bad\n", ""},
                                     {2, "a.py:1:old\n", "grep: lib: No such file or directory"}})
      EXPECT_FALSE(list_of_output(output, form).ok()) << output.status << output.errors;
  }
}

TEST(ItemLists, AbsenceFromTheListIsNotEnough) {
  const auto after = [](Items listed, std::vector<FileChange> files) {
    ItemList list;
    list.items = std::move(listed);
    list.form = ListForm::kFiles;
    const ItemProgress progress = progress_of_items({"a\n1\n2", "b\n1"}, list, {std::move(files)});
    return std::to_string(progress.done) + (progress.has_advanced ? " advanced" : "");
  };
  const FileChange edit{"a", "", 'M', false, 1, 1, ""};
  EXPECT_EQ(after({}, {}), "0");
  EXPECT_EQ(after({}, {edit}), "2 advanced");
  EXPECT_EQ(after({"a\n2", "b\n1"}, {edit}), "0 advanced");
  EXPECT_EQ(after({"a\nsyntax error"}, {edit}), "0");
  EXPECT_EQ(after({"c\n1\n2", "b\n1"}, {{"c", "a", 'R', false, 0, 0, ""}}), "0");
}

TEST(ItemLists, BatchesHaveEachItemOnceAndKeepFilesWhole) {
  std::mt19937 random(1);
  for (int round = 0; round < 200; ++round) {
    Items items;
    const std::size_t files = random() % 700;
    for (std::size_t i = 0; i < 2 * files; ++i)
      items.push_back("./f" + std::to_string(i % files) + "\n" + std::to_string(i));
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

TEST(Escapes, AConvertedFileIsNotDeletedAndAnyFileMaySilence) {
  const auto file = [](std::string path, char status, std::string patch = "") {
    return FileChange{std::move(path), "", status, false, 0, 0, std::move(patch)};
  };
  const Changes changes{{file("a.js", 'D'), file("a.ts", 'A'), file("b.js", 'D'), file("other.js", 'D'),
                         file("c.js", 'M', "@@ -1 +0,0 @@\n-old\n"),
                         file("d.js", 'M', "@@ -1 +1 @@\n-f()\n+f() // eslint-disable-line\n")}};
  EXPECT_EQ(finding_texts(escapes_in(changes, {"a.js", "./b.js", "c.js\n1: old"})),
            (Items{"items were deleted or emptied: b.js, c.js",
                   "files got a comment that silences a checker: d.js"}));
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
