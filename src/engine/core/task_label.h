// What people read in place of the id of a task. Pure.
#pragma once

#include "core/run.h"

namespace ez::core {

// One line. Of a step of a goal: its title, or the requirement that it is about. Of any other task: its id.
[[nodiscard]] std::string task_label(const Run& run, std::uint32_t index);
// The same within a sentence, where a title has quotes.
[[nodiscard]] std::string quoted_task_label(const Run& run, std::uint32_t index);

}  // namespace ez::core
