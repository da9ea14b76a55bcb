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
