// A line of a worker's log, as the server keeps it.
#pragma once

#include <optional>
#include "base/value.h"

namespace ez::observability {

// Its scalar fields, bounded and without the secrets that the server knows. A time that is missing or still
// to come becomes `now_ms`. Nothing without a message and a known level.
[[nodiscard]] std::optional<Value> worker_line(const Value& given, std::int64_t now_ms);

}  // namespace ez::observability
