// A task that was over is done again.
#pragma once

#include "core/progress.h"

namespace ez::core {

// Its for_each, and the tasks that depend on it and have not begun, wait for it again.
void wait_for_task_again(Context& context, Run& run, std::uint32_t index);

}  // namespace ez::core
