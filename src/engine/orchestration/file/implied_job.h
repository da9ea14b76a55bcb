// The job of a workflow that states none, as all that earlier releases registered. Pure.
#pragma once

#include "orchestration/file/definition.h"

namespace ez::orchestration {

// By its name. Watched issues, tickets and pull requests have generated names, so their tasks tell.
[[nodiscard]] JobRecord implied_job(const Workflow& workflow);

}  // namespace ez::orchestration
