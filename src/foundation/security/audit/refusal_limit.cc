#include "security/audit/refusal_limit.h"

namespace ez::security {

bool RefusalLimit::admit(const AuditEvent& refusal) {
  constexpr std::size_t kMaxCountedSources = 100;
  if (all_ < kOfAll && ++recorded_[refusal.principal] <= kPerPrincipal) {
    ++all_;
    return true;
  }
  std::pair source(refusal.principal, refusal.address);
  if (counted_.size() >= kMaxCountedSources && !counted_.contains(source)) source = {};
  ++counted_[source];
  return false;
}

std::vector<AuditEvent> RefusalLimit::close_minute() {
  std::vector<AuditEvent> events;
  for (const auto& [source, count] : counted_) {
    events.push_back({.principal = source.first,
                      .action = "audit.counted",
                      .allowed = false,
                      .reason = std::to_string(count) + " more refusals within a minute",
                      .address = source.second,
                      .details = Value::Map{{"count", count}}});
  }
  *this = {};
  return events;
}

}  // namespace ez::security
