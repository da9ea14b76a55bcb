#include "forge/rulesets.h"

#include <re2/re2.h>

#include "http/url.h"

namespace ez::forge {
namespace {

using RuleEffect = RuleConflict::Effect;

constexpr char kSampleBranch[] = "ez/r1-m0abcdef";
constexpr char kUsualCommitEmail[] = "ez@localhost";
constexpr char kExemptAdvice[] = "Exclude ez/* from the ruleset, or add the account to its bypass list.";
constexpr std::size_t kMaxRuleConflicts = 20;

// Empty when the pattern is not understood.
std::optional<bool> pattern_admits(const Value& parameters, const std::string& text) {
  const std::string how = text_at(parameters, "operator"), pattern = text_at(parameters, "pattern");
  const bool negated = parameters.bool_or("negate", false);
  if (how == "starts_with") return text.starts_with(pattern) != negated;
  if (how == "ends_with") return text.ends_with(pattern) != negated;
  if (how == "contains") return (text.find(pattern) != text.npos) != negated;
  const RE2 expression(pattern, RE2::Quiet);
  if (how != "regex" || !expression.ok()) return std::nullopt;
  return RE2::PartialMatch(text, expression) != negated;
}

std::optional<RuleConflict> pattern_conflict(const Value& rule, const std::string& what,
                                             const std::string& text, const char* advice) {
  const std::optional<bool> admits = pattern_admits(member_at(rule, "parameters"), text);
  if (!admits) return RuleConflict{RuleEffect::kUnknown, "may refuse " + what + " " + text, advice};
  if (*admits) return std::nullopt;
  return RuleConflict{RuleEffect::kRefusesPush, "refuses " + what + " " + text, advice};
}

std::optional<RuleConflict> commit_conflict(const Value& rule, const CommitSettings& commits) {
  const std::string type = text_at(rule, "type");
  if (type == "required_signatures" && commits.signing_key.empty()) {
    return RuleConflict{RuleEffect::kRefusesPush, "requires signed commits",
                        "Set `commits.author` and `commits.signing_key` for this forge in forges.yaml."};
  }
  if (type == "commit_author_email_pattern" || type == "committer_email_pattern") {
    return pattern_conflict(rule, "commits by", commits.email.empty() ? kUsualCommitEmail : commits.email,
                            "Set `commits.author` for this forge in forges.yaml.");
  }
  if (type != "commit_message_pattern") return std::nullopt;
  return RuleConflict{RuleEffect::kUnknown, "restricts commit messages",
                      "ez does not adapt its messages to the pattern."};
}

std::optional<RuleConflict> own_branch_conflict(const Value& rule, const CommitSettings& commits) {
  const std::string type = text_at(rule, "type");
  if (type == "branch_name_pattern")
    return pattern_conflict(rule, "a branch name like", kSampleBranch, kExemptAdvice);
  if (type == "creation")
    return RuleConflict{RuleEffect::kRefusesPush, "forbids new branches", kExemptAdvice};
  if (type == "update" || type == "pull_request" || type == "required_status_checks" || type == "workflows")
    return RuleConflict{RuleEffect::kBlocksLater, "restricts direct pushes (" + type + ")", kExemptAdvice};
  return commit_conflict(rule, commits);
}

// A squash merge replaces the addresses and messages, but is refused for unsigned commits of another author.
std::optional<RuleConflict> base_conflict(const Value& rule, const CommitSettings& commits) {
  auto conflict = commit_conflict(rule, commits);
  if (conflict) {
    conflict->effect =
        text_at(rule, "type") == "required_signatures" ? RuleEffect::kBlocksLater : RuleEffect::kUnknown;
  }
  return conflict;
}

Status add_rule_conflicts(Project& project, const std::string& branch, std::vector<RuleConflict>& found) {
  const auto rules = project.list("/rules/branches/" + http::percent_encode(branch));
  // An older Enterprise Server answers 404, and a plan without rulesets 403.
  if (!rules.ok()) return rules.error().retry() ? Status(rules.error()) : Status();
  const bool is_own = branch == kSampleBranch;
  for (const Value& rule : *rules) {
    auto conflict = (is_own ? own_branch_conflict : base_conflict)(rule, project.settings().commits);
    if (!conflict || found.size() == kMaxRuleConflicts) continue;
    const std::string id = std::to_string(rule.int_or("ruleset_id", 0));
    const auto answer = project.call("GET", "/rulesets/" + id);
    if (!answer.ok() && answer.error().retry()) return answer.error();
    const Value ruleset = answer.ok() ? *answer : Value();
    const std::string bypass = text_at(ruleset, "current_user_can_bypass");
    if (bypass == "always" || bypass == "exempt" || (!is_own && bypass == "pull_requests_only")) continue;
    conflict->text = project.name() + ": the ruleset " + std::string(ruleset.string_or("name", id)) + " " +
                     conflict->text + " on " + (is_own ? "ez/*" : branch);
    found.push_back(std::move(*conflict));
  }
  return {};
}

Status add_planned_conflicts(Project& project, const PlannedBranches& planned,
                             std::vector<RuleConflict>& found) {
  if (planned.has_usual_name) EZ_TRY(add_rule_conflicts(project, kSampleBranch, found));
  EZ_ASSIGN(const std::string base, planned.base.empty() ? project.default_branch() : planned.base);
  return add_rule_conflicts(project, base, found);
}

}  // namespace

std::vector<RuleConflict> ruleset_conflicts(Project& project, const PlannedBranches& planned) {
  std::vector<RuleConflict> found;
  if (project.settings().type != ForgeType::kGitHub) return found;
  if (const Status read = add_planned_conflicts(project, planned, found); !read.ok()) {
    found.push_back({RuleEffect::kUnknown, "rulesets were not read: " + read.error().message(),
                     "`ez forge check REPOSITORY` tries again."});
  }
  return found;
}

}  // namespace ez::forge
