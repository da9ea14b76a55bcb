#include "security/authorizer.h"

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
    return Error(decision.needs_second_factor ? Code::MfaRequired : Code::PermissionDenied, decision.reason);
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
