#include "orchestration/agent_types/roles.h"

#include <gtest/gtest.h>

namespace ez::orchestration {
namespace {

std::string reviewers_text(std::string_view agent, NamedReviewer named = NamedReviewer::kNothing,
                           const std::string& types = "") {
  const ParsedAgentTypes parsed =
      parse_agent_types("{version: 1, types: {" + types + "}}", builtin_agent_types());
  std::string text;
  for (const config::AgentName& one : reviewers_for(parsed.types.value(), config::agent_name(agent), named))
    text += (text.empty() ? "" : " ") + one.text();
  return text;
}

TEST(Roles, ANameHasTypeModelAndEffort) {
  for (const auto& [text, parts] :
       {std::pair("gpt", "gpt||"),
        {"gpt//max", "gpt||max"},
        {"gpt/high", "gpt|high|"},
        {"cursor/router/auto", "cursor|router/auto|"},
        {"claude/vertex/claude-opus-4-5@20251101/low", "claude|vertex/claude-opus-4-5@20251101|low"}}) {
    const config::AgentName name = config::agent_name(text);
    EXPECT_EQ(name.type + "|" + name.model + "|" + name.effort, parts);
    EXPECT_EQ(name.text(), text);
    EXPECT_EQ(config::effort_problem(name), "");
  }
  for (const char* text : {"gpt//", "gpt//most", "gpt/gpt-6-luna/hihg"})
    EXPECT_NE(config::effort_problem(config::agent_name(text)), "") << text;
}

TEST(Roles, WithAKeyTheBuiltInAgentReviewsOnTheMiddleModel) {
  EXPECT_EQ(reviewers_text("codex/gpt-6-astra/low"),
            "gpt/gpt-6.2-sol/high gpt/gpt-6.1-sol/high gpt/gpt-6-astra/high codex/gpt-6-astra/high");
  EXPECT_EQ(reviewers_text("gpt/gpt-6.1-sol"), "gpt/gpt-6.1-sol/high");
  EXPECT_TRUE(reviewers_text("claude/bedrock/claude-haiku-4-5")
                  .starts_with("claude/bedrock/claude-sonnet-5-6/high "));
  EXPECT_EQ(reviewers_text("codex/qwen3:30b"), "codex/qwen3:30b");
}

TEST(Roles, OnASignInTheProgramReviewsWithAModelThatItKnows) {
  EXPECT_TRUE(
      reviewers_text("codex-subscription/gpt-6-astra").starts_with("codex-subscription/gpt-6.1-sol/high "));
  EXPECT_TRUE(
      reviewers_text("codex-subscription/gpt-6.3-astra").starts_with("codex-subscription/gpt-6.2-sol/high "));
  EXPECT_EQ(reviewers_text("gemini-cli-subscription/gemini-3.8-flash"),
            "gemini-cli-subscription/gemini-3.8-flash");
}

TEST(Roles, WhatAPersonNamesStays) {
  using enum NamedReviewer;
  EXPECT_TRUE(reviewers_text("codex/gpt-6-astra", kType).starts_with("codex/gpt-6.1-sol/high "));
  EXPECT_EQ(reviewers_text("codex/gpt-6-astra", kModel), "codex/gpt-6-astra/high");
  EXPECT_EQ(reviewers_text("codex/gpt-6-astra/low", kModel), "codex/gpt-6-astra/low");
  EXPECT_EQ(reviewers_text("gpt/gpt-6-luna", kType, "gpt: {models: [gpt-6-luna], effort: max}"),
            "gpt/gpt-6-luna");
}

TEST(Roles, AFileNamesTiersAndTheAuthorsModel) {
  const auto parse = [](const std::string& text) {
    return parse_agent_types("version: 1\n" + text, builtin_agent_types()).types;
  };
  const auto types = parse(
      "authors: middle\ntypes: {gpt: {models: ['openai:middle', 'qwen:middle']}, codex: {effort: max}}");
  ASSERT_TRUE(types);
  EXPECT_TRUE(types->middle_authors);
  EXPECT_EQ(types->find("gpt")->models,
            (std::vector<std::string>{"gpt-6.2-sol", "gpt-6.1-sol", "qwen:middle"}));
  EXPECT_FALSE(parse("authors: cheap"));
  EXPECT_FALSE(parse("types: {aider: {effort: max}}"));
}

}  // namespace
}  // namespace ez::orchestration
