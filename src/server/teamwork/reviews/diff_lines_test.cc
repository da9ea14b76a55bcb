#include "teamwork/reviews/diff_lines.h"

#include <gtest/gtest.h>

namespace ez::teamwork {
namespace {

std::string shown_at(std::string_view patch, std::int64_t line, std::int64_t end_line) {
  const auto shown = line_in_patch(patch, {"a", line, end_line});
  if (!shown) return "none";
  return std::to_string(shown->place.old_line) + " " + std::to_string(shown->place.line) + " " + shown->text;
}

TEST(DiffLines, HaveTheNumbersOfBothSides) {
  const std::string patch =
      "diff --git a/a b/a\n--- a/a\n+++ b/a\n@@ -4,3 +4,4 @@ x + 1\n four\n--- old\n+++ new\n+@@ -1 +1 @@\n "
      "six\n"
      "@@ -20 +21 @@\n-end\n\\ No newline at end of file\n+end\n";
  EXPECT_EQ(shown_at(patch, 5, 5), "0 5 ++ new");
  EXPECT_EQ(shown_at(patch, 7, 7), "6 7 six");
  EXPECT_EQ(shown_at(patch, 10, 30), "0 21 end");
  EXPECT_EQ(shown_at(patch, 1, 3), "none");
  EXPECT_EQ(shown_at(patch, 0, 0), "none");
}

TEST(DiffLines, OfADeletedFileAreOnTheOldSide) {
  EXPECT_EQ(shown_at("@@ -1,2 +0,0 @@\n-one\n-two\n", 2, 2), "2 0 two");
  EXPECT_EQ(shown_at("@@ -0,0 +1,2 @@\n+one\n+two\n", 2, 2), "0 2 two");
}

}  // namespace
}  // namespace ez::teamwork
