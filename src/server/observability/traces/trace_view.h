// A trace as the API shows it: its spans, the critical path, and where time and money went. Pure.
#pragma once

#include "core/run.h"
#include "observability/traces/span.h"

namespace ez::observability {

[[nodiscard]] Value trace_view(const core::Run& run, const Trace& trace);

}  // namespace ez::observability
