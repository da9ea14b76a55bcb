// The one place that decides whether work counts as checked. Pure.
#pragma once

#include "verdict/facts.h"

namespace ez::verdict {

inline constexpr std::size_t kMaxSteps = 12;
inline constexpr std::size_t kMaxFindings = 20;

// The verdict of a task is that of a run with only this task.
[[nodiscard]] Verdict derive(const RunFacts& run);

}  // namespace ez::verdict
