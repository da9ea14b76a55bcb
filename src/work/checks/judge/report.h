// From what was found about a piece of work to a task's evidence and remarks. Pure.
#pragma once

#include "checks/probes/review_record.h"
#include "checks/trials/judged_work.h"

namespace ez::agents::checks {

// `review` may be null.
void report_judged_work(const JudgedWork& judged, const ReviewRecord* review, protocol::TaskResult& result);

}  // namespace ez::agents::checks
