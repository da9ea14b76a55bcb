// The policy: who am I, why may I (not), what would another policy change, read it again.
#include <filesystem>

#include "api/audit.h"
#include "base/fields.h"
#include "security/audit/audit_log.h"
#include "security/policy/trial.h"

namespace ez::api {
namespace {

using security::Permission;

constexpr std::size_t kMaxPolicyBytes = 1024 * 1024;

// Where clients work when no namespace is named: the only one in which the caller has roles. It stays
// `default` for those whom a rule lets work there.
std::string home_namespace(const Context& context, const Deferred& answer) {
  std::set<std::string> spaces;
  for (const security::Grant& grant : answer.caller().roles) spaces.insert(grant.name_space);
  if (spaces.size() != 1 || spaces.contains("*")) return "default";
  for (std::size_t i = 0; i < security::kPermissionCount; ++i) {
    security::Question question = answer.question(static_cast<Permission>(i), "default");
    if (question.permission == Permission::kSelf || security::is_server_wide(question.permission)) continue;
    question.provisional = true;
    const security::Decision decision = context.services.authorizer->decide(question);
    if (decision.allowed || decision.needs_second_factor) return "default";
  }
  return *spaces.begin();
}

Status show_caller(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace"}));
  const security::Principal& who = answer->caller();
  Value::List roles, permissions, guarded;
  for (const security::Grant& grant : who.roles) roles.emplace_back(security::grant_text(grant));
  for (std::size_t i = 0; i < security::kPermissionCount; ++i) {
    security::Question question = answer->question(static_cast<Permission>(i), request.name_space());
    question.provisional = true;
    const security::Decision decision = context.services.authorizer->decide(question);
    if (decision.allowed || decision.needs_second_factor)
      (decision.allowed ? permissions : guarded).emplace_back(security::permission_name(question.permission));
  }
  answer->json(
      200, Value(Value::Map{{"principal", who.id},
                            {"name", who.name},
                            {"kind", security::principal_kind_name(who.kind)},
                            {"credential", who.credential},
                            {"roles", std::move(roles)},
                            {"groups", Value::List(who.groups.begin(), who.groups.end())},
                            {"scopes", Value::List(who.scopes.begin(), who.scopes.end())},
                            {"second_factor_at",
                             who.second_factor_ms == 0 ? Value() : Value(format_time(who.second_factor_ms))},
                            {"namespace", request.name_space()},
                            {"home_namespace", home_namespace(context, *answer)},
                            {"permissions", std::move(permissions)},
                            {"with_second_factor", std::move(guarded)}}));
  return {};
}

// Somebody whom the body describes; otherwise the caller.
Result<security::Principal> principal_in_question(Context& context, Fields& fields, const Deferred& answer) {
  security::Principal who;
  who.id = fields.line("principal", 256);
  who.groups = fields.lines("groups", 256, 256);
  const std::vector<std::string> roles = fields.lines("roles", 256, 128);
  if (who.id.empty() && who.groups.empty() && roles.empty()) return answer.caller();
  EZ_TRY(answer.permit(Permission::kIdentityRead, "*"));
  for (const std::string& text : roles) {
    const auto grant = security::parse_grant(text);
    if (!grant || !context.services.authorizer->knows_role(grant->role))
      return Error(Code::RequestInvalid, "roles: there is no role '" + text + "'");
    who.roles.push_back(*grant);
  }
  if (who.id.empty()) who.id = "somebody";
  if (who.id.starts_with("service:")) who.kind = security::PrincipalKind::kService;
  if (who.id.starts_with("agent:")) who.kind = security::PrincipalKind::kAgent;
  return who;
}

Status explain_decision(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  const std::string action = fields.need_line("action", 64);
  const std::string workflow = fields.line("workflow", 63);
  const std::string started_by = fields.line("started_by", 256);
  const std::string address = fields.line("address", 64);
  EZ_ASSIGN(const security::Principal who, principal_in_question(context, fields, *answer));
  EZ_TRY(fields.done());
  const auto permission = security::find_permission(action);
  if (!permission) {
    return Error(Code::RequestInvalid, "action: there is no permission '" + action + "'",
                 "They look like run.start; `ez auth whoami` lists yours.");
  }
  security::Question question{who, *permission, request.name_space()};
  question.address = address.empty() ? request.peer_address : address;
  if (!workflow.empty() || !started_by.empty()) question.object = security::Object{workflow, started_by};
  const security::Decision decision = context.services.authorizer->decide(question);
  answer->json(200, Value(Value::Map{{"allowed", decision.allowed},
                                     {"needs_second_factor", decision.needs_second_factor},
                                     {"reason", decision.reason}}));
  return {};
}

Status check_policy(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace", "from"}));
  EZ_ASSIGN(const std::int64_t from_ms, moment_of(context, request, "from", 0));
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  const std::string source = fields.text("source", kMaxPolicyBytes);
  EZ_TRY(fields.done());
  return read_whole_audit(
      context, answer, [&context, source, from_ms](security::AuditLog& audit) -> Result<Value> {
        EZ_ASSIGN(const auto file, security::SecurityFile::parse(source));
        EZ_ASSIGN(const auto candidate, security::Policy::read(file));
        EZ_ASSIGN(const security::AuditView view, audit.view());
        return security::try_policy(*context.services.authorizer->policy(), *candidate, view, from_ms);
      });
}

Status apply_policy_file(Context& context, Deferred& answer) {
  const std::string& path = context.services.security_file;
  if (std::error_code failed; !std::filesystem::exists(path, failed))
    return Error(Code::SecurityConfigInvalid, path + ": there is no such file",
                 "Put the policy there first.");
  EZ_ASSIGN(const auto file, security::SecurityFile::load(path));
  EZ_ASSIGN(const auto policy, security::Policy::read(file));
  if (!policy->decide(answer.question(Permission::kAdminWrite, "*"), context.services.clock.now_ms())
           .allowed) {
    return Error(Code::SecurityConfigInvalid,
                 path + ": with this policy " + answer.principal() + " could not apply another one",
                 "Leave yourself admin.write; or, if it is meant so, start the server again.");
  }
  EZ_TRY(context.services.authorizer->apply(policy, answer.audit_event()));
  answer.json(200, policy->description());
  return {};
}

Status reload_policy(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const Value body, request.json_object());
  EZ_TRY(Fields(body).done());
  transfer(context, answer, [&context, answer] {
    if (const Status status = apply_policy_file(context, *answer); !status.ok())
      answer->problem(status.error());
  });
  return {};
}

}  // namespace

void add_authorization_routes(Router& router, Context& context) {
  const EndpointSpec endpoints[] = {
      {Method::kGet, "/v1/auth/whoami", Permission::kSelf, "Who is calling, and what they may", show_caller},
      {Method::kPost, "/v1/auth/why", Permission::kSelf, "Explain a decision", explain_decision},
      {Method::kPost, "/v1/auth/check", Permission::kAuditRead, "Try a policy against recorded requests",
       check_policy, 2 * kMaxPolicyBytes},
      {Method::kPost, "/v1/auth/reload", Permission::kAdminWrite, "Read the policy again", reload_policy}};
  add_endpoints(router, context, endpoints);
}

}  // namespace ez::api
