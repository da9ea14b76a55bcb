// What a run waits for and has waited for, as data and in words (docs/workflows/waiting.md#the-api). Pure.
#pragma once

#include <optional>

#include "core/run.h"

namespace ez::core {

// Places in Run::outages.
struct OutageWaiter {
  int entry = 0;
  int waiter = 0;
};
[[nodiscard]] std::optional<OutageWaiter> find_outage_waiter(const Run& run, const std::string& task);

// Completes "waits for".
[[nodiscard]] std::string_view awaited_text(std::string_view cause);
// Oldest first.
[[nodiscard]] Value::List outages_view(const Run& run, bool only_open);
// Null: the task waits for none.
[[nodiscard]] Value task_outage_view(const Run& run, std::uint32_t index);
// The latest next try of a task; 0: none waits.
[[nodiscard]] std::int64_t outage_until_ms(const Run& run);
// Follows the message of a run that has timed out; empty: it was not waiting.
[[nodiscard]] std::string outage_at_end_text(const Run& run);

}  // namespace ez::core
