// What a period of the audit record comes to: who could, who did, what failed.
#pragma once

#include <cstdint>
#include <string>

#include "base/result.h"
#include "base/value.h"
#include "security/audit/segments.h"

namespace ez::security {

inline constexpr std::size_t kMaxReportRows = 2'000;  // of each table; `complete` is false beyond it

// {from, to, complete, policies, who_could, who_did, approvals, keys_and_secrets, accounts, failed_attempts}.
// Errors: IO_FAILED.
[[nodiscard]] Result<Value> audit_report(const AuditView& view, std::int64_t from_ms, std::int64_t to_ms);

// One page without scripts or links, of such a report with `merges` and `verification` added.
[[nodiscard]] std::string audit_report_html(const Value& report);

}  // namespace ez::security
