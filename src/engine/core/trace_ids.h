// The ids of a run's trace follow from the run: they are the same after a restart, and need not be stored.
#pragma once

#include "base/trace_context.h"
#include "core/run.h"

namespace ez::core {

// Of the run's own span. `sampled`: whoever started the run keeps the trace.
[[nodiscard]] inline TraceContext run_context(const Run& run) {
  const std::uint64_t span =
      derive_id(static_cast<std::uint64_t>(run.created_ms), run.definition().name, run.id.value);
  if (const auto parent = parse_traceparent(run.traceparent)) return {parent->trace, span, parent->sampled};
  return {{derive_id(span, "", 1), derive_id(span, "", 2)}, span, false};
}

[[nodiscard]] inline TraceContext task_context(TraceContext run, std::string_view task_key) {
  return {run.trace, derive_id(run.span, task_key), run.sampled};
}

[[nodiscard]] inline std::string child_traceparent(const Run& parent, std::string_view task_key) {
  return traceparent_text(task_context(run_context(parent), task_key));
}

// Always sampled: whether a trace is kept is decided when its run is over.
[[nodiscard]] inline TraceContext lease_context(TraceContext task, std::uint32_t attempt, bool merge) {
  return {task.trace, derive_id(task.span, merge ? "merge" : "attempt", attempt), true};
}

}  // namespace ez::core
