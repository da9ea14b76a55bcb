// Items that have left the list although their work was not done. Threads: any.
#pragma once

#include "checks/compare/findings.h"
#include "checks/items/item_list.h"
#include "checks/reading/work_changes.h"
#include "git/workspace/changes.h"
#include "workplace/job/job.h"

namespace ez::agents::checks {

// One flag each for items that are deleted or emptied, items that are only moved, and any files that got a
// suppression comment. Pure.
[[nodiscard]] std::vector<Finding> escapes_in(const Changes& changes, const Items& items);

// Those of a whole job, and the items that come back with the settings or the unfinished files as they were.
// A remark names the other items that left the list unchanged.
[[nodiscard]] Result<std::vector<Finding>> find_escapes(const Job& job, const Git& git,
                                                        const WorkChanges& changes,
                                                        const std::string& command,
                                                        std::vector<Remark>& remarks);

}  // namespace ez::agents::checks
