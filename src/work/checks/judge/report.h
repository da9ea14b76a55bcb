// From what was found about a piece of work to a task's evidence and remarks. Pure.
#pragma once

#include "checks/examination.h"
#include "checks/probes/review_record.h"
#include "checks/project_steps.h"

namespace ez::agents::checks {

void add_steps(const StepReport& steps, Examination& examined);
// `review` may be null.
void report_examination(const Examination& examined, const ReviewRecord* review,
                        protocol::TaskResult& result);

}  // namespace ez::agents::checks
