// The list of `ez do --each`: its items, and the batches that agents get. Pure.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "base/result.h"

namespace ez::agents::checks {

inline constexpr std::size_t kMaxItemBytes = 500;
inline constexpr std::size_t kMaxItemListBytes = 400 * 1024;

// An item is a name, and the command's messages on it in further lines (orchestration/each_job.h).
using Items = std::vector<std::string>;

// The numbers are stored with runs.
enum class ListForm {
  kLines = 0,     // it names no files, so each line is an item
  kFiles = 1,     // paths, or messages that begin with their place
  kMentions = 2,  // sentences with a path in them
};

struct ItemList {
  Items items;  // each once, in their order
  ListForm form = ListForm::kLines;
  std::int64_t lines = 0;  // names and messages
  std::size_t repeated = 0;
  Items unused;  // lines and untracked files that might have been meant as items
};

// Its name, as a path from the top of the tree.
[[nodiscard]] std::string path_of_item(std::string_view item);

// Neighbours stay together, and so do the items of one file. The batches are of like size, and have about
// `least` items or more. `bytes_of` takes a path, and gives 0 where there is no such file.
[[nodiscard]] std::vector<Items> batches_of(const Items& items, std::size_t least,
                                            const std::function<std::size_t(const std::string&)>& bytes_of);
// A few from different parts of the list.
[[nodiscard]] Items first_items(const Items& items);

}  // namespace ez::agents::checks
