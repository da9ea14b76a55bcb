// The requirements file and the boxes of specifications say what holds and what a person has waived, so only
// ez changes them.
#pragma once

#include "workplace/workplace.h"

namespace ez::agents {

// Undoes what a task did to them. CHECK_REFUSED when it has put something else in their way.
[[nodiscard]] Status restore_own_files(const Workplace& place);

}  // namespace ez::agents
