// The decision.
#include "security/policy/policy.h"

#include <algorithm>

#include "config/text.h"
#include "security/calling_agent.h"
#include "security/forge_login.h"
#include "security/policy/attributes.h"

namespace ez::security {
namespace {

constexpr std::int64_t kSecondFactorSkewMs = 5 * 60'000;  // an identity provider's clock may be ahead

// "user:ada", or "service:*" for all that begin so.
bool names_principal(std::string_view pattern, std::string_view id) {
  return pattern.ends_with('*') ? id.starts_with(pattern.substr(0, pattern.size() - 1)) : id == pattern;
}

bool in_scope(const Question& question) {
  const std::vector<std::string>& scopes = question.principal.scopes;
  return scopes.empty() || std::any_of(scopes.begin(), scopes.end(), [&](const std::string& scope) {
           return (permissions_matching(scope) & set_of(question.permission)) != 0;
         });
}

bool is_task(const Principal& principal) {
  return principal.roles.size() == 1 && principal.roles[0].role == Role::kTask;
}

std::string roles_in_words(const Principal& principal) {
  if (principal.roles.empty()) return ": it has no role";
  std::string text;
  for (const Grant& grant : principal.roles)
    text += (text.empty() ? "; its roles: " : ", ") + grant.role + " in " + grant.name_space;
  return text;
}

Decision decided(bool allowed, const Question& question, std::initializer_list<std::string_view> why) {
  Decision decision{allowed};
  std::string& text = decision.reason;
  text.reserve(128);
  text.append(question.principal.id).append(allowed ? " has " : " lacks ");
  text.append(permission_name(question.permission)).append(" in namespace ").append(question.name_space);
  for (const std::string_view piece : why) text += piece;
  return decision;
}

}  // namespace

Policy::Holding Policy::holding(const Question& question) const {
  Holding held;
  for (const Grant& grant : question.principal.roles) {
    const auto role = roles_.find(grant.role);
    if (role == roles_.end()) continue;
    held.anywhere |= role->second.includes;
    if (grant.name_space != "*" && grant.name_space != question.name_space) continue;
    held.here |= role->second.includes;
    if (held.giver == nullptr && (role->second.permissions & set_of(question.permission)) != 0)
      held.giver = &grant;
  }
  return held;
}

Value Policy::role_names(const RoleSet& roles) const {
  Value::List names;
  for (std::size_t i = 0; i < role_names_.size(); ++i) {
    if (roles[i]) names.push_back(role_names_[i]);
  }
  return names;
}

Policy::RuleSet Policy::rules_for(const Principal& principal, const RoleSet& roles) const {
  RuleSet rules = subjects_.everybody;
  const auto add = [&](const RuleList& list) {
    for (const std::uint32_t place : list) rules[place] = true;
  };
  const auto add_named = [&](const RulesByName& lists, const std::string& name) {
    if (const auto found = lists.find(name); found != lists.end()) add(found->second);
  };
  for (std::size_t i = 0; i < role_names_.size(); ++i) {
    if (roles[i]) add(subjects_.roles[i]);
  }
  for (const std::string& group : principal.groups) add_named(subjects_.groups, group);
  add_named(subjects_.principals, principal.id);
  for (const auto& [pattern, list] : subjects_.principal_patterns) {
    if (names_principal(pattern, principal.id)) add(list);
  }
  return rules;
}

Policy::Match Policy::find_rule(Effect effect, const Question& question, const RoleSet& roles,
                                Attributes& attributes) const {
  const bool denies = effect == Effect::kDeny;
  const RuleIndex& index = (denies ? denying_ : allowing_)[static_cast<std::size_t>(question.permission)];
  if (index.everywhere.empty() && index.somewhere.empty()) return {};
  const RuleSet addressed = rules_for(question.principal, roles);
  const auto first_of = [&](const RuleList& list) -> Match {
    for (const std::uint32_t place : list) {
      if (!addressed[place]) continue;
      const Rule& rule = rules_[place];
      if (!rule.when) return {&rule};
      if (question.provisional && rule.about_object) {
        if (denies) continue;
        return {&rule};
      }
      const Result<bool> holds = attributes.holds(*rule.when);
      if (holds.ok() && *holds) return {&rule};
      if (!holds.ok() && denies) return {&rule, holds.error().message()};
    }
    return {};
  };
  if (Match match = first_of(index.everywhere); match.rule != nullptr) return match;
  if (denies && question.name_space == "*") return first_of(index.somewhere);
  const auto local = index.by_namespace.find(question.name_space);
  return local == index.by_namespace.end() ? Match{} : first_of(local->second);
}

bool Policy::lacks_second_factor(const Question& question, std::int64_t now_ms) const {
  if ((mfa_actions_ & set_of(question.permission)) == 0) return false;
  for (const std::string& pattern : mfa_except_) {
    if (names_principal(pattern, question.principal.id)) return false;
  }
  const std::int64_t shown_ms = question.principal.second_factor_ms;
  return shown_ms == 0 || shown_ms < now_ms - mfa_within_ms_ || shown_ms > now_ms + kSecondFactorSkewMs;
}

Decision Policy::decide(const Question& question, std::int64_t now_ms) const {
  Decision decision = decide_as_asked(question, now_ms);
  const auto refuses = [](const Decision& one) { return !one.allowed && !one.needs_second_factor; };
  if (refuses(decision) || !question.object ||
      !is_namesake(question.object->started_by, question.principal.id))
    return decision;
  // The run may be the caller's or a stranger's, so the caller gets only what holds in both cases.
  Question as_own = question;
  as_own.object = Object{question.object->workflow, question.principal.id};
  Decision own = decide_as_asked(as_own, now_ms);
  if (!refuses(own)) return decision;
  own.reason.append("; ")
      .append(question.object->started_by)
      .append(" asked for the run, and may be the same person");
  return own;
}

Decision Policy::decide_as_asked(const Question& asked, std::int64_t now_ms) const {
  Question question = asked;
  // What is no name may mean anything to a handler, so it takes the right to everything.
  if (is_server_wide(question.permission) || !config::is_name(question.name_space)) question.name_space = "*";
  const Principal& principal = question.principal;
  if (is_closed_to_client(question))
    return decided(false, question, {": an agent that calls through MCP may not do this"});
  if (question.permission == Permission::kSelf) return decided(!is_task(principal), question, {});
  if (!in_scope(question)) return decided(false, question, {": the scopes of its key leave that out"});

  const Holding held = holding(question);
  Attributes attributes(question, now_ms, [&] { return role_names(held.here); });
  const RoleSet& concerned = question.name_space == "*" ? held.anywhere : held.here;
  Match denial = find_rule(Effect::kDeny, question, concerned, attributes);
  // For a request about all namespaces, a condition also sees the roles that are held in each of them.
  for (const Grant& grant : principal.roles) {
    if (denial.rule != nullptr || concerned == held.here) break;
    const RoleSet there = holding({principal, question.permission, grant.name_space}).here;
    Attributes seen_there(question, now_ms, [&] { return role_names(there); });
    if (there != held.here) denial = find_rule(Effect::kDeny, question, there, seen_there);
  }
  if (denial.rule != nullptr) {
    return decided(false, question,
                   {": the rule ", denial.rule->name, " denies it",
                    denial.trouble.empty() ? "" : ", since its condition has no answer: ", denial.trouble});
  }
  Match allowance;
  if (held.giver == nullptr) {
    // A rule for everybody must not reach what runs in a sandbox.
    if (!is_task(principal)) allowance = find_rule(Effect::kAllow, question, held.here, attributes);
    if (allowance.rule == nullptr) return decided(false, question, {roles_in_words(principal)});
  }
  if (!question.role.empty()) {
    const auto role = roles_.find(question.role);
    if (role == roles_.end())
      return decided(false, question, {": it takes the role ", question.role, ", which nobody has"});
    if (!held.here[role->second.number])
      return decided(false, question, {": it takes the role ", question.role, roles_in_words(principal)});
  }
  if (lacks_second_factor(question, now_ms)) {
    Decision decision =
        decided(false, question,
                {" without a second factor of the last ", config::format_duration_ms(mfa_within_ms_)});
    decision.needs_second_factor = true;
    return decision;
  }
  if (held.giver != nullptr) return decided(true, question, {" through the role ", held.giver->role});
  return decided(true, question, {" through the rule ", allowance.rule->name});
}

}  // namespace ez::security
