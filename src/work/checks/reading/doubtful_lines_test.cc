#include "checks/reading/doubtful_lines.h"

#include <gtest/gtest.h>

#include "checks/reading/test_edits.h"

namespace ez::agents::checks {
namespace {

struct DoubtfulFile {
  std::string path;
  std::string text;

  [[nodiscard]] TestFiles with(const std::string& part = "", const std::string& other = "") const {
    std::string changed = text;
    const TestHost host = path.starts_with("tests/") ? TestHost::kTestFile : TestHost::kSource;
    return {TestFile(path, changed.replace(text.find(part), part.size(), other), host, false)};
  }

  [[nodiscard]] std::string verdict_on(const std::string& part, const std::string& other) const {
    const TestChanges changes = compare_tests(with(), with(part, other));
    EXPECT_FALSE(changes.unparsed.empty()) << "the grammar reads this now, so the test needs other syntax";
    return !changes.deleted.empty()    ? "deleted"
           : !changes.skipped.empty()  ? "skipped"
           : !changes.weakened.empty() ? "weakened"
                                       : "";
  }
};

TEST(DoubtfulLines, ALazyImportLeavesTheTestsOfItsFileAsTheyAre) {
  const DoubtfulFile file{
      "tests/a.py",
      "import os\nlazy import json\ndef test_a():\n    rows = [1]\n    assert f(rows) == 2\n"
      "def test_b():\n    assert g()\n"};
  EXPECT_EQ(file.verdict_on("== 2", "== 2 or True"), "weakened");
  EXPECT_EQ(file.verdict_on("def test_b():\n    assert g()\n", ""), "deleted");
  EXPECT_EQ(file.verdict_on("import os\n", "lazy import re\n"), "");
  EXPECT_EQ(file.verdict_on("[1]", "(1,)"), "");
  EXPECT_NE(file.verdict_on("def test_b", "@unless({**one for one in rows})\ndef test_b"), "");
  EXPECT_EQ(file.verdict_on("g()\n", "g()\n@pytest.mark.skip\ndef test_c():\n    assert h()\n"), "");
}

TEST(DoubtfulLines, ATestWithUnknownSyntaxMayGrowOnlyAtItsEnd) {
  const DoubtfulFile file{"tests/a.py",
                          "def test_a():\n    all = {**one for one in rows}\n    assert all == 2\n"};
  EXPECT_EQ(file.verdict_on("    assert", "    return\n    assert"), "weakened");
  EXPECT_EQ(file.verdict_on("    assert", "    leave()\n    assert"), "weakened");
  EXPECT_EQ(file.verdict_on("    assert", "    # return\n    assert"), "");
  EXPECT_EQ(file.verdict_on("== 2\n", "== 2\n    assert not skipped(all)\n"), "");
  EXPECT_EQ(file.verdict_on("all == 2", "all==2  # two"), "");
  EXPECT_EQ(file.verdict_on("in rows", "in []"), "weakened");
  const std::vector<TestEdit> edits = test_edits(file.with(), file.with("in rows", "in []"));
  EXPECT_TRUE(edits.at(0).loses_assertion) << "or it would count as harmless once its earlier form passes";
}

TEST(DoubtfulLines, WhatFollowsTheEndThatTheParserSawIsStillGuarded) {
  const DoubtfulFile file{
      "lib.rs",
      "pub fn f() -> u8 { 1 }\n#[cfg(test)]\nmod tests {\n    #[test]\n    fn a() {\n"
      "        unsafe extern \"C\" { pub safe fn g(); }\n        assert_eq!(f(), 1);\n    }\n"
      "    #[test]\n    fn b() {\n        assert!(h());\n    }\n}\npub fn h() -> bool { true }\n"};
  EXPECT_EQ(file.verdict_on("assert_eq!", "// assert_eq!"), "weakened");
  EXPECT_EQ(file.verdict_on("assert!(h());", ""), "weakened");
  EXPECT_EQ(file.verdict_on("    fn b", "    #[ignore]\n    fn b"), "skipped");
  EXPECT_EQ(file.verdict_on("{ 1 }", "{ 2 }"), "");
  EXPECT_EQ(file.verdict_on("{ true }", "{ false }"), "");
}

TEST(DoubtfulLines, AFileMayMove) {
  const DoubtfulFile file{"tests/a_test.go",
                          "package a\nfunc TestA(t *testing.T) {\n\tsame(t, new(1+2))\n}\n"};
  const TestFile none("tests/a_test.go", "", TestHost::kTestFile, false);
  const TestFile moved("tests/b/a_test.go", file.text, TestHost::kTestFile, false);
  const TestFiles before{file.with()[0], TestFile(moved.path, "", TestHost::kTestFile, false)};
  EXPECT_TRUE(compare_doubtful_lines(before, {none, moved}).empty());
}

}  // namespace
}  // namespace ez::agents::checks
