// Reads OTLP: spans that agents send, and what a backend answers. Pure.
#pragma once

#include "base/result.h"
#include "observability/export/otlp_writer.h"
#include "observability/traces/span.h"

namespace ez::observability {

// Without events, links and attributes that are no scalars. Errors: REQUEST_INVALID, JSON_INVALID,
// PAYLOAD_TOO_LARGE.
[[nodiscard]] Result<std::vector<Span>> read_otlp_spans(Encoding encoding, std::string_view body);
// How many items the backend says it has rejected; the same errors.
[[nodiscard]] Result<std::uint64_t> read_otlp_answer(Encoding encoding, std::string_view body);

}  // namespace ez::observability
