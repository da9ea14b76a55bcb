// A goal as the API shows it; docs/workflows/goals.md names the members.
#pragma once

#include "core/run.h"

namespace ez::core {

// The workflow's text with the run's inputs.
[[nodiscard]] std::string goal_description(const Run& run);
// For lists of runs.
[[nodiscard]] Value goal_counts(const Run& run);
// For the view of its run: with the project's tests, and why it is not met.
[[nodiscard]] Value goal_summary(const Run& run);
[[nodiscard]] Value::List requirements_view(const Run& run);
[[nodiscard]] Value goal_view(const Run& run);

}  // namespace ez::core
