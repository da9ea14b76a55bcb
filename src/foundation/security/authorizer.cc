#include "security/authorizer.h"

#include <set>

#include "security/calling_agent.h"
#include "security/forge_login.h"
#include "security/policy/policy.h"
#include "security/policy/recorded.h"

namespace ez::security {
namespace {

// What agents do all day is in the log of commands and in the ledger; it goes on when the audit cannot.
constexpr PermissionSet kWorkOfAgents =
    set_of(Permission::kAgentWork) | set_of(Permission::kArtifactWrite) | set_of(Permission::kModelCall);
// Endpoints of kSelf record what they change themselves.
constexpr PermissionSet kPlainReads = set_of(Permission::kWorkflowRead) | set_of(Permission::kRunRead) |
                                      set_of(Permission::kAgentRead) | set_of(Permission::kArtifactRead) |
                                      set_of(Permission::kMetricsRead) | set_of(Permission::kAdminRead) |
                                      set_of(Permission::kSecretList) | set_of(Permission::kIdentityRead) |
                                      set_of(Permission::kAuditRead) | set_of(Permission::kSelf);

bool is_within_reach(const Decision& decision) { return decision.allowed || decision.needs_second_factor; }

std::string hint_for_own_run(const Authorizer& authorizer, Question question, Object run) {
  const bool own = run.started_by == question.principal.id;
  if (!own && !is_namesake(run.started_by, question.principal.id)) return "";
  question.object = Object{run.workflow, "user:"};  // somebody else
  if (!is_within_reach(authorizer.decide(question))) return "";
  if (own) return "You started this run, so ask a colleague to do it.";
  return "Ask a colleague. For later runs, `ez account set NAME --forge-login` says whose login that is.";
}

std::string hint_for_namespace(const Authorizer& authorizer, Question question) {
  std::set<std::string_view> spaces;
  for (const Grant& grant : question.principal.roles) spaces.insert(grant.name_space);
  std::string others;
  for (const std::string_view space : spaces) {
    question.name_space = space;
    if (is_within_reach(authorizer.decide(question))) others.append(others.empty() ? "" : ", ").append(space);
  }
  if (others.empty()) return "";
  return "You have this permission in " + others +
         ". Name the namespace with --namespace or EZ_NAMESPACE; in the API, with ?namespace=.";
}

Error refusal_of(const Authorizer& authorizer, const Question& question, const Decision& decision) {
  if (decision.needs_second_factor) {
    return Error(
        Code::MfaRequired, decision.reason,
        question.principal.kind == PrincipalKind::kPerson
            ? "Run `ez login --mfa`, then repeat it. If you have no second factor yet, "
              "`ez account totp` sets one up. API keys and the token file never have one."
            : "A service has no second factor. An administrator can list it in `policy.mfa.except`.");
  }
  std::string hint;  // empty: the catalogue's
  if (is_closed_to_client(question)) {
    hint = "Tell the person you work for. This is theirs to do, in the console or at their own terminal.";
  } else if (question.object) {
    hint = hint_for_own_run(authorizer, question, *question.object);
  } else if (question.name_space != "*") {
    hint = hint_for_namespace(authorizer, question);
  }
  return Error(Code::PermissionDenied, decision.reason, hint);
}

}  // namespace

Authorizer::Authorizer(std::shared_ptr<const Policy> policy, Audit& audit, Clock& clock, bool record_reads)
    : policy_(std::move(policy)), audit_(audit), clock_(clock), record_reads_(record_reads) {}

std::shared_ptr<const Policy> Authorizer::policy() const {
  const std::lock_guard lock(mutex_);
  return policy_;
}

bool Authorizer::knows_role(std::string_view name) const { return policy()->knows_role(name); }

Decision Authorizer::decide(const Question& question) const {
  return policy()->decide(question, clock_.now_ms());
}

Status Authorizer::authorize(const Question& question) const {
  const Decision decision = decide(question);
  if (!decision.allowed) {
    (void)audit_.record(event_of(question, decision));  // it is refused either way
    return refusal_of(*this, question, decision);
  }
  const PermissionSet unrecorded = kWorkOfAgents | (record_reads_ ? 0 : kPlainReads);
  if (question.provisional || (unrecorded & set_of(question.permission)) != 0 || &audit_ == &no_audit())
    return {};
  return audit_.record(event_of(question, decision));
}

Status Authorizer::apply(std::shared_ptr<const Policy> policy, AuditEvent by) {
  by.action = "policy.apply";
  by.resource = "policy";
  by.details = policy->description();
  const std::lock_guard lock(mutex_);  // the last one that is recorded is the one in force
  EZ_TRY(audit_.record(by));
  policy_.swap(policy);
  return {};
}

std::shared_ptr<Authorizer> default_authorizer() {
  return std::make_shared<Authorizer>(Policy::read(SecurityFile()).value(), no_audit(), system_clock(),
                                      false);
}

}  // namespace ez::security
