// What people have said to the agents of a run, and no agent has had yet. Pure.
#pragma once

#include "core/run.h"

namespace ez::core {

// The log learns what was read when an attempt ends; `heard` is the number of the last one since.
[[nodiscard]] int unread_messages(const Task& task, std::int64_t heard = 0);
// Of the task that has most, since one message may go to all. A task that was given up does not count once
// the run has other work.
[[nodiscard]] int unread_messages(const Run& run);

}  // namespace ez::core
