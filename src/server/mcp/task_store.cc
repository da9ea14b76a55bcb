#include "mcp/task_store.h"

#include <algorithm>

namespace ez::mcp {

std::optional<TaskEnd> TaskStore::find(const std::string& id) const {
  const std::lock_guard lock(mutex_);
  const auto found = std::ranges::find(ends_, id, &TaskEnd::id);
  return found == ends_.end() ? std::nullopt : std::optional(*found);
}

TaskEnd TaskStore::record(TaskEnd end) {
  const std::lock_guard lock(mutex_);
  if (const auto found = std::ranges::find(ends_, end.id, &TaskEnd::id); found != ends_.end()) return *found;
  if (ends_.size() == kMaxEnds) ends_.pop_front();
  return ends_.emplace_back(std::move(end));
}

}  // namespace ez::mcp
