// What a vendor wants back unread comes back to it, whatever dialect the client speaks, and goes to nobody
// else.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/base64.h"
#include "base/json.h"
#include "models/dialect/stream.h"
#include "models/dialect/stream_test_support.h"

namespace ez::models::testing {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

constexpr Dialect kA = Dialect::kAnthropicMessages, kC = Dialect::kOpenAiChat, kR = Dialect::kOpenAiResponses,
                  kG = Dialect::kGemini;

Value json(std::string_view text) {
  Result<Value> parsed = parse_json(text);
  EXPECT_TRUE(parsed.ok()) << text;
  return parsed.ok() ? std::move(parsed).value() : Value();
}

// The next request of a client that gives everything back as it came: its answer, then the result of a call.
std::string next_request(Dialect client, const Value& answer) {
  Value request, user, result;
  request.set("model", "m");
  user.set("role", "user");
  if (client == kG) {
    const Value& content = *answer.find("candidates")->as_list()[0].find("content");
    std::string name, id;
    for (const Value& part : content.find("parts")->as_list()) {
      if (const Value* call = part.find("functionCall")) {
        name = call->string_or("name", "");
        id = call->string_or("id", "");
      }
    }
    user.set("parts", Value::List{Value::Map{{"text", "go"}}});
    result.set("role", "user");
    result.set("parts",
               Value::List{Value::Map{
                   {"functionResponse",
                    Value::Map{{"id", id}, {"name", name}, {"response", Value::Map{{"output", "r"}}}}}}});
    request.set("contents", Value::List{user, content, result});
    return to_json(request);
  }
  user.set("content", "go");
  Value::List turns{user};
  if (client == kA) {
    std::string id;
    for (const Value& block : answer.find("content")->as_list()) id = block.string_or("id", id);
    turns.push_back(Value::Map{{"role", "assistant"}, {"content", *answer.find("content")}});
    turns.push_back(Value::Map{
        {"role", "user"},
        {"content",
         Value::List{Value::Map{{"type", "tool_result"}, {"tool_use_id", id}, {"content", "r"}}}}});
    request.set("max_tokens", 100);
  } else if (client == kC) {
    const Value& message = *answer.find("choices")->as_list()[0].find("message");
    turns.push_back(message);
    const std::string id(message.find("tool_calls")->as_list()[0].string_or("id", ""));
    turns.push_back(Value::Map{{"role", "tool"}, {"tool_call_id", id}, {"content", "r"}});
  } else {
    std::string id;
    for (const Value& item : answer.find("output")->as_list()) {
      turns.push_back(item);
      id = item.string_or("call_id", id);
    }
    turns.push_back(Value::Map{{"type", "function_call_output"}, {"call_id", id}, {"output", "r"}});
  }
  request.set(client == kR ? "input" : "messages", Value(std::move(turns)));
  return to_json(request);
}

// What the provider is told in the next turn, after its answer went to a client of that dialect; once as it
// was, once as the stream of it.
std::vector<Value> told_again(Dialect client, Dialect provider, std::string_view answer,
                              std::string_view vendor, std::string_view model) {
  const Result<ChatAnswer> whole = parse_answer(provider, answer);
  EXPECT_TRUE(whole.ok()) << (whole.ok() ? "" : whole.error().to_string());
  std::vector<Value> out;
  if (!whole.ok()) return out;
  std::vector<ChatAnswer> answers{*whole};
  if (client != kG) {  // through its stream, which is read as a client does
    const ReadStream read = read_stream(client, written(client, events_of(*whole), Echo{"m", {}, false, {}}));
    EXPECT_TRUE(read.fed.ok() && read.ended.ok());
    answers.push_back(built(client, read.events));
  }
  for (const ChatAnswer& each : answers) {
    const std::string body =
        next_request(client, json(render_answer(client, each, Echo{"m", {}, false, {}}, "s", 1)));
    const Result<ChatRequest> request = parse_request(client, body);
    EXPECT_TRUE(request.ok()) << body;
    if (!request.ok()) continue;
    const bool own = client == provider;
    const UpstreamTraits traits = traits_of(vendor, model, own ? Passage::kPassed : Passage::kTranslated);
    const Result<Rendered> rendered = own ? pass_request(client, body, *request, model, traits)
                                          : render_request(provider, *request, model, traits);
    EXPECT_TRUE(rendered.ok());
    if (rendered.ok()) out.push_back(json(rendered->body));
  }
  return out;
}

constexpr std::string_view kGemini = R"({"id":"c","model":"gemini-3.8-flash","choices":[{"index":0,
  "finish_reason":"stop","message":{"role":"assistant","tool_calls":[{"id":"call.1","type":"function",
    "function":{"name":"f","arguments":"{}"},"extra_content":{"google":{"thought_signature":"c2ln"}}}]}}]})";

TEST(VendorState, GeminiGetsTheSignatureOfItsCallBack) {
  for (const Dialect client : {kA, kC, kR, kG}) {
    const std::vector<Value> told = told_again(client, kC, kGemini, "gemini", "gemini-3.8-flash");
    ASSERT_FALSE(told.empty());
    for (const Value& body : told) {
      const Value& turn = body.find("messages")->as_list()[1];
      ASSERT_NE(turn.find("tool_calls"), nullptr) << to_json(body);
      EXPECT_EQ(*turn.find("tool_calls")->as_list()[0].find("extra_content"),
                json(R"({"google":{"thought_signature":"c2ln"}})"))
          << dialect_name(client) << " " << to_json(body);
      EXPECT_EQ(turn.find("reasoning_content"), nullptr);
    }
  }
  // Its own dialect has the place for it.
  const std::string own = render_answer(kG, *parse_answer(kC, kGemini), Echo{"m", {}, false, {}}, "s", 1);
  EXPECT_THAT(own, HasSubstr(R"("thoughtSignature":"c2ln")"));
}

