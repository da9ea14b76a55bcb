#include "checks/items/item_progress.h"

#include <algorithm>

#include "checks/items/list_reader.h"

namespace ez::agents::checks {

Items still_listed(const Items& own, const ItemList& list) {
  std::set<std::string> names;
  for (const std::string& item : own) names.insert(path_of_item(item));
  Items listed;
  std::ranges::copy_if(list.items, std::back_inserter(listed),
                       [&](const std::string& item) { return names.contains(path_of_item(item)); });
  return listed;
}

ItemProgress progress_of_items(const Items& own, const ItemList& list, const Changes& work) {
  const bool are_files = list.form != ListForm::kLines;
  const auto is_changed = [&](const std::string& item) {
    return work.more > 0 || std::ranges::count(work.files, path_of_item(item), &FileChange::path) > 0;
  };
  Items names;
  std::int64_t lines_gone = 0;
  for (const std::string& item : own) {
    const auto moved = std::ranges::find(work.files, path_of_item(item), &FileChange::old_path);
    names.push_back(moved != work.files.end() && moved->status == 'R' ? moved->path : path_of_item(item));
    lines_gone += message_lines_of(item);
  }
  ItemProgress progress;
  progress.listed = still_listed(names, list);
  for (const std::string& item : progress.listed) {
    progress.left.push_back(path_of_item(item));
    lines_gone -= message_lines_of(item);
  }
  progress.has_touched_listed = !are_files || std::ranges::any_of(progress.listed, is_changed);
  if (work.files.empty()) return progress;
  // At a syntax error, many compilers report nothing else.
  const bool may_have_stopped =
      are_files && !list.items.empty() && std::ranges::all_of(list.items, is_changed);
  for (const std::string& name : names) {
    if (may_have_stopped && !is_changed(name)) progress.left.push_back(name);
  }
  progress.done = std::ssize(own) - std::ssize(progress.left);
  progress.has_advanced =
      progress.done > 0 || (lines_gone > 0 && progress.left.size() == progress.listed.size());
  return progress;
}

}  // namespace ez::agents::checks
