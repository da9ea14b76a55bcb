#include "security/policy/recorded.h"

#include "base/rfc3339.h"
#include "base/value_members.h"
#include "security/policy/policy.h"

namespace ez::security {
namespace {

Principal recorded_principal(std::string_view id, const Value& details) {
  Principal who;
  who.id = id;
  for (const PrincipalKind kind : {PrincipalKind::kAgent, PrincipalKind::kService}) {
    if (details.string_or("kind", "") == principal_kind_name(kind)) who.kind = kind;
  }
  for (const std::string& text : texts_at(details, "roles")) {
    if (const auto grant = parse_grant(text)) who.roles.push_back(*grant);
  }
  who.client = details.string_or("client", "");
  who.groups = texts_at(details, "groups");
  who.scopes = texts_at(details, "scopes");
  who.second_factor_ms = details.int_or("second_factor_ms", 0);
  return who;
}

}  // namespace

AuditEvent event_of(const Question& question, const Decision& decision) {
  const Principal& who = question.principal;
  Value::List roles;
  for (const Grant& grant : who.roles) roles.emplace_back(grant_text(grant));
  Value::Map details;
  details.reserve(8);
  const auto add = [&details](const char* key, std::string_view text) {
    if (!text.empty()) details.emplace_back(key, text);
  };
  add("client", who.client);
  add("credential", who.credential);
  if (!who.groups.empty()) details.emplace_back("groups", Value::List(who.groups.begin(), who.groups.end()));
  add("kind", principal_kind_name(who.kind));
  add("method", question.method);
  add("name", who.name);
  add("needs_role", question.role);
  if (question.provisional) details.emplace_back("provisional", true);
  details.emplace_back("roles", std::move(roles));
  if (!who.scopes.empty()) details.emplace_back("scopes", Value::List(who.scopes.begin(), who.scopes.end()));
  if (who.second_factor_ms != 0) details.emplace_back("second_factor_ms", who.second_factor_ms);
  if (question.object) {
    add("started_by", question.object->started_by);
    add("workflow", question.object->workflow);
  }
  return {.principal = who.id,
          .action = std::string(permission_name(question.permission)),
          .resource = std::string(question.path),
          .name_space = std::string(is_server_wide(question.permission) ? "*" : question.name_space),
          .allowed = decision.allowed,
          .reason = decision.reason,
          .address = std::string(question.address),
          .request_id = std::string(question.request_id),
          .details = std::move(details)};
}

std::optional<Decision> decide_again(const Policy& policy, const Value& record) {
  const auto permission = find_permission(record.string_or("action", ""));
  const Value* details = record.find("details");
  if (!permission || details == nullptr || details->find("roles") == nullptr) return std::nullopt;
  const Principal who = recorded_principal(record.string_or("principal", ""), *details);
  Question question{who, *permission, record.string_or("namespace", "")};
  question.method = details->string_or("method", "");
  question.path = record.string_or("resource", "");
  question.address = record.string_or("address", "");
  question.role = details->string_or("needs_role", "");
  question.provisional = details->bool_or("provisional", false);
  if (details->find("workflow") != nullptr)
    question.object = Object{details->string_or("workflow", ""), details->string_or("started_by", "")};
  return policy.decide(question, parse_rfc3339(record.string_or("at", "")).value_or(0));
}

}  // namespace ez::security
