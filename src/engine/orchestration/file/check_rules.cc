#include "orchestration/file/check_rules.h"

#include <algorithm>

#include "base/value_members.h"
#include "orchestration/file/definition.h"
#include "orchestration/file/scenarios.h"

namespace ez::orchestration {
namespace {

void set_rule_texts(Value& map, std::string_view key, const std::vector<std::string>& texts) {
  if (!texts.empty()) map.set(key, Value::List(texts.begin(), texts.end()));
}

}  // namespace

Value check_rules_value(const CheckRules& rules) {
  Value out(Value::Map{});
  if (!rules.protect) out.set("protect", false);
  set_rule_texts(out, "patterns", rules.patterns);
  if (rules.red_green) out.set("red_green", true);
  if (rules.strong) out.set("strong", true);
  if (rules.write)
    out.set("write", Value::Map{{"agent", rules.write->agent}, {"approve", rules.write->approve}});
  if (rules.review) {
    Value review(Value::Map{{"rounds", std::int64_t{rules.review->rounds}}});
    set_rule_texts(review, "agents", rules.review->agents);
    set_rule_texts(review, "focus", rules.review->focus);
    // A key of its own: an older worker then asks no reviewer, where it would ask for an opinion.
    out.set(rules.review->probes ? "probes" : "review", std::move(review));
  }
  set_rule_texts(out, "scenarios", rules.scenarios);
  if (!rules.accept_agent.empty()) out.set("accept_agent", rules.accept_agent);
  set_rule_texts(out, "candidates", rules.candidates);
  if (rules.old_failures != OldFailures::kUnrelated)
    out.set("old_failures", rules.old_failures == OldFailures::kAccept ? "accept" : "refuse");
  set_rule_texts(out, "race", rules.race);
  if (!rules.test.empty()) out.set("test", rules.test);
  return out;
}

CheckRules check_rules_of(const Value& value) {
  CheckRules rules;
  rules.protect = value.bool_or("protect", true);
  rules.patterns = texts_at(value, "patterns", kMaxProtectPatterns);
  rules.red_green = value.bool_or("red_green", false);
  rules.strong = value.bool_or("strong", false);
  if (const Value* write = value.find("write"))
    rules.write = TestWriting{std::string(write->string_or("agent", "")), write->bool_or("approve", false)};
  const Value* probes = value.find("probes");
  if (const Value* given = probes != nullptr ? probes : value.find("review")) {
    ReviewRules& review = rules.review.emplace();
    review.agents = texts_at(*given, "agents", kMaxReviewers);
    review.focus = texts_at(*given, "focus", kMaxReviewFocus);
    review.probes = probes != nullptr;
    review.rounds = static_cast<std::uint32_t>(
        std::clamp<std::int64_t>(given->int_or("rounds", review.rounds), 1, kMaxReviewRounds));
  }
  rules.scenarios = texts_at(value, "scenarios", kMaxScenarios);
  rules.accept_agent = value.string_or("accept_agent", "");
  rules.candidates = texts_at(value, "candidates", kMaxTaskCandidates);
  if (const std::string_view word = value.string_or("old_failures", ""); !word.empty())
    rules.old_failures = word == "accept" ? OldFailures::kAccept : OldFailures::kRefuse;
  rules.race = texts_at(value, "race", kMaxRacers);
  rules.test = value.string_or("test", "");
  return rules;
}

std::optional<CheckRules> rules_in_force(const Task& task) {
  if (!task.verify || (task.checks.is_null() && !task.prompt)) return std::nullopt;
  CheckRules rules = check_rules_of(task.checks);
  if (!rules.protect && !rules.red_green && !rules.write && !rules.review && rules.candidates.empty() &&
      rules.scenarios.empty() && rules.old_failures != OldFailures::kAccept)
    return std::nullopt;
  return rules;
}

}  // namespace ez::orchestration
