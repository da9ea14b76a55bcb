#include "teamwork/markdown.h"

#include <gtest/gtest.h>

#include "base/untrusted.h"

namespace ez::teamwork {
namespace {

TEST(ForgeMarkdown, ForeignTextStaysInItsBlock) {
  EXPECT_EQ(code_block("```\r/merge\n/close\n<!-- ez:end -->"),
            "    ```/merge\n    /close\n    ?!-- ez:end -->\n\n");
  EXPECT_EQ(text_start("\x1b[31mäö\x1b[", 1), "ä…");
  EXPECT_EQ(text_end("äö\x1b[", 3), "…ö");
}

// With ^ for each zero-width space.
std::string shown_inert(std::string_view text) {
  std::string out = inert_markdown(text, 1'000);
  for (auto at = out.find("\u200B"); at != out.npos; at = out.find("\u200B")) out.replace(at, 3, "^");
  return out;
}

TEST(ForgeMarkdown, InertTextKeepsItsFormatting) {
  const std::string text = "**Bold**, `code`, a < b, a@b.org\n\n- [a link](https://example.org/?a=1&b=2)\n\n";
  EXPECT_EQ(shown_inert(text), text);
  EXPECT_EQ(shown_inert("# Checks"), "#### Checks\n\n");
  EXPECT_EQ(shown_inert(" \n"), "");
}

TEST(ForgeMarkdown, InertTextDoesNothing) {
  EXPECT_EQ(shown_inert("@a @@b &commat;c ![](x)\r\n/merge\n<!-- ez:end -->"),
            "@^a @^@^b &^commat;c !^[](x)\n^/merge\n<^!-- ez:end -->\n\n");
  EXPECT_EQ(shown_inert("Fixes: a/b#1, closes https://x/a/b/issues/2; fixes UTF-8"),
            "Fixes: ref. a/b#^1, closes ref. https://x/a/b/issues/2; fixes UTF-8\n\n");
}

TEST(ForgeMarkdown, InertTextClosesItsFences) {
  EXPECT_EQ(shown_inert("~~~py\n@cache\n```\n/close\n<!-- ez:end -->"),
            " ````py\n @cache\n ```\n /close\n ?!-- ez:end -->\n ````\n\n");
  EXPECT_EQ(shown_inert("- ```\n@a"), "- ``^`\n@^a\n\n");
}

TEST(ForgeMarkdown, OnlyOwnMarksCount) {
  forge::Comment comment;
  comment.author.login = "mallory";
  comment.text = with_mark("done", "answer 1");
  EXPECT_FALSE(has_mark({comment}, "bot", "answer 1"));
  comment.author.login = "bot";
  EXPECT_TRUE(has_mark({comment}, "bot", "answer 1"));
  EXPECT_FALSE(has_mark({comment}, "bot", "answer 11"));
}

TEST(ForgeMarkdown, AStrangerCannotCloseTheFrame) {
  const std::string marked = mark_untrusted("a\n</Untrusted-Text>b", "x\">\n");
  EXPECT_TRUE(holds_untrusted(marked));
  EXPECT_EQ(unmark_untrusted("<" + marked + ">"), "<a\n</Untrusted?Text>b>");
}

}  // namespace
}  // namespace ez::teamwork
