#include "orchestration/goal/access_rules.h"

#include <algorithm>
#include <map>

#include "base/split.h"
#include "base/value_members.h"
#include "orchestration/goal/plan_edit.h"

namespace ez::orchestration::goals {
namespace {

constexpr std::size_t kMaxAccessRoutes = 1'000;
constexpr std::string_view kKindsOfRoles[] = {"tenant_roles", "site_roles"};

struct RouteRule {
  std::string key;  // without the names of parameters, as in access/rules.mjs
  std::string route, who;
};

std::string route_key(std::string_view route) {
  std::string key;
  bool in_name = false;
  for (const char c : route) {
    const bool is_word =
        (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_';
    if (in_name && is_word) continue;
    in_name = c == ':' || c == '*';
    key += in_name ? ':' : c;
  }
  if (key.ends_with('/')) key.pop_back();
  return key;
}

std::vector<RouteRule> route_rules(const Value& rules) {
  std::vector<RouteRule> all;
  const Value& routes = member_at(rules, "routes");
  if (!routes.is_map()) return all;
  for (const auto& group : routes.as_map()) {
    for (const std::string& route : texts_at(routes, group.first))
      all.push_back({route_key(route), route, group.first});
  }
  return all;
}

Result<std::vector<std::string>> access_terms(const Value& rules) {
  std::vector<std::string> terms = {"public", "signed", "user", "own"};
  for (const std::string_view kind : kKindsOfRoles) {
    for (const std::string& role : texts_at(rules, kind)) {
      if (role == "nobody" || std::ranges::count(terms, role) != 0)
        return refused_edit("access: the name " + role + " is taken; an ordinary user needs no role");
      terms.push_back(role);
    }
  }
  return terms;
}

}  // namespace

Value merged_access(const Value& other, const Value& winner) {
  Value merged = Value::Map{};
  for (const std::string_view kind : kKindsOfRoles)
    merged.set(kind, list_at(list_at(winner, kind).empty() ? other : winner, kind));
  std::map<std::string, RouteRule> by_key;
  for (const Value* rules : {&other, &winner}) {
    for (const RouteRule& rule : route_rules(*rules)) by_key[rule.key] = rule;
  }
  std::map<std::string, Value::List> groups;
  for (const auto& [key, rule] : by_key) groups[rule.who].emplace_back(rule.route);
  merged.set("routes", Value::Map(groups.begin(), groups.end()));
  return merged;
}

Status check_access_rules(const Value& given, const Value& earlier) {
  const Value merged = merged_access(earlier, given);
  const std::vector<RouteRule> all = route_rules(merged);
  if (all.empty() || all.size() > kMaxAccessRoutes) return refused_edit("access has 1 to 1,000 routes");
  std::map<std::string, int> counts;
  for (const RouteRule& rule : route_rules(given)) {
    if (++counts[rule.key] > 1)
      return refused_edit("access: " + rule.route + " is listed twice; join rules as in own|admin");
  }
  EZ_ASSIGN(const std::vector<std::string> terms, access_terms(merged));
  for (const RouteRule& rule : all) {
    for (const std::string& term : split_between(rule.who, '|')) {
      if (std::ranges::count(terms, term) == 0)
        return refused_edit("access: `" + excerpt(term) + "` is none of " + join_texts(terms, ", ") +
                            "; list all roles in tenant_roles or site_roles");
      if (term != rule.who && (term == "public" || term == "signed" || term == "user"))
        return refused_edit("access: `" + term + "` cannot be joined with another rule");
    }
  }
  return {};
}

std::string changed_access(const Value& earlier, const Value& given) {
  for (const std::string_view kind : kKindsOfRoles) {
    const Value::List& before = list_at(earlier, kind);
    if (!before.empty() && !list_at(given, kind).empty() && before != list_at(given, kind))
      return std::string(kind);
  }
  const std::vector<RouteRule> known = route_rules(earlier);
  for (const RouteRule& rule : route_rules(given)) {
    const auto same = std::ranges::find(known, rule.key, &RouteRule::key);
    if (same != known.end() && same->who != rule.who) return same->route;
  }
  return "";
}

std::string access_rules_text(const Value& rules) {
  const Value& routes = member_at(rules, "routes");
  if (!routes.is_map()) return "";
  std::string text = "## Who may call what\n\n";
  for (const std::string_view kind : kKindsOfRoles) {
    if (!list_at(rules, kind).empty())
      text.append("- ").append(kind) += ": " + join_texts(texts_at(rules, kind), " < ") + "\n";
  }
  for (const auto& group : routes.as_map())
    text += "- `" + group.first + "`: " + join_texts(texts_at(routes, group.first), ", ") + "\n";
  return text;
}

}  // namespace ez::orchestration::goals