constexpr std::string_view kClaude = R"({"type":"message","id":"msg_1","model":"c","role":"assistant",
  "stop_reason":"tool_use","content":[{"type":"thinking","thinking":"hm","signature":"EqQB"},
  {"type":"redacted_thinking","data":"EmwK"},
  {"type":"tool_use","id":"toolu_1","name":"f","input":{}}]})";

TEST(VendorState, AnthropicGetsItsThinkingBack) {
  for (const Dialect client : {kA, kC, kR, kG}) {
    const std::vector<Value> told = told_again(client, kA, kClaude, "anthropic", "claude-opus-5-5");
    ASSERT_FALSE(told.empty());
    for (const Value& body : told) {
      EXPECT_EQ(*body.find("messages")->as_list()[1].find("content"), *json(kClaude).find("content"))
          << dialect_name(client);
    }
  }
}

constexpr std::string_view kOpenAi = R"({"id":"resp_1","model":"gpt-5.6","status":"completed","output":[
  {"type":"reasoning","id":"rs_1","summary":[],"encrypted_content":"gAAA"},
  {"type":"function_call","id":"fc_1","call_id":"call_1","name":"f","arguments":"{}"}]})";

TEST(VendorState, OpenAiGetsItsReasoningBack) {
  for (const Dialect client : {kA, kC, kR, kG}) {
    const std::vector<Value> told = told_again(client, kR, kOpenAi, "openai", "gpt-5.6-terra");
    ASSERT_FALSE(told.empty());
    for (const Value& body : told) {
      const Value& item = body.find("input")->as_list()[1];
      EXPECT_EQ(item.string_or("type", ""), "reasoning") << dialect_name(client) << " " << to_json(body);
      EXPECT_EQ(item.string_or("encrypted_content", ""), "gAAA") << dialect_name(client);
      if (client != kR) {
        EXPECT_EQ(item.string_or("id", ""), "rs_1") << dialect_name(client);
      }
    }
  }
}

TEST(VendorState, ChatServersGetTheirThinkingBack) {
  const std::string answer = R"({"id":"c","model":"m","choices":[{"finish_reason":"tool_calls","message":{
    "role":"assistant","reasoning_content":"let me see","reasoning_details":[{"type":"reasoning.encrypted",
      "data":"abc","index":0}],"tool_calls":[{"id":"c1","type":"function",
      "function":{"name":"f","arguments":"{}"}}]}}]})";
  for (const Dialect client : {kA, kC, kR, kG}) {
    for (const Value& body : told_again(client, kC, answer, "openrouter", "z-ai/glm-5")) {
      EXPECT_EQ(*body.find("messages")->as_list()[1].find("reasoning_details"),
                json(R"([{"type":"reasoning.encrypted","data":"abc","index":0}])"))
          << dialect_name(client);
    }
    for (const Value& body : told_again(client, kC, answer, "deepseek", "deepseek-v4-pro")) {
      const Value& turn = body.find("messages")->as_list()[1];
      EXPECT_EQ(turn.string_or("reasoning_content", ""), "let me see") << dialect_name(client);
      EXPECT_EQ(turn.find("reasoning_details"), nullptr);
    }
  }
}

// A conversation that moves to another vendor takes no seal with it, and names what it loses.
TEST(VendorState, NoVendorGetsWhatAnotherOneSealed) {
  struct Source {
    Dialect provider;
    std::string_view answer;
    std::string_view secret;
  };
  struct Goal {
    Dialect provider;
    std::string_view vendor, model;
  };
  for (const Source& source :
       {Source{kC, kGemini, "c2ln"}, Source{kA, kClaude, "EqQB"}, Source{kR, kOpenAi, "gAAA"}}) {
    const ChatAnswer answer = *parse_answer(source.provider, source.answer);
    for (const Dialect client : {kA, kC, kR, kG}) {
      const std::string body =
          next_request(client, json(render_answer(client, answer, Echo{"m", {}, false, {}}, "s", 1)));
      const ChatRequest request = *parse_request(client, body);
      for (const Goal& goal : {Goal{kC, "gemini", "gemini-3.8-flash"},
                               Goal{kA, "anthropic", "claude-opus-5-5"}, Goal{kR, "openai", "gpt-5.6"},
                               Goal{kC, "mistral", "devstral-latest"}, Goal{kC, "openai", "gpt-4.1"}}) {
        if (goal.provider == source.provider && (goal.provider != kC || goal.vendor == "gemini")) continue;
        const UpstreamTraits traits = traits_of(goal.vendor, goal.model, Passage::kPassed);
        const Result<Rendered> out = goal.provider == client
                                         ? pass_request(client, body, request, goal.model, traits)
                                         : render_request(goal.provider, request, goal.model, traits);
        ASSERT_TRUE(out.ok());
        const std::string where = std::string(dialect_name(client)) + " to " + std::string(goal.vendor);
        EXPECT_THAT(out->body, Not(HasSubstr(std::string(source.secret)))) << where;
        EXPECT_THAT(out->body, Not(HasSubstr(to_base64("{\"ez\"").substr(0, 6)))) << where;
        EXPECT_THAT(out->dropped, ::testing::Contains("thinking of earlier turns")) << where;
        const bool excused = out->body.find("skip_thought_signature_validator") != std::string::npos;
        EXPECT_EQ(excused, goal.vendor == "gemini") << where;
      }
    }
  }
}

}  // namespace
}  // namespace ez::models::testing
