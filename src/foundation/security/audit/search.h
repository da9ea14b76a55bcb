// Finding records of an audit chain. Damaged lines and segments are passed over: verify.h tells of them.
// Errors: IO_FAILED.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "base/result.h"
#include "base/value.h"
#include "security/audit/segments.h"

namespace ez::security {

// An empty text means any; one that ends with * means all that begin so.
struct AuditFilter {
  std::string principal{}, action{}, resource{}, name_space{}, decision{}, address{}, request_id{};
  std::string text{};  // anywhere in the record
  std::int64_t from_ms = 0;
  std::int64_t to_ms = INT64_MAX;  // exclusive, like the next two
  std::uint64_t after = 0;
  std::uint64_t before = UINT64_MAX;
};

// Oldest first.
[[nodiscard]] Status scan_audit(const AuditView& view, const AuditFilter& filter,
                                const std::function<void(const Value&)>& visit);

struct AuditPage {
  Value::List records;            // newest first
  std::uint64_t next_before = 0;  // 0: there are no more
};
// Reads a bounded number of bytes, so a page may be short or empty although more follow.
[[nodiscard]] Result<AuditPage> search_audit(const AuditView& view, const AuditFilter& filter,
                                             std::size_t limit);

}  // namespace ez::security
