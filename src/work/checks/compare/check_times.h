// The durations by which ez decides that another run of a check costs too much.
#pragma once

#include <chrono>

namespace ez::agents::checks {

[[nodiscard]] std::chrono::milliseconds slow_check_time();
// Further runs of a person's change may take this long, however short its own run was.
[[nodiscard]] inline std::chrono::milliseconds spare_check_time() { return slow_check_time() / 4; }

}  // namespace ez::agents::checks
