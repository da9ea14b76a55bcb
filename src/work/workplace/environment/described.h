// The description of a work item's project (project/description.h) at the commit where its run began, so that
// no task of the run can weaken it. Only an environment with `from: repository` learns anything.
//
// Threads: any. The last descriptions are cached.
#pragma once

#include "git/workspace/git.h"
#include "orchestration/file/environment.h"
#include "protocol/work_item.h"

namespace ez::agents {

// REQUEST_INVALID, GIT_FAILED.
[[nodiscard]] Result<orchestration::Environment> described_for(const protocol::WorkItem& item,
                                                               const Git& git);

}  // namespace ez::agents
