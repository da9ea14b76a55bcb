// Streams as servers really send them, read for a client of another dialect and mended for one of the same.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/json.h"
#include "base/sse.h"
#include "models/dialect/stream_mender.h"
#include "models/dialect/stream_test_support.h"

namespace ez::models::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

constexpr Dialect kA = Dialect::kAnthropicMessages, kC = Dialect::kOpenAiChat, kR = Dialect::kOpenAiResponses;

// A stream of Chat with these deltas of tool_calls, that ends with `reason`.
std::string chat(const std::vector<std::string>& calls, std::string_view reason = "tool_calls") {
  std::string out;
  const auto chunk = [&](const std::string& delta, const std::string& finish) {
    out += R"(data: {"id":"c","model":"m","choices":[{"index":0,"delta":)" + delta + R"(,"finish_reason":)" +
           finish + "}]}\n\n";
  };
  for (const std::string& call : calls) chunk(R"({"tool_calls":[)" + call + "]}", "null");
  chunk("{}", "\"" + std::string(reason) + "\"");
  return out + "data: [DONE]\n\n";
}

std::string piece(int index, std::string_view arguments, std::string_view more = "",
                  std::string_view name = "") {
  std::string text;
  append_json_string(text, arguments);
  return R"({"index":)" + std::to_string(index) + std::string(more) + R"(,"function":{"arguments":)" + text +
         (name.empty() ? "" : R"(,"name":")" + std::string(name) + "\"") + "}}";
}

// "name(arguments)" of each call that a client reads, which joins the pieces by their index.
std::vector<std::string> calls_of(Dialect dialect, const std::string& stream) {
  const ReadStream read = read_stream(dialect, stream);
  EXPECT_TRUE(read.fed.ok() && read.ended.ok()) << (read.fed.ok() ? "" : read.fed.error().to_string());
  EXPECT_EQ(read.summary.stop_reason, StopReason::kToolUse);
  std::vector<std::string> out;
  for (const Part& part : built(dialect, read.events).parts) {
    if (part.kind == PartKind::kToolCall) out.push_back(part.name + "(" + part.arguments + ")");
  }
  return out;
}

// The same by the book: what an SDK makes of the bytes.
std::vector<std::string> calls_by_the_book(const std::string& stream, std::string* reason) {
  std::vector<std::string> names, arguments, out;
  SseReader reader;
  SseEvent event;
  std::string_view rest = stream;
  while (*reader.next(rest, event)) {
    if (event.data == "[DONE]") continue;
    const Value data = *parse_json(event.data);
    const Value& choice = data.find("choices")->as_list()[0];
    if (const std::string_view said = choice.string_or("finish_reason", ""); !said.empty()) *reason = said;
    const Value* calls = choice.find("delta")->find("tool_calls");
    if (calls == nullptr) continue;
    for (const Value& call : calls->as_list()) {
      const auto index = static_cast<std::size_t>(call.int_or("index", -1));
      if (index >= names.size()) {
        names.resize(index + 1);
        arguments.resize(index + 1);
        EXPECT_FALSE(call.string_or("id", "").empty()) << "a call begins without an id";
        names[index] = call.find("function")->string_or("name", "");
      }
      arguments[index] += call.find("function")->string_or("arguments", "");
    }
  }
  for (std::size_t i = 0; i < names.size(); ++i) out.push_back(names[i] + "(" + arguments[i] + ")");
  return out;
}

std::string mended(Dialect dialect, const std::string& stream, std::size_t step = 1 << 20) {
  StreamMender mender(dialect, false);
  std::string out;
  for (std::size_t at = 0; at < stream.size(); at += step) mender.pass(stream.substr(at, step), out);
  mender.end(out);
  return out;
}

