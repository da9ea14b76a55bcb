// A goal as the API shows it; docs/workflows/goals.md names the members.
#pragma once

#include "core/run.h"

namespace ez::core {

// The workflow's text with the run's inputs.
[[nodiscard]] std::string goal_description(const Run& run);
// The counts that stand in the view of its run.
[[nodiscard]] Value goal_summary(const Run& run);
[[nodiscard]] Value::List requirements_view(const Run& run);
[[nodiscard]] Value goal_view(const Run& run);

}  // namespace ez::core
