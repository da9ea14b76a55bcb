// The table of traits: what it says of models that matter, and that the documentation has every line of it.
#include "models/dialect/traits.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <sstream>

#include "base/json.h"
#include "models/dialect/dialect.h"

namespace ez::models {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsSupersetOf;
using ::testing::UnorderedElementsAre;

constexpr Dialect kA = Dialect::kAnthropicMessages, kC = Dialect::kOpenAiChat, kR = Dialect::kOpenAiResponses;

UpstreamTraits translated(std::string_view vendor, std::string_view model, const TraitSettings& own = {}) {
  return traits_of(vendor, model, Passage::kTranslated, own);
}
UpstreamTraits passed(std::string_view vendor, std::string_view model, const TraitSettings& own = {}) {
  return traits_of(vendor, model, Passage::kPassed, own);
}

TEST(Traits, AnEffortIsSentOrItsLoweringIsReported) {
  const auto check = [](Dialect to, const char* vendor, const char* model, const std::string& asked,
                        const std::string& sent) {
    const std::string effort = to == kA ? R"("reasoning_effort":")" + asked + "\""
                                        : R"("output_config":{"effort":")" + asked + "\"}";
    const auto request = parse_request(
        to == kA ? kC : kA,
        R"({"model":"m","max_tokens":9,"messages":[{"role":"user","content":"hi"}],)" + effort + "}");
    const auto rendered = render_request(to, *request, model, translated(vendor, model));
    EXPECT_THAT(rendered->body, HasSubstr("effort\":\"" + sent + "\"")) << model;
    EXPECT_EQ(std::ranges::count(rendered->dropped, "effort above " + sent), asked == sent ? 0 : 1) << model;
  };
  check(kR, "openai", "gpt-6-luna", "max", "max");
  check(kR, "openai", "gpt-5.5", "max", "xhigh");
  check(kC, "gemini", "gemini-3.8-flash", "max", "high");
  check(kC, "deepseek", "deepseek-flash", "max", "max");
  check(kA, "anthropic", "claude-sonnet-5-6", "xhigh", "xhigh");
  check(kA, "anthropic", "claude-opus-4-6", "xhigh", "high");
  check(kA, "anthropic", "claude-opus-4-6", "max", "max");
}

TEST(Traits, NewModelsOfAVendorGetItsNewestRules) {
  for (const char* model : {"claude-opus-5-5", "claude-fable-5-1", "claude-zeta-9", "Claude-Opus-5.5"}) {
    const UpstreamTraits traits = translated("anthropic", model);
    EXPECT_FALSE(traits.sampling || traits.forced_tools || traits.budget_thinking) << model;
  }
  EXPECT_TRUE(translated("anthropic", "claude-haiku-4-5-20251001").sampling);
  EXPECT_FALSE(translated("anthropic", "claude-haiku-4-5").output_effort);
  EXPECT_TRUE(translated("anthropic", "claude-opus-5").forced_tools);
  EXPECT_TRUE(translated("openrouter", "anthropic/claude-opus-4.6").budget_thinking);
  EXPECT_FALSE(translated("openai", "gpt-5.4").chat_tools);
  EXPECT_FALSE(translated("openai", "gpt-7").chat_tools);
  EXPECT_TRUE(translated("openai", "gpt-5-2025-08-07").chat_tools);
  EXPECT_FALSE(translated("openai", "gpt-5.2-codex").chat);
  EXPECT_TRUE(translated("openai", "gpt-4.1").sampling);
  EXPECT_TRUE(translated("gemini", "gemini-4-pro").signed_calls);
  EXPECT_FALSE(translated("gemini", "gemini-2.5-flash").signed_calls);
  EXPECT_FALSE(translated("", "devstral-small").user_after_tool);
}

TEST(Traits, WhatNobodyKnowsGetsTheSafestOnlyWhereItIsTranslated) {
  const UpstreamTraits safest = translated("", "some-model");
  EXPECT_FALSE(safest.sampling || safest.forced_tools || safest.reasoning_effort ||
               safest.max_completion_tokens);
  EXPECT_FALSE(takes_member(safest, "store"));
  const UpstreamTraits own = passed("", "some-model");
  EXPECT_TRUE(own.sampling && own.forced_tools && takes_member(own, "store"));
  const TraitSettings settings{{"sampling", 1}, {"default_max_tokens", 5}};
  EXPECT_TRUE(translated("", "some-model", settings).sampling);
  EXPECT_EQ(translated("", "some-model", settings).default_max_tokens, 5);
}

