// The outcomes of a comparison as a report, as a table, and as ratings. Pure.
#pragma once

#include "cli/comparison.h"
#include "cli/history/trials.h"

namespace ez::cli::history {

[[nodiscard]] ComparisonReport report_of(const std::vector<TrialOutcome>& outcomes);
// For `ez select replay`, with more columns.
[[nodiscard]] std::string csv_of(const std::vector<TrialOutcome>& outcomes);
// The `agents` of POST /v1/scores.
[[nodiscard]] Value::List ratings_of(const std::vector<TrialOutcome>& outcomes);

}  // namespace ez::cli::history
