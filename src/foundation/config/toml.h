// TOML 1.0 to Value, by toml++. Thread-safe: no state is kept between calls.
#pragma once

#include <string_view>

#include "base/result.h"
#include "base/value.h"

namespace ez::config {

// The document as a map. Dates and times become strings. A byte order mark and CRLF are accepted.
// Errors: INVALID_ARGUMENT with line and column, and never with a part of the text, which may hold a secret
// (also for values nested more than 32 deep); PAYLOAD_TOO_LARGE above 4 MiB, or 512 dots in a line's keys.
[[nodiscard]] Result<Value> parse_toml(std::string_view text);

}  // namespace ez::config
