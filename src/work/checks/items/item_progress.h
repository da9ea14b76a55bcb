// How far one agent's work has brought its items. Pure.
#pragma once

#include "checks/items/item_list.h"
#include "git/workspace/changes.h"

namespace ez::agents::checks {

struct ItemProgress {
  Items listed;  // with their present names and messages
  Items left;    // the names of those, and of items that are off the list without evidence
  std::int64_t done = 0;
  bool has_advanced = false;  // an item is done, or the items have fewer messages
  bool has_touched_listed = false;
};

// Those of `own` that are on the list, with their present messages.
[[nodiscard]] Items still_listed(const Items& own, const ItemList& list);

// An item is done if it is off the list and the work accounts for that.
[[nodiscard]] ItemProgress progress_of_items(const Items& own, const ItemList& list, const Changes& work);

}  // namespace ez::agents::checks
