// Judges a person's own change once more with their ignored files and variables, if its tests fail on both
// trees (ADR 315).
//
// Threads: of the Workplace.
#pragma once

#include "checks/trials/judged_work.h"

namespace ez::agents {

// The second judgement replaces `judged` only if fewer tests fail on both trees. Errors: those of `judge`.
[[nodiscard]] Status judge_with_extras(const Workplace& place,
                                       const std::function<Result<checks::JudgedWork>()>& judge,
                                       checks::JudgedWork& judged);

}  // namespace ez::agents
