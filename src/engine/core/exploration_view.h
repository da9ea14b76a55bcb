// The member `exploration` of a goal's view.
#pragma once

#include "orchestration/goal/goal.h"

namespace ez::core {

[[nodiscard]] Value exploration_view(const orchestration::goals::Goal& goal);

}  // namespace ez::core
