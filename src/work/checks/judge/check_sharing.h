// Which jobs may share a check (ADR 332).
//
// Threads: any.
#pragma once

#include "checks/reading/work_changes.h"
#include "protocol/work_item.h"

namespace ez::agents::checks {

// Equal for items that may share a check of work on the same base. Empty: it shares with nobody.
[[nodiscard]] std::string sharing_group(const protocol::WorkItem& item);

// How the work might alter what a check says of other work. Empty: it only changes code and documents, and
// adds tests.
[[nodiscard]] Result<std::string> why_checked_alone(const protocol::WorkItem& item, const Git& git,
                                                    const WorkChanges& changes);

}  // namespace ez::agents::checks
