#include "security/policy/trial.h"

#include "security/audit/search.h"
#include "security/policy/recorded.h"

namespace ez::security {

Result<Value> try_policy(const Policy& present, const Policy& candidate, const AuditView& audit,
                         std::int64_t from_ms) {
  constexpr std::size_t kMaxChanges = 500;
  std::int64_t requests = 0, newly_allowed = 0, newly_denied = 0;
  std::map<std::string, Value> by_reason;  // which names principal, permission and namespace
  const auto compare = [&](const Value& record) {
    const auto before = decide_again(present, record);
    const auto after = decide_again(candidate, record);
    if (!before || !after) return;
    ++requests;
    if (before->allowed == after->allowed) return;
    ++(after->allowed ? newly_allowed : newly_denied);
    if (by_reason.size() == kMaxChanges && !by_reason.contains(after->reason)) return;
    Value& change = by_reason[after->reason];
    for (const char* name : {"principal", "action", "namespace", "resource"})
      change.set(name, record.string_or(name, ""));
    change.set("allowed", after->allowed);
    change.set("reason", after->reason);
    change.set("count", change.int_or("count", 0) + 1);
  };
  AuditFilter filter;
  filter.from_ms = from_ms;
  EZ_TRY(scan_audit(audit, filter, compare));
  Value::List changes;
  for (const auto& entry : by_reason) changes.push_back(entry.second);
  return Value(Value::Map{{"requests", requests},
                          {"newly_allowed", newly_allowed},
                          {"newly_denied", newly_denied},
                          {"changes", std::move(changes)}});
}

}  // namespace ez::security
