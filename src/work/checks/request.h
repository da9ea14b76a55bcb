// What a task was asked to do. Pure.
#pragma once

#include <string>
#include <string_view>

#include "protocol/work_item.h"

namespace ez::agents::checks {

// For a reviewer: the prompt and what people have said since, or the variable ASKED of a task without a
// prompt. Empty: nothing was asked.
[[nodiscard]] std::string request_of(const protocol::WorkItem& item);

}  // namespace ez::agents::checks
