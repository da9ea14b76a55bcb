// Paid tasks side by side under a budget that just suffices (core/budget_shares.h).
#pragma once

#include <cstdint>
#include <string>

namespace ez::sim {

// Runs one random workflow by the rules before shares, and by today's. Empty: both succeed at its true cost.
[[nodiscard]] std::string play_shared_budget(std::uint64_t seed);

}  // namespace ez::sim
