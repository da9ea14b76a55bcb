// Authorizer: the one place where a request is allowed or refused. It asks the policy in force, and tells the
// audit. Thread-safe.
#pragma once

#include <memory>
#include <mutex>
#include <string_view>

#include "base/clock.h"
#include "base/result.h"
#include "security/audit.h"
#include "security/question.h"

namespace ez::security {

class Policy;

class Authorizer {
 public:
  // `audit` and `clock` outlive it. Refusals and changes are always recorded, reads with `record_reads`.
  Authorizer(std::shared_ptr<const Policy> policy, Audit& audit, Clock& clock, bool record_reads);

  // Decides and records. Errors: PERMISSION_DENIED, MFA_REQUIRED, AUDIT_UNAVAILABLE.
  [[nodiscard]] Status authorize(const Question& question) const;
  // Only decides: for what a list shows, and for explanations.
  [[nodiscard]] Decision decide(const Question& question) const;

  [[nodiscard]] bool knows_role(std::string_view name) const;
  [[nodiscard]] Audit& audit() const { return audit_; }
  [[nodiscard]] std::shared_ptr<const Policy> policy() const;
  // Records it as the act of `by`, and puts it in force. Errors: AUDIT_UNAVAILABLE.
  [[nodiscard]] Status apply(std::shared_ptr<const Policy> policy, AuditEvent by);

 private:
  mutable std::mutex mutex_;
  std::shared_ptr<const Policy> policy_;  // guarded by mutex_
  Audit& audit_;
  Clock& clock_;
  const bool record_reads_;
};

// The built-in roles, no rules, no audit.
[[nodiscard]] std::shared_ptr<Authorizer> default_authorizer();

}  // namespace ez::security
