// The cost of work as it is shown to people, with what is unconfirmed and what subscriptions did. Pure.
#pragma once

#include <cstdint>
#include <string>

#include "base/value.h"

namespace ez {

// Follows the confirmed cost: " ($1.20 of it extra usage) + $3.00 on a subscription (list price)". May be
// empty.
[[nodiscard]] std::string subscription_note(std::int64_t subscription_microusd,
                                            std::int64_t extra_usage_microusd,
                                            std::int64_t unconfirmed_microusd);
// Of the API's view of a run or of costs.
[[nodiscard]] std::string subscription_note(const Value& view);
// Without the upper bounds at which calls that were cut off count against the budget.
[[nodiscard]] std::int64_t confirmed_cost(const Value& view);
[[nodiscard]] std::string cost_in_words(const Value& view);
// For tables: "$0.00 + $3.00 list price".
[[nodiscard]] std::string cost_cell(const Value& view);

}  // namespace ez
