#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "models/dialect/dialect.h"

namespace ez::models {
namespace {

TEST(ToolNamespaces, AreFlatForOtherDialectsAndComeBackInCalls) {
  const auto asked = parse_request(Dialect::kOpenAiResponses, R"({"model": "m",
    "tools": [{"type": "namespace", "name": "mcp__ez", "tools": [{"type": "function", "name": "ask"}]}],
    "input": [{"role": "user", "content": "Go."},
      {"type": "function_call", "call_id": "c", "namespace": "mcp__ez", "name": "ask", "arguments": "{}"},
      {"type": "function_call_output", "call_id": "c", "output": "Yes."}]})");
  ASSERT_TRUE(asked.ok());
  const auto sent = render_request(Dialect::kOpenAiChat, *asked, "m", {});
  ASSERT_TRUE(sent.ok());
  EXPECT_THAT(sent->body, ::testing::ContainsRegex("mcp__ez__ask.*mcp__ez__ask"));
  ChatAnswer reply;
  reply.parts.emplace_back().kind = PartKind::kToolCall;
  reply.parts.back().name = "mcp__ez__ask";
  EXPECT_THAT(render_answer(Dialect::kOpenAiResponses, reply, echo_of(*asked), "seed", 1),
              ::testing::HasSubstr(R"("name":"ask","namespace":"mcp__ez")"));
}

}  // namespace
}  // namespace ez::models
