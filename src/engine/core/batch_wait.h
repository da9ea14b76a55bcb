// Finished items of a for_each wait for those that agents still work on, so that one run of the gate checks
// many (ADR 277). The leader chooses so; no command of the log depends on it. Pure.
#pragma once

#include "core/state.h"

namespace ez::core {

// Whether the task is ready to be merged, but is not to be leased yet.
[[nodiscard]] bool waits_for_batch(const Run& run, std::uint32_t index, std::int64_t now_ms);

}  // namespace ez::core
