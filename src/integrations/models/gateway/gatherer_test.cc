// Streams that only the gateway asked for: the client gets what the provider gives in one piece.
#include "models/gateway/gatherer.h"

#include <gtest/gtest.h>

#include "base/json.h"

namespace ez::models {
namespace {

Value whole(Dialect dialect, const std::string& stream) {
  Gatherer gatherer(dialect);
  for (std::size_t at = 0; at < stream.size(); at += 7) {
    const Status fed = gatherer.feed(std::string_view(stream).substr(at, 7));
    EXPECT_TRUE(fed.ok()) << fed.error().to_string();
  }
  gatherer.end();
  EXPECT_TRUE(gatherer.summary().finished);
  EXPECT_FALSE(gatherer.error());
  auto body = parse_json(gatherer.body());
  EXPECT_TRUE(body.ok());
  EXPECT_TRUE(parse_answer(dialect, gatherer.body()).ok());
  return body.ok() ? *body : Value();
}

std::string events(std::initializer_list<const char*> list) {
  std::string out;
  for (const char* data : list) out += "data: " + std::string(data) + "\n\n";
  return out;
}

TEST(Gatherer, AMessageKeepsWhatWeDoNotKnow) {
  const Value body = whole(
      Dialect::kAnthropicMessages,
      events(
          {R"({"type":"message_start","message":{"id":"msg_1","type":"message","role":"assistant",)"
           R"("model":"m",)"
           R"("content":[],"stop_reason":null,"stop_sequence":null,"usage":{"input_tokens":7,)"
           R"("output_tokens":1,)"
           R"("service_tier":"standard"}}})",
           R"({"type":"content_block_start","index":0,"content_block":{"type":"thinking",)"
           R"("thinking":"","signature":""}})",
           R"({"type":"content_block_delta","index":0,"delta":{"type":"thinking_delta","thinking":"I "}})",
           R"({"type":"ping"})",
           R"({"type":"content_block_delta","index":0,"delta":{"type":"thinking_delta","thinking":"think"}})",
           R"({"type":"content_block_delta","index":0,"delta":{"type":"signature_delta",)"
           R"("signature":"c2ln"}})",
           R"({"type":"content_block_stop","index":0})",
           R"({"type":"content_block_start","index":1,"content_block":{"type":"server_tool_use","id":"s1",)"
           R"("name":"web_search","input":{}}})",
           R"({"type":"content_block_delta","index":1,"delta":{"type":"input_json_delta",)"
           R"("partial_json":"{\"query\":"}})",
           R"({"type":"content_block_delta","index":1,"delta":{"type":"input_json_delta",)"
           R"("partial_json":"\"x\"}"}})",
           R"({"type":"content_block_stop","index":1})",
           R"({"type":"content_block_start","index":2,"content_block":{"type":"text","text":"",)"
           R"("citations":[]}})",
           R"({"type":"content_block_delta","index":2,"delta":{"type":"text_delta","text":"Hello"}})",
           R"({"type":"content_block_delta","index":2,"delta":{"type":"citations_delta",)"
           R"("citation":{"url":"u"}}})",
           R"({"type":"content_block_stop","index":2})",
           R"({"type":"message_delta","delta":{"stop_reason":"end_turn","stop_sequence":null},)"
           R"("usage":{"output_tokens":5}})",
           R"({"type":"message_stop"})"}));
  EXPECT_EQ(body, *parse_json(R"({"id":"msg_1","type":"message","role":"assistant","model":"m","content":[
    {"type":"thinking","thinking":"I think","signature":"c2ln"},
    {"type":"server_tool_use","id":"s1","name":"web_search","input":{"query":"x"}},
    {"type":"text","text":"Hello","citations":[{"url":"u"}]}],"stop_reason":"end_turn","stop_sequence":null,
    "usage":{"input_tokens":7,"output_tokens":5,"service_tier":"standard"}})"))
      << to_json(body);
}

TEST(Gatherer, AChatAnswerWithItsCallsAndItsFigures) {
  const std::string head = R"({"id":"c","object":"chat.completion.chunk","created":1,"model":"m",)";
  const auto chunk = [&](const std::string& rest) { return "data: " + head + rest + "}\n\n"; };
  const Value body = whole(
      Dialect::kOpenAiChat,
      chunk(R"("choices":[{"index":0,"delta":{"role":"assistant","content":"Hel"},"finish_reason":null}])") +
          chunk(R"("choices":[{"index":0,"delta":{"content":"lo","reasoning_details":[{"type":"t",)"
                R"("data":"d"}]}}])") +
          chunk(R"("choices":[{"index":0,"delta":{"tool_calls":[{"index":0,"id":"call_1","type":"function",)"
                R"("function":{"name":"read","arguments":"{\"a\""}}]}}])") +
          chunk(R"("choices":[{"index":0,"delta":{"tool_calls":[{"index":0,)"
                R"("function":{"arguments":":1}"}}]}}])") +
          chunk(R"("choices":[{"index":0,"delta":{},"finish_reason":"tool_calls"}])") +
          chunk(R"("choices":[],"usage":{"prompt_tokens":7,"completion_tokens":5,"total_tokens":12})") +
          "data: [DONE]\n\n");
  EXPECT_EQ(body, *parse_json(R"({"id":"c","object":"chat.completion","created":1,"model":"m","choices":[
    {"index":0,"finish_reason":"tool_calls","message":{"role":"assistant","content":"Hello",
     "reasoning_details":[{"type":"t","data":"d"}],"tool_calls":[
      {"id":"call_1","type":"function","function":{"name":"read","arguments":"{\"a\":1}"}}]}}],
    "usage":{"prompt_tokens":7,"completion_tokens":5,"total_tokens":12}})"))
      << to_json(body);
}

TEST(Gatherer, AResponseIsTheOneAtItsEnd) {
  const char* item = R"({"type":"message","id":"i","role":"assistant","status":"completed",)"
                     R"("content":[{"type":"output_text","text":"Hi","annotations":[]}]})";
  const std::string start =
      events(
          {R"({"type":"response.created","response":{"id":"r","model":"m","status":"in_progress",)"
           R"("output":[]}})",
           R"({"type":"response.output_item.added","output_index":0,"item":{"type":"message","id":"i"}})"}) +
      "data: {\"type\":\"response.output_item.done\",\"output_index\":0,\"item\":" + item + "}\n\n";
  const auto end = [&](const std::string& output) {
    return R"(data: {"type":"response.completed","response":{"id":"r","object":"response","model":"m",)"
           R"("status":"completed","output":[)" +
           output + R"(],"usage":{"input_tokens":7,"output_tokens":5,"total_tokens":12}}})" + "\n\n";
  };
  const Value body = whole(Dialect::kOpenAiResponses, start + end(item));
  EXPECT_EQ(body.find("output")->as_list().at(0), *parse_json(item));
  EXPECT_EQ(whole(Dialect::kOpenAiResponses, start + end("")), body) << "some name the items only one by one";
}

TEST(Gatherer, AnErrorInPlaceOfAnAnswerIsOne) {
  Gatherer gatherer(Dialect::kAnthropicMessages);
  ASSERT_TRUE(
      gatherer.feed(events({R"({"type":"error","error":{"type":"overloaded_error","message":"full"}})"}))
          .ok());
  ASSERT_TRUE(gatherer.error());
  EXPECT_EQ(gatherer.error()->message, "full");
  EXPECT_FALSE(gatherer.summary().finished);
}

}  // namespace
}  // namespace ez::models
