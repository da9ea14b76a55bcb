#include "runners/llm/patch.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ez::agents {
namespace {

using ::testing::HasSubstr;

std::string patched(const std::string& text, const std::string& hunks) {
  auto parsed = parse_patch("--- a/f\n+++ b/f\n" + hunks);
  if (!parsed.ok()) return "PARSE: " + parsed.error().message();
  auto out = apply_hunks(text, (*parsed)[0].hunks);
  return out.ok() ? *out : "APPLY: " + out.error().message();
}

TEST(Patch, ChangesWhatItNames) {
  EXPECT_EQ(patched("1\n2\n3\n4\n", "@@ -2,2 +2,3 @@\n 2\n-3\n+three\n+and more\n"),
            "1\n2\nthree\nand more\n4\n");
  EXPECT_EQ(patched("1\n2\n3\n", "@@ -1 +1 @@\n-1\n+one\n@@ -3 +3 @@ title\n-3\n+three\n"),
            "one\n2\nthree\n");
  EXPECT_EQ(patched("", "@@ -0,0 +1,2 @@\n+a\n+b\n"), "a\nb\n");
  EXPECT_EQ(patched("a\nb\n", "@@ -2,0 +3,1 @@\n+c\n"), "a\nb\nc\n");
  EXPECT_EQ(patched("a\n\nb\n", "@@ -1,3 +1,3 @@\n a\n\n-b\n+c\n"), "a\n\nc\n");
}

TEST(Patch, KnowsTheEndOfAFileWithoutALineEnd) {
  EXPECT_EQ(patched("a\nb", "@@ -1,2 +1,2 @@\n a\n-b\n\\ No newline at end of file\n+c\n"), "a\nc\n");
  EXPECT_EQ(patched("a\nb\n", "@@ -2 +2 @@\n-b\n+b\n\\ No newline at end of file\n"), "a\nb");
  EXPECT_EQ(patched("a\nb", "@@ -2 +2 @@\n-b\n+c\n"), "a\nc");
  EXPECT_EQ(patched("a\r\nb", "@@ -2 +2,2 @@\n b\n+c\n"), "a\r\nb\r\nc");
}

TEST(Patch, FindsAMovedHunkOnlyWhenItIsTheOnlyPlace) {
  EXPECT_EQ(patched("0\n1\n2\n3\n", "@@ -1,2 +1,2 @@\n 2\n-3\n+three\n"), "0\n1\n2\nthree\n");
  EXPECT_THAT(patched("x\na\nx\na\n", "@@ -4 +4 @@\n-x\n+y\n"), HasSubstr("at several places"));
  EXPECT_THAT(patched("a\n", "@@ -1 +1 @@\n-A\n+b\n"), HasSubstr("hunk 1 does not fit"));
  EXPECT_THAT(patched("\ta\n", "@@ -1 +1 @@\n-    a\n+b\n"), HasSubstr("does not fit"));
}

TEST(Patch, AHunkWithWrongCountsIsAppliedWholeAndOnlyWhereItAloneFits) {
  for (int n = 0; n < 1'000; ++n) {
    if (n % 100 == 34) continue;  // the right counts
    const std::string hunk = "@@ -" + std::to_string(n / 100) + "," + std::to_string(n / 10 % 10) + " +1," +
                             std::to_string(n % 10) +
                             " @@\n a\n-b\n+x\n+y\n c\n--- a/g\n+++ b/g\n@@\n-1\n+2\n";
    EXPECT_EQ(patched("a\nb\nz\na\nb\nc\n", hunk), "a\nb\nz\na\nx\ny\nc\n") << hunk;
    EXPECT_THAT(patched("a\nb\nc\na\nb\nc\n", hunk), HasSubstr("several places, such as lines 1 and 4"))
        << hunk;
  }
  EXPECT_EQ(patched("a\nb\n", "@@ ... @@\n-a\n+x\n\n@@\n-b\n+y\n\n"), "x\ny\n");
  EXPECT_EQ(patched("", "@@ -0,0 +1 @@\n+a\n+b\n"), "a\nb\n");
  EXPECT_EQ(patched("-- a\nz\n", "@@ -1,2 +1,2 @@\n--- a\n+++ b\n z\n"), "++ b\nz\n");
  EXPECT_THAT(patched("a\n", "@@ -1,1 +1,5 @@\n+b\n"), HasSubstr("needs lines of context"));
  EXPECT_THAT(patched("a\n", "@@ -1 +1,3 @@\n a\n+b\nc\n"), HasSubstr("each line of a hunk begins"));
  EXPECT_THAT(patched("a\nb\n", "@@\n-b\n+y\n@@\n-a\n+x\n"), HasSubstr("hunk 2 does not fit"));
}

TEST(Patch, TakesTheFormOfOpenAisModels) {
  const auto parsed = parse_patch(
      "*** Begin Patch\n*** Update File: f\n@@ def g\n- x\n+ y\n*** Add File: n\n+new\n"
      "*** Delete File: o\n*** End Patch");
  ASSERT_TRUE(parsed.ok()) << parsed.error().message();
  ASSERT_EQ(parsed->size(), 3U);
  EXPECT_EQ(*apply_hunks("def f:\n x\ndef g:\n x\n", (*parsed)[0].hunks), "def f:\n x\ndef g:\n y\n");
  EXPECT_FALSE(apply_hunks("def f:\n x\n", (*parsed)[0].hunks).ok());
  EXPECT_EQ(*apply_hunks("", (*parsed)[1].hunks), "new\n");
  EXPECT_EQ((*parsed)[2].new_path, "");
}

TEST(Patch, RefusesWhatIsNotAUnifiedDiff) {
  EXPECT_THAT(patched("a\n", "@@ 1 @@\n-a\n+b\n"), HasSubstr("a hunk begins with"));
  EXPECT_THAT(patched("a\n", "@@ -99999999999999999999 +1 @@\n-a\n+b\n"), HasSubstr("a hunk begins with"));
  EXPECT_THAT(patched("a\n", ""), HasSubstr("has no hunk"));
  for (const char* patch : {"", "hello\n", "@@ -1 +1 @@\n-a\n+b\n", "--- a/f\n@@ -1 +1 @@\n-a\n+b\n",
                            "--- /dev/null\n+++ /dev/null\n", "--- a/f\n+++ b/g\n@@ -1 +1 @@\n-a\n+b\n",
                            "rename from a\nrename to b\n", "Binary files a/x and b/x differ\n", "--- a/f"}) {
    EXPECT_FALSE(parse_patch(patch).ok()) << patch;
  }
}

TEST(Patch, TakesSeveralFilesInGitsForm) {
  const auto parsed = parse_patch(
      "Here it is:\ndiff --git a/x b/x\nindex 1..2 100644\n--- a/x\t2026-01-01\n+++ b/x\n@@ -1 +1 "
      "@@\n-a\n+b\n"
      "diff --git a/new b/new\nnew file mode 100644\n--- /dev/null\n+++ b/new\n@@ -0,0 +1 @@\n+n\n"
      "--- a/old\n+++ /dev/null\n@@ -1 +0,0 @@\n-o\n");
  ASSERT_TRUE(parsed.ok()) << parsed.error().message();
  ASSERT_EQ(parsed->size(), 3U);
  EXPECT_EQ((*parsed)[0].new_path, "x");
  EXPECT_EQ((*parsed)[1].old_path, "");
  EXPECT_EQ((*parsed)[2].new_path, "");
  EXPECT_EQ(*apply_hunks("o\n", (*parsed)[2].hunks), "");
}

}  // namespace
}  // namespace ez::agents
