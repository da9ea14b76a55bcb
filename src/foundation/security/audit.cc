#include "security/audit.h"

namespace ez::security {

Audit& no_audit() {
  class Forgetful final : public Audit {
    Status record(const AuditEvent&) override { return {}; }
  };
  static Forgetful audit;
  return audit;
}

}  // namespace ez::security
