#include "runners/llm/ending.h"

#include <re2/re2.h>

#include "base/ascii.h"
#include "base/shortened.h"
#include "base/split.h"
#include "prompts/prompts.h"

namespace ez::agents {

std::optional<AgentOutcome> agent_outcome_named(std::string_view word) {
  const std::string name = lower(word);
  if (name == "done") return AgentOutcome::kDone;
  if (name == "answered") return AgentOutcome::kAnswered;
  if (name == "blocked") return AgentOutcome::kBlocked;
  return std::nullopt;
}

Status AgentEnding::status() const {
  if (outcome != AgentOutcome::kBlocked) return {};
  const std::string_view reason = strip(summary);
  return Error(Code::AgentBlocked, reason.empty() ? "the agent gave no reason" : shortened(reason, 3'000));
}

Value AgentEnding::output(std::size_t most_bytes) const {
  Value said(Value::Map{{"summary", shortened(summary, most_bytes)}});
  if (outcome == AgentOutcome::kAnswered) said.set("outcome", "answered");
  return said;
}

std::string ending_prompt() {
  return prompts::text("endings/outcome-line", {{"summary", prompts::text("endings/summary")}});
}

AgentEnding read_agent_ending(std::string_view last_words) {
  // Models add emphasis, and sometimes their reason.
  static const RE2 statement(R"((?i) {0,3}[*_`]*EZ-OUTCOME[*_`]*:[*_` ]*([a-z]+)[-*_`.,:\s]*(.*))");
  std::vector<std::string> lines = split_between(last_words, '\n');
  const auto is_fence = [](std::string_view line) { return strip(line).starts_with("```"); };
  // From the end, because the beginning of a long text may have been cut off inside of a code block.
  bool in_code = false;
  bool text_follows = false;
  for (std::size_t i = lines.size(); i-- > 0;) {
    if (is_fence(lines[i])) {
      in_code = !in_code;
      continue;
    }
    std::string word, rest;
    const bool is_last_block = in_code && !text_follows && i > 0 && is_fence(lines[i - 1]);
    text_follows = text_follows || !strip(lines[i]).empty();
    if ((in_code && !is_last_block) || !RE2::FullMatch(lines[i], statement, &word, &rest)) continue;
    const auto outcome = agent_outcome_named(word);
    if (!outcome) continue;
    if (is_last_block) lines.resize(i--);
    lines[i] = rest;
    std::string summary;
    for (const std::string& line : lines) summary += line + "\n";
    return {*outcome, std::string(strip(summary))};
  }
  return {AgentOutcome::kDone, std::string(last_words)};
}

}  // namespace ez::agents
