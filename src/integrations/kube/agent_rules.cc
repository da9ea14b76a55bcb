#include "kube/agent_rules.h"

#include <algorithm>

#include "base/fields.h"
#include "base/json.h"
#include "kube/resources.h"

namespace ez::kube {
namespace {

bool is_allowed_by(const AgentRules::Patterns& patterns, std::string_view text) {
  return std::ranges::any_of(patterns, [text](std::string_view pattern) {
    return pattern.ends_with('*') ? text.starts_with(pattern.substr(0, pattern.size() - 1)) : text == pattern;
  });
}

Status require_allowed(const std::string& field, const std::string& wanted,
                       const AgentRules::Patterns& patterns, const char* rule) {
  if (is_allowed_by(patterns, wanted)) return {};
  return Error(Code::RequestInvalid,
               field + ": " + to_json(Value(wanted)) + " is not in the operator's agentRules.allow." + rule);
}

Status require_allowed_keys(const std::string& field, const Value& map, const AgentRules::Patterns& patterns,
                            const char* rule) {
  if (!map.is_map()) return {};
  for (const auto& entry : map.as_map()) EZ_TRY(require_allowed(field, entry.first, patterns, rule));
  return {};
}

Status permit_volumes(const Value& agent, AgentRules::Patterns kinds) {
  kinds.insert(kinds.end(), {"name", "configMap", "secret", "emptyDir", "downwardAPI"});
  const auto volumes = items_at(agent, "spec.volumes");
  for (const Value& volume : volumes) EZ_TRY(require_allowed_keys("spec.volumes", volume, kinds, "volumes"));
  // A volume of the defaults may be meant to be read-only, or to be seen in part.
  for (const Value& mount : items_at(agent, "spec.volumeMounts")) {
    const Value& name = at(mount, "name");
    if (std::ranges::none_of(volumes, [&name](const Value& volume) { return at(volume, "name") == name; }))
      return Error(Code::RequestInvalid, "spec.volumeMounts: " + to_json(name) + " is not in spec.volumes");
  }
  return {};
}

Value over_default(Value usual, const Value& own) {
  if (usual.is_list() && own.is_list()) {
    for (const Value& item : own.as_list()) usual.push(item);
  } else if (usual.is_map() && own.is_map()) {
    for (const auto& [key, value] : own.as_map()) usual.set(key, value);
  } else if (!own.is_null()) {
    return own;
  }
  return usual;
}

}  // namespace

Status AgentRules::permit(const Value& agent) const {
  EZ_TRY(require_allowed("metadata.namespace", namespace_of(agent), namespaces, "namespaces"));
  if (const std::string account = text_at(agent, "spec.serviceAccountName"); !account.empty()) {
    EZ_TRY(require_allowed("spec.serviceAccountName", namespace_of(agent) + "/" + account, service_accounts,
                           "serviceAccounts"));
  }
  EZ_TRY(require_allowed_keys("spec.annotations", at(agent, "spec.annotations"), annotations, "annotations"));
  EZ_TRY(require_allowed_keys("spec.labels", at(agent, "spec.labels"), labels, "labels"));
  if (!nested_sandbox && at(agent, "spec").bool_or("nestedSandbox", false)) {
    return Error(Code::RequestInvalid,
                 "spec.nestedSandbox: the operator's agentRules.allow.nestedSandbox is false");
  }
  return permit_volumes(agent, volumes);
}

Value AgentRules::with_defaults(Value agent) const {
  for (const auto& [field, usual] : defaults.as_map()) {
    const std::string path = "spec." + field;
    // An empty name would select the namespace's default service account without a permission.
    set_at(agent, path, at(agent, path) == Value("") ? usual : over_default(usual, at(agent, path)));
  }
  return agent;
}

Result<AgentRules> parse_agent_rules(std::string_view json) {
  EZ_ASSIGN(const Value given, parse_json(json));
  AgentRules rules;
  Fields fields(given, "agentRules");
  rules.defaults = fields.map("defaults");
  const Value allowed = fields.map("allow");
  EZ_TRY(fields.done());
  Fields allow(allowed, "agentRules.allow");
  if (!allow.any("namespaces").is_null()) rules.namespaces = allow.lines("namespaces", 1'000, 64);
  rules.service_accounts = allow.lines("serviceAccounts", 1'000, 320);
  for (const std::string& account : rules.service_accounts) {
    if (account.find_first_of("/*") == std::string::npos)
      allow.fail("serviceAccounts", "must be NAMESPACE/NAME, not " + account);
  }
  rules.annotations = allow.lines("annotations", 256, 320);
  rules.labels = allow.lines("labels", 256, 320);
  rules.volumes = allow.lines("volumes", 64, 64);
  rules.nested_sandbox = allow.flag("nestedSandbox", true);
  EZ_TRY(allow.done());
  Value plain;
  set_at(plain, "spec.type", "exec");
  if (const auto spec = read_agent(rules.with_defaults(plain)); !spec.ok())
    return spec.error().in("agentRules.defaults");
  return rules;
}

}  // namespace ez::kube
