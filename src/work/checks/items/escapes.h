// Items that have left the list although their work was not done. Threads: any.
#pragma once

#include "checks/compare/findings.h"
#include "checks/items/item_list.h"
#include "checks/reading/work_changes.h"
#include "git/workspace/changes.h"
#include "workplace/job/job.h"

namespace ez::agents::checks {

// One flag for those whose file is deleted or emptied, and one for those that got a suppression comment.
// Pure.
[[nodiscard]] std::vector<Finding> escapes_in(const Changes& changes, const Items& items);

// Those of a whole job, and the items that come back with the settings as they were. The command runs only
// where the change gives a reason.
[[nodiscard]] Result<std::vector<Finding>> find_escapes(const Job& job, const Git& git,
                                                        const WorkChanges& changes,
                                                        const std::string& command);

}  // namespace ez::agents::checks
