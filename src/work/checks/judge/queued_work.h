// judge_work() for an author's work. When the checks of separate jobs queue, only the affected tests run on
// its own tree, and the whole check runs once for all of them (ADR 332). Every failure and every flag still
// comes from a check of the work alone.
//
// Threads: of the Workplace.
#pragma once

#include "checks/trials/judged_work.h"

namespace ez::agents::checks {

[[nodiscard]] Result<JudgedWork> judge_queued_work(const Workplace& place,
                                                   const orchestration::CheckRules& rules,
                                                   const std::string& base, const WorkChanges& changes);

}  // namespace ez::agents::checks
