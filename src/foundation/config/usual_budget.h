// The budget of a goal, or of work that an agent starts, when nobody names one.
#pragma once

#include <cstdint>

namespace ez::config {

inline constexpr std::int64_t kUsualBudgetMicrousd = 20'000'000;

}  // namespace ez::config
