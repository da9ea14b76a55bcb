// The review of a change as a calling agent reads it, through the tool or the stop hook.
#pragma once

#include "mcp/run_report.h"
#include "verdict/verdict.h"

namespace ez::mcp {

// Whether it is a run of `ez review` that has its result.
[[nodiscard]] bool is_finished_review(const Value& run);
// A check has failed, or a finding needs a decision.
[[nodiscard]] bool has_faults(const verdict::Verdict& verdict);
// The findings of a run, then their probes and the steps, as far as they fit.
[[nodiscard]] Report report_review(const Value& run);

}  // namespace ez::mcp
