// A decision as the audit keeps it: with all that a policy looks at, so that it can be made again.
#pragma once

#include <optional>

#include "security/audit.h"
#include "security/question.h"

namespace ez::security {

class Policy;

[[nodiscard]] AuditEvent event_of(const Question& question, const Decision& decision);

// What `policy` would have said at the time. Nothing for a record of the audit that is no decision.
[[nodiscard]] std::optional<Decision> decide_again(const Policy& policy, const Value& record);

}  // namespace ez::security