TEST(Traits, EveryLineIsInTheDocumentation) {
  std::ifstream file("docs/formats/traits.md");
  std::ostringstream text;
  text << file.rdbuf();
  ASSERT_FALSE(text.str().empty()) << "the tests run in the top folder of the sources";
  for (const TraitLine& line : trait_table()) {
    EXPECT_FALSE(line.source.empty() && &line != trait_table().data()) << line.models << ": says who?";
    const std::string row = "| " + std::string(line.vendor) + " | `" + std::string(line.models) + "` | `" +
                            std::string(line.settings) + "` | " + std::string(line.source) + " |\n";
    EXPECT_THAT(text.str(), HasSubstr(row));
  }
  for (const TraitName& trait : trait_names())
    EXPECT_THAT(text.str(), HasSubstr("| `" + std::string(trait.name) + "` |"));
}

ChatRequest request(Dialect dialect, std::string_view body) {
  Result<ChatRequest> parsed = parse_request(dialect, body);
  EXPECT_TRUE(parsed.ok()) << (parsed.ok() ? "" : parsed.error().to_string());
  return parsed.ok() ? std::move(parsed).value() : ChatRequest{};
}

// As Codex asks, without its tools.
constexpr std::string_view kCodex = R"({"model":"m","instructions":"be brief","input":[
  {"type":"message","role":"developer","content":[{"type":"input_text","text":"Sandbox: none."}]},
  {"type":"message","role":"user","content":[{"type":"input_text","text":"hi"}]}],
  "tools":[{"type":"function","name":"exec","parameters":{"type":"object"},"strict":false}],
  "tool_choice":"auto","parallel_tool_calls":true,"store":false,"stream":true,"include":[],
  "prompt_cache_key":"01a2","text":{"verbosity":"low"},"client_metadata":{"a":"b"}})";

TEST(Fit, MembersThatAVendorDoesNotKnowAreLeftOutAndNamed) {
  const ChatRequest codex = request(kR, kCodex);
  for (const auto& [vendor, model] :
       {std::pair("gemini", "gemini-3.8-flash"), {"mistral", "devstral-latest"}}) {
    const Result<Rendered> out = render_request(kC, codex, model, translated(vendor, model));
    ASSERT_TRUE(out.ok());
    const Value body = *parse_json(out->body);
    for (const char* gone : {"store", "prompt_cache_key", "include", "text", "client_metadata", "metadata"})
      EXPECT_EQ(body.find(gone), nullptr) << vendor << " " << gone;
    EXPECT_THAT(out->dropped, IsSupersetOf({"store", "prompt_cache_key"})) << vendor;
  }
  // The same from a client of the same dialect, whose other bytes stay.
  const std::string chat =
      R"({"messages":[{"role":"user","content":"a"}],"store":false,"model":"m","seed":1})";
  const Result<Rendered> out =
      pass_request(kC, chat, request(kC, chat), "gemini-3.8-flash", passed("gemini", "gemini-3.8-flash"));
  ASSERT_TRUE(out.ok());
  EXPECT_EQ(out->body, R"({"messages":[{"role":"user","content":"a"}],"model":"gemini-3.8-flash"})");
  EXPECT_THAT(out->dropped, UnorderedElementsAre("store", "seed"));
  EXPECT_EQ(pass_request(kC, chat, request(kC, chat), "m", passed("", "m"))->body, chat);
}

TEST(Fit, WhatAModelRefusesIsLeftOutOfPassedRequestsToo) {
  const std::string body =
      R"({"model":"m","max_tokens":9,"temperature":0.5,"tools":[{"name":"f","input_schema":{}}],)"
      R"("tool_choice":{"type":"any"},"thinking":{"type":"enabled","budget_tokens":4096},)"
      R"("output_config":{"effort":"high"},"messages":[{"role":"user","content":"a"}]})";
  const auto pass = [&](const std::string& model) {
    Result<Rendered> out = pass_request(kA, body, request(kA, body), model, passed("anthropic", model));
    EXPECT_TRUE(out.ok());
    return std::move(out).value();
  };
  const Rendered newest = pass("claude-opus-5-5");
  EXPECT_EQ(newest.body,
            R"({"model":"claude-opus-5-5","max_tokens":9,"tools":[{"name":"f","input_schema":{}}],)"
            R"("thinking":{"type":"adaptive"},"output_config":{"effort":"high"},)"
            R"("messages":[{"role":"user","content":"a"}]})");
  EXPECT_THAT(newest.dropped, UnorderedElementsAre("temperature", "tool_choice", "thinking.budget_tokens"));
  const Rendered older = pass("claude-haiku-4-5");
  EXPECT_THAT(older.body, HasSubstr(R"("temperature":0.5)"));
  EXPECT_THAT(older.dropped, UnorderedElementsAre("tool_choice", "output_config.effort"));
}

