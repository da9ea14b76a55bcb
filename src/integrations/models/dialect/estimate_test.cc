// What an earlier count says about the next request of a conversation.
#include "models/dialect/estimate.h"

#include <gtest/gtest.h>

#include "models/dialect/dialect.h"

namespace ez::models {
namespace {

const std::string kPage(10'000, 'x');

std::string turn_of(const std::string& role, const std::string& block) {
  return R"(,{"role":")" + role + R"(","content":[{)" + block + "}]}";
}
std::string page_turn(const std::string& text, const std::string& more = "") {
  return turn_of("user", R"("type":"text","text":")" + kPage + text + '"' + more);
}
Outline outline_with(const std::string& turns, const std::string& members = "") {
  return outline_of(*parse_request(
      Dialect::kAnthropicMessages,
      "{" + members + R"("model":"m","messages":[{"role":"user","content":"Go"})" + turns + "]}"));
}
std::int64_t added_pages(const std::string& earlier, const std::string& next,
                         const std::string& members = "") {
  return added_tokens_upper(outline_with(earlier, members), outline_with(next, members)) / 10'000;
}

TEST(Outline, OnlyNewBlocksAreAdded) {
  const std::string a = page_turn("a"), b = page_turn("b");
  EXPECT_EQ(added_pages(a, a + b), 1);
  EXPECT_EQ(added_pages(page_turn("a", R"(,"cache_control":{"type":"ephemeral"})"), a), 0);
  EXPECT_EQ(added_pages(a + b, page_turn("c") + b), 1) << "an edit leaves the later blocks known";
  EXPECT_EQ(added_pages(a, a + a + a), 2) << "each copy counts";
}

TEST(Outline, WhatTheProviderMayNotHaveCountedIsAdded) {
  const std::string a = page_turn("a");
  const std::string thought = turn_of("assistant", R"("type":"thinking","signature":")" + kPage + '"');
  EXPECT_EQ(added_pages(thought + a, thought + a), 0);
  EXPECT_EQ(added_pages(thought + a, thought), 1);
  EXPECT_EQ(added_pages(a + turn_of("assistant", R"("type":"compaction")"), a), 1);
  EXPECT_EQ(
      added_pages(a, a, R"("tools":[{"name":"t","defer_loading":true,"description":")" + kPage + "\"}],"), 1);
  const std::string image = turn_of("user", R"("type":"image","source":{"type":"url","url":"u"})");
  EXPECT_EQ(added_pages(image, image), 5);
  const Outline trimmed = outline_with(a, R"("context_management":{"edits":[{"type":"clear_tool_uses"}]},)");
  EXPECT_GT(added_tokens_upper(trimmed, outline_with(a)), 10'000);
}

}  // namespace
}  // namespace ez::models
