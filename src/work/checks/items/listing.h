// Runs the command of `ez do --each` in the sandbox. Threads: of the Workplace.
#pragma once

#include "checks/items/item_list.h"
#include "workplace/workplace.h"

namespace ez::agents::checks {

// The errors of read_item_list(), and those of the workplace.
[[nodiscard]] Result<ItemList> list_items(Workplace& place, const std::string& command,
                                          bool has_worked = true);
// The same in a workplace of its own.
[[nodiscard]] Result<ItemList> list_items_at(const Job& job, const std::string& commit,
                                             const std::string& command);

// The output of a task that lists (orchestration/each_job.h).
[[nodiscard]] Result<Value> run_list_task(Workplace& place, const protocol::ListTask& task,
                                          std::vector<Remark>& remarks);

// Those of an agent's task.
[[nodiscard]] Items own_items(const protocol::WorkItem& item);

}  // namespace ez::agents::checks
