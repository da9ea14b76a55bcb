#include "checks/items/culprits.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>

namespace ez::agents::checks {
namespace {

struct CulpritSearch {
  std::set<std::string> bad;
  bool names_them = false;
  std::size_t needed = 1;  // of the bad ones, for a failure
  int runs = 0;
  Failing kind = Failing::kTests;
  std::string also = "";  // in each failure

  std::optional<std::string> failure(const EditGroup& paths) {
    std::string text = also;
    std::size_t count = 0;
    for (const std::string& path : paths) {
      count += bad.count(path);
      if (names_them && bad.contains(path)) text += "in " + path + "\n";
    }
    return count >= needed ? std::optional(text) : std::nullopt;
  }

  std::set<std::string> among_128(std::size_t most = 8) {
    std::vector<EditGroup> groups;
    EditGroup all;
    for (int i = 0; i < 128; ++i) groups.push_back({all.emplace_back("m" + std::to_string(i) + ".py")});
    const auto run = [this](const EditGroup& paths) -> Result<std::optional<std::string>> {
      ++runs;
      return failure(paths);
    };
    const auto culprits = find_culprits(groups, failure(all).value(), run, most, kind);
    std::set<std::string> found;
    for (const Culprit& one : *culprits) found.insert(one.paths.at(0));
    return found;
  }
};

TEST(Culprits, ANamedFileTakesOneRun) {
  CulpritSearch search{{"m12.py"}, true};
  EXPECT_EQ(search.among_128(), search.bad);
  EXPECT_EQ(search.runs, 1);
}

TEST(Culprits, APathOutweighsOtherNames) {
  CulpritSearch search{.bad = {"m12.py"}, .names_them = true, .also = "import m1, m20, m30, m40, m50\n"};
  EXPECT_EQ(search.among_128(), search.bad);
  EXPECT_EQ(search.runs, 1);
}

TEST(Culprits, AllFilesThatACheckerNamesTakeOneRun) {
  CulpritSearch search{.bad = {}, .names_them = true, .kind = Failing::kDiagnostics};
  for (int i = 0; i < 40; ++i) search.bad.insert("m" + std::to_string(3 * i) + ".py");
  EXPECT_EQ(search.among_128(), search.bad);
  EXPECT_EQ(search.runs, 1);
}

TEST(Culprits, ACheckerThatNamesNoFileIsHalved) {
  CulpritSearch search{.bad = {"m64.py"}, .kind = Failing::kDiagnostics};
  EXPECT_EQ(search.among_128(), search.bad);
}

TEST(Culprits, OthersAreFoundByHalving) {
  CulpritSearch search{{"m0.py", "m64.py", "m127.py"}};
  EXPECT_EQ(search.among_128(), search.bad);
  EXPECT_LE(search.runs, 3 * 8);
  EXPECT_TRUE(search.among_128(2).empty());
}

TEST(Culprits, OfTwoThatFailTogetherOneIsKept) {
  CulpritSearch search{{"m3.py", "m90.py"}, false, 2};
  EXPECT_EQ(search.among_128(), std::set<std::string>{"m90.py"});
}

TEST(Culprits, EditsThatMayNeedEachOtherAreOneGroup) {
  std::vector<BatchFile> files{
      {"src/tax.py", "", true}, {"src/cart.py", "import tax", false}, {"src/user.py", "syntax", true}};
  ASSERT_EQ(group_edits(files).size(), 2U);
  EXPECT_EQ(group_edits(files)[0], (EditGroup{"src/tax.py", "src/cart.py"}));
  files.push_back({"settings.toml", "", false});
  EXPECT_EQ(group_edits(files).size(), 1U);
}

}  // namespace
}  // namespace ez::agents::checks
