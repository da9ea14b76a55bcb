// A policy tried against the requests that the audit recorded.
#pragma once

#include <cstdint>
#include <string>

#include "security/audit/segments.h"
#include "security/policy/policy.h"

namespace ez::security {

// {requests, newly_allowed, newly_denied, changes}: where `candidate` decides otherwise than `present`, with
// like requests taken together. Errors: IO_FAILED.
[[nodiscard]] Result<Value> try_policy(const Policy& present, const Policy& candidate, const AuditView& audit,
                                       std::int64_t from_ms);

}  // namespace ez::security