TEST(StreamQuirks, CallsAreToldApartHoweverTheyAreNumbered) {
  const std::string f = R"(,"id":"a","type":"function")", g = R"(,"id":"b","type":"function")";
  struct Case {
    std::vector<std::string> pieces;
    std::vector<std::string> calls;
  };
  const std::vector<Case> cases{
      // one index, the second without an id and a name
      {{piece(0, "", f, "f"), piece(0, R"({"a":1})"), piece(0, R"({"a":2})")},
       {R"(f({"a":1}))", R"(f({"a":2}))"}},
      // one index, with ids
      {{piece(0, R"({"a":1})", f, "f"), piece(0, R"({"b":2})", g, "g")}, {R"(f({"a":1}))", R"(g({"b":2}))"}},
      // a name, but no id
      {{piece(0, R"({"a":1})", f, "f"), piece(0, "", "", "g"), piece(0, R"({"b":2})")},
       {R"(f({"a":1}))", R"(g({"b":2}))"}},
      // an empty object before the real arguments
      {{piece(0, "{}", f, "f"), piece(0, R"({"a":1})")}, {R"(f({"a":1}))"}},
      {{piece(0, "{}", f, "f"), piece(1, "{}", g, "g"), piece(0, R"({"a":1})"), piece(1, R"({"b":2})")},
       {R"(f({"a":1}))", R"(g({"b":2}))"}},
      // the whole once more at the end
      {{piece(0, "", f, "f"), piece(0, R"({"a":)"), piece(0, "1}"), piece(0, R"({"a":1})")},
       {R"(f({"a":1}))"}},
      // by the book: in pieces, mixed, without arguments
      {{piece(0, R"({"a":)", f, "f"), piece(1, R"({"b":)", g, "g"), piece(0, "1}"), piece(1, "2}")},
       {R"(f({"a":1}))", R"(g({"b":2}))"}},
      {{piece(0, "", f, "f"), piece(0, "{}")}, {"f({})"}},
      {{piece(0, "", f, "f"), piece(0, R"({"s":"}{\")"), piece(0, R"(x"})")}, {R"(f({"s":"}{\"x"}))"}},
  };
  for (const Case& each : cases) {
    const std::string stream = chat(each.pieces, "stop");
    EXPECT_EQ(calls_of(kC, stream), each.calls) << stream;
    for (const std::size_t step : {std::size_t{7}, std::size_t{1} << 20}) {
      std::string reason;
      EXPECT_EQ(calls_by_the_book(mended(kC, stream, step), &reason), each.calls) << mended(kC, stream);
      EXPECT_EQ(reason, "tool_calls");
    }
  }
  // What needs no mending keeps its bytes.
  const std::string good = chat({piece(0, "", f, "f"), piece(0, R"({"a":)"), piece(0, "1}")});
  EXPECT_EQ(mended(kC, good), good);
  EXPECT_EQ(mended(kC, kChatStream), kChatStream);
  EXPECT_EQ(mended(kA, kAnthropicStream), kAnthropicStream);
}

TEST(StreamQuirks, AnEndThatHidesItsCalls) {
  std::string stream = kAnthropicStream;
  stream.replace(stream.find("\"tool_use\"", stream.find("stop_reason\":\"")), 10, "\"end_turn\"");
  EXPECT_EQ(read_stream(kA, stream).summary.stop_reason, StopReason::kToolUse);
  EXPECT_EQ(mended(kA, stream), kAnthropicStream);
  const std::string whole = R"({"id":"c","choices":[{"finish_reason":"stop","message":{"tool_calls":[
    {"id":"a","type":"function","function":{"name":"f","arguments":"{}"}}]}}]})";
  EXPECT_THAT(mended_answer(whole, *parse_answer(kC, whole)), HasSubstr(R"("finish_reason":"tool_calls")"));
  const std::string text = R"({"id":"c","choices":[{"finish_reason":"stop","message":{"content":"a"}}]})";
  EXPECT_EQ(mended_answer(text, *parse_answer(kC, text)), text);
}

TEST(StreamQuirks, ItemsOfResponsesInterleave) {
  const auto event = [](std::string_view type, const std::string& members) {
    return "data: {\"type\":\"response." + std::string(type) + "\"," + members + "}\n\n";
  };
  const auto call = [](const std::string& id) {
    return R"("item":{"type":"function_call","call_id":")" + id + R"(","name":"f","arguments":""})";
  };
  const std::string stream =
      event("created", R"("response":{"id":"r","model":"m"})") +
      event("output_item.added", R"("output_index":0,)" + call("a")) +
      event("output_item.added", R"("output_index":1,)" + call("b")) +
      event("function_call_arguments.delta", R"("output_index":1,"delta":"{\"b\":")") +
      event("function_call_arguments.delta", R"("output_index":0,"delta":"{\"a\":1}")") +
      event("output_item.added", R"("output_index":2,"item":{"type":"message"})") +
      event("output_text.delta", R"("output_index":2,"content_index":0,"delta":"hi")") +
      event("output_item.done", R"("output_index":2,"item":{"type":"message"})") +
      event("output_item.done", R"("output_index":0,)" + call("a")) +
      event("function_call_arguments.delta", R"("output_index":1,"delta":"2}")") +
      event("output_item.done", R"("output_index":1,)" + call("b")) +
      event("completed", R"("response":{"id":"r","status":"completed"})");
  const ReadStream read = read_stream(kR, stream);
  ASSERT_TRUE(read.fed.ok()) << read.fed.error().to_string();
  EXPECT_THAT(described(read.events),
              ElementsAre("start r m", "open 0 6 a f", "arguments 0 {\"a\":1}", "close 0", "open 1 6 b f",
                          "arguments 1 {\"b\":", "arguments 1 2}", "close 1", "open 2 0", "text 2 hi",
                          "close 2", "finish tool_use "));
}

TEST(StreamQuirks, HalfACharacterIsNoReasonToStop) {
  const ReadStream read = read_stream(
      kC, R"(data: {"id":"c","choices":[{"delta":{"content":"cut \ud83d"},"finish_reason":"stop"}]})"
          "\n\n");
  EXPECT_TRUE(read.fed.ok());
  EXPECT_EQ(built(kC, read.events).parts.at(0).text, "cut \xEF\xBF\xBD");
}

}  // namespace
}  // namespace ez::models::testing
