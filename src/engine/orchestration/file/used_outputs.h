// Whose outputs the expressions of a workflow ask for. A large output is kept for them as a whole; elsewhere
// its address is enough.
#pragma once

#include <cstdint>
#include <vector>

#include "orchestration/file/definition.h"

namespace ez::orchestration {

// By task. O(size of all expressions).
[[nodiscard]] std::vector<bool> used_outputs(const Workflow& workflow);

}  // namespace ez::orchestration