TEST(Fit, MistralHearsNobodyRightAfterAResult) {
  const std::string body = R"({"model":"m","max_tokens":9,"messages":[{"role":"user","content":"a"},
    {"role":"assistant","content":[{"type":"tool_use","id":"toolu_1","name":"f","input":{}}]},
    {"role":"user","content":[{"type":"tool_result","tool_use_id":"toolu_1","content":"r"},
                              {"type":"text","text":"The check has failed."}]}]})";
  const auto roles = [](const std::string& text) {
    std::string out;
    const Value written = *parse_json(text);
    for (const Value& message : written.find("messages")->as_list())
      out += std::string(message.string_or("role", "")) + " ";
    return out;
  };
  const Result<Rendered> out =
      render_request(kC, request(kA, body), "m", translated("mistral", "mistral-medium-latest"));
  ASSERT_TRUE(out.ok());
  EXPECT_EQ(roles(out->body), "user assistant tool assistant user ");
  EXPECT_EQ(roles(render_request(kC, request(kA, body), "m", translated("openai", "gpt-4.1"))->body),
            "user assistant tool user ");
  // What passes in its own dialect has the same order afterwards, and loses what only answers have.
  const std::string chat = R"({"model":"m","messages":[{"role":"user","content":"a"},
    {"role":"assistant","content":null,"reasoning_content":"hm","tool_calls":[
      {"id":"123456789","type":"function","function":{"name":"f","arguments":"{}"}}]},
    {"role":"tool","tool_call_id":"123456789","content":"r"},{"role":"user","content":"b"}]})";
  const Result<Rendered> own =
      pass_request(kC, chat, request(kC, chat), "m", passed("mistral", "mistral-medium-latest"));
  ASSERT_TRUE(own.ok());
  EXPECT_EQ(roles(own->body), "user assistant tool assistant user ");
  EXPECT_THAT(own->body, ::testing::Not(HasSubstr("reasoning_content")));
}

TEST(Fit, ThinkingIsNeverMissingWhereItIsWanted) {
  const std::string body = R"({"model":"m","messages":[{"role":"user","content":"a"},
    {"role":"assistant","content":"b"},{"role":"user","content":"c"}]})";
  const Result<Rendered> out =
      pass_request(kC, body, request(kC, body), "deepseek-v4-pro", passed("deepseek", "deepseek-v4-pro"));
  ASSERT_TRUE(out.ok());
  EXPECT_THAT(out->body, HasSubstr(R"("reasoning_content":" ")"));
}

TEST(Fit, TheDialectIsOneInWhichTheModelTakesTheRequest) {
  const std::vector<Dialect> both{kC, kR};
  const auto ask = [&](Dialect client, std::string_view model, bool tools,
                       const std::vector<Dialect>& spoken) {
    ChatRequest in;
    in.dialect = client;
    if (tools) in.tools.emplace_back();
    return dialect_for(in, spoken, translated("openai", model));
  };
  EXPECT_EQ(ask(kC, "gpt-5.6-terra", true, both), kR);
  EXPECT_EQ(ask(kC, "gpt-5.6-terra", false, both), kC);
  EXPECT_EQ(ask(kC, "gpt-4.1", true, both), kC);
  EXPECT_EQ(ask(kA, "gpt-4.1", true, both), kC);
  EXPECT_EQ(ask(kA, "gpt-5", true, both), kR);  // its reasoning can be given back there
  EXPECT_EQ(ask(kC, "gpt-5.6-terra", true, {kC}), kC);
  EXPECT_EQ(ask(kR, "gpt-5.6-terra", true, both), kR);
  // Where there is only Chat, it takes tools when it does not reason.
  const std::string body = R"({"model":"m","messages":[{"role":"user","content":"a"}],"tools":[
    {"type":"function","function":{"name":"f","parameters":{"type":"object"}}}]})";
  const Result<Rendered> out =
      pass_request(kC, body, request(kC, body), "gpt-5.6", passed("openai", "gpt-5.6"));
  ASSERT_TRUE(out.ok());
  EXPECT_THAT(out->body, HasSubstr(R"("reasoning_effort":"none")"));
}

}  // namespace
}  // namespace ez::models
