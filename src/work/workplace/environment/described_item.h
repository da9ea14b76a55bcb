// A work item with what its project's description decides: the limits, and the present test command in place
// of the one that was found when the workflow was made (`environment.found_check`).
//
// Threads: any.
#pragma once

#include "protocol/work_item.h"

namespace ez::agents {

struct DescribedItem {
  protocol::WorkItem item;
  std::string new_check = "";           // empty: no check was replaced
  std::vector<std::string> notes = {};  // for its log
};

// Unchanged if the description cannot be read: preparing the environment reports that.
[[nodiscard]] DescribedItem described_item(const protocol::WorkItem& item);

}  // namespace ez::agents
